package keptdir

import (
	"cmp"
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
)

// doubt says why a set isn't known to be served.
type doubt struct {
	gap holdings.Gap
	err error // the contents can't be compared
}

// judge finds out which data sets the masters have. It reads contents only where positions and counts leave a doubt.
type judge struct {
	Served
	histories []holdings.Copy // of the masters that have lost nothing of their own data
	emptied   []holdings.Copy // of the masters that had no keys at their end
	served    []*dataSet
}

// load is the set that a node starts with.
type load struct {
	set       *dataSet // nil if it starts empty
	isDonated bool
}

// newJudge takes what each node has just loaded, by the node's ID. Other masters were running already.
func newJudge(s Served, loads map[string]load) *judge {
	j := &judge{Served: s}
	for _, m := range s.masters {
		loaded, hasStarted := loads[m.id]
		if !hasStarted {
			j.histories = append(j.histories, m.memory)
		}
		if loaded.set == nil || !m.stillHas(loaded.set, s.Now()) {
			continue
		}
		j.served = append(j.served, loaded.set)
		if !loaded.isDonated && !loaded.set.isFromReplica() {
			j.histories = append(j.histories, loaded.set.Copy)
		}
	}
	return j
}

// doubts returns the sets of a backup that aren't known to be served. It leaves out those for which isKept is true.
func (j *judge) doubts(b *backup, isKept func(*nodeCopy, *dataSet) bool) map[*dataSet]doubt {
	type candidate struct {
		node *nodeCopy
		set  *dataSet
	}
	var all []candidate
	for _, n := range b.nodes {
		for _, s := range n.sets {
			all = append(all, candidate{n, s})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return newestFirst(a.set, b.set) })
	found := map[*dataSet]doubt{}
	for _, c := range all {
		if j.isServed(c.set) {
			continue
		}
		if j.isImplied(c.node, c.set) {
			j.served = append(j.served, c.set)
			continue
		}
		if isKept(c.node, c.set) {
			continue
		}
		if d := j.compare(c.set); d.err != nil || !d.gap.IsEmpty() {
			found[c.set] = d
		} else {
			j.served = append(j.served, c.set)
		}
	}
	return found
}

// newestFirst puts the sets that may vouch for others before those.
func newestFirst(a, b *dataSet) int {
	rank := func(s *dataSet) int {
		if s.isMemory {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Offset, a.Offset))
}

func (j *judge) isServed(s *dataSet) bool { return slices.Contains(j.served, s) }

// isImplied reports whether a set has nothing beyond what is known to be served.
func (j *judge) isImplied(n *nodeCopy, s *dataSet) bool {
	if s.hasNoData() || includeByHistory(j.histories, s) {
		return true
	}
	isMemoryServed := slices.ContainsFunc(n.sets, func(o *dataSet) bool { return o.isMemory && j.isServed(o) })
	if !isMemoryServed {
		return false
	}
	return s.isMemory || (len(n.note.Earlier) > 0 && s.fingerprint().isAmong(n.note.Earlier...))
}

func includeByHistory(holders []holdings.Copy, s *dataSet) bool {
	includes := func(holder holdings.Copy) bool { return holdings.HasByHistory(holder, s.Copy) }
	return !s.mayHaveOwnWrites && slices.ContainsFunc(holders, includes)
}

func (j *judge) compare(s *dataSet) doubt {
	wanted, err := s.All()
	if err != nil {
		return doubt{err: err}
	}
	if includeByHistory(j.emptied, s) { // FLUSHALL leaves the libraries
		maps.DeleteFunc(wanted, func(key holdings.Key, _ holdings.Summary) bool { return !key.IsLibrary() })
	}
	gap, err := holdings.Compare(wanted, lists.Map(j.masters, master.contents), j.Now)
	// A later set that is served explains other values. It doesn't explain missing keys, since it may come from a
	// replica that has evicted them, or has never got them.
	for _, later := range j.served {
		if later.mayHaveDrifted || !includeByHistory([]holdings.Copy{later.Copy}, s) {
			continue
		}
		gap.Unknown = nil
		if later.Offset > s.Offset { // otherwise no command can have changed them
			gap.Different = nil
		}
	}
	if err == nil && !gap.IsEmpty() && j.silent != "" {
		err = say.Errorf("%s does not answer", "%s 没有响应", j.silent)
	}
	return doubt{gap, err}
}
