package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// oneMasterHasAllTopology returns three masters, of which the first has all slots.
func oneMasterHasAllTopology() lab.Topology {
	t := clusterkit.ThreeMasters()
	t.Nodes[0].Slots = []view.Slots{{First: 0, Last: view.SlotCount - 1}}
	t.Nodes[1].Slots, t.Nodes[2].Slots = nil, nil
	return t
}

// The lesson's data is one value in each of the first slots. The memory of a node has room for more than a third of it, but
// not for all.
const (
	valueCount    = 60
	valueSize     = 100 << 10
	memoryPerNode = 4 << 20
)

// capacityLesson: a cluster is for data that one machine can't hold.
func capacityLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/size", Chapter: chapterID, Items: []int{62},
		After:    []string{"cluster/by-hand"},
		Topology: oneMasterHasAllTopology, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "one",
				Answer:   answerByInfoFields(node1, "cluster_state"),
				Commands: []kit.Cmd{kit.At(node1, "SET hello world")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Get(node1, "hello", "world").For(61),
					expect.ClusterInfo(node1, "cluster_size", "1").For(61),
					expect.ClusterInfo(node1, "cluster_state", "ok").For(61),
				},
			},
			{
				Name:     "full",
				Answer:   expect.AnswerByValue(storedCountVal, func(stored int) bool { return stored == valueCount }, "masters", "replicas"),
				Do:       fillFirstMaster,
				Commands: []kit.Cmd{program.Reshard(20, node1, node2), program.Reshard(20, node1, node3)},
				Look:     []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node1, "INFO memory"), kit.At(node2, "DBSIZE")},
				Checks:   []kit.Check{expectAllFit().For(62)},
			},
		},
	}
}

const (
	storedCountVal kit.Key[int]      = "fitted"
	valueKeysVal   kit.Key[[]string] = "value-keys" // the index is the slot
)

// fillFirstMaster limits the memory of each node and writes values until a node refuses one.
func fillFirstMaster(ctx context.Context, r *kit.Run) error {
	for _, n := range r.Lab.Nodes() {
		used, err := expect.Number(ctx, r, n.ID(), "memory", "used_memory")
		if err == nil {
			err = clusterkit.SendHidden(ctx, r, n.ID(), fmt.Sprint("CONFIG SET maxmemory ", used+memoryPerNode))
		}
		if err != nil {
			return err
		}
	}
	keys := make([]string, valueCount)
	for slot := range keys {
		keys[slot] = view.KeyIn(slot)
	}
	valueKeysVal.Set(r, keys)
	stored, err := storeValues(ctx, r)
	storedCountVal.Set(r, stored)
	if stored < valueCount && lab.ErrorKind(err) == "OOM" {
		r.Measure("Values that fit on one machine, of 60", "一台机器装下的值（共 60 个）", stored)
		return nil
	}
	return err
}

// storeValues writes the lesson's values, each to the master of its slot, until one is refused. It returns how many were stored.
func storeValues(ctx context.Context, r *kit.Run) (int, error) {
	keys, err := valueKeysVal.Get(r)
	if err != nil {
		return 0, err
	}
	value := strings.Repeat("x", valueSize)
	owners := r.View(ctx).SlotMap()
	for slot, key := range keys {
		i := slices.IndexFunc(owners, func(o view.Owned) bool { return o.First <= slot && slot <= o.Last })
		if i < 0 {
			return slot, r.Errorf("no node answers", "没有节点响应")
		}
		master, err := r.Node(owners[i].Node)
		if err != nil {
			return slot, err
		}
		if err := master.Do(ctx, "SET", key, value, "NX").Err(); err != nil && !errors.Is(err, redis.Nil) {
			return slot, err
		}
	}
	return len(keys), nil
}

func expectAllFit() kit.Check {
	return expect.That(fmt.Sprintf("all %d values are stored", valueCount), fmt.Sprintf("%d 个值全部存下了", valueCount),
		func(ctx context.Context, r *kit.Run) (string, error) {
			stored, err := storeValues(ctx, r)
			storedCountVal.Set(r, stored)
			return r.Say("%d of %d values stored", "已存下 %d 个值，共 %d 个", stored, valueCount), err
		}).In(expect.GossipWithin)
}
