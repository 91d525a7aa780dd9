package trouble

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/resp"
)

func sentinelTopology(count, replicas int) lab.Topology {
	return lab.Sentinel(count, replicas, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000"))
}

// setQuorumCommands returns lines that set the quorum of several sentinels.
func setQuorumCommands(quorum string, sentinels ...string) []kit.Cmd {
	return commandOnAllNodes("SENTINEL SET "+lab.MyMaster+" quorum "+quorum, sentinels...)
}

const sentinelResetCommand = "SENTINEL RESET " + lab.MyMaster

// noQuorumChallenge: the sentinels' configuration was copied from a larger installation.
func noQuorumChallenge() kit.Exercise {
	return newChallenge("no-quorum", sentinelTopology(3, 2), expect.Sequence(kit.Lines(setQuorumCommands("4", sentinel1, sentinel2, sentinel3)...), killMaster()), kit.Step{
		Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER "+lab.MyMaster), kit.At(sentinel1, "SENTINEL SENTINELS "+lab.MyMaster)},
		Commands: setQuorumCommands("2", sentinel1, sentinel2, sentinel3),
		Checks:   append(checkOnEachNode(expectQuorumReachable, sentinel1, sentinel2, sentinel3), expectAcceptsWrites(node1, node2, node3)),
		Pitfalls: []kit.Pitfall{
			{Name: "start-again", Commands: []kit.Cmd{kit.AtLab("restart node-1")}},
			{Name: "reset", Commands: commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3)},
		},
	})
}

// killMaster kills the master and waits until all sentinels have noticed, as the symptoms say.
func killMaster() expect.Action {
	return expect.Sequence(kit.Lines(kit.AtLab("kill node-1")), awaitChecks(checkOnEachNode(func(s string) kit.Check {
		return expect.That(s+" considers the master down", s+" 认为主节点已下线", func(ctx context.Context, r *kit.Run) (string, error) {
			f, err := expect.SentinelMaster(ctx, r, s, lab.MyMaster)
			if err != nil {
				return "", err
			}
			return f["flags"], expect.ErrorIf(r, !expect.HasFlag(f, "s_down"), "not yet", "还没有")
		})
	}, sentinel1, sentinel2, sentinel3)...))
}

// expectQuorumReachable expects a sentinel to reach its quorum.
func expectQuorumReachable(sentinel string) kit.Check {
	return expect.That(sentinel+" can find a quorum", sentinel+" 能达到 quorum", func(ctx context.Context, r *kit.Run) (string, error) {
		return expect.Ask(ctx, r, sentinel, "SENTINEL", "CKQUORUM", lab.MyMaster)
	}).In(recoveryTimeout)
}

// noCandidateChallenge: no replica may be promoted.
func noCandidateChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(commandOnAllNodes("CONFIG SET replica-priority 0", node2, node3)...),
		awaitChecks(checkOnEachNode(func(s string) kit.Check {
			return expectBothReplicas(s, "may promote no replica", "不能提升任何从节点", func(n lab.SeenNode) bool { return n.Priority == 0 })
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
			return expectBothReplicas(s, "reaches no replica", "连不上任何从节点", func(n lab.SeenNode) bool { return n.SDown })
		}, sentinel1, sentinel2, sentinel3)...),
	)
	return newChallenge("nobody-there", sentinelTopology(3, 2), fault, kit.Step{
		Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS "+lab.MyMaster), kit.At(node1, "INFO replication")},
		Commands: slices.Concat(commandOnAllNodes("CONFIG SET replica-announce-port 0", node2, node3),
			[]kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica"), kit.AtLab("wait 3s")}, commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2, sentinel3)),
		Checks: checkOnEachNode(func(s string) kit.Check {
			return expectBothReplicas(s, "reaches both replicas, and knows no others", "能连上两个从节点，且不认识别的从节点", func(n lab.SeenNode) bool {
				return n.NodeID != "" && slices.Equal(n.Flags, []string{"slave"})
			})
		}, sentinel1, sentinel2, sentinel3),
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

// listedPeers returns the nodes that a sentinel lists in its reply to SENTINEL REPLICAS or SENTINEL SENTINELS.
func listedPeers(ctx context.Context, r *kit.Run, sentinel, subcommand string) ([]lab.SeenNode, error) {
	list, err := expect.AskSentinel(ctx, r, sentinel, "SENTINEL", subcommand, lab.MyMaster)
	var w lab.WatchView
	w.ReadPeers(list, resp.Value{}) // a sentinel has the fields of a replica that are needed here
	for i, n := range w.Replicas {
		if id := expect.NodeAt(r, n.Addr); id != n.Addr {
			w.Replicas[i].NodeID = id
		}
	}
	return w.Replicas, err
}

// expectBothReplicas expects a sentinel to know exactly two replicas, for which ok is true. The texts say what the sentinel then does.
func expectBothReplicas(sentinel, en, zh string, ok func(lab.SeenNode) bool) kit.Check {
	return expect.That(sentinel+" "+en, sentinel+" "+zh, func(ctx context.Context, r *kit.Run) (string, error) {
		replicas, err := listedPeers(ctx, r, sentinel, "REPLICAS")
		if err != nil {
			return "", err
		}
		var seen []string
		fine := 0
		for _, n := range replicas {
			seen = append(seen, n.Name+" "+strings.Join(n.Flags, ","))
			if ok(n) {
				fine++
			}
		}
		r.Cite(ctx, strings.Join(seen, ", "), "")
		return strings.Join(seen, ", "),
			expect.ErrorIf(r, fine != 2 || len(seen) != 2, "as expected: %d of %s", "符合期望的从节点：%d 个，共 %s 个",
				fine, kit.Count(len(seen), "replica", "replicas"))
	}).In(recoveryTimeout)
}

// staleSentinelsChallenge: sentinels that are long gone still count.
func staleSentinelsChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(kit.AtLab("kill sentinel-3"), kit.AtLab("kill sentinel-4"), kit.AtLab("kill sentinel-5")),
		awaitChecks(expect.Fails(sentinel1, "NOQUORUM", "SENTINEL", "CKQUORUM", lab.MyMaster)),
	)
	return newChallenge("ghosts", sentinelTopology(5, 1), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL CKQUORUM "+lab.MyMaster), kit.At(sentinel1, "SENTINEL SENTINELS "+lab.MyMaster)},
		Commands: append(commandOnAllNodes(sentinelResetCommand, sentinel1, sentinel2), setQuorumCommands("2", sentinel1, sentinel2)...),
		Checks:   []kit.Check{expectQuorumReachable(sentinel1), expectQuorumReachable(sentinel2), expectKnowsOneSentinel(sentinel1, sentinel2), expectKnowsOneSentinel(sentinel2, sentinel1)},
		Pitfalls: []kit.Pitfall{{Name: "lower-quorum", Commands: setQuorumCommands("1", sentinel1, sentinel2)}},
	})
}

// expectKnowsOneSentinel expects a sentinel to know exactly one other sentinel.
func expectKnowsOneSentinel(sentinel, other string) kit.Check {
	return expect.That(sentinel+" knows "+other+", and no other sentinel", sentinel+" 只认识 "+other+" 这一个哨兵",
		func(ctx context.Context, r *kit.Run) (string, error) {
			others, err := listedPeers(ctx, r, sentinel, "SENTINELS")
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
