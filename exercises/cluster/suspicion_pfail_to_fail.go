package cluster

import (
	"context"
	"fmt"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// suspicionLesson: a node that gets no answer suspects a failure, and a majority of the masters decides.
func suspicionLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/suspicion", Chapter: chapterID, Items: []int{99, 101, 240},
		After: []string{"cluster/redirects"}, Needs: []backend.Capability{backend.CanFault},
		Topology: clusterkit.ThreeMasters, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "one",
				Answer:   answerWhatOneNodeSays,
				Commands: []kit.Cmd{kit.AtLab("cut " + node1 + " " + node3 + " bus")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Considers(node1, node3, view.HealthPFail).For(99),
					expect.Considers(node2, node3, view.HealthOK).For(99),
					expect.ClusterInfo(node1, "cluster_state", "ok").For(99, 101),
					expectFailureReports(1).For(240),
				},
			},
			{
				Name:     "mended",
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER COUNT-FAILURE-REPORTS {id:node-3}")},
				Checks:   []kit.Check{expect.Considers(node1, node3, view.HealthOK), expectFailureReports(0).For(240)},
			},
			{
				Name:     "most",
				Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Down(node3),
					expect.Considers(node1, node3, view.HealthFail).For(99, 101),
					expect.Considers(node2, node3, view.HealthFail).For(99, 101),
				},
			},
		},
	}
}

// expectFailureReports expects node-2 to keep this many reports from others that node-3 does not answer.
func expectFailureReports(want int) kit.Check {
	return expect.That(fmt.Sprintf("node-2 keeps %s that node-3 is silent", kit.Count(want, "report", "reports")),
		fmt.Sprintf("node-2 上有 %d 份“node-3 没有响应”的报告", want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := expect.Ask(ctx, r, node2, "CLUSTER", "COUNT-FAILURE-REPORTS", r.Expand("{id:node-3}"))
			if err == nil && n != strconv.Itoa(want) {
				err = r.Errorf("not %d", "不是 %d 份", want)
			}
			return n, err
		}).In(expect.GossipWithin)
}

func answerWhatOneNodeSays(ctx context.Context, r *kit.Run) (string, error) {
	m, err := expect.Member(ctx, r, node1, node3)
	if err != nil {
		return "", err
	}
	return string(m.Health), nil
}
