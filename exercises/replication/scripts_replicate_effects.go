package replication

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

const (
	stampKey          = "stamp"
	getStampScript    = "return redis.call('GET', KEYS[1])"
	stampLengthScript = "return redis.call('STRLEN', KEYS[1])"
)

// scriptsLesson: replicas receive the changes that a script makes, not the script.
func scriptsLesson() kit.Exercise {
	hash := redis.NewScript(stampLengthScript).Hash()
	return kit.Exercise{
		ID: "replication/scripts", Chapter: chapterID,
		Since:    version.Redis70,
		After:    []string{"replication/read-only"},
		Topology: lab.OneToOne,
		Steps: []kit.Step{
			{
				Name:     "effects",
				Answer:   answerWhatReplicasRun,
				Commands: []kit.Cmd{kit.At(node1, `EVAL "return redis.call('SET', KEYS[1], redis.call('TIME')[2])" 1 `+stampKey)},
				Look:     []kit.Cmd{kit.At(node1, "GET "+stampKey), kit.At(node2, "GET "+stampKey)},
				Checks:   []kit.Check{expect.Called(node1, "eval", 1), expectSameStamp().In(expect.SyncWithin)},
			},
			{
				Name: "read-only",
				Commands: []kit.Cmd{
					kit.At(node2, `EVAL "return redis.call('SET', KEYS[1], 'mine')" 1 `+stampKey),
					kit.At(node2, `EVAL_RO "`+getStampScript+`" 1 `+stampKey),
				},
				Checks: []kit.Check{expect.Refused(node2, "READONLY"), expect.Called(node2, "eval_ro", 1), expectSameStamp()},
			},
			{
				Name: "cache",
				Answer: expect.Shown(expect.If(expect.Fails(node2, "NOSCRIPT", "EVALSHA", hash, "1", stampKey), "unknown"),
					expect.If(expect.Reply(node2, "[1]", "SCRIPT", "EXISTS", hash), "known")),
				Commands: []kit.Cmd{kit.At(node1, `SCRIPT LOAD "`+stampLengthScript+`"`)},
				Look:     []kit.Cmd{kit.At(node1, "EVALSHA "+hash+" 1 "+stampKey), kit.At(node2, "EVALSHA "+hash+" 1 "+stampKey)},
				Checks: []kit.Check{
					expect.Called(node1, "script|load", 1), expect.Reply(node1, "[1]", "SCRIPT", "EXISTS", hash),
					expect.Reply(node2, "[0]", "SCRIPT", "EXISTS", hash),
				},
			},
		},
	}
}

// expectSameStamp expects both nodes to have the value that the script wrote.
func expectSameStamp() kit.Check {
	return expect.That("both nodes have the same time", "两个节点上的时间相同", func(ctx context.Context, r *kit.Run) (string, error) {
		here, err := expect.Ask(ctx, r, node1, "GET", stampKey)
		if err != nil {
			return "", err
		}
		there, err := expect.Ask(ctx, r, node2, "GET", stampKey)
		switch {
		case err != nil:
		case here == expect.Nil:
			err = r.Errorf("node-1 has no key %s", "node-1 上没有键 %s", stampKey)
		case here != there:
			err = r.Errorf("the two values differ", "两个值不同")
		}
		return r.Say("%s and %s", "%s 和 %s", here, there), err
	})
}

func answerWhatReplicasRun(ctx context.Context, r *kit.Run) (string, error) {
	scripts, err := expect.Calls(ctx, r, node2, "eval")
	if err != nil || scripts > 0 {
		return "script", err
	}
	sets, err := expect.Calls(ctx, r, node2, "set")
	if err == nil && sets == 0 {
		err = r.Errorf("node-2 has executed neither the script nor a SET", "node-2 既没有执行脚本，也没有执行 SET")
	}
	return "effect", err
}
