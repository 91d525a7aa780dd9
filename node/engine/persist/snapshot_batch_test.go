package persist

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"

	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
)

// readBatch decodes an encoded batch to "db/key=value", in its order.
func readBatch(t *testing.T, b *snapshotBatch, f snapshotFormat) (got []string) {
	t.Helper()
	var file bytes.Buffer
	if err := f.begin(&file); err != nil {
		t.Fatal(err)
	}
	if err := b.write(f, func() {}); err != nil {
		t.Fatal(err)
	}
	if err := f.end(); err != nil {
		t.Fatal(err)
	}
	_, err := rdb.Decode(&file, rdb.Handler{Databases: 16, Entry: func(e *rdb.Entry) error {
		value := string(e.Value.Str)
		for _, x := range e.Value.Elems {
			value += "," + string(x)
		}
		if e.HasExpire {
			value += fmt.Sprintf(" until %d", e.ExpireMS)
		}
		got = append(got, fmt.Sprintf("%d/%s=%s", e.DB, e.Key, value))
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func testFormat() snapshotFormat {
	return &rdbFormat{options: rdb.Options{Compress: true, Checksum: true}, lockedSerializer: rdb.NewSerializer(true)}
}

// TestSnapshotBatch changes values after they were taken and before they are encoded.
func TestSnapshotBatch(t *testing.T) {
	limits := store.DefaultLimits()
	text, number := store.NewText("first"), store.NewInt(12)
	buf := store.NewBuf([]byte("in place"))
	list := store.NewList(&limits)
	list.PushBack([]byte("a"))
	listObject := store.NewValue(list)
	long := store.NewText(string(bytes.Repeat([]byte("long "), 50)))
	b, f := &snapshotBatch{}, testFormat()
	b.selectDatabase(f, 0, &[2]int{4, 1})
	b.add(f, new(store.Loans), rdb.Meta{}, "text", &text)
	b.add(f, new(store.Loans), rdb.Meta{}, "list", &listObject)
	b.add(f, new(store.Loans), rdb.Expires(5), "number", &number)
	b.add(f, new(store.Loans), rdb.Meta{}, "buf", &buf)
	b.selectDatabase(f, 3, nil)
	b.add(f, new(store.Loans), rdb.Meta{}, "long", &long)

	text.SetText("second")
	number.SetInt(13)
	copy(buf.Buf().B, "changed!")
	list.PushBack([]byte("b"))
	copy(long.Buf().B, "short")
	want := []string{"0/text=first", "0/list=,a", "0/number=12 until 5", "0/buf=in place",
		"3/long=" + string(bytes.Repeat([]byte("long "), 50))}
	if got := readBatch(t, b, f); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	b.reset()
	again := store.NewText("again")
	b.add(f, new(store.Loans), rdb.Meta{}, "k", &again)
	if got := readBatch(t, b, f); !slices.Equal(got, []string{"0/k=again"}) {
		t.Errorf("after a reset: got %q, want [0/k=again]", got)
	}
}

// TestLargeStringsAreLent takes a large string, which is then changed in place. Taking it must copy nothing. Whoever changes the old bytes
// later must work on a copy.
func TestLargeStringsAreLent(t *testing.T) {
	first := bytes.Repeat([]byte("0123456789abcdef"), 1<<12)
	for name, change := range map[string]func(o *store.Object){
		"changed": func(o *store.Object) { copy(o.Buf().B, "changed!") },
		"longer":  func(o *store.Object) { o.Append([]byte("more")) },
		"both":    func(o *store.Object) { o.Append([]byte("more")); o.Buf().B[0]++ },
		"new":     func(o *store.Object) { o.SetText("second") },
	} {
		o := store.NewBuf(bytes.Clone(first))
		b, f := &snapshotBatch{}, testFormat()
		b.selectDatabase(f, 0, nil)
		before := len(b.serialized)
		b.add(f, new(store.Loans), rdb.Meta{}, "k", &o)
		if took := len(b.serialized) - before; took > 0 {
			t.Errorf("%s: %d bytes were serialised on the spot; want at most 0", name, took)
		}
		change(&o)
		if o.Text() == string(first) {
			t.Errorf("%s: it has not changed", name)
		}
		if got := readBatch(t, b, f); len(got) != 1 || got[0] != "0/k="+string(first) {
			t.Errorf("%s: the change is in the snapshot", name)
		}
	}
}

// BenchmarkSnapshotBatch reports the time under the lock (take) separately from the rest.
func BenchmarkSnapshotBatch(b *testing.B) {
	objects := make([]store.Object, 1<<16)
	keys := make([]string, len(objects))
	for i := range objects {
		objects[i] = store.NewText(fmt.Sprintf("%0100d", i*7919))
		keys[i] = fmt.Sprintf("key:%012d", i)
	}
	f := testFormat()
	if err := f.begin(io.Discard); err != nil {
		b.Fatal(err)
	}
	take := func(batch *snapshotBatch, at int) {
		batch.reset()
		for i := range snapshotBatchKeys {
			at := (at + i) % len(objects)
			batch.add(f, new(store.Loans), rdb.Meta{}, keys[at], &objects[at])
		}
	}
	b.Run("take", func(b *testing.B) {
		var batch snapshotBatch
		for at := 0; b.Loop(); at += snapshotBatchKeys {
			take(&batch, at)
		}
	})
	b.Run("encode", func(b *testing.B) {
		var batch snapshotBatch
		take(&batch, 0)
		for b.Loop() {
			if err := batch.write(f, func() {}); err != nil {
				b.Fatal(err)
			}
		}
	})
}
