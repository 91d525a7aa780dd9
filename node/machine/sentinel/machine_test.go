package sentinel

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/why"
	"redislab/node/resp"
)

const monitorLine = "monitor m 127.0.0.1 9001 2"

func TestStartupOutputs(t *testing.T) {
	r := newFixture(t, Config{Port: 26379}, monitorLine, "auth-pass m secret")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.takeOutputs()
	r.step(LinkDown{Conn: r.conn("127.0.0.1:9001", false)})
	r.step(LinkDown{Conn: r.conn("127.0.0.1:9001", true)})
	r.tick(1100 * time.Millisecond)
	out := r.takeOutputs()
	wantLines(t, r.commandsSentTo(out, "127.0.0.1:9001", false)[:4], "AUTH secret", "CLIENT SETNAME sentinel-12345678-cmd", "PING", "INFO")
	wantLines(t, r.commandsSentTo(out, "127.0.0.1:9001", true), "AUTH secret", "CLIENT SETNAME sentinel-12345678-pubsub", "SUBSCRIBE __sentinel__:hello")

	r.cmd("SET", "m", "auth-user", "bob")
	r.tick(1100 * time.Millisecond)
	wantLines(t, r.commandsSentTo(r.takeOutputs(), "127.0.0.1:9001", true)[:1], "AUTH bob secret")
}

func TestStartsOnce(t *testing.T) {
	m := New(Config{}, State{Masters: []MasterState{{Name: "m", Host: "127.0.0.1", Port: 9001, Settings: Settings{Quorum: 2}}}}, newFixture(t, Config{}).m.rand)
	m.Tick(time.Unix(100, 0))
	out := m.Drain()
	save, ok := out[0].(Save)
	if !ok || len(save.State.MyID) != 40 {
		t.Fatalf("first output = %#v, want a Save with a new ID", out[0])
	}
	if out[1] != (Log{Notice, "Sentinel ID is " + save.State.MyID}) {
		t.Errorf("second output = %#v, want a log line with the ID", out[1])
	}
	wantEvents(t, out, "+monitor master m 127.0.0.1 9001 quorum 2")
	m.Tick(time.Unix(100, 1e8))
	wantEvents(t, m.Drain())
}

func TestRenamedCommands(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "rename-command m ping pong1", "rename-command m SLAVEOF follow", "known-replica m 127.0.0.1 9002")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9001)
	r.tick(2 * time.Second)
	if !slices.Contains(r.commandsSentTo(r.takeOutputs(), "127.0.0.1:9001", false), "pong1") {
		t.Error("PING has another name there")
	}
	if got := r.cmd("FAILOVER", "m"); got != "+OK" {
		t.Fatalf("got %q, want %q", got, "+OK")
	}
	r.tick(500 * time.Millisecond)
	sent := slices.DeleteFunc(r.commandsSentTo(r.takeOutputs(), "127.0.0.1:9002", false), func(s string) bool { return s == "pong1" || s == "INFO" })
	wantLines(t, sent, "MULTI", "follow NO ONE", "CONFIG REWRITE", "CLIENT KILL TYPE normal", "CLIENT KILL TYPE pubsub", "EXEC")
}

func TestHelloDiscoversPeers(t *testing.T) {
	r := newFixture(t, Config{Port: 5000}, monitorLine, "monitor n 127.0.0.1 9101 2")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.tick(time.Second)
	r.takeOutputs()
	hello := func(payload string) []Output {
		r.step(Hello{payload})
		return r.takeOutputs()
	}
	wantEvents(t, hello("nonsense"))
	wantEvents(t, hello("127.0.0.1,7001,"+runIDB+",0,nobody,127.0.0.1,9001,0"))
	out := hello("127.0.0.1,7001," + runIDB + ",0,m,127.0.0.1,9001,0")
	wantEvents(t, out, "+sentinel sentinel "+runIDB+" 127.0.0.1 7001 @ m 127.0.0.1 9001")
	if !slices.ContainsFunc(out, func(o Output) bool { _, is := o.(Save); return is }) {
		t.Error("a new sentinel is saved")
	}
	wantEvents(t, hello("127.0.0.1,7001,"+runIDB+",3,m,127.0.0.1,9001,0"), "+new-epoch 3")
	wantEvents(t, hello("127.0.0.1,7001,"+runIDB+",3,n,127.0.0.1,9101,0"), "+sentinel sentinel "+runIDB+" 127.0.0.1 7001 @ n 127.0.0.1 9101")

	// A sentinel that watches two masters with us has one connection.
	r.tick(1200 * time.Millisecond)
	dials := 0
	for _, o := range r.takeOutputs() {
		if d, ok := o.(Dial); ok && d.Port == 7001 {
			dials++
		}
	}
	if dials != 1 || !strings.Contains(r.cmd("SENTINELS", "n"), "link-refcount $1 2") {
		t.Errorf("%d connections to the sentinel; %s; want 1 shared connection", dials, r.cmd("SENTINELS", "n"))
	}
	// The sentinel has moved.
	wantEvents(t, hello("127.0.0.1,7002,"+runIDB+",3,m,127.0.0.1,9001,0"),
		"+sentinel-address-switch master m 127.0.0.1 9001 ip 127.0.0.1 port 7002 for "+runIDB,
		"+sentinel-address-update sentinel "+runIDB+" 127.0.0.1 7002 @ m 127.0.0.1 9001 1 additional matching instances")
	// Another sentinel now has its address, so it must be removed for all masters.
	wantEvents(t, hello("127.0.0.1,7002,"+runIDC+",3,m,127.0.0.1,9001,0"),
		"+sentinel-invalid-addr sentinel "+runIDB+" 127.0.0.1 7002 @ m 127.0.0.1 9001",
		"+sentinel sentinel "+runIDC+" 127.0.0.1 7002 @ m 127.0.0.1 9001")
	if got := r.cmd("SENTINELS", "n"); got != "*0" {
		t.Errorf("the one that is gone is still there for n: %s; want %q", got, "*0")
	}
}

func TestHelloBringsConfiguration(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002", "client-reconfig-script m /s", "config-epoch m 4")
	r.takeOutputs()
	r.step(Hello{"127.0.0.1,7001," + runIDB + ",4,m,127.0.0.1,9002,4"}) // not newer
	wantEvents(t, r.takeOutputs(), "+sentinel sentinel "+runIDB+" 127.0.0.1 7001 @ m 127.0.0.1 9001")
	r.step(Hello{"127.0.0.1,7001," + runIDB + ",5,m,127.0.0.1,9001,5"}) // newer, the same master
	wantEvents(t, r.takeOutputs(), "+new-epoch 5")
	r.step(Hello{"127.0.0.1,7001," + runIDB + ",6,m,127.0.0.1,9002,6"})
	out := r.takeOutputs()
	wantEvents(t, out, "+new-epoch 6", "+config-update-from sentinel "+runIDB+" 127.0.0.1 7001 @ m 127.0.0.1 9001",
		"+switch-master m 127.0.0.1 9001 127.0.0.1 9002", "+slave slave 127.0.0.1:9001 127.0.0.1 9001 @ m 127.0.0.1 9002")
	if s := r.m.State().Masters[0]; s.ConfigEpoch != 6 || s.Port != 9002 || !slices.Equal(s.Replicas, []HostPort{{"127.0.0.1", 9001}}) {
		t.Errorf("state %+v, want epoch 6, port 9002 and the replica 9001", s)
	}
	r.tick(0)
	if out := r.takeOutputs(); !slices.ContainsFunc(out, func(o Output) bool {
		s, is := o.(Script)
		return is && strings.Join(s.Argv, " ") == "/s m observer start 127.0.0.1 9001 127.0.0.1 9002"
	}) {
		t.Error("clients are not told")
	}
}

func TestHelloAnnouncesOurName(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"announce-ip ", "10.0.0.9,5000,"}, // the address of our end of the connection
		{"announce-ip 1.2.3.4", "1.2.3.4,5000,"},
		{"announce-port 77", "10.0.0.9,77,"},
	} {
		r := newFixture(t, Config{Port: 5000}, monitorLine, "current-epoch 3")
		name, value, _ := strings.Cut(c.line, " ")
		if value != "" {
			r.cmd("CONFIG", "SET", name, value)
		}
		r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
		r.step(LinkUp{r.conn("127.0.0.1:9001", false), "10.0.0.9"})
		r.tick(2500 * time.Millisecond)
		want := "PUBLISH __sentinel__:hello " + c.want + testID + ",3,m,127.0.0.1,9001,0"
		if sent := r.commandsSentTo(r.takeOutputs(), "127.0.0.1:9001", false); !slices.Contains(sent, want) {
			t.Errorf("%s: want %q in %q", c.line, want, sent)
		}
	}
}

func TestHostNames(t *testing.T) {
	ips := map[string]string{"master.lab": "10.1.1.1", "replica.lab": "10.1.1.2"}
	cfg := Config{Resolve: func(host string) (string, error) {
		if ip := ips[host]; ip != "" {
			return ip, nil
		}
		return "", errResolve
	}}
	lines := []string{"resolve-hostnames yes", "announce-hostnames yes", "monitor m master.lab 9001 1"}
	if _, err := Load(directivesOf(lines[2:]), cfg); err == nil || !strings.HasSuffix(err.Error(), "Can't resolve instance hostname.") {
		t.Errorf("names are not resolved by default: %v; want the suffix %q", err, "Can't resolve instance hostname.")
	}
	r := newFixture(t, cfg, lines...)
	r.infoByAddr["10.1.1.1:9001"] = masterInfo(runIDA, "replica.lab:9002")
	r.tick(3 * time.Second)
	wantEvents(t, r.takeOutputs(), "+monitor master m master.lab 9001 quorum 1",
		"+slave slave replica.lab:9002 replica.lab 9002 @ m master.lab 9001")
	if got := r.cmd("GET-MASTER-ADDR-BY-NAME", "m"); got != "*2 $10 master.lab $4 9001" {
		t.Errorf("got %q, want %q", got, "*2 $10 master.lab $4 9001")
	}
	// The name has another address now, which the next connection must use.
	ips["master.lab"] = "10.1.1.7"
	r.step(LinkDown{Conn: r.conn("10.1.1.1:9001", false)})
	r.tick(1200 * time.Millisecond)
	r.conn("10.1.1.7:9001", false)
	// The name has no address any more. It must still stand for the same master.
	delete(ips, "master.lab")
	r.takeOutputs()
	r.step(Hello{"10.0.0.8,7001," + runIDB + ",3,m,master.lab,9001,2"})
	for _, e := range eventLines(r.takeOutputs()) {
		if strings.HasPrefix(e, "+switch-master") {
			t.Errorf("got the event %q, want no +switch-master", e)
		}
	}
}

func TestPingReplies(t *testing.T) {
	for _, c := range []struct {
		reply resp.Value
		down  bool
		kill  bool
	}{
		{resp.Value{Kind: resp.SimpleString, Text: "PONG"}, false, false},
		{resp.Value{Kind: resp.SimpleError, Text: "LOADING Redis is loading the dataset in memory"}, false, false},
		{resp.Value{Kind: resp.SimpleError, Text: "MASTERDOWN Link with MASTER is down"}, false, false},
		{resp.Value{Kind: resp.SimpleError, Text: "BUSY Redis is busy running a script."}, true, true},
		{resp.Value{Kind: resp.SimpleError, Text: "NOAUTH Authentication required."}, true, false},
		{resp.Value{Kind: resp.BulkString, Text: "PONG"}, true, false},
	} {
		r := newFixture(t, Config{}, monitorLine, "down-after-milliseconds m 3000")
		r.takeOutputs()
		r.step(Reply{r.conn("127.0.0.1:9001", false), resp.Value{Kind: resp.SimpleString, Text: "OK"}}) // CLIENT SETNAME
		killed := false
		for range 60 {
			r.tick(100 * time.Millisecond)
			id := r.conn("127.0.0.1:9001", false)
			for _, o := range r.takeOutputs() {
				if s, ok := o.(Send); ok && s.For == KillScripts {
					killed = true
				}
			}
			for _, e := range slices.Clone(r.m.conns.byID[id].pending) {
				v := resp.Value{Kind: resp.SimpleString, Text: "OK"}
				if e.purpose == Ping {
					v = c.reply
				}
				r.step(Reply{id, v})
			}
		}
		if got := r.m.View().Masters[0].SDown; got != c.down || killed != c.kill {
			t.Errorf("%q: down %v, SCRIPT KILL %v; want %v and %v", c.reply.Text, got, killed, c.down, c.kill)
		}
	}
}

// TestRefusedSubscription checks that SUBSCRIBE is refused without the password, and that the connection is made again each second.
func TestRefusedSubscription(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "auth-pass m wrong")
	sub := r.conn("127.0.0.1:9001", true)
	for range 3 { // AUTH, CLIENT SETNAME, SUBSCRIBE
		r.step(Reply{sub, resp.Value{Kind: resp.SimpleError, Text: "NOAUTH Authentication required."}})
	}
	if got := r.m.View().Masters[0].Flags; !slices.Contains(got, "disconnected") {
		t.Errorf("flags %q, want it to contain %q", got, "disconnected")
	}
	r.tick(1200 * time.Millisecond)
	if again := r.conn("127.0.0.1:9001", true); again == sub {
		t.Error("the subscription is not tried again")
	}
}

// TestStaleLinks checks that connections on which nothing arrives are made again.
func TestStaleLinks(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "down-after-milliseconds m 8000")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.step(LinkDown{Conn: r.conn("127.0.0.1:9001", false)})
	r.step(LinkDown{Conn: r.conn("127.0.0.1:9001", true)})
	r.tick(14 * time.Second)
	cmd, sub := r.conn("127.0.0.1:9001", false), r.conn("127.0.0.1:9001", true)
	delete(r.infoByAddr, "127.0.0.1:9001") // it does not answer any more
	r.tick(3 * time.Second)
	if id := r.conn("127.0.0.1:9001", true); id == sub {
		t.Error("no message for three hello periods: the subscription is not renewed")
	}
	if id := r.conn("127.0.0.1:9001", false); id != cmd {
		t.Error("the command connection is given up before half of down-after")
	}
	r.tick(3 * time.Second)
	if id := r.conn("127.0.0.1:9001", false); id == cmd {
		t.Error("no answer for half of down-after: the connection is not renewed")
	}
	if r.m.View().Masters[0].SDown {
		t.Error("down too early")
	}
	r.tick(5 * time.Second)
	if !r.m.View().Masters[0].SDown {
		t.Error("a new connection must not start the clock again")
	}
}

// TestVoteIsSavedFirst checks that a vote is on disk before anybody gets it.
func TestVoteIsSavedFirst(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine)
	r.takeOutputs()
	r.step(Command{ID: 5, Proto: 2, Args: []string{"IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", "8", runIDB}})
	var kinds []string
	for _, o := range r.takeOutputs() {
		kinds = append(kinds, strings.TrimPrefix(reflect.TypeOf(o).String(), "sentinel."))
		if s, ok := o.(Save); ok && len(kinds) > 1 && (s.State.CurrentEpoch != 8 || s.State.Masters[0].LeaderEpoch != 8) {
			t.Errorf("saved %+v, want epoch 8 as the current and the leader's epoch", s.State)
		}
	}
	if got := strings.Join(kinds, " "); got != "Save Event Save Event Answer" {
		t.Errorf("order: %s; want %q", got, "Save Event Save Event Answer")
	}
	ask := func(epoch, id string) string { return r.cmd("IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", epoch, id) }
	for _, c := range []struct{ epoch, id, want string }{
		{"8", runIDC, "*3 :0 $40 " + runIDB + " :8"}, // the vote is given
		{"7", runIDC, "*3 :0 $40 " + runIDB + " :8"},
		{"9", runIDC, "*3 :0 $40 " + runIDC + " :9"},
		{"9", "*", "*3 :0 $1 * :0"},
	} {
		if got := ask(c.epoch, c.id); got != c.want {
			t.Errorf("epoch %s: %s; want %v", c.epoch, got, c.want)
		}
	}
	// After a restart, it is unknown who got the vote, but there must be no second one.
	again := newFixture(t, Config{}, monitorLine, "leader-epoch m 9", "current-epoch 9")
	if got := again.cmd("IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", "9", runIDB); got != "*3 :0 $1 * :9" {
		t.Errorf("got %q, want %q", got, "*3 :0 $1 * :9")
	}
}

func TestSimulatedCrash(t *testing.T) {
	for _, c := range []struct{ flag, last string }{
		{"crash-after-election", "+elected-leader"}, {"crash-after-promotion", "+promoted-slave"},
	} {
		r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002")
		r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
		r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9001)
		r.tick(3 * time.Second)
		r.cmd("SIMULATE-FAILURE", c.flag)
		r.cmd("FAILOVER", "m")
		r.tick(time.Second)
		r.infoByAddr["127.0.0.1:9002"] = masterInfo(runIDB)
		r.tick(10 * time.Second)
		out := r.takeOutputs()
		names := eventLines(out)
		if last, _, _ := strings.Cut(names[len(names)-1], " "); last != c.last || out[len(out)-1] != (Crash{}) {
			t.Errorf("%s: ends with %s, %T; want %s, Crash", c.flag, last, out[len(out)-1], c.last)
		}
	}
}

// TestReplicaThatIsAMaster checks that such a server is made a replica after four hello periods, and only while the master answers.
func TestReplicaThatIsAMaster(t *testing.T) {
	for _, c := range []struct {
		name  string
		alive bool
	}{{"the master is well", true}, {"the master does not answer", false}} {
		r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002")
		r.cmd("DEBUG", "info-period", "1000")
		r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
		r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9001)
		r.tick(5 * time.Second)
		if !c.alive {
			delete(r.infoByAddr, "127.0.0.1:9001")
		}
		r.infoByAddr["127.0.0.1:9002"] = masterInfo(runIDB)
		r.takeOutputs()
		r.tick(8 * time.Second)
		wantEvents(t, r.takeOutputs(), "-role-change slave 127.0.0.1:9002 127.0.0.1 9002 @ m 127.0.0.1 9001 new reported role is master")
		r.tick(3 * time.Second)
		got := r.takeOutputs()
		if sent := r.commandsSentTo(got, "127.0.0.1:9002", false); slices.Contains(sent, "SLAVEOF 127.0.0.1 9001") != c.alive {
			t.Errorf("%s: got %q, want SLAVEOF: %v", c.name, sent, c.alive)
		}
		if names := eventLines(got); c.alive != slices.Contains(names, "+convert-to-slave slave 127.0.0.1:9002 127.0.0.1 9002 @ m 127.0.0.1 9001") {
			t.Errorf("%s: got %q, want +convert-to-slave: %v", c.name, names, c.alive)
		}
	}
}

// TestReplicaOfWrongMasterIsFixed checks that a replica is told to follow our master when it has followed another one for failover-timeout.
func TestReplicaOfWrongMasterIsFixed(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002", "failover-timeout m 15000")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9009)
	r.tick(15 * time.Second)
	wantEvents(t, r.takeOutputs(), "+monitor master m 127.0.0.1 9001 quorum 2")
	r.tick(10 * time.Second)
	wantEvents(t, r.takeOutputs(), "+fix-slave-config slave 127.0.0.1:9002 127.0.0.1 9002 @ m 127.0.0.1 9001")
}

func TestHiddenReplicaAndOldFormat(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine)
	r.infoByAddr["127.0.0.1:9001"] = "run_id:" + runIDA + "\r\nrole:master\r\nslave0:127.0.0.1,9002,online\r\nslave1:ip=127.0.0.1,port=9003,state=online\r\n"
	r.infoByAddr["127.0.0.1:9002"] = strings.Replace(replicaInfo(runIDB, "127.0.0.1", 9001), "replica_announced:1", "replica_announced:0", 1)
	r.infoByAddr["127.0.0.1:9003"] = replicaInfo(runIDC, "127.0.0.1", 9001)
	r.tick(3 * time.Second)
	if got := r.cmd("REPLICAS", "m"); !strings.HasPrefix(got, "*1 ") || !strings.Contains(got, "127.0.0.1:9003") {
		t.Errorf("REPLICAS = %s, want only the announced replica on port 9003", got)
	}
	if n := len(r.m.View().Masters[0].Replicas); n != 2 {
		t.Errorf("%d replicas known, want 2", n)
	}
}

func TestSentinelPassword(t *testing.T) {
	r := newFixture(t, Config{RequirePass: "own"}, monitorLine, "known-sentinel m 127.0.0.1 7001 "+runIDB)
	wantLines(t, r.commandsSentTo(r.takeOutputs(), "127.0.0.1:7001", false)[:1], "AUTH own")
	r.cmd("CONFIG", "SET", "sentinel-pass", "theirs")
	r.cmd("CONFIG", "SET", "sentinel-user", "u")
	r.tick(1200 * time.Millisecond)
	wantLines(t, r.commandsSentTo(r.takeOutputs(), "127.0.0.1:7001", false)[:1], "AUTH u theirs")
}

func TestTickEvery(t *testing.T) {
	m := newFixture(t, Config{}).m
	seen := map[time.Duration]bool{}
	for range 300 {
		d := m.TickEvery()
		if d > 100*time.Millisecond || d < 52*time.Millisecond {
			t.Fatalf("TickEvery = %v, want 52ms to 100ms", d)
		}
		seen[d] = true
	}
	if len(seen) != 10 {
		t.Errorf("%d different intervals, want 10", len(seen))
	}
}

func TestInfoSection(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine)
	r.tick(31 * time.Second)
	r.now = r.now.Add(3 * time.Second)
	r.tick(0)
	v := r.m.View()
	want := "# Sentinel\r\nsentinel_masters:1\r\nsentinel_tilt:1\r\nsentinel_tilt_since_seconds:2\r\nsentinel_running_scripts:0\r\n" +
		"sentinel_scripts_queue_length:0\r\nsentinel_simulate_failure_flags:0\r\nmaster0:name=m,status=sdown,address=127.0.0.1:9001,slaves=0,sentinels=1\r\n"
	if got := v.InfoSection(r.now.Add(2500 * time.Millisecond)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestInfoSectionOfIPv6 checks that the address has no brackets, unlike the names of replicas.
func TestInfoSectionOfIPv6(t *testing.T) {
	v := newFixture(t, Config{}, "monitor m 0:0::1 9001 1").m.View()
	if got := v.InfoSection(v.At); !strings.Contains(got, "address=::1:9001,") {
		t.Errorf("got %q, want it to contain %q", got, "address=::1:9001,")
	}
}

func TestForcedFailoverThatFails(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002", "failover-timeout m 5000")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9001)
	r.tick(3 * time.Second)
	r.cmd("FAILOVER", "m")
	r.tick(time.Second)
	v := r.m.View().Masters[0]
	if !slices.Equal(v.Flags, []string{"master", "failover_in_progress", "force_failover"}) || v.Why[0].Rule != why.RuleInProgress {
		t.Errorf("%q %v, want a forced failover in progress", v.Flags, v.Why)
	}
	r.takeOutputs()
	r.tick(5 * time.Second) // according to its INFO, it is still a replica
	wantEvents(t, r.takeOutputs(), "-failover-abort-slave-timeout master m 127.0.0.1 9001")
	v = r.m.View().Masters[0]
	if !slices.Equal(v.Flags, []string{"master"}) || v.Failover.LastAbort != "-failover-abort-slave-timeout" || slices.Contains(v.Replicas[0].Flags, "promoted") {
		t.Errorf("%q %+v, want a plain master after a replica timeout, and no promoted replica", v.Flags, v.Failover)
	}
}

func TestReset(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002", "known-sentinel m 127.0.0.1 7001 "+runIDB)
	r.cmd("IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", "4", runIDB)
	r.tick(31 * time.Second)
	r.takeOutputs()
	if got := r.cmd("RESET", "*"); got != ":1" {
		t.Errorf("got %q, want %q", got, ":1")
	}
	out := r.takeOutputs()
	wantEvents(t, out, "+reset-master master m 127.0.0.1 9001")
	closed := 0
	for _, o := range out {
		if _, is := o.(Close); is {
			closed++
		}
	}
	v := r.m.View().Masters[0]
	if closed == 0 || v.SDown || len(v.Replicas)+len(v.Sentinels) != 0 || v.VotedFor != "" || v.VotedEpoch != 4 || !v.Failover.Cooldown.IsZero() {
		t.Errorf("%d closed, %+v; want closed connections and a reset master that keeps vote epoch 4", closed, v)
	}
}

// TestClockGoesBack checks that a clock that goes back has the same effect as one that jumps.
func TestClockGoesBack(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine)
	r.takeOutputs()
	r.now = r.now.Add(-time.Second)
	r.tick(0)
	wantEvents(t, r.takeOutputs(), "+tilt #tilt mode entered")
	r.tick(30 * time.Second)
	if got := eventLines(r.takeOutputs()); len(got) == 0 || got[0] != "-tilt #tilt mode exited" {
		t.Errorf("got %q, want -tilt first", got)
	}
}

func TestRemovedMasterIsForgotten(t *testing.T) {
	r := newFixture(t, Config{}, monitorLine, "known-replica m 127.0.0.1 9002", "known-sentinel m 127.0.0.1 7001 "+runIDB)
	r.cmd("REMOVE", "m")
	r.takeOutputs()
	r.tick(10 * time.Second)
	if out := r.takeOutputs(); len(out) != 0 {
		t.Errorf("still busy: got %v, want no outputs", out)
	}
	if len(r.m.conns.byID) != 0 || len(r.dials) != 0 {
		t.Errorf("%d connections are left, want none", len(r.m.conns.byID))
	}
}
