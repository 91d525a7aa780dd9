package savedtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Saved is a test on disk.
type Saved struct {
	File       string // relative to the folder given to Save
	Source     string
	Commands   []string // run the test from that folder
	NeedsClone bool     // the lab's source wasn't found, so Commands has ClonePlaceholder
}

// ClonePlaceholder stands for the folder with the lab's source.
const ClonePlaceholder = "/PATH/TO/redislab"

const maxSavedTests = 999 // in a folder

// Save writes a test to a new folder in dir. The folder is a module, so the test runs whatever surrounds it, and no other test is affected.
// clone is the folder with the lab's source, or "".
func Save(dir, clone string, source []byte) (Saved, error) {
	for n := 1; n <= maxSavedTests; n++ {
		name := fmt.Sprintf("redislab-test-%d", n)
		err := os.Mkdir(filepath.Join(dir, name), 0o755)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			err = writeModule(filepath.Join(dir, name), clone, source)
		}
		if err != nil {
			return Saved{}, say.Errorf("can't save the test: %w; fix that and try again", "无法保存测试：%w；请解决后重试", err)
		}
		run := "go -C " + name
		commands := []string{run + " test -v"}
		if clone == "" {
			commands = slices.Insert(commands, 0, run+" mod edit -replace redislab="+ClonePlaceholder, run+" mod tidy")
		}
		return Saved{filepath.Join(name, "saved_test.go"), string(source), commands, clone == ""}, nil
	}
	return Saved{}, say.Errorf("there are %d saved tests already: delete some", "已经保存了 %d 个测试：请删除一些", maxSavedTests)
}

// writeModule fills a new folder, or removes it. With the clone's own requirements, the test needs no download and no go mod tidy.
func writeModule(dir, clone string, source []byte) error {
	mod, sum := "\ngo 1.26.0\n", []byte(nil)
	var err error
	if clone != "" {
		mod, _ = requirements(clone)
		mod += fmt.Sprintf("\nreplace redislab => %q\n", clone)
		sum, err = os.ReadFile(filepath.Join(clone, "go.sum"))
	}
	mod = "module saved\n" + mod + "\nrequire redislab v0.0.0\n"
	for name, data := range map[string][]byte{"saved_test.go": source, "go.mod": []byte(mod), "go.sum": sum} {
		err = cmp.Or(err, os.WriteFile(filepath.Join(dir, name), data, 0o644))
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	return nil
}

// requirements returns the go.mod in dir without its first line, and reports whether it is the lab's.
func requirements(dir string) (rest string, ok bool) {
	mod, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	first, rest, _ := strings.Cut(string(mod), "\n")
	return rest, strings.TrimSpace(first) == "module redislab"
}

// FindClone returns the folder with the lab's source, or "". It looks where the program was built, where it is, and where it runs.
func FindClone() string {
	_, built, _, _ := runtime.Caller(0)
	program, _ := os.Executable()
	here, _ := os.Getwd()
	for _, dir := range []string{built, program, here} {
		for ; filepath.IsAbs(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if _, ok := requirements(dir); ok {
				return dir
			}
		}
	}
	return ""
}
