package expect

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// Match reports whether an event is one that a check looks for.
type Match func(view.Event) bool

// And matches events that both m and also match.
func (m Match) And(also Match) Match { return func(e view.Event) bool { return m(e) && also(e) } }

// Or matches events that m or other matches.
func (m Match) Or(other Match) Match { return func(e view.Event) bool { return m(e) || other(e) } }

// Kind matches events of this kind about a node.
func Kind(kind, node string) Match {
	return func(e view.Event) bool { return e.Kind == kind && e.Node == node }
}

const turnStartVal kit.Key[uint64] = "turn-began"

// MarkTurns makes the checks of these steps note where in the lab's events the learner's turn begins. Events, FirstEvent, Event and
// NoEvent need it.
func MarkTurns(steps []kit.Step) {
	for _, step := range steps {
		if len(step.Checks) > 0 {
			step.Checks[0].Begin = Sequence(MarkTurn, step.Checks[0].Begin)
		}
	}
}

// MarkTurn is the Begin that MarkTurns adds, for use in a single check.
func MarkTurn(_ context.Context, r *kit.Run) error {
	turnStartVal.Set(r, lastSeq(r.Events()))
	return nil
}

// lastSeq returns 0 if there are no events. A restored lab counts from there again, whatever number the run has saved.
func lastSeq(events []view.Event) uint64 {
	if len(events) == 0 {
		return 0
	}
	return events[len(events)-1].Seq
}

// Events lists the events that match since the learner's turn began.
func Events(r *kit.Run, m Match) (found []view.Event) {
	from := turnStartVal.Or(r, 0)
	for _, e := range r.Events() {
		if e.Seq > from && m(e) {
			found = append(found, e)
		}
	}
	return found
}

// FirstEvent returns the first event that matches since the learner's turn began.
func FirstEvent(r *kit.Run, m Match) (e view.Event, found bool) {
	if all := Events(r, m); len(all) > 0 {
		return all[0], true
	}
	return e, false
}

// describeEvent describes an event and names its node. Only the texts of the sentinels' own events don't name it yet.
func describeEvent(r *kit.Run, e view.Event) string {
	if e.Kind == view.EventSentinel {
		return e.Node + ": " + e.Text
	}
	return r.In(kit.T(e.Text, e.In(kit.Zh)))
}

// Event expects an event that matches since the learner's turn began.
func Event(en, zh string, m Match) kit.Check {
	return That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		if e, ok := FirstEvent(r, m); ok {
			return describeEvent(r, e), nil
		}
		return "", r.Errorf("no such event in this step", "这一步还没有这个事件")
	})
}

// LostAfter returns the check with one more way to be lost: an event that matches, since the learner's turn began.
func LostAfter(c kit.Check, m Match) kit.Check {
	own := c.Lost
	c.Lost = func(r *kit.Run) bool { return len(Events(r, m)) > 0 || own != nil && own(r) }
	return c
}

// Restarted expects a node to have been restarted since the learner's turn began. If the node answers, it must report another run_id.
func Restarted(node string) kit.Check {
	before := kit.Key[string]("run_id before: " + node)
	runID := func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(node)
		if err != nil || n.State() != view.StateUp || r.Lab.Parts().Fleet.IsSilent(lab.ClientEnd, n.Addr()) {
			return "", err
		}
		id, err := Field(ctx, r, node, "server", "run_id")
		if refusal := redis.Error(nil); errors.As(err, &refusal) { // it may have another password now
			return "", nil
		}
		return id, err
	}
	c := Event(node+" was restarted", node+" 已重启", Kind(view.EventStarted, node))
	started := c.Probe
	c.Begin = StoreBaseline(before, runID)
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		oldID, _ := Baseline(r, before) // without one, any run_id is new
		id, err := runID(ctx, r)
		switch {
		case err != nil:
			return "", err
		case id == "":
			return started(ctx, r)
		case id == oldID:
			return fmt.Sprintf("run_id:%.8s…", id), r.Errorf("the same as before", "与之前相同")
		}
		_, err = started(ctx, r)
		return r.Say("new run_id:%.8s…", "新的 run_id:%.8s…", id), err
	}
	return c
}

// NoEvent expects that an event never happens for some time after another event of the learner's turn: for long where time is simulated
// and for short where it is real.
func NoEvent(en, zh string, long, short time.Duration, from, never Match) kit.Check {
	// look returns the time of the first event, and the forbidden event if it came later.
	probe := func(r *kit.Run) (began time.Time, bad *view.Event) {
		for _, e := range Events(r, from.Or(never)) {
			if began.IsZero() {
				if from(e) { // until then, late events of an earlier step may still arrive
					began = e.At
				}
			} else if never(e) {
				return began, &e
			}
		}
		return began, nil
	}
	c := That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		began, bad := probe(r)
		switch {
		case bad != nil:
			return describeEvent(r, *bad), r.Errorf("this should not have happened", "这不应该发生")
		case began.IsZero():
			return "", r.Errorf("the failure that this step waits for has not happened", "这一步要等的故障还没有发生")
		}
		saw, want := r.Lab.Clock().Now().Sub(began), short
		if r.Simulated() {
			want = long
		}
		return r.Say("nothing for %s", "%s 内没有发生", kit.Seconds(saw)),
			ErrorIf(r, saw < want, "the check watches for %s", "需要观察 %s", kit.Seconds(want))
	})
	c.Within = long + 90*time.Second // the first event may take a while
	c.Lost = func(r *kit.Run) bool { _, bad := probe(r); return bad != nil }
	return c
}
