package poll_test

import (
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

type node struct {
	spec     backend.NodeSpec
	instance backend.Instance
	*testkit.Server
}

func (n *node) Spec() backend.NodeSpec        { return n.spec }
func (n *node) State() view.NodeState         { return view.StateUp }
func (n *node) Instance() backend.Instance    { return n.instance }
func (n *node) ReaderConn() *adminconn.Conn   { return adminconn.New(n.Dial, "") }
func (n *node) NameMembers(*view.ClusterView) {}

// inProcess is an instance that shows its state without commands.
type inProcess struct{ backend.Instance }

func (inProcess) SentinelView() (view.SentinelView, bool) {
	return view.SentinelView{MyID: "own"}, true
}
func (inProcess) ClusterView() (view.ClusterView, bool) { return view.ClusterView{MyID: "own"}, true }

type wallTime struct{ lifetime.Backend }

func (wallTime) Clock() clock.Clock { return clock.Wall{} }

// start returns a poller, and a function that polls the node.
func start(t *testing.T, n *node) (*poll.Poller, func() poll.Answer) {
	p := poll.New(lifetime.New(t.Context(), wallTime{}), &eventlog.Stream{}, func() map[string]string { return nil })
	return p, func() poll.Answer {
		p.Poll(t.Context(), []poll.Node{n}, time.Second, false)
		return p.Last(n)
	}
}

func TestSilentNodeKeepsItsAnswerAndDelaysOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{Server: testkit.NewServer(t, testkit.Replies{"info": "", "info replication": "role:master"})}
		p, ask := start(t, n)
		testkit.Equal(t, "answer", ask(), poll.Answer{Info: map[string]string{"role": "master"}})
		n.Set("info", testkit.Silence)
		began := time.Now()
		testkit.Equal(t, "IsSilent", ask().IsSilent, true)
		testkit.Equal(t, "role", ask().Info["role"], "master")
		testkit.Equal(t, "duration of both polls", time.Since(began), poll.Timeout)
		p.Reset(n)
		testkit.Equal(t, "after Reset", p.Last(n), poll.Answer{})
		p.Close()
		testkit.Equal(t, "after Close", ask(), poll.Answer{})
	})
}

func TestSentinel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replies := testkit.Replies{"info": "a:1", "sentinel myid": "asked", "sentinel masters": []any{}}
		n := &node{spec: backend.NodeSpec{Sentinel: true}, Server: testkit.NewServer(t, replies)}
		_, ask := start(t, n)
		testkit.Equal(t, "ID", ask().Sentinel.MyID, "asked")
		n.instance = inProcess{}
		testkit.Equal(t, "ID in this process", ask().Sentinel.MyID, "own")
	})
}

func TestCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replies := testkit.Replies{"info": "a:1", "cluster info": "", "cluster count-failure-reports": 1}
		n := &node{spec: backend.NodeSpec{Cluster: true}, Server: testkit.NewServer(t, replies)}
		_, ask := start(t, n)
		testkit.Match(t, "refusal", ask().Err, "asking for the cluster: ERR unknown command")
		n.Set("cluster nodes", `a h:1@2 myself,master - 0 0 1 connected 0
b h:3@4 master,fail? - 0 0 2 connected 1
c h:5@6 master - 0 0 3 connected 2
d h:7@8 master - 0 0 4 connected 3`)
		testkit.Match(t, "reports about b, with its own", ask().Cluster.Members[1].Why, "…: 2 (3 needed)…")
		n.instance = inProcess{}
		testkit.Equal(t, "ID in this process", ask().Cluster.MyID, "own")
		n.Set("info", "loading:1")
		testkit.Match(t, "while loading", ask().Err, "it is loading its data")
	})
}

func TestRefusals(t *testing.T) {
	for reply, want := range map[string]view.Refusal{
		"NOAUTH no": view.RefusedLogin, "NOPERM no": view.RefusedPermission, "BUSY script": view.RefusedBusy,
		"LOADING data": view.RefusedLoading, "ERR unknown command": view.RefusedOtherwise,
	} {
		synctest.Test(t, func(t *testing.T) {
			refusal := testkit.Raw("-" + reply + "\r\n")
			replies := testkit.Replies{"info": "a:1", "sentinel myid": "asked", "sentinel masters": []any{}}
			sentinel := &node{spec: backend.NodeSpec{Sentinel: true}, Server: testkit.NewServer(t, replies)}
			_, ask := start(t, sentinel)
			testkit.Equal(t, "IsSilent at first", ask().IsSilent, false)
			sentinel.Set("sentinel masters", refusal)
			testkit.Equal(t, "a sentinel that answers only INFO", testkit.List(ask().IsSilent, ask().Refusal),
				testkit.List(true, want))

			replies = testkit.Replies{"info": "a:1", "cluster": "a h:1@2 myself,master - 0 0 1 connected 0"}
			member := &node{spec: backend.NodeSpec{Cluster: true}, Server: testkit.NewServer(t, replies)}
			_, ask = start(t, member)
			testkit.Equal(t, "members at first", len(ask().Cluster.Members), 1)
			member.Set("cluster", refusal)
			if got := ask(); got.IsSilent || got.Cluster != nil {
				t.Errorf("a member that refuses CLUSTER: %+v, want its INFO without its old beliefs", got)
			}
			member.Set("info", refusal)
			testkit.Equal(t, "a member that refuses INFO", ask().Refusal, want)
		})
	}
}
