// Package workspace keeps the Go module in which a learner does the exercises of package practice.
//
//	w, err := workspace.Open(ctx, dir, source)
//	attempt, err := w.Run(ctx, practice.Exercises()[0])
package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"redislab/exercises/practice"
	"redislab/lab/base/output"
	"redislab/lab/say"
)

// Workspace is a learner's module.
type Workspace struct{ Dir string }

const (
	progressFile = ".passed" // the IDs of the exercises whose last run passed, one on each line
	moduleLine   = "module shop"
	goVersion    = "1.27.0" // no module may ask for less than the lab does
)

// DefaultDir returns the folder of the module, unless the learner names one.
func DefaultDir() string {
	home, _ := os.UserHomeDir() // without one, the working directory
	return filepath.Join(home, "redislab-practice")
}

// Open writes the files that the module in dir lacks, from its own edition, and points it at the lab's source.
// It replaces no file but go.mod and go.sum, which keep what the learner has added or raised.
func Open(ctx context.Context, dir, source string) (*Workspace, error) {
	requirements, err := labRequirements(ctx, source)
	if err != nil {
		return nil, err
	}
	w := new(Workspace)
	if w.Dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	edition := w.Edition()
	if err := cmp.Or(w.checkOwnership(), checkSource(source, edition)); err != nil {
		return nil, err
	}
	err = cmp.Or(os.MkdirAll(w.Dir, 0o755), w.addMissingFiles(edition), w.linkToLab(ctx, source, requirements))
	if err != nil {
		return nil, say.Errorf("can't write the exercises: %w; name another folder with --dir",
			"无法写入练习：%w；请用 --dir 指定其他目录", err)
	}
	return w, nil
}

// labRequirements returns the modules that the exercises need, as "path@version". They have the lab's versions, so
// Go can reuse what it has compiled for the lab.
func labRequirements(ctx context.Context, source string) ([]string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, say.Errorf("the exercises need Go 1.27 or later: install it from https://go.dev/dl, and put go on PATH",
			"练习需要 Go 1.27 或更高版本：请从 https://go.dev/dl 安装，并把 go 加入 PATH")
	}
	if _, err := os.Stat(filepath.Join(source, "exercises", "practice", "shop")); source == "" || err != nil {
		return nil, say.Errorf("the exercises need Redis Lab's source code: clone its repository or unpack its source "+
			"archive, then run redislab practice --source FOLDER",
			"练习需要 Redis Lab 的源代码：请克隆它的仓库或解压源码包，然后运行 redislab practice --source 目录")
	}
	const format = "{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}}{{end}}{{end}}"
	cmd := goCommand(ctx, source, "list", "-deps", "-test", "-f", format, "./exercises/practice/shop")
	var problem strings.Builder
	cmd.Stderr = &problem
	list, err := cmd.Output()
	if err != nil {
		return nil, say.Errorf("go list failed in %s: %w\n%s", "go list 在 %s 中失败：%w\n%s", source, err, problem.String())
	}
	return slices.Compact(slices.Sorted(strings.FieldsSeq(string(list)))), nil
}

// checkOwnership refuses a folder that has somebody's other Go code.
func (w *Workspace) checkOwnership() error {
	entries, _ := os.ReadDir(w.Dir) // a new folder has none
	ours, hasOurs, hasOthers := practice.Files(), false, false
	for _, e := range entries {
		isCode := filepath.Ext(e.Name()) == ".go"
		isNumbered := unicode.IsDigit(rune(e.Name()[0])) // any project may have an env.go
		hasOurs = hasOurs || isNumbered && ours[e.Name()] != ""
		hasOthers = hasOthers || isCode || e.Name() == "go.mod"
	}
	if hasOthers && !hasOurs {
		return say.Errorf("%s has other Go code: name an empty folder with --dir",
			"%s 中有其他 Go 代码：请用 --dir 指定一个空目录", w.Dir)
	}
	return nil
}

func (w *Workspace) addMissingFiles(edition practice.Edition) error {
	files := edition.Files()
	if edition != practice.First {
		files[editionFile] = fmt.Sprintln(edition)
	}
	files["go.mod"] = moduleLine + "\n\ngo " + goVersion + "\n"
	for _, name := range slices.Sorted(maps.Keys(files)) { // the edition and an exercise come first, and mark the folder
		path := filepath.Join(w.Dir, name)
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := output.Replace(path, []byte(files[name]), 0); err != nil {
			return err
		}
	}
	return nil
}

func (w *Workspace) linkToLab(ctx context.Context, source string, requirements []string) error {
	source, err := filepath.Abs(source)
	if err != nil {
		return err
	}
	required, err := w.requiredVersions(ctx)
	if err != nil {
		return err
	}
	args := []string{"mod", "edit", "-require=redislab@v0.0.0", "-replace=redislab=" + source}
	if version.Compare("go"+required["go"], "go"+goVersion) < 0 {
		args = append(args, "-go="+goVersion)
	}
	for _, module := range requirements {
		path, wanted, _ := strings.Cut(module, "@")
		if required[path] == "" || compareVersions(required[path], wanted) < 0 {
			args = append(args, "-require="+module)
		}
	}
	if out, err := goCommand(ctx, w.Dir, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out)))
	}
	labSums, err := os.ReadFile(filepath.Join(source, "go.sum"))
	if err != nil {
		return err
	}
	sums := append(w.readLines("go.sum"), splitLines(string(labSums))...)
	return w.writeLines("go.sum", sums)
}

func goCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.WaitDelay = dir, time.Second
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	return cmd
}

// Source returns the folder with the lab's source that the module was last opened with, or "".
func (w *Workspace) Source() string {
	for _, line := range w.readLines("go.mod") {
		if _, folder, ok := strings.Cut(line, "redislab => "); ok {
			if unquoted, err := strconv.Unquote(folder); err == nil {
				return unquoted
			}
			return folder
		}
	}
	return ""
}

// Path returns the file that the learner edits for an exercise.
func (w *Workspace) Path(ex practice.Exercise) string { return filepath.Join(w.Dir, ex.File) }

// Stamp returns a text that changes whenever the learner saves a Go file.
func (w *Workspace) Stamp() string {
	var stamp strings.Builder
	entries, _ := os.ReadDir(w.Dir) // if the folder is gone, the next run says so
	for _, e := range entries {
		isCode := filepath.Ext(e.Name()) == ".go" && !strings.HasPrefix(e.Name(), ".")
		if info, err := os.Stat(filepath.Join(w.Dir, e.Name())); isCode && err == nil {
			fmt.Fprintln(&stamp, e.Name(), info.Size(), info.ModTime().UnixNano())
		}
	}
	return stamp.String()
}

// Passed returns the IDs of the exercises whose last run has passed.
func (w *Workspace) Passed() []string { return w.readLines(progressFile) }

func (w *Workspace) setPassed(id string, hasPassed bool) error {
	text, err := w.read(progressFile)
	if err != nil {
		return err // writing now would erase the other passes
	}
	passed := splitLines(text)
	if slices.Contains(passed, id) == hasPassed {
		return nil
	}
	if hasPassed {
		return w.writeLines(progressFile, append(passed, id))
	}
	return w.writeLines(progressFile, slices.DeleteFunc(passed, func(other string) bool { return other == id }))
}

// Next returns the index of the first exercise that has not passed, or of the last one if all have.
func Next(exercises []practice.Exercise, passed []string) int {
	i := slices.IndexFunc(exercises, func(ex practice.Exercise) bool { return !slices.Contains(passed, ex.ID) })
	if i < 0 {
		return len(exercises) - 1
	}
	return i
}

// read returns a file's text, or "" if the file is missing.
func (w *Workspace) read(name string) (string, error) {
	text, err := os.ReadFile(filepath.Join(w.Dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

func (w *Workspace) readLines(name string) []string {
	text, _ := w.read(name) // an unreadable file has no lines
	return splitLines(text)
}

func (w *Workspace) writeLines(name string, lines []string) error {
	slices.Sort(lines)
	text := strings.Join(slices.Compact(lines), "\n") + "\n"
	return output.Replace(filepath.Join(w.Dir, name), []byte(text), 0)
}

func splitLines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}
