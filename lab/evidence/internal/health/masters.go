package health

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
)

// checkMasters looks at the nodes that should take writes.
func (e *examination) checkMasters() {
	masters := e.Masters()
	for _, n := range masters {
		e.checkMaster(n)
	}
	if len(masters) == 0 && len(e.Unanswered) > 0 {
		e.add(Unconfirmed, say.Textf("No server answers as a master.", "没有服务器以主节点身份响应。"), e.Unanswered[0].Quote)
	}
}

func (e *examination) checkMaster(n *state.Node) {
	now, reply := n.Now(), n.Reply()
	missed := lists.First(e.Unanswered, func(u state.Unanswered) bool { return e.ByKey[u.Addr] == n })
	switch {
	case now.IsGone() && e.hasSuccessor(n):
	case now.IsGone() && missed.IsSilent():
		e.add(FailingWrites, say.Textf("The master %s doesn't answer.", "主节点 %s 没有响应。", n), missed.Quote, n)
	case now.IsGone():
		e.add(Unconfirmed, say.Textf("The master %s was last reported down.", "主节点 %s 最后被报告为下线。", n), now.DownBy, n)
	case reply.Source == nil && missed.Addr != "":
		e.add(Unconfirmed, say.Textf("The master %s hasn't shown its state.", "主节点 %s 没有给出它的状态。", n), missed.Quote, n)
	case reply.Source != nil:
		if q := refusal(reply); q.Line > 0 {
			e.add(FailingWrites, say.Textf("The master %s takes no writes.", "主节点 %s 不接受写入。", n), q, n)
		}
		e.checkRivals(reply)
	}
}

// hasSuccessor reports whether somebody has promoted a replica of a master that neither sentinels nor a cluster name.
func (e *examination) hasSuccessor(old *state.Node) bool {
	if e.IsCluster || len(old.Sentinels) > 0 {
		return false
	}
	return e.Observed(old).IsReplaced || slices.ContainsFunc(e.Replies(), func(s state.Reply) bool {
		return s.Node.Role == view.Master && slices.ContainsFunc(old.Replicas, func(replica *state.Node) bool {
			return continues(s, replica.Reply())
		})
	})
}

// continues reports whether a master was promoted from the replication history of another server.
func continues(master, other state.Reply) bool {
	former := master.Info["master_replid2"]
	return other.Source != nil && address.IsID(former) && former == other.Info["master_replid"]
}

// refusal returns the line by which a master shows that it takes no writes, or the zero value.
func refusal(s state.Reply) state.Quote {
	field := ""
	switch {
	case s.Info["loading"] == "1":
		field = "loading"
	case s.IsStoppedBySave():
		field = "rdb_last_bgsave_status"
	case s.Info["aof_last_write_status"] == "err":
		field = "aof_last_write_status"
	case s.RefusesForMemory():
		field = "maxmemory"
	case s.LacksGoodReplicas():
		field = "min_slaves_good_slaves"
	case s.IsPaused():
		field = "paused_actions master_failover_state cmdstat_client|pause"
	case refusesAllWrites(s):
		field = "total_error_replies role"
	}
	return cmp.Or(s.Quotes(field)...)
}

// refusesAllWrites reports whether writes came between two samples, and the server refused each. Redirects and
// malformed commands don't count.
func refusesAllWrites(s state.Reply) bool {
	stored, _ := s.Growth((*state.Source).AllWrites)
	refused, _ := s.Growth((*state.Source).RefusedWrites)
	for _, code := range []string{"MOVED", "ASK", "TRYAGAIN", "CROSSSLOT", "ERR"} {
		excused, _ := s.Growth(func(s *state.Source) int64 { return s.ErrorCount(code) })
		refused -= excused
	}
	return refused > 0 && stored == 0
}

// checkRivals looks for the server from which a master was promoted.
func (e *examination) checkRivals(master state.Reply) {
	for _, old := range e.Replies() {
		areFresh := master.IsCollected && old.IsCollected
		if areFresh && !e.IsCluster && old.Node != master.Node && old.Node.Role == view.Master && continues(master, old) {
			e.addSplitBrain(master.Node, old)
		}
	}
}

func (e *examination) addSplitBrain(master *state.Node, rival state.Reply) {
	text := say.Textf("Not only %s is a master, but %s too.", "不只 %s 是主节点，%s 也是。", master, rival.Node)
	e.add(SplitBrain, text, rival.InfoQuotes["role"], master, rival.Node)
}

// checkLinks looks at the replicas that run.
func (e *examination) checkLinks() {
	for _, n := range e.Members() {
		now := n.Now()
		if now.Role != view.Replica || now.Status != state.LinkDown || now.IsGone() {
			continue
		}
		switch {
		case now.Syncing.Line > 0:
			text := say.Textf("The replica %s hasn't finished its full resync.", "从节点 %s 还没有完成全量复制。", n)
			e.add(Unconfirmed, text, now.Syncing, n, now.Master)
		case now.Reply != nil:
			text := say.Textf("The replica %s has no link to its master.", "从节点 %s 与主节点没有连接。", n)
			e.add(BrokenLink, text, now.Reply.InfoQuotes["master_link_status"], n, now.Master)
		}
	}
}
