package view

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ParseCluster parses a node's replies to CLUSTER INFO and CLUSTER NODES. It skips lines that it cannot read.
func ParseCluster(clusterInfo, clusterNodes string) *ClusterView {
	info := ParseInfo(clusterInfo)
	v := &ClusterView{OK: info["cluster_state"] == "ok", Epoch: uint64(Number(info, "cluster_current_epoch", 0))}
	for line := range strings.Lines(clusterNodes) {
		if m, ok := v.parseMember(strings.Fields(line)); ok {
			v.Members = append(v.Members, m)
		}
	}
	return v
}

// parseMember reads a line of CLUSTER NODES:
//
//	<id> <ip:port@busport,hostname> <flags> <master> <ping> <pong> <epoch> <link> <slot> … [<slot>->-<to>] [<slot>-<-<from>]
func (v *ClusterView) parseMember(f []string) (Member, bool) {
	if len(f) < 8 {
		return Member{}, false
	}
	addr, _, _ := strings.Cut(f[1], "@")
	m := Member{ID: f[0], Addr: addr, Flags: strings.Split(f[2], ","), Linked: f[7] == "connected", MasterID: strings.TrimPrefix(f[3], "-")}
	_, afterPorts, _ := strings.Cut(f[1], ",")
	m.HostName, _, _ = strings.Cut(afterPorts, ",")
	m.ReadFlags()
	m.Epoch, _ = strconv.ParseUint(f[6], 10, 64) // it is a number
	if ms, err := strconv.ParseInt(f[4], 10, 64); err == nil && ms > 0 {
		m.Pinged = time.UnixMilli(ms)
	}
	for _, word := range f[8:] {
		if open, ok := parseOpenSlot(word, m.ID); ok {
			v.Open = append(v.Open, open)
			continue
		}
		first, last, isRange := strings.Cut(word, "-")
		if !isRange {
			last = first
		}
		from, err := strconv.Atoi(first)
		to, err2 := strconv.Atoi(last)
		if err == nil && err2 == nil && 0 <= from && from <= to && to < SlotCount {
			m.Slots = append(m.Slots, Slots{First: from, Last: to})
		}
	}
	return m, true
}

// parseOpenSlot reads an open slot: "[93->-<id>]" for one that migrates to another node, "[93-<-<id>]" for one that is imported.
func parseOpenSlot(word, me string) (OpenSlot, bool) {
	word, ok := strings.CutPrefix(strings.TrimSuffix(word, "]"), "[")
	if !ok {
		return OpenSlot{}, false
	}
	if slot, to, leaves := strings.Cut(word, "->-"); leaves {
		n, err := strconv.Atoi(slot)
		return OpenSlot{Slot: n, From: me, To: to}, err == nil
	}
	slot, from, _ := strings.Cut(word, "-<-")
	n, err := strconv.Atoi(slot)
	return OpenSlot{Slot: n, From: from, To: me}, err == nil
}

// NameNodes replaces cluster IDs with node IDs, and sorts the members in the given order of node IDs; unknown nodes come last. names maps
// cluster IDs and addresses to node IDs. NameNodes adds the cluster IDs that it learns to names.
func (v *ClusterView) NameNodes(names map[string]string, order []string) {
	for i := range v.Members {
		m := &v.Members[i]
		m.NodeID = cmp.Or(names[m.ID], names[m.Addr])
		if m.NodeID != "" {
			names[m.ID] = m.NodeID
		}
	}
	name := func(id string) string { return cmp.Or(names[id], id) }
	for i := range v.Members {
		m := &v.Members[i]
		m.MasterID = name(m.MasterID)
		for j := range m.Reports {
			m.Reports[j] = name(m.Reports[j])
		}
		for j := range m.Why {
			m.Why[j] = m.Why[j].Rename(name)
		}
	}
	master := func(id string) string {
		if me := v.Me(); me != nil && me.ID == id && me.Role == Replica { // in Valkey, it lists its master's open slots as its own
			return me.MasterID
		}
		return name(id)
	}
	for i := range v.Open {
		v.Open[i].From, v.Open[i].To = master(v.Open[i].From), master(v.Open[i].To)
	}
	ranks := make(map[string]int, len(order))
	for i, id := range slices.Backward(order) {
		ranks[id] = i + 1
	}
	rank := func(m Member) int { return cmp.Or(ranks[m.NodeID], len(order)+1) }
	slices.SortStableFunc(v.Members, func(a, b Member) int { return rank(a) - rank(b) })
}
