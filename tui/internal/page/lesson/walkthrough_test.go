package lesson_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
)

func TestWatchModeToTheEnd(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.press("2")                   // predict
	d.press("enter")               // send the line
	d.press("enter", "enter")      // second step, run
	d.press("enter", "enter")      // third
	d.wantText("Lesson complete.") // and the score below it
	d.wantCalls("start", "guess 1", "do", "check", "next", "do", "solve", "check", "next", "do", "solve", "check")
	want := []string{"pass watch refused", "pass watch outage", "pass watch end", "finish watch"}
	if !slices.Equal(d.rec.calls, want) {
		t.Errorf("progress %v, want %v", d.rec.calls, want)
	}
	d.press("enter")
	if len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.OpenLesson{}) {
		t.Errorf("enter at the end sent %#v; want only page.OpenLesson", d.sentToRoot)
	}
	if d.s.CloseCount() != 1 {
		t.Errorf("the lab was closed %d times, want 1", d.s.CloseCount())
	}
}

func TestDoModeToTheEnd(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start()
	d.s.FailCheck(0, "no error yet")
	d.press("2")              // the lab has no part of its own, so the baselines are stored without a key
	d.press("right", "enter") // the suggested line
	d.wantText("got: no error yet", "Waiting for: node-2 refuses the write")
	d.s.FixChecks()
	d.press("enter")
	d.wantText("[enter] next step")
	d.press("enter") // in the second step the lab has a part, which needs no key
	d.wantText("Use commands or the faults menu")
	d.press("/s", "s") // let the lab do it
	d.press("enter", "enter")
	d.wantText("Lesson complete.")
	d.wantCalls("start", "guess 1", "do", "check", "check", "next", "do", "solve", "check", "next", "do", "solve", "check")
	if got := d.rec.calls; len(got) != 4 || got[3] != "finish do" {
		t.Errorf("progress %v; want len(got) = 4, got[3] = %q", got, "finish do")
	}
}

// Enter pages through a text that doesn't fit, and nothing is answered before its choices were on the screen.
func TestEnterReadsOn(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.ProseByLang[kit.En] += longProse
	d.start().wantText("Writes go to the master", "▼ press enter to read on", "[enter] read on")
	d.run(d.m.Update(keyMsg("enter")))
	d.wantText("? You send", "3. OK, but only the replica has it", "[1-3] answer")
	d.wantCalls("start")
}

func TestLabFailureIsReportedAndRetried(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.s.DoErr = errors.New("node node-1: it does not answer")
	d.press("1")
	d.wantText("✗ node node-1: it does not answer", "[enter] reset this step")
	d.s.DoErr = nil
	d.press("enter", "enter", "enter")
	d.wantText("All checks passed")
}

func TestStartFailureAndRetry(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.StartErr = errors.New("port 7001 is in use")
	d.start().wantText("The lab did not start.", "port 7001 is in use")
	if d.s.CloseCount() != 1 {
		t.Errorf("what was started is not closed: %d", d.s.CloseCount())
	}
	d.s.StartErr = nil
	d.press("enter").wantText("? You send `SET city Paris` to node-2")
}

// The learner can cancel an operation. While it runs, keys don't start a second one.
func TestCancel(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.s.BlockRunDo = make(chan struct{})
	cmd := d.m.Update(keyMsg("1"))
	result := make(chan tea.Msg, 1)
	go func() { result <- cmd() }()
	d.wantText("The lab is working", "esc cancel")
	if again := d.m.Update(keyMsg("enter")); again != nil {
		t.Error("enter starts a second operation")
	}
	d.m.Update(keyMsg("esc"))
	d.m.Update(<-result)
	d.wantText("Cancelled.")
	close(d.s.BlockRunDo)
	d.press("enter", "enter", "enter").wantText("All checks passed")
}

func TestFaultMenusTypeLines(t *testing.T) {
	for keys, want := range map[string]string{
		"k 1":   "line kill node-1",
		"p 2":   "line pause node-2",
		"c 1":   "line cut node-1 node-2",
		"o 2":   "line cut-one-way node-2 node-1",
		"i 3":   "line isolate node-3",
		"d 2 3": "line delay node-1 node-3 1s",
		"x 4 1": "line drop client node-1 0.1",
		"h":     "line heal",
		"r 1":   "line restart node-1",
	} {
		d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "/f")
		d.press(strings.Fields(keys)...)
		calls := d.s.Calls()
		if got := calls[len(calls)-1]; got != want {
			t.Errorf("%s: %q, want %q", keys, got, want)
		}
	}
}

// The console shows a command from a menu as the line that the learner could have typed.
func TestFaultIsEchoed(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 140, 40).start().press("1", "/f", "k", "1")
	d.wantText("lab> kill node-1", "\n OK ")
}

func TestFaultsThatTheBackendLacks(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.Caps = backend.Capabilities{Pause: true}
	d.start().press("1", "/f")
	d.wantText("cut          — not on this backend")
	d.press("c")
	for _, c := range d.s.Calls() {
		if strings.HasPrefix(c, "line") {
			t.Errorf("a fault that the backend lacks was tried: %s", c)
		}
	}
}

func TestResumeIsOfferedForPausedNodesOnly(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.LabView.Nodes[1].State = view.StatePaused
	d.start().press("1", "/f", "u", "1", "2")
	if calls := d.s.Calls(); calls[len(calls)-1] != "line resume node-2" {
		t.Errorf("calls %v, want calls[len(calls)-1] = %q", calls, "line resume node-2")
	}
}

func TestTimeMenu(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1")
	d.press("/t", "p").wantText("clock paused")
	c, before := d.s.LabClock, d.s.LabClock.Now()
	d.press("/t", "3")
	passed := c.Now().Sub(before)
	d.press("/t", "p", "/t", "d").wantText("time ×20")
	if passed != 10*time.Second || c.Paused() || c.Speed() != 20 {
		t.Errorf("clock: passed %v, paused %v, speed %v; want 10s, false, 20", passed, c.Paused(), c.Speed())
	}
	d = newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.LabClock = nil
	d.start().press("/t").wantText("time cannot be paused or stepped")
}

func TestLeaving(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.press("esc") // there is nothing to cancel, and the lab must stay open
	if d.s.CloseCount() != 0 {
		t.Fatal("esc closed the lab")
	}
	d.press("/q") // nothing would be lost yet
	if d.s.CloseCount() != 1 || len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.LeavePage{}) {
		t.Errorf("closed %d times, sent %#v; want one close and only page.Leave", d.s.CloseCount(), d.sentToRoot)
	}
	d = newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "enter", "/q")
	d.wantText("Leave? The lab stops")
	d.press("n")
	if d.s.CloseCount() != 0 {
		t.Error("closed in spite of no")
	}
	d.press("/q", "y")
	if d.s.CloseCount() != 1 {
		t.Error("not closed after yes")
	}
}

// An operation that was cancelled by leaving must not bring the page back while the lab shuts down.
func TestLeavingWhileTheLabIsAtWork(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.s.BlockRunDo = make(chan struct{})
	run := d.m.Update(keyMsg("1"))
	leave := d.press("q").m.Update(keyMsg("enter"))
	d.m.Update(run())
	d.wantText("Stopping the lab")
	d.run(leave)
	if len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.LeavePage{}) {
		t.Errorf("sent %#v; want only page.Leave", d.sentToRoot)
	}
}

func TestStartOver(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "enter", "enter")
	d.press("/r", "2")
	d.wantText("step 1/3", "? You send `SET city Paris`")
	if d.s.CloseCount() != 1 {
		t.Errorf("closed %d times, want 1", d.s.CloseCount())
	}
}

// If a lab starts after its page has gone, it is closed.
func TestLabStartedAfterLeavingIsClosed(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	late := d.m.Init()()
	d.m.Close(page.LeavePage{})
	other := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	if c := other.m.Update(late); c != nil {
		c()
	}
	if d.s.CloseCount() != 1 {
		t.Errorf("the late lab was closed %d times", d.s.CloseCount())
	}

	if c := lesson.HandleOrphanedMsg(late); c == nil {
		t.Error("an orphan is not handled without a page")
	}
}

func TestLanguageAtRuntime(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("/L")
	if len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.SwitchLang{}) {
		t.Fatalf("l sent %#v; want only page.SwitchLang", d.sentToRoot)
	}
	d.common.SetLang(kit.Zh)
	d.m.SetLang()
	d.wantText("副本是只读的", "先预测", "一个错误")
}

func TestChineseTranscriptQuotesChinese(t *testing.T) {
	d := newDriver(t, kit.Do, kit.Zh, 80, 24).start()
	d.s.FailCheck(1, "Paris")
	d.press("2", "enter").wantText("你的预测：一个错误", "尚未满足：任何节点上都没有这个键")
	d.s.FixChecks()
	d.press("enter").wantText("正确答案：一个错误")
}

func TestModeAtRuntime(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "/m")
	if len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.SetMode{Mode: kit.Do}) {
		t.Fatalf("m sent %#v; want only page.SetMode{Mode: kit.Do}", d.sentToRoot)
	}
	d.wantText("Do mode: you type", "Type: @node-2 SET city Paris", "[enter] check")
}

// New events don't move the lines that the learner is reading.
func TestEventsKeepTheirPlace(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.InitialEvents = nil
	for i := range 60 {
		d.s.InitialEvents = append(d.s.InitialEvents, view.Event{Seq: uint64(i + 1), Kind: "k", Text: fmt.Sprintf("event-%d.", i)})
	}
	d.start().press("/e").wantText("Events 60", "event-59.", "▲")
	d.press("pgup").wantText("▼")
	if strings.Contains(d.m.View(), "event-59.") {
		t.Error("the newest event is still shown after scrolling up")
	}
}

// Learners can read earlier steps again, in either language. From there they can't answer or run
// anything.
func TestEarlierStepsCanBeReadAgain(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {140, 40}} {
		d := newDriver(t, kit.Watch, kit.En, size[0], size[1]).start()
		d.press("/[").wantText("1. A write that is refused", "predict first") // there is none before the first
		d.press("2", "enter")
		d.s.ProseByLang[kit.En] += strings.Repeat("\n\nMore.", 4) // the two steps must not fit on one screen
		d.press("enter").wantText("2. The master is gone")
		d.press("/[").wantText("1. A write that is refused", "A replica copies", "[enter] back to the end")
		d.press("down", "down").wantText("The answer: an error")
		d.press("/[").wantText("1. A write that is refused")
		d.press("enter").wantText("2. The master is gone", "[enter] run step")
		d.press("/[", "/]").wantText("2. The master is gone", "[enter] run step")
		d.press("/]").wantText("2. The master is gone")
	}
}
