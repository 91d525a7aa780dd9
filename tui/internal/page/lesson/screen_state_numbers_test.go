package lesson_test

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/page/lesson"
)

// The rules for the numbers that describe data.
const (
	ruleLostWrites   = "lost"    // no more writes are called lost than the masters in office lack
	ruleIslandWrites = "island"  // the islands have taken no more writes than the program has sent
	ruleNodeNumbers  = "numbers" // the keys, offset, slots and replicas in a node's box are a node's
)

var (
	lostPattern        = regexp.MustCompile(`now missing:? +(\d+)`)
	islandWritePattern = regexp.MustCompile(`took (\d+) writes`)
)

func (x *groundTruth) checkLostWrites(f lesson.Frame) {
	load := x.lab.WriteLoad()
	for _, n := range extractNumbers(lostPattern, append(slices.Clone(f.Program), f.Status)) {
		x.checkRule(n == float64(load.Wrong), ruleLostWrites, f, "the load counts %d lost writes", load.Wrong)
	}
	if stored, ok := x.storedWrites(); ok && load.Wrong > 0 {
		atMost := load.Done + load.Failed() - stored // a write that failed may have been stored too
		x.checkRule(load.Wrong <= atMost, ruleLostWrites, f, "the masters lack at most %d writes", atMost)
	}
	taken := 0.0
	for _, n := range extractNumbers(islandWritePattern, f.Picture) {
		taken += n
		x.checkRule(taken <= float64(load.Done+load.Failed()), ruleIslandWrites, f, "the program has sent fewer writes")
	}
}

// storedWrites returns the length of the program's list on the master in office. ok is false in a cluster, and while
// that master doesn't run.
func (x *groundTruth) storedWrites() (n int, ok bool) {
	for id := range x.masters {
		master := x.lab.MustNode(id)
		if master.Spec().Cluster || !x.isRunning(id) {
			return 0, false
		}
		replies, err := master.Part().Probe(x.tb.Context(), []string{"LLEN", "visits:1"})
		if err != nil || replies[0].Err() != nil {
			return 0, false
		}
		n += int(replies[0].Int)
	}
	return n, true
}

var nodeNumbers = []struct {
	pattern *regexp.Regexp
	valueOf func(view.NodeView) int64
}{
	{regexp.MustCompile(`(\d+) keys? *[║│]`), func(n view.NodeView) int64 { return n.Keys }},
	{regexp.MustCompile(`[║│] offset (\d+)`), func(n view.NodeView) int64 { return n.Offset }},
	{regexp.MustCompile(`[║│] replicas (\d+)`), func(n view.NodeView) int64 { return int64(n.Replicas) }},
	{regexp.MustCompile(`[║│] (\d+) slots`), func(n view.NodeView) (count int64) {
		if me := n.Cluster.Me(); me != nil {
			for _, s := range me.Slots {
				count += int64(s.Last - s.First + 1)
			}
		}
		return count
	}},
}

func (x *groundTruth) checkNodeNumbers(f lesson.Frame) {
	for _, number := range nodeNumbers {
		for _, shown := range extractNumbers(number.pattern, f.Picture) {
			hasIt := func(n view.NodeView) bool { return float64(number.valueOf(n)) == shown }
			x.checkRule(slices.ContainsFunc(f.View.Nodes, hasIt), ruleNodeNumbers, f,
				"no node has %v for %s", shown, number.pattern)
		}
	}
}

// A sentinel on the old master's island still names that master. The screen must not believe it.
func TestSplitBrainShowsTheOldMastersWritesAsLost(t *testing.T) {
	inPlayground(t, "sentinel", func(t *testing.T, p *playgroundDriver) {
		p.do("partition node-1,sentinel-1,client node-2,node-3,sentinel-2,sentinel-3")
		p.passTime(12 * time.Second)
		lost := extractNumbers(lostPattern, p.m.Frame().Program)
		if len(lost) != 1 || lost[0] < 100 {
			t.Errorf("lost writes before the healing = %v, want those of about ten seconds", lost)
		}
	})
}
