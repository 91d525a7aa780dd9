package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/engine/config"
	"redislab/node/testkit/testset"
)

// guardedServer is a way to keep the health check's plain PING from a server.
type guardedServer struct {
	conf, aclFile string
	atRunTime     string // a command
	needsSocket   bool   // the configuration reveals no login
}

func guardedServers() map[string]guardedServer {
	hashed := fmt.Sprintf("user default on #%x ~* +@all", sha256.Sum256([]byte("secret")))
	return map[string]guardedServer{
		"requirepass":     {conf: "requirepass secret"},
		"user line":       {conf: "user default on >secret ~* +@all"},
		"aclfile":         {conf: "aclfile users.acl", aclFile: "user default on >secret ~* +@all"},
		"default off":     {conf: "user default off\nuser mute on >a -@all\nuser probe on nopass +ping"},
		"no PING":         {conf: "user default on nopass +@all -ping"},
		"master away":     {conf: "replica-serve-stale-data no\nreplicaof 127.0.0.1 0"},
		"hashed":          {conf: hashed, needsSocket: true},
		"hashed, in file": {conf: "aclfile users.acl", aclFile: hashed, needsSocket: true},
		"changed":         {conf: "requirepass old", atRunTime: "CONFIG SET requirepass new", needsSocket: true},
	}
}

// start starts a node without a load socket, like a real server. The client may do anything.
func (g guardedServer) start(t *testing.T) (*node.Node, *config.Set, *client) {
	t.Helper()
	dir := t.TempDir()
	boss := fmt.Sprintf("\nuser boss on #%x ~* +@all\n", sha256.Sum256([]byte("boss")))
	if g.aclFile == "" {
		g.conf += boss
	}
	args := []string{filepath.Join(dir, "redis.conf"), "--bind", "127.0.0.1", "--port", freePort(t), "--dir", dir,
		"--enable-debug-command", "yes", "--loading-process-events-interval-bytes", "1024"}
	err := errors.Join(os.WriteFile(args[0], []byte(g.conf), 0o600),
		os.WriteFile(filepath.Join(dir, "users.acl"), []byte(g.aclFile+boss), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	set, _, err := parseConfig(args)
	if err != nil {
		t.Fatal(err)
	}
	n, err := node.Start(t.Context(), node.Config{Logger: slog.New(slog.DiscardHandler), Args: args})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	c, err := dial(n.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	mustSend(t, c, "AUTH boss boss")
	if g.atRunTime != "" {
		mustSend(t, c, g.atRunTime)
	}
	return n, set, c
}

func mustSend(t *testing.T, c *client, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if _, err := c.do(strings.Fields(line)...); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
}

// beginSlowLoad gives a node a master whose snapshot takes it minutes to load.
func beginSlowLoad(t *testing.T, n *node.Node, boss *client) {
	t.Helper()
	master, _, masterBoss := guardedServer{conf: "repl-diskless-sync-delay 0\nrdbcompression no"}.start(t)
	mustSend(t, masterBoss, "DEBUG POPULATE 2000 k 2000")
	host, port, _ := net.SplitHostPort(master.Addr().String())
	mustSend(t, boss, "CONFIG SET key-load-delay 100000", "REPLICAOF "+host+" "+port)
	awaitCheckResult(t, "true", func() error { return fmt.Errorf("loading: %v", n.IsLoading()) })
}

func TestHealthFailsOnlyWhileLoading(t *testing.T) {
	testset.All.Only(t)
	for name, g := range guardedServers() {
		for _, hasSocket := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/socket=", hasSocket), func(t *testing.T) {
				n, set, boss := g.start(t)
				if _, exists := loadSocket(set); hasSocket && !exists {
					t.Skip("only Linux has the load socket")
				}
				if hasSocket {
					defer serveLoadSocket(n, set)()
				}
				var want error
				if g.needsSocket && !hasSocket {
					want = errLoadUnknown
				}
				if err := ping(set); !errors.Is(err, want) {
					t.Errorf("with its data: ping = %v, want %v", err, want)
				}
				beginSlowLoad(t, n, boss)
				if err := ping(set); err == nil || !strings.Contains(err.Error(), "loading") {
					t.Errorf("while loading: ping = %v, want an error that names the load", err)
				}
			})
		}
	}
}

func TestHealthOfASentinelNeedsNoLogin(t *testing.T) {
	testset.All.Only(t)
	file := filepath.Join(t.TempDir(), "sentinel.conf")
	if err := os.WriteFile(file, []byte("user default off\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	n, _ := startWithReadyCheck(t, file, "--sentinel")
	if err := ping(n.Settings()); err != nil {
		t.Errorf("ping = %v, want nil", err)
	}
}
