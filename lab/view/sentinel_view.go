package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/node/redis/why"
)

// SentinelView is what a sentinel knows about masters, replicas and other sentinels. It may be wrong.
type SentinelView struct {
	MyID    string      `json:"my_id"`
	Epoch   uint64      `json:"epoch"` // the current epoch; 0 when not known
	Tilt    bool        `json:"tilt"`
	Masters []WatchView `json:"masters"`
}

// Master returns the watched master with the given name, or nil if there is none.
func (v *SentinelView) Master(name string) *WatchView {
	for i := 0; v != nil && i < len(v.Masters); i++ {
		if v.Masters[i].Name == name {
			return &v.Masters[i]
		}
	}
	return nil
}

// WatchView is one watched master as a sentinel sees it.
type WatchView struct {
	Name        string         `json:"name"`
	Addr        string         `json:"addr"`              // the address that it gives to clients
	NodeID      string         `json:"node_id,omitempty"` // the ID of the node there; "" when it is not one of the lab's nodes
	Flags       []string       `json:"flags"`             // as in SENTINEL MASTER: "master", "s_down", "o_down", "failover_in_progress" …
	SDown       bool           `json:"s_down"`
	ODown       bool           `json:"o_down"`
	DownAfter   time.Duration  `json:"down_after"`
	Timeout     time.Duration  `json:"failover_timeout"`
	ConfigEpoch uint64         `json:"config_epoch"`
	Quorum      int            `json:"quorum"`
	Voters      int            `json:"voters"`                    // sentinels it knows, itself included
	Majority    int            `json:"majority"`                  // of the voters
	Usable      int            `json:"usable"`                    // voters that are not down
	Agree       int            `json:"agree"`                     // voters that consider the master down
	Failover    string         `json:"failover,omitempty"`        // its state here: "wait_start", "select_slave" …; "" when none is going on
	Promoted    string         `json:"promoted,omitempty"`        // ID or address of the replica that was chosen
	VotedFor    string         `json:"voted_for,omitempty"`       // ID of the sentinel it voted for last, or its run ID; "" when not known
	VotedEpoch  uint64         `json:"voted_epoch,omitempty"`     // the epoch of that vote
	Votes       map[string]int `json:"votes,omitempty"`           // the votes in its own election, by candidate
	Cooldown    time.Time      `json:"cooldown_until,omitzero"`   // no new failover begins before this time
	Replicas    []SeenNode     `json:"replicas"`                  // in the order in which it would promote them, as far as known
	Sentinels   []SeenNode     `json:"sentinels"`                 // the others
	Why         []Reason       `json:"why_no_failover,omitempty"` // what prevents a failover now, the blocking rule first

	masterSilentFor time.Duration // how long the master has been silent, according to the sentinel's replies
	masterDownFor   time.Duration // how long it has been s_down
}

// SeenNode is a replica or another sentinel as a sentinel sees it.
type SeenNode struct {
	NodeID     string     `json:"node_id,omitempty"`
	Name       string     `json:"name"` // as the sentinel calls it: an address, or a run ID
	Addr       string     `json:"addr"`
	Flags      []string   `json:"flags"`
	SDown      bool       `json:"s_down"`
	SaysDown   bool       `json:"says_down,omitempty"`   // of another sentinel: it considers the master down
	VotedFor   string     `json:"voted_for,omitempty"`   // of another sentinel, as VotedFor of WatchView
	VotedEpoch uint64     `json:"voted_epoch,omitempty"` // the epoch of that vote
	Priority   int        `json:"priority,omitempty"`    // of a replica
	Offset     int64      `json:"offset,omitempty"`      // of a replica
	WhyNot     why.Phrase `json:"why_not,omitzero"`      // why a replica cannot be promoted; without a code if it can be
}

// Reason is a rule that prevents a failover, with its details. String describes it in words.
type Reason = why.Reason

// The rules. Package redislab/node/redis/why says when each one holds.
const (
	RuleTilt       = why.RuleTilt
	RuleInProgress = why.RuleInProgress
	RuleElection   = why.RuleElection
	RuleNotDown    = why.RuleNotDown
	RuleNoQuorum   = why.RuleNoQuorum
	RuleNotAgreed  = why.RuleNotAgreed
	RuleCooldown   = why.RuleCooldown
	RuleNoMajority = why.RuleNoMajority
	RuleNoReplica  = why.RuleNoReplica
)

// failoverStateWaitStart is the state of a failover that has no leader yet.
const failoverStateWaitStart = "wait_start"

// Leads reports whether the sentinel leads a failover.
func (w WatchView) Leads() bool { return w.Failover != "" && w.Failover != failoverStateWaitStart }

// hasPromoted reports whether the sentinel leads a failover in which the new master has already been promoted.
func (w WatchView) hasPromoted() bool {
	return w.Failover == "reconf_slaves" || w.Failover == "update_config"
}

// Candidate reports whether the sentinel wants to lead and waits for votes.
func (w WatchView) Candidate() bool { return w.Failover == failoverStateWaitStart }

// DownIn returns how long it takes until the sentinel considers the master down, if the master still doesn't answer. It returns false
// when the master is answering.
func (w WatchView) DownIn(now time.Time) (left time.Duration, ok bool) {
	i := slices.IndexFunc(w.Why, isCountdown)
	if i < 0 {
		return 0, false
	}
	return max(0, w.Why[i].Until.Sub(now)), true
}

// Gives returns the node that the sentinel gives clients as the master: its ID, or its address when it is not one of the lab's nodes.
func (w WatchView) Gives() string { return cmp.Or(w.NodeID, w.Addr) }

// Watched is a master as all sentinels together see it.
type Watched struct {
	Name           string
	Quorum, Voters int
	Names          []ClaimedMaster // the nodes that sentinels give clients as this master, the most frequent first
}

// ClaimedMaster is a node and the number of sentinels that give it to clients as the master.
type ClaimedMaster struct {
	Node  string
	Count int
}

// Watched returns the masters that sentinels watch, sorted by name, since each sentinel has an order of its own. Names leaves out what
// ended sentinels said.
func (v View) Watched() []Watched {
	var list []Watched
	for _, n := range v.Nodes {
		if n.Sentinel == nil {
			continue
		}
		for _, w := range n.Sentinel.Masters {
			i := slices.IndexFunc(list, func(k Watched) bool { return k.Name == w.Name })
			if i < 0 {
				i = len(list)
				list = append(list, Watched{Name: w.Name})
			}
			k := &list[i]
			k.Quorum, k.Voters = max(k.Quorum, w.Quorum), max(k.Voters, w.Voters)
			if node := w.Gives(); !n.Ended() && node != "" {
				k.addClaimedMaster(node)
			}
		}
	}
	slices.SortFunc(list, func(a, b Watched) int { return strings.Compare(a.Name, b.Name) })
	for i := range list {
		slices.SortStableFunc(list[i].Names, func(a, b ClaimedMaster) int { return b.Count - a.Count })
	}
	return list
}

func (k *Watched) addClaimedMaster(node string) {
	if i := slices.IndexFunc(k.Names, func(c ClaimedMaster) bool { return c.Node == node }); i >= 0 {
		k.Names[i].Count++
		return
	}
	k.Names = append(k.Names, ClaimedMaster{node, 1})
}

// Agreed returns the node that more sentinels name than any other; "" when there is none.
func (k Watched) Agreed() string {
	if len(k.Names) == 0 || len(k.Names) > 1 && k.Names[0].Count == k.Names[1].Count {
		return ""
	}
	return k.Names[0].Node
}

// Missed reports whether a watched master is missing: the node that sentinels agree on doesn't run or answer, or a sentinel considers the
// master down.
func (v View) Missed(k Watched) bool {
	for _, n := range v.Nodes {
		if n.ID == k.Agreed() && (!n.Answers()) && n.State != StatePlanned {
			return true
		}
		if w := n.Sentinel.Master(k.Name); w != nil && !n.Ended() && (w.SDown || w.ODown) {
			return true
		}
	}
	return false
}

// Replacing reports whether a running sentinel leads a failover of the master with the given name.
func (v View) Replacing(name string) bool {
	return slices.ContainsFunc(v.Nodes, func(n NodeView) bool {
		w := n.Sentinel.Master(name)
		return w != nil && n.Answers() && w.Leads()
	})
}
