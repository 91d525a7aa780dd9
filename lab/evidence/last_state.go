package evidence

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/view"
)

// readFilesAndReplies makes the last state. A configuration file only fills gaps, and a node's own reply overrules all else.
func (r *reducer) readFilesAndReplies() {
	for _, n := range r.Nodes {
		r.readOwnFiles(n)
	}
	for _, s := range r.sources {
		readReportedSettings(s, r.byKey)
	}
	for _, n := range r.Nodes {
		r.readWatches(n)
	}
	if len(r.snapshots) > 0 {
		r.readSnapshot(r.snapshots[0])
	}
	for _, s := range r.sources {
		for _, replica := range s.infoList("slave") {
			if n := r.byKey[joinAddr(replica["ip"], replica["port"])]; n != s.node {
				r.edit(n).follow(s.node)
			}
		}
		for _, in := range s.instances {
			r.setDown(cmp.Or(r.byKey[in.fields["runid"]], r.byKey[in.addr()]), in.hasFlag("s_down"), in.quote)
		}
	}
	for _, q := range r.unanswered {
		addr, reason, _ := strings.Cut(q.Text, ": ")
		if n := r.byKey[addr]; n != nil && silencePattern.MatchString(reason) && !r.isReached(n) {
			r.setDown(n, true, q)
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

// isReached reports whether replies show another node connected to one that collect didn't reach, and none that has lost it.
func (st *state) isReached(n *Node) (isReached bool) {
	for _, s := range st.sources {
		var links []bool
		for _, in := range s.instances {
			if st.byKey[in.addr()] == n {
				links = append(links, !in.hasFlag("s_down") && !in.hasFlag("disconnected"))
			}
		}
		for i := 0; s.cluster != nil && s.kind == replySource && i < len(s.cluster.Members); i++ {
			if m := s.cluster.Members[i]; st.byKey[m.ID] == n {
				links = append(links, !isDown(m) && !strings.Contains(s.members[m.ID].Text, " disconnected"))
			}
		}
		if st.byKey[joinAddr(s.info["master_host"], s.info["master_port"])] == n {
			links = append(links, s.info["master_link_status"] == linkUp)
		}
		if slices.Contains(links, false) {
			return false
		}
		isReached = isReached || len(links) > 0
	}
	return isReached
}

// silencePattern matches collect's reasons for a node that didn't answer at all.
var silencePattern = regexp.MustCompile(`(?i)connection refused|timeout|timed out|no route|unreachable`)

func (r *reducer) setDown(n *Node, isDown bool, q Quote) {
	if s := r.edit(n); isDown {
		s.down, s.downBy, s.isDownInReplies = cmp.Or(s.down, "down"), q, true
	} else {
		s.down = ""
	}
}

func (r *reducer) readOwnFiles(n *Node) {
	state := r.edit(n)
	for _, s := range n.sources {
		n.Files, n.Version, n.Settings = appendNew(n.Files, s.file), cmp.Or(s.version, n.Version), append(n.Settings, s.settings...)
		if s.kind == logSource && s.last.After(state.downAt) && !s.isUntimed {
			state.down = ""
		}
	}
	if s := n.lastLog(); s != nil && (state.hasNoRole() || state.run != nil && s.last.After(state.run.last.At) && !state.isFormer) {
		if s.role == 'M' && (state.run == nil || state.run.lastRole != view.Replica || state.role == view.Replica) {
			state.leave(view.Master)
		} else if s.role == 'S' && state.role != view.Replica {
			state.follow(nil)
		}
	}
	if d, ok := n.setting("replicaof", "slaveof"); ok && state.master == nil && (state.hasNoRole() || state.role == view.Replica) {
		state.follow(r.byKey[joinAddr(d.Args[0], d.Args[1])])
	}
}

func (n *Node) lastLog() (last *source) {
	for _, s := range n.sources {
		if s.kind == logSource && (last == nil || !s.last.Before(last.last)) {
			last = s
		}
	}
	return last
}

// setting returns the node's last directive with one of the names.
func (n *Node) setting(names ...string) (Setting, bool) {
	for _, d := range slices.Backward(n.Settings) {
		if slices.Contains(names, d.Name) {
			return d, true
		}
	}
	return Setting{Args: []string{""}}, false
}

// readWatches completes what a sentinel believes, and gives nodes without a role the one that it sees.
func (r *reducer) readWatches(n *Node) {
	for _, s := range n.sources {
		n.readWatchSettings(s)
		r.readWatchReplies(n, s)
	}
	if n.hasListedMasters() {
		maps.DeleteFunc(n.watches, func(_ string, w *watch) bool { return !w.isFrom(replySource) }) // it no longer monitors that master
	}
	for _, w := range n.sortedWatches() {
		r.judgeSuspicion(w, false)
		r.downAfters[w.name] = max(r.downAfters[w.name], w.downAfter)
		isReply := w.addrSource != nil && w.addrSource.kind == replySource
		if isReply {
			w.opinion = opinion{}
		}
		if r.show(w); w.master == nil {
			continue
		}
		n.Watches = append(n.Watches, Watch{w.name, r.byKey[w.addr].Name, max(0, w.quorum), w.name})
		if isReply {
			r.setDown(w.master, w.downQuote.Line > 0, w.downQuote)
		} else if newest := r.masters[w.name]; newest != nil && newest != w.master {
			continue
		}
		if s := r.edit(w.master); s.hasNoRole() || isReply && len(w.master.sources) == 0 {
			s.leave(view.Master)
		}
		for addr, p := range w.replicas {
			s := r.edit(r.byKey[addr])
			if (!p.SDown || isReply && !s.isFormer) && (s.hasNoRole() || s.role == view.Replica && s.master == nil) {
				s.follow(w.master)
			} else if p.SDown && isReply && s.role == view.Master && w.downQuote.Line == 0 { // its own log ends before it was replaced
				s.leave("")
				s.isFormer = true
			}
		}
	}
}

func (r *reducer) readSnapshot(s *source) {
	for _, m := range s.cluster.Members {
		n := r.byKey[m.ID]
		if n == nil || s.kind == configSource && n.part == partOld && len(m.Slots) > 0 {
			continue
		}
		if n.Slots = m.Slots; m.Role == view.Replica {
			r.edit(n).follow(r.byKey[m.MasterID])
		} else if !r.edit(n).isFormer || !isDown(m) {
			r.edit(n).leave(m.Role)
		}
		if isDown(m) || s.kind == replySource {
			r.setDown(n, isDown(m), s.members[m.ID])
		}
	}
}

func (r *reducer) readOwnReplies(n *Node) {
	state := r.edit(n)
	for _, s := range n.sources {
		if s.kind != replySource {
			continue
		}
		if len(s.info) > 0 {
			state.reply = s.after(state.reply)
		}
		if state.ended != "" && r.precedes(s, state.run.end) || r.precedes(s, state.lost) || r.precedes(s, state.pending) {
			continue // its log knows better
		}
		state.down, state.ended, state.pending = "", "", nil
		if cluster := s.info["cluster_state"]; cluster != "" {
			state.outage = map[string]Quote{"fail": s.infoQuotes["cluster_state"]}[cluster]
		}
		switch view.RoleOf(s.info["role"]) {
		case view.Master:
			state.leave(view.Master)
		case view.Replica:
			state.follow(r.byKey[joinAddr(s.info["master_host"], s.info["master_port"])])
			if state.status = s.info["master_link_status"]; state.status == linkUp {
				state.link = link{status: linkUp}
			}
			state.syncing = map[string]Quote{"1": s.infoQuotes["master_sync_in_progress"]}[s.info["master_sync_in_progress"]]
		}
	}
	if n.isSentinel {
		state.role = view.SentinelRole
	} else if state.down != "" && state.role == view.Master && n.part == partOld {
		state.leave("") // it will learn its role when it returns
		state.isFormer = true
	}
}

// after returns a reply with the fields of an earlier one that it lacks, since people paste INFO by sections.
func (s *source) after(earlier *source) *source {
	if earlier == nil {
		return s
	}
	both := *s
	both.info, both.infoQuotes = maps.Clone(earlier.info), maps.Clone(earlier.infoQuotes)
	maps.Copy(both.info, s.info)
	maps.Copy(both.infoQuotes, s.infoQuotes)
	return &both
}

// keys returns how many keys the node has by its reply, or -1 if that is unknown.
func (n *Node) keys() (count int64) {
	s := n.now().reply
	if s == nil || n.isSentinel || s.info["loading"] == "1" {
		return -1
	}
	isKnown := s.isCollected
	for name := range s.info {
		if db, ok := strings.CutPrefix(name, "db"); ok && number([]byte(db)) >= 0 {
			count, isKnown = count+s.part(name, "keys"), true
		}
	}
	if !isKnown {
		return -1
	}
	return count
}

// part returns a number in a field of INFO such as "db0:keys=1,expires=0", or 0.
func (s *source) part(field, name string) int64 {
	_, value, _ := strings.Cut(","+s.info[field], ","+name+"=")
	value, _, _ = strings.Cut(value, ",")
	n, _ := strconv.ParseInt(value, 10, 64) // 0 if it is missing
	return n
}

// readReportedSettings adds the settings that replies to SENTINEL and INFO show.
func readReportedSettings(s *source, byKey map[string]*Node) {
	add := func(n *Node, q Quote, name string, args ...string) {
		if n == nil || lastOf(args) == "" || slices.ContainsFunc(n.Settings, func(d Setting) bool { return d.Name == name && slices.Equal(d.Args, args) }) {
			return
		}
		n.Settings = append(n.Settings, Setting{name, args, q})
	}
	add(s.node, s.infoQuotes["slave_priority"], "replica-priority", s.info["slave_priority"])
	for _, in := range s.instances {
		if in.hasFlag("master") {
			for _, name := range []string{"down-after-milliseconds", "failover-timeout", "parallel-syncs"} {
				add(s.node, in.quote, "sentinel "+name, in.master, in.fields[name])
			}
		} else if in.hasFlag("slave") {
			add(byKey[in.addr()], in.quote, "replica-priority", cmp.Or(in.fields["slave-priority"], in.fields["replica-priority"]))
		}
	}
}

// describeNodes fills in the nodes' exported fields, and the view for pictures.
func (r *reducer) describeNodes() {
	for _, n := range r.Nodes {
		s := r.edit(n)
		if s.master == n { // a rule reports it
			s.master, n.followsItself = nil, true
		}
		n.Host, _ = splitAddr(lastOf(n.Addrs))
		n.Role, n.Master, n.IsDown = s.role, nameOrNone(s.master), s.down != ""
		v := view.NodeView{ID: n.Name, Addr: lastOf(n.Addrs), State: view.StatePlanned, Role: n.Role, MasterID: n.Master, Lag: -1, ClusterMode: r.isCluster}
		if v.Addr == v.ID {
			v.Addr = ""
		}
		if n.IsDown {
			v.State, v.Silent = view.StateUp, true
		}
		if n.isSentinel {
			v.Sentinel = &view.SentinelView{MyID: lastOf(n.IDs)}
			for i := 0; i < len(n.Watches) && !n.IsDown; i++ {
				v.Sentinel.Masters = append(v.Sentinel.Masters, view.WatchView{Name: n.Watches[i].Name, NodeID: n.Watches[i].Master})
			}
		} else if r.isCluster {
			v.Cluster = &view.ClusterView{MyID: lastOf(n.IDs), Members: []view.Member{{NodeID: n.Name, Me: true, Role: n.Role, Health: view.HealthOK, Slots: n.Slots}}}
		}
		r.View.Nodes = append(r.View.Nodes, v)
	}
}
