package lesson

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab"
	"redislab/tui/golden"
	"redislab/tui/page"
)

// textOnlySession is a session that only has a step's text. It replaces placeholders with typical values.
type textOnlySession struct {
	Session
	page map[kit.Lang]kit.Page
	step kit.Step
}

func (r textOnlySession) Prose(l kit.Lang) string         { return r.Expand(r.page[l].Steps[r.step.Name].Body) }
func (r textOnlySession) Commands() []kit.Cmd             { return r.expanded(r.step.Commands) }
func (r textOnlySession) Look() []kit.Cmd                 { return r.expanded(r.step.Look) }
func (r textOnlySession) Measures() []kit.Measure         { return nil }
func (r textOnlySession) Clock() (lab.ControlClock, bool) { return nil, false }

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

// Enter leads through every line of a step's text, question, commands and answer. A question is then on the screen with all its choices.
func TestEveryStepIsVisible(t *testing.T) {
	for _, lang := range kit.Langs() {
		c := page.NewCommon(golden.PlainTheme(), lang)
		c.Mode = kit.Do
		for _, ex := range exercises.All() {
			prose, err := ex.Page(lang)
			if err != nil {
				t.Fatal(err)
			}
			m := New(c, ex, 0, nil, nil)
			for i, step := range ex.Steps {
				m.run.session, m.step.index, m.step.reading = textOnlySession{page: map[kit.Lang]kit.Page{lang: prose}, step: step}, i, i
				m.step.state().setupDone = true
				for _, size := range [][2]int{{page.MinWidth, page.MinHeight}, {minWideWidth, minWideHeight}} {
					c.SetSize(size[0], size[1])
					for _, m.step.phase = range []stepPhase{phaseLearnersTurn, phasePredicting, phasePassed} {
						if m.step.state().outcome = nil; m.step.phase != phaseLearnersTurn && step.Question == nil {
							continue
						}
						if m.panes.scrollOffsets[stepPane] = 0; m.step.phase == phasePassed {
							m.step.state().outcome, m.panes.scrollOffsets[stepPane] = &kit.Outcome{Correct: 1}, offsetAtEnd
						}
						if missing := m.firstHiddenLine(); missing != "" {
							t.Errorf("%v: %s, step %s: %q is not on the screen", size, kit.ProseFile(ex.ID, lang), step.Name, missing)
						}
					}
				}
			}
		}
	}
}

// maxPagesPerStep keeps the texts short: on the smallest screen, enter reaches the task after two presses.
const maxPagesPerStep = 3

// firstHiddenLine reads on to the end of the step. It returns a line of its text, question or commands that no page had, or "".
func (m *Model) firstHiddenLine() string {
	w, h := m.layout().step.inner()
	readPage := func() string {
		lines, _ := m.body(stepPane, w, h).visibleLines(m.panes.scrollOffsets[stepPane])
		return strings.Join(lines, "\n")
	}
	screens := readPage()
	for n := 1; n < maxPagesPerStep && m.hasUnreadText(); n++ {
		m.primaryAction()
		screens += readPage()
	}
	lines := m.step.taskLines(w, h)
	if m.step.phase == phasePredicting {
		screens = readPage()
	} else if m.step.phase == phaseLearnersTurn {
		lines = slices.Concat(m.step.introLines(w), m.step.proseLines(w), lines)
	}
	for _, l := range lines {
		if !strings.Contains(screens, l) {
			return l
		}
	}
	return ""
}

// A larger screen never shows less: pictures, tables and replies have at least as much room as on the smallest screen, once their pane
// has the focus.
func TestALargerScreenShowsNoLess(t *testing.T) {
	for _, ex := range exercises.All() {
		c := page.NewCommon(golden.PlainTheme(), kit.En)
		m := New(c, ex, 0, nil, nil)
		for _, size := range [][2]int{{100, 32}, {119, 50}, {120, 30}, {120, 40}, {140, 40}, {160, 45}, {200, 60}} {
			for _, focus := range []pane{consolePane, eventsPane} {
				for form := eventList; form <= replicationView; form++ {
					m.panes.focus, m.panes.eventsView = focus, form
					c.SetSize(page.MinWidth, page.MinHeight)
					small := m.layout()
					c.SetSize(size[0], size[1])
					large := m.layout()
					w, h := large.paneSize(focus).inner()
					minimum, low := small.paneSize(focus).inner()
					if w < minimum || h < low || large.topo.h < small.topo.h && m.countNamedNodes(large.topo) < m.countNamedNodes(small.topo) {
						t.Fatalf("%s: pane %d, form %d has %d×%d cells at %v, %d×%d on the smallest screen; topology %+v, %+v",
							ex.ID, focus, form, w, h, size, minimum, low, large.topo, small.topo)
					}
				}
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
		c.SetSize(minWideWidth, minWideHeight)
		for _, ex := range documents.Lessons() {
			prose, err := ex.Page(lang)
			if err != nil {
				t.Fatal(err)
			}
			m := New(c, ex, 0, nil, nil)
			for i, step := range ex.Steps {
				for _, d := range walkthrough.Routes() {
					if at, ok := d.PositionOf(ex.ID, i); ok {
						c.Walk = &page.Walk{Document: d, Leg: d.Leg(at)}
					}
				}
				m.run.session = textOnlySession{page: map[kit.Lang]kit.Page{lang: prose}, step: step}
				m.step.index, m.step.reading, m.step.phase = i, i, phaseLearnersTurn
				isPaged := m.hasUnreadText()
				if step.Question != nil {
					m.step.phase = phasePredicting
					isPaged = isPaged || m.hasUnreadText()
				}
				if isPaged {
					t.Errorf("%s, step %s, %s: the text is paged, want one page", ex.ID, step.Name, lang)
				}
			}
		}
	}
}
