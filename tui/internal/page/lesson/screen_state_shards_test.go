package lesson_test

import (
	"redislab/lab/view"
	"redislab/tui/internal/page/lesson"
	"regexp"
	"slices"
	"strings"
	"time"
)

// shardTruth is what is known about a set of slots.
type shardTruth struct {
	master    string    // that claimed exactly these slots last
	changedAt time.Time // when its master was first seen with other slots; zero before
	deadSince time.Time // zero while a master with these slots runs
}

// The program learns of a change with its next request to a shard, and of a silent master when that request times out.
const requestInterval, requestTimeout = 200 * time.Millisecond, time.Second

var (
	shardLinePattern   = regexp.MustCompile(`(?m)^Slots\s+([\d,-]+)\s+(ok|back after|no writes)`)
	captionFlagPattern = regexp.MustCompile(`▶(fail\??|[so]_down) .*\n.* (?:suspects?|so) (node-\d)`)
	rejoinerPattern    = regexp.MustCompile(`(\S*)\s+rejoined\s+as`)
)

// readShards follows the slots that the running masters claim.
func (x *groundTruth) readShards(v view.View) {
	claims := map[string]string{}
	for _, n := range v.Nodes {
		if me := n.Cluster.Me(); me != nil && x.isRunning(n.ID) && len(me.Slots) > 0 {
			claims[n.ID] = view.FormatSlots(me.Slots)
			x.shards[claims[n.ID]] = shardTruth{master: n.ID}
		}
	}
	for slots, s := range x.shards {
		if now := claims[s.master]; now != "" && now != slots && s.changedAt.IsZero() {
			s.changedAt = v.At
		}
		if !x.isRunning(s.master) && s.deadSince.IsZero() {
			s.deadSince = v.At
		}
		x.shards[slots] = s
	}
}

func (x *groundTruth) checkShards(f lesson.Frame) {
	if !f.View.IsCluster() {
		return
	}
	x.readShards(f.View)
	isRecent := func(at time.Time, d time.Duration) bool { return at.IsZero() || f.View.At.Sub(at) <= d }
	lines := shardLinePattern.FindAllStringSubmatch(text(f.Program), -1)
	if x.reshard.hasOrphans {
		return
	}
	x.checkRule(len(lines) == 3, ruleSlotRanges, f, "the cluster has 3 shards")
	for _, m := range lines {
		s, known := x.shards[m[1]]
		x.checkRule(known && isRecent(s.changedAt, requestInterval), ruleSlotRanges, f, "no master has the slots %s", m[1])
		if !isRecent(s.deadSince, requestInterval+requestTimeout) {
			x.checkRule(m[2] == "no writes", ruleDeadShard, f, "%s has the slots %s and doesn't run", s.master, m[1])
		}
	}
}

func (x *groundTruth) checkCaption(f lesson.Frame) {
	for _, m := range rejoinerPattern.FindAllStringSubmatch(text(f.Failovers), -1) {
		x.checkRule(x.lab.Node(m[1]) != nil, ruleRejoinerNamed, f, "%q is not a node", m[1])
	}
	if m := captionFlagPattern.FindStringSubmatch(text(f.Picture)); m != nil {
		words := strings.Fields(headlineOf(f.Picture, m[2]))
		isCrossedOut := !f.View.IsCluster() && slices.Contains(words, "✗") // the sentinels' boxes have the flag
		// A node's own island may only suspect it. The other island's edge then has the flag.
		onEdge := regexp.MustCompile(`sees [^─]*(the rest|[-,]` + strings.TrimPrefix(m[2], "node-") + `[\d,]*) fail[ ;]`)
		isOnEdge := m[1] == "fail" && slices.Contains(words, "fail?") && onEdge.MatchString(text(f.Picture))
		x.checkRule(slices.Contains(words, m[1]) || isCrossedOut || isOnEdge, ruleCaptionInPicture, f,
			"%s is drawn as %q, without %s", m[2], words, m[1])
	}
}

// headlineOf returns the first line in a node's box, or the line that stands for its box.
func headlineOf(picture []string, id string) string {
	at, hasBox := boxPositions(strings.Join(picture, "\n"))[id]
	if !hasBox {
		return regexp.MustCompile(`[★○✗■‖⊘⚠?] ` + id + `[^│\n]*`).FindString(text(picture))
	}
	return regexp.MustCompile(`[^║│╎]+`).FindString(string([]rune(picture[at[0]+1])[at[1]-2:]))
}
