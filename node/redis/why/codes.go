package why

import "redislab/node/base/bilingual"

// Code identifies what a phrase says.
type Code string

// The codes. Those that end in Asked are for sentinels that are queried with commands, which reveal less than our own do.
const (
	Tilt              Code = "tilt"
	TiltAsked         Code = "tilt-asked"
	WaitingForVotes   Code = "waiting-for-votes"
	WaitingAsked      Code = "waiting-asked"
	InProgress        Code = "in-progress"
	Answers           Code = "answers"
	AnswersAsked      Code = "answers-asked"
	QuorumTooHigh     Code = "quorum-too-high"
	TooFewAgree       Code = "too-few-agree"
	PeerDown          Code = "peer-down"
	PeerDisconnected  Code = "peer-disconnected"
	PeerSilent        Code = "peer-silent"
	PeerSaysUp        Code = "peer-says-up"
	TooSoon           Code = "too-soon"
	VotedFor          Code = "voted-for"
	Voted             Code = "voted"
	AttemptFailed     Code = "attempt-failed"
	LastAttempt       Code = "last-attempt"
	TooFewReached     Code = "too-few-reached"
	NoReplica         Code = "no-replica"
	NoneKnown         Code = "none-known"
	ReplicaSDownSince Code = "replica-s-down-since"
	ReplicaSDown      Code = "replica-s-down"
	ReplicaODown      Code = "replica-o-down"
	Disconnected      Code = "disconnected"
	PingOld           Code = "ping-old"
	PriorityZero      Code = "priority-zero"
	NoInfo            Code = "no-info"
	InfoOld           Code = "info-old"
	LinkDown          Code = "link-down"

	// For clusters.
	TooFewReport   Code = "too-few-report"
	TooFewMasters  Code = "too-few-masters"
	ReplicaFailed  Code = "replica-failed"
	NotWanted      Code = "not-wanted"
	DataTooOld     Code = "data-too-old"
	NeverSynced    Code = "never-synced"
	ElectionSoon   Code = "election-soon"
	VotesMissing   Code = "votes-missing"
	ElectionLost   Code = "election-lost"
	VotedForMaster Code = "voted-for-master"
	MasterAnswers  Code = "master-answers"
	OwesAnswer     Code = "owes-answer"
	NoSlots        Code = "no-slots"
)

// formatByCode holds the wording of each code, with a %s for each argument.
var formatByCode = map[Code]bilingual.Text{
	Tilt:              {En: "the clock jumped, so it makes no decisions for another %s", Zh: "时钟发生跳变，%s 内不做任何决定"},
	TiltAsked:         {En: "the clock jumped, so it makes no decisions", Zh: "时钟发生跳变，暂不做任何决定"},
	WaitingForVotes:   {En: "votes in epoch %s: %s of %s sentinels (%s needed; majority %s, quorum %s)", Zh: "纪元 %s 已得 %s 票（共 %s 个哨兵，需要 %s 票；多数 %s，quorum %s）"},
	WaitingAsked:      {En: "waiting for votes (%s of %s needed)", Zh: "等待投票：需要 %s 票（共 %s 个哨兵）"},
	InProgress:        {En: "it is running a failover: %s", Zh: "它正在执行故障转移：%s"},
	Answers:           {En: "no reply for %s; the master counts as down after %s", Zh: "已有 %s 没有响应，满 %s 才判为下线"},
	AnswersAsked:      {En: "its last reply from the master is less than %s old", Zh: "主节点在最近 %s 内响应过"},
	QuorumTooHigh:     {En: "the quorum is %s, but only %s sentinels are known", Zh: "quorum 是 %s，但已知的哨兵只有 %s 个"},
	TooFewAgree:       {En: "sentinels that consider the master down: %s (%s needed)", Zh: "认为主节点下线的哨兵有 %s 个，需要 %s 个"},
	PeerDown:          {En: "%s does not respond either", Zh: "%s 也没有响应"},
	PeerDisconnected:  {En: "%s is disconnected", Zh: "与 %s 的连接已断开"},
	PeerSilent:        {En: "%s has not answered", Zh: "%s 没有回复"},
	PeerSaysUp:        {En: "%s considers it up", Zh: "%s 认为它正常"},
	TooSoon:           {En: "it can try again in %s (2 × failover-timeout)", Zh: "最早 %s 后才能再次故障转移（2 × failover-timeout）"},
	VotedFor:          {En: "it voted for %s in epoch %s", Zh: "它在纪元 %[2]s 投票给 %[1]s"},
	Voted:             {En: "it voted in epoch %s", Zh: "它在纪元 %s 投过票"},
	AttemptFailed:     {En: "its attempt in epoch %s ended with %s", Zh: "它在纪元 %s 的尝试以 %s 告终"},
	LastAttempt:       {En: "its last attempt was in epoch %s", Zh: "它上次尝试是在纪元 %s"},
	TooFewReached:     {En: "it reaches %s of %s sentinels (%s needed to elect a leader)", Zh: "能联系到的哨兵有 %s 个（已知 %s 个），选出领头哨兵需要 %s 个"},
	NoReplica:         {En: "no replica can be promoted", Zh: "没有可以提升的从节点"},
	NoneKnown:         {En: "it knows of no replica", Zh: "没有已知的从节点"},
	ReplicaSDownSince: {En: "it has been s_down for %s", Zh: "已处于 s_down %s"},
	ReplicaSDown:      {En: "it is s_down", Zh: "已处于 s_down"},
	ReplicaODown:      {En: "it is o_down", Zh: "已处于 o_down"},
	Disconnected:      {En: "it is disconnected", Zh: "连接已断开"},
	PingOld:           {En: "its last PING reply is %s old (limit %s)", Zh: "上次响应 PING 是 %s 前（上限 %s）"},
	PriorityZero:      {En: "its priority is 0", Zh: "优先级为 0"},
	NoInfo:            {En: "it has not answered INFO yet", Zh: "还没有回复过 INFO"},
	InfoOld:           {En: "its last INFO is %s old (limit %s)", Zh: "上次 INFO 是 %s 前（上限 %s）"},
	LinkDown:          {En: "its link to the master has been down for %s (limit %s)", Zh: "与主节点的复制连接已断开 %s（上限 %s）"},
	TooFewReport:      {En: "failure reports from masters: %s (%s needed)", Zh: "来自主节点的下线报告有 %s 份，需要 %s 份"},
	TooFewMasters:     {En: "it reaches %s of %s masters with slots (%s needed for an election)", Zh: "能联系到的有槽主节点有 %s 个（共 %s 个），选举需要 %s 个"},
	ReplicaFailed:     {En: "it does not respond either", Zh: "它也没有响应"},
	NotWanted:         {En: "it has cluster-replica-no-failover set", Zh: "它设置了 cluster-replica-no-failover"},
	ElectionSoon:      {En: "it will ask for votes in %s (rank %s)", Zh: "它将在 %s 后请求投票（排名 %s）"},
	VotesMissing:      {En: "votes in epoch %[3]s: %[1]s (%[2]s needed)", Zh: "纪元 %[3]s 已得 %[1]s 票，需要 %[2]s 票"},
	ElectionLost:      {En: "it lost the election in epoch %s and will try again in %s", Zh: "它在纪元 %s 没有当选，%s 后再试"},
	VotedForMaster:    {En: "it has voted for a replica of this master and can vote again in %s", Zh: "它已经给这个主节点的从节点投过票，最早 %s 后才会再投"},
	MasterAnswers:     {En: "it has not noticed a problem yet", Zh: "它还没有发现异常"},
	OwesAnswer:        {En: "no reply for %s (cluster-node-timeout %s)", Zh: "已有 %s 没有响应（cluster-node-timeout %s）"},
	NoSlots:           {En: "the master has no slots, so no replica takes over", Zh: "这个主节点没有槽，不会有从节点接替它"},

	DataTooOld: {
		En: "its link has been down too long for an election: node timeout + %s " +
			"(limit %s, set by cluster-replica-validity-factor)",
		Zh: "它与主节点断开太久，不能参选：节点超时再加 %s（上限 %s，由 cluster-replica-validity-factor 决定）",
	},
	NeverSynced: {
		En: "it hasn't synced since it started, so cluster-replica-validity-factor keeps it from taking over",
		Zh: "它启动以来从未完成同步，所以 cluster-replica-validity-factor 不允许它接替主节点",
	},
}
