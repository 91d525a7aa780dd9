package twin

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
)

// causes returns the findings that say most about a bad outcome. That the failed nodes are down is no news.
func (o observation) causes() []evidence.Finding {
	const maxCauses = 3
	obvious := []kinds.Kind{kinds.MasterDown, kinds.NodeDown, kinds.DeadSentinels, kinds.FailedNode, kinds.ClusterDown,
		kinds.Unknown, kinds.Flushed, kinds.SharedHost, kinds.LoopbackAddress, kinds.Backlog, kinds.LostWrites,
		kinds.UnresolvedName}
	// the dead node is no longer the master
	hasPromoted := slices.ContainsFunc(o.Findings, func(f evidence.Finding) bool { return f.Kind == kinds.NodeDown })
	rank := func(f evidence.Finding) int {
		switch {
		case f.IsOpen && f.Kind != kinds.NoPassword:
			return 3
		case f.Kind.IsOfClient(), f.Kind == kinds.LinkDown, f.Kind == kinds.SyncTimeout:
			return 2
		case slices.Contains(obvious, f.Kind), f.Kind == kinds.NoReplica && f.Tense == evidence.Latent && hasPromoted:
			return 1
		}
		return 0
	}
	var causes []evidence.Finding
	for _, f := range slices.SortedStableFunc(slices.Values(o.Findings), func(x, y evidence.Finding) int { return rank(x) - rank(y) }) {
		isRepeated := slices.ContainsFunc(causes, func(c evidence.Finding) bool { return c.Kind == f.Kind })
		if f.IsOpen && f.Kind == kinds.LinkDown { // a master has lost a replica, which was the failure
			continue
		}
		if f.Kind == kinds.HostMemory || f.Kind == kinds.SlowFork || f.Kind == kinds.Fragmentation {
			// these are about the twin's machine
			continue
		}
		if len(causes) == 0 || len(causes) < maxCauses && rank(f) == 0 && !isRepeated {
			causes = append(causes, f)
		}
	}
	return causes
}

// denials returns the commands and channels that ACLs have refused. Neither side logs them.
func (r *run) denials() (found []evidence.Finding) {
	for _, n := range lists.Filter(r.Twin.Nodes, func(n *Node) bool { return n.Settings["user"] != "" }) {
		var denied []string
		for _, reply := range r.ask(n.ID, []string{"ACL", "LOG"}) {
			for _, entry := range reply.Items {
				if f := entry.Fields(); f["reason"] != "auth" && !slices.Contains(denied, f["object"]) {
					denied = append(denied, f["object"])
				}
			}
		}
		if len(denied) > 0 {
			found = append(found, evidence.Finding{Kind: "acl",
				Text: textf("An ACL on %s has refused another node: %s.", "%s 上的 ACL 拒绝了其他节点：%s。", n.ID, strings.Join(denied, ", ")),
				Fix:  textf("Grant that to the user of the sentinels or replicas, on every node.", "在每个节点上把这些权限授予哨兵或从节点使用的用户。")})
		}
	}
	return found
}

// withOwnCauses adds to the causes of a harmful failure what the twin knows of itself, and no log shows.
func (t *Twin) withOwnCauses(f Failure) []evidence.Finding {
	causes := lists.Filter(t.original.Findings, func(c evidence.Finding) bool { return c.Kind == deploymentFlaw && !f.IsBack })
	if causes = causes[:min(1, len(causes))]; len(causes) > 0 && t.lacksProcesses() {
		return causes
	}
	if alone := t.lacksReplicas(f); alone != nil {
		return append(causes, alone...)
	}
	add := func(kind kinds.Kind, has func(*Node) bool, en, zh string, args ...any) {
		if nodes := lists.Filter(running(t.Nodes), has); len(nodes) > 0 {
			causes = append(causes, evidence.Finding{Kind: kind, Text: evidence.Text(say.Textf(en, zh, append(args, listOf(nodes))...))})
			f.Causes = lists.Filter(f.Causes, func(c evidence.Finding) bool {
				return c.Kind != kind && c.Kind != kinds.Unknown && c.Kind != kinds.LostWrites
			})
		}
	}
	isHit := func(n *Node) bool { return slices.Contains(f.Nodes, n.ID) }
	isEmptied := func(n *Node) bool { return isHit(n) && t.servesWrites(n) && isRestart(f) && f.LosesData() }
	add("link-down", func(n *Node) bool {
		return f.Kind == Death && isHit(n) && t.servesWrites(n) && !t.IsCluster && len(t.sentinels()) == 0
	},
		"No sentinel in the input watches %s, so nothing replaces it.", "输入里没有哨兵监控 %s，因此没有节点会接替它。")
	add("save-failed", func(n *Node) bool { return n.State.CannotSave }, // the twin's log would blame a full disk
		"%s can't save, and answers MISCONF.", "%s 无法保存数据，会回复 MISCONF。")
	add("link-down", func(n *Node) bool { return n.State.IsUnlinked && slices.Contains(f.Nodes, n.Master) && !isRestart(f) },
		"%s had no link to its master before the failure.", "%s 在故障之前就与主节点断开了。")
	isCircle := slices.ContainsFunc(f.Causes, func(c evidence.Finding) bool {
		return c.Kind == kinds.NoMaster || c.Kind == kinds.WrongMaster
	})
	add("wrong-master", func(n *Node) bool { return isCircle && t.DropsNames && isHit(n) && t.servesWrites(n) },
		"The host name of %s didn't resolve while it was down. Sentinels then list it twice, and make it its own replica when they promote it.",
		"%s 宕机期间它的主机名无法解析。哨兵因此把它记录了两次，提升它时会让它复制自己。")
	add("long-timeout", func(n *Node) bool { return !f.IsBack && n.number(t.timeoutName()) >= int(maxTimeout.Milliseconds()) },
		"%s is 10 minutes or more on %s.", "%[2]s 的 %[1]s 不少于 10 分钟。", t.timeoutName())
	add("empty-restart", func(n *Node) bool { return isEmptied(n) && n.Settings["appendonly"] != "yes" && !n.hasSnapshot() },
		"%s starts with neither an append-only file nor a snapshot. It returns as an empty master, and its replicas copy that.",
		"%s 启动时既没有 AOF 文件也没有快照。它会以空的主节点身份回来，从节点随之被清空。")
	add("old-snapshot", func(n *Node) bool { return isEmptied(n) && n.hasSnapshot() && n.State.HasOldSnapshot },
		"Much has changed on %s since its last snapshot. It returns with that, and its replicas copy it.", "%s 上次快照之后已有大量改动。它会带着旧快照回来，从节点随之同步。")
	add("empty-restart", func(n *Node) bool { return isEmptied(n) && cmp.Or(n.Settings["disk"], "kept") != "kept" },
		"%s has no persistent volume.", "%s 没有持久卷。")
	if n := lists.First(t.servers(), func(n *Node) bool { return isHit(n) && len(n.State.Changed) > 0 }); n != nil && f.Kind != Death && f.Kind != Isolation {
		add("not-rewritten", func(o *Node) bool { return o == n }, "A restart sets %s on %s as its file says.", "重启后，%[2]s 的 %[1]s 会变成配置文件里的值。",
			strings.Join(slices.Sorted(maps.Keys(n.State.Changed)), ", "))
	}
	return append(causes, lists.Filter(f.Causes, func(c evidence.Finding) bool { return len(causes) == 0 || !c.IsOpen })...)
}

// lacksProcesses reports whether the deployment files have processes that can't start.
func (t *Twin) lacksProcesses() bool {
	leavesOut := func(f deploy.Flaw) bool { return len(f.CannotStart)+len(f.CannotJoin) > 0 }
	return t.origin.deployment != nil && slices.ContainsFunc(t.origin.deployment.Flaws, leavesOut)
}

// lacksReplicas is the cause for a cluster that was created without replicas.
func (t *Twin) lacksReplicas(f Failure) []evidence.Finding {
	alone := lists.Filter(t.masters(), func(m *Node) bool { return slices.Contains(f.Nodes, m.ID) && len(t.replicasOf(m)) == 0 })
	if len(alone) == 0 || !t.IsCluster || t.origin.deployment == nil || f.Kind != Death {
		return nil
	}
	return []evidence.Finding{{Kind: "no-replica", Text: textf("%s has no replica, so nothing takes over its slots.", "%s 没有从节点，因此没有节点接管它的槽。", listOf(alone)),
		Fix: textf("Run %d servers, and create the cluster with `--cluster-replicas 1`.", "请运行 %d 个服务器，并用 `--cluster-replicas 1` 创建集群。", 2*len(t.masters()))}}
}

func (t *Twin) slowDNSCause() evidence.Finding {
	fix := textf("Give the servers fixed IPs (ipv4_address), and monitor the master's IP.",
		"为服务器指定固定的 IP（ipv4_address），并监控主节点的 IP。")
	if t.origin.hasNoFixedIPs {
		fix = textf(
			"A swarm has no fixed IPs. Pin each server to a host, use the host's network, and monitor that host's IP.",
			"Swarm 没有固定的 IP。请把每个服务器固定在一台主机上，使用主机网络，并监控该主机的 IP。")
	}
	return evidence.Finding{Kind: "slow-dns",
		Text: textf("The sentinels look up the master's name, which Docker drops when its container dies. If your DNS takes %v to say so, "+
			"each look-up blocks them, and they stay in TILT mode.",
			"哨兵要解析主节点的主机名，而容器停止后 Docker 会删除这个名字。如果你的 DNS 要 %v 才返回结果，每次查询都会阻塞哨兵，使它们一直处于 TILT 模式。", SlowLookup),
		Fix: fix}
}

// hasSnapshot reports whether a node relies on snapshots, and has saved one.
func (n *Node) hasSnapshot() bool {
	return n.value("save") != "" && n.value("appendonly") == "no" && !n.State.HasNoSnapshot
}

// whySlow names what the length of an outage depends on.
func (t *Twin) whySlow(f Failure) evidence.Finding {
	kind, name := kinds.Kind("long-outage"), t.timeoutName()
	text := textf("A failover begins only after %s, which is %v.", "要等过了 %s（%v）才会开始故障转移。", name, t.longest(name, time.Millisecond))
	if f.NeedsHealing {
		kind, text = "isolated", textf("The client finds no master that takes writes until the network heals.", "网络恢复之前，客户端找不到可写的主节点。")
	} else if isRestart(f) {
		kind, text = "slow-restart", textf("Writes wait while the master restarts and loads its data. That starts no failover.",
			"主节点重启和加载数据期间写入只能等待，这不会触发故障转移。")
	}
	return evidence.Finding{Kind: kind, Text: text}
}
