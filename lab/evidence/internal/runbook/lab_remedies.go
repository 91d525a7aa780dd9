package runbook

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

// labPlan is a remedy in the making. Its situation is that of the first node that the problem names.
type labPlan struct {
	plan
	*scene
	named  []*member // at least one
	leader *member   // of the first server among them, or else of the lab
}

type remedy func(*labPlan)

func (s *scene) planFor(problem kinds.Kind, ids []string) *labPlan {
	p := &labPlan{scene: s}
	for _, id := range ids {
		if m := s.member(id); m != nil {
			p.named = append(p.named, m)
		}
	}
	server := cmp.Or(pick(slices.Concat(p.named, s.members), (*member).isServer)...)
	if p.leader = s.members[0]; server != nil {
		p.leader = server.leader
	}
	if len(p.named) == 0 {
		p.named = []*member{p.leader}
	}
	p.Problem, p.Node, p.Servers = problem, p.named[0].Node, nodesOf(s.shardOf(p.leader))
	voters := s.votersOf(p.leader)
	if p.leader.now.ClusterMode {
		p.Cluster = nodesOf(s.members)
		p.HasMajority = 2*len(pick(voters, (*member).answers)) > len(voters)
	} else if p.leader.watch != nil {
		p.Name = p.leader.watch.Name
	}
	return p
}

func nodesOf(members []*member) (nodes []*Node) {
	for _, m := range members {
		nodes = append(nodes, m.Node)
	}
	return nodes
}

// ofStrays are the problems of a replica whose master isn't a node of the lab, or is the replica itself.
var ofStrays = []kinds.Kind{kinds.LinkDown, kinds.NeverReached, kinds.ForeignAddress, kinds.WrongMaster,
	kinds.MasterDown, kinds.ClientReadOnly, kinds.NoMaster}

// remedies returns what may cure the problem, the most direct first.
func (p *labPlan) remedies() []remedy {
	if p.isLost(p.leader) {
		if list, ok := p.remediesForLostMaster(); ok {
			return list
		}
	}
	if slices.Contains(ofStrays, p.Problem) && p.isStray(p.topOf(p.named[0])) {
		return []remedy{(*labPlan).adoptStray, (*labPlan).promoteStray}
	}
	switch p.Problem {
	case kinds.BadAOF:
		return []remedy{(*labPlan).replaceLostMaster, (*labPlan).repairAOF}
	case kinds.Suspended, kinds.Stalled, kinds.SlowDisk, kinds.SaveFailed, kinds.AOFFailed, kinds.ClientMisconf:
		return []remedy{func(p *labPlan) { p.revive(p.named[0]) }}
	case kinds.NodeDown, kinds.FailedNode, kinds.DeadSentinels:
		return []remedy{(*labPlan).restoreNamed}
	case kinds.OutOfMemory, kinds.ClientOOM, kinds.SmallReplica:
		return []remedy{(*labPlan).makeRoom}
	case kinds.MinReplicas, kinds.ClientNoReplicas:
		return []remedy{(*labPlan).restoreEnoughReplicas, (*labPlan).waiveReplicas}
	case kinds.Paused:
		return []remedy{(*labPlan).unpause}
	case kinds.BusyScript, kinds.BusyFunction, kinds.ClientBusy:
		return []remedy{(*labPlan).killScript}
	case kinds.BufferLimit:
		return []remedy{(*labPlan).removeBufferLimit}
	case kinds.ReplicaAuth:
		return []remedy{(*labPlan).giveMasterauth}
	case kinds.SentinelAuth:
		return []remedy{(*labPlan).giveAuthPass}
	case kinds.LinkDown, kinds.SyncTimeout, kinds.LinkFlaps, kinds.ResyncLoop, kinds.ReplicaLag, kinds.EmptyReplica:
		return []remedy{(*labPlan).restoreLinks}
	case kinds.NoReplica, kinds.UnprotectedMaster:
		return []remedy{(*labPlan).admitReplica, (*labPlan).restoreShard}
	case kinds.NoQuorum, kinds.NoMajority, kinds.NotAgreed, kinds.SentinelCutOff, kinds.SentinelsDisagree:
		return []remedy{(*labPlan).restoreVoters}
	case kinds.BusCut, kinds.SilentBus, kinds.SlotsDisagree, kinds.ClusterDown, kinds.ClientClusterDown:
		return []remedy{(*labPlan).restoreCluster}
	case kinds.NoAddress, kinds.OldAddress:
		return []remedy{(*labPlan).introduceMoved, (*labPlan).redirectReplicas}
	case kinds.TwoMasters:
		return p.remediesForTwoMasters()
	case kinds.ClientUnreachable:
		return []remedy{(*labPlan).reachClients}
	case kinds.OpenSlot:
		return []remedy{(*labPlan).closeSlots}
	}
	return nil
}

// remediesForLostMaster returns false for a problem that doesn't depend on the master. It returns no remedy while a
// failover is on its way, since one would come too late, and might cause a second failover.
func (p *labPlan) remediesForLostMaster() (list []remedy, ok bool) {
	reach, start, replace := (*labPlan).reachMaster, (*labPlan).startMaster, (*labPlan).replaceMaster
	switch p.Problem {
	case kinds.MasterDown, kinds.Cooldown, kinds.LinkDown, kinds.SyncTimeout:
		if !p.leader.hasFailover() {
			return []remedy{reach, start, replace}, true
		}
		if p.hasTime(p.leader) || p.waitsLong() {
			return []remedy{reach, (*labPlan).forceFailover, start, replace}, true
		}
		return nil, true
	case kinds.NoQuorum, kinds.NoMajority, kinds.NotAgreed:
		return []remedy{(*labPlan).restoreVoters, reach, replace, start}, true
	case kinds.NoReplica, kinds.OldData, kinds.EmptyReplica:
		return []remedy{(*labPlan).admitReplica, reach, replace, start, (*labPlan).restoreShard}, true
	case kinds.Promotion:
		return []remedy{reach}, true
	}
	return nil, false
}

// waitsLong reports whether no sentinel that misses the master will try a failover within half a minute.
func (p *labPlan) waitsLong() bool {
	const longWait = 30 * time.Second
	suspicion := p.suspicionOf(p.leader)
	triesSoon := func(id string) bool {
		w := p.view.Node(id).Sentinel.Master(p.Name)
		return w == nil || w.Cooldown.Sub(p.view.At) < longWait
	}
	return len(suspicion.By) > 0 && !suspicion.Replacing() && !slices.ContainsFunc(suspicion.By, triesSoon)
}

func (p *labPlan) remediesForTwoMasters() []remedy {
	if len(p.named) < 2 {
		return nil
	}
	a, b := p.named[0], p.named[1]
	if p.leader.hasFailover() { // the old master steps down once it hears of the new one
		isKeptAway := func(m *member) bool { return !m.isLeader() && p.isKeptUnaware(m) }
		if slices.ContainsFunc(p.named, isKeptAway) || !slices.ContainsFunc(p.votersOf(a), (*member).answers) {
			return []remedy{(*labPlan).restoreVoters}
		}
		return nil
	}
	keep := func(master, replica *member) remedy {
		return func(p *labPlan) {
			p.heal([]*member{master, replica})
			p.follow(master.Node, replica.Node)
		}
	}
	return []remedy{keep(b, a), keep(a, b)}
}

// actions returns what a lab can carry out. A command reaches its node over the clients' link, which may need healing.
func (p *labPlan) actions() (all []Action) {
	needsHeal := false
	for _, step := range p.steps {
		a := step.Action
		if a.Verb == Heal || a.Verb == Send && p.isCutFromClients(p.member(a.Node.Name)) {
			needsHeal = true
		}
		if a.Verb != ByHand && a.Verb != Heal {
			all = append(all, a)
		}
	}
	if needsHeal {
		return append([]Action{{Verb: Heal, Node: p.Node}}, all...)
	}
	return all
}

func (p *labPlan) do(verb Verb, m *member) {
	p.steps = append(p.steps, Step{Action: Action{Verb: verb, Node: m.Node}})
}

func (p *labPlan) send(m *member, e effect, words ...string) {
	p.do(Send, m)
	p.steps[len(p.steps)-1].sends(e, words...)
}

// heal repairs the network if there is a fault between two of the members.
func (p *labPlan) heal(members []*member) {
	if slices.ContainsFunc(members, func(m *member) bool { return len(p.faultsBetween(m, members...)) > 0 }) {
		p.do(Heal, members[0])
	}
}

// revive ends the faults of a node itself.
func (p *labPlan) revive(m *member) {
	isReplacedByHand := m.isServer() && m.IsMaster && !m.isLeader() && !m.hasFailover()
	switch {
	case m.now.Ended() && isReplacedByHand: // it would return as a second master
	case m.last.host.HasBadDisk, m.now.PoweredOff:
		p.do(RepairHost, m)
	case m.now.State == view.StatePaused:
		p.do(Resume, m)
	case m.now.Ended():
		p.do(Start, m)
	}
	if m.answers() { // after a failed save it refuses writes and replicas, until a save works
		disk := plan{Situation: p.Situation}
		disk.Node = m.Node
		disk.repairDisk()
		p.steps = append(p.steps, disk.steps...)
	}
}

// restore ends the faults of some members and of their links. Servers come before the sentinels that may promote them.
func (p *labPlan) restore(members []*member) {
	p.heal(members)
	for _, is := range []func(*member) bool{(*member).isServer, (*member).isSentinel} {
		for _, m := range pick(p.members, is) {
			if slices.Contains(members, m) {
				p.revive(m)
			}
		}
	}
}

// withoutEnded leaves out the nodes that would have to be started.
func withoutEnded(members ...*member) []*member {
	return pick(members, func(m *member) bool { return !m.now.Ended() })
}

func (p *labPlan) restoreNamed() {
	if slices.ContainsFunc(p.named, func(m *member) bool { return len(p.faultsBetween(m, p.members...)) > 0 }) {
		p.do(Heal, p.leader)
	}
	for _, m := range p.named {
		p.revive(m)
	}
}

func (p *labPlan) replicas() []*member {
	return pick(p.shardOf(p.leader), func(m *member) bool { return m != p.leader })
}

// restoreShard brings the replicas back to their master and its voters.
func (p *labPlan) restoreShard() {
	p.heal(slices.Concat(p.shardOf(p.leader), p.votersOf(p.leader)))
	for _, m := range p.replicas() {
		p.revive(m)
	}
}

// restoreLinks reconnects the replicas that the problem names, or else all of them.
func (p *labPlan) restoreLinks() {
	replicas := pick(p.named, func(m *member) bool { return m.isServer() && m != p.leader && !m.IsMaster })
	if len(replicas) == 0 || p.named[0] == p.leader {
		replicas = p.replicas()
	}
	p.restore(append(withoutEnded(p.leader), replicas...))
	p.repoint(replicas)
}

// repoint gives the leader to the replicas that wait for another master, unless sentinels or a cluster will do that.
func (p *labPlan) repoint(replicas []*member) {
	for _, m := range replicas {
		isAstray := m.answers() && !m.IsMaster && !m.IsLinked && p.masterOf(m) != p.leader
		if isAstray && !m.hasFailover() && p.leader.IsMaster {
			p.follow(p.leader.Node, m.Node)
		}
	}
}

// restoreEnoughReplicas does nothing if min-replicas-to-write asks for more replicas than there are.
func (p *labPlan) restoreEnoughReplicas() {
	wanted := view.Number(p.named[0].last.host.Settings, "min-replicas-to-write", 0)
	if wanted <= int64(len(p.replicas())) {
		p.restore(p.shardOf(p.leader))
		p.repoint(p.replicas())
	}
}

// restoreVoters lets all voters reach each other and the shard. It leaves the master itself as it is.
func (p *labPlan) restoreVoters() {
	voters := p.votersOf(p.leader)
	p.heal(slices.Concat(voters, p.shardOf(p.leader)))
	for _, m := range voters {
		if m != p.leader {
			p.revive(m)
		}
	}
	for _, m := range voters {
		if w := m.last.Sentinel.Master(p.Name); w != nil && w.Quorum > len(voters) {
			p.setQuorum(m.Node, len(voters))
		}
	}
}

// restoreCluster does nothing while a master is dead: its failover has a finding of its own.
func (p *labPlan) restoreCluster() {
	voters := p.votersOf(p.leader)
	if len(withoutEnded(voters...)) == len(voters) {
		p.restore(withoutEnded(p.members...))
	}
}

// introduceMoved tells a member of a cluster the addresses that it has lost or that are out of date.
func (p *labPlan) introduceMoved() {
	m := p.named[0]
	if !m.answers() || m.now.Cluster == nil {
		return
	}
	for _, listed := range m.now.Cluster.Members {
		other := p.member(listed.NodeID)
		isSameNode := other != nil && other.answers() && other.now.Cluster != nil && other.now.Cluster.MyID == listed.ID
		if isSameNode && !listed.Me && listed.Addr != other.now.Addr {
			p.introduce(m.Node, other.Node)
		}
	}
}

// redirectReplicas is for replicas that have learned their master's new address by gossip. Redis 7.0 then updates their
// list of members, but not their link.
func (p *labPlan) redirectReplicas() {
	master := p.named[0]
	if !master.answers() || master.now.Cluster == nil {
		return
	}
	for _, m := range p.shardOf(master) {
		listed := m.now.Cluster.Member(master.Name)
		knowsAddress := listed != nil && listed.Addr == master.now.Addr
		if m.answers() && !m.IsMaster && knowsAddress && m.now.MasterAddr != master.now.Addr {
			p.add(m.Node, "", "Have %s dial the new address of %s.", "让 %s 连接 %s 的新地址。", master).
				sends(reconnects, "CLUSTER", "REPLICATE", master.now.Cluster.MyID)
		}
	}
}

// reachMaster brings back a master that still has its memory.
func (p *labPlan) reachMaster() {
	if p.leader.now.Ended() {
		return
	}
	p.heal(slices.Concat(p.shardOf(p.leader), p.votersOf(p.leader)))
	p.revive(p.leader)
}

func (p *labPlan) startMaster() {
	if p.leader.now.Ended() {
		p.heal(slices.Concat(p.shardOf(p.leader), p.votersOf(p.leader)))
		p.revive(p.leader)
	}
}

// witness returns a sentinel that answers, preferably one that misses the master, or nil.
func (p *labPlan) witness() *member {
	sentinels := pick(p.members, func(m *member) bool { return m.answers() && m.now.Sentinel.Master(p.Name) != nil })
	misses := func(m *member) bool { return slices.Contains(p.suspicionOf(p.leader).By, m.Name) }
	return cmp.Or(append(pick(sentinels, misses), sentinels...)...)
}

// forceFailover needs a sentinel that has a replica to promote.
func (p *labPlan) forceFailover() {
	w := p.witness()
	isFit := func(r view.SeenNode) bool { return r.WhyNot.Code == "" }
	if w != nil && slices.ContainsFunc(w.now.Sentinel.Master(p.Name).Replicas, isFit) {
		p.Witness = w.Node
		p.failOver()
	}
}

// replaceMaster promotes the newest of the replicas that the voters can reach.
func (p *labPlan) replaceMaster() {
	voters, w := withoutEnded(p.votersOf(p.leader)...), p.witness()
	voters = pick(voters, func(m *member) bool { return m != p.leader })
	usable := pick(p.replicas(), func(m *member) bool {
		return m.answers() && !p.isCutFrom(m, voters...) && (m.now.ClusterMode || !m.isBarred())
	})
	best := cmp.Or(newest(nodesOf(usable)), cmp.Or(nodesOf(usable)...))
	switch {
	case best == nil, p.Name != "" && w == nil:
	case best.IsMaster && w != nil: // it has been promoted by hand
		p.forceFailover()
	case !best.IsMaster:
		if w != nil {
			p.Witness = w.Node
		}
		p.Node, p.Servers = p.leader.Node, nodesOf(usable)
		p.promote(best)
	}
}

// admitReplica lets the newest of the replicas stand whose settings rule them out.
func (p *labPlan) admitReplica() {
	barred := pick(p.replicas(), func(m *member) bool { return m.answers() && m.isBarred() && !m.IsMaster })
	best := cmp.Or(newest(nodesOf(barred)), cmp.Or(nodesOf(barred)...))
	switch {
	case best == nil:
	case len(p.Cluster) > 0:
		p.send(p.member(best.Name), allowsFailover, "CONFIG", "SET", "cluster-replica-no-failover", "no")
	default:
		p.send(p.member(best.Name), allowsFailover, "CONFIG", "SET", "replica-priority", "100")
	}
}

// adoptStray points a stray replica at the master that exists.
func (p *labPlan) adoptStray() {
	stray, masters := p.topOf(p.named[0]), p.masters()
	if p.leader.hasFailover() {
		masters = pick(masters, func(m *member) bool { return m == p.leader && !p.mayBeReplaced(m) })
	}
	if len(masters) > 1 {
		masters = pick(masters, p.takesWrites)
	}
	if len(masters) == 1 && masters[0].answers() {
		p.heal([]*member{masters[0], stray})
		p.follow(masters[0].Node, stray.Node)
	}
}

// promoteStray makes a master of a stray replica, if there is no master and no failover is under way.
func (p *labPlan) promoteStray() {
	stray := p.topOf(p.named[0])
	switch {
	case len(p.masters()) > 0, p.suspicionOf(stray).Replacing():
	case p.replicates(stray, stray) && p.masterOf(stray) != stray && !stray.hasFailover():
		p.breakCircle()
	case stray == p.leader:
		p.makeMaster(stray.Node)
	}
}

// masters includes those that are down, unless another master has replaced them.
func (s *scene) masters() []*member {
	return pick(s.members, func(m *member) bool { return m.IsMaster && (m.answers() || m.isLeader()) })
}

func (p *labPlan) replaceLostMaster() {
	if p.named[0] == p.leader && p.isLost(p.leader) && !p.leader.hasFailover() {
		p.replaceMaster()
	}
}

func (p *labPlan) repairAOF() {
	if m := p.named[0]; m.now.Ended() {
		p.do(RepairAOF, m)
		p.do(Start, m)
	}
}

func (p *labPlan) reachClients() {
	if p.isCutFromClients(p.named[0]) {
		p.do(Heal, p.named[0])
	}
}

func (p *labPlan) makeRoom() {
	if p.Node.MaxMemory > 0 && !p.Node.IsDown {
		p.raiseMaxmemory()
	}
}

// giveMasterauth knows only the password of the default user.
func (p *labPlan) giveMasterauth() {
	password := p.leader.setting("requirepass")
	for _, m := range pick(p.named, (*member).answers) {
		isWrong := m != p.leader && m.setting("masteruser") == "" && m.setting("masterauth") != password
		if isWrong && p.leader.answers() {
			p.heal([]*member{m, p.leader})
			p.send(m, reconnects, "CONFIG", "SET", "masterauth", password)
		}
	}
}

func (p *labPlan) giveAuthPass() {
	password := p.leader.setting("requirepass")
	if password == "" || p.named[0] != p.leader || !p.leader.answers() {
		return
	}
	for _, id := range p.suspicionOf(p.leader).By {
		p.send(p.member(id), allowsFailover, "SENTINEL", "SET", p.Name, "auth-pass", password)
	}
}

// closeSlots needs all masters, and their links.
func (p *labPlan) closeSlots() {
	if !slices.ContainsFunc(p.votersOf(p.leader), p.isLost) {
		p.heal(p.votersOf(p.leader))
		p.fixSlots()
	}
}
