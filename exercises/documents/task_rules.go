package documents

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// A rule says what must not happen during a task. The last state can't show that, so the lab polls the nodes, and reads
// counters and events that outlast an undo. A rule counts as broken only on proof, and then stays broken.

// findBreach looks once, and returns the proof that a rule is broken. A node that doesn't answer proves nothing.
type findBreach func(ctx context.Context, r *kit.Run) (proof kit.Text, isBroken bool)

// rule returns a check that holds until find has a proof. begin may be nil, and doesn't run again when the task goes on
// after a restore.
func rule(en, zh string, begin expect.Action, find findBreach) kit.Check {
	breach := kit.Key[kit.Text]("breach:" + en)
	isBroken := func(r *kit.Run) bool { return breach.Or(r, kit.Text{}) != kit.Text{} }
	look := func(ctx context.Context, r *kit.Run) bool {
		if isBroken(r) {
			return true
		}
		proof, isFound := find(ctx, r)
		if isFound {
			breach.Set(r, proof)
		}
		return isFound
	}
	c := expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		// No single reply proves that something has never happened, so these calls stay out of the check's trace.
		ctx, cancel := untraced(ctx)
		defer cancel()
		if look(ctx, r) {
			return "", r.Errorf("%s", "%s", breach.Or(r, kit.Text{}))
		}
		return r.Say("no breach since the task began", "任务开始以来没有发现违规"), nil
	})
	forget := func(_ context.Context, r *kit.Run) error {
		breach.Set(r, kit.Text{})
		return nil
	}
	c.Begin, c.Resume = expect.Sequence(begin, forget, polling(look)), polling(look)
	c.Lost = isBroken
	c.Breach = func(r *kit.Run) kit.Text { return breach.Or(r, kit.Text{}) }
	return c
}

// untraced returns a context that ends with ctx, and whose calls stay out of the running check's proofs.
func untraced(ctx context.Context) (context.Context, context.CancelFunc) {
	plain, cancel := context.WithCancel(context.Background())
	stop := context.AfterFunc(ctx, cancel)
	return plain, func() {
		stop()
		cancel()
	}
}

func polling(look func(context.Context, *kit.Run) bool) expect.Action {
	return func(_ context.Context, r *kit.Run) error {
		pollUntil(r, look)
		return nil
	}
}

// pollUntil calls look in the background until it returns true, or the lesson is left.
func pollUntil(r *kit.Run, look func(context.Context, *kit.Run) bool) {
	const interval, timeout = 250 * time.Millisecond, 2 * time.Second
	r.Background(func(ctx context.Context) {
		for pause := interval; r.Sleep(ctx, pause) == nil; {
			began := r.Lab.Clock().Now()
			limited, cancel := context.WithTimeout(ctx, timeout)
			isDone := look(limited, r)
			cancel()
			if isDone {
				return
			}
			pause = max(interval, 2*r.Lab.Clock().Now().Sub(began)) // the learner may have many keys
		}
	})
}

// expectAtSomeTime expects a state that the learner undoes before the step ends.
func expectAtSomeTime(state kit.Check) kit.Check {
	wasSeen := kit.Key[bool]("seen:" + state.Name.En)
	look := func(ctx context.Context, r *kit.Run) bool {
		if !wasSeen.Or(r, false) && expect.Holds(ctx, r, state) {
			wasSeen.Set(r, true)
		}
		return wasSeen.Or(r, false)
	}
	c := expect.That(state.Name.En, state.Name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		if !look(ctx, r) {
			return "", r.Errorf("not so far in this step", "这一步里还没有出现过")
		}
		return r.Say("seen during this step", "这一步里出现过"), nil
	})
	c.Begin, c.Resume = polling(look), polling(look)
	return c.Once()
}

// eventRule returns a rule that an event of the lab breaks.
func eventRule(name kit.Text, proofIn func(*kit.Run, view.Event) (proof kit.Text, isProof bool)) kit.Check {
	const lastBefore kit.Key[uint64] = "last-event-before-task"
	begin := func(_ context.Context, r *kit.Run) error {
		var last uint64
		for _, e := range r.Lab.Events() {
			last = e.Seq
		}
		lastBefore.Set(r, last)
		return nil
	}
	c := rule(name.En, name.Zh, begin, func(_ context.Context, r *kit.Run) (proof kit.Text, isBroken bool) {
		from := lastBefore.Or(r, 0)
		for _, e := range r.Lab.Events() {
			if e.Seq <= from {
				continue
			}
			if proof, ok := proofIn(r, e); ok {
				return proof, true
			}
		}
		return proof, false
	})
	c.Resume = expect.Sequence(begin, c.Resume) // a restored lab numbers its events anew
	probe := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		r.CiteSource(kit.FromEvents)
		return probe(ctx, r)
	}
	return c
}

func endsNode(e view.Event) bool {
	return slices.Contains([]string{view.EventKilled, view.EventStopped, view.EventExited}, e.Kind)
}

// ruleKeepRunning forbids deciding an election by taking a candidate away.
func ruleKeepRunning(a, b kit.Role) kit.Check {
	name := kit.Textf("%s and %s keep running", "%s 和 %s 一直在运行", a.String(), b.String())
	return eventRule(name, func(r *kit.Run, e view.Event) (kit.Text, bool) {
		if !endsNode(e) && e.Kind != view.EventPaused || e.Node != a.In(r) && e.Node != b.In(r) {
			return kit.Text{}, false
		}
		return kit.Textf("%s has been ended or frozen", "%s 被结束或冻结过", e.Node), true
	})
}

// ruleEndNoOther forbids ending any node but the master of a key, or the learner could just try them all.
func ruleEndNoOther(master kit.Role, key string) kit.Check {
	name := kit.T("no other node has been killed or stopped", "没有杀死或停止其他节点")
	return eventRule(name, func(r *kit.Run, e view.Event) (kit.Text, bool) {
		if !endsNode(e) || e.Node == master.In(r) {
			return kit.Text{}, false
		}
		return kit.Textf("%s has ended, but it wasn't the master of %s", "%s 已结束，但它不是 %s 原来的主节点", e.Node, key), true
	})
}

// ruleStayDown forbids starting two nodes, even for a moment.
func ruleStayDown(a, b kit.Role) kit.Check {
	name := kit.Textf("%s and %s stay down", "%s 和 %s 保持宕机", a.String(), b.String())
	return eventRule(name, func(r *kit.Run, e view.Event) (kit.Text, bool) {
		if e.Kind != view.EventStarted || e.Node != a.In(r) && e.Node != b.In(r) {
			return kit.Text{}, false
		}
		return kit.Textf("%s has been started", "%s 被启动过", e.Node), true
	})
}

// ruleStayCut forbids healing the link between two nodes.
func ruleStayCut(link plannedCut) kit.Check {
	a, b := link.side[0], link.otherSide[0]
	isEnd := func(name string) bool { return name == "" || name == a || name == b } // "" for all links
	name := kit.Textf("the link between %s and %s stays cut", "%s 与 %s 之间的链路保持断开", a, b)
	return eventRule(name, func(r *kit.Run, e view.Event) (kit.Text, bool) {
		if e.Kind != view.EventHealed {
			return kit.Text{}, false
		}
		namesLink := isEnd(e.Fields["from"]) && isEnd(e.Fields["to"])
		return kit.T("the link has been healed", "这条链路被恢复过"), namesLink || !link.isPartlyMade(r)
	})
}

// answering returns the node if it may answer. Asking a frozen one would only use up a poll's time.
func answering(r *kit.Run, node string) (n *lab.Node, ok bool) {
	n, err := r.Node(node)
	return n, err == nil && n.State() == view.StateUp && !r.Lab.Parts().Fleet.IsSilent(lab.ClientEnd, n.Addr())
}
