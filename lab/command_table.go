package lab

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// CommandSpec is an entry in the table of faults and other commands. The parser, scenarios, the help, the faults menu, the search, saved
// tests and the manual all read that table, so a new fault needs only an entry.
// If the fault keeps state outside the nodes, it also needs a part in moment_parts.go.
type CommandSpec struct {
	Name, Args string
	Help       say.Text
	Needs      Capability // of the backend; "" for nothing
	Undo       string     // the line that ends the fault, with NODE for its node; "" for none

	// Meets is what the fault or repair must meet to have struck: see [Lab.FaultRecord]. It is "" for a change of state.
	Meets faultlog.Subject

	Method   string   // the call of a Node's method that does the same
	Events   []string // it leaves one of these; nil if a learner can do without the command
	EndsNode bool     // the node is down afterwards
	Chancy   bool     // replies after it differ from run to run
	Menu     fault.Menu
	Search   fault.Search

	// A command has parse, or onNode if its arguments are all nodes. With neither, it is a rule of package netfault.
	parse   commandParser
	onNode  func(*Node, context.Context) error
	needsOn func(b Backend, args []string) Capability // overrides Needs

	harmless  bool // it is not a fault
	readOnly  bool // it is harmless, and Exec leaves it out of the Scenario
	skipsDead bool // it leaves out dead nodes in a zone or on a host, and one that its orchestrator may have taken down
}

// Usage returns the command's name and arguments.
func (c CommandSpec) Usage() string { return strings.TrimSpace(c.Name + " " + c.Args) }

// UndoFor returns the line that ends the fault on a node, or "". For a link, it takes the first end; the other end is
// that of the line given to [LookupCommand], or else "*". [FaultEntry] has the undo for the ends that a role stood for.
func (c CommandSpec) UndoFor(node string) string { return strings.ReplaceAll(c.Undo, "NODE", node) }

// Commands returns the table of commands, in the order of the help.
func Commands() (all []CommandSpec) {
	for _, g := range helpSections() {
		all = append(all, g.commands...)
	}
	return all
}

// LookupCommand returns the entry for a line's first word, and the other words. The entry is zero if there is no such command.
func LookupCommand(line string) (spec CommandSpec, args []string) {
	words := strings.Fields(strings.TrimSuffix(line, backgroundMark))
	for _, section := range helpSections() { // Commands would copy the table
		i := slices.IndexFunc(section.commands, func(c CommandSpec) bool { return len(words) > 0 && c.Name == words[0] })
		if i >= 0 {
			return section.commands[i].withOtherEnd(words[1:]), words[1:]
		}
	}
	return CommandSpec{}, nil
}

// withOtherEnd makes the undo of a fault between two ends name the second one too.
func (c CommandSpec) withOtherEnd(args []string) CommandSpec {
	isRule := c.parse == nil && c.onNode == nil
	if isRule && len(args) >= 2 {
		c.Undo = "heal NODE " + args[1]
	}
	return c
}

// helpSection is a group of commands under a heading.
type helpSection struct {
	title    say.Text
	commands []CommandSpec
}

func text(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }

func helpSections() []helpSection {
	return []helpSection{
		{text("Processes and machines", "进程与机器"), processCommands()},
		{text("Memory and disk", "内存与磁盘"), storageCommands()},
		{text("Network: CLASS is client, replication, bus or sentinel", "网络：CLASS 是 client、replication、bus 或 sentinel"), append(linkCommands(), addressCommands()...)},
		{text("More or fewer nodes", "增减节点"), resizeCommands()},
		{text("Load", "负载"), loadCommands()},
		{text("Cluster: what redis-cli --cluster does", "集群：相当于 redis-cli --cluster"), clusterCommands()},
		{text("Time and the lab", "时间与实验环境"), timeCommands()},
	}
}

func processCommands() []CommandSpec {
	up, running, ended := []NodeState{StateUp}, []NodeState{StateUp, StatePaused}, []NodeState{StateKilled, StateStopped}
	endEvents := []string{EventKilled, EventStopped, EventExited}
	return []CommandSpec{
		{Name: "kill", Args: "NODE", Help: text("end it at once, like kill -9", "立即终止，相当于 kill -9"), Undo: "restart NODE",
			onNode: ignoringContext((*Node).Kill), Method: "Kill()", skipsDead: true, EndsNode: true, Events: endEvents,
			Menu: fault.Menu{Key: "k", Label: text("kill", "杀死"), States: running,
				Note: text("kill -9: no goodbye, nothing saved", "kill -9：直接终止，不落盘")},
			Search: fault.Search{Weight: 8, HitsSentinels: true, Exclusive: true}},
		{Name: "stop", Args: "NODE", Help: text("shut it down cleanly", "正常关闭"), Undo: "restart NODE",
			onNode: (*Node).Stop, Method: "Stop(ctx)", skipsDead: true, EndsNode: true, Events: endEvents,
			Menu:   fault.Menu{Key: "s", Label: text("stop", "停止"), Note: text("orderly, like SIGTERM", "正常关闭，如同 SIGTERM"), States: up},
			Search: fault.Search{Weight: 2, HitsSentinels: true, Exclusive: true}},
		{Name: "restart", Args: "NODE", Help: text("start it again from its disk", "用原来的磁盘重新启动"),
			onNode: (*Node).Restart, Method: "Restart(ctx)", Events: []string{EventStarted},
			Menu: fault.Menu{Key: "r", Label: text("restart", "重启"), Note: text("same identity, same disk", "身份与磁盘不变"), States: append(ended, StateUp)}},
		{Name: "pause", Args: "NODE", Help: text("freeze it; connections stay open", "冻结进程，连接保持打开"), Undo: "resume NODE",
			onNode: ignoringContext((*Node).Pause), Method: "Pause()", Needs: CanPause, skipsDead: true, Events: []string{EventPaused},
			Menu:   fault.Menu{Key: "p", Label: text("pause", "暂停"), Note: text("frozen, like SIGSTOP", "冻结，如同 SIGSTOP"), States: up},
			Search: fault.Search{Weight: 4, HitsSentinels: true, Exclusive: true}},
		{Name: "resume", Args: "NODE", Help: text("continue a frozen node", "解除节点的暂停"), harmless: true,
			onNode: ignoringContext((*Node).Resume), Method: "Resume()", Meets: MeetsFaults, skipsDead: true,
			Events: []string{EventResumed},
			Menu:   fault.Menu{Key: "u", Label: text("resume", "解除暂停"), Needs: CanPause, States: []NodeState{StatePaused}}},
		{Name: "power-off", Args: "NODE [torn]", Undo: "power-on NODE",
			Help:  text("cut the power; risks unsynced data", "断电，未落盘的数据可能丢失"),
			parse: parsePowerOff, Method: "PowerOff()", Needs: CanPowerOff, needsOn: powerOffNeeds, skipsDead: true, EndsNode: true, Chancy: true,
			Menu: fault.Menu{Key: "p", Label: text("power off", "断电"),
				Note: text("what wasn't synced is lost; nobody is told", "未落盘的数据丢失，对端收不到通知"),
				More: true, States: running, AllNodes: true, Question: text("What happens to the append-only file?", "AOF 文件会怎样？"), Choices: []fault.Choice{
					{Words: "", Meaning: text("it loses its end", "丢失末尾")},
					{Words: "torn", Meaning: text("its end turns into zeros", "末尾变成零字节")},
				}},
			Search: fault.Search{Weight: 4, HitsSentinels: true, Exclusive: true}},
		{Name: "power-on", Args: "NODE", Help: text("boot the machine", "开机"), harmless: true,
			onNode: (*Node).PowerOn, Method: "PowerOn(ctx)", Meets: MeetsFaults,
			Menu: fault.Menu{Key: "o", Label: text("power on", "通电"), Needs: CanPowerOff, More: true, FollowsOther: true, States: ended, AllNodes: true}},
		{Name: "rollout", Args: "[NODE ...] [readiness=PROBE]", Help: text("restart nodes one by one", "滚动更新节点"), parse: parseRollout,
			Menu: fault.Menu{Key: "r", Label: text("rolling update", "滚动更新"), Note: text("replace the data nodes one by one", "逐个替换数据节点"),
				More: true, Setting: backend.OrchestratorSetting},
			Search: fault.Search{Weight: 4, OneOff: true}},
		{Name: "repair", Args: "NODE", Help: text("revive it; end memory and disk faults", "恢复节点，解除内存和磁盘故障"), harmless: true,
			onNode: (*Node).Repair, Method: "Repair(ctx)", Meets: MeetsFaults},
	}
}

func storageCommands() []CommandSpec {
	ended := []NodeState{StateKilled, StateStopped}
	return []CommandSpec{
		{Name: "fill-memory", Args: "NODE", Help: text("make it reach maxmemory", "让内存达到 maxmemory"), Undo: "repair NODE",
			onNode: (*Node).FillMemory, Method: "FillMemory(ctx)", Chancy: true,
			Search: fault.Search{Weight: 1, Exclusive: true}},
		{Name: "fill-disk", Args: "NODE", Help: text("make RDB and AOF writes fail", "让持久化写入失败"), Undo: "repair NODE",
			onNode: ignoringContext((*Node).FillDisk), Method: "FillDisk()", Meets: MeetsDiskWrites, Needs: CanAnswer,
			Search: fault.Search{Weight: 1, Exclusive: true}},
		{Name: "slow-disk", Args: "NODE DURATION", Help: text("delay its AOF writes", "让 AOF 写入变慢"), Undo: "repair NODE",
			parse: parseSlowDisk, Meets: MeetsDiskWrites, Needs: CanAnswer,
			Search: fault.Search{Weight: 1, Exclusive: true, Endings: []string{"100ms", "1s", "4s"}}},
		{Name: "wipe", Args: "NODE", Help: text("delete a dead node's data", "删除已停止节点的数据"),
			onNode: ignoringContext((*Node).Wipe), Method: "Wipe()",
			Search: fault.Search{Weight: 2, Exclusive: true}},
		{Name: "check-aof", Args: "NODE [--fix]", Help: text("short for redis-check-aof", "redis-check-aof 的简写"), harmless: true,
			parse: parseCheckAOF, Needs: CanPowerOff,
			Menu: fault.Menu{Key: "f", Label: text("fix the AOF", "修复 AOF"), Note: text("redis-check-aof --fix", "redis-check-aof --fix"),
				More: true, FollowsOther: true, States: ended, OneNode: true, SkipsSentinels: true}},
	}
}

func linkCommands() []CommandSpec {
	oneWay := text("the same in one direction", "同上，只影响一个方向")
	commands := []CommandSpec{
		{Name: "cut", Args: "NODE NODE [CLASS]", Help: text("block a link", "切断链路"), Undo: "heal NODE *",
			Needs: CanFault, Events: []string{EventFault},
			Menu: fault.Menu{Key: "c", Label: rule.Cut.Label(),
				Note: text("a link; its connections stay open", "双向；连接不关闭")},
			Search: fault.Search{Weight: 3, HitsSentinels: true}},
		{Name: "cut-one-way", Args: "FROM TO [CLASS]", Help: oneWay, Undo: "heal NODE *", Needs: CanOneWay,
			Menu: fault.Menu{Key: "o", Label: text("cut one way", "单向切断"), Note: text("only what one side sends", "只切断一方发出的数据")}},
		{Name: "delay", Args: "NODE NODE DURATION [CLASS]", Help: text("add latency", "增加延迟"), Undo: "heal NODE *", Needs: CanDelay,
			Menu: fault.Menu{Key: "d", Label: rule.Delay.Label(), Note: text("every byte arrives later", "所有数据都延迟到达"),
				Question: text("How long is the delay?", "延迟多久？")},
			Search: fault.Search{Weight: 2, HitsSentinels: true, Endings: []string{"* 20ms", "* 200ms", "* 1s", "* 3s"}}},
		{Name: "delay-one-way", Args: "FROM TO DURATION [CLASS]", Help: oneWay, Undo: "heal NODE *", Needs: CanOneWay},
		{Name: "drop", Args: "NODE NODE PROBABILITY [CLASS]", Help: text("lose packets", "丢包"), Undo: "heal NODE *", Needs: CanDelay, Chancy: true,
			Menu: fault.Menu{Key: "x", Label: rule.Drop.Label(), Note: text("packets; TCP resends them", "TCP 需要重传"),
				Question: text("What share of packets is lost?", "丢包率是多少？")},
			Search: fault.Search{Weight: 1, HitsSentinels: true, Endings: []string{"* 0.1", "* 0.3", "* 0.6"}}},
		{Name: "drop-one-way", Args: "FROM TO PROBABILITY [CLASS]", Help: oneWay, Undo: "heal NODE *", Needs: CanOneWay},
		{Name: "bandwidth", Args: "NODE NODE SIZE [CLASS]", Help: text("limit bytes per second", "限制每秒字节数"), Undo: "heal NODE *", Needs: CanDelay,
			Menu: fault.Menu{Key: "b", Label: rule.Bandwidth.Label(),
				Note: text("a link carries only so much a second", "限制链路每秒传输的字节数"),
				More: true, Question: text("How much does the link carry?", "带宽是多少？")},
			Search: fault.Search{Weight: 2, Endings: []string{"* 1kb", "* 100kb", "* 10mb"}}},
		{Name: "bandwidth-one-way", Args: "FROM TO SIZE [CLASS]", Help: oneWay, Undo: "heal NODE *", Needs: CanOneWay},
		{Name: "isolate", Args: "NODE [CLASS]", Help: text("cut it off from the other nodes", "与其他节点隔离"), Undo: "heal NODE *",
			parse: parseIsolate, Needs: CanFault,
			Menu:   fault.Menu{Key: "i", Label: text("isolate", "隔离"), Note: text("from all other nodes", "与其他所有节点断开")},
			Search: fault.Search{Weight: 6, HitsSentinels: true}},
		{Name: "partition", Args: "NODE,NODE NODE,NODE", Help: text("split the nodes into groups", "制造网络分区"), Undo: "heal",
			parse: parsePartition, Needs: CanFault, Events: []string{EventFault},
			Menu:   fault.Menu{Key: "g", Label: text("partition", "分区"), Note: text("nodes on two sides", "把节点分成两边")},
			Search: fault.Search{Weight: 4, HitsSentinels: true}},
	}
	for i := range commands {
		commands[i].Meets = MeetsConnections
	}
	return append(commands, []CommandSpec{
		{Name: "lose-reply", Args: "NODE [COMMAND]", Help: text("disconnect instead of the next reply", "执行下一条命令后断开，不回复"),
			parse: parseLoseReply, Needs: CanLoseReply, Chancy: true, Meets: MeetsCommands,
			Search: fault.Search{Weight: 4, OneOff: true}},
		{Name: "heal", Args: "[NODE NODE]", Help: text("repair all links, or one", "修复所有链路，或其中一条"), harmless: true,
			parse: parseHeal, Meets: MeetsFaults, Events: []string{EventHealed},
			Menu: fault.Menu{Key: "h", Label: text("heal all", "恢复网络"), Needs: CanFault,
				Note: text("every link works again", "所有链路恢复正常")}},
	}...)
}

func addressCommands() []CommandSpec {
	slow, late := text("blocks whoever looks it up", "解析该域名的节点会被阻塞"), text("follows a change this late", "延迟这么久才更新")
	return []CommandSpec{
		{Name: "new-ip", Args: "NODE", Help: text("restart it with a new IP", "用新 IP 重启"),
			parse: parseNewIP, Method: "NewIP(ctx)", Needs: CanChangeIP,
			Menu: fault.Menu{Key: "n", Label: text("new IP", "更换 IP"), Note: text("restart under another address", "换一个地址重启"),
				More: true, AllNodes: true},
			Search: fault.Search{Weight: 6, HitsSentinels: true, Exclusive: true}},
		{Name: "take-ip", Args: "NODE OTHER", Help: text("restart it with another's former IP", "用其他节点以前的 IP 重启"),
			parse: parseTakeIP, Needs: CanChangeIP,
			Menu: fault.Menu{Key: "t", Label: text("take an IP", "占用 IP"), Note: text("restart under another node's old address", "用另一个节点的旧地址重启"),
				More: true, FollowsOther: true, OneNode: true},
			Search: fault.Search{Weight: 2, Exclusive: true}},
		{Name: "dns", Args: "NODE stale|missing|slow DURATION|ok", Help: text("break or repair its host name", "干扰或恢复域名解析"),
			parse: parseDNS, Meets: MeetsLookups, Needs: CanResolve, Undo: "dns NODE ok",
			Menu: fault.Menu{Key: "d", Label: text("DNS", "DNS"), Note: text("a node's name is stale, missing or slow", "节点的域名解析过时、缺失或缓慢"),
				More: true, Setting: backend.NamesSetting, AllNodes: true,
				Question: text("What happens to the name?", "域名出了什么问题？"), Choices: []fault.Choice{
					{Words: "stale", Meaning: text("keeps its present IP after the node moves", "节点更换 IP 后仍解析为现在的 IP")},
					{Words: "missing", Meaning: text("doesn't resolve", "无法解析")},
					{Words: "slow 1s", Meaning: slow},
					{Words: "slow 5s", Meaning: slow},
					{Words: "ok", Meaning: text("resolves normally again", "恢复正常解析")},
				}},
			Search: fault.Search{Weight: 4, HitsSentinels: true, Endings: []string{"stale", "missing", "slow 500ms", "slow 3s"}}},
		{Name: "endpoint", Args: "[master|any-master] [SETTING=VALUE ...]", Help: text("show or change the load balancer", "查看或修改负载均衡入口"),
			parse: parseEndpoint,
			Menu: fault.Menu{Key: "e", Label: text("endpoint", "入口"), More: true,
				Note:     text("change how it follows the master", "修改入口选择主节点的方式"),
				Question: text("endpoint", "入口"), Choices: []fault.Choice{
					{Words: "master", Meaning: text("follows the true master", "指向真正的主节点")},
					{Words: "any-master", Meaning: text("uses every node that says it is a master", "使用所有自称主节点的节点")},
					{Words: "delay=2s", Meaning: late},
					{Words: "delay=30s", Meaning: late},
					{Words: "connections=close", Meaning: text("closes connections to a former master", "关闭到原主节点的连接")},
					{Words: "connections=keep", Meaning: text("leaves them open", "保留这些连接")},
				}}},
	}
}

func resizeCommands() []CommandSpec {
	return []CommandSpec{
		{Name: "new-node", Args: "[NAME] [replica-of|sentinel-of MASTER]", parse: parseNewNode, harmless: true,
			Help: text("start one more; a cluster's may be empty", "启动一个新节点；集群中可以是空节点")},
		{Name: "remove-node", Args: "NODE", parse: parseRemoveNode,
			Help: text("remove it, unless data could be lost", "移除节点；可能丢失数据时会拒绝")},
	}
}

func loadCommands() []CommandSpec {
	return []CommandSpec{
		{Name: "load", Args: "KIND PER-SECOND [SIZE]", Help: text("send writes, reads or messages", "持续发送 writes、reads 或 messages"),
			parse: parseLoad, harmless: true},
		{Name: "write", Args: "NODE BYTES", Help: text("grow a master's replication stream", "向主节点的复制流写入数据"), parse: parseWrite, harmless: true},
		{Name: "dataset", Args: "NODE SIZE", Help: text("simulate that much data", "模拟指定的数据量"), parse: parseDataSet, Needs: CanDataSet,
			Menu: fault.Menu{Key: "s", Label: text("data set", "数据集"), Note: text("large data: syncs and restarts take long", "数据量大：同步和重启都很慢"),
				More: true, States: []NodeState{StateUp}, OneNode: true, SkipsSentinels: true,
				Question: text("How much data does it stand for?", "要模拟多大的数据量？"),
				Choices:  []fault.Choice{{Words: "1gb"}, {Words: "5gb"}, {Words: "20gb"}, {Words: "100gb"}, {Words: "0"}}}},
	}
}

func clusterCommands() []CommandSpec {
	return []CommandSpec{
		{Name: "plan", Args: "REPLICAS [HOST ...]", Help: text("show how nodes would form a cluster", "显示组建集群的方案"), parse: parsePlan, readOnly: true},
		{Name: "create", Args: "[REPLICAS]", Help: text("form a cluster from empty nodes", "用空节点组建集群"), parse: parseCreate},
		{Name: "add-node", Args: "NODE", Help: text("join an empty node to the cluster", "把空节点加入集群"), parse: parseAddNode},
		{Name: "del-node", Args: "NODE", Help: text("remove a node that has no slots", "移除没有槽的节点"),
			onNode: recorded("del-node", (*Node).removeFromCluster)},
		{Name: "reshard", Args: "SLOTS FROM TO [atomic] [over DURATION]", Help: text("move slots, slowly if you like", "迁移槽，可以放慢速度"),
			parse:  parseReshard,
			Search: fault.Search{Weight: 3, OneOff: true}},
		{Name: "open-slot", Args: "SLOT NODE", Help: text("start moving one slot", "开始迁移一个槽"), parse: withSlot(openSlot)},
		{Name: "move-keys", Args: "SLOT COUNT", Help: text("move some keys of an open slot", "迁移该槽的部分键"), parse: withSlot(moveKeys)},
		{Name: "close-slot", Args: "SLOT NODE", Help: text("finish or undo the move", "完成或撤销迁移"), parse: withSlot(closeSlot)},
		{Name: "fix-slots", Help: text("finish interrupted moves", "完成被中断的迁移"), harmless: true, parse: withoutArgs(fixSlots)},
	}
}

func timeCommands() []CommandSpec {
	return []CommandSpec{
		{Name: "speed", Args: "[FACTOR]", Help: text("show or set the clock's speed", "查看或设置时钟速度"), readOnly: true,
			parse: parseSpeed, needsOn: speedNeeds},
		{Name: "advance", Args: "DURATION", Help: text("make keys older", "让键的时间快进"), needsOn: advanceNeeds,
			parse: withDuration(func(_ context.Context, l *Lab, d time.Duration) error { return l.Advance(d) })},
		{Name: "wait", Args: "DURATION", Help: text("let time pass", "等待一段时间"), readOnly: true,
			parse: withDuration(func(ctx context.Context, l *Lab, d time.Duration) error { return l.Clock().Sleep(ctx, d) })},
		{Name: "wait-failover", Args: "[TIMEOUT]", Help: text("wait for a new master", "等待新的主节点"), readOnly: true,
			parse: withTimeout((*Lab).waitAnyFailover)},
		{Name: "wait-recovered", Args: "[TIMEOUT]", Help: text("wait until Redis serves again", "等待 Redis 恢复服务"), readOnly: true,
			parse: withTimeout(func(l *Lab, ctx context.Context, limit time.Duration) (string, error) {
				return "OK", l.waitRecovered(ctx, limit)
			})},
		{Name: "wait-ready", Args: "[TIMEOUT]", Help: text("wait until all nodes are in sync", "等待所有节点就绪"), readOnly: true,
			parse: withTimeout(func(l *Lab, ctx context.Context, limit time.Duration) (string, error) {
				ctx, cancel := l.life.WithClockTimeout(ctx, limit)
				defer cancel()
				return "OK", l.noteMastersUnless(l.WaitReady(ctx))
			})},
		{Name: "settle", Args: "[TIMEOUT]", Help: text("repair everything, then wait", "修复所有故障并等待就绪"), harmless: true,
			parse: withTimeout(func(l *Lab, ctx context.Context, limit time.Duration) (string, error) {
				return "OK", l.noteMastersUnless(l.settle(ctx, limit))
			})},
		{Name: "find", Args: "NODE | master-of KEY", Help: text("name the master, or a key's master", "查找主节点，或某个键的主节点"), parse: parseFind, readOnly: true},
		{Name: "reset", Help: text("start over, without data or faults", "清除数据和故障，重新开始"), harmless: true,
			parse: withoutArgs(commandReplyingOK(func(ctx context.Context, l *Lab) error { return l.Reset(ctx) }))},
		{Name: "help", Help: text("show this list", "显示本列表"), parse: withoutArgs(help), readOnly: true},
	}
}

func speedNeeds(_ Backend, args []string) Capability {
	if len(args) == 0 || args[0] == "1" {
		return ""
	}
	return CanClock
}

func advanceNeeds(b Backend, _ []string) Capability {
	if _, ok := b.(backend.Advancer); ok {
		return ""
	}
	return CanAnswer
}

func powerOffNeeds(b Backend, args []string) Capability {
	if silencesMachines(b) && !slices.Contains(args, "torn") {
		return CanFault // the rest depends on the node
	}
	return CanPowerOff
}
