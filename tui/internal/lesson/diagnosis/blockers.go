package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
)

// failoverKinds are the findings that say why a master hasn't been replaced. The rules take them from logs, which show
// the last attempt. The view shows the present.
var failoverKinds = []kinds.Kind{
	kinds.NoQuorum, kinds.NotAgreed, kinds.NoMajority, kinds.NoReplica, kinds.OldData, kinds.Election,
	kinds.Cooldown, kinds.Tilt, kinds.Promotion, kinds.Unknown, kinds.MasterDown,
}

// refusals are the findings that say why nodes that run don't count for each other.
var refusals = []kinds.Kind{kinds.MissingPermission, kinds.SentinelAuth, kinds.AbsentSentinel, kinds.CopiedID}

// withBlockers puts the view's reason in place of the findings about each lost master's failover.
func (k *look) withBlockers(causes []Cause) []Cause {
	suspects := k.view.Suspects()
	lacksSentinels := len(k.lab.Sentinels()) > 0 && !k.hasSentinel() // so the view may have no suspect
	for _, c := range causes {
		isListed := func(s view.Suspect) bool { return s.Node == c.Nodes[0] }
		if c.Kind == kinds.MasterDown && lacksSentinels && !slices.ContainsFunc(suspects, isListed) {
			suspects = append(suspects, view.Suspect{Node: c.Nodes[0], Name: lab.MyMaster, Condition: view.ConditionDown})
		}
	}
	for _, s := range suspects {
		if s.Condition == view.ConditionRunning {
			continue
		}
		c, place := k.blockerOf(s), -1
		for i, o := range slices.Backward(causes) {
			isSame := cmp.Or(o.Nodes...) == s.Node || o.Kind == kinds.Tilt && c.Kind == kinds.Tilt
			if !slices.Contains(failoverKinds, o.Kind) || !isSame {
				continue
			}
			isWaiting := slices.Contains([]kinds.Kind{kinds.MasterDown, kinds.Cooldown, kinds.Election}, c.Kind)
			if o.Kind == kinds.Promotion && isWaiting {
				c.Kind, c.Summary, c.Evidence = o.Kind, o.Summary, nil // the next attempt will end the same way
			}
			if o.Kind == c.Kind || len(c.Evidence) == 0 && k.view.Node(s.Node).Answers() {
				c.Evidence = append(c.Evidence, o.Evidence...)
			}
			c.IsSymptom, place, causes = o.IsSymptom, i, slices.Delete(causes, i, i+1)
		}
		refusal := slices.IndexFunc(causes, func(o Cause) bool { return !o.IsSymptom && slices.Contains(refusals, o.Kind) })
		if refusal >= 0 && slices.Contains([]kinds.Kind{kinds.NotAgreed, kinds.NoMajority, kinds.NoQuorum}, c.Kind) {
			place, c.IsSymptom, causes[refusal].IsRisk = refusal+1, true, false
		}
		if place < 0 { // behind the master's own trouble, such as a pause
			place = 1 + slices.IndexFunc(causes, func(o Cause) bool {
				return c.Kind == kinds.MasterDown && !o.IsSymptom && !o.IsRisk && !o.IsLoss && cmp.Or(o.Nodes...) == s.Node
			})
			c.IsSymptom = place > 0
		}
		causes = slices.Insert(causes, place, c)
	}
	return slices.DeleteFunc(withoutLinksToLostMasters(causes), func(c Cause) bool {
		isOver := slices.Contains([]kinds.Kind{kinds.Unknown, kinds.Election, kinds.Cooldown}, c.Kind)
		isMistaken := c.IsSymptom && !c.IsRisk && c.Kind != kinds.Tilt && k.view.Node(cmp.Or(c.Nodes...)).Answers()
		return c.Blocks == "" && slices.Contains(failoverKinds, c.Kind) && (isOver || isMistaken)
	})
}

// withoutLinksToLostMasters removes the broken links that would stand before the reason why their master stays down.
func withoutLinksToLostMasters(all []Cause) (kept []Cause) {
	for i, c := range all {
		isItsMaster := func(o Cause) bool { return slices.Contains(c.Nodes, o.Blocks) }
		hasSymptom := i+1 < len(all) && all[i+1].IsSymptom
		if c.Kind != kinds.LinkDown || c.IsSymptom || hasSymptom || !slices.ContainsFunc(all, isItsMaster) {
			kept = append(kept, c)
		}
	}
	return kept
}

// reasonOf returns the node that is closest to replacing a master, and what holds it up. One such node is enough.
func (k *look) reasonOf(s view.Suspect) (node string, reason why.Reason) {
	inCluster, voters := k.view.WhyNoElection(s.Node), s.By
	isReplica := func(id string) bool { return k.view.Node(id).MasterID == s.Node }
	if slices.ContainsFunc(voters, isReplica) { // only they know the age of their data
		voters = slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return !isReplica(id) })
	}
	farthestFirst := []string{why.RuleNoQuorum, why.RuleNoMajority, why.RuleNotAgreed, why.RuleNoReplica, why.RuleOldData,
		why.RuleTilt, why.RuleCooldown, why.RuleElection, why.RuleNotDown, why.RuleInProgress, ""}
	for _, id := range voters {
		reasons := inCluster[id]
		if w := k.view.Node(id).Sentinel.Master(s.Name); w != nil {
			reasons = slices.DeleteFunc(slices.Clone(w.Why), func(r why.Reason) bool { return !w.ODown && awaitsInfo(r) })
		}
		r := why.Decisive(reasons)
		if node == "" || slices.Index(farthestFirst, r.Rule) > slices.Index(farthestFirst, reason.Rule) {
			node, reason = id, r
		}
	}
	return node, reason
}

// awaitsInfo reports whether a sentinel rules a replica out only until its next INFO, which o_down brings forward.
func awaitsInfo(r why.Reason) bool {
	return r.Rule == why.RuleNoReplica && slices.ContainsFunc(r.Parts, func(p why.Phrase) bool {
		return p.Code == why.InfoOld
	})
}

// blockerOf says why a lost master hasn't been replaced.
func (k *look) blockerOf(s view.Suspect) Cause {
	node, r := k.reasonOf(s)
	c := Cause{Kind: kinds.Kind(r.Rule), Nodes: []string{s.Node}, Blocks: s.Node}
	const longTimeout = 10 * time.Second
	state := say.Textf("%s is down", "%s 已下线", s.Node)
	switch {
	case k.view.Node(s.Node).State == view.StatePaused:
		state = say.Textf("%s is frozen", "%s 已被冻结", s.Node)
	case s.Condition == view.ConditionCutOff && !isCut(k.view, s.Node):
		state = say.Textf("%s has slow or lossy links", "%s 的链路有延迟或丢包", s.Node)
	case s.Condition == view.ConditionCutOff:
		state = say.Textf("%s is cut off", "%s 被网络隔离", s.Node)
	case s.Condition == view.ConditionSilent:
		state = say.Textf("%s doesn't answer", "%s 没有响应", s.Node)
	}
	unsynced, hasUnsynced := k.unsyncedSuccessor(s.Node)
	abort, hasAborted := k.lastAbort(s.Name, r.Since)
	switch {
	case s.Name != "" && !k.hasSentinel():
		c.Kind, c.Summary = kinds.NoMajority, say.Textf("%s, and no sentinel responds, so there is no failover.",
			"%s，哨兵也都没有响应，所以不会有故障转移。", state)
	case hasUnsynced && !r.IsObstacle() && r.Rule != why.RuleNotAgreed:
		c.Kind, c.Nodes, c.Evidence = kinds.EmptyReplica, append(c.Nodes, unsynced.Nodes[0]), unsynced.Evidence
		c.Summary = say.Textf("%s. %s", "%s。%s", state, unsynced.Summary)
	case r.Rule == why.RuleOldData:
		c.Summary = say.Textf("%s. %s.", "%s。%s。", state, spokenBy(node, r.Parts[0]))
	case s.Leader == "" && r.Rule == why.RuleNotDown && r.Until.Sub(r.Since) > longTimeout && !r.Since.IsZero():
		setting := "down-after-milliseconds"
		if s.Name == "" {
			setting = "cluster-node-timeout"
		}
		c.Kind, c.Summary = kinds.MasterDown, say.Textf("%s, but a failover begins only after %s of silence (%s).",
			"%s，但要等它 %s 没有响应才会开始故障转移（%s）。", state, r.Until.Sub(r.Since).Round(time.Second), setting)
	case s.Leader != "", r.Rule == "", r.Rule == why.RuleNotDown, r.Rule == why.RuleInProgress,
		r.Rule == why.RuleNotAgreed && s.Name == "": // a cluster's reports take a moment to spread
		c.Kind, c.Summary = kinds.MasterDown, say.Textf("%s, and no replica has taken over yet.", "%s，还没有从节点接替它。", state)
	case r.Rule == why.RuleNoReplica && len(r.Parts) > 1 && r.Parts[1].Code == why.NoneKnown:
		c.Summary = say.Textf("%s, and %s knows of no replica that could take over.", "%s，而 %s 不知道有任何从节点能接替它。",
			state, node)
	case r.Rule == why.RuleNoReplica && len(r.Parts) > 1:
		c.Summary = say.Textf("%s, and no replica can take over. %s.", "%s，没有从节点能接替它。%s。", state,
			describeUnfit(r.Parts[1:], &c))
	case r.Rule == why.RuleNoMajority:
		c.Summary = say.Textf("%s, and a failover lacks a majority. %s.", "%s，故障转移凑不够多数票。%s。", state,
			spokenBy(node, r.Parts[0]))
	case r.Rule == why.RuleCooldown && hasAborted:
		c.Evidence = []Evidence{{Node: abort.Node, Line: abort.Text}}
		c.Summary = say.Textf("%s, and %s aborted the failover: %s. %s.", "%s，%s 中止了故障转移：%s。%s。", state,
			abort.Node, abortReasons[abort.Fields["name"]], spokenBy(node, r.Parts[0]))
	case r.IsObstacle():
		c.Summary = say.Textf("%s, and its failover is blocked. %s.", "%s，故障转移受阻。%s。", state, spokenBy(node, r.Parts[0]))
	default:
		c.Summary = say.Textf("%s, and hasn't been replaced yet. %s.", "%s，还没有被替换。%s。", state, spokenBy(node, r.Parts[0]))
	}
	if c.Kind == kinds.NoReplica && k.view.Node(node).Cluster != nil && k.settings(node)[fullCoverage] == "yes" {
		c.Summary = say.Textf("%s All shards stop (%s).", "%s所有分片都会停止服务（%s）。", c.Summary, fullCoverage)
	}
	return c
}

var abortReasons = map[string]say.Text{
	event.AbortNoReplica:  {En: "all replicas were unfit", Zh: "没有合格的从节点"},
	event.AbortNotElected: {En: "it wasn't elected", Zh: "它没有当选"},
	event.AbortTimeout:    {En: "the promotion timed out", Zh: "提升从节点超时"},
}

// lastAbort returns the event of the last failover that its sentinel has given up since some time. One that won its
// election counts before one that lost.
func (k *look) lastAbort(master string, since time.Time) (abort view.Event, ok bool) {
	const jitter = 2 * time.Second // sentinels shift the start of their wait
	for _, e := range k.lab.Events() {
		name := e.Fields["name"]
		_, isAbort := abortReasons[name]
		isNews := !ok || name != event.AbortNotElected || abort.Fields["name"] == name
		if isAbort && isNews && e.Fields["master"] == master && e.At.After(since.Add(-jitter)) {
			abort, ok = e, true
		}
	}
	return abort, ok
}

const fullCoverage = "cluster-require-full-coverage"

// unsyncedSuccessor returns the finding that a master's successor would be a replica that has never synced.
func (k *look) unsyncedSuccessor(master string) (Cause, bool) {
	for _, f := range k.findings {
		if f.Kind != kinds.EmptyReplica || !f.Tense.IsCurrent() {
			continue
		}
		if c := k.causeOf(f); len(c.Nodes) == 2 && c.Nodes[1] == master {
			return c, true
		}
	}
	return Cause{}, false
}

func (k *look) hasSentinel() bool {
	return slices.ContainsFunc(k.view.Nodes, func(n view.NodeView) bool {
		return n.Role == view.SentinelRole && n.Answers()
	})
}

// describeUnfit names each replica and why it was ruled out, and adds the replicas to the cause's nodes. Replicas with
// the same kind of reason share one phrase, which has the figures of the first.
func describeUnfit(phrases []why.Phrase, c *Cause) say.Text {
	var texts []say.Text
	for rest := slices.Clone(phrases); len(rest) > 0; {
		first := rest[0]
		var names []string
		rest = slices.DeleteFunc(rest, func(p why.Phrase) bool {
			if p.Code == first.Code {
				names = append(names, p.Of)
			}
			return p.Code == first.Code
		})
		c.Nodes = append(c.Nodes, names...)
		texts = append(texts, say.Textf("%s: %s", "%s：%s",
			say.Text{En: strings.Join(names, ", "), Zh: strings.Join(names, "、")}, briefly(first)))
	}
	return say.Join(texts, "; ", "；")
}

// briefly words a reason against a replica so that it fits several replicas, and leaves room for others.
func briefly(p why.Phrase) say.Text {
	switch p.Code {
	case why.ReplicaSDown, why.ReplicaSDownSince, why.ReplicaODown, why.ReplicaFailed, why.Disconnected, why.PingOld:
		return say.Textf("unreachable", "也连不上，无法接替")
	case why.PriorityZero:
		return say.Textf("replica-priority is 0", "replica-priority 为 0，不能接替")
	case why.NoInfo, why.InfoOld:
		return say.Textf("no recent reply to INFO", "最近没有回复 INFO，无法接替")
	case why.LinkDown:
		return say.Textf("link to the master down for too long", "与主节点断开太久，无法接替")
	case why.NotWanted:
		return say.Textf("cluster-replica-no-failover is set", "设置了 cluster-replica-no-failover")
	}
	p.Of = ""
	return p.Text()
}
