package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// The rules are made for production, where a lab's ordinary set-up would be a fault. These lists say what counts here.
var (
	// risks are the findings about the next failure that somebody must have brought about.
	risks = []kinds.Kind{
		kinds.NoQuorum, kinds.NotAgreed, kinds.NoMajority, kinds.NoReplica, kinds.UnprotectedMaster,
		kinds.OutOfMemory, kinds.ReplicaAuth, kinds.CopiedID, kinds.AbsentSentinel, kinds.TwoAddresses,
		kinds.ForgotMaster, kinds.CommentedMaster, kinds.WritableReplica, kinds.MaxClients, kinds.SlowDisk,
		kinds.ReplicaError, kinds.ConfigNotSaved, kinds.RewriteFailed, kinds.OlderReplica, kinds.SmallReplica,
	}

	// absences say only that a node is down, as the diagram does. They count as the cause of present trouble.
	absences = []kinds.Kind{kinds.NodeDown, kinds.FailedNode, kinds.DeadSentinels}

	// losses are events, which no later reply undoes.
	losses = []kinds.Kind{
		kinds.EmptyRestart, kinds.OldSnapshot, kinds.RestartedMaster, kinds.Emptied, kinds.StalePromotion,
		kinds.LostWrites, kinds.AOFTruncated, kinds.Evictions, kinds.Flushed,
	}

	// ofProcess end with their node's process, although a killed node's log doesn't show that.
	ofProcess = []kinds.Kind{
		kinds.ReplicaAuth, kinds.LinkDown, kinds.SyncTimeout, kinds.BufferLimit, kinds.LinkFlaps, kinds.ResyncLoop,
		kinds.BusyScript,
	}

	// loops break a link again and again. Between two rounds the replies look healthy, so the rules take them for risks.
	loops = []kinds.Kind{kinds.BufferLimit, kinds.SyncTimeout, kinds.LinkFlaps}

	// notices are over as soon as they are logged, and count for noticeTime.
	notices = []kinds.Kind{
		kinds.Backlog, kinds.SlowClient, kinds.ClientDropped, kinds.ManualTimeout, kinds.ReplacedAlive,
		kinds.UndonePromotion,
	}
)

const noticeTime = 20 * time.Second

// causes returns the findings that count in a lab, merged with the reasons for blocked failovers.
func (k *look) causes() (all []Cause) {
	for rest := k.findings; len(rest) > 0; {
		count := 1
		for count < len(rest) && rest[count].Cause != "" {
			count++
		}
		all, rest = append(all, k.selectFrom(rest[:count])...), rest[count:]
	}
	all = append(k.refusedFiles(), k.withEffects(k.withBlockers(all))...)
	all = append(all, k.unseen(all)...)
	all = append(all, k.unexplained(all)...)
	for i := range all {
		c := &all[i]
		n := k.view.Node(cmp.Or(c.Nodes...))
		if c.Kind == kinds.LinkDown {
			c.Summary = cmp.Or(k.describeWrongMaster(n), c.Summary)
		}
		if c.Kind == kinds.CopiedID && n.Role == view.SentinelRole && len(c.Nodes) == 2 { // a name would replace the ID
			c.Summary = say.Textf("Two sentinels have the same ID: %s and %s. They ignore each other, and the others "+
				"count them as one.", "%s 和 %s 这两个哨兵的 ID 相同。它们会忽略彼此，其他哨兵也只把它们算作一个。", c.Nodes[1], n.ID)
		}
		if len(c.Evidence) == 0 && n.ID != "" && !n.Answers() {
			c.Evidence = []Evidence{{Node: n.ID, Command: "PING", Line: silenceOf(n).Error()}}
		}
		c.Summary = summarize(c.Summary, k.view)
	}
	return all
}

// describeWrongMaster returns the zero Text unless a replica follows a node that it shouldn't follow.
func (k *look) describeWrongMaster(replica view.NodeView) say.Text {
	promoted := k.promoted[replica.MasterID]
	switch {
	case replica.MasterAddr == "":
	case replica.MasterID == "":
		return say.Textf("%s replicates %s, but no node of the lab has that address.",
			"%s 复制的是 %s，但实验环境里没有节点使用这个地址。", replica.ID, replica.MasterAddr)
	case replica.MasterID == replica.ID:
		return say.Textf("%s is a replica of itself, so it gets no data.", "%s 被设成了自己的从节点，因此收不到数据。", replica.ID)
	case promoted != "":
		return say.Textf("%s has been promoted, but %s still replicates the old master, %s.",
			"%s 已被提升为主节点，但 %s 仍在复制旧主节点 %s。", promoted, replica.ID, replica.MasterID)
	}
	return say.Text{}
}

// withEffects adds its first symptom to a cause that says little without it.
func (k *look) withEffects(all []Cause) []Cause {
	for i := 0; i+1 < len(all); i++ {
		c, next := all[i], all[i+1]
		isAbsence := slices.Contains(absences, c.Kind)
		if c.IsSymptom || !next.IsSymptom || !isAbsence && c.Kind != kinds.BufferLimit && c.Kind != kinds.SyncTimeout {
			continue
		}
		if isAbsence && next.Blocks != "" { // it names the absent nodes, or counts them
			next.IsSymptom = false
			all = slices.Replace(all, i, i+2, next)
			continue
		}
		if c.Kind == kinds.NodeDown && len(c.Nodes) == 1 {
			c.Summary = say.Textf("%s is down.", "%s 已下线。", c.Nodes[0])
		}
		alone, both := summarize(c.Summary, k.view), summarize(say.Textf("%s %s", "%s%s", c.Summary, next.Summary), k.view)
		if both.En != alone.En && both.Zh != alone.Zh {
			c.Summary, c.Evidence = both, slices.Concat(c.Evidence, next.Evidence)
			all = slices.Replace(all, i, i+2, c)
		} else if isAbsence { // the diagram shows that too
			next.IsSymptom = false
			all = slices.Replace(all, i, i+2, next)
		}
	}
	return all
}

// selectFrom returns what counts of a finding and its symptoms.
func (k *look) selectFrom(group []evidence.Finding) (causes []Cause) {
	explainsNotice := slices.ContainsFunc(group[1:], k.isFreshNotice)
	for i, f := range group {
		c := k.causeOf(f)
		c.IsSymptom = len(causes) > 0
		isGuess := c.Kind == kinds.RestartedMaster && f.At.IsZero() // from replies, although the lab has the master's log
		isFreshLoss := c.IsLoss && !isGuess && k.ageOf(f) <= lossTime && k.losses.confirms(c)
		isFreshCause := i == 0 && explainsNotice && k.ageOf(f) <= 2*noticeTime
		if isFreshLoss || !c.IsLoss && (isFreshCause || k.counts(c, f)) {
			causes = append(causes, c)
		}
	}
	isTrouble := func(c Cause) bool { return !c.IsRisk && !slices.Contains(absences, c.Kind) }
	if !slices.ContainsFunc(causes, isTrouble) && len(causes) > 0 && slices.Contains(absences, causes[0].Kind) {
		return nil
	}
	if len(causes) > 0 && slices.ContainsFunc(causes, isTrouble) {
		causes[0].IsRisk = false
	}
	return causes
}

func (k *look) causeOf(f evidence.Finding) Cause {
	c := Cause{Kind: f.Kind, Summary: say.Text(f.Text), Evidence: k.evidenceOf(f),
		IsLoss: slices.Contains(losses, f.Kind), IsRisk: f.Tense == evidence.Latent}
	c.IsRisk = c.IsRisk && !slices.Contains(loops, c.Kind) || c.Kind == kinds.NeedsPassword
	for _, addr := range f.Nodes {
		if id := k.view.NodeAt(addr); k.view.Node(id).ID != "" && !slices.Contains(c.Nodes, id) {
			c.Nodes = append(c.Nodes, id)
		}
	}
	return c
}

func (k *look) counts(c Cause, f evidence.Finding) bool {
	switch {
	case slices.Contains(notices, c.Kind) && !f.At.IsZero():
		return k.isFreshNotice(f)
	case c.Kind == kinds.NeedsPassword: // or else an empty list would pass for an all-clear
		return true
	case !f.Tense.IsCurrent(), f.IsOpen:
		return false
	case c.Kind == kinds.MasterDown && len(c.Nodes) == 0: // it is only a wrong address, as its symptom says
		return false
	case c.IsSymptom && slices.Contains(absences, c.Kind):
		return false
	case c.Kind == kinds.NodeDown && len(c.Nodes) == 1 && k.promoted[c.Nodes[0]] != "": // its return would cure nothing
		return false
	case slices.Contains(ofProcess, c.Kind) && k.view.Node(cmp.Or(c.Nodes...)).Ended():
		return false
	case c.Kind == kinds.LinkDown && k.view.Node(cmp.Or(c.Nodes...)).State == view.StatePaused:
		// its last error may be over
		return false
	case c.Kind == kinds.ReplicaAuth && c.IsRisk && k.hasMastersPassword(cmp.Or(c.Nodes...)):
		// no new login shows the cure
		return false
	case c.Kind == kinds.HostMemory: // the nodes share a process, and their data may be simulated
		return false
	case c.Kind == kinds.UnprotectedMaster && !slices.ContainsFunc(c.Nodes, k.lacksHeir):
		// gossip has yet to spread a new role
		return false
	case c.Kind == kinds.NoReplica && c.IsRisk, c.Kind == kinds.UnprotectedMaster:
		return k.hasReplicaForEachMaster()
	}
	return !c.IsRisk || slices.Contains(risks, c.Kind) || slices.Contains(absences, c.Kind)
}

// hasMastersPassword reports whether a replica's masterauth fits the last password of its master, which has ended.
func (k *look) hasMastersPassword(replica string) bool {
	master, settings := k.view.Node(k.view.Node(replica).MasterID), k.settings(replica)
	return master.Ended() && settings["masteruser"] == "" && settings["masterauth"] == k.passwords[master.ID]
}

func (k *look) isFreshNotice(f evidence.Finding) bool {
	return slices.Contains(notices, f.Kind) && !f.At.IsZero() && k.ageOf(f) < noticeTime
}

// lacksHeir reports whether no node says that it is a replica of a cluster's master, and would replace it.
func (k *look) lacksHeir(master string) bool {
	return !slices.ContainsFunc(k.view.Nodes, func(n view.NodeView) bool {
		return n.Answers() && n.MasterID == master && k.settings(n.ID)["cluster-replica-no-failover"] != "yes"
	})
}

// hasReplicaForEachMaster reports whether enough replicas run, so that a master without one is a mistake.
func (k *look) hasReplicaForEachMaster() bool {
	spare := 0
	for _, n := range k.view.Nodes {
		me := n.Cluster.Me()
		switch {
		case n.Role == view.Replica && n.Answers():
			spare++
		case n.Role == view.Master && n.Answers() && (me == nil || len(me.Slots) > 0):
			spare--
		}
	}
	return spare >= 0
}

// ageOf returns the time since a finding's last log line, or 0 if it has none.
func (k *look) ageOf(f evidence.Finding) time.Duration {
	if f.At.IsZero() {
		return 0
	}
	_, zone := k.logTime.Zone() // the line's time is as the log writes it, without a zone
	return k.logTime.Add(time.Duration(zone) * time.Second).Sub(f.At)
}
