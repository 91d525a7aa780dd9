package moments

import (
	"context"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/journal"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Moment is the state of a lab at some time.
type Moment struct {
	purpose fleet.Purpose
	state   savedState
	history savedHistory // only for a rewind
}

// savedState is what the parts of a lab have saved. Its JSON is the format of checkpoints: see checkpointVersion.
type savedState struct {
	Dir      string        `json:"dir"` // of the saved lab; the configuration files name it
	At       time.Time     `json:"at"`  // on that lab's clock
	Topology topology.Plan `json:"topology"`
	Password string        `json:"password,omitempty"`

	Nodes        fleet.SavedNodes   `json:"nodes"`
	Roster       *fleet.SavedRoster `json:"roster,omitempty"`
	Configs      map[string]string  `json:"configs,omitempty"` // see Node.SavedConfig
	Addresses    addresses.Snapshot `json:"addresses"`
	KnownMasters []view.Incumbent   `json:"known_masters,omitempty"`
	LastStamp    ledger.Stamp       `json:"last_stamp,omitempty"` // the data has the stamps up to this one
	Faults       faults.Saved       `json:",embed"`               // each under its own key
}

// savedHistory is what had happened in a lab up to a moment.
type savedHistory struct {
	events         []view.Event
	typedLines     []journal.Line
	elapsed        time.Duration // since the lab's start
	earlierMoments []*Moment
	loads          clients.SavedLoads
}

const (
	maxMoments      = 8     // how many moments a lab remembers
	maxMomentEvents = 1_000 // how many events each of them keeps
)

// Topology returns the nodes that the lab had at the moment.
func (m *Moment) Topology() topology.Plan { return m.state.Topology.Clone() }

// WithMaster returns a copy in whose topology all other nodes follow the given one, as after a failover by hand.
func (m *Moment) WithMaster(id string) *Moment {
	changed := *m
	changed.state.Topology = m.Topology()
	for i := range changed.state.Topology.Nodes {
		n := &changed.state.Topology.Nodes[i]
		n.Follows = id
		if n.ID == id {
			n.Follows = ""
		}
	}
	return &changed
}

// Remember keeps the present state for Lab.Moment.
func (p *Part) Remember() error {
	m, err := p.saveMoment(p.fleet.Ctx, fleet.ForRewind)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.savedMoments) - 1
	if last >= 0 && len(p.savedMoments[last].history.typedLines) == len(m.history.typedLines) {
		p.savedMoments = p.savedMoments[:last:last] // nothing was done since
	}
	p.savedMoments = append(p.savedMoments, m)
	limit := max(1, min(maxMoments, fleet.MaxRewindBytes/max(1, m.state.Nodes.Size())))
	p.savedMoments = slices.Delete(p.savedMoments, 0, max(0, len(p.savedMoments)-limit))
	return nil
}

// Moment returns the state that the lab remembers from just before the given time since its start, or nil if there is none.
func (p *Part) Moment(at time.Duration, lines int) *Moment {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, m := range slices.Backward(p.savedMoments) {
		if m.history.elapsed <= at && len(m.history.typedLines) == lines {
			found := *m
			found.history.earlierMoments = slices.Clone(p.savedMoments[:i])
			return &found
		}
	}
	return nil
}

// saveMoment saves the parts that the purpose needs. It starts over if a node is added, removed or moved meanwhile,
// because the parts would disagree about that node.
func (p *Part) saveMoment(ctx context.Context, purpose fleet.Purpose) (*Moment, error) {
	if p.fleet.HasTLS() {
		return nil, tlsMomentError{}
	}
	const maxAttempts = 5
	for range maxAttempts {
		nodes := p.fleet.Nodes()
		addrs := lists.Map(nodes, (*fleet.Node).Addr)
		m := &Moment{purpose: purpose, state: savedState{Dir: p.fleet.Root(), At: p.fleet.Clock().Now(), Password: p.password, Faults: faults.Saved{}}}
		if err := p.saveShares(ctx, m); err != nil {
			return nil, err
		}
		if slices.Equal(nodes, p.fleet.Nodes()) && slices.Equal(addrs, lists.Map(nodes, (*fleet.Node).Addr)) {
			return m, nil
		}
	}
	return nil, say.Errorf("the nodes' addresses keep changing: try again", "节点的地址一直在变化：请重试")
}

// validate returns an error if no lab can begin at a state that was read from outside.
func (s *savedState) validate() error {
	if s.Dir == "" {
		return say.Errorf("the lab's folder is not named", "没有记录实验环境的目录")
	}
	if err := s.Topology.Validate(); err != nil {
		return err
	}
	if s.Roster != nil {
		if err := s.Roster.Initial.Validate(); err != nil {
			return err
		}
	}
	for _, spec := range s.Topology.Nodes {
		if !s.Nodes[spec.ID].IsValid() || !s.Addresses.Nodes[spec.ID].IsValid() {
			return say.Errorf("node %s has a bad state, address or file name", "%s 的状态、地址或文件名无效", spec.ID)
		}
	}
	return s.Faults.Check()
}

// tlsMomentError says that a lab with TLS can't be saved. It is an [backend.ErrUnsupported], although no backend would help.
type tlsMomentError struct{}

func (e tlsMomentError) Error() string { return e.In(say.En) }

func (tlsMomentError) Is(target error) bool { return target == backend.ErrUnsupported }

func (tlsMomentError) In(lang say.Lang) string {
	return say.Textf("a lab with TLS can't be saved or rewound: start it without TLS",
		"启用了 TLS 的实验环境无法保存或回退：请不带 TLS 启动").In(lang)
}

// Restore makes a lab that has been prepared with the moment's topology begin there.
func (p *Part) Restore(ctx context.Context, m *Moment) error {
	ctx, p.password = caller.Nested(ctx), m.state.Password
	if !p.fleet.KeepsDir() {
		return p.restoreShares(ctx, m)
	}
	specs := slices.Concat(m.state.Topology.Nodes, m.state.Roster.InitialNodes())
	return p.launch.ReplaceKeptFiles(ctx, specs, func() error { return p.restoreShares(ctx, m) })
}
