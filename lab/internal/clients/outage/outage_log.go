// Package outage records when requests failed, by shard.
package outage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"redislab/lab/view"
)

// Log records when something failed, by shard. Everything that shows an outage gets it from here: pictures, events and the figures
// of programs.
type Log struct {
	All                []view.Outage
	openIndexByShard   map[string]int       // by shard, the index in All of the outage that still lasts
	lastSuccessByShard map[string]time.Time // by shard, when something worked last
}

// RecordFailure records a failure of a request that was sent at the given time. It returns the outage if that is the first failure of one.
func (o *Log) RecordFailure(shard string, sent time.Time, err error) *view.Outage {
	if i, ok := o.openIndexByShard[shard]; ok {
		o.All[i].Failed++
		return nil
	}
	if o.openIndexByShard == nil {
		o.openIndexByShard = map[string]int{}
	}
	if last := o.lastSuccessByShard[shard]; last.After(sent) { // others were answered while this one waited
		sent = last
	}
	o.openIndexByShard[shard] = len(o.All)
	o.All = append(o.All, view.Outage{Shard: shard, From: sent, Failed: 1, First: err.Error()})
	return &o.All[len(o.All)-1]
}

// RecordSuccess records that a request worked. It returns the outage that this ends, if any.
func (o *Log) RecordSuccess(shard string, now time.Time) *view.Outage {
	if o.lastSuccessByShard == nil {
		o.lastSuccessByShard = map[string]time.Time{}
	}
	o.lastSuccessByShard[shard] = now
	i, failing := o.openIndexByShard[shard]
	if !failing {
		return nil
	}
	delete(o.openIndexByShard, shard)
	o.All[i].To = now
	return &o.All[i]
}

// EndAll ends all outages, because nobody sends anything any more.
func (o *Log) EndAll(now time.Time) {
	for _, i := range o.openIndexByShard {
		o.All[i].To = now
	}
	clear(o.openIndexByShard)
}

// ShiftedInTime returns a copy in which everything is later by the given time.
func (o *Log) ShiftedInTime(later time.Duration) Log {
	c := Log{All: slices.Clone(o.All), openIndexByShard: maps.Clone(o.openIndexByShard), lastSuccessByShard: maps.Clone(o.lastSuccessByShard)}
	for i := range c.All {
		c.All[i].From = c.All[i].From.Add(later)
		if !c.All[i].To.IsZero() {
			c.All[i].To = c.All[i].To.Add(later)
		}
	}
	for shard, at := range c.lastSuccessByShard {
		c.lastSuccessByShard[shard] = at.Add(later)
	}
	return c
}

// LongestOpen returns the outage that has lasted longest of those that still last, or nil if there is none.
func (o *Log) LongestOpen() *view.Outage {
	var longest *view.Outage
	for _, i := range o.openIndexByShard {
		if out := &o.All[i]; longest == nil || out.From.Before(longest.From) || out.From.Equal(longest.From) && out.Shard < longest.Shard {
			longest = out
		}
	}
	return longest
}

// AllShardsDownTime returns for how long all shards have been failing at the same time: now, and at most.
func (o *Log) AllShardsDownTime(shards int, now time.Time) (current, longest time.Duration) {
	type edge struct {
		at    time.Time
		fails int // 1 when a shard begins to fail, -1 when it works again
	}
	var edges []edge
	for _, out := range o.All {
		edges = append(edges, edge{out.From, 1})
		if !out.To.IsZero() {
			edges = append(edges, edge{out.To, -1})
		}
	}
	slices.SortStableFunc(edges, func(a, b edge) int { return cmp.Or(a.at.Compare(b.at), a.fails-b.fails) })
	failing, since := 0, time.Time{}
	for _, e := range edges {
		if e.fails < 0 && failing == shards {
			longest = max(longest, e.at.Sub(since))
		}
		if failing += e.fails; failing == shards {
			since = e.at
		}
	}
	if failing == shards {
		current = max(0, now.Sub(since))
	}
	return current, max(longest, current)
}

// FailingShardCount returns how many shards have an outage now.
func (o *Log) FailingShardCount() int { return len(o.openIndexByShard) }
