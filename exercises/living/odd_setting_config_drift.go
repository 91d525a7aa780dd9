package living

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

const (
	listpackLimitDirective = "hash-max-listpack-entries"
	hashFieldCount         = 50
)

// hashKeyIn returns the name of a hash that exists on each master with the same content.
func hashKeyIn(firstSlot int) string { return view.KeyIn(firstSlot) + ":user" }

// configDriftLesson: the same data takes more memory on one master, because somebody changed a setting there.
func configDriftLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "living/odd-setting", Items: []int{320},
		Since:    version.Redis70,
		After:    []string{"living/big-key"},
		Topology: clusterkit.SixNodes,
		Short:    clusterkit.WithRestartTimeout,
		Begin:    lowerListpackLimit,
		Steps: []kit.Step{
			{
				Name:     "correct",
				Answer:   expect.AnswerWhen("none", "at-once", stillUsesTwiceTheMemory),
				Commands: []kit.Cmd{kit.At(node2, "CONFIG SET "+listpackLimitDirective+" 512")},
				Look: []kit.Cmd{
					kit.At(node1, "CONFIG GET hash-max-*"), kit.At(node2, "CONFIG GET hash-max-*"),
					kit.At(node1, "MEMORY USAGE "+hashKeyIn(clusterkit.FirstSlot1)), kit.At(node2, "MEMORY USAGE "+hashKeyIn(clusterkit.FirstSlot2)),
				},
				Checks:   []kit.Check{expect.Config(node2, listpackLimitDirective, "512").For(320), expectUsesMoreMemory(true).For(320)},
				Pitfalls: []kit.Pitfall{{Name: "other-node", Commands: []kit.Cmd{kit.At(node1, "CONFIG SET "+listpackLimitDirective+" 8")}}},
			},
			{
				Name:     "reload",
				Commands: []kit.Cmd{kit.At(node2, "SAVE"), kit.AtLab("stop " + node2), program.Server(node2)},
				Look:     []kit.Cmd{kit.At(node2, "MEMORY USAGE "+hashKeyIn(clusterkit.FirstSlot2))},
				Checks:   []kit.Check{expectUsesMoreMemory(false).For(320)},
				Pitfalls: []kit.Pitfall{{Name: "set-again", Commands: []kit.Cmd{kit.At(node2, "CONFIG SET "+listpackLimitDirective+" 512")}}},
			},
		},
	})
}

// lowerListpackLimit makes node-2 store hashes of more than eight fields as hash tables. Then it writes the same
// data to all masters.
func lowerListpackLimit(ctx context.Context, r *kit.Run) error {
	if _, err := expect.Ask(ctx, r, node2, "CONFIG", "SET", listpackLimitDirective, "8"); err != nil {
		return err
	}
	var fields []any
	for i := range hashFieldCount {
		fields = append(fields, fmt.Sprint("f", i), "v")
	}
	return clusterkit.Pipeline(ctx, r, 3, func(p redis.Pipeliner, i int) {
		p.HSet(ctx, hashKeyIn([]int{clusterkit.FirstSlot1, clusterkit.FirstSlot2, clusterkit.FirstSlot3}[i]), fields...)
	})
}

// usesTwiceTheMemory reports whether the same hash takes at least twice as much memory on node-2 as on node-1.
func usesTwiceTheMemory(ctx context.Context, r *kit.Run) (twice bool, seen string, err error) {
	one, err := r.Lab.MustNode(node1).Client().MemoryUsage(ctx, hashKeyIn(clusterkit.FirstSlot1)).Result()
	if err != nil {
		return false, "", err
	}
	two, err := r.Lab.MustNode(node2).Client().MemoryUsage(ctx, hashKeyIn(clusterkit.FirstSlot2)).Result()
	return two >= 2*one, r.Say("%d bytes on %s, %d bytes on %s", "%[2]s 上 %[1]d 字节，%[4]s 上 %[3]d 字节", one, node1, two, node2), err
}

func expectUsesMoreMemory(more bool) kit.Check {
	en, zh := "the same hash takes as much on node-2 as on node-1", "同样的哈希在 node-2 和 node-1 上占用的内存相同"
	if more {
		en, zh = "the same hash still takes at least twice as much on node-2", "同样的哈希在 node-2 上仍然至少占两倍内存"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		twice, seen, err := usesTwiceTheMemory(ctx, r)
		switch {
		case err != nil:
			return "", err
		case more && !twice:
			return seen, r.Errorf("%s needs less than twice as much", "%s 占用的内存不到两倍", node2)
		case !more && twice:
			return seen, r.Errorf("%s still needs twice as much or more", "%s 占用的内存仍是两倍以上", node2)
		}
		return seen, nil
	}).In(clusterkit.ElectionTimeout)
}

func stillUsesTwiceTheMemory(ctx context.Context, r *kit.Run) (bool, error) {
	twice, _, err := usesTwiceTheMemory(ctx, r)
	return twice, err
}
