package lab

import (
	"context"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/answers"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Moment is the state of a lab at some time: the nodes with their data, the faults, the programs and what they had measured. With [From],
// another lab begins there. Only what was under way begins again, such as the time for which a sentinel has had no answer.
//
// The nodes of the new lab start again, so their connections and statistics are gone. A moment doesn't keep the clock's
// speed, or the commands of [Lab.Handle]. There are three ways to get one:
//
//   - [Lab.Remember] and [Lab.Moment] keep the nodes, the faults and the history in memory. TTLs stand still meanwhile.
//   - [Lab.Checkpoint] and [ReadCheckpoint] keep the nodes and the faults as JSON. TTLs run meanwhile.
//   - [Lab.Export] and [Import] keep only the nodes' states and files, after a SAVE.
type Moment struct {
	purpose momentPurpose
	state   savedState
	history savedHistory // only for a rewind
}

// momentPurpose says what a moment is saved for. Each purpose keeps more than the one before it.
type momentPurpose int

const (
	forExport     momentPurpose = iota // only the nodes' files, after a SAVE
	forCheckpoint                      // also their memory, and all faults
	forRewind                          // also the lab's history
)

// savedState is what the parts of a lab have saved. Its JSON is the format of checkpoints: see checkpointVersion.
type savedState struct {
	Dir      string    `json:"dir"` // of the saved lab; the configuration files name it
	At       time.Time `json:"at"`  // on that lab's clock
	Topology Topology  `json:"topology"`
	Password string    `json:"password,omitempty"`

	Nodes            savedNodes               `json:"nodes"`
	Roster           *savedRoster             `json:"roster,omitempty"`
	Configs          map[string]string        `json:"configs,omitempty"` // see Node.SavedConfig
	Addresses        addresses.Snapshot       `json:"addresses"`
	DNS              map[string]view.DNSFault `json:"dns,omitempty"`
	Links            []view.Fault             `json:"links,omitempty"`
	KeyTime          savedKeyTime             `json:"key_time,omitzero"`
	Damage           map[string]damageState   `json:"damage,omitempty"`
	Answers          []answers.Rule           `json:"answers,omitempty"`
	CommandsWithKeys *map[string]bool         `json:"commands_with_keys,omitempty"`
	Rollout          orchestrate.Rollout      `json:"rollout,omitzero"`
	Endpoint         []Directive              `json:"endpoint,omitempty"`
	KnownMasters     []view.Incumbent         `json:"known_masters,omitempty"`
	LastStamp        ledger.Stamp             `json:"last_stamp,omitempty"` // the data has the stamps up to this one
}

// savedHistory is what had happened in a lab up to a moment.
type savedHistory struct {
	events         []Event
	typedLines     []TypedLine
	elapsed        time.Duration // since the lab's start
	earlierMoments []*Moment
	ledger         *ledgerSnapshot
	loads          []load.State
}

const (
	maxMoments      = 8        // how many moments a lab remembers
	maxMomentBytes  = 16 << 20 // the most that their files may take, in bytes
	maxMomentEvents = 1_000    // how many events each of them keeps
)

// Topology returns the nodes that the lab had at the moment.
func (m *Moment) Topology() Topology { return m.state.Topology.clone() }

// WithMaster returns a copy in whose topology all other nodes follow the given one, as after a failover by hand. Loads
// then write to that node. It changes nothing in the nodes, and is only for labs without sentinels or a cluster.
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

// Remember keeps the present state for [Lab.Moment]. It works only if the nodes run in this process and have little data.
func (l *Lab) Remember() error {
	m, err := l.saveMoment(l.ctx, forRewind)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	last := len(l.savedMoments) - 1
	if last >= 0 && len(l.savedMoments[last].history.typedLines) == len(m.history.typedLines) {
		l.savedMoments = l.savedMoments[:last:last] // nothing was done since
	}
	l.savedMoments = append(l.savedMoments, m)
	limit := max(1, min(maxMoments, maxMomentBytes/max(1, m.state.Nodes.size())))
	l.savedMoments = slices.Delete(l.savedMoments, 0, max(0, len(l.savedMoments)-limit))
	return nil
}

// Moment returns the state that the lab remembers from just before the given time since its start, or nil if there is none. lines is how
// many lines had been typed by then.
func (l *Lab) Moment(at time.Duration, lines int) *Moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, m := range slices.Backward(l.savedMoments) {
		if m.history.elapsed <= at && len(m.history.typedLines) == lines {
			found := *m
			found.history.earlierMoments = slices.Clone(l.savedMoments[:i])
			return &found
		}
	}
	return nil
}

// saveMoment saves the parts that the purpose needs. It starts over if a node is added, removed or moved meanwhile,
// because the parts would disagree about that node.
func (l *Lab) saveMoment(ctx context.Context, purpose momentPurpose) (*Moment, error) {
	if l.clientTLS != nil {
		return nil, tlsMomentError{}
	}
	const maxAttempts = 5
	for range maxAttempts {
		nodes := l.Nodes()
		addrs := lists.Map(nodes, (*Node).Addr)
		m := &Moment{purpose: purpose, state: savedState{Dir: l.dir, At: l.Clock().Now(), Password: l.password}}
		if err := l.saveParts(ctx, m); err != nil {
			return nil, err
		}
		if slices.Equal(nodes, l.Nodes()) && slices.Equal(addrs, lists.Map(nodes, (*Node).Addr)) {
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
		if !s.Nodes[spec.ID].isValid() || !s.Addresses.Nodes[spec.ID].IsValid() {
			return say.Errorf("node %s has a bad state, address or file name", "%s 的状态、地址或文件名无效", spec.ID)
		}
	}
	for _, f := range s.Links {
		if err := f.Validate(); err != nil {
			return err
		}
	}
	return NodeSpec{Directives: s.Endpoint}.ValidateDeployment()
}
