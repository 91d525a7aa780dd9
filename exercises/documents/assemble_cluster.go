package documents

import (
	"context"
	"fmt"
	"slices"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

// The fifth document's key, and its slot.
const (
	sampleKey  = "key:test:2"
	sampleSlot = 9252
)

// assembleLesson: the learner makes a cluster without redis-cli --cluster, and moves one slot.
func assembleLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: AssembleID,
		Topology: func() lab.Topology { // news spreads within half the node timeout
			return clusterkit.WithRestartTimeout(lab.Cluster(6, 0)).Unassembled()
		},
		Steps: slices.Concat(assemblySteps(), sampleSlotSteps()),
	})
}

func assemblySteps() []kit.Step {
	running := []kit.Need{expect.NoFaults, expect.Running(sixNodes()...), clusterkit.InClusterMode}
	var meet []kit.Cmd
	for _, id := range sixNodes()[1:] {
		meet = append(meet, cli(node1, "cluster meet {host:"+id+"} {port:"+id+"}"))
	}
	return []kit.Step{
		{
			Name:  "slot",
			Needs: running,
			Look:  []kit.Cmd{cli(node1, "cluster keyslot "+sampleKey), cli(node2, "cluster keyslot "+sampleKey)},
			Checks: []kit.Check{
				expectFormulaOn(sampleKey, node1, node2).
					Named("key:test:2 hashes to slot 9252 on node-1 and on node-2",
						"node-1 和 node-2 都算出 key:test:2 属于槽 9252"),
			},
		},
		{
			Name:     "meet",
			Needs:    running,
			Commands: append(meet, cli(node1, "get "+sampleKey)),
			Messages: []kit.Messages{kit.See(message.Meet).From(node1)},
			Checks: []kit.Check{
				expect.Provided(expectAllHaveMet(), expectDownWithoutSlots(node1, sampleKey)).
					Named("every node knows all six, but a key without a master gets CLUSTERDOWN",
						"每个节点都认识全部六个节点，但槽没有主节点时返回 CLUSTERDOWN"),
			},
		},
		{
			Name:       "addslots",
			ResumeNeed: slotsAreNotHalfAssigned,
			Needs:      slices.Concat(running, clusterkit.Needs(needMembers(sixNodes()...))),
			Commands: []kit.Cmd{
				cli(node1, "cluster addslotsrange 0 5461"),
				cli(node2, "cluster addslotsrange 5462 10922"),
				cli(node3, "cluster addslotsrange 10923 16382"),
				kit.AtLab("wait 6s"), // a master would go online after 5 s
				cli(node1, "cluster info | head -n 2"),
				cli(node3, "cluster addslots 16383"),
			},
			Checks: []kit.Check{
				expectThreeMasters(),
				withAssemblyRules(clusterkit.AllReport("cluster_state", "ok"), staysDownUntilCovered).
					Named("each node says cluster_state:ok, now that every slot has a master",
						"每个槽都有主节点之后，每个节点才显示 cluster_state:ok"),
			},
		},
		{
			Name:  "replicate",
			Needs: healthyCluster(needMembers(sixNodes()...), needThreeMasters, needInCharge(node1, node2, node3)),
			Commands: []kit.Cmd{
				program.Replicate(node4, node1), program.Replicate(node5, node2), program.Replicate(node6, node3),
			},
			Checks: []kit.Check{expectReplicaForEach(), expectNoReplicaTrees()},
		},
		{
			Name:     "gossip",
			Needs:    healthyCluster(needMembers(sixNodes()...)),
			Look:     []kit.Cmd{cli(node2, "cluster info | grep ping")},
			Messages: pingAndPong(node2),
			Checks: []kit.Check{
				expect.Provided(expectGossipingPings(node2), expect.ClusterInfo(node2, "cluster_known_nodes", "6")),
			},
		},
	}
}

func sampleSlotSteps() []kit.Step {
	needs := func(more ...clusterkit.Rule) []kit.Need {
		return clusterkit.Needs(clusterkit.Healthy, needInCharge(node2, node3), clusterkit.All(more...))
	}
	write, moved := "set "+sampleKey+" new", clusterkit.MovedReply("sample-reply", node2, sampleKey)
	return []kit.Step{
		{
			Name:     "migrate",
			Needs:    needs(needSampleSlotOn(node2), needSampleKeyWritable),
			Commands: moveSampleKey(),
			Checks:   []kit.Check{clusterkit.KeyOn(node3, sampleKey), expect.Fails(node2, "ASK", "GET", sampleKey)},
		},
		{
			Name:     "ask",
			Needs:    needs(needSampleSlotOn(node2), needSampleKeyMoved),
			Allowed:  kit.Allow("yes"),
			Answer:   expect.Answer("no", expect.If(expectImportedValue("new"), "yes")),
			Commands: []kit.Cmd{kit.At(node2, write), kit.At(node3, "asking"), kit.At(node3, write)},
			Checks: []kit.Check{
				expectRefusedWithAsk(node2, node3, sampleKey),
				expect.Provided(expectImportedValue("new"), expectAskingForOneCommand(node3, sampleKey)).
					Named(`on node-3, key:test:2 is "new", and ASKING counts for one command`,
						`node-3 上 key:test:2 的值是 "new"，且 ASKING 只对一条命令有效`),
			},
		},
		{
			Name:  "moved",
			Roles: []kit.Role{moved.Role},
			Needs: needs(needSampleSlotOn(node2, node3), needSampleKeyMoved),
			Commands: []kit.Cmd{
				setSampleSlot(node3, "node", node3), setSampleSlot(node2, "node", node3), cli(node2, "get "+sampleKey),
			},
			Checks: []kit.Check{
				expectHandedOver(node3, sampleSlot), expectMovedTo(moved.Check, node2, node3, sampleKey),
			},
		},
	}
}

func setSampleSlot(node, state, other string) kit.Cmd {
	return cli(node, fmt.Sprintf("cluster setslot %d %s {id:%s}", sampleSlot, state, other))
}

func moveSampleKey() []kit.Cmd {
	return []kit.Cmd{
		cli(node2, "set "+sampleKey+" value-2"),
		setSampleSlot(node3, "importing", node2),
		setSampleSlot(node2, "migrating", node3),
		cli(node2, "migrate {host:node-3} {port:node-3} "+sampleKey+" 0 5000 replace"),
	}
}

// expectAllHaveMet doesn't rely on cluster_known_nodes alone, which also counts unfinished handshakes.
func expectAllHaveMet() kit.Check {
	return expect.That("every node knows all six", "每个节点都认识全部六个节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.ClusterNodes(ctx, r)
			if err != nil {
				return "", err
			}
			for _, n := range v.Nodes {
				for _, id := range sixNodes() {
					member := n.Cluster.Member(id)
					if member == nil || slices.Contains(member.Flags, "handshake") {
						return "", r.Errorf("%s doesn't know %s yet", "%s 还不认识 %s", n.ID, id)
					}
				}
			}
			return probeKnownNodes(ctx, r, sixNodes())
		})
}

// expectImportedValue asks the target directly, so that every ASK of the source is the learner's.
func expectImportedValue(want string) kit.Check {
	name := kit.Textf("on node-3, %s is %q", "node-3 上 %s 的值是 %q", sampleKey, want)
	return expect.Is(name.En, name.Zh, want, func(ctx context.Context, r *kit.Run) (value string, err error) {
		err = r.Call(node3, func(c *redis.Client) redis.Cmder {
			asking := c.Do(ctx, "ASKING") // the client has one connection
			if asking.Err() != nil {
				return asking
			}
			get := c.Get(ctx, sampleKey)
			value = get.Val()
			return get
		})
		return value, err
	})
}

func needSampleSlotOn(owners ...string) clusterkit.Rule {
	return func(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
		owner := l.Owner(sampleSlot)
		if slices.Contains(owners, owner) {
			return nil
		}
		return kit.Unmetf("slot 9252 belongs to %s, but this step needs it on node-2", "槽 9252 属于 %s，但这一步需要它在 node-2 上",
			owner).RepairedBy(kit.AtLab("open-slot 9252 node-2"), kit.AtLab("fix-slots")).Lasting(clusterkit.CommandTime)
	}
}

// needSampleKeyWritable needs the key to exist before its slot migrates, since node-2 then takes no new keys for it.
func needSampleKeyWritable(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	if !l.HasOpen(node2, sampleSlot) {
		return nil
	}
	for _, id := range []string{node2, node3} {
		if expect.Holds(ctx, r, clusterkit.KeyOn(id, sampleKey)) {
			return nil
		}
	}
	return kit.Unmetf("slot 9252 migrates before key:test:2 exists, so the step has no key to move",
		"槽 9252 已开始迁移，但 key:test:2 还不存在，这一步没有可迁移的键").
		RepairedBy(cli(node2, "cluster setslot 9252 stable"))
}

// needSampleKeyMoved needs the slot to be half moved, unless its move has ended.
func needSampleKeyMoved(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
	if l.Owner(sampleSlot) == node3 {
		return nil
	}
	unmet := kit.Unmetf("slot 9252 isn't half moved any more", "槽 9252 已不在迁移中").
		RepairedBy(moveSampleKey()...).Lasting(clusterkit.CommandTime)
	if !l.HasOpen(node2, sampleSlot) || !l.HasOpen(node3, sampleSlot) {
		return unmet
	}
	return expect.Needed(expect.Reply(node2, "0", "CLUSTER", "COUNTKEYSINSLOT", fmt.Sprint(sampleSlot)), unmet)(ctx, r)
}
