package resp

import (
	"strings"
	"testing"
)

func TestAppendCommand(t *testing.T) {
	long := strings.Repeat("x", 12)
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "*0\r\n"},
		{[]string{"GET", ""}, "*2\r\n$3\r\nGET\r\n$0\r\n\r\n"},
		{[]string{"ECHO", "a\r\n\x00"}, "*2\r\n$4\r\nECHO\r\n$4\r\na\r\n\x00\r\n"},
		{strings.Split("a b c d e f g h i "+long, " "), "*10\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n$1\r\nd\r\n$1\r\ne\r\n$1\r\nf\r\n$1\r\ng\r\n$1\r\nh\r\n$1\r\ni\r\n$12\r\n" + long + "\r\n"},
	} {
		var argv [][]byte
		for _, a := range c.args {
			argv = append(argv, []byte(a))
		}
		if got := string(AppendCommand([]byte("+"), c.args...)); got != "+"+c.want {
			t.Errorf("strings %q: got %q, want %q", c.args, got, c.want)
		}
		if got := string(AppendCommand([]byte("+"), argv...)); got != "+"+c.want {
			t.Errorf("bytes %q: got %q, want %q", c.args, got, c.want)
		}
	}
}

// TestAppendCommandAllocates checks that the replication stream and the append-only file cause no garbage.
func TestAppendCommandAllocates(t *testing.T) {
	buf := make([]byte, 0, 100)
	argv := [][]byte{[]byte("SET"), []byte("key:000000000001"), []byte("a value")}
	if n := testing.AllocsPerRun(100, func() { buf = AppendCommand(buf[:0], argv...) }); n != 0 {
		t.Errorf("%v allocations for bytes, want 0", n)
	}
	if n := testing.AllocsPerRun(100, func() { buf = AppendCommand(buf[:0], "SET", "key:000000000001", "a value") }); n != 0 {
		t.Errorf("%v allocations for strings, want 0", n)
	}
}

func BenchmarkAppendCommand(b *testing.B) {
	buf := make([]byte, 0, 100)
	argv := [][]byte{[]byte("SET"), []byte("key:000000000001"), []byte("abc")}
	for b.Loop() {
		buf = AppendCommand(buf[:0], argv...)
	}
}
