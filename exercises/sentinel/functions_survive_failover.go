package sentinel

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/redis/version"
)

// The lesson stores the same code twice: as a function, and as a script that is called by its
// digest.
const (
	functionLibraryCode = `#!lua name=bank\nredis.register_function('deposit', function(keys, args) return redis.call('INCRBY', keys[1], args[1]) end)`
	depositScript       = "return redis.call('INCRBY', KEYS[1], ARGV[1])"
	balanceKey          = "carol"
)

// functionsLesson: functions are data and survive a failover. Cached scripts don't.
func functionsLesson() kit.Exercise {
	hash := redis.NewScript(depositScript).Hash()
	return withLessonDefaults(kit.Exercise{
		ID:       "sentinel/functions",
		Since:    version.Redis70,
		After:    []string{"sentinel/failover", "replication/scripts"},
		Topology: oneReplicaTopology,
		Steps: []kit.Step{
			{
				Name: "load",
				Commands: []kit.Cmd{
					kit.At(node1, `FUNCTION LOAD "`+functionLibraryCode+`"`), kit.At(node1, `SCRIPT LOAD "`+depositScript+`"`),
					kit.At(node1, "FCALL deposit 1 "+balanceKey+" 10"), kit.At(node1, "EVALSHA "+hash+" 1 "+balanceKey+" 20"),
				},
				Look: []kit.Cmd{kit.At(node2, "FUNCTION LIST")},
				Checks: []kit.Check{
					expect.Called(node1, "fcall", 1), expect.Called(node1, "evalsha", 1), expect.Get(node2, balanceKey, "30").In(expect.SyncWithin),
				},
			},
			{
				Name:     "kill",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks:   []kit.Check{expectNewMasterAgreed(node1), expect.Role(node2, "master")},
			},
			{
				Name:     "call",
				Answer:   answerWhatStillWorks,
				Commands: []kit.Cmd{kit.At(node2, "FCALL deposit 1 "+balanceKey+" 5"), kit.At(node2, "EVALSHA "+hash+" 1 "+balanceKey+" 5")},
				Look:     []kit.Cmd{kit.At(node2, "GET "+balanceKey)},
				Checks:   []kit.Check{expect.Called(node2, "fcall", 1), expect.Refused(node2, "NOSCRIPT"), expect.Get(node2, balanceKey, "35")},
			},
		},
	})
}

// answerWhatStillWorks looks at the balance, because each call that worked has increased it.
func answerWhatStillWorks(ctx context.Context, r *kit.Run) (string, error) {
	got, err := expect.Ask(ctx, r, node2, "GET", balanceKey)
	answers := map[string]string{"30": "neither", "35": "function", "40": "both"}
	return answers[got], err
}
