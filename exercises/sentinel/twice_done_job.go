package sentinel

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const jobStream = "jobs"

// duplicateJobLesson: an XACK is a write too, and a failover can lose it.
func duplicateJobLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID:       "sentinel/twice-done",
		Since:    version.Redis70,
		After:    []string{"sentinel/two-holders"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: oneReplicaTopology,
		Begin:    shortenInfoPeriod,
		Steps: []kit.Step{
			{
				Name: "work",
				Commands: []kit.Cmd{
					kit.At(node1, "XGROUP CREATE "+jobStream+" workers $ MKSTREAM"), kit.At(node1, "XADD "+jobStream+" 1-0 mail carol"),
					kit.At(node1, "XREADGROUP GROUP workers alice STREAMS "+jobStream+" >"),
				},
				Look:   []kit.Cmd{kit.At(node2, "XPENDING "+jobStream+" workers")},
				Checks: []kit.Check{expectPendingWith(node1, "alice"), expectPendingWith(node2, "alice").In(expect.SyncWithin)},
			},
			{
				Name: "ack",
				Commands: []kit.Cmd{
					partitionCommand(oneReplicaTopology(), node1), kit.At(node1, "XACK "+jobStream+" workers 1-0"),
				},
				Look:   []kit.Cmd{kit.At(node1, "XPENDING "+jobStream+" workers"), kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{expectNothingPending(node1), expectNewMasterAgreed(node1), expect.Role(node2, "master")},
			},
			{
				Name:     "again",
				Answer:   answerWhatBobGets,
				Commands: []kit.Cmd{kit.At(node2, "XAUTOCLAIM "+jobStream+" workers bob 0 0")},
				Look:     []kit.Cmd{kit.At(node2, "XPENDING "+jobStream+" workers")},
				Checks:   []kit.Check{expect.Called(node2, "xautoclaim", 1), expectPendingWith(node2, "bob"), expectNothingPending(node1)},
			},
		},
	})
}

// expectPendingWith expects the only job to be assigned to this consumer and not acknowledged.
func expectPendingWith(node, consumer string) kit.Check {
	return expect.Reply(node, "[1 1-0 1-0 [["+consumer+" 1]]]", "XPENDING", jobStream, "workers").Named(
		"on "+node+" the job is with "+consumer+", not acknowledged", node+" 上，任务在 "+consumer+" 名下，尚未确认")
}

func expectNothingPending(node string) kit.Check {
	return expect.Reply(node, "[0 <nil> <nil> <nil>]", "XPENDING", jobStream, "workers").Named(
		"on "+node+" every job is acknowledged", node+" 上，任务都已确认")
}

func answerWhatBobGets(ctx context.Context, r *kit.Run) (string, error) {
	pending, err := expect.Ask(ctx, r, node2, "XPENDING", jobStream, "workers")
	return expect.Either(strings.Contains(pending, "bob"), "again", "nothing"), err
}
