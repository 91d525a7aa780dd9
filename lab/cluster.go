package lab

import (
	"context"
	"time"

	"redislab/lab/internal/part/reshape"
	"redislab/lab/internal/runtime/caller"
)

// AddNode starts one more node. Its master, if any, must be in the lab. A node in cluster mode joins the cluster,
// unless it is to be Alone. A new master gets the cluster's functions, but has no slots yet: [Lab.MoveSlots] gives it
// some.
func (l *Lab) AddNode(ctx context.Context, s NodeSpec) (*Node, error) {
	n, err := l.parts.Reshape.AddNode(caller.Enter(ctx), s)
	return l.handle(n), err
}

// RemoveNode stops a node and takes it out of the lab. If it is a master of the cluster, it first gives its slots to
// the other masters, and its replicas follow them. The other nodes forget it. A node that does not answer but still has
// slots is not removed, since the slots would be lost. Nor is a master whose slot is half moved. In a lab with [Dir],
// the other masters save their new keys first, and RemoveNode fails if one of them can't.
//
// [Lab.Reset] brings the node back only if it began with slots, or as the master of a remaining node.
func (l *Lab) RemoveNode(ctx context.Context, id string) error {
	return l.parts.Reshape.RemoveNode(caller.Enter(ctx), id)
}

// CreateCluster makes a cluster of [Topology.Unassembled] nodes, with the slots and replicas of the lab's topology, and
// returns when it is ready. It works like redis-cli --cluster create: each node gets an epoch and its slots, the nodes
// meet, and replicas follow their masters. It refuses nodes that know others or have keys, before it changes anything.
func (l *Lab) CreateCluster(ctx context.Context) error {
	return l.parts.Reshape.CreateCluster(caller.Enter(ctx), l.parts.Fleet.Plan())
}

// Move says which slots a master gets: either Slots, or Count slots of the node From.
type Move struct {
	To       string      // ID of the node that gets them
	Slots    []Slots     // these slots, whichever masters have them
	Count    int         // or this many slots of From, the lowest first
	From     string      // ID of the node that gives Count slots
	Batch    int         // keys that move at once; 0 means 10, as in redis-cli
	Progress func(Moved) // called after every few slots, unless nil
	// Over spreads the move evenly over this time on the lab's clock; 0 means as fast as possible. Meanwhile a few
	// slots are always open, with their keys already at the target, so clients get ASK as they do when slots hold a lot
	// of data.
	Over time.Duration
	// Atomic lets the servers move the slots by themselves, in the background. No slot is ever open, so clients get no
	// ASK, and Batch is ignored. It needs Valkey 9, a real Redis 8.4 or later, or our node with speaks valkey-9.1.
	// Moved.Keys then counts the keys that the slots had when their move began.
	Atomic bool
}

// Moved is the progress of a Move: Slots of Of slots have moved, with Keys keys.
type Moved = reshape.Moved

// MoveSlots moves slots and their keys in all databases to another master, while clients keep working. When ctx ends,
// the slots that are already moving still arrive and the others stay where they are. So no slot is left open, unless
// nodes fail. Then the error says which slots are open, and the command fix-slots closes them.
//
//	moved, err := l.MoveSlots(ctx, lab.Move{To: "node-7", From: "node-1", Count: 1000})
func (l *Lab) MoveSlots(ctx context.Context, m Move) (Moved, error) {
	return l.parts.Reshape.MoveSlots(caller.Enter(ctx), reshape.Move(m))
}

// SlotMove is an open slot: it is moving from one master to another. The target serves the keys that have arrived,
// after ASKING; the source serves the others.
type SlotMove struct {
	From, To *Node

	move *reshape.SlotMove
}

// OpenSlot begins to move a slot to another master and leaves it open, with all keys still at the source.
//
//	m, err := l.OpenSlot(ctx, lab.SlotOf("{user:7}"), "node-2")
//	m.Keys(ctx, 1)  // half-migrated: one key is there, the others are here
//	m.Finish(ctx)   // or m.Undo(ctx)
func (l *Lab) OpenSlot(ctx context.Context, number int, to string) (*SlotMove, error) {
	m, err := l.parts.Reshape.OpenSlot(caller.Enter(ctx), number, to)
	if m == nil {
		return nil, err
	}
	return &SlotMove{From: l.handle(m.From), To: l.handle(m.To), move: m}, err
}

// Keys moves up to count more keys and returns how many it moved.
func (m *SlotMove) Keys(ctx context.Context, count int) (int, error) {
	return m.move.Keys(caller.Enter(ctx), count)
}

// Finish moves the remaining keys and assigns the slot to the target. It returns how many keys it moved. It waits while
// the source's config epoch could overtake the target's, and fails if the target doesn't keep the slot.
func (m *SlotMove) Finish(ctx context.Context) (int, error) { return m.move.Finish(caller.Enter(ctx)) }

// Undo puts the slot back where it was. It finishes the move and then moves the slot back, so that clients miss no key
// in the meantime.
func (m *SlotMove) Undo(ctx context.Context) error { return m.move.Undo(caller.Enter(ctx)) }
