package cluster

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// oracleConf returns the nodes.conf with which the real server and the machine begin: a master with most slots, two others at addresses
// where nobody answers, and a replica.
func oracleConf(port, busPort int) string {
	return strings.NewReplacer("PORT", fmt.Sprintf("%d@%d", port, busPort)).Replace(
		nodeID("c") + " 127.0.0.1:PORT myself,master - 0 0 5 connected 0-16000 16002\n" +
			nodeID("b") + " 127.0.0.1:1@2,host.b master - 0 0 3 disconnected 16001 16003-16005\n" +
			nodeID("d") + " 127.0.0.1:3@4 master - 0 0 0 disconnected\n" +
			nodeID("a") + " 127.0.0.1:5@6 slave " + nodeID("b") + " 0 0 3 disconnected\n" +
			nodeID("e") + " 127.0.0.1:7@8 slave,fail " + nodeID("c") + " 0 0 5 disconnected\n" +
			"vars currentEpoch 5 lastVoteEpoch 0\n")
}

// oracleCommands are sent to a real redis-server and to the machine, in this order. Capital letters stand for nodes.
func oracleCommands() []string {
	return []string{
		"MYID",
		"SLOTS",
		"KEYSLOT foo",
		"KEYSLOT {foo}bar",
		"COUNTKEYSINSLOT 12182",
		"COUNTKEYSINSLOT x",
		"COUNTKEYSINSLOT 16384",
		"COUNTKEYSINSLOT -1",
		"GETKEYSINSLOT 12182 10",
		"GETKEYSINSLOT 12182 0",
		"GETKEYSINSLOT 12182 -1",
		"GETKEYSINSLOT x 1",
		"GETKEYSINSLOT 1 x",
		"GETKEYSINSLOT 99999 1",
		"COUNT-FAILURE-REPORTS B",
		"COUNT-FAILURE-REPORTS nope",
		"MEET 127.0.0.1 x",
		"MEET 127.0.0.1 7000 x",
		"MEET host 7000",
		"MEET 127.0.0.1 0",
		"MEET 127.0.0.1 60000",
		"MEET 127.0.0.1 70000 1",
		"MEET 127.0.0.1 1 2 3",
		"MEET 1.2.3 5",
		"MEET ::g 5",
		"REPLICAS nope",
		"REPLICAS A",
		"REPLICAS B",
		"SLAVES C",
		"SLAVES D",
		"REPLICATE nope",
		"REPLICATE C",
		"REPLICATE A",
		"REPLICATE B",
		"FORGET nope",
		"FORGET C",
		"FAILOVER",
		"FAILOVER FORCE",
		"FAILOVER x",
		"FAILOVER FORCE x",
		"RESET",
		"RESET x",
		"RESET HARD x",
		"RESET HARD",
		"FLUSHSLOTS",
		"SET-CONFIG-EPOCH x",
		"SET-CONFIG-EPOCH -1",
		"SET-CONFIG-EPOCH 7",
		"SETSLOT x STABLE",
		"SETSLOT 16384 STABLE",
		"SETSLOT 1 FOO",
		"SETSLOT 1 STABLE x",
		"SETSLOT 1 NODE",
		"SETSLOT 1 MIGRATING nope",
		"SETSLOT 16001 MIGRATING B",
		"SETSLOT 1 MIGRATING A",
		"SETSLOT 1 MIGRATING B",
		"SETSLOT 2 IMPORTING B",
		"SETSLOT 16001 IMPORTING nope",
		"SETSLOT 16001 IMPORTING A",
		"SETSLOT 16001 IMPORTING B",
		"SETSLOT 16003 IMPORTING D",
		"SETSLOT 3 MIGRATING D",
		"SETSLOT 3 STABLE",
		"SETSLOT 1 NODE nope",
		"SETSLOT 1 NODE A",
		"SETSLOT 12182 NODE B",
		"SETSLOT 5 NODE B",
		"REPLICAS C",
		"SLOTS",
		"BUMPEPOCH",
		"SETSLOT 16001 NODE C",
		"SLOTS",
		"ADDSLOTS x",
		"ADDSLOTS 1 16384",
		"ADDSLOTS 1",
		"ADDSLOTS 16006 16006",
		"ADDSLOTS 16006 16008 16010",
		"DELSLOTS 16007",
		"DELSLOTS 16006 16006",
		"DELSLOTS 16006 16003",
		"ADDSLOTSRANGE 1 2 3",
		"ADDSLOTSRANGE 16020 16019",
		"ADDSLOTSRANGE 16020 x",
		"ADDSLOTSRANGE 16020 16030 16025 16040",
		"ADDSLOTSRANGE 16020 16030 16040 16383",
		"DELSLOTSRANGE 16019 16030",
		"DELSLOTSRANGE 16021 16022 16040 16040",
		"DELSLOTSRANGE 1 2 3",
		"SLOTS",
		"SHARDS",
		"NODES",
		"SAVECONFIG",
		"SAVECONFIG x",
		"NODES x",
		"INFO",
		"BUMPEPOCH x",
		"SLOTS x",
		"SHARDS x",
		"LINKS x",
		"KEYSLOT",
		"MEET 1",
		"FOO",
		"foo bar",
		"LINKS",
		"FORGET B",
		"FORGET A",
		"FORGET D",
		"FORGET E",
		"NODES",
		"INFO",
		"MYID x",
		"SET-CONFIG-EPOCH 7",
		"FLUSHSLOTS x",
	}
}

// laterCommands are sent before oracleCommands to servers after 7.0.
func laterCommands(v version.Version) []string {
	list := []string{
		"MYSHARDID", "MYSHARDID x", "SHARDS",
		"SLOT-STATS", "SLOT-STATS x", "SLOT-STATS x y", "SLOT-STATS SLOTSRANGE 1", "SLOT-STATS SLOTSRANGE 1 2 3", "SLOT-STATS SLOTSRANGE 2 1",
		"SLOT-STATS SLOTSRANGE x 1", "SLOT-STATS SLOTSRANGE 1 16384", "SLOT-STATS SLOTSRANGE 12181 12183", "SLOT-STATS slotsrange 15999 16383",
		"SLOT-STATS SLOTSRANGE 16001 16001", "SLOT-STATS ORDERBY x", "SLOT-STATS ORDERBY cpu-usec", "SLOT-STATS ORDERBY key-count LIMIT 30",
		"SLOT-STATS ORDERBY KEY-COUNT LIMIT 3", "SLOT-STATS ORDERBY key-count ASC LIMIT 2", "SLOT-STATS ORDERBY key-count LIMIT 1 DESC",
		"SLOT-STATS ORDERBY key-count LIMIT", "SLOT-STATS ORDERBY key-count LIMIT 0", "SLOT-STATS ORDERBY key-count LIMIT 16385",
		"SLOT-STATS ORDERBY key-count LIMIT x", "SLOT-STATS ORDERBY key-count LIMIT 1 LIMIT 1", "SLOT-STATS ORDERBY key-count ASC DESC",
		"SETSLOT 1 STABLE TIMEOUT", "SETSLOT 1 STABLE TIMEOUT x", "SETSLOT 1 STABLE TIMEOUT -1", "SETSLOT 1 STABLE TIMEOUT 9223372036854775807",
		"SETSLOT 1 STABLE TIMEOUT 0", "SETSLOT 1 MIGRATING B x TIMEOUT 5", "SETSLOT 1 MIGRATING nope TIMEOUT x", "SETSLOT 1 NODE C TIMEOUT 1",
	}
	if v == version.Valkey91 || v == version.Redis88 {
		list = append(list, "REPLICATE NO ONE", "REPLICATE no two", "REPLICATE NO ONE x", "FAILOVER FORCE TAKEOVER", "FAILOVER FORCE REPLICAID C",
			"SETSLOT 9 MIGRATING C", "SETSLOT 9 STABLE", "SETSLOT 16004 IMPORTING C", "SETSLOT 16004 STABLE", "MEET 127.0.0.1 1 0", "MEET host 0")
	}
	return list
}

// laterConf is oracleConf as later servers write it.
func laterConf(v version.Version, port, busPort int) string {
	conf := oracleConf(port, busPort)
	first := ""
	if v.IsValkey() {
		first = ",client-ipv6=::9,client-ipv4=127.0.0.9"
	}
	if v == version.Valkey91 {
		first = ",availability-zone=east,client-tls-port=13,client-tcp-port=12" + first
	}
	return strings.NewReplacer(" myself", ",,tls-port=0,shard-id="+nodeID("1")+" myself", ",host.b", ",host.b"+first+",tls-port=11,nodename=bee,shard-id="+nodeID("2"),
		":3@4", ":3@4,,tls-port=0,shard-id="+nodeID("3"), ":5@6", ":5@6,,tls-port=0,shard-id="+nodeID("2"), ":7@8", ":7@8,,tls-port=0,shard-id="+nodeID("1")).Replace(conf)
}

// TestAgainstRealCluster compares the replies to all commands with those of a real server.
func TestAgainstRealCluster(t *testing.T) {
	compareReplies(t, version.Redis70, oracleConf, oracleCommands())
}

func TestAgainstLaterClusters(t *testing.T) {
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			compareReplies(t, v, func(port, busPort int) string { return laterConf(v, port, busPort) }, append(laterCommands(v), oracleCommands()...))
		})
	}
}

func compareReplies(t *testing.T, v version.Version, conf func(port, busPort int) string, commands []string) {
	endpoints := []string{"ip", "hostname", "unknown-endpoint"}
	if v != version.Redis70 {
		endpoints = endpoints[:2]
	}
	for _, endpoint := range endpoints {
		t.Run(endpoint, func(t *testing.T) {
			t.Parallel()
			rec := recording.OpenOf(t, v)
			port, busPort := 6999, 16999 // a port that no command names, because steady removes it from replies
			var conn net.Conn
			if rec.Live() {
				port, busPort = freeport.For(t), freeport.For(t)
				conn = startRedis(t, v, conf(port, busPort), port, busPort, endpoint)
			}
			o := defaultOptions()
			o.Speaks = v
			o.NodeTimeout, o.PreferredEndpoint, o.RequireFullCoverage = time.Hour, endpoint, false
			r := newFixture(t, o, conf(port, busPort), "foo")
			r.m.cfg.Port, r.m.cfg.BusPort = port, busPort
			r.m.updateOwnPorts()
			r.tick(3 * time.Second)
			for _, line := range commands {
				for _, proto := range []int{2, 3} {
					args := strings.Fields(line)
					for i, a := range args {
						if len(a) == 1 && a >= "A" && a <= "E" {
							args[i] = nodeID(strings.ToLower(a))
						}
					}
					question := fmt.Sprintf("RESP%d %s", proto, line)
					want := rec.Answer(question, func() string { return normalizeReply(askRedis(t, conn, proto, args), port, busPort) })
					if got := normalizeReply(r.clusterCommand(proto, args...), port, busPort); !recording.Equal(want, got) {
						t.Errorf("CLUSTER %s:\n got %q\nwant %q", question, got, want)
					}
				}
			}
		})
	}
}

// normalizeReply replaces what depends on the time and the port.
func normalizeReply(reply string, port, busPort int) string {
	reply = strings.NewReplacer(fmt.Sprintf(":%d@%d", port, busPort), ":PORT", fmt.Sprintf(":%d\r", port), ":PORT\r").Replace(reply)
	for _, r := range []struct{ from, to string }{
		{` \d{13} \d{13} `, " T T "}, {` 0 \d{13} `, " 0 T "}, {` \d{13} 0 `, " T 0 "}, {`:\d{13}\r`, ":T\r"}, {`^[$=]\d+\r\n(txt:)?`, "TEXT "},
		{`\$\d+\r\n([a-e]{40} )`, "$$ $1"}, {`[0-9a-f]{40}( [0-9.]+:\d+@\d+ handshake)`, "ID$1"}, {`(buffer-[a-z]+\r\n):\d+`, "$1"},
		{`cluster_stats_(messages|bytes)_[a-z_]+:\d+\r\n`, ""},
	} {
		reply = regexp.MustCompile(r.from).ReplaceAllString(reply, r.to)
	}
	for _, separator := range []string{"\n", "*4\r\n$5\r\nslots", "%2\r\n$5\r\nslots", "*6\r\n$5\r\nslots", "%3\r\n$5\r\nslots"} { // nodes and shards have no order
		if separator != "\n" || strings.Contains(reply, "myself") {
			parts := strings.Split(reply, separator)
			parts[0] = strings.TrimPrefix(parts[0], "TEXT ")
			slices.Sort(parts)
			reply = strings.Join(parts, separator)
		}
	}
	return reply
}

func startRedis(t *testing.T, v version.Version, conf string, port, busPort int, endpoint string) net.Conn {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "nodes.conf"), []byte(recording.ReservePorts(conf)), 0o600); err != nil {
		t.Fatal(err)
	}
	p := strconv.Itoa(port)
	cmd := exec.Command(recording.ServerOf(v),
		"--port",
		p,
		"--cluster-port",
		strconv.Itoa(busPort),
		"--bind",
		"127.0.0.1",
		"--dir",
		dir,
		"--save",
		"",
		"--cluster-enabled",
		"yes",
		"--cluster-node-timeout",
		"3600000",
		"--cluster-require-full-coverage",
		"no",
		"--cluster-preferred-endpoint-type",
		endpoint,
	)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		c, err := net.Dial("tcp", "127.0.0.1:"+p)
		if err != nil {
			continue
		}
		if strings.Contains(recording.SendCommands(t, c, 2, []string{"SET", "foo", "1"}), "OK") {
			t.Cleanup(func() { c.Close() })
			return c
		}
		c.Close()
	}
	t.Fatal("redis-server does not come up")
	return nil
}

// askRedis returns the reply to a CLUSTER command. Nobody listens at the other nodes' addresses. But for a moment after each attempt to
// connect, the server calls the link "connected". Then it is asked again.
func askRedis(t *testing.T, c net.Conn, proto int, args []string) string {
	for deadline := time.Now().Add(20 * time.Second); ; {
		reply := recording.RestorePorts(recording.SendCommands(t, c, proto, append([]string{"CLUSTER"}, recording.ReservePortsIn(args)...)))
		trying := slices.ContainsFunc(strings.Split(reply, "\n"), func(line string) bool {
			return strings.Contains(line, " connected") && !strings.Contains(line, "myself")
		})
		trying = trying || strings.Contains(reply, "create-time") // a link that will be refused
		if !trying || time.Now().After(deadline) {
			return reply
		}
	}
}
