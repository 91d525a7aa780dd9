// Package judging decides when `watch` and the playground show a finding of package evidence, and when it goes. It says
// which findings are the same, when one is more than a passing state, and how long one stays after the rules have
// stopped finding it. The caller brings the clock and the findings, so it serves both redislab watch and a lab.
//
//	f := judging.See(&earlier, found.Kind, found.Nodes, now)
//	f.IsShown = f.IsShown || f.HasSettled(now, now, changedAt)
package judging

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

// Nodes that have just started have no links yet, and sentinels take two seconds to meet. So a finding is shown once
// its nodes have been still for SettleTime, or once it has lasted for MaxSettleTime.
const (
	SettleTime    = 2500 * time.Millisecond
	MaxSettleTime = 10 * time.Second
)

const (
	noticeTime = 12 * time.Second       // for which a single refusal is shown
	pollTime   = 700 * time.Millisecond // by which a reply may be older than its judgement
)

// Track is the history of one finding. A struct that embeds it can be passed to See.
type Track struct {
	FirstSeenAt, SeenAt time.Time
	IsShown             bool

	kind       kinds.Kind
	node       string
	missedOnce bool
}

func (t *Track) track() *Track { return t }

// See records that the rules have found something. It removes the same finding from earlier and returns it, or else
// returns a new one. The same finding has that kind, and its first node is among nodes.
func See[F any, P interface {
	*F
	track() *Track
}](earlier *[]P, kind kinds.Kind, nodes []string, at time.Time) P {
	first := cmp.Or(nodes...)
	i := slices.IndexFunc(*earlier, func(f P) bool { return f.track().kind == kind && f.track().node == first })
	if i < 0 {
		i = slices.IndexFunc(*earlier, func(f P) bool {
			return f.track().kind == kind && slices.Contains(nodes, f.track().node)
		})
	}
	f := P(new(F))
	f.track().FirstSeenAt = at
	if i >= 0 {
		f = (*earlier)[i]
		*earlier = slices.Delete(*earlier, i, i+1)
	}
	t := f.track()
	t.kind, t.node, t.SeenAt, t.missedOnce = kind, first, at, false
	return f
}

// HasSettled reports whether a finding is more than a passing state. judgedAt is when the rules were last applied, and
// changedAt is when a node's Signature last changed.
func (t *Track) HasSettled(now, judgedAt, changedAt time.Time) bool {
	lasted := judgedAt.Sub(t.FirstSeenAt)
	switch {
	case t.kind.IsOfClient(): // people provoke single errors, and each shows between two samples
		return lasted > collect.DefaultInterval+2*pollTime
	case t.kind == kinds.RefusedCommand, t.kind == kinds.NeedsPassword, t.kind == kinds.Suspended:
		return true
	case t.kind == kinds.Unexplained, t.kind == kinds.UnexplainedLoss: // a rule may name the cause a moment later
		return lasted > 2*SettleTime
	case t.kind == kinds.ClusterDown: // a node that has just joined says so for up to five seconds
		return lasted > 2*SettleTime+pollTime
	}
	return lasted > MaxSettleTime || now.Sub(changedAt) > SettleTime && judgedAt.Sub(changedAt) > SettleTime/2
}

// Linger records that the rules have missed a finding although no node has changed, and reports whether it stays a
// little longer. The screen would flicker if one miss were enough, and a refused command shows only between two
// samples.
func (t *Track) Linger(at time.Time) bool {
	stays := !t.missedOnce || t.kind == kinds.RefusedCommand && at.Sub(t.FirstSeenAt) < noticeTime
	t.missedOnce = true
	return stays
}

// Signature changes when roles, links, slots or opinions do.
func Signature(v view.NodeView) string {
	var b strings.Builder
	fmt.Fprint(&b, v.State, v.Silent, v.Role, v.RunID, v.MasterAddr, v.LinkStatus, v.Replicas)
	if v.Sentinel != nil {
		for _, w := range v.Sentinel.Masters {
			fmt.Fprint(&b, w.Addr, w.SDown, w.ODown, w.Failover, w.Voters, w.Usable, len(w.Replicas))
		}
	}
	if me := v.Cluster.Me(); me != nil {
		troubled := slices.IndexFunc(v.Cluster.Members, func(m view.Member) bool { return m.Health != view.HealthOK })
		fmt.Fprint(&b, v.Cluster.OK, v.Cluster.Epoch, len(v.Cluster.Members), troubled, me.Slots)
	}
	return b.String()
}
