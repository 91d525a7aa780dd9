package lab

import (
	"context"
	"path/filepath"

	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// withLastMasters returns the topology with the masters that a kept folder had last. With the original masters, older
// data would replace all that was written since a failover. Call it before any configuration file is replaced.
func withLastMasters(l *Lab, t Topology) (Topology, error) {
	if !l.KeepsDir() {
		return t, nil
	}
	plan, notices, err := l.roster.Masters.Open(l.dir, t.plan(), sentinelChoices(l, t.plan()))
	for _, notice := range notices {
		l.publishEvent(notice.Node, view.EventKeptData, notice.Text, nil)
	}
	return Topology(plan), err
}

func sentinelChoices(l *Lab, plan topology.Plan) map[string]topology.SentinelChoice {
	dir := l.Dir()
	return plan.SentinelChoices(func(s NodeSpec) string { return filepath.Join(dir, s.ID, nodeconf.FileName(s)) })
}

// followMasters records each new master at once, since the lab may be killed. Call it when all nodes have started.
func followMasters(l *Lab) {
	if !l.roster.Masters.Follow() {
		return
	}
	events, unsubscribe := l.events.Subscribe()
	_ = recordMasters(l.ctx, l) // Close tries again, and reports a failure
	l.life.Go(func() {
		defer unsubscribe()
		for awaitRoleChange(l.ctx, events) {
			_ = recordMasters(l.ctx, l) // likewise
		}
	})
}

// awaitRoleChange waits for an event that may change a master, and drains the channel. It returns false when
// ctx ends.
func awaitRoleChange(ctx context.Context, events <-chan Event) bool {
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
func mayChangeMaster(e Event) bool {
	switch e.Kind {
	case event.Role, event.LinkUp, EventKilled, EventStopped, EventExited, EventPaused, EventResumed:
		return true
	}
	return false
}

// recordMasters brings a kept folder's record of the masters up to date.
func recordMasters(ctx context.Context, l *Lab) error {
	plan := l.roster.Plan()
	if !l.roster.Masters.IsFollowing(plan) {
		return nil
	}
	choices := sentinelChoices(l, plan) // before the view, which overrides them
	scene := l.sceneToJudge(ctx)
	if ctx.Err() != nil { // the view may be old, or show a lab that is closing
		return nil
	}
	return l.roster.Masters.Update(scene, choices)
}
