// Package handout is the page of the source documents. It lists a document's sections with the learner's progress, or
// the claims of those sections with our verdicts. Enter opens a section, or the step that tests a claim.
// The key d lists the lessons that go deeper than a section's main route.
//
//	h := handout.New(common, exercises.Items(), exercises.ChapterSummaries(), learner)
//	h.ShowDocument("document-2")
//	cmd := h.HandleKey(key) // enter returns page.OpenSection or page.OpenLesson, q page.LeavePage
package handout

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// Learner is the learner's progress, and what their backend can run.
type Learner interface {
	walkthrough.Learner
	WhyNot(course.Lesson) string // why a lesson can't run; "" if it can
}

// Model is the page.
type Model struct {
	page.Idle
	common  *page.Common
	keys    page.KeyMap
	learner Learner
	claims  map[int]exercises.Item
	lessons []course.Lesson

	notice       string // shown until the next key
	list         page.List[row]
	search       page.SearchQuery
	unfolded     *walkthrough.Section // the section whose deeper lessons are listed; nil for none
	documentID   string               // the document to list; "" for all. A search always covers all
	showsClaims  bool                 // in place of the sections
	onlyDoubtful bool                 // only the claims that are wrong or vague
}

// New returns the page, with the claims of all documents. chapters has the lessons that prove the claims.
func New(c *page.Common, claims []exercises.Item, chapters []course.Chapter, learner Learner) *Model {
	m := &Model{common: c, keys: page.HandoutKeys(), learner: learner, claims: map[int]exercises.Item{}, showsClaims: true}
	for _, it := range claims {
		m.claims[it.Number] = it
	}
	m.lessons = course.LessonsOf(chapters...)
	m.filter()
	return m
}

// ShowDocument lists the sections of one document, and selects the one to go on with.
func (m *Model) ShowDocument(id string) {
	d, _ := walkthrough.FindRoute(id)
	m.ShowSection(page.OpenSection{DocumentID: id, Number: d.Sections[d.SectionToTake(m.learner)].Number})
}

// ShowSection lists the sections of a section's document, and selects that section.
func (m *Model) ShowSection(s page.OpenSection) {
	m.documentID, m.showsClaims, m.onlyDoubtful, m.search = s.DocumentID, false, false, page.SearchQuery{}
	m.filter()
	m.list.Cursor = slices.IndexFunc(m.list.Rows, func(r row) bool { return r.open == s })
}

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	return page.Traits{Input: m.search.Input(), Notice: &m.notice, Keys: m.keys, HelpTitle: i18n.HelpHandoutHeading}
}

// HandleKey implements page.Page.
func (m *Model) HandleKey(key tea.KeyMsg) tea.Cmd {
	m.notice = ""
	if m.search.HandleKey(key) {
		m.filter()
		return nil
	}
	action := m.keys.Match(key)
	if m.list.HandleAction(action, m.common.ListHeight(detailHeight)) {
		return nil
	}
	switch action {
	case page.Search:
		m.search.Typing = true
	case page.PrimaryAction:
		m.search.Typing = false // so that letters are keys again when the learner comes back
		return m.openSelected()
	case page.GoDeeper:
		m.toggleDeeper()
		return nil
	case page.ShowHandout:
		m.showsClaims, m.onlyDoubtful = !m.showsClaims, false
		m.filter()
		return nil
	case page.ToggleDoubtfulClaims:
		m.showsClaims, m.onlyDoubtful = true, !m.onlyDoubtful
		m.filter()
	}
	return action.Cmd()
}

// toggleDeeper lists the deeper lessons of the selected section and selects the first, or hides them again.
func (m *Model) toggleDeeper() {
	r := m.list.Selected()
	switch {
	case r.Heading():
	case len(r.section.Deeper) == 0:
		m.notice = i18n.NothingDeeper.In(m.common.Lang)
	case m.unfolded == r.section && !m.showsClaims:
		m.unfolded = nil
		m.filter()
	default:
		m.unfolded = r.section
		m.ShowSection(r.open)
		m.list.Cursor++
	}
}

// openSelected opens the selected section or lesson, or the step that proves the selected claim.
func (m *Model) openSelected() tea.Cmd {
	r := m.list.Selected()
	if r.Heading() {
		return nil
	}
	if r.deeper != nil {
		return m.openUnless(m.learner.WhyNot(*r.deeper), page.OpenLesson{ID: r.deeper.ID, CourseID: r.open.DocumentID})
	}
	if r.claim == 0 { // a route's section has the steps of one lesson
		return m.openUnless(m.learner.WhyNot(*r.section.Steps[0].Lesson), r.open)
	}
	proof, ok := walkthrough.ProofOf(r.claim, m.lessons)
	if !ok {
		return nil
	}
	return m.openUnless(m.learner.WhyNot(*proof.Lesson), page.OpenLesson{ID: proof.Lesson.ID, Step: proof.Name()})
}

// openUnless sends msg, or shows the reason why its lesson can't run.
func (m *Model) openUnless(whyNot string, msg tea.Msg) tea.Cmd {
	m.notice = whyNot
	if whyNot != "" {
		return nil
	}
	return page.Send(msg)
}
