package welcome

import (
	"fmt"
	"slices"
	"strings"

	"redislab/exercises"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// mainMenus returns the menus that a learner sees first. The left one has the way's stages in their order.
func (m *StartScreen) mainMenus() [2]menu {
	lang := m.common.Lang
	var learn []menuEntry
	if resume, ok := m.resumeEntry(); ok {
		learn = append(learn, resume)
	}
	tour := m.tourEntry()
	documents, done := m.documentsEntry()
	tour.isBehind = tour.isBehind || done > 0
	learn = append(learn, tour, documents, m.challengesEntry())
	if m.common.CanPractice {
		learn = append(learn, menuEntry{
			key: "g", label: i18n.MenuPractice.In(lang), note: i18n.MenuPracticeNote.In(lang),
			description: i18n.AboutPractice.In(lang), preview: m.exerciseList, msg: page.OpenPractice,
		})
	}
	learn = append(learn, m.moreEntry())
	playgrounds := []menuEntry{
		m.playgroundEntry("1", i18n.MenuSingleNode, i18n.AboutSingleNode, "single"),
		m.playgroundEntry("2", i18n.MenuReplicas, i18n.AboutReplicas, "one-to-many"),
		m.playgroundEntry("3", i18n.MenuSentinels, i18n.AboutSentinel, "sentinel"),
		m.playgroundEntry("4", i18n.MenuCluster, i18n.AboutCluster, "cluster"),
	}
	return [2]menu{{i18n.MenuLearnTitle.In(lang), learn}, {i18n.MenuLaunchTitle.In(lang), playgrounds}}
}

// resumeEntry returns the entry "Continue". ok is false if there is no walkthrough or lesson to continue.
func (m *StartScreen) resumeEntry() (e menuEntry, ok bool) {
	lang := m.common.Lang
	walk, ex, c := m.ResumeWalk, m.ResumeLesson.Lesson, m.ResumeLesson.Course
	e = menuEntry{key: "c", label: i18n.MenuResume.In(lang)}
	switch {
	case walk.Section != nil:
		e.note = walk.Document.Title.In(lang)
		e.description = fmt.Sprintf(i18n.AboutResumeWalk.In(lang), walk.Section.Heading(lang))
		// A diagram would be wrong: the learner's nodes no longer have the planned roles.
		e.preview = m.sectionsPreview(walk.Document, walk.Document.IndexOf(walk.Section.Number))
		e.msg = page.ContinueWalk{}
	case ex.ID != "":
		e.note = c.Title.In(lang)
		e.description = fmt.Sprintf(i18n.AboutResume.In(lang), ex.Title.In(lang))
		e.preview = m.topologyPreview(ex.Topology())
		e.msg = page.OpenLesson{ID: ex.ID, CourseID: c.ID}
	default:
		return menuEntry{}, false
	}
	return e, true
}

func (m *StartScreen) tourEntry() menuEntry {
	e := m.tourStepEntry("s", i18n.MenuTour, i18n.AboutTour, "")
	e.note = i18n.MenuTourNote.In(m.common.Lang)
	if m.learner.Finished(exercises.TourID) {
		e.note, e.isBehind = "✓", true
	}
	return e
}

func (m *StartScreen) challengesEntry() menuEntry {
	lang, lessons, next := m.common.Lang, m.learner.Challenges(), ""
	if i := slices.IndexFunc(lessons, m.learner.IsLeft); i >= 0 {
		next = lessons[i].ID
	}
	e := withProgress(menuEntry{
		key: "x", label: i18n.MenuChallenges.In(lang), note: i18n.MenuChallengesNote.In(lang),
		description: i18n.AboutChallenges.In(lang), msg: page.OpenLessonList{Challenges: true},
		preview: func(w, h int) []string { return m.lessonList(lessons, next, w, h) },
	}, m.learner.CountFinished(lessons), len(lessons))
	e.isBehind = next == "" // the others may not run here
	return e
}

// withProgress replaces the note of an entry whose parts the learner has begun to finish.
func withProgress(e menuEntry, done, all int) menuEntry {
	switch done {
	case 0:
	case all:
		e.note, e.isBehind = "✓", true
	default:
		e.note = fmt.Sprintf("%d/%d", done, all)
	}
	return e
}

// tourStepEntry returns an entry that opens the tour at a step or, for "", where the learner left it.
func (m *StartScreen) tourStepEntry(key string, label, about say.Text, step string) menuEntry {
	return menuEntry{
		key: key, label: label.In(m.common.Lang), description: about.In(m.common.Lang),
		preview: m.topologyPreview(mustParseTopology("cluster")),
		msg:     page.OpenLesson{ID: exercises.TourID, Step: step, CourseID: exercises.TourID},
	}
}

func (m *StartScreen) playgroundEntry(key string, label, about say.Text, name string, settings ...string) menuEntry {
	words := append([]string{play.WithShortTimeout(name)}, settings...)
	spec := strings.Join(words, " ")
	t := mustParseTopology(spec)
	return menuEntry{
		key: key, label: label.In(m.common.Lang), note: topologySymbols(t), description: about.In(m.common.Lang),
		preview: m.topologyPreview(t), msg: page.OpenPlayground{Topology: spec},
	}
}

func mustParseTopology(spec string) lab.Topology {
	t, err := lab.ParseTopology(spec)
	if err != nil {
		panic(err) // cannot happen: the menus name only valid topologies
	}
	return t
}
