package watch

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/collect"
	"redislab/lab/view"
)

// outageDelay is how long a shard may lack its master before that is reported.
const outageDelay = 2 * time.Second

// outage is a time in which a shard has no master. It begins when a master that answered us stops, or its peers call
// it down. It ends when that master or a successor is shown to serve, or the user dismisses it.
type outage struct {
	shard             // as it was last seen
	members   []*node // of its group then
	witnesses []*node // that last called its master down
	since     time.Time
	diagnosis

	id          int // 0 until it is reported
	isDismissed bool
}

// outages are the open ones, oldest first. They outlast groups, which split and merge as nodes come and go.
type outages []*outage

// isDown reports whether an outage begins, unless the shard is served.
func (s *shard) isDown() bool {
	n := s.master
	if n == nil {
		return len(s.missedBy) > 0
	}
	hasStopped := n.reply != nil && n.isMute() || n.isSuspended()
	isOnlyLocked := collect.NeedsLogin(n.err) && s.memberID == "" // sentinels may lack its password too
	return hasStopped || n.isLoading() || len(s.missedBy) > 0 && !isOnlyLocked
}

// isServedAfter reports whether a reply from after a time shows the master at work. Peers can vouch only for a master
// that we can't ask ourselves.
func (s *shard) isServedAfter(t time.Time) bool {
	isFresh := func(n *node) bool { return n.reply.At.After(t) }
	n := s.master
	switch {
	case n == nil:
	case n.answers():
		return isFresh(n) && n.answersAsMaster() && s.hasItsSlots()
	case n.isMute() && n.reply != nil, n.isSuspended():
		return false
	}
	return len(s.reachedBy) > len(s.missedBy) && slices.ContainsFunc(s.reachedBy, isFresh)
}

// hasItsSlots reports whether a master that answers is still the cluster's member, and isn't cut off from it.
func (s *shard) hasItsSlots() bool {
	own := s.master.self.Cluster
	if s.memberID == "" {
		return true
	}
	if own.Me() == nil { // it may refuse CLUSTER NODES
		return s.master.self.ClusterMode && len(s.missedBy) == 0
	}
	isCutOff := !own.OK && len(s.missedBy) > len(s.reachedBy)
	return own.Me().ID == s.memberID && !isCutOff
}

// trackOutages begins and ends the outages.
func (w *Watcher) trackOutages(now time.Time) {
	var shards []*shard
	for _, g := range w.groups {
		shards = append(shards, w.nodes.shardsOf(g)...)
	}
	var open outages
	hasOutage := map[*shard]bool{}
	for _, o := range w.outages {
		s := o.findShard(shards)
		reason := o.follow(s, w.groups)
		if reason == "" {
			open = append(open, o)
			hasOutage[s] = true
		} else if o.isReported() {
			w.ledger.end(o.id, reason, now)
		}
	}
	for _, s := range shards {
		if !hasOutage[s] && s.isDown() && !s.isServedAfter(time.Time{}) {
			open = append(open, &outage{shard: *s, members: s.group.nodes, witnesses: s.missedBy, since: now})
		}
	}
	for _, o := range open {
		if o.id == 0 && now.Sub(o.since) >= outageDelay {
			o.id = w.ledger.newID()
		}
	}
	w.outages = open
	for _, g := range w.groups {
		g.outages = slices.DeleteFunc(slices.Clone(open), func(o *outage) bool { return o.group != g })
		g.markReplaced(shards)
	}
}

func (o *outage) isReported() bool { return o.id != 0 && !o.isDismissed }

func (o *outage) isPending() bool { return o.id == 0 }

// findShard returns what has become of the outage's shard, or nil if no reply describes it any more.
func (o *outage) findShard(shards []*shard) *shard {
	latest := o.master.latestMaster()
	for _, isSame := range []func(*shard) bool{
		func(s *shard) bool { return o.memberID != "" && s.memberID == o.memberID },
		func(s *shard) bool { return overlap(s.slots, o.slots) },
		func(s *shard) bool { return latest != nil && s.master == latest },
		func(s *shard) bool { return o.addr != "" && s.addr == o.addr },
		func(s *shard) bool { return o.name != "" && s.name == o.name },
	} {
		i := slices.IndexFunc(shards, func(s *shard) bool { return isSame(s) && s.group.sharesNodeWith(o.members) })
		if i >= 0 {
			return shards[i]
		}
	}
	return nil
}

// follow takes the shard's present state, which may be nil. It returns why the outage has ended, or "".
func (o *outage) follow(s *shard, groups []*group) Reason {
	if s == nil {
		return o.followWithoutShard(groups)
	}
	if s.isServedAfter(o.since) || o.isPending() && !s.isDown() {
		return Refuted
	}
	before := o.shard
	o.shard, o.members = *s, s.group.nodes
	if s.addr == "" {
		o.addr, o.master = before.addr, before.master
	}
	if len(s.missedBy) > 0 {
		o.witnesses = s.missedBy
	}
	return ""
}

// followWithoutShard keeps a reported outage open, unless its master was only an address that nobody names any more.
func (o *outage) followWithoutShard(groups []*group) Reason {
	g := groupWith(groups, o.members...)
	if g == nil || !o.isReported() {
		return Dismissed
	}
	if !slices.Contains(groups, o.group) {
		o.group = g
	}
	o.missedBy, o.reachedBy = nil, nil
	wasOnlyNamed := (o.master == nil || o.master.reply == nil) && o.memberID == ""
	if wasOnlyNamed && slices.ContainsFunc(o.witnesses, (*node).answers) {
		return Unlisted
	}
	return ""
}

// dismiss stops reporting the outages. Each stays open, or else it would begin again.
func (all outages) dismiss(l *ledger, now time.Time) {
	for _, o := range all {
		if o.isReported() {
			l.end(o.id, Dismissed, now)
			o.isDismissed = true
		}
	}
}

// markReplaced notes which masters have stopped without being needed any more.
func (g *group) markReplaced(shards []*shard) {
	for _, n := range g.nodes {
		isNeeded := slices.ContainsFunc(shards, func(s *shard) bool { return s.master == n }) ||
			slices.ContainsFunc(g.outages, func(o *outage) bool { return o.master == n })
		n.wasNeeded = n.wasNeeded || isNeeded
		wasMaster := n.self.Role == view.Master || n.reply == nil && n.wasNeeded
		n.isReplaced = wasMaster && !n.answers() && !isNeeded
	}
}

// title returns what to call the master.
func (o *outage) title() string { return cmp.Or(o.addr, o.memberID) }
