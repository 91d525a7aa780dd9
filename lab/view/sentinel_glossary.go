package view

import (
	"strings"

	"redislab/lab/say"
	"redislab/node/redis/event"
)

// Meaning explains an event of a sentinel.
type Meaning struct {
	Sentence    say.Text // {node} stands for the sentinel, and {other} for the node that the event is about
	IsMilestone bool     // a reader of the log needs this event to follow a failover
}

// MeaningOf returns the meaning of an event such as [event.SDown], or false for an unknown name.
func MeaningOf(name string) (Meaning, bool) {
	m, ok := sentinelGlossary[name]
	return m, ok
}

// About returns the sentence with words such as "that node" in place of names.
func (m Meaning) About(sentinel, other say.Text) say.Text {
	return say.Text{
		En: strings.NewReplacer("{node}", sentinel.En, "{other}", other.En).Replace(m.Sentence.En),
		Zh: strings.NewReplacer("{node} ", sentinel.Zh, " {other} ", other.Zh, " {other}", other.Zh).Replace(m.Sentence.Zh),
	}
}

func milestone(en, zh string) Meaning { return Meaning{say.Text{En: en, Zh: zh}, true} }
func detail(en, zh string) Meaning    { return Meaning{Sentence: say.Text{En: en, Zh: zh}} }

var sentinelGlossary = map[string]Meaning{
	event.Monitor:    milestone("{node} monitors {other} as the master.", "{node} 开始监控主节点 {other}。"),
	event.MonitorEnd: detail("{node} stops monitoring {other}.", "{node} 不再监控 {other}。"),
	event.Set:        detail("A setting of {node} for {other} is changed.", "{node} 中关于 {other} 的一项设置被修改。"),
	event.ResetMaster: detail("{node} forgets the replicas and sentinels of {other}.",
		"{node} 清空了 {other} 的从节点和哨兵列表。"),
	event.NewReplica:    milestone("{node} adds {other} to its list of replicas.", "{node} 把 {other} 加入从节点列表。"),
	event.NewSentinel:   milestone("{node} discovers {other} by its hello message.", "{node} 通过 hello 消息发现了 {other}。"),
	event.AddressSwitch: detail("{node} learns a new address for {other}.", "{node} 得知 {other} 换了地址。"),
	event.InvalidAddress: detail("{node} finds another sentinel at the address of {other}.",
		"{node} 发现 {other} 的地址被另一个哨兵占用。"),
	event.DuplicateSentinel: detail("{node} drops a sentinel that it had listed twice.",
		"{node} 移除了一个重复记录的哨兵。"),
	event.Reboot: detail("{node} notices that {other} has restarted.", "{node} 发现 {other} 重启过。"),
	event.SDown: milestone("{node} considers {other} down (s_down). That's one opinion.",
		"{node} 认为 {other} 已下线（s_down）。这只是它自己的看法。"),
	event.SDownEnd: milestone("{node} no longer considers {other} down.", "{node} 不再认为 {other} 已下线。"),
	event.ODown: milestone("{node} has its quorum: enough sentinels agree that {other} is down (o_down).",
		"{node} 凑够了 quorum：足够多的哨兵认为 {other} 已下线（o_down）。"),
	event.ODownEnd: detail("{node} no longer has a quorum that considers {other} down.",
		"在 {node} 看来，认为 {other} 已下线的哨兵不再达到 quorum。"),
	event.NewEpoch: detail("{node} moves to a new epoch. Each election has its own.",
		"{node} 进入新的纪元。每次选举都有自己的纪元。"),
	event.TryFailover: milestone("{node} wants to lead a failover of {other}.", "{node} 想主持 {other} 的故障转移。"),
	event.VoteForLeader: milestone("{node} gives its only vote of the epoch to {other}.",
		"{node} 把本纪元唯一的一票投给 {other}。"),
	event.ElectedLeader: milestone("{node} leads the failover of {other}.", "{node} 开始主持 {other} 的故障转移。"),
	event.SelectReplica: detail("{node} looks for a replica to promote.", "{node} 开始挑选要提升的从节点。"),
	event.SelectedReplica: milestone("{node} chooses {other} as the new master: by priority, then offset, then run ID.",
		"{node} 依次按优先级、偏移量和运行 ID，选中 {other} 做新的主节点。"),
	event.SendPromotion: detail("{node} is about to tell {other} to become a master.",
		"{node} 准备命令 {other} 成为主节点。"),
	event.WaitPromotion: detail("{node} waits until {other} reports that it is a master.",
		"{node} 等待 {other} 报告自己已是主节点。"),
	event.PromotedReplica: milestone("{node} sees that {other} is a master now.", "{node} 看到 {other} 已是主节点。"),
	event.ReconfReplicas: detail("{node} begins to point the other replicas at the new master.",
		"{node} 开始让其他从节点改为复制新的主节点。"),
	event.ReconfSent: detail("{node} tells {other} to replicate the new master.",
		"{node} 命令 {other} 复制新的主节点。"),
	event.ReconfInProgress: detail("{node} sees that {other} has the new master's address.",
		"{node} 看到 {other} 已改用新主节点的地址。"),
	event.ReconfDone: detail("{node} sees that {other} replicates the new master.",
		"{node} 看到 {other} 已在复制新的主节点。"),
	event.FailoverEnd:     detail("{node} ends the failover of {other}.", "{node} 结束了 {other} 的故障转移。"),
	event.FailoverTimeout: detail("{node} stops waiting for the other replicas.", "{node} 不再等待其他从节点。"),
	event.ConfigUpdate:    detail("{node} gets a newer configuration from {other}.", "{node} 从 {other} 得到了更新的配置。"),
	event.SwitchMaster: milestone("{node} switches to {other} as the master. Clients listen for this event.",
		"{node} 改认 {other} 为主节点。客户端会订阅这个事件。"),
	event.ConvertToReplica: milestone("{node} turns {other} from a master into a replica, which loses the writes that only it has.",
		"{node} 把 {other} 从主节点降为从节点，只有它才有的写入会丢失。"),
	event.FixReplica: detail("{other} replicates another node, so {node} points it at the master.",
		"{other} 在复制别的节点，{node} 命令它改为复制主节点。"),
	event.AbortNotElected: milestone("{node} wasn't elected: a leader needs the quorum and a majority.",
		"{node} 没有当选：领头哨兵需要同时达到 quorum 和多数。"),
	event.AbortNoReplica: milestone("{node} gives up this attempt: no replica can be promoted.",
		"{node} 放弃这次尝试：没有可以提升的从节点。"),
	event.AbortTimeout: detail("{node} gives up this attempt: the chosen replica didn't become a master in time.",
		"{node} 放弃这次尝试：选中的从节点没有及时成为主节点。"),
	event.Tilt: milestone("{node} was stalled or its clock jumped. In TILT mode, it makes no decisions for 30 s.",
		"{node} 卡顿过或时钟跳变，进入 TILT 模式，30 秒内不做任何决定。"),
	event.TiltEnd: detail("{node} leaves TILT mode.", "{node} 退出 TILT 模式。"),
}
