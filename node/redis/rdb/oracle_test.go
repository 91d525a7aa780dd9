package rdb

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/testset"
)

// oracle is a real redis-server on a Unix socket.
type oracle struct {
	client *redis.Client
	t      *testing.T
	dir    string
}

// startOracle starts a server in dir or, if that is empty, in a new directory. It skips the test if there is no redis-server.
func startOracle(t *testing.T, dir string, args ...string) *oracle {
	t.Helper()
	path := testset.Peer(t, "redis-server")
	if dir == "" {
		dir = shortTempDir(t)
	}
	sock := filepath.Join(dir, "s")
	args = append([]string{"--port", "0", "--unixsocket", sock, "--dir", dir, "--save", "", "--enable-debug-command", "yes"}, args...)
	cmd := exec.Command(path, args...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	var log strings.Builder
	ready := false
	for sc := bufio.NewScanner(out); !ready && sc.Scan(); {
		log.WriteString(sc.Text() + "\n")
		ready = strings.Contains(sc.Text(), "server is now ready to accept connections at")
	}
	if !ready {
		t.Fatalf("redis-server did not start:\n%s", log.String())
	}
	go func() { // a full pipe would block the server
		for sc := bufio.NewScanner(out); sc.Scan(); {
		}
	}()
	c := redis.NewClient(&redis.Options{Network: "unix", Addr: sock, Protocol: 2})
	t.Cleanup(func() { c.Close() })
	return &oracle{client: c, t: t, dir: dir}
}

// shortTempDir creates a directory whose name is short enough for a socket in it.
func shortTempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "rdb")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// do sends a command whose arguments are separated by blanks. The reply must not be an error.
func (o *oracle) do(command string) any {
	o.t.Helper()
	return o.send(toAnySlice(strings.Fields(command))...)
}

// send sends a command. The reply must not be an error.
func (o *oracle) send(args ...any) any {
	o.t.Helper()
	v, err := o.client.Do(context.Background(), args...).Result()
	if err != nil && err != redis.Nil {
		o.t.Fatalf("%.100q: %v", args, err)
	}
	return v
}

func toAnySlice[T any](in []T) (out []any) {
	for _, v := range in {
		out = append(out, v)
	}
	return out
}

// dump returns the payload of DUMP.
func (o *oracle) dump(key string) []byte {
	o.t.Helper()
	p, ok := o.send("DUMP", key).(string)
	if !ok {
		o.t.Fatalf("no key %q to dump", key)
	}
	return []byte(p)
}

// forSubtest returns the same server for a sub-test.
func (o *oracle) forSubtest(t *testing.T) *oracle {
	c := *o
	c.t = t
	return &c
}
