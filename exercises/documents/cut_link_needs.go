package documents

import (
	"context"
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// noFaultsExceptBetween is like expect.NoFaults, for a step in which the learner cuts one link.
func noFaultsExceptBetween(a, b string) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		ends := []string{r.Expand(a), r.Expand(b)}
		isOther := func(f lab.Fault) bool { return !slices.Contains(ends, f.From) || !slices.Contains(ends, f.To) }
		faults := r.Lab.Faults()
		if len(faults) > 0 && !slices.ContainsFunc(faults, isOther) {
			return nil
		}
		return expect.NoFaults(ctx, r)
	}
}

// unlessCut returns a need that applies only while no link has a fault.
func unlessCut(need kit.Need) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		if len(r.Lab.Faults()) > 0 {
			return nil
		}
		return need(ctx, r)
	}
}
