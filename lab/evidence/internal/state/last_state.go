package state

import (
	"cmp"
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/view"
)

// readFilesAndReplies makes the last state. A configuration file only fills gaps, and a node's own reply overrules all
// else.
func (r *reducer) readFilesAndReplies() {
	for _, n := range r.Nodes {
		r.readOwnFiles(n)
	}
	for _, s := range r.Sources {
		readReportedSettings(s, r.ByKey)
	}
	for _, n := range r.Nodes {
		r.readWatches(n)
	}
	if len(r.Snapshots) > 0 {
		r.readSnapshot(r.Snapshots[0])
	}
	for _, s := range r.Sources {
		for _, replica := range s.InfoList("slave") {
			if n := r.ByKey[address.Join(replica["ip"], replica["port"])]; n != s.Node {
				r.edit(n).follow(s.Node)
			}
		}
		for _, in := range s.Instances {
			r.setDown(cmp.Or(r.ByKey[in.Fields["runid"]], r.ByKey[in.Addr()]), in.HasFlag("s_down"), in.Quote)
		}
	}
	for _, u := range r.Unanswered {
		n := r.ByKey[u.Addr]
		switch {
		case u.ShowsLife(): // that outranks the opinion of its peers
			r.setDown(n, false, u.Quote)
		case u.IsSilent() && !r.IsReached(n):
			r.setDown(n, true, u.Quote)
		}
	}
	for _, n := range r.Nodes {
		r.readOwnReplies(n)
	}
	r.readObservedRoles()
	r.forgetUnlisted()
	r.relateNodes()
	r.describeNodes()
}

// IsReached reports whether replies show another node connected to one that collect didn't reach, and none that has
// lost it.
func (st *State) IsReached(n *Node) (isReached bool) {
	if n == nil {
		return false
	}
	for _, s := range st.Sources {
		var links []bool
		for _, in := range s.Instances {
			if st.ByKey[in.Addr()] == n {
				links = append(links, !in.HasFlag("s_down") && !in.HasFlag("disconnected"))
			}
		}
		for i := 0; s.Cluster != nil && s.Kind == ReplySource && i < len(s.Cluster.Members); i++ {
			if m := s.Cluster.Members[i]; st.ByKey[m.ID] == n {
				links = append(links, !IsDown(m) && m.Linked)
			}
		}
		if st.ByKey[address.Join(s.Info["master_host"], s.Info["master_port"])] == n {
			links = append(links, s.Info["master_link_status"] == LinkUp)
		}
		for _, replica := range s.InfoList("slave") {
			hasJustReported := replica["state"] == "online" && (replica["lag"] == "0" || replica["lag"] == "1")
			if hasJustReported && st.ByKey[address.Join(replica["ip"], replica["port"])] == n {
				links = append(links, true)
			}
		}
		if slices.Contains(links, false) {
			return false
		}
		isReached = isReached || len(links) > 0
	}
	return isReached
}

func (r *reducer) setDown(n *Node, isDown bool, q Quote) {
	if s := r.edit(n); isDown {
		s.Down, s.DownBy, s.IsDownInReplies = cmp.Or(s.Down, "down"), q, true
	} else {
		s.Down = ""
	}
}

func (r *reducer) readOwnFiles(n *Node) {
	state := r.edit(n)
	for _, s := range n.Sources {
		n.Files, n.Version, n.Settings = AppendNew(n.Files, s.File), cmp.Or(s.Version, n.Version),
			append(n.Settings, s.Settings...)
		if s.Kind == LogSource && s.Last.After(state.downAt) && !s.IsUntimed {
			state.Down = ""
		}
	}
	if s := n.LastLog(); s != nil &&
		(state.hasNoRole() || state.Run != nil && s.Last.After(state.Run.Last.At) && !state.IsFormer) {
		if s.Role == 'M' && (state.Run == nil || state.Run.LastRole != view.Replica || state.Role == view.Replica) {
			state.leave(view.Master)
		} else if s.Role == 'S' && state.Role != view.Replica {
			state.follow(nil)
		}
	}
	if d, ok := n.Setting("replicaof", "slaveof"); ok && state.Master == nil &&
		(state.hasNoRole() || state.Role == view.Replica) {
		state.follow(r.ByKey[address.Join(d.Args[0], d.Args[1])])
	}
}

// readWatches completes what a sentinel believes, and gives nodes without a role the one that it sees.
func (r *reducer) readWatches(n *Node) {
	for _, s := range n.Sources {
		n.readWatchSettings(s)
		r.readWatchReplies(n, s)
	}
	if n.hasListedMasters() {
		// it no longer monitors that master
		maps.DeleteFunc(n.Watches, func(_ string, w *Watch) bool { return !w.IsFrom(ReplySource) })
	}
	for _, w := range n.SortedWatches() {
		r.judgeSuspicion(w, false)
		r.downAfters[w.Name] = max(r.downAfters[w.Name], w.downAfter)
		isReply := w.AddrSource != nil && w.AddrSource.Kind == ReplySource
		if isReply {
			w.Opinion = Opinion{}
		}
		if r.show(w); w.Master == nil {
			continue
		}
		n.Monitored = append(n.Monitored, Monitored{w.Name, r.ByKey[w.Addr], max(0, w.Quorum)})
		if isReply {
			r.setDown(w.Master, w.DownQuote.Line > 0, w.DownQuote)
		} else if newest := r.masters[w.Name]; newest != nil && newest != w.Master {
			continue
		}
		if s := r.edit(w.Master); s.hasNoRole() || isReply && len(w.Master.Sources) == 0 {
			s.leave(view.Master)
		}
		for addr, p := range w.Replicas {
			s := r.edit(r.ByKey[addr])
			if (!p.SDown || isReply && !s.IsFormer) && (s.hasNoRole() || s.Role == view.Replica && s.Master == nil) {
				s.follow(w.Master)
			} else if p.SDown && isReply && s.Role == view.Master && w.DownQuote.Line == 0 {
				// its own log ends before it was replaced
				s.leave("")
				s.IsFormer = true
			}
		}
	}
}

func (r *reducer) readSnapshot(s *Source) {
	for _, m := range s.Cluster.Members {
		n := r.ByKey[m.ID]
		if n == nil || s.Kind == ConfigSource && n.Part == OldMaster && len(m.Slots) > 0 {
			continue
		}
		if n.Slots = m.Slots; m.Role == view.Replica {
			r.edit(n).follow(r.ByKey[m.MasterID])
		} else if !r.edit(n).IsFormer || !IsDown(m) {
			r.edit(n).leave(m.Role)
		}
		if IsDown(m) || s.Kind == ReplySource {
			r.setDown(n, IsDown(m), s.Members[m.ID])
		}
	}
}

func (r *reducer) readOwnReplies(n *Node) {
	state := r.edit(n)
	for _, s := range n.Sources {
		if s.Kind != ReplySource {
			continue
		}
		if len(s.Info) > 0 {
			state.Reply = s.after(state.Reply)
		}
		if state.Ended != "" && r.Precedes(s, state.Run.End) || r.Precedes(s, state.Lost) || r.Precedes(s, state.Pending) {
			continue // its log knows better
		}
		state.Down, state.Ended, state.Pending = "", "", nil
		if cluster := s.Info["cluster_state"]; cluster != "" {
			state.Outage = map[string]Quote{"fail": s.InfoQuotes["cluster_state"]}[cluster]
		}
		switch view.RoleOf(s.Info["role"]) {
		case view.Master:
			state.leave(view.Master)
		case view.Replica:
			state.follow(r.ByKey[address.Join(s.Info["master_host"], s.Info["master_port"])])
			if state.Status = s.Info["master_link_status"]; state.Status == LinkUp {
				state.Link = Link{Status: LinkUp}
			}
			state.Syncing = Quote{}
			if s.Info["master_sync_in_progress"] == "1" && !r.hasFailedSince(s, state.Errors[0]) {
				state.Syncing = s.InfoQuotes["master_sync_in_progress"]
			}
		}
	}
	if n.IsSentinel {
		state.Role = view.SentinelRole
	} else if state.Down != "" && state.Role == view.Master && n.Part == OldMaster {
		state.leave("") // it will learn its role when it returns
		state.IsFormer = true
	}
}

// after returns a reply with the fields of an earlier one that it lacks, since people paste INFO by sections.
func (s *Source) after(earlier *Source) *Source {
	if earlier == nil {
		return s
	}
	both := *s
	both.Info, both.InfoQuotes = maps.Clone(earlier.Info), maps.Clone(earlier.InfoQuotes)
	maps.Copy(both.Info, s.Info)
	maps.Copy(both.InfoQuotes, s.InfoQuotes)
	return &both
}

// readReportedSettings adds the settings that replies to SENTINEL and INFO show.
func readReportedSettings(s *Source, byKey map[string]*Node) {
	add := func(n *Node, q Quote, name string, args ...string) {
		if n == nil || lists.Last(args) == "" ||
			slices.ContainsFunc(n.Settings, func(d Setting) bool { return d.Name == name && slices.Equal(d.Args, args) }) {
			return
		}
		n.Settings = append(n.Settings, Setting{Name: name, Args: args, Quote: q})
	}
	add(s.Node, s.InfoQuotes["slave_priority"], "replica-priority", s.Info["slave_priority"])
	for _, in := range s.Instances {
		if in.HasFlag("master") {
			for _, name := range []string{"down-after-milliseconds", "failover-timeout", "parallel-syncs"} {
				add(s.Node, in.Quote, "sentinel "+name, in.Master, in.Fields[name])
			}
		} else if in.HasFlag("slave") {
			add(byKey[in.Addr()], in.Quote, "replica-priority",
				cmp.Or(in.Fields["slave-priority"], in.Fields["replica-priority"]))
		}
	}
}

// describeNodes sums up each node's last state.
func (r *reducer) describeNodes() {
	for _, n := range r.Nodes {
		s := r.edit(n)
		if s.Master == n { // a rule reports it
			s.Master, n.FollowsItself = nil, true
		}
		n.Host, _ = address.Split(lists.Last(n.Addrs))
		n.Role, n.IsDown = s.Role, s.Down != ""
	}
}

// readObservedRoles gives the nodes their last known roles, once none is left to tell them.
func (r *reducer) readObservedRoles() {
	for _, o := range r.Observations {
		s := r.edit(r.ByKey[o.Addr])
		if !r.IsCollected() && s.hasNoRole() && o.Role != view.SentinelRole {
			s.leave(o.Role)
		}
	}
}
