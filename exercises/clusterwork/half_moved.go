package clusterwork

import (
	"context"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/resp"
	"redislab/node/version"
)

// The slot that the learner moves by hand, and its keys.
const (
	handSlot = "866" // the slot of "hello"
	keyGone  = "{hello}:1"
	keyHere  = "{hello}:2"
	keyNew   = "{hello}:3"
)

// halfMoved: the learner moves a slot by hand, key by key, and looks at it halfway.
func halfMoved() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/half-moved", Items: []int{109, 233, 234, 235, 236, 237, 301, 302},
		Since:    version.Redis70,
		After:    []string{"clusterwork/reshard"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name: "open",
				Do:   kit.Lines(kit.At(node1, "SET "+keyGone+" a"), kit.At(node1, "SET "+keyHere+" b")),
				Commands: []kit.Cmd{
					kit.At(node2, "CLUSTER SETSLOT "+handSlot+" IMPORTING {id:node-1}"),
					kit.At(node1, "CLUSTER SETSLOT "+handSlot+" MIGRATING {id:node-2}"),
					kit.At(node1, "MIGRATE {host:node-2} {port:node-2} "+keyGone+" 0 5000"),
				},
				Look: []kit.Cmd{kit.At(node1, "GET "+keyGone), kit.At(node1, "GET "+keyHere), kit.At(node2, "GET "+keyGone), kit.At(node1, "MGET "+keyGone+" "+keyHere)},
				Checks: []kit.Check{
					expect.Fails(node1, "ASK "+handSlot, "GET", keyGone).For(109, 234),
					expect.Get(node1, keyHere, "b").For(109, 234),
					expect.Fails(node2, "MOVED "+handSlot, "GET", keyGone).For(235),
					asking("after ASKING, node-2 returns the key", "先发 ASKING，node-2 就会返回这个键", `"a"`, "GET", keyGone).For(235),
					onlyOnce().For(236),
					expect.Fails(node1, "TRYAGAIN", "MGET", keyGone, keyHere).For(237),
				},
			},
			{
				Name:     "write",
				Answer:   canItBeWritten,
				Commands: []kit.Cmd{kit.At(node1, "SET "+keyHere+" changed"), kit.At(node2, "ASKING"), kit.At(node2, "SET "+keyNew+" new")},
				Look:     []kit.Cmd{kit.At(node1, "SET "+keyNew+" new")},
				Checks: []kit.Check{
					expect.Get(node1, keyHere, "changed").For(302),
					asking("the new key is on node-2", "新的键在 node-2 上", `"new"`, "GET", keyNew).For(302),
				},
			},
			{
				Name: "finish",
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER GETKEYSINSLOT "+handSlot+" 10"),
					kit.At(node1, `MIGRATE {host:node-2} {port:node-2} "" 0 5000 KEYS `+keyHere),
					kit.At(node2, "CLUSTER SETSLOT "+handSlot+" NODE {id:node-2}"),
					kit.At(node1, "CLUSTER SETSLOT "+handSlot+" NODE {id:node-2}"),
				},
				Checks: []kit.Check{
					expect.Reply(node2, "3", "CLUSTER", "COUNTKEYSINSLOT", handSlot).For(301),
					expect.Reply(node1, "0", "CLUSTER", "COUNTKEYSINSLOT", handSlot).For(301),
					expect.HasSlot(node2, 866).For(109, 233), expect.HasSlot(node1, 865).For(109),
					expect.Get(node2, keyHere, "changed"),
				},
			},
		},
	})
}

// asking expects this reply from node-2 to a command that follows ASKING.
func asking(en, zh, want string, args ...string) kit.Check {
	return expect.Is(en, zh, want, func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := inOneSession(ctx, r, node2, []string{"ASKING"}, args)
		return v.String(), err
	})
}

// onlyOnce expects that ASKING applies only to the next command.
func onlyOnce() kit.Check {
	return expect.That("the next command is redirected to node-1 again: ASKING applies to one only", "再下一条命令又被重定向到 node-1：ASKING 只对一条命令有效",
		func(ctx context.Context, r *kit.Run) (string, error) {
			get := []string{"GET", keyGone}
			v, err := inOneSession(ctx, r, node2, []string{"ASKING"}, get, get)
			if err == nil && !strings.HasPrefix(v.Text, "MOVED") {
				err = r.Errorf("not MOVED", "不是 MOVED")
			}
			return v.Text, err
		})
}

// inOneSession sends commands on one new connection and returns the last reply.
func inOneSession(ctx context.Context, r *kit.Run, node string, commands ...[]string) (v resp.Value, err error) {
	c, err := r.Wire(ctx, node)
	if err != nil {
		return v, err
	}
	defer func() { _ = c.Close() }()
	for _, args := range commands {
		if v, err = c.Do(args...); err != nil {
			return v, err
		}
	}
	return v, nil
}

func canItBeWritten(ctx context.Context, r *kit.Run) (string, error) {
	v, err := r.Ask(ctx, node1, "SET", keyHere, "changed")
	if err != nil || v.Err() != nil {
		return "read-only", err
	}
	v, err = inOneSession(ctx, r, node2, []string{"ASKING"}, []string{"SET", keyNew, "new"})
	if err != nil || v.Err() != nil {
		return "old-keys", err
	}
	return "both", nil
}
