package curriculum

import (
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/page"
)

// Searching reports whether a search is active.
func (m Model) Searching() bool { return m.search.Active() }

// EndSearch shows all lessons again.
func (m *Model) EndSearch() {
	m.search = page.SearchQuery{}
	m.filter()
}

// filter lists the lessons whose texts match the search, below their chapters. If there are none, it lists those that come closest. The cursor
// stays on its lesson if that is still listed.
func (m *Model) filter() {
	selected := m.Selected()
	matches := func(ex kit.Exercise) bool { return m.search.Matches(searchableTexts(ex)...) }
	if m.showsClosestMatches = !m.anyLessonMatches(matches); m.showsClosestMatches {
		fewest := 1000
		for _, ch := range m.chapters {
			for _, ex := range ch.Lessons {
				fewest = min(fewest, m.search.CountMissingWords(searchableTexts(ex)...))
			}
		}
		if matches = func(ex kit.Exercise) bool { return m.search.CountMissingWords(searchableTexts(ex)...) == fewest }; fewest == len(strings.Fields(m.search.Text)) {
			matches = func(ex kit.Exercise) bool { return m.search.MatchesWithTypo(ex.ID, ex.Title.En, ex.Summary.En) }
		}
	}
	m.lessons.Rows = nil
	for i := range m.chapters {
		ch, heading := &m.chapters[i], false
		for j := range ch.Lessons {
			ex := &ch.Lessons[j]
			if !matches(*ex) {
				continue
			}
			if !heading {
				m.lessons.Rows, heading = append(m.lessons.Rows, row{chapter: ch}), true
			}
			m.lessons.Rows = append(m.lessons.Rows, row{chapter: ch, lesson: ex})
		}
	}
	m.lessons.SelectFirst()
	if selected != nil {
		m.Select(selected.ID)
	}
}

func (m *Model) anyLessonMatches(matches func(kit.Exercise) bool) bool {
	return slices.ContainsFunc(m.chapters, func(ch kit.Chapter) bool { return slices.ContainsFunc(ch.Lessons, matches) })
}

func searchableTexts(ex kit.Exercise) []string {
	all := []string{ex.ID, ex.Title.En, ex.Title.Zh, ex.Summary.En, ex.Summary.Zh}
	for _, st := range ex.Steps {
		all = append(all, st.Title.En, st.Title.Zh)
	}
	return all
}
