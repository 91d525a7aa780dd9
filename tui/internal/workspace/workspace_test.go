package workspace

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/practice"
	"redislab/node/testset"
)

const source = "../../.."

func open(t testing.TB, dir string) *Workspace {
	t.Helper()
	w, err := Open(t.Context(), dir, source)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOpenKeepsTheLearnersWork(t *testing.T) {
	w, all := open(t, filepath.Join(t.TempDir(), "my practice")), practice.Exercises()
	goMod := filepath.Join(w.Dir, "go.mod")
	write(t, w.Path(all[0]), "my work")
	write(t, goMod, "module shop\nrequire example.com/mine v1.0.0\nreplace redislab => /moved/away\n")
	if err := os.Remove(w.Path(all[1])); err != nil {
		t.Fatal(err)
	}

	open(t, w.Dir)

	if got := read(t, w.Path(all[0])); got != "my work" {
		t.Errorf("the edited file has %q, want the learner's work", got)
	}
	if got := read(t, w.Path(all[1])); got != practice.Files()[all[1].File] {
		t.Errorf("the deleted file has %q, want the starter", got)
	}
	if want, _ := filepath.Abs(source); w.Source() != want || !strings.Contains(read(t, goMod), "example.com/mine") {
		t.Errorf("go.mod has:\n%s\nwant the learner's requirement, and the lab in %s", read(t, goMod), want)
	}
}

func TestOpenSaysWhatIsMissing(t *testing.T) {
	project, fresh := t.TempDir(), filepath.Join(t.TempDir(), "new")
	write(t, filepath.Join(project, "go.mod"), "module mine\n")
	wantError := func(dir, source, want string) {
		t.Helper()
		if _, err := Open(t.Context(), dir, source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Open(%s, %q): %v, want an error with %q", dir, source, err, want)
		}
	}
	wantError(project, source, "has other Go code")
	wantError(fresh, "", "--source")
	wantError(fresh, project, "--source")
	t.Setenv("PATH", "")
	wantError(fresh, source, "https://go.dev/dl")
	if entries, _ := os.ReadDir(project); len(entries) != 1 {
		t.Errorf("the other project now has %v, want only its go.mod", entries)
	}
}

func TestAttempts(t *testing.T) {
	testset.All.Only(t)
	w, ex := open(t, t.TempDir()), practice.Exercises()[0]
	starter := practice.Files()[ex.File]
	beginWith := func(code string) string { return strings.Replace(starter, "\tpipe := ", code+"; pipe := ", 1) }
	for _, tt := range []struct {
		code     string
		want     Outcome
		output   string
		isPassed bool
	}{
		{starter, Failed, "GET price:unicorn → node-1: nil", false},
		{ex.Solution(), Passed, "", true},
		{beginWith("oops()"), DoesNotCompile, "undefined: oops", true},
		{beginWith(`panic("oops")`), Failed, "at 01_pipeline.go:", false},
	} {
		write(t, w.Path(ex), tt.code)
		got, err := w.Run(t.Context(), ex)
		output := strings.Join(got.Output, "\n")
		if got.Outcome != tt.want || !strings.Contains(output, tt.output) || len(got.Output) > 10 || err != nil {
			t.Errorf("Run = %s, %v:\n%s\nwant %s, briefly, with %q", got.Outcome.Text(), err, output, tt.want.Text(), tt.output)
		}
		if got := slices.Contains(w.Passed(), ex.ID); got != tt.isPassed {
			t.Errorf("after %q, the exercise counts as passed: %t, want %t", tt.want.Text(), got, tt.isPassed)
		}
	}

	write(t, w.Path(ex), beginWith("for {}"))
	b, err := w.compile(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer b.remove()
	if got := b.run(t.Context(), ex, time.Second); got.Outcome != Hangs {
		t.Errorf("an endless loop: %s %q, want a hang", got.Outcome.Text(), got.Output)
	}
	recording, err := w.Record(t.Context(), practice.Exercises()[8])
	if err != nil || len(recording.Story) == 0 {
		t.Errorf("Record has %d lines, %v; want the story of a failover", len(recording.Story), err)
	}
}

func TestWorthReadingNamesTheLearnersLines(t *testing.T) {
	output := "=== RUN   TestLock\npanic: test timed out after 30s\n\trunning tests:\n\t\tTestLock (30s)\n\n" +
		"goroutine 7 [running]:\nshop.spin()\n\t/ann/05_lock.go:12 +0x1\ntesting.tRunner()\n\t/go/testing.go:1 +0x1\n"
	want := []string{"panic: test timed out after 30s", "at 05_lock.go:12"}
	if got := worthReading(output, "/ann"); !slices.Equal(got, want) {
		t.Errorf("worthReading = %q, want %q", got, want)
	}
}

const goRedisOnlyTest = `package shop

import (
	"testing"

	"github.com/redis/go-redis/v9"
)

func TestPipeline(t *testing.T) { _ = redis.NewClient(&redis.Options{}).Close() }
`

// BenchmarkSaveToVerdict alternates an exercise with a module whose only test just imports go-redis.
func BenchmarkSaveToVerdict(b *testing.B) {
	course, plain, ex := open(b, b.TempDir()), open(b, b.TempDir()), practice.Exercises()[0]
	for name := range practice.Files() {
		if err := os.Remove(filepath.Join(plain.Dir, name)); err != nil {
			b.Fatal(err)
		}
	}
	saveAndRun := func(w *Workspace, file, code string) time.Duration {
		began := time.Now()
		write(b, filepath.Join(w.Dir, file), fmt.Sprintf("%s\nvar saved = %d\n", code, began.UnixNano()))
		if attempt, err := w.Run(b.Context(), ex); attempt.Outcome != Passed {
			b.Fatal(attempt.Output, err)
		}
		return time.Since(began)
	}
	saveAndRun(course, ex.File, ex.Solution()) // fills the build cache
	var ours, theirs time.Duration
	for b.Loop() {
		ours += saveAndRun(course, ex.File, ex.Solution())
		theirs += saveAndRun(plain, "plain_test.go", goRedisOnlyTest)
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/save")
	b.ReportMetric(ours.Seconds()/theirs.Seconds(), "×go-redis")
}
