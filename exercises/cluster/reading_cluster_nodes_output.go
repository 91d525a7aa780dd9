package cluster

import (
	"context"
	"fmt"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// readingOutputLesson: what the fields of CLUSTER NODES and CLUSTER INFO mean, and when they change.
func readingOutputLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/reading", Chapter: chapterID, Items: []int{144, 145, 146, 147},
		Since:    version.Redis70,
		After:    []string{"cluster/create", "cluster/suspicion"},
		Topology: func() lab.Topology { return lab.Cluster(3, 1) }, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "line",
				Answer:   answerWhatEpochAReplicaHas,
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER REPLICAS {id:node-1}")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER MYID")},
				Checks: []kit.Check{
					expect.Called(node1, "cluster|replicas", 1).For(144),
					expectNodeLineHas(node1, node1, "myself,master", "", "0-5460").For(144),
					expectNodeLineHas(node1, node5, "slave", node1, "").For(144),
					expectEpochsAreDistinct().For(145),
				},
			},
			{
				Name:     "takeover",
				Answer:   answerWhatEpochWins,
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node5, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectNodeLineHas(node2, node5, "master", "", "0-5460").For(144),
					expectNodeLineHas(node2, node1, "slave", node5, "").For(144), expectNodeLineHas(node3, node1, "slave", node5, "").For(144),
					expectEpochsAreDistinct().For(145),
					expectHighestEpoch(node5).For(145),
				},
			},
			{
				Name:     "known",
				Answer:   answerByInfoFields(node3, "cluster_known_nodes", "cluster_size"),
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER INFO"), kit.At(node3, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Considers(node3, node1, view.HealthFail),
					expect.ClusterInfo(node3, "cluster_known_nodes", "6").For(146, 147),
					expect.ClusterInfo(node3, "cluster_size", "3").For(146, 147),
					expect.ClusterInfo(node3, "cluster_state", "ok").For(146),
					expectMyEpochMatches(node3).For(146),
				},
			},
			{
				Name:     "slots",
				Answer:   answerByInfoFields(node3, "cluster_slots_assigned", "cluster_slots_ok"),
				Commands: []kit.Cmd{kit.AtLab("kill " + node6 + " " + node2)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.ClusterInfo(node3, "cluster_slots_fail", "5462").For(146),
					expect.ClusterInfo(node3, "cluster_slots_ok", "10922").For(146),
					expect.ClusterInfo(node3, "cluster_slots_pfail", "0").For(146),
					expect.ClusterInfo(node3, "cluster_slots_assigned", "16384").For(146),
					expect.ClusterInfo(node3, "cluster_state", "fail").For(146),
				},
			},
		},
	}
}

// expectNodeLineHas expects a node's line about another node, or about itself, to have these flags, this master and these slots.
func expectNodeLineHas(at, about, flags, master, slots string) kit.Check {
	en, zh := fmt.Sprintf("CLUSTER NODES on %s: %s is %s", at, about, flags), fmt.Sprintf("%s 的 CLUSTER NODES：%s 是 %s", at, about, flags)
	if master != "" {
		en, zh = en+" of "+master, zh+"，主节点是 "+master
	}
	if slots != "" {
		en, zh = en+" with "+slots, zh+"，槽为 "+slots
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		l, err := clusterNodesLine(ctx, r, at, about)
		if err != nil {
			return "", err
		}
		id := "-"
		if master != "" {
			id = r.Expand("{id:" + master + "}")
		}
		if l.flags != flags || l.masterID != id || l.slots != slots || l.linkState != "connected" {
			err = r.Errorf("not %s %s … connected %s", "不是 %s %s … connected %s", flags, id, slots)
		}
		seen := fmt.Sprintf("%s %s … %d %s %s", l.flags, l.masterID, l.epoch, l.linkState, l.slots)
		meaning := about
		if master != "" {
			meaning = r.Say("the line of %s; that is the ID of %s", "%s 的一行；这是 %s 的 ID", about, master)
		}
		r.Cite(ctx, seen, meaning)
		return seen, err
	}).In(expect.GossipWithin)
}

// configEpochs returns the config epoch of each node, as node-2 knows it.
func configEpochs(ctx context.Context, r *kit.Run) (map[string]int64, error) {
	all := map[string]int64{}
	for _, n := range r.Lab.Nodes() {
		l, err := clusterNodesLine(ctx, r, node2, n.ID())
		if err != nil {
			return nil, err
		}
		all[n.ID()] = l.epoch
	}
	return all, nil
}

// expectEpochsAreDistinct expects each master to have a config epoch of its own, and each replica to show its master's epoch.
func expectEpochsAreDistinct() kit.Check {
	return expect.That("each master has a config epoch of its own, each replica shows its master's", "每个主节点的配置纪元各不相同，从节点显示主节点的纪元",
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := configEpochs(ctx, r)
			if err != nil {
				return "", err
			}
			has := map[int64]string{}
			for _, n := range r.View(ctx).Nodes {
				epoch := all[n.ID]
				switch {
				case n.Role == view.Replica && epoch != all[n.MasterID]:
					return clusterkit.FormatByNode(all), r.Errorf("%s and its master %s differ", "%s 与它的主节点 %s 不同", n.ID, n.MasterID)
				case n.Role == view.Master && has[epoch] != "":
					return clusterkit.FormatByNode(all), r.Errorf("%s and %s have the same epoch", "%s 与 %s 的纪元相同", n.ID, has[epoch])
				case n.Role == view.Master:
					has[epoch] = n.ID
				}
			}
			return clusterkit.FormatByNode(all), nil
		}).In(expect.GossipWithin)
}

func expectHighestEpoch(node string) kit.Check {
	return expect.That("the config epoch of "+node+" is higher than that of the other masters", node+" 的配置纪元高于其他主节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := configEpochs(ctx, r)
			if err == nil && (all[node] <= all[node2] || all[node] <= all[node3]) {
				err = r.Errorf("another master has the same or a higher one", "另一个主节点的纪元相同或更高")
			}
			return clusterkit.FormatByNode(all), err
		}).In(expect.GossipWithin)
}

// expectMyEpochMatches expects cluster_my_epoch to be the same as the epoch in the node's own line.
func expectMyEpochMatches(node string) kit.Check {
	return expect.That("cluster_my_epoch is the epoch in the node's own line", "cluster_my_epoch 就是节点自己那一行里的纪元",
		func(ctx context.Context, r *kit.Run) (string, error) {
			l, err := clusterNodesLine(ctx, r, node, node)
			if err != nil {
				return "", err
			}
			r.Cite(ctx, fmt.Sprintf("%s … %d %s", l.flags, l.epoch, l.linkState), "")
			return expect.ClusterInfo(node, "cluster_my_epoch", strconv.FormatInt(l.epoch, 10)).Probe(ctx, r)
		})
}

func answerWhatEpochAReplicaHas(ctx context.Context, r *kit.Run) (string, error) {
	all, err := configEpochs(ctx, r)
	switch all[node5] {
	case 0:
		return "zero", err
	case all[node1]:
		return "master", err
	}
	return "own", err
}

func answerWhatEpochWins(ctx context.Context, r *kit.Run) (string, error) {
	all, err := configEpochs(ctx, r)
	return expect.Either(all[node5] > max(all[node2], all[node3]), "higher", "same"), err
}
