package cluster

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/redis/slot"
)

// Usage is what the commands for a slot have cost since it last changed its owner.
type Usage struct {
	Microseconds      int64
	BytesIn, BytesOut int64
}

// Usage returns the counters of a slot, for the node to add to. It may be called only while Options.SlotStats is set.
func (m *Machine) Usage(slot int) *Usage { return &m.slots.usage[slot] }

// ResetUsage sets the counters of all slots to 0.
func (m *Machine) ResetUsage() { clear(m.slots.usage) }

func (st *slotTable) resetUsageOf(slot int) {
	if st.usage != nil {
		st.usage[slot] = Usage{}
	}
}

// slotMetric is a figure of CLUSTER SLOT-STATS.
type slotMetric struct {
	name    string
	valueOf func(slot int) int64
}

func (st *slotTable) slotMetrics() []slotMetric {
	all := []slotMetric{
		{"key-count", func(s int) int64 { return int64(st.data.KeysInSlot(s)) }},
		{"cpu-usec", func(s int) int64 { return st.usage[s].Microseconds }},
		{"network-bytes-in", func(s int) int64 { return st.usage[s].BytesIn }},
		{"network-bytes-out", func(s int) int64 { return st.usage[s].BytesOut }},
	}
	if !st.options.SlotStats {
		return all[:1]
	}
	return all
}

// cmdSlotStats lists figures for the slots of our shard: SLOTSRANGE first last, or ORDERBY metric [LIMIT count] [ASC|DESC].
func (st *slotTable) cmdSlotStats(a *replyBuilder, args []string) {
	var slots []int
	ok := false
	switch how := strings.ToLower(args[0]); {
	case how == "slotsrange" && len(args) == 3:
		slots, ok = st.slotsInRange(a, args[1], args[2])
	case how == "orderby":
		slots, ok = st.slotsSortedByMetric(a, args[1], args[2:])
	default:
		a.wrongSyntax()
	}
	if !ok {
		return
	}
	metrics := st.slotMetrics()
	a.Array(len(slots))
	for _, s := range slots {
		a.Array(2)
		a.Int(int64(s))
		a.Map(len(metrics))
		for _, figure := range metrics {
			a.BulkString(figure.name)
			a.Int(figure.valueOf(s))
		}
	}
}

func (st *slotTable) ownedSlots(first, last int) (slots []int) {
	for s := first; s <= last; s++ {
		if st.isOurs(s) {
			slots = append(slots, s)
		}
	}
	return slots
}

func (st *slotTable) slotsInRange(a *replyBuilder, from, to string) (slots []int, ok bool) {
	first, ok := a.parseSlot(from)
	if !ok {
		return nil, false
	}
	last, ok := a.parseSlot(to)
	if !ok {
		return nil, false
	}
	if first > last {
		a.err("Start slot number %d is greater than end slot number %d", first, last)
		return nil, false
	}
	return st.ownedSlots(first, last), true
}

// slotsSortedByMetric sorts by a metric. Of slots with the same figure, the lowest comes first in both directions.
func (st *slotTable) slotsSortedByMetric(a *replyBuilder, name string, options []string) (slots []int, ok bool) {
	metrics := st.slotMetrics()
	at := slices.IndexFunc(metrics, func(figure slotMetric) bool { return strings.EqualFold(figure.name, name) })
	if at < 0 {
		a.err("Unrecognized sort metric for ORDERBY.")
		return nil, false
	}
	limit, sign, ok := a.parseOrder(options)
	if !ok {
		return nil, false
	}
	slots, of := st.ownedSlots(0, slot.Count-1), metrics[at].valueOf
	slices.SortStableFunc(slots, func(s, t int) int { return sign * cmp.Compare(of(s), of(t)) })
	return slots[:min(limit, len(slots))], true
}

// parseOrder parses [LIMIT count] [ASC|DESC]. sign is 1 for ASC and -1 for DESC.
func (a *replyBuilder) parseOrder(options []string) (limit, sign int, ok bool) {
	limit, sign = slot.Count, -1
	limits, directions := 0, 0
	for i := 0; i < len(options); i++ {
		switch option := strings.ToLower(options[i]); {
		case option == "limit" && i+1 < len(options):
			i++
			n, ok := parseStrictInt(options[i])
			if !ok || n < 1 || n > slot.Count {
				a.err("Limit has to lie in between 1 and 16384 (maximum number of slots).")
				return 0, 0, false
			}
			limit, limits = int(n), limits+1
		case option == "asc":
			sign, directions = 1, directions+1
		case option == "desc":
			sign, directions = -1, directions+1
		default:
			a.err(errSyntax)
			return 0, 0, false
		}
		if limits > 1 || directions > 1 {
			a.err("Multiple filters of the same type are disallowed.")
			return 0, 0, false
		}
	}
	return limit, sign, true
}
