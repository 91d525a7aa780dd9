package documents

import (
	"context"
	"fmt"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

func tasks2() taskTable {
	return taskTable{SlotsAndSettingsID: clusterDownTask(), ResizeID: {lostOrdersTask()}, RetireID: {retireTask()}}
}

// clusterDownTask: the master of hello answers CLUSTERDOWN.
func clusterDownTask() []kit.Step {
	master, shard := clusterkit.OwnerRole("hello-master", node1, view.SlotOf("hello")), newLostShard()
	third := clusterkit.Role("third-master", node2, func(r *kit.Run, l clusterkit.Layout) []string {
		return without(l.Masters(), master.In(r), shard.master.In(r))
	})
	id := master.String()
	strict := kit.At(id, "config set "+clusterkit.FullCoverageDirective+" yes cluster-allow-reads-when-down no")
	readable := expect.Reply(id, "1", "EXISTS", "hello")
	return diagnosis(safeEnd{isDiagnosis: true}.of(kit.Step{
		Roles: following(master, shard.master, shard.replica, third),
		Needs: clusterkit.Needs(shard.needOthers, needThreeMasters, clusterkit.NoOpenSlots),
		Do: expect.Sequence(reviveMember(shard.master), reviveMember(shard.replica), kit.Lines(strict),
			expect.Await(expectSixServeAllSlots()),
			kit.Lines(clusterCLI(id, "setnx hello world"), clusterCLI(id, "setnx foo bar")),
			expect.Await(readable), writeShardMarks(id), awaitReplicasInSync, saveClusterKeys),
		Checks: []kit.Check{
			expectSixServeAllSlots(), expectClusterKeysKept(),
			expectLastingRepair(expectSixServeAllSlots(), expect.EachNode(rejoinsAfterRestart)), ruleLoseNoKey(),
		},
	}), clusterDownFaults(id, shard, third.String())...)
}

func clusterDownFaults(id string, shard lostShard, third string) []fault {
	master, replica := shard.master.String(), shard.replica.String()
	isDown := expect.Fails(id, "CLUSTERDOWN", "GET", "hello").In(clusterkit.ElectionTimeout)
	hide := kit.Pitfall{Name: "hide-it", Commands: []kit.Cmd{cli(id, "config set cluster-require-full-coverage no")}}
	restart := []kit.Cmd{shard.kill(), program.Server(master), program.Server(replica)}
	onlyRestart := kit.Pitfall{Name: "only-restart", Commands: restart}
	restartWith := func(line string, whileDown ...kit.Cmd) []kit.Cmd {
		edits := []kit.Cmd{program.Append(master+"/redis.conf", line), program.Append(replica+"/redis.conf", line)}
		return slices.Concat(edits, restart[:1], whileDown, restart[1:])
	}
	untilFailed := kit.AtLab("wait 7s") // nobody flags a node once a stranger has answered at its address
	oneByOne := func(line string) []kit.Route {
		var lines []kit.Cmd
		for _, node := range []string{replica, master} {
			edit := program.Append(node+"/redis.conf", line)
			lines = append(lines, kit.AtLab("stop "+node), edit, program.Server(node))
		}
		return []kit.Route{{Name: "replica-first", Commands: lines}}
	}
	byOption := func(option string) kit.Pitfall {
		start := func(node string) kit.Cmd { return kit.AtLab(program.Server(node).Line + " --" + option) }
		return kit.Pitfall{Name: "unsaved", Commands: []kit.Cmd{shard.kill(), start(master), start(replica)}}
	}
	addSlot, takeOver := cli(id, "cluster addslots 866"), cli(replica, "cluster failover takeover")
	startBoth := []kit.Cmd{program.Server(master), program.Server(third)}
	return []fault{
		{
			name:    "unassigned-slot",
			breaks:  []kit.Cmd{kit.At(id, "cluster delslots 866")},
			symptom: isDown,
			clue:    clue{id, "cluster info", `^cluster_slots_assigned:16383`},
			cure:    expect.ClusterInfo(id, "cluster_slots_assigned", fmt.Sprint(view.SlotCount)),
			repair:  []kit.Cmd{addSlot},
			others:  []kit.Route{{Name: "fix", Commands: []kit.Cmd{program.Answering("yes", program.Fix(id))}}},
			pitfalls: []kit.Pitfall{
				hide,
				{Name: "another-master", Commands: []kit.Cmd{cli(third, "cluster addslots 866")}},
				{Name: "flush", Commands: []kit.Cmd{addSlot, cli(id, "flushall")}},
				{Name: "typed-again-with-ttl", Commands: []kit.Cmd{
					addSlot, clusterCLI(id, "del lab:{b}"), clusterCLI(id, "set lab:{b} kept ex 1000"),
				}},
			},
		},
		{
			name:     "cluster-mode-off",
			breaks:   restartWith("cluster-enabled no"),
			symptom:  isDown,
			clue:     clue{master, "info cluster", `^cluster_enabled:0`},
			cure:     onRunning([]string{master, replica}, showingSetting("cluster-enabled")),
			repair:   restartWith("cluster-enabled yes"),
			others:   oneByOne("cluster-enabled yes"),
			pitfalls: []kit.Pitfall{hide, onlyRestart, byOption("cluster-enabled yes")},
		},
		{
			name:     "other-nodes-file",
			breaks:   restartWith("cluster-config-file other.conf", untilFailed),
			symptom:  isDown,
			clue:     clue{master, "cluster info", `^cluster_known_nodes:1\b`},
			cure:     onRunning([]string{master, replica}, showingSetting("cluster-config-file")),
			repair:   restartWith("cluster-config-file nodes.conf"),
			others:   oneByOne("cluster-config-file nodes.conf"),
			pitfalls: []kit.Pitfall{hide, onlyRestart, byOption("cluster-config-file nodes.conf")},
		},
		{
			name:     "no-majority-of-masters",
			breaks:   []kit.Cmd{kit.AtLab("kill " + master + " " + third)},
			symptom:  isDown,
			clue:     clue{id, "cluster info", `^cluster_slots_pfail:[1-9]`},
			cure:     expect.ClusterInfo(id, "cluster_slots_pfail", "0"),
			repair:   startBoth,
			others:   []kit.Route{{Name: "take-over", Commands: append([]kit.Cmd{takeOver}, startBoth...)}},
			pitfalls: []kit.Pitfall{hide, {Name: "one-stays-dead", Commands: startBoth[:1]}},
		},
	}
}

// reviveMember starts a member that is down, and waits until it has rejoined.
func reviveMember(member kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		id := member.In(r)
		if isRunning(r, id) {
			return nil
		}
		serves := expect.ClusterInfo(id, "cluster_state", "ok").In(clusterkit.ElectionTimeout)
		return expect.Sequence(kit.Lines(program.Server(id)), expect.Await(serves))(ctx, r)
	}
}

func expectSixServeAllSlots() kit.Check {
	return expect.EachNode(servesAllSlots).In(clusterkit.ElectionTimeout).
		Named("all six nodes report that all 16384 slots work", "六个节点都报告 16384 个槽全部正常")
}

// servesAllSlots counts slots, since cluster_state is also ok on a node that doesn't require full coverage.
func servesAllSlots(node string) kit.Check {
	hasAllSlots := expect.ClusterInfo(node, "cluster_slots_ok", fmt.Sprint(view.SlotCount))
	return expect.Both(hasAllSlots, expect.ClusterInfo(node, "cluster_state", "ok"))
}

// rejoinsAfterRestart expects a node's file to start it in cluster mode, with the identity that it has now.
func rejoinsAfterRestart(node string) kit.Check {
	const identity = "cluster-config-file"
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		inUse, err := expect.ConfigValue(ctx, r, node, identity)
		if err != nil {
			return "", err
		}
		enabled := expectSaved(node, "cluster-enabled", "no", "yes")
		return expect.Both(enabled, expectSaved(node, identity, "nodes.conf", inUse)).Probe(ctx, r)
	}}
}

// shardMarks are marked keys, one in each third of the slots.
func shardMarks() []string { return []string{"lab:{b}", "lab:{c}", "lab:{a}"} }

func writeShardMarks(entry string) expect.Action {
	var writes []kit.Cmd
	for _, key := range shardMarks() {
		writes = append(writes, clusterCLI(entry, setMarked(key, "kept")))
	}
	return kit.Lines(writes...)
}

func ruleLoseNoKey() kit.Check {
	name := kit.T("the lab has found no lost key", "实验环境没有发现丢失的键") // a dead node may hide a loss
	return ruleKeepKeys(name, shardMarks(), func(r *kit.Run) []string { return keysBeforeOutage.Or(r, nil) })
}

// keysBeforeOutage has the cluster's lasting keys and marks before the fault, after which some masters can't be asked.
const keysBeforeOutage kit.Key[[]string] = "keys-before-outage"

// saveClusterKeys lists the keys, and has each node save its own, so that no kill loses them.
func saveClusterKeys(ctx context.Context, r *kit.Run) error {
	for _, id := range sixNodes() {
		if _, err := expect.Ask(ctx, r, id, "SAVE"); err != nil {
			return err
		}
	}
	l, err := clusterkit.ReadLayout(ctx, r)
	if err != nil {
		return err
	}
	keys := shardMarks()
	for _, id := range l.Masters() {
		lasting, err := lastingKeys(ctx, r.Lab.MustNode(id))
		if err != nil {
			return err
		}
		keys = append(keys, lasting...)
	}
	keysBeforeOutage.Set(r, keys)
	return nil
}

func keysOfAllMasters(ctx context.Context, r *kit.Run) (all []string, err error) {
	l, err := clusterkit.ReadLayout(ctx, r)
	if err != nil {
		return nil, err
	}
	for _, id := range l.Masters() {
		n, err := r.Node(id)
		if err != nil {
			return nil, err
		}
		keys, err := n.Client().Keys(ctx, "*").Result()
		if err != nil {
			return nil, err
		}
		r.CiteFrom(ctx, id, "", "")
		all = append(all, keys...)
	}
	slices.Sort(all)
	return all, nil
}

func expectClusterKeysKept() kit.Check {
	return expect.That("the cluster's masters have all the keys", "集群的各主节点上有全部的键",
		func(ctx context.Context, r *kit.Run) (string, error) {
			keys, err := keysOfAllMasters(ctx, r)
			if err != nil {
				return "", err
			}
			for _, key := range keysBeforeOutage.Or(r, nil) {
				if _, found := slices.BinarySearch(keys, key); !found {
					return "", r.Errorf("no master in the cluster has %q", "集群的主节点上都没有 %q", key)
				}
			}
			return r.Say("%s", "%s 个键", kit.Count(len(keys), "key", "keys")), nil
		}).In(expect.SyncWithin)
}
