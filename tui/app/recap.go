package app

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/exercises/walkthrough"
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/recap"
)

// openRecap opens the summary of the first path, or of the class's plan.
func (m *Model) openRecap() { m.openRecapOf(m.lessonList.PathLessons(), nil) }

func (m *Model) openRecapOf(lessons []kit.Exercise, onward *recap.Onward) {
	course := recap.Course{Path: lessons, Chapters: m.cfg.Chapters, Progress: m.cfg.Store, CanRun: m.lessonList.CanRun}
	if !m.cfg.HasClassPlan { // there, the teacher has chosen what follows
		course.Onward = onward
	}
	m.recap = recap.New(m.common, course, m.cfg.SaveSummary)
}

// openTourRecap sums up the tour, which leads on to the first document.
func (m *Model) openTourRecap(tour kit.Exercise) {
	m.openRecapOf([]kit.Exercise{tour}, onwardFrom(tour, walkthrough.Routes()))
}

// openDocumentRecap sums up a document's main route.
func (m *Model) openDocumentRecap(d walkthrough.Document) {
	routes, lessons := walkthrough.Routes(), d.Lessons()
	at := slices.IndexFunc(routes, func(other walkthrough.Document) bool { return other.ID == d.ID })
	longest := slices.MaxFunc(lessons, func(a, b kit.Exercise) int { return len(a.Steps) - len(b.Steps) })
	m.openRecapOf(lessons, onwardFrom(longest, routes[at+1:]))
}

// onwardFrom offers the playground that is like a lesson, and the first of some documents or else the start screen.
func onwardFrom(ex kit.Exercise, documents []walkthrough.Document) *recap.Onward {
	topology, nodes := "one-to-many", ex.Topology().Nodes
	switch {
	case slices.ContainsFunc(nodes, func(n lab.NodeSpec) bool { return n.Cluster }):
		topology = "cluster"
	case slices.ContainsFunc(nodes, func(n lab.NodeSpec) bool { return n.Sentinel }):
		topology = "sentinel"
	}
	onward := &recap.Onward{
		Playground: page.OpenPlayground{Topology: play.WithShortTimeout(topology)},
		NextTitle:  i18n.StartScreen, Next: page.OpenStartScreen{},
	}
	if len(documents) > 0 {
		onward.NextTitle, onward.Next = documents[0].Title, page.OpenDocument{ID: documents[0].ID}
	}
	return onward
}
