package wiretest

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// keepStableClientFields keeps the names of all fields of CLIENT INFO, and the values that are the same on every server.
var keepStableClientFields = hideMatch(`\b(id|addr|laddr|fd|age|idle|qbuf|qbuf-free|argv-mem|multi-mem|rbs|rbp|obl|tot-mem|events|tot-net-out)=\S+`, "$1")

// keepClientFlags keeps the flags of CLIENT INFO.
var keepClientFlags = forCommand("client info", func(_ []string, r *reply) { r.text = regexp.MustCompile(`flags=\S+`).FindString(r.text) })

// Valkey 9.1 shows multi=0 outside a transaction, once a client has used WATCH or MULTI.
func TestClientsOfLaterVersions(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "fields", hideRules: []hideRule{keepStableClientFields, hideMatch(`multi=0`, "multi=-1")}, script: `
			client info
			client setinfo lib-name go-redis(,go1)
			client setinfo LIB-VER 9.1
			client setinfo lib-ver "a b"
			client setinfo other "a b"
			watch a b a
			eval "redis.call('get', 'a') return 1" 0
			nosuch
			client no-touch on
			client no-evict on
			multi
			ping
			client info
			exec
			reset
			client setinfo lib-ver ""
			client info
		`},
		{name: "traffic", hideRules: []hideRule{hideMatch(`^id=.* resp=2`, "")}, script: `
			set a 12345
			get a
			client info
		`},
		{name: "no touch", hideRules: []hideRule{keepClientFlags}, args: []string{"--maxmemory-policy", "allkeys-lfu", "--lfu-log-factor", "0", "--lfu-decay-time", "0"}, script: `
			client no-touch maybe
			set a v
			client no-touch ON
			get a
			set a w
			append a x
			eval "redis.call('touch', 'a') return redis.call('get', 'a')" 0
			object freq a
			touch a
			object freq a
			b| get a
			multi
			get a
			touch a
			exec
			object freq a
			client no-touch off
			get a
			object freq a
		`},
		{name: "kill and pause", script: `
			b| ping
			client kill maxage 1000
			client kill maxage 0
			client kill maxage x
			client kill maxage 1000 maxage
			client kill type primary
			client list type PRIMARY
			client pause 9223372036854775807
			b| ping
		`},
		{name: "hello", hideRules: []hideRule{forCommand("hello", hideInts)}, script: `
			config set requirepass secret
			b| hello 3 auth default wrong foo
			b| hello 3 setname early
			b| hello 3 auth default secret setname "a b"
			b| hello 3 setname early auth default wrong
			b| ping
			b| hello 2 auth default wrong auth default secret
			b| client getname
			b| hello 3 setname one setname two
			b| client getname
			config set extended-redis-compatibility yes
			hello
		`},
		{name: "own messages follow the reply", hideRules: []hideRule{forCommand("hello", hideInts)}, script: `
			hello 3
			subscribe a
			psubscribe a*
			publish a one
			< 2
			client tracking on
			get k
			multi
			set k v
			publish a two
			subscribe b
			eval "return redis.call('publish', 'b', 'three')" 0
			exec
			< 4
			> client reply skip
			publish b four
			debug protocol push
			< 1
			ping
			flushall async
			< 1
			flushdb sync
			< 1
			client tracking off
			client tracking on bcast
			! "set k v\r\nflushall\r\n"
			< 4
		`},
		{name: "nothing to unsubscribe from", script: `
			unsubscribe
			punsubscribe a*
			multi
			sunsubscribe
			exec
			ssubscribe a
			unsubscribe
			sunsubscribe a
			sunsubscribe a
		`},
		{name: "a transaction is input", args: []string{"--client-query-buffer-limit", "1mb"}, script: "multi\n" +
			strings.Repeat("set k "+strings.Repeat("x", 300_000)+"\n", 3) + "> set k " + strings.Repeat("x", 300_000) + "\n< 1\nping"},
	})
}

func TestKillByAge(t *testing.T) {
	clock := &manualClock{now: time.Unix(1_700_000_000, 0)}
	args := []string{"--speaks", version.All.String(), "--bind", "127.0.0.1", "--port", "0", "--dir", t.TempDir()}
	n := startNodeOnPort(t, node.Config{Args: args, AnyPort: true, Clock: clock, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(n.Kill)
	old := dialCompat(t, n.Addr().String())
	old.step(t, "ping", nil)
	clock.advance(1000 * time.Second)
	young, killer := dialCompat(t, n.Addr().String()), dialCompat(t, n.Addr().String())
	young.step(t, "ping", nil)
	got := killer.step(t, "client kill maxage 1000", nil) + old.step(t, "ping", nil) + young.step(t, "ping", nil)
	if want := ": 1\nclosed\n+ PONG\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// silentMasterDirective returns the directive for a master that never answers.
func silentMasterDirective(t *testing.T) []string {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	return []string{"--replicaof", "127.0.0.1", fmt.Sprint(ln.Addr().(*net.TCPAddr).Port)}
}

func TestRedirectLikeValkey(t *testing.T) {
	compareLater(t, []compatCase{{name: "replica", args: silentMasterDirective(t), hideRules: []hideRule{volatilePorts, keepClientFlags}, script: `
		config resetstat
		client capa other
		set a 1
		client capa other REDIRECT
		set a 1
		get a
		ping
		eval "return 1" 0
		eval "#!lua\nreturn 1" 0
		multi
		get a
		exec
		readonly
		client info
		get a
		set a 1
		readwrite
		get a
		reset
		get a
		info errorstats
		replicaof no one
		set a 1
	`}})
}

func TestRedirectByDefault(t *testing.T) {
	master := silentMasterDirective(t)
	c := dialCompat(t, startNodeOfVersion(t, version.All, t.TempDir(), master...).Addr().String())
	for _, step := range [][2]string{
		{"readonly", "- ERR This instance has cluster support disabled"}, {"client capa redirect", "+ OK"},
		{"get a", "- REDIRECT 127.0.0.1:" + master[2]}, {"readonly", "+ OK"}, {"get a", "$ -1"},
	} {
		if got := c.step(t, step[0], nil); got != step[1]+"\n" {
			t.Errorf("%s: got %q, want %q", step[0], got, step[1])
		}
	}
}

// While a master hands over, it has nobody to send a client to.
func TestRedirectWaitsForTheFailover(t *testing.T) {
	addr := startNodeOfVersion(t, version.Valkey80, t.TempDir()).Addr().String()
	_, port := core.SplitAddr(addr)
	replica := startNodeOfVersion(t, version.Valkey80, t.TempDir(), "--replicaof", "127.0.0.1", fmt.Sprint(port))
	awaitInSync(t, testClient(t, addr), testClient(t, replica.Addr().String()))
	admin, c := dialCompat(t, addr), dialCompat(t, addr)
	c.step(t, "client capa redirect", nil)
	admin.step(t, "set a 1", nil)
	admin.step(t, "wait 1 0", nil)
	_, port = core.SplitAddr(replica.Addr().String())
	replica.Pause()
	admin.step(t, fmt.Sprintf("failover to 127.0.0.1 %d timeout 1 force", port), nil)
	admin.repeatUntil(t, "info replication", "failover-in-progress")
	c.step(t, "> get a", nil)
	waitBlocked(t, addr, "1")
	replica.Resume()
	if got, want := c.step(t, "< 1", nil), "- REDIRECT "+replica.Addr().String()+"\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Messages that wait for a reply count as output, or a script could fill the memory with them.
func TestHeldMessagesAreLimited(t *testing.T) {
	c := dialCompat(t, startNodeOfVersion(t, version.All, t.TempDir(), "--client-output-buffer-limit", "pubsub 100kb 0 0").Addr().String())
	c.step(t, "hello 3", nil)
	c.step(t, "subscribe a", nil)
	if got := c.step(t, `eval "for i = 1, 200 do redis.call('publish', 'a', string.rep('x', 1000)) end" 0`, nil); got != "closed\n" {
		t.Errorf("got %.100q, want %q", got, "closed\n")
	}
}

// inLaterVersions compares what talk returns for a node and for the real server of each version after 7.0.
func inLaterVersions(t *testing.T, name string, talk func(t *testing.T, addr string) []exchange) {
	for _, v := range recording.AllLater() {
		t.Run(name+"@"+v.String(), func(t *testing.T) {
			t.Parallel()
			sameAnswersAs(t, recording.OpenOf(t, v), talk(t, startNodeOfVersion(t, v, t.TempDir()).Addr().String()), func() []exchange { return talk(t, startPeerOfVersion(t, v, t.TempDir())) })
		})
	}
}

func TestProtectedModeOfLaterVersions(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.2")
	inLaterVersions(t, "loopback", func(t *testing.T, addr string) []exchange {
		return []exchange{{"ping and quit from 127.0.0.2", pingFromAddr(t, "127.0.0.2", addr)}}
	})
	for _, v := range recording.AllLater() { // no test is on another machine, so the text comes from the program
		t.Run("text@"+v.String(), func(t *testing.T) {
			sameAnswersAs(t, recording.OpenOf(t, v), []exchange{{"the refusal", clients.ProtectedModeError(v)}}, func() []exchange {
				program, err := os.ReadFile(recording.RequireServerOf(t, v))
				if err != nil {
					t.Fatal(err)
				}
				_, text, _ := strings.Cut(string(program), "-DENIED R")
				text, _, _ = strings.Cut(text, "\r")
				return []exchange{{"the refusal", "DENIED R" + text}}
			})
		})
	}
	if got := pingFromAddr(t, "127.0.0.2", startNodeOfVersion(t, version.All, t.TempDir()).Addr().String()); got != "-"+clients.ProtectedModeError(version.All)+"\r\n" {
		t.Errorf("by default, a client from 127.0.0.2 gets %q; want the error of protected mode", got)
	}
}

func TestCachingOfLaterVersions(t *testing.T) {
	for name, script := range cachingScripts {
		inLaterVersions(t, name, func(t *testing.T, addr string) (log []exchange) {
			p := newClientGroup(t, addr)
			for line := range strings.Lines(strings.ReplaceAll(script, "dump k", "strlen k")) { // a dump has the version of its format
				if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
					log = append(log, exchange{line, p.step(line)})
				}
			}
			return log
		})
	}
}

// TestRandomPushesOfLaterVersions lets four clients track, subscribe, publish and change their flags at random.
func TestRandomPushesOfLaterVersions(t *testing.T) {
	more := strings.Split("subscribe x|psubscribe x*|ssubscribe x|punsubscribe|sunsubscribe|publish x m|spublish x m|client info|"+
		"hello 3|hello 3|client no-touch on|client no-evict on|readonly|watch a1|pubsub numsub x|subscribe __redis__:invalidate|unsubscribe x", "|")
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			real := newClientGroup(t, startPeerOfVersion(t, v, t.TempDir()))
			ours, r := newClientGroup(t, startNodeOfVersion(t, v, t.TempDir()).Addr().String()), rand.New(rand.NewPCG(1, 11))
			ours.anyOrder, real.anyOrder = true, true
			var steps []string
			for range 1500 {
				step := randomCachingStep(r)
				if r.IntN(2) == 0 {
					step = strings.Replace(step, " ; ", " ; "+more[r.IntN(len(more))]+" ; ", 1)
				}
				steps = append(steps, step)
				if want, got := real.step(step), ours.step(step); want != got {
					t.Fatalf("after\n%s\nreal:\n%snode:\n%s", strings.Join(steps[max(0, len(steps)-8):], "\n"), want, got)
				}
			}
		})
	}
}
