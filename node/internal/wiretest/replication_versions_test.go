package wiretest

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// ourServerOf and realServerOf return the servers of a version.
func ourServerOf(v version.Version) serverKind {
	return serverKind{ourServer.name, func(t testing.TB, dir string, args ...string) string {
		return startNodeOfVersion(t, v, dir, args...).Addr().String()
	}}
}

func realServerOf(v version.Version) serverKind {
	return serverKind{realRedis70.name, func(t testing.TB, dir string, args ...string) string { return startPeerOfVersion(t, v, dir, args...) }}
}

// logLinesIn returns the lines of the file "log" in dir, from the one that says that the server is ready. Each begins with its level.
func logLinesIn(t testing.TB, dir string) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "Ready to accept connections")
	for _, m := range regexp.MustCompile(`(?m)^\d+:[MS] .*?\.\d{3} (.*)$`).FindAllStringSubmatch(rest, -1) {
		lines = append(lines, m[1])
	}
	return lines
}

// replEnd is one end of a replication between versions.
type replEnd struct {
	speaks version.Version
	real   bool

	addr, dir string
	c         *redis.Client
}

func (e *replEnd) String() string {
	if e.real {
		return "real-" + e.speaks.String()
	}
	return "ours-" + e.speaks.String()
}

// rdbVersions returns the version of the RDB that the server writes, and the newest that it reads.
func (e *replEnd) rdbVersions() (writes, reads int) {
	if e.speaks == version.All {
		return 10, rdb.AnyVersion
	}
	own := map[version.Version]int{version.Redis62: 9, version.Redis70: 10, version.Redis72: 11, version.Valkey80: 11, version.Redis74: 12, version.Redis80: 12,
		version.Redis88: 14, version.Valkey91: 80}
	return own[e.speaks], own[e.speaks]
}

func (e *replEnd) start(t *testing.T) {
	t.Helper()
	kind := ourServerOf(e.speaks)
	if e.real {
		kind = realServerOf(e.speaks)
	}
	e.dir = t.TempDir()
	e.addr = kind.start(t, e.dir, "--logfile", "log")
	e.c = testClient(t, e.addr)
}

// TestReplicationBetweenVersions has each version of our node lead and follow each real server. A replica must follow if it reads its
// master's RDB, and refuse otherwise, as among real servers.
func TestReplicationBetweenVersions(t *testing.T) {
	t.Parallel()
	for _, theirs := range append([]version.Version{version.Redis62, version.Redis70}, recording.AllLater()...) {
		for _, own := range version.Spoken() {
			a, b := replEnd{speaks: own}, replEnd{speaks: theirs, real: true}
			for _, pair := range [][2]replEnd{{a, b}, {b, a}} {
				m, r := &pair[0], &pair[1]
				t.Run(m.String()+"-to-"+r.String(), func(t *testing.T) {
					recording.RequireServerOf(t, theirs)
					t.Parallel()
					replicateBetween(t, m, r)
				})
			}
		}
	}
}

func replicateBetween(t *testing.T, m, r *replEnd) {
	m.start(t)
	r.start(t)
	fillAllTypes(t, m.c)
	if m.speaks.Behaves(version.Redis72) != r.speaks.Behaves(version.Redis72) {
		setIntegerScores(t, m.c)
	}
	expireFields(t, m, r, "f1")
	replicaOf(t, r.c, m.addr)
	writes, _ := m.rdbVersions()
	if writes == rdb.Version80 && r.speaks != m.speaks {
		writes = rdb.Version11 // Valkey 9 falls back for other replicas
	}
	if _, reads := r.rdbVersions(); !rdb.Reads(reads, writes) {
		refusal := fmt.Sprint("# Can't handle RDB format version ", writes)
		eventually(t, "the replica refuses, and tries again", func() error {
			if log := logLinesIn(t, r.dir); strings.Count(strings.Join(log, "\n")+"\n", refusal+"\n") < 2 {
				return fmt.Errorf("its log has %q", log)
			}
			return nil
		})
		return
	}
	sameDigest(t, m, r)
	for _, e := range []*replEnd{m, r} {
		for _, line := range logLinesIn(t, e.dir) {
			warning := line[0] == '#' && !strings.Contains(line, "Diskless rdb transfer, done") && // until 7.0, a warning with any replica
				!strings.Contains(line, "does not require authentication")
			if warning || m.speaks == version.All && strings.Contains(line, "Non critical") {
				t.Errorf("%s logs %q, want no warning", e, line)
			}
		}
	}
	mustDo(t, m.c, "CLIENT", "KILL", "TYPE", "replica")
	mustDo(t, m.c, "EVAL", "redis.call('select', 5) redis.call('incr', 'n') return redis.call('set', 'k', 'v', 'ex', 1000)", 0)
	mustDo(t, m.c, "SPOP", "set:large", 5)
	mustDo(t, m.c, "XREADGROUP", "GROUP", "g", "dora", "COUNT", 2, "STREAMS", "stream:large", ">")
	expireFields(t, m, r, "f2")
	sameDigest(t, m, r)
	if stats := info(t, m.c, "stats"); stats["sync_full"] != "1" || stats["sync_partial_ok"] != "1" {
		t.Errorf("%s full and %s partial resyncs, want one of each", stats["sync_full"], stats["sync_partial_ok"])
	}
}

func mustDo(t testing.TB, c *redis.Client, words ...any) {
	t.Helper()
	if err := c.Do(t.Context(), words...).Err(); err != nil {
		t.Fatalf("%v: %v", words, err)
	}
}

// setIntegerScores gives the sorted sets small whole scores. DEBUG DIGEST hashes a score's text, which Redis 7.2 has changed for other numbers.
func setIntegerScores(t *testing.T, c *redis.Client) {
	t.Helper()
	const script = "for _, key in ipairs(KEYS) do for i, m in ipairs(redis.call('zrange', key, 0, -1)) do redis.call('zadd', key, i, m) end end return 1"
	mustDo(t, c, "EVAL", script, 2, "zset:small", "zset:large")
}

// expireFields lets a field of two hashes expire, if both ends can do that.
func expireFields(t *testing.T, m, r *replEnd, field string) {
	t.Helper()
	if m.speaks.Offers(version.Redis74) && r.speaks.Offers(version.Redis74) || m.speaks == version.Valkey91 && r.speaks == m.speaks {
		mustDo(t, m.c, "HEXPIRE", "hash:small", 5000, "FIELDS", 1, field)
		mustDo(t, m.c, "HEXPIRE", "hash:large", 5000, "FIELDS", 1, field)
	}
}

func sameDigest(t *testing.T, m, r *replEnd) {
	t.Helper()
	awaitInSync(t, m.c, r.c)
	want, got := m.c.Do(t.Context(), "DEBUG", "DIGEST"), r.c.Do(t.Context(), "DEBUG", "DIGEST")
	if want.Err() != nil || want.Val() != got.Val() {
		t.Errorf("the master says %v, the replica %v", want, got)
	}
}

// TestWaitAOFBetweenVersions has a replica with an append-only file confirm the snapshot and the stream. Redis 7.0 can't.
func TestWaitAOFBetweenVersions(t *testing.T) {
	t.Parallel()
	type pair struct {
		master, replica serverKind
		synced          int64
	}
	own := ourServerOf(version.All)
	pairs := map[string]pair{"ours": {own, own, 1}, "ours-to-7.0": {own, ourServerOf(version.Redis70), 0}}
	for _, v := range recording.AllLater() {
		pairs["to-real-"+v.String()], pairs["from-real-"+v.String()] = pair{own, realServerOf(v), 1}, pair{realServerOf(v), own, 1}
	}
	for name, p := range pairs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := []string{"--appendonly", "yes", "--appendfsync", "always"}
			addr := p.master.start(t, t.TempDir(), args...)
			master, replica := testClient(t, addr), testClient(t, p.replica.start(t, t.TempDir(), args...))
			writer := dialCompat(t, addr)
			confirmed := func(replicas int64) {
				t.Helper()
				line := "waitaof 1 1 0"
				if replicas == 0 {
					writer.step(t, "wait 1 0", nil)
					line = "waitaof 1 1 20"
				}
				if got, want := writer.step(t, line, nil), fmt.Sprintf("* 2\n  : 1\n  : %d\n", replicas); got != want {
					t.Fatalf("%s: %q, want %q", line, got, want)
				}
			}
			writer.step(t, "set k 1", nil)
			replicaOf(t, replica, addr)
			awaitInSync(t, master, replica)
			confirmed(p.synced)
			writer.step(t, "set k 2", nil)
			confirmed(p.synced)
			mustDo(t, replica, "CONFIG", "SET", "appendfsync", "no")
			writer.step(t, "set k 3", nil)
			confirmed(0)
		})
	}
}

var (
	replicationLogPattern = regexp.MustCompile(`(?i)master|primary|replica|sync|failover|AOF was|DEBUG LOADAOF|RDB format`)
	ignoredLogPattern     = regexp.MustCompile(`Discarding previously cached|Streamed RDB|Diskless rdb|Loading RDB|Done downloading|Replica main thread`)
	ofTheClient           = regexp.MustCompile(`'id=.*`)
)

// recordReplicationLog writes down which lines about replication are in the server's log, with their levels.
func (a *scenarioServer) recordReplicationLog() {
	var lines []string
	for _, line := range logLinesIn(a.p.t, a.dir) {
		line = strings.Replace(line, "Replica bio thread: ", "", 1) // our node has no such thread
		if replicationLogPattern.MatchString(line) && !ignoredLogPattern.MatchString(line) {
			lines = append(lines, a.p.normalize(hexID.ReplaceAllString(ofTheClient.ReplaceAllString(line, ""), "ID")))
		}
	}
	slices.Sort(lines)
	for _, line := range slices.Compact(lines) {
		a.p.recordf("%s %s", a.name, line)
	}
}

// awaitStreamStart waits until a master logs the end of a sync. If the replica's first acknowledgement overtakes the
// end of the transfer, INFO shows it in sync a second before that.
func (a *scenarioServer) awaitStreamStart() {
	a.p.t.Helper()
	isStart := func(line string) bool { return strings.Contains(line, "Synchronization with replica") }
	eventually(a.p.t, a.name+": the start of the stream", func() error {
		if !slices.ContainsFunc(logLinesIn(a.p.t, a.dir), isStart) {
			return errors.New("the log doesn't have it")
		}
		return nil
	})
}

func TestReplicationOfLaterVersions(t *testing.T) {
	comparePlaysLater(t, func(p *scenarioRun) {
		m, r := p.start("m", "--logfile", "log", "--appendonly", "yes"), p.start("r", "--logfile", "log")
		m.do("SET", "k", "v")
		m.do("DEBUG", "LOADAOF")
		m.recordReplication()
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		m.awaitStreamStart()
		r.replicateFrom(m)
		m.do("CLIENT", "KILL", "TYPE", "replica")
		m.awaitField("stats", "sync_partial_ok", "1")
		m.awaitReplicasSynced(r)
		m.recordReplication()
		r.recordReplication()
		m.do("FAILOVER")
		m.awaitField("replication", "master_link_status", "up")
		r.awaitField("replication", "connected_slaves", "1")
		m.awaitField("replication", "connected_slaves", "0")
		m.recordReplicationLog()
		r.recordReplicationLog()
	})
}

// TestLazyExpiryAtTheStart has a master find an expired key in its file. The length of its stream shows that it sends UNLINK.
func TestLazyExpiryAtTheStart(t *testing.T) {
	scenario := func(p *scenarioRun) {
		m, r := p.start("m", "--lazyfree-lazy-expire", "yes"), p.start("r")
		m.do("DEBUG", "SET-ACTIVE-EXPIRE", "0")
		m.do("SET", "gone", "x", "PX", "1")
		r.replicateFrom(m)
		m.awaitReplicasSynced(r)
		r.do("REPLICAOF", "NO", "ONE")
		m.shutdown("SAVE")
		m.restart()
		m.recordInfoFields("replication", "repl_backlog_histlen")
	}
	t.Run("7.0", func(t *testing.T) { compareScenario(t, scenario) })
	comparePlaysLater(t, scenario)
}

// TestWireOfLaterVersions looks at what a replica says to its master, and at a master's stream.
func TestWireOfLaterVersions(t *testing.T) {
	comparePlaysLater(t, func(p *scenarioRun) {
		m := p.start("m", "--repl-diskless-sync", "no")
		conn := m.recordHandshake()
		defer conn.Close()
		m.do("REPLICAOF", "NO", "ONE")
		c := dialCompat(p.t, m.addr)
		if _, err := c.Write([]byte("SYNC\r\n")); err != nil {
			p.t.Fatal(err)
		}
		for size := 0; size == 0; {
			line, err := c.r.ReadString('\n')
			if err != nil {
				p.t.Fatal(err)
			}
			if _, err := fmt.Sscanf(line, "$%d", &size); err == nil {
				_, _ = c.r.Discard(size) // the next read fails too
			}
		}
		// Valkey 9.1 pings a replica that comes online, but only if nothing has been written yet.
		eventually(p.t, "the replica is online", func() error {
			if line := m.info("replication")["slave0"]; !strings.Contains(line, "state=online") {
				return fmt.Errorf("the master says %q", line)
			}
			return nil
		})
		m.do("EVAL", "redis.call('select', 5) redis.call('incr', 'n') redis.call('select', 6) redis.call('incr', 'n')", 0)
		p.recordf("%s", c.step(p.t, "< 6", nil))
	})
}

// recordHandshake makes the server follow the test, and writes down what it says before PSYNC.
func (a *scenarioServer) recordHandshake() net.Conn {
	t := a.p.t
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	replicaOf(t, a.c, l.Addr().String())
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	a.p.recordf("%q", answerPsync(t, conn, ""))
	return conn
}

// TestTooNewMaster has a replica follow a master whose RDB has a version that no server knows.
func TestTooNewMaster(t *testing.T) {
	scenario := func(p *scenarioRun) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			p.t.Fatal(err)
		}
		defer l.Close()
		p.actors = append(p.actors, &scenarioServer{name: "m", addr: l.Addr().String()})
		r := p.start("r", "--logfile", "log")
		r.do("SET", "k", "v")
		replicaOf(p.t, r.c, l.Addr().String())
		for _, answer := range []string{"+FULLRESYNC " + strings.Repeat("a", 40) + " 0\r\n$18\r\nREDIS0099\xff12345678", ""} {
			conn, err := l.Accept()
			if err != nil {
				p.t.Fatal(err)
			}
			defer conn.Close()
			answerPsync(p.t, conn, answer)
		}
		r.do("DBSIZE")
		r.recordReplicationLog()
	}
	t.Run("7.0", func(t *testing.T) { compareScenario(t, scenario) })
	comparePlaysLater(t, scenario)
}

// answerPsync agrees to a replica's handshake and then sends answer. It returns the words of the handshake.
func answerPsync(t testing.TB, conn net.Conn, answer string) (words []string) {
	for r, asked := bufio.NewReader(readDeadlineConn{conn}), false; !asked; {
		v, err := resp.ReadValue(r)
		if err != nil {
			t.Fatal(err)
		}
		reply := "+OK\r\n"
		if asked = v.Items[0].Text == "PSYNC"; asked {
			reply, v.Items = answer, nil
		}
		for _, word := range v.Items {
			words = append(words, word.Text)
		}
		if _, err := conn.Write([]byte(reply)); err != nil {
			t.Fatal(err)
		}
	}
	return words
}
