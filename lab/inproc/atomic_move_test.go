package inproc_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
	"redislab/node/testkit/testset"
)

// atomicMove is a cluster in simulated time in which slot 3300, that of {b}, is about to go from source to target.
type atomicMove struct {
	t                            *testing.T
	l                            *lab.Lab
	source, target               *lab.Node
	sourceReplica, targetReplica *lab.Node
	client                       *redis.ClusterClient
	count                        int64 // of the increments of {b}count
}

const movedSlot, movedKeys = 3300, 23 // 20 strings, the counter and a list in database 0; one string in database 1

func simulateAtomicMove(t *testing.T, body func(m *atomicMove), directives ...lab.Directive) {
	topology := lab.Cluster(3, 1, lab.Set("speaks", "valkey-9.1"), lab.Set("cluster-databases", "2"), lab.Set("enable-debug-command", "yes"),
		lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"), lab.Set("repl-diskless-sync-delay", "0"), lab.Set("repl-timeout", "20"),
		lab.Set("cluster-node-timeout", "5000")).With(directives...)
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		m := &atomicMove{t: t, l: l, client: l.ClusterClient(),
			source: l.MasterOf(t, "b"), target: l.MasterOf(t, "c"), sourceReplica: l.ReplicaOf(t, "b"), targetReplica: l.ReplicaOf(t, "c")}
		for i := range 20 {
			m.do(m.source, "SET", fmt.Sprint("{b}", i), i, "EX", 1000)
		}
		m.do(m.source, "RPUSH", "{b}list", "x")
		m.source.Client(inDB1).Set(t.Context(), "{b}other", "v", 0)
		m.write()
		body(m)
	})
}

func inDB1(o *redis.Options) { o.DB = 1 }

func (m *atomicMove) do(n *lab.Node, words ...any) any {
	m.t.Helper()
	v, err := n.Do(m.t.Context(), words...).Result()
	if err != nil {
		m.t.Fatalf("%s: %v: %v", n.ID(), words, err)
	}
	return v
}

func (m *atomicMove) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// await lets simulated time pass until check returns "".
func (m *atomicMove) await(check func() string) {
	m.t.Helper()
	for began := time.Now(); check() != ""; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			m.t.Fatal(check())
		}
	}
}

// write increments the counter, which must have all earlier increments.
func (m *atomicMove) write() {
	m.t.Helper()
	m.count++
	if got, err := m.client.Incr(m.t.Context(), "{b}count").Result(); got != m.count {
		m.t.Fatalf("INCR = %d, %v; want %d", got, err, m.count)
	}
}

// awaitJob waits until the newest job of a node has a state, and a message that begins as given.
func (m *atomicMove) awaitJob(n *lab.Node, state, message string) {
	m.t.Helper()
	m.await(func() string {
		jobs, err := n.Do(m.t.Context(), "CLUSTER", "GETSLOTMIGRATIONS").Slice()
		if len(jobs) > 0 {
			if job := jobs[0].(map[any]any); job["state"] == state && strings.HasPrefix(job["message"].(string), message) {
				return ""
			}
		}
		return fmt.Sprintf("%s has the jobs %v, %v; want %s: %s", n.ID(), jobs, err, state, message)
	})
}

func (m *atomicMove) start() {
	m.do(m.source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", movedSlot, movedSlot, "NODE", m.target.ClusterID())
}

// hold starts the migration, and stops it when the target and its replica have all keys.
func (m *atomicMove) hold() {
	m.t.Helper()
	m.do(m.source, "DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
	m.start()
	m.awaitJob(m.source, "waiting-to-pause", "")
	m.write()
	m.awaitKeys(movedKeys, 0, m.target, m.targetReplica)
}

func (m *atomicMove) release() { m.do(m.source, "DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0) }

// awaitKeys waits until the nodes have a number of keys in the slot, of which DBSIZE and KEYS show the given number.
func (m *atomicMove) awaitKeys(stored, visible int64, nodes ...*lab.Node) {
	m.t.Helper()
	for _, n := range nodes {
		clients, ctx := []*redis.Client{n.Client(), n.Client(inDB1)}, m.t.Context()
		m.await(func() string {
			var has, size, listed int64
			for _, c := range clients {
				has, size, listed = has+c.ClusterCountKeysInSlot(ctx, movedSlot).Val(), size+c.DBSize(ctx).Val(), listed+int64(len(c.Keys(ctx, "*").Val()))
			}
			if err := clients[0].Ping(ctx).Err(); err != nil || has != stored || size != visible || listed != visible {
				return fmt.Sprintf("%s has %d keys, DBSIZE %d, KEYS %d (%v); want %d, of which %d visible", n.ID(), has, size, listed, err, stored, visible)
			}
			return ""
		})
	}
}

// checkOwner checks that one shard has all keys and writes, and the other one nothing.
func (m *atomicMove) checkOwner(moved bool) {
	m.t.Helper()
	m.must(m.l.WaitReady(m.t.Context()))
	owners, others := []*lab.Node{m.source, m.sourceReplica}, []*lab.Node{m.target, m.targetReplica}
	if moved {
		owners, others = others, owners
	}
	m.awaitKeys(movedKeys, movedKeys, owners...)
	m.awaitKeys(0, 0, others...)
	m.client = m.l.ClusterClient()
	m.write()
}

func (m *atomicMove) move() {
	m.t.Helper()
	to := m.l.MasterOf(m.t, "c").ID()
	_, err := m.l.MoveSlots(m.t.Context(), lab.Move{To: to, Slots: []lab.Slots{{First: movedSlot, Last: movedSlot}}, Atomic: true})
	m.must(err)
}

func TestAtomicMove(t *testing.T) {
	simulateAtomicMove(t, func(m *atomicMove) {
		m.do(m.source, "CONFIG", "SET", "rdb-key-save-delay", 20_000)
		m.start()
		for i := range 100 { // before, during and after the handover
			m.write()
			m.must(m.client.LPush(m.t.Context(), "{b}list", i).Err())
			time.Sleep(10 * time.Millisecond)
		}
		m.awaitJob(m.targetReplica, "success", "")
		m.checkOwner(true)
		asks, _ := m.l.Parts().Clients.Errors(m.t.Context(), m.source.Part(), "ASK")
		if size, ttl := m.do(m.target, "LLEN", "{b}list"), m.target.TTL("{b}1"); asks != 0 || size != int64(101) || ttl <= 0 {
			m.t.Errorf("%d ASK, LLEN %v, TTL %v; want 0, 101 and an expiry", asks, size, ttl)
		}
		var states []string
		for _, e := range m.l.Events() {
			if e.Kind == event.ClusterMigration && e.Node == m.source.ID() {
				states = append(states, e.Fields["state"])
			}
		}
		const want = "connecting reading-establish-response snapshotting replicating waiting-to-pause failover-paused failover-granted success"
		if got := strings.Join(states, " "); got != want {
			m.t.Errorf("events of the source: %s; want %s", got, want)
		}
	})
}

// After each failure the source has everything and the target nothing, and a second attempt succeeds.
func TestAtomicMoveFailures(t *testing.T) {
	testset.All.Only(t)
	failures := map[string]func(m *atomicMove){
		"cancel": func(m *atomicMove) {
			m.do(m.source, "CLUSTER", "CANCELSLOTMIGRATIONS")
			m.awaitJob(m.source, "cancelled", "")
			m.awaitJob(m.targetReplica, "failed", "Connection lost to source")
		},
		"cut link": func(m *atomicMove) {
			m.must(m.l.Cut(m.source.ID(), m.target.ID()))
			m.awaitJob(m.source, "failed", "Timed out")
			m.awaitJob(m.target, "failed", "Timed out")
			m.must(m.l.Heal())
		},
		"FLUSHALL on the target": func(m *atomicMove) {
			m.do(m.target, "FLUSHALL")
			m.awaitJob(m.target, "failed", "Data was flushed")
		},
		"FLUSHDB on the target": func(m *atomicMove) { m.do(m.target, "FLUSHDB") },
		"target out of memory": func(m *atomicMove) {
			m.do(m.target, "CONFIG", "SET", "maxmemory", 1, "maxmemory-policy", "allkeys-lru")
			m.write()
			m.awaitJob(m.target, "failed", "Ran out of memory")
			m.do(m.target, "CONFIG", "SET", "maxmemory", 0)
		},
		"target reloads":  func(m *atomicMove) { m.do(m.target, "DEBUG", "RELOAD") },
		"source restarts": func(m *atomicMove) { m.restart(m.source, false) },
		"target restarts": func(m *atomicMove) { m.restart(m.target, false) },
		"target restarts from a snapshot": func(m *atomicMove) {
			m.do(m.target, "CONFIG", "SET", "appendonly", "no")
			m.do(m.target, "CONFIG", "REWRITE")
			m.do(m.target, "SAVE")
			m.restart(m.target, false)
			m.awaitJob(m.target, "failed", "Process restarted")
		},
		"source dies": func(m *atomicMove) { m.restart(m.source, true) },
		"target dies": func(m *atomicMove) {
			m.restart(m.target, true)
			m.awaitJob(m.targetReplica, "failed", "A failover occurred")
		},
		"source fails over": func(m *atomicMove) {
			m.do(m.sourceReplica, "CLUSTER", "FAILOVER")
			m.awaitJob(m.source, "failed", "") // either side may notice first
			m.awaitJob(m.targetReplica, "failed", "")
		},
		"target fails over": func(m *atomicMove) {
			m.do(m.targetReplica, "CLUSTER", "FAILOVER")
			m.awaitJob(m.target, "failed", "A failover occurred")
		},
		"target freezes after the grant": func(m *atomicMove) {
			m.holdAtGrant()
			m.must(m.target.Pause())
			m.awaitJob(m.source, "failed", "Unpaused before migration completed")
			m.write()
			m.must(m.target.Resume())
		},
	}
	for _, name := range slices.Sorted(maps.Keys(failures)) {
		t.Run(name, func(t *testing.T) {
			simulateAtomicMove(t, func(m *atomicMove) {
				m.hold()
				failures[name](m)
				m.checkOwner(false)
				m.release()
				m.do(m.target, "DEBUG", "SLOTMIGRATION", "PREVENT-FAILOVER", 0)
				m.move()
				m.checkOwner(true)
			})
		})
	}
}

// restart kills a master and starts it again, at once or after its replica has replaced it.
func (m *atomicMove) restart(n *lab.Node, replaced bool) {
	m.must(n.Kill())
	if replaced {
		_, err := m.l.WaitMasterOf(m.t.Context(), map[*lab.Node]string{m.source: "b", m.target: "c"}[n], n)
		m.must(err)
	}
	m.must(n.Restart(m.t.Context()))
}

func (m *atomicMove) holdAtGrant() {
	m.do(m.target, "DEBUG", "SLOTMIGRATION", "PREVENT-FAILOVER", 1)
	m.release()
	m.awaitJob(m.target, "failover-granted", "")
}

// These events don't stop a migration.
func TestAtomicMoveSurvives(t *testing.T) {
	testset.All.Only(t)
	events := map[string]func(m *atomicMove){
		"full sync of the target's replica": func(m *atomicMove) {
			m.do(m.target, "DEBUG", "CHANGE-REPL-ID")
			m.do(m.target, "CLIENT", "KILL", "TYPE", "replica")
			m.await(func() string {
				if info, _ := m.target.Info(m.t.Context(), "stats"); info["sync_full"] != "2" {
					return "no second full sync"
				}
				return ""
			})
			m.must(m.l.WaitReady(m.t.Context()))
			m.awaitKeys(movedKeys, 0, m.targetReplica)
		},
		"restart of the target's replica": func(m *atomicMove) {
			m.restart(m.targetReplica, false)
			m.awaitKeys(movedKeys, 0, m.targetReplica)
		},
		"a key expires on the source only": func(m *atomicMove) {
			m.do(m.source, "DEBUG", "SET-ACTIVE-EXPIRE", 0)
			m.do(m.source, "SET", "{b}brief", "v", "PX", 10)
			time.Sleep(3 * time.Second)
			m.awaitKeys(movedKeys+1, 0, m.target)
			m.do(m.source, "EXISTS", "{b}brief")
		},
		"cancel after the grant": func(m *atomicMove) {
			m.holdAtGrant()
			m.do(m.source, "CLUSTER", "CANCELSLOTMIGRATIONS")
			m.awaitJob(m.source, "failover-granted", "")
			m.do(m.target, "DEBUG", "SLOTMIGRATION", "PREVENT-FAILOVER", 0)
			m.write()
		},
		"the source has a newer epoch than the target knows": func(m *atomicMove) {
			m.holdAtGrant()
			m.must(m.l.Isolate(m.target.ID(), rule.Bus))
			third := m.l.MasterOf(m.t, "a")
			for range 2 {
				for _, n := range []*lab.Node{third, m.source} {
					m.do(n, "CLUSTER", "BUMPEPOCH")
					time.Sleep(1100 * time.Millisecond)
				}
			}
			m.do(m.target, "DEBUG", "SLOTMIGRATION", "PREVENT-FAILOVER", 0)
			m.must(m.l.Heal())
		},
	}
	for _, name := range slices.Sorted(maps.Keys(events)) {
		t.Run(name, func(t *testing.T) {
			simulateAtomicMove(t, func(m *atomicMove) {
				m.hold()
				events[name](m)
				m.release()
				m.awaitJob(m.source, "success", "")
				m.checkOwner(true)
				m.restart(m.target, false)
				m.checkOwner(true)
			})
		})
	}
}

func TestAtomicMoveOfFlushedData(t *testing.T) {
	testset.All.Only(t)
	for end, flush := range map[string][]any{"failed": {"FLUSHALL"}, "success": {"CLUSTER", "FLUSHSLOT", movedSlot}} {
		simulateAtomicMove(t, func(m *atomicMove) {
			m.hold()
			m.do(m.source, flush...)
			m.release()
			m.awaitJob(m.targetReplica, end, "")
			m.awaitKeys(0, 0, m.source, m.sourceReplica, m.target, m.targetReplica)
		})
	}
}

// Keys change their name and their database while their slot is being sent.
func TestAtomicMoveOfChangingKeys(t *testing.T) {
	testset.All.Only(t)
	simulateAtomicMove(t, func(m *atomicMove) {
		m.do(m.source, "CONFIG", "SET", "rdb-key-save-delay", 100_000)
		m.do(m.source, "DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
		m.start()
		time.Sleep(time.Second) // about half of the keys are sent
		for i := range 20 {
			m.do(m.source, [][]any{{"MOVE", fmt.Sprint("{b}", i), 1}, {"RENAME", fmt.Sprint("{b}", i), fmt.Sprint("{b}new", i)}}[i%2]...)
		}
		m.awaitJob(m.source, "snapshotting", "")
		want := m.do(m.source, "DEBUG", "DIGEST")
		m.release()
		m.awaitJob(m.targetReplica, "success", "")
		if got := m.do(m.targetReplica, "DEBUG", "DIGEST"); got != want {
			m.t.Errorf("digest = %v, want %v", got, want)
		}
	})
}

// Both masters pause at the same moment, and must still read each other's messages.
func TestAtomicMovesCross(t *testing.T) {
	testset.All.Only(t)
	simulateAtomicMove(t, func(m *atomicMove) {
		m.must(m.l.Delay(m.source.ID(), m.target.ID(), 100*time.Millisecond))
		m.start()
		m.do(m.target, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 8000, 8000, "NODE", m.source.ClusterID())
		m.awaitJob(m.source, "success", "")
		m.awaitJob(m.target, "success", "")
		m.checkOwner(true)
	}, lab.Set("requirepass", "secret"), lab.Set("masterauth", "secret"))
}

func TestDefaultVersionIsNoAtomicTarget(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		if err := l.Do(t.Context(), "reshard 1 node-1 node-2 atomic"); err == nil || !strings.Contains(err.Error(), "speaks valkey-9.1") {
			t.Errorf("error = %v, want one that names the directive", err)
		}
		m := &atomicMove{t: t, l: l, source: l.MustNode("node-1"), target: l.MustNode("node-2")}
		m.start()
		m.awaitJob(m.source, "failed", "Received error during handshake to target: -ERR This node imports")
	})
}
