package lesson

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
)

// playgroundTitle counts the nodes of a playground that has gained or lost some.
type playgroundTitle struct {
	counted []backend.NodeSpec // the nodes that text counts; nil while they are those of the start
	text    kit.Text
}

// recount words the title anew, if the playground has other nodes than at the last call.
func (t *playgroundTitle) recount(atStart, now lab.Topology) {
	isSame := func(a, b backend.NodeSpec) bool { return a.ID == b.ID }
	switch {
	case slices.EqualFunc(now.Nodes, atStart.Nodes, isSame):
		*t = playgroundTitle{}
	case !slices.EqualFunc(now.Nodes, t.counted, isSame):
		*t = playgroundTitle{counted: now.Nodes, text: play.On(now, lab.Scenario{}).Title}
	}
}

// updateTitle follows a playground's nodes. The title of the learner's own nodes has no count.
func (m *Model) updateTitle() {
	ex, l := m.step.Lesson(), m.run.lab()
	if ex.Free && ex.ID != play.OwnNodesID && l != nil {
		m.seen.title.recount(m.seen.topologySpec, l.Topology())
	}
}
