package lesson_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// way is how a learner sends a line.
type way int

const (
	byEnter way = iota
	byTyping
	byOwnClient
)

// habits describe a learner.
type habits struct {
	name          string
	mode          kit.Mode
	nextWay       func() way
	thinks        time.Duration // before each line
	width, height int
	lang          kit.Lang
}

func always(w way) func() way { return func() way { return w } }

// learner takes a real lesson on the real page, with all its timers and background work. It goes by the footer.
type learner struct {
	habits
	choice  string // the key that answers each question; "1" if empty
	t       *testing.T
	ex      kit.Exercise
	m       *lesson.Model
	session *session.Session
	rec     *recorder
	msgs    chan tea.Msg
	running sync.WaitGroup
	clients map[string]*console.Client // the learner's own
	openAt  func(kept.Start)           // for a page that keeps nodes
	counter *roomCounter               // nil unless a test counts what has no room

	lingersIn   []string // the steps after which they look on for a while
	stepScreens []string // what the transcript has shown in this step
	turnedPages []string
	lastScreens map[string]string // by the name of the step that has ended with it
	usedOwn     bool              // client, in this step
	usedPrompt  bool              // although they prefer that client
}

func startLearner(t *testing.T, ex kit.Exercise, route *course.Course, h habits, b backend.Backend) *learner {
	c := page.NewCommon(golden.PlainTheme(), h.lang)
	c.SetSize(h.width, h.height)
	c.Mode = h.mode
	visit := lesson.Visit{Lesson: ex, Course: course.Course{IsScene: h.mode == kit.Watch}}
	if route != nil {
		visit.Course = *route
	}
	l := &learner{habits: h, t: t, ex: ex, rec: &recorder{}, msgs: make(chan tea.Msg)}
	l.session, l.clients = session.NewRegistry().Open(ex, b, h.mode, h.lang), map[string]*console.Client{}
	l.m = lesson.New(c, visit, func(kit.Exercise) (lesson.Session, error) { return l.session, nil }, l.rec)
	t.Cleanup(func() {
		l.m.CancelBackgroundWork()
		for _, client := range l.clients {
			client.Close()
		}
		if err := l.session.Close(); err != nil {
			t.Error(err)
		}
		l.running.Wait()
	})
	l.start(l.m.Init())
	return l
}

func (l *learner) start(cmd tea.Cmd) {
	if cmd == nil {
		return
	}
	l.running.Go(func() {
		select {
		case l.msgs <- cmd():
		case <-l.t.Context().Done():
		}
	})
}

// watch lets the page work for a time.
func (l *learner) watch(d time.Duration) {
	over := time.After(d)
	for {
		select {
		case <-over:
			return
		case msg := <-l.msgs:
			l.handle(msg)
		}
	}
}

func (l *learner) handle(msg tea.Msg) {
	switch msg := msg.(type) {
	case nil:
	case tea.BatchMsg:
		for _, cmd := range msg {
			l.start(cmd)
		}
	case lesson.OpenAt:
		l.openAt(msg.Start)
	default:
		l.start(l.m.Update(msg))
		l.counter.noteHeight()
	}
}

func (l *learner) press(keys ...string) {
	for _, key := range keys {
		l.counter.noteScreen()
		l.start(l.m.Update(keyMsg(key)))
		l.counter.noteHeight()
	}
}

func (l *learner) failf(format string, args ...any) {
	l.t.Helper()
	l.t.Fatalf("step %s: %s\n%s", l.ex.Steps[l.m.Status().Step].Name, fmt.Sprintf(format, args...), l.m.View())
}

// finish takes all steps.
func (l *learner) finish() {
	const glance, maxStepTime = 500 * time.Millisecond, 20 * time.Minute
	l.lastScreens = map[string]string{}
	for index := range l.ex.Steps {
		l.stepScreens, l.usedOwn, l.usedPrompt = nil, false, false
		for deadline := time.Now().Add(maxStepTime); !l.act(); l.watch(glance) {
			if time.Now().After(deadline) {
				l.failf("the step doesn't end")
			}
		}
		l.wantWholeOutcome(l.ex.Steps[index])
		l.counter.endStep()
		if slices.Contains(l.lingersIn, l.ex.Steps[index].Name) {
			l.watch(6 * glance)
		}
		l.lastScreens[l.ex.Steps[index].Name] = l.m.View()
		if index < len(l.ex.Steps)-1 {
			l.press("enter")
		}
	}
	if sums := l.rec.sums(); sums.Failed > 0 {
		l.failf("the record has %d failed tries, want none", sums.Failed)
	}
}

var primaryPattern = regexp.MustCompile(`\n \[(enter|1-\d)\] (.*?)( · |  )[^\n]*$`)

// act does what the screen asks for, and reports whether the step is over.
func (l *learner) act() (isOver bool) {
	screen := l.m.View()
	l.wantDiagram(screen)
	l.stepScreens = slices.Compact(append(l.stepScreens, l.m.TranscriptIn(screen)))
	if status := l.m.Status(); status.FailedCheck.En != "" || status.StepUnsolvable || status.StartErr != nil {
		l.failf("the page refuses a learner who does as told")
	}
	found := primaryPattern.FindStringSubmatch(screen)
	says := func(label kit.Text) bool { return found[2] == label.In(l.lang) }
	switch {
	case found == nil:
	case found[1] != "enter":
		l.wantWholeQuestion(screen)
		l.press(cmp.Or(l.choice, "1"))
	case says(i18n.ReadOn):
		l.turnedPages = append(l.turnedPages, screen)
		l.press("enter")
	case says(i18n.RestartStep):
		l.failf("the step has failed")
	case says(i18n.NextBeat), says(i18n.StopWaiting):
		l.press("enter")
	case l.m.Passed() != nil:
		return true
	case l.session.Step().Solve != nil && l.mode != kit.Watch:
		l.press("/", "s", "s")
	case len(l.m.OpenLines()) > 0 && !says(i18n.RunStep):
		l.sendLine()
	default:
		l.press("enter")
	}
	return false
}

func (l *learner) sendLine() {
	const offBeat = 37 * time.Millisecond // a line sent during a peek would count as one of the peek's own calls
	l.watch(l.thinks + offBeat)
	open := l.m.OpenLines()
	if len(open) == 0 || !l.m.WaitsForLine() {
		return
	}
	switch l.nextWay() {
	case byEnter:
		l.press("enter")
	case byTyping:
		l.press(append(strings.Split(open[0].Input(), ""), "enter")...)
	case byOwnClient:
		l.sendElsewhere(open[0])
	}
}

var (
	labOnlyPattern = regexp.MustCompile(`>>|^(write|wait|cut|partition|heal)\b`)
	// tracelessPattern matches reads that no node counts, or that the lab sends too. The page watches no counter for a
	// redis-cli with a password either.
	tracelessPattern = regexp.MustCompile(`^cat |^@sentinel| (info|ping|role|sentinel [a-z-]+)( |$)| \| grep | -a `)
)

// sendElsewhere sends a line past the page, and waits until the page has noticed.
func (l *learner) sendElsewhere(c kit.Cmd) {
	before, ctx := len(l.m.OpenLines()), l.t.Context()
	isImpliedByGoal := before == 1 && l.usedOwn && !l.usedPrompt
	goesUnseen := tracelessPattern.MatchString(c.Input()) && !isImpliedByGoal || !l.session.Step().Solvable()
	if goesUnseen || labOnlyPattern.MatchString(c.Line) {
		l.usedPrompt = true
		l.press("enter")
		return
	}
	l.usedOwn = true
	if c.Node == kit.LabNode {
		_, _ = l.session.Lab().Exec(ctx, c.Line) // a program may fail on purpose
	} else {
		if l.clients[c.Node] == nil {
			l.clients[c.Node] = console.NewClient(l.session.Lab().MustNode(c.Node).Addr(), l.session.Dial)
		}
		args, _ := kit.SplitLine(c.Line)
		l.clients[c.Node].Do(ctx, args)
	}
	for waited := 0; len(l.m.OpenLines()) == before; waited++ {
		if waited == 60 {
			l.failf("the page doesn't notice %q", c.Input())
		}
		l.watch(time.Second)
	}
}

func (l *learner) wantDiagram(screen string) {
	master := l.m.FailingMaster()
	lines := strings.Split(screen, "\n")
	picture, title := strings.Join(lines[1:1+l.m.StageHeight()], "\n"), lines[1+l.m.StageHeight()]
	if !strings.Contains(picture, master) || !strings.HasPrefix(title, " ── ") {
		l.failf("something covers the diagram")
	}
}

func (l *learner) shows(screens string, text kit.Text) bool {
	return strings.Contains(compact(screens), compact(l.session.Expand(text.In(l.lang))))
}

func (l *learner) wantWholeQuestion(screen string) {
	q := l.session.Step().Question
	screen = l.m.TranscriptIn(screen)
	if !l.shows(screen, q.Text) || !l.shows(screen, q.Choices[len(q.Choices)-1].Text) {
		l.failf("the question is split from its choices")
	}
}

func (l *learner) wantWholeOutcome(step kit.Step) {
	screens := compact(strings.Join(l.stepScreens, "\x00")) // a check must be whole on one screen
	l.wantMessagesSeen(screens)
	for i, result := range l.m.Passed() {
		if !strings.Contains(screens, compact("✓", result.Check)) {
			l.failf("check %d, %q, wasn't on the screen in full", i+1, result.Check)
		}
		if !showsProof(screens, result, l.lang) && !l.m.IsShortOfRows() {
			l.failf("check %d has none of its proofs %v", i+1, result.Proofs(l.lang))
		}
	}
	if reply := l.m.LastReply(); !strings.Contains(screens, compact(reply)) {
		l.failf("the reply %q wasn't on the screen", reply)
	}
	if unsent := l.m.UnsentLines(); unsent > 0 && step.Solve == nil && !l.usedOwn {
		l.failf("the step has passed without %d of its lines", unsent)
	}
}

// showsProof reports whether one of a check's proofs follows its sentence, on its line or below. screens is compact.
func showsProof(screens string, result assertions.Record, lang kit.Lang) bool {
	screens, sentence := strings.ReplaceAll(screens, "·", ""), strings.ReplaceAll(compact(result.Check), "·", "")
	for _, p := range result.Proofs(lang) {
		method, _, _ := strings.Cut(p.Call, "(")
		for _, call := range []string{p.Call, method + "(…) →"} { // a narrow line leaves the room to the reply
			if strings.Contains(screens, sentence+beginning(p.Node+call)) {
				return true
			}
		}
	}
	return false
}
