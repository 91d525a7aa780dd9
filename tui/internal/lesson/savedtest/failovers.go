package savedtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/why"
)

// promotions returns the replicas that became masters in the step.
func (s step) promotions() []string { return promotions(s.before.View, s.after.View) }

func promotions(before, after view.View) (ids []string) {
	for _, n := range after.Nodes {
		if was := before.Node(n.ID); was.Role == view.Replica && !was.Ended() && n.Role == view.Master && n.Answers() {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// promotionsAfter returns the promotions of a step, and those of the next step that had already begun.
func (w *writer) promotionsAfter(i int) []string {
	if i+1 == len(w.steps) {
		return w.steps[i].promotions()
	}
	return append(w.steps[i].promotions(), w.steps[i+1].begunPromotions()...)
}

// begunPromotions returns the step's promotions that were under way before its command.
func (s step) begunPromotions() []string {
	return slices.DeleteFunc(s.promotions(), func(id string) bool {
		return !slices.ContainsFunc(s.before.Suspects(), func(old view.Suspect) bool {
			return old.Node == s.before.Node(id).MasterID && old.Replacing() && blockedWitness(s.before.View, old) == ""
		})
	})
}

// finishElections waits for the elections that the next command came too late to stop. In the test it would come early enough.
func (w *writer) finishElections(next step) {
	for _, id := range next.begunPromotions() {
		w.awaitPromotion(id, next.before.View)
		w.promoted[id] = true
	}
}

func (w *writer) awaitPromotion(id string, v view.View) {
	if isReachable(v, id) {
		w.waitUntil(w.say("%s is master", "%s 成为主节点", id), `has(rdb(%q).Info(ctx), "role:master")`, id)
	}
}

// firstPriority is the replica-priority of the first winner. It leaves room on both sides, below Redis's default of 100.
const firstPriority = 50

// pinWinner makes a replica win the next election, since the rest of the test names it. It leaves the user's own priorities alone.
func (w *writer) pinWinner(id string, v view.View) {
	rivals := slices.DeleteFunc(slices.Clone(v.Nodes), func(n view.NodeView) bool {
		return n.ID == id || n.Role != view.Replica || n.MasterID != v.Node(id).MasterID || !isReachable(v, n.ID)
	})
	note := w.say("so that %s wins, as you saw", "让 %s 当选，与你看到的一致", id)
	setsPriority := func(s step) bool { return strings.Contains(strings.ToLower(s.Line+w.topology.Text), "-priority") }
	isAhead := func(n view.NodeView) bool { return w.priorities[n.ID] > 0 && w.priorities[n.ID] < w.priorities[id] }
	switch {
	case v.IsCluster():
		for _, n := range append(rivals, v.Node(id)) {
			if barred := n.ID != id; barred != w.barred[n.ID] && isReachable(v, n.ID) && !n.Silent {
				w.barred[n.ID] = barred
				value := map[bool]string{true: "yes", false: "no"}[barred]
				w.code(`must(t, rdb(%q).ConfigSet(ctx, "cluster-replica-no-failover", %q).Err()) // %s`, n.ID, value, note)
			}
		}
	case hasFailover(v) && !slices.ContainsFunc(w.steps, setsPriority):
		isInitial := slices.ContainsFunc(w.topology.Nodes, func(s backend.NodeSpec) bool { return s.ID == id })
		if w.priorities[id] == 0 && isInitial {
			w.priorities[id], w.preferred = firstPriority+len(w.preferred), append(w.preferred, id)
		}
		if (!isInitial || slices.ContainsFunc(rivals, isAhead)) && isReachable(v, id) {
			w.priorities[id] = max(1, slices.Min(slices.AppendSeq([]int{firstPriority}, maps.Values(w.priorities)))-1)
			w.code(`must(t, rdb(%q).ConfigSet(ctx, "replica-priority", "%d").Err()) // %s`, id, w.priorities[id], note)
			w.awaitPriority(id, v)
		}
	}
}

// awaitPriority waits until the sentinels have read a replica's new priority, which they do every ten seconds.
func (w *writer) awaitPriority(id string, v view.View) {
	for _, n := range v.Nodes {
		if n.Sentinel != nil && len(n.Sentinel.Masters) == 1 && isReachable(v, n.ID) && !isCut(v, n.ID, id, view.SentinelLink) {
			w.waitUntil(w.say("%s knows the priority", "%s 已得知优先级", n.ID),
				`strings.Contains(fmt.Sprint(rdb(%q).Do(ctx, "SENTINEL", "REPLICAS", %q).Val()), "priority:%d ")`,
				n.ID, n.Sentinel.Masters[0].Name, w.priorities[id])
		}
	}
}

// blockedWitness returns a node that misses a master which can't be replaced, however long one waits. It returns "" if there is hope.
func blockedWitness(v view.View, s view.Suspect) (witness string) {
	isLasting := func(r view.Reason) bool {
		return r.Rule == why.RuleNoQuorum || r.Rule == why.RuleNoMajority || r.Rule == why.RuleNoReplica
	}
	inCluster := v.WhyNoElection(s.Node)
	for _, n := range v.Nodes {
		reasons, misses := inCluster[n.ID], n.Cluster != nil && !n.Cluster.OK
		if watch := n.Sentinel.Master(s.Name); watch != nil {
			reasons, misses = watch.Why, watch.SDown && watch.NodeID == s.Node
		}
		switch {
		case !n.Answers() || len(reasons) == 0 || n.ID == s.Node:
		case !slices.ContainsFunc(reasons, isLasting):
			return ""
		case misses && isReachable(v, n.ID):
			witness = cmp.Or(witness, n.ID)
		}
	}
	return witness
}

// writeBlockedFailovers asserts that nobody replaces a lost master, if a rule prevents it and not just bad luck.
func (w *writer) writeBlockedFailovers(s step) {
	for _, old := range s.after.Suspects() {
		witness := blockedWitness(s.after.View, old)
		if witness == "" || old.Condition == view.ConditionRunning || blockedWitness(s.before.View, old) != "" {
			continue
		}
		condition := fmt.Sprintf(`has(rdb(%q).ClusterInfo(ctx), "cluster_state:fail")`, witness)
		if old.Name != "" {
			condition = fmt.Sprintf(`has(rdb(%q).Info(ctx, "sentinel"), "down,address=")`, witness)
		}
		w.waitUntil(w.say("%s reports the outage", "%s 报告故障", witness), "%s", condition)
		w.code("staysTrue(t, %q, func() bool { return %s })", w.say("nobody replaces %s", "没有节点接替 %s", old.Node), condition)
	}
}

// writeDoomedKeys writes a key to each master that step i cuts off from its successor, if the user then saw writes get lost.
// writeLink asserts the loss when the master returns as a replica.
func (w *writer) writeDoomedKeys(i int) {
	s := w.steps[i]
	if !w.serves(s.before.View) || w.isChancy || writesIn(w.steps[len(w.steps)-1].after.View).Wrong <= writesIn(s.before.View).Wrong {
		return
	}
	for _, id := range s.promotions() {
		old, key := s.before.Node(id).MasterID, "split-brain"
		if !isReachable(s.after.View, old) || len(s.before.Faults) > 0 || !isCut(s.after.View, old, id, view.ReplicationLink) {
			continue
		}
		if slots := s.before.SlotsOf(old); len(slots) > 0 {
			key += ":" + view.KeyIn(slots[0].First) // a hash tag
		}
		w.doomedKeys[old] = key
		w.code(`must(t, rdb(%q).Set(ctx, %q, 1, 0).Err()) // %s`, old, key, w.say("the cut-off master still says OK", "被隔离的主节点仍回复 OK"))
	}
}
