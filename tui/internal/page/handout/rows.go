package handout

import (
	"slices"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
)

// row is a line of the list: a heading, a section, one of its deeper lessons, or a claim.
type row struct {
	title   kit.Text             // of a heading
	section *walkthrough.Section // nil for a heading; for a claim, the section that makes it
	open    page.OpenSection     // opens that section
	claim   int                  // 0 for none
	deeper  *course.Lesson       // nil for none
}

// Heading reports whether the row can't be selected.
func (r row) Heading() bool { return r.section == nil }

// shownSection returns the row's section, or its deeper lesson as a section.
func (r row) shownSection() walkthrough.Section {
	if r.deeper == nil {
		return *r.section
	}
	s := course.Of(*r.deeper).Sections[0]
	s.Number = "└"
	return s
}

// filter lists what the learner has asked for. The cursor stays on its row, or else in its section.
func (m *Model) filter() {
	selected := m.list.Selected()
	m.list = page.List[row]{}
	for _, d := range walkthrough.Routes() {
		if m.documentID != "" && m.documentID != d.ID && m.search.Text == "" {
			continue
		}
		var rows []row
		for i := range d.Sections {
			open := page.OpenSection{DocumentID: d.ID, Number: d.Sections[i].Number}
			rows = append(rows, m.rowsOf(row{section: &d.Sections[i], open: open})...)
		}
		if len(rows) > 0 {
			m.list.Rows = slices.Concat(m.list.Rows, []row{{title: d.Title}}, rows)
		}
	}
	m.list.Cursor = slices.Index(m.list.Rows, selected)
	if m.list.Cursor < 0 && !selected.Heading() && m.search.Text == "" {
		m.list.Cursor = slices.IndexFunc(m.list.Rows, func(r row) bool { return r.section == selected.section })
	}
	if m.list.Cursor < 0 {
		m.list.SelectFirst()
	}
}

// rowsOf returns a section's row and those of its claims, as far as they are listed.
func (m *Model) rowsOf(section row) []row {
	s, isSearch := section.section, m.search.Text != ""
	if !isSearch && !m.showsClaims {
		rows := []row{section}
		if s == m.unfolded {
			for _, ex := range s.Deeper {
				rows = append(rows, row{section: s, open: section.open, deeper: ex})
			}
		}
		return rows
	}
	var claims []row
	for _, number := range s.Claims {
		it, isKnown := m.claims[number]
		truth := it.Truth()
		isHidden := !isKnown || m.onlyDoubtful && truth.Incomplete()
		if !isHidden && m.search.Matches(it.Claim.En, it.Claim.Zh, truth.En, truth.Zh) {
			claims = append(claims, row{section: s, open: section.open, claim: number})
		}
	}
	switch {
	case isSearch && m.search.Matches(s.Heading(kit.En), s.Heading(kit.Zh)):
		return append([]row{section}, claims...)
	case len(claims) > 0:
		return append([]row{{title: kit.T(" "+s.Heading(kit.En), " "+s.Heading(kit.Zh))}}, claims...)
	}
	return nil
}
