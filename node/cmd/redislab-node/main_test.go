package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// TestMain makes the test binary the server if an environment variable is set.
func TestMain(m *testing.M) {
	if os.Getenv("BE_REDISLAB_NODE") != "" {
		os.Exit(run())
	}
	os.Setenv(version.Variable, "7.0") // the real server in the comparisons
	os.Exit(m.Run())
}

const testTimeout = time.Minute

// serverCommand returns a command that runs the server with these arguments in dir.
func serverCommand(t *testing.T, dir string, args ...string) (*exec.Cmd, *bytes.Buffer) {
	t.Helper()
	testset.All.Only(t)
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(exe, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "BE_REDISLAB_NODE=1", "GODEBUG=") // make has freed memory stay resident
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	return cmd, &out
}

func freePort(t *testing.T) string { return strconv.Itoa(freeport.For(t)) }

func awaitPong(t *testing.T, port string) *redis.Client {
	t.Helper()
	return awaitLogin(t, port, "")
}

func awaitLogin(t *testing.T, port, password string) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port, Password: password, MaxRetries: -1, ReadTimeout: testTimeout})
	t.Cleanup(func() { c.Close() })
	deadline := time.Now().Add(testTimeout)
	for c.Ping(context.Background()).Err() != nil {
		if time.Now().After(deadline) {
			t.Fatal("no PONG")
		}
	}
	return c
}

// TestBadStartExitsWithMessage checks that a wrong start ends with a clear message and exit status 1.
func TestBadStartExitsWithMessage(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	busy := strconv.Itoa(ln.Addr().(*net.TCPAddr).Port)
	for _, c := range []struct {
		name string
		file string // redis.conf
		rdb  string // dump.rdb
		args []string
		want []string
	}{
		{"unknown directive", "port 0\nfoo bar\n", "", nil, []string{
			"*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***",
			"at line 2",
			">>> 'foo bar'",
			"Bad directive or wrong number of arguments",
		}},
		{"bad value", "port abc\n", "", nil, []string{"at line 1", "argument couldn't be parsed into an integer"}},
		{"access rules", "aclfile users.acl\n", "", nil, []string{"Aborting Redis startup because of ACL errors", "opening file 'users.acl': No such file or directory"}},
		{"missing file", "", "", []string{"nowhere.conf"}, []string{"nowhere.conf"}},
		{"busy port", "", "", []string{
			"--bind",
			"127.0.0.1",
			"--port",
			busy,
		}, []string{"Failed listening on port " + busy, "Address already in use. Another program has this port"}},
		{"unreadable folder", "", "", []string{"--dir", "/nowhere/at/all"}, []string{"Can't chdir to '/nowhere/at/all': No such file or directory"}},
		{"corrupt rdb", "", "REDIS0010\xfe\x00\x00\x03abc\xc0\x01\xffgarbage!", []string{
			"--bind",
			"127.0.0.1",
			"--port",
			freePort(t),
		}, []string{"dump.rdb", "checksum", "left as it is"}},
		{"truncated rdb", "", "REDIS0010\xfe\x00\x00\x03ab", []string{"--bind", "127.0.0.1", "--port", freePort(t)}, []string{"dump.rdb", "left as it is"}},
		{"nowhere to listen", "", "", []string{"--port", "0"}, []string{"Configured to not listen anywhere"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			args := c.args
			if c.file != "" {
				if err := os.WriteFile(filepath.Join(dir, "redis.conf"), []byte(c.file), 0o644); err != nil {
					t.Fatal(err)
				}
				args = append([]string{"redis.conf"}, args...)
			}
			if c.rdb != "" {
				if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(c.rdb), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			cmd, out := serverCommand(t, dir, args...)
			err := cmd.Run()
			var exit *exec.ExitError
			if !errors.As(err, &exit) || exit.ExitCode() != 1 {
				t.Errorf("ended with %v, want exit status 1", err)
			}
			for _, want := range c.want {
				if !strings.Contains(out.String(), want) {
					t.Errorf("output lacks %q:\n%s", want, out)
				}
			}
			if c.rdb != "" {
				if got, _ := os.ReadFile(filepath.Join(dir, "dump.rdb")); string(got) != c.rdb {
					t.Errorf("the file was changed to %q", got)
				}
			}
		})
	}
}

// TestRunsInPlaceOfRedisServer does what scripts that start redis-server do: it reads the log, sends an inline PING, ends the server by SIGTERM, and
// starts it again with its data.
func TestRunsInPlaceOfRedisServer(t *testing.T) {
	dir, port := t.TempDir(), freePort(t)
	conf := fmt.Sprintf("bind 127.0.0.1\nport %s\nlogfile \"node.log\"\npidfile node.pid\ndbfilename \"dump-x.rdb\"\nrdbcompression yes\nsave 3600 1\n", port)
	if err := os.WriteFile(filepath.Join(dir, "redis.conf"), []byte(conf), 0o644); err != nil {
		t.Fatal(err)
	}
	for reconcile := range 2 {
		cmd, out := serverCommand(t, dir, "redis.conf")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		c := awaitPong(t, port)
		if reconcile == 1 {
			if got := c.Get(context.Background(), "k").Val(); got != "v" {
				t.Errorf("after the restart k is %q", got)
			}
		}
		c.Set(context.Background(), "k", "v", 0)
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(conn, "PING\r\n")
		reply := make([]byte, 7)
		if _, err := conn.Read(reply); err != nil || string(reply) != "+PONG\r\n" {
			t.Errorf("inline PING: %q, %v", reply, err)
		}
		conn.Close()
		log, _ := os.ReadFile(filepath.Join(dir, "node.log"))
		for _, want := range []string{"pid=" + strconv.Itoa(cmd.Process.Pid), "Ready to accept connections"} {
			if !strings.Contains(string(log), want) {
				t.Errorf("the log lacks %q:\n%s", want, log)
			}
		}
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); err != nil {
			t.Errorf("SIGTERM: %v", err)
		}
		if out.Len() != 0 {
			t.Errorf("with a logfile nothing is printed, but: %s", out)
		}
		if _, err := os.Stat(filepath.Join(dir, "dump-x.rdb")); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(filepath.Join(dir, "node.pid")); err == nil {
			t.Error("the pid file is still there")
		}
	}
}

// TestEndWhileLoading ends a server that is still loading. That is not an error, and its files must not change.
func TestEndWhileLoading(t *testing.T) {
	var commands strings.Builder
	for i := range 20000 {
		fmt.Fprintf(&commands, "*3\r\n$3\r\nSET\r\n$5\r\n%05d\r\n$1\r\nv\r\n", i)
	}
	var dump bytes.Buffer
	e := rdb.NewEncoder(&dump, rdb.Options{})
	err := e.Header()
	for i := range 20000 {
		err = errors.Join(err, e.Append(func(dst []byte, s *rdb.Serializer) []byte {
			return rdb.AppendString(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeString, strconv.Itoa(i)), s, "v")
		}))
	}
	if err := errors.Join(err, e.Close()); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, file, content, appendonly string
		signal                          bool
	}{
		{"SIGTERM, RDB", "dump.rdb", dump.String(), "no", true},
		{"SIGTERM, AOF", "appendonlydir/appendonly.aof", commands.String(), "yes", true},
		{"SHUTDOWN, RDB", "dump.rdb", dump.String(), "no", false},
		{"SHUTDOWN, AOF", "appendonlydir/appendonly.aof", commands.String(), "yes", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, port := t.TempDir(), freePort(t)
			path := filepath.Join(dir, c.file)
			manifest := filepath.Join(dir, "appendonlydir", "appendonly.aof.manifest")
			if err := errors.Join(os.Mkdir(filepath.Dir(manifest), 0o755), os.WriteFile(path, []byte(c.content), 0o644),
				os.WriteFile(manifest, []byte("file appendonly.aof seq 1 type i\n"), 0o644)); err != nil {
				t.Fatal(err)
			}
			cmd, out := serverCommand(t, dir, "--bind", "127.0.0.1", "--port", port, "--appendonly", c.appendonly, "--key-load-delay", "1000000", "--pidfile", "node.pid")
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port, MaxRetries: -1, ReadTimeout: testTimeout})
			defer client.Close()
			for deadline := time.Now().Add(testTimeout); !strings.Contains(client.Info(t.Context(), "persistence").Val(), "loading:1"); {
				if time.Now().After(deadline) {
					_ = cmd.Process.Kill()
					t.Fatal("it does not load")
				}
			}
			if c.signal {
				_ = cmd.Process.Signal(syscall.SIGTERM)
			} else {
				client.ShutdownSave(t.Context())
			}
			late := time.AfterFunc(testTimeout, func() { _ = cmd.Process.Kill() })
			defer late.Stop()
			if err := cmd.Wait(); err != nil {
				t.Errorf("it ended with %v: %s", err, out)
			}
			if got, err := os.ReadFile(path); err != nil || string(got) != c.content {
				t.Errorf("the file has %d bytes, not %d: %v", len(got), len(c.content), err)
			}
			if _, err := os.Stat(filepath.Join(dir, "node.pid")); err == nil {
				t.Error("the pid file is still there")
			}
		})
	}
}

// TestRelativePaths starts the server with a file and a `dir` that are relative to the working directory.
func TestRelativePaths(t *testing.T) {
	for name, args := range map[string][]string{
		"in the file":         {"conf/redis.conf"},
		"on the command line": {"--dir", "data", "--save", "", "--logfile", "node.log"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, port := t.TempDir(), freePort(t)
			for _, sub := range []string{"conf", "data"} {
				if err := os.Mkdir(filepath.Join(dir, sub), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			conf := "dir ./data\nlogfile node.log\nsave \"\"\n"
			if err := os.WriteFile(filepath.Join(dir, "conf", "redis.conf"), []byte(conf), 0o644); err != nil {
				t.Fatal(err)
			}
			cmd, out := serverCommand(t, dir, append(args, "--bind", "127.0.0.1", "--port", port)...)
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			c := awaitPong(t, port)
			if err := c.Save(context.Background()).Err(); err != nil {
				t.Error(err)
			}
			if name == "in the file" {
				if err := c.ConfigRewrite(context.Background()).Err(); err != nil {
					t.Error(err)
				}
			}
			c.ShutdownNoSave(context.Background())
			if err := cmd.Wait(); err != nil {
				t.Errorf("it ended with %v: %s", err, out)
			}
			for _, file := range []string{"dump.rdb", "node.log"} {
				if _, err := os.Stat(filepath.Join(dir, "data", file)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

// TestDaemonize checks that the parent process ends while the node goes on.
func TestDaemonize(t *testing.T) {
	dir, port := t.TempDir(), freePort(t)
	cmd, out := serverCommand(t, dir,
		"--bind",
		"127.0.0.1",
		"--port",
		port,
		"--daemonize",
		"yes",
		"--logfile",
		"d.log",
		"--dir",
		dir,
		"--pidfile",
		filepath.Join(dir, "d.pid"),
		"--save",
		"",
	)
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c := awaitPong(t, port)
	if text, err := os.ReadFile(filepath.Join(dir, "d.pid")); err != nil || strings.TrimSpace(string(text)) == strconv.Itoa(cmd.Process.Pid) {
		t.Errorf("pid file: %q, %v", text, err)
	}
	c.ShutdownNoSave(context.Background())
	deadline := time.Now().Add(testTimeout)
	for c.Ping(context.Background()).Err() == nil {
		if time.Now().After(deadline) {
			t.Fatal("the daemon does not end")
		}
	}
}

func TestVersionHelpAndStdin(t *testing.T) {
	for arg, want := range map[string]string{"--version": "Redis server v=7.0.15", "-v": "v=7.0.15", "--help": "Usage:", "-h": "Examples:"} {
		cmd, out := serverCommand(t, t.TempDir(), arg)
		if err := cmd.Run(); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%s: got %s, %v; want %q", arg, out, err, want)
		}
	}
	port := freePort(t)
	cmd, _ := serverCommand(t, t.TempDir(), "-")
	cmd.Stdin = strings.NewReader("bind 127.0.0.1\nport " + port + "\nsave \"\"\n")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	c := awaitPong(t, port)
	if got := c.ConfigGet(context.Background(), "port").Val()["port"]; got != port {
		t.Errorf("port is %s", got)
	}
	cmd.Process.Signal(syscall.SIGTERM)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}
