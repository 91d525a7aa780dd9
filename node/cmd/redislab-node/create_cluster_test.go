package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/resp"
	"redislab/node/testkit/testset"
)

// namedNodes are nodes that are found by name, whatever port they have.
type namedNodes struct {
	t     *testing.T
	mu    sync.Mutex
	nodes map[string]*node.Node
}

// start starts a node at a free port, with the data in dir.
func (c *namedNodes) start(name, dir string) {
	c.t.Helper()
	n, err := node.Start(c.t.Context(), node.Config{AnyPort: true, Logger: slog.New(slog.DiscardHandler), Args: []string{
		"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--appendonly", "yes", "--cluster-enabled", "yes", "--cluster-node-timeout", "1000",
		"--repl-diskless-sync-delay", "0"}})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = n.Stop(context.Background()) })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[name] = n
}

func (c *namedNodes) stop(name string) {
	c.t.Helper()
	if err := c.nodes[name].Stop(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
}

func (c *namedNodes) dial(name string) (*client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nodes[name] == nil {
		return nil, errors.New("no such host")
	}
	return dial(c.nodes[name].Addr().String())
}

// await waits until the cluster is as planned, and returns the masters in the order of their shards.
func (c *namedNodes) await(p clusterPlan) []string {
	c.t.Helper()
	for deadline := time.Now().Add(testTimeout); ; time.Sleep(10 * time.Millisecond) {
		masters, err := checkShards(p)
		if err == nil {
			return masters
		}
		if time.Now().After(deadline) {
			c.t.Fatal(err)
		}
	}
}

// checkShards returns the masters, and an error if something is not as planned: each shard must be a master with slots and its replica, and all
// nodes must be connected and know no others.
func checkShards(p clusterPlan) ([]string, error) {
	var nodes []*clusterMember
	for i, name := range p.addrs {
		n, err := p.queryNode(name, i%p.masterCount)
		if err != nil {
			return nil, err
		}
		defer n.Close()
		nodes = append(nodes, n)
	}
	for _, n := range nodes {
		if len(n.knownNodes) != len(nodes) {
			return nil, fmt.Errorf("%s knows %d nodes", n.addr, len(n.knownNodes))
		}
		for _, o := range nodes {
			if e := n.knownNodes[o.self.id]; !e.connected || e.addr != o.self.addr {
				return nil, fmt.Errorf("%s sees %s as %+v", n.addr, o.addr, e)
			}
		}
	}
	masters := make([]string, p.masterCount)
	for i := range masters {
		master, replica := nodes[i], nodes[i+p.masterCount]
		if !master.self.hasSlots {
			master, replica = replica, master
		}
		if !master.self.hasSlots || replica.self.masterID != master.self.id {
			return nil, fmt.Errorf("%s is %+v, %s is %+v", master.addr, master.self, replica.addr, replica.self)
		}
		masters[i] = master.addr
	}
	return masters, checkAgreement(nodes)
}

// TestClusterIsMaintained makes a cluster of nodes that start one after the other, and finds it complete when it is asked again. Then all nodes
// move at once, and a master comes back without its data.
func TestClusterIsMaintained(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	c := &namedNodes{t: t, nodes: map[string]*node.Node{}}
	args, dirs := []string{"1"}, map[string]string{}
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		dirs[name] = t.TempDir()
		args = append(args, name)
	}
	p, err := newPlan(args, c.dial)
	if err != nil {
		t.Fatal(err)
	}
	for name, dir := range dirs {
		if err := p.reconcile(); err == nil {
			t.Errorf("the cluster is complete without %s", name)
		}
		c.start(name, dir)
	}
	for range 2 {
		if err := p.create(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	c.write(c.await(p)[0], "{06S}", "kept") // in slot 0

	for name := range dirs {
		c.stop(name)
	}
	for name, dir := range dirs {
		c.start(name, dir)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var kept sync.WaitGroup
	kept.Go(func() { p.maintain(ctx) })
	defer kept.Wait()
	defer cancel()

	lost := c.await(p)[0]
	c.write(lost, "{06S}2", "kept")
	c.stop(lost)
	c.start(lost, t.TempDir())
	master, err := c.dial(c.await(p)[0])
	if err != nil {
		t.Fatal(err)
	}
	defer master.Close()
	if got, err := master.do("MGET", "{06S}", "{06S}2"); err != nil || !slices.Equal(got.Strings(), []string{"kept", "kept"}) {
		t.Errorf("the keys are %v, %v", got, err)
	}
}

// write writes a key and waits until a replica has it, too.
func (c *namedNodes) write(name, key, value string) {
	c.t.Helper()
	conn, err := c.dial(name)
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.Close()
	_, err = conn.do("SET", key, value)
	for deadline := time.Now().Add(testTimeout); err == nil; {
		var replicas resp.Value
		if replicas, err = conn.do("WAIT", "1", "100"); replicas.Int > 0 {
			return
		}
		if time.Now().After(deadline) {
			err = errors.New("no replica has it")
		}
	}
	c.t.Fatalf("%s: %v", name, err)
}

func TestPlanNeedsWholeShards(t *testing.T) {
	for _, args := range []string{"", "1", "1 a b c", "x a b", "-1 a"} {
		if _, err := newPlan(strings.Fields(args), nil); err == nil {
			t.Errorf("%q is a plan", args)
		}
	}
}

func TestReadEntry(t *testing.T) {
	for line, want := range map[string]nodeLine{
		"a 10.0.0.1:1@2,name myself,master - 0 5000 1 connected 0-5": {id: "a", addr: "10.0.0.1:1@2", connected: true, hasSlots: true},
		"b 10.0.0.1:1@2 slave,fail? a 8000 5000 1 connected":         {id: "b", addr: "10.0.0.1:1@2", masterID: "a"},
		"c 10.0.0.1:1@2 master,fail - 9000 5000 1 connected":         {id: "c", addr: "10.0.0.1:1@2", connected: true, failed: true},
		"d 10.0.0.1:1@2 master - 0 5000 1 disconnected":              {id: "d", addr: "10.0.0.1:1@2"},
	} {
		if got := parseNodeLine(strings.Fields(line), 10); got != want {
			t.Errorf("%s:\n%+v, want\n%+v", line, got, want)
		}
	}
}
