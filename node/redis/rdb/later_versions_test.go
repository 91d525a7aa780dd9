package rdb

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/slot"
)

// The trailer is that of Redis 8.8, which also restores it under the type of version 13: limits 7 and 9, producer p with the ID i, two counters.
func TestStreamOfVersion13(t *testing.T) {
	value := AppendStream([]byte{byte(TypeStream4)}, NewSerializer(false), TypeStream3, &Stream{Last: StreamID{1, 1}, Groups: []StreamGroup{{Name: []byte("g")}}})
	value = append(value, "\x07\x09\x01\x01p\x01\x01i\x01\x01\x01\x00"...)
	payload := AppendDumpFooterOf(slices.Clone(value), 0, Version13)
	if v, err := DecodeDump(payload); err != nil || len(v.Stream.Groups) != 1 {
		t.Errorf("got %v, %v; want a stream with a group", v, err)
	}
	if _, err := DecodeDump(AppendDumpFooterOf(value[:len(value)-1], 0, Version13)); !errors.Is(err, ErrTruncated) {
		t.Errorf("without the last counter: got %v, want %v", err, ErrTruncated)
	}
	if _, err := DecodeDumpUpTo(payload, Version80); !errors.Is(err, ErrDump) {
		t.Errorf("Valkey 9: got %v, want %v", err, ErrDump)
	}
}

func TestFileOfVersion80(t *testing.T) {
	job := SlotImport{Name: "job", Slots: []slot.Range{{First: 1, Last: 5}, {First: 16383, Last: 16383}}}
	fields := []Field{{[]byte("a"), []byte("1"), 1 << 60}, {[]byte("b"), []byte("2"), 0}}
	var file bytes.Buffer
	e := NewEncoder(&file, Options{Checksum: true, Version: Version80})
	e.Header()
	e.Append(func(dst []byte, s *Serializer) []byte {
		return AppendValkeyHashExpiry(AppendKey(AppendSlotImport(dst, s, job), s, Meta{}, TypeValkeyHashExpiry, "h"), s, 2, slices.Values(fields))
	})
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	var got []any
	_, err := Decode(bytes.NewReader(file.Bytes()), Handler{
		SlotImport: func(job SlotImport) error { got = append(got, job); return nil },
		Entry:      func(e *Entry) error { got = append(got, slices.Clone(e.Value.Expiries)); return nil },
	})
	if want := []any{job, []int64{1 << 60, 0}}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if stats, err := Decode(bytes.NewReader(file.Bytes()), Handler{}); err != nil || stats.Keys != 1 {
		t.Errorf("only checked: got %d keys, %v; want 1", stats.Keys, err)
	}
	if _, err := Decode(&file, Handler{Newest: Version14}); !errors.Is(err, ErrSignature) {
		t.Errorf("Redis: got %v, want %v", err, ErrSignature)
	}
}

func TestUnknownTypeOfVersion14(t *testing.T) {
	_, err := Decode(strings.NewReader("REDIS0014\x1d\x01k"), Handler{})
	if want := `value of type 29 at key "k"`; !errors.As(err, new(*UnsupportedError)) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
