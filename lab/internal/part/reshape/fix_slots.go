package reshape

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// FinishSlotMoves closes the open slots, or returns why it can't do so now.
func (p *Part) FinishSlotMoves(ctx context.Context, v view.View) []say.Text {
	var open []view.Slots
	for _, o := range v.Moving() {
		open = append(open, o.Slots)
	}
	if len(open) == 0 {
		return nil
	}
	missing, err := slotFixer{p, v}.fix(ctx, open)
	if err != nil {
		return []say.Text{say.Textf("%s", "%s", err)}
	}
	return missing
}

// FixSlots is the command fix-slots. It waits for a failover that is still to come. It looks for keys in all slots, because a replica that
// has replaced the target of a move has that node's keys, but not its marks.
func (p *Part) FixSlots(ctx context.Context) (answer string, err error) {
	if !p.fleet.Plan().IsCluster() {
		return "", poll.ErrNoCluster
	}
	answer = "OK"
	for _, o := range p.fleet.ViewToJudge(ctx).Moving() {
		if closed := "closed " + o.Slots.String(); !strings.Contains(answer+",", closed+",") { // each of the two masters may list it
			answer += ", " + closed
		}
	}
	_, nodeTimeout := p.fleet.Plan().FailureTimeout()
	waiting, cancel := p.fleet.Life.WithClockTimeout(ctx, 3*nodeTimeout+10*time.Second)
	defer cancel()
	timeout := p.fleet.Life.WaitUntilMet(waiting, say.Textf("closing open slots", "完成槽的迁移"), func() (missing []say.Text) {
		v := p.fleet.ViewToJudge(ctx)
		if missing, err = (slotFixer{p, v}).fix(ctx, []view.Slots{{First: 0, Last: view.SlotCount - 1}}); err != nil {
			return nil
		}
		if len(missing) > 0 {
			p.fleet.Life.SleepUntil(waiting, p.fleet.Clock().Now().Add(batchInterval)) // each look is expensive
		}
		return missing
	})
	return answer, cmp.Or(err, timeout)
}

// slotFixer closes the slots that are open in a view. Unlike redis-cli --cluster fix, it always finishes the move from the present owner.
// Where both masters have a key, the copy that clients have been using thus survives.
type slotFixer struct {
	part *Part
	view view.View
}

// fix closes the open slots, or returns what it must wait for. Among the slots in search, it also collects keys that are on the wrong master.
func (f slotFixer) fix(ctx context.Context, search []view.Slots) (missing []say.Text, err error) {
	w := clusteradmin.FindOpenSlots(f.view, f.part.fleet.Events())
	masters := w.Masters
	if orphans := w.Orphans(); len(orphans) > 0 {
		return f.adopt(ctx, masters, orphans)
	}
	if _, missing, err = f.prepare(ctx, w); err != nil || len(missing) > 0 { // before the search, which takes long
		return missing, err
	}
	for _, n := range masters {
		own := n.Cluster.Me().Slots
		foreign := slices.DeleteFunc(admin.SlotNumbers(search), func(s int) bool { return view.HasSlot(own, s) })
		if w.Strays[n.ID], err = f.part.adminNode(f.part.fleet.MustNode(n.ID)).SlotsWithKeys(ctx, foreign); err != nil {
			return nil, err
		}
	}
	repairs, missing, err := f.prepare(ctx, w)
	for i := 0; i < len(repairs) && len(missing) == 0 && err == nil; i++ {
		err = f.carryOut(ctx, masters, repairs[i])
	}
	return missing, err
}

// prepare returns the repairs, and what they must wait for after all masters have been told the owners of their slots.
func (f slotFixer) prepare(ctx context.Context, w clusteradmin.OpenSlots) (repairs []clusteradmin.Repair, missing []say.Text, err error) {
	repairs, missing = w.Repairs()
	for _, r := range repairs {
		down, err := f.announceOwner(ctx, w.Masters, r)
		if missing = append(missing, down...); err != nil {
			return nil, nil, err
		}
	}
	return repairs, missing, nil
}

// adopt gives slots without a master to the successors of their last masters. The view is out of date then, so it returns something to wait for.
func (f slotFixer) adopt(ctx context.Context, masters []view.NodeView, orphans map[string][]int) (missing []say.Text, err error) {
	for _, heir := range slices.Sorted(maps.Keys(orphans)) {
		var others []admin.Node
		for _, n := range masters {
			if n.ID != heir {
				others = append(others, f.part.adminNode(f.part.fleet.MustNode(n.ID)))
			}
		}
		for _, s := range orphans[heir] {
			if err := f.part.adminNode(f.part.fleet.MustNode(heir)).Seize(ctx, s, others); err != nil {
				return nil, err
			}
		}
		missing = append(missing, say.Textf("%s has yet to claim slots %v", "%s 还没有接管槽 %v", heir, admin.SlotRanges(orphans[heir])))
	}
	return missing, nil
}

// announceOwner tells the masters who owns the slots, and lists those that must serve again before keys can move. A master ignores claims
// for a slot that it imports. If the source was replaced, it thus knows no working owner, and answers CLUSTERDOWN, even to MIGRATE.
func (f slotFixer) announceOwner(ctx context.Context, masters []view.NodeView, r clusteradmin.Repair) (down []say.Text, err error) {
	for _, n := range masters {
		owner := n.Cluster.Member(r.Owner)
		if owner == nil {
			continue
		}
		unknown := slices.DeleteFunc(slices.Clone(r.Slots), func(s int) bool { return view.HasSlot(owner.Slots, s) })
		if err := f.part.adminNode(f.part.fleet.MustNode(n.ID)).SetSlots(ctx, unknown, "NODE", owner.ID); err != nil {
			return nil, err
		}
		if !n.Cluster.OK && len(r.Takers) > 0 && (n.ID == r.Owner || slices.Contains(r.Takers, n.ID)) {
			down = append(down, say.Textf("%s answers CLUSTERDOWN", "%s 回复 CLUSTERDOWN", n.ID))
		}
	}
	return down, nil
}

func (f slotFixer) carryOut(ctx context.Context, masters []view.NodeView, r clusteradmin.Repair) error {
	from := f.part.fleet.MustNode(r.Owner)
	for _, id := range r.Takers {
		to, done := f.part.fleet.MustNode(id), Moved{Slots: len(r.Slots)}
		for part := range slices.Chunk(r.Slots, clusteradmin.MaxOpenSlots) {
			m := &SlotMove{slots: part, From: from, To: to, part: f.part}
			if err := m.awaitSourceEpoch(ctx); err != nil {
				return err
			}
			keys, err := m.moveBatch(ctx, time.Time{})
			if done.Keys += keys; err != nil {
				return err
			}
		}
		f.part.publishMoved(to, done)
		from = to
	}
	for _, n := range masters {
		marked := slices.DeleteFunc(slices.Clone(r.Slots), func(s int) bool {
			return !slices.ContainsFunc(n.Cluster.Open, func(o view.OpenSlot) bool { return o.Slot == s })
		})
		err := f.part.adminNode(f.part.fleet.MustNode(n.ID)).SetSlots(ctx, marked, "STABLE")
		if err != nil && !admin.IsReplicaNow(err) {
			return err
		}
	}
	return nil
}
