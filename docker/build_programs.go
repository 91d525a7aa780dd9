package docker

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"

	"redislab/lab/say"
)

// The lab's own programs that containers need, named by the folders in this module that contain their code.
const (
	nodePackagePath  = "node/cmd/redislab-node"
	relayPackagePath = "docker/relay/redislab-relay"
)

// Where these programs are in the lab's images.
const (
	nodePathInImage  = "/redislab-node"
	relayPathInImage = "/redislab-relay"
	cliPathInImage   = "/usr/local/bin/redis-cli" // the relay, which passes the node's port to the client
)

// findProgram returns the path of one of the lab's own programs for an engine with the processor arch. It looks next to this program and on
// PATH, or else has the Go compiler build the program from this module. Where programs for this machine don't run in containers, those
// that do are in a folder next to this program: linux in our archives, and linux_ARCH after go install.
func findProgram(ctx context.Context, folder, arch string) (string, error) {
	name, beside := path.Base(folder), ""
	if self, err := os.Executable(); err == nil {
		beside = filepath.Dir(self)
	}
	if runtime.GOOS == "linux" && arch == runtime.GOARCH {
		if file := filepath.Join(beside, name); isFile(file) {
			return file, nil
		}
		if found, err := exec.LookPath(name); err == nil {
			return found, nil
		}
	} else if file := filepath.Join(beside, "linux", name); arch == runtime.GOARCH && isFile(file) {
		return file, nil
	} else if file := filepath.Join(beside, "linux_"+arch, name); isFile(file) {
		return file, nil
	}
	return buildProgram(ctx, folder, arch)
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func buildProgram(ctx context.Context, folder, arch string) (string, error) {
	noteStep(ctx, "compiling %s, which Go then keeps in its build cache", path.Base(folder))
	module := path.Dir(reflect.TypeFor[imageFiles]().PkgPath())
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	// The compiler does nothing if the program is there and up to date. Projects with other copies of this module may be building too.
	_, source, _, _ := runtime.Caller(0)
	out := filepath.Join(cache, "redislab", fmt.Sprintf("%s-%08x", arch, crc32.ChecksumIEEE([]byte(source))), path.Base(folder))
	cmd := exec.CommandContext(ctx, "go", "build", "-ldflags", "-s -w", "-o", out, path.Join(module, folder))
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	text, err := cmd.CombinedOutput()
	if err == nil {
		return out, nil
	}
	if exec.CommandContext(ctx, "go", "list", "-m", module).Run() == nil || ctx.Err() != nil {
		return "", fmt.Errorf("building %s: %w\n%s", path.Base(folder), err, text)
	}
	// There is no Go compiler, or the working directory is in no module that has the lab.
	install := fmt.Sprintf("CGO_ENABLED=0 GOOS=linux GOARCH=%s go install -mod=mod %s %s", arch, path.Join(module, nodePackagePath), path.Join(module, relayPackagePath))
	return "", say.Errorf("containers need %s beside this program or on PATH. Copy it from bin after make build, or run this in the folder where you ran go install:\n  %s",
		"容器需要本程序旁边或 PATH 中有 %s。请在 make build 之后从 bin 复制，或在当初执行 go install 的目录中运行：\n  %s", path.Base(folder), install)
}

// programWithLibraries returns the files that an image needs for a program of this machine: the program, at the path there, and all libraries
// that it loads.
func programWithLibraries(ctx context.Context, program, there string) (imageFiles, error) {
	out := imageFiles{there: program}
	ldd := exec.CommandContext(ctx, "ldd", program)
	ldd.Env = append(os.Environ(), "LC_ALL=C")
	text, err := ldd.CombinedOutput()
	if err != nil && bytes.Contains(text, []byte("not a dynamic executable")) {
		return out, nil // it loads none
	}
	if err != nil {
		return nil, fmt.Errorf("finding the libraries of %s: %w: %s", program, err, text)
	}
	for _, m := range regexp.MustCompile(`(?m)(?:=> )?(/\S+) \(0x`).FindAllSubmatch(text, -1) {
		out[string(m[1])] = string(m[1])
	}
	return out, nil
}
