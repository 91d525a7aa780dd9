package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

func fixtureOf(t *testing.T, v version.Version, conf string) *fixture {
	o := defaultOptions()
	o.Speaks, o.RequireFullCoverage, o.AnnounceHostname, o.AnnounceName, o.AnnounceClientIPv4 = v, false, "host", "me", "10.0.0.1"
	if !v.Offers(valkeyBusSince) {
		o.AnnounceClientIPv4 = ""
	}
	r := newFixture(t, o, conf)
	r.takeOutputs()
	return r
}

// replicaConf is oracleConf as A sees it, the replica of B.
func replicaConf() string {
	return strings.NewReplacer("myself,", "", ":5@6 slave", ":5@6 myself,slave").Replace(oracleConf(7000, 17000))
}

// replyExtensionsFor returns the names of the extensions in the answer to a packet.
func (r *fixture) replyExtensionsFor(p *bus.Packet) string {
	var names []string
	for _, out := range r.deliverPacket(p) {
		if send, ok := out.(Send); ok {
			for _, s := range send.Packet.Sections(strings.Clone) {
				names = append(names, s.Name)
			}
		}
	}
	return strings.Join(slices.DeleteFunc(names, func(s string) bool { return s == "sender" || s == "slots" || s == "gossip" }), " ")
}

func logOf(list []Output) (text string) {
	for _, out := range list {
		if l, ok := out.(Log); ok && l.Level >= Notice {
			text += fmt.Sprintf("%c %s\n", ".-*#"[l.Level], l.Text)
		}
	}
	for _, letter := range strings.Split("abcde", "") {
		text = strings.ReplaceAll(text, nodeID(letter), strings.ToUpper(letter))
	}
	return text
}

// One node pings as Redis 7.0, as 7.0 with a host name, as 7.2, as Valkey, and as 7.0 again.
func TestExtensionsPerPeer(t *testing.T) {
	const old, redis, valkey = "hostname", "hostname nodename shard", "hostname nodename client-ipv4 shard"
	const secret = redis + " internal-secret"
	host := "b"
	for v, want := range map[version.Version][]string{
		version.All:      {old, old, redis, valkey, old},
		version.Redis70:  {old, old, old, old, old},
		version.Redis74:  {redis, redis, redis, redis, redis},
		version.Redis88:  {"", secret, secret, secret, secret},
		version.Valkey80: {"", valkey, valkey, valkey, valkey},
	} {
		r := fixtureOf(t, v, oracleConf(7000, 17000))
		for i, change := range []func(p *bus.Packet){
			func(*bus.Packet) {},
			func(p *bus.Packet) { p.MFlags, p.Hostname = bus.ExtData, &host },
			func(p *bus.Packet) { p.MFlags, p.Shard = bus.ExtData, nodeID("2") },
			func(p *bus.Packet) { p.MFlags, p.Flags = bus.ExtData, p.Flags|bus.ReadsLight },
			func(*bus.Packet) {},
		} {
			p := r.packetFrom("b", bus.Ping)
			change(p)
			if got := r.replyExtensionsFor(p); got != want[i] {
				t.Errorf("%v, ping %d: %q, want %q", v, i, got, want[i])
			}
		}
	}
}

// A replica has its master's shard, and tells it only when the master has one of its own.
func TestShardOfAReplica(t *testing.T) {
	r := fixtureOf(t, version.All, replicaConf())
	other, master := r.packetFrom("c", bus.Ping), r.packetFrom("b", bus.Ping)
	other.Shard, master.Shard = nodeID("1"), nodeID("2")
	if got := r.replyExtensionsFor(other); strings.Contains(got, "shard") {
		t.Errorf("with a master of 7.0: %s; want no shard extension", got)
	}
	if got := r.replyExtensionsFor(master); strings.Contains(got, "shard") {
		t.Errorf("the answer is sent before the master's shard is adopted: %s", got)
	}
	if got := r.replyExtensionsFor(other); !strings.Contains(got, "shard") {
		t.Errorf("with a later master: %s; want it to contain %q", got, "shard")
	}
	r.clusterCommand(2, "FAILOVER", "TAKEOVER")
	saved := string(r.m.State().Text())
	r = fixtureOf(t, version.All, saved)
	if got := r.clusterCommand(2, "MYSHARDID"); !strings.Contains(got, nodeID("2")) {
		t.Errorf("after a failover and a restart: %q; want shard %s", got, nodeID("2"))
	}
	if shards := r.m.report.listShards(); len(shards) != 3 || !slices.ContainsFunc(shards, func(e *shardEntry) bool { return e.owner == r.m.me && len(e.nodes) == 2 }) {
		t.Errorf("the old master is not in our shard: %s", r.clusterCommand(2, "SHARDS"))
	}
	rec := recording.Open(t)
	if got := rec.Answer("after a failover", func() string { return startRealWithConf(t, version.Redis70, saved) }); got != "taken" || strings.Contains(saved, "shard-id") {
		t.Errorf("Redis 7.0 says %q to\n%s", got, saved)
	}
	r.clusterCommand(2, "RESET")
	if got := r.clusterCommand(2, "MYSHARDID"); strings.Contains(got, nodeID("2")) {
		t.Error("the node stays in the shard that it has left")
	}
}

func TestDefaultReadsEveryConf(t *testing.T) {
	for _, v := range recording.AllLater() {
		conf := laterConf(v, 7000, 17000)
		r := fixtureOf(t, version.All, strings.Replace(conf, ",nodename", ",colour=red,nodename", 1))
		if b := r.m.byID[nodeID("b")]; b.hostname != "host.b" || b.name != "bee" || b.otherPort != 11 || b.shardID != nodeID("2") || r.m.me.shardID != nodeID("1") {
			t.Errorf("%v: got %+v, want host.b, bee, port 11 and shard 2", v, b)
		}
		if want, got := nodeID("b")+strings.Split(conf, nodeID("b"))[1][:90], string(fixtureOf(t, v, conf).m.State().Text()); !strings.Contains(got, want) {
			t.Errorf("%v: want %q in\n%s", v, want, got)
		}
	}
}

func TestForgetSpreads(t *testing.T) {
	for v, spreads := range map[version.Version]bool{version.All: true, version.Redis70: false, version.Redis72: true, version.Valkey80: true} {
		r := fixtureOf(t, v, replicaConf())
		p := r.packetFrom("c", bus.Ping)
		p.MFlags, p.Shard = bus.ExtData, nodeID("1")
		p.Forgotten = []bus.Forgotten{{ID: nodeID("a"), Seconds: 9}, {ID: nodeID("b"), Seconds: 9}, {ID: nodeID("d"), Seconds: 9}}
		r.deliverPacket(p)
		if gone := r.m.byID[nodeID("d")] == nil; gone != spreads || r.m.byID[nodeID("a")] == nil || r.m.byID[nodeID("b")] == nil {
			t.Errorf("%v knows %s, want a and b, and d forgotten: %v", v, r.clusterCommand(2, "NODES"), spreads)
		}
		p.Forgotten = nil
		if got := r.replyExtensionsFor(p); strings.Contains(got, "forgotten") != spreads {
			t.Errorf("%v tells others: %s; want the forgotten node gossiped: %v", v, got, spreads)
		}
		r.tick(10 * time.Second)
		if got := r.replyExtensionsFor(p); strings.Contains(got, "forgotten") {
			t.Errorf("%v tells others for too long: %s", v, got)
		}
	}
}

func TestLowestSecretWins(t *testing.T) {
	r := fixtureOf(t, version.Redis88, oracleConf(7000, 17000))
	for _, secret := range []string{nodeID("0"), nodeID("f")} {
		p := r.packetFrom("b", bus.Ping)
		p.Secret = secret
		if log := logOf(r.deliverPacket(p)); r.m.secret() != nodeID("0") || log != "" {
			t.Errorf("after %s: the secret is %s and the log %q, want only zeros and no log", secret, r.m.secret(), log)
		}
	}
}

func TestOpenSlotsInAFullSync(t *testing.T) {
	want := "7<" + nodeID("c") + ",16001>" + nodeID("d") + ","
	r := fixtureOf(t, version.Valkey80, replicaConf())
	r.m.AdoptOpenSlots("16384>" + nodeID("c") + ",-1>" + nodeID("c") + ",8>x,9," + want)
	if got := r.m.OpenSlotsAux(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A master of Valkey 9 that shuts down tells all its replicas which one takes over.
func TestFailoverOnShutdown(t *testing.T) {
	r := fixtureOf(t, version.Valkey91, replicaConf())
	for _, successor := range []string{"e", "a"} {
		r.step(Command{Proto: 2, FromMaster: true, Args: []string{"FAILOVER", "FORCE", "REPLICAID", nodeID(successor)}})
		if log := logOf(r.takeOutputs()); strings.Contains(log, "Starting a failover election") != (successor == "a") {
			t.Errorf("A is told that %s takes over, and logs\n%s", successor, log)
		}
	}
}

func TestPingInterval(t *testing.T) {
	for interval, want := range map[time.Duration]string{0: "", 50 * time.Millisecond: "ping"} {
		r := fixtureOf(t, version.All, oracleConf(7000, 17000))
		r.m.options.PingInterval = interval
		r.step(Received{Conn: r.connectTo("b"), Packet: r.packetFrom("b", bus.Pong)})
		r.takeOutputs()
		r.tick(TickEvery)
		if got := outputKinds(r.takeOutputs()); strings.Contains(got, "ping") != (want != "") {
			t.Errorf("every %v: %s; want a ping: %v", interval, got, want != "")
		}
	}
}

func TestSoleMasterMarksFailAlone(t *testing.T) {
	for v, want := range map[version.Version]bus.Flags{version.Redis70: bus.PFail, version.Redis72: bus.Failed} {
		r := fixtureOf(t, v, strings.Replace(oracleConf(7000, 17000), " 16001 16003-16005", "", 1))
		r.connectTo("b")
		r.tick(20 * time.Second)
		if b := r.m.byID[nodeID("b")]; !b.hasFlag(want) {
			t.Errorf("%v: got %v, want %v", v, b.flags, want)
		}
	}
}

func TestLogByVersion(t *testing.T) {
	for v, want := range map[version.Version]string{
		version.Redis70:  "* FAIL message received from B about D\n# Failover auth denied to A: its master is up\n",
		version.All:      "* FAIL message received from B (bee) about D ()\n# Failover auth denied to A (): its master is up\n",
		version.Valkey80: "* FAIL message received from B (bee) about D ()\n# Failover auth denied to A () for epoch 5: its primary is up\n",
	} {
		r := fixtureOf(t, v, oracleConf(7000, 17000))
		ping, fail := r.packetFrom("b", bus.Ping), r.packetFrom("b", bus.Fail)
		ping.Name, fail.Subject = "bee", nodeID("d")
		r.deliverPacket(ping)
		if got := logOf(append(r.deliverPacket(fail), r.deliverPacket(r.packetFrom("a", bus.AuthRequest))...)); got != want {
			t.Errorf("%v:\n%s\nwant %v", v, got, want)
		}
	}
}

// A replica of Valkey knows which slots its master moves, and goes on with them after a failover on either side.
func TestMoveOutlastsFailovers(t *testing.T) {
	for _, v := range []version.Version{version.All, version.Valkey80} {
		r := fixtureOf(t, v, replicaConf())
		r.step(Command{Proto: 2, FromMaster: true, Args: []string{"SETSLOT", "16001", "MIGRATING", nodeID("c"), "TIMEOUT", "5"}})
		r.step(Command{Proto: 2, FromMaster: true, Args: []string{"SETSLOT", "7", "IMPORTING", nodeID("c")}})
		r.takeOutputs()
		for q, want := range map[Query]string{
			{Slot: 16001, Keys: 1, Missing: 1, ReadOnly: true}:        "ASK 16001",
			{Slot: 16001, Keys: 1, Missing: 1, Write: true}:           "MOVED 16001",
			{Slot: 7, Keys: 1, Missing: 1, Asking: true, Write: true}: "MOVED 7",
		} {
			if got := r.m.Route(q); !strings.HasPrefix(got, want) {
				t.Errorf("%v: %+v: %q; want the prefix %q", v, q, got, want)
			}
		}
		won := r.packetFrom("e", bus.Pong)
		slots := slot.Set(*won.Slots)
		won.Master, won.Flags, won.ConfigEpoch, won.Slots = "", bus.Master, 9, &slots
		r.deliverPacket(won)
		r.clusterCommand(2, "FAILOVER", "TAKEOVER")
		if got, want := r.m.slots.openSlots(), []OpenSlot{{7, true, nodeID("e")}, {16001, false, nodeID("e")}}; !slices.Equal(got, want) {
			t.Errorf("%v: got %+v, want %+v", v, got, want)
		}
	}
}

// With both kinds of ports, a client gets that of its own kind.
func TestClientGetsPortOfItsKind(t *testing.T) {
	for _, tls := range []bool{false, true} {
		o := defaultOptions()
		o.Speaks, o.TLS, o.RequireFullCoverage = version.Redis72, tls, false
		r := newFixture(t, o, laterConf(version.Redis72, 7000, 17000))
		r.tick(3 * time.Second)
		plain, secure := r.m.Route(Query{Slot: 16001, Plain: true}), r.m.Route(Query{Slot: 16001})
		if plain != "MOVED 16001 127.0.0.1:1" || secure != "MOVED 16001 127.0.0.1:11" {
			t.Errorf("tls-cluster %v: %q without TLS, %q with it; want redirects to ports 1 and 11", tls, plain, secure)
		}
	}
}

// Our master B and the master C have failed. We are B's only replica, so only the order of the shards can delay our election.
func TestFailedShardsTakeTurns(t *testing.T) {
	for shardOfC, want := range map[string]string{"0": "(rank #0, primary rank #1, offset 9)", "f": "delayed for 0 milliseconds (rank #0, primary rank #0, offset 9)"} {
		r := fixtureOf(t, version.Valkey91, replicaConf())
		r.offset, r.m.byID[nodeID("c")].shardID = 9, nodeID(shardOfC)
		log := ""
		for _, letter := range []string{"c", "b"} {
			p := r.packetFrom("d", bus.Fail)
			p.Subject = nodeID(letter)
			log += logOf(r.deliverPacket(p))
		}
		if !strings.Contains(log, want) || strings.Contains(log, "Starting a failover election") != (shardOfC == "f") {
			t.Errorf("with C in shard %s, the log is\n%swant %q", shardOfC, log, want)
		}
	}
}

// A master reports that it follows its former replica, before the replica reports that it has won.
func TestSlotsKeepAnOwnerDuringAFailover(t *testing.T) {
	for v, want := range map[version.Version]bool{version.Valkey80: false, version.Valkey91: true} {
		r := fixtureOf(t, v, oracleConf(7000, 17000))
		p := r.packetFrom("b", bus.Ping)
		p.Flags, p.Master, p.ConfigEpoch = bus.Replica, nodeID("a"), 9
		r.deliverPacket(p)
		if got := r.m.slots.owners.of(16001) == r.m.byID[nodeID("a")]; got != want {
			t.Errorf("%v: the replica owns the slots: %v, want %v", v, got, want)
		}
	}
}

// In Valkey 9.1, a replica doesn't wait for the end of an election that it can no longer win.
func TestLostElectionIsRestarted(t *testing.T) {
	for v, want := range map[version.Version]bool{version.Valkey80: false, version.Valkey91: true} {
		r := fixtureOf(t, v, replicaConf())
		r.clusterCommand(2, "FAILOVER", "FORCE")
		r.tick(TickEvery)
		p := r.packetFrom("c", bus.Ping)
		p.ConfigEpoch = r.m.election.epoch
		if log := logOf(r.deliverPacket(p)); strings.Contains(log, "Starting a failover election for epoch 7") != want {
			t.Errorf("%v logs\n%swant a second election: %v", v, log, want)
		}
	}
}

func TestManualFailoverTimeoutOption(t *testing.T) {
	r := fixtureOf(t, version.Valkey91, oracleConf(7000, 17000))
	r.m.options.ManualFailoverTimeout = 300 * time.Millisecond
	if out := r.deliverPacket(r.packetFrom("e", bus.MFStart)); !slices.Contains(out, Output(Pause{Ms: 600})) {
		t.Errorf("got %s, want a pause of 600 ms", outputKinds(out))
	}
	r.tick(400 * time.Millisecond)
	if got := outputKinds(r.takeOutputs()); !strings.Contains(got, "resume") {
		t.Errorf("after 400 ms: %s; want the pause to end", got)
	}
}

func TestBusBytesAreCountedAndReset(t *testing.T) {
	r := fixtureOf(t, version.Valkey91, oracleConf(7000, 17000))
	p := r.packetFrom("b", bus.Publish)
	r.deliverPacket(p)
	if want := fmt.Sprintf("cluster_stats_pubsub_bytes_received:%d\r", len(bus.Append(nil, p))); !strings.Contains(r.m.Info(), want) {
		t.Errorf("got %s, want %q", r.m.Info(), want)
	}
	if r.m.ResetStats(); !strings.Contains(r.m.Info(), "cluster_stats_bytes_received:0\r") {
		t.Errorf("after a reset: %s; want no bytes", r.m.Info())
	}
}
