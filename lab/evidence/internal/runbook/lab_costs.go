package runbook

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Cost is the data that a repair loses or may lose. The zero value means that the repair is shown to lose nothing.
type Cost struct {
	Text   say.Text // continues a sentence whose subject is the repair: "may lose …"
	Writes int      // how many acknowledged writes it is sure to lose, or 0
}

// forecast is what some actions set in motion.
type forecast struct {
	*scene
	changed  map[*member]bool // it runs, or can sync, or can vote again
	opened   []*member        // they accept writes again
	promoted []*member
	follows  map[*member]*member

	heals          bool
	allowsFailover bool
	admitted       []*member // they may be promoted, whatever their settings say now
}

func (s *scene) forecastOf(actions []Action) *forecast {
	f := &forecast{scene: s, changed: map[*member]bool{}, follows: map[*member]*member{}}
	for _, a := range actions {
		m := s.member(a.Node.Name)
		switch {
		case a.Verb == Heal:
			f.heals = true
			for _, o := range s.members {
				f.changed[o] = f.changed[o] || len(s.faultsBetween(o, s.members...)) > 0 || s.isCutFromClients(o)
			}
		case a.Verb == Start, a.Verb == Resume, a.Verb == RepairHost, a.effect == reconnects:
			f.changed[m] = true
		case a.effect == meets:
			for _, o := range s.members {
				f.changed[o] = f.changed[o] || o.answers()
			}
		case a.effect == opensWrites:
			f.opened = append(f.opened, m)
		case a.effect == allowsFailover:
			f.allowsFailover, f.admitted = true, append(f.admitted, m)
		case a.effect == promotes:
			f.promoted = append(f.promoted, m)
		case a.effect == follows:
			f.follows[m] = s.member(a.master.Name)
		}
	}
	return f
}

// costOf assumes the worst: every node that may become a master must be shown to have all that it may overwrite.
func (s *scene) costOf(actions []Action) Cost {
	f := s.forecastOf(actions)
	cost := f.lossBy(actions)
	demoted := cmp.Or(pick(s.members, f.demotesWriter)...)
	switch {
	case demoted == nil:
	case cost == Cost{}:
		cost.Text = say.Textf("demotes %s, which is taking writes, and may lose the last of them",
			"会把正在接受写入的 %s 降为从节点，可能丢失它最后的写入", demoted)
	default:
		cost.Text = say.Textf("demotes %s, which is taking writes, and %s", "会把正在接受写入的 %s 降为从节点，并且%s",
			demoted, cost.Text)
	}
	return cost
}

// demotesWriter reports whether the actions replace a master that is taking writes, and that nothing has replaced yet.
func (f *forecast) demotesWriter(m *member) bool {
	promotesReplica := slices.ContainsFunc(f.promoted, func(o *member) bool { return o.leader == m && o != m })
	return f.takesWrites(m) && (f.follows[m] != nil || promotesReplica)
}

// lossBy returns the data that the actions lose or may lose. Its text names each node that has such data, or will.
func (f *forecast) lossBy(actions []Action) Cost {
	cost, victims := f.storedLossBy(actions)
	doomed := pick(f.members, func(m *member) bool { return f.mayDoomWrites(m) && !slices.Contains(victims, m) })
	switch {
	case len(doomed) == 0:
	case cost == Cost{}:
		cost.Text = say.Textf("may lose the writes that %s then accepts, since a failover replaces it",
			"可能丢失 %s 随后接受的写入，因为故障转移会替换它", listOf(doomed))
	default:
		cost.Text = say.Textf("%s, and maybe the next writes to %s", "%s，还可能丢失 %s 随后接受的写入",
			cost.Text, listOf(doomed))
	}
	return cost
}

// storedLossBy returns the data that nodes have now and may lose by the actions, and those nodes.
func (f *forecast) storedLossBy(actions []Action) (Cost, []*member) {
	if command, endangered := f.endangeredBy(actions); command != "" {
		all := pick(f.members, func(m *member) bool { return slices.Contains(endangered, m) || f.mayOverwrite(m) })
		return Cost{Text: say.Textf("runs your %s, and may lose data on %s", "会执行你发过的 %s，可能丢失 %s 的数据",
			command, listOf(all))}, all
	}
	victims := pick(f.members, f.mayOverwrite)
	if count := f.sureLoss(victims); count > 0 {
		return Cost{Writes: count, Text: say.Textf("loses the %s that only %s has", "会丢失只有 %[2]s 才有的 %[1]s",
			writes(count), victims[0])}, victims
	}
	if len(victims) > 0 {
		return Cost{Text: onlyOn(victims)}, victims
	}
	if i := slices.IndexFunc(actions, func(a Action) bool { return a.Verb == RepairAOF }); i >= 0 {
		return Cost{Text: say.Textf("may lose the writes after the damage in the file of %s",
			"可能丢失 %s 的文件里损坏位置之后的写入", actions[i].Node)}, nil
	}
	return Cost{}, nil
}

func writes(count int) say.Text {
	if count == 1 {
		return say.Text{En: "1 write", Zh: "1 次写入"}
	}
	return say.Textf("%d writes", "%d 次写入", count)
}

func onlyOn(victims []*member) say.Text {
	if len(victims) == 1 {
		return say.Textf("may lose data that only %s has", "可能丢失只有 %s 才有的数据", victims[0])
	}
	return say.Textf("may lose data that only %s have", "可能丢失只有 %s 才有的数据", listOf(victims))
}

func listOf(members []*member) say.Text {
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
	}
	return say.Text{En: strings.Join(names, ", "), Zh: strings.Join(names, "、")}
}

func (f *forecast) isChanged(m *member) bool { return f.changed[m] }

// willRun counts a node as running if only its links are healed, which can only add to the cost.
func (f *forecast) willRun(m *member) bool { return m.now.State == view.StateUp || f.changed[m] }

// heirsOf returns the nodes that may be the master of a shard afterwards, or nil if the actions leave the shard alone.
func (f *forecast) heirsOf(leader *member) (heirs []*member) {
	shard := f.shardOf(leader)
	promoted := pick(f.promoted, func(m *member) bool { return m.leader == leader })
	if len(promoted) > 0 && f.allowsFailover { // the sentinel picks the new master itself
		return append(promoted, pick(shard, func(m *member) bool { return m != leader && m.answers() && !m.isBarred() })...)
	} else if len(promoted) > 0 {
		return promoted
	}
	mayVote := f.allowsFailover || slices.ContainsFunc(f.votersOf(leader), f.isChanged)
	mayFailOver := f.mayBeReplaced(leader) || f.allowsFailover && f.isLost(leader)
	if !slices.ContainsFunc(shard, f.isChanged) && (!mayVote || !mayFailOver) {
		return nil
	}
	return pick(shard, func(m *member) bool {
		isBarred := m.isBarred() && !m.last.hasEnded && !slices.Contains(f.admitted, m)
		return f.willRun(m) && (m == leader || mayFailOver && !isBarred)
	})
}

// isBarred reports whether a replica's settings rule it out in a failover.
func (m *member) isBarred() bool {
	if m.now.ClusterMode {
		return m.setting("cluster-replica-no-failover") == "yes"
	}
	return m.setting("replica-priority") == "0"
}

// mayOverwrite reports whether a member may have to take the data of a master that lacks some of the member's own.
func (f *forecast) mayOverwrite(m *member) bool {
	if m.isSentinel() || !m.mayHaveKeys() {
		return false
	}
	for follower, master := range f.follows {
		copiesMaster := m == follower || (m != master && f.replicates(m, follower))
		if copiesMaster && !f.covers(master, m) {
			return true
		}
	}
	return slices.ContainsFunc(f.heirsOf(m.leader), func(heir *member) bool {
		isNewMaster := heir != m.leader || heir.last.hasEnded // then even a dead node's copy is doomed
		syncs := f.willRun(m) && (f.changed[m] || f.changed[heir] || slices.Contains(f.promoted, heir))
		return heir != m && (isNewMaster || syncs) && !f.covers(heir, m)
	})
}

// mayHaveKeys counts the files of a node that has ended.
func (m *member) mayHaveKeys() bool {
	return m.Keys != 0 && (!m.last.hasEnded || m.last.host.MayHaveSnapshot || m.last.host.MayHaveAOF)
}

// sureLoss returns how many writes go if the only victim is a replaced master that gets to hear of its successor.
func (f *forecast) sureLoss(victims []*member) int {
	if len(victims) != 1 || f.split.isSpoiled {
		return 0
	}
	old := victims[0]
	hasOwnData := func(m *member) bool { return m != old.leader && m.mayHaveKeys() && !f.covers(old.leader, m) }
	isDemoted := old.isReplacedMaster() && f.heals && f.isKeptUnaware(old)
	if !isDemoted || f.mayBeReplaced(old.leader) || len(pick(f.shardOf(old.leader), hasOwnData)) != 1 {
		return 0
	}
	return f.split.now - f.split.before
}

// mayDoomWrites reports whether a master gets to accept writes that a failover then drops.
func (f *forecast) mayDoomWrites(m *member) bool {
	if m.watch != nil && m.isLeader() && slices.Contains(f.promoted, m) && m.watch.NodeID == m.Name {
		return true // the sentinels replace a master that was a replica at their last INFO
	}
	if !m.IsMaster || !m.hasFailover() {
		return false
	}
	staysCutOff := !f.heals && f.isCutOff(m)
	if slices.Contains(f.opened, m) {
		return staysCutOff || !m.isLeader() || f.mayBeReplaced(m)
	}
	isBackForClients := f.changed[m] && (!m.answers() || f.isCutFromClients(m))
	isShaky := f.suspicionOf(m).Replacing() || len(f.faultsBetween(m, f.votersOf(m)...)) > 0
	if isShaky && f.freesClientsFor(m) {
		return true
	}
	isUnaware := staysCutOff || (!m.isLeader() && f.mayStillBeUsed(m))
	return isBackForClients && (isUnaware || f.suspicionOf(m).Replacing())
}

// freesClientsFor reports whether a cluster's clients, which another shard holds up now, may get to write to a master
// whose links stay as they are.
func (f *forecast) freesClientsFor(master *member) bool {
	isReachable := master.answers() && !f.isCutFromClients(master)
	return master.now.ClusterMode && isReachable && !f.heals && f.hasFailingLoad()
}

func (s *scene) hasFailingLoad() bool {
	return slices.ContainsFunc(s.view.Loads, func(l view.LoadStatus) bool { return l.Without > 0 })
}

// isCutOff reports whether at least half of the other voters can't reach a master.
func (s *scene) isCutOff(master *member) bool {
	others := pick(s.votersOf(master), func(m *member) bool { return m != master })
	cut := pick(others, func(m *member) bool { return s.isCutFrom(master, m) })
	return len(cut) > 0 && 2*len(cut) >= len(others)
}

// mayStillBeUsed reports whether clients may go back to a replaced master. A client of sentinels whose writes still
// fail may have connections to it.
func (s *scene) mayStillBeUsed(old *member) bool {
	return s.isStillAnnounced(old) || (old.watch != nil && s.hasFailingLoad())
}

// isStillAnnounced reports whether clients may not have heard that a master is replaced. The leader of a failover tells
// them only at its end.
func (s *scene) isStillAnnounced(old *member) bool {
	return slices.ContainsFunc(pick(s.members, (*member).answers), func(m *member) bool {
		return m.now.Sentinel != nil && slices.ContainsFunc(m.now.Sentinel.Masters, func(w view.WatchView) bool {
			return w.NodeID == old.Name
		})
	})
}
