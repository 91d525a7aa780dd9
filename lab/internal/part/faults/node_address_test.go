package faults_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/node/testkit/testset"
)

func dialTimesOut(t *testing.T, l *lab.Lab, addr string) bool {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	c, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	if err == nil {
		c.Close()
	}
	var failure net.Error
	return errors.As(err, &failure) && failure.Timeout() && ctx.Err() == nil
}

func TestNodesWithOwnIPsSharePortsAndSeeEachOthersIP(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "sentinel ips=own"), func(t *testing.T, l *lab.Lab) {
		master, replica, sentinel := l.MustNode("node-1"), l.MustNode("node-2"), l.MustNode("sentinel-1")
		if master.Host() == replica.Host() || master.Port() != replica.Port() || master.Port() == sentinel.Port() {
			t.Errorf("addresses = %s, %s, %s; want an IP for each node and a port for each kind", master.Addr(), replica.Addr(), sentinel.Addr())
		}
		old := replica.Addr()
		labtest.DoAll(t, l, "restart node-2")
		if replica.Addr() != old {
			t.Errorf("after a restart, address = %s, want %s", replica.Addr(), old)
		}
		labtest.DoAll(t, l, "new-ip node-2", "wait 2s")
		if info := master.Do(t.Context(), "INFO", "replication").String(); replica.Addr() == old || !strings.Contains(info, "ip="+replica.Host()+",") {
			t.Errorf("node-2 moved from %s to %s, but the master says:\n%s", old, replica.Addr(), info)
		}
		if v := l.View(t.Context()); v.NodeAt(old) != "node-2" || string(v.Node("node-2").FormerAddrs) != old {
			t.Errorf("NodeAt(%s) = %s, former addresses = %v", old, v.NodeAt(old), v.Node("node-2").FormerAddrs)
		}
		for _, addr := range []string{old, "127.1.3.3:6379"} {
			if !dialTimesOut(t, l, addr) {
				t.Errorf("a dial to %s, which no node has, did not time out", addr)
			}
		}
	})
}

// The configuration files have been rewritten by then, and the sentinels remember addresses that no node has.
func TestDeploymentsRecoverFromOneNewIPAtATime(t *testing.T) {
	for _, text := range testset.Variants(2, []string{"sentinel ips=changing", "cluster ips=changing", "sentinel"}) {
		t.Run(text, func(t *testing.T) {
			inproc.Simulate(t, labtest.TopologyOf(t, text), func(t *testing.T, l *lab.Lab) {
				labtest.DoAll(t, l, "kill node-1")
				master, err := l.Exec(t.Context(), "wait-failover")
				if err != nil {
					t.Fatal(err)
				}
				labtest.DoAll(t, l, "restart node-1", "settle 5m")
				for _, n := range l.Nodes() {
					if n.ID() != master { // sentinels would never find it again
						labtest.DoAll(t, l, "new-ip "+n.ID(), "wait 12s", "settle 5m")
					}
				}
				labtest.DoAll(t, l, "kill "+master, "wait-failover 2m")
			})
		})
	}
}

func TestTakeIPLeadsOldClientsToTheNewOwner(t *testing.T) {
	for _, text := range []string{"one-to-many:2", "one-to-many:2 ips=own"} {
		t.Run(text, func(t *testing.T) {
			inproc.Simulate(t, labtest.TopologyOf(t, text), func(t *testing.T, l *lab.Lab) {
				first, taker := l.MustNode("node-2").Addr(), l.MustNode("node-3")
				if err := l.Do(t.Context(), "take-ip node-3 node-2"); err == nil ||
					!strings.Contains(err.Error(), "when it ends") {
					t.Errorf("taking the IP of a running node: error = %v, want the reason", err)
				}
				labtest.DoAll(t, l, "kill node-2", "take-ip node-3 node-2", "restart node-2", "wait-ready")
				if taker.Addr() != first || dialTimesOut(t, l, first) || l.View(t.Context()).NodeAt(first) != "node-3" {
					t.Errorf("node-3 is at %s, want it to answer at %s", taker.Addr(), first)
				}
				labtest.DoAll(t, l, "new-ip node-3", "take-ip node-2 node-3", "wait-ready")
				if got := l.MustNode("node-2").Addr(); got != first {
					t.Errorf("node-2 is at %s, want %s, which node-3 gave up last", got, first)
				}
			})
		})
	}
}

func TestResetRestoresTheFirstAddresses(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "sentinel ips=changing"), func(t *testing.T, l *lab.Lab) {
		addrs := func() (list []string) {
			for _, n := range l.Nodes() {
				list = append(list, n.Addr())
			}
			return list
		}
		first := addrs()
		labtest.DoAll(t, l, "restart node-1", "take-ip sentinel-1 node-1", "take-ip node-2 sentinel-1")
		if addrs()[0] == first[0] {
			t.Errorf("node-1 is still at %s after a restart", first[0])
		}
		labtest.DoAll(t, l, "reset")
		if !slices.Equal(addrs(), first) {
			t.Errorf("addresses = %v, want %v", addrs(), first)
		}
	})
}

func TestAMomentKeepsTheAddresses(t *testing.T) {
	for _, text := range []string{"one-to-many:2", "one-to-many:2 ips=changing"} {
		inproc.Bubble(t, func(t *testing.T) {
			l := lab.Run(t, labtest.TopologyOf(t, text), inproc.Sim())
			first := l.MustNode("node-2").Addr()
			labtest.DoAll(t, l, "new-ip node-2", "new-ip node-3", "take-ip node-2 node-3", "wait-ready")
			want := l.View(t.Context())
			if err := errors.Join(l.Remember(), l.Close()); err != nil {
				t.Fatal(err)
			}
			l = lab.Run(t, lab.Topology{}, inproc.Sim(), lab.From(l.Moment(time.Hour, 3)))
			for _, n := range l.View(t.Context()).Nodes {
				if w := want.Node(n.ID); n.Addr != w.Addr || n.FormerAddrs != w.FormerAddrs {
					t.Errorf("%s: %s is at %s after %v, want %s after %v", text, n.ID, n.Addr, n.FormerAddrs, w.Addr, w.FormerAddrs)
				}
			}
			if !dialTimesOut(t, l, first) {
				t.Errorf("%s: a dial to %s, which node-2 has given up, did not time out", text, first)
			}
		})
	}
}

func TestAReusedFolderKeepsTheMasterOfNodesWithOwnIPs(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir, topology := t.TempDir(), labtest.TopologyOf(t, "sentinel down-after-milliseconds=2000 ips=own node-3.replica-priority=0")
		l := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
		labtest.DoAll(t, l, "kill node-1", "wait-failover")
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if got := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir)).Master(t).ID(); got != "node-2" {
			t.Errorf("master = %s, want node-2", got)
		}
	})
}

func TestLoadsFindTheirDeploymentAfterItsSeedsHaveMoved(t *testing.T) {
	for text, lines := range map[string][]string{
		"single":                                {"new-ip node-1"},
		"sentinel down-after-milliseconds=2000": {"new-ip sentinel-1 sentinel-2 sentinel-3", "wait 5s", "kill node-1", "wait-failover"},
		"cluster:3,0 ips=own":                   {"new-ip *"},
	} {
		t.Run(text, func(t *testing.T) {
			inproc.Simulate(t, labtest.TopologyOf(t, text), func(t *testing.T, l *lab.Lab) {
				labtest.DoAll(t, l, "load writes 5", "wait 1s")
				labtest.DoAll(t, l, lines...)
				for i, n := range l.Nodes() {
					if next := l.Nodes()[(i+1)%len(l.Nodes())]; n.Spec().Cluster {
						n.Do(t.Context(), "CLUSTER", "MEET", next.Host(), next.Port())
					}
				}
				labtest.DoAll(t, l, "wait 20s")
				before := l.WriteLoad()
				labtest.DoAll(t, l, "wait 3s")
				if after := l.WriteLoad(); after.Done == before.Done || after.Without > 0 {
					t.Errorf("load = %+v, want it to write again", after)
				}
			})
		})
	}
}

func TestOnlyValkeyReplicatesFromAnAddressThatItHasByGossip(t *testing.T) {
	for speaks, want := range map[string]string{"7.0": "down", "valkey-8.0": "up"} {
		inproc.Simulate(t, labtest.TopologyOf(t, "cluster cluster-node-timeout=3000 cluster-replica-no-failover=yes ips=own speaks="+speaks), func(t *testing.T, l *lab.Lab) {
			master := l.MustNode("node-1")
			labtest.DoAll(t, l, "cut node-1 node-5 bus", "new-ip node-1", "wait 15s")
			if got := l.View(t.Context()).Node("node-5"); got.LinkStatus != want {
				t.Errorf("%s: the link to %s is %s, want %s; the master is at %s", speaks, got.MasterAddr, got.LinkStatus, want, master.Addr())
			}
		})
	}
}
