package cluster

import (
	"context"
	"errors"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// The first port of the cluster in the source documents.
const firstClusterPort = 7001

// createClusterLesson: one command plans a cluster of six nodes, shows the plan and makes the cluster after a yes. It refuses nodes that are in use.
func createClusterLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/create", Chapter: chapterID, Items: []int{53, 58, 59, 60, 61, 134, 135, 136, 137, 138},
		After:    []string{"cluster/by-hand", "cluster/replicas"},
		Topology: twoOnEachHostTopology, Short: clusterkit.WithGossipTimeout,
		Begin: writeLeftoverKey, // so early that nobody can create the cluster before its step
		Steps: []kit.Step{
			{
				Name:     "count",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "count"}},
				Answer:   answerWhatFiveNodesMake,
				Commands: []kit.Cmd{kit.AtLab("plan 1 a b c a b")},
				Look:     []kit.Cmd{kit.AtLab("plan 1 a b c a"), kit.AtLab("plan 0 a b"), kit.AtLab("plan 1 a b c a b c")},
				Checks:   []kit.Check{expectPlanRequested("a plan was refused", "有一个方案被拒绝", isPlanRefused).For(60, 61)},
			},
			{
				Name:     "roles",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "roles"}},
				Answer:   answerWhichBecomeMasters,
				Commands: []kit.Cmd{kit.AtLab("plan 1")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectPlanRequested("a plan makes node-1, node-3 and node-5 masters", "有一个方案让 node-1、node-3、node-5 当主节点",
						func(f map[string]string) bool { return f["masters"] == "node-1 node-3 node-5" }).For(135, 137),
					expect.ClusterInfo(node1, "cluster_known_nodes", "1").For(138),
				},
			},
			{
				Name:     "crowded",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "crowded"}},
				Answer:   answerWhetherFourOnAHostWork,
				Commands: []kit.Cmd{kit.AtLab("plan 1 a a a a b c"), kit.AtLab("plan 1 a a a b b c")},
				Checks: []kit.Check{
					expectPlanRequested("a plan has a replica beside its master", "有一个方案把从节点放在了主节点旁边",
						func(f map[string]string) bool { return f["beside"] != "" }).For(137),
					expectPlanRequested("another plan has none", "另一个方案没有这种情况",
						func(f map[string]string) bool { return f["beside"] == "" && !isPlanRefused(f) }).For(137),
				},
			},
			{
				Name:     "leftover",
				Answer:   answerByError("creates", "refuses"),
				Do:       tryCreateCluster,
				Commands: []kit.Cmd{kit.At(node2, "FLUSHALL")},
				Look:     []kit.Cmd{kit.At(node2, "KEYS *"), kit.At(node1, "INFO cluster")},
				Checks: []kit.Check{
					expectCreateRefused("keys", "有节点里已经有键").For(59),
					expect.Reply(node2, "0", "DBSIZE").For(59),
					expectInClusterMode().For(53),
				},
			},
			{
				Name:     "create",
				Was:      []kit.FormerStep{{Lesson: "cluster/plan", Step: "accept"}},
				Answer:   answerByInfo(node1, "cluster_state", "ok", "no", "", "yes"),
				Commands: []kit.Cmd{kit.AtLab("create 1")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectSlotRanges("0-5460 node-1, 5461-10922 node-3, 10923-16383 node-5").For(58, 136, 138),
					expectOneReplicaEach().For(58, 134, 135, 137),
					expectClusterInfoOnAll("cluster_state", "ok").For(58, 134),
				},
			},
			{
				Name:   "again",
				Answer: answerByError("creates", "refuses"),
				Do:     tryCreateCluster,
				Checks: []kit.Check{
					expectCreateRefused("other nodes", "有节点已经认识其他节点").For(59),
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
	return expect.Stored(lastErrorVal, en, zh, func(r *kit.Run, text string) (seen string, err error) {
		if !strings.Contains(text, why) {
			err = r.Errorf("the reason is not %q", "原因不是 %q", why)
		}
		return text, err
	})
}

func tryCreateCluster(ctx context.Context, r *kit.Run) error {
	storeError(r, r.Lab.CreateCluster(ctx))
	return ctx.Err()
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

func expectCreateRefused(why, zh string) kit.Check {
	return expectFailedWith(why, "the lab's attempt to create a cluster was refused: "+why, "实验环境尝试创建集群时被拒绝："+zh)
}

// expectClusterInfoOnAll expects a field of CLUSTER INFO to have this value on every node.
func expectClusterInfoOnAll(field, want string) kit.Check {
	return expect.EachNode(func(node string) kit.Check { return expect.ClusterInfo(node, field, want) })
}

// expectInClusterMode expects every node to run with cluster-enabled yes.
func expectInClusterMode() kit.Check {
	return expect.EachNode(func(node string) kit.Check { return expect.Info(node, "cluster", "cluster_enabled", "1") })
}

// expectOneReplicaEach expects each master to have one replica, on another host.
func expectOneReplicaEach() kit.Check {
	return expect.That("each master has one replica, on another host", "每个主节点有一个从节点，且在另一台主机上",
		func(ctx context.Context, r *kit.Run) (string, error) {
			var seen []string
			has := map[string]int{}
			for _, n := range r.Lab.View(ctx).Nodes {
				if n.Role == lab.Replica {
					has[n.MasterID]++
					seen = append(seen, n.ID+" → "+n.MasterID)
				}
			}
			var err error
			if len(has) != 3 || len(seen) != 3 {
				err = r.Errorf("%d masters have %d replicas, not 3 masters one each", "%d 个主节点共有 %d 个从节点，而不是 3 个主节点各有一个", len(has), len(seen))
			} else if beside := r.Lab.Topology().Beside(); len(beside) > 0 {
				err = r.Errorf("on the same host as their masters: %s", "与主节点在同一台主机上：%s", strings.Join(beside, ", "))
			}
			return strings.Join(seen, ", "), err
		}).In(expect.GossipWithin)
}
