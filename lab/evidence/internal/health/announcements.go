package health

import (
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Where the members of a cluster and the sentinels send clients.

// checkSlots follows each member's redirects.
func (e *examination) checkSlots() {
	replied := lists.Filter(e.CurrentSnapshots(), func(s *state.Source) bool { return s.Kind == state.ReplySource })
	own := ownLines{byID: map[string]*view.Member{}, byAddr: map[string]*view.Member{}}
	for _, s := range replied {
		if me := s.Cluster.Me(); me != nil && s.IsCollected {
			own.byID[me.ID], own.byAddr[s.Addr] = me, me
		}
	}
	for _, s := range replied {
		if !e.isSpare(s.Node) {
			e.checkList(s, own)
			e.checkMoves(s)
		}
	}
	for _, s := range e.Replies() {
		if s.Info["cluster_state"] == "fail" && s.Node.Now().Outage.Line > 0 && !e.isSpare(s.Node) {
			text := say.Textf("%s considers the cluster down.", "%s 认为集群不可用。", s.Node)
			e.add(FailingWrites, text, s.InfoQuotes["cluster_state"], s.Node)
		}
	}
}

// ownLines has what the members that collect has asked say about themselves.
type ownLines struct{ byID, byAddr map[string]*view.Member }

// isSpare reports whether a node has yet to join a cluster that has its slots without it.
func (e *examination) isSpare(n *state.Node) bool {
	return n.Reports("cluster_known_nodes", "1") && len(n.Slots) == 0 &&
		slices.ContainsFunc(e.Nodes, func(o *state.Node) bool { return len(o.Slots) > 0 })
}

// checkList looks at one reply to CLUSTER NODES.
func (e *examination) checkList(s *state.Source, own ownLines) {
	var owned []view.Slots
	for _, m := range s.Cluster.Members {
		owned = append(owned, m.Slots...)
		if len(m.Slots) > 0 && !m.Me {
			e.checkRedirect(s, m, own)
		}
	}
	if free := state.SlotsOutside(owned); len(free) > 0 && s.IsCollected {
		text := say.Textf("%s knows no master for slot %d.", "%s 不知道槽 %d 的主节点。", s.Node, free[0].First)
		e.add(FailingWrites, text, s.IDQuote, s.Node)
	}
}

// checkRedirect follows a client that a node sends to another member.
func (e *examination) checkRedirect(s *state.Source, m view.Member, own ownLines) {
	master, q, there := e.ByKey[m.ID], s.Members[m.ID], own.byAddr[m.Addr]
	lacked, redirect := lackedSlot(m, own.byID[m.ID]), s.RedirectTo(m)
	switch {
	case state.HasNoAddress(m):
		text := say.Textf("%s has no address for the master of slot %d.", "%s 没有槽 %d 的主节点的地址。", s.Node, m.Slots[0].First)
		e.add(FailingWrites, text, q, s.Node, master)
	case redirect.Fate == state.DeadEnd:
		text := say.Textf("%s sends clients to %s for slot %d, which doesn't lead to its master.",
			"%[1]s 把槽 %[3]d 的客户端引向 %[2]s，那里到不了这个槽的主节点。", s.Node, redirect.Addr, m.Slots[0].First)
		e.add(FailingWrites, text, redirect.Setting, s.Node)
	case redirect.Fate == state.NeedsBalancer:
		text := say.Textf("%s sends clients to %s, without a host. That works only behind a load balancer.",
			"%s 把客户端引向 %s，其中没有主机。只有在负载均衡器后面才行得通。", s.Node, redirect.Addr)
		e.add(Unconfirmed, text, redirect.Setting)
	case !s.IsCollected:
	case there != nil && there.ID != m.ID:
		text := say.Textf("%s sends clients to %s for slot %d, but another node answers there.",
			"%[1]s 把槽 %[3]d 的客户端引向 %[2]s，但在那里响应的是另一个节点。", s.Node, m.Addr, m.Slots[0].First)
		e.add(FailingWrites, text, q, s.Node, master)
	case lacked >= 0:
		text := say.Textf("%s sends clients to %s for slot %d, but that node doesn't own it.",
			"%[1]s 把槽 %[3]d 的客户端引向 %[2]s，但该节点并不负责这个槽。", s.Node, master, lacked)
		e.add(Unconfirmed, text, q, master) // a second redirect may get them there
	default:
		e.checkAddress(master, redirect.Addr)
	}
}

// checkMoves follows a client that a node sends to another member with ASK.
func (e *examination) checkMoves(s *state.Source) {
	steps, _ := s.Growth(func(s *state.Source) int64 { return s.Calls("calls", "cluster|setslot") })
	if steps > 0 || !s.IsCollected || s.Cluster.Me() == nil { // while a reshard runs, two lists show different moments
		return
	}
	for _, move := range s.Cluster.Open {
		target := e.ByKey[move.To].Reply()
		if move.From != s.Cluster.Me().ID || target.Source == nil || target.Cluster.Me() == nil {
			continue
		}
		if !slices.Contains(target.Cluster.Open, move) && !view.HasSlot(target.Cluster.Me().Slots, move.Slot) {
			text := say.Textf("%s sends new keys of slot %d to %s, which sends them back.",
				"%s 把槽 %d 的新键引向 %s，而后者又把它们引回来。", s.Node, move.Slot, target.Node)
			e.add(FailingWrites, text, s.IDQuote, s.Node, target.Node)
		}
	}
}

// lackedSlot returns a slot that a list gives to a member, and that its own line lacks. It returns -1 if there is none,
// or if own is nil.
func lackedSlot(listed view.Member, own *view.Member) int {
	for i := 0; own != nil && i < len(listed.Slots); i++ {
		for _, slot := range []int{listed.Slots[i].First, listed.Slots[i].Last} {
			if !view.HasSlot(own.Slots, slot) {
				return slot
			}
		}
	}
	return -1
}

// checkAddress looks at an address that clients get for a master which has replied elsewhere.
func (e *examination) checkAddress(master *state.Node, addr string) {
	missed := lists.First(e.Unanswered, func(u state.Unanswered) bool { return u.Addr == addr && u.IsUnreached() })
	if missed.Addr != "" && master.Now().Reply != nil {
		text := say.Textf("Clients are sent to %s, where nothing has answered.", "客户端会被引向 %s，但那里没有响应。", addr)
		e.add(Unconfirmed, text, missed.Quote, master)
	}
}

// checkSentinels compares the masters that sentinels name with each other, and with the servers' own replies.
func (e *examination) checkSentinels() {
	for _, group := range e.Watches() {
		replied := lists.Filter(group, func(w *state.Watch) bool { return w.IsFrom(state.ReplySource) && w.Master != nil })
		for _, w := range replied {
			e.checkWatch(w, replied[0])
		}
	}
}

func (e *examination) checkWatch(w, first *state.Watch) {
	switch {
	case w.IsLeading():
		text := say.Textf("%s is in the middle of a failover.", "%s 正在进行故障转移。", w.Sentinel)
		e.add(Unconfirmed, text, w.AddrQuote, w.Master)
	case w.Master.Role == view.Replica && w.Master.Now().Reply != nil:
		text := say.Textf("%s sends clients to %s, which is a replica.", "%s 把客户端引向 %s，而它是从节点。", w.Sentinel, w.Master)
		e.add(FailingWrites, text, w.AddrQuote, w.Master)
	case w.Master != first.Master && !first.IsLeading():
		text := say.Textf("One sentinel names %s as the master, and another %s.", "一个哨兵认为主节点是 %s，另一个认为是 %s。",
			first.Master, w.Master)
		e.add(SplitBrain, text, w.AddrQuote, first.Master, w.Master)
	case w.IsCollected():
		e.checkAddress(w.Master, w.Addr)
		e.checkListedReplicas(w)
	}
}

func (e *examination) checkListedReplicas(w *state.Watch) {
	for _, addr := range slices.Sorted(maps.Keys(w.Replicas)) {
		n := e.ByKey[addr]
		if n != w.Master && state.HasAsked(n) && n.Role == view.Master && !w.Master.Now().IsGone() {
			e.addSplitBrain(w.Master, n.Reply())
		}
	}
}
