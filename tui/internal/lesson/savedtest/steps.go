package savedtest

import (
	"cmp"
	"context"
	"slices"
	"time"

	"redislab/lab/commands"
	"redislab/lab/view"
)

// step is an action, with what was seen from its start until the next one.
type step struct {
	entry
	after     sight
	until     time.Duration // when the next action began, or the test was saved
	unwatched bool          // nobody looked in that time
}

// steps returns the actions in the order in which they began.
func (j *Journal) steps(ctx context.Context, l Lab) (steps []step) {
	now := j.look(ctx, l)
	j.mu.Lock()
	for _, e := range j.entries {
		steps = append(steps, step{entry: *e})
	}
	j.mu.Unlock()
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.sentAt, b.sentAt) })
	for i := range steps {
		s := &steps[i]
		if i > 0 {
			s.before = steps[i-1].after
		} else if s.before.isZero() {
			s.before.View = l.InitialTopology().View()
			s.before.Loads = initialLoads(now.View)
		}
		s.after, s.until = now, now.at
		if i+1 < len(steps) {
			s.after, s.until = steps[i+1].before, steps[i+1].sentAt
		}
		if s.after.isZero() {
			s.after, s.unwatched = s.before, true
		}
	}
	return steps
}

// initialLoads returns the loads with which a playground has begun that now has the given view.
func initialLoads(now view.View) []view.LoadStatus {
	if writesIn(now).Kind == "" {
		return nil
	}
	return []view.LoadStatus{{Kind: view.LoadWrites, PerSecond: commands.ScenarioWritesPerSecond}}
}

// text returns the step's line as the user would type it.
func (s step) text() string {
	if s.Node == "" || s.Node == anyNode {
		return withoutMark(s.Line)
	}
	return "@" + s.Node + " " + s.Line
}
