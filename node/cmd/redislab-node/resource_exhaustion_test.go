package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/testset"
)

// These clients harm a node. It runs in a process of its own, so that a crash does not end the test.

// TestFewDescriptors opens more connections than the system allows the process, and saves then. Our server has to do as the real one.
func TestFewDescriptors(t *testing.T) {
	t.Run("node", func(t *testing.T) { checkFewDescriptors(t, "") })
	t.Run("redis-server", func(t *testing.T) {
		path := testset.Peer(t, "redis-server")
		checkFewDescriptors(t, path)
	})
}

func checkFewDescriptors(t *testing.T, server string) {
	t.Parallel()
	port := freePort(t)
	cmd, out := serverCommand(t, t.TempDir(), "--port", port, "--bind", "127.0.0.1", "--save", "")
	if server == "" {
		server = cmd.Path
	}
	cmd.Path, cmd.Args = "/bin/sh", append([]string{"sh", "-c", `ulimit -n 100 && exec "$@"`, "sh", server}, cmd.Args[1:]...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }
	t.Cleanup(ended)
	c := awaitPong(t, port)
	if got := c.ConfigGet(t.Context(), "maxclients").Val()["maxclients"]; got != "68" {
		t.Errorf("maxclients is %s", got)
	}
	if err := c.ConfigSet(t.Context(), "maxclients", "69").Err(); err == nil || !strings.HasSuffix(err.Error(), "specified number of clients, try with 68") {
		t.Errorf("one client more: %v", err)
	}
	openTooManyConns(t, port, 67) // and c
	if err := c.BgSave(t.Context()).Err(); err != nil {
		t.Error(err)
	}
	for deadline := time.Now().Add(testTimeout); strings.Contains(c.Info(t.Context(), "persistence").Val(), "rdb_bgsave_in_progress:1"); {
		if time.Now().After(deadline) {
			t.Fatal("the save does not end")
		}
	}
	if got := c.Info(t.Context(), "persistence").Val(); !strings.Contains(got, "rdb_last_bgsave_status:ok") || !strings.Contains(got, "rdb_saves:1") {
		t.Errorf("the save failed:\n%s", got)
	}
	ended()
	if want := "Current maximum open files is 100. maxclients has been reduced to 68"; !strings.Contains(out.String(), want) {
		t.Errorf("the log lacks %q:\n%s", want, out)
	}
}

// openTooManyConns opens more connections than a server accepts. It must accept so many, and tell the others why it refuses them.
func openTooManyConns(t *testing.T, port string, most int) {
	t.Helper()
	for i := range most + 60 {
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(testTimeout))
		want := "+PONG\r\n"
		if i >= most {
			want = "-ERR max number of clients reached\r\n"
		} else if _, err := conn.Write([]byte("PING\r\n")); err != nil {
			t.Fatal(err)
		}
		if got, err := bufio.NewReader(conn).ReadString('\n'); got != want {
			t.Fatalf("connection %d: %q, %v", i+1, got, err)
		}
	}
}

// TestEndlessPatterns matches names of millions of bytes with patterns that are as long.
func TestEndlessPatterns(t *testing.T) {
	t.Parallel()
	port := freePort(t)
	cmd, _ := serverCommand(t, t.TempDir(), "--port", port, "--bind", "127.0.0.1", "--save", "")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	c := awaitPong(t, port)
	const size = 5_000_000
	name, pattern := strings.Repeat("a", size), strings.Repeat("*?", size)
	if err := c.Set(t.Context(), name, 1, 0).Err(); err != nil {
		t.Fatal(err)
	}
	if keys, err := c.Keys(t.Context(), pattern).Result(); len(keys) != 1 || err != nil {
		t.Errorf("KEYS found %d keys, %v", len(keys), err)
	}
	if keys, err := c.Keys(t.Context(), pattern+"b").Result(); len(keys) != 0 || err != nil {
		t.Errorf("KEYS found %d keys that do not end in b, %v", len(keys), err)
	}
	subscriber := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port, ReadTimeout: testTimeout})
	defer subscriber.Close()
	if _, err := subscriber.PSubscribe(t.Context(), pattern).Receive(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n, err := c.Publish(t.Context(), name, "").Result(); n != 1 || err != nil {
		t.Errorf("PUBLISH reached %d clients, %v", n, err)
	}
}

// TestScriptsLeaveNoMemoryBehind runs a script that takes much memory. The process must return it to the system afterwards.
func TestScriptsLeaveNoMemoryBehind(t *testing.T) {
	t.Parallel()
	port := freePort(t)
	cmd, _ := serverCommand(t, t.TempDir(), "--port", port, "--bind", "127.0.0.1", "--save", "")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	c := awaitPong(t, port)
	const size = 250_000_000
	if n, err := c.Eval(t.Context(), "return #string.rep('x', ARGV[1])", nil, size).Int(); n != size || err != nil {
		t.Fatalf("length = %d, %v; want %d", n, err, size)
	}
	for deadline := time.Now().Add(testTimeout); residentBytes(t, cmd.Process.Pid) > size/2; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the process still has %d bytes", residentBytes(t, cmd.Process.Pid))
		}
	}
}

// residentBytes returns the resident memory of a process in bytes.
func residentBytes(t *testing.T, pid int) int {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		t.Skip("there is no /proc")
	}
	pages, err := strconv.Atoi(strings.Fields(string(stat))[1])
	if err != nil {
		t.Fatal(err)
	}
	return pages * os.Getpagesize()
}
