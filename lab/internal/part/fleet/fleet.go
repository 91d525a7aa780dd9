// Package fleet owns a lab's nodes: their addresses, folders, processes and logins, and the views and events that show
// them. It is the lowest part, and reaches the others only through its [Hooks].
//
// Nothing here enters the record of faults. Package faults does that around these methods.
package fleet

import (
	"context"
	"crypto/sha1"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/hostnames"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/nodes/startup"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/journal"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// Fleet is the nodes of one lab. Its exported fields guard themselves, and stay the same after the lab's start.
type Fleet struct {
	Ctx          context.Context // ends when the lab closes
	Life         *lifetime.Scope
	Roster       members.Roster[*Node]
	MembersLock  simtime.Mutex // held during a reset, new-node and remove-node
	Stream       eventlog.Stream
	Journal      *journal.Log
	Addresses    *addresses.Book
	Names        *hostnames.Service[*Node]
	Orchestrator *orchestrate.Orchestrator
	ClientNames  ClientNames
	KeyTime      KeyClock
	KnownMasters KnownMasters
	Crashes      CrashReports
	Hold         startup.Hold   // of the failure timeouts, during a start
	KeptData     *keptdir.Start // what the start has set aside; nil in a temporary folder

	hooks         Hooks
	backend       backend.Backend
	cancel        context.CancelFunc
	dir           string
	isTempDir     bool
	folderLocks   keptdir.Locks
	clientTLS     *tls.Config // how clients connect; nil without TLS
	poller        *poll.Poller
	wasViewed     atomic.Bool // somebody has called View
	reservedAddrs sync.Map    // the results of Listen and UnusedAddr, as keys

	mu     sync.Mutex
	closed bool
}

// Hooks are what the parts above the fleet add to it.
type Hooks struct {
	Launching    func(*Node, *backend.LaunchSpec)                // adds the node's faults before each start
	Disconnected func(*Node)                                     // the node has started or ended, so its clients are stale
	Viewing      func(v *view.View, idsByAddr map[string]string) // adds clients and what stands in front of the nodes
	IsFault      func(journal.Line) bool
}

// Plan returns what the lab was asked to run, with the nodes that were added, and without those that were removed.
func (fl *Fleet) Plan() topology.Plan { return fl.Roster.Plan() }

// Nodes returns the nodes in display order.
func (fl *Fleet) Nodes() []*Node { return fl.Roster.Nodes() }

// Node returns the node with the given ID, or nil if there is none.
func (fl *Fleet) Node(id string) *Node { return fl.Roster.Node(id) }

// MustNode returns a node that the caller knows to exist. Otherwise it panics.
func (fl *Fleet) MustNode(id string) *Node {
	n := fl.Node(id)
	if n == nil {
		panic(fmt.Sprintf("the lab has no node %q", id))
	}
	return n
}

// IDs returns the IDs of the nodes in display order.
func (fl *Fleet) IDs() []string { return lists.Map(fl.Nodes(), (*Node).ID) }

// ClusterNodes returns the nodes in cluster mode.
func (fl *Fleet) ClusterNodes() []*Node {
	return slices.DeleteFunc(fl.Nodes(), func(n *Node) bool { return !n.spec.Cluster })
}

// Sentinels returns the sentinels in display order.
func (fl *Fleet) Sentinels() (sentinels []*Node) {
	for _, n := range fl.Nodes() {
		if n.spec.Sentinel {
			sentinels = append(sentinels, n)
		}
	}
	return sentinels
}

// Backend returns the backend on which the nodes run.
func (fl *Fleet) Backend() backend.Backend { return fl.backend }

// Capabilities returns what that backend can do.
func (fl *Fleet) Capabilities() backend.Capabilities { return fl.backend.Capabilities() }

// Clock returns the clock that the nodes use.
func (fl *Fleet) Clock() clock.Clock { return fl.backend.Clock() }

// ControlClock returns the lab's clock if it can be paused and stepped.
func (fl *Fleet) ControlClock() (clock.Control, bool) {
	c, ok := fl.backend.Clock().(clock.Control)
	return c, ok
}

// UniqueID returns the ID that a node has in the cluster, or among sentinels. It is different in every lab, so that nobody mistakes a
// node of an earlier lab for one of this lab. In simulated time, where there are no other labs to meet, it is always the same, so that
// runs repeat.
func (fl *Fleet) UniqueID(id string) string {
	text := id
	if !fl.backend.Capabilities().SimulatedTime {
		text = fl.dir + " " + id
	}
	sum := sha1.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}
