package state

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// ZoneStep is what time zones differ by. Logs have no zone, so it is found from events that two nodes log within
// moments of each other.
const ZoneStep = 15 * time.Minute

// MaxYearless is the highest year that stands for none: logs without a year begin in the year 0, and may cross New
// Year.
const MaxYearless = 100

// MoveClock changes all times of a log.
func (s *Source) MoveClock(move func(time.Time) time.Time) {
	s.First, s.Last = move(s.First), move(s.Last)
	if !s.LastWarningAt.IsZero() {
		s.LastWarningAt = move(s.LastWarningAt)
	}
	for line, at := range s.LastTimes {
		s.LastTimes[line] = move(at)
	}
	for _, e := range s.Entries {
		if e.At = move(e.At); !e.Last.IsZero() {
			e.Last = move(e.Last)
		}
	}
}

// anchors returns keys for an entry that other nodes' entries about the same moment have too. A key that begins with
// "~" is not unique.
func (e *Entry) anchors() []string {
	if e.Untimed {
		return nil
	}
	switch f := e.Fields; e.Name() {
	case event.NewEpoch:
		return []string{"epoch " + f["payload"]}
	case event.VoteForLeader:
		return []string{"epoch " + f["epoch"]}
	case kinds.PeerVote:
		return []string{"epoch " + f["epoch"]}
	case event.SwitchMaster:
		return []string{f["payload"], "~promoted", "~follow " + f["addr"]}
	case event.SDown, event.SDownEnd, event.ODownEnd, event.NewSentinel, event.NewReplica:
		return []string{"~" + f["name"] + " " + f["payload"]}
	case event.SelectedReplica:
		return []string{"~promoted"}
	case kinds.Connecting:
		return []string{"~follow " + f["addr"]}
	case event.LinkUp, event.ReplicaOnline:
		return []string{"~synced"}
	case event.ClusterFail:
		return []string{"~fail " + f["node"]}
	case event.ClusterState:
		return []string{"~state " + f["state"]}
	case event.ClusterElection, event.ClusterVote:
		return []string{"election " + f["epoch"]}
	}
	if e.IsPromotion {
		return []string{"~promoted"}
	}
	return nil
}

// anchorTimes returns the latest times of each of the node's anchors.
func (n *Node) anchorTimes() map[string][]time.Time {
	times := map[string][]time.Time{}
	for _, s := range n.Sources {
		for _, e := range s.Entries {
			for _, key := range e.anchors() {
				times[key] = lastTimes(append(times[key], e.At))
			}
		}
	}
	return times
}

func lastTimes(times []time.Time) []time.Time { return times[max(0, len(times)-16):] }

// zoneShift returns how far a log must be moved to agree with others. It prefers not to move it, and returns false if
// nothing compares.
func zoneShift(own, others map[string][]time.Time) (shift time.Duration, ok bool) {
	votes := map[time.Duration]int{}
	for key, times := range own {
		tolerance, weight := time.Minute, 100
		if strings.HasPrefix(key, "~") {
			tolerance, weight = 3*time.Second, 1
		}
		zones := map[time.Duration]bool{}
		for _, t := range times {
			for _, other := range others[key] {
				d := other.Sub(t)
				if zone := d.Round(ZoneStep); (d-zone).Abs() <= tolerance && zone.Abs() <= 26*time.Hour {
					zones[zone] = true
				}
			}
		}
		for zone := range zones {
			votes[zone] += weight
		}
	}
	isTied := false
	for zone, count := range votes {
		if best := votes[shift]; count > best {
			shift, isTied = zone, false
		} else if count == best && zone != shift {
			isTied = true
		}
	}
	if isTied || votes[0] >= votes[shift] {
		return 0, votes[0] > 0
	}
	return shift, true
}

// alignClocks moves all logs to the time zone of the one with most anchors. It returns the nodes that have no anchor in
// common with the rest.
func (j *joiner) alignClocks() (unaligned []*Node) {
	anchors := map[*Node]map[string][]time.Time{}
	for _, n := range j.Nodes {
		if slices.ContainsFunc(n.Sources, func(s *Source) bool { return len(s.Entries) > 0 && !s.IsUntimed }) {
			anchors[n] = n.anchorTimes()
			unaligned = append(unaligned, n)
		}
	}
	slices.SortStableFunc(unaligned, func(x, y *Node) int { return len(anchors[y]) - len(anchors[x]) })
	aligned, isFirst := map[string][]time.Time{}, true
	for range 3 { // a log may compare only with one that comes after it
		unaligned = slices.DeleteFunc(unaligned, func(n *Node) bool {
			shift, ok := zoneShift(anchors[n], aligned)
			if !ok && !isFirst {
				return false
			}
			isFirst = false
			n.moveClock(shift)
			for key, times := range n.anchorTimes() {
				aligned[key] = lastTimes(append(aligned[key], times...))
			}
			return true
		})
	}
	return slices.DeleteFunc(unaligned, j.alignByFile)
}

// alignByFile gives a process that lived too briefly to have an anchor the time zone of another one that wrote to its
// log.
func (j *joiner) alignByFile(n *Node) bool {
	log := n.LastLog()
	i := slices.IndexFunc(j.Sources, func(o *Source) bool { return o.IsAligned && o.sharesLogWith(log) })
	if i < 0 || len(n.Sources) > 1 || log.Last.Sub(log.First) > time.Second {
		return false
	}
	n.moveClock(j.Sources[i].Node.ClockShift)
	return true
}

// sharesLogWith reports whether two processes wrote to the same log.
func (s *Source) sharesLogWith(o *Source) bool {
	return s.Kind == LogSource && s.Node != o.Node && s.File == o.File && s.Label == o.Label
}

// moveClock puts the node's logs into the time zone of the timeline.
func (n *Node) moveClock(shift time.Duration) {
	n.ClockShift = shift
	for _, s := range n.Sources {
		s.MoveClock(func(t time.Time) time.Time { return t.Add(shift) })
		s.IsAligned = true
	}
}

// AreComparable reports whether the time between two entries is real, and not the difference between their time zones.
func AreComparable(x, y *Entry) bool {
	if x.Untimed || y.Untimed {
		return false
	}
	return x.Node == y.Node || x.Source.HasZone && y.Source.HasZone || x.Source.IsAligned && y.Source.IsAligned ||
		y.At.Sub(x.At).Abs() < ZoneStep/2
}
