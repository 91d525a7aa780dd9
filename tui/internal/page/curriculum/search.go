package curriculum

import (
	"slices"
	"strings"

	"redislab/exercises/course"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
)

// EndSearch shows all lessons again.
func (m *Model) EndSearch() {
	m.search = page.SearchQuery{}
	m.filter()
}

// filter lists the lessons whose texts match the search, below their chapters. If there are none, it lists those that come closest. The cursor
// stays on its lesson if that is still listed.
func (m *Model) filter() {
	chapters := m.shown()
	if m.search.Text != "" {
		chapters = m.Listed()
	}
	selected, all := m.Selected(), course.LessonsOf(chapters...)
	matches := func(ex course.Lesson) bool { return m.search.Matches(searchableTexts(ex)...) }
	if !slices.ContainsFunc(all, matches) {
		ids := m.lessonsOfMatchingSections()
		matches = func(ex course.Lesson) bool { return ids[ex.ID] }
	}
	if m.showsClosestMatches = !slices.ContainsFunc(all, matches); m.showsClosestMatches {
		fewest := 1000
		for _, ex := range all {
			fewest = min(fewest, m.search.CountMissingWords(searchableTexts(ex)...))
		}
		matches = func(ex course.Lesson) bool { return m.search.CountMissingWords(searchableTexts(ex)...) == fewest }
		if fewest == len(strings.Fields(m.search.Text)) {
			matches = func(ex course.Lesson) bool { return m.search.MatchesWithTypo(ex.ID, ex.Title.En, ex.Summary.En) }
		}
	}
	m.lessons.Rows = nil
	for i := range chapters {
		ch, heading := &chapters[i], false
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
		m.moveCursorTo(selected.ID)
	}
}

// lessonsOfMatchingSections returns the IDs of the lessons in the documents' sections whose titles match the search.
func (m *Model) lessonsOfMatchingSections() map[string]bool {
	ids := map[string]bool{}
	for _, d := range walkthrough.Routes() {
		for _, s := range d.Sections {
			if !m.search.Matches(s.Title.En, s.Title.Zh) {
				continue
			}
			for _, step := range s.Steps {
				ids[step.Lesson.ID] = true
			}
			for _, ex := range s.Deeper {
				ids[ex.ID] = true
			}
		}
	}
	return ids
}

func searchableTexts(ex course.Lesson) []string {
	all := []string{ex.ID, ex.Title.En, ex.Title.Zh, ex.Summary.En, ex.Summary.Zh}
	for _, st := range ex.Steps {
		all = append(all, st.Title.En, st.Title.Zh)
	}
	return all
}
