package lesson

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/base/clock"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/page"
	"redislab/tui/internal/testkit/golden"
)

// textOnlySession is a session that only has a step's text. It replaces placeholders with typical values.
type textOnlySession struct {
	Session
	page map[kit.Lang]kit.Page
	step kit.Step
}

func (r textOnlySession) Prose(l kit.Lang) string      { return r.Expand(r.page[l].Steps[r.step.Name].Body) }
func (r textOnlySession) Commands() []kit.Cmd          { return r.expanded(r.step.Commands) }
func (r textOnlySession) Look() []kit.Cmd              { return r.expanded(r.step.Look) }
func (r textOnlySession) Measures() []kit.Measure      { return nil }
func (r textOnlySession) Trouble() kit.Trouble         { return kit.Trouble{} }
func (r textOnlySession) Clock() (clock.Control, bool) { return nil, false }

func (r textOnlySession) expanded(cmds []kit.Cmd) (out []kit.Cmd) {
	for _, c := range cmds {
		out = append(out, kit.At(r.Expand(c.Node), r.Expand(c.Line)))
	}
	return out
}

func (r textOnlySession) Expand(text string) string {
	return regexp.MustCompile(`\{(\w+):[^}]*\}`).ReplaceAllStringFunc(text, func(hole string) string {
		kind, _, _ := strings.Cut(hole[1:], ":")
		usual := map[string]string{
			"addr": "127.0.0.1:17001", "host": "127.0.0.1", "port": "17001", "id": strings.Repeat("0", 40), "dir": "/tmp/redislab-12345-9xk2p1-1x8hk2a-1234567890/node-1",
		}
		if usual[kind] == "" {
			return "node-1"
		}
		return usual[kind]
	})
}

// showStep returns a page at the beginning of a step, which waits for the answer or for the first line.
func showStep(t *testing.T, c *page.Common, v Visit) *Model {
	ex, index := v.Lesson, v.Step
	prose, err := ex.Page(c.Lang)
	if err != nil {
		t.Fatal(err)
	}
	m := New(c, v, nil, nil)
	m.run.session = textOnlySession{page: map[kit.Lang]kit.Page{c.Lang: prose}, step: ex.Steps[index]}
	m.step.text.writeHeading(index)
	m.step.Step(time.Now(), step.Started{})
	if m.step.Work() == step.Setup {
		m.step.Step(time.Now(), step.Done{})
	}
	m.step.text.writeText()
	return m
}

// maxPagesPerStep keeps the texts short: on the smallest screen, enter reaches the task after two presses.
const maxPagesPerStep = 3

// readPages presses enter to the end of the text, and returns what was on the screen.
func (m *Model) readPages() (pages []string) {
	for {
		w := m.readWindow()
		pages = append(pages, strings.Join(w.Lines, "\n"))
		if m.enterAction(w) != enterReadsOn || len(pages) == maxPagesPerStep {
			return pages
		}
		m.pressEnter(w)
	}
}

// Enter leads through every line of a step's text. A question is then on the screen with all its choices.
func TestEveryStepIsVisible(t *testing.T) {
	for _, lang := range kit.Langs() {
		c := page.NewCommon(golden.PlainTheme(), lang)
		c.Mode = kit.Do
		for _, ex := range exercises.All() {
			for i, step := range ex.Steps {
				for _, size := range [][2]int{{80, 24}, {120, 40}} {
					c.SetSize(size[0], size[1])
					if missing := showStep(t, c, Visit{Lesson: ex, Step: i}).firstHiddenText(); missing != "" {
						t.Errorf("%v: %s, step %s: %q is not on the screen", size, kit.ProseFile(ex.ID, lang), step.Name, missing)
					}
				}
			}
		}
	}
}

// firstHiddenText returns a line of the step's text that no page has, or the question or the commands if the last page
// doesn't have them whole. Otherwise it returns "".
func (m *Model) firstHiddenText() string {
	style, pages := m.transcriptStyle(), m.readPages()
	for id := m.step.text.current().heading + 1; id < m.log.Next(); id++ {
		for _, line := range m.log.Entry(id).Lines(style) {
			if !strings.Contains(strings.Join(pages, "\n"), line) {
				return line
			}
		}
	}
	if task := strings.Join(m.step.openLines(style), "\n"); !strings.Contains(pages[len(pages)-1], task) {
		return task
	}
	return ""
}

// A larger screen never shows less: the diagram, the transcript and a panel have the room that the smallest one has.
func TestALargerScreenShowsNoLess(t *testing.T) {
	for _, ex := range exercises.All() {
		c := page.NewCommon(golden.PlainTheme(), kit.En)
		m := New(c, Visit{Lesson: ex}, nil, nil)
		roomAt := func(w, h int) []int {
			c.SetSize(w, h)
			m.SetSize()
			m.panel.toggle(eventList)
			panel := m.layout().panel
			m.panel.close()
			return []int{m.countNamedNodes(m.layout().stage), m.layout().talk.h, panel.w, panel.h}
		}
		small := roomAt(page.MinWidth, page.MinHeight)
		for _, size := range [][2]int{{100, 32}, {119, 50}, {120, 30}, {120, 40}, {140, 40}, {160, 45}, {200, 60}} {
			large := roomAt(size[0], size[1])
			if !slices.EqualFunc(large, small, func(a, b int) bool { return a >= b }) {
				t.Fatalf("%s at %v: nodes, rows and the panel's size are %v, want at least %v", ex.ID, size, large, small)
			}
		}
	}
}

// countNamedNodes returns how many nodes a stage of this size names. A wider stage may need fewer lines for them.
func (m *Model) countNamedNodes(size rect) (n int) {
	picture := strings.Join(m.stage.View(size), "\n")
	for _, node := range m.seen.topologySpec.Nodes {
		n += min(1, strings.Count(picture, node.ID))
	}
	return n
}

// On a wide screen, a hands-on step shows its text and its commands or question at once.
func TestHandsOnStepsFitAWideScreen(t *testing.T) {
	for _, lang := range kit.Langs() {
		c := page.NewCommon(golden.PlainTheme(), lang)
		c.Mode = kit.Do
		c.SetSize(120, 40)
		for _, ex := range documents.Lessons() {
			for i, step := range ex.Steps {
				v := Visit{Lesson: ex, Step: i}
				for _, d := range walkthrough.Routes() {
					if _, ok := d.PositionOf(ex.ID, i); ok {
						v.Course = d
					}
				}
				if len(showStep(t, c, v).readPages()) > 1 {
					t.Errorf("%s, step %s, %s: the text is paged, want one page", ex.ID, step.Name, lang)
				}
			}
		}
	}
}
