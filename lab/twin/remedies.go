package twin

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
	"redislab/lab/view"
)

// repairs returns what may bring writes back. Each remedy sees what the earlier ones did, and later ones are dropped first.
func repairs(l Limits) []remedy {
	machine := textf("More machines, and traffic between them.", "需要更多机器，以及它们之间的流量。")
	resync := textf("A replica that syncs again drops its own data: copy its files first if it has keys that its master lacks.",
		"从节点重新同步时会丢弃自己的数据：如果它有主节点没有的键，请先复制它的文件。")
	restart := textf("A restart of each such node. Fail a master over first: without persistence, it would empty its replicas.",
		"这些节点都要重启。主节点请先切换：没有持久化时，它重启后会清空从节点。")
	return []remedy{
		{repairDisks, textf("Disk space.", "需要磁盘空间。")},
		{repairLinks, resync},
		{matchLogins, resync},
		{raiseMaxMemory, textf("That much memory on each such host.", "这些主机都要有这么多内存。")},
		{restoreCommands, restart},
		{upgrade, restart},
		{keepChanges, textf("The configuration files must be writable.", "配置文件必须可写。")},
		{useFixedIPs, restart},
		{forgetDeadSentinels, textf("Each sentinel knows no replicas for some seconds: leave 30 s between them.", "每个哨兵会有几秒不认识从节点：请逐个执行，间隔 30 秒。")},
		{allowPromotion, textf("That replica must be able to carry the master's load.", "这个从节点必须能承受主节点的负载。")},
		{allowReturn, textf("None, since it is a master today.", "没有代价，它现在就是主节点。")},
		{addReplicas, machine},
		{addSentinels, machine},
		{lowerQuorum, textf("Fewer sentinels suffice to start a needless failover.", "更少的哨兵就能触发一次不必要的故障转移。")},
		{lowerMinReplicas, textf("An isolated master takes writes for longer, and they are lost.", "被隔离的主节点会更久地接受写入，而这些写入会丢失。")},
		{spreadVoters, machine},
		{spreadShards, machine},
		{l.shortenTimeout, textf("A shorter stall starts a needless failover.", "更短的停顿就会触发不必要的故障转移。")},
	}
}

func restartRemedies(l Limits) []remedy {
	return []remedy{
		{keepAppendOnlyFile, textf("Disk writes every second, and a fork for each rewrite.", "每秒都要写磁盘，每次重写都要 fork。")},
		{keepChanges, textf("The configuration files must be writable.", "配置文件必须可写。")},
		{keepDisks, textf("Storage, and a replacement of each node. Fail a master over first.", "需要存储，而且每个节点都要重建。主节点请先切换。")},
		{l.syncEachWrite, textf("Each write waits for the disk.", "每次写入都要等待磁盘。")},
	}
}

func isolationRemedies() []remedy {
	return []remedy{{requireReplica, textf("A master refuses writes while it has no replica.", "主节点没有从节点时会拒绝写入。")}}
}

// change applies a change to the nodes that need it, and returns a step whose last argument is their list.
func change(nodes []*Node, needs func(*Node) bool, apply func(*Node), en, zh string, args ...any) []evidence.Text {
	if nodes = lists.Filter(nodes, needs); len(nodes) == 0 {
		return nil
	}
	for _, n := range nodes {
		apply(n)
	}
	return []evidence.Text{evidence.Text(say.Textf(en, zh, append(args, listOf(nodes))...))}
}

// set gives a value to those of the nodes that need it.
func set(nodes []*Node, name, value string, needs func(*Node) bool) []evidence.Text {
	return change(nodes, needs, func(n *Node) { n.set(name, value) }, "Set %s to %s on %s.", "在 %[3]s 上把 %[1]s 设为 %[2]s。", name, value)
}

func repairDisks(t *Twin) []evidence.Text {
	return change(t.Nodes, func(n *Node) bool { return n.State.CannotSave }, func(n *Node) { n.State.CannotSave = false },
		"Let %s write to its dir again, and check that BGSAVE works.", "让 %s 能重新写入它的 dir，并确认 BGSAVE 成功。")
}

func repairLinks(t *Twin) []evidence.Text {
	return slices.Concat(
		change(t.Nodes, func(n *Node) bool { return n.State.IsUnlinked }, func(n *Node) { n.State.IsUnlinked = false },
			"Get %s in sync: its log says why the link is down, often masterauth or a firewall.", "让 %s 恢复同步：它的日志会说明连接断开的原因，常见的是 masterauth 或防火墙。"),
		change(t.Nodes, func(n *Node) bool { return n.State.CutFrom != nil }, func(n *Node) { n.State.CutFrom = nil },
			"Let %s reach the running nodes that are considered down: check announced addresses, passwords and firewalls.",
			"让 %s 连上那些被它判为下线、其实在运行的节点：请检查通告的地址、密码和防火墙。"))
}

// matchLogins gives all nodes the first master's password, unless they log in as users with names.
func matchLogins(t *Twin) (steps []evidence.Text) {
	password := t.Nodes[0].Settings["requirepass"]
	for _, name := range []string{"requirepass", "masterauth", "auth-pass"} {
		needs := func(n *Node) bool {
			return password != "" && n.takes(name) && n.Settings[name] != password && n.Settings["masteruser"]+n.Settings["auth-user"] == ""
		}
		steps = append(steps, change(t.Nodes, needs, func(n *Node) {
			if n.set(name, password); name == "requirepass" {
				keepLines(n, "user", func(line string) bool { return !strings.HasPrefix(line, "default ") })
			}
		}, "Set %[1]s on %[3]s to the password that %[2]s requires.", "在 %[3]s 上把 %[1]s 设为 %[2]s 的密码。", name, t.Nodes[0].ID)...)
	}
	return steps
}

func raiseMaxMemory(t *Twin) (steps []evidence.Text) {
	for _, m := range t.masters() {
		limit := cmp.Or(m.size("maxmemory"), 2*m.size(dataSet))
		steps = append(steps, set(t.shardOf(m), "maxmemory", fmt.Sprint((limit+1<<20-1)>>20, "mb"), func(n *Node) bool {
			return n.size("maxmemory") > 0 && n.size("maxmemory") < limit
		})...)
	}
	return steps
}

// renamedPattern matches the commands that replicas and sentinels send.
var renamedPattern = regexp.MustCompile(`(?m)^(rename-command \S+ )?(config|slaveof|replicaof|client|multi|exec|info|ping|p?sync|replconf|publish|subscribe) `)

func restoreCommands(t *Twin) []evidence.Text {
	return change(t.Nodes, func(n *Node) bool {
		return renamedPattern.MatchString(n.Settings["rename-command"] + "\n" + n.Settings["sentinel"])
	}, func(n *Node) {
		for _, name := range []string{"rename-command", "sentinel"} {
			keepLines(n, name, func(line string) bool { return !renamedPattern.MatchString(line) })
		}
	}, "On %s, replace rename-command by ACLs for the commands that replicas and sentinels send.", "在 %s 上，对从节点和哨兵要用的命令改用 ACL，不要用 rename-command。")
}

// upgrade needs one product, since Redis and Valkey don't read each other's newer snapshots.
func upgrade(t *Twin) []evidence.Text {
	newest := slices.MaxFunc(t.servers(), func(x, y *Node) int { return cmp.Compare(x.version().Title(), y.version().Title()) }).version()
	product, _, _ := strings.Cut(newest.Title(), " ")
	return change(t.servers(), func(n *Node) bool { return n.version() != newest && strings.HasPrefix(n.version().Title(), product) },
		func(n *Node) { n.set(speaks, newest.String()) }, "Run %s on %s too.", "在 %[2]s 上也运行 %[1]s。", newest.Title())
}

func useFixedIPs(t *Twin) []evidence.Text {
	if !t.DropsNames || t.origin.hasNoFixedIPs {
		return nil
	}
	t.DropsNames = false
	for _, n := range t.Nodes {
		delete(n.Settings, backend.NamesSetting)
	}
	return []evidence.Text{textf("Give %s fixed IPs (ipv4_address), and use those in place of host names.",
		"为 %s 指定固定的 IP（ipv4_address），并用它们代替主机名。", listOf(t.servers()))}
}

func keepChanges(t *Twin) []evidence.Text {
	return change(t.servers(), func(n *Node) bool { return len(n.State.Changed) > 0 }, func(n *Node) {
		maps.Copy(n.Settings, n.State.Changed)
		n.State.Changed = nil
	}, "Send CONFIG REWRITE to %s: a restart would undo the running settings.", "向 %s 发送 CONFIG REWRITE，否则重启会撤销当前的设置。")
}

func keepDisks(t *Twin) []evidence.Text {
	losesDisk := func(n *Node) bool { return cmp.Or(n.Settings["disk"], "kept") != "kept" }
	return change(t.servers(), losesDisk, func(n *Node) { delete(n.Settings, "disk") },
		"%[1]s Give a persistent volume to %[2]s.", "%[1]s为 %[2]s 提供持久卷。", deploy.NewVolumeWarning)
}

// shortenTimeout leaves half of the allowed outage for the election. Without a limit, it shortens only timeouts that never end.
func (l Limits) shortenTimeout(t *Twin) []evidence.Text {
	name := t.timeoutName()
	ms := int(t.longest(name, time.Millisecond).Milliseconds())
	if l.MaxOutage != nil {
		ms = max(2000, int(l.MaxOutage.Milliseconds()/2))
	}
	return set(t.Nodes, name, strconv.Itoa(ms), func(n *Node) bool { return n.number(name) > ms })
}

// keepAppendOnlyFile names the order, because a server that restarts with appendonly yes and no such file ignores its snapshot.
func keepAppendOnlyFile(t *Twin) []evidence.Text {
	if set(t.Nodes, "appendonly", "yes", func(n *Node) bool {
		return !n.isSentinel() && (n.value("appendonly") == "no" || n.Settings["appendonly"] != "yes")
	}) == nil {
		return nil
	}
	if t.isOrchestrated() {
		return []evidence.Text{textf("Set appendonly to yes, with CONFIG SET on every pod first and then in the chart's values.",
			"把 appendonly 设为 yes：先在每个 Pod 上用 CONFIG SET，再写入 chart 的 values。")}
	}
	return []evidence.Text{textf("Set appendonly to yes, with CONFIG SET first and then in redis.conf.",
		"把 appendonly 设为 yes：先用 CONFIG SET，再写入 redis.conf。")}
}

// syncEachWrite is for a limit that the append-only file doesn't keep as it is.
func (l Limits) syncEachWrite(t *Twin) []evidence.Text {
	return set(t.servers(), "appendfsync", "always", func(n *Node) bool {
		return l.MaxLost != nil && n.value("appendonly") == "yes" && n.worstCase(t.timing().WritesPerSecond, 0).Writes > *l.MaxLost
	})
}

// requireReplica needs two replicas for each master. With one, the new master would refuse writes after a failover.
func requireReplica(t *Twin) []evidence.Text {
	if slices.ContainsFunc(t.masters(), func(m *Node) bool { return len(t.replicasOf(m)) < 2 }) {
		return nil
	}
	return set(t.Nodes, minReplicas, "1", func(n *Node) bool { return n.value(minReplicas) == "0" })
}

func lowerMinReplicas(t *Twin) []evidence.Text {
	spare := len(t.Nodes)
	for _, m := range t.masters() {
		spare = min(spare, max(0, len(t.replicasOf(m))-1))
	}
	return set(t.Nodes, minReplicas, strconv.Itoa(spare), func(n *Node) bool { return n.number(minReplicas) > spare })
}

func lowerQuorum(t *Twin) []evidence.Text {
	majority := len(t.sentinels())/2 + 1
	return set(t.Nodes, quorum, strconv.Itoa(majority), func(n *Node) bool { return n.number(quorum) > majority })
}

func forgetDeadSentinels(t *Twin) []evidence.Text {
	count := len(t.Nodes)
	if t.Nodes = lists.Filter(t.Nodes, func(n *Node) bool { return !n.isSentinel() || !n.IsDown }); len(t.Nodes) == count {
		return nil
	}
	return []evidence.Text{textf("Make each sentinel forget the dead ones, with SENTINEL RESET.", "用 SENTINEL RESET 让每个哨兵忘掉已下线的哨兵。")}
}

func (t *Twin) promotionSetting() (name, never, allowed string) {
	if t.IsCluster {
		return noFailover, "yes", "no"
	}
	return priority, "0", "100"
}

func allowReturn(t *Twin) []evidence.Text {
	name, never, allowed := t.promotionSetting()
	return set(t.masters(), name, allowed, func(n *Node) bool { return n.value(name) == never })
}

func allowPromotion(t *Twin) (steps []evidence.Text) {
	name, never, allowed := t.promotionSetting()
	for _, m := range t.masters() {
		if far := farthest(m, t.replicasOf(m)); len(far) > 0 && !slices.ContainsFunc(far, func(n *Node) bool { return n.value(name) != never }) {
			steps = append(steps, set(far[:1], name, allowed, func(*Node) bool { return true })...)
		}
	}
	return steps
}

func sameHost(a, b *Node) bool { return a == b || a.Host != "" && a.Host == b.Host }
func sameZone(a, b *Node) bool { return a.Zone != "" && a.Zone == b.Zone }

// farthest returns the replicas in other zones than their master, or else those on other hosts, or else all.
func farthest(m *Node, replicas []*Node) []*Node {
	for _, shares := range []func(a, b *Node) bool{sameZone, sameHost} {
		if far := lists.Filter(replicas, func(n *Node) bool { return !shares(m, n) && !sameHost(m, n) }); len(far) > 0 {
			return far
		}
	}
	return replicas
}

func addReplicas(t *Twin) (steps []evidence.Text) {
	for _, m := range t.masters() {
		if len(t.replicasOf(m)) == 0 {
			n := &Node{ID: t.freeName("new-replica"), Role: view.Replica, Master: m.ID, Zone: t.emptiestZone([]*Node{m}, 2), Settings: maps.Clone(m.Settings)}
			delete(n.Settings, dataSet)
			delete(n.Settings, "pod")
			t.Nodes = slices.Insert(t.Nodes, len(t.Nodes)-len(t.sentinels()), n)
			steps = append(steps, textf("Add a replica of %s on %s.", "在%[2]s上为 %[1]s 添加一个从节点。", m.ID, ownHostText(n)))
		}
	}
	return steps
}

func addSentinels(t *Twin) (steps []evidence.Text) {
	settings := map[string]string{quorum: "2"}
	for name, value := range t.Nodes[0].Settings {
		if name == "requirepass" {
			settings["auth-pass"] = value
		} else if (backend.Directive{Name: name}).IsForSentinelsToo() && name != "rejoin" {
			settings[name] = value
		}
	}
	if all := t.sentinels(); len(all) > 0 {
		settings = all[0].Settings
	} else if !t.IsCluster {
		steps = append(steps, textf("Let clients ask sentinels for the master, with a quorum of 2.", "让客户端向哨兵查询主节点，quorum 设为 2。"))
	}
	for !t.IsCluster && len(running(t.sentinels())) < 3 {
		n := &Node{ID: t.freeName("new-sentinel"), Role: view.SentinelRole, Zone: t.emptiestZone(running(t.sentinels()), 3), Settings: maps.Clone(settings)}
		delete(n.Settings, "pod")
		t.Nodes = append(t.Nodes, n)
		steps = append(steps, textf("Add a sentinel (%s) on %s.", "在%[2]s上添加一个哨兵（%[1]s）。", n.ID, ownHostText(n)))
	}
	return steps
}

// spreadVoters moves sentinels, or a cluster's masters, out of each place that has a master and half of the votes.
func spreadVoters(t *Twin) (steps []evidence.Text) {
	voters := running(t.sentinels())
	if t.IsCluster {
		voters = t.masters()
	}
	for _, m := range t.masters() {
		for i, shares := range []func(a, b *Node) bool{sameZone, sameHost} {
			for _, n := range slices.Backward(voters) {
				there := lists.Filter(voters, func(o *Node) bool { return shares(m, o) })
				if len(voters) < 3 || n == m || !shares(m, n) || 2*len(there) < len(voters) {
					continue
				}
				if n.Host = ""; i == 0 {
					n.Zone = t.emptiestZone(voters, 3)
				}
				steps = append(steps, t.finishMove(n))
			}
		}
	}
	return steps
}

// spreadShards moves a replica away from each master that shares its host or zone with all its replicas.
func spreadShards(t *Twin) (steps []evidence.Text) {
	for _, m := range t.masters() {
		replicas := lists.Filter(t.replicasOf(m), func(n *Node) bool { return n.value(priority) != "0" && n.value(noFailover) != "yes" })
		if len(replicas) > 0 && !slices.ContainsFunc(replicas, func(n *Node) bool { return !sameHost(m, n) && !sameZone(m, n) }) {
			n := replicas[0]
			n.Host, n.Zone = "", t.emptiestZone([]*Node{m}, 2)
			steps = append(steps, t.finishMove(n))
		}
	}
	return steps
}

// finishMove takes the rest of its pod along with a node that has got a host of its own, and returns the step.
func (t *Twin) finishMove(n *Node) evidence.Text {
	pod := lists.Filter(t.Nodes, func(o *Node) bool { return o == n || n.Settings["pod"] != "" && o.Settings["pod"] == n.Settings["pod"] })
	if host := t.freeName("new-host"); len(pod) > 1 {
		for _, o := range pod {
			o.Host, o.Zone = host, n.Zone
		}
	}
	return textf("Move %s to %s.", "把 %s 移到%s。", listOf(pod), ownHostText(n))
}

// emptiestZone returns the zone with the fewest of some nodes. That may be a new one if the twin has fewer than it needs, and is "" if it has none.
func (t *Twin) emptiestZone(nodes []*Node, needed int) string {
	var zones []string
	for _, n := range t.Nodes {
		if n.Zone != "" && !slices.Contains(zones, n.Zone) {
			zones = append(zones, n.Zone)
		}
	}
	if len(zones) == 0 {
		return ""
	}
	if len(zones) < needed {
		zones = append(zones, t.freeName("new-zone"))
	}
	count := func(zone string) int { return len(lists.Filter(nodes, func(n *Node) bool { return n.Zone == zone })) }
	return slices.MinFunc(zones, func(x, y string) int { return cmp.Compare(count(x), count(y)) })
}

func (t *Twin) freeName(prefix string) string {
	for i := 1; ; i++ {
		name := fmt.Sprint(prefix, "-", i)
		if !slices.ContainsFunc(t.Nodes, func(n *Node) bool { return n.ID == name || n.Host == name || n.Zone == name }) {
			return name
		}
	}
}

func ownHostText(n *Node) say.Text {
	if n.Zone == "" {
		return say.Textf("a host of its own", "单独的主机")
	}
	return say.Textf("a host of its own in %s", "可用区 %s 中单独的主机", n.Zone)
}
