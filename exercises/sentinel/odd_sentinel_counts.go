package sentinel

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// maxSentinels is the last row of the table that shows how many sentinels may fail.
const maxSentinels = 7

// oddCountsLesson: with three sentinels one may fail, and with four also only one. The fourth adds nothing.
func oddCountsLesson() kit.Exercise {
	steps := []kit.Step{{Name: "none", Look: ckquorumCommands(1, 4, 7), Checks: expectCkquorumTable(0)}}
	for dead := 1; dead <= maxSentinels/2; dead++ {
		steps = append(steps, kit.Step{
			Name:     []string{"", "one", "two", "three"}[dead],
			Commands: []kit.Cmd{kit.AtLab(fmt.Sprintf("kill sentinel-%d", dead+1))},
			Look:     ckquorumCommands(2*dead-1, 2*dead, 2*dead+1),
			Checks:   expectCkquorumTable(dead),
		})
	}
	steps[2].Answer = answerWhichStillElect
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/odd-counts", Items: []int{287},
		After:    []string{"sentinel/known-sentinels"},
		Topology: namePerSentinelCountTopology,
		Steps:    steps,
	})
}

// masterNameForCount returns the name under which n sentinels watch the master.
func masterNameForCount(n int) string { return fmt.Sprintf("of-%d", n) }

// namePerSentinelCountTopology returns one master with seven names. The first sentinel watches of-1, the first two watch of-2, and so on.
// The quorum is 1, so that only the majority matters.
func namePerSentinelCountTopology() lab.Topology {
	t := lab.Single()
	for i := 1; i <= maxSentinels; i++ {
		var names []backend.Watch
		for n := i; n <= maxSentinels; n++ {
			names = append(names, backend.Watch{
				Name: masterNameForCount(n), Master: node1, Quorum: 1,
				// Sentinels detect dead sentinels with the same limit as dead masters. This lesson doesn't depend on it,
				// so it is short.
				Settings: []backend.Directive{{Name: "down-after-milliseconds", Value: "1000"}},
			})
		}
		t = t.WithSentinels(1, names...)
	}
	return t.WithSplitPorts(firstDataPort, firstSentinelPort)
}

func ckquorumCommands(names ...int) (all []kit.Cmd) {
	for _, n := range names {
		all = append(all, kit.At(sentinel1, "SENTINEL CKQUORUM "+masterNameForCount(n)))
	}
	return all
}

// expectCkquorumTable expects the first sentinel's reply for each name when this many of the other sentinels are dead. Of the n
// sentinels of of-n, the same number are dead.
func expectCkquorumTable(dead int) (all []kit.Check) {
	for n := maxSentinels; n > dead; n-- { // a small screen shows the last checks, so the failing names come last
		c := expectCkquorumOK(sentinel1, masterNameForCount(n), n-dead)
		if n-dead < n/2+1 {
			c = expectCkquorumFails(sentinel1, masterNameForCount(n), n-dead, noMajorityReply)
		}
		all = append(all, c.For(287))
	}
	return all
}

// answerWhichStillElect returns the smallest number of sentinels that still has a majority. With one or two, no loss is allowed.
func answerWhichStillElect(ctx context.Context, r *kit.Run) (string, error) {
	for n := 3; n <= maxSentinels; n++ {
		reply, err := expect.Ask(ctx, r, sentinel1, "SENTINEL", "CKQUORUM", masterNameForCount(n))
		if err == nil && strings.HasPrefix(reply, "OK ") {
			return strconv.Itoa(n), nil
		}
	}
	return "", r.Errorf("none of these groups can elect a leader", "这几组都选不出领头哨兵")
}
