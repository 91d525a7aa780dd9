package clusteradmin

import (
	"cmp"
	"context"
	"sync"
)

// sideBySide sends each command on a connection of its own, and returns the first error.
//
// That is for Valkey's CLUSTER SETSLOT, which blocks its connection until the replicas have it, and then makes the node save nodes.conf and
// tell the other nodes. In a pipeline, each command pays for all that. Commands that wait together share the cost: 64 are nine times as fast.
func sideBySide(ctx context.Context, n Node, commands [][]string) error {
	errs := make([]error, len(commands))
	var sending sync.WaitGroup
	for i, c := range commands {
		sending.Go(func() {
			for range 3 { // on a busy machine, the replicas may miss the time limit; the master has then changed nothing
				if errs[i] = n.run(ctx, c); !Refused(errs[i], "NOREPLICAS") {
					return
				}
			}
		})
	}
	sending.Wait()
	return cmp.Or(errs...)
}
