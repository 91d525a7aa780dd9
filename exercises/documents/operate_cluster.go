package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
	"redislab/lab/view"
)

const (
	operateTimeout = 3 * time.Second    // the node timeout that clusterkit.WithGossipTimeout sets
	operateWatch   = 4 * operateTimeout // how long the lab watches for a failover that must not come
)

// operateLesson: each shard of a cluster fails over in another way. Then the cluster gets a proxy.
func operateLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{ // its node timeout is short on every backend
		ID:    OperateID,
		Needs: []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology {
			return clusterkit.WithGossipTimeout(clusterkit.SixNodesPlusReplica()).With(
				lab.Set(clusterkit.ValidityFactorDirective, "0"),   // a replica stays electable while the learner reads
				lab.Set(clusterkit.MigrationBarrierDirective, "2"), // node-1 keeps both replicas
			)
		},
		Steps: slices.Concat(rackSteps(), rankSteps(), upkeepSteps(), []kit.Step{proxyStep(), twoMastersStep()}),
	})
}

// rackSteps cut node-3 and its replica off from the others.
func rackSteps() []kit.Step {
	link := plannedCut{[]string{node1}, []string{node3}, view.AnyClass}
	rack := plannedCut{[]string{node3, node4}, []string{node1, node2, node5, node6, node7}, view.AnyClass}
	needs := func(cut plannedCut, more ...kit.Need) []kit.Need {
		return append([]kit.Need{
			cut.needNoOtherFault, expect.Running(node4), expect.Running(rack.otherSide...),
			despiteFaults(needInCharge(node1, node2)),
		}, more...)
	}
	shard := despiteFaults(needInCharge(node3), needReplicasOf(node3, node4))
	suspects := expect.Provided(expectHealth(node1, node3, view.HealthPFail),
		expectSuspectedOnTime(node3, operateTimeout), expectSlotsCounted(node1, "cluster_slots_pfail", view.HealthPFail),
	).Named("after the timeout, node-1 considers node-3 and its slots pfail", "超时之后，node-1 认为 node-3 和它的槽是 pfail")
	staysTrusted := expect.Provided(expect.Considers(node2, node3, view.HealthOK),
		expectWatched(operateWatch), expectReportHeard(node2, node3),
	).Named("node-2 has one report about node-3, but still considers it ok", "node-2 收到一份关于 node-3 的报告，但仍认为它是 ok")
	hasFailed := expect.Provided(expectHealth(node2, node3, view.HealthFail),
		expectHealth(node2, node4, view.HealthFail), expectNoReads(node2))
	staysReplica := expect.Role(node4, "slave")
	return []kit.Step{
		{
			Name:     "suspect",
			Needs:    needs(link, expect.Running(node3), shard),
			Allowed:  kit.Allow("no"),
			Answer:   expect.Answer("yes", expect.If(staysReplica, "no")),
			Commands: []kit.Cmd{link.command(), kit.AtLab("wait 6s"), cli(node1, "cluster info | grep fail")},
			Look:     []kit.Cmd{cli(node1, "cluster nodes | grep fail")},
			Messages: []kit.Messages{kit.See(message.Suspicion).From(node1).First(1)},
			Checks:   []kit.Check{suspects, staysTrusted},
		},
		{
			Name:     "fail",
			Needs:    needs(rack, expect.Running(node3), shard),
			Commands: []kit.Cmd{rack.command()},
			Look:     []kit.Cmd{cli(node2, "cluster nodes | grep fail")},
			Messages: []kit.Messages{kit.See(message.Fail)},
			Checks: []kit.Check{
				withBusRules(hasFailed, failIsBroadcast(node3, rack.otherSide...)).
					Named("node-2 considers node-3 and node-4 fail, and the cluster down",
						"node-2 认为 node-3 和 node-4 都已 fail，集群不可用"),
			},
		},
		{
			Name:    "stranded",
			Needs:   needs(rack, shard, rack.needMade),
			Allowed: kit.Allow("no"),
			Answer:  expect.Answer("yes", expect.If(staysReplica, "no")),
			Commands: []kit.Cmd{
				cli(node1, "get hello"),
				kit.AtLab("kill " + node3),
				kit.AtLab("wait 7s"),
				infoLines(node4, "replication", "role"),
			},
			Look: []kit.Cmd{cli(node4, "cluster nodes | grep master")},
			Checks: []kit.Check{
				expect.Down(node3),
				expect.Provided(expectHealth(node4, node3, view.HealthPFail), expectNoReads(node1)).
					Named("node-4 considers node-3 only pfail, and node-1 replies CLUSTERDOWN",
						"node-4 只认为 node-3 是 pfail，node-1 回复 CLUSTERDOWN"),
				expect.Provided(staysReplica, expectWatched(operateWatch)),
			},
		},
		{
			Name:     "heal",
			Needs:    needs(rack, ifRunning(node3, shard), needStillDead(node3)),
			Commands: []kit.Cmd{kit.AtLab("heal")},
			Messages: []kit.Messages{kit.See(message.Vote)},
			Checks: []kit.Check{
				withBusRules(expect.Role(node4, "master").In(clusterkit.ElectionTimeout), winsByVotes(node4)).
					Named("node-4 has been elected, and says role:master", "node-4 已当选，显示 role:master"),
				expect.ClusterInfo(node4, "cluster_state", "ok"),
			},
		},
	}
}

// rankSteps let the two replicas of node-1 compete.
func rankSteps() []kit.Step {
	link := plannedCut{[]string{node1}, []string{node7}, view.ReplicationLink}
	shard := despiteFaults(needInCharge(node1), needReplicasOf(node1, node5, node7))
	others := expect.Running(node2, node4, node5, node6, node7)
	return []kit.Step{
		{
			Name:     "behind",
			Needs:    []kit.Need{link.needNoOtherFault, others, expect.Running(node1), shard},
			Do:       restartAsReplica(node3),
			Commands: []kit.Cmd{link.command(), cli(node7, "client kill type master"), cli(node1, "set hello redis")},
			Messages: []kit.Messages{kit.See(message.Write).Of(node5)},
			Checks: []kit.Check{
				expect.Provided(clusterkit.Stored("hello"), clusterkit.KeyOn(node5, "hello")).
					Named("the master of hello has that key, and so has node-5", "hello 的主节点和 node-5 上都有这个键"),
				link.expectMade(), expectOffsetBehind(node7, node5),
			},
		},
		{
			Name: "elect",
			Needs: []kit.Need{
				link.needNoOtherFault, others, expect.Running(node3), ifRunning(node1, shard), ifRunning(node1, link.needMade),
			},
			Commands: []kit.Cmd{
				kit.AtLab("kill " + node1),
				kit.AtLab("heal"),
				kit.AtLab("wait 7s"),
				kit.AtLab("cat node-5/redis.log | grep rank"),
				kit.AtLab("cat node-7/redis.log | grep rank"),
			},
			Messages: []kit.Messages{kit.See(message.VoteRequest, message.Vote)},
			Checks: []kit.Check{
				expect.Provided(expect.Both(expect.OneIsMaster(node5, node7), expect.Down(node1)),
					expectRankedByOffset(node5, node7),
				).Named("node-1 is down, and node-5 or node-7, ranked by offset, is a master",
					"node-1 已不在运行，node-5 和 node-7 按偏移量排名，其一成为主节点").In(clusterkit.ElectionTimeout),
				expect.Both(expect.ClusterInfo(node2, "cluster_state", "ok"), link.expectHealed()).
					Named("node-2 reports cluster_state:ok, and the cut is healed", "node-2 报告 cluster_state:ok，且链路已恢复"),
			},
		},
	}
}

func upkeepSteps() []kit.Step {
	const tagSlot = "6093" // of "hot"
	owner := clusterkit.OwnerRole("hot-master", node2, view.SlotOf("hot"))
	hasTagged := expect.Reply(owner.String(), "3", "EXISTS", "{hot}a", "{hot}b", "{hot}c")
	return []kit.Step{
		{
			Name:  "skew",
			Roles: []kit.Role{owner},
			Needs: []kit.Need{expect.NoFaults, expect.Running(node2, node3, node4, node5, node6, node7)},
			Do:    restartAsReplica(node1),
			Commands: []kit.Cmd{
				cli(owner.String(), "mset a 1 b 2 c 3"),
				cli(owner.String(), "mset {hot}a 1 {hot}b 2 {hot}c 3"),
				cli(owner.String(), "cluster countkeysinslot "+tagSlot),
			},
			Look: []kit.Cmd{cli(owner.String(), "cluster getkeysinslot "+tagSlot+" 10")},
			Checks: []kit.Check{
				expect.Provided(expect.RefusedByAny("CROSSSLOT"), // c is in another slot of the same master
					expect.Fails(owner.String(), "CROSSSLOT", "MGET", "{hot}a", "c")),
				expect.Provided(hasTagged, expectSlotLists(owner.String(), "{hot}a", "{hot}b", "{hot}c")).
					Named("one master has {hot}a, {hot}b and {hot}c, in one slot",
						"{hot}a、{hot}b 和 {hot}c 都在同一个主节点的同一个槽里"),
			},
		},
		{
			Name:     "manual",
			Needs:    healthyCluster(needSameShard(node2, node6)),
			Do:       awaitReplicasInSync,
			Allowed:  kit.Allow("replica"),
			Answer:   expect.Answer("down", expect.If(expect.Follows(node2, node6), "replica")),
			Commands: []kit.Cmd{cli(node6, "cluster failover")},
			Messages: []kit.Messages{kit.See(message.ManualFailover, message.Vote)},
			Checks: []kit.Check{
				expectOrderlyHandOver(node2, node6, "hot").
					Named("node-2 has handed over to node-6, and is its attached replica",
						"node-2 已交接给 node-6，成为它的从节点且连接正常"),
			},
		},
	}
}

func proxyStep() kit.Step {
	owner := clusterkit.OwnerRole("visits-master", node4, view.SlotOf("visits"))
	other := clusterkit.OtherMasterRole("other-master", node5, owner)
	return kit.Step{
		Name:  "proxy",
		Roles: []kit.Role{owner, other, clusterkit.ProxyPortRole()},
		Needs: healthyCluster(),
		Do: func(_ context.Context, r *kit.Run) error {
			_, err := clusterkit.StartProxy(r)
			return err
		},
		Commands: []kit.Cmd{cli(other.String(), "incr visits"), kit.AtLab("redis-cli -p {val:proxy-port} incr visits")},
		Look:     []kit.Cmd{kit.AtLab("redis-cli -p {val:proxy-port} get hello")},
		Checks: []kit.Check{
			expect.Provided(clusterkit.Stored("visits"), expect.Moved(other.String(), owner.String(), "GET", "visits")).
				Named("the master of visits has that key, and another replies MOVED", "visits 的主节点上有这个键，别的主节点回复 MOVED"),
			expectProxyUsed(),
		},
	}
}

func twoMastersStep() kit.Step {
	survivor := clusterkit.OwnerRole("survivor", node5, view.SlotOf("hello"))
	first := clusterkit.OwnerRole("first-victim", node6, view.SlotOf("hot"))
	second := clusterkit.OwnerRole("second-victim", node4, view.SlotCount-1)
	needOthers := func(ctx context.Context, r *kit.Run) error {
		return expect.Running(without(append(sixNodes(), node7), first.In(r), second.In(r))...)(ctx, r)
	}
	suspected := func(node string) kit.Check { return expectHealth(survivor.String(), node, view.HealthPFail) }
	name := kit.Textf("%s considers %s and %s pfail, and the cluster down", "%s 认为 %s 和 %s 是 pfail，集群不可用",
		survivor.String(), first.String(), second.String())
	suspectsBoth := expect.Both(expect.OfRole(first, suspected), expect.OfRole(second, suspected)).Named(name.En, name.Zh)
	isDown := expect.ClusterInfo(survivor.String(), "cluster_state", "fail")
	suspectsBoth = expect.Provided(suspectsBoth, expectWatched(operateWatch), isDown)
	return kit.Step{
		Name:     "two-masters",
		Roles:    []kit.Role{survivor, first, second},
		Needs:    []kit.Need{expect.NoFaults, needOthers},
		Do:       clusterkit.StopProxy,
		Allowed:  kit.Allow("none"),
		Answer:   expect.Answer("both", expect.If(isDown, "none")),
		Commands: []kit.Cmd{kit.AtLab("kill " + first.String() + " " + second.String())},
		Look:     []kit.Cmd{cli(survivor.String(), "get hello")},
		Checks:   []kit.Check{expectBothDown(first.String(), second.String()), suspectsBoth},
	}
}

func expectHealth(observer, node string, want view.Health) kit.Check {
	return expect.Considers(observer, node, want).In(clusterkit.ElectionTimeout)
}

func expectProxyUsed() kit.Check {
	return expect.That("the proxy has passed a command on", "代理转发了一条命令",
		func(ctx context.Context, r *kit.Run) (string, error) {
			proxy := r.View(ctx).Proxy
			if proxy == nil || proxy.Node == "" {
				return "", r.Errorf("no command has gone through the proxy", "还没有命令经过代理")
			}
			return r.Say("the proxy sent %s to %s", "代理把 %s 发给了 %s", proxy.Command, proxy.Node), nil
		})
}

// restartAsReplica returns an action that brings back a master that has been replaced.
func restartAsReplica(node string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		if isRunning(r, node) {
			return nil
		}
		if err := r.Lab.MustNode(node).Repair(ctx); err != nil {
			return err
		}
		return expect.Await(expect.ClusterInfo(node, "cluster_state", "ok").In(expect.GossipWithin))(ctx, r)
	}
}
