package kept_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testset"
	"redislab/tui/internal/kept"
)

func lessonAt(id, step string) (kit.Exercise, int) {
	all := documents.Lessons()
	ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
	return ex, slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == step })
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// leaveAt takes a lesson to a step, runs a line of the learner's own, and keeps the lab.
func leaveAt(t testing.TB, labs *kept.Labs, b lab.Backend, ex kit.Exercise, step int, line string) {
	r := kit.New(ex, b, kit.Do, kit.En)
	defer func() { must(t, r.Close()) }()
	must(t, r.Start(t.Context()))
	must(t, r.SkipTo(t.Context(), step))
	must(t, r.Lab().Do(t.Context(), line))
	labs.Save(r.Lab(), ex.ID, step)
	must(t, labs.TakeError())
}

func resume(t testing.TB, labs *kept.Labs, b lab.Backend, ex kit.Exercise, step int) *kit.Runner {
	ex, err := labs.Resume(ex, step)
	must(t, err)
	r := kit.New(ex, b, kit.Do, kit.En)
	t.Cleanup(func() { must(t, r.Close()) })
	must(t, r.Start(t.Context()))
	return r
}

// A learner who comes back has their own key, and can finish the step.
func TestResume(t *testing.T) {
	backends := map[string]func(*testing.T) lab.Backend{"inproc": func(*testing.T) lab.Backend { return inproc.New() }}
	cases := [][2]string{{documents.ReplicasID, "replica-back"}}
	if testset.All.Runs() {
		cases = append(cases, [2]string{documents.SentinelsID, "ask"}, [2]string{documents.ResizeID, "join"})
		backends["redis"] = func(t *testing.T) lab.Backend {
			b, err := proc.Redis()
			testset.Uses(t, "redis-server", err)
			return b
		}
	}
	for name, backend := range backends {
		for _, c := range cases {
			t.Run(name+"/"+c[0], func(t *testing.T) {
				ex, step := lessonAt(c[0], c[1])
				labs := kept.In(t.TempDir(), name)
				leaveAt(t, labs, backend(t), ex, step, "redis-cli -c -p node-1 set mine 42")
				r := resume(t, labs, backend(t), ex, step)
				must(t, r.RunDo(t.Context()))
				must(t, r.Solve(t.Context()))
				if results := r.Check(t.Context()); r.At() != step || !kit.AllOK(results) {
					t.Errorf("at step %d, the checks give %+v; want all to hold at step %d", r.At(), results, step)
				}
				got, err := r.Lab().Exec(t.Context(), "redis-cli -c -p node-1 get mine")
				if !strings.Contains(got, "42") {
					t.Errorf("the learner's key = %q, %v, want 42", got, err)
				}
			})
		}
	}
}

func TestOnlyTheStepThatWasLeftResumes(t *testing.T) {
	dir := t.TempDir()
	ex, step := lessonAt(documents.SingleID, "write")
	labs := kept.In(dir, "inproc")
	leaveAt(t, labs, inproc.New(), ex, step, "redis-cli set mine 42")
	resumes := func(labs *kept.Labs, step int) bool {
		got, err := labs.Resume(ex, step)
		must(t, err)
		return got.From != nil
	}
	if !resumes(labs, step) || resumes(labs, 0) || resumes(kept.In(dir, "redis"), step) || resumes(nil, step) {
		t.Error("want a kept lab for its own step and backend, and for no other")
	}
	if must(t, labs.Forget()); resumes(labs, step) {
		t.Error("the lab is still kept after Forget")
	}
}

func TestADamagedFileIsReportedAndLeftAlone(t *testing.T) {
	ex, step := lessonAt(documents.SingleID, "write")
	const node = `{"version":1,"dir":"/x","topology":{"Nodes":[{"ID":"a"}]},"nodes":{"a":{"addr":"x:1","files":`
	for text, want := range map[string]string{
		`{"version":1,"dir`:       "not an exported lab",
		`{"version":2,"dir":"/"}`: "newer redislab",
		node + `{"../b":""}}}}`:   "damaged",
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "labs", "inproc", "build-single", "write.json")
		must(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := kept.In(dir, "inproc").Resume(ex, step)
		if left, _ := os.ReadFile(file); err == nil || !strings.Contains(err.Error(), want) || string(left) != text {
			t.Errorf("%s: error = %v, want %q and the same file", text, err, want)
		}
	}
}

func TestAFailedSaveIsReportedOnce(t *testing.T) {
	notAFolder := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(notAFolder, nil, 0o600))
	labs := kept.In(notAFolder, "inproc")
	labs.Save(inproc.Run(t, lab.Single()), documents.SingleID, 1)
	if first, second := labs.TakeError(), labs.TakeError(); first == nil || second != nil {
		t.Errorf("errors = %v, %v, want one and then none", first, second)
	}
}

// BenchmarkReopen reopens the second document's cluster, with all eight nodes, until it serves a key.
func BenchmarkReopen(b *testing.B) {
	ex, step := lessonAt(documents.ResizeID, "drain")
	labs := kept.In(b.TempDir(), "inproc")
	leaveAt(b, labs, inproc.New(), ex, step, "redis-cli -c -p node-1 set mine 42")
	for b.Loop() {
		r := resume(b, labs, inproc.New(), ex, step)
		if got, err := r.Lab().Exec(b.Context(), "redis-cli -c -p node-1 get mine"); !strings.Contains(got, "42") {
			b.Fatalf("the learner's key = %q, %v, want 42", got, err)
		}
		must(b, r.Close())
	}
}
