package state

import (
	"slices"
	"time"

	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// judgeLostShard reports whether logs show that all replicas of a failed master have failed too. No log lists a
// master's replicas, but the master logs each one that connects. So this needs the master's log from its start to its
// failure, and the log of each replica.
func (st *State) judgeLostShard(lanes view.Failover, fail *Entry, until time.Time) (Blocker, bool) {
	master := st.ByName[lanes.Master]
	_, hasCandidate := lanes.First(view.StageTry)
	if _, hasVote := lanes.First(view.StageVote); master == nil || hasCandidate || hasVote {
		return Blocker{}, false
	}
	start, requests := master.syncRequests(fail.At)
	if len(requests) == 0 {
		return Blocker{}, false
	}
	failed := map[*Node]*Entry{}
	for _, e := range st.between(start.At, until) {
		switch n := st.ByKey[e.Fields["node"]]; {
		case e.Kind == event.ClusterVote && e.At.After(fail.At): // it may be for a replica of this master
			return Blocker{}, false
		case e.Kind == event.ClusterBack:
			delete(failed, n)
		case e.Kind == event.ClusterFail && failed[n] == nil && e.At.Sub(fail.At) < detectionTime:
			failed[n] = e
		}
	}
	v := Blocker{Rule: kinds.NoReplica, Evidence: []Quote{fail.Quote}}
	var names []string
	for _, n := range st.Nodes {
		if failed[n] != nil && n.wasReplica(master, start.At) {
			names, v.Evidence = append(names, n.String()), append(v.Evidence, failed[n].Quote)
		}
	}
	v.Evidence = append(v.Evidence, requests...)
	v.Text = say.Textf("Every replica that has connected to it since it started is marked as failed too: %s.",
		"它启动以来连接过它的从节点也都被标记为 fail：%s。", sentence.List(names))
	return v, len(names) >= len(requests)
}

// syncRequests returns the node's last start before a time, and a line for each replica that has connected since. It
// returns no lines unless one log goes from that start to about that time.
func (n *Node) syncRequests(at time.Time) (start *Entry, requests []Quote) {
	for _, s := range n.Sources {
		if s.Kind != LogSource || s.First.After(at) || at.Sub(s.Last) > detectionTime {
			continue
		}
		start, requests = nil, nil
		for _, e := range s.Entries {
			switch {
			case e.At.After(at):
			case e.Kind == kinds.Start:
				start, requests = e, nil
			case e.Kind == kinds.SyncRequest && start != nil &&
				!slices.ContainsFunc(requests, func(q Quote) bool { return q.Wording() == e.Quote.Wording() }):
				requests = append(requests, e.Quote)
			}
		}
	}
	return start, requests
}

// wasReplica reports whether a node's logs end with it following a master that it has reached since a time.
func (n *Node) wasReplica(master *Node, since time.Time) bool {
	if len(n.Runs) == 0 {
		return false
	}
	s := n.States.At(n.Runs[len(n.Runs)-1].Index)
	return s.Master == master && s.reached.After(since)
}
