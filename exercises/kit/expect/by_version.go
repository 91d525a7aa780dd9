package expect

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/node/redis/version"
)

// ByVersion returns a check that is later for servers that have a change, and earlier for the others. It has the name of earlier: give it
// one that is true for both, with Named.
func ByVersion(change version.Version, earlier, later kit.Check) kit.Check {
	pick := func(r *kit.Run) kit.Check {
		if r.Version().Behaves(change) {
			return later
		}
		return earlier
	}
	c := earlier
	c.Within = max(earlier.Within, later.Within)
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) { return pick(r).Probe(ctx, r) }
	if earlier.Begin != nil || later.Begin != nil {
		c.Begin = func(ctx context.Context, r *kit.Run) error { return Sequence(pick(r).Begin)(ctx, r) }
	}
	if earlier.Lost != nil || later.Lost != nil {
		c.Lost = func(r *kit.Run) bool { return pick(r).Lost != nil && pick(r).Lost(r) }
	}
	return c
}

// LogMatcher returns a function that reports whether a line of the node's log contains a text of Redis. Valkey may write primary where
// the text has master.
func LogMatcher(n *lab.Node) func(line, text string) bool {
	if !n.Version().IsValkey() {
		return strings.Contains
	}
	valkey := strings.NewReplacer("master", "primary", "Master", "Primary", "MASTER", "PRIMARY")
	return func(line, text string) bool {
		return strings.Contains(line, text) || strings.Contains(line, valkey.Replace(text))
	}
}
