package sentinel

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/version"
	"redislab/node/redis/why"
)

// View is what the machine knows, as of its last step.
type View struct {
	At           time.Time
	MyID         string
	CurrentEpoch uint64
	Options      Options
	Timing       Timing
	Tilt         bool
	TiltSince    time.Time
	Running      int // scripts
	Queued       int // scripts, including those that run
	Simulate     int // SIMULATE-FAILURE's bits: 1 after election, 2 after promotion
	Masters      []MasterView
	TiltCount    int // how often tilt mode has begun

	speaks version.Version
}

// MasterView is a monitored master.
type MasterView struct {
	InstanceView
	Current     Addr // the address to tell clients: the promoted replica's as soon as it is a master
	Settings    Settings
	ConfigEpoch uint64
	VotedFor    string // the sentinel that we voted for, "" if none since a restart
	VotedEpoch  uint64
	Replicas    []ReplicaView // in the order in which they would be promoted
	Sentinels   []PeerView
	Failover    FailoverView

	Agree    int // sentinels that consider it down
	Usable   int // sentinels that are not down
	Voters   int // sentinels that we know, and ourselves
	Majority int
	Needed   int // votes for a leader
	Why      []why.Reason
}

// FailoverView is the failover that is in progress here, or the last one.
type FailoverView struct {
	State       FailoverState
	Epoch       uint64
	Forced      bool
	Coordinated bool      // the master is asked to hand over
	Since       time.Time // of the state
	Start       time.Time // time of the last start, or of the last vote for another sentinel
	Cooldown    time.Time // no failover begins before this time
	Promoted    string    // the chosen replica
	Votes       map[string]int
	LastAbort   string // name of the event that ended the last attempt
	AbortedAt   time.Time
}

// ReplicaView is a replica.
type ReplicaView struct {
	InstanceView
	MasterHost     string
	MasterPort     int
	MasterLinkUp   bool
	MasterLinkDown time.Duration
	Priority       int
	Offset         uint64
	Announced      bool
	WhyNot         why.Phrase // why it cannot be promoted; without a code if it can be
}

// PeerView is another sentinel.
type PeerView struct {
	InstanceView
	LastHello  time.Time
	SaysDown   bool // in its last answer, which is not too old
	LastAnswer time.Time
	VotedFor   string
	VotedEpoch uint64
}

// InstanceView is what masters, replicas and sentinels have in common. A zero time means never.
type InstanceView struct {
	Role         Role
	Name         string
	Host         string // as announced
	Addr         Addr
	RunID        string
	Flags        []string
	Disconnected bool
	SDown, ODown bool
	SDownSince   time.Time
	ODownSince   time.Time
	DownAfter    time.Duration
	Reported     Role
	RoleSince    time.Time
	LastPing     time.Time // the oldest unanswered PING
	LastOK       time.Time // last valid reply to PING
	LastPong     time.Time // last reply to PING
	InfoTime     time.Time
	Info         string

	pending, refs int
	state         string
	extraFields   []Field
}

// View returns what the machine knows. It is empty before the first Step or Tick.
func (m *Machine) View() View {
	v := View{At: m.now, MyID: m.myID, CurrentEpoch: m.epoch, Options: m.options, Timing: m.timing, Tilt: m.tiltActive,
		TiltSince: m.tiltSince, Running: m.scripts.countRunning(), Queued: len(m.scripts.list), Simulate: m.simulatedFailures.bits(),
		TiltCount: m.tiltCount, speaks: m.cfg.Speaks}
	for _, g := range m.groups {
		v.Masters = append(v.Masters, m.masterView(g))
	}
	return v
}

func (m *Machine) masterView(g *masterGroup) MasterView {
	v := MasterView{InstanceView: m.instanceView(g.instance), Current: g.currentMasterAddr(), Settings: g.Settings,
		ConfigEpoch: g.configEpoch, VotedFor: g.votedFor, VotedEpoch: g.voteEpoch,
		Agree: g.countDownVotes(), Usable: g.countUsableSentinels(), Voters: g.voterCount(), Majority: g.majority(), Needed: g.votesNeeded(),
		Why: m.whyNoFailover(g)}
	v.extraFields = append(v.extraFields, masterFields(g)...)
	v.Failover = FailoverView{State: g.state, Epoch: g.failover.epoch, Forced: g.force, Coordinated: g.coordinated, Since: g.stateSince, Start: g.startedAt,
		Cooldown: g.nextAttemptAt(), LastAbort: g.lastAbort.Name, AbortedAt: g.abortedAt}
	if g.promotedReplica != nil {
		v.Failover.Promoted = g.promotedReplica.name
	}
	if g.inProgress {
		t := m.countVotes(g)
		if g.votedFor != "" && g.voteEpoch == m.epoch {
			t.add(g.votedFor)
		}
		v.Failover.Votes = t.votes
	}
	for _, r := range m.rankedReplicas(g) {
		v.Replicas = append(v.Replicas, ReplicaView{InstanceView: m.instanceView(r), MasterHost: r.masterHost,
			MasterPort: r.masterPort, MasterLinkUp: r.masterLinkUp, MasterLinkDown: r.masterLinkDownFor,
			Priority: r.priority, Offset: r.offset, Announced: r.announced, WhyNot: m.whyIneligible(r)})
	}
	for _, p := range g.peers {
		v.Sentinels = append(v.Sentinels, PeerView{InstanceView: m.instanceView(p), LastHello: p.lastHelloAt,
			SaysDown: p.reportsMasterDown, LastAnswer: p.lastDownReplyAt, VotedFor: p.votedFor, VotedEpoch: p.voteEpoch})
	}
	return v
}

func (m *Machine) instanceView(inst *instance) InstanceView {
	l := inst.link
	v := InstanceView{Role: inst.role, Name: inst.name, Host: m.options.announcedHost(inst.addr), Addr: inst.addr, RunID: inst.runID,
		Flags: inst.flagNames(), Disconnected: l.disconnected, SDown: inst.sdown, ODown: inst.odown,
		SDownSince: inst.sdownSince, ODownSince: inst.odownSince, DownAfter: inst.downAfter,
		Reported: inst.reportedRole, RoleSince: inst.roleSince, LastPing: l.pingPendingSince, LastOK: l.lastValidReplyAt, LastPong: l.lastPongAt,
		InfoTime: inst.lastInfoAt, Info: inst.lastInfoText, pending: l.pendingCount(), refs: l.refCount}
	if inst.rebooted && m.cfg.Speaks.Behaves(version.Redis72) {
		v.Flags = append(v.Flags, "master_reboot")
	}
	if inst.role == Master && inst.group.inProgress {
		v.state = inst.group.state.String()
	}
	switch inst.role {
	case Replica:
		v.extraFields = replicaFields(inst)
	case Peer:
		v.extraFields = peerFields(m.now, inst)
	}
	return v
}

// flagNames returns an instance's flags as words, in Redis's order.
func (inst *instance) flagNames() []string {
	var words []string
	add := func(set bool, word string) {
		if set {
			words = append(words, word)
		}
	}
	g := inst.group
	add(inst.sdown, "s_down")
	add(inst.odown, "o_down")
	add(true, inst.role.String())
	add(inst.link.disconnected, "disconnected")
	add(inst.reportsMasterDown, "master_down")
	add(inst.role == Master && g.inProgress, "failover_in_progress")
	add(inst.promoted, "promoted")
	add(inst.reconfSent, "reconf_sent")
	add(inst.reconfInProg, "reconf_inprog")
	add(inst.reconfDone, "reconf_done")
	add(inst.role == Master && g.force, "force_failover")
	add(inst.role == Master && g.coordinated, "coordinated_failover")
	add(inst.scriptKillSent, "script_kill_sent")
	return words
}

// Field is a line of the reply to SENTINEL MASTER and similar commands.
type Field struct{ Name, Value string }

func textField(name, value string) Field { return Field{name, value} }
func numberField[T int | int64](n string, v T) Field {
	return Field{n, strconv.FormatInt(int64(v), 10)}
}

// Fields returns the lines about an instance in the replies to SENTINEL MASTER, REPLICAS and SENTINELS.
func (v *InstanceView) Fields(now time.Time) []Field {
	f := []Field{textField("name", v.Name), textField("ip", v.Host), numberField("port", v.Addr.Port),
		textField("runid", v.RunID), textField("flags", strings.Join(v.Flags, ",")),
		numberField("link-pending-commands", v.pending), numberField("link-refcount", v.refs)}
	if v.state != "" {
		f = append(f, textField("failover-state", v.state))
	}
	f = append(f, numberField("last-ping-sent", ageMillis(now, v.LastPing)), numberField("last-ok-ping-reply", ageMillis(now, v.LastOK)),
		numberField("last-ping-reply", ageMillis(now, v.LastPong)))
	if v.SDown {
		f = append(f, numberField("s-down-time", ageMillis(now, v.SDownSince)))
	}
	if v.ODown {
		f = append(f, numberField("o-down-time", ageMillis(now, v.ODownSince)))
	}
	f = append(f, numberField("down-after-milliseconds", toMillis(v.DownAfter)))
	if v.Role != Peer {
		role := Replica
		if v.Reported == Master {
			role = Master
		}
		f = append(f, numberField("info-refresh", ageMillis(now, v.InfoTime)), textField("role-reported", role.String()),
			numberField("role-reported-time", ageMillis(now, v.RoleSince)))
	}
	return append(f, v.extraFields...)
}

func masterFields(g *masterGroup) []Field {
	f := []Field{textField("config-epoch", strconv.FormatUint(g.configEpoch, 10)), numberField("num-slaves", len(g.replicas)),
		numberField("num-other-sentinels", len(g.peers)), numberField("quorum", g.Quorum),
		numberField("failover-timeout", toMillis(g.FailoverTimeout)), numberField("parallel-syncs", g.ParallelSyncs)}
	if g.Notification != "" {
		f = append(f, textField("notification-script", g.Notification))
	}
	if g.ClientReconfig != "" {
		f = append(f, textField("client-reconfig-script", g.ClientReconfig))
	}
	return f
}

func replicaFields(r *instance) []Field {
	status, host, announced := "err", cmp.Or(r.masterHost, "?"), 0
	if r.masterLinkUp {
		status = "ok"
	}
	if r.announced {
		announced = 1
	}
	return []Field{numberField("master-link-down-time", r.masterLinkDownFor.Milliseconds()), textField("master-link-status", status),
		textField("master-host", host), numberField("master-port", r.masterPort), numberField("slave-priority", r.priority),
		textField("slave-repl-offset", strconv.FormatUint(r.offset, 10)), numberField("replica-announced", announced)}
}

func peerFields(now time.Time, p *instance) []Field {
	voted := cmp.Or(p.votedFor, "?")
	return []Field{numberField("last-hello-message", ageMillis(now, p.lastHelloAt)), textField("voted-leader", voted),
		textField("voted-leader-epoch", strconv.FormatUint(p.voteEpoch, 10))}
}

// InfoSection returns the "# Sentinel" section of INFO.
func (v *View) InfoSection(now time.Time) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\r\n", args...) }
	tilt, tiltFor := 0, int64(-1)
	if v.Tilt {
		tilt, tiltFor = 1, ageMillis(now, v.TiltSince)/1000
	}
	line("# Sentinel")
	line("sentinel_masters:%d", len(v.Masters))
	line("sentinel_tilt:%d", tilt)
	line("sentinel_tilt_since_seconds:%d", tiltFor)
	if v.speaks.Behaves(version.Redis88 | version.Valkey81) {
		line("sentinel_total_tilt:%d", v.TiltCount)
	}
	line("sentinel_running_scripts:%d", v.Running)
	line("sentinel_scripts_queue_length:%d", v.Queued)
	line("sentinel_simulate_failure_flags:%d", v.Simulate)
	for i := range v.Masters {
		master := &v.Masters[i]
		status := "ok"
		if master.ODown {
			status = "odown"
		} else if master.SDown {
			status = "sdown"
		}
		line("master%d:name=%s,status=%s,address=%s:%d,slaves=%d,sentinels=%d", i, master.Name, status,
			master.Host, master.Addr.Port, len(master.Replicas), master.Voters)
	}
	return b.String()
}
