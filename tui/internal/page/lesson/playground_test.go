package lesson_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson/fake"
)

func newPlayDriver(t *testing.T, lang kit.Lang, w, h int) *driver {
	t.Helper()
	ex := play.On(lab.Sentinel(3, 2), lab.Scenario{})
	return newDriverOf(t, ex, kit.Watch, lang, w, h, func(s *fake.Session) {
		s.LabView, s.ProseByLang = healthyView(), map[kit.Lang]string{}
		for _, l := range kit.Langs() {
			p, err := ex.Page(l)
			if err != nil {
				t.Fatal(err)
			}
			s.ProseByLang[l] = p.Steps["play"].Body
		}
		s.MeasuresByStep = map[string][]kit.Measure{"play": {
			{Name: kit.T("Writes acknowledged", "已确认的写入"), Value: "1204"}, {Name: kit.T("No writes for", "写入已中断"), Value: "0.0 s"},
		}}
	})
}

func TestPlayScreens(t *testing.T) {
	for _, size := range screenSizes {
		for _, lang := range kit.Langs() {
			t.Run(fmt.Sprintf("%s-%dx%d", lang, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				newPlayDriver(t, lang, size[0], size[1]).start().compareScreen("play-" + string(lang))
			})
		}
	}
}

// When the master dies, the page names the program's problem.
func TestPlayShowsTheOutage(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start()
	d.s.LabView = killMasterInView(healthyView())
	d.s.MeasuresByStep["play"][1] = kit.Measure{Name: kit.T("No writes for", "写入已中断"), Value: "3.1 s", Bad: true}
	d.press("enter", "k", "1").wantText("✗ killed", "No writes for: 3.1 s")
	if !slices.Contains(d.s.Calls(), "line kill node-1") {
		t.Error("enter does not open the faults: ", d.s.Calls())
	}
}

// The figures are those of the view, so that they have the picture's time. What the lesson reported comes later.
func TestFiguresHaveThePicturesTime(t *testing.T) {
	d := newPlayDriver(t, kit.En, 120, 40)
	d.s.LabView.Loads = []view.LoadStatus{{
		Kind: view.LoadWrites, PerSecond: 20, Done: 571, Shards: []view.ShardStatus{{Slots: "0-5460", Without: 5700 * time.Millisecond, Last: 5700 * time.Millisecond}},
	}}
	outage := kit.Measure{Name: kit.T("Slots 0-5460", "槽 0-5460"), Value: "no writes for 5.2 s", Bad: true}
	d.s.MeasuresByStep["play"] = append(d.s.MeasuresByStep["play"], outage)
	d.start().wantText("571", "no writes for 5.7 s", "Slots 0-5460: no writes for 5.7 s")
	if strings.Contains(d.m.View(), "5.2 s") {
		t.Error("there are two times for one outage")
	}
}

func TestScenarioIsSaved(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start()
	for _, key := range []string{"S", "E", "T", " ", "a", " ", "1", "enter", "/w"} {
		d.press(key)
	}
	d.wantText("saved as playground-1.txt")
	if calls := d.s.Calls(); !slices.Equal(calls[len(calls)-2:], []string{"typed @node-1 SET a 1", "keep scenario"}) {
		t.Errorf("got %v, want calls[len(calls)-2:] to be []string{\"typed @node-1 SET a 1\", \"keep scenario\"}", calls)
	}
}

func TestPlaygroundSurvivesStrayKey(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start().press("q", "enter", "n", "/m")
	if d.s.CloseCount() > 0 {
		t.Fatal("q alone ends the playground")
	}
	d.press("q", "enter", "y")
	if !slices.Equal(d.sentToRoot, []tea.Msg{page.LeavePage{}}) {
		t.Errorf("got %v, want []tea.Msg{page.Leave{}}", d.sentToRoot)
	}
}

func TestProgramsAreStarted(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start().press("/u")
	d.wantText("from replicas, which may lag")
	d.press("r", "3")
	if !slices.Contains(d.s.Calls(), "line load reads 200") {
		t.Errorf("got %v, want it to contain %q", d.s.Calls(), "line load reads 200")
	}
}

func TestPlaygroundRewinds(t *testing.T) {
	d := newPlayDriver(t, kit.En, 100, 32).start()
	d.s.RecordedScenario = lab.Scenario{Name: "sentinel", End: 40 * time.Second, Lines: []commands.TypedLine{
		{At: 5 * time.Second, Line: "kill node-1"}, {At: 30 * time.Second, Node: "node-2", Line: "SET a 1"},
	}}
	d.press("/r").wantText("before kill node-1 (35s ago)", "before @node-2 SET a 1 (10s ago)")
	d.press("2")
	if d.s.CloseCount() != 1 || d.m.LessonID() != "play/sentinel" {
		t.Errorf("%d labs closed, then %s; want d.s.Closed() = 1, d.m.Lesson() = %q", d.s.CloseCount(), d.m.LessonID(), "play/sentinel")
	}
}

func TestPlaygroundCanKeepRunning(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start()
	if d.press("/q", "k", "esc"); len(d.sentToRoot) > 0 {
		t.Errorf("where a lab ends with its screen: %v", d.sentToRoot)
	}
	d.common.CanKeepRunning = true
	d.press("/q", "k")
	if d.s.CloseCount() > 0 || !slices.Equal(d.sentToRoot, []tea.Msg{page.QuitKeepingLab{}}) {
		t.Errorf("%d labs closed, %v; want d.s.Closed() at most 0, d.sent to be []tea.Msg{page.KeepRunning{}}", d.s.CloseCount(), d.sentToRoot)
	}
}

// The narrow column of a wide screen shows every figure that a small screen shows.
func TestFiguresAreNotCut(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		d := newPlayDriver(t, kit.En, size[0], size[1])
		d.s.LabView.Loads = []view.LoadStatus{{
			Kind: view.LoadWrites, PerSecond: 20, Errors: map[string]int{"CLUSTERDOWN": 7, "refused": 38},
			Shards: []view.ShardStatus{
				{Slots: "0-5460", Last: time.Second}, {Slots: "5461-10922", Last: time.Second}, {Slots: "10923-16383", Without: 12 * time.Second, Last: 12 * time.Second},
			},
		}}
		if d.start(); size[0] == page.MinWidth {
			d.press("/g")
		}
		d.wantText("  no writes for 12.0 s", "Longest write outage", "Writes failed", "45 (CLUSTERDOWN 7, refused 38)")
	}
}
