package wiretest

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
)

// defaultClient returns a client of a new node that offers everything.
func defaultClient(t *testing.T, args ...string) *redis.Client {
	t.Helper()
	return testClient(t, startNodeOfVersion(t, version.All, t.TempDir(), args...).Addr().String())
}

// wantResult checks a command's value as fmt prints it, or how its error begins.
func wantResult[T any](t *testing.T, cmd interface {
	redis.Cmder
	Result() (T, error)
}, want string,
) {
	t.Helper()
	value, err := cmd.Result()
	got := fmt.Sprint(value)
	switch {
	case errors.Is(err, redis.Nil):
		got = "nil"
	case err != nil && want != "" && strings.HasPrefix(err.Error(), want):
		return
	case err != nil:
		got = err.Error()
	}
	if got != want {
		t.Errorf("%v: got %q, want %q", cmd.Args(), got, want)
	}
}

// doLine sends the words of a line.
func doLine(t *testing.T, c *redis.Client, line string) *redis.Cmd {
	var args []any
	for word := range strings.FieldsSeq(line) {
		args = append(args, word)
	}
	return c.Do(t.Context(), args...)
}

const helloDigest = 0xb6acb9d84a38ff74 // of "Hello world"

func TestSetIfValue(t *testing.T) {
	c, ctx := defaultClient(t), t.Context()
	wantResult(t, c.Digest(ctx, "k"), "nil")
	wantResult(t, c.SetIFEQ(ctx, "k", "v", "", 0), "nil")
	wantResult(t, c.SetIFDEQ(ctx, "k", "v", helloDigest, 0), "nil")
	wantResult(t, c.SetIFNE(ctx, "k", "Hello world", "", 0), "OK")
	wantResult(t, c.Digest(ctx, "k"), fmt.Sprint(uint64(helloDigest)))
	wantResult(t, c.SetIFDNE(ctx, "k", "v", helloDigest, 0), "nil")
	wantResult(t, c.SetIFDEQ(ctx, "k", "v", helloDigest+1, 0), "nil")
	wantResult(t, c.SetIFDEQGet(ctx, "k", "12", helloDigest, time.Hour), "Hello world")
	wantResult(t, c.SetIFEQGet(ctx, "k", "v", "012", 0), "12")
	wantResult(t, c.SetIFNE(ctx, "k", "v", "12", 0), "nil")
	wantResult(t, c.SetIFNEGet(ctx, "k", "v", "12", 0), "12")
	wantResult(t, c.SetIFEQ(ctx, "k", "13", 12, redis.KeepTTL), "OK")
	wantResult(t, c.Persist(ctx, "k"), "true")
	wantResult(t, c.SetIFDNEGet(ctx, "k", "Hello, Dragonfly!", helloDigest, 0), "13")
	wantResult(t, doLine(t, c, "digest k"), "063b4909128e92b7") // with its leading zero
	wantResult(t, doLine(t, c, "set k v ifdeq 63b4909128e92b7 get"), "ERR must be exactly 16")
	wantResult(t, doLine(t, c, "set k v ifdeq 063B4909128E92B7"), "OK")
	wantResult(t, c.SetIFDNEGet(ctx, "new", "v", helloDigest, 0), "nil")
	wantResult(t, c.Get(ctx, "new"), "v")
	c.RPush(ctx, "list", "a")
	wantResult(t, c.SetIFNE(ctx, "list", "v", "x", 0), "WRONGTYPE")
	wantResult(t, c.Digest(ctx, "list"), "WRONGTYPE")
	for _, line := range []string{"set k v ifeq", "set k v nx ifeq v", "set k v ifeq v ifne w", "getex k ifeq v"} {
		wantResult(t, doLine(t, c, line), "ERR syntax error")
	}
}

func TestDeleteIfValue(t *testing.T) {
	c, ctx := defaultClient(t), t.Context()
	for _, test := range []struct {
		args redis.DelExArgs
		want string
	}{
		{redis.DelExArgs{}, "1"},
		{redis.DelExArgs{Mode: "IFEQ", MatchValue: "Hello world"}, "1"},
		{redis.DelExArgs{Mode: "IFEQ", MatchValue: "hello world"}, "0"},
		{redis.DelExArgs{Mode: "IFNE", MatchValue: "Hello world"}, "0"},
		{redis.DelExArgs{Mode: "IFNE", MatchValue: "x"}, "1"},
		{redis.DelExArgs{Mode: "IFDEQ", MatchDigest: helloDigest}, "1"},
		{redis.DelExArgs{Mode: "IFDEQ", MatchDigest: 1}, "0"},
		{redis.DelExArgs{Mode: "IFDNE", MatchDigest: helloDigest}, "0"},
		{redis.DelExArgs{Mode: "IFDNE", MatchDigest: 1}, "1"},
	} {
		c.Set(ctx, "k", "Hello world", 0)
		wantResult(t, c.DelExArgs(ctx, "k", test.args), test.want)
		wantResult(t, c.Exists(ctx, "k"), map[string]string{"0": "1", "1": "0"}[test.want])
		wantResult(t, c.DelExArgs(ctx, "none", test.args), "0")
	}
	for _, step := range [][2]string{
		{"set k abc123", "OK"}, {"delifeq k xyz789", "0"}, {"delifeq k abc123", "1"}, {"delifeq k abc123", "0"},
		{"sadd k a", "1"}, {"delifeq k a", "WRONGTYPE"}, {"delex k ifne a", "ERR Key should be"},
		{"delex k ifeq", "ERR wrong number"}, {"delex k", "1"}, {"set k v", "OK"}, {"delex k if a", "ERR Invalid condition"},
		{"set k v pxat 1", "OK"}, {"delex k", "0"},
	} {
		wantResult(t, doLine(t, c, step[0]), step[1])
	}
}

func TestMSetEX(t *testing.T) {
	c, ctx := defaultClient(t), t.Context()
	until := &redis.ExpirationOption{Mode: redis.EXAT, Value: 4_000_000_000}
	wantResult(t, c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.NX, Expiration: until}, "a", 1, "b", 2), "1")
	wantResult(t, c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.NX}, "c", 3, "b", 3), "0")
	wantResult(t, c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.XX}, "a", 3, "c", 3), "0")
	wantResult(t, c.MGet(ctx, "a", "b", "c"), "[1 2 <nil>]")
	wantResult(t, c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.XX, Expiration: &redis.ExpirationOption{Mode: redis.KEEPTTL}}, "b", 4), "1")
	wantResult(t, c.MSetEX(ctx, redis.MSetEXArgs{}, "a", 5, "nx", "xx"), "1")
	for _, step := range [][2]string{
		{"mget a b nx", "[5 4 xx]"}, {"expiretime a", "-1"}, {"expiretime b", "4000000000"},
		{"msetex 0 a 1", "ERR invalid numkeys"}, {"msetex 2 a 1 b", "ERR wrong number"}, {"msetex 4294967297 a 1", "ERR invalid numkeys"},
		{"msetex 1 a 1 get", "ERR syntax"}, {"msetex 1 a 1 ifeq 5", "ERR syntax"}, {"msetex 1 a 1 ex 5 keepttl", "ERR syntax"},
		{"msetex 1 a 1 px 0", "ERR invalid expire time in 'msetex' command"},
	} {
		wantResult(t, doLine(t, c, step[0]), step[1])
	}
}

func TestBitOpSetLogic(t *testing.T) {
	c, ctx := defaultClient(t), t.Context()
	c.MSet(ctx, "x", "\xf0\x0f", "y", "\xcc", "z", "\xaa\x03\x81")
	for want, op := range map[string]*redis.IntCmd{
		"\x10\x0c\x00": c.BitOpDiff(ctx, "diff", "x", "y", "none", "z"),
		"\x0e\x00\x81": c.BitOpDiff1(ctx, "diff1", "x", "y", "z"),
		"\xe0\x03\x00": c.BitOpAndOr(ctx, "andor", "x", "y", "z"),
		"\x16\x0c\x81": c.BitOpOne(ctx, "one", "x", "y", "z"),
	} {
		wantResult(t, op, "3")
		wantResult(t, c.Get(ctx, op.Args()[2].(string)), want)
	}
	wantResult(t, c.BitOpDiff(ctx, "diff", "x"), "ERR BITOP DIFF must be called with at least two source keys.")
	wantResult(t, c.Get(ctx, "diff"), "\x10\x0c\x00")
	wantResult(t, c.BitOpOne(ctx, "one", "none"), "0")
	wantResult(t, c.Exists(ctx, "one"), "0")
}

// newStringsAndStreams has a use of each addition, with its keys and the events that it causes.
var newStringsAndStreams = []struct{ line, keys, events string }{
	{"msetex 3 a 1 b 2 c 3 ex 100", "[a b c]", "expire set expire set expire set"},
	{"set a 2 ifeq 1", "[a]", "set"},
	{"digest a", "[a]", ""},
	{"bitop one d a b", "[d a b]", "set"},
	{"delex a ifne 1", "[a]", "del"},
	{"delifeq b 2", "[b]", "del"},
	{"xadd s delref maxlen 3 4-1 f v", "[s]", "xadd xtrim"},
	{"xreadgroup group g c claim 0 streams s >", "[s]", "xgroup-createconsumer"},
	{"xackdel s g ids 1 2-1", "[s]", "xdel"},
	{"xdelex s ids 1 3-1", "[s]", "xdel"},
	{"xtrim s maxlen 0 keepref", "[s]", "xtrim"},
}

func TestNewStringsAndStreamsHaveKeysAndEvents(t *testing.T) {
	c, ctx := defaultClient(t, "--notify-keyspace-events", "KA"), t.Context()
	fillStream(t, c, 3, "g")
	events := c.PSubscribe(ctx, "*")
	defer events.Close()
	if _, err := events.Receive(ctx); err != nil {
		t.Fatal(err)
	}
	for _, test := range newStringsAndStreams {
		wantResult(t, doLine(t, c, "command getkeys "+test.line), test.keys)
		if err := cmp.Or(doLine(t, c, test.line).Err(), c.Publish(ctx, "end", "end").Err()); err != nil {
			t.Fatalf("%s: %v", test.line, err)
		}
		for want := range strings.FieldsSeq(test.events + " end") {
			if m, err := events.ReceiveMessage(ctx); err != nil || m.Payload != want {
				t.Fatalf("%s: got %v, %v, want the event %s", test.line, m, err, want)
			}
		}
	}
}

func TestNewStringsAndStreamsAreRefusedByOlderVersions(t *testing.T) {
	for _, v := range []version.Version{version.Redis70, version.Redis72, version.Redis74, version.Redis80, version.Valkey80} {
		c := testClient(t, startNodeOfVersion(t, v, t.TempDir()).Addr().String())
		for _, test := range newStringsAndStreams {
			text := fmt.Sprint(doLine(t, c, test.line).Err())
			if !strings.HasPrefix(text, "ERR unknown command") && text != "ERR syntax error" && !strings.HasPrefix(text, "ERR Invalid stream ID") {
				t.Errorf("%s under %s: %s; want an error for an unknown command or option", test.line, v, text)
			}
		}
	}
}

func TestNewStringsAndStreamsAreRoutedAndGuarded(t *testing.T) {
	c := defaultClient(t, "--cluster-enabled", "yes", "--cluster-port", fmt.Sprint(freeport.For(t)))
	doLine(t, c, "cluster addslotsrange 0 16383")
	wantResult(t, doLine(t, c, "msetex 2 a a b a"), "CROSSSLOT")
	wantResult(t, doLine(t, c, "xreadgroup group g c claim 5 streams a b > >"), "CROSSSLOT")

	c = defaultClient(t)
	wantResult(t, doLine(t, c, "acl setuser default resetkeys %W~w*"), "OK")
	wantResult(t, doLine(t, c, "msetex 2 w1 a w2 b"), "1")
	wantResult(t, doLine(t, c, "msetex 2 w1 a secret b"), "NOPERM")
	wantResult(t, doLine(t, c, "set w1 b"), "OK")
	wantResult(t, doLine(t, c, "set w1 c ifeq b"), "OK")
	wantResult(t, doLine(t, c, "set w1 d ifeq c get"), "NOPERM")
}
