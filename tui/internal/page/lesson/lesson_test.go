package lesson_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/base/clock"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
)

// exercise returns a lesson with every kind of step: with a question, for the learner to solve, and with a part
// for the lab.
func exercise() kit.Exercise {
	check := func(en, zh string) kit.Check {
		return kit.Check{Name: kit.T(en, zh), Probe: func(context.Context, *kit.Run) (string, error) { return "", nil }}
	}
	nothing := func(context.Context, *kit.Run) error { return nil }
	return kit.Exercise{
		ID: "replication/read-only", Chapter: "replication", Title: kit.T("A replica is read-only", "副本是只读的"),
		Summary:  kit.T("Writes go to the master; what happens when you try one on a replica?", "写入发往 master；在副本上写会怎样？"),
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Steps: []kit.Step{
			{
				Name: "refused", Title: kit.T("A write that is refused", "被拒绝的写入"),
				Question: &kit.Question{
					Text: kit.T("You send `SET city Paris` to node-2. What comes back?", "向 node-2 发送 SET city Paris，会得到什么？"),
					Choices: []kit.Choice{
						{Key: "both", Text: kit.T("OK, and the master gets it too", "OK，master 也会得到它")},
						{Key: "error", Text: kit.T("an error", "一个错误")},
						{Key: "one", Text: kit.T("OK, but only the replica has it", "OK，但只有副本有它")},
					},
					Explain: kit.T("The link is one way. A replica answers READONLY to every write of a client.", "复制是单向的：客户端的写入一律得到 READONLY。"),
				},
				Commands: []kit.Cmd{{Node: "node-2", Line: "SET city Paris"}},
				Look:     []kit.Cmd{{Node: "node-2", Line: "GET city"}, {Node: "node-1", Line: "INFO replication"}},
				Checks:   []kit.Check{check("node-2 refuses the write with READONLY", "node-2 以 READONLY 拒绝写入"), check("the key exists nowhere", "任何节点上都没有这个键")},
			},
			{
				Name: "outage", Title: kit.T("The master is gone", "master 不在了"), Do: nothing,
				Solve:  nothing,
				Checks: []kit.Check{check("node-2 still answers reads", "node-2 仍可读")},
			},
			{
				Name: "end", Title: kit.T("Nothing left to do", "没有要做的了"),
				Checks: []kit.Check{check("all is well", "一切正常")},
			},
		},
	}
}

const proseEn = "A replica copies its master. By default it refuses every write of a client with the error `READONLY`, so that there is " +
	"**one** place where data changes. Try it."
const proseZh = "副本复制它的 master。默认情况下，它用错误 `READONLY` 拒绝客户端的所有写入，因此数据只在**一个**地方改变。试一试。"

func sampleView() view.View {
	return view.View{Nodes: []view.NodeView{
		{ID: "node-1", Addr: "127.0.0.1:7001", Role: "master", State: view.StateUp, Offset: 14023, Replicas: 2, Keys: 3, PID: 4242, Lag: -1},
		{ID: "node-2", Addr: "127.0.0.1:7002", Role: "replica", State: view.StateUp, MasterID: "node-1", LinkStatus: "up", Offset: 14023, Keys: 3, PID: 4243},
		{ID: "node-3", Addr: "127.0.0.1:7003", Role: "replica", State: view.StateUp, MasterID: "node-1", LinkStatus: "down", Offset: 13990, Lag: -1, Keys: 3, PID: 4244},
	}, Faults: []view.Fault{{From: "node-1", To: "node-3", Kind: "cut"}}}
}

// sampleEvents returns events in the order of their numbers.
func sampleEvents() []view.Event {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	return []view.Event{
		{Seq: 1, At: at, Node: "node-1", Kind: view.EventStarted, Text: "127.0.0.1:7001"},
		{Seq: 2, At: at.Add(31 * time.Millisecond), Node: "node-2", Kind: "repl.link-up", Fields: map[string]string{"offset": "14", "master": "127.0.0.1:7001"}},
		{Seq: 3, At: at.Add(12 * time.Second), Kind: lab.EventFault, Text: "cut node-1 node-3"},
	}
}

type recorder struct {
	calls    []string
	attempts []state.Attempt
}

func (r *recorder) RecordAttempt(a state.Attempt) error {
	r.attempts = append(r.attempts, a)
	return nil
}

func (r *recorder) sums() state.Totals { return state.SumAttempts(r.attempts) }

func (r *recorder) Attempts(string) []state.Attempt { return r.attempts }

func (r *recorder) Pass(lesson, mode, step string) error {
	r.calls = append(r.calls, "pass "+mode+" "+step)
	return nil
}

func (r *recorder) Finish(lesson, mode string) error {
	r.calls = append(r.calls, "finish "+mode)
	return nil
}

// driver runs a page without a program: it runs commands at once and passes their messages back.
type driver struct {
	course course.Course // in which reopen takes the lesson

	t          testing.TB
	common     *page.Common
	m          *lesson.Model
	s          *fake.Session
	rec        *recorder
	sentToRoot []tea.Msg // messages for the root model
}

func newDriver(t *testing.T, mode kit.Mode, lang kit.Lang, w, h int) *driver {
	t.Helper()
	ex := exercise()
	return newDriverOf(t, ex, mode, lang, w, h, func(s *fake.Session) {
		s.LabView, s.InitialEvents = sampleView(), sampleEvents()
		s.Answers = map[string]*kit.Outcome{"refused": {Guess: 0, Correct: 1, Choice: "an error", Explain: ex.Steps[0].Question.Explain.In(lang)}}
	})
}

// newDriverOf returns a driver for the given lesson.
func newDriverOf(t *testing.T, ex kit.Exercise, mode kit.Mode, lang kit.Lang, w, h int, prepare func(*fake.Session)) *driver {
	t.Helper()
	c := page.NewCommon(golden.PlainTheme(), lang)
	c.SetSize(w, h)
	c.Mode, c.Backend, c.CanSearch = mode, "inproc", true
	c.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	s := fake.New(ex)
	s.LabClock = clock.NewControlled()
	s.ProseByLang = map[kit.Lang]string{kit.En: proseEn, kit.Zh: proseZh}
	prepare(s)
	d := &driver{t: t, common: c, s: s, rec: &recorder{}}
	d.m = lesson.New(c, lesson.Visit{Lesson: ex}, s.Open, d.rec)
	d.m.SearchFaults = findNothing
	return d
}

// reopen opens the lesson once more, for a learner who comes back.
func (d *driver) reopen(ex kit.Exercise) *driver {
	d.m = lesson.New(d.common, lesson.Visit{Course: d.course, Lesson: ex}, d.s.Open, d.rec)
	return d.start()
}

func (d *driver) start() *driver {
	d.run(d.m.Init())
	return d
}

// run runs commands until none is left. Those that would wait are dropped (see newDriver).
func (d *driver) run(cmd tea.Cmd) {
	d.t.Helper()
	if cmd == nil {
		return
	}
	msg := cmd()
	d.m.DrainInbox()
	switch msg := msg.(type) {
	case nil:
	case tea.BatchMsg:
		for _, c := range msg {
			d.run(c)
		}
	case page.LeavePage, page.ContinueAfterDemo, page.OpenLesson, page.SwitchLang, page.SetMode, page.ToggleHelp, page.Quit, page.QuitKeepingLab:
		d.sentToRoot = append(d.sentToRoot, msg)
	default:
		d.run(d.m.Update(msg))
	}
}

// press presses keys. Before enter, it reads on to the end of the text. "/f" stands for two keys.
func (d *driver) press(keys ...string) *driver {
	d.t.Helper()
	for _, k := range keys {
		switch {
		case k == "ctrl+c":
			d.run(d.m.Interrupt())
		case len(k) == 2 && k[0] == '/':
			d.press("/", k[1:])
		default:
			if k == "enter" {
				d.readOn()
			}
			d.pressOnce(k)
		}
	}
	return d
}

// pressOnce presses one key, without reading on first.
func (d *driver) pressOnce(k string) *driver {
	d.t.Helper()
	d.run(d.m.Update(keyMsg(k)))
	return d
}

// readOn presses enter until the end of the step's text is visible.
func (d *driver) readOn() *driver {
	for d.m.EnterReadsOn() {
		d.run(d.m.Update(keyMsg("enter")))
	}
	return d
}

func keyMsg(k string) tea.KeyMsg {
	named := map[string]tea.KeyType{"enter": tea.KeyEnter, "tab": tea.KeyTab, "shift+tab": tea.KeyShiftTab, "esc": tea.KeyEsc, "up": tea.KeyUp,
		"down": tea.KeyDown, "left": tea.KeyLeft, "right": tea.KeyRight, "pgdown": tea.KeyPgDown, "pgup": tea.KeyPgUp,
		"ctrl+t": tea.KeyCtrlT, "ctrl+o": tea.KeyCtrlO}
	if t, ok := named[k]; ok {
		return tea.KeyMsg{Type: t}
	}
	return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(k)}
}

func (d *driver) compareScreen(name string) {
	d.t.Helper()
	golden.CompareScreen(d.t, fmt.Sprintf("%s-%dx%d", name, d.common.Width, d.common.Height), d.m.View(), d.common.Width, d.common.Height)
}

func (d *driver) wantCalls(want ...string) {
	d.t.Helper()
	if got := d.s.Calls(); !slices.Equal(got, want) {
		d.t.Errorf("calls %v, want %v", got, want)
	}
}

func (d *driver) wantText(parts ...string) {
	d.t.Helper()
	view := d.m.View()
	for _, p := range parts {
		if !strings.Contains(view, p) {
			d.t.Errorf("the screen lacks %q:\n%s", p, view)
		}
	}
}

func (d *driver) wantHidden(parts ...string) {
	d.t.Helper()
	view := d.m.View()
	for _, p := range parts {
		if strings.Contains(view, p) {
			d.t.Errorf("the screen shows %q:\n%s", p, view)
		}
	}
}

func (d *driver) wantSentToRoot(want ...tea.Msg) {
	d.t.Helper()
	if !slices.Equal(d.sentToRoot, want) {
		d.t.Errorf("sent %#v, want %#v", d.sentToRoot, want)
	}
}

// longProse makes a step's text too long for a small screen.
var longProse = strings.Repeat("\n\nOne more paragraph.", 8)

var sizes = [][2]int{{80, 24}, {140, 40}}

// Every state of the page, at both sizes.
func TestScreens(t *testing.T) {
	failCheck := func(d *driver) { d.s.FailCheck(1, `node-2: city = "Paris"`) }
	for _, size := range sizes {
		for _, c := range []struct {
			name string
			mode kit.Mode
			lang kit.Lang
			prep func(*driver)
			keys []string
		}{
			{"predict", kit.Watch, kit.En, nil, nil},
			{"ready", kit.Watch, kit.En, nil, []string{"2"}},
			{"passed", kit.Watch, kit.En, nil, []string{"2", "enter"}},
			{"checks", kit.Watch, kit.En, nil, []string{"2", "enter", "/a"}},
			{"acting", kit.Do, kit.En, nil, []string{"2"}},
			{"console", kit.Do, kit.En, nil, []string{"2", "PING", "enter", "right"}},
			{"failed", kit.Do, kit.En, failCheck, []string{"2", "tab", "enter"}},
			{"actions", kit.Do, kit.En, nil, []string{"2", "/"}},
			{"zh-actions", kit.Do, kit.Zh, nil, []string{"2", "/"}},
			{"events", kit.Watch, kit.En, nil, []string{"/e"}},
			{"faults", kit.Watch, kit.En, nil, []string{"1", "/f"}},
			{"faults-link", kit.Watch, kit.En, nil, []string{"1", "/f", "d"}},
			{"time", kit.Watch, kit.En, nil, []string{"1", "/t"}},
			{"leave", kit.Watch, kit.En, nil, []string{"1", "enter", "q", "enter"}},
			{"finished", kit.Watch, kit.En, nil, []string{"2", "enter", "enter", "enter", "enter", "enter"}},
			{"start-failed", kit.Watch, kit.En, func(d *driver) {
				d.s.StartErr = errors.New("replication/read-only: start the lab: node node-1: port 7001 is in use: stop what listens there, or choose other ports with --ports")
			}, nil},
			{"zh-predict", kit.Watch, kit.Zh, nil, nil},
			{"zh-acting", kit.Do, kit.Zh, nil, []string{"2"}},
			{"zh-failed", kit.Do, kit.Zh, failCheck, []string{"2", "tab", "enter"}},
			{"zh-faults", kit.Watch, kit.Zh, nil, []string{"1", "/f"}},
		} {
			t.Run(fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				d := newDriver(t, c.mode, c.lang, size[0], size[1])
				if c.prep != nil {
					c.prep(d)
				}
				d.start().press(c.keys...).compareScreen(c.name)
			})
		}
	}
}

// Drawing must not change the page: the scroll position survives a drawing at a size where everything fits.
func TestViewChangesNothing(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.ProseByLang[kit.En] += longProse
	d.start().press("pgdown")
	before := d.m.View()
	if !strings.Contains(before, "▲") {
		t.Fatalf("nothing is scrolled:\n%s\nwant it to contain %q", before, "▲")
	}
	d.common.SetSize(140, 40)
	_ = d.m.View()
	d.common.SetSize(80, 24)
	if after := d.m.View(); after != before {
		t.Errorf("before:\n%s\nafter:\n%s\nwant %v", before, after, before)
	}
}
