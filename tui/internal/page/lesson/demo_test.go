package lesson_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson/fake"
)

func newDemoDriver(t *testing.T, lang kit.Lang, w, h int) *driver {
	t.Helper()
	ex := play.Demo()
	return newDriverOf(t, ex, kit.Do, lang, w, h, func(s *fake.Session) {
		s.LabView = healthyView()
		s.Placeholders = strings.NewReplacer("{val:outage}", "3.8 s", "{val:cut-off}", "node-2", "{val:others}", "node-3,sentinel-1,sentinel-2,sentinel-3", "{val:lost}", "86")
		s.Answers = map[string]*kit.Outcome{"dies": {Guess: 1, Correct: 1, Right: true}, "split": {Guess: 0, Correct: 1}}
		outage := kit.Measure{Name: kit.T("No writes for", "写入已中断"), Value: "30.9 s", Bad: true}
		s.MeasuresByStep = map[string][]kit.Measure{"dies": {outage}}
	}).withProse("dies")
}

// withProse sets the text of the lesson's step.
func (d *driver) withProse(step string) *driver {
	d.t.Helper()
	for _, l := range kit.Langs() {
		p, err := d.s.Ex.Page(l)
		if err != nil {
			d.t.Fatal(err)
		}
		d.s.ProseByLang[l] = p.Steps[step].Body
	}
	return d
}

// showMidStep starts the lab's work, which does not finish, and then shows a view.
func (d *driver) showMidStep() *driver {
	d.readOn().m.Update(keyMsg("2"))
	d.s.LabView = midFailoverView()
	d.run(d.m.Update(console.DoneMsg{}))
	return d
}

// The demonstration at three sizes: the question, the failover and the end.
func TestDemoScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {100, 32}, {160, 45}} {
		for _, lang := range kit.Langs() {
			t.Run(fmt.Sprintf("%s-%dx%d", lang, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				newDemoDriver(t, lang, size[0], size[1]).start().compareScreen("demo-ask-" + string(lang))
				d := newDemoDriver(t, lang, size[0], size[1])
				d.s.InitialEvents = parseEvents(midFailoverEventLog)
				d.start().showMidStep().compareScreen("demo-failover-" + string(lang))
				d = newDemoDriver(t, lang, size[0], size[1]).start()
				d.s.LabView = afterFailoverView()
				d.readOn().press("2").compareScreen("demo-answer-" + string(lang))
				d.withProse("split").press("enter").compareScreen("demo-split-" + string(lang))
				d.readOn().press("1").compareScreen("demo-end-" + string(lang))
			})
		}
	}
}

// The learner only answers questions. The end leads to the page with the ways to continue.
func TestDemoAdvancesAutomatically(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start().press("/m", "esc").readOn().press("2")
	d.wantText("✓ Correct.")
	d.readOn().wantText("[enter] next step")
	d.press("enter").readOn().press("1").wantText("86 acknowledged writes are gone")
	if d.press("enter"); !slices.Equal(d.sentToRoot, []tea.Msg{page.ContinueAfterDemo{}}) {
		t.Errorf("the end sent %#v, want []tea.Msg{page.Doors{}}", d.sentToRoot)
	}
}

// The learner can leave while the lab types.
func TestKeysWhileTheLabTypes(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start().readOn()
	d.m.Update(keyMsg("2"))
	d.wantText("esc cancel")
	d.press("q", "enter")
	if d.s.CloseCount() != 1 || !slices.Equal(d.sentToRoot, []tea.Msg{page.LeavePage{}}) {
		t.Errorf("closed %d times, sent %#v; want d.s.Closed() = 1, d.sent to be []tea.Msg{page.Leave{}}", d.s.CloseCount(), d.sentToRoot)
	}
}

// The caption describes the failover in plain words, and the status line the program's problem.
func TestDemoTellsWhatHappens(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24)
	d.s.InitialEvents = parseEvents(midFailoverEventLog)
	d.start().showMidStep().wantText("No writes for: 30.9 s", "sentinel-1 picks node-2 and sends it SLAVEOF NO ONE.")
}
