package sentinel

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/version"
)

const jobs = "jobs"

// twiceDone: an XACK is a write too, and a failover can lose it.
func twiceDone() kit.Exercise {
	return lesson(kit.Exercise{
		ID:       "sentinel/twice-done",
		Since:    version.Redis70,
		After:    []string{"sentinel/two-holders"},
		Needs:    []lab.Capability{lab.CanFault},
		Topology: oneReplica,
		Begin:    askMoreOften,
		Steps: []kit.Step{
			{
				Name: "work",
				Commands: []kit.Cmd{
					kit.At(node1, "XGROUP CREATE "+jobs+" workers $ MKSTREAM"), kit.At(node1, "XADD "+jobs+" 1-0 mail carol"),
					kit.At(node1, "XREADGROUP GROUP workers alice STREAMS "+jobs+" >"),
				},
				Look:   []kit.Cmd{kit.At(node2, "XPENDING "+jobs+" workers")},
				Checks: []kit.Check{pendingWith(node1, "alice"), pendingWith(node2, "alice").In(expect.SyncWithin)},
			},
			{
				Name: "ack",
				Commands: []kit.Cmd{
					splitOff(oneReplica(), node1), kit.At(node1, "XACK "+jobs+" workers 1-0"),
				},
				Look:   []kit.Cmd{kit.At(node1, "XPENDING "+jobs+" workers"), kit.At(s1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{nothingPending(node1), takenOver(node1), expect.Role(node2, "master")},
			},
			{
				Name:     "again",
				Answer:   whatBobGets,
				Commands: []kit.Cmd{kit.At(node2, "XAUTOCLAIM "+jobs+" workers bob 0 0")},
				Look:     []kit.Cmd{kit.At(node2, "XPENDING "+jobs+" workers")},
				Checks:   []kit.Check{expect.Called(node2, "xautoclaim", 1), pendingWith(node2, "bob"), nothingPending(node1)},
			},
		},
	})
}

// pendingWith expects the only job to be assigned to this consumer and not acknowledged.
func pendingWith(node, consumer string) kit.Check {
	return expect.Reply(node, "[1 1-0 1-0 [["+consumer+" 1]]]", "XPENDING", jobs, "workers").Named(
		"on "+node+" the job is with "+consumer+", not acknowledged", node+" 上，任务在 "+consumer+" 名下，尚未确认")
}

func nothingPending(node string) kit.Check {
	return expect.Reply(node, "[0 <nil> <nil> <nil>]", "XPENDING", jobs, "workers").Named(
		"on "+node+" every job is acknowledged", node+" 上，任务都已确认")
}

func whatBobGets(ctx context.Context, r *kit.Run) (string, error) {
	pending, err := expect.Ask(ctx, r, node2, "XPENDING", jobs, "workers")
	switch {
	case err != nil:
		return "", err
	case strings.Contains(pending, "bob"):
		return "again", nil
	}
	return "nothing", nil
}
