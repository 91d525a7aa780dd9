package slotsync

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"redislab/node/redis/slot"
)

// Cluster is what the node knows of its cluster.
type Cluster interface {
	MyID() string
	IsReplica() bool
	// Owner returns the ID of a slot's master, or "".
	Owner(slot int) string
	// ClientAddr returns a node's address for clients with or without TLS. ok is false for an unknown node.
	ClientAddr(id string, tls bool) (ip string, port int, ok bool)
	// OpenSlots returns how many slots CLUSTER SETSLOT has marked.
	OpenSlots() (importing, migrating int)
}

// Node tells the machine about the node and the jobs' connections.
type Node interface {
	// Busy reports whether a command, a script or a load is under way. The machine then neither pauses writes nor deletes keys.
	Busy() bool
	// Queued returns how many bytes of an export wait to be sent.
	Queued(job string) int64
	// BytesRead returns how many bytes have arrived for an import.
	BytesRead(job string) int64
	// Options returns the current directives.
	Options() Options
}

// Options are the directives that the machine needs.
type Options struct {
	User, Password  string        // masteruser, masterauth
	TLS             bool          // tls-replication
	Timeout         time.Duration // repl-timeout
	MaxPause        time.Duration // twice cluster-manual-failover-timeout
	MaxQueued       int64         // an export fails with more unsent bytes; 0 for no limit
	MaxQueuedPause  int64         // slot-migration-max-failover-repl-bytes; -1 for no limit
	MaxJobs         int64         // cluster-slot-migration-log-max-len
	ImportRefusal   string        // why this node can't be a target, "" if it can
	PreventPause    bool          // DEBUG SLOTMIGRATION
	PreventFailover bool
}

const (
	ackEveryMs = 1000
	// grantMs is how long a source stays paused, at least, after it has granted the takeover.
	grantMs = 2000
)

// Machine has the migrations of one node. It is not safe for concurrent use.
type Machine struct {
	cluster Cluster
	node    Node
	rand    *rand.Rand
	now     int64  // ms
	jobs    []*job // the oldest first
	active  []*job // those that are not finished
	outputs []Output
}

// New returns a machine without migrations. r chooses their names.
func New(c Cluster, n Node, r *rand.Rand) *Machine { return &Machine{cluster: c, node: n, rand: r} }

// Step processes an input.
func (m *Machine) Step(now time.Time, in Input) {
	m.now = now.UnixMilli()
	switch in := in.(type) {
	case Command:
		m.handleCommand(in)
	case Connected:
		m.withJob(in.Job, m.onConnected)
	case Received:
		m.withJob(in.Job, func(j *job) { m.onReceived(j, in.Value) })
	case Disconnected:
		m.withJob(in.Job, func(j *job) { m.onDisconnected(j, in.Err) })
	case SnapshotSent:
		m.withJob(in.Job, m.onSnapshotSent)
	case Rejected:
		m.withJob(in.Job, func(j *job) { m.onRejected(j, in.OutOfMemory) })
	case Flushed:
		m.failAll("Data was flushed")
	case Loading:
		for _, j := range slices.Clone(m.active) {
			m.finish(j, failed, "A new RDB is being loaded")
		}
		m.jobs = nil
	case Restored:
		m.track(m.newJob(in.Name, in.Slots))
	}
	for _, j := range slices.Clone(m.active) {
		if j.isExport {
			m.advanceExport(j)
		} else {
			m.advanceImport(j)
		}
	}
}

// Tick does everything that depends on time. It must be called about ten times a second.
func (m *Machine) Tick(now time.Time) {
	if len(m.jobs) == 0 {
		return
	}
	m.Step(now, Changed{})
	o := m.node.Options()
	for _, j := range slices.Clone(m.active) {
		m.checkConnection(j, o)
	}
	extra := int64(len(m.jobs)) - o.MaxJobs
	m.jobs = slices.DeleteFunc(m.jobs, func(j *job) bool {
		if extra <= 0 || !j.isFinished() {
			return false
		}
		extra--
		return true
	})
}

// checkConnection fails a job whose peer is silent or too slow, and tells the peer that this node is alive.
func (m *Machine) checkConnection(j *job, o Options) {
	if j.state == onPrimary || j.state == cleaningUp || j.hasGranted() {
		return
	}
	if read := m.node.BytesRead(j.name); read != j.heardBytes {
		j.heardAt, j.heardBytes = m.now, read
	}
	inHandshake := j.state == connecting || j.state == readingAuth || j.state == readingEstablish || j.state == waitingForAck
	switch {
	case m.now-max(j.heardAt, j.ackedAt) > o.Timeout.Milliseconds():
		m.fail(j, "Timed out after too long with no interaction")
	case o.MaxQueued > 0 && m.node.Queued(j.name) > o.MaxQueued:
		m.fail(j, "The unsent writes exceed the client-output-buffer-limit of replicas")
	case !inHandshake && m.now-j.ackSentAt >= ackEveryMs:
		j.ackSentAt = m.now
		m.send(j, "ACK")
	}
}

// Drain returns the outputs, to be carried out in order.
func (m *Machine) Drain() []Output {
	out := m.outputs
	m.outputs = nil
	return out
}

// Active reports whether any migration is not finished.
func (m *Machine) Active() bool { return len(m.active) > 0 }

// Paused reports whether clients' writes must wait. The node must check it after each step.
func (m *Machine) Paused() bool {
	return slices.ContainsFunc(m.active, func(j *job) bool { return j.state == failoverPaused || j.hasGranted() })
}

// Imports returns the imports that are not finished, for a snapshot.
func (m *Machine) Imports() (list []Restored) {
	for _, j := range m.active {
		if !j.isExport {
			list = append(list, Restored{j.name, j.ranges})
		}
	}
	return list
}

// ImportedSlots returns the slots of the imports that are not finished.
func (m *Machine) ImportedSlots() *slot.Set { return m.activeSlots(false) }

func (m *Machine) activeSlots(exported bool) *slot.Set {
	set := new(slot.Set)
	for _, j := range m.active {
		for _, r := range j.ranges {
			if j.isExport == exported {
				set.Add(r.First, r.Last)
			}
		}
	}
	return set
}

func (m *Machine) newJob(name string, ranges []slot.Range) *job {
	j := &job{name: name, ranges: ranges, createdAt: m.now, ackedAt: m.now, ackSentAt: m.now}
	for _, r := range ranges {
		j.slots.Add(r.First, r.Last)
	}
	return j
}

func (m *Machine) begin(j *job, first state) {
	m.jobs, m.active = append(m.jobs, j), append(m.active, j)
	m.emit(Log{Text: fmt.Sprintf("New slot %s job created: %s.", j.operation(), j)})
	m.enter(j, first)
}

func (m *Machine) activeJob(name string) *job {
	if i := slices.IndexFunc(m.active, func(j *job) bool { return j.name == name }); i >= 0 {
		return m.active[i]
	}
	return nil
}

// withJob calls f for a job that still has a connection.
func (m *Machine) withJob(name string, f func(*job)) {
	if j := m.activeJob(name); j != nil && j.state != onPrimary && j.state != cleaningUp {
		f(j)
	}
}

func (m *Machine) enter(j *job, s state) {
	if j.state != "" {
		m.emit(Log{Text: fmt.Sprintf("Slot migration %s state transition: %s -> %s", j, j.state, s)})
	}
	j.state, j.updatedAt = s, m.now
	_, peer := j.peer()
	m.emit(Event{[]string{"name", j.name, "operation", j.operation(), "slots", j.rangesText(), "state", string(s), "node", peer, "message", j.message}})
}

// fail ends a job. On a master, a failed import stays until its keys are deleted.
func (m *Machine) fail(j *job, message string) {
	switch {
	case j.state == cleaningUp:
	case j.isExport || m.cluster.IsReplica():
		m.finish(j, failed, message)
	default:
		j.message = message
		m.emit(Close{j.name})
		m.enter(j, cleaningUp)
	}
}

func (m *Machine) failAll(message string) {
	for _, j := range slices.Clone(m.active) {
		m.fail(j, message)
	}
}

func (m *Machine) finish(j *job, end state, message string) {
	if j.hasGranted() {
		m.emit(Yield{Slots: &j.slots})
	}
	j.message = message
	m.active = slices.DeleteFunc(m.active, func(other *job) bool { return other == j })
	m.emit(Close{j.name})
	if !j.isExport {
		m.emit(Hide{})
	}
	m.enter(j, end)
	m.emit(Log{Warning: end == failed, Text: fmt.Sprintf("Slot migration %s finished. State: %s, Message: %s", j, end, cmp.Or(message, "none"))})
}

func (m *Machine) onDisconnected(j *job, err string) {
	role, _ := j.peer()
	switch {
	case j.state == connecting:
		m.fail(j, "Unable to connect to target node: "+err)
	case !j.hasGranted(): // otherwise the target may own the slots already, so writes must stay paused
		m.fail(j, fmt.Sprintf("Connection lost to %s. Check CLUSTER GETSLOTMIGRATIONS on the %[1]s node for more information.", role))
	}
}

// ownerOf returns the master that has all slots of a job, or "" if there is none.
func (m *Machine) ownerOf(j *job) string {
	owner := m.cluster.Owner(j.ranges[0].First)
	for s := range slotsIn(j.ranges...) {
		if m.cluster.Owner(s) != owner {
			return ""
		}
	}
	return owner
}

func (m *Machine) send(j *job, word string) { m.emit(Send{j.name, syncSlots(word)}) }

func (m *Machine) emit(out Output) { m.outputs = append(m.outputs, out) }
