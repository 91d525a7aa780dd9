package twin

import (
	"cmp"
	"maps"
	"math"
	"net"
	"path"
	"reflect"
	"slices"
	"strings"

	"redislab/lab/base/bytesize"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
)

// doubt records something in the input that the twin lacks, and that could change a verdict.
func (b *builder) doubt(text evidence.Text) {
	b.original.doubts = lists.AppendNew(b.original.doubts, text)
}

// doubtLine is doubt for a line of a node's configuration. If the input has the whole file, our node's parser has the last word.
func (b *builder) doubtLine(n *Node, text evidence.Text) {
	if slices.ContainsFunc(b.origin.configs, func(c config) bool { return c.ID == n.ID }) {
		b.origin.unchecked = lists.AppendNew(b.origin.unchecked, text)
	} else {
		b.doubt(text)
	}
}

// doubts returns all that keeps a twin from passing, and that takes no trial to find.
func (t *Twin) doubts() []evidence.Text {
	return slices.Concat(cmp.Or(t.original, &observation{}).doubts, t.origin.unchecked, t.origin.doubts)
}

// unseen records something that the input can't show.
func (b *builder) unseen(en, zh string, args ...any) {
	b.Unseen = lists.AppendNew(b.Unseen, textf(en, zh, args...))
}

func (b *builder) listUnseen() {
	for i, n := range b.Nodes {
		from := b.members[i]
		if n.IsDown {
			continue
		}
		if from.Info["master_link_status"] == "" && n.Master != "" {
			b.unseen("whether the replicas are in sync now (run `redislab collect`)", "从节点现在是否已同步（请运行 `redislab collect`）")
		}
		if !from.HasFile {
			b.unseen("what a restart reads from the configuration files", "重启时从配置文件读到的内容")
		}
		if n.Host == "" || n.Zone == "" {
			b.unseen("which machines and zones fail together (use --zones)", "哪些机器和可用区会一起故障（请使用 --zones）")
		}
		for _, d := range from.File {
			if d.Args == nil && carry.IsKnown(d.Name) {
				b.unseen("what `%s` refers to", "`%s` 指向的内容", d.Name)
			}
		}
	}
	if b.DropsNames {
		b.unseen("whether your DNS is fast or slow: stop a container, and time `getent hosts ITS-NAME` in a sentinel's container",
			"你的 DNS 是快是慢：请停止一个容器，再在哨兵的容器里为 `getent hosts 它的名字` 计时")
	}
	if b.report == nil {
		b.unseen("whether images can be pulled, and secrets, volumes and hosts exist", "镜像能否拉取，Secret、卷和主机是否存在")
	}
	b.unseen("firewalls, TLS, damaged data files, your write rate and your clients", "防火墙、TLS、损坏的数据文件、你的写入速率和客户端")
}

// doubtLeftOut is for a running node that the twin lacks. A second copy of a member's file changes nothing.
func (b *builder) doubtLeftOut(n *original) {
	isCopy := hasNoAddress(n) && slices.ContainsFunc(append(slices.Clone(b.members), b.sharedConfig), func(o *original) bool {
		return o != nil && reflect.DeepEqual(o.File, n.File)
	})
	if isSentinel(n) && slices.ContainsFunc(n.Watches, func(w evidence.Watch) bool { return w.Master == b.members[0].Name }) {
		b.doubt(textf("%s monitors the master under another name, so it doesn't vote with the other sentinels.",
			"%s 用另一个名字监控这个主节点，因此不会和其他哨兵一起投票。", b.title(n)))
	} else if !isCopy && b.Master == "" && (len(n.File) > 0 || n.Info["role"] != "") {
		b.doubt(textf("The twin lacks %s: nothing shows which node it is, or that it replicates a master. Name its file after its host, or choose with --master.",
			"孪生环境里没有 %s：看不出它是哪个节点，也看不出它复制哪个主节点。请用主机名为它的文件命名，或用 --master 选择。", b.title(n)))
	}
}

// doubtNode looks for flaws in what no twin takes over: paths, addresses, and the application's use of the server.
func (b *builder) doubtNode(n *Node, from *original) {
	for _, d := range from.File {
		if strings.HasPrefix(from.Version, n.version().Title()) && carry.Lacks(n.version(), d.Spelling) {
			b.doubtLine(n, textf("The file of %s has %s, which %s doesn't know, so it can't restart.",
				"%s 的配置里有 %s，而 %s 不认识它，因此无法重启。", n.ID, d.Spelling, n.version().Title()))
		}
		if d.Name != "" && d.Args == nil && !carry.IsKnown(d.Name) {
			b.doubtLine(n, textf("The file of %s has the unknown directive %s. If its server doesn't know that either, it can't restart.",
				"%s 的配置里有未知的指令 %s。如果它的服务器也不认识，就无法重启。", n.ID, d.Name))
		}
	}
	if n.isSentinel() {
		if len(from.Watches) == 0 && from.Info["sentinel_masters"] == "0" {
			b.doubt(textf("%s monitors no master, so it doesn't vote.", "%s 没有监控任何主节点，因此不会投票。", n.ID))
		}
		return
	}
	if from.LacksConfig && !from.HasFile {
		b.doubt(textf("%s has renamed or disabled CONFIG. That hides its settings, and sentinels need CONFIG to promote it. Add its configuration file.",
			"%s 重命名或禁用了 CONFIG，因此看不到它的设置，而哨兵提升它时也需要 CONFIG。请补上它的配置文件。", n.ID))
	}
	hasAddedUser := successes(from, "acl|setuser") > successes(from, "acl|deluser")
	if hasAddedUser && from.Info["cmdstat_acl|save"]+from.Info["cmdstat_config|rewrite"] == "" {
		b.doubt(textf("%s got ACL SETUSER, but neither ACL SAVE nor CONFIG REWRITE. A restart forgets that user, and replicas never get it.",
			"%s 执行过 ACL SETUSER，却没有执行 ACL SAVE 或 CONFIG REWRITE。重启后这个用户会消失，从节点也不会得到它。", n.ID))
	}
	if from.Info["cmdstat_config|set"] != "" && from.Info["cmdstat_config|rewrite"] == "" {
		b.unseen("whether CONFIG SET has changed passwords or settings that a restart would undo", "CONFIG SET 是否改过会在重启后还原的密码或设置")
	}
	if dir := lastArg(from, "dir") + "/"; strings.HasPrefix(dir, "/dev/shm/") || strings.HasPrefix(dir, "/run/") {
		b.doubt(textf("The dir of %s is in memory, so a restart of its host erases it.", "%s 的 dir 在内存里，主机重启后会被清空。", n.ID))
	}
	isExposed := !from.HasReplied && !hasDirective(from, "requirepass") && !hasDirective(from, "aclfile") && from.Host != "" && !strings.HasPrefix(from.Host, "127.")
	if lastArg(from, "protected-mode") == "yes" && (isExposed || b.mayRefuseOtherHosts(from)) {
		b.doubt(textf("%s is in protected mode. Without a password, it refuses other hosts.", "%s 处于保护模式，没有密码时会拒绝其他主机。", n.ID))
	}
	if port := lastArg(from, "replica-announce-port"); port != "0" && differ(port, portOf(from)) && !from.HasReplied {
		b.unseen("whether the announced ports are forwarded to the servers", "通告的端口是否转发到了服务器")
	}
	b.doubtFile(n, from)
	b.doubtAddress(n, from)
	for i, o := range b.members {
		isSameFolder := o.Host == from.Host && path.IsAbs(lastArg(o, "dir")) && lastArg(o, "dir") == lastArg(from, "dir")
		isSameMachine := differ(o.Info["process_id"], from.Info["process_id"]) // containers have the same ID
		file := map[bool]string{true: "appenddirname", false: "dbfilename"}[n.value("appendonly") == "yes"]
		if isSameFolder && isSameMachine && !isSentinel(o) && b.Nodes[i].ID > n.ID && lastArg(o, file) == lastArg(from, file) {
			b.doubt(textf("%s and %s have the same dir and %s, so each may overwrite the other's data.",
				"%s 和 %s 的 dir 与 %s 相同，可能互相覆盖数据。", n.ID, b.Nodes[i].ID, file))
		}
	}
	if master := b.find(from.Master); n.Master != "" {
		b.doubtReplica(n, from, master)
		b.doubtLimits(n, master)
		b.doubtAccess(n, from, master)
	}
}

// successes returns how often a command has worked since the node's start.
func successes(n *original, command string) int64 {
	return infoPart(n, "cmdstat_"+command, "calls") - infoPart(n, "cmdstat_"+command, "failed_calls")
}

// mayRefuseOtherHosts reports whether protected mode may be why a server has rejected connections. That counter also has every client that
// ever found maxclients reached, so a password or a peer on another host outranks it.
func (b *builder) mayRefuseOtherHosts(n *original) bool {
	if infoNumber(n, "rejected_connections") == 0 || successes(n, "auth") > 0 || lastArg(n, "requirepass") != "" {
		return false
	}
	isLocal := func(o *original) bool { return o.Host == "localhost" || net.ParseIP(o.Host).IsLoopback() }
	reaches := func(o *original) bool {
		isDown, isListed := o.SeesDown[n.Name]
		return differ(o.Host, n.Host) && (isSentinel(o) && isListed && !isDown || o.Master == n.Name && o.Info[linkField] == "up")
	}
	areLocal := len(b.members) > 1 && len(lists.Filter(b.members, isLocal)) == len(b.members)
	return !areLocal && !slices.ContainsFunc(b.members, reaches)
}

// vitalSettings decide whether a server comes back from a restart with its data, and where.
var vitalSettings = strings.Fields(`appendonly save maxmemory databases dir dbfilename appenddirname appendfilename
	cluster-enabled cluster-config-file port bind protected-mode replica-announce-ip replica-announce-port cluster-announce-ip
	cluster-announce-port cluster-announce-bus-port`)

// flagDrift rules out a pass. The twin started from the file, so it has data files that the original may lack.
func (b *builder) flagDrift(n *Node, name string) {
	b.original.Findings = append(b.original.Findings, evidence.Finding{Kind: driftFlaw, Text: textf(
		"%s runs with another `%s` than its file has. Unless that is on its command line, a restart changes it, which can lose data or end writes.",
		"%s 正在使用的 `%s` 与配置文件不同。除非它写在命令行里，否则重启会改变它，可能丢失数据或导致无法写入。", n.ID, name)})
}

// doubtFile compares a server's file with its replies, in what the twin doesn't take over.
func (b *builder) doubtFile(n *Node, from *original) {
	if len(from.FileSettings) == 0 || hasDirective(from, "include") {
		return
	}
	file := map[string]string{"dbfilename": "dump.rdb", "appenddirname": "appendonlydir", "appendfilename": "appendonly.aof",
		"cluster-config-file": "nodes.conf", "cluster-enabled": "no"}
	live := map[string]string{"port": from.Info["tcp_port"]}
	for i, settings := range [][]evidence.Setting{from.FileSettings, from.LiveSettings} {
		for _, d := range settings {
			[]map[string]string{file, live}[i][carry.Name(d.Name)] = path.Clean(strings.Join(d.Args, " "))
		}
	}
	for _, name := range vitalSettings {
		isIndirect := name == "dir" && !path.IsAbs(file[name]) || name == "port" && file[name] == "0"
		if !carry.IsPlain(name) && !isIndirect && differ(file[name], live[name]) {
			b.flagDrift(n, name)
		}
	}
	master := strings.TrimSpace(from.Info["master_host"] + " " + from.Info["master_port"])
	if from.Info["role"] != "" && !b.IsCluster && file["replicaof"] != master && (master == "" || len(b.sentinels()) == 0) {
		b.flagDrift(n, "replicaof")
	}
	mayBeOfAddedUser := successes(from, "acl|setuser") > 0 && from.Info["errorstat_NOAUTH"] == ""
	if successes(from, "auth") > 0 && !mayBeOfAddedUser && !hasDirective(from, "requirepass") && !hasDirective(from, "user") && !hasDirective(from, "aclfile") {
		b.flagDrift(n, "requirepass")
	}
}

// doubtReplica looks for what may keep a replica from serving, and takes a real network or real traffic to show.
func (b *builder) doubtReplica(n *Node, from, master *original) {
	if hasNoAddress(from) && !from.HasReplied && master.Info["slave0"] != "" {
		b.doubt(textf("No replica that %s lists is %s. It may be down, or have another node's address in replica-announce-ip.",
			"%s 列出的从节点里没有 %s。它可能已下线，或者 replica-announce-ip 写成了其他节点的地址。", n.Master, n.ID))
	}
	if from.HasFile && master.HasFile && (lastArg(from, "tls-replication") == "yes") != (lastArg(master, "tls-replication") == "yes") {
		b.doubt(textf("%s and %s differ in tls-replication, so they may not sync after a failover.",
			"%s 和 %s 的 tls-replication 不同，故障转移后可能无法同步。", n.ID, n.Master))
	}
	if from.Info["paused_actions"] == "" && successes(from, "client|pause") > successes(from, "client|unpause") {
		// A pause ends by itself, as after each hook that hands a master over. While it lasts, a replica reads its stream but can't apply it.
		if applied := from.Info["slave_repl_offset"]; applied != "" && applied == from.Info["slave_read_repl_offset"] {
			b.unseen("whether a CLIENT PAUSE on an idle replica has ended", "空闲的从节点上的 CLIENT PAUSE 是否已结束")
		} else {
			b.doubt(textf("%s got CLIENT PAUSE, and doesn't show whether that has ended.", "%s 执行过 CLIENT PAUSE，看不出暂停是否已结束。", n.ID))
		}
	}
	const smallBuffer = 8 << 20
	_, limits, _ := strings.Cut(n.value("client-output-buffer-limit"), "slave ")
	hard, _, _ := strings.Cut(limits, " ")
	if size, _ := bytesize.Parse(hard); size > 0 && size < smallBuffer {
		b.doubt(textf("%s has a client-output-buffer-limit of only %s for replicas. Under your writes, a full sync from it may never finish.",
			"%s 对从节点的 client-output-buffer-limit 只有 %s。在你的写入压力下，从它全量复制可能永远无法完成。", n.ID, bytesize.Format(size)))
	}
}

func (b *builder) doubtAddress(n *Node, from *original) {
	host, port, _ := net.SplitHostPort(from.String())
	prefix := map[bool]string{true: "cluster", false: "replica"}[b.IsCluster] + "-announce-"
	ip, announcedPort := lastArg(from, prefix+"ip"), lastArg(from, prefix+"port")
	if net.ParseIP(ip) != nil && net.ParseIP(host) != nil && !isCalled(from, ip) || announcedPort != "0" && differ(announcedPort, port) {
		b.doubt(textf("%s has a %sip or -port that differs from its address. Others may not reach it there.",
			"%s 的 %sip 或 -port 与它的地址不同，其他节点可能连不上。", n.ID, prefix))
	}
	for i, o := range b.members {
		host, port, _ := net.SplitHostPort(o.String())
		isOnline := func(field string) bool { return strings.HasPrefix(field, "ip="+host+",port="+port+",state=online") }
		if o == from && slices.ContainsFunc(slices.Collect(maps.Values(from.Info)), isOnline) {
			b.doubt(textf("A replica of %s announces that master's own address: check its replica-announce-ip.",
				"%s 有从节点通告了主节点自己的地址：请检查它的 replica-announce-ip。", n.ID))
		}
		if o.IsDown && slices.ContainsFunc(slices.Collect(maps.Values(from.Info)), isOnline) {
			b.doubt(textf("%s replicates, but nobody reaches it at the address that it announces. Check its replica-announce-ip, -port, bind and password.",
				"%s 在复制，但谁也无法通过它通告的地址连上它。请检查它的 replica-announce-ip、-port、bind 和密码。", b.Nodes[i].ID))
		}
	}
	endpoint := lastArg(from, "cluster-preferred-endpoint-type")
	for i, o := range b.members {
		if b.IsCluster && endpoint == "hostname" && hasConfig(o) && lastArg(o, "cluster-announce-hostname") == "" {
			b.doubt(textf("Clients are redirected by host name, but %s has no cluster-announce-hostname.",
				"客户端按主机名重定向，但 %s 没有设置 cluster-announce-hostname。", b.Nodes[i].ID))
		}
	}
}

// doubtLimits finds limits that are lower on a replica than on its master. The twin's one small client would never reach them.
func (b *builder) doubtLimits(n *Node, master *original) {
	m := b.twinOf(master)
	for _, name := range []string{"maxclients", "maxmemory-clients", "databases", "proto-max-bulk-len", "client-query-buffer-limit"} {
		needed := cmp.Or(m.size(name), math.MaxInt64)
		if name == "maxclients" {
			needed = min(needed, 2*infoNumber(master, "connected_clients"))
		}
		if limit := n.size(name); limit > 0 && limit < needed {
			b.doubt(textf("%s has a lower %s (%d) than its master. Once promoted, it may refuse your clients.",
				"%s 的 %s（%d）比主节点的低，被提升后可能拒绝你的客户端。", n.ID, name, limit))
		}
	}
}

// doubtAccess compares what a replica and its master offer an application. The twin's client uses one user and a few commands.
func (b *builder) doubtAccess(n *Node, replica, master *original) {
	haveFiles := master.HasFile && replica.HasFile
	if haveFiles && carry.LacksUsers(replica.File, master.File) {
		b.doubt(textf("An ACL user of %s is missing on %s, or has other rights or passwords there. Users aren't replicated, so a failover may lock clients out.",
			"%s 的某个 ACL 用户在 %s 上不存在，或权限、密码不同。用户不会被复制，故障转移后客户端可能无法使用。", n.Master, n.ID))
	}
	lacksModule := master.Info["module"] != "" && replica.Info["os"] != "" && replica.Info["module"] == "" && replica.Version == master.Version
	if lacksModule || haveFiles && (carry.LacksAny(master.File, replica.File, "rename-command") || carry.LacksAny(replica.File, master.File, "loadmodule")) {
		b.doubt(textf("%s lacks commands that its master has, through rename-command or a missing module.",
			"%s 缺少主节点上有的命令，原因是 rename-command 或缺少模块。", n.ID))
	}
}
