package clusteradmin_test

import (
	"context"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

type node struct {
	clusteradmin.Node // for the methods that no test calls
	*testkit.Server
	id      string
	version version.Version
	client  *redis.Client
}

func (n node) ID() string               { return n.id }
func (n node) ClusterID() string        { return "id-" + n.id }
func (n node) Host() string             { return "h" }
func (n node) Port() int                { return 1 }
func (n node) Spec() backend.NodeSpec   { return backend.NodeSpec{} }
func (n node) Version() version.Version { return n.version }

func (n node) Do(ctx context.Context, args ...any) *redis.Cmd { return n.client.Do(ctx, args...) }

func (n node) Batch(ctx context.Context, commands [][]string) ([]redis.Cmder, error) {
	return goredis.Batch(ctx, n.client, commands)
}

func newNode(t *testing.T, id string, v version.Version) node {
	s := testkit.NewServer(t, testkit.Replies{"info": "", "cluster": "task", "cluster countkeysinslot": 2})
	c := redis.NewClient(&redis.Options{Dialer: s.DialAddr, Protocol: 2, ReadTimeout: -1})
	t.Cleanup(func() { _ = c.Close() })
	return node{nil, s, id, v, c}
}

func TestChecks(t *testing.T) {
	n := newNode(t, "a", version.Redis88)
	testkit.Must(t, clusteradmin.CheckAtomic(n, true))
	testkit.Match(t, "CheckAtomic of our node", clusteradmin.CheckAtomic(n, false), "a has no atomic slot migration…")
	testkit.Equal(t, "Auth", clusteradmin.Admin(n).Auth, nil)
	for _, c := range []struct{ known, keyspace, want string }{
		{"1", "", "<nil>"}, {"3", "", "…other nodes that it knows: 2"}, {"1", "db0:keys=4,expires=0", "…keys: 4"},
	} {
		n.Set("cluster info", "cluster_known_nodes:"+c.known)
		n.Set("info", c.keyspace)
		testkit.Match(t, "CheckEmpty", clusteradmin.CheckEmpty(t.Context(), n), c.want)
	}
}

func TestAtomicMigration(t *testing.T) {
	const onValkey, onRedis = version.Valkey91, version.Redis88
	for _, c := range []struct {
		version        version.Version
		source, target string // the job that each lists
		want, sent     string
	}{
		{onValkey, "slot_ranges 1-2 state busy", "", "busy, <nil>", "…MIGRATESLOTS SLOTSRANGE 1 2 NODE id-b…"},
		{onValkey, "slot_ranges 1-2 state failed message OOM", "", ", node a: failed: OOM", "…"},
		{onValkey, "", "slot_ranges 1-2 state success", ", <nil>", "…"},
		{onValkey, "slot_ranges 3-3 state success", "", ", a no longer knows of the migration", "…"},
		{onRedis, "", "id task state completed", ", <nil>", "…MIGRATION IMPORT 1 2…"},
		{onRedis, "", "id task state failed last_error OOM", ", node b: failed: OOM", "…CANCEL ID task"},
		{onRedis, "", "", ", b no longer knows of the migration", "…"},
	} {
		from, to := newNode(t, "a", c.version), newNode(t, "b", c.version)
		move, err := clusteradmin.StartAtomic(t.Context(), from, to, []int{1, 2})
		testkit.Must(t, err)
		from.Set("cluster", []any{strings.Fields(c.source)})
		to.Set("cluster", []any{strings.Fields(c.target)})
		testkit.Equal(t, "Keys", move.Keys, 4)
		testkit.Equal(t, "Poll", testkit.List(move.Poll(t.Context())), c.want)
		testkit.Match(t, "commands", from.Received()+to.Received(), c.sent)
	}
}

// cluster returns the masters a, b and c, with ten slots each from 0 on. a is moving slots 1 and 2 to b.
func cluster() (v view.View) {
	ids := []string{"a", "b", "c"}
	for _, id := range ids {
		c := &view.ClusterView{}
		for i, other := range ids {
			slots := []view.Slots{{First: 10 * i, Last: 10*i + 9}}
			c.Members = append(c.Members, view.Member{NodeID: other, Me: other == id, Role: view.Master, Slots: slots})
		}
		v.Nodes = append(v.Nodes, view.NodeView{ID: id, State: view.StateUp, Role: view.Master, Cluster: c})
	}
	v.Nodes[0].Cluster.Open = []view.OpenSlot{{Slot: 1, From: "a", To: "b"}, {Slot: 2, From: "a", To: "b"}}
	return v
}

func TestRepairs(t *testing.T) {
	type nodes = []view.NodeView
	for want, change := range map[string]func(nodes){
		"[{[1 2] a [b]}], []":              func(nodes) {},
		"[{[1] a []} {[2] a [b]}], []":     func(n nodes) { n[0].Cluster.Open[0].To = "removed" },
		"[{[1 2] a [c]}], []":              func(n nodes) { n[1].Role, n[1].MasterID = view.Replica, "c" },
		"[], [b may have keys of slot 1…":  func(n nodes) { n[1].Silent = true },
		"[], [a and b both claim slot 1]":  func(n nodes) { n[1].Cluster.Me().Slots[0].First = 0 },
		"[], [slot 1 has no working…":      func(n nodes) { n[0].Cluster.Me().Slots = nil },
		"[], [c does not know yet that b…": func(n nodes) { n[2].Cluster.Member("b").Role = view.Replica },
	} {
		v := cluster()
		change(v.Nodes)
		testkit.Match(t, "Repairs", testkit.List(clusteradmin.FindOpenSlots(v, nil).Repairs()), want)
	}
}

func TestSuccessorOfACutOffMasterTakesItsSlots(t *testing.T) {
	v := cluster()
	v.Faults = []view.Fault{{Kind: rule.Cut, From: "b", To: "*"}}
	v.Nodes[0].Cluster.Member("b").Health = view.HealthFail
	won := view.Event{Node: "c", Kind: event.ClusterWon, Fields: map[string]string{"master": "b"}}
	open := clusteradmin.FindOpenSlots(v, []view.Event{won})
	open.Strays["a"] = []int{20}
	testkit.Equal(t, "Repairs", testkit.List(open.Repairs()), "[{[1 2] a [c]} {[20] c [a]}], []")
	testkit.Match(t, "Orphans", open.Orphans(), "map[c:[10 11 12 13 14 15 16 17 18 19]]")
}
