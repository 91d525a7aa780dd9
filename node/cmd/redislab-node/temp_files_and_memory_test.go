package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// start runs a server until the test ends.
func start(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
}

// TestFilesOfAKilledSaveAreRemoved starts a server in a directory where a process with the same ID was killed during a save, as happens in
// containers.
func TestFilesOfAKilledSaveAreRemoved(t *testing.T) {
	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	dir, port := t.TempDir(), freePort(t)
	cmd, _ := serverCommand(t, dir)
	const script = `touch temp-$$-dump.rdb.1.rdb temp-rewriteaof-bg-$$.7.aof temp-$$-other.rdb.1.rdb && exec "$0" "$@"`
	cmd.Args = []string{"sh", "-c", script, cmd.Path, "--port", port, "--bind", "127.0.0.1"}
	cmd.Path = sh
	start(t, cmd)
	awaitPong(t, port)
	left, _ := filepath.Glob(filepath.Join(dir, "temp-*"))
	if len(left) != 1 || !strings.Contains(left[0], "other") {
		t.Errorf("left: %v, want the one that is not ours", left)
	}
}

// TestMemoryIsReturned checks that the memory for unread output is returned to the system when the client disconnects.
func TestMemoryIsReturned(t *testing.T) {
	port := freePort(t)
	cmd, _ := serverCommand(t, t.TempDir(), "--port", port, "--bind", "127.0.0.1", "--save", "")
	start(t, cmd)
	c := awaitPong(t, port)
	c.Set(context.Background(), "k", strings.Repeat("x", 10_000), 0)
	awaitMemory(t, c, "the output is kept", func(mb int) bool { return mb < 100 })
	conn, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, strings.Repeat("GET k\r\n", 20_000)); err != nil {
		t.Fatal(err)
	}
	awaitMemory(t, c, "the output is kept", func(mb int) bool { return mb > 150 })
	conn.Close()
	awaitMemory(t, c, "the memory is given back", func(mb int) bool { return mb < 100 })
}

// awaitMemory waits until good accepts the resident memory.
func awaitMemory(t *testing.T, c *redis.Client, what string, good func(mb int) bool) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); ; {
		_, rest, _ := strings.Cut(c.Info(context.Background(), "memory").Val(), "used_memory_rss:")
		size, _, _ := strings.Cut(rest, "\r\n")
		rss, err := strconv.Atoi(size)
		switch {
		case err == nil && good(rss>>20):
			return
		case time.Now().After(deadline):
			t.Fatal(fmt.Errorf("%s: %d MB are resident, %v", what, rss>>20, err))
		}
		<-time.After(10 * time.Millisecond)
	}
}
