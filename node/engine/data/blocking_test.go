package data

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// runBlocking runs a command that may block, for the first time or, with ready, because that key
// became ready.
func (p *peer) runBlocking(line, ready string) (reply string, block *command.Block) {
	p.t.Helper()
	argv, _ := resp.SplitArgs([]byte(line))
	spec, _ := p.table.Lookup(argv)
	c := &command.Ctx{
		Speaks: p.ks.Limits.Speaks,
		Writer: &resp.Writer{Proto: p.proto}, Spec: spec, Argv: argv, DB: p.db, Keys: p.ks, Server: p,
		Now: p.now(), CanBlock: true, Retry: ready != "", Ready: ready,
	}
	p.ks.Now, p.expiredDeletes = c.Now, nil
	run := spec.Handler
	if b := p.waiting; b != nil && b.Serve != nil && ready != "" {
		run = b.Serve(ready, p.db.Peek([]byte(ready)))
	}
	run(c)
	if ready == "" {
		p.waiting = c.Blocked
	}
	p.ks.Settle()
	p.recordPropagation(c, argv)
	if c.Blocked != nil && len(c.Buf) > 0 {
		p.t.Errorf("%s: waits and replies %q; want no reply yet", line, c.Buf)
	}
	return string(c.Buf), c.Blocked
}

// blockingCase is a blocked command and what serves it.
type blockingCase struct {
	setupCommands   []string
	blockingCommand string
	wakeCommands    []string // the last one makes ready
	readyKey        string
}

func blockingCases() []blockingCase {
	return []blockingCase{
		{nil, "BLPOP l 0", []string{"RPUSH l a b c"}, "l"},
		{nil, "BRPOP none l 0", []string{"RPUSH l a b c"}, "l"},
		{nil, "BLPOP l 0", []string{"RPUSH l a"}, "l"},
		{nil, "BLMOVE l m LEFT RIGHT 0", []string{"RPUSH l a b"}, "l"},
		{nil, "BLMOVE l m RIGHT left 0", []string{"RPUSH l a"}, "l"},
		{[]string{"RPUSH m x"}, "BRPOPLPUSH l m 0", []string{"RPUSH l a b"}, "l"},
		{nil, "BLMOVE l l LEFT RIGHT 0", []string{"RPUSH l a b"}, "l"},
		{[]string{"SET m x"}, "BRPOPLPUSH l m 0", []string{"RPUSH l a b"}, "l"},
		{nil, "BLMPOP 0 2 none l RIGHT COUNT 2", []string{"RPUSH l a b c"}, "l"},
		{nil, "BLMPOP 0 1 l LEFT COUNT 5", []string{"RPUSH l a b c"}, "l"},
		{nil, "BLMPOP 0 1 l LEFT", []string{"RPUSH l a b c"}, "l"},
		{nil, "BZPOPMIN z 0", []string{"ZADD z 2 b 1 a"}, "z"},
		{nil, "BZPOPMAX none z 0", []string{"ZADD z 2 b 1 a"}, "z"},
		{nil, "BZMPOP 0 1 z MIN", []string{"ZADD z 2 b 1 a"}, "z"},
		{nil, "BZMPOP 0 1 z MAX COUNT 9", []string{"ZADD z 2 b 1 a"}, "z"},
		{nil, "BLPOP l 0", []string{"SET l v", "DEL l", "LPUSH l a"}, "l"},
		{nil, "BZPOPMIN z 0", []string{"LPUSH z a", "DEL z", "ZADD z 1 a"}, "z"},
		{nil, "XREAD BLOCK 0 STREAMS s $", []string{"XADD s 5-1 a b"}, "s"},
		{[]string{"XADD s 5-1 a b"}, "XREAD COUNT 2 BLOCK 0 STREAMS none s 0 $", []string{"XADD s 5-2 c d"}, "s"},
		{[]string{"XGROUP CREATE s g $ MKSTREAM"}, "XREADGROUP GROUP g c BLOCK 0 NOACK STREAMS s >", []string{"XADD s 5-2 c d"}, "s"},
		{[]string{"XGROUP CREATE s g $ MKSTREAM"}, "XREADGROUP GROUP g c BLOCK 0 STREAMS s >", []string{"XADD s 5-2 c d"}, "s"},
		{[]string{"XGROUP CREATE s g $ MKSTREAM"}, "XREADGROUP GROUP g c BLOCK 0 STREAMS s >", []string{"XGROUP DESTROY s g"}, "s"},
		{[]string{"XGROUP CREATE s g $ MKSTREAM"}, "XREADGROUP GROUP g c BLOCK 0 STREAMS s >", []string{"DEL s"}, "s"},
		{[]string{"XGROUP CREATE s g $ MKSTREAM"}, "XREADGROUP GROUP g c BLOCK 0 STREAMS s >", []string{"SET s v"}, "s"},
	}
}

// TestServedLikeRedis blocks a command, lets another make a key ready, and compares reply,
// propagation and events.
func TestServedLikeRedis(t *testing.T) {
	real := startOracle(t, version.Redis70)
	for _, c := range blockingCases() {
		t.Run(c.blockingCommand+" after "+strings.Join(c.wakeCommands, ", "), func(t *testing.T) { c.compare(t, version.Redis70, real) })
	}
}

func (c blockingCase) compare(t *testing.T, v version.Version, real *oracle) {
	ours, said := newPeerOf(t, v, 2), recording.OpenOf(t, v)
	want := said.Answer(c.blockingCommand, func() string { return real.serve(t, c) })
	for _, line := range c.setupCommands {
		ours.run(line)
	}
	if _, block := ours.runBlocking(c.blockingCommand, ""); block == nil || block.Timeout != 0 || !slices.Contains(block.Keys, c.readyKey) {
		t.Fatalf("does not wait for %s: %+v; want a block without a timeout", c.readyKey, block)
	}
	for _, line := range c.wakeCommands {
		ours.run(line)
	}
	got, block := ours.runBlocking(c.blockingCommand, c.readyKey)
	if block != nil || got != want {
		t.Errorf("got %q want %q", got, want)
	}
	commands, events := real.drain(t)
	if want := said.List("propagated", func() []string { return withoutTimes(commands) }); !slices.Equal(withoutTimes(ours.propagated), want) {
		t.Errorf("propagated %q want %q", ours.propagated, want)
	}
	if want := said.List("events", func() []string { return events }); !slices.Equal(ours.events, want) {
		t.Errorf("events %q want %q", ours.events, want)
	}
}

// withoutTimes replaces when an entry was delivered.
func withoutTimes(commands []string) (out []string) {
	for _, c := range commands {
		out = append(out, deliveryTimePattern.ReplaceAllString(c, "|TIME|now"))
	}
	return out
}

var deliveryTimePattern = regexp.MustCompile(`\|TIME\|\d+`)

// serve blocks the RESP2 connection and pushes on the other one.
func (o *oracle) serve(t *testing.T, c blockingCase) string {
	t.Helper()
	o.reset(t, 3)
	for _, line := range c.setupCommands {
		o.mustDo(t, strings.Fields(line)...)
	}
	o.conns[2].send(t, strings.Fields(c.blockingCommand)...)
	for end := time.Now().Add(testTimeout); !strings.Contains(string(o.mustDo(t, "INFO", "clients")), "\nblocked_clients:1\r"); {
		if time.Now().After(end) {
			t.Fatalf("%s does not block", c.blockingCommand)
		}
	}
	for _, line := range c.wakeCommands {
		o.mustDo(t, strings.Fields(line)...)
	}
	return string(o.conns[2].readReply(t))
}

// TestTimedOutLikeRedis compares the replies of commands whose time has run out.
func TestTimedOutLikeRedis(t *testing.T) {
	real, said := startOracle(t, version.Redis70), recording.Open(t)
	for _, line := range []string{
		"BLPOP l 0.001", "BRPOP l m 0.001", "BLMOVE l m LEFT LEFT 0.001", "BRPOPLPUSH l m 0.001", "BLMPOP 0.001 1 l LEFT",
		"BZPOPMIN z 0.001", "BZPOPMAX z 0.001", "BZMPOP 0.001 1 z MIN", "XREAD BLOCK 1 STREAMS s 0",
	} {
		for proto := 2; proto <= 3; proto++ {
			real.reset(t, proto)
			argv, _ := resp.SplitArgs([]byte(line))
			want := said.Answer(line, func() string { return string(real.do(t, argv, false)) })
			p := newPeer(t, proto)
			_, block := p.runBlocking(line, "")
			if block == nil || block.Timeout != time.Millisecond {
				t.Fatalf("%s: got %+v, want a block with a timeout of 1ms", line, block)
			}
			c := &command.Ctx{Writer: &resp.Writer{Proto: proto}}
			block.OnExpiry(c)
			if string(c.Buf) != want {
				t.Errorf("%s in RESP%d: got %q want %q", line, proto, c.Buf, want)
			}
		}
	}
}

func TestTimeoutArg(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0": 0, "0.0": 0, "1": time.Second, "0.5": 500 * time.Millisecond, "0.0001": time.Millisecond, "1.0001": 1001 * time.Millisecond,
		"1e3": 1000 * time.Second, "-0": 0, "-0.0001": 0, "1e15": 0, "0x10": 16 * time.Second,
	} {
		_, block := newPeer(t, 2).runBlocking("BLPOP l "+text, "")
		if block == nil || block.Timeout != want || block.Kind != store.KindList {
			t.Errorf("timeout %s: got %+v want %v", text, block, want)
		}
	}
}

// A key of another kind, or one that is empty again, does not end the wait.
func TestRetryThatFindsNothing(t *testing.T) {
	p := newPeer(t, 2)
	for _, line := range []string{
		"BLPOP k 0", "BLMOVE k m LEFT LEFT 0", "BLMPOP 0 1 k LEFT",
	} {
		if reply, block := p.runBlocking(line, "k"); block == nil || reply != "" {
			t.Errorf("%s with no key: replies %q; want it to keep waiting", line, reply)
		}
		p.run("ZADD k 1 a")
		if reply, block := p.runBlocking(line, "k"); block == nil || reply != "" {
			t.Errorf("%s with a key of another kind: replies %q; want it to keep waiting", line, reply)
		}
		if reply, _ := p.runBlocking(line, ""); reply != "-"+command.ErrWrongType+"\r\n" {
			t.Errorf("%s at first: replies %q; want WRONGTYPE", line, reply)
		}
		p.run("DEL k")
	}
}

// The key that became ready serves, not the first one that is there.
func TestRetryServesFromReadyKey(t *testing.T) {
	p := newPeer(t, 2)
	p.run("RPUSH a 1")
	p.run("RPUSH b 2")
	if reply, _ := p.runBlocking("BLPOP a b 0", "b"); reply != "*2\r\n$1\r\nb\r\n$1\r\n2\r\n" {
		t.Errorf("replies %q, want %q", reply, "*2\r\n$1\r\nb\r\n$1\r\n2\r\n")
	}
}

// TestListReadySignal: the keyspace tells when a list or a sorted set comes to be.
func TestListReadySignal(t *testing.T) {
	p := newPeer(t, 2)
	var ready []string
	p.ks.Hooks.Added = func(_ *store.DB, key string, kind store.Kind) { ready = append(ready, key+" "+kind.String()) }
	for _, line := range []string{
		"RPUSH l a", "RPUSH l b", "LMOVE l m LEFT LEFT", "ZADD z 1 a", "ZUNIONSTORE y 1 z", "ZRANGESTORE x z 0 -1", "SADD s a",
	} {
		p.run(line)
	}
	want := []string{"l list", "m list", "z zset", "y zset", "x zset"}
	if !slices.Equal(ready, want) {
		t.Errorf("ready %q want %q", ready, want)
	}
}
