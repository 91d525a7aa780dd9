package aof

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"redislab/node/testkit/mutate"
)

const (
	setCommand   = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"
	multiCommand = "*1\r\n$5\r\nMULTI\r\n"
	execCommand  = "*1\r\n$4\r\nEXEC\r\n"
)

// readAll returns the number of commands, where the last complete one ends, and the error with which reading ended.
func readAll(r io.Reader) (commands int, sound int64, err error) { return readInto(new(Batch), r) }

func readInto(b *Batch, r io.Reader) (commands int, sound int64, err error) {
	log := NewReader(r)
	for {
		if err = log.Read(b); err != nil {
			return commands, log.Sound(), err
		}
		commands += b.Len()
	}
}

func TestReader(t *testing.T) {
	for _, c := range []struct {
		text     string
		commands int
		sound    int
		err      error
	}{
		{"", 0, 0, io.EOF},
		{setCommand, 1, 27, io.EOF},
		{setCommand + "*", 1, 27, ErrTruncated},
		{setCommand + "*2\r\n$3\r\nGE", 1, 27, ErrTruncated},
		{setCommand + "*1\r\n$300\r\nGET\r\n", 1, 27, ErrTruncated},
		{setCommand + multiCommand + setCommand, 3, 27, ErrTruncated},
		{setCommand + multiCommand + setCommand + "*3\r\n", 3, 27, ErrTruncated}, // Redis keeps the open MULTI, to which all later commands would belong
		{setCommand + multiCommand + setCommand + execCommand, 4, 83, io.EOF},
		{setCommand + "#TS:1700000000\r\n" + setCommand, 2, 70, io.EOF},
		{setCommand + "#TS:17", 1, 27, io.EOF},
		{setCommand + "#" + strings.Repeat("x", 2000) + "\n", 1, 27 + maxLineRead, ErrFormat},
		{setCommand + "GET a\r\n", 1, 27, ErrFormat},
		{setCommand + "*x\r\n" + setCommand, 1, 27, ErrFormat},
		{setCommand + "*0\r\n" + setCommand, 1, 27, ErrFormat},
		{setCommand + "*-1\r\n" + setCommand, 1, 27, ErrFormat},
		{setCommand + "*1\r\n#3\r\nGET\r\n", 1, 27, ErrFormat},
		{setCommand + "*1\r\n$-1\r\nGET\r\n", 1, 27, ErrFormat},
		{setCommand + "*300000000000\r\n", 1, 27, ErrFormat},
		{setCommand + "\r\n", 1, 27, ErrFormat},
		{setCommand + "\x00\x00\x00", 1, 27, ErrFormat},
		{setCommand + "*3\r\n\x00\x00\x00", 1, 27, ErrFormat},
		{setCommand + "*3\r\n$3\r\nSET\r\n$\x00\x00\x00\x00" + setCommand, 1, 27, ErrFormat},
		{setCommand + "*3\r\n$3\r\nSET\r\n$\x00\x00\x00\x00", 1, 27, ErrTruncated},
		{setCommand + strings.ReplaceAll(setCommand, "\r\n", "\n"), 1, 27, ErrFormat},
		{setCommand + "*1x\r\n$4\nPINGxx" + setCommand, 3, 68, io.EOF}, // accepted by Redis, too
		{setCommand + "*1\r\n$99999999999999\r\nPING\r\n", 1, 27, ErrFormat},
	} {
		for name, r := range map[string]io.Reader{"whole": strings.NewReader(c.text), "byte by byte": iotest.OneByteReader(strings.NewReader(c.text))} {
			commands, sound, err := readAll(r)
			if commands != c.commands || sound != int64(c.sound) || !errors.Is(err, c.err) {
				t.Errorf("%.100q, %s: %d commands, sound to %d, %v; want %d, %d, %v", c.text, name, commands, sound, err, c.commands, c.sound, c.err)
			}
		}
	}
}

// TestReaderTruncatedAtEveryByte cuts a file at each of its bytes. The commands before the cut must be read.
func TestReaderTruncatedAtEveryByte(t *testing.T) {
	big := "*2\r\n$3\r\nGET\r\n$3000\r\n" + strings.Repeat("x", 3000) + "\r\n"
	text := setCommand + "#TS:1\r\n" + multiCommand + setCommand + execCommand + big + setCommand
	last := int64(-1)
	for size := range len(text) + 1 {
		_, sound, err := readAll(strings.NewReader(text[:size]))
		if errors.Is(err, ErrFormat) || sound < last || sound > int64(size) {
			t.Fatalf("cut at %d: sound to %d after %d, %v; want no format error and a valid length that grows within the file", size, sound, last, err)
		}
		if _, again, err := readAll(strings.NewReader(text[:sound])); err != io.EOF || again != sound {
			t.Fatalf("cut at %d and again at %d: %v; want io.EOF and the same valid length", size, sound, err)
		}
		last = sound
	}
	if last != int64(len(text)) {
		t.Errorf("the whole file is sound to %d of %d", last, len(text))
	}
}

func TestReaderError(t *testing.T) {
	gone := errors.New("disk gone")
	if commands, _, err := readAll(io.MultiReader(strings.NewReader(setCommand+"*1"), iotest.ErrReader(gone))); commands != 1 || err != gone {
		t.Errorf("%d commands, %v; want 1 command and %v", commands, err, gone)
	}
}

func FuzzReader(f *testing.F) {
	f.Add([]byte(setCommand+"#TS:1\r\n"+multiCommand+setCommand+execCommand), 7)
	batch := new(Batch)
	mutate.Fuzz(f, func(t *testing.T, text []byte, cut int) {
		commands, sound, err := readInto(batch, bytes.NewReader(text))
		if sound > int64(len(text)) {
			t.Fatalf("valid length = %d, want at most %d", sound, len(text))
		}
		if cut < 0 || cut > len(text) {
			return
		}
		pieces := io.MultiReader(bytes.NewReader(text[:cut]), iotest.HalfReader(bytes.NewReader(text[cut:])))
		if c, s, e := readInto(batch, pieces); c != commands || s != sound || !errors.Is(e, err) {
			t.Fatalf("in pieces %d commands, sound to %d, %v; whole %d, %d, %v", c, s, e, commands, sound, err)
		}
	})
}
