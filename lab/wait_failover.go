package lab

import (
	"context"
	"sync"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// WaitFailover waits until every running sentinel gives the same address for the named master, one other than before, and the node there
// says that it is a master. It returns that node. By then, clients that ask sentinels have been told. Only a sentinel that faults keep
// from hearing about the new master may still give the old address, until [Lab.Heal]. before is the address of the old master, or its ID.
//
// The error says which rule prevents a failover, and at which sentinel. If ctx has no deadline, WaitFailover gives up after eight minutes
// at most.
func (l *Lab) WaitFailover(ctx context.Context, name, before string) (*Node, error) {
	if err := view.CheckWatched(l.freshView(), name); err != nil {
		return nil, err
	}
	if old := l.Node(before); old != nil {
		before = old.Addr()
	}
	var id string
	err := l.life.WaitUntilMet(ctx, say.Textf("no failover of %s", "%s 没有发生故障转移", name), func() (why []say.Text) {
		id, why = view.NewMaster(l.freshView(), name, before)
		return why
	})
	return l.Node(id), err
}

// knownMasters is what wait-failover compares with.
type knownMasters struct {
	mu      sync.Mutex
	masters []view.Incumbent // nil for the topology's masters; replaced, but never changed
}

func (k *knownMasters) get() []view.Incumbent {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.masters
}

func (k *knownMasters) set(masters []view.Incumbent) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.masters = masters
}

// incumbents returns the masters that wait-failover compares with.
func (l *Lab) incumbents() []view.Incumbent {
	if known := l.knownMasters.get(); known != nil {
		return known
	}
	return l.Topology().plan().Incumbents()
}

// waitAnyFailover waits until a master has been replaced since noteMastersUnless, and returns the ID of the new master.
func (l *Lab) waitAnyFailover(ctx context.Context, timeout time.Duration) (id string, err error) {
	before := l.incumbents()
	if len(before) == 0 {
		return "", say.Errorf("only sentinels and clusters replace a master, so there is no failover to wait for",
			"只有哨兵和集群会替换主节点，所以这里不会发生故障转移")
	}
	ctx, cancel := l.life.WithClockTimeout(ctx, timeout)
	defer cancel()
	err = l.life.WaitUntilMet(ctx, say.Textf("no failover", "没有发生故障转移"), func() (why []say.Text) {
		id, why = view.Successor(l.freshView(), before)
		return why
	})
	return id, l.noteMastersUnless(err)
}

// noteMastersUnless records the present masters for the next wait-failover if err is nil. It returns err.
func (l *Lab) noteMastersUnless(err error) error {
	if err == nil {
		l.knownMasters.set(view.Incumbents(l.lastView()))
	}
	return err
}

// WaitMasterOf waits until a key has another master than before and every running node knows it, so that each sends clients there. It doesn't
// wait for nodes that faults keep from hearing others. Its error says why no replica is elected. If ctx has no deadline, it gives up after
// eight minutes at most.
//
// A go-redis client that is already in use may ask the old master for up to a minute more, and these commands fail.
// It reloads its slot map when a node redirects it, when you call its ReloadState, or after its
// ClusterStateReloadInterval. Since 9.24, a client without a Dialer also does so when it can't connect to a node,
// until PoolSize connections have failed.
func (l *Lab) WaitMasterOf(ctx context.Context, key string, before *Node) (*Node, error) {
	if !l.Topology().isCluster() {
		return nil, errNoCluster
	}
	var now *Node
	err := l.life.WaitUntilMet(ctx, say.Textf("no new master of %q", "%q 还没有新的主节点", key), func() []say.Text {
		v := l.freshView()
		n, err := l.slotOwnerInView(v, SlotOf(key))
		switch {
		case err != nil:
			return []say.Text{say.Textf("%s%s", "%s%s", err, view.WhyNoSuccessor(v, before.ID()))}
		case n == before:
			return []say.Text{say.Textf("%s is still master%s", "%s 仍是主节点%s", n.ID(), view.WhyNoSuccessor(v, n.ID()))}
		}
		if o := v.Node(n.ID()); o.Role != Master || o.Cluster == nil || !o.Cluster.OK {
			return []say.Text{say.Textf("%s does not serve its slots yet", "%s 还没有开始服务它的槽", n.ID())}
		}
		now = n
		return view.UnawareOfOwner(v, SlotOf(key), n.ID())
	})
	return now, err
}
