package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/base/files"
	"redislab/node/redis/version"
)

// sharedAOFLesson: nothing locks an append-only file, so two nodes of a cluster can share one by mistake.
func sharedAOFLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/own-log", Chapter: chapterID, Items: []int{126},
		After: []string{"single/append-only", "cluster/nodes-file"},
		Topology: func() lab.Topology {
			return lab.Cluster(2, 0, lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
		},
		Short:   clusterkit.WithGossipTimeout,
		Since:   version.Redis70,
		Because: kit.T("older servers have no appendonlydir", "更早的版本没有 appendonlydir"),
		Steps: []kit.Step{
			{
				Name:   "shared",
				Answer: answerWhoseKeysItHas,
				Do:     shareAOF,
				Look:   []kit.Cmd{kit.At(node2, "KEYS *"), kit.At(node2, "CLUSTER NODES"), kit.At(node1, "KEYS *")},
				Checks: []kit.Check{
					unlessKeysDeleted(expect.Reply(node2, "[hello]", "KEYS", "*")).For(126).
						Named("node-2 has hello instead of foo, or on newer servers no key", "node-2 上只有 hello，没有 foo；较新的版本上一个键也没有"),
					unlessKeysDeleted(expectReadyConditionUnmet("open slots", "slot 866 is open, if node-2 has kept hello", "node-2 如果留下了 hello，866 号槽就处于迁移状态")).For(126),
				},
			},
			{
				Name:     "repair",
				Do:       restoreAOF,
				Commands: []kit.Cmd{program.Server(node2), kit.At(node2, "CLUSTER SETSLOT 866 STABLE")},
				Look:     []kit.Cmd{kit.At(node2, "KEYS *"), kit.At(node2, "GET foo")},
				Checks: []kit.Check{
					expect.Get(node2, "foo", "bar").In(expect.GossipWithin).For(126),
					expect.Get(node1, "hello", "world").In(expect.GossipWithin).For(126),
					expectReadyConditionMet("open slots", "没有未迁移完的槽").For(126),
				},
			},
		},
	}
}

// unlessKeysDeleted returns a check that also holds if node-2 is a newer server that has deleted the keys of another node's slots.
func unlessKeysDeleted(kept kit.Check) kit.Check {
	c := kept
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		if _, err := expect.Reply(node2, "0", "DBSIZE").Probe(ctx, r); err == nil && r.Version().Behaves(version.Redis80|version.Valkey80) {
			return r.Say("it has deleted hello", "它删除了 hello"), nil
		}
		return kept.Probe(ctx, r)
	}
	return c
}

// aofDirs returns the folder of a node's append-only file, and the folder where the lab keeps that file
// during the step.
func aofDirs(n *lab.Node) (used, kept string) {
	used = filepath.Join(n.Dir(), "appendonlydir")
	return used, used + ".own"
}

// shareAOF writes a key on each node and then restarts the second node with the first one's append-only
// file.
func shareAOF(ctx context.Context, r *kit.Run) error {
	first, second := r.Lab.MustNode(node1), r.Lab.MustNode(node2)
	err := errors.Join(clusterkit.SendHidden(ctx, r, node1, "SET hello world"), clusterkit.SendHidden(ctx, r, node2, "SET foo bar"), second.Stop(ctx))
	if err != nil {
		return err
	}
	others, _ := aofDirs(first)
	used, kept := aofDirs(second)
	if err := files.Rename(used, kept); err != nil {
		return err
	}
	if err := os.Symlink(others, used); err != nil {
		return err
	}
	return second.Restart(ctx)
}

// restoreAOF stops the second node and restores its own append-only file.
func restoreAOF(ctx context.Context, r *kit.Run) error {
	n := r.Lab.MustNode(node2)
	if err := n.Stop(ctx); err != nil {
		return err
	}
	used, kept := aofDirs(n)
	return errors.Join(files.Remove(used), files.Rename(kept, used))
}

func answerWhoseKeysItHas(ctx context.Context, r *kit.Run) (string, error) {
	has, err := expect.Ask(ctx, r, node2, "CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(view.SlotOf("foo")))
	if err != nil {
		return "ends", ctx.Err()
	}
	return expect.Either(has == "0", "others", "own"), nil
}
