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
	if own, err = n.emptyFork(); err != nil {
		n.leave()
		return nil, nil, err
	}
	sizes := n.sizes()
	n.leave()
	for i, size := range sizes {
		own.ks.DB(i).Expect(size[0], size[1]) // slow for many keys, so not under the lock
	}
	if !n.enter() {
		own.Kill()
		return nil, nil, errNodeEnded
	}
	player = own.takeClient(c)
	if !n.copyKeys(own.ks) {
		own.Kill()
		return nil, nil, errNodeEnded
	}
	n.leave()
	return own, player, nil
}

// sizes returns how many keys and expiry times each database has.
func (n *Node) sizes() (list [][2]int) {
	for i := range n.ks.Databases() {
		list = append(list, [2]int{n.ks.DB(i).Len(), n.ks.DB(i).Expires()})
	}
	return list
}

// emptyFork returns a copy of the node without the data.
func (n *Node) emptyFork() (*Node, error) {
	cfg := n.cfg
	cfg.Observe, cfg.SetTitle, cfg.Trouble, cfg.Crashed, cfg.OwnProcess = nil, nil, nil, nil, false
	cfg.Served = nil
	own, err := n.another(cfg, n.set.Clone())
	if err != nil {
		return nil, fmt.Errorf("copying the node: %w", err)
	}
	own.runID, own.startedAt, own.history = n.runID, n.startedAt, n.history
	own.follower.Follower = n.follower.CopyFor(followerNode{own})
	own.persist.lastOK, own.settings.minReplicas = n.persist.lastOK, max(0, n.settings.minReplicas-n.goodReplicas())
	if _, err := own.access.users.Load("fork", strings.Join(n.access.users.Lines(), "\n")); err != nil {
		own.Kill()
		return nil, fmt.Errorf("copying the users: %w", err)
	}
	return own, nil
}

// takeClient creates a client in the fork with the state of c, which is a client of the original node.
func (n *Node) takeClient(c *client) *client {
	own := n.newClient(nil, c.addr, c.laddr)
	own.id, own.name, own.db, own.authed = c.id, c.name, n.ks.DB(c.db.ID), c.authed
	own.w.Proto = c.w.Proto
	own.flags = c.flags & (flagDirtyExec | flagDirtyCAS | flagAsking | flagReadOnly | flagDebug)
	if own.user = nil; c.user != nil {
		own.user = n.access.users.Find(c.user.Name)
	}
	if c.multi != nil {
		own.multi = &multi{flags: c.multi.flags, lacks: c.multi.lacks, size: c.multi.size}
		for _, q := range c.multi.queue {
			own.multi.queue = append(own.multi.queue, queued{n.ownSpec(q.argv), q.argv})
		}
	}
	return own
}

// ownSpec returns this node's Spec of a command that another node with the same table has found.
func (n *Node) ownSpec(argv [][]byte) *command.Spec {
	spec, _ := n.table.Lookup(argv)
	return spec
}

// copyBuckets is how many buckets of the keyspace are copied before others may take the lock.
const copyBuckets = 256

// copyKeys copies all keys as they are at the time of the call. The lock is held, but others may take it in between. If the node ends
// meanwhile, copyKeys returns false, without the lock.
func (n *Node) copyKeys(to *store.Keyspace) bool {
	hooks := to.Hooks
	to.Hooks, to.Expiry, to.Now = store.Hooks{}, store.ExpiryIgnore, n.ks.Now
	defer func() { to.Hooks = hooks }()
	n.endCopying() // a copy for another fork
	snap := n.ks.BeginWalk(func(k store.Saved) { copyKey(to, n.ks, k) })
	if snap == nil { // another walk is running, so this copy must be made in one go
		n.copyAtOnce(to)
		return true
	}
	n.copying = snap
	for n.copying == snap && !snap.Step(copyBuckets) {
		n.leave()
		thread.Yield()
		if !n.enter() {
			return false
		}
	}
	if n.copying == snap {
		n.endCopying()
	}
	return true
}

// endCopying completes the running copy at once, because there can be only one walk over the keyspace at a time.
func (n *Node) endCopying() {
	if snap := n.copying; snap != nil {
		n.copying = nil
		for !snap.Step(copyBuckets) {
		}
		snap.Close()
	}
}

func (n *Node) copyAtOnce(to *store.Keyspace) {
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
