package clusterwork

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// fullCoverageLesson: a master and its replica are dead. Are the other two thirds of the slots still served?
func fullCoverageLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/coverage", Items: []int{63, 110, 123, 124, 143, 196, 239},
		After:    []string{"clusterwork/failover"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{ // hello and mykey1 are in slots of node-1, name is in one of node-2, foo in one of node-3
			{
				Name:     "shard",
				Was:      []kit.FormerStep{{Lesson: "cluster/coverage", Step: "gap", Choices: map[string]string{"serve": "served", "refuse": "refused"}}},
				Answer:   expect.AnswerWhen("served", "refused", servesGet(node1)),
				Do:       kit.Lines(kit.At(node1, "SET hello world")),
				Commands: []kit.Cmd{kit.AtLab("kill " + node6 + " " + node2)},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO"), kit.At(node1, "GET hello")},
				Checks: []kit.Check{
					expect.Considers(node1, node2, view.HealthFail).In(clusterkit.ElectionTimeout),
					expect.Fails(node1, "CLUSTERDOWN The cluster is down", "SET", "mykey1", "v").For(63, 110, 123, 239),
					expect.Fails(node1, "CLUSTERDOWN The cluster is down", "GET", "hello").For(63, 110, 123),
					expect.Fails(node3, "CLUSTERDOWN The cluster is down", "GET", "foo").For(63, 110, 123),
				},
			},
			{
				Name:     "reads",
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET cluster-allow-reads-when-down yes")},
				Look:     []kit.Cmd{kit.At(node1, "GET hello"), kit.At(node1, "SET hello again")},
				Checks: []kit.Check{
					expect.Get(node1, "hello", "world").For(124),
					expect.Fails(node1, "CLUSTERDOWN The cluster is down and only accepts read commands", "SET", "mykey1", "v").For(124),
				},
			},
			{
				Name: "partly",
				Was:  []kit.FormerStep{{Lesson: "cluster/coverage", Step: "partial"}},
				Answer: expect.Shown(expect.If(expect.Moved(node1, node2, "SET", "name", "x"), "moved"),
					expect.If(expect.Fails(node1, "CLUSTERDOWN", "SET", "name", "x"), "clusterdown")),
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET "+clusterkit.FullCoverageDirective+" no"), kit.At(node3, "CONFIG SET "+clusterkit.FullCoverageDirective+" no"),
				},
				Look: []kit.Cmd{kit.At(node1, "SET name x"), kit.At(node3, "SET foo bar")},
				Checks: []kit.Check{
					expect.Reply(node1, "OK", "SET", "mykey1", "v").For(63, 143, 196),
					expect.Reply(node3, "OK", "SET", "foo", "bar").For(63, 143, 196),
					expect.Moved(node1, node2, "SET", "name", "x").For(143),
				},
			},
		},
	})
}

// servesGet returns a fact for expect.Answer: whether a node answers GET for a key of slot 0 without an error.
func servesGet(node string) func(context.Context, *kit.Run) (bool, error) {
	return func(ctx context.Context, r *kit.Run) (bool, error) {
		v, err := r.Ask(ctx, node, "GET", view.KeyIn(clusterkit.FirstSlot1))
		return err == nil && v.Err() == nil, err
	}
}
