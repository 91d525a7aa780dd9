package app

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/exercises/walkthrough"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/recap"
	"redislab/tui/internal/ui/i18n"
)

// goOnAfter opens what follows a finished lesson in its course. Before a document's lesson that can't run, it returns
// to the list of sections and says why.
func (m *Model) goOnAfter(v lesson.Visit) tea.Cmd {
	c, lang, isFinished := v.Course, m.common.Lang, m.lessonList.Finished
	if v.IsRepeat {
		isFinished = nil
	}
	switch next, ok := c.Next(v.Lesson.ID, m.lessonList, isFinished); {
	case v.Lesson.ID == "", c.IsDocument && !v.IsOnRoute(): // a deeper lesson leads back to the sections
	case !ok:
		m.endCourse(c)
	case !c.IsDocument:
		return m.openLesson(page.OpenLesson{ID: next.ID, CourseID: c.ID})
	case m.lessonList.CanRun(next):
		return m.take(m.visitAt(c, course.Step{Lesson: &next}))
	default:
		m.handout().ShowDocument(c.ID)
		m.pages.showNotice(fmt.Sprintf(i18n.LessonSkipped.In(lang), next.Title.In(lang), m.lessonList.WhyNot(next)))
	}
	return nil
}

// endCourse says what the learner has completed, and shows the course's end.
func (m *Model) endCourse(c course.Course) {
	switch lang := m.common.Lang; {
	case c.IsDocument:
		m.handout().ShowDocument(c.ID)
		m.pages.showNotice(i18n.DocumentEnd.In(lang))
	case m.isPlanDone():
		m.lessonList.Notice = i18n.PlanDone.In(lang)
	}
	if start := m.startScreen(); start != nil {
		m.offerToContinue(start)
		start.SelectSuggested()
	}
	switch {
	case c.End == course.RecapAndOffers && !m.cfg.HasClassPlan: // in a class, the teacher has chosen what follows
		m.pages.push(m.newRecap(c.Lessons(), m.onwardFrom(c)))
	case c.End != course.BackToMenu:
		m.pages.push(m.newRecap(c.Lessons(), nil))
	}
}

func (m *Model) newRecap(lessons []course.Lesson, onward *recap.Onward) page.Page {
	return recap.New(m.common, recap.Source{
		Learner: m.lessonList, Path: lessons, Chapters: m.lessonList.Listed(),
		Attempts: m.cfg.Store.Attempts, Onward: onward,
	}, m.cfg.SaveSummary)
}

// onwardFrom offers the playground that is like a course's longest lesson, and what follows the course.
func (m *Model) onwardFrom(c course.Course) *recap.Onward {
	longest := slices.MaxFunc(c.Lessons(), func(a, b course.Lesson) int { return len(a.Steps) - len(b.Steps) })
	topology, nodes := "one-to-many", longest.Topology().Nodes
	switch {
	case slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Cluster }):
		topology = "cluster"
	case slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Sentinel }):
		topology = "sentinel"
	}
	onward := &recap.Onward{Playground: page.OpenPlayground{Topology: play.WithShortTimeout(topology)}}
	onward.NextTitle, onward.Next = m.stageAfter(c)
	return onward
}

// stageAfter returns the title of what follows a course, and the message that opens it. The way is: the tour, the
// documents in order, the challenges, the exercises.
func (m *Model) stageAfter(c course.Course) (kit.Text, tea.Msg) {
	routes := walkthrough.Routes()
	next := slices.IndexFunc(routes, func(d course.Course) bool { return d.ID == c.ID }) + 1
	switch {
	case c.ID == exercises.ChallengesID && m.common.CanPractice:
		return i18n.MenuPractice, page.OpenPractice
	case c.ID == exercises.ChallengesID:
		return i18n.MenuLibrary, page.OpenLessonList{}
	case next == len(routes):
		return i18n.MenuChallenges, page.OpenLessonList{Challenges: true}
	}
	title := say.Textf(i18n.RecapDocumentN.En, i18n.RecapDocumentN.Zh, next+1, routes[next].Title)
	return title, page.OpenDocument{ID: routes[next].ID}
}
