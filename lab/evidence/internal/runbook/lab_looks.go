package runbook

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// look is the next step for problems that the lab can't repair for the reader.
type look struct {
	problems []kinds.Kind
	command  string // for the first node that the problem names, or one of the constants

	// hint says what only holds in a lab. Without it, the reader gets the advice of the problem's rule. See
	// labPlan.fillIn for the words in braces. tui/internal/lesson/diagnosis plays each hint that names a command or a setting.
	hint          say.Text
	followsAdvice bool // the reader gets both
}

// The commands that depend on the topology.
const (
	askVoter   = "voter"  // what a sentinel or a member of the cluster believes
	readConfig = "config" // of the first node
	readLog    = "log"
)

var (
	restartLosses = []kinds.Kind{kinds.EmptyRestart, kinds.OldSnapshot, kinds.RestartedMaster, kinds.Emptied}
	awaitFailover = []kinds.Kind{kinds.MasterDown, kinds.Election, kinds.NotAgreed, kinds.Cooldown}
	disagreements = []kinds.Kind{kinds.TwoMasters, kinds.SentinelsDisagree, kinds.WrongMaster}
)

// advisedLooks have the commands that go with the rules' advice.
var advisedLooks = map[string][]kinds.Kind{
	"ACL LIST":                              {kinds.MissingPermission, kinds.UsersDiffer},
	"CONFIG GET appendfsync":                {kinds.AOFTruncated},
	"CONFIG GET client-output-buffer-limit": {kinds.SlowClient, kinds.ClientDropped, kinds.ClientBuffers},
	"CONFIG GET maxmemory*":                 {kinds.Evictions, kinds.KeysDiffer},
	"CONFIG GET min-replicas-*":             {kinds.LostWrites, kinds.StalePromotion},
	"CONFIG GET repl-backlog-size":          {kinds.Backlog},
	"CONFIG GET replica-read-only":          {kinds.WritableReplica},
	"INFO clients":                          {kinds.MaxClients, kinds.ClientMaxClients},

	"CONFIG GET repl-timeout repl-ping-replica-period": {kinds.SyncTimeout, kinds.LinkFlaps},

	readConfig: {kinds.SentinelAuth, kinds.WrongPassword, kinds.CopiedID},
	askVoter: {kinds.ReplacedAlive, kinds.SlotsDisagree, kinds.WrongAnnounce, kinds.SharedAnnounce, kinds.TwoAddresses,
		kinds.OldAddress, kinds.UnprotectedMaster, kinds.NoReplica},
}

var looks = []look{
	{problems: awaitFailover, command: askVoter, hint: say.Text{
		En: "Wait for the failover, and watch its progress.", Zh: "请等待故障转移，并观察它的进展。"}},
	{problems: []kinds.Kind{kinds.Tilt}, command: "INFO sentinel", hint: say.Text{
		En: "Wait: TILT ends after 30 s without a stall.", Zh: "请等待：30 秒内不再卡顿，TILT 就会结束。"}},
	{problems: []kinds.Kind{kinds.TwoMasters, kinds.SentinelsDisagree}, command: askVoter, hint: say.Text{
		En: "See which master is the current one. The other is demoted within about 20 s.",
		Zh: "请查看现任主节点是哪一个。另一个会在约 20 秒内降为从节点。"}},
	{problems: []kinds.Kind{kinds.Promotion}, command: askVoter, followsAdvice: true, hint: say.Text{
		En: "Allow them there with `ACL SETUSER default +slaveof +config +client`, or tell each sentinel the new " +
			"name with `SENTINEL SET {name} rename-command CONFIG NEW`. Then send `SENTINEL FAILOVER {name}` " +
			"to a sentinel that isn't leading: the leader answers INPROG.",
		Zh: "请在从节点上用 `ACL SETUSER default +slaveof +config +client` 允许这些命令，或用 " +
			"`SENTINEL SET {name} rename-command CONFIG NEW` 把新名称告诉每个哨兵。" +
			"然后向领头哨兵以外的哨兵发送 `SENTINEL FAILOVER {name}`：领头哨兵会回复 INPROG。"}},
	{problems: restartLosses, command: "CONFIG GET appendonly", hint: say.Text{
		En: "To keep the data next time, send `CONFIG SET appendonly yes` and `CONFIG REWRITE`, " +
			"or fail over before a restart.",
		Zh: "下次要保住数据，请发送 `CONFIG SET appendonly yes` 和 `CONFIG REWRITE`，或在重启之前先做故障转移。"}},
	{problems: []kinds.Kind{kinds.LinkDown, kinds.EmptyReplica, kinds.ReplicaLag, kinds.ResyncLoop},
		command: "INFO replication", hint: say.Text{
			En: "Check the master's address and the state of the link.", Zh: "请检查主节点的地址和复制连接的状态。"}},
	{problems: []kinds.Kind{kinds.ClientReadOnly}, command: "INFO replication", hint: say.Text{
		En: "Have the client write to the current master.", Zh: "请让客户端写入现任主节点。"}},
	{problems: []kinds.Kind{kinds.ClientRefused}, command: "INFO replication", hint: say.Text{
		En: "This client knows only the old master. To follow a failover, it needs sentinels, " +
			"or a topology with `endpoint=master`.",
		Zh: "这个客户端只知道旧主节点。要跟随故障转移，需要哨兵，或给拓扑加上 `endpoint=master`。"}},
	{problems: []kinds.Kind{kinds.UndonePromotion}, command: askVoter, hint: say.Text{
		En: "To change the master, send `SENTINEL FAILOVER {name}` to a sentinel. That may lose the last writes.",
		Zh: "要更换主节点，请向哨兵发送 `SENTINEL FAILOVER {name}`。这可能丢失最后的写入。"}},
	{problems: []kinds.Kind{kinds.ManualTimeout}, command: "INFO replication", hint: say.Text{
		En: "Once the replica is in sync, send `CLUSTER FAILOVER` again. Add `FORCE` if its master is down.",
		Zh: "从节点同步后，请再发送一次 `CLUSTER FAILOVER`。如果主节点已下线，请加上 `FORCE`。"}},
	{problems: []kinds.Kind{kinds.ClientNoPerm, kinds.ReplicaAuth}, command: "ACL LIST", hint: say.Text{
		En: "Compare the users with those on the other nodes, and add what is missing with `ACL SETUSER`.",
		Zh: "请与其他节点上的用户比较，并用 `ACL SETUSER` 补上缺少的用户或权限。"}},
	{problems: []kinds.Kind{kinds.NeedsPassword}, command: readConfig, hint: say.Text{
		En: "Look for the password in the file of {node}.", Zh: "请在 {node} 的配置里查找密码。"}},
	{problems: []kinds.Kind{kinds.BadRDB, kinds.RDBVersion, kinds.BadNodesFile, kinds.NoAccess, kinds.CantListen},
		command: readLog, hint: say.Text{
			En: "Remove the cause that the log names, and restart the node.", Zh: "请排除日志指出的原因，再重启节点。"}},
	{problems: []kinds.Kind{kinds.BadConfig}, command: readConfig, hint: say.Text{
		En: "Correct that line in the file, and restart the node.", Zh: "请改正配置里的这一行，再重启节点。"}},
	{problems: []kinds.Kind{kinds.Stranger, kinds.Handshake}, command: "CLUSTER NODES", hint: say.Text{
		En: "Join {node} with `CLUSTER MEET`, and have the others drop an old ID with `CLUSTER FORGET`.",
		Zh: "请用 `CLUSTER MEET` 让 {node} 加入，并在其他节点上用 `CLUSTER FORGET` 移除旧的 ID。"}},
	{problems: []kinds.Kind{kinds.UnassignedSlots}, command: "CLUSTER NODES", hint: say.Text{
		En: "Give the slots back to the master that had them, with `CLUSTER ADDSLOTS`.",
		Zh: "请用 `CLUSTER ADDSLOTS` 把这些槽还给原来的主节点。"}},
	{problems: []kinds.Kind{kinds.AbsentSentinel}, command: "SENTINEL MASTERS", hint: say.Text{
		En: "Send `SENTINEL MONITOR {name} {master-addr} {quorum}` to {node}, and give it the other sentinels' options.",
		Zh: "请向 {node} 发送 `SENTINEL MONITOR {name} {master-addr} {quorum}`，再设置与其他哨兵相同的选项。"}},
}

// The looks that depend on more than the kind of problem.
var (
	lookAtVoter = look{command: askVoter, hint: say.Text{
		En: "See which nodes {asked} reaches, and which is the master.", Zh: "请查看 {asked} 能连上哪些节点，以及谁是主节点。"}}
	lookAtServer = look{command: "INFO", hint: say.Text{
		En: "See the present state of {asked}.", Zh: "请查看 {asked} 现在的状态。"}}
	lookAtLog = look{command: readLog, hint: say.Text{
		En: "See how the log of {node} ends.", Zh: "请查看 {node} 日志的末尾。"}}
	lookAtRoles = look{command: "INFO replication", hint: say.Text{
		En: "Nothing here changes a node's role by itself. See which role {asked} has.",
		Zh: "这里不会自动改变任何节点的角色。请查看 {asked} 现在的角色。"}}

	lookAtDissenter = look{command: askVoter, hint: say.Text{
		En: "{dissenter} won't correct itself: no other sentinel has a newer epoch. Send it `SENTINEL REMOVE {name}` " +
			"and `SENTINEL MONITOR {name} {master-addr} {quorum}`, and give it the other sentinels' options.",
		Zh: "{dissenter} 不会自行纠正：其他哨兵的纪元都不比它新。请向它发送 `SENTINEL REMOVE {name}` 和 " +
			"`SENTINEL MONITOR {name} {master-addr} {quorum}`，再设置与其他哨兵相同的选项。"}}
	lookForHandover = look{command: "INFO replication", hint: say.Text{
		En: "Write to {master}, or make {node} the master again: send `FAILOVER TO {node-addr}` to {master}.",
		Zh: "请改为写入 {master}，或向 {master} 发送 `FAILOVER TO {node-addr}`，让 {node} 重新成为主节点。"}}

	lookForMissingFiles = look{command: readLog, hint: say.Text{
		En: "An append-only file helps only if it survives. Keep it on a lasting disk, or fail over before a restart.",
		Zh: "AOF 文件只有保留下来才有用。请把它放在不会丢失的磁盘上，或在重启之前先做故障转移。"}}
	lookForIgnoredSnapshot = look{command: readLog, hint: say.Text{
		En: "With appendonly on, a start ignores the snapshot. If that has the keys, kill the node before it saves, " +
			"start it with `appendonly no`, and then send `CONFIG SET appendonly yes`. That drops the writes since.",
		Zh: "开启 appendonly 后，启动时会忽略快照。如果快照里有这些键，请在节点再次保存之前杀掉它，" +
			"用 `appendonly no` 启动，再发送 `CONFIG SET appendonly yes`。快照之后的写入会丢失。"}}
)

// look returns a command that changes nothing. If no node can answer it, the reader gets a log.
func (p *labPlan) look() Remedy {
	l := p.chooseLook()
	action := Action{Verb: ShowLog, Node: p.Node}
	asked, words := p.askedBy(l.command)
	switch {
	case l.command == readLog:
	case l.command == readConfig:
		action.Verb = ShowConfig
	case asked == nil:
		l = lookAtLog
	default:
		action = Action{Verb: Send, Node: asked.Node, Words: words}
	}
	needsAdvice := l.followsAdvice || l.hint == say.Text{}
	return Remedy{Actions: []Action{action}, Hint: p.fillIn(l.hint, action.Node), NeedsAdvice: needsAdvice}
}

func (p *labPlan) chooseLook() look {
	node, hasFailover := p.named[0], p.leader.hasFailover()
	isRestartLoss := node.HasAOF && slices.Contains(restartLosses, p.Problem)
	isDisagreement := slices.Contains(disagreements, p.Problem)
	followsMaster := node.IsLinked && p.masterOf(node) == p.leader && p.leader.IsMaster
	switch {
	case isRestartLoss && node.last.host.MayHaveSnapshot:
		return lookForIgnoredSnapshot
	case isRestartLoss:
		return lookForMissingFiles
	case isDisagreement && p.dissenter() != nil:
		return lookAtDissenter
	case !hasFailover && (isDisagreement || slices.Contains(awaitFailover, p.Problem)):
		return lookAtRoles
	case !hasFailover && p.Problem == kinds.ClientReadOnly && followsMaster:
		return lookForHandover
	}
	for command, problems := range advisedLooks {
		if slices.Contains(problems, p.Problem) {
			return look{command: command}
		}
	}
	if i := slices.IndexFunc(looks, func(l look) bool { return slices.Contains(l.problems, p.Problem) }); i >= 0 {
		return looks[i]
	}
	if hasFailover && !p.Problem.IsOfClient() {
		return lookAtVoter
	}
	return lookAtServer
}

// dissenter returns a sentinel that names another master than the working one, and that no newer configuration will
// overrule. It returns nil if there is none.
func (p *labPlan) dissenter() *member {
	if p.leader.watch == nil || !p.leader.IsMaster || !p.leader.answers() {
		return nil
	}
	return cmp.Or(pick(p.members, func(m *member) bool {
		w := m.now.Sentinel.Master(p.Name)
		if w == nil || !m.answers() || w.Failover != "" {
			return false
		}
		return w.NodeID != p.leader.watch.NodeID && w.ConfigEpoch >= p.leader.watch.ConfigEpoch
	})...)
}

// fillIn replaces the words in braces, so that a hint's commands can be typed as they stand.
func (p *labPlan) fillIn(hint say.Text, asked *Node) say.Text {
	quorum := "QUORUM"
	if p.leader.watch != nil {
		quorum = strconv.Itoa(p.leader.watch.Quorum)
	}
	r := strings.NewReplacer(
		"{name}", cmp.Or(p.Name, "NAME"), "{quorum}", quorum,
		"{node}", p.Node.Name, "{node-addr}", p.Node.host()+" "+p.Node.port(),
		"{master}", p.leader.Name, "{master-addr}", p.leader.host()+" "+p.leader.port(),
		"{asked}", asked.Name, "{dissenter}", cmp.Or(p.dissenter(), p.named[0]).Name)
	return say.Text{En: r.Replace(hint.En), Zh: r.Replace(hint.Zh)}
}

// askedBy returns the node that can answer a look's command, or nil.
func (p *labPlan) askedBy(command string) (*member, []string) {
	answering := pick(slices.Concat(p.named, p.shardOf(p.leader), p.members), func(m *member) bool {
		return m.answers() && !p.isCutFromClients(m)
	})
	isForSentinel := strings.Contains(strings.ToLower(command), "sentinel")
	switch {
	case command != askVoter && isForSentinel:
		return cmp.Or(pick(answering, (*member).isSentinel)...), strings.Fields(command)
	case command == "ACL LIST":
		return cmp.Or(answering...), strings.Fields(command)
	case command != askVoter:
		return cmp.Or(pick(answering, (*member).isServer)...), strings.Fields(command)
	case len(p.Cluster) > 0:
		return cmp.Or(answering...), []string{"CLUSTER", "NODES"}
	case p.Name != "":
		return cmp.Or(pick(answering, (*member).isSentinel)...), []string{"SENTINEL", "MASTER", p.Name}
	}
	return cmp.Or(answering...), []string{"INFO", "replication"}
}
