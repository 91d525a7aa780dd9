package app

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/x/exp/teatest"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/golden"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/lesson"
	"redislab/tui/page/lesson/fake"
	"redislab/tui/state"
)

// store keeps progress in memory.
type store struct {
	mu       sync.Mutex
	passed   map[string]int
	finished map[string]bool
	settings []string
	broken   error
}

func newStore() *store { return &store{passed: map[string]int{}, finished: map[string]bool{}} }

func (s *store) Finished(l, mode string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.finished[l+mode]
}
func (s *store) Passed(string, string, string) bool { return false }
func (s *store) Reset() error                       { return s.broken }

func (s *store) Pass(l, mode, _ string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.passed[l+mode]++
	return s.broken
}

func (s *store) Note(state.Attempt) error        { return s.broken }
func (s *store) Attempts(string) []state.Attempt { return nil }
func (s *store) Points(string) int               { return 0 }

func (s *store) Finish(l, mode string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finished[l+mode] = true
	return s.broken
}

func (s *store) KeepSettings(l i18n.Lang, m kit.Mode, _ string) error {
	s.settings = append(s.settings, string(l)+" "+string(m))
	return s.broken
}

// world is a program with two lessons whose sessions are fakes.
type world struct {
	store    *store
	mu       sync.Mutex
	sessions []*fake.Session
	modes    []kit.Mode
}

func (w *world) config() Config {
	lessons := []kit.Exercise{simple("single/first", "One node"), simple("single/second", "Two keys")}
	return Config{
		Theme: golden.Theme(), Lang: kit.En, Mode: kit.Watch, Backend: "inproc", Store: w.store,
		Chapters: []kit.Chapter{{ID: "single", Title: kit.T("A single node", "单节点"), Lessons: lessons}},
		Missing:  func(kit.Exercise) []lab.Capability { return nil },
		Open: func(ex kit.Exercise, mode kit.Mode, _ i18n.Lang) (lesson.Session, error) {
			s := fake.New(ex)
			s.Picture = lab.View{Nodes: []lab.NodeView{{ID: "node-1", Addr: "127.0.0.1:7001", Role: "master", State: lab.StateUp}}}
			s.Prosa = map[kit.Lang]string{kit.En: "Store a key.", kit.Zh: "写一个键。"}
			w.mu.Lock()
			defer w.mu.Unlock()
			w.sessions, w.modes = append(w.sessions, s), append(w.modes, mode)
			return s, nil
		},
	}
}

func simple(id, title string) kit.Exercise {
	return kit.Exercise{ID: id, Title: kit.T(title, "中文"+title), Summary: kit.T("About "+title+".", "关于"+title+"。"), Topology: lab.Single,
		Steps: []kit.Step{{Name: "one", Title: kit.T("The only step", "唯一的一步"), Commands: []kit.Cmd{{Node: "node-1", Line: "SET k v"}},
			Checks: []kit.Check{{Name: kit.T("k is v", "k 是 v")}}}}}
}

func newWorld() (*world, *Model) {
	w := &world{store: newStore()}
	m := New(w.config())
	m.common.Later = func(tea.Cmd) tea.Cmd { return nil }
	return w, m
}

// feed passes a message to the model and runs the commands that follow. It reports whether the program ended.
func feed(m *Model, msg tea.Msg) (quit bool) {
	_, cmd := m.Update(msg)
	return carryOut(m, cmd)
}

func carryOut(m *Model, cmd tea.Cmd) bool {
	if cmd == nil {
		return false
	}
	switch msg := cmd().(type) {
	case nil:
		return false
	case tea.QuitMsg:
		return true
	case tea.BatchMsg:
		quit := false
		for _, c := range msg {
			quit = carryOut(m, c) || quit
		}
		return quit
	default:
		return feed(m, msg)
	}
}

func runes(s string) tea.KeyMsg { return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(s)} }

var enter = tea.KeyMsg{Type: tea.KeyEnter}

func TestScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {140, 40}} {
		for _, c := range []struct {
			name      string
			splitKeys []tea.KeyMsg
		}{
			{"menu", nil},
			{"menu-help", []tea.KeyMsg{runes("?")}},
			{"menu-help-zh", []tea.KeyMsg{runes("L"), runes("?")}},
			{"lesson", []tea.KeyMsg{enter}},
			{"lesson-help", []tea.KeyMsg{enter, runes("?")}},
			{"lesson-zh", []tea.KeyMsg{enter, runes("L")}},
		} {
			_, m := newWorld()
			feed(m, tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			for _, k := range c.splitKeys {
				feed(m, k)
			}
			golden.Screen(t, fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), m.View(), size[0], size[1])
		}
	}
}

// In a lesson, a second ? explains the signs in the pictures, even on the smallest screen.
func TestHelpExplainsSigns(t *testing.T) {
	for _, lang := range kit.Langs() {
		_, m := newWorld()
		m.common.SetLang(lang)
		for _, k := range []tea.KeyMsg{enter, runes("?"), runes("?")} {
			feed(m, k)
		}
		for _, line := range strings.Split(i18n.HelpSymbols.In(m.common.Lang), "\n") {
			if !strings.Contains(m.View(), line) {
				t.Errorf("%s: %q is not in\n%s", lang, line, m.View())
			}
		}
		if feed(m, runes("?")); strings.Contains(m.View(), "pfail") {
			t.Errorf("%s: it stays:\n%s\nwant it not to contain %q", lang, m.View(), "pfail")
		}
	}
}

func TestTooSmall(t *testing.T) {
	for _, size := range [][2]int{{79, 24}, {80, 23}, {20, 5}, {1, 1}} {
		_, m := newWorld()
		feed(m, tea.WindowSizeMsg{Width: size[0], Height: size[1]})
		lines := strings.Split(m.View(), "\n")
		if len(lines) > size[1] {
			t.Errorf("%v: %d lines, want at most size[1]", size, len(lines))
		}
		if size[0] >= 79 && !strings.Contains(m.View(), fmt.Sprintf("%d×%d", size[0], size[1])) {
			t.Errorf("%v: screen = %q, want it to name the size", size, m.View())
		}
		feed(m, enter)
		if m.lesson != nil {
			t.Errorf("%v: a lesson was opened unseen, want m.lesson = nil", size)
		}
		if !feed(m, runes("q")) {
			t.Errorf("%v: q does not quit", size)
		}
	}
}

// At every size, a page draws exactly as many lines and cells as the terminal has.
func TestAllSizes(t *testing.T) {
	_, m := newWorld()
	feed(m, enter)
	for w := 80; w < 150; w += 3 {
		for h := 24; h < 50; h += 5 {
			feed(m, tea.WindowSizeMsg{Width: w, Height: h})
			lines := strings.Split(m.View(), "\n")
			if len(lines) != h {
				t.Fatalf("%d×%d: %d lines, want %v", w, h, len(lines), h)
			}
		}
	}
}

// Letters that arrive in one read are separate keys.
func TestKeysInOneRead(t *testing.T) {
	w, m := newWorld()
	feed(m, runes("mjj"))
	if m.common.Mode != kit.Do || m.list.Selected().ID != "single/second" {
		t.Errorf("mode %s, at %s; want m.common.Mode = %v, m.list.Selected().ID = %q", m.common.Mode, m.list.Selected().ID, kit.Do, "single/second")
	}
	feed(m, enter)
	if len(w.modes) != 1 || w.modes[0] != kit.Do {
		t.Errorf("opened with %v; want len(w.modes) = 1, w.modes[0] = %v", w.modes, kit.Do)
	}
}

func TestPasteIsTextOnly(t *testing.T) {
	w, m := newWorld()
	feed(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("qqq"), Paste: true})
	feed(m, enter)
	feed(m, runes("c"))
	feed(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("SET k q"), Paste: true})
	if !strings.Contains(m.View(), "SET k q") || w.sessions[0].Closed() != 0 {
		t.Errorf("the paste is not on the prompt:\n%s", m.View())
	}
}

func TestPasteIsSearchedFor(t *testing.T) {
	_, m := newWorld()
	feed(m, runes("/"))
	feed(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("two\nkeys"), Paste: true})
	if ex := m.list.Selected(); ex == nil || ex.ID != "single/second" {
		t.Errorf("found %v in\n%s\nwant ex other than nil, ex.ID = %q", ex, m.View(), "single/second")
	}
}

func TestQuittingTearsTheLabDown(t *testing.T) {
	for name, how := range map[string]func(m *Model) bool{
		"ctrl+c, as q": func(m *Model) bool {
			return !feed(m, tea.KeyMsg{Type: tea.KeyCtrlC}) && feed(m, tea.KeyMsg{Type: tea.KeyCtrlC})
		},
		"ctrl+c in a small one": func(m *Model) bool {
			feed(m, tea.WindowSizeMsg{Width: 9, Height: 9})
			return feed(m, tea.KeyMsg{Type: tea.KeyCtrlC})
		},
		"back, then q": func(m *Model) bool { feed(m, runes("q")); return feed(m, runes("q")) },
	} {
		w, m := newWorld()
		feed(m, enter)
		if !how(m) {
			t.Errorf("%s: the program goes on, want how(m) = true", name)
		}
		if w.sessions[0].Closed() == 0 {
			t.Errorf("%s: the lab is left running, want w.sessions[0].Closed() > 0", name)
		}
	}
}

// A learner can go from a claim in the list to the step that proves it, and back.
func TestClaimsLeadToTheirProof(t *testing.T) {
	w, m := newWorld()
	m.cfg.Claims = exercises.Items()
	second := &m.cfg.Chapters[0].Lessons[1]
	proof := second.Steps[0]
	proof.Name, proof.Checks = "two", []kit.Check{{Name: kit.T("k is v", "k 是 v"), Items: []int{7}}}
	second.Items, second.Steps = []int{7}, append(second.Steps, proof)

	for _, key := range []string{"c", "/", "slaveof"} {
		feed(m, runes(key))
	}
	feed(m, enter)
	if len(w.sessions) != 1 || w.sessions[0].Ex.ID != second.ID || !strings.Contains(m.View(), "2/2") {
		t.Fatalf("%d sessions, and\n%s\nwant len(w.sessions) = 1, w.sessions[0].Ex.ID = %v, the screen to contain %q",
			len(w.sessions), m.View(), second.ID, "2/2")
	}
	feed(m, page.Leave{})
	if !strings.Contains(m.View(), "the line is called slaveof") {
		t.Errorf("after the lesson:\n%s\nwant it to contain %q", m.View(), "the line is called slaveof")
	}
	feed(m, tea.KeyMsg{Type: tea.KeyCtrlC}) // ends the search
	feed(m, runes("q"))
	if !strings.Contains(m.View(), "0/2 lessons done") {
		t.Errorf("after the handout:\n%s\nwant it to contain %q", m.View(), "0/2 lessons done")
	}
}

func TestNextLessonFollows(t *testing.T) {
	w, m := newWorld()
	for range 3 { // open, run, next
		feed(m, enter)
	}
	if len(w.sessions) != 2 || w.sessions[1].Ex.ID != "single/second" || w.sessions[0].Closed() != 1 {
		t.Fatalf("%d sessions; want 2, w.sessions[1].Ex.ID = %q, w.sessions[0].Closed() = 1", len(w.sessions), "single/second")
	}
	if !w.store.Finished("single/first", "watch") {
		t.Error("the finished lesson is not kept")
	}
	feed(m, enter)
	feed(m, enter) // after the last lesson, the list opens
	if m.lesson != nil || !strings.Contains(m.View(), "2/2 lessons done") {
		t.Errorf("after the last lesson:\n%s\nwant m.lesson = nil and %q", m.View(), "2/2 lessons done")
	}
}

// The start screen offers the demonstration first, in which the lab acts in every mode. Afterwards it selects the path. The list
// starts the demonstration with one key too.
func TestFirstStart(t *testing.T) {
	w := &world{store: newStore()}
	cfg := w.config()
	cfg.First, cfg.Mode, cfg.Demo = true, kit.Do, simple("play/demo", "Look")
	cfg.Demo.Shown = true
	m := New(cfg)
	m.common.Later = func(tea.Cmd) tea.Cmd { return nil }
	feed(m, enter)
	if len(w.sessions) != 1 || w.sessions[0].Ex.ID != "play/demo" || w.modes[0] != kit.Watch {
		t.Fatalf("opened %d labs, %v; want len(w.sessions) = 1, w.sessions[0].Ex.ID = %q, w.modes[0] = %v", len(w.sessions), w.modes, "play/demo", kit.Watch)
	}
	if feed(m, enter); !strings.Contains(m.View(), "▸ p  Take the first path") || w.sessions[0].Closed() != 1 {
		t.Errorf("after the demonstration:\n%s\nwant it to contain %q, w.sessions[0].Closed() = 1", m.View(), "▸ p  Take the first path")
	}
	feed(m, runes("a"))
	feed(m, runes("d"))
	if len(w.sessions) != 2 {
		t.Errorf("d in the list does not show it again:\n%s", m.View())
	}
	again := New(cfg)
	if feed(again, runes("a")); !strings.Contains(again.View(), "0/2 lessons done") {
		t.Errorf("a does not open the list:\n%s", again.View())
	}
	if feed(again, runes("s")); !strings.Contains(again.View(), "Launch a topology") {
		t.Errorf("s does not open the start screen:\n%s", again.View())
	}
}

// The first lesson begins with a question: who types the commands? The answer is remembered.
func TestAsksForTheModeOnce(t *testing.T) {
	w := &world{store: newStore()}
	cfg := w.config()
	cfg.Mode = ""
	m := New(cfg)
	m.common.Later = func(tea.Cmd) tea.Cmd { return nil }
	feed(m, runes("L"))
	if feed(m, enter); len(w.sessions) != 0 || !strings.Contains(m.View(), "命令由谁来输入") {
		t.Fatalf("%d labs, and\n%s\nwant w.sessions empty, the screen to contain %q", len(w.sessions), m.View(), "命令由谁来输入")
	}
	feed(m, enter)
	feed(m, runes("q"))
	feed(m, enter)
	if fmt.Sprint(w.modes) != "[do do]" || fmt.Sprint(w.store.settings[:2]) != "[zh  zh do]" {
		t.Errorf("modes %v, settings %q; want fmt.Sprint(w.modes) = %q, fmt.Sprint(w.store.settings[:2]) = %q",
			w.modes, w.store.settings, "[do do]", "[zh  zh do]")
	}
}

func TestSettingsAreKept(t *testing.T) {
	w, m := newWorld()
	feed(m, runes("L"))
	feed(m, runes("m"))
	if got := strings.Join(w.store.settings, ","); got != "zh watch,zh do" {
		t.Errorf("kept %q, want %q", got, "zh watch,zh do")
	}
	w.store.broken = errors.New("disk full")
	feed(m, runes("m"))
	if !strings.Contains(m.View(), "进度没有保存：disk full") {
		t.Errorf("the failure is not told:\n%s", m.View())
	}
}

// program runs a whole program on a terminal of the given size.
func program(t *testing.T, cfg Config, width, height int) *teatest.TestModel {
	t.Helper()
	tm := teatest.NewTestModel(t, New(cfg), teatest.WithInitialTermSize(width, height))
	t.Cleanup(func() { _ = tm.Quit() })
	return tm
}

// patience is for things that should happen at once, even on a slow machine.
const patience = 10 * time.Second

// sees waits until the program has sent a text to the terminal.
func sees(t *testing.T, tm *teatest.TestModel, text string) {
	t.Helper()
	teatest.WaitFor(t, tm.Output(), func(out []byte) bool { return strings.Contains(string(out), text) },
		teatest.WithDuration(patience), teatest.WithCheckInterval(5*time.Millisecond))
}

// A whole program: the learner finishes the lesson, switches the language and quits.
func TestProgram(t *testing.T) {
	w := &world{store: newStore()}
	tm := program(t, w.config(), 80, 24)
	sees(t, tm, "One node")
	tm.Send(enter)
	sees(t, tm, "run step")
	tm.Send(enter)
	sees(t, tm, "Lesson complete")
	tm.Send(runes("L"))
	sees(t, tm, "本课完成")
	tm.Send(tea.KeyMsg{Type: tea.KeyCtrlC}) // out of the lesson
	tm.Send(tea.KeyMsg{Type: tea.KeyCtrlC})
	tm.WaitFinished(t, teatest.WithFinalTimeout(patience))
	if w.sessions[0].Closed() != 1 || !w.store.Finished("single/first", "watch") {
		t.Errorf("closed %d times; want 1, w.store.Finished(\"single/first\", \"watch\") = true", w.sessions[0].Closed())
	}
}

// A whole program in Do mode: the learner causes a fault in the menu and sends a line in the console.
func TestProgramDo(t *testing.T) {
	w := &world{store: newStore()}
	tm := program(t, w.config(), 140, 40)
	sees(t, tm, "One node")
	tm.Send(runes("m"))
	sees(t, tm, "mode: do")
	tm.Send(enter)
	sees(t, tm, "Your turn")
	tm.Send(runes("f"))
	sees(t, tm, "[enter] select")
	tm.Send(tea.KeyMsg{Type: tea.KeyEsc})
	tm.Send(runes("c"))
	tm.Type("@lab heal")
	tm.Send(enter)
	sees(t, tm, "> @lab heal")
	tm.Send(enter) // enter on an empty line runs the checks
	sees(t, tm, "Lesson complete")
	tm.Send(runes("q")) // the console has lost the focus, so q is a key
	sees(t, tm, "1/2 lessons done")
	tm.Send(runes("q"))
	tm.WaitFinished(t, teatest.WithFinalTimeout(patience))
	if w.sessions[0].Closed() != 1 || !w.store.Finished("single/first", "do") {
		t.Errorf("closed %d times; want 1, w.store.Finished(\"single/first\", \"do\") = true", w.sessions[0].Closed())
	}
}
