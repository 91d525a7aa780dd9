package wiretest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/engine/persist"
	"redislab/node/testkit/testset"
)

// TestFullDisk checks that no write is lost silently: the node refuses writes that the log cannot take, and
// accepts writes again when it can.
func TestFullDisk(t *testing.T) {
	dir := t.TempDir()
	disk := persist.NewMemory(dir)
	start := func(fsync string) *node.Node {
		n, err := node.Start(t.Context(), node.Config{Args: []string{
			"--bind",
			"127.0.0.1",
			"--port",
			"0",
			"--dir",
			dir,
			"--appendonly",
			"yes",
			"--appendfsync",
			fsync,
			"--save",
			"",
		},
			AnyPort: true, Files: disk, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(n.Kill)
		return n
	}
	n := start("everysec")
	c := testClient(t, n.Addr().String())
	disk.Fail(syscall.ENOSPC)
	if err := c.Set(t.Context(), "a", "1", 0).Err(); err != nil {
		t.Errorf("the write that finds the disk full: %v", err)
	}
	const refusal = "MISCONF Errors writing to the AOF file: No space left on device"
	for _, words := range [][]any{{"SET", "b", "1"}, {"PING"}} {
		if err := c.Do(t.Context(), words...).Err(); err == nil || err.Error() != refusal {
			t.Errorf("%v on a full disk: %v; want %v", words, err, refusal)
		}
	}
	if got := c.Get(t.Context(), "a").Val(); got != "1" {
		t.Errorf("GET a: got %q, want %q", got, "1")
	}
	if got := info(t, c, "persistence"); got["aof_last_write_status"] != "err" || got["aof_buffer_length"] == "0" {
		t.Errorf("INFO: got %v, want aof_last_write_status err and a buffer that is not empty", got)
	}
	disk.Fail(nil)
	eventually(t, "writes work again", func() error { return c.Set(t.Context(), "c", "1", 0).Err() })
	n.Kill()

	n = start("always")
	c = testClient(t, n.Addr().String())
	if got := c.Exists(t.Context(), "a", "c").Val(); got != 2 {
		t.Errorf("%d of the two keys are there after a restart, want 2", got)
	}
	disk.Fail(syscall.EROFS)
	if err := c.Set(t.Context(), "d", "1", 0).Err(); err == nil {
		t.Error("appendfsync always: a write was confirmed that is not on disk")
	}
	<-n.Done()
	if n.Err() == nil {
		t.Error("the node ended without a reason")
	}
}

// failingSyncDisk is a disk on which fsync fails once it is broken.
type failingSyncDisk struct {
	*persist.Memory
	broken atomic.Bool
}

func (d *failingSyncDisk) OpenFile(name string, flag int, perm fs.FileMode) (persist.File, error) {
	f, err := d.Memory.OpenFile(name, flag, perm)
	return failingSyncFile{f, d}, err
}

type failingSyncFile struct {
	persist.File
	disk *failingSyncDisk
}

func (f failingSyncFile) Sync() error {
	if f.disk.broken.Load() {
		return syscall.EIO
	}
	return f.File.Sync()
}

// TestFailedFsyncInBatch sends a write and, in the same batch, a command that syncs the log itself. If that fails, the
// write must not be acknowledged.
func TestFailedFsyncInBatch(t *testing.T) {
	for _, next := range []string{"BGREWRITEAOF", "CONFIG SET appendonly no", "SHUTDOWN NOSAVE"} {
		dir := t.TempDir()
		disk := &failingSyncDisk{Memory: persist.NewMemory(dir)}
		n, err := node.Start(t.Context(), node.Config{Args: []string{
			"--bind",
			"127.0.0.1",
			"--port",
			"0",
			"--dir",
			dir,
			"--appendonly",
			"yes",
			"--appendfsync",
			"always",
			"--save",
			"",
		},
			AnyPort: true, Files: disk, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(n.Kill)
		disk.broken.Store(true)
		parts(n).Enter()
		c := parts(n).Clients.NewClient(noopTransport{}, "?:0", "?:0")
		c.Feed([]byte("SET a 1\r\n" + next + "\r\n"))
		ended := parts(n).Host.Ended()
		parts(n).Leave()
		if !ended {
			t.Errorf("%s: the node is still running, want it to exit", next)
			continue
		}
		if <-n.Done(); n.Err() == nil {
			t.Errorf("%s: the node ended without a reason; want an error", next)
		}
	}
}

// TestShutdownBeforeFirstRewrite ends a node whose log has no data set yet. The node must wait only for a rewrite that is running.
func TestShutdownBeforeFirstRewrite(t *testing.T) {
	n := testNode(t)
	parts(n).Enter()
	defer parts(n).Leave()
	parts(n).Disk.AOF.Switch(true)
	if ok := parts(n).Disk.FinishAOF(false); !ok || !parts(n).Disk.AOF.Complete() {
		t.Errorf("before the rewrite, FinishAOF = %v; want true, and a complete log", ok)
	}
	parts(n).Disk.AOF.Switch(false)
	parts(n).Disk.AOF.Switch(true)
	parts(n).Disk.AOFCron() // begins the rewrite
	if parts(n).Disk.FinishAOF(false) {
		t.Error("FinishAOF = true, want it to refuse while the data set is written")
	}
}

// TestCorruptAOF checks the words in which redis-server 7.0.15 refuses to start. The files must stay unchanged.
func TestCorruptAOF(t *testing.T) {
	const set = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"
	const check = "Bad file format reading the append only file f1: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>"
	const incr = "file f1 seq 1 type i\n"
	for _, c := range []struct{ manifest, first, args, want string }{
		{incr, set + "GET a\r\n", "", check},
		{incr, set + "*0\r\n" + set, "", check},
		{incr, set + "\x00\x00\x00\x00", "", check},
		{incr, "REDI", "", check},
		{incr, set + "*1\r\n$4\r\nNOPE\r\n", "", "Unknown command 'NOPE' reading the append only file f1"},
		{incr, set + "*1\r\n$4\r\nNO", "--aof-load-truncated no", "Unexpected end of file reading the append only file f1. You can: 1) Make a backup"},
		{
			incr,
			set + "*2\r\n$4\r\nLPOP\r\n$1\r\na\r\n",
			"--propagation-error-behavior panic",
			"panicked sending an error to its AOF-loading-client after processing the command 'lpop'",
		},
		{incr + "file f2 seq 2 type i\n", set + "*1\r\n$4\r\nNO", "", "Fatal error: the truncated file"},
		{"file f1 seq 1 type b\n", "REDIS0099xxxxxxxxxxxxxxxxxxxxxx", "", "Error reading the RDB base file f1, AOF loading aborted"},
		{"file f1 seq 1 type b\n", "REDIS0010\xfa", "", "Error reading the RDB base file f1, AOF loading aborted"},
		{"file none seq 1 type i\n", set, "", "Unable to obtain the AOF file none length. stat: No such file or directory"},
		{"file f1 seq 1 type x\n", set, "", "Unknown AOF file type"},
		{"", set, "", "Found an empty AOF manifest"},
	} {
		dir := t.TempDir()
		files := map[string]string{"appendonly.aof.manifest": c.manifest, "f1": c.first, "f2": set}
		if err := os.Mkdir(filepath.Join(dir, "appendonlydir"), 0o755); err != nil {
			t.Fatal(err)
		}
		for name, text := range files {
			if err := os.WriteFile(filepath.Join(dir, "appendonlydir", name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		var log bytes.Buffer
		_, err := node.Start(t.Context(), node.Config{AnyPort: true, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Args: append([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--appendonly", "yes"}, strings.Fields(c.args)...)})
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(log.String(), c.want) {
			t.Errorf("%q with %q: %v\nwant %s\nin the log:\n%s", c.manifest, c.first, err, c.want, log.String())
		}
		for name, text := range files {
			if got, err := os.ReadFile(filepath.Join(dir, "appendonlydir", name)); err != nil || string(got) != text {
				t.Errorf("%q with %q: %s has changed to %q, %v; want %q", c.manifest, c.first, name, got, err, text)
			}
		}
	}
}

// TestServedUntilKilled is not a test: it is the process that TestKilledProcess kills.
func TestServedUntilKilled(t *testing.T) {
	dir := os.Getenv("REDISLAB_SERVE_IN")
	if dir == "" {
		t.Skip("only for TestKilledProcess")
	}
	n, err := node.Start(context.Background(), node.Config{AnyPort: true, Logger: slog.New(slog.DiscardHandler),
		Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--save", "", "--appendonly", "yes", "--appendfsync", os.Getenv("REDISLAB_FSYNC")}})
	if err != nil {
		t.Fatal(err)
	}
	fmt.Printf("serves on %s\n", n.Addr())
	_, _ = io.Copy(io.Discard, os.Stdin) // ends with the parent, in case the parent does not kill this process
	n.Kill()
}

// TestKilledProcess ends real processes with kill -9 while clients write and the log is rewritten.
func TestKilledProcess(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	dir := t.TempDir()
	promised, last := 0, ""
	for round, fsync := range []string{"always", "everysec", "no", "always"} {
		cmd := exec.Command(os.Args[0], "-test.run", "^TestServedUntilKilled$", "-test.v")
		cmd.Env = append(os.Environ(), "REDISLAB_SERVE_IN="+dir, "REDISLAB_FSYNC="+fsync)
		stdin, err := cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		addr := ""
		for text := ""; addr == ""; {
			buf := make([]byte, 200)
			n, err := out.Read(buf)
			if err != nil {
				t.Fatalf("the process ended: %q", text)
			}
			text += string(buf[:n])
			if _, rest, ok := strings.Cut(text, "serves on "); ok && strings.Contains(rest, "\n") {
				addr, _, _ = strings.Cut(rest, "\n")
			}
		}
		c := redis.NewClient(&redis.Options{Addr: addr, MaxRetries: -1, ReadTimeout: testTimeout})
		got := int(c.LLen(t.Context(), "log").Val())
		if got < promised && last == "always" { // with the other settings, the writes of the last second may be lost
			t.Errorf("round %d: %d of %d confirmed writes are there", round, got, promised)
		}
		promised, last = got, fsync
		killed := time.AfterFunc(time.Duration(100+round*37)*time.Millisecond, func() { _ = cmd.Process.Kill() })
		for {
			length, err := c.RPush(t.Context(), "log", "x").Result()
			if err != nil {
				break
			}
			if promised = int(length); promised%50 == 0 {
				_ = c.BgRewriteAOF(t.Context()) // refused while a rewrite is running
			}
		}
		killed.Stop()
		c.Close()
		stdin.Close()
		_ = cmd.Wait()
	}
	n := testNodeIn(t, dir, "--appendonly", "yes")
	if got := testClient(t, n.Addr().String()).LLen(t.Context(), "log").Val(); int(got) < promised || promised == 0 {
		t.Errorf("%d of %d confirmed writes are there in the end", got, promised)
	}
}
