package aof

import (
	"errors"
	"strings"
	"testing"

	"redislab/node/testkit/mutate"
)

// TestParseManifest compares with what redis-server 7.0.15 does with each text.
func TestParseManifest(t *testing.T) {
	long := func(n int) string { return "#" + strings.Repeat("x", n) + "\nfile f1 seq 1 type b\n" }
	const format = "Invalid AOF manifest file format"
	for _, c := range []struct {
		text, reason string
		line         int
		want         string // when it is written again
	}{
		{"", "Found an empty AOF manifest", 0, ""},
		{"\n", format, 1, ""},
		{"# only\n", "", 0, ""},
		{"file f1 seq 1 type b\n", "", 0, "file f1 seq 1 type b\n"},
		{"file f1 seq 1 type b", "The AOF manifest file contains too long line", 0, ""},
		{"  file f1  seq 1 type b \r\n", "", 0, "file f1 seq 1 type b\n"},
		{"file f2 seq 1 type i\nfile f1 seq 1 type b\nfile f0 seq 7 type h\n", "", 0, "file f1 seq 1 type b\nfile f0 seq 7 type h\nfile f2 seq 1 type i\n"},
		{"file f1 seq 1 type b\nfile f2 seq 1 type b\n", "Found duplicate base file information", 2, ""},
		{"file f1 seq 1 type i\nfile f2 seq 1 type i\n", "Found a non-monotonic sequence number", 2, ""},
		{"file f1 seq 3 type i\nfile f2 seq 5 type i\n", "", 0, "file f1 seq 3 type i\nfile f2 seq 5 type i\n"},
		{"file f1 seq -1 type i\n", "Found a non-monotonic sequence number", 1, ""},
		{"file f1 seq 0 type i\n", format, 1, ""},
		{"file f1 seq x type i\n", format, 1, ""},
		{"file f1 seq 1x type ib\n", "", 0, "file f1 seq 1 type i\n"},
		{"file f1 seq 1 type x\n", "Unknown AOF file type", 1, ""},
		{"file f1 seq 1\n", format, 1, ""},
		{"file f1 seq 1 type b more 1\n", "", 0, "file f1 seq 1 type b\n"},
		{"type i seq 1 FILE f1 file f2\n", "", 0, "file f2 seq 1 type i\n"},
		{"file \"f 3\" seq 1 type i\n", "", 0, "file \"f 3\" seq 1 type i\n"},
		{"file 'f 3' seq 1 type i\n", "", 0, "file \"f 3\" seq 1 type i\n"},
		{"file f\xc3\xbc\"x seq 1 type i\n", format, 1, ""},
		{"file \"f\\xc3\\xbc\\\"\" seq 1 type i\n", "", 0, "file \"f\\xc3\\xbc\\\"\" seq 1 type i\n"},
		{"file a'b seq 1 type i\n", format, 1, ""},
		{"file \"a'b\" seq 1 type i\n", "", 0, "file \"a'b\" seq 1 type i\n"}, // Redis writes it without the quotes and cannot read that again
		{"file \"f 3 seq 1 type i\n", format, 1, ""},
		{"file f1 seq 1 type i\n\nfile f2 seq 2 type i\n", format, 2, ""},
		{"file x/f1 seq 1 type i\n", "File can't be a path, just a filename", 1, ""},
		{"file f1 seq 1 type b #  \n", format, 1, ""},
		{long(1022), "", 0, "file f1 seq 1 type b\n"},
		{long(1024), format, 2, ""},
	} {
		m, err := ParseManifest([]byte(c.text))
		if c.reason != "" {
			var bad *ManifestError
			if !errors.As(err, &bad) || bad.Reason != c.reason || bad.Line != c.line {
				t.Errorf("%.60q: error %v, want %q at line %d", c.text, err, c.reason, c.line)
			}
			continue
		}
		if err != nil {
			t.Errorf("%.60q: %v", c.text, err)
		} else if got := string(m.Append(nil)); got != c.want {
			t.Errorf("%.60q is written as %q, want %q", c.text, got, c.want)
		}
	}
}

// TestManifestThroughRewrites compares the file names with those of redis-server, with aof-disable-auto-gc: two rewrites, four that fail,
// and one that succeeds.
func TestManifestThroughRewrites(t *testing.T) {
	m := &Manifest{}
	m.AddBase("a", true)
	m.AddIncr("a")
	for range 2 {
		m.AddIncr("a")
		m.AddBase("a", true)
		m.RetireIncr(1)
	}
	const history = "file a.2.incr.aof seq 2 type h\nfile a.2.base.rdb seq 2 type h\nfile a.1.incr.aof seq 1 type h\nfile a.1.base.rdb seq 1 type h\n"
	want := "file a.3.base.rdb seq 3 type b\n" + history + "file a.3.incr.aof seq 3 type i\n"
	if got := string(m.Append(nil)); got != want {
		t.Fatalf("after two rewrites:\n%swant\n%s", got, want)
	}
	for range 5 {
		m.AddIncr("a")
	}
	before := m.Clone()
	m.AddBase("a", false)
	m.RetireIncr(1)
	want = "file a.4.base.aof seq 4 type b\nfile a.3.incr.aof seq 3 type h\nfile a.4.incr.aof seq 4 type h\nfile a.5.incr.aof seq 5 type h\n" +
		"file a.6.incr.aof seq 6 type h\nfile a.7.incr.aof seq 7 type h\nfile a.3.base.rdb seq 3 type h\n" + history + "file a.8.incr.aof seq 8 type i\n"
	if got := string(m.Append(nil)); got != want {
		t.Fatalf("after the third:\n%swant\n%s", got, want)
	}
	if len(before.Incr) != 6 || before.Base.Seq != 3 {
		t.Errorf("the copy changed: %+v, want 6 increments and base 3", before)
	}
	m.RetireIncr(0)
	if len(m.Incr) != 0 || m.AddIncr("a").Seq != 9 {
		t.Errorf("the numbers do not go on: %+v; want no increments, and 9 as the next number", m)
	}
}

func FuzzManifest(f *testing.F) {
	f.Add([]byte("file \"f\\x00 3\" seq 1 type b\nfile f2 seq 1 type h\n# x\nfile f2 seq 4 type i\n"))
	mutate.Fuzz(f, func(t *testing.T, text []byte) {
		m, err := ParseManifest(text)
		if err != nil {
			return
		}
		again := m.Append(nil)
		if len(again) == 0 {
			return
		}
		back, err := ParseManifest(again)
		if err != nil {
			var bad *ManifestError
			if errors.As(err, &bad) && bad.Line == 0 {
				return // quotes have made a line too long
			}
			t.Fatalf("%q was written as %q: %v", text, again, err)
		}
		if got := back.Append(nil); string(got) != string(again) {
			t.Fatalf("%q, written again: %q", again, got)
		}
	})
}
