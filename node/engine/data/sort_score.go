package data

import (
	"cmp"
	"math"
	"slices"
)

// sortRank is the number that an item is sorted by, and the item's place before sorting.
type sortRank struct {
	key   uint64
	index uint32
}

// sortByScore returns the items by score, and those with the same score by their bytes. Nobody else is served meanwhile, so the
// time for many items must grow only in proportion to their number.
func sortByScore(items []sortItem) []sortItem {
	ranks := make([]sortRank, len(items))
	for i := range items {
		ranks[i] = sortRank{sortableFloatBits(items[i].score), uint32(i)}
	}
	ranks = radixSort(ranks)
	sorted := make([]sortItem, len(items))
	for i, r := range ranks {
		sorted[i] = items[r.index]
	}
	for from := 0; from < len(sorted); {
		to := from + 1
		for to < len(sorted) && ranks[to].key == ranks[from].key {
			to++
		}
		if to-from > 1 {
			slices.SortFunc(sorted[from:to], compareElements)
		}
		from = to
	}
	return sorted
}

// sortableFloatBits returns numbers that have the same order as the floats. f must not be NaN.
func sortableFloatBits(f float64) uint64 {
	bits := math.Float64bits(f)
	switch {
	case f == 0: // -0 as well
		return 1 << 63
	case f < 0:
		return ^bits
	}
	return bits | 1<<63
}

const (
	radixSortThreshold = 1000 // with fewer ranks, sorting by comparison is faster
	radixBits          = 11
	radixBuckets       = 1 << radixBits
)

func (r sortRank) digit(shift int) int { return int(r.key >> shift % radixBuckets) }

// radixSort sorts by key, digit by digit from the lowest to the highest. A digit that all keys share needs no pass; integers have
// many of them.
func radixSort(ranks []sortRank) []sortRank {
	if len(ranks) < radixSortThreshold {
		slices.SortFunc(ranks, func(a, b sortRank) int { return cmp.Compare(a.key, b.key) })
		return ranks
	}
	spare := make([]sortRank, len(ranks))
	for shift := 0; shift < 64; shift += radixBits {
		var next [radixBuckets + 1]int // first counts each digit at its index plus one, then holds where the next rank with a digit goes
		for _, r := range ranks {
			next[r.digit(shift)+1]++
		}
		if next[ranks[0].digit(shift)+1] == len(ranks) {
			continue
		}
		for i := range radixBuckets {
			next[i+1] += next[i]
		}
		for _, r := range ranks {
			at := &next[r.digit(shift)]
			spare[*at] = r
			*at++
		}
		ranks, spare = spare, ranks
	}
	return ranks
}
