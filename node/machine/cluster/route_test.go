package cluster

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// Slots of oracleConf, and what TestRouteAgainstReal does with them.
const (
	ownSlot        = 12182 // has the key foo
	migratingSlot  = 5     // to b; has the key "here"
	importingSlot  = 16001 // from b
	foreignSlot    = 16003 // b's
	unassignedSlot = 16300
)

// keyIn returns the nth key of a slot.
func keyIn(s, n int) string {
	for i := 0; ; i++ {
		if key := "k" + strconv.Itoa(i); slot.Of([]byte(key)) == s {
			if n--; n < 0 {
				return key
			}
		}
	}
}

// routeCase is a command, and the query that the node would send to the machine for it.
type routeCase struct {
	line string // after "asking ", the client has sent ASKING; slot/0 is a slot's first key, slot/1 its second
	q    Query
}

func routeCases() []routeCase {
	return []routeCase{
		{"GET 12182/0", Query{Slot: ownSlot, Keys: 1}},
		{"GET 16003/0", Query{Slot: foreignSlot, Keys: 1}},
		{"SET 16003/0 v", Query{Slot: foreignSlot, Keys: 1, Write: true}},
		{"GET 16300/0", Query{Slot: unassignedSlot, Keys: 1}},
		{"MGET 12182/0 16003/0", Query{Slot: ownSlot, Keys: 2, CrossSlot: true}},
		{"MGET 16003/0 12182/0", Query{Slot: foreignSlot, Keys: 2, CrossSlot: true}},
		{"MGET 16300/0 12182/0", Query{Slot: unassignedSlot, Keys: 2, CrossSlot: true}},
		{"GET 5/0", Query{Slot: migratingSlot, Keys: 1}},
		{"GET 5/1", Query{Slot: migratingSlot, Keys: 1, Missing: 1}},
		{"SET 5/1 v", Query{Slot: migratingSlot, Keys: 1, Missing: 1, Write: true}},
		{"MGET 5/1 5/2", Query{Slot: migratingSlot, Keys: 2, Missing: 2}},
		{"MGET 5/0 5/1", Query{Slot: migratingSlot, Keys: 2, Missing: 1}},
		{"asking GET 5/1", Query{Slot: migratingSlot, Keys: 1, Missing: 1, Asking: true}},
		{"SPUBLISH 5/1 m", Query{Slot: migratingSlot, Keys: 1, PubSub: true}},
		{"GET 16001/0", Query{Slot: importingSlot, Keys: 1, Missing: 1}},
		{"asking GET 16001/0", Query{Slot: importingSlot, Keys: 1, Missing: 1, Asking: true}},
		{"asking MGET 16001/0 16001/1", Query{Slot: importingSlot, Keys: 2, Missing: 2, Asking: true}},
		{"asking MGET 16001/0 16001/0", Query{Slot: importingSlot, Keys: 1, Missing: 1, Asking: true}},
		{"SPUBLISH 16003/0 m", Query{Slot: foreignSlot, Keys: 1, PubSub: true}},
		{"SPUBLISH 12182/0 m", Query{Slot: ownSlot, Keys: 1, PubSub: true}},
	}
}

// TestRouteAgainstReal compares the redirections with those of a real server, while the cluster is up and while it is down.
func TestRouteAgainstReal(t *testing.T) {
	for _, endpoint := range []string{"ip", "hostname", "unknown-endpoint"} {
		t.Run(endpoint, func(t *testing.T) {
			t.Parallel()
			rec := recording.Open(t)
			port, busPort := 7000, 17000
			var conn net.Conn
			if rec.Live() {
				port, busPort = freeport.For(t), freeport.For(t)
				conn = startRedis(t, version.Redis70, oracleConf(port, busPort), port, busPort, endpoint)
				for _, line := range []string{"SET " + keyIn(migratingSlot, 0) + " v", "CLUSTER SETSLOT 5 MIGRATING " + nodeID("b"), "CLUSTER SETSLOT 16001 IMPORTING " + nodeID("b")} {
					if reply := recording.SendCommands(t, conn, 2, strings.Fields(line)); reply != "+OK\r\n" {
						t.Fatalf("got %v, %v; want %q", line, reply, "+OK\r\n")
					}
				}
			}
			o := defaultOptions()
			o.NodeTimeout, o.PreferredEndpoint, o.RequireFullCoverage = time.Hour, endpoint, false
			r := newFixture(t, o, oracleConf(port, busPort))
			r.tick(3 * time.Second)
			r.clusterCommand(2, "SETSLOT", "5", "MIGRATING", nodeID("b"))
			r.clusterCommand(2, "SETSLOT", "16001", "IMPORTING", nodeID("b"))
			compare := func(state string) {
				for _, c := range routeCases() {
					want := rec.Answer(state+": "+c.line, func() string { return refusalOf(t, conn, c.line) })
					if got := r.m.Route(c.q); got != want {
						t.Errorf("%s: %s: %q, want %q", state, c.line, got, want)
					}
				}
			}
			compare("up")
			for _, down := range []struct {
				state, reads, pubsub string
			}{{"down", "no", "no"}, {"down, reads allowed", "yes", "yes"}} {
				o.RequireFullCoverage, o.AllowReadsWhenDown, o.AllowPubSubWhenDown = true, down.reads == "yes", down.pubsub == "yes"
				r.m.SetOptions(o)
				r.m.pending.updateHealth = true
				r.tick(0)
				if rec.Live() {
					makeClusterDown(t, conn, down.reads, down.pubsub)
				}
				compare(down.state)
			}
		})
	}
}

// makeClusterDown makes a real server consider the cluster down, because slots are missing.
func makeClusterDown(t *testing.T, conn net.Conn, reads, pubsub string) {
	recording.SendCommands(t, conn, 2, strings.Fields("CONFIG SET cluster-require-full-coverage yes cluster-allow-reads-when-down "+reads+" cluster-allow-pubsubshard-when-down "+pubsub))
	recording.SendCommands(t, conn, 2, strings.Fields("CLUSTER SETSLOT 1 STABLE")) // makes it check at once
	for deadline := time.Now().Add(20 * time.Second); !strings.Contains(recording.SendCommands(t, conn, 2, []string{"CLUSTER", "INFO"}), "cluster_state:fail"); {
		if time.Now().After(deadline) {
			t.Fatal("the real cluster does not go down")
		}
	}
}

// refusalOf returns the error that a real server returns for a command, or "".
func refusalOf(t *testing.T, conn net.Conn, line string) string {
	words := strings.Fields(line)
	for i, w := range words {
		var s, n int
		if got, _ := fmt.Sscanf(w, "%d/%d", &s, &n); got == 2 {
			words[i] = keyIn(s, n)
		}
	}
	var reply string
	if words[0] == "asking" {
		reply = strings.TrimPrefix(recording.SendCommands(t, conn, 2, []string{"ASKING"}, words[1:]), "+OK\r\n")
	} else {
		reply = recording.SendCommands(t, conn, 2, words)
	}
	text, refused := strings.CutPrefix(reply, "-")
	if !refused {
		return ""
	}
	return recording.RestorePorts(strings.TrimSpace(text))
}

// A replica must serve reads of clients that sent READONLY. Clients that wait for a key must be redirected when its slot moves.
func TestRouteOnReplica(t *testing.T) {
	r := newFixture(t, defaultOptions(), strings.Replace(strings.Replace(oracleConf(7000, 17000), "myself,master - 0 0 5 connected 0-16000 16002", "myself,slave "+nodeID("b")+" 0 0 3 connected", 1),
		"16001 16003-16005", "0-16383", 1))
	r.tick(3 * time.Second)
	const moved = "MOVED 5 127.0.0.1:1"
	for _, c := range []struct {
		q    Query
		want string
	}{
		{Query{Slot: 5, Keys: 1}, moved},
		{Query{Slot: 5, Keys: 1, ReadOnly: true}, ""},
		{Query{Slot: 5, Keys: 1, ReadOnly: true, Write: true}, moved},
		{Query{Slot: 5, Keys: 1, PubSub: true}, ""},
		{Query{Slot: 5, Keys: 1, Blocked: true}, moved},
		{Query{Slot: 5, Keys: 1, Blocked: true, ReadOnly: true}, ""},
	} {
		if got := r.m.Route(c.q); got != c.want {
			t.Errorf("%+v: %q, want %q", c.q, got, c.want)
		}
	}
	if !r.m.Owns(5) || r.m.SlotMoving(5) {
		t.Error("a replica serves its master's slots")
	}
}
