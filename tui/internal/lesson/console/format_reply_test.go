package console

import (
	"strings"
	"testing"

	"redislab/node/resp"
	"redislab/tui/internal/lesson/transcript"
)

func TestHistory(t *testing.T) {
	var h History
	for _, l := range []string{"GET a", "GET b", "GET b"} {
		h.Add(l)
	}
	steps := []struct{ got, want string }{
		{h.Back("draft"), "GET b"}, {h.Back("GET b"), "GET a"}, {h.Back("GET a"), "GET a"},
		{h.Forward("GET a"), "GET b"}, {h.Forward("GET b"), "draft"}, {h.Forward("draft"), "draft"},
	}
	for i, s := range steps {
		if s.got != s.want {
			t.Errorf("step %d: %q, want %q", i, s.got, s.want)
		}
	}
}

// A value of many megabytes must not delay the screen.
func TestLongValueIsCut(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	long := resp.Value{Kind: resp.BulkString, Text: strings.Repeat("\x00", 1<<20)}
	m.log.Reply(FormatFor([]string{"GET", "k"}, long))
	m.log.Reply(FormatFor([]string{"MGET", "k"}, resp.Value{Kind: resp.Array, Items: []resp.Value{long}}))
	lines := m.outputLines()
	if len(lines) != 2 || len(lines[0])+len(lines[1]) > 3*transcript.MaxLineBytes || !strings.HasSuffix(lines[0], "…") {
		t.Errorf("%d lines; want 2 shortened lines, the first ending with %q", len(lines), "…")
	}
}

func TestPrintableKeepsTheTerminalSafe(t *testing.T) {
	got := transcript.Printable("a\x1b[31mred\x07\r\nb\tc\x7f\xff中")
	if want := "a·[31mred·\nb c··中"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
