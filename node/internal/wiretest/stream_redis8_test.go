package wiretest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
)

// fillStream makes the stream s anew, with the entries 1-1 to n-1 and groups that have read nothing.
func fillStream(t *testing.T, c *redis.Client, n int, groups ...string) {
	t.Helper()
	c.Del(t.Context(), "s")
	for i := 1; i <= n; i++ {
		wantResult(t, doLine(t, c, fmt.Sprintf("xadd s %d-1 f v", i)), fmt.Sprintf("%d-1", i))
	}
	for _, g := range groups {
		wantResult(t, c.XGroupCreate(t.Context(), "s", g, "0"), "OK")
	}
}

// streamState returns the times in the IDs of s, and those pending in each group: "1 2 | g: 2".
func streamState(t *testing.T, c *redis.Client) string {
	t.Helper()
	full, err := c.XInfoStreamFull(t.Context(), "s", 1000).Result()
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	for _, e := range full.Entries {
		words = append(words, e.ID)
	}
	for _, g := range full.Groups {
		words = append(words, "| "+g.Name+":")
		for _, p := range g.Pending {
			words = append(words, p.ID)
		}
	}
	return strings.ReplaceAll(strings.Join(words, " "), "-1", "")
}

func TestStreamReferences(t *testing.T) {
	c, ctx := defaultClient(t, "--stream-node-max-entries", "2"), t.Context()
	// Each case begins with "1 2 3 4 5 6 | g: 2 4 | h: 4", and h has not read 6.
	begin := func() {
		fillStream(t, c, 6, "g", "h")
		for _, line := range []string{
			"xreadgroup group g c streams s >", "xreadgroup group h c count 5 streams s >", "xack s g 1-1 3-1 5-1 6-1", "xack s h 1-1 2-1 3-1 5-1",
		} {
			doLine(t, c, line)
		}
	}
	ids := []string{"1-1", "2-1", "4-1", "6-1", "9-1"}
	add := func(mode string) any {
		return c.XAdd(ctx, &redis.XAddArgs{Stream: "s", ID: "7-1", MaxLen: 3, Mode: mode, Values: []string{"f", "v"}}).Val()
	}
	for i, test := range []struct {
		do           func() any
		reply, state string
	}{
		{func() any { return c.XDelEx(ctx, "s", "KEEPREF", ids...).Val() }, "[1 1 1 1 -1]", "3 5 | g: 2 4 | h: 4"},
		{func() any { return c.XDelEx(ctx, "s", "DELREF", ids...).Val() }, "[1 1 1 1 -1]", "3 5 | g: | h:"},
		{func() any { return c.XDelEx(ctx, "s", "ACKED", ids...).Val() }, "[1 2 2 2 2]", "2 3 4 5 6 | g: 2 4 | h: 4"},
		{func() any { c.XDel(ctx, "s", "4-1"); return c.XDelEx(ctx, "s", "DELREF", "4-1").Val() }, "[-1]", "1 2 3 5 6 | g: 2 | h:"},
		{func() any { return doLine(t, c, "xdelex s ids 1 4-1 delref").Val() }, "[1]", "1 2 3 5 6 | g: 2 | h:"},
		{func() any { return c.XAckDel(ctx, "s", "g", "KEEPREF", ids...).Val() }, "[-1 1 1 -1 -1]", "1 3 5 6 | g: | h: 4"},
		{func() any { return c.XAckDel(ctx, "s", "g", "DELREF", ids...).Val() }, "[-1 1 1 -1 -1]", "1 3 5 6 | g: | h:"},
		{func() any { return c.XAckDel(ctx, "s", "g", "ACKED", ids...).Val() }, "[-1 1 2 -1 -1]", "1 3 4 5 6 | g: | h: 4"},
		{func() any { c.XTrimMaxLen(ctx, "s", 2); return c.XAckDel(ctx, "s", "g", "KEEPREF", "2-1", "4-1").Val() }, "[1 1]", "5 6 | g: | h: 4"},
		{func() any { c.XTrimMaxLen(ctx, "s", 2); return c.XAckDel(ctx, "s", "g", "ACKED", "2-1", "4-1").Val() }, "[1 2]", "5 6 | g: | h: 4"},
		{func() any { c.XTrimMaxLen(ctx, "s", 2); return c.XAckDel(ctx, "s", "h", "DELREF", "2-1").Val() }, "[-1]", "5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XAckDel(ctx, "s", "none", "DELREF", "2-1").Val() }, "[-1]", "1 2 3 4 5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMaxLenMode(ctx, "s", 3, "KEEPREF").Val() }, "3", "4 5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMaxLenMode(ctx, "s", 3, "DELREF").Val() }, "3", "4 5 6 | g: 4 | h: 4"},
		{func() any { return c.XTrimMaxLenMode(ctx, "s", 4, "ACKED").Val() }, "2", "2 4 5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMaxLenMode(ctx, "s", 0, "ACKED").Val() }, "3", "2 4 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMinIDMode(ctx, "s", "5", "ACKED").Val() }, "2", "2 4 5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMinIDApproxMode(ctx, "s", "4", 0, "DELREF").Val() }, "3", "4 5 6 | g: 4 | h: 4"},
		{func() any { return c.XTrimMinIDApproxMode(ctx, "s", "4", 0, "ACKED").Val() }, "2", "2 4 5 6 | g: 2 4 | h: 4"},
		{func() any { return c.XTrimMaxLenApproxMode(ctx, "s", 0, 3, "ACKED").Val() }, "2", "2 4 5 6 | g: 2 4 | h: 4"},
		{func() any { return add("KEEPREF") }, "7-1", "5 6 7 | g: 2 4 | h: 4"},
		{func() any { return add("DELREF") }, "7-1", "5 6 7 | g: | h:"},
		{func() any { return add("ACKED") }, "7-1", "2 4 6 7 | g: 2 4 | h: 4"},
	} {
		begin()
		if reply, state := fmt.Sprint(test.do()), streamState(t, c); reply != test.reply || state != test.state {
			t.Errorf("case %d: got %s and %q, want %s and %q", i, reply, state, test.reply, test.state)
		}
	}
	for _, step := range [][2]string{
		{"xdelex none ids 2 1 2", "[-1 -1]"}, {"xackdel none g ids 1 1", "[-1]"}, {"set k v", "OK"}, {"xdelex k ids 1 1", "WRONGTYPE"},
		{"xdelex s ids 0 2-1", "ERR Number of IDs"}, {"xdelex s ids 2 2-1", "ERR The `numids`"}, {"xdelex s ids 1 2-1 4-1", "ERR syntax"},
		{"xdelex s ids 2 2-1 x", "ERR Invalid stream ID"}, {"xdelex s acked delref ids 1 2-1", "ERR syntax"}, {"xadd s idmp p i * f v", "ERR IDMP"}, {"xlen s", "4"},
	} {
		wantResult(t, doLine(t, c, step[0]), step[1])
	}
}

// readClaiming returns each entry as its ID, its idle time in whole hours, and its earlier deliveries.
func readClaiming(t *testing.T, c *redis.Client, args redis.XReadGroupArgs) string {
	args.Group, args.Consumer, args.Claim = "g", "new", time.Hour
	streams, err := c.XReadGroup(t.Context(), &args).Result()
	if err != nil {
		return err.Error()
	}
	var entries []string
	for _, m := range streams[0].Messages {
		entries = append(entries, fmt.Sprint(m.ID, " ", m.MillisElapsedFromDelivery/time.Hour.Milliseconds(), " ", m.DeliveredCount))
	}
	return strings.Join(entries, ", ")
}

func TestReadGroupClaim(t *testing.T) {
	c := defaultClient(t)
	fillStream(t, c, 7, "g")
	for _, line := range []string{
		"xreadgroup group g old count 4 streams s >", "xclaim s g old 0 1-1 idle 3600000 justid",
		"xclaim s g old 0 2-1 3-1 idle 7200000 retrycount 5", "xdel s 3-1",
	} {
		doLine(t, c, line)
	}
	fresh := []string{"s", ">"}
	for _, test := range []struct {
		args redis.XReadGroupArgs
		want string
	}{
		{redis.XReadGroupArgs{Streams: []string{"s", "0"}}, ""},
		{redis.XReadGroupArgs{Streams: fresh, Count: 1}, "2-1 2 5"},
		{redis.XReadGroupArgs{Streams: fresh, Count: 2, NoAck: true}, "1-1 1 1, 5-1 0 0"},
		{redis.XReadGroupArgs{Streams: fresh}, "6-1 0 0, 7-1 0 0"},
		{redis.XReadGroupArgs{Streams: fresh, Block: time.Millisecond}, redis.Nil.Error()},
	} {
		if got := readClaiming(t, c, test.args); got != test.want {
			t.Errorf("%+v: got %q, want %q", test.args, got, test.want)
		}
	}
	var got []string
	for _, p := range c.XPendingExt(t.Context(), &redis.XPendingExtArgs{Stream: "s", Group: "g", Start: "-", End: "+", Count: 9}).Val() {
		got = append(got, fmt.Sprint(p.ID, " ", p.Consumer, " ", p.RetryCount))
	}
	if got, want := strings.Join(got, ", "), "1-1 new 2, 2-1 new 6, 3-1 old 5, 4-1 old 1, 6-1 new 1, 7-1 new 1"; got != want {
		t.Errorf("pending: got %q, want %q", got, want)
	}
	wantResult(t, doLine(t, c, "xreadgroup group g c claim -1 streams s >"), "ERR min-idle-time")
	wantResult(t, doLine(t, c, "xread claim 1 streams s 0"), "ERR syntax")
}

// A blocked consumer gets an entry at the moment when it has been idle long enough.
func TestReadGroupClaimWaits(t *testing.T) {
	c := defaultClient(t)
	fillStream(t, c, 1, "g")
	doLine(t, c, "xreadgroup group g old streams s >")
	got := make(chan string, 1)
	go func() {
		got <- readClaiming(t, c, redis.XReadGroupArgs{Streams: []string{"s", ">"}, Block: testTimeout})
	}()
	waitBlocked(t, c.Options().Addr, "1")
	wantResult(t, doLine(t, c, "xclaim s g old 0 1-1 idle 3599980 justid"), "[1-1]")
	if got := <-got; got != "1-1 1 1" {
		t.Errorf("got %q, want %q", got, "1-1 1 1")
	}
}

// randomRedis8Command returns a command that Redis 7.0 lacks, or one that gives such commands something to do. top is the time in the last ID.
func randomRedis8Command(r *rand.Rand, top *int) string {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	id := func() string { return fmt.Sprint(max(*top-r.IntN(12), 1), "-0") }
	key := func() string { return pick("a", "b", "c") }
	policy, group, value := pick("keepref", "delref", "acked", "acked"), pick("g", "h"), pick("1", "2", "three")
	trim := pick("maxlen 6", "maxlen ~ 4", "maxlen ~ 2 limit 4", "minid "+id(), "minid ~ "+id())
	expiry := pick("", "keepttl", "ex 10000", "pxat 4000000000000")
	if r.IntN(3) == 0 {
		*top++
		return fmt.Sprintf("xadd s %s %s %d-* f v", policy, pick("", "", trim), *top)
	}
	return pick(
		"set "+key()+" "+value+" "+pick("ifeq 1", "ifne 2", "ifdne 0123456789abcdef")+" "+expiry+pick("", " get"),
		"msetex 2 "+key()+" 1 "+key()+" "+value+" "+pick("", "nx", "xx")+" "+expiry,
		pick("delex "+key(), "delex "+key()+" ifne 1", "delifeq "+key()+" 2"),
		"bitop "+pick("diff", "diff1", "andor", "one")+" "+key()+" "+key()+" "+key(),
		"xreadgroup group "+group+" "+pick("x", "y")+" count 3 claim 0"+pick("", " noack")+" streams s >",
		"xreadgroup group "+group+" x count 5 streams s >",
		"xack s "+group+" "+id()+" "+id()+" "+id()+" "+id(),
		"xackdel s "+group+" "+policy+" ids 2 "+id()+" "+id(),
		"xdelex s "+policy+" ids 1 "+id(),
		"xtrim s "+trim+" "+policy,
	)
}

// replicatedState returns all that a replica must have like its master.
func replicatedState(t *testing.T, c *redis.Client) string {
	t.Helper()
	full, err := c.XInfoStreamFull(t.Context(), "s", 1000).Result()
	if err != nil {
		t.Fatal(err)
	}
	state := fmt.Sprintln(doLine(t, c, "debug digest").Val(), full.MaxDeletedEntryID, full.RadixTreeKeys)
	for _, g := range full.Groups {
		state += fmt.Sprintln(g.Name, g.LastDeliveredID, g.EntriesRead, g.Lag, g.Pending)
	}
	for _, key := range []string{"a", "b", "c"} {
		state += fmt.Sprintln(doLine(t, c, "pexpiretime "+key).Val())
	}
	return state
}

func TestNewStringsAndStreamsReachOldReplicas(t *testing.T) {
	for name, start := range map[string]func(t *testing.T, args ...string) string{
		"real": func(t *testing.T, args ...string) string { return redisPeer(t, t.TempDir(), args...) },
		"ours": func(t *testing.T, args ...string) string {
			return startNodeOfVersion(t, version.Redis70, t.TempDir(), args...).Addr().String()
		},
	} {
		t.Run(name, func(t *testing.T) {
			master := defaultClient(t, "--stream-node-max-entries", "3", "--repl-diskless-sync", "no")
			fillStream(t, master, 1, "g", "h")
			host, port := hostPort(t, master.Options().Addr)
			replica := testClient(t, start(t, "--stream-node-max-entries", "3", "--replicaof", host, port))
			r, top := rand.New(rand.NewPCG(1, 2)), 1
			for round := range 60 {
				awaitInSync(t, master, replica)
				if got, want := replicatedState(t, replica), replicatedState(t, master); got != want {
					t.Fatalf("before round %d, the replica has\n%sand the master\n%s", round, got, want)
				}
				for range 15 {
					line := randomRedis8Command(r, &top)
					if err := doLine(t, master, line).Err(); err != nil && !errors.Is(err, redis.Nil) {
						t.Fatalf("%s: %v", line, err)
					}
				}
			}
		})
	}
}
