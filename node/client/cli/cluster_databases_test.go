package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// databaseCluster is a Valkey 9 cluster in which {n0} has all slots. Slot 0 has the key 06S in several databases, each time with another
// value. {n1} is an empty master.
type databaseCluster struct{ *testEnv }

var usedDatabases = []int{0, 3, 15}

const (
	reshardSlot0 = "--cluster reshard 127.0.0.1:{n0} --cluster-from {id0} --cluster-to {id1} --cluster-slots 1 --cluster-yes"
	fixSlots     = "--cluster fix 127.0.0.1:{n0}"
)

// onDatabaseClusters runs a test with our nodes, and with real Valkey 9.1 if there is one.
func onDatabaseClusters(t *testing.T, targetDatabases int, test func(w databaseCluster)) {
	t.Parallel()
	for _, kind := range []string{"ours", "real"} {
		t.Run(kind, func(t *testing.T) {
			w, speaks := databaseCluster{newTestEnv(t)}, "--speaks valkey-9.1"
			if kind == "real" {
				w.realServers, w.realProgram, speaks = true, recording.RequireServerOf(t, version.Valkey91), ""
			}
			for i, databases := range []int{16, targetDatabases} {
				n, bus := strconv.Itoa(i), freeport.For(t)
				w.startNode("n"+n, fmt.Sprintf("%s --cluster-enabled yes --cluster-port %d --cluster-databases %d --enable-debug-command yes "+
					"--cluster-allow-replica-migration no", speaks, bus, databases))
				w.definePlaceholder("id"+n, strings.TrimSpace(w.run(cliCall{line: "-p {n" + n + "} cluster myid"}).stdout))
			}
			w.want("-p {n0} cluster addslotsrange 0 16383", 0, "OK")
			w.want("--cluster add-node 127.0.0.1:{n1} 127.0.0.1:{n0}", 0, "added correctly")
			for _, db := range usedDatabases {
				w.want(fmt.Sprintf("-p {n0} -n %d set 06S value-%[1]d", db), 0, "OK")
			}
			test(w)
		})
	}
}

func (w databaseCluster) want(line string, status int, text string) {
	w.t.Helper()
	if got := w.run(cliCall{line: line}); got.status != status || !strings.Contains(got.stdout+got.stderr, text) {
		w.t.Fatalf("%s: %v, want status %d and %q", line, got, status, text)
	}
}

func (w databaseCluster) wantAllKeys() {
	w.t.Helper()
	for _, db := range usedDatabases {
		w.want(fmt.Sprintf("-c -p {n0} -n %d get 06S", db), 0, fmt.Sprintln("value-"+strconv.Itoa(db)))
	}
}

func (w databaseCluster) openSlot0() {
	w.want("-p {n1} cluster setslot 0 importing {id0}", 0, "OK")
	w.want("-p {n0} cluster setslot 0 migrating {id1}", 0, "OK")
}

// runWatched runs redis-cli, and shows before each write what it is about to send.
func (w databaseCluster) runWatched(line string, beforeWrite func(sent string) error) int {
	_, args := w.splitEnvAndArgs(line)
	return Run(w.t.Context(), args, Env{Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, addr)
		return watchedConn{c, beforeWrite}, err
	}})
}

type watchedConn struct {
	net.Conn
	beforeWrite func(string) error
}

func (c watchedConn) Write(data []byte) (int, error) {
	if err := c.beforeWrite(string(data)); err != nil {
		return 0, err
	}
	return c.Conn.Write(data)
}

func TestReshardMovesAllDatabases(t *testing.T) {
	onDatabaseClusters(t, 16, func(w databaseCluster) {
		w.want("--cluster info 127.0.0.1:{n0}", 0, "[OK] 3 keys in 2 masters")
		for _, n := range []string{"{n0}", "{n1}"} {
			w.want("-p "+n+" acl setuser default -config", 0, "OK")
		}
		w.want(reshardSlot0, 0, ": ...\n")
		w.wantAllKeys()
		w.want("--cluster rebalance 127.0.0.1:{n0} --cluster-weight {id1}=0", 0, "Moving 1 slots")
		w.want("--cluster del-node 127.0.0.1:{n0} {id1}", 0, "RESET SOFT")
		w.wantAllKeys()
	})
}

func TestReshardRefusesDatabasesOutOfReach(t *testing.T) {
	onDatabaseClusters(t, 4, func(w databaseCluster) {
		w.want(reshardSlot0, 1, "slot 0 has keys in database 15, which 127.0.0.1:{n1} refuses")
		w.want("-p {n0} acl setuser mover on >pw ~* +@all -select", 0, "OK")
		w.want("-p {n1} acl setuser mover on >pw ~* +@all", 0, "OK")
		w.want("REDISCLI_AUTH=pw --user mover "+reshardSlot0, 1, "has keys in database 3, and they can't be counted")
		w.want("--cluster check 127.0.0.1:{n0}", 0, "All 16384 slots covered") // no slot is open
		w.openSlot0()
		w.want(fixSlots, 1, "database 15")
		w.wantAllKeys()
	})
}

// The reshard breaks off before its first write after the slot is open, then before the second, and so on. So does each fix but the last.
func TestFixKeepsAllDatabasesAfterInterruptions(t *testing.T) {
	onDatabaseClusters(t, 16, func(w databaseCluster) {
		breakAt := func(limit int) func(string) error {
			writes := 0
			return func(sent string) error {
				if writes > 0 || strings.Contains(sent, "SETSLOT") {
					writes++
				}
				if writes > limit {
					return os.ErrClosed
				}
				return nil
			}
		}
		for limit, status := 1, 1; status != 0; limit += 2 {
			line := reshardSlot0
			if strings.HasPrefix(w.run(cliCall{line: "-p {n0} get 06S"}).stdout, "MOVED") {
				line = strings.NewReplacer("{id0}", "{id1}", "{id1}", "{id0}").Replace(line)
			}
			status = w.runWatched(line, breakAt(limit))
			w.runWatched(fixSlots, breakAt(limit/2))
			w.run(cliCall{line: fixSlots}) // it may report that the nodes disagreed
			w.wantAllKeys()
		}
	})
}

func TestFixComparesKeysInTheirDatabase(t *testing.T) {
	onDatabaseClusters(t, 16, func(w databaseCluster) {
		w.openSlot0()
		w.want("-p {n0} -n 3 migrate 127.0.0.1 {n1} 06S 3 60000 copy", 0, "OK")
		w.want("-p {n0} -n 3 set 06S newer", 0, "OK")
		w.want("--cluster del-node 127.0.0.1:{n0} {id1}", 1, "has no slots, but 1 keys")
		w.want(fixSlots, 1, `The key "06S" in database 3 has different values`)
	})
}

// The key appears when all others have moved, and the epochs are being checked.
func TestReshardMovesKeysThatArriveLate(t *testing.T) {
	onDatabaseClusters(t, 16, func(w databaseCluster) {
		hasMigrated, isWritten := false, false
		status := w.runWatched(reshardSlot0, func(sent string) error {
			hasMigrated = hasMigrated || strings.Contains(sent, "MIGRATE")
			if hasMigrated && !isWritten && strings.Contains(sent, "NODES") {
				isWritten = true
				w.want("-p {n0} cluster setslot 0 stable", 0, "OK")
				w.want("-p {n0} -n 7 set 06S late", 0, "OK")
				w.want("-p {n0} cluster setslot 0 migrating {id1}", 0, "OK")
			}
			return nil
		})
		if status != 0 {
			w.t.Errorf("status = %d, want 0", status)
		}
		w.want("-p {n1} -n 7 get 06S", 0, "late")
	})
}

func TestNodeWithKeysInAnotherDatabaseIsNotEmpty(t *testing.T) {
	w := databaseCluster{newTestEnv(t)}
	n := w.clusterNodes(1, "127.0.0.1", "--speaks valkey-9.1 --cluster-databases 16 --cluster-require-full-coverage no")
	w.want("-p {n0} cluster addslots 0", 0, "OK")
	w.want("-p {n0} -n 3 set 06S v", 0, "OK")
	w.want("--cluster create "+n[0]+" "+n[0], 1, "contains some key in database 3")
}
