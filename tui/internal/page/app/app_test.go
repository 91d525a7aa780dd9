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
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// memoryStore keeps progress in memory.
type memoryStore struct {
	mu       sync.Mutex
	passed   map[string]int
	finished map[string]bool
	settings []string
	saveErr  error
}

func newMemoryStore() *memoryStore {
	return &memoryStore{passed: map[string]int{}, finished: map[string]bool{}}
}

func (s *memoryStore) Finished(l, mode string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.finished[l+mode]
}
func (s *memoryStore) Passed(string, string, string) bool { return false }
func (s *memoryStore) Reset() error                       { return s.saveErr }

func (s *memoryStore) Pass(l, mode, _ string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.passed[l+mode]++
	return s.saveErr
}

func (s *memoryStore) RecordAttempt(state.Attempt) error { return s.saveErr }
func (s *memoryStore) Attempts(string) []state.Attempt   { return nil }
func (s *memoryStore) Points(string) int                 { return 0 }

func (s *memoryStore) Finish(l, mode string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finished[l+mode] = true
	return s.saveErr
}

func (s *memoryStore) SetSettings(set state.Settings) error {
	l, m := i18n.Lang(set.Lang), kit.Mode(set.Mode)
	s.settings = append(s.settings, string(l)+" "+string(m))
	return s.saveErr
}

// fakeApp is a program with two lessons whose sessions are fakes.
type fakeApp struct {
	store    *memoryStore
	mu       sync.Mutex
	sessions []*fake.Session
	modes    []kit.Mode
}

func (w *fakeApp) config() Config {
	lessons := []kit.Exercise{simpleLesson("single/first", "One node"), simpleLesson("single/second", "Two keys")}
	chapter := kit.Chapter{ID: "single", Title: kit.T("A single node", "单节点"), Lessons: lessons}
	return Config{
		Theme: golden.PlainTheme(), Lang: kit.En, Mode: kit.Watch, Backend: "inproc", Store: w.store,
		Lessons: lessons, Chapters: exercises.SummarizeChapters(chapter),
		MissingCapabilities: func(kit.Exercise) []backend.Capability { return nil },
		OpenSession: func(ex kit.Exercise, mode kit.Mode, _ i18n.Lang) (lesson.Session, error) {
			s := fake.New(ex)
			s.LabView = view.View{Nodes: []view.NodeView{{ID: "node-1", Addr: "127.0.0.1:7001", Role: "master", State: view.StateUp}}}
			s.ProseByLang = map[kit.Lang]string{kit.En: "Store a key.", kit.Zh: "写一个键。"}
			w.mu.Lock()
			defer w.mu.Unlock()
			w.sessions, w.modes = append(w.sessions, s), append(w.modes, mode)
			return s, nil
		},
	}
}

func simpleLesson(id, title string) kit.Exercise {
	return kit.Exercise{ID: id, Title: kit.T(title, "中文"+title), Summary: kit.T("About "+title+".", "关于"+title+"。"), Topology: lab.Single,
		Steps: []kit.Step{{Name: "one", Title: kit.T("The only step", "唯一的一步"), Commands: []kit.Cmd{{Node: "node-1", Line: "SET k v"}},
			Checks: []kit.Check{{Name: kit.T("k is v", "k 是 v")}}}}}
}

func newFakeApp() (*fakeApp, *Model) {
	w := &fakeApp{store: newMemoryStore()}
	m := New(w.config())
	m.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	return w, m
}

// sendMsg passes a message to the model and runs the commands that follow. It reports whether the program ended.
func sendMsg(m *Model, msg tea.Msg) (quit bool) {
	_, cmd := m.Update(msg)
	return runCmd(m, cmd)
}

func runCmd(m *Model, cmd tea.Cmd) bool {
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
			quit = runCmd(m, c) || quit
		}
		return quit
	default:
		return sendMsg(m, msg)
	}
}

func runesKey(s string) tea.KeyMsg { return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(s)} }

var enter = tea.KeyMsg{Type: tea.KeyEnter}

func TestScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {140, 40}} {
		for _, c := range []struct {
			name      string
			splitKeys []tea.KeyMsg
		}{
			{"menu", nil},
			{"menu-help", []tea.KeyMsg{runesKey("?")}},
			{"menu-help-zh", []tea.KeyMsg{runesKey("L"), runesKey("?")}},
			{"lesson", []tea.KeyMsg{enter}},
			{"lesson-help", []tea.KeyMsg{enter, runesKey("?")}},
			{"lesson-zh", []tea.KeyMsg{enter, runesKey("/L")}},
		} {
			_, m := newFakeApp()
			sendMsg(m, tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			for _, k := range c.splitKeys {
				sendMsg(m, k)
			}
			golden.CompareScreen(t, fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), m.View(), size[0], size[1])
		}
	}
}

// In a lesson, a second ? explains the signs in the pictures, even on the smallest screen.
func TestHelpExplainsSigns(t *testing.T) {
	for _, lang := range kit.Langs() {
		_, m := newFakeApp()
		m.common.SetLang(lang)
		sendMsg(m, enter)
		sendMsg(m, runesKey("?"))
		for _, legend := range i18n.Legend() {
			sendMsg(m, runesKey("?"))
			for line := range strings.SplitSeq(legend.In(lang), "\n") {
				if !strings.Contains(m.View(), line) {
					t.Errorf("%s: %q is not in\n%s", lang, line, m.View())
				}
			}
		}
		if sendMsg(m, runesKey("?")); strings.Contains(m.View(), "s_down") {
			t.Errorf("%s: the legend stays after its last page:\n%s", lang, m.View())
		}
	}
}

func TestTerminalTooSmall(t *testing.T) {
	for _, size := range [][2]int{{79, 24}, {80, 23}, {20, 5}, {1, 1}} {
		_, m := newFakeApp()
		sendMsg(m, tea.WindowSizeMsg{Width: size[0], Height: size[1]})
		lines := strings.Split(m.View(), "\n")
		if len(lines) > size[1] {
			t.Errorf("%v: %d lines, want no more than fit", size, len(lines))
		}
		if size[0] >= 79 && !strings.Contains(m.View(), fmt.Sprintf("%d×%d", size[0], size[1])) {
			t.Errorf("%v: screen = %q, want it to name the size", size, m.View())
		}
		sendMsg(m, enter)
		if m.lesson() != nil {
			t.Errorf("%v: a lesson was opened unseen, want m.lesson = nil", size)
		}
		if !sendMsg(m, runesKey("q")) {
			t.Errorf("%v: q does not quit", size)
		}
	}
}

// At every size, a page draws exactly as many lines and cells as the terminal has.
func TestScreensFitAllSizes(t *testing.T) {
	_, m := newFakeApp()
	sendMsg(m, enter)
	for w := 80; w < 150; w += 3 {
		for h := 24; h < 50; h += 5 {
			sendMsg(m, tea.WindowSizeMsg{Width: w, Height: h})
			lines := strings.Split(m.View(), "\n")
			if len(lines) != h {
				t.Fatalf("%d×%d: %d lines, want %v", w, h, len(lines), h)
			}
		}
	}
}

// Letters that arrive in one read are separate keys.
func TestSeveralKeysInOneRead(t *testing.T) {
	w, m := newFakeApp()
	sendMsg(m, runesKey("mjj"))
	if m.common.Mode != kit.Do || m.lessonList.Selected().ID != "single/second" {
		t.Errorf("mode %s, at %s; want m.common.Mode = %v, m.list.Selected().ID = %q", m.common.Mode, m.lessonList.Selected().ID, kit.Do, "single/second")
	}
	sendMsg(m, enter)
	if len(w.modes) != 1 || w.modes[0] != kit.Do {
		t.Errorf("opened with %v; want len(w.modes) = 1, w.modes[0] = %v", w.modes, kit.Do)
	}
}

func TestPasteIsTextOnly(t *testing.T) {
	w, m := newFakeApp()
	sendMsg(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("qqq"), Paste: true})
	sendMsg(m, enter)
	sendMsg(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("SET k q"), Paste: true})
	if !strings.Contains(m.View(), "SET k q") || w.sessions[0].CloseCount() != 0 {
		t.Errorf("the paste is not on the prompt:\n%s", m.View())
	}
}

func TestPasteGoesIntoSearch(t *testing.T) {
	_, m := newFakeApp()
	sendMsg(m, runesKey("/"))
	sendMsg(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("two\nkeys"), Paste: true})
	if ex := m.lessonList.Selected(); ex == nil || ex.ID != "single/second" {
		t.Errorf("found %v in\n%s\nwant ex other than nil, ex.ID = %q", ex, m.View(), "single/second")
	}
}

func TestQuittingTearsTheLabDown(t *testing.T) {
	for name, how := range map[string]func(m *Model) bool{
		"ctrl+c, as q": func(m *Model) bool {
			return !sendMsg(m, tea.KeyMsg{Type: tea.KeyCtrlC}) && sendMsg(m, tea.KeyMsg{Type: tea.KeyCtrlC})
		},
		"ctrl+c in a small one": func(m *Model) bool {
			sendMsg(m, tea.WindowSizeMsg{Width: 9, Height: 9})
			return sendMsg(m, tea.KeyMsg{Type: tea.KeyCtrlC})
		},
		"back, then q": func(m *Model) bool {
			sendMsg(m, runesKey("q"))
			return !sendMsg(m, enter) && sendMsg(m, runesKey("q"))
		},
	} {
		w, m := newFakeApp()
		sendMsg(m, enter)
		if !how(m) {
			t.Errorf("%s: the program goes on, want it to quit", name)
		}
		if w.sessions[0].CloseCount() == 0 {
			t.Errorf("%s: the lab is left running, want w.sessions[0].Closed() > 0", name)
		}
	}
}

// A learner can go from a claim in the list to the step that proves it, and back.
func TestClaimsLeadToTheirProof(t *testing.T) {
	w, m := newFakeApp()
	m.cfg.Claims = exercises.Items()
	second := &m.cfg.Lessons[1]
	proof := second.Steps[0]
	proof.Name, proof.Checks = "two", []kit.Check{{Name: kit.T("k is v", "k 是 v"), Items: []int{7}}}
	second.Items, second.Steps = []int{7}, append(second.Steps, proof)
	m.cfg.Chapters[0].Lessons[1] = exercises.Summarize(*second)

	for _, key := range []string{"c", "/", "slaveof"} {
		sendMsg(m, runesKey(key))
	}
	sendMsg(m, enter)
	if len(w.sessions) != 1 || w.sessions[0].Ex.ID != second.ID || !strings.Contains(m.View(), "2/2") {
		t.Fatalf("%d sessions, and\n%s\nwant len(w.sessions) = 1, w.sessions[0].Ex.ID = %v, the screen to contain %q",
			len(w.sessions), m.View(), second.ID, "2/2")
	}
	sendMsg(m, page.LeavePage{})
	if !strings.Contains(m.View(), "the line is called slaveof") {
		t.Errorf("after the lesson:\n%s\nwant it to contain %q", m.View(), "the line is called slaveof")
	}
	sendMsg(m, tea.KeyMsg{Type: tea.KeyCtrlC}) // ends the search
	sendMsg(m, runesKey("q"))
	if !strings.Contains(m.View(), "0/2 lessons done") {
		t.Errorf("after the handout:\n%s\nwant it to contain %q", m.View(), "0/2 lessons done")
	}
}

func TestNextLessonFollows(t *testing.T) {
	w, m := newFakeApp()
	for range 3 { // open, run, next
		sendMsg(m, enter)
	}
	if len(w.sessions) != 2 || w.sessions[1].Ex.ID != "single/second" || w.sessions[0].CloseCount() != 1 {
		t.Fatalf("%d sessions; want 2, w.sessions[1].Ex.ID = %q, w.sessions[0].Closed() = 1", len(w.sessions), "single/second")
	}
	if !w.store.Finished("single/first", "watch") {
		t.Error("the finished lesson is not kept")
	}
	sendMsg(m, enter)
	sendMsg(m, enter) // after the last lesson, the list opens
	if m.lesson() != nil || !strings.Contains(m.View(), "2/2 lessons done") {
		t.Errorf("after the last lesson:\n%s\nwant m.lesson = nil and %q", m.View(), "2/2 lessons done")
	}
}

// In the demonstration, the lab acts in every mode. Afterwards the start screen selects the tour. The list
// starts the demonstration with one key too.
func TestFirstStart(t *testing.T) {
	w := &fakeApp{store: newMemoryStore()}
	cfg := w.config()
	cfg.ShowStartScreen, cfg.Mode, cfg.Demo = true, kit.Do, simpleLesson("play/demo", "Look")
	cfg.Demo.Shown = true
	m := New(cfg)
	m.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	sendMsg(m, runesKey("d"))
	if len(w.sessions) != 1 || w.sessions[0].Ex.ID != "play/demo" || w.modes[0] != kit.Watch {
		t.Fatalf("opened %d labs, %v; want len(w.sessions) = 1, w.sessions[0].Ex.ID = %q, w.modes[0] = %v", len(w.sessions), w.modes, "play/demo", kit.Watch)
	}
	if sendMsg(m, enter); !strings.Contains(m.View(), "▸ s  The tour") || w.sessions[0].CloseCount() != 1 {
		t.Errorf("after the demonstration:\n%s\nwant the tour selected, and the lab closed once", m.View())
	}
	sendMsg(m, runesKey("a"))
	sendMsg(m, runesKey("d"))
	if len(w.sessions) != 2 {
		t.Errorf("d in the list does not show it again:\n%s", m.View())
	}
	again := New(cfg)
	if sendMsg(again, runesKey("a")); !strings.Contains(again.View(), "0/2 lessons done") {
		t.Errorf("a does not open the list:\n%s", again.View())
	}
	if sendMsg(again, runesKey("s")); !strings.Contains(again.View(), "Open a playground") {
		t.Errorf("s does not open the start screen:\n%s", again.View())
	}
}

// The first lesson begins with a question: who types the commands? The answer is remembered.
func TestAsksForTheModeOnce(t *testing.T) {
	w := &fakeApp{store: newMemoryStore()}
	cfg := w.config()
	cfg.Mode = ""
	m := New(cfg)
	m.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	sendMsg(m, runesKey("L"))
	const question = "你想怎样发送命令"
	if sendMsg(m, enter); len(w.sessions) != 0 || !strings.Contains(m.View(), question) {
		t.Fatalf("%d labs, and\n%s\nwant no lab, and %q", len(w.sessions), m.View(), question)
	}
	sendMsg(m, enter)
	sendMsg(m, runesKey("/q"))
	sendMsg(m, enter)
	if fmt.Sprint(w.modes) != "[do do]" || fmt.Sprint(w.store.settings[:2]) != "[zh  zh do]" {
		t.Errorf("modes %v, settings %q; want fmt.Sprint(w.modes) = %q, fmt.Sprint(w.store.settings[:2]) = %q",
			w.modes, w.store.settings, "[do do]", "[zh  zh do]")
	}
}

func TestSettingsAreKept(t *testing.T) {
	w, m := newFakeApp()
	sendMsg(m, runesKey("L"))
	sendMsg(m, runesKey("m"))
	if got := strings.Join(w.store.settings, ","); got != "zh watch,zh do" {
		t.Errorf("kept %q, want %q", got, "zh watch,zh do")
	}
	w.store.saveErr = errors.New("disk full")
	sendMsg(m, runesKey("m"))
	if !strings.Contains(m.View(), "进度没有保存：disk full") {
		t.Errorf("the failure is not told:\n%s", m.View())
	}
}

// startProgram runs a whole program on a terminal of the given size.
func startProgram(t *testing.T, cfg Config, width, height int) *teatest.TestModel {
	t.Helper()
	tm := teatest.NewTestModel(t, New(cfg), teatest.WithInitialTermSize(width, height))
	t.Cleanup(func() { _ = tm.Quit() })
	return tm
}

// waitTimeout is for things that should happen at once, even on a slow machine.
const waitTimeout = 10 * time.Second

// waitForText waits until the program has sent a text to the terminal.
func waitForText(t *testing.T, tm *teatest.TestModel, text string) {
	t.Helper()
	teatest.WaitFor(t, tm.Output(), func(out []byte) bool { return strings.Contains(string(out), text) },
		teatest.WithDuration(waitTimeout), teatest.WithCheckInterval(5*time.Millisecond))
}

// A whole program: the learner finishes the lesson, switches the language and quits.
func TestWholeProgramInWatchMode(t *testing.T) {
	w := &fakeApp{store: newMemoryStore()}
	tm := startProgram(t, w.config(), 80, 24)
	waitForText(t, tm, "One node")
	tm.Send(enter)
	waitForText(t, tm, "[enter] send")
	tm.Send(enter)
	waitForText(t, tm, "Lesson complete")
	tm.Type("/L")
	waitForText(t, tm, "本课完成")
	tm.Send(tea.KeyMsg{Type: tea.KeyCtrlC}) // out of the lesson
	tm.Send(tea.KeyMsg{Type: tea.KeyCtrlC})
	tm.WaitFinished(t, teatest.WithFinalTimeout(waitTimeout))
	if w.sessions[0].CloseCount() != 1 || !w.store.Finished("single/first", "watch") {
		t.Errorf("closed %d times; want 1, w.store.Finished(\"single/first\", \"watch\") = true", w.sessions[0].CloseCount())
	}
}

// A whole program in Do mode: the learner causes a fault in the menu and sends a line in the console.
func TestWholeProgramInDoMode(t *testing.T) {
	w := &fakeApp{store: newMemoryStore()}
	tm := startProgram(t, w.config(), 140, 40)
	waitForText(t, tm, "One node")
	tm.Send(runesKey("m"))
	waitForText(t, tm, "mode: do")
	tm.Send(enter)
	waitForText(t, tm, "tab fills it in")
	tm.Type("/f")
	waitForText(t, tm, "[enter] select")
	tm.Send(tea.KeyMsg{Type: tea.KeyEsc})
	tm.Type("@lab heal")
	tm.Send(enter)
	waitForText(t, tm, "OK")
	tm.Type("SET k v")
	tm.Send(enter) // the checks run after the step's last line
	waitForText(t, tm, "Lesson complete")
	tm.Type("q")
	tm.Send(enter)
	waitForText(t, tm, "1/2 lessons done")
	tm.Send(runesKey("q"))
	tm.WaitFinished(t, teatest.WithFinalTimeout(waitTimeout))
	if w.sessions[0].CloseCount() != 1 || !w.store.Finished("single/first", "do") {
		t.Errorf("closed %d times; want 1, w.store.Finished(\"single/first\", \"do\") = true", w.sessions[0].CloseCount())
	}
}
