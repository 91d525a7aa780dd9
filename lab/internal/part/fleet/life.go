package fleet

import (
	"context"
	"errors"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/hostnames"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/part/journal"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// New returns a fleet without nodes.
func New(b backend.Backend, hooks Hooks) *Fleet {
	fl := &Fleet{backend: b, hooks: hooks}
	fl.Ctx, fl.cancel = context.WithCancel(context.Background())
	fl.Life = lifetime.New(fl.Ctx, b)
	fl.Journal = journal.New(b.Clock(), hooks.IsFault)
	leases := func() []*addresses.Lease {
		return lists.Map(fl.Nodes(), func(n *Node) *addresses.Lease { return n.Lease })
	}
	fl.Addresses = addresses.New(b, leases, fl.Publish)
	fl.poller = poll.New(fl.Life, &fl.Stream, fl.Addresses.NodeIDs)
	orchestrated := func() []orchestrate.Node { return lists.Map(fl.Nodes(), AsOrchestrated) }
	fl.Orchestrator = orchestrate.New(orchestrated, fl.Life, fl.Publish)
	hasRecord := func(n *Node, asker string) bool { return fl.Orchestrator.HasRecord(n, asker) }
	fl.Names = hostnames.New(fl, fl.Publish, hasRecord)
	fl.KeyTime.backend = b
	fl.measureOverload()
	return fl
}

// BeginClose makes the fleet refuse new nodes. It reports false if that has happened before.
func (fl *Fleet) BeginClose() bool {
	fl.mu.Lock()
	defer fl.mu.Unlock()
	wasClosed := fl.closed
	fl.closed = true
	return !wasClosed
}

// Cancel ends Ctx, and with it what runs in the background.
func (fl *Fleet) Cancel() { fl.cancel() }

// Release frees all that a fleet whose nodes have ended still holds: the backend, goroutines, locks and a temporary
// folder.
func (fl *Fleet) Release() error {
	if clock, ok := fl.ControlClock(); ok {
		clock.Resume() // for whoever still sleeps on it
	}
	fl.poller.Close()
	backendErr := fl.backend.Close()
	fl.Life.Join()
	fl.Stream.Close()
	fl.folderLocks.Release()
	if !fl.isTempDir {
		return backendErr
	}
	if err := files.RemoveAll(fl.dir); err != nil {
		return errors.Join(backendErr, say.Errorf("removing the lab's folder: %w", "删除实验环境的目录：%w", err))
	}
	return backendErr
}
