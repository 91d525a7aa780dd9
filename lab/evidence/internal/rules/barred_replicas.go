package rules

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// barredReplicaRules are for files that forbid every promotion. They are questions, since nothing shows that the input
// has every replica's file. If a sentinel or nodes.conf lists the replicas, noReplica and unprotectedMasters decide.
var barredReplicaRules = []rule{{
	kind: kinds.NoReplica, standing: question, tense: Latent, unless: found(kinds.NoReplica),
	test: inWatch(func(st *state.State, w *state.Watch) (match, bool) {
		quotes := zeroPriorities(st, w)
		return saying(w.Name).about(w.Master).quoting(quotes...), len(quotes) > 0
	}),
	words: say.Text{
		En: "Every replica of %s in the input has priority 0. Unless there is another replica, failover is impossible.",
		Zh: "输入里 %s 的从节点优先级都是 0。除非还有别的从节点，否则哨兵无法进行故障转移。",
	},
	advice: advice{lesson: "sentinel/choice", text: say.Text{
		En: "Give at least one replica a `replica-priority` above 0, or add the other replicas' files to the input.",
		Zh: "请把至少一个从节点的 `replica-priority` 设为大于 0，或把其他从节点的配置加入输入。",
	}},
}, {
	kind: kinds.UnprotectedMaster, standing: question, tense: Latent, unless: found(kinds.UnprotectedMaster),
	test: inState(barredCluster),
	words: say.Text{
		En: "Every cluster node's file in the input has `cluster-replica-no-failover yes`, " +
			"so none of these nodes would replace a failed master.",
		Zh: "输入里每个集群节点的配置都有 `cluster-replica-no-failover yes`，因此这些节点都不会接替故障的主节点。",
	},
	advice: advice{lesson: "clusterwork/coverage", text: say.Text{
		En: "Check in `CLUSTER NODES` that every master has a replica without the flag `nofailover`.",
		Zh: "请在 `CLUSTER NODES` 里确认每个主节点都有不带 `nofailover` 标志的从节点。",
	}},
}}

// zeroPriorities returns the lines that give each replica of a master priority 0. It returns none if the input shows a
// replica that may be promoted, or a sentinel has replied.
func zeroPriorities(st *state.State, w *state.Watch) (quotes []state.Quote) {
	hasReplied := func(o *state.Watch) bool { return o.IsFrom(state.ReplySource) }
	if w.Master == nil || slices.ContainsFunc(w.Master.Sentinels, hasReplied) {
		return nil
	}
	withoutFile := 0
	for _, n := range likelyReplicas(st, w.Master) {
		d, _ := n.Setting("replica-priority", "slave-priority")
		switch {
		case len(n.Sources) == 0:
			withoutFile++
			continue
		case d.Args[0] != "0":
			return nil
		case len(n.Addrs) == 0: // it may be the file of a replica that only others mention
			withoutFile--
		}
		quotes = append(quotes, d.Quote)
	}
	if withoutFile > 0 {
		return nil
	}
	return quotes
}

// likelyReplicas includes the replicas that may know the only monitored master by another name.
func likelyReplicas(st *state.State, master *state.Node) []*state.Node {
	if len(st.Watches()) > 1 {
		return st.ReplicasOf(master)
	}
	return lists.Filter(st.Members(), func(n *state.Node) bool {
		own := n.Now().Master
		followsUnknown := own != nil && len(own.Sources) == 0 && own.Role != view.Replica
		return own == master || followsUnknown
	})
}

// noFailoverLine returns the line that keeps a cluster node from replacing its master. n may be nil.
func noFailoverLine(n *state.Node) (state.Quote, bool) {
	d, _ := cmp.Or(n, new(state.Node)).Setting("cluster-replica-no-failover", "cluster-slave-no-failover")
	return d.Quote, d.Args[0] == "yes"
}

// barredCluster needs as many files as the cluster has members. If nothing lists them, a cluster has at least three.
func barredCluster(st *state.State) []match {
	minFiles := 3
	for _, s := range st.Snapshots {
		if s.Kind == state.ReplySource {
			return nil
		}
		minFiles = max(minFiles, len(s.Members))
	}
	var quotes []state.Quote
	for _, n := range st.Members() {
		mode, _ := n.Setting("cluster-enabled")
		q, isBarred := noFailoverLine(n)
		if mode.Args[0] != "yes" {
			continue
		}
		if !isBarred {
			return nil
		}
		quotes = append(quotes, q)
	}
	if len(quotes) < minFiles {
		return nil
	}
	return matchIfAny(match{}, quotes)
}
