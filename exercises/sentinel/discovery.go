package sentinel

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/confline"
	"redislab/node/redis/event"
)

// discoveryLesson: sentinels get the master's address and find out everything else.
func discoveryLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/discovery", Items: []int{37, 216, 218, 283},
		After: []string{"sentinel/first-look"}, Needs: []backend.Capability{backend.CanFault},
		Topology: oneReplicaKnownTopology,
		Begin:    storeKnownNodes,
		Steps: []kit.Step{
			{
				Name:     "replica",
				Answer:   answerWhoTellsOfTheReplica,
				Commands: []kit.Cmd{kit.At(node3, "REPLICAOF {host:"+node1+"} {port:"+node1+"}")},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster")},
				Checks: []kit.Check{
					expect.Follows(node3, node1),
					expectDiscoveredTwo(sentinel1, "num-slaves", replicaDiscoveryKey).For(37, 216),
					expectDiscoveredTwo(sentinel2, "num-slaves", replicaDiscoveryKey).For(37, 216),
					expectEventReported(sentinel1, "+slave").In(discoveryTimeout).For(216),
					expectReplicaDiscovered(sentinel1, node3).For(37, 216),
				},
			},
			{
				Name:     "sentinel",
				Commands: []kit.Cmd{kit.At(sentinel3, "SENTINEL MONITOR mymaster {host:"+node1+"} {port:"+node1+"} 2")},
				Look:     []kit.Cmd{kit.At(sentinel3, "SENTINEL SENTINELS mymaster"), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectDiscoveredTwo(sentinel3, "num-other-sentinels", sentinelDiscoveryKey).For(218),
					expectDiscoveredTwo(sentinel1, "num-other-sentinels", sentinelDiscoveryKey).For(218),
					expectDiscoveredTwo(sentinel2, "num-other-sentinels", sentinelDiscoveryKey).For(218),
					expectDiscoveredTwo(sentinel3, "num-slaves", sentinelDiscoveryKey).For(216),
				},
			},
			{
				Name:     "file",
				Commands: []kit.Cmd{kit.AtLab("cut " + sentinel3 + " " + node1), kit.AtLab("restart " + sentinel3)},
				Look:     []kit.Cmd{kit.At(sentinel3, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Restarted(sentinel3), expectLinkCut(sentinel3, node1),
					expectConfigListsNodes(sentinel3, "known-replica", node2, node3).For(283),
					expectConfigListsNodes(sentinel3, "known-sentinel", sentinel1, sentinel2).For(283),
					expectConfigListsNodes(sentinel1, "known-replica", node2, node3).For(283),
					expectConfigListsNodes(sentinel1, "known-sentinel", sentinel2, sentinel3).For(218, 283),
					expectMasterField(sentinel3, "num-slaves", "2").In(time.Second).For(283),
					expectMasterField(sentinel3, "num-other-sentinels", "2").In(time.Second).For(283),
				},
			},
		},
	})
}

// oneReplicaKnownTopology returns a master with one replica and two sentinels. Another server and another sentinel are not connected to
// them yet.
func oneReplicaKnownTopology() lab.Topology {
	t := lab.OneToMany(1)
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node3})
	t = t.WithSentinels(2, backend.Watch{Name: lab.MyMaster, Master: node1, Quorum: 2, Settings: timeoutDirectives()})
	return t.WithSentinels(1).WithSplitPorts(firstDataPort, firstSentinelPort)
}

const replicaDiscoveryKey, sentinelDiscoveryKey = "found-replica", "found-sentinel"

// storeKnownNodes stores the initial counts for the prose.
func storeKnownNodes(ctx context.Context, r *kit.Run) error {
	f, err := sentinelMasterFields(ctx, r, sentinel1)
	kit.Key[string]("num-slaves").Set(r, f["num-slaves"])
	kit.Key[string]("num-other-sentinels").Set(r, f["num-other-sentinels"])
	return err
}

// discoveryTime returns how long a sentinel needed to find a node. The time starts with the replica's first copy or with SENTINEL
// MONITOR, because before that the learner may still be reading.
func discoveryTime(r *kit.Run, sentinel, what string) time.Duration {
	there, reports := expect.Match(func(e view.Event) bool { return e.Kind == event.ReplicaOnline }), "+slave"
	if what == sentinelDiscoveryKey {
		there, reports = matchEvent(sentinel3, "+monitor"), "+sentinel"
	}
	began, known := expect.FirstEvent(r, there)
	found, told := expect.FirstEvent(r, matchEvent(sentinel, reports))
	if !known || !told { // it was too fast for the lab to see
		return 0
	}
	return max(0, found.At.Sub(began.At))
}

// discoveryTimeout is longer than the INFO period of ten seconds and the steps around it.
const discoveryTimeout = 20 * time.Second

// expectDiscoveredTwo expects a count of SENTINEL MASTER to be 2, and measures how long that took.
func expectDiscoveredTwo(sentinel, name, what string) kit.Check {
	c := expectMasterField(sentinel, name, "2").In(discoveryTimeout)
	return andThen(c, func(_ context.Context, r *kit.Run, seen string) (string, error) {
		after := kit.Key[string](what + sentinel)
		if after.Or(r, "") == "" {
			d := discoveryTime(r, sentinel, what)
			after.Set(r, kit.Seconds(d))
			r.Measure("time until "+sentinel+" knew it", sentinel+" 得知用时", d)
		}
		return r.Say("%s, after %s", "%s，用时 %s", seen, after.Or(r, "")), nil
	})
}

// expectReplicaDiscovered expects a sentinel to list a replica that no sentinel's file named at the start.
func expectReplicaDiscovered(sentinel, node string) kit.Check {
	return expectListsReplica(sentinel, node, "slave").In(discoveryTimeout).Named(
		"SENTINEL REPLICAS on "+sentinel+" lists "+node+", which no sentinel was told of",
		sentinel+" 的 SENTINEL REPLICAS 列出了 "+node+"，而没有人告诉过哨兵")
}

// expectConfigListsNodes expects a sentinel's file to name exactly these nodes, in lines that the sentinel wrote itself.
func expectConfigListsNodes(sentinel, directive string, nodes ...string) kit.Check {
	return expect.That(fmt.Sprintf("the file of %s has %s for %s", sentinel, directive, strings.Join(nodes, " and ")),
		fmt.Sprintf("%s 的配置文件里有 %s 的 %s 行", sentinel, strings.Join(nodes, " 和 "), directive),
		func(_ context.Context, r *kit.Run) (string, error) {
			lines, err := configLinesWithPrefix(r, sentinel, "sentinel "+directive+" "+lab.MyMaster)
			if err != nil {
				return "", err
			}
			var ids []string
			for _, l := range lines {
				w := confline.Parse(l).Words
				if len(w) >= 5 { // sentinel known-replica mymaster IP PORT …
					ids = append(ids, expect.NodeAt(r, w[3]+":"+w[4]))
				}
			}
			slices.Sort(ids)
			return directive + ": " + strings.Join(ids, ", "),
				expect.ErrorIf(r, !slices.Equal(ids, nodes), "it should be %s", "应该是 %s", strings.Join(nodes, ", "))
		}).In(discoveryTimeout)
}

// expectLinkCut expects the link between two nodes to be cut, so that neither can have learned anything from the other.
func expectLinkCut(a, b string) kit.Check {
	return expect.That("the link between "+a+" and "+b+" is cut", a+" 与 "+b+" 之间的连接已切断",
		func(_ context.Context, r *kit.Run) (string, error) {
			for _, f := range r.Lab.Faults() {
				if f.Kind == rule.Cut && (f.Touches(a, b, view.SentinelLink) || f.Touches(b, a, view.SentinelLink)) {
					return f.String(), nil
				}
			}
			return "", r.Errorf("this link is not cut", "这条连接没有切断")
		})
}

func answerWhoTellsOfTheReplica(ctx context.Context, r *kit.Run) (string, error) {
	f, err := sentinelMasterFields(ctx, r, sentinel1)
	switch {
	case err != nil:
		return "", err
	case f["num-slaves"] == "2":
		return "finds", nil
	}
	if role, err := expect.Field(ctx, r, node3, "replication", "role"); err != nil || role == "master" {
		return "refuses", err
	}
	return "nothing", nil
}
