package welcome

import (
	"fmt"

	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// documentsEntry returns the entry "Five documents" of the main menu, and how many of them the learner has done.
func (m *StartScreen) documentsEntry() (e menuEntry, done int) {
	lang, routes := m.common.Lang, walkthrough.Routes()
	for _, d := range routes {
		if m.isDone(d) {
			done++
		}
	}
	e = menuEntry{
		key: string(documentsMenu), label: i18n.MenuFiveDocuments.In(lang), note: i18n.MenuDocumentsNote.In(lang),
		description: i18n.AboutDocuments.In(lang), preview: m.documentList, msg: documentsMenu,
	}
	return withProgress(e, done, len(routes)), done
}

// isDone reports whether a document has no steps left that can run here, and awaits no task.
func (m *StartScreen) isDone(d walkthrough.Document) bool {
	for _, s := range d.Sections {
		passed, runnable := s.Progress(m.learner)
		if passed < runnable || s.AwaitsTask(m.learner) {
			return false
		}
	}
	return true
}

// documentList lists the documents, each after the keys that open it from the menu that is shown.
func (m *StartScreen) documentList(_, _ int) (lines []string) {
	for _, e := range m.documentEntries() {
		keys := []string{e.key}
		if m.submenu != documentsMenu {
			keys = []string{string(documentsMenu), e.key}
		}
		lines = append(lines, m.shortcutLine(e.label, keys...))
	}
	return lines
}

func (m *StartScreen) documentMenus() [2]menu {
	lang := m.common.Lang
	claims := menuEntry{
		key: "c", label: i18n.MenuClaims.In(lang), description: i18n.AboutClaims.In(lang),
		preview: m.documentList, msg: page.OpenHandout,
	}
	return [2]menu{
		{i18n.MenuDocuments.In(lang), m.documentEntries()},
		{i18n.MenuBesides.In(lang), []menuEntry{claims}},
	}
}

// documentEntries returns an entry for each document, with the estimated time of its main route, or else the
// sections done.
func (m *StartScreen) documentEntries() (entries []menuEntry) {
	lang := m.common.Lang
	for i, d := range walkthrough.Routes() {
		done := 0
		for _, s := range d.Sections {
			if s.IsDone(m.learner) {
				done++
			}
		}
		progress := fmt.Sprintf(i18n.SectionsDone.In(lang), done, len(d.Sections))
		e := menuEntry{
			key: fmt.Sprint(i + 1), label: d.Title.In(lang), note: fmt.Sprintf(i18n.MinutesShort.In(lang), d.Minutes()),
			description: d.Summary.In(lang) + progress, msg: page.OpenDocument{ID: d.ID},
			preview: m.sectionsPreview(d, d.SectionToTake(m.learner)), isBehind: m.isDone(d),
		}
		if done > 0 {
			e.note = fmt.Sprintf("%d/%d", done, len(d.Sections))
		}
		entries = append(entries, e)
	}
	return entries
}

// sectionsPreview lists a document's sections, and marks the finished ones and the next.
func (m *StartScreen) sectionsPreview(d walkthrough.Document, next int) func(w, h int) []string {
	return func(w, h int) []string {
		var lines []string
		for i, s := range d.Sections {
			lines = append(lines, m.marked(s.Heading(m.common.Lang), s.IsDone(m.learner), i == next))
		}
		return splitIntoColumns(lines, w, h)
	}
}
