package promise

import (
	"testing"
	"time"

	"redislab/exercises/suite"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/miniredis"
	"redislab/node"
	"redislab/node/testkit/testset"
)

// The manual shows these lines without a test around them.

// README.md
func TestFirstLines(t *testing.T) {
	testset.All.Only(t)
	l := inproc.Run(t, lab.Sentinel(3, 2), lab.Strict()) // three sentinels, a master and two replicas
	l.Master(t).Kill()
}

// lab/docs/TESTS.md
func TestOptions(t *testing.T) {
	testset.All.Only(t)
	t.Chdir(t.TempDir()) // for lab-data

	topology := lab.Sentinel(3, 2,
		lab.Set("down-after-milliseconds", "1500"), // for the sentinels
		lab.Speaks("7.2"),                          // a version: 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0 or valkey-9.1
	).With(
		lab.Set("maxmemory", "100mb"),                  // a line of redis.conf, for all data nodes
		lab.Set("user", "app on >secret ~app:* +@all"), // an ACL user
	).WithNode("node-3", lab.Set("replica-priority", "0"))

	l := inproc.Run(t, topology,
		lab.Strict(), // fails the test if one of its faults does nothing
		lab.WithPassword("secret"),
		lab.WithTLS(),       // give your client l.TLSConfig()
		lab.Dir("lab-data"), // keeps the logs and data after the test; l.Reset then fails
	)
	if err := l.Master(t).Client().Set(t.Context(), "order:7", "tea", 0).Err(); err != nil {
		t.Error(err)
	}
}

// lab/docs/TESTS.md
func TestNetworkFaults(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		old := l.Master(t)
		l.Drop("client", "*", 0.1) // 10% packet loss
		l.Partition([]string{"node-1", "sentinel-1"}, []string{"node-2", "node-3", "sentinel-2", "sentinel-3"})
		old.Client().Ping(t.Context()) // a strict lab wants the packet loss to meet a connection
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
			t.Error(err)
		}
	}, lab.Strict())
}

// lab/miniredis/README.md
func TestMiniredisWithAFault(t *testing.T) {
	testset.All.Only(t)
	s := miniredis.RunT(t)
	s.Lab().Delay("client", "master", 200*time.Millisecond)
	if err := s.Lab().Master(t).Client().Ping(t.Context()).Err(); err != nil {
		t.Error(err)
	}
}

// exercises/REFERENCE.md
func TestLessons(t *testing.T) { suite.RunFolder(t, "testdata/lessons") }

// go doc redislab/node, whose example lacked AnyPort in the release, and so never ran.
func TestStartANode(t *testing.T) {
	ctx := t.Context()
	n, err := node.Start(ctx, node.Config{Args: []string{"--port", "0", "--bind", "127.0.0.1"}, AnyPort: true})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Kill()
	t.Log(n.Addr())
}
