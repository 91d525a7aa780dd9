package cluster_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/cluster"
	"redislab/node/machine/sim"
	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// world is a number of nodes in a simulated network. They are named 7001, 7002 …; masters come first.
type world struct {
	*sim.World
	hosts   []*sim.Host
	disks   []*sim.ClusterDisk
	names   *strings.Replacer
	onEvent func(*sim.Host, cluster.Event)
}

func options(timeout time.Duration) cluster.Options {
	return cluster.Options{Speaks: version.Redis70, ForgetSeconds: 60, NodeTimeout: timeout, ReplicaValidityFactor: 10, MigrationBarrier: 1, AllowReplicaMigration: true,
		RequireFullCoverage: true, AllowPubSubWhenDown: true, PreferredEndpoint: "ip", ReplPingPeriod: 10 * time.Second}
}

// nodeID returns the ID of a node that did not choose one itself.
func nodeID(i int) string { return fmt.Sprintf("%d%036d", 7001+i, 0) }

// newWorld starts nodes. If there are masters, the nodes know each other from the start; otherwise each is alone.
// They take turns at speaking the versions; without any, they speak that of o.
func newWorld(seed uint64, masters, nodes int, o cluster.Options, speaks ...version.Version) *world {
	w := &world{World: sim.New(seed)}
	var names []string
	for i := range nodes {
		d := &sim.ClusterDisk{Options: o}
		if len(speaks) > 0 {
			d.Options.Speaks = speaks[i%len(speaks)]
		}
		if masters > 0 {
			d.NodesConf = nodesConfFor(i, masters, nodes)
		}
		d.OnEvent = func(h *sim.Host, e cluster.Event) {
			h.Logf("%s", formatEvent(e))
			if w.onEvent != nil {
				w.onEvent(h, e)
			}
		}
		h := sim.NewCluster(w.World, strconv.Itoa(7001+i), fmt.Sprintf("127.0.0.1:%d", 17001+i), d)
		h.Start()
		w.hosts, w.disks = append(w.hosts, h), append(w.disks, d)
		names = append(names, w.node(i).Machine().MyID(), "<"+h.Name+">")
	}
	w.names = strings.NewReplacer(names...)
	w.startWriteLoad()
	return w
}

// formatEvent returns an event as it is in the world's log.
func formatEvent(e cluster.Event) string {
	text := strings.TrimPrefix(e.Kind, "cluster.")
	for i := 0; i < len(e.Fields); i += 2 {
		text += " " + e.Fields[i] + "=" + e.Fields[i+1]
	}
	return text
}

// nodesConfFor returns the nodes.conf of a node in a complete cluster.
func nodesConfFor(me, masters, nodes int) []byte {
	s := cluster.State{CurrentEpoch: uint64(masters)}
	for i := range nodes {
		n := cluster.NodeState{ID: nodeID(i), IP: "127.0.0.1", Port: 7001 + i, BusPort: 17001 + i, Flags: bus.Master, ConfigEpoch: uint64(i + 1)}
		if i < masters {
			n.Slots = new(slot.Set)
			n.Slots.Add(slotRangeOf(i, masters))
		} else {
			n.Flags, n.Master, n.ConfigEpoch = bus.Replica, nodeID(i%masters), uint64(i%masters+1)
		}
		if i == me {
			n.Flags |= bus.Myself
		}
		s.Nodes = append(s.Nodes, n)
	}
	return s.Text()
}

// slotRangeOf returns the first and the last slot of a master.
func slotRangeOf(i, masters int) (first, last int) {
	return i * slot.Count / masters, (i+1)*slot.Count/masters - 1
}

// startWriteLoad makes every master write something, ten times a second.
func (w *world) startWriteLoad() {
	for i, h := range w.hosts {
		if n := w.node(i); n != nil && !h.Paused() {
			n.Write(10)
		}
	}
	w.After(100*time.Millisecond, w.startWriteLoad)
}

// node returns the node that runs on a host, or nil.
func (w *world) node(i int) *sim.Cluster {
	c, _ := w.hosts[i].Process().(*sim.Cluster)
	return c
}

// nodeNamed returns the node with a name.
func (w *world) nodeNamed(name string) *sim.Cluster { return w.FindHost(name).Process().(*sim.Cluster) }

// allInfoContains reports whether a line is in the CLUSTER INFO of all nodes.
func (w *world) allInfoContains(line string) bool {
	for i := range w.hosts {
		if n := w.node(i); n != nil && !strings.Contains(n.Machine().Info(), line+"\r\n") {
			return false
		}
	}
	return true
}

// TestCreate makes a cluster as redis-cli --cluster create does.
func TestCreate(t *testing.T) {
	const masters = 3
	w := newWorld(1, 0, 6, options(5*time.Second))
	for i := range w.hosts {
		if first, last := slotRangeOf(i, masters); i < masters {
			w.node(i).Command("ADDSLOTSRANGE", strconv.Itoa(first), strconv.Itoa(last))
		}
		w.node(i).Command("SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if i > 0 {
			w.node(i).Command("MEET", "127.0.0.1", "7001")
		}
	}
	await := func(what string, done func() bool) {
		t.Helper()
		if !w.RunUntil(done, 10*time.Second) {
			t.Fatalf("%s:\n%s", what, w.node(0).Machine().Info())
		}
	}
	await("they do not get to know each other", func() bool { return w.allInfoContains("cluster_known_nodes:6") })
	for i := masters; i < len(w.hosts); i++ {
		master := w.node(i - masters).Machine().MyID()
		await("not replicated", func() bool { return w.node(i).Command("REPLICATE", master) == "+OK\r\n" })
	}
	await("it does not come up", func() bool { return w.allInfoContains("cluster_state:ok") })
	if took := w.Elapsed(); took > 5*time.Second {
		t.Errorf("it took %v, want at most %v", took, 5*time.Second)
	}
}
