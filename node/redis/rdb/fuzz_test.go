package rdb

import (
	"bufio"
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"redislab/node/testkit/mutate"
)

// FuzzDecode reads any bytes as a file. What can be read must be the same after it was written again. Otherwise there must be an error of
// this package.
func FuzzDecode(f *testing.F) {
	for seed := range uint64(3) {
		file, _ := randomFile(f, seed, 8, 40, Options{Compress: true})
		f.Add(file)
	}
	f.Add(oldFile(3))
	for _, c := range oldValues {
		p := append([]byte("REDIS0009"), byte(c.typ), 1, 'k')
		f.Add(append(append(p, c.value...), opEOF, 0, 0, 0, 0, 0, 0, 0, 0))
	}
	for _, c := range unsupportedFiles {
		f.Add(append(append([]byte("REDIS0010"), unhex(f, c.file)...), opEOF, 0, 0, 0, 0, 0, 0, 0, 0))
	}
	for _, second := range []bool{false, true} {
		f.Add(streamFile(second))
	}
	s, in := NewSerializer(true), bufio.NewReader(nil)
	f.Add([]byte("REDIS0010\x02\x81\x7f\xff\xff\xff\xff\xff\xff\xffk")) // a key of 2^63-1 bytes
	mutate.Fuzz(f, func(t *testing.T, file []byte) {
		in.Reset(bytes.NewReader(file))
		_, err := Decode(in, Handler{
			NoChecksum:  true,
			Unsupported: func(*UnsupportedError) error { return nil },
			Entry:       func(e *Entry) error { reencodeValue(t, s, &e.Value); return nil },
		})
		var where *Error
		var unsupported *UnsupportedError
		if err != nil && !errors.As(err, &where) && !errors.As(err, &unsupported) {
			t.Errorf("error of type %T: %v; want an error with a position, or an UnsupportedError", err, err)
		}
	})
}

// FuzzRestorePayload reads any bytes as the value of a DUMP payload.
func FuzzRestorePayload(f *testing.F) {
	for _, c := range oldValues {
		f.Add(append([]byte{byte(c.typ)}, c.value...))
	}
	s := NewSerializer(true)
	file, _ := randomFile(f, 1, 16, 100, Options{})
	Decode(bytes.NewReader(file), Handler{Entry: func(e *Entry) error {
		f.Add(appendValue([]byte{byte(e.Value.Type)}, s, &e.Value))
		return nil
	}})
	mutate.Fuzz(f, func(t *testing.T, value []byte) {
		p := AppendDumpFooter(bytes.Clone(value), 0)
		v, err := DecodeDump(p)
		if err == nil {
			reencodeValue(t, s, v)
		}
		if errors.Is(err, ErrDump) {
			t.Errorf("our own footer is refused: %v", err)
		}
	})
}

// reencodeValue writes a value in the layout that is used today, and reads that.
func reencodeValue(t *testing.T, s *Serializer, v *Value) {
	v.Type = currentLayout(v.Type)
	if v.Type == TypeListQuick2 && len(v.Nodes) == 0 {
		v.Nodes = []Node{{Len: len(v.Elems)}}
	}
	again, err := DecodeDump(dumpOf(s, v))
	if err != nil {
		t.Fatalf("type %d, written again: %v", v.Type, err)
	}
	if string(again.Str) != string(v.Str) || len(again.Elems) != len(v.Elems) || len(again.Scores) != len(v.Scores) {
		t.Fatalf("type %d, written again, is another value", v.Type)
	}
	if v.Kind() == StreamKind && !reflect.DeepEqual(again.Stream, v.Stream) && !cmp.Equal(again.Stream, v.Stream, cmpopts.EquateEmpty()) {
		t.Fatalf("a stream, written again, is another one:\n%+v\n%+v", again.Stream, v.Stream)
	}
	for i, e := range v.Elems {
		if !bytes.Equal(again.Elems[i], e) || v.Kind() == ZSet && again.Scores[i] != v.Scores[i] {
			t.Fatalf("type %d: element %d was %q and is %q", v.Type, i, e, again.Elems[i])
		}
	}
}

// currentLayout returns the layout in which a value in an old layout is written today.
func currentLayout(t Type) Type {
	if t >= TypeHashExpiryPreGA {
		return TypeHash // package data tests the expiries
	}
	switch t.Kind() {
	case List:
		return TypeListQuick2
	case Hash:
		return TypeHash
	case ZSet:
		return TypeZSet2
	case StreamKind:
		return TypeStream2
	}
	return t
}

// FuzzFunctions reads any bytes as the libraries of a FUNCTION DUMP.
func FuzzFunctions(f *testing.F) {
	s := NewSerializer(true)
	for _, libraries := range [][]string{nil, {"#!lua name=a\n"}, {"#!lua name=a\nx", strings.Repeat("#!lua name=b ", 9)}} {
		f.Add(AppendFunctions(nil, s, libraries))
	}
	f.Add([]byte("\x00\x01v"))
	mutate.Fuzz(f, func(t *testing.T, payload []byte) {
		libraries, err := DecodeFunctions(AppendDumpFooter(bytes.Clone(payload), 0), Newest)
		if errors.Is(err, ErrDump) {
			t.Fatalf("our own footer is refused: %v", err)
		}
		if err != nil {
			return
		}
		again, err := DecodeFunctions(AppendDumpFooter(AppendFunctions(nil, s, libraries), 0), Newest)
		if err != nil || !slices.Equal(again, libraries) {
			t.Fatalf("%q, written again, is %q, %v", libraries, again, err)
		}
	})
}
