package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"redislab/node/config"
	"redislab/node/host"
	"redislab/node/persist"
	"redislab/node/rdb"
)

// writeDump makes a dump.rdb of what write writes.
func writeDump(t *testing.T, write func(*rdb.Encoder)) (dir string) {
	t.Helper()
	dir = t.TempDir()
	f, err := os.Create(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	e := rdb.NewEncoder(f, rdb.Options{Checksum: true})
	if err := e.Header(); err != nil {
		t.Fatal(err)
	}
	write(e)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

// addString writes one key; what is wrong comes out of Close.
func addString(e *rdb.Encoder, key, value string) {
	_ = e.Append(func(dst []byte, s *rdb.Serializer) []byte {
		return rdb.AppendString(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeString, key), s, value)
	})
}

// How package persist reads ahead.
const readAheadBatches, batchKeys, batchBytes = 4, 512, 256 << 10

// manyKeys is more than what is decoded ahead.
const manyKeys = 3*readAheadBatches*batchKeys + 1

// TestLoadOrder loads databases of several batches each, announced with any sizes, and values as long as a batch.
func TestLoadOrder(t *testing.T) {
	long := strings.Repeat("x", 2*batchBytes)
	dir := writeDump(t, func(e *rdb.Encoder) {
		for db, size := range []uint64{0, 1, manyKeys, 1 << 40, 1<<64 - 1} {
			_ = e.SelectDB(db)
			_ = e.ResizeDB(size, size)
			for i := range manyKeys {
				addString(e, fmt.Sprint("key:", i), fmt.Sprint(db, "/", i))
			}
			addString(e, "key:0", "the later one")
			addString(e, "long", long)
		}
	})
	n := testNodeIn(t, dir)
	c := testClient(t, n.Addr().String())
	for db := range 5 {
		conn := c.Conn()
		defer conn.Close()
		conn.Select(t.Context(), db)
		if got := conn.DBSize(t.Context()).Val(); got != manyKeys+1 {
			t.Errorf("database %d has %d keys, want %v", db, got, manyKeys+1)
		}
		if got := conn.Get(t.Context(), "key:0").Val(); got != "the later one" {
			t.Errorf("database %d: key:0 is %q; want %q", db, got, "the later one")
		}
		last := manyKeys - 1
		if got, want := conn.Get(t.Context(), fmt.Sprint("key:", last)).Val(), fmt.Sprint(db, "/", last); got != want {
			t.Errorf("database %d: the last key is %q, want %q", db, got, want)
		}
		if got := conn.Get(t.Context(), "long").Val(); got != long {
			t.Errorf("database %d: the long value has %d bytes; want the %d bytes that were saved", db, len(got), len(long))
		}
	}
}

// TestLoadCanceled ends a start in the midst of its file.
func TestLoadCanceled(t *testing.T) {
	dir := writeDump(t, func(e *rdb.Encoder) {
		for i := range manyKeys {
			addString(e, fmt.Sprint("key:", i), "v")
		}
	})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Start(ctx, Config{Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, AnyPort: true, Logger: slog.New(slog.DiscardHandler)})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the start ended with %v, want %v", err, context.Canceled)
	}
}

// listenHook is a network that tells when it is listened on.
type listenHook struct {
	host.SystemNet
	listening func()
}

func (l *listenHook) Listen(network, address string) (net.Listener, error) {
	l.listening()
	return l.SystemNet.Listen(network, address)
}

// TestNobodyIsServedBeforeTheLoad wants LOADING for whoever connects as early as one can.
func TestNobodyIsServedBeforeTheLoad(t *testing.T) {
	for name, want := range map[string]bool{"a file": true, "no file": false} {
		dir := t.TempDir()
		if want {
			dir = writeDump(t, func(e *rdb.Encoder) { addString(e, "k", "v") })
		}
		set, err := config.Parse([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, strings.NewReader(""), os.ReadFile)
		if err != nil {
			t.Fatal(err)
		}
		hook := &listenHook{}
		n, err := newNode(Config{AnyPort: true, Net: hook, Logger: slog.New(slog.DiscardHandler)}, set)
		if err != nil {
			t.Fatal(err)
		}
		hook.listening = func() {
			if n.loading.active != want {
				t.Errorf("%s: loading is %v when clients can connect; want %v", name, n.loading.active, want)
			}
		}
		if err := n.start(t.Context()); err != nil {
			t.Error(err)
		}
		if n.loading.active {
			t.Errorf("%s: the node is still loading, want the load to have ended", name)
		}
		n.Kill()
	}
}

// loadInto has a running node load a file, as if it had gone on for a while: pulse runs after each batch.
func loadInto(t *testing.T, n *Node, pulse func()) error {
	t.Helper()
	dir := writeDump(t, func(e *rdb.Encoder) {
		_ = e.ResizeDB(manyKeys, 0)
		for i := range manyKeys {
			addString(e, fmt.Sprint("key:", i), "v")
		}
		addString(e, "long", strings.Repeat("x", 2*batchBytes))
	})
	f, err := os.Open(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	n.enter()
	l := n.beginLoad(t.Context(), fileSize(f))
	l.Pulse, l.Pace = pulse, nil
	return n.loadRDB(l, f, func() {})
}

// TestClientsBetweenBatches asks while a file is half loaded.
func TestClientsBetweenBatches(t *testing.T) {
	n := testNode(t)
	c := testClient(t, n.Addr().String())
	pulses, read := 0, ""
	err := loadInto(t, n, func() {
		pulses++
		if err := c.Get(t.Context(), "key:0").Err(); err == nil || !strings.HasPrefix(err.Error(), "LOADING") {
			t.Errorf("GET: got %v, want the prefix %q", err, "LOADING")
		}
		got := info(t, c, "persistence")
		if got["loading"] != "1" || got["loading_total_bytes"] == "0" {
			t.Errorf("INFO: got %v, want loading 1 and loading_total_bytes above 0", got)
		}
		read = got["loading_loaded_bytes"]
		want := fmt.Sprintf("keys=%d,", min(pulses*batchKeys, manyKeys))
		if got := info(t, c, "keyspace")["db0"]; !strings.HasPrefix(got, want) {
			t.Errorf("after batch %d INFO tells db0:%s, want %s", pulses, got, want)
		}
	})
	if got := c.DBSize(t.Context()).Val(); err != nil || got != manyKeys+1 || pulses < readAheadBatches {
		t.Errorf("%d keys after %d batches, %v; want %d keys after at least %d batches", got, pulses, err, manyKeys+1, readAheadBatches)
	}
	if bytes, _ := strconv.Atoi(read); bytes < batchBytes {
		t.Errorf("near the end %s bytes were loaded, want at least %d", read, batchBytes)
	}
}

// TestSmallFileLoadsWithoutYielding wants nobody to be let in before loading-process-events-interval-bytes are loaded.
func TestSmallFileLoadsWithoutYielding(t *testing.T) {
	for _, row := range []struct {
		size     int
		interval string
		lets     bool
	}{{1 << 20, "2097152", false}, {1 << 20, "1024", true}, {3 << 20, "2097152", true}} {
		dir := writeDump(t, func(e *rdb.Encoder) {
			for i := range 2 * batchKeys {
				addString(e, fmt.Sprint("key:", i), strings.Repeat("x", row.size/2/batchKeys))
			}
		})
		f, err := os.Open(filepath.Join(dir, "dump.rdb"))
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		n := testNode(t, "--loading-process-events-interval-bytes", row.interval)
		n.enter()
		l, pulses := n.beginLoad(t.Context(), fileSize(f)), 0
		l.Pulse = func() { pulses++ }
		if err := n.loadRDB(l, f, func() {}); err != nil {
			t.Error(err)
		}
		if (pulses > 0) != row.lets {
			t.Errorf("%+v: clients were let in %d times; want clients let in: %v", row, pulses, row.lets)
		}
	}
}

// TestKilledWhileLoading wants nothing of the load to be left: see TestMain.
func TestKilledWhileLoading(t *testing.T) {
	n := testNode(t)
	if err := loadInto(t, n, n.Kill); !errors.Is(err, persist.ErrAborted) {
		t.Errorf("the load ended with %v, want %v", err, persist.ErrAborted)
	}
}

// TestShutdownWhileLoading wants the file that is being loaded to be there afterwards, not half of it.
func TestShutdownWhileLoading(t *testing.T) {
	n := testNode(t)
	c := testClient(t, n.Addr().String())
	if err := loadInto(t, n, func() { c.ShutdownSave(t.Context()) }); !errors.Is(err, persist.ErrAborted) {
		t.Errorf("the load ended with %v, want %v", err, persist.ErrAborted)
	}
	if _, err := os.Stat(n.filePath("dump.rdb")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("half of the data set was saved: %v; want %v", err, os.ErrNotExist)
	}
}
