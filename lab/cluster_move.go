package lab

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
	"redislab/node/slot"
	"redislab/node/version"
)

// Move says which slots a master gets: either Slots, or Count slots of the node From.
type Move struct {
	To       string      // ID of the node that gets them
	Slots    []Slots     // these slots, whichever masters have them
	Count    int         // or this many slots of From, the lowest first
	From     string      // ID of the node that gives Count slots
	Batch    int         // keys that move at once; 0 means 10, as in redis-cli
	Progress func(Moved) // called after every few slots, unless nil
	// Over spreads the move evenly over this time on the lab's clock; 0 means as fast as possible. Meanwhile a few slots are always open,
	// with their keys already at the target, so clients get ASK as they do when slots hold a lot of data.
	Over time.Duration
}

// Moved is the progress of a Move.
type Moved struct {
	Slots, Of int // moved so far, and in all
	Keys      int
}

const (
	batchKeys     = 10               // in one MIGRATE: redis-cli's default
	batchSlots    = 64               // how many are open at once
	migrateLimit  = 60 * time.Second // the timeout of one MIGRATE, as in redis-cli
	allKeysOfSlot = -1
)

// batchEvery is how long a batch of slots stays open in a move that is spread over time.
const batchEvery = 300 * time.Millisecond

// slotsAtOnce returns how many of the move's slots are open at once.
func (m Move) slotsAtOnce(of int) int {
	if m.Over <= 0 {
		return batchSlots
	}
	return int(min(max(time.Duration(of)*batchEvery/m.Over, 1), batchSlots))
}

// MoveSlots moves slots and their keys to another master, while clients keep working. When ctx ends, the slots that are already moving
// still arrive and the others stay where they are. So no slot is left open, unless nodes fail.
//
//	moved, err := l.MoveSlots(ctx, lab.Move{To: "node-7", From: "node-1", Count: 1000})
func (l *Lab) MoveSlots(ctx context.Context, m Move) (Moved, error) {
	to := l.Node(m.To)
	if to == nil {
		return Moved{}, say.Errorf("moving slots: no node %q in this lab, which has %v", "迁移槽：实验环境中没有节点 %q，现有：%v", m.To, l.ids())
	}
	if m.Slots == nil && m.Count < 1 {
		return Moved{}, say.Errorf("moving slots: say which: Slots, or a Count of those that From has",
			"迁移槽：请用 Slots 指明槽，或用 Count 指明从 From 迁走多少个")
	}
	v, err := l.freshCluster(ctx)
	if err != nil {
		return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", err)
	}
	groups, err := l.bySource(v, m)
	if err != nil {
		return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", err)
	}
	var done Moved
	for _, g := range groups {
		done.Of += len(g.slots)
	}
	began := l.Clock().Now()
	for _, g := range groups {
		for part := range slices.Chunk(g.slots, m.slotsAtOnce(done.Of)) {
			if ctx.Err() != nil {
				return done, say.Errorf("moving slots: %d of %d are moved: %w", "迁移槽：已迁移 %d 个，共 %d 个：%w", done.Slots, done.Of, ctx.Err())
			}
			due := began.Add(m.Over / time.Duration(done.Of) * time.Duration(done.Slots+len(part)))
			keys, err := l.moveBatch(ctx, &SlotMove{slots: part, From: g.from, To: to, lab: l, batch: m.Batch}, due)
			done.Keys += keys
			if err != nil {
				return done, say.Errorf("moving slots %s from %s to %s: %w", "把槽 %s 从 %s 迁到 %s：%w", ranges(part), g.from.ID(), to.ID(), err)
			}
			done.Slots += len(part)
			if m.Progress != nil {
				m.Progress(done)
			}
		}
	}
	l.note("", EventMoved, say.Textf("%d slots with %d keys moved to %s", "%d 个槽和其中 %d 个键已迁到 %s", done.Slots, done.Keys, to.ID()),
		map[string]string{"slots": strconv.Itoa(done.Slots), "keys": strconv.Itoa(done.Keys), "to": to.ID()})
	return done, nil
}

// moveBatch moves slots completely, even when ctx ends meanwhile. It leaves them open until they are due or ctx ends.
func (l *Lab) moveBatch(ctx context.Context, m *SlotMove, due time.Time) (early int, err error) {
	work, cancel := l.whileOpen(context.WithoutCancel(ctx))
	defer cancel()
	if err := m.open(work); err != nil {
		return 0, err
	}
	if l.Clock().Now().Before(due) {
		if early, err = m.Keys(work, allKeysOfSlot); err != nil {
			return early, err
		}
		pause, stop := l.whileOpen(ctx)
		_ = l.Clock().Sleep(pause, due.Sub(l.Clock().Now())) // an interrupted pause only closes the slots sooner
		stop()
	}
	rest, err := m.Finish(work)
	return early + rest, err
}

type slotGroup struct {
	from  *Node
	slots []int
}

// bySource returns the slots that must move, grouped by the masters that have them now.
func (l *Lab) bySource(v View, m Move) ([]slotGroup, error) {
	want := numbers(m.Slots)
	var groups []slotGroup
	for _, o := range v.SlotMap() {
		from := l.Node(o.Node)
		for n := o.First; n <= o.Last; n++ {
			_, named := slices.BinarySearch(want, n)
			if m.Slots == nil {
				named = o.Node == m.From && m.Count > 0
			}
			if !named || o.Node == m.To {
				continue
			}
			if from == nil || from.State() != StateUp {
				return nil, say.Errorf("slot %d has no master that lives", "槽 %d 没有存活的主节点", n)
			}
			i := slices.IndexFunc(groups, func(g slotGroup) bool { return g.from == from })
			if i < 0 {
				i, groups = len(groups), append(groups, slotGroup{from: from})
			}
			groups[i].slots = append(groups[i].slots, n)
			m.Count--
		}
	}
	if m.Slots == nil && m.Count > 0 {
		return nil, say.Errorf("%q has %d slots less than that", "%q 没有那么多槽，还差 %d 个", m.From, m.Count)
	}
	return groups, nil
}

// SlotMove is an open slot: it is moving from one master to another. The target serves the keys that have arrived, after ASKING; the
// source serves the others.
type SlotMove struct {
	From, To *Node

	lab   *Lab
	slots []int
	batch int
}

// OpenSlot begins to move a slot to another master and leaves it open, with all keys still at the source.
//
//	m, err := l.OpenSlot(ctx, lab.SlotOf("{user:7}"), "node-2")
//	m.Keys(ctx, 1)  // half-migrated: one key is there, the others are here
//	m.Finish(ctx)   // or m.Undo(ctx)
func (l *Lab) OpenSlot(ctx context.Context, number int, to string) (*SlotMove, error) {
	from, err := l.FindOwner(ctx, number)
	if err != nil {
		return nil, err
	}
	target := l.Node(to)
	if target == nil || target == from {
		return nil, say.Errorf("slot %d cannot move from %s to %q", "槽 %d 不能从 %s 迁到 %q", number, from.ID(), to)
	}
	m := &SlotMove{slots: []int{number}, From: from, To: target, lab: l}
	return m, m.open(ctx)
}

// FindMove returns the move of an open slot, whoever began it. Both masters must know about the move: a source that does not would answer
// that keys which have already left don't exist.
func (l *Lab) FindMove(ctx context.Context, number int) (*SlotMove, error) {
	v, err := l.freshCluster(ctx)
	if err != nil {
		return nil, err
	}
	var open OpenSlot
	knows := map[string]bool{}
	for _, n := range living(v) {
		for _, o := range n.Cluster.Open {
			if o.Slot == number {
				open, knows[n.ID] = o, true
			}
		}
	}
	from, to := l.Node(open.From), l.Node(open.To)
	switch {
	case len(knows) == 0:
		return nil, say.Errorf("slot %d is not open", "槽 %d 不在迁移中", number)
	case from == nil || to == nil:
		return nil, say.Errorf("slot %d moves between nodes that are not both the lab's", "槽 %d 正在迁移，但两端不都是实验环境的节点", number)
	case !knows[open.From]:
		return nil, say.Errorf("slot %d is importing at %s, but not migrating at %s yet",
			"槽 %d 在 %s 上已开始导入，但在 %s 上还没有开始迁出", number, open.To, open.From)
	case !knows[open.To]:
		return nil, say.Errorf("slot %d is migrating at %s, but not importing at %s yet",
			"槽 %d 在 %s 上已开始迁出，但在 %s 上还没有开始导入", number, open.From, open.To)
	}
	return &SlotMove{slots: []int{number}, From: from, To: to, lab: l}, nil
}

// setSlots sends CLUSTER SETSLOT to a node for each slot of the move.
func (m *SlotMove) setSlots(ctx context.Context, at *Node, state ...any) error {
	var commands [][]any
	for _, s := range m.slots {
		commands = append(commands, append([]any{"CLUSTER", "SETSLOT", s}, state...))
	}
	atOnce := max(len(commands), 1)
	if at.Version().Behaves(version.Valkey80) { // each command waits for the replicas, and a pipeline has one time limit for all
		atOnce = 8
	}
	for some := range slices.Chunk(commands, atOnce) {
		if err := at.doAll(ctx, some...); err != nil {
			return err
		}
	}
	return nil
}

func (m *SlotMove) open(ctx context.Context) error {
	if err := m.setSlots(ctx, m.To, "IMPORTING", m.From.ClusterID()); err != nil {
		return err
	}
	return m.setSlots(ctx, m.From, "MIGRATING", m.To.ClusterID())
}

// Keys moves up to count more keys and returns how many it moved.
func (m *SlotMove) Keys(ctx context.Context, count int) (int, error) {
	return m.migrate(ctx, m.From, m.To, count)
}

func (m *SlotMove) migrate(ctx context.Context, from, to *Node, count int) (int, error) {
	counted := make([]*redis.IntCmd, len(m.slots))
	_, err := from.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for i, s := range m.slots {
			counted[i] = p.ClusterCountKeysInSlot(ctx, s)
		}
		return nil
	})
	if err != nil {
		return 0, say.Errorf("node %s: %w", "%s：%w", from.ID(), err)
	}
	moved := 0
	for i, s := range m.slots {
		for counted[i].Val() > 0 && (count == allKeysOfSlot || moved < count) {
			size := m.batch
			if size == 0 {
				size = batchKeys
			}
			if count != allKeysOfSlot {
				size = min(size, count-moved)
			}
			n, err := migrateKeys(ctx, from, to, s, size)
			if moved += n; err != nil {
				return moved, err
			}
			if n == 0 {
				break
			}
		}
	}
	return moved, nil
}

// migrateKeys moves up to size keys of a slot and returns how many it moved.
func migrateKeys(ctx context.Context, from, to *Node, number, size int) (int, error) {
	keys, err := from.Client().ClusterGetKeysInSlot(ctx, number, size).Result()
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	command := []any{"MIGRATE", to.Host(), to.Port(), "", 0, migrateLimit.Milliseconds(), "REPLACE"}
	if p := to.password(); p != "" {
		command = append(command, "AUTH", p)
	}
	command = append(command, "KEYS")
	for _, k := range keys {
		command = append(command, k)
	}
	if err := from.Do(ctx, command...).Err(); err != nil {
		return 0, say.Errorf("MIGRATE from %s to %s: %w", "从 %s 到 %s 执行 MIGRATE：%w", from.ID(), to.ID(), err)
	}
	return len(keys), nil
}

// Finish moves the remaining keys and assigns the slot to the target. It returns how many keys it moved.
func (m *SlotMove) Finish(ctx context.Context) (int, error) {
	moved, err := m.migrate(ctx, m.From, m.To, allKeysOfSlot)
	if err != nil {
		return moved, err
	}
	// Tell the target first. Otherwise the source would send clients to a master that doesn't know yet that it owns the slot.
	if err := m.take(ctx); err != nil {
		return moved, err
	}
	for _, n := range append([]*Node{m.From}, m.otherMasters(ctx)...) {
		err := m.setSlots(ctx, n, "NODE", m.To.ClusterID())
		if ErrorKind(err) == "LOADING" || err != nil && strings.Contains(err.Error(), "SETSLOT only with masters") {
			continue // it already knows, and having lost its last slot it now replicates the target
		}
		if err != nil {
			return moved, err
		}
	}
	return moved, nil
}

// take makes the target the master of all the slots at the same moment. A master tells every node when it takes over a slot that it was
// importing. To announce all slots at once, take ends the import of every slot but the last before the target takes it over.
//
// Valkey takes the slots one by one. Its SETSLOT waits for the replicas, and in a transaction that makes Valkey 8.0.1 crash.
func (m *SlotMove) take(ctx context.Context) error {
	if m.To.Version().Behaves(version.Valkey80) {
		return m.setSlots(ctx, m.To, "NODE", m.To.ClusterID())
	}
	_, err := m.To.Client().TxPipelined(ctx, func(p redis.Pipeliner) error {
		for i, s := range m.slots {
			if i < len(m.slots)-1 {
				p.Do(ctx, "CLUSTER", "SETSLOT", s, "STABLE")
			}
			p.Do(ctx, "CLUSTER", "SETSLOT", s, "NODE", m.To.ClusterID())
		}
		return nil
	})
	if err != nil {
		return say.Errorf("node %s: %w", "%s：%w", m.To.ID(), err)
	}
	return nil
}

// Undo puts the slot back where it was. It finishes the move and then moves the slot back, so that clients miss no key meanwhile.
func (m *SlotMove) Undo(ctx context.Context) error {
	if _, err := m.Finish(ctx); err != nil {
		return err
	}
	back := &SlotMove{From: m.To, To: m.From, lab: m.lab, slots: m.slots, batch: m.batch}
	if err := back.awaitEpoch(ctx); err != nil {
		return err
	}
	if err := back.open(ctx); err != nil {
		return err
	}
	_, err := back.Finish(ctx)
	return err
}

// awaitEpoch waits until the target knows the epoch with which the source claims its slots. Before that, the target would claim them with
// an older epoch, and lose.
func (m *SlotMove) awaitEpoch(ctx context.Context) error {
	claimed, err := m.From.epoch(ctx, "cluster_my_epoch")
	if err != nil {
		return err
	}
	return m.lab.wait(ctx, say.Text{En: "moving a slot back", Zh: "把槽迁回"}, func() []say.Text {
		if known, err := m.To.epoch(ctx, "cluster_current_epoch"); err != nil || known < claimed {
			return []say.Text{say.Textf("%s has not heard of the last move (%d of epoch %d, %v)",
				"%s 还不知道上一次迁移（纪元 %d，应为 %d，%v）", m.To.ID(), known, claimed, err)}
		}
		return nil
	})
}

// epoch returns one of the epochs in the node's CLUSTER INFO.
func (n *Node) epoch(ctx context.Context, which string) (int64, error) {
	text, err := n.Client().ClusterInfo(ctx).Result()
	if err != nil {
		return 0, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	says := map[string]string{}
	parseInfo(text, says)
	return number(says, which, 0), nil
}

// otherMasters returns the living masters that know the target, except the source and the target themselves. They would learn the new
// owner of a slot anyway, but a little later.
func (m *SlotMove) otherMasters(ctx context.Context) []*Node {
	var found []*Node
	for _, n := range living(m.lab.View(ctx)) {
		o := m.lab.Node(n.ID)
		if n.Role == Master && o != nil && o != m.From && o != m.To && n.Cluster.Member(m.To.ID()) != nil {
			found = append(found, o)
		}
	}
	return found
}

func numbers(rs []Slots) []int {
	var set slot.Set
	for _, r := range rs {
		set.Add(max(r.First, 0), min(r.Last, SlotCount-1))
	}
	var out []int
	for _, r := range set.Ranges() {
		for n := r.First; n <= r.Last; n++ {
			out = append(out, n)
		}
	}
	return out
}

func ranges(slots []int) []Slots {
	var set slot.Set
	for _, n := range slots {
		set.Add(n, n)
	}
	return set.Ranges()
}
