package wiretest

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/client/check"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// Scripts with the commands that came after Redis 7.4 and Valkey 8.0. Their times are fixed, so that two servers can be compared.
const (
	newCommandsOfBoth = `
		set s 1
		set s 2 ifeq 1
		msetex 2 m1 a m2 b pxat 4000000000000
		hsetex h pxat 4000000000001 fields 3 a 1 b 2 c 3
		hsetex h fxx keepttl fields 1 a 5
		hincrby h a 2
		hincrbyfloat h a 0.5
		hgetex h pxat 4000000000002 fields 1 b
		hgetdel h fields 1 c
		hsetex h fnx fields 1 c 9
		xadd x 1-1 f v
		xadd x 2-2 f v
		xadd x 3-3 f v
		xgroup create x g 0
		xreadgroup group g c count 2 streams x >
	`
	newCommandsOfValkey = "delifeq m1 a\nhsetex h2 pxat 4000000000003 fields 1 a 1"
	newCommandsOfRedis  = `
		delex m1 ifeq a
		bitop diff d s m2
		xreadgroup group g other claim 0 streams x >
		xackdel x g delref ids 1 1-1
		xdelex x delref ids 1 2-2
		xadd x acked maxlen 5 4-4 f v
	`
	idempotentWrites = "xcfgset y idmp-duration 50\nxadd y idmp p 1 * f v\nxcfgset y idmp-duration 50\nxadd y maxlen ~ 9 idmpauto p * idmp w"
	readNewData      = `
		dbsize
		mget s m1 m2 d
		pexpiretime m2
		hmget h a b c
		hpexpiretime h fields 3 a b c
		hpexpiretime h2 fields 1 a
		xrange x - +
		xpending x g
		xrange y - +
	`
)

// withNewestServers runs a test for Redis 8.8 and Valkey 9.1, with a default node and with one that speaks the version, in both directions.
func withNewestServers(t *testing.T, test func(t *testing.T, v version.Version, from, to *replEnd)) {
	t.Parallel()
	for _, v := range []version.Version{version.Redis88, version.Valkey91} {
		for _, own := range []version.Version{version.All, v} {
			a, b := replEnd{speaks: own}, replEnd{speaks: v, real: true}
			for _, pair := range [][2]replEnd{{a, b}, {b, a}} {
				t.Run(pair[0].String()+"-to-"+pair[1].String(), func(t *testing.T) {
					recording.RequireServerOf(t, v)
					t.Parallel()
					test(t, v, &pair[0], &pair[1])
				})
			}
		}
	}
}

// writeNewData runs the newer commands of a version on a server.
func writeNewData(t *testing.T, v version.Version, e *replEnd) {
	t.Helper()
	script := newCommandsOfBoth + map[bool]string{true: newCommandsOfValkey, false: newCommandsOfRedis}[v.IsValkey()]
	if replies := runScriptOnOneLine(t, e.addr, script); strings.Contains(replies, "- ERR") {
		t.Fatalf("%s replies %s, want no error", e, replies)
	}
	if e.real && !v.IsValkey() {
		runScriptOnOneLine(t, e.addr, idempotentWrites)
	}
}

func sameNewData(t *testing.T, way, source, target string) {
	t.Helper()
	if got, want := runScriptOnOneLine(t, target, readNewData), runScriptOnOneLine(t, source, readNewData); got != want {
		t.Errorf("%s:\n%s, want\n%s", way, got, want)
	}
}

// TestNewerCommandsReachReplicas sends the data in the stream, and then in a snapshot.
func TestNewerCommandsReachReplicas(t *testing.T) {
	withNewestServers(t, func(t *testing.T, v version.Version, m, r *replEnd) {
		late := *r
		m.start(t)
		r.start(t)
		replicaOf(t, r.c, m.addr)
		awaitInSync(t, m.c, r.c)
		writeNewData(t, v, m)
		awaitInSync(t, m.c, r.c)
		sameNewData(t, "stream", m.addr, r.addr)
		if got := info(t, r.c, "stats")["unexpected_error_replies"]; got != "0" {
			t.Errorf("%s commands failed, want none: %q", got, logLinesIn(t, r.dir))
		}
		late.start(t)
		replicaOf(t, late.c, m.addr)
		awaitInSync(t, m.c, late.c)
		sameNewData(t, "snapshot", m.addr, late.addr)
	})
}

// TestFilesAndKeysCrossServers moves the data in an RDB file, in each kind of append-only file, and with MIGRATE.
func TestFilesAndKeysCrossServers(t *testing.T) {
	withNewestServers(t, func(t *testing.T, v version.Version, from, to *replEnd) {
		start := ourStarter
		if to.real {
			start = realStarter
		}
		from.start(t)
		mustDo(t, from.c, "CONFIG", "SET", "appendfsync", "always", "appendonly", "yes")
		awaitInfo(t, from.addr, "persistence", "aof_rewrite_in_progress", "0")
		writeNewData(t, v, from)
		sameNewData(t, "increment", from.addr, start(t, to.speaks, copyOfDir(t, from.dir), "--appendonly", "yes"))
		for _, preamble := range []string{"no", "yes"} {
			if preamble == "yes" && from.speaks == version.All && v.IsValkey() { // expiring fields need RDB 12, which Valkey doesn't read
				runScriptOnOneLine(t, from.addr, "hpersist h fields 2 a b\ndel h2")
			}
			runScriptOnOneLine(t, from.addr, "config set aof-use-rdb-preamble "+preamble+"\nbgrewriteaof")
			awaitInfo(t, from.addr, "persistence", "aof_rewrite_in_progress", "0")
			sameNewData(t, "base with preamble "+preamble, from.addr, start(t, to.speaks, copyOfDir(t, from.dir), "--appendonly", "yes"))
		}
		fillAllTypes(t, from.c)
		mustDo(t, from.c, "SAVE")
		loaded, target := start(t, to.speaks, copyOfDir(t, from.dir)), start(t, to.speaks, t.TempDir())
		_, port := hostPort(t, target)
		keys := from.c.Keys(t.Context(), "*").Val()
		runScriptOnOneLine(t, from.addr, "migrate 127.0.0.1 "+port+` "" 0 40000 copy keys `+strings.Join(keys, " "))
		mustDo(t, testClient(t, target), "PEXPIREAT", "m2", 4000000000000) // MIGRATE sends the time that is left
		sameNewData(t, "RDB file", from.addr, loaded)
		sameNewData(t, "MIGRATE", from.addr, target)
		digests := "debug digest-value str:raw list:small list:large set:small set:ints set:large hash:large zset:small zset:large stream:large"
		for _, addr := range []string{loaded, target} {
			if got, want := runScriptOnOneLine(t, addr, digests), runScriptOnOneLine(t, from.addr, digests); got != want {
				t.Errorf("digests:\n%s, want\n%s", got, want)
			}
		}
	})
}

// Valkey 9 can't send expiring fields to a replica that names no version. A default node names one at its second attempt.
func TestFormatForEachReplica(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	m := replEnd{speaks: version.Valkey91}
	m.start(t)
	old, usual := replEnd{speaks: version.Redis72}, replEnd{speaks: version.All}
	old.start(t)
	usual.start(t)
	replicaOf(t, old.c, m.addr)
	awaitInSync(t, m.c, old.c)
	mustDo(t, old.c, "REPLICAOF", "NO", "ONE")
	writeNewData(t, m.speaks, &m)
	replicaOf(t, usual.c, m.addr)
	awaitInSync(t, m.c, usual.c)
	sameNewData(t, "snapshot", m.addr, usual.addr)
	if got := info(t, m.c, "stats")["sync_full"]; got != "3" {
		t.Errorf("%s full syncs, want one for the old replica and two for the default one", got)
	}
}

func dirWithFixture(t *testing.T, name string) string {
	t.Helper()
	file, err := os.ReadFile(filepath.Join("testdata", "dumps", name))
	if err != nil {
		t.Fatal(err)
	}
	return (&compatCase{files: map[string]string{"dump.rdb": string(file)}}).makeDir(t)
}

// Redis 8.8 saved the file after XADD x 1-1 f v, XADD x 2-2 f v, XGROUP CREATE x g 0, XREADGROUP GROUP g c STREAMS x >, XNACK x g FAIL IDS 1 2-2,
// XADD x IDMP p i * f v and SET z last.
func TestStreamsOfRedis88AreRead(t *testing.T) {
	addr := startNodeOfVersion(t, version.All, dirWithFixture(t, "8.8-stream.rdb")).Addr().String()
	got := runScriptOnOneLine(t, addr, "xlen x\nget z\nxclaim x g other 1000000000000 1-1 2-2 justid")
	if want := ": 3 $ last * 1 $ 2-2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Redis 8.8 saved the files after ARSET k 0 a, and after VADD k VALUES 2 1 2 e.
func TestForeignTypesAreNamed(t *testing.T) {
	for kind, want := range map[string]string{"array": `type array at key "k" of database 0`, "vectorset": `"vectorset" at key "k" of database 0`} {
		dir := dirWithFixture(t, "8.8-"+kind+".rdb")
		n, err := node.Start(t.Context(), node.Config{
			Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--speaks", "all"}, WorkDir: dir, AnyPort: true, Logger: slog.New(slog.DiscardHandler),
		})
		if err == nil {
			n.Kill()
		}
		var report bytes.Buffer
		check.RDB([]string{filepath.Join(dir, "dump.rdb")}, &report, &report, os.Getenv)
		for _, text := range []string{fmt.Sprint(err), report.String()} {
			if !strings.Contains(text, want) || strings.Contains(text, "ERROR DETECTED") || strings.Contains(text, "backup") {
				t.Errorf("got %s, want %s and no word of damage", text, want)
			}
		}
	}
}

func TestCheckerReadsLaterFiles(t *testing.T) {
	for _, v := range recording.AllLater() {
		var report bytes.Buffer
		if check.RDB([]string{filepath.Join(dirWithDump(t, v), "dump.rdb")}, &report, &report, os.Getenv) != 0 || !strings.Contains(report.String(), "6 keys read") {
			t.Errorf("%v: got %s, want a sound file with 6 keys", v, &report)
		}
	}
}

// TestShutdownFailover ends a master whose node timeout is too long for an ordinary failover.
func TestShutdownFailover(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for name, real := range map[string][2]bool{"ours": {}, "real master": {true, false}, "real replica": {false, true}} {
		t.Run(name, func(t *testing.T) {
			if real[0] || real[1] {
				recording.RequireServerOf(t, version.Valkey91)
			}
			t.Parallel()
			var members []*clusterMember
			for _, isReal := range []bool{real[0], false, false, real[1]} {
				members = append(members, startMember(t, isReal, version.Valkey91, "--cluster-node-timeout", "600000", "--cluster-ping-interval", "100"))
			}
			formShards(t, members, 3, members[0])
			master, replica := members[0], members[3]
			awaitInSync(t, master.c, replica.c)
			if err := master.c.Do(t.Context(), "SHUTDOWN", "SAFE").Err(); err == nil || !strings.Contains(err.Error(), "Errors trying to SHUTDOWN") {
				t.Fatalf("SHUTDOWN SAFE: got %v, want a refusal", err)
			}
			_ = master.c.Do(t.Context(), "SHUTDOWN", "FAILOVER") // success closes the connection
			replica.awaitRole(nil)
		})
	}
}

func TestShutdownOptionsOfLaterVersions(t *testing.T) {
	compareLater(t, []compatCase{{name: "alone", script: "shutdown failover\nshutdown safe abort\nreplconf set-cluster-node-id a"}})
}

func TestPauseInfoLikeValkey(t *testing.T) {
	c := compatCase{hideRules: []hideRule{onlyInfoLines("paused_reason", "paused_actions", "paused_timeout_milliseconds"), hideMatch(`:[1-9]\d+`, ":N")},
		script: "info clients\nclient pause 500000 write\ninfo clients\nclient unpause\ninfo clients"}
	c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
}

// TestStockConfigurations parses the files that lie beside the real servers. Nothing is started: they name a fixed port.
func TestStockConfigurations(t *testing.T) {
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			file := strings.TrimSuffix(recording.RequireServerOf(t, v), "-server") + ".conf"
			if _, err := os.Stat(file); err != nil {
				t.Skip(err)
			}
			for _, speaks := range []version.Version{version.All, v} {
				if _, err := config.ParseFor(speaks, []string{file}, nil, nil); err != nil {
					t.Errorf("as %v: %v", speaks, err)
				}
			}
		})
	}
}

func TestClientFiltersLikeValkey(t *testing.T) {
	script := "b| client setname b\nb| select 3\nb| client setinfo lib-name x\nb| client setinfo lib-ver 1\nc| client setname c\nc| client capa redirect\nc| multi\n"
	for filter := range strings.SplitSeq("name b|not-name b|name b name c|lib-name x|not-lib-ver 1|db 3|not-db 3|db 16|not-db x|flags x|flags N|not-flags xN|"+
		"flags z|not-flags z|capa r|not-capa r|not-capa x|ip 127.0.0.1|not-ip 127.0.0.1|idle 1000|idle 0|idle x|not-idle 1|maxage 1000|skipme yes|skipme x|"+
		"id 98 99|not-id 98 99 name c|id name b|id 5 0|id 01|not-type normal|not-user default|not-user nobody|name b db", "|") {
		script += "client list " + filter + "\n"
	}
	c := compatCase{script: script + "client kill not-name b\nclient kill db 3 lib-name x\nclient list",
		hideRules: []hideRule{hideMatch(`(?m)^id=.* (name=\S*) .*$`, "$1")}}
	c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
}

func TestIdempotentWritesAreReplayed(t *testing.T) {
	var log []byte
	for line := range strings.SplitSeq("xadd y idmp p 1 1-1 f v|XCFGSET y IDMP-DURATION 5|XIDMPRECORD y p 1 1-1|xadd y minid = 0-1 IDMPAUTO p 2-2 f v|xadd y 3-3 idmp v idmpauto w", "|") {
		log = resp.AppendCommand(log, strings.Fields(line)...)
	}
	dir := (&compatCase{files: map[string]string{"appendonly.aof": string(log)}}).makeDir(t)
	got := runScriptOnOneLine(t, startNodeOfVersion(t, version.All, dir, "--appendonly", "yes").Addr().String(), "xlen y\nxrange y 3 +")
	if want := ": 3 * 1 * 2 $ 3-3 * 4 $ idmp $ v $ idmpauto $ w"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
