package state

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// maxZoneOffset is how far a log's clock can be ahead of UTC.
const maxZoneOffset = 14 * time.Hour

// ReplyTime returns when a node gave its INFO, in UTC.
func (s *Source) ReplyTime() (time.Time, bool) {
	micros, err := strconv.ParseInt(s.Info["server_time_usec"], 10, 64)
	return time.UnixMicro(micros).UTC(), err == nil
}

// timelineOffset returns the bounds of how far the timeline is ahead of UTC. They are equal if the logs state their
// zone, or if a node's replies date a line of its log.
func (j *joiner) timelineOffset() (low, high time.Duration) {
	for _, n := range j.Nodes {
		if zone, ok := n.logOffset(); ok && !slices.Contains(j.Unaligned, n) {
			return zone, zone
		}
	}
	if j.HostZone != nil {
		return *j.HostZone, *j.HostZone
	}
	var last time.Time
	for _, s := range j.Sources {
		if s.Kind == LogSource && !s.IsUntimed && s.Last.After(last) {
			last = s.Last
		}
	}
	collected, isCollected := j.LastReplyTime(true)
	offset := last.Sub(collected)
	switch zone := offset.Round(time.Hour); {
	case len(j.Timeline) > 0 &&
		!slices.ContainsFunc(j.Sources, func(s *Source) bool { return s.Kind == LogSource && !s.HasZone }):
		return j.StatedZone, j.StatedZone
	case isCollected && zone.Abs() <= maxZoneOffset && offset-zone > -justBefore && offset-zone < 5*time.Second:
		return zone, zone
	}
	return -maxZoneOffset, maxZoneOffset
}

// justBefore is how shortly before collect the logs must end, but for whole hours, to be taken for copies from that
// moment.
const justBefore = 2 * time.Minute

// logOffset returns how far a node's logs are ahead of UTC, if they have an event that its replies date.
func (n *Node) logOffset() (zone time.Duration, ok bool) {
	for _, s := range n.Sources {
		for _, log := range n.Sources {
			for _, offset := range s.offsetsTo(log) {
				if zone := offset.Round(ZoneStep); zone.Abs() <= maxZoneOffset && (offset-zone).Abs() < 2*time.Second {
					return zone, true
				}
			}
		}
	}
	return 0, false
}

// offsetsTo returns the differences between the times in a log and those that a reply gives for events of the same
// kind: the start, the last snapshot, and when a sentinel last switched or reset a master.
func (s *Source) offsetsTo(log *Source) (offsets []time.Duration) {
	at, ok := s.ReplyTime()
	uptime, err := time.ParseDuration(s.Info["uptime_in_seconds"] + "s")
	if !ok || err != nil {
		return nil
	}
	asked, _ := cmp.Or(s.FirstSample, s).ReplyTime()
	switched := map[string]time.Time{}
	for _, in := range s.Instances {
		if age := view.Number(in.Fields, "role-reported-time", -1); in.HasFlag("master") && age >= 0 {
			switched[in.Master] = asked.Add(-time.Duration(age) * time.Millisecond)
		}
	}
	for _, e := range slices.Backward(log.Entries) {
		if name := e.Fields["master"]; e.Kind == kinds.Start {
			offsets = append(offsets, e.At.Sub(at.Add(-uptime)))
		} else if (e.Name() == event.SwitchMaster || e.Name() == event.ResetMaster) && !switched[name].IsZero() {
			offsets = append(offsets, e.At.Sub(switched[name]))
			delete(switched, name)
		}
	}
	return append(offsets, log.LastTimes[SavedLine].Sub(time.Unix(view.Number(s.Info, "rdb_last_save_time", 0), 0)))
}

// alignByReplies moves the logs that have no event in common with the others, if replies show the zones of both.
func (j *joiner) alignByReplies() {
	for _, base := range j.Nodes {
		zone, ok := base.logOffset()
		if !ok || slices.Contains(j.Unaligned, base) {
			continue
		}
		j.Unaligned = slices.DeleteFunc(j.Unaligned, func(n *Node) bool {
			own, ok := n.logOffset()
			if ok {
				n.moveClock(zone - own)
			}
			return ok
		})
		return
	}
}

// Precedes reports whether a reply is known to be older than an entry, which may be nil.
func (st *State) Precedes(s *Source, e *Entry) bool {
	at, ok := s.ReplyTime()
	return ok && e != nil && at.Add(st.zoneMax).Before(e.At)
}

// dropOldReplies keeps only the identity, the version and the settings of replies that are older than the last change
// of a master.
func (j *joiner) dropOldReplies() {
	for _, e := range j.Timeline {
		if e.Name() == event.SwitchMaster || e.Kind == event.ClusterWon || e.IsPromotion {
			j.LastChange = e
		}
	}
	isOld := func(s *Source) bool { return j.Precedes(s, j.LastChange) }
	for _, s := range j.Sources {
		if n := s.Node; isOld(s) {
			readReportedSettings(s, j.ByKey)
			n.Files, n.Version, n.Settings = AppendNew(n.Files, s.File), cmp.Or(s.Version, n.Version),
				append(n.Settings, s.Settings...)
			n.Sources, j.OldReplies = slices.DeleteFunc(n.Sources, func(o *Source) bool { return o == s }),
				AppendNew(j.OldReplies, s.File)
		}
	}
	j.Sources = slices.DeleteFunc(j.Sources, isOld)
}

// hasFailedSince reports whether a replica has logged an error of its link, which may be nil, again after its reply.
func (st *State) hasFailedSince(s *Source, e *Entry) bool {
	at, ok := s.ReplyTime()
	return ok && e != nil && at.Add(st.zoneMax).Before(e.Last)
}
