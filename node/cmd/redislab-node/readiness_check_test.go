package main

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/testkit/testset"
)

// startWithReadyCheck starts a node in this process, and returns it with a function that says what it lacks.
func startWithReadyCheck(t *testing.T, args ...string) (*node.Node, func(readyTarget) error) {
	t.Helper()
	args = append(args, "--bind", "127.0.0.1", "--port", freePort(t), "--dir", t.TempDir())
	n, err := node.Start(t.Context(), node.Config{Logger: slog.New(slog.DiscardHandler), Args: args})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop(context.Background()) })
	return n, func(e readyTarget) error {
		c, err := dial(n.Addr().String())
		if err != nil {
			return err
		}
		defer c.Close()
		return e.checkServer(c)
	}
}

// awaitCheckResult waits for a check to return an error with the text, or none if the text is "<nil>".
func awaitCheckResult(t *testing.T, want string, check func() error) {
	t.Helper()
	pace := time.NewTicker(10 * time.Millisecond)
	defer pace.Stop()
	for deadline := time.Now().Add(testTimeout); ; <-pace.C {
		got := fmt.Sprint(check())
		if strings.Contains(got, want) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}

func TestReadySentinels(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	master, masterLacks := startWithReadyCheck(t, "--repl-diskless-sync-delay", "0")
	host, port, _ := net.SplitHostPort(master.Addr().String())
	sentinel := func(more ...string) func(readyTarget) error {
		file := filepath.Join(t.TempDir(), "sentinel.conf")
		if err := os.WriteFile(file, []byte("sentinel monitor m "+host+" "+port+" 2\n"+strings.Join(more, "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
		_, lacks := startWithReadyCheck(t, file, "--sentinel")
		return lacks
	}
	awaitCheckResult(t, "the master has 0 of 1 replicas", func() error { return masterLacks(readyTarget{replicasPerMaster: 1}) })
	_, orphanLacks := startWithReadyCheck(t, "--replicaof", host, freePort(t))
	awaitCheckResult(t, "not in sync with its master", func() error { return orphanLacks(readyTarget{}) })
	early := sentinel()
	awaitCheckResult(t, "knows 0 of 1 replicas", func() error { return early(readyTarget{}) })

	_, replicaLacks := startWithReadyCheck(t, "--replicaof", host, port)
	awaitCheckResult(t, "<nil>", func() error { return replicaLacks(readyTarget{replicasPerMaster: 1}) })
	awaitCheckResult(t, "<nil>", func() error { return masterLacks(readyTarget{replicasPerMaster: 1}) })
	late := sentinel()
	awaitCheckResult(t, "<nil>", func() error { return late(readyTarget{replicasPerMaster: 1, sentinelsPerMaster: 2}) })
	awaitCheckResult(t, "knows 1 of 2 replicas", func() error { return late(readyTarget{replicasPerMaster: 2}) })
	awaitCheckResult(t, "knows 2 of 3 sentinels", func() error { return late(readyTarget{sentinelsPerMaster: 3}) })

	withAbsent := func(peer string) func() error {
		lines := []string{"sentinel resolve-hostnames yes", "sentinel announce-hostnames yes", "sentinel down-after-milliseconds m 1000"}
		for i := range 5 { // more than all that run
			lines = append(lines, fmt.Sprintf("sentinel known-sentinel m %s %s %040d", peer, freePort(t), i))
		}
		lacks := sentinel(lines...)
		return func() error { return lacks(readyTarget{}) }
	}
	byAddress, byName := withAbsent("127.0.0.1"), withAbsent("localhost")
	awaitCheckResult(t, "NOQUORUM", byAddress)
	awaitCheckResult(t, "<nil>", byName)
}

func TestReadyCluster(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	var addrs []string
	var lacks []func(readyTarget) error
	for range 2 {
		n, check := startWithReadyCheck(t, "--cluster-enabled", "yes", "--cluster-port", freePort(t), "--repl-diskless-sync-delay", "0")
		addrs, lacks = append(addrs, n.Addr().String()), append(lacks, check)
	}
	awaitCheckResult(t, "state is not ok", func() error { return lacks[0](readyTarget{}) })
	if err := (clusterPlan{addrs, 1, dial}).create(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := lacks[1](readyTarget{replicasPerMaster: 1}); err != nil {
		t.Errorf("the replica of a cluster that was just made: %v", err)
	}
	awaitCheckResult(t, "knows 1 of 2 replicas", func() error { return lacks[1](readyTarget{replicasPerMaster: 2}) })
}

// Checks without arguments must find a server that has its port and password from anywhere. A server that was ready stays so until its
// next start.
func TestChecksFindTheServer(t *testing.T) {
	t.Parallel()
	master, _ := startWithReadyCheck(t, "--repl-diskless-sync-delay", "0")
	host, masterPort, _ := net.SplitHostPort(master.Addr().String())
	dir, port, save := t.TempDir(), freePort(t), startRecordEnv+"="+filepath.Join(t.TempDir(), "started")
	if err := os.WriteFile(filepath.Join(dir, "redis.conf"), []byte("requirepass \"a b\"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	start := func() (kill func()) {
		server, _ := serverCommand(t, dir, "redis.conf", "--port", port, "--replicaof", host, masterPort)
		server.Env = append(server.Env, save, "REDISLAB_CONF_BIND=127.0.0.1")
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		kill = func() { _ = server.Process.Kill(); _ = server.Wait() }
		t.Cleanup(kill)
		awaitLogin(t, port, "a b")
		return kill
	}
	check := func(args ...string) func() error {
		return func() error {
			cmd, out := serverCommand(t, t.TempDir(), args...)
			cmd.Env = append(cmd.Env, save)
			if err := cmd.Run(); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
			return nil
		}
	}
	kill := start()
	awaitCheckResult(t, "<nil>", check("--health"))
	awaitCheckResult(t, "<nil>", check("--ready", "--replicas", "1"))
	awaitCheckResult(t, "--replicas needs a number", check("--ready", "--replicas"))
	if err := master.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitCheckResult(t, "not in sync", check("--ready", "--port", port, "--requirepass", "a b"))
	awaitCheckResult(t, "<nil>", check("--ready"))
	kill()
	awaitCheckResult(t, "refused", check("--ready"))
	start()
	awaitCheckResult(t, "not in sync", check("--ready"))
	awaitCheckResult(t, "<nil>", check("--health"))
}

func TestRewriteSubnet(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sentinel.conf")
	conf := func(ours string) string {
		return strings.ReplaceAll(`sentinel monitor mymaster N.12 6379 2
sentinel known-replica mymaster N.11 6379
sentinel known-sentinel mymaster N.22 26379 abc
replicaof N.12 6379
sentinel monitor other 192.0.2.7 6379 2
masterauth 10.77.2.1
`, "N", ours)
	}
	if err := os.WriteFile(file, []byte(conf("10.77.2")), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, now := range []string{"10.99.2", "10.99.2", "172.30.200", "10.77.2"} {
		err := rewriteSubnet([]string{file, "--sentinel"}, now)
		if got, _ := os.ReadFile(file); string(got) != conf(now) || err != nil {
			t.Fatalf("in %s: %v\n%s", now, err, got)
		}
	}
	const elsewhere = "replicaof 192.0.2.7 6379\n"
	if err := os.WriteFile(file, []byte(elsewhere), 0o644); err != nil {
		t.Fatal(err)
	}
	err := rewriteSubnet([]string{file}, "10.99.2")
	if got, _ := os.ReadFile(file); string(got) != elsewhere || err != nil {
		t.Errorf("a master outside of the subnet: %q, %v", got, err)
	}
}
