package app

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/saved/kept"
)

// builder is the program with real nodes in simulated time. Its learner builds a master with two replicas.
type builder struct {
	*appDriver
	dir     string
	history *kept.History
	session *session.Session // the last one
}

// newBuilder starts the program. backend is only the name under which it keeps its labs.
func newBuilder(t *testing.T, dir, backend string) *builder {
	b, reg := &builder{dir: dir}, session.NewRegistry()
	t.Cleanup(func() { must(t, reg.CloseAll()) })
	b.appDriver = newAppDriver(t, dir, func(cfg *Config) {
		cfg.KeptLabs = kept.In(dir, backend)
		cfg.OpenSession = func(ex kit.Exercise, mode kit.Mode, l kit.Lang) (lesson.Session, error) {
			b.session = reg.Open(ex, inproc.Sim(), mode, l)
			return b.session, nil
		}
	})
	b.history = b.cfg.KeptLabs.Of(documents.ReplicasID)
	return b
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// What the footer says while a step's line waits at the prompt, and once the lab is finished.
const (
	offerHint    = "[enter] send"
	finishedHint = "/P playground"
)

// takeSection opens section 2.n of the first document.
func (b *builder) takeSection(n int) {
	sendMsg(b.Model, page.OpenDocument{ID: "document-1"})
	sendMsg(b.Model, page.OpenSection{DocumentID: "document-1", Number: fmt.Sprint("2.", n)})
	if b.shows("You left your nodes at another step") {
		b.press("enter")
	}
}

func (b *builder) goOnUntil(text string) {
	b.t.Helper()
	for presses := 0; !b.shows(text); presses++ {
		if presses == 10 {
			b.t.Fatalf("enter doesn't lead to %q:\n%s", text, b.View())
		}
		b.goOn()
	}
}

// passStep goes to the learner's next turn, and has the lab solve it.
func (b *builder) passStep() {
	b.t.Helper()
	b.goOnUntil(offerHint)
	b.press("/s s")
}

// pick chooses the line of the open menu that has a text.
func (b *builder) pick(text string) {
	b.t.Helper()
	for range 50 {
		for line := range strings.Lines(b.View()) {
			if strings.Contains(line, "▸") && strings.Contains(line, text) {
				b.press("enter")
				return
			}
		}
		sendMsg(b.Model, tea.KeyMsg{Type: tea.KeyDown})
	}
	b.t.Fatalf("the menu has no %q:\n%s", text, b.View())
}

func (b *builder) leave() {
	b.press("q enter")
	if b.shows("Leave?") {
		b.press("y")
	}
}

// crash ends the program as kill -9 does.
func (b *builder) crash() {
	b.session.SaveOnClose(nil)
	b.CancelBackgroundWork()
	must(b.t, b.session.Close())
}

// write stores a key of the learner's own, if the master runs.
func (b *builder) write(key string) {
	b.t.Helper()
	master := b.session.Lab().MustNode("node-1")
	if master.State() != view.StateUp {
		return
	}
	must(b.t, master.Client().Set(b.t.Context(), "own:"+key, 1, 0).Err())
	must(b.t, master.Client().Wait(b.t.Context(), 2, 5*time.Second).Err())
}

// keys lists the learner's own keys, on the replica that no step stops.
func (b *builder) keys() string {
	b.t.Helper()
	replica := b.session.Lab().MustNode("node-2")
	if replica.State() != view.StateUp {
		return ""
	}
	keys, err := replica.Client().Keys(b.t.Context(), "own:*").Result()
	must(b.t, err)
	slices.Sort(keys)
	return strings.ReplaceAll(strings.Join(keys, " "), "own:", "")
}

func (b *builder) wantKeys(want string, texts ...string) {
	b.t.Helper()
	b.wantText(texts...)
	got := b.keys()
	if got != want {
		b.t.Fatalf("keys = %q, want %q, at\n%s", got, want, b.View())
	}
}

func (b *builder) folder() string { return filepath.Join(b.dir, "labs", "inproc", "build-replicas") }

// breakDisk makes all saves fail until the returned function is called.
func (b *builder) breakDisk() (repair func()) {
	must(b.t, os.Rename(b.folder(), b.folder()+".away"))
	must(b.t, os.WriteFile(b.folder(), nil, 0o600))
	return func() {
		must(b.t, os.Remove(b.folder()))
		must(b.t, os.Rename(b.folder()+".away", b.folder()))
	}
}

// inSecondStep runs a test whose learner has written the key a in a step that has passed, and b in the next one.
func inSecondStep(t *testing.T, backend string, test func(*testing.T, *builder)) {
	inproc.Bubble(t, func(t *testing.T) {
		b := newBuilder(t, t.TempDir(), backend)
		b.takeSection(2)
		b.write("a")
		b.passStep()
		b.goOnUntil(offerHint)
		b.write("b")
		test(t, b)
	})
}

func TestGoingBackCanBeUndone(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.press("/r enter")
		b.wantKeys("a", "Press /r to undo")
		b.press("/r 2")
		b.wantKeys("a b")
		b.press("/r 3 2")
		b.wantKeys("", "› 2.2")
		b.leave()
		b = newBuilder(t, b.dir, "inproc")
		b.press("c /r 2")
		b.wantKeys("a b", "› 2.3")
	})
}

func TestContinueSaysWhatWasKept(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.crash()
		b = newBuilder(t, b.dir, "inproc")
		b.press("c")
		b.wantKeys("a", "› 2.3", "is lost")
		b.write("c")
		must(t, b.session.Close()) // the terminal closes
		b = newBuilder(t, b.dir, "inproc")
		b.press("c")
		b.wantKeys("a c", "as you left them")
		b.write("d")
		b.crash()
		b = newBuilder(t, b.dir, "inproc")
		b.press("c")
		b.wantKeys("a c", "is lost")
	})
}

func TestAFailedSaveLetsTheLearnerChoose(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		repair := b.breakDisk()
		b.passStep()
		b.wantText("were not saved")
		b.goOnUntil("Your nodes still run")
		b.pick("go on without")
		ctrlC := tea.KeyMsg{Type: tea.KeyCtrlC}
		quit := func() {
			sendMsg(b.Model, ctrlC)
			sendMsg(b.Model, ctrlC)
		}
		for _, end := range []func(){b.leave, quit, func() { b.press("/r enter") }} {
			end()
			b.wantKeys("a b", "Your nodes still run")
			b.pick("stay here")
		}
		b.leave()
		repair()
		b.pick("try again")
		b.press("enter")
		b.wantKeys("a b", "as you left them")

		b.write("c")
		repair = b.breakDisk()
		b.leave()
		b.pick("go anyway")
		repair()
		b.press("enter")
		b.wantKeys("a b", "is lost")
	})
}

func TestADamagedCheckpointLeadsToAnEarlierOne(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.leave()
		file := filepath.Join(b.folder(), string(b.history.Current().ID))
		whole, err := os.ReadFile(file)
		must(t, err)
		damaged := slices.Clone(whole)
		damaged[len(damaged)/2] ^= 0xff
		must(t, os.WriteFile(file, damaged, 0o600))
		b.press("enter enter")
		b.wantText("is damaged", "try again")
		b.press("/r enter")
		b.wantKeys("a")
		b.press("/r 2")
		b.wantText("is damaged")
		must(t, os.WriteFile(file, whole, 0o600))
		b.press("enter")
		b.wantKeys("a b")
	})
}

func TestAFinishedLabOpensInThePlayground(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.leave()
		b.takeSection(4)
		b.wantKeys("a b", "took your nodes from section 2.3, step 1")
		b.passStep()
		b.passStep()
		b.passStep()
		b.crash()
		b = newBuilder(t, b.dir, "inproc")
		b.press("c /P")
		b.wantKeys("a b", "Your own nodes")
		must(t, b.session.Lab().Do(t.Context(), "wait 2s"))
		if b.session.Lab().WriteLoad().Done == 0 {
			t.Error("the program has written nothing, want writes")
		}
		b.write("c")
		b.press("/r enter")
		b.wantKeys("a b")
		b.write("d")
		b.leave()
		b.takeSection(4)
		b.wantKeys("a b", "as you left them")
	})
}

func TestOtherBackendsSaveOnLeaving(t *testing.T) {
	inSecondStep(t, "redis", func(t *testing.T, b *builder) {
		all := b.history.List()
		if len(all) != 0 {
			t.Errorf("checkpoints = %v, want none yet", all)
		}
		b.press("/r")
		b.pick("new nodes, without your keys")
		b.wantKeys("", "These are new nodes")
		b.press("/r 2")
		b.leave()
		b.press("enter")
		b.wantKeys("a b", "as you left them")
	})
}

func TestACheckpointCountsAsProgress(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.crash()
		must(t, b.diskStore.Reset())
		b = newBuilder(t, b.dir, "inproc")
		for step, want := range map[string]bool{"start": false, "write": true, "read-only": false} {
			got := b.lessonList.HasPassed(documents.ReplicasID, step)
			if got != want {
				t.Errorf("%s is passed = %v, want %v", step, got, want)
			}
		}
	})
}

func TestTryingAgainFindsWhatAnotherTerminalSaved(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, first *builder) {
		second := newBuilder(t, first.dir, "inproc")
		open := second.cfg.OpenSession
		second.cfg.OpenSession = func(ex kit.Exercise, mode kit.Mode, l kit.Lang) (lesson.Session, error) {
			if first.lesson() != nil {
				return nil, errors.New("the port is in use")
			}
			return open(ex, mode, l)
		}
		second.press("c enter")
		second.wantText("the port is in use")
		first.passStep()
		first.leave()
		second.press("enter")
		second.wantKeys("a b", "as you left them")
	})
}

func TestSkippingAsksFirstAndCanBeUndone(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.leave()
		b.press("j enter")
		b.wantText("may overwrite or", "delete your keys")
		b.press("q")
		b.wantText("Sections")
		sendMsg(b.Model, page.OpenSection{DocumentID: "document-1", Number: "2.4"})
		b.pick("continue where I was")
		b.wantKeys("a b", "as you left them")
		b.leave()
		b.takeSection(4)
		b.write("c")
		b.press("/r")
		b.pick("undo")
		b.wantKeys("a b", "› 2.3")
	})
}

func TestKeysWrittenAfterAPassSurviveTheNextStep(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		b.passStep()
		b.write("c")
		b.goOnUntil(offerHint)
		b.crash()
		b = newBuilder(t, b.dir, "inproc")
		b.press("c /r enter")
		b.wantKeys("a b c")
	})
}

func TestAnUnknownPasswordIsExplained(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		const hash = "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b" // the lab finds a plain one
		must(t, b.session.Lab().Do(t.Context(), "redis-cli -p node-3 acl setuser default resetpass '#"+hash+"'"))
		b.leave()
		b.goOnUntil("don't know your password")
		b.wantKeys("a b", "? NOAUTH")
		if b.shows("╳") {
			t.Errorf("a link is drawn as down, want it unknown:\n%s", b.View())
		}
	})
}

func TestARepairWarnsAndCanBeUndone(t *testing.T) {
	inSecondStep(t, "inproc", func(t *testing.T, b *builder) {
		must(t, b.session.Lab().Do(t.Context(), "kill node-1"))
		b.goOnUntil("node-1 isn't running")
		b.wantText("hadn't saved", "redis-server node-1/redis.conf", offerHint)
		for _, line := range []string{"restart node-1", "wait 10s"} {
			must(t, b.session.Lab().Do(t.Context(), line))
		}
		b.wantKeys("")
		b.press("/r")
		b.pick("any checkpoint")
		b.pick("repair offered")
		b.wantKeys("a b")
	})
}
