package repo

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// A package that mentions a go-redis client, even through a field of another type, compiles 2,900 of its methods again
// (Go issue 56718). That takes over a second, and it makes the compiled package larger than any other of tui.
func TestFewScreensSeeAClient(t *testing.T) {
	testset.All.Only(t) // it compiles the program, unless make has done so
	const sizeWithClient = 8 << 20
	want := []string{
		"cli", "lesson/console", "lesson/diagnosis", "lesson/headless", "lesson/session", "lesson/step", "page/app",
		"page/lesson", "saved/kept", "watch",
	}
	const format = "{{.ImportPath}} {{.Export}}"
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-f", format, "redislab/tui")
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		name, isOfTUI := strings.CutPrefix(path, "redislab/tui/internal/")
		if !isOfTUI {
			continue
		}
		compiled, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		if compiled.Size() > sizeWithClient {
			got = append(got, name)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("%v see a client, want %v. Give a new one a course.Lesson, a view or an interface of its own", got, want)
	}
}
