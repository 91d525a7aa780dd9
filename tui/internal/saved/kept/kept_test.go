package kept_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/output"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/saved/kept"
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

// open starts a lesson at a step, with the nodes that are kept for it.
func open(t testing.TB, h *kept.History, b backend.Backend, step int) (*session.Session, *kept.Keeper) {
	return openAt(t, h, b, h.StartAt(step))
}

func openAt(t testing.TB, h *kept.History, b backend.Backend, start kept.Start) (*session.Session, *kept.Keeper) {
	ex, keeper, err := h.Open(h.Lesson, start)
	must(t, err)
	s := session.NewRegistry().Open(ex, b, kit.Do, kit.En)
	t.Cleanup(func() { must(t, s.Close()) })
	must(t, s.Start(t.Context()))
	must(t, s.SkipTo(t.Context(), start.Step))
	keeper.Begin(s)
	must(t, keeper.Err())
	return s, keeper
}

const setOwnKey = "redis-cli -c -p node-1 set mine 42"

func wantOwnKey(t testing.TB, s *session.Session) {
	t.Helper()
	got, err := s.Lab().Exec(t.Context(), "redis-cli -c -p node-1 get mine")
	if !strings.Contains(got, `"42"`) {
		t.Fatalf("the learner's key = %q, %v, want 42", got, err)
	}
}

// A learner who comes back has their own key, and can finish the step.
func TestResume(t *testing.T) {
	backends := map[string]func(*testing.T) backend.Backend{"inproc": func(*testing.T) backend.Backend { return inproc.New() }}
	cases := [][2]string{{documents.ReplicasID, "replica-back"}}
	if testset.All.Runs() {
		cases = append(cases, [2]string{documents.SentinelsID, "ask"}, [2]string{documents.ResizeID, "join"})
		backends["redis"] = func(t *testing.T) backend.Backend {
			b, err := proc.Redis()
			testset.Uses(t, "redis-server", err)
			return b
		}
	}
	for name, backend := range backends {
		for _, c := range cases {
			t.Run(name+"/"+c[0], func(t *testing.T) {
				ex, step := lessonAt(c[0], c[1])
				h := kept.In(t.TempDir(), name).Of(ex.ID)
				r, _ := open(t, h, backend(t), step)
				must(t, r.Lab().Do(t.Context(), setOwnKey))
				must(t, r.Close())
				r, _ = open(t, h, backend(t), step)
				must(t, r.RunDo(t.Context()))
				must(t, r.Solve(t.Context()))
				if results := r.Check(t.Context()); r.At() != step || !kit.AllOK(results) {
					t.Errorf("at step %d, the checks give %+v; want all to hold at step %d", r.At(), results, step)
				}
				wantOwnKey(t, r)
			})
		}
	}
}

func TestLabsBelongToTheirBackendUntilForgotten(t *testing.T) {
	dir := t.TempDir()
	isKept := func(backend string) bool { return kept.In(dir, backend).Of(documents.SingleID).Current().Exists() }
	s, _ := open(t, kept.In(dir, "inproc").Of(documents.SingleID), inproc.New(), 0)
	must(t, s.Close())
	if !isKept("inproc") || isKept("redis") {
		t.Error("want a kept lab for its own backend, and for no other")
	}
	must(t, kept.In(dir, "redis").Forget())
	if isKept("inproc") {
		t.Error("the lab is still kept after Forget")
	}
}

func TestTheLimitDropsTheOldestCheckpointsBetween(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		h := kept.In(t.TempDir(), "inproc").Of(documents.ReplicasID)
		wantSteps := func(want ...int) {
			t.Helper()
			var got []int
			for _, c := range h.List() {
				got = append(got, c.Step)
			}
			if !slices.Equal(got, want) {
				t.Errorf("steps with a checkpoint = %v, want %v", got, want)
			}
		}
		_, keeper := open(t, h, inproc.Sim(), 0)
		for _, step := range []int{5, 0, 1, 2} {
			must(t, keeper.Pass(step))
		}
		wantSteps(3, 2, 1, 6, 0)
		h.Limit = 1
		must(t, keeper.LeaveFor(h.List()[2].Start()))
		wantSteps(3, 1, 6) // the way back, the goal, and the furthest
	})
}

func TestADamagedFileIsReportedAndLeftAlone(t *testing.T) {
	ex, step := lessonAt(documents.SingleID, "write")
	const node = `{"version":1,"dir":"/x","topology":{"Nodes":[{"ID":"a"}]},"nodes":{"a":{"addr":"x:1","files":`
	for text, want := range map[string]string{
		`{"version":1,"dir`:        "damaged",
		`{"version":99,"dir":"/"}`: "newer redislab",
		node + `{"../b":""}}}}`:    "damaged",
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "labs", "inproc", "build-single", "write.json")
		must(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must(t, os.WriteFile(file, []byte(text), 0o600))
		h := kept.In(dir, "inproc").Of(ex.ID)
		_, _, err := h.Open(ex, h.StartAt(step))
		if left, _ := os.ReadFile(file); err == nil || !strings.Contains(err.Error(), want) || string(left) != text {
			t.Errorf("%s: error = %v, want %q and the same file", text, err, want)
		}
	}
}

// BenchmarkEightNodes compares checkpoints of the second document's cluster with exporting it to a file, and with
// starting it from there. A start ends when the cluster serves a key.
func BenchmarkEightNodes(b *testing.B) {
	ex, step := lessonAt(documents.ResizeID, "drain")
	h, file := kept.In(b.TempDir(), "inproc").Of(ex.ID), filepath.Join(b.TempDir(), "export")
	s, keeper := open(b, h, inproc.New(), step)
	must(b, s.Lab().Do(b.Context(), setOwnKey))
	took := map[string]time.Duration{}
	measure := func(name string, f func()) {
		began := time.Now()
		f()
		took[name] += time.Since(began)
	}
	for b.Loop() {
		measure("checkpoint", func() { must(b, keeper.Pass(step-1)) })
		measure("export", func() {
			data, err := s.Lab().Export(b.Context())
			must(b, errors.Join(err, output.Replace(file, data, 0o600)))
		})
		start := h.Current().Start()
		measure("back", func() { must(b, errors.Join(keeper.LeaveFor(start), s.Close())) })
		measure("import", func() { s = startExport(b, ex, file) })
		must(b, s.Close())
		measure("back", func() {
			s, keeper = openAt(b, h, inproc.New(), start)
			wantOwnKey(b, s)
		})
	}
	for name, sum := range took {
		b.ReportMetric(sum.Seconds()*1000/float64(b.N), "ms/"+name)
	}
}

func startExport(b *testing.B, ex kit.Exercise, file string) *session.Session {
	data, err := os.ReadFile(file)
	must(b, err)
	ex.From, err = lab.Import(data)
	must(b, err)
	ex.Begin = nil
	s := session.NewRegistry().Open(ex, inproc.New(), kit.Do, kit.En)
	must(b, s.Start(b.Context()))
	wantOwnKey(b, s)
	return s
}

// The learner may have promoted a replica, or removed a node from the cluster.
func TestThePlaygroundWritesToEachFinishedLab(t *testing.T) {
	cures := map[string][]string{ // these lessons end in an outage
		documents.SlotsAndSettingsID: {"restart node-3", "wait 30s"},
		documents.ArrangeID:          {"heal", "wait 30s"},
		documents.DeployID:           {"restart sentinel-3 sentinel-4", "wait 30s"},
		documents.OperateID:          {"restart {val:first-victim} {val:second-victim}", "wait 30s"},
	}
	for _, h := range testset.Variants(4, kept.In(t.TempDir(), "inproc").All()) {
		t.Run(h.Lesson.ID, func(t *testing.T) {
			if h.Lesson.ID == documents.ResizeID {
				testset.Release.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) {
				s, keeper := open(t, h, inproc.Sim(), len(h.Lesson.Steps)-1)
				must(t, errors.Join(s.RunDo(t.Context()), s.Solve(t.Context())))
				s.Check(t.Context())
				for _, line := range cures[h.Lesson.ID] {
					must(t, s.Lab().Do(t.Context(), s.Expand(line)))
				}
				moment, err := keeper.Copy()
				must(t, errors.Join(err, s.Close()))
				r := kit.New(play.OnOwnNodes(moment), inproc.Sim(), kit.Do, kit.En)
				t.Cleanup(func() { must(t, r.Close()) })
				must(t, r.Start(t.Context()))
				must(t, r.Lab().Do(t.Context(), "wait 5s"))
				writes := r.Lab().WriteLoad()
				if writes.Done == 0 || writes.Failed() > 0 {
					t.Errorf("%d writes, with the errors %v; want some, without errors", writes.Done, writes.Errors)
				}
				removed := r.Lab().Node("node-3")
				if h.Lesson.ID == documents.ResizeID && slices.Contains(r.Lab().Parts().Clients.ClusterOptions("client").Addrs, removed.Addr()) {
					t.Error("clients ask node-3 for the slots, want only members asked")
				}
			})
		})
	}
}
