package reshape

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// SlotMove is an open slot.
type SlotMove struct {
	From, To *fleet.Node

	part           *Part
	slots          []int
	keysPerMigrate int
}

func (m *SlotMove) migration() admin.Migration {
	return admin.Migration{From: m.part.adminNode(m.From), To: m.part.adminNode(m.To), Slots: m.slots, KeysPerMigrate: m.keysPerMigrate}
}

// OpenSlot begins to move a slot to another master and leaves it open, with all keys still at the source.
func (p *Part) OpenSlot(ctx context.Context, number int, to string) (*SlotMove, error) {
	m, err := p.beginMove(ctx, number, to)
	return m, p.audit.Record(ctx, audit.Change(fmt.Sprint("open-slot ", number, " ", to)), audit.FailsIfUnknown, err)
}

func (p *Part) beginMove(ctx context.Context, number int, to string) (*SlotMove, error) {
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return nil, err
	}
	from, err := p.fleet.SlotOwnerInView(v, number)
	if err != nil {
		return nil, err
	}
	target := p.fleet.Node(to)
	if target == nil || target == from {
		return nil, say.Errorf("slot %d cannot move from %s to %q", "槽 %d 不能从 %s 迁到 %q", number, from.ID(), to)
	}
	if err := p.checkNotHalfMoved(ctx, v, []int{number}, to); err != nil {
		return nil, err
	}
	m := &SlotMove{slots: []int{number}, From: from, To: target, part: p}
	return m, m.migration().Open(ctx)
}

// FindMove returns the move of an open slot, whoever began it. Both masters must know about the move: a source that does not would answer
// that keys which have already left don't exist.
func (p *Part) FindMove(ctx context.Context, number int) (*SlotMove, error) {
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return nil, err
	}
	var open view.OpenSlot
	knows := map[string]bool{}
	for _, n := range view.ClusterNodes(v) {
		for _, o := range n.Cluster.Open {
			if o.Slot == number {
				open, knows[n.ID] = o, true
			}
		}
	}
	from, to := p.fleet.Node(open.From), p.fleet.Node(open.To)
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
	return &SlotMove{slots: []int{number}, From: from, To: to, part: p}, nil
}

// Keys moves up to count more keys and returns how many it moved.
func (m *SlotMove) Keys(ctx context.Context, count int) (int, error) {
	moved, err := m.migration().Migrate(ctx, count)
	return moved, m.record(ctx, "move-keys", strconv.Itoa(count), err)
}

func (m *SlotMove) record(ctx context.Context, verb, lastWord string, err error) error {
	return m.part.audit.Record(ctx, audit.Change(fmt.Sprint(verb, " ", m.slots[0], " ", lastWord)), audit.FailsIfUnknown, err)
}

// Finish moves the remaining keys and assigns the slot to the target.
func (m *SlotMove) Finish(ctx context.Context) (int, error) {
	moved, err := m.complete(ctx)
	return moved, m.record(ctx, "close-slot", m.To.ID(), err)
}

func (m *SlotMove) complete(ctx context.Context) (int, error) {
	moved, err := m.migration().Finish(ctx, m.await, func() []admin.Node { return m.otherMasters(ctx) })
	if lost := (admin.LostSlotsError{}); errors.As(err, &lost) {
		return moved, say.Errorf("%s", "%s", lost.Text)
	}
	return moved, err
}

// await calls check until it fails or has nothing left to wait for.
func (m *SlotMove) await(ctx context.Context, check func(context.Context) ([]say.Text, error)) (err error) {
	timeout := m.part.fleet.Life.WaitUntilMet(ctx, movingSlotsTitle(), func() (missing []say.Text) {
		if missing, err = check(ctx); err == nil && len(missing) > 0 {
			err = m.checkEnds(ctx)
		}
		if err != nil {
			return nil
		}
		return missing
	})
	return cmp.Or(err, timeout)
}

// Undo puts the slot back where it was. It finishes the move and then moves the slot back, so that clients miss no key in the meantime.
func (m *SlotMove) Undo(ctx context.Context) error {
	return m.record(ctx, "close-slot", m.From.ID(), m.moveBack(ctx))
}

func (m *SlotMove) moveBack(ctx context.Context) error {
	if _, err := m.complete(ctx); err != nil {
		return err
	}
	back := &SlotMove{From: m.To, To: m.From, part: m.part, slots: m.slots, keysPerMigrate: m.keysPerMigrate}
	if err := back.awaitSourceEpoch(ctx); err != nil {
		return err
	}
	if err := back.migration().Open(ctx); err != nil {
		return err
	}
	_, err := back.complete(ctx)
	return err
}

// awaitSourceEpoch waits until the target knows the epoch with which the source claims its slots. Before that, the target would claim them with
// an older epoch, and lose.
func (m *SlotMove) awaitSourceEpoch(ctx context.Context) error {
	claimed, err := clusteradmin.ClusterInfoNumber(ctx, m.part.clients.LoggedIn(m.From), "cluster_my_epoch", 0)
	if err != nil {
		return err
	}
	return m.await(ctx, func(ctx context.Context) ([]say.Text, error) {
		known, err := clusteradmin.ClusterInfoNumber(ctx, m.part.clients.LoggedIn(m.To), "cluster_current_epoch", 0)
		if err != nil || known < claimed {
			return []say.Text{say.Textf("%s has not heard of the last move (%d of epoch %d, %v)",
				"%s 还不知道上一次迁移（纪元 %d，应为 %d，%v）", m.To.ID(), known, claimed, err)}, nil
		}
		return nil, nil
	})
}

// otherMasters returns the working masters that know the target, except the source and the target themselves. They would learn the new
// owner of a slot anyway, but a little later.
func (m *SlotMove) otherMasters(ctx context.Context) []admin.Node {
	var found []admin.Node
	for _, n := range clusteradmin.WorkingMasters(m.part.fleet.View(ctx)) {
		o := m.part.fleet.Node(n.ID)
		if o != nil && o != m.From && o != m.To && n.Cluster.Member(m.To.ID()) != nil {
			found = append(found, m.part.adminNode(o))
		}
	}
	return found
}
