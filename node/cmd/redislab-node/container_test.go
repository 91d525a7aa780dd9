package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/redis/go-redis/v9"

	"redislab/node/engine/config"
	"redislab/node/testkit/testcert"
)

func TestEnvironmentSetsDirectives(t *testing.T) {
	environment := []string{"REDISLAB_CONF_SAVE=", "HOME=/", "REDISLAB_CONF=port 1", `REDISLAB_CONF_REPLICAOF="a b" 7000`, "REDISLAB_CONF_MAXMEMORY=1mb"}
	added := "--maxmemory 1mb --replicaof a b 7000 --save "
	for args, want := range map[string]string{
		"":                         added,
		"--port 7000":              added + " --port 7000",
		"redis.conf --port 7000":   "redis.conf " + added + " --port 7000",
		"sentinel.conf --sentinel": "sentinel.conf " + added + " --sentinel",
		"-":                        "- " + added,
	} {
		got, err := withEnvironment(strings.Fields(args), environment)
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" || err != nil {
			t.Errorf("%q: %v (- want, + got):\n%s", args, err, diff)
		}
	}
	if _, err := withEnvironment(nil, []string{`REDISLAB_CONF_USER=default on ">geheim`}); err == nil || strings.Contains(err.Error(), "geheim") {
		t.Errorf("unbalanced quotes: %v", err)
	}
}

// The value of a directive that accepts any text must be used as a whole. Other values must be split as in redis.conf.
func TestTextsInTheEnvironment(t *testing.T) {
	for variable, want := range map[string][]string{
		`REQUIREPASS=it's`:                        {"it's"},
		`REQUIREPASS="a`:                          {`"a`},
		`REQUIREPASS='a' "b"`:                     {`'a' "b"`},
		`REQUIREPASS= a  b `:                      {" a  b "},
		`REQUIREPASS=--port`:                      {"--port"},
		`REQUIREPASS="a b"`:                       {"a b"},
		"MASTERAUTH=secret\n":                     {"secret"},
		`REQUIREPASS=`:                            {""},
		`DIR=/data of mine`:                       {"/data of mine"},
		`SLAVE_ANNOUNCE_IP=::1`:                   {"::1"},
		`SAVE=3600 1 300 100`:                     {"3600", "1", "300", "100"},
		`SAVE=""`:                                 {""},
		`REPLICAOF=10.0.0.1 6379`:                 {"10.0.0.1", "6379"},
		`CLIENT_OUTPUT_BUFFER_LIMIT=normal 0 0 0`: {"normal", "0", "0", "0"},
	} {
		got, err := withEnvironment(nil, []string{directiveEnvPrefix + variable})
		if err != nil || !slices.Equal(got[1:], want) {
			t.Errorf("%s: got %q, %v; want %q", variable, got, err, want)
		}
	}
}

// A server that refuses the login or the command is healthy, since its load socket says that it has its data.
func TestHealthOfAServerForOthers(t *testing.T) {
	if _, exists := loadSocket(config.Default()); !exists {
		t.Skip("only Linux has the load socket")
	}
	for name, rules := range map[string]string{
		"another password": "default on >other ~* +@all", "off": "default off", "no PING": "default on nopass ~* +@all -ping",
	} {
		t.Run(name, func(t *testing.T) {
			dir, port := t.TempDir(), freePort(t)
			args := append([]string{"--port", port, "--bind", "127.0.0.1", "--user", "boss", "on", ">boss", "~*", "+@all", "--user"}, strings.Fields(rules)...)
			server, _ := serverCommand(t, dir, args...)
			if err := server.Start(); err != nil {
				t.Fatal(err)
			}
			c := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port, Username: "boss", Password: "boss", ReadTimeout: testTimeout})
			defer c.Close()
			for deadline := time.Now().Add(testTimeout); c.Ping(t.Context()).Err() != nil; {
				if time.Now().After(deadline) {
					t.Fatal("no PONG")
				}
			}
			for _, more := range [][]string{nil, {"--requirepass", "old"}} {
				checkArgs := append([]string{"--health", "--port", port, "--bind", "127.0.0.1"}, more...)
				awaitCheckResult(t, "<nil>", func() error {
					check, out := serverCommand(t, dir, checkArgs...)
					if err := check.Run(); err != nil {
						return fmt.Errorf("%q: %w: %s", more, err, out)
					}
					return nil
				})
			}
			_ = server.Process.Kill()
			_ = server.Wait()
		})
	}
}

// TestContainerStart runs a server as in a container: the environment configures it, and --health checks it.
func TestContainerStart(t *testing.T) {
	dir, port := t.TempDir(), freePort(t)
	environment := []string{"REDISLAB_CONF=maxclients 77\nport " + port + "\n", "REDISLAB_CONF_BIND=127.0.0.1", `REDISLAB_CONF_REQUIREPASS="a b"`}
	healthy := func(args ...string) error {
		cmd, _ := serverCommand(t, dir, append([]string{"--health"}, args...)...)
		cmd.Env = append(cmd.Env, environment...)
		return cmd.Run()
	}
	server, out := serverCommand(t, dir, "redis.conf")
	server.Env = append(server.Env, environment...)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	c := awaitLogin(t, port, "a b")
	if got := c.ConfigGet(t.Context(), "maxclients").Val()["maxclients"]; got != "77" {
		t.Errorf("maxclients is %q:\n%s", got, out)
	}
	if err := healthy("redis.conf"); err != nil {
		t.Errorf("a running server: %v", err)
	}
	if err := server.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := server.Wait(); err != nil {
		t.Errorf("SIGTERM: %v", err)
	}
	if err := healthy("redis.conf"); err == nil {
		t.Error("a server that ended is healthy")
	}
}

// TestHealthWithTLS checks a server that has only a TLS port.
func TestHealthWithTLS(t *testing.T) {
	dir, port, ca := t.TempDir(), freePort(t), testcert.New(t)
	pair := ca.Issue("server")
	args := []string{"--port", "0", "--tls-port", port, "--bind", "127.0.0.1", "--tls-cert-file", pair.Cert, "--tls-key-file", pair.Key, "--tls-ca-cert-file", ca.File}
	server, _ := serverCommand(t, dir, args...)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Process.Kill(); _ = server.Wait() }()
	deadline := time.Now().Add(testTimeout)
	for {
		check, said := serverCommand(t, dir, append([]string{"--health"}, args...)...)
		err := check.Run()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%v, %s", err, said)
		}
	}
}

func TestFirstConfKeepsWhatIsThere(t *testing.T) {
	file := filepath.Join(t.TempDir(), "redis.conf")
	for _, text := range []string{"port 1", "port 2"} {
		if err := writeInitialConf([]string{file}, text); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != "port 1" {
		t.Errorf("the file has %q, %v", got, err)
	}
}
