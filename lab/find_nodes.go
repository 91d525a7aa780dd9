package lab

import (
	"context"
	"errors"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/poll"
)

// Master returns the node that is master at this moment. The test t fails at once when there is none, or more than one.
// A node's ID says nothing about its role: a failover gives the role to another node. In a cluster, use [Lab.MasterOf].
//
//	l.Master(t).Kill()
func (l *Lab) Master(t testing.TB) *Node {
	t.Helper()
	n, err := l.parts.Fleet.FindMaster(t.Context())
	isClusterMaster := func(s NodeSpec) bool { return s.Cluster && s.Follows == "" }
	if err != nil && len(lists.Filter(l.Topology().Nodes, isClusterMaster)) > 1 {
		l.parts.Audit.NoteMistake()
		t.Fatal(err.Error() + `; in a cluster, ask for the master of a key: l.MasterOf(t, "user:7")`)
	}
	if err != nil {
		t.Fatal(err)
	}
	return l.handle(n)
}

// MasterOf returns the node that is now the master of a key's slot. The test t fails at once when there is none.
//
//	l.MasterOf(t, "user:7").Kill()
func (l *Lab) MasterOf(t testing.TB, key string) *Node {
	t.Helper()
	n, err := l.FindOwner(t.Context(), SlotOf(key))
	if errors.Is(err, poll.ErrNoCluster) {
		l.parts.Audit.NoteMistake()
		t.Fatal(err.Error() + "; without a cluster, use l.Master(t)")
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// ReplicaOf returns a replica of the node that is now the master of a key's slot. The test t fails at once when there
// is none.
func (l *Lab) ReplicaOf(t testing.TB, key string) *Node {
	t.Helper()
	m := l.MasterOf(t, key)
	replicas, err := l.parts.Fleet.FindReplicas(t.Context(), m.node)
	if err != nil {
		t.Fatal(err)
	}
	if len(replicas) == 0 {
		t.Fatalf("%s, the master of %q, has no replica now", m.ID(), key)
	}
	return l.handle(replicas[0])
}

// FindOwner returns the current master of a slot, according to most of the nodes that answer.
func (l *Lab) FindOwner(ctx context.Context, slot int) (*Node, error) {
	n, err := l.parts.Fleet.FindOwner(ctx, slot)
	return l.handle(n), err
}
