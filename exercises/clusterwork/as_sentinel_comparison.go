package clusterwork

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// The master and replica that sentinels watch, beside the cluster.
const (
	sentinelWatchedMaster  = "node-5"
	sentinelWatchedReplica = "node-6"
)

// shortFailoverTimeout is a short failover-timeout. After a split vote, the sentinels soon try again.
const shortFailoverTimeout = "3000"

// clusterAndSentinelTopology returns a cluster in which one master has a replica, and a separate master with a replica that three
// sentinels watch.
func clusterAndSentinelTopology(timeout string) lab.Topology {
	t := lab.Cluster(3, 0, backend.Directive{Name: clusterkit.NodeTimeoutDirective, Value: timeout})
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node4, Cluster: true, Follows: node1},
		backend.NodeSpec{ID: sentinelWatchedMaster}, backend.NodeSpec{ID: sentinelWatchedReplica, Follows: sentinelWatchedMaster})
	settings := []backend.Directive{{Name: "down-after-milliseconds", Value: timeout}, {Name: "failover-timeout", Value: shortFailoverTimeout}}
	return t.WithSentinels(3, backend.Watch{Name: lab.MyMaster, Master: sentinelWatchedMaster, Quorum: 2, Settings: settings}).WithPorts(clusterkit.FirstPort)
}

// versusSentinelLesson: a cluster and Sentinel each lose a master at the same moment. Both replace it in the same stages.
func versusSentinelLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/as-sentinel", Items: []int{107},
		After:    []string{"clusterwork/which-replica", "sentinel/failover"},
		Topology: func() lab.Topology { return clusterAndSentinelTopology(clusterkit.DefaultNodeTimeoutMs) },
		Short:    func(lab.Topology) lab.Topology { return clusterAndSentinelTopology(clusterkit.ShortNodeTimeoutMs) },
		Steps: []kit.Step{{
			Name:     "both",
			Answer:   expect.AnswerWhen("sentinel", "replica", sentinelIsElected),
			Commands: []kit.Cmd{kit.AtLab("kill " + node1 + " " + sentinelWatchedMaster)},
			Checks: []kit.Check{
				clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node4).For(107), expect.Role(sentinelWatchedReplica, "master").In(clusterkit.ElectionTimeout).For(107),
				expectSameStages().For(107),
			},
		}},
	})
}

// latestSentinelFailover returns the latest failover of the master that the sentinels watch.
func latestSentinelFailover(r *kit.Run) (view.Failover, error) {
	all := view.Failovers(r.Events(), lab.MyMaster)
	if len(all) == 0 {
		return view.Failover{}, r.Errorf("no sentinel has noticed yet that %s is down", "还没有哨兵发现 %s 已下线", sentinelWatchedMaster)
	}
	return all[len(all)-1], nil
}

// expectSameStages expects the same stages of both failovers: one node misses the master, a majority agrees, nodes vote,
// and a node wins.
func expectSameStages() kit.Check {
	return expect.That("both: one suspects the master, enough agree, they vote, one wins", "两者都经历：发现失联、多数确认、投票、当选",
		func(_ context.Context, r *kit.Run) (string, error) {
			cluster, err := clusterkit.LatestFailover(r, node1)
			if err != nil {
				return "", err
			}
			sentinel, err := latestSentinelFailover(r)
			if err != nil {
				return "", err
			}
			a, errA := describeStageTimes(r, cluster, view.StagePFail, view.StageFail, view.StageTry, view.StageVote, view.StageElected)
			b, errB := describeStageTimes(r, sentinel, view.StageSDown, view.StageODown, view.StageTry, view.StageVote, view.StageElected)
			return r.Say("cluster: %s; Sentinel: %s", "集群：%s；哨兵：%s", a, b), cmp.Or(errA, errB)
		}).In(clusterkit.ElectionTimeout)
}

// describeStageTimes lists when a failover reached these stages. The error names the first that is missing.
func describeStageTimes(r *kit.Run, f view.Failover, names ...string) (seen string, err error) {
	var list []string
	for _, name := range names {
		if s, received := f.First(name); received {
			list = append(list, fmt.Sprintf("%s %s", name, kit.Seconds(s.After)))
		} else if err == nil {
			err = r.Errorf("the failover of %s has not reached the stage %s", "%s 的故障转移还没有到 %s 阶段", f.Master, name)
		}
	}
	return strings.Join(list, ", "), err
}

// sentinelIsElected reports whether a sentinel won the sentinels' votes, and not the replica.
func sentinelIsElected(_ context.Context, r *kit.Run) (bool, error) {
	f, err := latestSentinelFailover(r)
	s, _ := f.First(view.StageElected)
	return strings.HasPrefix(s.Node, "sentinel"), err
}
