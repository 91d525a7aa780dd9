package wiretest

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/freeport"
)

// TestOtherCommandsLikeRedis sends the commands that no other comparison sends.
func TestOtherCommandsLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "channels", script: `
			b| subscribe c1
			c| psubscribe p*
			c| psubscribe q*
			b| subscribe c2
			pubsub channels
			pubsub channels *2
			pubsub numpat
			c| punsubscribe p*
			c| punsubscribe none
			pubsub numpat
			c| punsubscribe
			pubsub numpat
		`, hideRules: []hideRule{forCommand("pubsub channels", sortItems(1))}},
		{name: "read-only search", script: `
			geoadd g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
			georadius_ro g 15 37 200 km asc withdist withcoord withhash
			georadius_ro g 15 37 200 km desc count 1
			georadius_ro g 15 37 200 km store h
			exists h
		`},
		{name: "identity", script: `
			client id
			client unblock 999999
			client unblock 999999 error
			lolwut
			lolwut version 1
			lolwut 5 x
			lolwut version 5 x
			lolwut version 6
		`, hideRules: []hideRule{forCommand("client id", hideInts), forCommand("lolwut version 6", hideMatch(`(?s).*(Redis ver)`, "$1"))}}, // our picture is different
	})
}

func TestUnblockLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		for _, how := range []string{"TIMEOUT", "ERROR"} {
			conn := dialCompat(t, m.addr)
			id := conn.step(t, "client id", nil)[2:]
			conn.step(t, "> blpop q 0", nil)
			m.awaitField("clients", "blocked_clients", "1")
			p.recordf("client unblock %s → %v", how, m.mustDo("CLIENT", "UNBLOCK", id[:len(id)-1], how))
			p.recordf("%s", conn.step(t, "< 1", nil))
			m.awaitField("clients", "blocked_clients", "0")
		}
	})
}

// TestSingleClusterNodeLikeRedis runs the commands that an administrator uses on a cluster node before there are other nodes.
func TestSingleClusterNodeLikeRedis(t *testing.T) {
	t.Parallel()
	script := compatCase{script: `
		cluster set-config-epoch 5
		cluster set-config-epoch 6
		cluster addslots 1 2 3
		cluster countkeysinslot 1
		cluster failover
		cluster flushslots
		cluster info
		cluster addslotsrange 0 16383
		cluster flushslots
		cluster help
		cluster reset
		cluster info
		cluster reset hard
		cluster set-config-epoch 7
		cluster reset soft
		cluster info
		cluster meet 127.0.0.1 0
		cluster meet 127.0.0.1 <nobody> <nobody>
	`, hideRules: []hideRule{forCommand("cluster info", hideMatch(`(?s)cluster_stats.*`, ""))}}
	got := script.runScript(t, awaitMastersCounted(t, testNode(t, "--cluster-enabled", "yes").Addr().String()))
	sameAnswers(t, got, func() []exchange {
		return script.runScript(t, awaitMastersCounted(t, redisPeer(t, t.TempDir(), "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(freeport.For(t)))))
	})
}

// awaitMastersCounted returns addr when the new cluster node there has counted the masters with slots. For its first two seconds it says that there
// is one, so what a test sees until then depends on the speed of the machine.
func awaitMastersCounted(t *testing.T, addr string) string {
	t.Helper()
	c := testClient(t, addr)
	eventually(t, "the node has counted the masters", func() error {
		if text := c.ClusterInfo(t.Context()).Val(); !strings.Contains(text, "cluster_size:0") {
			return fmt.Errorf("it says %q", text)
		}
		return nil
	})
	return addr
}
