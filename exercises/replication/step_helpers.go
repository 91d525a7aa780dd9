package replication

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/base/files"
)

// wipeData returns an action that deletes the files of a stopped node, except its configuration and its log.
func wipeData(id string) expect.Action {
	return replkit.OnNode(id, func(_ context.Context, _ *kit.Run, n *lab.Node) error {
		entries, err := os.ReadDir(n.Dir())
		for _, e := range entries {
			path := filepath.Join(n.Dir(), e.Name())
			if path != n.ConfigFile() && path != n.Part().LogFile() {
				err = errors.Join(err, files.RemoveAll(path))
			}
		}
		return err
	})
}

// storeOffset returns an action that stores the current end of node-1's stream.
func storeOffset(into kit.Key[int64]) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		_, offset, err := replkit.ReplIDAndOffset(ctx, r, node1)
		into.Set(r, offset)
		return err
	}
}

// callsDuring runs an action and returns how often each of the three nodes has run a command meanwhile.
func callsDuring(ctx context.Context, r *kit.Run, command string, do expect.Action) (calls [3]int64, err error) {
	count := func(ctx context.Context, r *kit.Run) error {
		for i, id := range []string{node1, node2, node3} {
			n, err := expect.Calls(ctx, r, id, command)
			if err != nil {
				return err
			}
			calls[i] = n - calls[i]
		}
		return nil
	}
	err = expect.Sequence(count, do, count)(ctx, r)
	return calls, err
}
