package node

import (
	"fmt"
	"strings"

	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/thread"
)

// fork returns a copy of the node that nobody else knows, as Redis gets one by fork(2). The copy has the data of this moment, and
// changes to it have no effect elsewhere. It listens nowhere, saves nothing, has no replicas and knows no cluster, so it serves all
// slots. player is the counterpart of c in the copy. The caller must end the copy with Kill. fork is called without the lock, and the
// node serves others meanwhile.
func (n *Node) fork(c *client) (own *Node, player *client, err error) {
	if !n.enter() {
		return nil, nil, errNodeEnded
	}
	n.stats.totalForks++
	if own, err = n.newEmptyFork(); err != nil {
		n.leave()
		return nil, nil, err
	}
	sizes := n.dbSizes()
	n.leave()
	for i, size := range sizes {
		own.ks.DB(i).Expect(size[0], size[1]) // slow for many keys, so not under the lock
	}
	if !n.enter() {
		own.Kill()
		return nil, nil, errNodeEnded
	}
	player = own.cloneClientIntoFork(c)
	if !n.copyKeysToFork(own.ks) {
		own.Kill()
		return nil, nil, errNodeEnded
	}
	n.leave()
	return own, player, nil
}

// dbSizes returns how many keys and expiry times each database has.
func (n *Node) dbSizes() (list [][2]int) {
	for i := range n.ks.Databases() {
		list = append(list, [2]int{n.ks.DB(i).Len(), n.ks.DB(i).Expires()})
	}
	return list
}

// newEmptyFork returns a copy of the node without the data.
func (n *Node) newEmptyFork() (*Node, error) {
	cfg := n.cfg
	cfg.Observe, cfg.SetTitle, cfg.Trouble, cfg.Crashed, cfg.OwnProcess = nil, nil, nil, nil, false
	cfg.Served, cfg.embedded = nil, nil
	own, err := n.newFork(cfg, n.directives.Clone())
	if err != nil {
		return nil, fmt.Errorf("copying the node: %w", err)
	}
	own.runID, own.startedAt, own.replHistory = n.runID, n.startedAt, n.replHistory
	own.replica.Follower = n.replica.CopyFor(replicaMachineHost{own})
	own.saveState.lastSaveOK, own.settings.minReplicas = n.saveState.lastSaveOK, max(0, n.settings.minReplicas-n.countGoodReplicas())
	if _, err := own.acl.users.Load("fork", strings.Join(n.acl.users.Lines(), "\n")); err != nil {
		own.Kill()
		return nil, fmt.Errorf("copying the users: %w", err)
	}
	return own, nil
}

// cloneClientIntoFork creates a client in the fork with the state of c, which is a client of the original node.
func (n *Node) cloneClientIntoFork(c *client) *client {
	own := n.newClient(nil, c.addr, c.laddr)
	own.id, own.name, own.db, own.authenticated = c.id, c.name, n.ks.DB(c.db.ID), c.authenticated
	own.w.Proto = c.w.Proto
	own.flags = c.flags & (flagDirtyExec | flagDirtyCAS | flagAsking | flagReadOnly | flagDebugNextScript)
	if own.user = nil; c.user != nil {
		own.user = n.acl.users.Find(c.user.Name)
	}
	if c.multi != nil {
		own.multi = &transaction{combinedFlags: c.multi.combinedFlags, missingFlags: c.multi.missingFlags, argBytes: c.multi.argBytes}
		for _, q := range c.multi.queue {
			own.multi.queue = append(own.multi.queue, queuedCommand{n.localCommandSpec(q.argv), q.argv})
		}
	}
	return own
}

// localCommandSpec returns this node's Spec of a command that another node with the same table has found.
func (n *Node) localCommandSpec(argv [][]byte) *command.Spec {
	spec, _ := n.commandTable.Lookup(argv)
	return spec
}

// bucketsPerCopyStep is how many buckets of the keyspace are copied before others may take the lock.
const bucketsPerCopyStep = 256

// copyKeysToFork copies all keys as they are at the time of the call. The lock is held, but others may take it in between. If the node ends
// meanwhile, copyKeysToFork returns false, without the lock.
func (n *Node) copyKeysToFork(to *store.Keyspace) bool {
	hooks := to.Hooks
	to.Hooks, to.Expiry, to.Now = store.Hooks{}, store.ExpiryIgnore, n.ks.Now
	defer func() { to.Hooks = hooks }()
	n.finishForkCopy() // a copy for another fork
	snap := n.ks.BeginWalk(func(k store.Saved) { copyKey(to, n.ks, k) })
	if snap == nil { // another walk is running, so this copy must be made in one go
		n.copyKeysLocked(to)
		return true
	}
	n.forkWalk = snap
	for n.forkWalk == snap && !snap.Step(bucketsPerCopyStep) {
		n.leave()
		thread.Yield()
		if !n.enter() {
			return false
		}
	}
	if n.forkWalk == snap {
		n.finishForkCopy()
	}
	return true
}

// finishForkCopy completes the running copy at once, because there can be only one walk over the keyspace at a time.
func (n *Node) finishForkCopy() {
	if snap := n.forkWalk; snap != nil {
		n.forkWalk = nil
		for !snap.Step(bucketsPerCopyStep) {
		}
		snap.Close()
	}
}

func (n *Node) copyKeysLocked(to *store.Keyspace) {
	for i := range n.ks.Databases() {
		db := n.ks.DB(i)
		db.Each(func(key string, o *store.Object) bool {
			at, _ := db.ExpireAt([]byte(key))
			copyKey(to, n.ks, store.Saved{DB: i, Key: key, Object: o, ExpireAt: at})
			return true
		})
	}
}

func copyKey(to, from *store.Keyspace, k store.Saved) {
	db := to.DB(k.DB)
	o, _ := db.Load(strings.Clone(k.Key), k.Object.Clone())
	to.SetIdle(o, from.Idle(k.Object)) // only one of the two is kept, depending on maxmemory-policy
	to.SetFreq(o, uint8(from.Freq(k.Object)))
	if k.ExpireAt != 0 {
		db.SetExpire([]byte(k.Key), k.ExpireAt)
	}
}
