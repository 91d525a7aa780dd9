package wiretest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

func TestAtomicMigrationCompat(t *testing.T) {
	t.Parallel()
	c := pairCase{script: strings.ReplaceAll(atomicMigrationScript, "NAME40", strings.Repeat("a", 40))}
	c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
}

const atomicMigrationScript = `
	cluster getslotmigrations
	cluster cancelslotmigrations
	cluster migrateslots slotsrange
	cluster migrateslots slots 1 2 node $2
	cluster migrateslots slotsrange node $2
	cluster migrateslots slotsrange 1 2 3
	cluster migrateslots slotsrange 1 node $2
	cluster migrateslots slotsrange -1 2 node $2
	cluster migrateslots slotsrange 1 16384 node $2
	cluster migrateslots slotsrange 2 1 node $2
	cluster migrateslots slotsrange 1 5 5 6 node $2
	cluster migrateslots slotsrange 8191 8192 node $2
	cluster migrateslots slotsrange 9000 9000 node $2
	cluster migrateslots slotsrange 1 2 node
	cluster migrateslots slotsrange 1 2 node x
	cluster migrateslots slotsrange 1 2 node NAME40
	cluster migrateslots slotsrange 1 2 node $1
	cluster migrateslots "slotsrange\x00" 1 2 node $1
	cluster migrateslots slotsrange 1 2 node $2 slotsrange 2 3 node $2
	cluster migrateslots slotsrange 1 2 node $2 more
	cluster syncslots ack
	cluster syncslots paused
	cluster syncslots request-failover
	cluster syncslots nothing
	cluster syncslots establish
	cluster syncslots establish name NAME40 slotsrange 9000 9000
	cluster syncslots establish source NAME40 name NAME40 slotsrange 9000 9000
	cluster syncslots establish source $1 name NAME40 slotsrange 9000 9000
	cluster syncslots establish source $2 name NAME40 slotsrange 1 1
	cluster setslot 1 migrating $2
	cluster migrateslots slotsrange 2 2 node $2
	cluster setslot 1 stable
	debug slotmigration nothing 1
	debug slotmigration prevent-pause 1
	mset b 1 {b}2 2
	expire b 1000
	cluster migrateslots slotsrange 3300 3301 7 7 node $2
	until cluster getslotmigrations ~ waiting-to-pause
	cluster migrateslots slotsrange 3301 3302 node $2
	cluster setslot 1 stable
	A| cluster setslot 1 stable
	A| cluster cancelslotmigrations
	A| cluster syncslots establish source $1 name NAME40 slotsrange 7 8
	A| cluster countkeysinslot 3300
	A| dbsize
	A| keys *
	A| scan 0
	A| randomkey
	A| get b
	A| asking
	A| get b
	cluster cancelslotmigrations
	until A| cluster getslotmigrations ~ failed
	A| cluster countkeysinslot 3300
	cluster migrateslots slotsrange 3300 3300 node $2
	until cluster getslotmigrations ~ waiting-to-pause
	incr b
	debug slotmigration prevent-pause 0
	until cluster getslotmigrations ~ success
	get b
	dbsize
	A| mget b {b}2
	A| dbsize
`

// A real Valkey and our node are masters, and each has a replica of either kind. Slots with all types of values go to and fro while a
// client writes.
func TestAtomicMigrationWithValkey(t *testing.T) {
	testset.All.Only(t)
	recording.RequireServerOf(t, version.Valkey91)
	t.Parallel()
	args := []string{"--cluster-node-timeout", generousNodeTimeout, "--cluster-databases", "16", "--cluster-allow-replica-migration", "no",
		"--propagation-error-behavior", "panic"}
	var members []*clusterMember
	for _, real := range []bool{true, false, true, false, false, true} {
		members = append(members, startMember(t, real, version.Valkey91, args...))
	}
	real, ours := members[0], members[1]
	formShards(t, members, 2, real, ours, real, ours)
	shards := map[*clusterMember][]*clusterMember{real: {real, members[2], members[4]}, ours: {ours, members[3], members[5]}}
	fillSlotOfB(t, real, 0)
	client := startTraffic(t, members)
	for _, hold := range []bool{true, false} {
		for _, way := range [][2]*clusterMember{{real, ours}, {ours, real}} {
			migrateAndCompare(t, shards[way[0]], shards[way[1]], hold)
			client.checkNoWriteLost("an atomic migration")
		}
	}
	// Without traffic: Valkey passes an import's SELECT on to its replicas, which then apply Valkey's own writes to that database.
	client.stop()
	client.done.Wait()
	fillSlotOfB(t, real, 9)
	migrateAndCompare(t, shards[real], shards[ours], true)
	migrateAndCompare(t, shards[ours], shards[real], true)
	for master, shard := range shards {
		awaitSameKeys(t, master, shard[1])
		awaitSameKeys(t, master, shard[2])
		if asks := info(t, master.c, "errorstats")["errorstat_ASK"]; asks != "" {
			t.Errorf("%v replied ASK: %s", master, asks)
		}
	}
}

// migrateAndCompare moves slots between two shards, each a master and its replicas. With hold, the migration waits for a while before
// the handover.
func migrateAndCompare(t *testing.T, from, to []*clusterMember, hold bool) {
	t.Helper()
	source, want := from[0], digestsOfB(t, from[0])
	source.do("debug", "slotmigration", "prevent-pause", hold)
	source.do("cluster", "migrateslots", "slotsrange", 0, 4000, 5000, 8191, "node", to[0].id)
	if hold {
		source.awaitNewestJob("waiting-to-pause")
		source.do("rpush", "{b}list", "meanwhile")
		want = digestsOfB(t, source)
		checkImportIsHidden(t, to)
		source.do("debug", "slotmigration", "prevent-pause", 0)
	}
	for _, m := range append([]*clusterMember{source}, to...) {
		m.awaitNewestJob("success")
	}
	awaitHealth(t, slices.Concat(from, to))
	for _, m := range to {
		if got := digestsOfB(t, m); got != want {
			t.Fatalf("from %v, %v got\n%s\nwant\n%s", source, m, got, want)
		}
	}
	for _, m := range from {
		m.awaitText("0", "cluster", "countkeysinslot", 3300)
	}
}

// checkImportIsHidden checks a master and its replicas, before and after a full sync.
func checkImportIsHidden(t *testing.T, shard []*clusterMember) {
	t.Helper()
	for range 2 {
		for _, m := range shard {
			await(t, "the keys arrive", func() error {
				if m.c.ClusterCountKeysInSlot(t.Context(), 3300).Val() == 0 {
					return fmt.Errorf("%v has none", m)
				}
				return m.checkHealthy(6)
			})
			if keys := m.c.Keys(t.Context(), "*{b}*").Val(); len(keys) > 0 {
				t.Fatalf("%v lists %q during the import", m, keys)
			}
		}
		before := info(t, shard[0].c, "stats")["sync_full"]
		shard[0].do("debug", "change-repl-id")
		shard[0].do("client", "kill", "type", "replica")
		await(t, "the replicas sync again", func() error {
			if all := info(t, shard[0].c, "everything"); all["sync_full"] == before || !strings.Contains(all["slave0"], "online") || !strings.Contains(all["slave1"], "online") {
				return fmt.Errorf("%v has %s and %s", shard[0], all["slave0"], all["slave1"])
			}
			return nil
		})
	}
}

func (m *clusterMember) awaitNewestJob(state string) {
	m.t.Helper()
	await(m.t, "the migration ends", func() error {
		jobs, err := m.c.Do(m.t.Context(), "cluster", "getslotmigrations").Slice()
		if len(jobs) == 0 || !strings.Contains(fmt.Sprint(jobs[0]), state) {
			return fmt.Errorf("%v has %v, %v; want the state %s", m, jobs, err, state)
		}
		return nil
	})
}

// fillSlotOfB stores a value of each type in slot 3300 of a database.
func fillSlotOfB(t *testing.T, m *clusterMember, db int) {
	c := redis.NewClient(&redis.Options{Addr: m.addr(), DB: db})
	defer c.Close()
	for line := range strings.Lines(`set {b}string v pxat 4000000000000
			rpush {b}list 1 2 x
			sadd {b}set 1 2 x
			zadd {b}zset 0.1 a -inf b
			hset {b}hash f 1 g 2
			hpexpireat {b}hash 4000000000000 fields 1 f
			xadd {b}stream 1-1 f v
			xgroup create {b}stream g 0
			xreadgroup group g bob streams {b}stream >`) {
		var words []any
		for _, w := range strings.Fields(line) {
			words = append(words, w)
		}
		if err := c.Do(t.Context(), words...).Err(); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
}

// digestsOfB returns what fillSlotOfB has stored.
func digestsOfB(t *testing.T, m *clusterMember) (text string) {
	for _, db := range []int{0, 9} {
		c := redis.NewClient(&redis.Options{Addr: m.addr(), DB: db, PoolSize: 1})
		defer c.Close()
		for _, words := range [][]any{
			{"readonly"}, {"debug", "digest-value", "{b}string", "{b}list", "{b}set", "{b}zset"}, {"pexpiretime", "{b}string"}, {"hmget", "{b}hash", "f", "g"},
			{"hpexpiretime", "{b}hash", "fields", 2, "f", "g"}, {"xrange", "{b}stream", "-", "+"}, {"xpending", "{b}stream", "g"},
		} {
			text += fmt.Sprintln(c.Do(t.Context(), words...).Result())
		}
	}
	return text
}
