package lesson_test

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/testkit/golden"
)

// wanderer is the generated learner. It takes a hands-on lesson on the real page, with real checkpoints.
type wanderer struct {
	*learner
	seed    uint
	rand    *rand.Rand
	labs    *session.Registry
	backend func() backend.Backend
	history *kept.History // nil for the tour, which repeats its steps
	answers kit.Answers   // of an undisturbed run

	before      facts // when the step began
	offers      int   // that the learner has followed in this step
	hasErred    bool  // in this step; a break is not a mistake
	mayGoBack   bool
	losesValues bool // at the next start, as with the checkpoints of an earlier release
}

// savingFiles is a backend that can't copy its nodes' memory, like those with processes.
type savingFiles struct{ *inproc.Backend }

// Hold hides the method of backend.Imager.
func (savingFiles) Hold() {}

// wander opens a lesson. With an even seed, its checkpoints have only the nodes' files.
func wander(t *testing.T, ex kit.Exercise, seed uint64, body func(*wanderer)) {
	inproc.Repeat(t, seed, func(t *testing.T, next *inproc.Backend) {
		w := &wanderer{seed: uint(seed), rand: rand.New(rand.NewPCG(seed, 0)), labs: session.NewRegistry()}
		w.learner = &learner{t: t, ex: ex, rec: &recorder{}, msgs: make(chan tea.Msg), openAt: w.open}
		w.history = kept.In(t.TempDir(), []string{"redis", "inproc"}[seed%2]).Of(ex.ID)
		w.backend = func() backend.Backend {
			b := next
			next = nil
			if b == nil {
				b = inproc.Sim(inproc.Seed(w.rand.Uint64() | 1))
			}
			if seed%2 == 0 {
				return savingFiles{b}
			}
			return b
		}
		text, err := os.ReadFile("../../../../exercises/testdata/answers.json")
		w.must(err)
		w.must(json.Unmarshal(text, &w.answers))
		t.Cleanup(func() {
			w.m.CancelBackgroundWork()
			_ = w.labs.CloseAll() // a frozen node can't save its files
			w.running.Wait()
		})
		w.open(kept.Start{})
		w.awaitOffer()
		body(w)
	})
}

func (w *wanderer) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *wanderer) facts() facts { return readFacts(w.t.Context(), w.session.Lab()) }

func (w *wanderer) named(role string) string { return w.session.Expand("{val:" + role + "}") }

// open shows a new page, as the root does.
func (w *wanderer) open(s kept.Start) {
	c := page.NewCommon(golden.PlainTheme(), kit.En)
	c.SetSize(100, 50)
	c.Mode, c.Seed = kit.Watch, w.seed
	w.m = lesson.New(c, lesson.Visit{Lesson: w.ex, Step: min(s.Step, len(w.ex.Steps)-1)}, w.openSession, w.rec)
	if w.history != nil {
		w.m.KeepNodes(w.history, s)
	}
	w.start(w.m.Init())
}

func (w *wanderer) openSession(ex kit.Exercise) (lesson.Session, error) {
	if w.losesValues {
		ex.FromValues, w.losesValues = nil, false
	}
	w.session = w.labs.Open(ex, w.backend(), kit.Watch, kit.En)
	return judgedSession{w.session, w}, nil
}

// leaveAndContinue takes a break. A learner whose nodes can't be saved stays.
func (w *wanderer) leaveAndContinue() {
	w.t.Log("  leaves and continues")
	start := kept.Start{Step: w.m.Status().Step}
	w.start(w.m.Close(nil))
	for w.labs.Len() > 0 {
		w.watch(time.Second)
		if w.m.HasMenu() {
			w.t.Log("  can't save, and stays")
			w.press("esc")
			return
		}
	}
	w.watch(time.Hour)
	if w.history != nil {
		start = w.history.Current().Start()
	}
	w.open(start)
	w.awaitOffer()
}

// judgedSession fails the test if a step passes without its goal, or with an answer that no mistake explains.
type judgedSession struct {
	*session.Session
	w *wanderer
}

func (s judgedSession) Answer(ctx context.Context) (*kit.Outcome, error) {
	w, step := s.w, s.Step().Name
	isReached, isKnown := goalsOf(w.ex.ID, w.before, w.facts(), w.named)[step]
	if isKnown && !isReached && ctx.Err() == nil {
		w.t.Errorf("step %s has passed without its goal", step)
	}
	unfilled := kit.Unfilled(s.Prose(kit.En) + s.Prose(kit.Zh))
	if unfilled != "" {
		w.t.Errorf("step %s: the prose has an unfilled %s", step, unfilled)
	}
	outcome, err := s.Session.Answer(ctx)
	want := w.answers[w.ex.ID+"/"+step]
	if outcome != nil && !w.hasErred && outcome.Key != want {
		w.t.Errorf("step %s: answer = %q, want %q", step, outcome.Key, want)
	}
	return outcome, err
}

var longReshard = regexp.MustCompile(`--cluster-from (\w{40}) --cluster-to (\w{40}) --cluster-slots (\d{3,})`)

// RunLabCommand moves all but one slot of a reshard in bulk, and lets redis-cli move the last. That saves seconds.
func (s judgedSession) RunLabCommand(ctx context.Context, line string) (string, error) {
	found := longReshard.FindStringSubmatch(line)
	if found == nil {
		return s.Session.RunLabCommand(ctx, line)
	}
	byID := map[string]string{}
	for _, n := range s.Lab().Nodes() {
		byID[n.ClusterID()] = n.ID()
	}
	count, _ := strconv.Atoi(found[3])
	move := lab.Move{From: byID[found[1]], To: byID[found[2]]}
	move.Count = min(count, s.w.facts()[move.From].slots) - 1
	if _, err := s.Lab().MoveSlots(ctx, move); err == nil {
		time.Sleep(time.Second)
		line = strings.Replace(line, "--cluster-slots "+found[3], "--cluster-slots 1", 1)
	}
	return s.Session.RunLabCommand(ctx, line)
}

const (
	maxOffers  = 40              // how often the learner follows the screen in one step before they give up
	maxSilence = 5 * time.Minute // how long they wait for an offer
)

// typeLines types at a person's pace. A line that fails is the learner's problem. A mistake ends with its step.
func (w *wanderer) typeLines(cmds ...kit.Cmd) {
	for _, c := range cmds {
		if w.hasErred && w.m.Passed() != nil {
			return
		}
		line := w.session.Expand(c.Input())
		w.t.Log("  types", w.session.Lab().Parts().Commands.Shell().WithPlaceholders(line))
		w.press(line, "enter")
		w.watch(time.Second)
		for began := time.Now(); w.m.IsSending() && time.Since(began) < time.Minute; {
			w.watch(time.Second)
		}
		if w.m.IsSending() { // a frozen node never replies, and the prompt says how to stop waiting
			w.start(w.m.Interrupt())
			w.watch(time.Second)
		}
	}
}

// awaitOffer reads and waits until there is something to decide.
func (w *wanderer) awaitOffer() lesson.Offer {
	for began := time.Now(); time.Since(began) < maxSilence; w.watch(time.Second / 2) {
		w.must(w.m.Status().StartErr)
		offer := w.m.Offer()
		switch {
		case w.m.HasMenu(): // the nodes can't be saved
			w.press("down", "down", "enter")
		case offer == lesson.OffersEnter:
			w.press("enter")
		case offer != lesson.OffersNothing:
			return offer
		}
	}
	w.failf("dead end: the screen offers nothing")
	return lesson.OffersNothing
}

// followUntil does what the screen offers, until that is the wanted offer or the step has passed.
func (w *wanderer) followUntil(wanted lesson.Offer) {
	for offer := w.awaitOffer(); offer != wanted && offer != lesson.OffersNext; offer = w.awaitOffer() {
		w.follow(offer)
	}
}

func (w *wanderer) follow(offer lesson.Offer) {
	w.offers++
	if w.offers > maxOffers {
		w.failf("dead end: the screen's offers don't lead to the goal")
	}
	line, hasLine := w.m.Suggestion()
	w.t.Logf("  screen: %s; unmet: %v; failed: %q", offer, w.session.Trouble().Unmet, w.m.Status().FailedCheck.En)
	switch {
	case offer == lesson.OffersChoices:
		w.press("1")
	case offer == lesson.OffersWayBack && !w.mayGoBack:
		w.failf("a valid route has to go back")
	case offer == lesson.OffersWayBack:
		w.press("enter")
		if w.m.HasMenu() {
			w.press("enter")
		}
	case offer == lesson.OffersRetry && !w.mayGoBack:
		w.failf("a valid route was refused")
	case offer == lesson.OffersRetry && !hasLine:
		w.watch(5 * time.Second) // the page repeats the checks
	case offer == lesson.OffersRetry, offer == lesson.OffersRepair && w.rand.IntN(2) == 0:
		w.typeLines(line)
	default:
		w.t.Log("  accepts", w.session.Lab().Parts().Commands.Shell().WithPlaceholders(line.Input()))
		w.press("enter")
	}
	w.watch(time.Second)
}

// takeSteps calls begin in each step before the named one, and then follows the screen to the end of that step.
func (w *wanderer) takeSteps(until string, begin func()) {
	for w.session.Step().Name != until && !w.session.Step().IsTask {
		w.t.Log("step", w.session.Step().Name)
		at := w.session.At()
		begin()
		if w.session.At() > at { // it has passed just before a break
			continue
		}
		w.followUntil(lesson.OffersNext)
		if w.session.At() == len(w.ex.Steps)-1 {
			return
		}
		w.before, w.offers, w.mayGoBack, w.hasErred = w.facts(), 0, false, false
		w.press("enter")
		w.awaitOffer()
	}
}

// takeTask follows the screen into the task, whatever the lesson has left of the nodes, and takes one of its routes.
func (w *wanderer) takeTask() {
	w.offers, w.mayGoBack = 0, true
	for offer := w.awaitOffer(); !w.m.IsLearnersTurn(); offer = w.awaitOffer() {
		w.follow(offer)
	}
	task := w.session.Step()
	route := pick(w.rand, append([]kit.Route{{Name: "solution", Commands: task.Commands}}, task.OtherRoutes...)...)
	w.t.Log("task", task.Name, "by", route.Name)
	var lines []kit.Cmd
	for _, c := range route.Commands {
		lines = append(lines, kit.At(w.session.Expand(c.Node), w.session.Expand(c.Line)))
	}
	w.typeLines(lines...)
	w.start(w.m.CheckNow())
	for began := time.Now(); w.m.Passed() == nil; w.watch(time.Second) {
		if time.Since(began) > maxSilence {
			w.failf("the task refuses a valid route")
		}
	}
}
