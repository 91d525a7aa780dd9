package lab

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/addresses"
	"redislab/lab/internal/load"
	"redislab/lab/internal/orchestrate"
)

// Moment is the state of a lab at some time: the nodes with their data, the faults, the programs and what they had measured. With [From],
// another lab begins there. Only what was under way begins again, such as the time for which a sentinel has had no answer.
type Moment struct {
	dir            string // of the lab that it is from; the configuration files name it
	topology       Topology
	password       string
	nodes          savedNodes
	extras         map[string]nodeExtras
	addresses      addresses.Snapshot
	faults         []Fault
	dnsFaults      map[string]DNSFault
	rollout        orchestrate.Rollout
	endpoint       NodeSpec // its settings
	loads          []load.State
	ledger         *ledgerSnapshot
	events         []Event
	typedLines     []TypedLine
	at             time.Time
	elapsed        time.Duration // since the lab's start
	earlierMoments []*Moment
}

type nodeExtras struct {
	addr, firstAddr string
	diskFault       DiskFault
	savedMaxMemory  string
}

// momentPurpose says what a moment is saved for.
type momentPurpose int

const (
	forExport     momentPurpose = iota // only the nodes' files, after a SAVE
	forCheckpoint                      // also their memory, and all faults
	forRewind                          // also the lab's history
)

const (
	maxMoments      = 8        // how many moments a lab remembers
	maxMomentBytes  = 16 << 20 // the most that their files may take, in bytes
	maxMomentEvents = 1_000    // how many events each of them keeps
)

// Remember keeps the present state for [Lab.Moment]. It works only if the nodes run in this process and have little data.
func (l *Lab) Remember() error {
	if l.clientTLS != nil {
		return backend.Lacks(l.backend, "moments")
	}
	l.mu.Lock()
	nodes := slices.Clone(l.nodes)
	m := &Moment{dir: l.dir, password: l.password, extras: map[string]nodeExtras{}, topology: l.topology.clone()}
	l.mu.Unlock()
	m.at, m.rollout, m.endpoint = l.Clock().Now(), l.orchestrator.Rollout(), l.endpoint.Settings()
	m.ledger = l.Ledger().snapshot() // first: then the nodes have all that it knows, and maybe more
	m.loads = l.observers.loadStates()
	var err error
	if m.nodes, err = saveNodes(l.ctx, nodes, forRewind); err != nil {
		return err
	}
	for i, n := range nodes {
		m.topology.Nodes[i].Port = int(netip.MustParseAddrPort(n.lease.First()).Port())
		n.mu.Lock()
		m.extras[n.ID()] = nodeExtras{n.Addr(), n.lease.First(), n.activeDiskFault, n.savedMaxMemory}
		n.mu.Unlock()
	}
	m.addresses = l.addresses.Snapshot()
	m.faults, m.dnsFaults, m.events = l.Faults(), l.names.Snapshot(), l.Events()
	m.events = slices.Clone(m.events[max(0, len(m.events)-maxMomentEvents):])
	s := l.Scenario()
	m.typedLines, m.elapsed = s.Lines, m.at.Sub(l.typedLines.labStartedAt)
	l.mu.Lock()
	defer l.mu.Unlock()
	if last := len(l.savedMoments) - 1; last >= 0 && len(l.savedMoments[last].typedLines) == len(m.typedLines) {
		l.savedMoments = l.savedMoments[:last:last] // nothing was done since
	}
	l.savedMoments = append(l.savedMoments, m)
	limit := max(1, min(maxMoments, maxMomentBytes/max(1, m.nodes.size())))
	l.savedMoments = slices.Delete(l.savedMoments, 0, max(0, len(l.savedMoments)-limit))
	return nil
}

// Moment returns the state that the lab remembers from just before the given time since its start, or nil if there is none. lines is how
// many lines had been typed by then.
func (l *Lab) Moment(at time.Duration, lines int) *Moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, m := range slices.Backward(l.savedMoments) {
		if m.elapsed <= at && len(m.typedLines) == lines {
			found := *m
			found.earlierMoments = slices.Clone(l.savedMoments[:i])
			return &found
		}
	}
	return nil
}

// restore starts the lab's nodes as they were at the moment from which the lab begins.
func (m *Moment) restore(ctx context.Context, l *Lab) error {
	l.names.Restore(m.dnsFaults)
	if err := m.nodes.register(ctx, l, m.topology, m.dir); err != nil {
		return err
	}
	addrsOf := func(id string) (string, string) { return m.extras[id].firstAddr, m.extras[id].addr }
	if err := l.addresses.Restore(m.addresses, addrsOf); err != nil {
		return err
	}
	for _, f := range m.faults {
		if err := l.backend.Faults().Apply(f); err != nil {
			return err
		}
	}
	if err := m.nodes.launch(ctx, l, m.dir, m.at); err != nil {
		return err
	}
	for _, n := range l.Nodes() {
		n.mu.Lock()
		n.activeDiskFault, n.savedMaxMemory = m.extras[n.ID()].diskFault, m.extras[n.ID()].savedMaxMemory
		n.mu.Unlock()
	}
	if err := l.startDeployment(ctx, m.rollout); err != nil {
		return err
	}
	l.ledger.Store(m.ledger.restore())
	now := l.Clock().Now()
	l.typedLines.labStartedAt, l.typedLines.lines = now.Add(-m.elapsed), slices.Clone(m.typedLines)
	l.savedMoments = slices.Clone(m.earlierMoments)
	l.events.Restore(m.events, now.Sub(m.at))
	l.resumeLoads(m.loads, now.Sub(m.at))
	return nil
}
