package wiretest

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/engine/persist"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// onlyInfoLines keeps the lines of INFO with these names.
func onlyInfoLines(names ...string) hideRule {
	return forCommand("info", func(_ []string, r *reply) { r.text = keepLines(r.text, names...) })
}

func TestInfoOfLaterVersions(t *testing.T) {
	names := forCommand("info", hideMatch(`(?m)^(cmdstat_|latency_percentiles_|errorstat_).*\n|:.*$`, ""))
	madeUp := "config resetstat\n"
	for i := range maxErrorCodes + 2 {
		madeUp += fmt.Sprintf("> eval \"return {err = 'E%d x'}\" 0\n", i)
	}
	compareLater(t, []compatCase{
		{name: "names", hideRules: []hideRule{names}, script: `
			info server
			info clients
			info memory
			info stats
			info
			info everything
			info debug
			info all debug
		`},
		{name: "identity", args: []string{"--unixsocket", "s"}, hideRules: []hideRule{
			onlyInfoLines("redis_version", "server_name", "valkey_version", "redis_mode", "server_mode", "availability_zone", "listener0", "listener1"),
			hideMatch(`port=\d+`, "port"),
		}, script: `
			info server
			config set availability-zone east extended-redis-compatibility yes
			info server
		`},
		{name: "clients", hideRules: []hideRule{
			onlyInfoLines("pubsub_clients", "watching_clients", "total_watched_keys", "total_blocking_keys", "total_blocking_keys_on_nokey"),
		}, script: `
			b| ssubscribe a
			c| watch a b
			d| watch b c
			xgroup create s g $ mkstream
			e| > blpop l m 0
			f| > xreadgroup group g c block 0 streams s >
			g| > xread block 0 streams s t $ $
			blocked 3
			info clients
			c| unwatch
			b| reset
			info clients
		`},
		{name: "disconnections", args: []string{"--client-output-buffer-limit", "normal 100kb 0 0"}, hideRules: []hideRule{
			onlyInfoLines("client_query_buffer_limit_disconnections", "client_output_buffer_limit_disconnections"),
		}, script: `
			setrange k 1000000 x
			b| get k
			info stats
			config resetstat
			info stats
		`},
	})
	for _, v := range []version.Version{version.Redis74, version.Valkey80} { // 7.2 has no limit
		c := compatCase{script: madeUp + fmt.Sprintf("< %d\nget\ninfo errorstats\nconfig resetstat\nget\ninfo errorstats", maxErrorCodes+2)}
		t.Run("codes@"+v.String(), func(t *testing.T) { c.compareWith(t, v, recording.OpenOf(t, v)) })
	}
}

func TestInfoByDefault(t *testing.T) {
	c := testClient(t, startNodeOfVersion(t, version.All, t.TempDir()).Addr().String())
	if got := info(t, c, "server"); got["redis_version"] != "7.4.1" || got["redis_mode"] != "standalone" || len(got) != 25 {
		t.Errorf("%d fields: got %v, want 25 fields, version 7.4.1 and mode standalone", len(got), got)
	}
	c.ConfigSet(t.Context(), "availability-zone", "east")
	if got := info(t, c, "server")["availability_zone"]; got != "east" {
		t.Errorf("the zone is %q, want %q", got, "east")
	}
}

func TestEventLoopStats(t *testing.T) {
	addr := startNodeOfVersion(t, version.All, t.TempDir()).Addr().String()
	c, batch := testClient(t, addr), dialCompat(t, addr)
	figure := func(section, name string) int {
		value, _ := strconv.Atoi(info(t, c, section)[name])
		return value
	}
	before := figure("stats", "eventloop_cycles")
	batch.step(t, `! "debug populate 1000\r\n`+strings.Repeat(`ping\r\n`, 49)+`"`, nil)
	batch.step(t, "< 50", nil)
	commands, all := figure("stats", "eventloop_duration_cmd_sum"), figure("stats", "eventloop_duration_sum")
	if figure("stats", "eventloop_cycles") <= before || commands == 0 || all == 0 || figure("debug", "eventloop_cmd_per_cycle_max") != 50 {
		t.Errorf("%v\n%v\nwant growing event loop figures and at most 50 commands per cycle", info(t, c, "stats"), info(t, c, "debug"))
	}
	if got := c.Do(t.Context(), "MEMORY", "STATS").Val().(map[any]any)["overhead.db.hashtable.lut"].(int64); got < 1000*4 {
		t.Errorf("the tables of 1000 keys take %d bytes, want at least %v", got, 1000*4)
	}
}

func TestServerOfLaterVersions(t *testing.T) {
	commands := forCommand("slowlog get", func(_ []string, r *reply) {
		for i, entry := range r.items {
			r.items[i] = entry.items[3]
		}
	})
	compareLater(t, []compatCase{
		{name: "slowlog", args: []string{"--slowlog-log-slower-than", "0"}, hideRules: []hideRule{commands}, script: `
			slowlog reset
			acl getuser u
			acl deluser u v
			config set tls-key-file-pass secret
			slowlog get
			config set slowlog-max-len 0
			get a
			slowlog len
			config set slowlog-max-len 2
			slowlog get
		`},
		{name: "memory", hideRules: []hideRule{forCommand("memory stats", hideInts), hideMatch(`^[\d.e+-]+$`, "N")}, script: `
			set a 1 ex 1000
			memory stats
		`},
		{name: "locale", script: `
			config set locale-collate POSIX
			config set locale-collate nowhere
			config get locale-collate
		`},
		{name: "debug", hideRules: []hideRule{hideMallctlHelp, hideMatch(`(?m)^   \d.*\n|(at:0x|lru:|idle:|lfu_\w+:|size: )\w+`, "$1")}, script: `
			debug help
			debug htstats 0
			set a v
			debug htstats 0
			debug htstats 0 FULL
			debug htstats-key a full
			debug object a
			debug object a fast
			debug script list
			script load "return 1"
			debug script e0e1f9fabfc9d4800c877a703b823ac0578ff8db
			debug script f0e1f9fabfc9d4800c877a703b823ac0578ff8db
			debug script e0
		`},
		{name: "busy", args: []string{"--busy-reply-threshold", "1"}, script: `
			b| > eval "while true do end" 0
			busy
			get a
			shutdown
			script kill
		`},
	})
}

// A failed save and a load are errors that name the product.
func TestErrorsNameTheProduct(t *testing.T) {
	for compatible, name := range map[string]string{"no": "Valkey", "yes": "Redis"} {
		n := startNodeOfVersion(t, version.Valkey80, t.TempDir(), "--extended-redis-compatibility", compatible, "--save", "1000 1000")
		c := dialCompat(t, n.Addr().String())
		parts(n).Enter()
		parts(n).Disk.OnSaveEnded(&persist.Snapshot{}, os.ErrPermission)
		parts(n).Disk.BeginLoad(t.Context(), 0)
		parts(n).Leave()
		got := c.step(t, "set a 1", nil) + c.step(t, "get a", nil)
		if !strings.HasPrefix(got, "- MISCONF "+name+" is") || !strings.Contains(got, "- LOADING "+name+" is") || strings.Count(got, name) != 3 {
			t.Errorf("got %q, want MISCONF and LOADING errors that name %s", got, name)
		}
	}
}

// lifecycleLogPattern matches the lines of the log that mark the start and the end.
var lifecycleLogPattern = regexp.MustCompile(`(?m)[*#] (oO0.*|\w+ version=[\d.]+|Configuration loaded|Server initialized|Ready to.*|User requested[^=\n]*|.*bye bye.*)`)

func TestLogOfLaterVersions(t *testing.T) {
	life := func(t *testing.T, level string, start func(dir string, args ...string) string) exchange {
		dir := t.TempDir()
		addr := start(dir, "--logfile", "log", "--unixsocket", "s", "--loglevel", level)
		dialCompat(t, addr).step(t, "shutdown", nil)
		text, err := os.ReadFile(filepath.Join(dir, "log"))
		if err != nil && level != "nothing" {
			t.Fatal(err)
		}
		lines := strings.Join(lifecycleLogPattern.FindAllString(string(text), -1), "\n")
		return exchange{"loglevel " + level, strings.Replace(lines, "255.255.255", "8.8.0", 1)}
	}
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			all := func(start func(dir string, args ...string) string) []exchange {
				return []exchange{life(t, "notice", start), life(t, "warning", start), life(t, "nothing", start)}
			}
			got := all(func(dir string, args ...string) string { return startNodeOfVersion(t, v, dir, args...).Addr().String() })
			sameAnswersAs(t, recording.OpenOf(t, v), got, func() []exchange {
				return all(func(dir string, args ...string) string { return startPeerOfVersion(t, v, dir, args...) })
			})
		})
	}
}

func TestUserDataInTheLog(t *testing.T) {
	for _, c := range []struct {
		speaks       version.Version
		hide         string
		want, absent []string
	}{
		{version.Valkey80, "yes", []string{"=== VALKEY BUG REPORT START", "valkey 8.0.1 crashed by signal: 11", "name=*redacted*", "argv[2]: 6 bytes"}, []string{"secret", "alice"}},
		{version.Redis74, "yes", []string{"=== REDIS BUG REPORT START", "name=alice", "argv[2]: *redacted*"}, []string{"secret"}},
		{version.Valkey80, "no", []string{"name=alice", `argv[2]: '"secret"'`}, []string{"*redacted*"}},
	} {
		dir := t.TempDir()
		n := startNodeOfVersion(t, c.speaks, dir, "--logfile", "log", "--hide-user-data-from-log", c.hide)
		conn := dialCompat(t, n.Addr().String())
		conn.step(t, "client setname alice", nil)
		conn.step(t, "debug segfault secret", nil)
		<-n.Done()
		text, _ := os.ReadFile(filepath.Join(dir, "log"))
		for _, part := range slices.Concat(c.want, c.absent) {
			if has := strings.Contains(string(text)+n.Err().Error(), part); has != slices.Contains(c.want, part) {
				t.Errorf("%v, %s: the log has %q: %v; want %v", c.speaks, c.hide, part, has, !has)
			}
		}
	}
}

func TestVersionFromTheEnvironment(t *testing.T) {
	t.Setenv(version.Variable, "7.2")
	if got := info(t, testClient(t, testNode(t).Addr().String()), "server")["redis_version"]; got != "7.2.6" {
		t.Errorf("the version is %s, want %q", got, "7.2.6")
	}
	t.Setenv(version.Variable, "9")
	_, err := node.Start(t.Context(), node.Config{Args: []string{"--port", "0"}, WorkDir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if want := `REDISLAB_SPEAKS: a node can't speak "9": use one of all, 7.0,`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// maxErrorCodes is the number of codes that INFO errorstats lists at most.
const maxErrorCodes = 128
