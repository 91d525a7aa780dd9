package wiretest

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// TestEvictionWhileAReplicaAcknowledges: the deletions that a replica's own command makes are sent to it, and are no reply.
func TestEvictionWhileAReplicaAcknowledges(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, c := masterWithStuckReplica(p)
		used, err := strconv.Atoi(m.info("memory")["used_memory"])
		if err != nil {
			p.t.Fatal(err)
		}
		m.mustDo("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", strconv.Itoa(used+1<<20))
		m.mustDo("SETRANGE", "big", 4<<20, "x")
		c.send("REPLCONF ACK 1\r\n")
		eventually(p.t, "the keys are evicted", func() error {
			if n := m.info("stats")["evicted_keys"]; n == "0" {
				return errors.New("not yet")
			}
			return nil
		})
		c.send("REPLCONF ACK 2\r\n")
		eventually(p.t, "the replica is heard again", func() error {
			if line := m.info("replication")["slave0"]; !strings.Contains(line, "offset=2") {
				return errors.New(line)
			}
			return nil
		})
	})
}

// TestBacklogSizeLimitsPartialResync lets a replica miss less, exactly as much, and more than the backlog holds.
func TestBacklogSizeLimitsPartialResync(t *testing.T) {
	n := testNode(t, "--repl-backlog-size", "16384", "--repl-ping-replica-period", "3600")
	p := &scenarioRun{t: t, kind: ourServer, ids: map[string]string{}}
	m := &scenarioServer{p: p, name: "m", addr: n.Addr().String(), node: n, c: testClient(t, n.Addr().String())}
	first := m.connectFakeReplica()
	id := strings.Fields(first.ask("PSYNC ? -1"))[1]
	first.takeRDB()
	for range 40 {
		m.mustDo("SET", "k", strings.Repeat("x", 1000))
	}
	fields := m.info("replication")
	end, _ := strconv.Atoi(fields["master_repl_offset"])
	if fields["repl_backlog_histlen"] != "16384" || fields["repl_backlog_first_byte_offset"] != strconv.Itoa(end-16384+1) {
		t.Errorf("histlen %s from %s at offset %d, want 16384 from %d", fields["repl_backlog_histlen"], fields["repl_backlog_first_byte_offset"], end, end-16384+1)
	}
	for _, c := range []struct {
		missed int // bytes after the replica's offset
		want   string
	}{
		{0, "+CONTINUE"}, {1, "+CONTINUE"}, {16383, "+CONTINUE"}, {16384, "+CONTINUE"}, {16385, "+FULLRESYNC"}, {-1, "+FULLRESYNC"},
	} {
		conn := m.connectFakeReplica()
		if got := conn.ask(fmt.Sprintf("PSYNC %s %d", id, end-c.missed+1)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%d bytes missed: %q, want %s", c.missed, got, c.want)
		}
		conn.Close()
	}
}

func TestBacklogIsResizedInPlace(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		for i := range 50 {
			m.mustDo("SET", "k", fmt.Sprintf("%01000d", i))
		}
		m.awaitReplicasSynced(r)
		m.do("CONFIG", "SET", "repl-backlog-size", "100kb")
		m.recordInfoFields("replication", "repl_backlog_active", "repl_backlog_size", "repl_backlog_first_byte_offset", "repl_backlog_histlen")
		m.do("CONFIG", "SET", "repl-backlog-size", "0")
		m.do("CONFIG", "SET", "repl-backlog-size", "10mb")
		m.recordInfoFields("replication", "repl_backlog_active", "repl_backlog_size", "repl_backlog_first_byte_offset", "repl_backlog_histlen")
		m.mustDo("CLIENT", "KILL", "TYPE", "replica")
		m.awaitField("stats", "sync_partial_ok", "1")
		m.awaitReplicasSynced(r)
		m.recordInfoFields("stats", "sync_full", "sync_partial_ok")
	})
}

// TestBacklogIsFreed waits for repl-backlog-ttl: the ID goes with the backlog.
func TestBacklogIsFreed(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m", "--repl-backlog-ttl", "1"), p.start("r")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.do("SET", "k", "v")
		m.awaitReplicasSynced(r)
		m.recordReplication()
		r.shutdown("NOSAVE")
		m.awaitField("replication", "repl_backlog_active", "0")
		m.recordReplication()
		m.do("SET", "k", "v2")
		r.restart()
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.recordReplication()
		m.recordInfoFields("stats", "sync_full", "sync_partial_ok")
	})
}

func TestPromotionLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r, r2 := p.start("m"), p.start("r"), p.start("r2")
		m.do("SET", "k", "v")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r2.replicateFrom(r)
		r.awaitReplicasSynced(r2)
		r.recordReplication()
		r2.recordReplication()
		m.do("SET", "k", "v2")
		m.awaitReplicasSynced(r)
		r.awaitReplicasSynced(r2)
		// A stale one writes while the other is being promoted: its writes are lost with a full resync.
		r.do("REPLICAOF", "NO", "ONE")
		r.awaitReplicasSynced(r2)
		r.recordReplication()
		r2.recordReplication()
		m.do("SET", "lost", "v")
		r.do("SET", "kept", "v")
		r.awaitReplicasSynced(r2)
		m.replicateFrom(r)
		r.awaitReplicasSynced(r2, m)
		m.do("EXISTS", "lost")
		m.recordReplication()
		r.recordInfoFields("stats", "sync_full", "sync_partial_ok", "sync_partial_err")
		// Further down the line, a change of the top is heard of.
		r.recordInfoFields("replication", "master_replid", "master_replid2", "second_repl_offset")
	})
}

func TestWaitLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r")
		// A WAIT that blocks asks for acknowledgements in the stream. Whether one blocks after a write depends on when the replica's
		// regular acknowledgement comes, so the whole offset can't be compared.
		observer := &scenarioServer{p: p, name: "m", c: testClient(p.t, m.addr)} // INFO on m's connection would change what WAIT waits for
		waitAndRecordGrowth := func(replicas, timeout string) {
			offset := func() int {
				n, err := strconv.Atoi(observer.info("replication")["master_repl_offset"])
				if err != nil {
					p.t.Fatal(err)
				}
				return n
			}
			before := offset()
			m.do("WAIT", replicas, timeout)
			p.recordf("the stream grew by %d", offset()-before)
		}
		m.do("WAIT", "0", "0")
		m.do("WAIT", "1", "20")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.do("SET", "k", "v")
		m.do("WAIT", "1", "0")
		waitAndRecordGrowth("2", "20")
		waitAndRecordGrowth("-1", "20")
		// In a transaction nothing is waited for: what counts is what was acknowledged before it began.
		m.awaitReplicasSynced(r)
		conn := m.connectFakeReplica()
		conn.send("MULTI\r\nSET k v\r\nWAIT 1 1000\r\nEXEC\r\n")
		for range 6 {
			p.recordf("%s", conn.readLine())
		}
		conn.send("SET k v\r\nMULTI\r\nWAIT 1 1000\r\nEXEC\r\n")
		for range 5 {
			p.recordf("%s", conn.readLine())
		}
		// What counts is the offset after the client's own last command.
		m.awaitReplicasSynced(r)
		m.do("GET", "k")
		waitAndRecordGrowth("1", "0")
		m.do("SET", "k", "v")
		m.do("WAIT", "1", "0")
		r.do("WAIT", "1", "0")
		// Without replicas the request for acknowledgements goes into the stream all the same.
		r.do("REPLICAOF", "NO", "ONE")
		m.awaitField("replication", "connected_slaves", "0")
		waitAndRecordGrowth("1", "20")
	})
}

// TestPauseLikeRedis: a pause holds a master's commands too, and a write in a transaction is not even queued.
func TestPauseLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r", "--replicaof", "127.0.0.1", unusedPort())
		r.recordInfoFields("replication", "slave_repl_offset", "slave_read_repl_offset", "master_repl_offset") // no place in any history
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r.do("CLIENT", "PAUSE", "100000", "WRITE")
		m.do("SET", "k", "v")
		r.awaitField("replication", "slave_read_repl_offset", m.info("replication")["master_repl_offset"])
		r.do("GET", "k")
		r.recordInfoFields("replication", "slave_repl_offset", "master_repl_offset")
		r.do("CLIENT", "UNPAUSE")
		m.awaitReplicasSynced(r)
		r.do("GET", "k")
		p.recordf("%v", superuserPattern.FindString(r.mustDo("CLIENT", "LIST", "TYPE", "master").(string)))
		conn := m.connectFakeReplica()
		conn.ask("MULTI")
		m.do("CLIENT", "PAUSE", "100000", "WRITE")
		conn.send("SET k v2\r\nEXEC\r\n")
		m.awaitField("clients", "blocked_clients", "1")
		m.do("CLIENT", "UNPAUSE")
		for range 3 {
			p.recordf("%s", conn.readLine())
		}
	})
}

var superuserPattern = regexp.MustCompile(`user=\S+`)

// TestWaitCountsOnlyAcknowledgingReplicas has one replica that does and one that does not.
func TestWaitCountsOnlyAcknowledgingReplicas(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, _ := masterWithStuckReplica(p)
		m.do("WAIT", "1", "50")
		r := p.start("r")
		r.replicateFrom(m)
		r.awaitField("replication", "master_link_status", "up")
		m.do("SET", "k", "v")
		m.do("WAIT", "1", "0")
		m.do("WAIT", "2", "50")
	})
}

func TestOnlyMasterExpiresKeys(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r")
		r.do("CONFIG", "SET", "notify-keyspace-events", "KEA")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.do("DEBUG", "SET-ACTIVE-EXPIRE", "0")
		for _, key := range []string{"lazy", "active", "other"} {
			m.do("SET", key, "v", "PX", "1")
		}
		m.do("SET", "stays", "v", "PX", "100000000")
		m.awaitReplicasSynced(r)
		eventually(p.t, "the time has come", func() error {
			if got := fmt.Sprint(r.mustDo("EXISTS", "lazy", "active", "other")); got != "0" {
				return fmt.Errorf("%s keys are still there", got)
			}
			return nil
		})
		for _, words := range [][]any{{"GET", "lazy"}, {"EXISTS", "lazy"}, {"TTL", "lazy"}, {"TYPE", "lazy"}, {"STRLEN", "lazy"}, {"KEYS", "lazy"}, {"DBSIZE"}, {"DEBUG", "OBJECT", "nokey"}, {"OBJECT", "ENCODING", "lazy"}, {"DUMP", "lazy"}} {
			r.do(words...)
		}
		offset := func() {
			m.awaitReplicasSynced(r)
			m.recordInfoFields("replication", "master_repl_offset")
			r.do("DBSIZE")
		}
		offset()
		sub := r.c.PSubscribe(p.t.Context(), "__key*__:*")
		defer sub.Close()
		if _, err := sub.Receive(p.t.Context()); err != nil {
			p.t.Fatal(err)
		}
		m.do("GET", "lazy")
		offset()
		m.do("DEBUG", "SET-ACTIVE-EXPIRE", "1")
		eventually(p.t, "active expiry", func() error {
			if got := fmt.Sprint(m.mustDo("DBSIZE")); got != "1" {
				return fmt.Errorf("%s keys", got)
			}
			return nil
		})
		offset()
		m.do("PEXPIRE", "stays", "-1")
		m.do("SET", "done", "v")
		m.awaitReplicasSynced(r)
		seen := map[string]int{}
		for {
			msg, err := sub.ReceiveMessage(p.t.Context())
			if err != nil {
				p.t.Fatal(err)
			}
			seen[msg.Channel+" "+msg.Payload]++
			if msg.Payload == "done" {
				break
			}
		}
		p.recordf("%v", seen)
		r.do("DBSIZE")
		m.recordInfoFields("stats", "expired_keys")
		r.recordInfoFields("stats", "expired_keys")
	})
}

func TestKeysOfAWritableReplicaExpire(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r", "--replica-read-only", "no")
		m.do("DEBUG", "SET-ACTIVE-EXPIRE", "0")
		m.do("SET", "masters", "v", "PX", "1")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r.do("SET", "forever", "v")
		r.do("SET", "long", "v", "EX", "1000")
		r.do("SET", "persisted", "v", "EX", "1000")
		r.do("LPUSH", "list", "a")
		r.do("EXPIRE", "list", "1000")
		r.recordInfoFields("stats", "slave_expires_tracked_keys")
		r.do("PERSIST", "persisted")
		r.do("PEXPIRE", "long", "1")
		r.do("PEXPIRE", "list", "1")
		eventually(p.t, "its own keys go", func() error {
			if got := fmt.Sprint(r.mustDo("DBSIZE")); got != "3" {
				return fmt.Errorf("%s keys", got)
			}
			return nil
		})
		r.awaitField("stats", "slave_expires_tracked_keys", "0")
		r.recordInfoFields("stats", "expired_keys")
		r.do("EXISTS", "masters", "forever", "persisted")
		m.do("DBSIZE")
		m.do("GET", "masters")
		m.awaitReplicasSynced(r)
		r.do("DBSIZE")
	})
}

func TestLazyExpiryPropagatesUnlink(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--lazyfree-lazy-expire", "yes")
		c := m.connectFakeReplica()
		c.ask("PSYNC ? -1")
		c.takeRDB()
		m.do("SET", "k", "v", "PXAT", "33177117420000")
		m.do("PEXPIRE", "k", "1")
		c.streamUntil("PEXPIREAT\r\n$1\r\nk\r\n$13\r\n")
		p.recordf("%q", withoutTimes(c.streamUntil("UNLINK\r\n$1\r\nk\r\n")))
	})
}

func TestEvictionIsPropagated(t *testing.T) {
	t.Parallel()
	for _, policy := range testset.Variants(2, []string{"volatile-ttl", "noeviction", "allkeys-lru", "allkeys-random", "volatile-lfu"}) {
		t.Run(policy, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m, r := p.start("m", "--maxmemory-policy", policy), p.start("r")
				r.replicateFrom(m)
				m.awaitReplicasSynced(r)
				m.do("SET", "forever", "v")
				for i := range 200 {
					m.mustDo("SET", "big"+strconv.Itoa(i), strings.Repeat("x", 20_000), "EX", "10000")
				}
				m.awaitReplicasSynced(r)
				memory := m.info("memory")
				used, _ := strconv.Atoi(memory["used_memory"])
				forReplicas, _ := strconv.Atoi(memory["mem_not_counted_for_evict"]) // may still be held for a moment
				m.mustDo("CONFIG", "SET", "maxmemory", strconv.Itoa(used-forReplicas-1_000_000))
				_, err := m.c.Do(p.t.Context(), "SET", "new", "v", "EX", "9").Result()
				p.recordf("%v", err)
				// The real server evicts for half a millisecond at a time.
				evicted := 0
				eventually(p.t, "the replica loses what is evicted", func() error {
					evicted, _ = strconv.Atoi(m.info("stats")["evicted_keys"])
					have, left := fmt.Sprint(r.mustDo("DBSIZE")), fmt.Sprint(m.mustDo("DBSIZE"))
					if policy != "noeviction" && evicted <= 10 || have != left {
						return fmt.Errorf("%d are evicted; the replica has %s keys, its master %s", evicted, have, left)
					}
					return nil
				})
				p.recordf("some were evicted, not all: %v", evicted > 10 && evicted < 190)
				if strings.HasPrefix(policy, "volatile") || policy == "noeviction" {
					m.do("EXISTS", "forever")
				}
				m.do("GET", "nokey")
				m.mustDo("CONFIG", "SET", "maxmemory", "1")
				eventually(p.t, "all that may go is evicted", func() error {
					if err = m.c.Set(p.t.Context(), "new", "v", 9*time.Second).Err(); err == nil {
						return errors.New("SET is carried out")
					}
					return nil
				})
				p.recordf("%v", err)
				m.do("MULTI")
				m.do("SET", "a", "b")
				m.do("GET", "a")
				m.do("EXEC")
				m.do("DEL", "forever")
			})
		})
	}
}
