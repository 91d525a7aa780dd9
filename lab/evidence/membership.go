package evidence

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/internal/lists"
	"redislab/lab/view"
)

// listedNodes returns the nodes that have replied, that replies list, or that collect has tried.
func (st *state) listedNodes() map[*Node]bool {
	listed := map[*Node]bool{}
	for _, s := range st.sources {
		if s.kind != replySource {
			continue
		}
		listed[s.node] = true
		for _, in := range s.instances {
			listed[st.byKey[in.fields["runid"]]] = true
		}
		for _, addr := range s.others() {
			listed[st.byKey[addr]] = true
		}
		for id := range s.members {
			listed[st.byKey[id]] = true
		}
	}
	for _, q := range st.unanswered {
		addr, _, _ := strings.Cut(q.Text, ": ")
		listed[st.byKey[addr]] = true
	}
	return listed
}

// forgetUnlisted marks the nodes that only logs and files know, where collect has the deployment's own list of its members.
// Sentinels and a cluster remember a dead node until somebody removes it. A master alone doesn't, so there a recent
// log must show that its server has ended.
func (r *reducer) forgetUnlisted() {
	collected, ok := r.lastReplyTime(true)
	listed := r.listedNodes()
	for _, n := range r.Nodes {
		isKept := len(n.groups) == 0 || slices.ContainsFunc(n.groups, func(name string) bool { return !r.isDropped(name) })
		if r.isSecondStart(n) {
			r.forget(n, false)
		} else if !isKept && !listed[n] && !n.mayRunAsMaster() {
			r.forget(n, ok)
		}
	}
	if !ok {
		return
	}
	hasList, names := false, map[string]bool{}
	for _, s := range r.sources {
		hasList = hasList || s.isCollected && len(s.members) > 0
		for _, in := range s.instances {
			hasList, names[in.master] = hasList || s.isCollected && !in.hasFlag("master"), true
		}
	}
	for _, n := range r.Nodes {
		log := cmp.Or(n.lastLog(), new(source))
		isKnown := len(n.Addrs)+len(n.IDs) > 0
		isOfOthers := len(n.groups)+len(n.watches) > 0 && !slices.ContainsFunc(n.groups, func(name string) bool { return names[name] }) &&
			!slices.ContainsFunc(n.sortedWatches(), func(w *watch) bool { return names[w.name] })
		age := collected.Add(r.zoneMin).Sub(log.last)
		// Without sentinels or a cluster, only a master lists a replica, and only while it is linked.
		isPlainServer := !hasList && !r.isCluster && !n.isSentinel && log.node != nil
		isRecent := !r.isCluster && !isOfOthers && age <= day
		mayRun := n.mayRunAsMaster() || isPlainServer && n.now().ended == "" && !n.isTrying()
		switch {
		case listed[n], log.last.After(collected.Add(r.zoneMax)):
		case isRecent && mayRun && (isKnown || r.ranBesideAll(n)):
			r.edit(n).isStray = true
			r.forget(n, false)
		case !isKnown && (log.node == nil || len(r.unanswered) > 0): // it may be a member's
		case log.node != nil && age > day && !log.isUntimed:
			r.forget(n, isKnown)
		case (hasList || isPlainServer) && !isOfOthers && (!n.isTrying() || age > burstTime):
			r.forget(n, isKnown)
		}
	}
}

// ranBesideAll reports whether a log without an address can't be that of a server that has replied: each of those
// wrote a log of its own at the same time.
func (st *state) ranBesideAll(n *Node) bool {
	return !slices.ContainsFunc(st.Nodes, func(o *Node) bool {
		return hasAsked(o) && !o.isSentinel && !slices.ContainsFunc(o.sources, n.lastLog().overlaps)
	})
}

// isDropped reports whether the sentinels have stopped monitoring a master, and go on with others. Those that have replied know best.
func (st *state) isDropped(name string) bool {
	sentinels := st.sentinels
	if replied := lists.Filter(sentinels, (*Node).hasListedMasters); len(replied) > 0 {
		sentinels = replied
	}
	watches := func(n *Node) bool { return n.watches[name] != nil }
	hasMovedOn := func(n *Node) bool {
		_, hasWatched := st.opinions[watchKey{n, name}]
		return hasWatched && len(n.watches) > 0
	}
	return !slices.ContainsFunc(sentinels, watches) && slices.ContainsFunc(sentinels, hasMovedOn)
}

// hasListedMasters reports whether collect has the whole list of what a sentinel monitors.
func (n *Node) hasListedMasters() bool {
	return slices.ContainsFunc(n.sources, func(s *source) bool { return s.isCollected && s.info["sentinel_masters"] != "" })
}

// isSecondStart reports whether a node is only a process that somebody started while its server ran: it never got ready, and another
// process wrote to the same log after it, or before it and has replied.
func (st *state) isSecondStart(n *Node) bool {
	s, log := n.now(), n.lastLog()
	if s.run == nil || s.run.ready != nil || s.ended == "" || len(n.Addrs) > 0 || s.reply != nil {
		return false
	}
	return slices.ContainsFunc(st.sources, func(o *source) bool {
		return o.sharesLogWith(log) && (o.last.After(log.last) || o.first.Before(log.first) && o.node.now().reply != nil)
	})
}

// isTrying reports whether a node's log ends while it tries to reach a master. No member lists a node that has never got through.
func (n *Node) isTrying() bool {
	s := n.now()
	if s.run == nil || s.ended == view.StateStopped {
		return false
	}
	isSuspecting := slices.ContainsFunc(n.sortedWatches(), func(w *watch) bool { return w.sdown != nil })
	return isSuspecting || len(s.failures()) > 0 && !s.run.hasSynced || s.ended == view.StateKilled && s.run.ready == nil
}

// mayRunAsMaster reports whether a server's log ends with it running as a master, after anybody last reported it down.
func (n *Node) mayRunAsMaster() bool {
	s, log := n.now(), n.lastLog()
	return !n.isSentinel && log != nil && log.role == 'M' && s.ended == "" && (s.downAt.IsZero() || log.last.After(s.downAt))
}

// forget takes a node out of the last state. Unless it is retired, it may still run, or its log may be a member's that has no address.
func (r *reducer) forget(n *Node, isRetired bool) {
	s := r.edit(n)
	s.isForgotten, n.IsRetired = true, isRetired
	if !s.isStray {
		s.leave("")
	}
	if isRetired {
		s.down, n.Slots, n.Watches = "", nil, nil
	}
}

// relateNodes gives each server its replicas and its sentinels.
func (r *reducer) relateNodes() {
	for _, n := range r.members() {
		if master := n.now().master; master != nil {
			master.replicas = append(master.replicas, n)
		}
		for _, w := range n.sortedWatches() {
			servers := []*Node{w.master}
			for addr := range w.replicas {
				servers = append(servers, r.byKey[addr])
			}
			for _, server := range servers {
				if server != nil {
					server.sentinels = append(server.sentinels, w)
				}
			}
		}
	}
}

// managedServices are recognized by a part of a node's address, of its os field, or of its line in CLUSTER NODES.
var managedServices = [][2]string{
	{".memorydb.", "Amazon MemoryDB"}, {"Amazon MemoryDB", "Amazon MemoryDB"},
	{".cache.amazonaws.com", "Amazon ElastiCache"}, {"Amazon ElastiCache", "Amazon ElastiCache"}, {"@1122 ", "Amazon ElastiCache"},
	{".redis.cache.windows.net", "Azure Cache for Redis"}, {".redis.azure.net", "Azure Managed Redis"}, {".redisenterprise.cache.azure.net", "Azure Cache for Redis"},
	{".redislabs.com", "Redis Cloud"}, {".redis-cloud.com", "Redis Cloud"}, {".aivencloud.com", "Aiven"}, {".upstash.io", "Upstash"},
	{".redis.rds.aliyuncs.com", "Alibaba Cloud Tair"}, {".db.ondigitalocean.com", "DigitalOcean"}, {".memorystore.", "Google Memorystore"},
}

func (r *reducer) findManagedService() {
	for _, s := range r.sources {
		for _, service := range managedServices {
			for _, q := range []Quote{s.infoQuotes["os"], s.infoQuotes["master_host"], s.idQuote, {Text: s.addr}} {
				if strings.Contains(q.Text, service[0]) {
					r.service, r.managed = service[1], q
					return
				}
			}
		}
	}
}
