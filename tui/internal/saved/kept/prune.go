package kept

import (
	"cmp"
	"slices"

	"redislab/node/base/files"
)

// prune drops checkpoints until the rest fits the limit: see toDrop.
func (h *History) prune(spared ...ID) {
	for _, id := range toDrop(h.List(), h.Limit, spared) {
		_ = files.Remove(h.path(id)) // the next save tries again
	}
}

// negligibleShare says when checkpoints free too little to be worth losing: if together they take at most 1/n of the
// space.
const negligibleShare = 16

// toDrop chooses the large checkpoints, and among those of similar size the oldest. all has the newest first.
//
// It spares the given ones, the one that has got furthest, and the exports, which an earlier release may still use. If
// these alone exceed the limit, it keeps the small ones too.
func toDrop(all []Checkpoint, limit int64, spared []ID) (dropped []ID) {
	size := totalSize(all)
	if size <= limit {
		return nil
	}
	furthest := slices.MaxFunc(all, func(a, b Checkpoint) int { return a.Step - b.Step })
	rest := slices.DeleteFunc(slices.Clone(all), func(c Checkpoint) bool {
		return c.ID == furthest.ID || c.isExport() || slices.Contains(spared, c.ID)
	})
	slices.Reverse(rest)
	sparedSize := size - totalSize(rest)
	if sparedSize > limit {
		limit = sparedSize + sparedSize/negligibleShare
	}
	for size > limit {
		largest := slices.MaxFunc(rest, func(a, b Checkpoint) int { return cmp.Compare(a.size, b.size) })
		i := slices.IndexFunc(rest, func(c Checkpoint) bool { return 2*c.size >= largest.size })
		size -= rest[i].size
		dropped = append(dropped, rest[i].ID)
		rest = slices.Delete(rest, i, i+1)
	}
	return dropped
}

func totalSize(all []Checkpoint) (size int64) {
	for _, c := range all {
		size += c.size
	}
	return size
}
