//go:build unix

package output_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"testing"

	"redislab/lab/base/output"
)

var outputKind = regexp.MustCompile(`^result`)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func put(name, text string) error { return os.WriteFile(name, []byte(text), 0o640) }

func TestOutputRefusals(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, put("input", "result"), put("notes", "mine"), put("empty.log", ""), os.Link("input", "hard"), os.Symlink("input", "soft"))
	for _, name := range []string{"input", "hard", "soft", "notes", "empty.log"} {
		if _, err := output.Check(name, outputKind, "./input"); !errors.Is(err, output.ErrRefused) {
			t.Errorf("Check(%s) = %v, want a refusal", name, err)
		}
	}
	for _, name := range []string{".", "missing/x", "notes/x"} {
		if _, err := output.Check(name, outputKind); err == nil {
			t.Errorf("Check(%s) = nil, want an error", name)
		}
	}
	f, err := output.Check("late", outputKind)
	must(t, err, put("late", "mine"), output.CheckDir("new/folder"))
	if err := f.WriteString("result"); !errors.Is(err, output.ErrRefused) || output.CheckDir("notes") == nil {
		t.Errorf("writing over a file that has appeared: %v; want a refusal, and one for a file as a folder", err)
	}
}

func TestRerunKeepsLinkAndMode(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, put("old", "result 1"), os.Chmod("old", 0o640), os.Symlink("old", "link"))
	f, err := output.Check("link", outputKind)
	must(t, err, f.Clear())
	_ = f.Write(func(w io.Writer) error { fmt.Fprint(w, "res"); return io.EOF })
	if left, _ := os.ReadDir("."); len(left) != 1 {
		t.Errorf("after a failure: %v, want only the link", left)
	}
	must(t, f.WriteString("result 2"))
	text, _ := os.ReadFile("old")
	if info, err := os.Stat("old"); err != nil || info.Mode() != 0o640 || string(text) != "result 2" {
		t.Errorf("got %q, %v, %v; want the new result with the old mode", text, info, err)
	}
}

func TestOpenFilesGetTheResult(t *testing.T) {
	temp, err := os.CreateTemp(t.TempDir(), "")
	r, w, pipeErr := os.Pipe()
	must(t, err, pipeErr)
	must(t, output.Save(temp.Name(), outputKind, "a"), output.Save(fmt.Sprint("/dev/fd/", w.Fd()), outputKind, "b"), w.Close())
	if got, _ := io.ReadAll(io.MultiReader(temp, r)); string(got) != "ab" {
		t.Errorf("got %q, want ab", got)
	}
	must(t, temp.Close(), r.Close())
}
