package view

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/event"
	"redislab/node/redis/why"
	"redislab/node/resp"
)

// ParseWatch parses the fields of one master in a reply to SENTINEL MASTERS.
func ParseWatch(f map[string]string) WatchView {
	w := WatchView{
		Name: f["name"], Addr: joinHostPort(f["ip"], f["port"]), Flags: strings.Split(f["flags"], ","),
		DownAfter: durationField(f, "down-after-milliseconds"), Timeout: durationField(f, "failover-timeout"),
		ConfigEpoch: uint64(Number(f, "config-epoch", 0)), Quorum: int(Number(f, "quorum", 0)), Failover: strings.TrimPrefix(f["failover-state"], "none"),
		Voters: 1 + int(Number(f, "num-other-sentinels", 0)),
	}
	w.SDown, w.ODown = slices.Contains(w.Flags, "s_down"), slices.Contains(w.Flags, "o_down")
	w.Majority = why.Majority(w.Voters)
	w.masterDownFor = durationField(f, "s-down-time")
	w.masterSilentFor = durationField(f, "last-ping-sent")
	if w.masterSilentFor == 0 && slices.Contains(w.Flags, "disconnected") {
		w.masterSilentFor = durationField(f, "last-ok-ping-reply")
	}
	return w
}

// ReadPeers adds the replies to SENTINEL REPLICAS and SENTINEL SENTINELS.
func (w *WatchView) ReadPeers(replicas, sentinels resp.Value) {
	for _, r := range replicas.Items {
		f := r.Fields()
		s := parseSeenNode(f)
		s.Priority, s.Offset = int(Number(f, "slave-priority", 0)), Number(f, "slave-repl-offset", 0)
		s.WhyNot = why.Replica{
			SDown: s.SDown, ODown: slices.Contains(s.Flags, "o_down"), Disconnected: slices.Contains(s.Flags, "disconnected"),
			PriorityZero: f["slave-priority"] == "0", LinkDown: durationField(f, "master-link-down-time"),
		}.WhyNot(w.DownAfter, w.masterDownFor)
		if slices.Contains(s.Flags, "promoted") {
			w.Promoted = s.Name
		}
		w.Replicas = append(w.Replicas, s)
	}
	w.Usable = 1
	if w.SDown {
		w.Agree = 1
	}
	for _, p := range sentinels.Items {
		f := p.Fields()
		s := parseSeenNode(f)
		s.SaysDown = slices.Contains(s.Flags, "master_down")
		if leader := f["voted-leader"]; leader != "?" {
			s.VotedFor, s.VotedEpoch = leader, uint64(Number(f, "voted-leader-epoch", 0))
		}
		if !s.SDown {
			w.Usable++
		}
		if s.SaysDown {
			w.Agree++
		}
		w.Sentinels = append(w.Sentinels, s)
	}
}

func parseSeenNode(f map[string]string) SeenNode {
	s := SeenNode{Name: f["name"], Addr: joinHostPort(f["ip"], f["port"]), Flags: strings.Split(f["flags"], ",")}
	s.SDown = slices.Contains(s.Flags, "s_down")
	return s
}

// fillVotesFromEvents fills in epochs and votes from the sentinel's own events, since no command returns them.
func (v *SentinelView) fillVotesFromEvents(id string, events []Event) {
	for _, e := range slices.Backward(events) {
		if e.Node != id || e.Kind != EventSentinel {
			continue
		}
		words := strings.Fields(e.Fields["payload"])
		switch e.Fields["name"] {
		case event.NewEpoch:
			first, _, _ := strings.Cut(strings.TrimSpace(e.Fields["payload"]), " ")
			if n, err := strconv.ParseUint(first, 10, 64); err == nil {
				v.Epoch = max(v.Epoch, n)
			}
		case event.VoteForLeader: // the event doesn't name the master, so there must be only one
			if len(words) == 2 && len(v.Masters) == 1 && v.Masters[0].VotedFor == "" {
				w := &v.Masters[0]
				w.VotedFor = words[0]
				w.VotedEpoch, _ = strconv.ParseUint(words[1], 10, 64)
				w.Cooldown = e.At.Add(2 * w.Timeout)
			}
		}
	}
}

// NameNodes fills in the node IDs that addresses and run IDs stand for. self is the sentinel's own ID.
func (v *SentinelView) NameNodes(self string, byAddr map[string]string) {
	ids := map[string]string{v.MyID: self}
	maps.Copy(ids, byAddr)
	for i := range v.Masters {
		w := &v.Masters[i]
		w.NodeID = ids[w.Addr]
		for _, list := range [][]SeenNode{w.Replicas, w.Sentinels} {
			for j := range list {
				list[j].NodeID = ids[list[j].Addr]
			}
		}
		for _, p := range w.Sentinels {
			ids[p.Name] = p.NodeID
		}
		name := func(id string) string { return cmp.Or(ids[id], id) }
		w.VotedFor, w.Promoted = name(w.VotedFor), name(w.Promoted)
		for j := range w.Sentinels {
			w.Sentinels[j].VotedFor = name(w.Sentinels[j].VotedFor)
		}
		votes := map[string]int{}
		for id, count := range w.Votes {
			votes[name(id)] = count
		}
		w.Votes = votes
		replaceAddrsInReasons(w, ids)
	}
}

// replaceAddrsInReasons puts the lab's names into the reasons, which name nodes by their addresses or by the first characters of their run IDs.
func replaceAddrsInReasons(w *WatchView, ids map[string]string) {
	names := map[string]string{}
	for key, name := range ids {
		if len(key) == runIDLength {
			key = key[:shortRunIDLength]
		}
		names[key] = name
	}
	w.Why = slices.Clone(w.Why)
	for i := range w.Why {
		w.Why[i] = w.Why[i].Rename(func(word string) string { return cmp.Or(names[word], word) })
	}
}

const (
	runIDLength      = 40
	shortRunIDLength = 8
)

// Explain adds what replies to SENTINEL commands don't show: TILT mode, epochs, votes, and why there is no failover. id is the sentinel's
// ID, and info has the fields of its INFO.
func (v *SentinelView) Explain(id string, info map[string]string, events []Event, now time.Time) {
	v.Tilt = info["sentinel_tilt"] == "1"
	v.fillVotesFromEvents(id, events)
	for i := range v.Masters {
		v.Masters[i].Why = v.Masters[i].failoverBlockers(v.Tilt, now)
	}
}
