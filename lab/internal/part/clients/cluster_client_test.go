package clients_test

import (
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// go-redis finds the key of a command by itself. If a node took another word for the key, it would redirect the client.
func TestClusterClientSendsLaterCommandsToTheirSlots(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		ctx, c := t.Context(), l.ClusterClient()
		for _, tag := range []string{"{a}", "{b}", "{c}"} { // one for each master
			k, h, s := tag+"k", tag+"h", tag+"s"
			for _, cmd := range []redis.Cmder{
				c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.NX}, k, "1", k+"2", "2"), c.SetIFEQ(ctx, k, "3", "1", 0), c.Digest(ctx, k),
				c.BitOpDiff(ctx, k+"3", k, k+"2"), c.DelExArgs(ctx, k, redis.DelExArgs{Mode: "IFEQ", MatchValue: "3"}),
				c.HSetEX(ctx, h, "f", "v"), c.HExpire(ctx, h, time.Hour, "f"), c.HTTL(ctx, h, "f"), c.HGetEX(ctx, h, "f"), c.HGetDel(ctx, h, "f"),
				c.XGroupCreateMkStream(ctx, s, "g", "0"), c.XAdd(ctx, &redis.XAddArgs{Stream: s, ID: "1-1", Values: []string{"f", "v"}}),
				c.XRead(ctx, &redis.XReadArgs{Streams: []string{s}, ID: "+", Block: -1}),
				c.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "g", Consumer: "c", Streams: []string{s, ">"}, Claim: time.Hour, Block: -1}),
				c.XAckDel(ctx, s, "g", "ACKED", "1-1"), c.XDelEx(ctx, s, "DELREF", "1-1"),
			} {
				if cmd.Err() != nil {
					t.Errorf("%v failed, want no error", cmd)
				}
			}
		}
		for _, n := range l.Nodes() {
			for line := range strings.Lines(n.Client().Info(ctx, "commandstats").Val()) {
				// go-redis doesn't look for the keys of MSETEX: it sends it to any node, and follows MOVED.
				if strings.HasPrefix(line, "cmdstat_") && !strings.Contains(line, "rejected_calls=0") && !strings.Contains(line, "msetex") {
					t.Errorf("%s has redirected a command: %s, want rejected_calls=0", n.ID(), line)
				}
			}
		}
	})
}

func TestAClientsOutageNamesThePresentSlots(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		ctx := t.Context()
		if _, err := l.MoveSlots(ctx, lab.Move{From: "node-1", To: "node-2", Count: 2}); err != nil {
			t.Fatal(err)
		}
		if err := l.MustNode("node-2").Kill(); err != nil {
			t.Fatal(err)
		}
		if l.ClusterClient().Set(ctx, view.KeyIn(0), 1, 0).Err() == nil {
			t.Fatal("a write to a dead master has worked")
		}
		const want = "0-1,5461-10922"
		clients := l.View(ctx).Clients
		if len(clients) != 1 || clients[0].Slots != want {
			t.Errorf("clients = %+v, want an outage of the slots %s", clients, want)
		}
	})
}
