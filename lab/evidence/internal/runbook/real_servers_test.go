package runbook_test

import (
	"bufio"
	"fmt"
	"maps"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// incident breaks a deployment with 500 keys, so that a report has a finding for the problem.
type incident struct {
	name, procedure, problem string
	topology                 lab.Topology
	play                     func(*operator)
}

var slowIncidents = []string{"all have just voted"}

func incidents() []incident {
	// No node is considered down, however slow the machine is, until an incident shortens these timeouts.
	cluster := lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "60000"))
	sentinels := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "60000"), lab.Set("failover-timeout", "4000"))
	single, pair := lab.Single(), lab.OneToOne()
	return []incident{ // the slowest come first
		{"new addresses", "meet", "silent-bus", lab.Cluster(3, 0, lab.Set("ips", "own")), func(o *operator) {
			for _, n := range o.Nodes() {
				o.ask(n, "SHUTDOWN SAVE")
				o.awaitExit(n)
			}
			o.must(o.Do(o.ctx, "new-ip *"))
			for _, n := range o.Nodes() {
				o.await(n, "CLUSTER NODES", `(?s)fail.*fail`)
			}
			o.hasMoved = true
		}},
		{"swapped addresses", "meet-again", "no-address", lab.Cluster(3, 0, lab.Set("ips", "own")), func(o *operator) {
			a, b, c := o.Node("node-1"), o.Node("node-2"), o.Node("node-3")
			for _, n := range o.Nodes() {
				o.ask(n, "SHUTDOWN SAVE")
				o.awaitExit(n)
			}
			o.must(a.Part().TakeIP(o.ctx, b.Part()))
			o.must(b.Part().TakeIP(o.ctx, a.Part()))
			o.must(c.Restart(o.ctx))
			o.await(a, "CLUSTER NODES", "noaddr")
			o.await(b, "CLUSTER NODES", "noaddr")
			for _, n := range o.Nodes() {
				o.await(n, "CLUSTER INFO", "cluster_state:ok")
			}
		}},
		{"two masters of a cluster die", "recover-master", "no-majority", cluster, func(o *operator) {
			o.fail(o.master, o.owner(key(1)))
		}},
		{"the replica has never synced", "recover-master", "old-data", cluster, func(o *operator) {
			o.send(o.master, "SAVE")
			o.lockOut(o.replica)
			o.restartEmpty(o.replica)
			o.fail(o.master)
			o.awaitLog("Currently unable to failover")
		}},
		{"the replica may not fail over", "recover-master", "no-replica", cluster, func(o *operator) {
			o.send(o.replica, "CONFIG SET cluster-replica-no-failover yes")
			o.fail(o.master)
		}},
		{"a whole shard dies", "recover-master", "no-replica", cluster, func(o *operator) {
			o.send(o.replica, "SAVE")
			o.fail(o.replica, o.master)
		}},
		{"one sentinel is left", "recover-master", "not-agreed", sentinels, func(o *operator) {
			o.send(o.replica, "CONFIG SET replica-priority 10") // the sentinel would choose the stale replica
			o.lockOut(o.replica)
			o.write(100)
			o.await(o.MustNode("node-3"), "DBSIZE", "^600")
			o.fail(o.Sentinels()[0], o.Sentinels()[1], o.master)
		}},
		{"the stale replica has priority 1", "recover-master", "not-agreed", sentinels, func(o *operator) {
			o.send(o.replica, "CONFIG SET replica-priority 1")
			o.lockOut(o.replica)
			o.write(100)
			o.await(o.MustNode("node-3"), "DBSIZE", "^600")
			o.await(o.Sentinels()[2], "SENTINEL REPLICAS mymaster", `priority.1\b`)
			o.fail(o.Sentinels()[0], o.Sentinels()[1], o.master)
		}},
		{"all have just voted", "recover-master", "cooldown", sentinels, func(o *operator) {
			for _, s := range o.Sentinels() {
				o.send(s, "SENTINEL SET mymaster failover-timeout 600000")
				o.send(s, "SENTINEL IS-MASTER-DOWN-BY-ADDR "+hostAndPort(o.master)+" 1 "+strings.Repeat("a", 40))
			}
			o.send(o.master, "SAVE")
			o.fail(o.master)
			o.start(o.master, "")
			o.awaitReplicas()
			for _, s := range o.Sentinels() {
				o.await(s, "SENTINEL MASTER mymaster", `flags.master[ \]]`)
			}
			o.fail(o.master)
			for _, s := range o.Sentinels() {
				o.await(s, "SENTINEL MASTER mymaster", "o_down")
			}
		}},
		{"priority 0", "recover-master", "no-replica", sentinels, func(o *operator) {
			for _, n := range o.servers() {
				o.send(n, "CONFIG SET replica-priority 0")
			}
			for _, s := range o.Sentinels() {
				o.await(s, "SENTINEL REPLICAS mymaster", "priority.0.*priority.0")
			}
			o.fail(o.master)
			o.awaitLog("-failover-abort-no-good-slave")
		}},
		{"only logs", "recover-master", "no-majority", sentinels, func(o *operator) {
			o.send(o.Sentinels()[2], "SENTINEL SET mymaster quorum 1")
			o.fail(o.Sentinels()[0], o.Sentinels()[1], o.master)
			o.awaitLog("-failover-abort-not-elected")
			o.logsOnly = true
		}},
		{"links down too long", "recover-master", "no-replica", sentinels, func(o *operator) {
			for _, n := range o.servers()[1:] {
				o.lockOut(n)
			}
			for _, s := range o.Sentinels() {
				o.await(s, "SENTINEL REPLICAS mymaster", `(link-down-time.(1[2-9]|[2-9]\d)\d{3}.*){2}`)
			}
			o.timeout = "1000"
			o.fail(o.master)
			o.awaitLog("-failover-abort-no-good-slave")
		}},
		{"no sentinels", "recover-master", "master-down", lab.OneToMany(2), func(o *operator) { o.fail(o.master) }},
		{"the replica is stale", "recover-master", "master-down", pair, func(o *operator) {
			o.lockOut(o.replica)
			o.write(100)
			o.fail(o.master)
			o.restarts = true
			if !o.hasAOF {
				o.erased = 100
			}
		}},
		{"the newer replica is down too", "recover-master", "master-down", lab.OneToMany(2), func(o *operator) {
			newer := o.MustNode("node-3")
			o.lockOut(o.replica)
			o.write(100)
			o.await(newer, "DBSIZE", "^600")
			o.send(newer, "SAVE")
			o.fail(newer, o.master)
			o.erased, o.backedUp = 100, 600
		}},
		{"the stale replica has more keys", "recover-master", "master-down", lab.OneToMany(2), func(o *operator) {
			o.send(o.master, "SET extra 1")
			o.awaitReplicas()
			o.lockOut(o.replica)
			o.send(o.master, "DEL extra")
			o.await(o.MustNode("node-3"), "DBSIZE", "^500")
			o.fail(o.master)
			o.backedUp = 501
		}},
		{"bad directive", "recover-master", "bad-config", pair, func(o *operator) {
			o.fail(o.master)
			o.appendTo(o.master.ConfigFile(), "\nhz often\n")
			o.failToStart("FATAL CONFIG")
			o.cure = func() { o.deleteDirective(o.master, "hz") }
		}},
		{"damaged snapshot", "recover-master", "bad-rdb", pair, func(o *operator) {
			o.fail(o.master)
			o.obstacle = filepath.Join(o.master.Dir(), "dump.rdb")
			o.must(os.WriteFile(o.obstacle, []byte("not a snapshot"), 0o644))
			o.appendTo(o.master.ConfigFile(), "\nappendonly no\n")
			o.failToStart("Wrong signature")
		}},
		{"damaged file", "recover-master", "bad-aof", single, (*operator).damageAOF},
		{"damaged file and a replica", "recover-master", "bad-aof", pair, (*operator).damageAOF},
		{"circle", "break-circle", "no-master", pair, func(o *operator) {
			o.lockOut(o.replica)
			o.write(100)
			o.send(o.master, "REPLICAOF "+hostAndPort(o.replica))
			o.send(o.master, "ACL SETUSER default +@all")
		}},
		{"split brain", "end-split-brain", "two-masters", pair, func(o *operator) {
			o.send(o.replica, "REPLICAOF NO ONE")
			o.send(o.master, "SET "+key(o.written)+" 1")
			o.written, o.erased = o.written+1, 1
			o.lateWrite, o.backedUp = true, 502
		}},
		{"split brain with an empty master", "end-split-brain", "two-masters", pair, func(o *operator) {
			o.lockOut(o.replica)
			o.restartEmpty(o.replica)
			o.send(o.replica, "REPLICAOF NO ONE")
			o.send(o.master, "ACL SETUSER default +@all")
		}},
		{"an empty replica is promoted", "restore", "stale-promotion", pair, func(o *operator) {
			o.lockOut(o.replica)
			o.restartEmpty(o.replica)
			if !o.hasAOF {
				o.send(o.master, "SAVE")
			}
			o.fail(o.master)
			o.send(o.replica, "REPLICAOF NO ONE")
		}},
		{"old snapshot", "restore", "old-snapshot", pair, func(o *operator) {
			o.send(o.master, "SAVE")
			o.write(100)
			o.awaitReplicas()
			o.send(o.replica, "CONFIG SET masteruser copy masterauth wrong")
			o.fail(o.master)
			o.start(o.master, "appendonly no")
			o.awaitLog("WRONGPASS")
		}},
		{"only a backup is left", "restore", "emptied", pair, func(o *operator) {
			o.send(o.master, "SAVE")
			var err error
			o.snapshot, err = os.ReadFile(filepath.Join(o.master.Dir(), "dump.rdb"))
			o.must(err)
			o.restartEmpty(o.master)
			o.awaitReplicas()
		}},
		{"appendonly hides the last snapshot", "restore", "empty-restart", pair, func(o *operator) {
			o.send(o.master, "SAVE")
			o.must(o.master.Kill())
			o.must(os.RemoveAll(filepath.Join(o.master.Dir(), "appendonlydir")))
			o.start(o.master, "appendonly yes\nsave 3600 1")
			o.send(o.master, "SET session 1")
			o.awaitReplicas()
		}},
		{"a replica survives an empty master", "restore", "empty-restart", pair, func(o *operator) {
			o.send(o.replica, "CONFIG SET masteruser copy masterauth wrong")
			o.restartEmpty(o.master)
			o.awaitLog("WRONGPASS")
		}},
		{"flush", "restore", "flushed", sentinels, (*operator).flush},
		{"flush in a cluster", "restore", "flushed", cluster, (*operator).flush},
		{"no snapshot", "repair-disk", "save-failed", single, (*operator).blockSnapshots},
		{"no rewrite", "repair-disk", "aof-failed", single, func(o *operator) {
			o.obstacle = filepath.Join(o.master.Dir(), "appendonlydir")
			o.must(os.RemoveAll(o.obstacle))
			o.must(os.WriteFile(o.obstacle, nil, 0o644))
			o.await(o.master, "BGREWRITEAOF", "ERR")
			o.verify = func() { o.await(o.master, "INFO", "aof_last_bgrewrite_status:ok") }
		}},
		{"no append", "repair-disk", "aof-failed", single, func(o *operator) {
			o.enableAOF()
			limit := fmt.Sprint(testset.Peer(o.T, "prlimit"), " --pid ", o.master.Part().PID(), " --fsize=")
			o.shell(limit + "100000:")
			o.send(o.master, "SET large "+strings.Repeat("x", 200000))
			o.await(o.master, "SET probe 1", "MISCONF")
			o.cure = func() { o.shell(limit + "unlimited:") }
			o.verify = func() { o.fail(o.master); o.start(o.master, ""); o.await(o.master, "STRLEN large", "^200000") }
		}},
		{"a bad disk keeps the replica's keys", "repair-disk", "save-failed", pair, func(o *operator) {
			o.lockOut(o.replica)
			o.blockSnapshots()
			o.send(o.master, "CONFIG SET repl-diskless-sync no stop-writes-on-bgsave-error no")
			for _, k := range o.master.Keys() {
				o.send(o.master, "DEL "+k)
			}
			o.send(o.master, "CONFIG SET repl-backlog-size 16kb")
			for range 4 { // the replica needs a full resync
				o.send(o.master, "PUBLISH filler "+strings.Repeat("x", 1<<16))
			}
			o.send(o.master, "ACL SETUSER default +@all")
			o.awaitLog("SYNC failed")
			o.master, o.erased, o.backedUp = o.replica, 500, 500
		}},
		{"full", "raise-maxmemory", "out-of-memory", pair, func(o *operator) {
			for _, n := range o.servers() {
				o.send(n, "CONFIG SET maxmemory 500kb")
			}
			o.verify = func() { o.await(o.replica, "CONFIG GET maxmemory", `maxmemory.\d{8}`) }
		}},
		{"too many clients", "free-connections", "client-maxclients", pair, (*operator).leakConnections},
		{"an empty replica may be promoted", "bar-replica", "empty-replica", sentinels, func(o *operator) {
			o.send(o.MustNode("node-3"), "CONFIG SET replica-priority 0")
			o.send(o.master, "CONFIG SET repl-diskless-sync-delay 3600") // the sync waits
			o.restartEmpty(o.replica)
			o.verify = func() {
				o.await(o.replica, "INFO", "slave_priority:0")
				o.send(o.master, "CONFIG SET repl-diskless-sync-delay 0")
			}
		}},
		{"too few replicas", "waive-replicas", "min-replicas", pair, sends("CONFIG SET min-replicas-to-write 2")},
		{"pause", "unpause", "paused", single, sends("CLIENT PAUSE 3600000 WRITE")},
		{"stuck handover", "unpause", "paused", pair, func(o *operator) {
			o.must(o.replica.Pause())
			o.send(o.master, "SET probe 1")
			o.send(o.master, "FAILOVER")
			o.must(o.replica.Kill())
		}},
		{"endless script", "kill-script", "busy-script", single, hangsIn("EVAL 'while true do end' 0")},
		{"endless function", "kill-script", "busy-script", single,
			hangsIn(`FUNCTION LOAD "#!lua name=l\nredis.register_function('spin', function() while true do end end)"` + "\r\nFCALL spin 0")},
		{"wrong password", "set-masterauth", "replica-auth", pair, func(o *operator) {
			o.send(o.master, "ACL SETUSER copy on >secret +@all")
			o.send(o.replica, "CONFIG SET masteruser copy masterauth wrong")
			o.send(o.master, "CLIENT KILL TYPE replica")
			o.awaitLog("WRONGPASS")
		}},
		{"small buffer", "lift-buffer-limit", "buffer-limit", pair, func(o *operator) {
			o.must(o.master.Do(o.ctx, "CONFIG", "SET", "client-output-buffer-limit", "replica 1mb 0 0").Err())
			o.send(o.master, "CONFIG SET repl-backlog-size 16kb repl-diskless-sync-delay 3600") // the resync waits
			large := "SET large " + strings.Repeat("x", 2<<20)
			o.send(o.master, large)
			o.await(o.master, "INFO", "state=wait_bgsave")
			o.verify = func() {
				o.send(o.master, "CONFIG SET repl-diskless-sync-delay 0")
				o.awaitReplicas()
				o.send(o.master, large)
				o.await(o.master, "WAIT 1 100", "^1")
				o.await(o.master, "INFO", "sync_full:1")
			}
		}},
		{"dead sentinel", "forget-sentinels", "dead-sentinels", sentinels, func(o *operator) {
			o.fail(o.Sentinels()[0])
			o.verify = func() { o.await(o.Sentinels()[1], "SENTINEL MASTER mymaster", "num-other-sentinels.1") }
		}},
		{"copied ID", "renew-id", "copied-id", sentinels, func(o *operator) {
			twin := o.Sentinels()[1]
			o.must(twin.Kill())
			o.send(o.Sentinels()[0], "SENTINEL RESET mymaster") // as if the twin had never had another ID
			o.send(o.Sentinels()[2], "SENTINEL RESET mymaster")
			o.deleteDirective(twin, "sentinel (myid|known-sentinel)")
			o.start(twin, "sentinel myid "+o.ask(o.Sentinels()[0], "SENTINEL MYID")[:40])
			o.awaitLog("+sentinel-address-switch")
			o.files = []string{o.Sentinels()[0].ConfigFile(), twin.ConfigFile()}
			o.verify = func() {
				if id := o.ask(twin, "SENTINEL MYID"); id == o.ask(o.Sentinels()[0], "SENTINEL MYID") {
					o.Fatalf("two sentinels still have the ID %s", id)
				}
				for _, s := range o.Sentinels() {
					o.await(s, "SENTINEL CKQUORUM mymaster", "^OK 3")
				}
			}
		}},
		{"quorum 4", "lower-quorum", "no-quorum", sentinels, func(o *operator) {
			for _, s := range o.Sentinels() {
				o.send(s, "SENTINEL SET mymaster quorum 4")
			}
			o.verify = func() { o.await(o.Sentinels()[0], "SENTINEL CKQUORUM mymaster", "^OK") }
		}},
		{"half a move", "fix-slots", "open-slot", cluster, func(o *operator) {
			move, err := o.OpenSlot(o.ctx, view.SlotOf(key(0)), o.owner(key(1)).ID())
			o.must(err)
			_, err = move.Keys(o.ctx, 100)
			o.must(err)
		}},
		{"only redis-cli's check", "fix-slots", "open-slot", cluster, func(o *operator) {
			_, err := o.OpenSlot(o.ctx, view.SlotOf(key(0)), o.owner(key(1)).ID())
			o.must(err)
			o.paste = "[WARNING] Node " + o.master.Addr() + " has slots in migrating state 3300."
			o.verify = func() { o.await(o.master, "CLUSTER NODES", `^[^[]*$`) }
		}},
		{"deleted slot", "fix-slots", "unassigned-slots", cluster, func(o *operator) {
			o.deleteSlot(view.SlotOf(key(0)))
			o.knowsOwner = true
		}},
		{"deleted empty slot", "fix-slots", "unassigned-slots", cluster, func(o *operator) { o.deleteSlot(view.SlotOf(key(0)) + 1) }},
		{"dead replica", "forget-nodes", "failed-node", cluster, func(o *operator) {
			o.fail(o.replica)
			o.verify = func() { o.await(o.master, "CLUSTER INFO", "cluster_known_nodes:5") }
		}},
		{"offsets of two histories", "recover-master", "master-down", lab.OneToMany(2), func(o *operator) {
			o.forkHistory()
			o.fail(o.master)
			o.backedUp = 500
		}},
		{"the other history has priority 1", "recover-master", "not-agreed", sentinels, func(o *operator) {
			o.send(o.replica, "CONFIG SET replica-priority 1")
			o.forkHistory()
			o.await(o.Sentinels()[2], "SENTINEL REPLICAS mymaster", `priority.1\b`)
			o.fail(o.Sentinels()[0], o.Sentinels()[1], o.master)
		}},
		{"the new replica has only its own key", "recover-master", "master-down", pair, func(o *operator) {
			o.send(o.master, "SAVE")
			o.lockOut(o.replica)
			o.deleteDirective(o.replica, "replicaof")
			o.restartEmpty(o.replica)
			o.send(o.replica, "SET own 1")
			o.send(o.replica, "REPLICAOF "+hostAndPort(o.master))
			o.fail(o.master)
			o.restarts = true
		}},
	}
}

func (o *operator) deleteSlot(slot int) {
	for _, n := range append([]*lab.Node{o.master}, o.servers()...) {
		o.ask(n, fmt.Sprint("CLUSTER DELSLOTS ", slot))
	}
	o.await(o.master, "CLUSTER INFO", "cluster_state:fail")
}

func hangsIn(commands string) func(*operator) {
	return func(o *operator) {
		o.send(o.master, "CONFIG SET lua-time-limit 10")
		conn, err := o.Parts().Clients.Dial(o.ctx, "client", o.master.Addr())
		o.must(err)
		o.Cleanup(func() { conn.Close() })
		fmt.Fprint(conn, commands+"\r\n")
		o.awaitLog("Slow script")
		o.logsOnly = true
	}
}

// leakConnections opens connections to the master until it refuses one.
func (o *operator) leakConnections() {
	testset.Peer(o.T, "ss")
	o.send(o.master, "CONFIG SET maxclients 30")
	var leaked []net.Conn
	for reply := ""; !strings.Contains(reply, "max number") && len(leaked) <= 30; {
		conn, err := net.Dial("tcp", o.master.Addr())
		o.must(err)
		o.Cleanup(func() { conn.Close() })
		leaked = append(leaked, conn)
		fmt.Fprint(conn, "PING\r\n")
		reply, _ = bufio.NewReader(conn).ReadString('\n') // a refusal may also reset the connection
	}
	o.paste = "redis.exceptions.ConnectionError: max number of clients reached at " + o.master.Addr()
	o.cure = func() {
		for _, conn := range leaked {
			conn.Close()
		}
		o.await(o.master, "INFO clients", `connected_clients:1?\d\s`)
	}
	o.verify = func() { o.await(o.master, "CONFIG GET maxclients", "500") }
}

func sends(command string) func(*operator) { return func(o *operator) { o.send(o.master, command) } }

func (o *operator) awaitLog(text string) {
	hasText := func(n *lab.Node) bool { return strings.Contains(strings.Join(n.Logs(), "\n"), text) }
	o.until(text, func() bool { return slices.ContainsFunc(o.Nodes(), hasText) })
}

// fail kills nodes, and waits until the others consider exactly those down.
func (o *operator) fail(nodes ...*lab.Node) {
	for _, n := range nodes {
		o.must(n.Kill())
	}
	for _, n := range o.running() {
		if n.Spec().Sentinel {
			o.send(n, "SENTINEL SET mymaster down-after-milliseconds "+o.timeout)
		} else if n.Spec().Cluster {
			o.send(n, "CONFIG SET cluster-node-timeout "+o.timeout)
		}
	}
	for _, n := range o.running() {
		o.until(n.ID()+" to notice", func() bool {
			switch {
			case n.Spec().Sentinel:
				all := o.ask(n, "SENTINEL MASTERS") + o.ask(n, "SENTINEL SENTINELS mymaster") + o.ask(n, "SENTINEL REPLICAS mymaster")
				return strings.Count(all, "s_down") == len(nodes)
			case n.Spec().Cluster:
				all := o.ask(n, "CLUSTER NODES")
				isSettled := !strings.Contains(all, "fail?") || strings.Count(all, "master,fail") > 1 // a minority only suspects
				return isSettled && strings.Count(all, ",fail") == len(nodes)
			}
			return o.master.State() == view.StateUp || strings.Contains(o.ask(n, "INFO"), "master_link_status:down")
		})
	}
}

// lockOut breaks a replica's link until the master restarts.
func (o *operator) lockOut(replica *lab.Node) {
	o.send(o.master, "ACL SETUSER default -psync -sync")
	o.send(replica, "CLIENT KILL TYPE master")
}

// forkHistory leaves node-2 with a high offset in the master's old history. Only node-3 gets 100 keys of the new one.
func (o *operator) forkHistory() {
	o.enableAOF()
	o.send(o.master, "SET "+key(0)+" "+strings.Repeat("x", 1<<16))
	o.await(o.replica, "STRLEN "+key(0), "^65536")
	o.send(o.replica, "CONFIG SET masteruser copy masterauth secret")
	o.send(o.MustNode("node-3"), "ACL SETUSER copy on >secret +@all") // the master lacks this user
	o.must(o.master.Kill())
	o.start(o.master, "")
	o.write(100)
	o.await(o.MustNode("node-3"), "DBSIZE", "^600")
	o.await(o.MustNode("node-3"), "INFO replication", "master_link_status:up")
}

func (o *operator) restartEmpty(n *lab.Node) {
	o.must(n.Kill())
	o.must(os.RemoveAll(filepath.Join(n.Dir(), "dump.rdb")))
	o.must(os.RemoveAll(filepath.Join(n.Dir(), "appendonlydir")))
	o.start(n, "")
}

func (o *operator) blockSnapshots() {
	o.obstacle = filepath.Join(o.master.Dir(), "dump.rdb")
	o.must(os.RemoveAll(o.obstacle))
	o.must(os.Mkdir(o.obstacle, 0o755))
	o.must(o.master.Do(o.ctx, "CONFIG", "SET", "save", "3600 1").Err())
	o.send(o.master, "BGSAVE")
	o.await(o.master, "SET probe 1", "MISCONF")
}

func (o *operator) enableAOF() {
	o.send(o.master, "CONFIG SET appendonly yes")
	o.await(o.master, "INFO", `aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0`)
	o.send(o.master, "CONFIG REWRITE")
}

func (o *operator) damageAOF() {
	o.enableAOF()
	o.send(o.master, "SET probe 1")
	o.fail(o.master)
	o.obstacle = filepath.Join(o.master.Dir(), "appendonlydir")
	files, _ := filepath.Glob(o.obstacle + "/*.incr.aof")
	o.damaged = files[len(files)-1]
	o.appendTo(o.damaged, "*1\r\ndamage\r\n")
	o.failToStart("Bad file format")
}

func (o *operator) failToStart(message string) {
	_ = o.master.Restart(o.ctx) // it may answer before it exits
	o.awaitLog(message)
	o.awaitExit(o.master)
}

// flush leaves the keys only in the master's snapshot, which another SAVE would overwrite.
func (o *operator) flush() {
	o.send(o.master, "SAVE")
	o.send(o.master, "FLUSHDB")
	o.awaitReplicas()
}

// TestProceduresOnRealServers uses the server in REDISLAB_SERVER, if that is set.
func TestProceduresOnRealServers(t *testing.T) {
	testset.Peer(t, "redis-server")
	testset.Peer(t, "redis-cli")
	signal.Ignore(syscall.Signal(25)) // servers inherit this, so they get an error at a file size limit instead of SIGXFSZ
	var group sync.WaitGroup
	slots := make(chan bool, 10) // the cases mostly wait, so t.Parallel would run too few at a time
	for i, in := range incidents() {
		modes := []string{"none", "aof", "snapshots"}
		if !testset.Release.Runs() {
			modes = []string{modes[i%2]}
		}
		for _, mode := range modes {
			slots <- true
			group.Go(func() {
				t.Run(in.name+"/"+mode, func(t *testing.T) { in.run(t, mode) })
				<-slots
			})
		}
	}
	group.Wait()
}

func (in incident) run(t *testing.T, persistence string) {
	if slices.Contains(slowIncidents, in.name) {
		testset.Release.Only(t)
	}
	aof, save := "no", `""`
	switch persistence {
	case "aof":
		aof = "yes"
	case "snapshots":
		save = "3600 1"
	}
	topology := in.topology.With(lab.Set("appendonly", aof), lab.Set("appendfsync", "no"), lab.Set("save", save))
	o := newOperator(t, topology, 3*time.Minute)
	o.hasAOF = aof == "yes"
	o.write(500)
	o.awaitReplicas()
	o.master = o.owner(key(0))
	o.replica = o.Node("node-2")
	if o.master.Spec().Cluster && len(o.Nodes()) > 3 {
		o.replica = o.ReplicaOf(t, key(0))
	}
	for _, n := range o.servers() {
		o.send(n, "CONFIG RESETSTAT") // the search for the master has caused errors
	}
	in.play(o)
	erases := o.follow(in.problem)
	if o.erased > 0 && !strings.Contains(erases, "Whatever "+o.master.Addr()+" has") {
		t.Errorf("no step says that it erases the old master's keys: %s", erases)
	}
	if o.backedUp > 0 && !slices.Contains(slices.Collect(maps.Values(o.backups())), o.backedUp) {
		t.Errorf("no backup has %d keys: %v", o.backedUp, o.backups())
	}
	o.verify()
	o.checkKeys()
}

func TestEveryProcedureHasAnIncident(t *testing.T) {
	for _, p := range runbook.Procedures() {
		if !slices.ContainsFunc(incidents(), func(in incident) bool { return in.procedure == p.Name }) {
			t.Errorf("no incident carries out %s", p.Name)
		}
	}
}
