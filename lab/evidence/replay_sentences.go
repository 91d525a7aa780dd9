package evidence

import (
	"cmp"
	"strings"

	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// sentences says what each entry means, by the key that sentenceKey returns. {node} is the entry's writer, and {other}
// is its subject. Package view has the events of sentinels.
var sentences = map[kinds.Kind]struct{ En, Zh string }{
	kinds.Start:         {"{node} starts.", "{node} 启动。"},
	kinds.Identity:      {"{node} logs its mode or its ID.", "{node} 记录自己的运行模式或 ID。"},
	event.Stopping:      {"{node} is told to shut down.", "{node} 收到关闭命令。"},
	event.Ready:         {"{node} accepts connections.", "{node} 开始接受连接。"},
	kinds.Loaded:        {"{node} has loaded its data from disk.", "{node} 已从磁盘加载数据。"},
	kinds.Keys:          {"{node} counts the keys in the snapshot.", "{node} 记录快照里的键数。"},
	kinds.SnapshotAge:   {"{node} begins to load a snapshot.", "{node} 开始加载快照。"},
	kinds.FinalSnapshot: {"{node} saves a snapshot before it exits.", "{node} 在退出前保存快照。"},
	kinds.FinalFsync:    {"{node} flushes its append-only file before it exits.", "{node} 在退出前把 AOF 刷盘。"},
	kinds.NewAOF:        {"{node} begins an append-only file.", "{node} 开始写 AOF 文件。"},
	kinds.ResumeRequest: {"{node} asks its master for a partial resync.", "{node} 向主节点请求部分复制。"},
	kinds.SyncStep:      {"{node} is replacing its data with its master's.", "{node} 正在用主节点的数据替换自己的数据。"},
	kinds.Diverged: {"{node} refuses a partial resync: the other node got further before the failover.",
		"{node} 拒绝部分复制：对方在故障转移前的进度更靠前。"},
	kinds.Crash:         {"{node} crashes.", "{node} 崩溃。"},
	"promotion":         {"{node} becomes a master.", "{node} 成为主节点。"},
	event.Role:          {"{node} is told to replicate {other}.", "{node} 收到命令，改为复制 {other}。"},
	kinds.Connecting:    {"{node} tries to connect to its master, {other}.", "{node} 尝试连接主节点 {other}。"},
	kinds.SyncError:     {"{node} can't sync with its master.", "{node} 无法与主节点同步。"},
	kinds.SyncRequest:   {"{other} asks {node} for a sync.", "{other} 向 {node} 请求同步。"},
	event.FullSync:      {"{node} begins a full resync.", "{node} 开始全量复制。"},
	event.Continue:      {"{node} resumes replication with a partial resync.", "{node} 通过部分复制恢复同步。"},
	event.LinkUp:        {"{node} has loaded its master's data, and the link is up.", "{node} 已加载主节点的数据，复制连接正常。"},
	event.LinkDown:      {"The connection between {node} and its master ends.", "{node} 与主节点的连接断开。"},
	event.ReplicaOnline: {"{node} has sent its data to {other}.", "{node} 已把数据发给 {other}。"},
	event.ReplicaGone:   {"{node} loses its connection to {other}.", "{node} 与 {other} 的连接断开。"},

	event.VoteForLeader + " itself": {"{node} votes for itself as the leader.", "{node} 投自己一票，竞选领头哨兵。"},
	kinds.PeerVote: {"{node} learns that {voter} has voted for {other}.",
		"{node} 得知 {voter} 投票给了 {other}。"},
	kinds.PeerVote + " itself": {"{node} learns that {voter} has voted for itself.", "{node} 得知 {voter} 投了自己一票。"},
	kinds.Cooldown: {"{node} won't start a failover yet, since it has recently voted or tried one.",
		"{node} 刚投过票或尝试过，暂时不会发起故障转移。"},
	kinds.Manual: {"{node} is told to fail over, so it needs no agreement or vote.",
		"{node} 收到切换命令，因此不需要其他哨兵同意或投票。"},

	event.ClusterState + " ok": {"{node} considers the cluster up.", "{node} 认为集群可用。"},
	event.ClusterState + " fail": {"{node} considers the cluster down, and answers CLUSTERDOWN.",
		"{node} 认为集群不可用，开始回复 CLUSTERDOWN。"},
	kinds.Minority: {"{node} reaches no majority of the masters.", "{node} 联系不到多数主节点。"},
	event.ClusterFail: {"{node} flags {other} as fail, since a majority of the masters can't reach it.",
		"多数主节点联系不到 {other}，{node} 把它标记为 fail。"},
	"fail-message": {"{node} is told that {other} has failed.", "{node} 收到通知：{other} 已被标记为 fail。"},
	event.ClusterBack: {"{node} reaches {other} again, and clears its fail flag.",
		"{node} 又能联系到 {other}，清除了它的 fail 标记。"},
	event.ClusterDelay:    {"{node} schedules an election to replace its master.", "{node} 安排了一次选举，准备接替主节点。"},
	event.ClusterElection: {"{node} asks the masters for their votes.", "{node} 向各主节点拉票。"},
	event.ClusterVote:     {"{node} votes for {other}.", "{node} 投票给 {other}。"},
	event.ClusterRefused:  {"{node} refuses to vote for {other}.", "{node} 拒绝投票给 {other}。"},
	event.ClusterStuck:    {"{node} can't take over for now.", "{node} 暂时无法接替主节点。"},
	"awaits-votes": {"{node} waits for the votes of a majority of the masters.",
		"{node} 在等待多数主节点的选票。"},
	event.ClusterWon: {"{node} has a majority and promotes itself to master.",
		"{node} 赢得多数票，把自己提升为主节点。"},
	event.ClusterFollow:               {"{node} becomes a replica of {other}.", "{node} 改为复制 {other}。"},
	event.ClusterManual + " accepted": {"{node} is told to replace its master.", "{node} 收到命令，要接替它的主节点。"},
	event.ClusterManual + " forced": {"{node} is told to replace its master without waiting for it.",
		"{node} 收到命令，不等主节点配合就接替它。"},
	event.ClusterManual + " takeover": {"{node} takes over its master's slots without an election.",
		"{node} 不经选举，直接接管主节点的槽。"},
	event.ClusterManual + " requested": {"{node} pauses writes, so that {other} can catch up and take over.",
		"{node} 暂停写入，让 {other} 追上进度后接替自己。"},
	event.ClusterManual + " caught-up": {"{node} has caught up with its master.", "{node} 已追上主节点的进度。"},
	event.ClusterManual + " timeout":   {"The manual failover times out on {node}.", "手动故障转移在 {node} 上超时。"},
}

// Sentence says what happens at a moment.
func (p *Replay) Sentence(i int) Text {
	if i >= len(p.report.Timeline) {
		return textf("The picture adds what files and replies say to the logs.", "图中综合了日志、文件和回复的内容。")
	}
	e, writer := p.state.Timeline[i], p.report.Timeline[i].Node
	voter, _ := p.state.Vote(e)
	other := p.state.Subject(e)
	key := sentenceKey(e, other != nil && other == voter)
	sentence, ok := sentences[key]
	if meaning, isKnown := view.MeaningOf(string(key)); isKnown {
		sentence, ok = meaning.Sentence, true
	}
	if !ok {
		if words, isKnown := rules.SentenceOf(e.Kind, writer); isKnown {
			return Text(words)
		}
		return textf("%s logs this line.", "%s 记录了这一行。", writer)
	}
	fill := func(text, stranger string) string {
		return strings.NewReplacer("{node}", writer, "{other}", cmp.Or(p.report.nameOf(other), stranger), "{voter}",
			cmp.Or(p.report.nameOf(voter), stranger)).Replace(text)
	}
	return Text{En: fill(sentence.En, "another node"), Zh: fill(sentence.Zh, "另一个节点")}
}

func sentenceKey(e *state.Entry, isOwnVote bool) kinds.Kind {
	switch {
	case e.IsPromotion:
		return "promotion"
	case isOwnVote:
		return e.Name() + " itself"
	case e.Kind == event.ClusterFail && e.Fields["by"] != "":
		return "fail-message"
	case strings.HasPrefix(e.Fields["reason"], "Waiting for votes"):
		return "awaits-votes"
	case e.Fields["state"] != "":
		return e.Kind + " " + kinds.Kind(e.Fields["state"])
	}
	return e.Name()
}
