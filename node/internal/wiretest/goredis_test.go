package wiretest

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
)

// These tests send the later commands through go-redis's own methods, so its arguments must be accepted and its parsers must read the
// replies. The expected values are those of the documentation. Strings and streams have such tests of their own.

// inBothProtocols runs check on the default node, and on a real server that has the commands, if there is one.
func inBothProtocols(t *testing.T, real version.Version, args func() []string, check func(context.Context, *testing.T, *redis.Client)) {
	run := func(name string, start func(*testing.T) string) {
		for proto := 2; proto <= 3; proto++ {
			t.Run(fmt.Sprintf("%s/resp%d", name, proto), func(t *testing.T) {
				c := redis.NewClient(&redis.Options{Addr: start(t), Protocol: proto, MaxRetries: -1, ReadTimeout: testTimeout, PoolSize: 1})
				defer c.Close()
				check(t.Context(), t, c)
			})
		}
	}
	run("ours", func(t *testing.T) string {
		return startNodeOfVersion(t, version.All, t.TempDir(), args()...).Addr().String()
	})
	if real != version.All {
		run("real", func(t *testing.T) string { return startPeerOfVersion(t, real, t.TempDir(), args()...) })
	}
}

func noArgs() []string { return nil }

// wantPrinted checks the result of a command as fmt prints it.
func wantPrinted[T any](t *testing.T, cmd interface {
	Result() (T, error)
	Args() []any
}, want string) {
	t.Helper()
	if got, err := cmd.Result(); err != nil || fmt.Sprint(got) != want {
		t.Errorf("%v: %v, %v; want %s", cmd.Args(), got, err, want)
	}
}

func TestGoRedisExpiresFields(t *testing.T) {
	at := time.UnixMilli(4_000_000_000_000)
	inBothProtocols(t, version.Redis74, noArgs, func(ctx context.Context, t *testing.T, c *redis.Client) {
		wantPrinted(t, c.HExpire(ctx, "h", time.Hour, "a", "b"), "[-2 -2]")
		wantPrinted(t, c.HSet(ctx, "h", "a", 1, "b", 2, "c", 3, "d", 4), "4")
		wantPrinted(t, c.HExpire(ctx, "h", time.Hour, "a", "none"), "[1 -2]")
		wantPrinted(t, c.HExpireWithArgs(ctx, "h", time.Hour, redis.HExpireArgs{NX: true}, "a", "b"), "[0 1]")
		wantPrinted(t, c.HPExpire(ctx, "h", time.Hour, "b"), "[1]")
		wantPrinted(t, c.HPExpireWithArgs(ctx, "h", time.Hour, redis.HExpireArgs{XX: true}, "b", "c"), "[1 0]")
		for _, left := range [][2]int64{{c.HTTL(ctx, "h", "a").Val()[0], 3600}, {c.HPTTL(ctx, "h", "a").Val()[0], 3_600_000}} {
			if left[0] > left[1] || left[0] < left[1]/2 {
				t.Errorf("%d is left of %d, want between half and all of it", left[0], left[1])
			}
		}
		wantPrinted(t, c.HExpireAt(ctx, "h", at, "a"), "[1]")
		wantPrinted(t, c.HExpireAtWithArgs(ctx, "h", at, redis.HExpireArgs{GT: true}, "a", "b", "c"), "[0 1 0]")
		wantPrinted(t, c.HPExpireAtWithArgs(ctx, "h", at.Add(-time.Second), redis.HExpireArgs{LT: true}, "b"), "[1]")
		wantPrinted(t, c.HExpireTime(ctx, "h", "a", "b", "c", "none"), "[4000000000 3999999999 -1 -2]")
		wantPrinted(t, c.HPExpireTime(ctx, "h", "a"), "[4000000000000]")
		wantPrinted(t, c.HPersist(ctx, "h", "a", "c", "none"), "[1 -1 -2]")
		wantPrinted(t, c.HPExpireAt(ctx, "h", time.UnixMilli(1), "a", "b", "c"), "[2 2 2]")
		if fields, cursor, err := c.HScanNoValues(ctx, "h", 0, "", 0).Result(); fmt.Sprint(fields, cursor, err) != "[d] 0 <nil>" {
			t.Errorf("HSCAN NOVALUES: %v, %d, %v; want [d], cursor 0 and no error", fields, cursor, err)
		}
	})
}

func TestGoRedisGetsAndSetsFields(t *testing.T) {
	inBothProtocols(t, version.All, noArgs, func(ctx context.Context, t *testing.T, c *redis.Client) {
		timed := &redis.HSetEXOptions{Condition: redis.HSetEXFNX, ExpirationType: redis.HSetEXExpirationEXAT, ExpirationVal: 4e9}
		wantPrinted(t, c.HSetEXWithArgs(ctx, "h", timed, "a", "1", "b", "2"), "1")
		wantPrinted(t, c.HSetEXWithArgs(ctx, "h", timed, "a", "3", "c", "4"), "0")
		wantPrinted(t, c.HSetEXWithArgs(ctx, "h", &redis.HSetEXOptions{Condition: redis.HSetEXFXX, ExpirationType: redis.HSetEXExpirationKEEPTTL}, "a", "5"), "1")
		wantPrinted(t, c.HSetEX(ctx, "h", "b", "6"), "1")
		wantPrinted(t, c.HExpireTime(ctx, "h", "a", "b", "c"), "[4000000000 -1 -2]")
		wantPrinted(t, c.HGetEX(ctx, "h", "a", "none"), "[5 ]")
		wantPrinted(t, c.HGetEXWithArgs(ctx, "h", &redis.HGetEXOptions{ExpirationType: redis.HGetEXExpirationPXAT, ExpirationVal: 5e12}, "b"), "[6]")
		wantPrinted(t, c.HGetEXWithArgs(ctx, "h", &redis.HGetEXOptions{ExpirationType: redis.HGetEXExpirationPERSIST}, "a"), "[5]")
		wantPrinted(t, c.HExpireTime(ctx, "h", "a", "b"), "[-1 5000000000]")
		wantPrinted(t, c.HGetDel(ctx, "h", "a", "none", "b"), "[5  6]")
		wantPrinted(t, c.Exists(ctx, "h"), "0")
	})
}

func TestGoRedisAsksTheServer(t *testing.T) {
	args := func() []string { return []string{"--appendonly", "yes", "--appendfsync", "always"} }
	inBothProtocols(t, version.Redis74, args, func(ctx context.Context, t *testing.T, c *redis.Client) {
		c.ZAdd(ctx, "z", redis.Z{Score: 0.1, Member: "a"}, redis.Z{Score: 2, Member: "b"})
		wantPrinted(t, c.WaitAOF(ctx, 1, 0, 0), "[1 0]")
		wantPrinted(t, c.ZRankWithScore(ctx, "z", "a"), "{0 0.1}")
		wantPrinted(t, c.ZRevRankWithScore(ctx, "z", "a"), "{1 0.1}")
		if err := c.ZRankWithScore(ctx, "z", "none").Err(); err != redis.Nil {
			t.Errorf("the rank of no member: %v; want %v", err, redis.Nil)
		}
		wantPrinted(t, c.ClientKillByFilter(ctx, "MAXAGE", "100000", "SKIPME", "no"), "0")
		wantPrinted(t, c.Do(ctx, "CLIENT", "NO-TOUCH", "on"), "OK")
		if info, err := c.ClientInfo(ctx).Result(); err != nil || info.LibVer != redis.Version() || info.Flags&redis.ClientNoTouch == 0 {
			t.Errorf("CLIENT INFO: got %+v, %v; want go-redis's version and the no-touch flag", info, err)
		}
		named := c.Conn()
		wantPrinted(t, named.ClientSetInfo(ctx, redis.WithLibraryVersion("1.2")), "OK")
		if info, err := named.ClientInfo(ctx).Result(); err != nil || info.LibVer != "1.2" {
			t.Errorf("CLIENT INFO after SETINFO: %+v, %v; want library version 1.2", info, err)
		}
		named.Close()
		c.Do(ctx, "AUTH", "nobody", "x")
		if log, err := c.ACLLog(ctx, 1).Result(); err != nil || len(log) != 1 || log[0].TimestampCreated == 0 || log[0].Username != "nobody" {
			t.Errorf("ACL LOG: got %+v, %v; want one entry for the user nobody, with a timestamp", log, err)
		}
		c.XGroupCreateMkStream(ctx, "s", "g", "$")
		c.XGroupCreateConsumer(ctx, "s", "g", "ann")
		if list, err := c.XInfoConsumers(ctx, "s", "g").Result(); err != nil || len(list) != 1 || list[0].Inactive != -time.Millisecond {
			t.Errorf("XINFO CONSUMERS: got %+v, %v; want one consumer with Inactive -1ms", list, err)
		}
		if full, err := c.XInfoStreamFull(ctx, "s", 0).Result(); err != nil || full.Groups[0].Consumers[0].ActiveTime.UnixMilli() != -1 {
			t.Errorf("XINFO STREAM FULL: %+v, %v; want an active time of -1", full, err)
		}
	})
}

func TestGoRedisReadsTheLastEntry(t *testing.T) {
	inBothProtocols(t, version.Redis74, noArgs, func(ctx context.Context, t *testing.T, c *redis.Client) {
		last := &redis.XReadArgs{Streams: []string{"none", "s"}, ID: "+", Count: 2, Block: -1}
		if err := c.XRead(ctx, last).Err(); err != redis.Nil {
			t.Errorf("the last entry of no stream: %v; want %v", err, redis.Nil)
		}
		for _, id := range []string{"1-1", "2-1"} {
			wantPrinted(t, c.XAdd(ctx, &redis.XAddArgs{Stream: "s", ID: id, Values: []string{"f", id}}), id)
		}
		wantPrinted(t, c.XRead(ctx, last), "[{s [{2-1 map[f:2-1] 0 0}]}]")
		wantPrinted(t, c.XGroupCreate(ctx, "s", "g", "0"), "OK")
		wantPrinted(t, c.XInfoGroups(ctx, "s"), "[{g 0 0 0-0 0 2}]")
		if info, err := c.XInfoStream(ctx, "s").Result(); err != nil || info.EntriesAdded != 2 || info.LastEntry.ID != "2-1" {
			t.Errorf("XINFO STREAM: got %+v, %v; want 2 entries added, the last being 2-1", info, err)
		}
	})
}

func TestGoRedisAsksForTheShard(t *testing.T) {
	args := func() []string {
		return []string{"--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(freeport.For(t))}
	}
	inBothProtocols(t, version.Redis74, args, func(ctx context.Context, t *testing.T, c *redis.Client) {
		if id, err := c.ClusterMyShardID(ctx).Result(); err != nil || len(id) != 40 {
			t.Errorf("CLUSTER MYSHARDID: got %q, %v; want an ID of 40 characters", id, err)
		}
		if shards, err := c.ClusterShards(ctx).Result(); err != nil || len(shards) != 1 {
			t.Errorf("CLUSTER SHARDS: got %+v, %v; want one shard", shards, err)
		}
	})
}
