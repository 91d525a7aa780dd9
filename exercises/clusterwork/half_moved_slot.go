package clusterwork

import (
	"context"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/redis/version"
)

// The slot that the learner moves by hand, and its keys.
const (
	migratingSlot = "866" // the slot of "hello"
	migratedKey   = "{hello}:1"
	remainingKey  = "{hello}:2"
	newKey        = "{hello}:3"
)

// halfMovedSlotLesson: the learner moves a slot by hand, key by key, and looks at it halfway.
func halfMovedSlotLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/half-moved", Items: []int{109, 233, 234, 235, 236, 237, 301, 302},
		Since:    version.Redis70,
		After:    []string{"clusterwork/reshard"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name: "open",
				Do:   kit.Lines(kit.At(node1, "SET "+migratedKey+" a"), kit.At(node1, "SET "+remainingKey+" b")),
				Commands: []kit.Cmd{
					kit.At(node2, "CLUSTER SETSLOT "+migratingSlot+" IMPORTING {id:node-1}"),
					kit.At(node1, "CLUSTER SETSLOT "+migratingSlot+" MIGRATING {id:node-2}"),
					kit.At(node1, "MIGRATE {host:node-2} {port:node-2} "+migratedKey+" 0 5000"),
				},
				Look: []kit.Cmd{kit.At(node1, "GET "+migratedKey), kit.At(node1, "GET "+remainingKey), kit.At(node2, "GET "+migratedKey), kit.At(node1, "MGET "+migratedKey+" "+remainingKey)},
				Checks: []kit.Check{
					expect.Fails(node1, "ASK "+migratingSlot, "GET", migratedKey).For(109, 234),
					expect.Get(node1, remainingKey, "b").For(109, 234),
					expect.Fails(node2, "MOVED "+migratingSlot, "GET", migratedKey).For(235),
					expectReplyAfterAsking("after ASKING, node-2 returns the key", "先发 ASKING，node-2 就会返回这个键", `"a"`, "GET", migratedKey).For(235),
					expectAskingAppliesOnce().For(236),
					expect.Fails(node1, "TRYAGAIN", "MGET", migratedKey, remainingKey).For(237),
				},
			},
			{
				Name:     "write",
				Answer:   answerCanItBeWritten,
				Commands: []kit.Cmd{kit.At(node1, "SET "+remainingKey+" changed"), kit.At(node2, "ASKING"), kit.At(node2, "SET "+newKey+" new")},
				Look:     []kit.Cmd{kit.At(node1, "SET "+newKey+" new")},
				Checks: []kit.Check{
					expect.Get(node1, remainingKey, "changed").For(302),
					expectReplyAfterAsking("the new key is on node-2", "新的键在 node-2 上", `"new"`, "GET", newKey).For(302),
				},
			},
			{
				Name: "finish",
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER GETKEYSINSLOT "+migratingSlot+" 10"),
					kit.At(node1, `MIGRATE {host:node-2} {port:node-2} "" 0 5000 KEYS `+remainingKey),
					kit.At(node2, "CLUSTER SETSLOT "+migratingSlot+" NODE {id:node-2}"),
					kit.At(node1, "CLUSTER SETSLOT "+migratingSlot+" NODE {id:node-2}"),
				},
				Checks: []kit.Check{
					expect.Reply(node2, "3", "CLUSTER", "COUNTKEYSINSLOT", migratingSlot).For(301),
					expect.Reply(node1, "0", "CLUSTER", "COUNTKEYSINSLOT", migratingSlot).For(301),
					expect.HasSlot(node2, 866).For(109, 233), expect.HasSlot(node1, 865).For(109),
					expect.Get(node2, remainingKey, "changed"),
				},
			},
		},
	})
}

// expectReplyAfterAsking expects this reply from node-2 to a command that follows ASKING.
func expectReplyAfterAsking(en, zh, want string, args ...string) kit.Check {
	return expect.Is(en, zh, want, func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := clusterkit.SendOnOneConnection(ctx, r, node2, []string{"ASKING"}, args)
		return v.String(), err
	})
}

// expectAskingAppliesOnce expects that ASKING applies only to the next command.
func expectAskingAppliesOnce() kit.Check {
	return expect.That("the next command is redirected to node-1 again: ASKING applies to one only", "再下一条命令又被重定向到 node-1：ASKING 只对一条命令有效",
		func(ctx context.Context, r *kit.Run) (string, error) {
			get := []string{"GET", migratedKey}
			v, err := clusterkit.SendOnOneConnection(ctx, r, node2, []string{"ASKING"}, get, get)
			if err == nil && !strings.HasPrefix(v.Text, "MOVED") {
				err = r.Errorf("not MOVED", "不是 MOVED")
			}
			return v.Text, err
		})
}

func answerCanItBeWritten(ctx context.Context, r *kit.Run) (string, error) {
	v, err := r.Ask(ctx, node1, "SET", remainingKey, "changed")
	if err != nil || v.Err() != nil {
		return "read-only", err
	}
	v, err = clusterkit.SendOnOneConnection(ctx, r, node2, []string{"ASKING"}, []string{"SET", newKey, "new"})
	if err != nil || v.Err() != nil {
		return "old-keys", err
	}
	return "both", nil
}
