package savedtest

import (
	"slices"

	"redislab/lab"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// writeReachability makes the test wait until the nodes that went away in a step are gone, and those that came back answer.
func (w *writer) writeReachability(s step) {
	for _, n := range s.after.Nodes {
		switch was, is := isReachable(s.before.View, n.ID), isReachable(s.after.View, n.ID); {
		case was && n.Ended() && !n.PoweredOff:
			w.waitUntil(w.say("%s doesn't answer", "%s 没有响应", n.ID), "rdb(%q).Ping(ctx).Err() != nil", n.ID)
		case was && !is:
			w.awaitSilence(n.ID)
		case is && !was && n.Answers():
			w.waitUntil(w.say("%s answers", "%s 有响应", n.ID), "rdb(%q).Info(ctx).Err() == nil", n.ID)
		}
	}
}

// awaitSilence doesn't wait for go-redis's timeout, in which a failover could begin that the user didn't see.
func (w *writer) awaitSilence(id string) {
	w.waitUntil(w.say("%s doesn't answer", "%s 没有响应", id), "isSilent(ctx, rdb(%q))", id)
}

// writeChanges makes the test wait for the roles, links and slots that have changed in a step. It leaves out states that pass by themselves.
func (w *writer) writeChanges(s step) {
	for _, id := range s.promotions() {
		if !w.promoted[id] {
			w.awaitPromotion(id, s.after.View)
		}
	}
	clear(w.promoted)
	for _, n := range s.after.Nodes {
		if isReachable(s.after.View, n.ID) && n.Answers() {
			w.writeLink(s, n)
			w.writeSlots(s, n)
		}
	}
	w.writeBlockedFailovers(s)
	if hasFailover(s.after.View) && w.serves(s.after.View) && (!w.serves(s.before.View) || len(s.promotions()) > 0) {
		w.code("l.WaitRecovered(t)")
	}
}

func (w *writer) serves(v view.View) bool {
	_, missing := v.Serving(w.topology.Groups())
	return len(missing) == 0
}

func hasFailover(v view.View) bool { return v.IsCluster() || len(v.Watched()) > 0 }

func isReachable(v view.View, id string) bool {
	n := v.Node(id)
	return !n.Ended() && n.State != view.StatePaused && !isCut(v, lab.ClientEnd, id, view.ClientLink)
}

func isCut(v view.View, a, b string, class view.Class) bool {
	return slices.ContainsFunc(v.Faults, func(f view.Fault) bool {
		return f.Kind == rule.Cut && (f.Touches(a, b, class) || f.Touches(b, a, class))
	})
}

func (w *writer) writeLink(s step, n view.NodeView) {
	was := s.before.Node(n.ID)
	wasLinked := was.LinkStatus == "up" && was.MasterID == n.MasterID && !was.Ended()
	isCutOff := isCut(s.after.View, n.ID, n.MasterID, view.ReplicationLink)
	switch {
	case n.Role != view.Replica || n.MasterID == "":
	case n.LinkStatus == "up" && !wasLinked && !isCutOff && s.after.Node(n.MasterID).Answers():
		w.waitUntil(w.say("%s replicates %s", "%s 复制 %s", n.ID, n.MasterID), "follows(ctx, rdb(%q), l.MustNode(%q))", n.ID, n.MasterID)
		if key := w.doomedKeys[n.ID]; key != "" {
			delete(w.doomedKeys, n.ID)
			w.waitUntil(w.say("the cut-off master's write is gone", "被隔离主节点上的写入已丢失"), "rdb(%q).Get(ctx, %q).Err() == redis.Nil", n.MasterID, key)
		}
	case n.LinkStatus == "down" && wasLinked && (isCutOff || s.after.Node(n.MasterID).State != view.StateUp && !hasFailover(s.after.View)):
		w.waitUntil(w.say("%s has lost its master", "%s 与主节点断开", n.ID), `has(rdb(%q).Info(ctx), "master_link_status:down")`, n.ID)
	}
}

// writeSlots waits until a cluster's master serves again, and until it serves a slot that was moved to it.
func (w *writer) writeSlots(s step, n view.NodeView) {
	was := s.before.Node(n.ID)
	if n.Cluster == nil || was.Cluster == nil || !n.Cluster.OK || n.Role != view.Master || was.Role != view.Master {
		return
	}
	if (!was.Cluster.OK || was.Ended()) && !w.serves(s.after.View) {
		w.waitUntil(w.say("%s serves again", "%s 恢复服务", n.ID), `has(rdb(%q).ClusterInfo(ctx), "cluster_state:ok")`, n.ID)
	}
	if !w.canAssertSlots() || was.Cluster.Me() == nil || n.Cluster.Me() == nil {
		return
	}
	for _, r := range n.Cluster.Me().Slots {
		for _, slot := range []int{r.First, r.Last} {
			if !view.HasSlot(was.Cluster.Me().Slots, slot) {
				w.waitUntil(w.say("%s serves slot %d", "%s 负责槽 %d", n.ID, slot), "rdb(%q).Exists(ctx, lab.KeyIn(%d)).Err() == nil", n.ID, slot)
				return
			}
		}
	}
}
