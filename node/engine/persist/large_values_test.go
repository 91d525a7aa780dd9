package persist

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/rdb"
	"redislab/node/testkit/testset"
)

// lockGate is a Gate that calls a function when somebody enters or leaves. Both functions may be nil.
type lockGate struct {
	sync.Mutex
	entered, leaves func()
}

func (g *lockGate) Enter() bool {
	g.Lock()
	if g.entered != nil {
		g.entered()
	}
	return true
}

func (g *lockGate) Leave() {
	if g.leaves != nil {
		g.leaves()
	}
	g.Unlock()
}

// Wanted always says that somebody waits. The snapshot must make progress all the same.
func (g *lockGate) HasEagerWaiter() bool { return true }

func (g *lockGate) Wait(time.Duration, <-chan struct{}) {}

// mutatorByType has a function for each type that changes a value: it adds, changes or removes element n.
var mutatorByType = map[string]func(lim *store.Limits, o *store.Object, n int, add bool){
	"hash": func(lim *store.Limits, o *store.Object, n int, add bool) {
		if h := o.Value().(*store.Hash); add {
			h.Set(lim, fmt.Appendf(nil, "field %d", n), fmt.Appendf(nil, "value %d", n*7))
		} else {
			h.Delete(fmt.Appendf(nil, "field %d", n))
		}
	},
	"expiring": func(lim *store.Limits, o *store.Object, n int, add bool) {
		h, field := o.Value().(*store.Hash), fmt.Appendf(nil, "field %d", n)
		if !add {
			h.Delete(field)
		} else if h.Set(lim, field, field); n%3 > 0 {
			h.SetExpire(field, int64(1+n*h.Len()))
		}
	},
	"set": func(lim *store.Limits, o *store.Object, n int, add bool) {
		if s := o.Value().(*store.Set); add {
			s.Add(lim, fmt.Appendf(nil, "member %d", n))
		} else {
			s.Remove(fmt.Appendf(nil, "member %d", n))
		}
	},
	"zset": func(lim *store.Limits, o *store.Object, n int, add bool) {
		if z := o.Value().(*store.ZSet); add {
			z.Set(lim, fmt.Appendf(nil, "member %d", n), float64(z.Len()))
		} else {
			z.Remove(fmt.Appendf(nil, "member %d", n))
		}
	},
	"list": func(lim *store.Limits, o *store.Object, n int, add bool) {
		if l := o.Value().(*store.List); add {
			l.Insert(n%(l.Len()+1), fmt.Appendf(nil, "element %d", n))
		} else {
			l.Delete(n%l.Len(), 1)
		}
	},
	"stream": func(lim *store.Limits, o *store.Object, n int, add bool) {
		s := o.Value().(store.Stream)
		if add {
			_ = s.Add(lim.Stream, stream.ID{Seq: s.Last.Seq + 1}, [][]byte{[]byte("field"), fmt.Appendf(nil, "value %d", n)})
		} else {
			s.Delete(stream.ID{Seq: uint64(n)})
		}
		g := s.Group([]byte("group"))
		if g == nil {
			g = s.AddGroup("group", stream.ID{}, 0)
			g.AddConsumer("me", 0)
		}
		g.Assign(stream.ID{Seq: uint64(n)}, g.Consumers()[0]).Count++
	},
}

func emptyValue(name string, lim *store.Limits) store.Value {
	return map[string]store.Value{"hash": store.NewHash(), "set": store.NewSet(), "zset": store.NewZSet(lim, 0), "list": store.NewList(lim),
		"expiring": store.NewHash(), "stream": store.NewStream()}[name]
}

// fillAllTypes stores a value of each type in each size.
func fillAllTypes(ks *store.Keyspace, sizes ...int) {
	for name, change := range mutatorByType {
		for _, size := range sizes {
			o := ks.DB(0).Put(fmt.Append(nil, name, size), store.NewValue(emptyValue(name, &ks.Limits)))
			for n := range size {
				change(&ks.Limits, o, n, true)
			}
			if name == "expiring" {
				ks.DB(0).ScheduleFields(fmt.Append(nil, name, size))
			}
		}
	}
	ks.Settle()
}

// decodeByKey decodes a file to a text for each key.
func decodeByKey(t *testing.T, file []byte) map[string]string {
	t.Helper()
	all := map[string]string{}
	_, err := rdb.Decode(bytes.NewReader(file), rdb.Handler{Databases: 1, Entry: func(e *rdb.Entry) error {
		v := &e.Value
		elems := make([]string, len(v.Elems))
		for i, b := range v.Elems {
			elems[i] = string(b)
			if v.Scores != nil && i < len(v.Scores) {
				elems[i] += fmt.Sprint("=", v.Scores[i])
			}
		}
		for i, at := range v.Expiries {
			elems[2*i] += fmt.Sprint("@", at)
		}
		if v.Kind() == rdb.Hash {
			for i := 0; i < len(elems)/2; i++ {
				elems[i] = elems[2*i] + "=" + elems[2*i+1]
			}
			elems = elems[:len(elems)/2]
		}
		if v.Type == rdb.TypeHash || v.Type == rdb.TypeHashExpiry || v.Type == rdb.TypeSet {
			slices.Sort(elems)
		}
		text := strings.Join(elems, ",")
		if v.Stream != nil {
			text = fmt.Sprintf("%+v", *v.Stream)
		}
		all[string(e.Key)] = text
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestSnapshotOfLargeValues changes values of all types while they are written. The file must hold them as they were when the snapshot
// began.
func TestSnapshotOfLargeValues(t *testing.T) {
	for seed := range uint64(2) {
		r := rand.New(rand.NewPCG(seed, 1))
		ks := store.NewKeyspace(1, r)
		fillAllTypes(ks, 20, 3000)
		gate := &lockGate{}
		var want, got bytes.Buffer
		saved := BeginSnapshot(gate, ks, time.Time{}, SnapshotConfig{RDB: rdb.Options{Compress: true}})
		if err := saved.EncodeLocked(&want); err != nil {
			t.Fatal(err)
		}
		saved.End()

		names := slices.Sorted(maps.Keys(mutatorByType))
		write := func(times int) {
			for range times {
				name := names[r.IntN(len(names))]
				o := ks.DB(0).Edit(fmt.Append(nil, name, []int{20, 3000}[r.IntN(2)]))
				if o != nil && o.Value().Len() > 0 {
					mutatorByType[name](&ks.Limits, o, r.IntN(4000), r.IntN(2) == 0)
				}
				if r.IntN(500) == 0 {
					ks.DB(0).Delete(fmt.Append(nil, name, 3000))
				}
				ks.Settle()
			}
		}
		snap := BeginSnapshot(gate, ks, time.Time{}, SnapshotConfig{RDB: rdb.Options{Compress: true}, Purpose: ForBgsave})
		write(r.IntN(50)) // before anything is written
		done := make(chan error)
		go func() { done <- snap.Encode(&got) }()
		for writing := true; writing; {
			select {
			case err := <-done:
				if err != nil {
					t.Fatal(err)
				}
				writing = false
			default:
				gate.Lock()
				write(10)
				gate.Unlock()
			}
		}
		snap.End()
		before, file := decodeByKey(t, want.Bytes()), decodeByKey(t, got.Bytes())
		for key, value := range before {
			if file[key] != value {
				t.Fatalf("seed %d: %s was\n%.1000s\nand is saved as\n%.1000s", seed, key, value, file[key])
			}
		}
		if len(file) != len(before) {
			t.Fatalf("seed %d: %d keys are saved of %d", seed, len(file), len(before))
		}
	}
}

// lockedBytesFormat counts the bytes that are serialised under the lock.
type lockedBytesFormat struct {
	snapshotFormat
	bytes int
}

func (f *lockedBytesFormat) entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte {
	before := len(dst)
	dst = f.snapshotFormat.entry(dst, meta, key, o)
	f.bytes += len(dst) - before
	return dst
}

// TestLittleIsSerialisedUnderTheLock checks that other clients wait for a few kilobytes at most to be serialised, however large the values
// are.
func TestLittleIsSerialisedUnderTheLock(t *testing.T) {
	testset.All.Only(t)
	const most = 256 << 10
	for _, commands := range []bool{false, true} {
		ks := store.NewKeyspace(1, rand.New(rand.NewPCG(1, 1)))
		sizes := []int{50_000}
		for i := range 200 {
			sizes = append(sizes, 10+i)
		}
		fillAllTypes(ks, sizes...)
		worst := 0
		held := &lockedBytesFormat{}
		gate := &lockGate{
			entered: func() { held.bytes = 0 },
			leaves:  func() { worst = max(worst, held.bytes) },
		}
		snap := BeginSnapshot(gate, ks, time.Time{}, SnapshotConfig{Purpose: ForBgsave, Commands: commands})
		held.snapshotFormat = snap.format
		snap.format = held
		if err := snap.Encode(io.Discard); err != nil {
			t.Fatal(err)
		}
		snap.End()
		if worst == 0 || worst > most {
			t.Errorf("commands %v: %d bytes were serialised under one hold of the lock, at most %d are allowed", commands, worst, most)
		}
	}
}
