package clusterwork

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// stockKey is a key that belongs to node-1.
var stockKey = view.KeyIn(clusterkit.FirstSlot1) + ":stock"

// replicaRankLesson: one of two replicas lags behind. Clients that read there get old data, and the other replica is elected.
func replicaRankLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/which-replica", Items: []int{104, 117, 170, 312},
		Since:    version.Redis70,
		After:    []string{"clusterwork/failover", "cluster/replicas"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: clusterkit.SixNodesPlusReplica,
		Short:    clusterkit.WithRestartTimeout, // in Valkey 9, the head start of node-5 shrinks with the node timeout
		Steps: []kit.Step{
			{
				Name:     "equal",
				Commands: []kit.Cmd{kit.At(node1, "SET "+stockKey+" 10")},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication")},
				Checks:   []kit.Check{expect.Get(node1, stockKey, "10"), expectBothInSync().For(170)},
			},
			{
				Name:   "behind",
				Answer: expect.AnswerWhen("old", "new", isOldValueRead),
				Commands: []kit.Cmd{
					kit.AtLab("cut " + node1 + " " + node7 + " replication"), kit.At(node1, "SET "+stockKey+" 9"),
					kit.At(node7, "READONLY"), kit.At(node7, "GET "+stockKey),
				},
				Look:   []kit.Cmd{kit.At(node7, "CLUSTER SHARDS"), kit.At(node5, "INFO replication"), kit.At(node7, "INFO replication")},
				Checks: []kit.Check{expectReplicaReads(node5, "9").For(117), expectReplicaReads(node7, "10").For(117), expectKnowsWhoIsAhead().For(104)},
			},
			{
				Name:     "kill",
				Answer:   answerWhoIsMaster,
				Solve:    killMasterWhileReplicaLags,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(104, 312), expectWaitedByRank().For(104), expect.Follows(node7, node5).In(clusterkit.ElectionTimeout)},
			},
		},
	})
}

// expectBothInSync expects the master to list two replicas that have received everything.
func expectBothInSync() kit.Check {
	return expect.That("node-1 lists two replicas as online, both at its own offset", "node-1 列出两个在线的从节点，偏移量都与自己相同",
		func(ctx context.Context, r *kit.Run) (string, error) {
			info, err := expect.Section(ctx, r, node1, "replication")
			if err != nil {
				return "", err
			}
			at := info["master_repl_offset"]
			for _, line := range []string{info["slave0"], info["slave1"]} {
				if !strings.Contains(line, "state=online") || !strings.Contains(line, "offset="+at+",") {
					err = r.Errorf("both must be online and at offset %s", "两个都要在线，偏移量都要是 %s", at)
				}
			}
			var parts []string
			for _, name := range []string{"slave0", "slave1"} {
				_, state, _ := strings.Cut(info[name], ",state=")
				parts = append(parts, name+":…state="+state)
			}
			r.Cite(ctx, strings.Join(append(parts, "master_repl_offset:"+at), " "), "")
			return r.Say("offset %s, replicas: %s; %s", "偏移量 %s，从节点：%s；%s", at, info["slave0"], info["slave1"]), err
		})
}

// readFromReplica returns a function that reads a key from a replica, like a client that accepts old data.
func readFromReplica(node string) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := clusterkit.SendOnOneConnection(ctx, r, node, []string{"READONLY"}, []string{"GET", stockKey})
		return v.Text, errors.Join(err, v.Err())
	}
}

func expectReplicaReads(node, want string) kit.Check {
	return expect.Is(fmt.Sprintf("after READONLY, %s answers GET %s with %s", node, stockKey, want),
		fmt.Sprintf("发送 READONLY 之后，%s 对 GET %s 返回 %s", node, stockKey, want), want, readFromReplica(node))
}

func isOldValueRead(ctx context.Context, r *kit.Run) (bool, error) {
	got, err := readFromReplica(node7)(ctx, r)
	return got == "10", err
}

// expectKnowsWhoIsAhead expects node-7 to know that the other replica has more data. In an election it then waits for that replica.
func expectKnowsWhoIsAhead() kit.Check {
	return expect.That("node-7 has heard that node-5 has more data", "node-7 已经得知 node-5 的数据更多",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node7)
			if err != nil {
				return "", err
			}
			shards, err := n.Client().ClusterShards(ctx).Result()
			if err != nil {
				return "", err
			}
			at := map[string]int64{}
			for _, s := range shards {
				for _, m := range s.Nodes {
					at[m.ID] = m.ReplicationOffset
				}
			}
			ahead, mine := at[r.Lab.Node(node5).ClusterID()], at[n.ClusterID()]
			return r.Say("offsets in its CLUSTER SHARDS: %s %d, %s %d", "它的 CLUSTER SHARDS 中的偏移量：%s %d，%s %d", node5, ahead, node7, mine),
				expect.ErrorIf(r, ahead <= mine, "%s does not know yet that %s is ahead", "%s 还不知道 %s 领先", node7, node5)
		})
}

func answerWhoIsMaster(ctx context.Context, r *kit.Run) (string, error) {
	n, err := r.Lab.FindOwner(ctx, clusterkit.FirstSlot1)
	if err != nil {
		return "", err
	}
	return n.ID(), nil
}

// killMasterWhileReplicaLags kills the master. node-7 waits up to a second longer than node-5 before it asks for votes, which may not be enough on a busy
// machine. So once node-7 has scheduled its election, its messages don't reach the masters until node-5 has won. Simulated time doesn't
// need this.
func killMasterWhileReplicaLags(ctx context.Context, r *kit.Run) error {
	if _, err := r.Type(ctx, kit.AtLab("kill "+node1)); err != nil || r.Simulated() {
		return err
	}
	won := clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5)
	err := r.Until(ctx, clusterkit.ElectionTimeout, r.Say("%s puts its election off", "%s 推迟选举", node7), func(ctx context.Context) error {
		if len(clusterkit.EventsOfKind(r, event.ClusterDelay, node7)) > 0 {
			return nil
		}
		_, err := won.Probe(ctx, r) // if node-5 has won already, there is nothing to wait for
		return err
	})
	if err != nil {
		return err
	}
	for _, m := range clusterkit.Masters()[1:] {
		if err := r.Lab.Parts().Faults.CutOneWay(ctx, node7, m, view.BusLink); err != nil {
			return err
		}
	}
	err = expect.Await(won)(ctx, r)
	for _, m := range clusterkit.Masters()[1:] {
		err = errors.Join(err, r.Lab.HealLink(node7, m))
	}
	return err
}

// electionDelayUnitMs is the unit of the time that a replica waits before it asks for votes: one unit, a random time of up to another, and
// two for each replica that has more data. Valkey 9 makes the unit a thirtieth of the node timeout at most, and may let the best replica ask at once.
const electionDelayUnitMs = 500

// expectWaitedByRank expects that node-5 asked for votes within two units, and that node-7 scheduled its request two units later. On a busy
// machine node-7 may hear about the new master before that.
func expectWaitedByRank() kit.Check {
	return expect.That("node-5 asked for votes within a second, node-7 waited longer", "node-5 在一秒内请求投票，node-7 等得更久",
		func(_ context.Context, r *kit.Run) (string, error) {
			unit, least := electionDelayUnitMs, electionDelayUnitMs
			if r.Version().Behaves(version.Valkey90) {
				unit, least = min(unit, int(clusterkit.NodeTimeoutVal.Or(r, 0).Milliseconds()/30)), 0
			}
			delay := map[string]int{node5: -1, node7: 3 * unit}
			var seen []string
			for _, e := range clusterkit.EventsOfKind(r, event.ClusterDelay, "") {
				ms, err := strconv.Atoi(e.Fields["delay"])
				if err != nil {
					return "", err
				}
				delay[e.Node] = ms
				seen = append(seen, r.Say("%s: rank %s, %d ms", "%s：排名 %s，%d 毫秒", e.Node, e.Fields["rank"], ms))
			}
			var err error
			if d := delay[node5]; d < least || d > 2*electionDelayUnitMs || delay[node7] < max(3*unit, d) {
				err = r.Errorf("%s must wait %d ms or longer, %s less", "%s 要等待 %d 毫秒以上，%s 要比它短", node7, 3*unit, node5)
			}
			return strings.Join(seen, "; "), err
		})
}
