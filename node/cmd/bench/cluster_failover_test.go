package main

import (
	"strings"
	"testing"
	"time"

	"redislab/node/machine/cluster"
	"redislab/node/redis/slot"
)

// TestUntilWritten has a client that is redirected to the dead master first, and then to a node that is not ready.
func TestUntilWritten(t *testing.T) {
	const dead = "127.0.0.1:1"
	next, writes := fakeServer(t, "-CLUSTERDOWN The cluster is down\r\n", "+OK\r\n")
	one, _ := fakeServer(t, "-MOVED 5 "+dead+"\r\n", "-MOVED 5 "+next+"\r\n")
	other, _ := fakeServer(t, "-CLUSTERDOWN The cluster is down\r\n")
	w := &clusterWriter{links: []*serverConn{fakeLink(t, one), fakeLink(t, other)}, killedMasterAddr: dead, key: "k"}
	if err := w.retryUntilWritten(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := writes.Load(); got != 2 {
		t.Errorf("%d writes, want one that is refused and one that is taken", got)
	}
}

func TestElectionRows(t *testing.T) {
	rows := electionRows(time.Second, map[serverKind][]float64{ours: {1.7, 2.2, 3.7}, redis: {2.3}, controlRedis: {2.1}})
	if text := formatTable(rows); missedLimits(rows) != 2 || !strings.Contains(text, ">= 1.8 s") || !strings.Contains(text, "<= 3.6 s") {
		t.Errorf("one is too early, one too late:\n%s\nwant 2 missed limits", text)
	}
}

func TestNodesConf(t *testing.T) {
	places := []nodePorts{{7001, 17001}, {7002, 17002}, {7003, 17003}, {7004, 17004}}
	state, err := cluster.Load([]byte(nodesConf(places, []int{100, 0}, 2)))
	if err != nil {
		t.Fatal(err)
	}
	me := state.Nodes[2]
	if me.Master != places[0].id() || me.ConfigEpoch != 1 || state.CurrentEpoch != 2 || state.Nodes[0].Slots.String() != "0-99" {
		t.Errorf("got %+v, want a replica of the first node, epochs 1 and 2, and slots 0-99", state)
	}
}

func TestKeyInShard(t *testing.T) {
	for master, last := range []int{slotsPerShard - 1, 2*slotsPerShard - 1, slot.Count - 1} {
		if s := slot.Of([]byte(keyInShard(master))); s > last || s <= last-slotsPerShard-1 {
			t.Errorf("master %d: slot %d; want one of the %d slots up to %d", master, s, slotsPerShard, last)
		}
	}
}
