package kit

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// lessonTest reports the failures of one lesson's subtest. It doesn't use t.Error, which would send the reader to a
// line of this package instead of the lesson.
type lessonTest struct {
	t          *testing.T
	exercise   Exercise
	failedStep string // the first one; "" if no failure belongs to a step
}

// failf fails the test. step is "" for a failure outside the steps.
func (lt *lessonTest) failf(step, format string, args ...any) {
	if lt.failedStep == "" {
		lt.failedStep = step
	}
	lt.printf(format, args...)
	lt.t.Fail()
}

func (lt *lessonTest) printf(format string, args ...any) {
	_, _ = io.WriteString(lt.t.Output(), fmt.Sprintf(format, args...)+"\n") // a test's output can't fail
}

// sayWhereItFailed ends the output of a failed test, whoever has failed it.
func (lt *lessonTest) sayWhereItFailed() {
	if !lt.t.Failed() {
		return
	}
	root, pkg := findModule()
	lt.printf("lesson: %s", lt.exercise.ID)
	if lt.failedStep != "" {
		lt.printf("step:   %s", lt.failedStep)
	}
	file, line := lt.locate(root, pkg)
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	lt.printf("file:   %s", file)
	lt.printf("rerun:  %s", rerunCommand(pkg, lt.t.Name()))
}

// locate returns the Markdown file of the failed step, as seen from the module's root, and the line of its heading.
func (lt *lessonTest) locate(root, pkg string) (file string, line int) {
	ex := lt.exercise
	if ex.Locate != nil {
		file, line = ex.Locate(lt.failedStep)
		return firstExisting(root, file, path.Join(pkg, filepath.ToSlash(file))), line
	}
	file = ProseFile(ex.ID, En)
	for _, task := range ex.Tasks {
		if task.Name == lt.failedStep {
			file = TaskFile(ex.ID, En)
		}
	}
	if page, err := ex.Page(En); err == nil {
		line = page.Steps[lt.failedStep].Line
	}
	return firstExisting(root, file, path.Join("exercises", path.Dir(ex.ID), file), path.Join(pkg, file)), line
}

// firstExisting returns the first of some paths that exists below root, or else the fallback.
func firstExisting(root, fallback string, paths ...string) string {
	for _, name := range paths {
		if _, err := os.Stat(filepath.Join(root, name)); err == nil {
			return name
		}
	}
	return fallback
}

// findModule returns the root of the module under test, and the path from there to the package under test. Without a
// module, the working directory serves as the root.
func findModule() (root, pkg string) {
	dir, err := os.Getwd()
	for err == nil && dir != filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, path.Clean(pkg)
		}
		dir, pkg = filepath.Dir(dir), path.Join(filepath.Base(dir), pkg)
	}
	return ".", "."
}

// rerunCommand returns the shell command that runs only one subtest from the module's root. It repeats the variables
// that choose the lessons and their nodes.
func rerunCommand(pkg, test string) string {
	var words, patterns []string
	for _, name := range []string{"TESTS", "BACKEND", "SERVER", "SPEAKS"} {
		if value := os.Getenv("REDISLAB_" + name); value != "" {
			words = append(words, "REDISLAB_"+name+"="+shellWord(value))
		}
	}
	for part := range strings.SplitSeq(test, "/") {
		patterns = append(patterns, "^"+regexp.QuoteMeta(part)+"$")
	}
	if pkg != "." {
		pkg = "./" + pkg
	}
	words = append(words, "go test", shellWord(pkg), "-run", shellWord(strings.Join(patterns, "/")))
	return strings.Join(words, " ")
}

var plainShellWord = regexp.MustCompile(`^[\w./:-]+$`)

func shellWord(s string) string {
	if plainShellWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
