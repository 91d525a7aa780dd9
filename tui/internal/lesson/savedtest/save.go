package savedtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/secret"
	"redislab/lab/say"
)

// Saved is a test on disk.
type Saved struct {
	Test
	File       string   // relative to the folder given to Save
	Commands   []string // run the test from that folder
	Adopt      []string // make the test a package of the module into whose root its folder was moved
	NeedsClone bool     // the lab's source wasn't found, so Commands has ClonePlaceholder
}

// ClonePlaceholder stands for the folder with the lab's source.
const ClonePlaceholder = "/PATH/TO/redislab"

const (
	maxSavedTests = 999                    // in a folder
	labFolder     = "third_party/redislab" // in a test's folder
	exportScript  = ".ci/harness/export"   // in a clone
	exportTimeout = 30 * time.Second
	goRedis       = "github.com/redis/go-redis/v9"
)

// Save writes a test to a new folder in dir. The folder is a module with its own copy of the lab, so it works wherever it is moved, and
// no other test is affected. clone is the folder with the lab's source, or "". If the lab can't be copied, Commands begins with that.
func Save(ctx context.Context, dir, clone string, test Test) (Saved, error) {
	for n := 1; n <= maxSavedTests; n++ {
		name := fmt.Sprintf("redislab-test-%d", n)
		folder, hasLab := filepath.Join(dir, name), false
		err := os.Mkdir(folder, 0o755)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			hasLab, err = writeModule(ctx, folder, clone, test.Source)
		}
		if err != nil {
			return Saved{}, say.Errorf("can't save the test: %w; fix that and try again", "无法保存测试：%w；请解决后重试", err)
		}
		saved := Saved{Test: test, File: filepath.Join(name, "saved_test.go"), NeedsClone: clone == "", Adopt: []string{
			fmt.Sprintf("rm %s/go.*", name),
			"go mod edit -replace redislab=./" + name + "/" + labFolder,
			"go mod tidy",
		}}
		if !hasLab {
			saved.Commands = []string{
				fmt.Sprintf(`make -C %q export DIR="$PWD/%s/%s"`, cmp.Or(clone, ClonePlaceholder), name, labFolder),
				"go -C " + name + " mod tidy",
			}
		}
		saved.Commands = append(saved.Commands, "go -C "+name+" test -v")
		return saved, nil
	}
	return Saved{}, say.Errorf("there are %d saved tests already: delete some", "已经保存了 %d 个测试：请删除一些", maxSavedTests)
}

// writeModule fills a new folder, or removes it. It reports whether the folder has the lab.
func writeModule(ctx context.Context, dir, clone, source string) (hasLab bool, err error) {
	files := map[string]string{"saved_test.go": source}
	modules, sums, err := exportLab(ctx, clone, dir)
	if hasLab = err == nil; hasLab {
		files["go.sum"] = sums
	} else { // bash, git or go may be missing: the user's own make export will say so
		modules, err = linkedGoRedis(), os.RemoveAll(filepath.Join(dir, filepath.Dir(labFolder)))
	}
	files["go.mod"] = goMod(modules)
	for name, text := range files {
		err = cmp.Or(err, os.WriteFile(filepath.Join(dir, name), []byte(text), secret.FileMode(text)))
	}
	if err != nil {
		return false, errors.Join(err, os.RemoveAll(dir))
	}
	return hasLab, nil
}

// exportLab copies the lab into a test's folder, as make export does. It returns the modules that the test needs, as "path version", and
// their checksums. They have the clone's versions, so whoever has built the program needs no download.
func exportLab(ctx context.Context, clone, dir string) (modules []string, sums string, err error) {
	to, err := filepath.Abs(filepath.Join(dir, labFolder))
	if err != nil || clone == "" {
		return nil, "", cmp.Or(err, os.ErrNotExist)
	}
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	run := func(program string, args ...string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, program, args...)
		cmd.Dir, cmd.Env, cmd.WaitDelay = clone, append(os.Environ(), "GOPROXY=off", "GOWORK=off"), time.Second
		return cmd.Output()
	}
	const format = "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}{{end}}{{end}}"
	list, listErr := run("go", "list", "-deps", "-f", format, "./lab", "./lab/inproc")
	_, exportErr := run("bash", exportScript, to)
	own, ownErr := os.ReadFile(filepath.Join(clone, "go.sum"))
	oldest, oldestErr := os.ReadFile(filepath.Join(to, "go.sum")) // Go reads the go.mod files of these versions too
	modules = slices.Compact(slices.Sorted(strings.SplitSeq(strings.TrimSpace(string(list)), "\n")))
	lines := slices.Collect(strings.Lines(string(oldest)))
	for line := range strings.Lines(string(own)) {
		if slices.ContainsFunc(modules, func(m string) bool { return strings.HasPrefix(line, m) }) {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return modules, strings.Join(slices.Compact(lines), ""), errors.Join(listErr, exportErr, ownErr, oldestErr)
}

// linkedGoRedis returns the version of go-redis in this program, as "path version", or nothing.
func linkedGoRedis() []string {
	if info, ok := debug.ReadBuildInfo(); ok {
		if i := slices.IndexFunc(info.Deps, func(m *debug.Module) bool { return m.Path == goRedis }); i >= 0 {
			return []string{goRedis + " " + info.Deps[i].Version}
		}
	}
	return nil
}

func goMod(modules []string) string {
	var direct, indirect string
	for _, m := range modules {
		if strings.HasPrefix(m, goRedis+" ") {
			direct = "\t" + m + "\n"
		} else {
			indirect += "\t" + m + " // indirect\n"
		}
	}
	if indirect != "" {
		indirect = "require (\n" + indirect + ")\n\n"
	}
	return "module saved\n\ngo 1.27.0\n\nrequire (\n" + direct + "\tredislab v0.0.0\n)\n\n" +
		indirect + "replace redislab => ./" + labFolder + "\n"
}

// FindClone returns the folder with the lab's source, or "". It looks where the program was built and where it is. It doesn't look in
// the working directory, since Save runs a script from the clone.
func FindClone() string {
	_, built, _, _ := runtime.Caller(0)
	program, _ := os.Executable()
	for _, dir := range []string{built, program} {
		for ; filepath.IsAbs(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			mod, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
			first, _, _ := strings.Cut(string(mod), "\n")
			if _, err := os.Stat(filepath.Join(dir, exportScript)); err == nil && strings.TrimSpace(first) == "module redislab" {
				return dir
			}
		}
	}
	return ""
}
