package wiretest

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// TestMaxmemoryHolds fills a server up to its limit and writes on. used_memory is looked at after each write.
func TestMaxmemoryHolds(t *testing.T) {
	testset.All.Only(t)
	for _, policy := range []string{
		"allkeys-random", "allkeys-lru", "allkeys-lfu", "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl", "noeviction",
	} {
		t.Run(policy, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m := p.start("m", "--maxmemory-policy", policy)
				used := func() int {
					size, err := strconv.Atoi(m.info("memory")["used_memory"])
					if err != nil {
						p.t.Fatal(err)
					}
					return size
				}
				keys := 0
				write := func(size int) string {
					keys++
					_, err := m.c.Do(p.t.Context(), "SET", "k"+strconv.Itoa(keys), strings.Repeat("x", size), "EX", 10000).Result()
					return fmt.Sprint(err)
				}
				write(1)
				limit := used() + 200_000
				m.mustDo("CONFIG", "SET", "maxmemory", strconv.Itoa(limit))
				for used()+4096 < limit {
					write(100)
				}
				worst, refused := 0, map[string]bool{}
				for i := range 600 {
					refused[write([]int{10, 100, 1000, 10_000}[i%4])] = true
					worst = max(worst, used()-limit)
				}
				p.recordf("more than 4 kB over: %v, replies: %v", worst > 4096, refused)
				p.recordf("some were evicted: %v, some are left: %v", m.info("stats")["evicted_keys"] != "0", fmt.Sprint(m.mustDo("DBSIZE")) != "0")
			})
		})
	}
}

// TestEvictionIsIncremental compares how much of a large eviction is done before the next command runs.
func TestEvictionIsIncremental(t *testing.T) {
	const fill = "debug populate 500 k 1000\n"
	compare(t, []compatCase{
		{name: "as little as may be", args: []string{"--maxmemory-eviction-tenacity", "0", "--maxmemory-policy", "allkeys-random"}, script: fill + `
			! "config set maxmemory 1\r\ndbsize\r\ndbsize\r\nset k v\r\n"
			< 4
		`},
		{name: "all of it", args: []string{"--maxmemory-eviction-tenacity", "100", "--maxmemory-policy", "allkeys-random"}, script: fill + `
			! "config set maxmemory 1\r\ndbsize\r\ndbsize\r\nset k v\r\n"
			< 4
		`},
		{name: "not during a pause", args: []string{"--maxmemory-policy", "allkeys-random"}, script: fill + `
			client pause 100000 write
			config set maxmemory 1
			dbsize
			b| > set k v
			blocked 1
			dbsize
			config set maxmemory 0
			client unpause
			b| < 1
		`},
		{name: "nothing may go during a pause", script: `
			client pause 100000 write
			config set maxmemory 1
			b| > set k v
			blocked 1
			client unpause
			b| < 1
		`},
	})
}

// TestWritesDoNotOutrunEviction replaces small keys with large ones in one pipeline. Each write has time to evict 16 keys and needs
// the room of hundreds.
func TestWritesDoNotOutrunEviction(t *testing.T) {
	const size, writes = 50_000, 30
	n := testNode(t, "--maxmemory-policy", "allkeys-lru", "--maxmemory-eviction-tenacity", "0")
	c := dialRaw(t, n)
	var limit, peak int64
	for i := range 30 {
		c.send(fmt.Sprintf("EVAL \"for i = 1, 1000 do redis.call('SET', '%d:' .. i, 'v') end\" 0\r\n", i))
		c.expect("$-1\r\n")
	}
	parts(n).Host.Inspect(func() { limit = parts(n).Keyspace.MemoryForMaxmemory() })
	c.send(fmt.Sprintf("CONFIG SET maxmemory %d\r\n", limit))
	c.expect("+OK\r\n")
	var pipeline strings.Builder
	for i := range writes {
		fmt.Fprintf(&pipeline, "SETRANGE large:%d %d x\r\n", i, size-1)
	}
	c.send(pipeline.String() + "INFO memory\r\n") // INFO records the peak
	c.expect(strings.Repeat(fmt.Sprintf(":%d\r\n", size), writes) + "$")
	parts(n).Host.Inspect(func() { peak = parts(n).Stats.PeakMemory })
	if over := peak - limit; over > 4*size {
		t.Errorf("%d bytes more than maxmemory were in use, want at most %v", over, 4*size)
	}
}

// TestReplicaWithItsOwnLimit has a replica that does not leave maxmemory to its master. What it has no room for it refuses, and
// says so in its log.
func TestReplicaWithItsOwnLimit(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r", "--replica-ignore-maxmemory", "no")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.do("SET", "old", "v")
		m.awaitReplicasSynced(r)
		r.mustDo("CONFIG", "SET", "maxmemory", "1")
		m.do("SET", "new", "v")
		m.do("DEL", "old")
		m.do("LPUSH", "list", "v")
		m.awaitReplicasSynced(r)
		r.do("KEYS", "*")
		r.recordInfoFields("stats", "unexpected_error_replies", "evicted_keys")
		r.recordInfoFields("errorstats", "errorstat_OOM")
		r.mustDo("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "replica-ignore-maxmemory", "yes")
		m.do("SET", "newer", "v")
		m.awaitReplicasSynced(r)
		r.do("KEYS", "*")
		r.mustDo("CONFIG", "SET", "replica-ignore-maxmemory", "no")
		m.do("SET", "newest", "v")
		m.awaitReplicasSynced(r)
		r.do("KEYS", "*")
		r.recordInfoFields("stats", "unexpected_error_replies", "evicted_keys")
	})
}

// TestReplicaPanicsOnPropagationError has one that cannot carry out what its master did.
func TestReplicaPanicsOnPropagationError(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m"), p.start("r", "--replica-ignore-maxmemory", "no", "--propagation-error-behavior", "panic-on-replicas")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r.mustDo("CONFIG", "SET", "maxmemory", "1")
		m.do("SET", "new", "v")
		r.awaitExit()
		m.do("GET", "new")
	})
}
