package app

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/page"
)

// continueOn presses Continue in a new program, an hour later by the times of the files.
func (b *builder) continueOn(backend string) *builder {
	files, err := filepath.Glob(filepath.Join(b.dir, "labs", "*", "*", "*"))
	must(b.t, err)
	for _, file := range files {
		info, err := os.Stat(file)
		must(b.t, err)
		must(b.t, os.Chtimes(file, time.Time{}, info.ModTime().Add(-time.Hour)))
	}
	next := newBuilder(b.t, b.dir, backend)
	next.press("c")
	return next
}

func TestContinueSaysOnWhichBackendTheNodesAre(t *testing.T) {
	inSecondStep(t, "docker", func(_ *testing.T, b *builder) {
		b.leave()
		b = b.continueOn("inproc")
		b.wantText("redislab --backend docker", "without your keys")
		b.pick("leave")
		b = b.continueOn("docker")
		b.wantKeys("a b", "as you left them")
		b.leave()

		b = b.continueOn("inproc")
		b.pick("go on here")
		b.write("c")
		b.leave()
		b = b.continueOn("inproc")
		b.wantKeys("c", "as you left them")
		b.leave()

		b = b.continueOn("docker")
		b.wantText("redislab --backend inproc")
		b.pick("your older nodes")
		b.wantKeys("a b")
	})
}

func TestContinueSaysThatUnsavedNodesAreLost(t *testing.T) {
	inSecondStep(t, "proc", func(_ *testing.T, b *builder) {
		b.crash()
		b.continueOn("inproc").wantText("backend proc wasn't saved")
		b = b.continueOn("proc")
		b.wantKeys("", "its keys are lost")
		b.leave()
		b.continueOn("proc").wantText("as you left them")
	})
}

func TestABreakInThePromotionReturnsToItsStart(t *testing.T) {
	for _, backend := range []string{"inproc", "redis"} {
		inproc.Bubble(t, func(t *testing.T) {
			b := newBuilder(t, t.TempDir(), backend)
			sendMsg(b.Model, page.OpenDocument{ID: "document-3"})
			sendMsg(b.Model, page.OpenSection{DocumentID: "document-3", Number: "6"})
			b.write("a")
			b.leave()
			b = b.continueOn(backend)
			b.wantKeys("a", "as you left them")

			must(t, b.session.Lab().Do(t.Context(), "kill node-1"))
			must(t, b.session.Lab().Do(t.Context(), "redis-cli -p node-2 replicaof no one"))
			b.leave()
			b = b.continueOn(backend)
			b.wantText("back at its start")
			if b.session.Lab().MustNode("node-1").State() != view.StateUp {
				t.Fatal("node-1 is down, want it up as at the step's start")
			}

			b.press("/r")
			b.pick("undo")
			b.goOnUntil("restarted during the promotion")
			b.wantKeys("a")
			b.press("/r enter")
			b.passStep()
			b.goOnUntil("A promoted replica takes a new ID")
			b.leave()
			b = b.continueOn(backend)
			b.wantText("as you left them")
			history := b.cfg.KeptLabs.Of(documents.PSyncID)
			if !history.IsFinished(history.Current().Start()) {
				t.Error("the finished lab has gone back to its last step")
			}
		})
	}
}
