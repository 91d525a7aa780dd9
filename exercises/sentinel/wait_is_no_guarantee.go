package sentinel

import (
	"context"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/event"
)

// waitIsNoPromiseLesson: WAIT counts replicas that have the write, but another replica may be promoted.
func waitIsNoPromiseLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/wait", Items: []int{338},
		After:    []string{"sentinel/bounded-loss"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: minReplicasTopology,
		Steps: []kit.Step{
			{
				Name:     "all-well",
				Commands: []kit.Cmd{kit.At(node1, "SET balance 100"), kit.At(node1, "WAIT 2 1000")},
				Checks: []kit.Check{
					expect.Called(node1, "wait", 1).For(338),
					expect.Get(node2, "balance", "100").In(expect.SyncWithin), expect.Get(node3, "balance", "100").In(expect.SyncWithin),
				},
			},
			{
				Name:     "wrong-side",
				Answer:   expect.AnswerByValue(confirmedLostVal, func(lost int) bool { return lost > 0 }, "no", "yes"),
				Do:       startMinorityWriter(true),
				Commands: []kit.Cmd{partitionCommand(minReplicasTopology(), node1, node2)},
				Look:     []kit.Cmd{kit.At(node1, "SET balance 0"), kit.At(node1, "WAIT 1 1000"), kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Pitfalls: []kit.Pitfall{{Name: "master-alone", Fatal: true, Commands: []kit.Cmd{partitionCommand(minReplicasTopology(), node1), waitForFailover()}}},
				Checks: []kit.Check{
					expectNewMasterAgreed(node1),
					expect.LostAfter(expect.Follows(node2, node1), expect.Kind(event.Role, node2)),
					expect.Role(node3, "master"),
					expectConfirmedAndLost().For(338),
				},
			},
		},
	})
}

const confirmedLostVal kit.Key[int] = "confirmed-lost"

func expectConfirmedAndLost() kit.Check {
	return expect.That("the new master lacks writes for which WAIT returned 1", "WAIT 返回 1 的写入，新主节点上没有",
		probeLostWrites(func(_ context.Context, r *kit.Run, b *minorityWriter, lost []lab.Stamp) (string, error) {
			waited, _, _ := b.acked()
			n := countCommonStamps(waited, lost)
			confirmedLostVal.Set(r, n)
			r.Measure("lost, with WAIT 1", "丢失的写入（WAIT 返回 1）", n)
			return r.Say("%s with WAIT ≥ 1, %d of them missing", "WAIT ≥ 1 的写入 %s 次，其中丢失 %d 次",
					kit.Count(len(waited), "write", "writes"), n),
				expect.ErrorIf(r, n == 0, "none of them is missing", "它们都没有丢失")
		})).In(expect.SyncWithin)
}
