package wiretest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// A scenarioRun is a scenario that is run twice, on real servers and on ours. All that the servers say is
// written down with ports, IDs and figures that depend on the moment replaced by names, so
// that the two transcripts can be compared word by word.
type scenarioRun struct {
	t          testing.TB
	kind       serverKind
	speaks     version.Version
	actors     []*scenarioServer
	ids        map[string]string
	transcript []string
}

// scenarioServer is one server of a play.
type scenarioServer struct {
	p    *scenarioRun
	name string
	addr string
	dir  string
	args []string
	node *node.Node // nil for a real server
	pid  int        // of a real server that was sent a signal
	c    *redis.Client
}

// compare runs the scenario on both kinds.
func compareScenario(t *testing.T, scenario func(p *scenarioRun)) {
	t.Helper()
	comparePlaysOf(t, version.Redis70, scenario)
}

// comparePlaysLater runs the scenario on each version after 7.0, real or recorded, and on nodes that speak it.
func comparePlaysLater(t *testing.T, scenario func(p *scenarioRun)) {
	t.Helper()
	t.Parallel()
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) { comparePlaysOf(t, v, scenario) })
	}
}

func comparePlaysOf(t *testing.T, v version.Version, scenario func(p *scenarioRun)) {
	t.Helper()
	t.Parallel()
	said := recording.OpenOf(t, v)
	var want, got []string
	t.Run("on", func(t *testing.T) {
		if said.Live() {
			t.Run("real", func(t *testing.T) { t.Parallel(); want = transcript(t, realRedis70, v, scenario) })
		}
		t.Run("ours", func(t *testing.T) { t.Parallel(); got = transcript(t, ourServer, v, scenario) })
	})
	if t.Failed() {
		return
	}
	if want == nil && said.Live() { // a run of ours alone
		want = transcript(t, realRedis70, v, scenario)
	}
	want = said.List("transcript", func() []string { return want })
	shown := 0
	for i := range max(len(want), len(got)) {
		if shown == 8 {
			break
		}
		w, g := "(nothing)", "(nothing)"
		if i < len(want) {
			w = want[i]
		}
		if i < len(got) {
			g = got[i]
		}
		if !recording.Equal(w, g) {
			shown++
			t.Errorf("line %d:\nreal %s\nours %s", i, w, g)
		}
	}
	if t.Failed() {
		t.Logf("the real server's whole transcript:\n%s", strings.Join(want, "\n"))
	}
}

func transcript(t *testing.T, kind serverKind, v version.Version, scenario func(p *scenarioRun)) []string {
	t.Helper()
	p := &scenarioRun{t: t, kind: kind, speaks: v, ids: map[string]string{}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the play so far:\n%s", strings.Join(p.transcript, "\n"))
		}
	})
	scenario(p)
	return p.transcript
}

// start brings a server up. Pings stay away: offsets are counted to the byte.
func (p *scenarioRun) start(name string, args ...string) *scenarioServer {
	p.t.Helper()
	return p.startIn(name, p.t.TempDir(), args...)
}

func (p *scenarioRun) startIn(name, dir string, args ...string) *scenarioServer {
	p.t.Helper()
	a := &scenarioServer{p: p, name: name, dir: dir, args: append([]string{"--repl-ping-replica-period", "3600"}, args...)}
	if p.speaks == version.Redis88 {
		a.args = append(a.args, "--repl-rdb-channel", "no") // our node has no second connection
	}
	if p.kind.name == ourServer.name {
		port := strconv.Itoa(freeport.For(p.t)) // one that it finds again when it restarts
		a.node = startNodeOfVersion(p.t, p.speaks, dir, append(slices.Clone(a.args), "--port", port)...)
		a.addr = a.node.Addr().String()
	} else {
		a.addr = startPeerOfVersion(p.t, p.speaks, dir, a.args...)
	}
	a.c = testClient(p.t, a.addr)
	p.actors = append(p.actors, a)
	return a
}

// restart brings a server that ended up again, on the same port and folder.
func (a *scenarioServer) restart() {
	a.p.t.Helper()
	_, port := hostPort(a.p.t, a.addr)
	if a.p.kind.name == ourServer.name {
		a.node = startNodeOfVersion(a.p.t, a.p.speaks, a.dir, append(slices.Clone(a.args), "--port", port)...)
		return
	}
	path := recording.RequireServerOf(a.p.t, a.p.speaks)
	number, err := strconv.Atoi(port)
	if err != nil {
		a.p.t.Fatal(err)
	}
	if tryPeer(a.p.t, path, a.dir, number, a.args) == "" {
		a.p.t.Fatalf("port %s was taken by somebody else", port)
	}
}

// kill ends a server as kill -9 does.
func (a *scenarioServer) kill() {
	a.p.t.Helper()
	if a.node != nil {
		a.node.Kill()
		return
	}
	pid, err := strconv.Atoi(a.info("server")["process_id"])
	if err != nil {
		a.p.t.Fatal(err)
	}
	process, err := os.FindProcess(pid)
	if err == nil {
		err = process.Kill()
	}
	if err != nil {
		a.p.t.Fatal(err)
	}
	a.awaitExit()
}

// shutdown ends a server by SHUTDOWN.
func (a *scenarioServer) shutdown(words ...any) {
	a.p.t.Helper()
	_ = a.c.Do(context.Background(), append([]any{"SHUTDOWN"}, words...)...)
	a.awaitExit()
}

// awaitExit waits until nobody listens any more.
func (a *scenarioServer) awaitExit() {
	a.p.t.Helper()
	eventually(a.p.t, a.name+" ends", func() error {
		conn, err := net.Dial("tcp", a.addr)
		if err != nil {
			return nil
		}
		conn.Close()
		return errors.New("it still listens")
	})
	if a.node != nil {
		<-a.node.Done()
	}
}

var (
	hexID = regexp.MustCompile(`(?i)\b[0-9a-f]{40}\b`)
	noID  = strings.Repeat("0", 40)
	// Real Redis takes the lag between two clocks, of which one is a tick behind: it can be -1. Elsewhere -1 is not a moment.
	timingFieldsPattern = regexp.MustCompile(`\b(?:(lag=)-?|(master_last_io_seconds_ago:|master_sync_last_io_seconds_ago:|master_link_(?:down|up)_since_seconds:|rdb_last_bgsave_time_sec:))\d+`)
)

// normalize replaces what differs from run to run.
func (p *scenarioRun) normalize(text string) string {
	text = hexID.ReplaceAllStringFunc(text, func(id string) string {
		if id == noID {
			return "none"
		}
		id = strings.ToLower(id)
		if p.ids[id] == "" {
			p.ids[id] = "id" + strconv.Itoa(len(p.ids)+1)
		}
		return p.ids[id]
	})
	for _, a := range p.actors {
		_, port, _ := net.SplitHostPort(a.addr)
		text = hidePort(text, port, "<"+a.name+">")
	}
	text = hidePort(text, unusedPort(), "<nobody>")
	return timingFieldsPattern.ReplaceAllString(text, "${1}${2}n")
}

func (p *scenarioRun) recordf(format string, args ...any) {
	p.transcript = append(p.transcript, p.normalize(fmt.Sprintf(format, args...)))
}

// do carries a command out and writes its reply down.
func (a *scenarioServer) do(words ...any) any {
	reply, err := a.c.Do(context.Background(), words...).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		reply = err
	}
	a.p.recordf("%s %v → %v", a.name, words, reply)
	return reply
}

// mustDo carries a command out that has to work.
func (a *scenarioServer) mustDo(words ...any) any {
	a.p.t.Helper()
	reply, err := a.c.Do(context.Background(), words...).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		a.p.t.Fatalf("%s %v: %v", a.name, words, err)
	}
	return reply
}

func (a *scenarioServer) info(section string) map[string]string { return info(a.p.t, a.c, section) }

// recordReplication writes INFO replication and ROLE down. A difference of a block of memory in how long
// a backlog is makes none: it starts where its size says.
func (a *scenarioServer) recordReplication() {
	fields := a.info("replication")
	names := make([]string, 0, len(fields))
	for name := range fields {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range slices.DeleteFunc(names, missingInfoField.MatchString) {
		a.p.recordf("%s %s:%s", a.name, name, fields[name])
	}
	a.do("ROLE")
}

// recordInfoFields writes fields of a section down, but how long something took.
func (a *scenarioServer) recordInfoFields(section string, names ...string) {
	have := a.info(section)
	for _, name := range names {
		value, ok := have[name]
		if !ok {
			value = "(absent)"
		}
		if strings.HasSuffix(name, "_time_sec") && value != "-1" || ok && name == "aof_pending_bio_fsync" { // another fsync may begin at any moment
			value = "n"
		}
		a.p.recordf("%s %s:%s", a.name, name, value)
	}
}

func (a *scenarioServer) replicateFrom(master *scenarioServer) {
	a.p.t.Helper()
	host, port := hostPort(a.p.t, master.addr)
	a.do("REPLICAOF", host, port)
}

// awaitReplicasSynced waits until the replicas have all their master has, and the master knows.
func (a *scenarioServer) awaitReplicasSynced(replicas ...*scenarioServer) {
	a.p.t.Helper()
	for _, r := range replicas {
		awaitInSync(a.p.t, a.c, r.c)
	}
	a.awaitAcks(len(replicas))
}

// awaitAcks waits until a master has heard from replicas that they have everything.
func (a *scenarioServer) awaitAcks(replicas int) {
	a.p.t.Helper()
	eventually(a.p.t, a.name+": the replicas' acknowledgements", func() error {
		m := a.info("replication")
		for i := range replicas {
			line := m["slave"+strconv.Itoa(i)]
			if !strings.Contains(line, "state=online") || !strings.Contains(line, ",offset="+m["master_repl_offset"]+",") {
				return fmt.Errorf("%q at offset %s", line, m["master_repl_offset"])
			}
		}
		return nil
	})
}

// awaitField waits for a field to have a value.
func (a *scenarioServer) awaitField(section, name, want string) {
	a.p.t.Helper()
	eventually(a.p.t, a.name+": "+name, func() error {
		if got := a.info(section)[name]; got != want {
			return fmt.Errorf("%q, want %q", got, want)
		}
		return nil
	})
}
