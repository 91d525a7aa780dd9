package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// reporter describes the nodes and their slots, for clients and for nodes.conf. It decides nothing.
type reporter struct {
	*core
	slots *slotTable
}

func (rep *reporter) cmdNodes(a *replyBuilder, _ []string) {
	var b []byte
	for _, n := range rep.nodes {
		b = append(rep.appendNodeLine(b, n, a.clientConnInfo), '\n')
	}
	a.Verbatim("txt", string(b))
}

// appendNodeLine appends a node's line of CLUSTER NODES, without the newline.
func (rep *reporter) appendNodeLine(b []byte, n *node, r clientConnInfo) []byte {
	s := rep.nodeState(n)
	s.IP, s.Port = n.ipFor(r), rep.portFor(n, r)
	return s.appendStatus(s.appendAddress(b))
}

func (rep *reporter) cmdReplicas(a *replyBuilder, args []string) {
	n := rep.lookupNode(a, args[0])
	if n == nil {
		return
	}
	if n.isReplica() {
		a.err("The specified node is not a master")
		return
	}
	a.Array(len(n.replicas))
	for _, r := range rep.listReplicas(n) {
		a.Bulk(rep.appendNodeLine(nil, r, a.clientConnInfo))
	}
}

// listReplicas returns a master's replicas in the order for replies. Redis promises none, so they are sorted by default too.
func (rep *reporter) listReplicas(master *node) []*node {
	if !rep.version.Offers(sortedReplicasSince) {
		return master.replicas
	}
	return slices.SortedFunc(slices.Values(master.replicas), func(a, b *node) int { return strings.Compare(a.id, b.id) })
}

func (m *Machine) cmdInfo(a *replyBuilder, _ []string) { a.Verbatim("txt", m.Info()) }

// Info returns the text of CLUSTER INFO.
func (m *Machine) Info() string {
	var b strings.Builder
	line := func(name string, value any) { fmt.Fprintf(&b, "%s:%v\r\n", name, value) }
	var assigned, ok, pfail, fail int
	for _, n := range m.nodes {
		switch {
		case n.hasFlag(bus.Failed):
			fail += n.slotCount
		case n.hasFlag(bus.PFail):
			pfail += n.slotCount
		default:
			ok += n.slotCount
		}
		assigned += n.slotCount
	}
	epoch := cmp.Or(m.me.master, m.me).configEpoch
	line("cluster_state", &m.health)
	line("cluster_slots_assigned", assigned)
	line("cluster_slots_ok", ok)
	line("cluster_slots_pfail", pfail)
	line("cluster_slots_fail", fail)
	if m.version.Behaves(valkey9RepliesSince) {
		m.report.writeFailingNodes(line)
	}
	line("cluster_known_nodes", len(m.nodes))
	line("cluster_size", m.health.mastersWithSlots)
	line("cluster_current_epoch", m.currentEpoch)
	line("cluster_my_epoch", epoch)
	writeMessageCounts(line, "sent", m.links.stats.sent[:])
	writeMessageCounts(line, "received", m.links.stats.received[:])
	if m.version.Behaves(valkey9RepliesSince) {
		m.links.stats.writeBytes(line)
	}
	line("total_cluster_links_buffer_limit_exceeded", m.links.stats.linksOverLimit)
	if m.version.Behaves(version.Redis88) { // CLUSTER MIGRATION is refused, so nothing has run
		for name := range strings.FieldsSeq("active_tasks active_trim_running active_trim_current_job_keys active_trim_current_job_trimmed " +
			"stats_active_trim_started stats_active_trim_completed stats_active_trim_cancelled") {
			line("cluster_slot_migration_"+name, 0)
		}
	}
	return b.String()
}

func (rep *reporter) writeFailingNodes(line func(string, any)) {
	count := func(flag bus.Flags, votersOnly bool) (count int) {
		for _, n := range rep.nodes {
			if n.hasFlag(flag) && (!votersOnly || n.canVote()) {
				count++
			}
		}
		return count
	}
	line("cluster_nodes_pfail", count(bus.PFail, false))
	line("cluster_nodes_fail", count(bus.Failed, false))
	line("cluster_voting_nodes_pfail", count(bus.PFail, true))
	line("cluster_voting_nodes_fail", count(bus.Failed, true))
}

func writeMessageCounts(line func(string, any), direction string, counts []int64) {
	total := int64(0)
	for kind, n := range counts {
		if n > 0 {
			line("cluster_stats_messages_"+bus.Type(kind).String()+"_"+direction, n)
			total += n
		}
	}
	line("cluster_stats_messages_"+direction, total)
}

// cmdSlots lists each range of slots with its master and those replicas that have data.
func (rep *reporter) cmdSlots(a *replyBuilder, _ []string) {
	count, mark := 0, a.Defer()
	for first := 0; first < slot.Count; {
		owner, last := rep.slots.owners.of(first), first
		for last+1 < slot.Count && rep.slots.owners.of(last+1) == owner {
			last++
		}
		if owner != nil {
			rep.writeSlotRange(a, first, last, owner)
			count++
		}
		first = last + 1
	}
	a.PutArray(mark, count)
}

func (rep *reporter) writeSlotRange(a *replyBuilder, first, last int, owner *node) {
	nodes := []*node{owner}
	for _, r := range rep.listReplicas(owner) {
		if !r.hasFlag(bus.Failed) && rep.offsetOf(r) != 0 {
			nodes = append(nodes, r)
		}
	}
	a.Array(2 + len(nodes))
	a.Int(int64(first))
	a.Int(int64(last))
	for _, n := range nodes {
		rep.writeAddress(a, n)
	}
}

// offsetOf returns how far a node is in the replication stream, as it last said.
func (rep *reporter) offsetOf(n *node) uint64 {
	if n == rep.me {
		return rep.data.Offset()
	}
	return n.replOffset
}

func (rep *reporter) writeAddress(a *replyBuilder, n *node) {
	a.Array(4)
	if rep.options.PreferredEndpoint == "unknown-endpoint" {
		a.Null()
	} else {
		a.BulkString(rep.endpoint(n, a.clientConnInfo))
	}
	a.Int(int64(rep.portFor(n, a.clientConnInfo)))
	a.BulkString(n.id)
	var more []string // other known addresses, besides the preferred endpoint
	if rep.options.PreferredEndpoint == "hostname" || rep.options.PreferredEndpoint == "unknown-endpoint" {
		more = append(more, "ip", n.ipFor(a.clientConnInfo))
	}
	if rep.options.PreferredEndpoint != "hostname" && n.hostname != "" {
		more = append(more, "hostname", n.hostname)
	}
	if n.zone != "" {
		more = append(more, "availability-zone", n.zone)
	}
	a.Map(len(more) / 2)
	for _, word := range more {
		a.BulkString(word)
	}
}

// cmdShards lists the shards with their slots and nodes.
func (rep *reporter) cmdShards(a *replyBuilder, _ []string) {
	list := rep.listShards()
	a.Buf = slices.Grow(a.Buf, shardNodeSize*len(rep.nodes))
	a.Array(len(list))
	for _, e := range list {
		ranges := e.owner.slots.Ranges()
		a.Map(byVersion(rep.version, valkey9RepliesSince, 3, 2))
		a.BulkString("slots")
		a.Array(2 * len(ranges))
		for _, r := range ranges {
			a.Int(int64(r.First))
			a.Int(int64(r.Last))
		}
		a.BulkString("nodes")
		a.Array(len(e.nodes))
		for _, n := range e.nodes {
			rep.writeShardNode(a, n)
		}
		if rep.version.Behaves(valkey9RepliesSince) {
			a.StringField("id", e.owner.shardID)
		}
	}
}

// shardNodeSize is about how many bytes a node takes in the reply of CLUSTER SHARDS.
const shardNodeSize = 256

func (rep *reporter) writeShardNode(a *replyBuilder, n *node) {
	role, health, offset := "master", "online", rep.offsetOf(n)
	if n.isReplica() {
		role = "replica"
		if offset == 0 {
			health = "loading"
		}
	}
	if n.hasFlag(bus.Failed) {
		health = "fail"
	}
	fields := append(make([]any, 0, 20), "id", n.id)
	port, secure := n.port, byVersion(rep.version, bothPortsSince, n.otherPort, 0)
	if rep.options.TLS {
		port, secure = n.otherPort, n.port
	}
	if port != 0 {
		fields = append(fields, "port", cmp.Or(n.clientPort, port))
	}
	if secure != 0 {
		fields = append(fields, auxTLSPort, cmp.Or(n.clientTLSPort, secure))
	}
	fields = append(fields, "ip", n.ipFor(a.clientConnInfo), "endpoint", rep.endpoint(n, a.clientConnInfo))
	if n.hostname != "" {
		fields = append(fields, "hostname", n.hostname)
	}
	fields = append(fields, "role", role, "replication-offset", int(offset), "health", health)
	if n.zone != "" {
		fields = append(fields, "availability-zone", n.zone)
	}
	a.writeMap(fields)
}

// writeMap writes a map. list alternates names and values.
func (a *replyBuilder) writeMap(list []any) {
	a.Map(len(list) / 2)
	for _, f := range list {
		switch f := f.(type) {
		case string:
			a.BulkString(f)
		case int:
			a.Int(int64(f))
		}
	}
}

// cmdLinks lists the connections of the bus.
func (t *linkTable) cmdLinks(a *replyBuilder, _ []string) {
	count, mark := 0, a.Defer()
	for _, n := range t.nodes {
		for _, l := range []*link{n.link, n.inboundLink} {
			if l == nil {
				continue
			}
			count++
			direction, events, queued := "to", "r", int(t.data.Queued(l.conn))
			if l.inbound {
				direction = "from"
			}
			if !l.up {
				events = ""
			}
			if queued > 0 || !l.up {
				events += "w"
			}
			a.writeMap([]any{"direction", direction, "node", n.id, "create-time", int(l.createdAt), "events", events,
				"send-buffer-allocated", queued, "send-buffer-used", queued})
		}
	}
	a.PutArray(mark, count)
}
