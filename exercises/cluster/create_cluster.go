package cluster

import (
	"context"
	"errors"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// createClusterLesson: one command plans a cluster of six nodes, shows the plan and makes the cluster after a yes. It refuses nodes that are in use.
func createClusterLesson() kit.Exercise {
	create, five := program.Create(sixNodeIDs()...), program.Create(sixNodeIDs()[:5]...)
	tooFew := program.Printed(five, "requires at least 3 master nodes")
	accept := kit.AtLab(create.Line + " --cluster-yes")
	return kit.Exercise{
		ID: "cluster/create", Chapter: chapterID, Items: []int{53, 58, 59, 60, 61, 134, 135, 136, 137, 138},
		After:    []string{"cluster/by-hand", "cluster/replicas"},
		Topology: func() lab.Topology { return lab.Cluster(3, 1).Unassembled().WithPorts(clusterkit.FirstPort) },
		Short:    clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:   "count",
				Was:    []kit.FormerStep{{Lesson: "cluster/plan", Step: "count"}},
				Answer: answerByCheck(tooFew, "refused", "two"),
				Do:     program.Try(five),
				Look:   []kit.Cmd{five},
				Checks: []kit.Check{tooFew.For(60, 61), expect.ClusterInfo(node1, "cluster_slots_assigned", "0")},
			},
			{
				Name:     "roles",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "roles"}},
				Answer:   answerWhichBecomeMasters,
				Commands: []kit.Cmd{program.Answering("no", create)},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectPlanRequested().For(135),
					expect.LostAfter(expect.ClusterInfo(node1, "cluster_known_nodes", "1"), expect.Kind(event.ClusterNode, node1)).For(138),
				},
			},
			{
				Name:   "crowded",
				Was:    []kit.FormerStep{{Lesson: "cluster/plan", Step: "crowded"}},
				Answer: answerWhetherFourOnAHostWork,
				Checks: []kit.Check{expectBesideMaster("a a a a b c", 1).For(137), expectBesideMaster("a a b b c c", 0).For(137)},
			},
			{
				Name:     "leftover",
				Answer:   answerByCheck(program.NotEmpty(accept, node2), "refuses", "creates"),
				Do:       expect.Sequence(writeLeftoverKey, program.Try(accept)),
				Commands: []kit.Cmd{kit.At(node2, "FLUSHALL")},
				Look:     []kit.Cmd{kit.At(node2, "KEYS *"), kit.At(node1, "INFO cluster")},
				Checks: []kit.Check{
					program.NotEmpty(accept, node2).For(59),
					expect.Reply(node2, "0", "DBSIZE").For(59),
					expectInClusterMode().For(53),
				},
			},
			{
				Name:     "create",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "accept"}},
				Answer:   answerByInfo(node1, "cluster_state", "ok", "no", "", "yes"),
				Commands: []kit.Cmd{accept},
				Look:     []kit.Cmd{program.Check(node1), kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectSlotRanges("0-5460 node-1, 5461-10922 node-2, 10923-16383 node-3").For(58, 136, 138),
					expectOneReplicaEach().For(58, 134, 135),
					clusterkit.AllReport("cluster_state", "ok").For(58, 134),
				},
			},
			{
				Name:   "again",
				Answer: answerByCheck(program.NotEmpty(accept, node1), "refuses", "creates"),
				Do:     program.Try(accept),
				Checks: []kit.Check{
					program.NotEmpty(accept, node1).For(59),
					expect.ClusterInfo(node1, "cluster_state", "ok").For(59),
				},
			},
		},
	}
}

// lastErrorVal is the error of the last thing that the lab tried and that should fail, "" if it worked.
const lastErrorVal kit.Key[string] = "attempt"

func storeError(r *kit.Run, err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	lastErrorVal.Set(r, text)
}

func answerByError(works, fails string) answerFunc {
	return expect.AnswerByValue(lastErrorVal, func(text string) bool { return text == "" }, works, fails)
}

// expectFailedWith expects the last attempt to have failed for this reason.
func expectFailedWith(why, en, zh string) kit.Check {
	return expect.Stored(lastErrorVal, en, zh, func(r *kit.Run, text string) (string, error) {
		return text, expect.ErrorIf(r, !strings.Contains(text, why), "the reason is not %q", "原因不是 %q", why)
	})
}

// writeLeftoverKey leaves a key on a node, as if it had been in use before.
func writeLeftoverKey(ctx context.Context, r *kit.Run) error {
	if err := clusterkit.SendHidden(ctx, r, node2, "CONFIG SET cluster-require-full-coverage no", "CLUSTER ADDSLOTS 866"); err != nil {
		return err
	}
	err := r.Until(ctx, expect.GossipWithin, r.Say("leaving a key on %s", "在 %s 上留下一个键", node2), func(ctx context.Context) error {
		return clusterkit.SendHidden(ctx, r, node2, "SET hello world")
	})
	return errors.Join(err, clusterkit.SendHidden(ctx, r, node2, "CLUSTER DELSLOTS 866", "CONFIG SET cluster-require-full-coverage yes"))
}

// expectInClusterMode expects every node to run with cluster-enabled yes.
func expectInClusterMode() kit.Check {
	return expect.EachNode(func(node string) kit.Check { return expect.Info(node, "cluster", "cluster_enabled", "1") })
}

// expectOneReplicaEach expects each master to have one replica.
func expectOneReplicaEach() kit.Check {
	return expect.That("each master has one replica", "每个主节点有一个从节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.ClusterNodes(ctx, r)
			if err != nil {
				return "", err
			}
			var seen []string
			has := map[string]int{}
			for _, n := range v.Nodes {
				if n.Role == view.Replica {
					has[n.MasterID]++
					seen = append(seen, n.ID+" → "+n.MasterID)
				}
			}
			return strings.Join(seen, ", "),
				expect.ErrorIf(r, len(has) != 3 || len(seen) != 3, "expected 3 masters with one replica each", "应为 3 个主节点各有一个从节点")
		}).In(expect.GossipWithin)
}
