package documents

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// aboutLayout returns a check without a name, for expect.Provided.
func aboutLayout(judge func(context.Context, *kit.Run, clusterkit.Layout) (string, error)) kit.Check {
	return clusterkit.AboutLayout("", "", judge)
}

// remarking adds a remark to a check's name.
func remarking(c kit.Check, en, zh string) kit.Check {
	return c.Named(c.Name.En+" ("+en+")", c.Name.Zh+"（"+zh+"）")
}

// A clusterTrial is a rehearsal that must run only once, since a wrong server may leave another cluster behind, and
// since it must not meet the learner's commands. It returns what contradicts a claim, or noFlaw.
// An error is no verdict.
type clusterTrial func(ctx context.Context, r *kit.Run) (flaw kit.Text, err error)

var noFlaw kit.Text

// triedBefore returns a check for expect.Provided that runs a trial before the learner's turn.
func triedBefore(name string, try clusterTrial) kit.Check {
	h := rehearsal{name: "cluster " + name}
	c := expect.Condition(h.judge)
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		flaw, err := try(context.WithoutCancel(ctx), r) // leaving must not stop it halfway
		h.result().Set(r, rehearsalResult{Failure: flaw})
		return err
	}
	return c
}

// flawIf returns a trial's verdict.
func flawIf(isWrong bool, en, zh string, args ...any) kit.Text {
	if !isWrong {
		return noFlaw
	}
	return kit.Textf(en, zh, args...)
}

// countCalls adds up how often those of the nodes that run have got any of the commands. No proof shows its calls.
func countCalls(ctx context.Context, r *kit.Run, nodes []string, commands ...string) (sum int64, err error) {
	plain, cancel := untraced(ctx)
	defer cancel()
	for _, id := range runningOf(r, nodes...) {
		for _, command := range commands {
			calls, err := expect.Calls(plain, r, id, command)
			if err != nil {
				return 0, err
			}
			sum += calls
		}
	}
	return sum, nil
}

// isUpheaval reports whether an event begins a disturbance, and doesn't only end one.
func isUpheaval(e view.Event) bool {
	return expect.IsDisturbance(e) && e.Kind != view.EventResumed && e.Kind != view.EventHealed
}
