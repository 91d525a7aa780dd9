package lesson

import (
	"slices"

	"redislab/lab"
	"redislab/tui/internal/graph"
)

// writesGraph returns the graph that a playground shows above its instructions after the first action, or else nil.
func (m *Model) writesGraph(w, h int) []string {
	i := slices.IndexFunc(m.view.Loads, func(s lab.LoadStatus) bool { return s.Kind == lab.LoadWrites })
	if m.phase != phasePlayground || i < 0 || len(m.session.Scenario().Lines) == 0 {
		return nil
	}
	events := slices.Concat(m.timeline.oldFailoverEvents, m.timeline.events)
	return graph.Writes{Seconds: m.view.Loads[i].Recent, Events: events, Now: m.view.At}.Draw(m.common.Theme, m.common.Lang, w, h)
}
