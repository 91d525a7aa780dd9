package watch

import (
	"cmp"
	"slices"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// outageKind is the kind of an outage, and of no other problem.
const outageKind = kinds.MasterDown

// IsOutage reports whether the problem is that a shard or a replicated group has no master.
func (p Problem) IsOutage() bool { return p.Kind == outageKind }

// diagnosis is what the rules add to an outage.
type diagnosis struct {
	causeKind  kinds.Kind // "" if they know no cause
	causeNodes []string
	quotes     []string
	steps      []evidence.Step
}

// diagnose gives the outages what the rules say about their masters, and returns the problems that don't just repeat
// an outage.
func (g *group) diagnose(problems []Problem) (others []Problem) {
	for _, o := range g.outages {
		o.diagnosis = o.diagnosisIn(problems)
	}
	lacksCause := false
	for _, p := range problems {
		i := slices.IndexFunc(g.outages, func(o *outage) bool { return o.isSubjectOf(p) })
		isRepeat := i >= 0 && saysOnlyDown(p)
		if !p.IsSymptom {
			isOutageShown := i >= 0 && !g.outages[i].isDismissed
			lacksCause = (isRepeat || p.IsOutage()) && !isOutageShown
		}
		p.IsSymptom = p.IsSymptom && !lacksCause
		if p.IsOutage() { // nothing has shown that a master ever ran there
			p.Kind, p.IsQuestion = kinds.NotCollected, true
		}
		if !isRepeat {
			others = append(others, p)
		}
	}
	return others
}

// saysOnlyDown reports whether a finding says no more about a master than its outage does.
func saysOnlyDown(p Problem) bool {
	return slices.Contains([]kinds.Kind{outageKind, kinds.Unknown, kinds.Loading, kinds.Unexplained}, p.Kind)
}

func (o *outage) isSubjectOf(p Problem) bool {
	return slices.Contains(p.Nodes, o.addr) || o.master != nil && slices.ContainsFunc(p.Nodes, o.master.isAt)
}

// linkKinds are the findings about a replica's link. No repair of a link brings a master back.
var linkKinds = []kinds.Kind{
	kinds.LinkDown, kinds.LinkFlaps, kinds.ReplicaAuth, kinds.BufferLimit, kinds.SyncTimeout, kinds.Backlog,
	kinds.ResyncLoop,
}

func (o *outage) diagnosisIn(problems []Problem) (d diagnosis) {
	var root Problem
	for _, p := range problems {
		if !p.IsSymptom || slices.Contains(linkKinds, root.Kind) {
			root = p
		}
		if !o.isSubjectOf(p) || p.Tense != evidence.Now || p.IsQuestion {
			continue
		}
		if saysOnlyDown(p) {
			d.quotes, d.steps = p.Quotes, p.Steps
		}
		isEffect := saysOnlyDown(root) || slices.Contains(linkKinds, root.Kind) || root.Kind == kinds.NodeDown
		isOfOtherMaster := slices.ContainsFunc(o.members, func(n *node) bool {
			return n != o.master && n.answersAsMaster() && n.isAt(cmp.Or(root.Nodes...))
		})
		if d.causeKind == "" && !isEffect && !isOfOtherMaster {
			d.causeKind, d.causeNodes = root.Kind, root.Nodes
		}
	}
	return d
}

// problems returns the reported outages. findings are the other problems that their group shows.
func (all outages) problems(findings []Problem) (problems []Problem) {
	for _, o := range all {
		if !o.isReported() {
			continue
		}
		state, cure := o.describe()
		p := Problem{ID: o.id, Kind: outageKind, Tense: evidence.Now, Nodes: []string{o.title()}, Lesson: o.lesson(),
			Text: say.Textf("Outage: %s %s.", "服务中断：%s%s。", o.subject(), state), Cure: cure,
			Quotes: o.quotes, Steps: o.steps}
		for _, f := range findings {
			if f.Kind == o.causeKind && slices.Equal(f.Nodes, o.causeNodes) {
				p.CauseID = f.ID
			}
		}
		problems = append(problems, p)
	}
	return problems
}

func (o *outage) subject() say.Text {
	const maxRanges = 3
	switch {
	case len(o.slots) > 0 && len(o.slots) <= maxRanges:
		return say.Textf("the master %s (slots %s)", "主节点 %s（槽 %s）", o.title(), view.FormatSlots(o.slots))
	case o.name != "":
		return say.Textf("the master %s (%s)", "主节点 %s（%s）", o.title(), o.name)
	}
	return say.Textf("the master %s", "主节点 %s ", o.title())
}

func (o *outage) lesson() string {
	switch {
	case o.memberID != "":
		return "clusterwork/failover"
	case o.name != "":
		return "sentinel/failover"
	}
	return "replication/master-dies"
}

// describe returns what is known about the master, and what to do.
func (o *outage) describe() (state, cure say.Text) {
	n := o.master
	switch {
	case n == nil, n.reply == nil && !n.isOwn():
		return calledDownState, o.withWarning(checkAddressCure)
	case collect.NeedsLogin(n.err):
		return lockedState, lockedCure
	case collect.IsErrorReply(n.err):
		return refusingState, refusingCure
	case n.isLoading():
		return loadingState, loadingCure
	case n.answers() && n.self.Role == view.Replica:
		return demotedState, demotedCure
	case n.answers() && o.memberID != "" && !n.isMember(o.memberID):
		return slotlessState, slotlessCure
	case n.answers():
		return calledDownState, cutOffCure
	case !n.refuses(), slices.ContainsFunc(o.replicas(), (*node).isLinked):
		return silentState, silentCure
	}
	return stoppedState, o.withWarning(o.recovery())
}

// recovery returns how a shard can get a master again, once the old one has stopped.
func (o *outage) recovery() say.Text {
	replicas := o.replicas()
	switch {
	case len(replicas) == 0:
		return restartCure
	case !slices.ContainsFunc(replicas, (*node).answers):
		return noReplicaCure
	case o.master.self.ClusterMode || o.memberID != "":
		return clusterCure
	case o.name == "":
		return promotionAmong(replicas)
	case len(o.group.answering(view.SentinelRole)) == 0:
		return noSentinelCure
	}
	return sentinelCure
}

// promotionAmong returns the advice for replicas that nothing promotes by itself.
func promotionAmong(replicas []*node) say.Text {
	hasSynced := func(n *node) bool { return n.answers() && n.wasLinked() }
	switch {
	case !slices.ContainsFunc(replicas, hasSynced):
		return unsyncedCure
	case len(replicas) > 1:
		return chooseCure
	}
	return promoteCure
}

// withWarning adds what starting the master can do to its replicas, if it may have any.
func (o *outage) withWarning(cure say.Text) say.Text {
	isAlone := o.master != nil && o.master.self.Replicas == 0 && len(o.replicas()) == 0
	if isAlone && o.name == "" { // sentinels also make a former master its replica
		return cure
	}
	return withStartWarning(cure)
}

// replicas returns the nodes that replicated the master in their last replies.
func (o *outage) replicas() []*node {
	return slices.DeleteFunc(slices.Clone(o.members), func(n *node) bool {
		return n.self.Role != view.Replica || n.latestMaster() != o.master
	})
}

// What is known about the master of an outage.
var (
	stoppedState    = say.Text{En: "has stopped", Zh: "已停止"}
	silentState     = say.Text{En: "doesn't answer", Zh: "没有响应"}
	calledDownState = say.Text{En: "can't be reached by its peers", Zh: "对其他节点不可达"}
	refusingState   = say.Text{En: "answers only with errors", Zh: "只回复错误"}
	loadingState    = say.Text{En: "is still loading its data", Zh: "仍在加载数据"}
	demotedState    = say.Text{En: "is a replica now, and no other master is known to serve",
		Zh: "已变成从节点，也没有看到其他主节点提供服务"}
	slotlessState = say.Text{En: "has come back without its slots", Zh: "已重新启动，但没有了原来的槽"}
	lockedState   = say.Text{En: "was down, and can't be checked now without its password", Zh: "曾经下线，现在需要密码才能确认它的状态"}
)

// What to do about an outage.
var (
	checkAddressCure = say.Text{En: "Check that this address is right, and that the master runs there.",
		Zh: "请确认这个地址正确，且主节点正在那里运行。"}
	lockedCure   = say.Text{En: "Press p to type the password.", Zh: "请按 p 输入密码。"}
	refusingCure = say.Text{En: "Send it `INFO`, and read the error.", Zh: "请向它发送 `INFO`，查看错误内容。"}
	loadingCure  = say.Text{En: "Wait. A restart would begin the load again.", Zh: "请等待。重启会从头加载。"}
	demotedCure  = say.Text{En: "Check with `INFO replication` which node it replicates, and whether that is a master.",
		Zh: "请用 `INFO replication` 查看它在复制哪个节点，以及那个节点是不是主节点。"}
	slotlessCure = say.Text{En: "Check that it was started with `cluster-enabled yes` and its own nodes.conf.",
		Zh: "请确认它启动时配置了 `cluster-enabled yes`，并使用了它自己的 nodes.conf。"}
	cutOffCure = say.Text{En: "It answers from here. Unless it has just come back, check the network between the nodes.",
		Zh: "从本机能连上它。如果它不是刚刚恢复，请检查节点之间的网络。"}
	silentCure = say.Text{En: "Before you replace it, check whether it is dead, frozen, or only cut off from here.",
		Zh: "替换它之前，请先确认它是已停止、卡住了，还是只是从本机连不上。"}
	restartCure   = say.Text{En: "Read the end of its log, then start it again.", Zh: "请查看它日志的末尾，然后重新启动它。"}
	noReplicaCure = say.Text{En: "No replica answers either. Copy their data files before you start any node.",
		Zh: "它的从节点也都没有响应。启动任何节点之前，请先备份它们的数据文件。"}
	promoteCure = say.Text{En: "Let a replica take over with `REPLICAOF NO ONE`.",
		Zh: "请用 `REPLICAOF NO ONE` 让从节点接替。"}
	chooseCure = say.Text{
		En: "Send `REPLICAOF NO ONE` to the replica with the newest data. " +
			"Offsets compare only under one master_replid.",
		Zh: "请向数据最新的从节点发送 `REPLICAOF NO ONE`。只有 master_replid 相同时，偏移量才能比较。"}
	unsyncedCure = say.Text{
		En: "No replica has synced since it started, so the master's files may have the only copy of the data.",
		Zh: "从节点启动后都没有同步过，主节点的文件可能是仅存的一份数据。"}
	clusterCure = say.Text{En: "A replica can be elected after cluster-node-timeout, if most masters still run.",
		Zh: "如果多数主节点仍在运行，cluster-node-timeout 之后可以选出从节点接替。"}
	sentinelCure = say.Text{En: "The sentinels can promote a replica after down-after-milliseconds, if enough agree.",
		Zh: "如果有足够多的哨兵同意，down-after-milliseconds 之后它们可以提升从节点。"}
	noSentinelCure = say.Text{En: "No sentinel answers either, and a failover needs most of them.",
		Zh: "哨兵也都没有响应，而故障转移需要多数哨兵。"}
)
