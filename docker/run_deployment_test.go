package docker_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/redis/go-redis/v9"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/docker"
	"redislab/lab"
	"redislab/node/testkit/testset"
)

// clientFromURL connects like a program that was given the connection string and knows nothing about the lab.
func clientFromURL(t *testing.T, d *docker.Deployment) redis.UniversalClient {
	t.Helper()
	url, err := d.ConnectionString(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var c redis.UniversalClient
	switch d.Topology().Nodes[0].Cluster {
	case true:
		o, err := redis.ParseClusterURL(url)
		if err != nil {
			t.Fatal(err)
		}
		o.ClusterStateReloadInterval = time.Second // the default is a minute
		o.TLSConfig = d.TLSConfig()
		c = redis.NewClusterClient(o)
	default:
		if len(d.Sentinels()) > 0 {
			o, err := redis.ParseFailoverURL(url)
			if err != nil {
				t.Fatal(err)
			}
			o.TLSConfig = d.TLSConfig()
			c = redis.NewFailoverClient(o)
			break
		}
		o, err := redis.ParseURL(url)
		if err != nil {
			t.Fatal(err)
		}
		o.TLSConfig = d.TLSConfig()
		c = redis.NewClient(o)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// checkSurvivesMasterKill kills the master of a key that a client uses. The client must be able to write again when there is another master.
func checkSurvivesMasterKill(t *testing.T, d *docker.Deployment, old *lab.Node) {
	t.Helper()
	c := clientFromURL(t, d)
	if err := c.Set(t.Context(), "k", "before", 0).Err(); err != nil {
		t.Fatal(err)
	}
	if err := old.Kill(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	for {
		err := c.Set(ctx, "k", "after", 0).Err()
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("no write since the master was killed: %v", err)
		}
	}
}

func TestRunCluster(t *testing.T) {
	skipWithoutEngine(t)
	d, err := docker.RunCluster(t.Context(), docker.Masters(3), docker.Replicas(1), docker.Set("cluster-node-timeout", "1000"))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	checkSurvivesMasterKill(t, d, d.MasterOf(t, "k"))
	t.Run("another container reaches the nodes at the same addresses", func(t *testing.T) { checkContainerJoinsNetwork(t, d) })
	checkURLKeepsDeadNode(t, d, d.Nodes()[len(d.Nodes())-2])
}

func checkURLKeepsDeadNode(t *testing.T, d *docker.Deployment, n *lab.Node) {
	t.Helper()
	before := must(d.ConnectionString(t.Context()))(t)
	if err := n.Kill(); err != nil {
		t.Fatal(err)
	}
	if after := must(d.ConnectionString(t.Context()))(t); after != before {
		t.Errorf("after a kill of %s, the connection string is %s, want %s", n.ID(), after, before)
	}
}

func TestRunSentinelOfRealRedis(t *testing.T) {
	skipWithoutEngine(t)
	testset.Peer(t, "redis-server")
	d, err := docker.RunSentinel(t.Context(), docker.RealRedis(), docker.Sentinels(3), docker.Replicas(1), docker.WithPassword("a&b c"),
		docker.SetWatched("down-after-milliseconds", "1000"), docker.SetWatched("failover-timeout", "5000"))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	checkSurvivesMasterKill(t, d, d.Master(t))
	checkURLKeepsDeadNode(t, d, d.Sentinels()[0])
}

// checkContainerJoinsNetwork runs a container in the deployment's network, as a user might. Its program asks a node for its health.
func checkContainerJoinsNetwork(t *testing.T, d *docker.Deployment) {
	network, err := d.NetworkMode(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	image := mustDocker(t, "inspect", "--format", "{{.Config.Image}}", network[len("container:"):])
	c, err := testcontainers.Run(t.Context(), image,
		testcontainers.WithEntrypoint("/redislab-node"), testcontainers.WithCmd("--health", "--port", fmt.Sprint(d.MasterOf(t, "k").Port())),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.NetworkMode = container.NetworkMode(network) }),
		testcontainers.WithWaitStrategy(wait.ForExit()))
	testcontainers.CleanupContainer(t, c)
	if err != nil {
		t.Fatal(err)
	}
	state, err := c.State(t.Context())
	if err != nil || state.ExitCode != 0 {
		t.Errorf("its health check ended with %v, %v", state, err)
	}
}

// BenchmarkRunCluster measures how long six nodes take until all slots are served and all replicas are in sync, when the image already
// exists: go test ./docker -run - -bench . -benchtime 20x
func BenchmarkRunCluster(b *testing.B) {
	if err := checkEngineReachable(b.Context()); err != nil {
		b.Skip(err)
	}
	for b.Loop() {
		d, err := docker.RunCluster(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		if err := d.Terminate(b.Context()); err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
	}
}
