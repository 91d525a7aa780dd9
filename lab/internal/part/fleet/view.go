package fleet

import (
	"context"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/view"
)

// maxViewTries is how often View asks the nodes at most, if events keep coming.
const maxViewTries = 3

// View returns the picture as it is now.
func (fl *Fleet) View(ctx context.Context) view.View {
	ctx, cancel := context.WithTimeout(ctx, ViewTimeout)
	defer cancel()
	fl.wasViewed.Store(true)
	for tries := 1; ; tries++ { // after an event, the answers that came before it are out of date
		seq := fl.Stream.LastSeq()
		fl.Poll(ctx, ViewTimeout, false)
		if fl.Stream.LastSeq() == seq || tries == maxViewTries || ctx.Err() != nil {
			return fl.LastView()
		}
	}
}

// LastView returns the picture of the nodes' last answers. It asks nobody.
func (fl *Fleet) LastView() view.View {
	v := view.View{Seq: fl.Stream.LastSeq(), At: fl.Clock().Now(), Faults: fl.Faults()}
	byAddr := fl.Addresses.NodeIDs()
	v.Nodes = lists.Map(fl.Nodes(), func(n *Node) view.NodeView { return fl.NodeView(n, byAddr) })
	fl.hooks.Viewing(&v, byAddr)
	v.Derive(fl.Events())
	v.Islands = fl.poller.Islands(v)
	return v
}

// WasViewed reports whether anybody has called [Fleet.View].
func (fl *Fleet) WasViewed() bool { return fl.wasViewed.Load() }

// FreshView asks all running nodes, waits for their answers, and returns the result.
func (fl *Fleet) FreshView() view.View {
	fl.Poll(fl.Ctx, RefreshTimeout, true)
	return fl.LastView()
}

// ClusterView returns a View of the cluster in which no answer is older than the call.
func (fl *Fleet) ClusterView(ctx context.Context) (view.View, error) {
	if !fl.Plan().IsCluster() {
		return view.View{}, poll.ErrNoCluster
	}
	var v view.View
	for range maxClusterViewAttempts {
		fl.Poll(ctx, RefreshTimeout, true) // an answer under way may be older than this call
		fl.Poll(ctx, RefreshTimeout, true)
		if v = fl.LastView(); len(view.ClusterNodes(v)) > 0 {
			break
		}
	}
	return v, ctx.Err()
}

// maxClusterViewAttempts is how often ClusterView asks when no node answers in time, which can happen on a busy machine.
const maxClusterViewAttempts = 4

// ViewToJudge returns a view in which no answer is older than the call. It asks again if a node is silent, as it may be on a busy machine.
func (fl *Fleet) ViewToJudge(ctx context.Context) (v view.View) {
	fl.Poll(ctx, RefreshTimeout, true) // an answer under way may be older than this call
	for range maxClusterViewAttempts {
		fl.Poll(ctx, RefreshTimeout, true)
		v = fl.LastView()
		if _, _, silent := view.Roles(v); len(silent) == 0 {
			break
		}
	}
	return v
}
