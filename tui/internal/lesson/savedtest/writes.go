package savedtest

import (
	"context"
	"slices"
	"time"

	"redislab/lab/commands"
	"redislab/lab/view"
)

// The test runs the playground's program that writes, and asserts what happened to its writes.

// lossRecord is what the test has asserted about lost writes so far.
type lossRecord struct {
	isAsserted bool // the test has waited for a loss
	isOpen     bool // the program may still be finding more writes of that loss
	mark       int  // where in the body the test can note how many writes that loss has cost
}

func writesIn(v view.View) view.LoadStatus {
	if i := slices.IndexFunc(v.Loads, func(s view.LoadStatus) bool { return s.Kind == view.LoadWrites }); i >= 0 {
		return v.Loads[i]
	}
	return view.LoadStatus{}
}

// newlyLost returns how many more acknowledged writes were missing after the step than before it.
func (s step) newlyLost() int { return writesIn(s.after.View).Wrong - writesIn(s.before.View).Wrong }

// startWrites starts the program, if the playground began with it.
func (w *writer) startWrites() {
	if rate := writesIn(w.steps[0].before.View).PerSecond; rate > 0 {
		w.code("must(t, l.Load(lab.LoadWrites, %d)) // %s", rate, w.say("a go-redis client that keeps writing", "持续写入的 go-redis 客户端"))
		w.code("time.Sleep(time.Second)")
	}
}

// awaitOutage waits until writes fail, if they began to in the step. It reports whether writes may then be failing in the test.
func (w *writer) awaitOutage(s step) bool {
	was, is := writesIn(s.before.View), writesIn(s.after.View)
	switch {
	case was.Failing > 0 || hasRivalMasters(s.before.View):
		return true
	case is.Failing == 0 && s.after.outageAt <= s.before.at:
		return false
	case hasRivalMasters(s.after.View):
		w.gap("After `%s`, two masters claim the same slots. Whether writes fail depends on which node the client asks, so the test doesn't assert it.",
			"`%s` 之后有两个主节点声称拥有相同的槽。写入是否失败取决于客户端询问哪个节点，因此测试不做断言。", s.text())
	case s.IsFault() || len(w.tasks) > 0 || len(s.begunPromotions()) == 0 && (!w.serves(s.after.View) || len(s.promotions()) > 0):
		w.waitUntil(w.say("writes fail", "写入失败"), "l.WriteLoad().Failing > 0")
	case s.after.outageAt > s.before.at:
		w.gap("The outage after `%s` depends on timing, so the test doesn't assert it.", "`%s` 之后的写入中断取决于时机，因此测试不做断言。", s.text())
	}
	return true
}

// hasRivalMasters reports whether a cluster is split, and clients reach two masters that claim the same slots.
func hasRivalMasters(v view.View) bool {
	return len(v.Faults) > 0 && slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
		slots := ownSlots(v, n.ID)
		return len(slots) > 0 && n.Answers() && slices.ContainsFunc(v.Nodes, func(other view.NodeView) bool {
			return other.ID != n.ID && other.Answers() && view.HasSlot(ownSlots(v, other.ID), slots[0].First)
		})
	})
}

// lastingOutage is how long writes must have failed after a failover before a test asserts that the failover is no cure.
const lastingOutage = 10 * time.Second

// awaitEndOfOutage waits until writes work again. If the open slots of a broken reshard prevented that, it asserts the opposite.
func (w *writer) awaitEndOfOutage(s step) {
	is, sinceFailover := writesIn(s.after.View), s.until-s.after.failoverAt
	isStuck := len(s.promotions()) > 0 && len(s.after.Moving()) > 0 && len(w.tasks) == 0 && !w.serves(s.after.View)
	switch {
	case hasRivalMasters(s.after.View):
	case is.Failing == 0 && is.PerSecond > 0:
		w.waitUntil(w.say("writes work again", "写入恢复"), "l.WriteLoad().Failing == 0")
	case isStuck && sinceFailover >= lastingOutage && is.Without >= sinceFailover:
		w.code("staysTrue(t, %q, func() bool { return l.WriteLoad().Failing > 0 })", w.say("writes fail despite the failover", "故障转移之后写入仍然失败"))
	}
}

// lossSettleTime is how long the program needs to find all writes that one fault has cost. It reads them back every two seconds.
const lossSettleTime = 3 * time.Second

// awaitLoss waits until acknowledged writes are missing, if the user saw that in the step.
func (w *writer) awaitLoss(s step) {
	is, lost := writesIn(s.after.View), s.newlyLost()
	byChance := is.PerSecond / 8 // in flight when a master died
	if w.isChancy {
		byChance = 2 * is.PerSecond // or not yet synced to disk
	}
	what := w.say("acknowledged writes are lost", "已确认的写入丢失")
	switch {
	case lost < 0: // the writes are back, or the lab was reset
		w.loss = lossRecord{}
	case lost == 0 || w.loss.isOpen:
	case lost <= byChance:
		w.gap("Acknowledged writes lost after `%s`: %d. So few depend on timing, and the test doesn't assert them.",
			"`%s` 之后丢失了 %d 次已确认的写入。这么少的丢失取决于时机，因此测试不做断言。", s.text(), lost)
	case w.loss.isAsserted:
		name := w.newName("lost")
		w.insert(w.loss.mark, "%s := l.WriteLoad().Wrong", name)
		w.waitUntil(w.say("more acknowledged writes are lost", "又有已确认的写入丢失"), "l.WriteLoad().Wrong > %s", name)
		w.loss = lossRecord{true, true, w.body.Len()}
	default:
		w.code("waitUntil(t, %q, func() bool { return l.WriteLoad().Wrong > 0 }) // %s", what, w.say("%d in your session", "你操作时丢失了 %d 次", lost))
		w.loss = lossRecord{true, true, w.body.Len()}
	}
	hasSettled := w.loss.isOpen && s.until-s.after.lossAt >= lossSettleTime && is.Failing == 0
	switch {
	case hasSettled && len(s.after.Faults) == 0:
		w.loss.isOpen, w.loss.mark = false, w.body.Len()
	case hasSettled && lost > byChance && len(w.tasks) == 0: // or the rest would seem to come from the next step
		w.code("time.Sleep(%d * time.Second) // %s", lossSettleTime/time.Second,
			w.say("the client finds the other lost writes", "客户端找出其余丢失的写入"))
	}
}

// keepWriting lets the program write after step i, if the test needs these writes: a later fault loses them, or it asserts that none does.
// Tasks and failovers take their time anyway.
func (w *writer) keepWriting(i int) {
	s := w.steps[i]
	isNeeded := w.lostNothing || slices.ContainsFunc(w.steps[i+1:], func(later step) bool { return later.newlyLost() > 0 })
	hasWritten := s.until-s.sentAt >= time.Second && writesIn(s.after.View).Done > writesIn(s.before.View).Done
	if isNeeded && hasWritten && (s.Node == "" || s.IsFault()) && len(w.tasks) == 0 && len(s.promotions()) == 0 {
		w.code("time.Sleep(time.Second) // %s", w.say("the client keeps writing", "客户端继续写入"))
	}
}

// isLossless reports whether the user lost no writes, and no test can. That is never certain across a failover.
func (w *writer) isLossless(ctx context.Context, l Lab) bool {
	isRisky := func(s step) bool {
		spec, _ := commands.Lookup(s.Line)
		return len(s.promotions()) > 0 || writesIn(s.after.View).Wrong > 0 || s.Node == "" && spec.Chancy || s.unwatched
	}
	now := w.steps[len(w.steps)-1].after.View
	if writesIn(now).Done == 0 || !w.serves(now) || !slices.ContainsFunc(w.steps, step.IsFault) || slices.ContainsFunc(w.steps, isRisky) {
		return false
	}
	count := l.CountWrites(ctx)
	return count.Err == nil && count.Lost == 0 && count.AtRisk == 0 && len(now.Moving()) == 0
}

// assertNoHarm asserts that no write was lost, and that none failed, where that is certain.
func (w *writer) assertNoHarm() {
	if !w.lostNothing {
		return
	}
	w.code("\nif w := l.CountWrites(ctx); w.Err != nil || w.Lost > 0 {\nt.Fatalf(%q, w.Lost, w.Err)\n}", "lost writes: %d, %v; want 0")
	isRisky := func(s step) bool {
		return !w.serves(s.after.View) || writesIn(s.after.View).Failed() > 0 || s.IsFault() && (s.Node != "" || len(s.after.Faults) > 0)
	}
	if !slices.ContainsFunc(w.steps, isRisky) {
		w.code("if w := l.WriteLoad(); w.Longest >= time.Second {\nt.Fatalf(%q, w.Longest, w.Errors)\n}", "writes failed for %v (%v); want no outage")
	}
}
