package lab

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/nodes/recorder"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/binding"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
	"redislab/lab/internal/part/moments"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/internal/runtime/caller"
	"redislab/node/redis/version"
)

// Lab is a running topology.
type Lab struct {
	parts    Parts
	handles  sync.Map           // a *Node for each *fleet.Node
	recorder *recorder.Recorder // nil without RecordMessages

	// What the options have asked for:
	settings launch.Settings
	password string
	from     *Moment // nil for the beginning
}

// Parts are what a lab consists of, from the bottom up. Each uses only earlier ones.
type Parts struct {
	Fleet    *fleet.Fleet
	Launch   *launch.Part
	Audit    *audit.Part
	Faults   *faults.Part
	Clients  *clients.Part
	Reshape  *reshape.Part
	Moments  *moments.Part
	Commands *commands.Part
	Binding  *binding.Part
}

// Parts is for Redis Lab's own program, lessons and backends. It promises nothing.
func (l *Lab) Parts() Parts { return l.parts }

// Topology returns what the lab was asked to run, with the nodes that were added, and without those that were removed.
func (l *Lab) Topology() Topology { return Topology(l.parts.Fleet.Plan()) }

// Nodes returns the nodes in display order.
func (l *Lab) Nodes() []*Node { return lists.Map(l.parts.Fleet.Nodes(), l.handle) }

// Node returns the node with the given ID, or nil if there is none.
func (l *Lab) Node(id string) *Node { return l.handle(l.parts.Fleet.Node(id)) }

// MustNode returns a node that the caller knows to exist. If there is no such node, the lab's test fails at
// once. Without a test, MustNode panics.
func (l *Lab) MustNode(id string) *Node {
	n := l.Node(id)
	if n != nil {
		return n
	}
	if test := l.parts.Audit.Test(); test != nil {
		test.Helper()
	}
	l.parts.Audit.NoteMistake()
	l.parts.Audit.FailTest(fmt.Sprintf("the lab has no node %q: it has %s", id, strings.Join(l.parts.Fleet.IDs(), ", ")))
	return nil
}

// handle returns the same Node for the same node, and nil for nil.
func (l *Lab) handle(n *fleet.Node) *Node {
	if n == nil {
		return nil
	}
	h, ok := l.handles.Load(n)
	if !ok {
		h, _ = l.handles.LoadOrStore(n, &Node{lab: l, node: n})
	}
	return h.(*Node)
}

// Sentinels returns the sentinels in display order.
func (l *Lab) Sentinels() (sentinels []*Node) {
	return lists.Filter(l.Nodes(), func(n *Node) bool { return n.Spec().Sentinel })
}

// Backend returns the backend on which the nodes run.
func (l *Lab) Backend() Backend { return l.parts.Fleet.Backend() }

// Clock returns the clock that the nodes use.
func (l *Lab) Clock() clock.Clock { return l.parts.Fleet.Clock() }

// ControlClock returns the lab's clock if it can be paused and stepped. Otherwise it returns false.
func (l *Lab) ControlClock() (ControlClock, bool) { return l.parts.Fleet.ControlClock() }

// Version returns the version of the first node. Where versions are mixed, use [Node.Version].
func (l *Lab) Version() version.Version {
	if nodes := l.Nodes(); len(nodes) > 0 {
		return nodes[0].Version()
	}
	return l.parts.Fleet.Capabilities().Version
}

// Dir returns the folder that contains the nodes' folders.
func (l *Lab) Dir() string { return l.parts.Fleet.Dir() }

// Overload returns how far the machine has fallen behind since the lab's start was complete. Before that, it covers the
// start. lab/docs/TESTS.md#on-a-busy-machine says what the lab measures, and when a result gets a note.
func (l *Lab) Overload() Overload { return l.parts.Fleet.Overload() }

// call returns the context of a method that has none of its own, but may cause a fault. It carries the method's caller.
func call() context.Context { return caller.Enter(context.Background()) }

// Node is a handle on one node of a lab. It stays valid when the node ends and is started again.
type Node struct {
	lab  *Lab
	node *fleet.Node
}

// Part is for Redis Lab's own program, lessons and backends. It promises nothing.
func (n *Node) Part() *fleet.Node { return n.node }
