package view

import (
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
)

// Slots is a range of hash slots, both ends included.
type Slots = slot.Range

// SlotCount is how many hash slots a cluster has.
const SlotCount = slot.Count

// SlotOf returns the hash slot of a key.
func SlotOf(key string) int { return slot.Of([]byte(key)) }

// KeyIn returns a key in the given slot, always the same one. It is a hash tag like "{7s}", which can be put into other keys.
func KeyIn(number int) string {
	for i := uint64(0); ; i++ {
		if tag := strconv.FormatUint(i, 36); SlotOf(tag) == number {
			return "{" + tag + "}"
		}
	}
}

// HasSlot reports whether one of the ranges contains the slot.
func HasSlot(ranges []Slots, slot int) bool {
	return slices.ContainsFunc(ranges, func(r Slots) bool { return r.First <= slot && slot <= r.Last })
}

// FormatSlots returns slots as text: "0-5460", or "0-99,200".
func FormatSlots(slots []Slots) string {
	var ranges []string
	for _, r := range slots {
		ranges = append(ranges, r.String())
	}
	return strings.Join(ranges, ",")
}
