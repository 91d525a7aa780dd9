package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
	"redislab/node/testkit/freeport"
)

// testCluster are the nodes of a cluster: its masters, then a replica of each in the same order.
type testCluster struct {
	kind    serverKind
	masters int
	nodes   []*server
}

// startCluster starts a cluster. shares says how many slots each master has. The nodes know each other from the start, through their
// nodes.conf.
func (b *bench) startCluster(ctx context.Context, k serverKind, shares []int, replicas bool, directives ...string) (*testCluster, error) {
	places := make([]nodePorts, len(shares))
	if replicas {
		places = make([]nodePorts, 2*len(shares))
	}
	for i := range places {
		var err error
		if places[i], err = reservePorts(); err != nil {
			return nil, err
		}
	}
	c := &testCluster{kind: k, masters: len(shares)}
	for i, p := range places {
		dir, err := os.MkdirTemp(b.dir, "member-")
		if err != nil {
			return nil, fmt.Errorf("making a node's folder: %w", err)
		}
		if err := os.WriteFile(filepath.Join(dir, "nodes.conf"), []byte(nodesConf(places, shares, i)), 0o600); err != nil {
			return nil, fmt.Errorf("introducing a node to its cluster: %w", err)
		}
		args := serverArgs(dir, p.port, "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(p.bus))
		s, err := b.launch(ctx, k, dir, p.port, append(args, directives...)...)
		if err != nil {
			return nil, err
		}
		c.nodes = append(c.nodes, s)
	}
	return c, nil
}

// nodePorts holds the ports that a node listens on: for clients, and for the other nodes.
type nodePorts struct{ port, bus int }

func reservePorts() (p nodePorts, err error) {
	if p.port, err = freeport.Take(); err == nil {
		p.bus, err = freeport.Take()
	}
	return p, err
}

// id returns the node's ID in its cluster.
func (p nodePorts) id() string { return fmt.Sprintf("%040x", p.port) }

// nodesConf returns the nodes.conf that introduces a node to its cluster.
func nodesConf(places []nodePorts, shares []int, me int) string {
	var b strings.Builder
	next := 0
	for i, p := range places {
		flags, master, epoch, slots := "master", "-", i+1, ""
		if i >= len(shares) {
			epoch -= len(shares)
			flags, master = "slave", places[epoch-1].id()
		} else if shares[i] > 0 {
			slots = " " + slot.Range{First: next, Last: next + shares[i] - 1}.String()
			next += shares[i]
		}
		if i == me {
			flags = "myself," + flags
		}
		fmt.Fprintf(&b, "%s 127.0.0.1:%d@%d %s %s 0 0 %d connected%s\n", p.id(), p.port, p.bus, flags, master, epoch, slots)
	}
	fmt.Fprintf(&b, "vars currentEpoch %d lastVoteEpoch 0\n", len(shares))
	return b.String()
}

// awaitReady returns when all nodes consider the cluster up and agree on its slots, and the replicas are in sync.
func (c *testCluster) awaitReady(ctx context.Context) error {
	for i, s := range c.nodes {
		err := s.await(ctx, "the cluster is up", func(l *serverConn) (bool, error) {
			text, err := l.do("CLUSTER", "INFO")
			return strings.Contains(text, "cluster_state:ok"), err
		})
		if err == nil && i >= c.masters {
			err = s.awaitLinkUp(ctx)
		}
		if err != nil {
			return err
		}
	}
	return c.awaitAgreement(ctx)
}

// awaitAgreement returns when all nodes name the same owner for each slot. Until then, redis-cli refuses to reshard.
func (c *testCluster) awaitAgreement(ctx context.Context) error {
	links, err := dialAll(ctx, c.nodes)
	if err != nil {
		return err
	}
	defer closeAll(links)
	return c.nodes[0].await(ctx, "the nodes agree", func(*serverConn) (bool, error) { return agreeOnSlots(links) })
}

// agreeOnSlots reports whether all nodes have the same slot map, and no open slot.
func agreeOnSlots(links []*serverConn) (bool, error) {
	maps := map[string]bool{}
	for _, l := range links {
		text, err := l.do("CLUSTER", "NODES")
		if err != nil || strings.Contains(text, "[") {
			return false, err
		}
		maps[slotOwners(text)] = true
	}
	return len(maps) == 1, nil
}

// slotOwners reduces a reply to CLUSTER NODES to the IDs and their slots, in a fixed order.
func slotOwners(clusterNodes string) string {
	const firstSlotField = 8
	var owners []string
	for line := range strings.Lines(clusterNodes) {
		if fields := strings.Fields(line); len(fields) > firstSlotField {
			owners = append(owners, fields[0]+" "+strings.Join(fields[firstSlotField:], " "))
		}
	}
	slices.Sort(owners)
	return strings.Join(owners, "\n")
}

func (c *testCluster) kill() { killAll(c.nodes) }
