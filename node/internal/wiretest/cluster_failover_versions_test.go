package wiretest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// eachVersionAndKind is eachKind for Redis 7.0 and both versions of Valkey.
func eachVersionAndKind(t *testing.T, test func(t *testing.T, v version.Version, start func() *clusterMember)) {
	testset.All.Only(t)
	t.Parallel()
	for _, v := range []version.Version{version.Redis70, version.Valkey80, version.Valkey91} {
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) { test(t, v, start) })
	}
}

// checkReportsOffset checks whether the member tells the cluster an offset other than 0.
func (m *clusterMember) checkReportsOffset(want bool) {
	m.t.Helper()
	if err := m.seesOffset(m, want); err != nil {
		m.t.Error(err)
	}
}

// seesOffset returns an error unless the member knows of an offset other than 0 for a node exactly if want is true.
func (m *clusterMember) seesOffset(of *clusterMember, want bool) error {
	shards, err := m.c.ClusterShards(m.t.Context()).Result()
	for _, shard := range shards {
		for _, n := range shard.Nodes {
			if n.ID == of.id && (n.ReplicationOffset != 0) == want {
				return nil
			}
		}
	}
	return fmt.Errorf("%v reports %v, %v; want an offset above 0 for %v: %v", m, shards, err, of, want)
}

// A busy shard gives up its last slot, and the new master of its nodes dies before they have synced. In Redis, they keep the offsets of
// their old shard, which rank them ahead of the replica that has the data.
func TestReplicasFromAnotherShardRankLast(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, v version.Version, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start(), start(), start(), start()}
		master, busy, inSync, busyReplica := members[0], members[3], members[4], members[5]
		for i, slots := range [][2]int{{0, 9999}, {10000, 15494}, {15496, slot.Count - 1}, {15495, 15495}} { // "a" is in slot 15495
			members[i].do("cluster", "addslotsrange", slots[0], slots[1])
			members[i].do("cluster", "set-config-epoch", 4-i)
		}
		for _, m := range members[1:] {
			master.do("cluster", "meet", "127.0.0.1", m.port, m.busPort)
		}
		inSync.awaitText("OK", "cluster", "replicate", master.id)
		busyReplica.awaitText("OK", "cluster", "replicate", busy.id)
		awaitHealth(t, members)
		master.do("set", "b", "kept")
		busy.do("set", "a", strings.Repeat("x", 100_000))
		awaitSameKeys(t, master, inSync)
		awaitSameKeys(t, busy, busyReplica)

		master.do("config", "set", "repl-diskless-sync-delay", 3600)
		moved := []*clusterMember{busy, busyReplica}
		for _, m := range moved {
			m.do("config", "set", "cluster-allow-replica-migration", "yes", "cluster-migration-barrier", 9, "cluster-replica-validity-factor", 0)
		}
		master.do("cluster", "setslot", 15495, "node", master.id)
		for _, m := range moved {
			m.awaitRole(master)
			m.checkReportsOffset(!v.IsValkey())
		}
		if !v.IsValkey() {
			return
		}
		for _, m := range members {
			m.awaitText(busy.id, "cluster", "replicas", master.id)
			m.awaitText(busyReplica.id, "cluster", "replicas", master.id)
		}
		// A rank is only a head start of a second, which a stalled machine loses. So check the offsets that decide the ranks instead of
		// letting the replicas race.
		for _, m := range moved {
			await(t, "both know who is ahead", func() error { return errors.Join(m.seesOffset(inSync, true), inSync.seesOffset(m, false)) })
			m.do("config", "set", "cluster-replica-no-failover", "yes")
		}
		killMaster(master, inSync, members[:3])
		inSync.awaitText("kept", "get", "b")
	})
}

// Valkey drops the offset together with the link to the old master, so a replica whose link is down already keeps it.
func TestOffsetAfterClusterReplicate(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, v version.Version, start func() *clusterMember) {
		old, next, linked, unlinked := start(), start(), start(), start()
		formShards(t, []*clusterMember{old, next, linked, unlinked}, 2, old, old)
		old.do("set", "b", 1)
		awaitSameKeys(t, old, linked)
		awaitSameKeys(t, old, unlinked)
		next.do("config", "set", "repl-diskless-sync-delay", 3600)
		linked.do("cluster", "replicate", next.id)
		linked.checkReportsOffset(!v.IsValkey())
		old.kill()
		unlinked.awaitText("master_link_status:down", "info", "replication")
		unlinked.do("cluster", "replicate", next.id)
		unlinked.checkReportsOffset(true)
	})
}

// In Valkey, a replica learns from its master's stream that the shard gives up its last slot.
func TestOffsetAfterSetSlotOfTheLastSlot(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, v version.Version, start func() *clusterMember) {
		source, target, replica := start(), start(), start()
		formShards(t, []*clusterMember{source, target, replica}, 2, source)
		source.do("set", "b", 1)
		awaitSameKeys(t, source, replica)
		target.do("config", "set", "repl-diskless-sync-delay", 3600)
		replica.do("config", "set", "cluster-allow-replica-migration", "yes")
		if _, err := target.c.TxPipelined(t.Context(), func(p redis.Pipeliner) error {
			p.Do(t.Context(), "cluster", "delslotsrange", 1, 8191)
			p.Do(t.Context(), "cluster", "addslotsrange", 1, 8191)
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		awaitHealth(t, []*clusterMember{source, target, replica})
		source.c.Do(t.Context(), "cluster", "setslot", 0, "node", target.id) // fails if the replica leaves without acknowledging it
		target.do("cluster", "setslot", 0, "node", target.id)
		replica.awaitRole(target)
		replica.checkReportsOffset(!v.IsValkey())
	})
}

// A replica's data ages from the moment that it drops its link, even if the replica is busy afterwards.
func TestBusyReplicaWithoutLinkGetsTooOld(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, _ version.Version, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start(), start()}
		master, replica := members[0], members[3]
		formShards(t, members, 3, master)
		master.do("client", "pause", 3_600_000) // the replica can't sync again
		c := dialCompat(t, replica.addr())
		for _, line := range []string{"multi", "client kill type master", "debug sleep 6", // the data may be 4 seconds old
			"config set cluster-replica-validity-factor 2 cluster-node-timeout 1000 repl-ping-replica-period 1", "exec"} {
			c.step(t, line, nil)
		}
		master.kill()
		for _, m := range members[1:3] {
			m.do("config", "set", "cluster-node-timeout", 500)
		}
		await(t, "the replica finds its data too old", func() error {
			log := strings.Join(logLinesIn(t, replica.dir), "\n")
			if strings.Contains(log, "Start of election") {
				t.Fatalf("%v holds an election:\n%s", replica, log)
			}
			if !strings.Contains(log, "for longer than allowed") {
				return fmt.Errorf("%v logs\n%s", replica, log)
			}
			return nil
		})
	})
}

// blockClient returns a connection that has run the commands, and is blocked in the last one.
func (m *clusterMember) blockClient(commands ...string) *compatConn {
	m.t.Helper()
	c, last := dialCompat(m.t, m.addr()), len(commands)-1
	id := strings.Fields(c.step(m.t, "client id", nil))[1]
	for _, line := range commands[:last] {
		c.step(m.t, line, nil)
	}
	c.step(m.t, "> "+commands[last], nil)
	m.awaitText(" flags=b", "client", "list", "id", id)
	return c
}

// checkStep checks that the reply to a line of a script contains want.
func (c *compatConn) checkStep(t *testing.T, line, want string) {
	t.Helper()
	if got := c.step(t, line, nil); !strings.Contains(got, want) {
		t.Errorf("%v: got %q, want %q", c.lastCommand, got, want)
	}
}

func TestBlockedClientsDuringClusterFailover(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, v version.Version, start func() *clusterMember) {
		master, replica := start(), start()
		formCluster(t, []*clusterMember{master, replica})
		popper, waiter := master.blockClient("blpop b 0"), master.blockClient("wait 2 0")
		reader := master.blockClient("readonly", "xread block 0 streams s $")
		replica.do("cluster", "failover")
		master.awaitRole(replica)
		if v != version.Valkey91 {
			for _, c := range []*compatConn{popper, waiter, reader} {
				c.checkStep(t, "< 1", "UNBLOCKED")
				c.checkStep(t, "ping", "closed")
			}
			return
		}
		popper.checkStep(t, "< 1", "MOVED 3300 "+replica.addr())
		popper.checkStep(t, "ping", "PONG")
		replica.do("xadd", "s", "7-7", "f", "v")
		reader.checkStep(t, "< 1", "7-7")
		master.awaitText("blocked_clients:1\r", "info", "clients") // WAIT
	})
}

func TestBlockedClientsDuringFailoverOfValkey9(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	eachKind(t, version.Valkey91, func(t *testing.T, start func() *clusterMember) {
		master, replica := start(), start()
		for _, m := range []*clusterMember{master, replica} {
			m.kill()
			m.start("--cluster-enabled", "no")
		}
		replica.do("replicaof", "127.0.0.1", master.port)
		master.awaitText("state=online", "info", "replication")
		plain, capable := master.blockClient("blpop b 0"), master.blockClient("client capa redirect", "blpop b 0")
		reader := master.blockClient("readonly", "xread block 0 streams s $")

		replica.do("acl", "setuser", "default", "-psync")
		master.do("failover")
		master.awaitText("no-failover", "info", "replication")
		if got := info(t, master.c, "clients")["blocked_clients"]; got != "3" {
			t.Fatalf("%s clients are blocked after a refused failover, want 3", got)
		}

		replica.do("acl", "setuser", "default", "+@all")
		master.awaitText("OK", "failover")
		plain.checkStep(t, "< 1", "UNBLOCKED")
		capable.checkStep(t, "< 1", "REDIRECT "+replica.addr())
		capable.checkStep(t, "ping", "PONG")
		replica.do("xadd", "s", "7-7", "f", "v")
		reader.checkStep(t, "< 1", "7-7")
	})
}

// Every version tells the other nodes its new port, but only Valkey 9 shows it in its own line.
func TestConfigSetPortInACluster(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, v version.Version, start func() *clusterMember) {
		master, replica := start(), start()
		formCluster(t, []*clusterMember{master, replica})
		c, shown := dialCompat(t, master.addr()), master.addr()
		master.port = freeport.For(t)
		c.checkStep(t, fmt.Sprint("config set port ", master.port), "OK")
		c.checkStep(t, fmt.Sprint("config set port ", replica.port), "Unable to listen")
		if v == version.Valkey91 {
			shown = master.addr()
		}
		c.checkStep(t, "cluster nodes", fmt.Sprintf("%s %s@%d", master.id, shown, master.busPort))
		replica.awaitText("MOVED 3300 "+master.addr(), "get", "b")
		replica.awaitRole(master)
	})
}

func TestFailoverOfAShardWithoutSlots(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, v := range []version.Version{version.Valkey80, version.Valkey91} {
		eachKind(t, v, func(t *testing.T, start func() *clusterMember) {
			members := []*clusterMember{start(), start(), start(), start()}
			voter, empty, heir, sibling := members[0], members[1], members[2], members[3]
			formShards(t, members[:1], 1)
			for _, m := range members[1:] {
				voter.do("cluster", "meet", "127.0.0.1", m.port, m.busPort)
			}
			awaitHealth(t, members)
			sibling.do("cluster", "replicate", empty.id)
			heir.do("cluster", "replicate", empty.id)
			awaitHealth(t, members)
			sibling.do("config", "set", "cluster-replica-no-failover", "yes")
			killMaster(empty, heir, members[:1])
			sibling.awaitRole(heir)
			empty.start("--cluster-node-timeout", generousNodeTimeout)
			empty.awaitRole(heir)
		})
	}
}

// A voter has been told that one of the dead master's slots belongs to a node with a newer epoch, but that node doesn't claim the slot.
func TestUnclaimedSlotDoesNotBlockAVote(t *testing.T) {
	eachVersionAndKind(t, func(t *testing.T, _ version.Version, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start(), start()}
		master, voter, replica := members[0], members[1], members[3]
		formShards(t, members, 3, master)
		master.kill()
		voter.do("cluster", "setslot", 0, "node", members[2].id)
		killMaster(master, replica, members[:3])
	})
}
