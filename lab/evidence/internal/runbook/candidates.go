package runbook

import (
	"cmp"
	"slices"
	"time"
)

// History names the replication stream that a node's offset counts. Offsets of different streams don't compare.
type History struct {
	ID       string // master_replid; "" if unknown
	FormerID string // master_replid2: the stream that this one continues
	ForkedAt int64  // second_repl_offset: the first offset that isn't part of the former stream; not positive if none
}

// sharesUpTo reports whether two streams are known to be the same up to an offset.
func (h History) sharesUpTo(other History, offset int64) bool {
	names := func(h History) []string {
		if offset < h.ForkedAt {
			return []string{h.ID, h.FormerID}
		}
		return []string{h.ID}
	}
	return slices.ContainsFunc(names(h), func(id string) bool { return id != "" && slices.Contains(names(other), id) })
}

// includes reports whether a node is known to have got every write that another one has got.
func (n *Node) includes(other *Node) bool {
	return n.Offset >= other.Offset && n.History.sharesUpTo(other.History, other.Offset)
}

// sampleSkew is how far apart in time the replies of two nodes may have been collected.
const sampleSkew = time.Minute

// candidates returns the nodes with keys that may have the newest data. If there are several, the first is a guess.
func candidates(nodes []*Node) (found []*Node) {
	nodes = filter(nodes, func(n *Node) bool { return n.Keys > 0 })
	rank := map[string]int{"0": -1} // by priority
	slices.SortStableFunc(nodes, func(x, y *Node) int {
		return cmp.Or(cmp.Compare(y.Offset, x.Offset), cmp.Compare(y.Keys, x.Keys), rank[y.Priority]-rank[x.Priority])
	})
	for _, n := range nodes {
		if !slices.ContainsFunc(found, func(o *Node) bool { return o.includes(n) }) {
			found = append(found, n)
		}
	}
	linked := filter(found, func(n *Node) bool { return !n.NeverLinked })
	staleness := func(n *Node) int {
		switch {
		case n.NeverLinked:
			return 2
		case slices.ContainsFunc(linked, func(o *Node) bool { return o.UnlinkedFor+sampleSkew < n.UnlinkedFor }):
			return 1
		}
		return 0
	}
	slices.SortStableFunc(found, func(x, y *Node) int {
		return cmp.Or(staleness(x)-staleness(y), cmp.Compare(y.Keys, x.Keys), cmp.Compare(x.UnlinkedFor, y.UnlinkedFor))
	})
	return found
}

// newest returns the first of the candidates, or nil if no node is known to have keys.
func newest(nodes []*Node) *Node { return cmp.Or(candidates(nodes)...) }

// saveCandidates saves the candidates, and the nodes with more keys than the first of them. It returns these nodes.
func (p *plan) saveCandidates(nodes []*Node) (saved []*Node) {
	saved = candidates(nodes)
	for _, n := range nodes {
		if len(saved) > 0 && n.Keys > saved[0].Keys && !slices.Contains(saved, n) {
			saved = append(saved, n)
		}
	}
	for _, n := range saved {
		p.save(n)
	}
	return saved
}

// confirmChoice leaves the decision to the reader if there are several candidates. It needs at least one.
func (p *plan) confirmChoice(nodes []*Node) {
	found := candidates(nodes)
	for _, other := range found[1:] {
		p.add(found[0], "",
			"Compare the data of %[1]s and %[2]s. Their offsets don't show which is newer, since their master_replid "+
				"differs or is unknown. To keep that of %[2]s, stop %[1]s, and collect again instead of going on.",
			"比较 %[1]s 和 %[2]s 的数据。两者的 master_replid 不同或未知，从偏移量看不出哪个更新。"+
				"如果要保留 %[2]s 的数据，请停止 %[1]s 并重新收集状态，不要继续。", other)
	}
}
