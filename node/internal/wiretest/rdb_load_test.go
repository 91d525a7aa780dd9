package wiretest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/storage"
	"redislab/node/redis/rdb"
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
	_, err := node.Start(ctx, node.Config{Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, AnyPort: true, Logger: slog.New(slog.DiscardHandler)})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the start ended with %v, want %v", err, context.Canceled)
	}
}

// loadInto has a running node load a file, as if it had gone on for a while: pulse runs after each batch.
func loadInto(t *testing.T, n *node.Node, pulse func()) error {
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
	parts(n).Enter()
	l := parts(n).Disk.BeginLoad(t.Context(), storage.FileSize(f))
	l.Pulse, l.Pace = pulse, nil
	return parts(n).Disk.LoadRDB(l, f, func() {})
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
		parts(n).Enter()
		l, pulses := parts(n).Disk.BeginLoad(t.Context(), storage.FileSize(f)), 0
		l.Pulse = func() { pulses++ }
		if err := parts(n).Disk.LoadRDB(l, f, func() {}); err != nil {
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
	if _, err := os.Stat(parts(n).FilePath("dump.rdb")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("half of the data set was saved: %v; want %v", err, os.ErrNotExist)
	}
}
