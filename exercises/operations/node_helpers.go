package operations

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// restart returns an action that restarts a node.
func restart(id string) expect.Action {
	return replkit.OnNode(id, func(ctx context.Context, _ *kit.Run, n *lab.Node) error { return n.Restart(ctx) })
}

// loadBeginsLogLine is what a replica logs after it has dropped its old data. Redis 8.8 and Valkey 9.1 log the first text before that.
const loadBeginsLogLine = "Loading DB in memory|Loading RDB produced"

// lastLogLines returns the lines of a node's log that contain these texts, in this order. It begins at the last line with the first text.
// A text may list alternatives, separated by "|".
func lastLogLines(r *kit.Run, node string, parts ...string) (lines []string, err error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	matches := expect.LogMatcher(n)
	has := func(line, part string) bool {
		if part == loadBeginsLogLine && n.Version().Behaves(version.Valkey81) && !r.Lab.Backend().Capabilities().RealRedis {
			part += "|Finished with success" // our node logs nothing between the flush and the end of the load
		}
		return slices.ContainsFunc(strings.Split(part, "|"), func(text string) bool { return matches(line, text) })
	}
	for _, l := range r.Logs(n) {
		if has(l, parts[0]) {
			lines = nil
		}
		for len(lines) < len(parts) && has(l, parts[len(lines)]) {
			lines = append(lines, l)
		}
	}
	return lines, nil
}

// standaloneMasters returns a topology of masters that don't know each other.
func standaloneMasters(ids ...string) lab.Topology {
	return replkit.WithMasters(lab.Topology{Name: "masters"}, ids...)
}
