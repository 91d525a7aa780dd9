package sentinel

import (
	"context"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// The lock of the lesson, and the command that releases it. The holder only deletes a lock that
// still belongs to them.
const (
	lockKey       = "lock:report"
	releaseScript = `EVAL "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0" 1 ` + lockKey
)

// oneReplicaTopology returns a topology with a single replica that can take over.
func oneReplicaTopology() lab.Topology { return watchedTopology(3, 1) }

// twoLockHoldersLesson: a lock is a write like any other, and a failover can lose it.
func twoLockHoldersLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID:       "sentinel/two-holders",
		Since:    version.Redis70,
		After:    []string{"sentinel/lost-writes"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: oneReplicaTopology,
		Begin:    shortenInfoPeriod,
		Steps: []kit.Step{
			{
				Name:     "first",
				Commands: []kit.Cmd{partitionCommand(oneReplicaTopology(), node1), kit.At(node1, "SET "+lockKey+" alice NX PX 3600000")},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks:   []kit.Check{expect.Get(node1, lockKey, "alice"), expectNewMasterAgreed(node1), expect.Role(node2, "master")},
			},
			{
				Name:     "second",
				Answer:   answerWhoHoldsIt,
				Commands: []kit.Cmd{kit.At(node2, "SET "+lockKey+" bob NX PX 3600000")},
				Look:     []kit.Cmd{kit.At(node1, "GET "+lockKey), kit.At(node2, "GET "+lockKey)},
				Checks:   []kit.Check{expect.Called(node2, "set", 1), expect.Get(node2, lockKey, "bob"), expect.Get(node1, lockKey, "alice")},
			},
			{
				Name:     "release",
				Commands: []kit.Cmd{kit.AtLab("heal"), kit.At(node2, releaseScript+" alice")},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node1, "GET "+lockKey)},
				Checks: []kit.Check{
					expect.Called(node2, "eval", 1), expect.Get(node2, lockKey, "bob"),
					expectFollowsNewMaster(node1), expect.Get(node1, lockKey, "bob").In(expect.SyncWithin),
				},
			},
		},
	})
}

func answerWhoHoldsIt(ctx context.Context, r *kit.Run) (string, error) {
	there, err := expect.Ask(ctx, r, node2, "GET", lockKey)
	return expect.Either(there == "bob", "both", "alice"), err
}
