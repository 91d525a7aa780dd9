package lesson_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/tui/console"
	"redislab/tui/page"
	"redislab/tui/page/lesson/fake"
)

func newDemoDriver(t *testing.T, lang kit.Lang, w, h int) *driver {
	t.Helper()
	ex := play.Demo()
	return newDriverOf(t, ex, kit.Do, lang, w, h, func(s *fake.Session) {
		s.Picture = healthy()
		s.Known = strings.NewReplacer("{val:outage}", "3.8 s", "{val:cut-off}", "node-2", "{val:others}", "node-3,sentinel-1,sentinel-2,sentinel-3", "{val:lost}", "86")
		s.Answers = map[string]*kit.Outcome{"dies": {Guess: 1, Correct: 1, Right: true}, "split": {Guess: 0, Correct: 1}}
		s.Taken = map[string][]fake.Measure{"dies": {{Name: kit.T("No writes for", "写入已中断"), Value: "30.9 s", Bad: true}}}
	}).says("dies")
}

// says sets the text of the lesson's step.
func (d *driver) says(step string) *driver {
	d.t.Helper()
	for _, l := range kit.Langs() {
		p, err := d.s.Ex.Page(l)
		if err != nil {
			d.t.Fatal(err)
		}
		d.s.Prosa[l] = p.Steps[step].Body
	}
	return d
}

// midway starts the lab's work, which does not finish, and then shows a view.
func (d *driver) midway() *driver {
	d.m.Update(keyMsg("2"))
	d.m.Update(keyMsg("enter"))
	d.s.Picture = midFailover()
	d.run(d.m.Update(console.DoneMsg{}))
	return d
}

// The demonstration at three sizes: the question, the failover and the end.
func TestDemoScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {100, 32}, {160, 45}} {
		for _, lang := range kit.Langs() {
			t.Run(fmt.Sprintf("%s-%dx%d", lang, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				newDemoDriver(t, lang, size[0], size[1]).start().screen("demo-ask-" + string(lang))
				d := newDemoDriver(t, lang, size[0], size[1])
				d.s.Prepared = told(midTold)
				d.start().midway().screen("demo-failover-" + string(lang))
				d = newDemoDriver(t, lang, size[0], size[1]).start()
				d.s.Picture = afterFailover()
				d.press("2", "enter").screen("demo-answer-" + string(lang))
				d.says("split").press("enter").screen("demo-split-" + string(lang))
				d.press("enter").screen("demo-end-" + string(lang))
			})
		}
	}
}

// The learner only answers questions. The end leads to the page with the ways to continue.
func TestDemoGoesByItself(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start().press("m").press("2", "enter")
	d.wantText("✓ Correct.", "how one can lose data")
	d.press("enter", "enter").wantText("86 acknowledged writes are gone")
	if d.press("enter"); !slices.Equal(d.sent, []tea.Msg{page.Doors{}}) {
		t.Errorf("the end sent %#v, want []tea.Msg{page.Doors{}}", d.sent)
	}
}

// While the lab types, the console is visible, but letters are still keys.
func TestKeysWhileTheLabTypes(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24).start().press("2")
	d.m.Update(keyMsg("enter"))
	d.press("q")
	if d.s.Closed() != 1 || !slices.Equal(d.sent, []tea.Msg{page.Leave{}}) {
		t.Errorf("closed %d times, sent %#v; want d.s.Closed() = 1, d.sent to be []tea.Msg{page.Leave{}}", d.s.Closed(), d.sent)
	}
}

// The caption describes the failover in plain words, and the status line the program's problem.
func TestDemoTellsWhatHappens(t *testing.T) {
	d := newDemoDriver(t, kit.En, 80, 24)
	d.s.Prepared = told(midTold)
	d.start().midway().wantText("No writes for: 30.9 s", "sentinel-1 picks node-2 and sends it REPLICAOF NO ONE.")
}
