package watch

import (
	"slices"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/view"
)

// restart is a master that has come back as a master.
type restart struct {
	master        *node
	before, after *collect.Reply // as in evidence.Restart
	successor     *node          // that had taken its place by then, or nil
	received      int64          // as in dataTrail
}

// dataTrail is the last sight of a master's data.
type dataTrail struct {
	reply    *collect.Reply // its own, or a later one of a replica; nil if it isn't a master
	runID    string         // of the last process that had loaded its files
	received int64          // the bytes that its replicas had got by then

	checkedRestarts []evidence.CheckedRestart
}

// takeReply notes a node's new reply, which may show a restart.
func (ws *wipes) takeReply(n *node) {
	if n.isLoading() {
		return
	}
	before, isMaster := n.data.reply, n.self.Role == view.Master
	if n.data.runID != n.self.RunID {
		n.data.runID = n.self.RunID
		if isMaster && hasStartedSince(n.reply, before) {
			ws.pending = append(ws.pending, restart{n, before, n.reply, n.successor, n.data.received})
			seen := evidence.Restart{Before: before.Info, After: n.reply.Info}
			n.data.checkedRestarts = append(n.data.checkedRestarts, seen.Checked())
		} else {
			n.data.checkedRestarts = nil
		}
	}
	n.data.reply = nil
	if isMaster {
		n.data.reply, n.data.received = n.reply, n.receivedByReplicas()
	} else if n.followed != nil && n.self.LinkStatus == "down" {
		ws.takeOrphanReply(n)
	}
}

// takeOrphanReply uses a replica without a link, which may have writes that no reply of its master has shown.
func (ws *wipes) takeOrphanReply(n *node) {
	master := n.followed
	isOnlySight := master.reply == nil && master.isMute() && n.wasLinked()
	if isOnlySight && master.data.reply == nil || isAhead(n.reply, master.data.reply) {
		master.data.reply = n.reply
	}
	for i, r := range ws.pending {
		if r.master == master && isAhead(n.reply, r.before) {
			later := *n.reply
			later.At = r.before.At // its data is that old
			ws.pending[i].before = &later
		}
	}
}

// isAhead reports whether a reply has many more keys than another, from later in the same replication history. The
// other may be nil. For a few keys, a master's own reply is the better one, since only that has their average TTL.
func isAhead(r, other *collect.Reply) bool {
	if other == nil || r.Info["master_replid"] != other.Info["master_replid"] {
		return false
	}
	offsetIn := func(r *collect.Reply) int64 { return view.Number(r.Info, "master_repl_offset", 0) }
	return offsetIn(r) > offsetIn(other) && 4*keysIn(r) > 5*keysIn(other)
}

func (n *node) receivedByReplicas() (bytes int64) {
	for _, o := range n.peers {
		if o.followed == n && o.reply != nil {
			bytes += view.Number(o.reply.Info, "total_net_repl_input_bytes", 0)
		}
	}
	return bytes
}

// hasMissedKeys reports whether a master that had nothing to lose at its last reply passed on many writes afterwards.
func (r restart) hasMissedKeys() bool {
	const chatter = 4 << 10 // pings, and the sentinels' messages
	sentSince := view.Number(r.master.reply.Info, "total_net_repl_output_bytes", 0)
	hadNothingToLose := keysIn(r.before) == 0 || r.before.Info["rdb_changes_since_last_save"] == "0"
	return hadNothingToLose && r.master.receivedByReplicas()-r.received-sentSince > chatter
}

// hasStartedSince is false for nil, and for an address that has only moved to another running server.
func hasStartedSince(after, before *collect.Reply) bool {
	const rounding = 2 * time.Second
	uptime := time.Duration(view.Number(after.Info, "uptime_in_seconds", 0)) * time.Second
	return before != nil && uptime <= after.At.Sub(before.At)+rounding
}

func (r restart) check() (evidence.Finding, bool) {
	seen := evidence.Restart{Before: r.before.Info, After: r.after.Info, Gap: r.after.At.Sub(r.before.At),
		Log: r.master.log}
	return seen.Check(r.master.addr)
}

// hasSuccessor reports whether another master has the data from before the restart. A replica that has copied the
// restarted master has lost that data's replication ID.
func (r restart) hasSuccessor(nodes []*node) bool {
	if r.successor != nil && r.successor.latestMaster() != r.master {
		return true
	}
	return slices.ContainsFunc(nodes, func(n *node) bool {
		isOtherMaster := n != r.master && n.sameAs == nil && n.answersAsMaster()
		if !isOtherMaster || n.reply.Info["master_replid2"] != r.before.Info["master_replid"] {
			return false
		}
		hasLeftEarlier := n.promotion == nil || n.promotion.at.Before(r.before.At)
		return !hasLeftEarlier || r.master.latestMaster() == n
	})
}

// hasRejoined reports whether the master has got its keys back as a replica, and no replica had copied it.
func (r restart) hasRejoined() bool {
	n := r.master
	isUncopied := n.self.RunID == r.after.Info["run_id"] && n.reply.Info["sync_full"] == "0"
	return n.isLinked() && isUncopied && !isFall(r.before, n.reply)
}

// isFall reports whether a server has loaded far fewer keys than an earlier reply shows.
func isFall(before, after *collect.Reply) bool {
	_, isWipe := evidence.Restart{Before: before.Info, After: after.Info}.Check("")
	return isWipe
}

func keysIn(r *collect.Reply) int64 {
	var v view.NodeView
	v.ReadInfo(r.Info, nil)
	return v.Keys
}
