package lab

import (
	"context"
	"testing"

	"redislab/lab/commands"
	"redislab/lab/internal/runtime/caller"
)

// WaitReady waits until the lab is ready, and every replica has what its master had when the wait began. So whatever
// was written before the call can be read from the replicas after it. Its error lists what is missing. If ctx has no
// deadline, it gives up after eight minutes at most.
//
// A lab is ready when every node answers, and every replica has its link up, has loaded its master's data, and counts
// as online at its master. Sentinels must know each other and the replicas, and be enough for a failover. They must be
// able to promote a replica, unless the topology gives priority 0 to all replicas.
//
// A folder of [Dir] may keep a state that never gets ready, such as an open slot. So the call that completes a start
// there, as in [Run], only needs a working master for every slot and group. An event of the kind [view.EventKeptData]
// then says what is still open. Without such masters, the call fails within 30 seconds of the last progress.
func (l *Lab) WaitReady(ctx context.Context) error { return l.parts.Launch.WaitReady(ctx) }

// WaitFailover waits until every running sentinel gives the same address for the named master, one other than before,
// and the node there says that it is a master. It returns that node. By then, clients that ask sentinels have been
// told. Only a sentinel that faults keep from hearing about the new master may still give the old address, until
// [Lab.Heal]. before is the address of the old master, or its ID.
//
// The error says which rule prevents a failover, and at which sentinel. If ctx has no deadline, WaitFailover gives up
// after eight minutes at most.
func (l *Lab) WaitFailover(ctx context.Context, name, before string) (*Node, error) {
	n, err := l.parts.Fleet.WaitFailover(ctx, name, before)
	return l.handle(n), err
}

// WaitMasterOf waits until a key has another master than before and every running node knows it, so that each sends
// clients there. It doesn't wait for nodes that faults keep from hearing others. Its error says why no replica is
// elected. If ctx has no deadline, it gives up after eight minutes at most.
//
// A go-redis client that is already in use may ask the old master for up to a minute more, and these commands fail.
// It reloads its slot map when a node redirects it, when you call its ReloadState, or after its
// ClusterStateReloadInterval. Since 9.24, a client without a Dialer also does so when it can't connect to a node,
// until PoolSize connections have failed.
func (l *Lab) WaitMasterOf(ctx context.Context, key string, before *Node) (*Node, error) {
	n, err := l.parts.Fleet.WaitMasterOf(ctx, key, before.node)
	return l.handle(n), err
}

// Meanwhile runs f while the test continues: for example a scenario's Play. [Lab.Settle] waits for f, and fails the
// test if f returns an error. The context ends with the lab.
func (l *Lab) Meanwhile(f func(ctx context.Context) error) { l.parts.Fleet.Life.StartTask(f) }

// Settle brings the lab back to health, so that the test can look at what is left of its data. It waits for the faults
// that are still to come (see [Lab.Meanwhile]), heals all links, repairs all nodes, finishes open moves of slots, and
// waits until the lab is ready. The test fails at once if the lab doesn't recover.
func (l *Lab) Settle(t testing.TB) {
	t.Helper()
	if err := l.parts.Commands.Settle(caller.Enter(t.Context()), commands.SettleTimeout); err != nil {
		t.Fatal(err)
	}
}

// WaitRecovered waits until Redis serves again, and repairs nothing: a master that has been replaced stays dead. That
// is when to check that your service has recovered too, since the node that [Lab.Settle] revives can cure a stuck
// client. Like Settle, it first waits for the faults that are still to come, and fails the test at once if Redis
// doesn't recover.
func (l *Lab) WaitRecovered(t testing.TB) {
	t.Helper()
	if err := l.parts.Commands.WaitRecovered(t.Context(), commands.SettleTimeout); err != nil {
		t.Fatal(err)
	}
}
