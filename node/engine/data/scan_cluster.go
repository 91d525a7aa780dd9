package data

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/slot"
)

// anySlot means that a scan is not limited to one slot.
const anySlot = -1

// ClusterScan runs CLUSTERSCAN. A cursor is "layout-{tag}-position", and is routed by its tag like a key. layout names this node's hash
// tables: a position in those of another node means nothing here, so the slot is scanned again. rangeEnd returns the last of the
// consecutive slots that have the same owner as first.
func ClusterScan(c *command.Ctx, layout string, rangeEnd func(first int) int) {
	opt, ok := parseScan(c, 2, true)
	if !ok {
		return
	}
	only := opt.patternSlot()
	disjoint := only != anySlot && opt.slot != anySlot && only != opt.slot
	only = max(only, opt.slot)
	at, position, valid := parseClusterCursor(c.Arg(1), layout)
	switch {
	case !valid:
		c.Error(command.ErrClusterCursor)
	case at != anySlot && opt.slot != anySlot && at != opt.slot:
		c.Error(command.ErrCursorSlot)
	case disjoint || only != anySlot && at > only:
		replyScan(c, "0", nil)
	case at == anySlot || at < only:
		replyScan(c, clusterCursor("0", max(only, 0), 0), nil)
	default:
		last := only
		if only == anySlot {
			last = rangeEnd(at)
		}
		next, keys := scanKeys(c, &opt, position*slot.Count+uint64(at), last)
		cursor := "0"
		if next != 0 {
			cursor = clusterCursor(layout, int(next%slot.Count), next/slot.Count)
		} else if only == anySlot && last+1 < slot.Count {
			cursor = clusterCursor("0", last+1, 0)
		}
		replyScan(c, cursor, keys)
	}
}

func clusterCursor(layout string, at int, position uint64) string {
	return layout + "-{" + slotTags()[at] + "}-" + strconv.FormatUint(position, 10)
}

// parseClusterCursor returns a cursor's slot and its position in that slot. The first cursor, "0", has anySlot.
func parseClusterCursor(cursor, layout string) (at int, position uint64, ok bool) {
	parts := strings.SplitN(cursor, "-", 3)
	if len(parts) < 3 {
		return anySlot, 0, cursor == "0"
	}
	position, err := strconv.ParseUint(parts[2], 10, 64)
	if parts[0] != layout {
		position = 0
	}
	return slot.Of([]byte(parts[1])), position, err == nil
}

// parseSlot reads the value of SLOT. It returns false if it has replied with an error.
func (o *scanOptions) parseSlot(c *command.Ctx, i int) bool {
	n, ok := store.ParseInt(c.Argv[i])
	switch {
	case o.slot != anySlot:
		c.Error(command.ErrSlotTwice)
	case !ok || n < 0 || n >= slot.Count:
		c.Error(command.ErrSlotRange)
	default:
		o.slot = int(n)
		return true
	}
	return false
}

// patternSlot returns the slot of all keys that MATCH can match, or anySlot.
func (o *scanOptions) patternSlot() int {
	literal := []byte(o.pattern)
	wildcard := strings.IndexAny(o.pattern, `*?[\`)
	if wildcard >= 0 {
		literal = literal[:wildcard]
	}
	if !o.hasPattern || wildcard >= 0 && len(slot.Tag(literal)) == len(literal) {
		return anySlot
	}
	return slot.Of(literal)
}

// slotTags returns the first alphanumeric hash tag of each slot, in the order of length and then of bytes.
var slotTags = sync.OnceValue(func() []string {
	const digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	tags := make([]string, slot.Count)
	var tag []byte
	for i, missing := 1, slot.Count; missing > 0; i++ {
		tag = tag[:0]
		for n := i; n > 0; n = (n - 1) / len(digits) {
			tag = slices.Insert(tag, 0, digits[(n-1)%len(digits)])
		}
		if at := slot.Of(tag); tags[at] == "" {
			tags[at] = string(tag)
			missing--
		}
	}
	return tags
})
