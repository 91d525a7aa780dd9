package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/cluster/bus"
	"redislab/node/recording"
	"redislab/node/slot"
	"redislab/node/version"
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
	host := "b"
	for v, want := range map[version.Version][]string{
		version.All:      {old, old, redis, valkey, old},
		version.Redis70:  {old, old, old, old, old},
		version.Redis74:  {redis, redis, redis, redis, redis},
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
	if shards := r.m.listShards(); len(shards) != 3 || !slices.ContainsFunc(shards, func(e *shardEntry) bool { return e.owner == r.m.me && len(e.nodes) == 2 }) {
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
		if got, want := r.m.openSlots(), []OpenSlot{{7, true, nodeID("e")}, {16001, false, nodeID("e")}}; !slices.Equal(got, want) {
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
