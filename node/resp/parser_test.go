package resp

import (
	"bufio"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"redislab/node/testkit/mutate"
)

func bulkValue(s string) Value { return Value{Kind: BulkString, Text: s} }

// parseCases are values as they are received, and the parsed results.
var parseCases = []struct {
	in   string
	want Value
}{
	{"+PONG\r\n", Value{Kind: SimpleString, Text: "PONG"}},
	{"-ERR no\r\n", Value{Kind: SimpleError, Text: "ERR no"}},
	{":-12\r\n", Value{Kind: Integer, Int: -12}},
	{":9223372036854775807\r\n", Value{Kind: Integer, Int: 1<<63 - 1}},
	{"$3\r\na\nb\r\n", bulkValue("a\nb")},
	{"$2\r\n\r\n\r\n", bulkValue("\r\n")},
	{"$0\r\n\r\n", bulkValue("")},
	{"$-1\r\n", Value{Kind: BulkString, Null: true}},
	{"*-1\r\n", Value{Kind: Array, Null: true}},
	{"*0\r\n", Value{Kind: Array}},
	{"*2\r\n:1\r\n*1\r\n$1\r\nx\r\n", Value{Kind: Array, Items: []Value{{Kind: Integer, Int: 1}, {Kind: Array, Items: []Value{bulkValue("x")}}}}},
	{"_\r\n", Value{Kind: Null, Null: true}},
	{"#t\r\n", Value{Kind: Boolean, Int: 1}},
	{"#f\r\n", Value{Kind: Boolean}},
	{",1.5\r\n", Value{Kind: Double, Text: "1.5"}},
	{"(123456789012345678901\r\n", Value{Kind: BigNumber, Text: "123456789012345678901"}},
	{"!5\r\nERR x\r\n", Value{Kind: BulkError, Text: "ERR x"}},
	{"=6\r\ntxt:ab\r\n", Value{Kind: VerbatimString, Text: "txt:ab"}},
	{"%1\r\n+a\r\n:1\r\n", Value{Kind: Map, Items: []Value{{Kind: SimpleString, Text: "a"}, {Kind: Integer, Int: 1}}}},
	{"~1\r\n$1\r\nx\r\n", Value{Kind: Set, Items: []Value{bulkValue("x")}}},
	{">1\r\n$1\r\nx\r\n", Value{Kind: Push, Items: []Value{bulkValue("x")}}},
	{"|1\r\n+a\r\n*1\r\n:1\r\n|0\r\n*2\r\n|1\r\n:1\r\n:2\r\n:3\r\n:4\r\n", Value{Kind: Array, Items: []Value{{Kind: Integer, Int: 3}, {Kind: Integer, Int: 4}}}},
}

func TestParse(t *testing.T) {
	for _, c := range parseCases {
		v, used, err := Parse([]byte(c.in + "rest"))
		if diff := cmp.Diff(c.want, v); diff != "" || used != len(c.in) || err != nil {
			t.Errorf("%q: %d bytes, %v\n%s\nwant %d bytes and no difference", c.in, used, err, diff, len(c.in))
		}
		var p Parser
		for cut := range len(c.in) {
			if _, used, err := p.Next([]byte(c.in[:cut])); used != 0 || err != nil {
				t.Errorf("%q: %d bytes of it: used %d, %v; want 0", c.in, cut, used, err)
			}
		}
		if v, used, err := p.Next([]byte(c.in)); !cmp.Equal(v, c.want) || used != len(c.in) || err != nil {
			t.Errorf("%q byte by byte: %+v, %d bytes, %v; want %+v, %d bytes", c.in, v, used, err, c.want, len(c.in))
		}
	}
}

func TestParseRefuses(t *testing.T) {
	for _, in := range []string{
		"\r\n", "hello\r\n", ":x\r\n", ":1\n\r\n", ":9223372036854775808\r\n", "#x\r\n", "$x\r\n", "$-2\r\n", "$99999999999\r\n", "*x\r\n", "*-5\r\n", "%-1\r\n",
		"*99999999999\r\n", "$" + strings.Repeat("1", 40), strings.Repeat("*1\r\n", 100),
	} {
		if v, used, err := Parse([]byte(in)); !errors.Is(err, ErrProtocol) || used != 0 {
			t.Errorf("%.40q: %+v, %d bytes, %v; want ErrProtocol and 0 bytes", in, v, used, err)
		}
	}
	small := Parser{Max: 20}
	for _, in := range []string{"+" + strings.Repeat("x", 30), "$21\r\n", "*21\r\n", "$15\r\n" + strings.Repeat("x", 17), "*3\r\n$3\r\nabc\r\n$3\r\nabc\r\n"} {
		if _, _, err := small.Next([]byte(in)); !errors.Is(err, ErrProtocol) {
			t.Errorf("%q is longer than 20 bytes: %v; want %v", in, err, ErrProtocol)
		}
		small = Parser{Max: 20}
	}
}

// TestParserScansInputOnce passes a value of many items and a long line in small pieces. What was parsed before must not be parsed again with
// each piece.
func TestParserScansInputOnce(t *testing.T) {
	const items = 300_000
	for _, text := range []string{"*300000\r\n" + strings.Repeat(":1\r\n", items), "+" + strings.Repeat("x", 4*items) + "\r\n"} {
		in := []byte(text)
		var p Parser
		for at := 10; at < len(in); at += 10 {
			if _, used, err := p.Next(in[:at:at]); used != 0 || err != nil {
				t.Fatalf("%d bytes: used %d, %v; want 0", at, used, err)
			}
		}
		if v, used, err := p.Next(in); used != len(in) || err != nil || len(v.Items)+len(v.Text) < items {
			t.Errorf("%.10q: used %d of %d, %v; want all of it, with %d items", in, used, len(in), err, items)
		}
	}
}

func TestReadValue(t *testing.T) {
	var all strings.Builder
	for _, c := range parseCases {
		all.WriteString(c.in)
	}
	long := strings.Repeat("long ", 2000)
	all.WriteString("$10000\r\n" + long + "\r\n+after\r\n$5\r\nab")
	for name, from := range map[string]func(io.Reader) io.Reader{
		"whole": func(r io.Reader) io.Reader { return r }, "byte by byte": iotest.OneByteReader, "in halves": iotest.HalfReader,
	} {
		r := bufio.NewReader(from(strings.NewReader(all.String())))
		for _, c := range parseCases {
			if v, err := ReadValue(r); !cmp.Equal(v, c.want) || err != nil {
				t.Errorf("%s: %q is read as %+v, %v; want %+v", name, c.in, v, err, c.want)
			}
		}
		if v, err := ReadValue(r); v.Text != long || err != nil {
			t.Errorf("%s: a long text is read as %.20q…, %v; want %.20q…", name, v.Text, err, long)
		}
		if line, err := r.ReadString('\n'); line != "+after\r\n" || err != nil {
			t.Errorf("%s: behind the value is %q, %v; want %q", name, line, err, "+after\r\n")
		}
		if _, err := ReadValue(r); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%s: half a value: %v; want %v", name, err, io.ErrUnexpectedEOF)
		}
	}
	if _, err := ReadValue(bufio.NewReader(strings.NewReader(""))); !errors.Is(err, io.EOF) {
		t.Errorf("nothing: got %v, want %v", err, io.EOF)
	}
}

func FuzzParser(f *testing.F) {
	for _, c := range parseCases {
		f.Add([]byte(c.in), 2)
	}
	mutate.Fuzz(f, func(t *testing.T, data []byte, size int) {
		want, used, err := Parse(data)
		if used > len(data) || used < 0 || err != nil && used != 0 {
			t.Fatalf("used %d of %d, %v; want a count within the input, and 0 after an error", used, len(data), err)
		}
		_ = want.String() + want.Raw() // must not fail either
		if size <= 0 || size > len(data) {
			return
		}
		var p Parser
		for at := 0; ; at = min(at+size, len(data)) {
			v, n, pieces := p.Next(data[:at:at])
			if n > 0 || pieces != nil || at == len(data) {
				if n != used || (pieces != nil) != (err != nil) || !cmp.Equal(v, want) {
					t.Fatalf("at once %+v, %d, %v; in pieces of %d %+v, %d, %v", want, used, err, size, v, n, pieces)
				}
				return
			}
		}
	})
}
