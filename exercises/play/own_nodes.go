package play

import (
	"context"

	"redislab/exercises/kit"
	"redislab/lab"
)

// OwnNodesID is the ID of the playground that OnOwnNodes returns.
const OwnNodesID = "play/own-nodes"

// OnOwnNodes returns a playground with the nodes that a learner had built by some moment. No topology describes
// them, so a scenario, a saved test or a search can't repeat what happens there.
func OnOwnNodes(start *lab.Moment) kit.Exercise { return ownNodes{start}.again(lab.Scenario{}) }

type ownNodes struct{ start *lab.Moment }

func (o ownNodes) again(done lab.Scenario) kit.Exercise {
	return o.playground(o.start, func(ctx context.Context, r *kit.Run) error {
		if err := startProgram(ctx, r); err != nil || len(done.Lines) == 0 {
			return err
		}
		return replayActions(ctx, r.Lab, done)
	})
}

func (o ownNodes) back(m *lab.Moment) kit.Exercise {
	return o.playground(m, func(_ context.Context, r *kit.Run) error {
		reportLoads(r)
		return nil
	})
}

func (o ownNodes) playground(from *lab.Moment, begin func(context.Context, *kit.Run) error) kit.Exercise {
	return kit.Bind(lessonMarkdown, kit.Exercise{
		ID: OwnNodesID, Chapter: "play", Free: true, Topology: from.Topology, From: from,
		Begin: begin, Again: o.again, Back: o.back, Steps: []kit.Step{{Name: "play"}},
	})[0]
}
