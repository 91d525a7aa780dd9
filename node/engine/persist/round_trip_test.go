package persist_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/node/engine/persist"
	"redislab/node/engine/store"
	"redislab/node/redis/aof"
	"redislab/node/redis/rdb"
)

// lockGate is a Gate that is always open.
type lockGate struct{ sync.Mutex }

func (g *lockGate) Enter() bool {
	g.Lock()
	return true
}
func (g *lockGate) Leave()                            { g.Unlock() }
func (*lockGate) HasEagerWaiter() bool                { return false }
func (*lockGate) Wait(time.Duration, <-chan struct{}) {}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func newKeyspace(nowMs int64) *store.Keyspace {
	ks := store.NewKeyspace(2, rand.New(rand.NewPCG(1, 1)))
	ks.Now = nowMs
	return ks
}

// snapshot encodes a library and 1,200 keys in two databases, which take several batches. Key 0 expires at 5 ms.
func snapshot(t *testing.T, asCommands bool) []byte {
	ks := newKeyspace(1)
	for i := range 1200 {
		ks.DB(i%2).Put(fmt.Append(nil, i), store.NewText("v"))
	}
	ks.DB(0).SetExpire([]byte("0"), 5)
	config := persist.SnapshotConfig{Commands: asCommands, Libraries: []string{"lib"}}
	config.Aux = [][2]string{{"used-mem", "7"}}
	s := persist.BeginSnapshot(new(lockGate), ks, time.Time{}, config)
	defer s.End()
	var file bytes.Buffer
	must(t, s.Encode(&file), s.Place(func() error { return nil }))
	s.Abort()
	if err := s.Place(nil); !errors.Is(err, persist.ErrAborted) {
		t.Errorf("Place after Abort = %v, want %v", err, persist.ErrAborted)
	}
	return file.Bytes()
}

func newLoad(t *testing.T) *persist.Load {
	l := &persist.Load{Gate: new(lockGate), Keyspace: newKeyspace(9), Context: t.Context()}
	l.Gate.Enter()
	return l
}

func TestSnapshotLoadsAgain(t *testing.T) {
	file := snapshot(t, false)
	for keepExpired, want := range map[bool]string{
		false: "599 0 600 [{0 0}] 7 [lib] true",
		true:  "600 1 600 [] 7 [lib] true",
	} {
		var libraries []string
		l, yielded := newLoad(t), false
		l.KeepExpired, l.Strict = keepExpired, true
		l.Pulse = func() { yielded = true }
		l.Library = func(code string) error {
			libraries = append(libraries, code)
			return nil
		}
		must(t, l.RDB(bytes.NewReader(file)))
		first, second := l.Keyspace.DB(0), l.Keyspace.DB(1)
		got := fmt.Sprint(first.Len(), first.Expires(), second.Len(), l.Expired, l.UsedMemory, libraries, yielded)
		if got != want {
			t.Errorf("load with KeepExpired %v = %s, want %s", keepExpired, got, want)
		}
		if err := l.RDB(bytes.NewReader(file)); !errors.Is(err, persist.ErrDuplicate) {
			t.Errorf("second load = %v, want %v", err, persist.ErrDuplicate)
		}
	}
	for size, want := range map[int]error{len(file): nil, 100: persist.ErrUnfit} {
		check := persist.NewCheck(rdb.Handler{Databases: 2})
		_, err := check.Write(file[:size])
		if err := check.End(err); !errors.Is(err, want) {
			t.Errorf("check of %d bytes = %v, want %v", size, err, want)
		}
	}
}

func TestSnapshotAsCommands(t *testing.T) {
	counts := map[string]int{}
	err := newLoad(t).Commands(aof.NewReader(bytes.NewReader(snapshot(t, true))), func(b *aof.Batch) error {
		for argv := range b.Commands() {
			counts[string(argv[0])]++
		}
		return nil
	})
	const want = "map[FUNCTION:1 PEXPIREAT:1 SELECT:2 SET:1200]"
	if err != io.EOF || fmt.Sprint(counts) != want {
		t.Errorf("commands = %v, %v; want %s, EOF", counts, err, want)
	}
}

func TestPowerLossTearsRecentWrites(t *testing.T) {
	for age, want := range map[time.Duration]string{29 * time.Second: "a\x00\x00", 30 * time.Second: "abc"} {
		now, dir := time.Unix(0, 0), t.TempDir()
		cache := persist.NewPageCache(func() time.Time { return now })
		disk := &persist.Quota{FS: cache, Root: dir, Most: 5000}
		name := filepath.Join(dir, "file")
		f, err := disk.OpenFile(name+".tmp", os.O_CREATE|os.O_WRONLY, 0o600)
		must(t, err)
		write := func(text string) error {
			_, err := io.WriteString(f, text)
			return err
		}
		must(t, write("a"), f.Sync(), write("b"), write("c"))
		if write(strings.Repeat("x", 4999)) == nil {
			t.Error("write beyond the quota = nil, want an error")
		}
		must(t, f.Close(), disk.Rename(name+".tmp", name))
		now = now.Add(age)
		_, err = cache.LosePower(nil, true)
		got, _ := os.ReadFile(name)
		if err != nil || string(got) != want {
			t.Errorf("file after %v = %q, %v; want %q", age, got, err, want)
		}
	}
}
