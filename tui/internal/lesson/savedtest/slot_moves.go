package savedtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/commands"
	"redislab/lab/view"
)

// slotMove is a reshard that the test runs in the background.
type slotMove struct {
	count    int
	from, to string
	over     time.Duration
	isAtomic bool
	awaited  int // how many of the slots the test has waited for
}

func (m slotMove) line() string {
	atomic := ""
	if m.isAtomic {
		atomic = " atomic"
	}
	return fmt.Sprintf("reshard %d %s %s%s over %s", m.count, m.from, m.to, atomic, m.over)
}

func isSlotMove(line string) bool {
	spec, _ := commands.Lookup(line)
	return spec.Name == "reshard" ||
		commands.IsProgramLine(line) && (strings.Contains(line, "--cluster reshard") || strings.Contains(line, "--cluster rebalance"))
}

// ownSlots returns the slots that a master claims, or has claimed last.
func ownSlots(v view.View, id string) []view.Slots {
	if me := v.Node(id).Cluster.Me(); me != nil {
		return me.Slots
	}
	return nil
}

func countSlots(ranges []view.Slots) (n int) {
	for _, r := range ranges {
		n += r.Last - r.First + 1
	}
	return n
}

// gainedSlots returns the slots that a master has got between two views, lowest first.
func gainedSlots(before, after view.View, id string) (gained []int) {
	if before.Node(id).Role != view.Master {
		return nil
	}
	had := ownSlots(before, id)
	for _, r := range ownSlots(after, id) {
		for slot := r.First; slot <= r.Last; slot++ {
			if !view.HasSlot(had, slot) {
				gained = append(gained, slot)
			}
		}
	}
	return gained
}

func slotsDiffer(before, after view.View) bool {
	return !slices.Equal(before.Moving(), after.Moving()) ||
		slices.ContainsFunc(after.Nodes, func(n view.NodeView) bool { return len(gainedSlots(before, after, n.ID)) > 0 })
}

// parseSlotMove returns what a line of the lab's reshard says. It returns zero for another line.
func parseSlotMove(line string) (m slotMove) {
	spec, args := commands.Lookup(line)
	if spec.Name != "reshard" || len(args) < 3 {
		return m
	}
	m.count, _ = strconv.Atoi(args[0]) // the lab has checked the line
	m.from, m.to, m.isAtomic = args[1], args[2], slices.Contains(args, "atomic")
	if i := slices.Index(args, "over"); i >= 0 && i+1 < len(args) {
		m.over, _ = time.ParseDuration(args[i+1])
	}
	return m
}

// observedMove returns a move like the one that was seen between two views: the lowest slots of one master have gone to another.
func observedMove(before, after view.View) (m slotMove, ok bool) {
	for _, to := range after.Nodes {
		gained := gainedSlots(before, after, to.ID)
		if len(gained) == 0 {
			continue
		}
		i := slices.IndexFunc(before.Nodes, func(from view.NodeView) bool {
			had := ownSlots(before, from.ID)
			return len(had) > 0 && had[0].First == gained[0] && view.HasSlot(had, gained[len(gained)-1])
		})
		if i < 0 || m.count > 0 {
			return slotMove{}, false
		}
		m = slotMove{count: len(gained), from: before.Nodes[i].ID, to: to.ID}
	}
	return m, m.count > 0
}

// minMoveTime is how long a move in the background takes at least, so that the test's polls can follow it.
const minMoveTime = 3 * time.Second

// pacedMove returns the reshard that repeats a task at the pace that the user saw. In simulated time, it would otherwise end at once.
func (w *writer) pacedMove(t task) (m slotMove, ok bool) {
	m = parseSlotMove(t.Line)
	first, ok := observedMove(t.before.View, t.after.View)
	switch {
	case ok:
		m.from, m.to = first.from, first.to // the line may name them by a key or a slot
	case t.before.Node(m.from).ID == "" || t.before.Node(m.to).ID == "":
		return m, false
	}
	if m.count == 0 { // redis-cli has asked for the number
		m.count = len(gainedSlots(t.before.View, w.lastStepOf(t).after.View, m.to))
		if t.outcome != succeeded { // any number will do that is out of reach
			m.count = min(2*m.count, countSlots(ownSlots(t.before.View, m.from)))
		}
	}
	if m.over == 0 && first.count > 0 {
		m.over = (t.until - t.sentAt) * time.Duration(m.count) / time.Duration(first.count)
	}
	if parseSlotMove(t.Line).over == 0 {
		m.over = max(m.over.Round(time.Second), minMoveTime)
	}
	return m, m.count > 0
}

// lastStepOf returns the step in which a task ended, or else the last one.
func (w *writer) lastStepOf(t task) step {
	if i := slices.IndexFunc(w.steps, func(s step) bool { return s.sentAt >= t.sentAt && t.endsBy(s) }); i >= 0 {
		return w.steps[i]
	}
	return w.steps[len(w.steps)-1]
}

// writeSlotMove is writeInBackground for a move of slots.
func (w *writer) writeSlotMove(i int) bool {
	t := task{step: w.steps[i]}
	if t.outcome == unknown && t.Line != withoutMark(t.Line) { // a scenario has played it in the background
		t.endedAt = t.sentAt + parseSlotMove(t.Line).over
	} else if t.endsBy(t.step) && (t.outcome == succeeded || t.outcome == unknown) {
		return false
	}
	m, ok := w.pacedMove(t)
	if t.endsBy(t.step) && t.outcome == failed || !ok {
		w.slotsMayDiffer = true
		w.gap("The test can't take `%s` exactly as far as it got. Slots may end up elsewhere, and later steps may fail.",
			"测试无法让 `%s` 恰好进行到同样的位置。槽的归属可能不同，之后的步骤可能失败。", t.text())
		if t.outcome != cancelled {
			w.code("t.Log(l.Do(ctx, %q))", t.text())
		}
		return true
	}
	if parseSlotMove(t.Line).over == 0 {
		w.gap("In simulated time, `%s` would end at once. The test runs `%s` instead.",
			"在模拟时间中，`%s` 会立即结束。测试改为运行 `%s`。", t.text(), m.line())
	}
	t.move = &m
	w.startTask(t, "reshard", fmt.Sprintf("l.Do(ctx, %q)", m.line()))
	return true
}

// awaitSlots waits until a move is as far as it was when a step ended.
func (w *writer) awaitSlots(t task, s step) {
	m, target := t.move, s.after.Node(t.move.to)
	moved := gainedSlots(t.before.View, s.after.View, m.to)
	if len(moved) >= m.count && t.outcome != cancelled { // the last slots arrive just before the move ends
		moved = moved[:m.count-1]
	}
	isAlone := !slices.ContainsFunc(w.tasks, func(o task) bool { return o.move != nil && o.move != m })
	switch {
	case len(moved) > m.awaited && isAlone && !w.slotsMayDiffer && isReachable(s.after.View, m.to) && target.Answers() && target.Cluster.OK:
		m.awaited = len(moved)
		w.waitUntil(w.say("%d of %d slots have moved to %s", "已迁移 %d/%d 个槽到 %s", len(moved), m.count, m.to),
			"rdb(%q).Exists(ctx, lab.KeyIn(%d)).Err() == nil", m.to, moved[len(moved)-1])
	case len(moved) > m.awaited || t.sentAt == s.sentAt:
		m.awaited = len(moved)
		w.code("time.Sleep(%s) // %s", durationCode(min(s.until-s.sentAt, m.over)), w.say("slots keep moving", "槽继续迁移"))
	}
}

func (w *writer) finishSlotMove(t task, s step) {
	isBroken := s.after.Node(t.move.from).Ended() || s.after.Node(t.move.to).Ended()
	switch {
	case t.outcome == succeeded:
		w.code("must(t, <-%s)", t.name)
		return
	case t.outcome == cancelled:
		w.awaitSlots(t, s)
		w.code("%sCancel()\n<-%[1]s", t.name)
	case t.outcome == failed && isBroken:
		w.code("if err := <-%s; err == nil {\nt.Fatal(%q)\n}", t.name, w.say("the reshard succeeded although one of its nodes was down", "节点已停止，槽迁移却成功了"))
	default:
		w.gap("Whether `%s` survives the faults depends on timing, so the test doesn't assert that.",
			"`%s` 能否在故障中完成取决于时机，因此测试不做断言。", t.text())
		w.code("t.Log(<-%s)", t.name)
	}
	w.slotsMayDiffer = true
}

// canAssertSlots reports whether the slots in the test are exactly where the user saw them.
func (w *writer) canAssertSlots() bool {
	return !w.slotsMayDiffer && !slices.ContainsFunc(w.tasks, func(t task) bool { return t.move != nil })
}
