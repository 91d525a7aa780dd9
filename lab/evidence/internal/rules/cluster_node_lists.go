package rules

import (
	"cmp"
	"path/filepath"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// inSnapshot is a test of the cluster's latest list of nodes.
type inSnapshot func(*state.State, *state.Source) []match

func (f inSnapshot) matches(st *state.State, _ *rule) []match {
	if len(st.Snapshots) == 0 {
		return nil
	}
	return f(st, st.Snapshots[0])
}

// inWholeCluster is like inSnapshot for a complete list. A managed service replaces masters without votes, and hides
// its hosts.
func inWholeCluster(f inSnapshot) inSnapshot {
	return func(st *state.State, s *state.Source) []match {
		if !s.IsWholeCluster() || st.Service.Name != "" {
			return nil
		}
		return f(st, s)
	}
}

// linesOf returns the lines of some members in a list of nodes.
func linesOf(s *state.Source, selects func(view.Member) bool) (lines []state.Quote) {
	for _, m := range s.Cluster.Members {
		if selects(m) {
			lines = append(lines, s.Members[m.ID])
		}
	}
	return lines
}

func titlesOf(st *state.State, s *state.Source, selects func(view.Member) bool) say.Text {
	var titles []string
	for _, m := range s.Cluster.Members {
		if selects(m) {
			titles = append(titles, st.TitleOf(m.ID))
		}
	}
	return sentence.List(titles)
}

func hasSlots(m view.Member) bool { return m.Role == view.Master && len(m.Slots) > 0 }

func hostOf(m view.Member) string {
	host, _ := address.Split(m.Addr)
	return host
}

// hasJustHad reports whether a member had a part in a failover, and the list may be from just after it. A failover that
// worked is no fault, although the old master is still down and the new one has no replica yet. Replies from collect
// show how it is now.
func hasJustHad(st *state.State, p state.Part, s *state.Source, m view.Member) bool {
	return !s.IsCollected && cmp.Or(st.ByKey[m.ID], new(state.Node)).Part == p
}

func openSlots(st *state.State) (all []match) {
	maxRanges := 20
	if st.IsPractice { // a learner's screen has two lines for a finding
		maxRanges = 5
	}
	type move struct{ from, to string }
	var moves []move
	slots, quotes := map[move][]view.Slots{}, map[move][]state.Quote{}
	for _, s := range st.CurrentSnapshots() {
		for _, open := range s.Cluster.Open {
			if me := s.Cluster.Me(); me == nil || me.Role != view.Master { // a replica of Valkey repeats its master's
				continue
			}
			m := move{open.From, open.To}
			if slots[m] == nil {
				moves = append(moves, m)
			}
			switch last := len(slots[m]) - 1; {
			case view.HasSlot(slots[m], open.Slot):
			case last >= 0 && slots[m][last].Last == open.Slot-1:
				slots[m][last].Last++
			case len(slots[m]) <= maxRanges:
				slots[m] = append(slots[m], view.Slots{First: open.Slot, Last: open.Slot})
			}
			quotes[m] = append(quotes[m], s.IDQuote)
		}
	}
	for _, m := range moves {
		listed := say.Textf("%s", "%s", view.FormatSlots(slots[m]))
		if len(slots[m]) > maxRanges {
			listed = say.Textf("%s and more", "%s 等", view.FormatSlots(slots[m][:maxRanges]))
		}
		all = append(all, saying(st.TitleOf(m.from), st.TitleOf(m.to), listed).
			about(st.ByKey[m.from], st.ByKey[m.to]).quoting(quotes[m]...))
	}
	return all
}

// cutOffMembers finds nodes that answered collect while another member considered them down.
func cutOffMembers(st *state.State) []match {
	for _, s := range st.Snapshots {
		isCutOff := func(m view.Member) bool { return state.IsDown(m) && s.IsCollected && st.ByKey[m.ID].Now().Reply != nil }
		if lines := linesOf(s, isCutOff); len(lines) > 0 {
			return matchIfAny(saying(s.Node, titlesOf(st, s, isCutOff)), lines)
		}
	}
	return nil
}

// describeMinority returns a sentence if a node's reply says that it reaches too few masters to serve clients.
func describeMinority(n *state.Node) say.Text {
	s := lists.First(n.Sources, func(s *state.Source) bool { return s.Cluster != nil && s.IsCollected })
	if s == nil {
		return say.Text{}
	}
	masters := lists.Filter(s.Cluster.Members, func(m view.Member) bool { return len(m.Slots) > 0 })
	reached := len(masters) - len(lists.Filter(masters, state.IsDown))
	if len(masters) == 0 || reached > len(masters)/2 {
		return say.Text{}
	}
	return say.Textf("It reaches only %d of the %d masters, and needs a majority.",
		"%[2]d 个主节点中它只能连上 %[1]d 个，不够多数。", reached, len(masters))
}

// repliedSnapshots leaves out files, which may be old.
func repliedSnapshots(st *state.State) []*state.Source {
	return slices.DeleteFunc(slices.Clone(st.Snapshots), func(s *state.Source) bool {
		return s.Kind != state.ReplySource || s.ID == ""
	})
}

func strangers(st *state.State) (all []match) {
	replies := repliedSnapshots(st)
	for _, s := range replies {
		first := replies[0]
		if s.IsCollected && first.IsCollected && first.Members[s.ID].Line == 0 &&
			filepath.Dir(s.File) == filepath.Dir(first.File) {
			m := saying(first.Node, s.Node).about(s.Node)
			lostIDs := linesOf(first, func(m view.Member) bool { return state.HasNoAddress(m) })
			if len(s.Cluster.Members) == 1 && len(lostIDs) == 1 {
				m.lead, m.lacksWords = say.Textf("%s is alone, with a new ID: it has lost its nodes.conf, or was reset. "+
					"The others still list the old ID, as noaddr.",
					"%s 已脱离集群，换了新的 ID：它丢失了 nodes.conf，或被重置过。其他节点仍保留旧 ID，标记为 noaddr。", s.Node), true
				m = m.quoting(lostIDs...)
			}
			all = append(all, m.quoting(first.IDQuote, s.IDQuote))
		}
	}
	for _, s := range st.Replies() { // a soft reset keeps the ID, so the others go on listing that node
		other := lists.First(replies, func(o *state.Source) bool {
			return o.IsCollected && o.ID != s.ID && o.Members[s.ID].Line > 0
		})
		if other != nil && s.IsCollected && s.Info["cluster_known_nodes"] == "1" {
			m := saying(s.Node, other.Node).about(s.Node).quoting(s.InfoQuotes["cluster_known_nodes"], other.Members[s.ID])
			m.isOfCluster = true
			all = append(all, m)
		}
	}
	return all
}

// deadEnds finds the first redirect that no client can follow.
func deadEnds(st *state.State) []match {
	for _, s := range st.CurrentSnapshots() {
		for _, m := range s.Cluster.Members {
			if r := s.RedirectTo(m); hasSlots(m) && !m.Me && r.Fate == state.DeadEnd {
				found := saying(s.Node, r.Addr, st.TitleOf(m.ID)).about(s.Node).quoting(r.Setting, s.Members[m.ID])
				found.isOfCluster = true
				return []match{found}
			}
		}
	}
	return nil
}

// lostAddresses finds the lists that have a master without an address. One that is marked as failed has the findings
// of its failover.
func lostAddresses(st *state.State) (all []match) {
	for _, s := range st.CurrentSnapshots() {
		for _, m := range s.Cluster.Members {
			if hasSlots(m) && state.HasNoAddress(m) && !state.IsDown(m) && len(all) < maxCauses {
				found := saying(s.Node, st.TitleOf(m.ID)).about(s.Node, st.ByKey[m.ID]).quoting(s.Members[m.ID])
				found.isOfCluster = true
				all = append(all, found)
			}
		}
	}
	return all
}

// copiedNodeIDs finds two processes that have given one collect the same ID.
func copiedNodeIDs(st *state.State) (all []match) {
	first := map[string]*state.Source{}
	for _, s := range st.Sources {
		if !s.IsCollected || s.IsSentinel || s.ID == "" {
			continue
		}
		key := filepath.Dir(s.File) + " " + s.ID
		o := cmp.Or(first[key], s)
		first[key] = o
		if o.Info["run_id"] != s.Info["run_id"] {
			m := saying(cmp.Or(o.Addr, o.Dialed), cmp.Or(s.Addr, s.Dialed)).quoting(o.IDQuote, s.IDQuote)
			m.addr, m.problem = s.Addr, kinds.CopiedNodesFile
			all = append(all, m)
		}
	}
	return all
}

func disputedSlot(st *state.State) []match {
	replies := repliedSnapshots(st)
	for _, s := range replies {
		first := replies[0]
		if s.ID == first.ID || first.Members[s.ID].Line == 0 { // an earlier answer, or another cluster
			continue
		}
		for _, m := range s.Cluster.Members {
			for _, r := range m.Slots {
				for _, slot := range []int{r.First, r.Last} {
					if o := first.Cluster.Owner(slot); o != nil && o.ID != m.ID {
						return []match{saying(slot, first.Node, st.TitleOf(o.ID), s.Node, st.TitleOf(m.ID)).
							quoting(first.Members[o.ID], s.Members[m.ID])}
					}
				}
			}
		}
	}
	return nil
}

// openHandshakes looks at the latest list of nodes. In practice it looks at all, since a mistyped CLUSTER MEET shows
// only on the node that got it.
func openHandshakes(st *state.State) []match {
	isMeeting := func(m view.Member) bool { return slices.Contains(m.Flags, "handshake") }
	for i, s := range st.Snapshots {
		if lines := linesOf(s, isMeeting); len(lines) > 0 && (i == 0 || st.IsPractice) {
			return matchIfAny(saying(s.Node, titlesOf(st, s, isMeeting)), lines)
		}
	}
	return nil
}

func failedMembers(st *state.State, s *state.Source) []match {
	hasFailed := func(m view.Member) bool {
		return len(m.Slots) == 0 && (m.Health == view.HealthFail || state.HasNoAddress(m)) &&
			!hasJustHad(st, state.OldMaster, s, m)
	}
	m := saying(s.Node, titlesOf(st, s, hasFailed)).about(s.Node)
	m.isOfCluster = true
	nodeOf := func(m view.Member) *state.Node { return st.ByKey[m.ID] }
	dead := lists.Map(lists.Filter(s.Cluster.Members, hasFailed), nodeOf)
	if len(dead) > 0 && areLeftovers(st, dead...) {
		m.tense = Note
	}
	return matchIfAny(m, linesOf(s, hasFailed))
}

// loopbackMembers finds addresses at which a node doesn't reach its peers, or clients don't reach a node.
func loopbackMembers(_ *state.State, s *state.Source) []match {
	isMet := func(m view.Member) bool { return !slices.Contains(m.Flags, "handshake") }
	local := linesOf(s, func(m view.Member) bool { return isMet(m) && address.IsLoopback(m.Addr) })
	remote := linesOf(s, func(m view.Member) bool { return isMet(m) && !address.IsLoopback(m.Addr) && hostOf(m) != "" })
	if len(local) == 0 || len(remote) == 0 {
		return nil
	}
	return []match{saying(s.Node).quoting(local...).quoting(remote[len(remote)-1])}
}

// unassignedSlots needs a file or the command that printed the lines: otherwise a master's line may just be missing
// from the paste. Of collect's lists it reads all, since a node that has dropped its own slots tells nobody.
func unassignedSlots(st *state.State) []match {
	for i, s := range st.Snapshots {
		var owned []view.Slots
		isWhole := s.ID != "" && (s.Kind == state.ConfigSource || s.IsUnfiltered) &&
			(i == 0 || s.IsCollected && st.Snapshots[0].Members[s.ID].Line > 0)
		for _, m := range s.Cluster.Members {
			owned = append(owned, m.Slots...)
			isWhole = isWhole && (m.MasterID == "" || s.Members[m.MasterID].Line > 0)
		}
		if free := state.SlotsOutside(owned); isWhole && len(free) > 0 && (i == 0 || len(s.Cluster.Members) > 1) {
			m := saying(s.Node, view.FormatSlots(free[:min(len(free), 20)])).about(s.Node).quoting(s.IDQuote)
			m.effect = StopsWrites
			return []match{m}
		}
	}
	return nil
}
