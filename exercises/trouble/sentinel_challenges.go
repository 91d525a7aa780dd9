package trouble

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

func sentinelTopology(count, replicas int) lab.Topology {
	return lab.Sentinel(count, replicas, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000"))
}

const sentinelResetCommand = "SENTINEL RESET " + lab.MyMaster

// noQuorumChallenge: the sentinels' configuration was copied from a larger installation.
func noQuorumChallenge() kit.Exercise {
	fault := expect.Sequence(kit.Lines(replkit.SetQuorum("4", sentinel1, sentinel2, sentinel3)...), killMaster())
	reachQuorum := checkOnEachNode(replkit.ReachesQuorum, sentinel1, sentinel2, sentinel3)
	return newChallenge("no-quorum", sentinelTopology(3, 2), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER "+lab.MyMaster), kit.At(sentinel1, "SENTINEL SENTINELS "+lab.MyMaster)},
		Commands: replkit.SetQuorum("2", sentinel1, sentinel2, sentinel3),
		Checks:   append(reachQuorum, expectAcceptsWrites(node1, node2, node3)),
		Pitfalls: []kit.Pitfall{
			{Name: "start-again", Commands: []kit.Cmd{kit.AtLab("restart node-1")}},
			{Name: "reset", Commands: commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3)},
		},
	})
}

// killMaster kills the master and waits until all sentinels have noticed, as the symptoms say.
func killMaster() expect.Action {
	noticed := checkOnEachNode(replkit.SeesMasterDown, sentinel1, sentinel2, sentinel3)
	return expect.Sequence(kit.Lines(kit.AtLab("kill node-1")), awaitChecks(noticed...))
}

// noCandidateChallenge: no replica may be promoted.
func noCandidateChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(commandOnAllNodes("CONFIG SET replica-priority 0", node2, node3)...),
		awaitChecks(checkOnEachNode(func(s string) kit.Check {
			return replkit.BothReplicas(s, "may promote no replica", "不能提升任何从节点",
				func(n view.SeenNode) bool { return n.Priority == 0 })
		}, sentinel1, sentinel2, sentinel3)...),
		killMaster(),
	)
	return newChallenge("no-candidate", sentinelTopology(3, 2), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS "+lab.MyMaster), kit.At(node2, "INFO replication")},
		Commands: commandOnAllNodes("CONFIG SET replica-priority 100", node2, node3),
		Checks:   []kit.Check{expectAcceptsWrites(node2, node3)},
		Pitfalls: []kit.Pitfall{{Name: "by-hand", Commands: commandOnAllNodes("SENTINEL FAILOVER "+lab.MyMaster, sentinel1, sentinel2, sentinel3)}},
	})
}

// wrongAnnouncedAddressChallenge: replicas announce an address where no node is.
func wrongAnnouncedAddressChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(commandOnAllNodes("SENTINEL DEBUG INFO-PERIOD 1000", sentinel1, sentinel2, sentinel3)...), // otherwise everybody waits for ten seconds
		kit.Lines(
			kit.At(node2, "CONFIG SET replica-announce-port {port:nobody}"), kit.At(node3, "CONFIG SET replica-announce-port {port:nobody-2}"),
			kit.At(node1, "CLIENT KILL TYPE replica"),
		),
		awaitChecks(expectListsPorts("{port:nobody}", "{port:nobody-2}")),
		kit.Lines(commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3)...), // the sentinels also remember the replicas' real addresses, and never forget them on their own
		awaitChecks(checkOnEachNode(func(s string) kit.Check {
			return replkit.BothReplicas(s, "reaches no replica", "连不上任何从节点",
				func(n view.SeenNode) bool { return n.SDown })
		}, sentinel1, sentinel2, sentinel3)...),
	)
	return newChallenge("nobody-there", sentinelTopology(3, 2), fault, kit.Step{
		Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS "+lab.MyMaster), kit.At(node1, "INFO replication")},
		Commands: slices.Concat(commandOnAllNodes("CONFIG SET replica-announce-port 0", node2, node3),
			[]kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica"), kit.AtLab("wait 3s")}, commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3)),
		Checks:   checkOnEachNode(replkit.ReachesBothReplicas, sentinel1, sentinel2, sentinel3),
		Pitfalls: []kit.Pitfall{{Name: "reset", Commands: append(commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3), kit.AtLab("wait 15s"))}},
	})
}

// expectListsPorts expects the master to list its replicas with these ports, in any order.
func expectListsPorts(ports ...string) kit.Check {
	return expect.That("the master knows the announced ports", "主节点知道从节点公布的端口", func(ctx context.Context, r *kit.Run) (string, error) {
		text, err := expect.Ask(ctx, r, node1, "INFO", "replication")
		for _, port := range ports {
			if port = r.Expand(port); err == nil && !strings.Contains(text, ",port="+port+",") {
				err = r.Errorf("port %s is missing", "缺少端口 %s", port)
			}
		}
		return "", err
	})
}

// staleSentinelsChallenge: sentinels that are long gone still count.
func staleSentinelsChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(kit.AtLab("kill sentinel-3"), kit.AtLab("kill sentinel-4"), kit.AtLab("kill sentinel-5")),
		awaitChecks(expect.Fails(sentinel1, "NOQUORUM", "SENTINEL", "CKQUORUM", lab.MyMaster)),
	)
	return newChallenge("ghosts", sentinelTopology(5, 1), fault, kit.Step{
		Look: []kit.Cmd{
			kit.At(sentinel1, "SENTINEL CKQUORUM "+lab.MyMaster),
			kit.At(sentinel1, "SENTINEL SENTINELS "+lab.MyMaster),
		},
		Commands: append(commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2),
			replkit.SetQuorum("2", sentinel1, sentinel2)...),
		Checks: []kit.Check{
			replkit.ReachesQuorum(sentinel1), replkit.ReachesQuorum(sentinel2),
			expectKnowsOneSentinel(sentinel1, sentinel2), expectKnowsOneSentinel(sentinel2, sentinel1),
		},
		Pitfalls: []kit.Pitfall{{Name: "lower-quorum", Commands: replkit.SetQuorum("1", sentinel1, sentinel2)}},
	})
}

// expectKnowsOneSentinel expects a sentinel to know exactly one other sentinel.
func expectKnowsOneSentinel(sentinel, other string) kit.Check {
	return expect.That(sentinel+" knows "+other+", and no other sentinel", sentinel+" 只认识 "+other+" 这一个哨兵",
		func(ctx context.Context, r *kit.Run) (string, error) {
			others, err := replkit.Peers(ctx, r, sentinel, "SENTINELS")
			if err != nil {
				return "", err
			}
			var seen []string
			for _, s := range others {
				seen = append(seen, s.NodeID)
			}
			return strings.Join(seen, ", "), expect.ErrorIf(r, !slices.Equal(seen, []string{other}), "it should know only %s", "应该只认识 %s", other)
		}).In(recoveryTimeout)
}
