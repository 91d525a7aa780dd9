package docker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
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
)

// findProgram returns the path of one of the lab's own programs. It looks next to this program and on PATH, or else has the Go compiler
// build the program from this module. On systems other than Linux, programs for this machine don't run in containers: those that do are in the
// folder linux next to this program. For an engine with another kind of processor, arch, the program is always built.
func findProgram(ctx context.Context, folder, arch string) (string, error) {
	if arch != runtime.GOARCH {
		return buildProgram(ctx, folder, arch)
	}
	name, beside := path.Base(folder), ""
	if self, err := os.Executable(); err == nil {
		beside = filepath.Dir(self)
	}
	if runtime.GOOS != "linux" {
		beside = filepath.Join(beside, "linux")
	}
	if file := filepath.Join(beside, name); isFile(file) {
		return file, nil
	}
	if found, err := exec.LookPath(name); err == nil && runtime.GOOS == "linux" {
		return found, nil
	}
	return buildProgram(ctx, folder, arch)
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func buildProgram(ctx context.Context, folder, arch string) (string, error) {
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
	if text, err := cmd.CombinedOutput(); errors.Is(err, exec.ErrNotFound) {
		return "", fmt.Errorf("%s is neither beside this program nor on PATH, and there is no Go compiler to make it: see make build", path.Base(folder))
	} else if err != nil {
		return "", fmt.Errorf("building %s: %w\n%s", path.Base(folder), err, text)
	}
	return out, nil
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
