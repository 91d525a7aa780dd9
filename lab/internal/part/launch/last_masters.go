package launch

import (
	"context"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// withLastMasters returns the topology with the masters that a kept folder had last. With the original masters, older
// data would replace all that was written since a failover. Call it before any configuration file is replaced.
func (p *Part) withLastMasters(t topology.Plan) (topology.Plan, error) {
	if !p.fleet.KeepsDir() {
		return t, nil
	}
	plan, notices, err := p.fleet.Roster.Masters.Open(p.fleet.Root(), t, p.sentinelChoices(t))
	for _, notice := range notices {
		p.fleet.Publish(notice.Node, view.EventKeptData, notice.Text, nil)
	}
	return plan, err
}

func (p *Part) sentinelChoices(plan topology.Plan) map[string]topology.SentinelChoice {
	dir := p.fleet.Dir()
	return plan.SentinelChoices(func(s backend.NodeSpec) string { return filepath.Join(dir, s.ID, nodeconf.FileName(s)) })
}

// followMasters records each new master at once, since the lab may be killed. Call it when all nodes have started.
func (p *Part) followMasters() {
	if !p.fleet.Roster.Masters.Follow() {
		return
	}
	events, unsubscribe := p.fleet.Stream.Subscribe()
	_ = p.RecordMasters(p.fleet.Ctx) // Close tries again, and reports a failure
	p.fleet.Life.Go(func() {
		defer unsubscribe()
		for awaitRoleChange(p.fleet.Ctx, events) {
			_ = p.RecordMasters(p.fleet.Ctx) // likewise
		}
	})
}

// awaitRoleChange waits for an event that may change a master, and drains the channel. It returns false when
// ctx ends.
func awaitRoleChange(ctx context.Context, events <-chan view.Event) bool {
	hasChanged := false
	for !hasChanged || len(events) > 0 {
		select {
		case <-ctx.Done():
			return false
		case e := <-events:
			hasChanged = hasChanged || mayChangeMaster(e)
		}
	}
	return true
}

// mayChangeMaster reports whether a node may have got another role, or may have stopped contradicting a promotion.
func mayChangeMaster(e view.Event) bool {
	switch e.Kind {
	case event.Role, event.LinkUp, view.EventKilled, view.EventStopped, view.EventExited, view.EventPaused, view.EventResumed:
		return true
	}
	return false
}

// RecordMasters brings a kept folder's record of the masters up to date.
func (p *Part) RecordMasters(ctx context.Context) error {
	plan := p.fleet.Roster.Plan()
	if !p.fleet.Roster.Masters.IsFollowing(plan) {
		return nil
	}
	choices := p.sentinelChoices(plan) // before the view, which overrides them
	scene := p.fleet.SceneToJudge(ctx)
	if ctx.Err() != nil { // the view may be old, or show a lab that is closing
		return nil
	}
	return p.fleet.Roster.Masters.Update(scene, choices)
}
