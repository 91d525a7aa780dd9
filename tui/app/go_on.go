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
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/recap"
)

// goOnAfter opens what follows a finished lesson in its course. Before a document's lesson that can't run, it returns
// to the list of sections and says why.
func (m *Model) goOnAfter(v page.Visit) tea.Cmd {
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
		return m.take(page.Visit{Course: c, Lesson: next})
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
	case c.ID == exercises.PathID && m.lessonList.PathDone():
		m.pages.showNotice(i18n.FirstPathDone.In(lang))
	}
	if start := m.startScreen(); start != nil {
		m.offerToContinue(start)
	}
	switch {
	case c.End == course.RecapAndOffers && !m.cfg.HasClassPlan: // in a class, the teacher has chosen what follows
		m.pages.push(m.newRecap(c.Lessons(), onwardFrom(c)))
	case c.End != course.BackToMenu:
		m.pages.push(m.newRecap(c.Lessons(), nil))
	case m.startScreen() != nil:
		m.startScreen().SelectFirst()
	}
}

func (m *Model) newRecap(lessons []kit.Exercise, onward *recap.Onward) page.Page {
	return recap.New(m.common, recap.Source{
		Learner: m.lessonList, Path: lessons, Chapters: m.cfg.Chapters, Attempts: m.cfg.Store.Attempts, Onward: onward,
	}, m.cfg.SaveSummary)
}

// onwardFrom offers the playground that is like a course's longest lesson, and the next document. That is the first one
// after other courses. After the last document, it offers the start screen.
func onwardFrom(c course.Course) *recap.Onward {
	longest := slices.MaxFunc(c.Lessons(), func(a, b kit.Exercise) int { return len(a.Steps) - len(b.Steps) })
	topology, nodes := "one-to-many", longest.Topology().Nodes
	switch {
	case slices.ContainsFunc(nodes, func(n lab.NodeSpec) bool { return n.Cluster }):
		topology = "cluster"
	case slices.ContainsFunc(nodes, func(n lab.NodeSpec) bool { return n.Sentinel }):
		topology = "sentinel"
	}
	onward := &recap.Onward{
		Playground: page.OpenPlayground{Topology: play.WithShortTimeout(topology)},
		NextTitle:  i18n.StartScreen, Next: page.OpenStartScreen,
	}
	routes := walkthrough.Routes()
	if next := slices.IndexFunc(routes, func(d course.Course) bool { return d.ID == c.ID }) + 1; next < len(routes) {
		onward.NextTitle, onward.Next = routes[next].Title, page.OpenDocument{ID: routes[next].ID}
	}
	return onward
}
