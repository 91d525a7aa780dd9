// Package handout is the page on which learners check what their documents say. It lists each claim with our verdict. A single key opens the
// lesson step that tests the claim.
//
//	h := handout.New(common, exercises.Items(), exercises.Chapters(), missing)
//	h, cmd := h.Update(msg)       // enter returns page.OpenLesson, q page.LeavePage
package handout

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/tui/page"
)

// provingStep is the step whose checks prove or disprove a claim.
type provingStep struct {
	lesson *kit.Exercise
	step   int
}

// row is a line of the list: a document's title, or a claim.
type row struct {
	title kit.Text
	claim *exercises.Item
}

// Heading reports whether the row is a document's title.
func (r row) Heading() bool { return r.claim == nil }

// Model is the page.
type Model struct {
	common              *page.Common
	keys                page.KeyMap
	claims              []exercises.Item
	proofByClaim        map[int]provingStep
	claimList           page.List[row]
	search              page.SearchQuery
	onlyDoubtful        bool // list only claims that are wrong or vague
	missingCapabilities func(kit.Exercise) string
	notice              string
}

// New returns the page. chapters has the lessons that prove the claims. missing says what a lesson needs that this backend lacks, or "" if
// nothing.
func New(c *page.Common, claims []exercises.Item, chapters []kit.Chapter, missing func(kit.Exercise) string) Model {
	claims = slices.SortedFunc(slices.Values(claims), func(a, b exercises.Item) int { return a.Number - b.Number })
	m := Model{common: c, keys: page.HandoutKeys(), claims: claims, proofByClaim: findProofs(chapters), missingCapabilities: missing}
	m.filter()
	return m
}

// findProofs finds the step that proves each claim. It only looks at the lesson that lists the claim among its Items, because that lesson
// first asks the learner.
func findProofs(chapters []kit.Chapter) map[int]provingStep {
	found := map[int]provingStep{}
	for _, ch := range chapters {
		for i := range ch.Lessons {
			ex := &ch.Lessons[i]
			for at, step := range ex.Steps {
				for _, check := range step.Checks {
					for _, n := range check.Items {
						if _, known := found[n]; !known && slices.Contains(ex.Items, n) {
							found[n] = provingStep{ex, at}
						}
					}
				}
			}
		}
	}
	return found
}

// Searching reports whether a search is active.
func (m Model) Searching() bool { return m.search.Active() }

// EndSearch lists all claims again.
func (m *Model) EndSearch() {
	m.search = page.SearchQuery{}
	m.filter()
}

// filter lists the claims that match the search, below the titles of their documents. The cursor stays on its claim if that is still
// listed.
func (m *Model) filter() {
	selected := m.selectedClaim()
	m.claimList = page.List[row]{Cursor: -1}
	last := exercises.Document{}
	for i := range m.claims {
		it := &m.claims[i]
		truth := it.Truth()
		if m.onlyDoubtful && truth.Incomplete() || !m.search.Matches(it.Claim.En, it.Claim.Zh, truth.En, truth.Zh) {
			continue
		}
		if d, ok := it.Document(); ok && d != last {
			m.claimList.Rows, last = append(m.claimList.Rows, row{title: d.Title}), d
		}
		if it == selected {
			m.claimList.Cursor = len(m.claimList.Rows)
		}
		m.claimList.Rows = append(m.claimList.Rows, row{claim: it})
	}
	if m.claimList.Cursor < 0 {
		m.claimList.SelectFirst()
	}
}

func (m Model) selectedClaim() *exercises.Item { return m.claimList.Selected().claim }

// Update handles keys.
func (m Model) Update(key tea.KeyMsg) (Model, tea.Cmd) {
	m.notice = ""
	if m.search.HandleKey(key) {
		m.filter()
		return m, nil
	}
	action := m.keys.Match(key)
	if m.claimList.HandleAction(action, m.common.ListHeight(detailHeight)) {
		return m, nil
	}
	switch action {
	case page.Search:
		m.search.Typing = true
	case page.PrimaryAction:
		m.search.Typing = false // so that letters are keys again when the learner comes back
		return m.openProof()
	case page.ToggleDoubtfulClaims:
		m.onlyDoubtful = !m.onlyDoubtful
		m.filter()
	}
	return m, action.Cmd()
}

// openProof opens the lesson at the step that proves the selected claim.
func (m Model) openProof() (Model, tea.Cmd) {
	it := m.selectedClaim()
	if it == nil {
		return m, nil
	}
	p, ok := m.proofByClaim[it.Number]
	if !ok {
		return m, nil
	}
	if m.notice = m.missingCapabilities(*p.lesson); m.notice != "" {
		return m, nil
	}
	return m, page.Send(page.OpenLesson{ID: p.lesson.ID, Step: p.lesson.Steps[p.step].Name})
}
