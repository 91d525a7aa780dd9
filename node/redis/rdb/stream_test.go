package rdb

import (
	"bytes"
	"errors"
	"testing"

	"redislab/node/redis/listpack"
)

// streamFile returns a file with a stream as Redis 5 writes it or, with second, as Redis 7 does: a block with one entry, and a group with a
// pending entry and two consumers.
func streamFile(second bool) []byte {
	s, id := NewSerializer(false), appendRawID(nil, StreamID{5, 1})
	pack := listpack.Begin(nil)
	for _, text := range []string{"1", "0", "1", "a", "0", "2", "0", "0", "b", "4"} {
		pack = listpack.Append(pack, []byte(text))
	}
	p := append([]byte("REDIS0010"), byte(TypeStream), 1, 'k', 1)
	p = s.appendString(s.appendString(p, id), listpack.Finish(pack, 0, 10))
	p = append(p, 1, 5, 1) // entries, last ID
	if second {
		p[9] = byte(TypeStream2)
		p = append(p, 5, 1, 0, 0, 1) // first ID, greatest deleted ID, number of entries ever added
	}
	p = append(p, 1, 1, 'g', 5, 1)
	if second {
		p = append(p, 1)
	}
	time := []byte{1, 2, 3, 4, 5, 6, 7, 0}
	p = append(append(append(append(p, 1), id...), time...), 3)
	p = append(append(append(append(p, 2, 1, 'c'), time...), 1), id...)
	p = append(append(append(p, 1, 'd'), time...), 0)
	return append(p, opEOF, 0, 0, 0, 0, 0, 0, 0, 0)
}

func TestStreamFiles(t *testing.T) {
	for i, file := range [][]byte{streamFile(false), streamFile(true)} {
		if _, err := Decode(bytes.NewReader(file), Handler{}); err != nil {
			t.Errorf("file %d, checked: %v", i, err)
		}
		entries := 0
		_, err := Decode(bytes.NewReader(file), Handler{Entry: func(e *Entry) error {
			s := e.Value.Stream
			g := s.Groups[0]
			if entries++; s.Length != 1 || s.Last != (StreamID{5, 1}) || s.Added != uint64(i) || g.Pending[0].Count != 3 || len(g.Consumers) != 2 {
				t.Errorf("file %d: got %+v, want one entry 5-1, delivered 3 times, and 2 consumers", i, s)
			}
			return nil
		}})
		if err != nil || entries != 1 {
			t.Errorf("file %d: %d entries, %v; want 1", i, entries, err)
		}
		for cut := 9; cut < len(file)-9; cut++ {
			for _, h := range []Handler{{}, {Entry: func(*Entry) error { return nil }}} {
				if _, err := Decode(bytes.NewReader(file[:cut]), h); !errors.Is(err, ErrTruncated) {
					t.Fatalf("file %d cut after %d of %d: %v; want %v", i, cut, len(file), err, ErrTruncated)
				}
			}
		}
	}
}
