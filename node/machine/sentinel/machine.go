package sentinel

import (
	"cmp"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Machine is one sentinel. It is not safe for concurrent use.
type Machine struct {
	cfg          Config
	subcommands  []subcommand
	timing       Timing
	rand         *rand.Rand
	initialState *State // nil once the machine has started
	now          time.Time
	lastTickAt   time.Time // the last tick

	myID              string
	epoch             uint64
	options           Options
	logLevel          string
	groups            []*masterGroup
	tiltActive        bool
	tiltSince         time.Time
	tiltCount         int
	simulatedFailures simulatedFailures
	scripts           scriptQueue

	conns   connTable
	outputs []Output
	crashed bool
}

// New returns a sentinel. r chooses the sentinel's ID if it has none, so it must be well seeded.
func New(cfg Config, state State, r *rand.Rand) *Machine {
	m := &Machine{cfg: cfg, subcommands: subcommands(cfg.Speaks), logLevel: cmp.Or(cfg.LogLevel, "notice"),
		timing: cfg.timing(), rand: r, initialState: &state}
	m.conns = connTable{byID: map[ConnID]*conn{}, emit: m.emit}
	if cfg.Resolve != nil && cfg.Now != nil {
		m.cfg.Resolve = func(host string) (string, error) {
			defer func() { m.now = cfg.Now() }()
			return cfg.Resolve(host)
		}
	}
	return m
}

// start adopts the initial state when the machine first learns the time.
func (m *Machine) start() {
	s := m.initialState
	m.initialState, m.lastTickAt = nil, m.now
	m.myID, m.epoch, m.options = s.MyID, s.CurrentEpoch, s.Options
	for _, ms := range s.Masters {
		m.restore(ms)
	}
	for _, g := range m.groups {
		g.eachInstance(func(inst *instance) { inst.link.initialAge = m.cfg.Age })
		g.startedAt = m.cfg.Tried[g.name]
	}
	if m.myID == "" {
		m.myID = m.newID()
		m.requestSave()
	}
	m.log(m.routineLogLevel(), "Sentinel ID is %s", m.myID)
	for _, g := range m.groups {
		m.emitEvent(Warning, "+monitor", g.instance, " quorum %d", g.Quorum)
	}
}

func (m *Machine) restore(ms MasterState) {
	s := ms.Settings
	s.Renames = slices.Clone(s.Renames)
	s.DownAfter = cmp.Or(s.DownAfter, m.timing.DefaultDownAfter)
	s.FailoverTimeout = cmp.Or(s.FailoverTimeout, m.timing.DefaultFailoverTimeout)
	g, why := m.addGroup(ms.Name, ms.Host, ms.Port, s)
	if why != "" {
		m.log(Warning, "Master %s is not monitored: %s", ms.Name, why)
		return
	}
	g.configEpoch, g.voteEpoch = ms.ConfigEpoch, ms.LeaderEpoch
	m.epoch = max(m.epoch, ms.ConfigEpoch)
	for _, r := range ms.Replicas {
		m.addReplica(g, r.Host, r.Port)
	}
	for _, k := range ms.Sentinels {
		m.addPeer(g, k.Host, k.Port, k.RunID)
	}
}

func (m *Machine) newID() string {
	var b [runIDLen / 2]byte
	for i := range b {
		b[i] = byte(m.rand.Uint32())
	}
	return hex.EncodeToString(b[:])
}

func (m *Machine) beginStep(now time.Time) {
	m.now = now
	if m.initialState != nil {
		m.start()
	}
}

// Step processes an input.
func (m *Machine) Step(now time.Time, in Input) {
	m.beginStep(now)
	switch in := in.(type) {
	case LinkUp:
		m.conns.onLinkUp(in)
	case LinkDown:
		m.conns.onLinkDown(in)
	case Reply:
		m.handleReply(in)
	case Hello:
		m.applyHello(in.Payload)
	case Command:
		m.handleCommand(in)
	case ScriptStarted:
		m.onScriptStarted(in)
	case ScriptDone:
		m.onScriptDone(in)
	}
}

// Tick does everything that depends on time. It must be called after each TickEvery. A gap of more than two seconds makes the machine
// distrust the clock (tilt).
func (m *Machine) Tick(now time.Time) {
	m.beginStep(now)
	m.checkTilt()
	for _, g := range m.groups {
		m.tickInstance(g.instance)
		m.tickMaster(g)
		for _, r := range g.replicas {
			m.tickInstance(r)
		}
		for _, p := range g.peers {
			m.tickInstance(p)
		}
	}
	for _, g := range m.groups {
		if g.state == UpdateConfig {
			m.switchToPromotedReplica(g)
		}
	}
	m.runScripts()
	m.killTimedOutScripts()
}

// TickEvery returns how long to wait for the next tick. The time varies, so that sentinels that were started together don't keep asking for
// votes at the same moment.
func (m *Machine) TickEvery() time.Duration {
	return time.Second / time.Duration(baseHz+m.rand.IntN(baseHz))
}

// Drain returns the outputs, to be carried out in order.
func (m *Machine) Drain() []Output {
	out := m.outputs
	m.outputs = nil
	return out
}

// emit adds an output. A machine that was told to crash emits nothing more.
func (m *Machine) emit(out Output) {
	if !m.crashed {
		m.outputs = append(m.outputs, out)
	}
}

// Lines returns the lines that the machine would save now.
func (m *Machine) Lines() []Line {
	s := m.State()
	return s.lines(&m.timing, m.cfg.Speaks)
}

// requestSave asks the shell to write the state. It replaces a Save directly before it.
func (m *Machine) requestSave() {
	s := m.State()
	out := Save{State: s, Lines: s.lines(&m.timing, m.cfg.Speaks)}
	if n := len(m.outputs); n > 0 && !m.crashed {
		if _, ok := m.outputs[n-1].(Save); ok {
			m.outputs[n-1] = out
			return
		}
	}
	m.emit(out)
}

// checkTilt begins tilt mode if the clock has jumped.
func (m *Machine) checkTilt() {
	if d := m.now.Sub(m.lastTickAt); d < 0 || d > m.timing.TiltTrigger {
		m.tiltActive, m.tiltSince = true, m.now
		m.tiltCount++
		m.emitEvent(Warning, "+tilt", nil, "#tilt mode entered")
	}
	m.lastTickAt = m.now
}

// tickInstance does what every kind of instance needs. In tilt mode it only watches.
func (m *Machine) tickInstance(inst *instance) {
	m.reconnect(inst)
	m.sendPeriodic(inst)
	if m.inTilt() {
		return
	}
	m.checkSubjectivelyDown(inst)
}

func (m *Machine) tickMaster(g *masterGroup) {
	if m.tiltActive {
		return
	}
	m.checkObjectivelyDown(g)
	if m.startFailoverIfNeeded(g) {
		m.askPeersIfMasterDown(g, true)
	}
	m.stepFailover(g)
	m.askPeersIfMasterDown(g, false)
}

// inTilt reports whether tilt mode is on, and ends it when it has lasted long enough.
func (m *Machine) inTilt() bool {
	if !m.tiltActive {
		return false
	}
	if m.now.Sub(m.tiltSince) < m.timing.TiltPeriod {
		return true
	}
	m.tiltActive = false
	m.emitEvent(Warning, "-tilt", nil, "#tilt mode exited")
	return false
}

func (m *Machine) resolveAddr(host string, port int, lenient bool) (Addr, error) {
	a, err := m.cfg.resolveAddr(m.options.ResolveHostnames, host, port, lenient)
	if a.IP == "" && !errors.Is(err, errInvalidPort) && isValidHost(host) {
		m.log(Warning, "Failed to resolve hostname '%s'", host)
	}
	return a, err
}

// sameHost reports whether a host, which may be a name, belongs to an address. When a server disappears, its name may no longer have an IP
// address. Then sameHost compares the names.
func (m *Machine) sameHost(a Addr, host string) bool {
	if host == a.IP {
		return true
	}
	ip, err := m.cfg.resolve(m.options.ResolveHostnames, host)
	if err != nil {
		return m.options.ResolveHostnames && strings.EqualFold(host, a.Host)
	}
	return ip == a.IP
}

// announcedHost returns the form of an address that we tell others.
func (o *Options) announcedHost(a Addr) string {
	if o.AnnounceHostnames {
		return a.Host
	}
	return a.IP
}

func (m *Machine) groupByName(name string) *masterGroup {
	for _, g := range m.groups {
		if g.name == name {
			return g
		}
	}
	return nil
}

// State returns what the machine would save now.
func (m *Machine) State() State {
	if m.initialState != nil {
		return *m.initialState
	}
	s := State{MyID: m.myID, CurrentEpoch: m.epoch, Options: m.options}
	for _, g := range m.groups {
		s.Masters = append(s.Masters, m.options.masterState(g))
	}
	return s
}

func (o *Options) masterState(g *masterGroup) MasterState {
	current := g.currentMasterAddr()
	ms := MasterState{Name: g.name, Host: o.announcedHost(current), Port: current.Port, Settings: g.Settings,
		ConfigEpoch: g.configEpoch, LeaderEpoch: g.voteEpoch}
	ms.Settings.Renames = slices.Clone(g.Renames)
	for _, r := range g.replicas {
		a := r.addr
		if a.same(current) { // already promoted: the old master takes its place
			a = g.addr
		}
		ms.Replicas = append(ms.Replicas, HostPort{o.announcedHost(a), a.Port})
	}
	for _, p := range g.peers {
		ms.Sentinels = append(ms.Sentinels, KnownSentinel{HostPort{o.announcedHost(p.addr), p.addr.Port}, p.runID})
	}
	return ms
}
