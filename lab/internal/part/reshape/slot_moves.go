package reshape

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/callopt"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// Move is lab.Move, which explains the fields.
type Move struct {
	To       string
	Slots    []view.Slots
	Count    int
	From     string
	Batch    int
	Progress func(Moved)
	Over     time.Duration
	Atomic   bool
}

// Moved is the progress of a Move.
type Moved struct {
	Slots, Of int // moved so far, and in all
	Keys      int
}

// batchInterval is how long a batch of slots stays open in a move that is spread over time.
const batchInterval = 300 * time.Millisecond

// slotsAtOnce returns how many of the move's slots are open at once.
func (m Move) slotsAtOnce(of int) int {
	limit := clusteradmin.MaxOpenSlots
	if m.Atomic {
		limit = view.SlotCount
	}
	if m.Over <= 0 {
		return limit
	}
	return int(min(max(time.Duration(of)*batchInterval/m.Over, 1), time.Duration(limit)))
}

// MoveSlots moves slots and their keys in all databases to another master, while clients keep working.
func (p *Part) MoveSlots(ctx context.Context, m Move) (Moved, error) {
	moved, err := p.moveInBatches(caller.Nested(ctx), m)
	return moved, p.audit.Record(ctx, audit.Change("reshard to "+m.To), audit.FailsIfUnknown, err)
}

func (p *Part) moveInBatches(ctx context.Context, m Move) (Moved, error) {
	to := p.fleet.Node(m.To)
	if to == nil {
		return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", p.fleet.NoSuchNode(m.To))
	}
	if m.Slots == nil && m.Count < 1 {
		return Moved{}, say.Errorf("moving slots: say which: Slots, or a Count of those that From has",
			"迁移槽：请用 Slots 指明槽，或用 Count 指明从 From 迁走多少个")
	}
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", err)
	}
	if m.Atomic && slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool { return n.ID == m.To && n.Role == view.Replica }) {
		return Moved{}, fleet.StateErrorf("moving slots: %s is a replica: name a master", "迁移槽：%s 是从节点，请指定主节点", m.To)
	}
	groups, err := p.groupBySource(v, m)
	if err != nil {
		return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", err)
	}
	var done Moved
	for _, g := range groups {
		if err := p.checkNotHalfMoved(ctx, v, g.slots, m.To); err != nil {
			return Moved{}, say.Errorf("moving slots: %w", "迁移槽：%w", err)
		}
		done.Of += len(g.slots)
	}
	if len(v.SlotsOf(m.To)) == 0 && v.Node(m.To).Role == view.Master { // its first slots are no failover
		p.fleet.KnownMasters.Set(append(slices.Clip(p.fleet.Incumbents()), view.Incumbent{ID: m.To}))
	}
	began, move := p.fleet.Clock().Now(), (*SlotMove).moveBatch
	if m.Atomic {
		move = (*SlotMove).moveAtomically
	}
	for _, g := range groups {
		for part := range slices.Chunk(g.slots, m.slotsAtOnce(done.Of)) {
			batch := &SlotMove{slots: part, From: g.from, To: to, part: p, keysPerMigrate: m.Batch}
			if ctx.Err() != nil {
				batch.publishStop(done, nil)
				return done, say.Errorf("moving slots: %d of %d are moved: %w", "迁移槽：已迁移 %d 个，共 %d 个：%w", done.Slots, done.Of, ctx.Err())
			}
			due := began.Add(m.Over / time.Duration(done.Of) * time.Duration(done.Slots+len(part)))
			keys, err := move(batch, ctx, due)
			done.Keys += keys
			if err != nil {
				return batch.stop(ctx, done, err)
			}
			done.Slots += len(part)
			if m.Progress != nil {
				m.Progress(done)
			}
		}
	}
	p.publishMoved(to, done)
	return done, nil
}

func (p *Part) publishMoved(to *fleet.Node, done Moved) {
	p.fleet.Publish("", view.EventMoved, say.Textf("%d slots with %d keys moved to %s", "%d 个槽和其中 %d 个键已迁到 %s", done.Slots, done.Keys, to.ID()),
		map[string]string{"slots": strconv.Itoa(done.Slots), "keys": strconv.Itoa(done.Keys), "to": to.ID()})
}

// stop ends a Move whose batch m has failed. It asks the nodes how far the batch got, since a node can fail after the target took the slots.
func (m *SlotMove) stop(ctx context.Context, done Moved, cause error) (Moved, error) {
	v := m.part.fleet.ViewToJudge(context.WithoutCancel(ctx))
	arrived, moving := v.SlotsOf(m.To.ID()), v.Moving()
	bothGone := !v.Node(m.From.ID()).Answers() && !v.Node(m.To.ID()).Answers() // then nobody can say
	var open []int
	for _, s := range m.slots {
		if view.HasSlot(arrived, s) {
			done.Slots++
		}
		if bothGone || slices.ContainsFunc(moving, func(o view.Moving) bool { return o.First <= s && s <= o.Last }) {
			open = append(open, s)
		}
	}
	text := m.publishStop(done, open)
	if len(open) > 0 {
		command := "fix-slots"
		if t, _ := callopt.TerminalOf(ctx); t.Ask != nil { // the console
			command = "@lab " + command
		}
		text = say.Textf("%s. To close them, run `%s`", "%s。运行 `%s` 可以完成这些槽的迁移", text, command)
	}
	if done.Slots > 0 || len(open) > 0 {
		cause = InterruptedMove{cause}
	}
	return done, say.Errorf("%s. Cause: %w", "%s。原因：%w", text, cause)
}

// publishStop publishes that a Move has ended early, and returns the event's text.
func (m *SlotMove) publishStop(done Moved, open []int) say.Text {
	text := say.Textf("the move from %s to %s stopped after %d of %d slots", "从 %s 到 %s 的迁移已中断：已迁移 %d 个槽，共 %d 个",
		m.From.ID(), m.To.ID(), done.Slots, done.Of)
	fields := map[string]string{"slots": strconv.Itoa(done.Slots), "of": strconv.Itoa(done.Of), "from": m.From.ID(), "to": m.To.ID()}
	if len(open) > 0 {
		text = say.Textf("%s, with open slots: %s", "%s，未迁完的槽：%s", text, view.FormatSlots(admin.SlotRanges(open)))
		fields["first"], fields["last"] = strconv.Itoa(open[0]), strconv.Itoa(open[len(open)-1])
	}
	m.part.fleet.Publish("", view.EventMoveStopped, text, fields)
	return text
}

// checkEnds fails if the source or the target has ended, or is cut off from the cluster. Waiting for such a node would take minutes.
func (m *SlotMove) checkEnds(ctx context.Context) error {
	var cutOff []string
	if len(m.part.fleet.Faults()) > 0 {
		cutOff = clusteradmin.CutOff(m.part.fleet.View(ctx))
	}
	for _, n := range []*fleet.Node{m.From, m.To} {
		if !n.IsRunning() {
			return fleet.StateErrorf("%s is %s", "%s %s", n.ID(), n.State())
		}
		if slices.Contains(cutOff, n.ID()) {
			return fleet.StateErrorf("%s is cut off from the other masters", "%s 与其他主节点失去了联系", n.ID())
		}
	}
	return nil
}

// checkNotHalfMoved fails if one of the slots is about to go to the node to, but has keys at another master that was importing it. Those keys
// would stay behind.
func (p *Part) checkNotHalfMoved(ctx context.Context, v view.View, slots []int, to string) error {
	for _, open := range v.Moving() {
		shared := slices.DeleteFunc(slices.Clone(slots), func(s int) bool { return s < open.First || s > open.Last })
		if len(shared) == 0 || open.To == to {
			continue
		}
		if err := p.checkNoImportedKeys(ctx, v, open.To, shared); err != nil {
			return err
		}
	}
	return nil
}

// checkNoImportedKeys fails if a running master has keys in those of the open slots that it doesn't own yet.
func (p *Part) checkNoImportedKeys(ctx context.Context, v view.View, id string, open []int) error {
	own := admin.SlotNumbers(v.SlotsOf(id))
	open = slices.DeleteFunc(open, func(s int) bool { return slices.Contains(own, s) })
	n := p.fleet.Node(id)
	if len(open) == 0 || n == nil || !v.Node(id).Answers() || v.Node(id).Role != view.Master {
		return nil
	}
	keys, err := p.adminNode(n).CountKeys(ctx, open...)
	if err != nil || keys == 0 {
		return err
	}
	return say.Errorf("slots %v are half moved, and %s has %d of their keys: finish or undo that move first, with close-slot",
		"槽 %v 迁移到一半，%s 上已有其中 %d 个键：请先用 close-slot 完成或撤销那次迁移", admin.SlotRanges(open), id, keys)
}

// moveBatch moves slots completely, even when ctx ends in the meantime. It leaves them open until they are due or ctx ends.
func (m *SlotMove) moveBatch(ctx context.Context, due time.Time) (early int, err error) {
	work, cancel := m.part.fleet.Life.UntilClosed(context.WithoutCancel(ctx))
	defer cancel()
	if err := m.migration().Open(work); err != nil {
		return 0, err
	}
	if m.part.fleet.Clock().Now().Before(due) {
		if early, err = m.Keys(work, admin.AllKeys); err != nil {
			return early, err
		}
	}
	for clock := m.part.fleet.Clock(); clock.Now().Before(due) && ctx.Err() == nil && work.Err() == nil; {
		m.part.fleet.Life.SleepUntil(ctx, clock.Now().Add(min(due.Sub(clock.Now()), batchInterval)))
		if err := m.checkEnds(work); err != nil {
			return early, err
		}
	}
	rest, err := m.Finish(work)
	return early + rest, err
}

// moveAtomically is moveBatch for an atomic move. It returns when the slots are due, and the source and the target agree on their owner.
func (m *SlotMove) moveAtomically(ctx context.Context, due time.Time) (keys int, err error) {
	work, cancel := m.part.fleet.Life.UntilClosed(context.WithoutCancel(ctx))
	defer cancel()
	for _, n := range []*fleet.Node{m.From, m.To} {
		if err := clusteradmin.CheckAtomic(m.part.clients.LoggedIn(n), m.part.fleet.Capabilities().RealRedis); err != nil {
			return 0, err
		}
	}
	if err := m.awaitSourceEpoch(work); err != nil {
		return 0, err
	}
	if err := m.awaitOwner(work, m.To, m.From); err != nil {
		return 0, err
	}
	job, err := clusteradmin.StartAtomic(work, m.part.clients.LoggedIn(m.From), m.part.clients.LoggedIn(m.To), m.slots)
	if err != nil {
		return 0, err
	}
	var state string
	if timeout := m.part.fleet.Life.WaitUntilMet(work, movingSlotsTitle(), func() []say.Text {
		if state, err = job.Poll(work); state == "" {
			return nil
		}
		return []say.Text{say.Textf("the migration is in the state %s", "迁移处于 %s 状态", state)}
	}); timeout != nil {
		job.Cancel(work)
		return 0, timeout
	}
	if err != nil {
		return 0, err
	}
	err = m.awaitOwner(work, m.From, m.To)
	m.part.fleet.Life.SleepUntil(ctx, due)
	return job.Keys, err
}

func movingSlotsTitle() say.Text { return say.Text{En: "moving slots", Zh: "迁移槽"} }

// awaitOwner waits until a node knows that owner has the slots. Slots that move atomically change hands together, so it checks the ends only.
func (m *SlotMove) awaitOwner(ctx context.Context, at, owner *fleet.Node) error {
	return m.await(ctx, func(ctx context.Context) ([]say.Text, error) {
		ranges, err := m.part.clients.LoggedIn(at).ClusterSlots(ctx)
		for _, s := range []int{m.slots[0], m.slots[len(m.slots)-1]} {
			if !slices.ContainsFunc(ranges, func(r redis.ClusterSlot) bool {
				return r.Start <= s && s <= r.End && len(r.Nodes) > 0 && r.Nodes[0].ID == owner.ClusterID()
			}) {
				return []say.Text{say.Textf("%s does not know yet that %s has slot %d (%v)", "%s 还不知道 %s 拥有槽 %d（%v）", at.ID(), owner.ID(), s, err)}, nil
			}
		}
		return nil, nil
	})
}

type slotsBySource struct {
	from  *fleet.Node
	slots []int
}

// groupBySource returns the slots that must move, grouped by the masters that have them now.
func (p *Part) groupBySource(v view.View, m Move) ([]slotsBySource, error) {
	want, asked := admin.SlotNumbers(m.Slots), m.Count
	var groups []slotsBySource
	for _, o := range v.SlotMap() {
		from := p.fleet.Node(o.Node)
		for n := o.First; n <= o.Last; n++ {
			_, named := slices.BinarySearch(want, n)
			if m.Slots == nil {
				named = o.Node == m.From && m.Count > 0
			}
			if !named || o.Node == m.To {
				continue
			}
			if from == nil || from.State() != view.StateUp {
				return nil, fleet.StateErrorf("slot %d has no master that lives", "槽 %d 没有存活的主节点", n)
			}
			i := slices.IndexFunc(groups, func(g slotsBySource) bool { return g.from == from })
			if i < 0 {
				i, groups = len(groups), append(groups, slotsBySource{from: from})
			}
			groups[i].slots = append(groups[i].slots, n)
			m.Count--
		}
	}
	if m.Slots == nil && m.Count > 0 {
		return nil, say.Errorf("%q has only %d slots", "%q 只有 %d 个槽", m.From, asked-m.Count)
	}
	return groups, nil
}

// InterruptedMove is the error of a command that has begun to move slots, and that a fault has stopped.
type InterruptedMove struct{ error }

func (e InterruptedMove) Unwrap() error { return e.error }
