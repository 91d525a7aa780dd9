package versions

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// Two slots of node-1 with two keys each. The prose has the numbers, too.
const (
	aliceSlot, aliceCart, aliceTotal = 749, "{alice}:cart", "{alice}:total"
	carolSlot, carolCart, carolTotal = 6206, "{carol}:cart", "{carol}:total"
)

// atomicMigrationLesson: what clients get from a slot that is halfway to another master, key by key and with an atomic migration.
func atomicMigrationLesson() kit.Exercise {
	return kit.Exercise{
		ID: "versions/atomic-migration", Chapter: chapterID, Since: version.Valkey90,
		Because: kit.T("only Valkey 9 has CLUSTER MIGRATESLOTS; Redis 8.8 has CLUSTER MIGRATION IMPORT instead",
			"只有 Valkey 9 才有 CLUSTER MIGRATESLOTS；Redis 8.8 对应的命令是 CLUSTER MIGRATION IMPORT"),
		After: []string{"clusterwork/reshard"},
		Topology: func() lab.Topology {
			return lab.Cluster(2, 0, lab.Set("cluster-node-timeout", "15000"), lab.Set(expect.DebugOn, "yes"))
		},
		Begin: func(ctx context.Context, r *kit.Run) error {
			c := r.Lab.MustNode(node1).Client()
			return cmp.Or(c.MSet(ctx, aliceCart, "tea", aliceTotal, 4).Err(), c.MSet(ctx, carolCart, "tea", carolTotal, 4).Err())
		},
		Steps: append(keyByKeySteps(), atomicSteps()...),
	}
}

func keyByKeySteps() []kit.Step {
	migrate := func(key string) kit.Cmd { return kit.At(node1, "MIGRATE {host:node-2} {port:node-2} "+key+" 0 5000") }
	assign := fmt.Sprintf("CLUSTER SETSLOT %d NODE {id:node-2}", aliceSlot)
	return []kit.Step{
		{
			Name:   "half",
			Answer: answerToMGet(aliceCart, aliceTotal),
			Do: func(ctx context.Context, r *kit.Run) error {
				_, err := r.Lab.OpenSlot(ctx, aliceSlot, node2)
				return err
			},
			Commands: []kit.Cmd{migrate(aliceCart)},
			Look:     []kit.Cmd{kit.At(node1, "GET "+aliceCart), kit.At(node1, "MGET "+aliceCart+" "+aliceTotal)},
			Checks:   []kit.Check{expect.Fails(node1, "ASK", "GET", aliceCart), expect.Fails(node1, "TRYAGAIN", "MGET", aliceCart, aliceTotal)},
		},
		{
			Name:     "finish",
			Commands: []kit.Cmd{migrate(aliceTotal), kit.At(node2, assign), kit.At(node1, assign)},
			Checks: []kit.Check{
				expect.Reply(node2, "[tea 4]", "MGET", aliceCart, aliceTotal),
				expect.Moved(node1, node2, "GET", aliceCart).In(expect.GossipWithin),
			},
		},
	}
}

func atomicSteps() []kit.Step {
	slot := strconv.Itoa(carolSlot)
	return []kit.Step{
		{
			Name:     "copy",
			Answer:   answerToMGet(carolCart, carolTotal),
			Do:       kit.Lines(kit.At(node1, "DEBUG SLOTMIGRATION PREVENT-PAUSE 1")),
			Commands: []kit.Cmd{kit.At(node1, "CLUSTER MIGRATESLOTS SLOTSRANGE "+slot+" "+slot+" NODE {id:node-2}")},
			Look:     []kit.Cmd{kit.At(node1, "CLUSTER GETSLOTMIGRATIONS"), kit.At(node1, "MGET "+carolCart+" "+carolTotal)},
			Checks: []kit.Check{
				expect.Reply(node2, "2", "CLUSTER", "COUNTKEYSINSLOT", slot).In(expect.GossipWithin),
				expect.Reply(node1, "[tea 4]", "MGET", carolCart, carolTotal),
				expect.Moved(node2, node1, "GET", carolCart),
			},
		},
		{
			Name:     "handover",
			Answer:   expect.Shown(expect.If(expect.Get(node2, carolCart, "coffee"), "new"), expect.If(expect.Get(node2, carolCart, "tea"), "old")),
			Commands: []kit.Cmd{kit.At(node1, "SET "+carolCart+" coffee"), kit.At(node1, "DEBUG SLOTMIGRATION PREVENT-PAUSE 0")},
			Look:     []kit.Cmd{kit.At(node2, "GET "+carolCart), kit.At(node1, "CLUSTER GETSLOTMIGRATIONS")},
			Checks: []kit.Check{
				expect.Get(node2, carolCart, "coffee").In(expect.GossipWithin),
				expect.Moved(node1, node2, "GET", carolCart).In(expect.GossipWithin),
				expect.Reply(node1, "0", "CLUSTER", "COUNTKEYSINSLOT", slot).In(expect.GossipWithin),
			},
		},
	}
}

// answerToMGet answers how node-1 replies to MGET of two keys.
func answerToMGet(a, b string) func(context.Context, *kit.Run) (string, error) {
	return expect.Shown(expect.If(expect.Reply(node1, "[tea 4]", "MGET", a, b), "values"),
		expect.If(expect.Fails(node1, "ASK", "MGET", a, b), "ask"), expect.If(expect.Fails(node1, "TRYAGAIN", "MGET", a, b), "try-again"))
}
