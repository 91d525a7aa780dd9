package store

import (
	"cmp"
	"slices"
)

// Lend returns a read-only view of the sorted set as it is now: see Object.LendValue. The links of the skiplist change all the time and are
// not lent. The view has only the Dict, and sorts the members when somebody asks for them.
func (z *ZSet) Lend(l *Loans) Value {
	if z.skiplist == nil {
		return z.Clone()
	}
	return &ZSet{dict: z.dict.Lend(l), bytes: z.bytes}
}

// isLent reports whether the set was returned by Lend.
func (z *ZSet) isLent() bool { return z.dict != nil && z.skiplist == nil }

// memberScore is a member with its score.
type memberScore struct {
	score  float64
	member string
}

func (a memberScore) compare(b memberScore) int {
	if c := cmp.Compare(a.score, b.score); c != 0 {
		return c
	}
	return cmp.Compare(a.member, b.member)
}

// maxSortRun is how many members are sorted at once. A single allocation for a million members would put the garbage collector under pressure,
// and everybody who needs memory at that moment would wait.
const maxSortRun = 1 << 13

// membersInOrder yields the members in order of score, then of bytes. It sorts them in runs and merges the runs.
func membersInOrder(d *Dict[*skipNode], descending bool, yield func([]byte, float64) bool) {
	order := memberScore.compare
	if descending {
		order = func(a, b memberScore) int { return b.compare(a) }
	}
	runs := sortedRuns(d, order)
	first := func(a, b []memberScore) int { return order(a[0], b[0]) }
	slices.SortFunc(runs, first) // the first run has the next member, and sorted runs form a heap
	for len(runs) > 0 {
		if m := runs[0][0]; !yield(unsafeBytes(m.member), m.score) {
			return
		}
		if runs[0] = runs[0][1:]; len(runs[0]) == 0 {
			last := len(runs) - 1
			runs[0], runs[last] = runs[last], nil
			runs = runs[:last]
		}
		siftDown(runs, first)
	}
}

func sortedRuns(d *Dict[*skipNode], order func(a, b memberScore) int) (runs [][]memberScore) {
	var run []memberScore
	finish := func() {
		if len(run) > 0 {
			slices.SortFunc(run, order)
			runs = append(runs, run)
		}
	}
	d.Each(func(n *Entry[*skipNode]) bool {
		if len(run) == cap(run) {
			finish()
			run = make([]memberScore, 0, maxSortRun)
		}
		run = append(run, memberScore{n.Val.score, n.Key()})
		return true
	})
	finish()
	return runs
}

// siftDown restores the order of a heap whose first item has changed.
func siftDown[T any](heap []T, order func(a, b T) int) {
	for at := 0; ; {
		smallest := at
		for child := 2*at + 1; child <= 2*at+2 && child < len(heap); child++ {
			if order(heap[child], heap[smallest]) < 0 {
				smallest = child
			}
		}
		if smallest == at {
			return
		}
		heap[at], heap[smallest] = heap[smallest], heap[at]
		at = smallest
	}
}
