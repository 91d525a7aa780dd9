package transcript

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/testkit/golden"
)

func frame(height int, ending ...string) Frame {
	style := Style{Theme: golden.PlainTheme(), Lang: kit.En, Width: 40, ReplyRows: 3}
	return Frame{Style: style, Height: height, Ending: ending}
}

// logOf returns a transcript with a line for each letter, and a gap for each space.
func logOf(letters string) *Log {
	l := New()
	for _, letter := range letters {
		l.Say(Plain, strings.TrimSpace(string(letter)))
	}
	return l
}

func wantWindow(t *testing.T, w Window, want string, hasUnread bool) {
	t.Helper()
	if got := strings.Join(w.Lines, "|"); got != want || w.HasUnread() != hasUnread {
		t.Errorf("window = %q, unread: %v; want %q, %v", got, w.HasUnread(), want, hasUnread)
	}
}

func TestPresentedLinesAreReadInOrder(t *testing.T) {
	l, f := logOf("abcde"), frame(3, "?", "1")
	l.Present(1)
	wantWindow(t, l.Window(f), "a|b|c", true)
	l.Window(f).ReadOn()
	wantWindow(t, l.Window(f), "d|e", true) // the question stays whole
	l.Window(f).ReadOn()
	wantWindow(t, l.Window(f), "e|?|1", false)
}

func TestUnreadLinesSurviveACommand(t *testing.T) {
	l, f := logOf("abcde"), frame(3)
	l.Present(1)
	l.Window(f).MarkRead()
	l.Follow()
	l.Reply("x\ny\nz")
	wantWindow(t, l.Window(f), "x|y|z", true)
	l.Window(f).ReadOn()
	wantWindow(t, l.Window(f), "d|e|x", true)
}

func TestBlankLinesGiveWay(t *testing.T) {
	l := logOf("a b c")
	l.Present(1)
	wantWindow(t, l.Window(frame(4)), "a|b||c", false)
}

func TestScrollingReachesEarlierPages(t *testing.T) {
	l, f := logOf("abcd"), frame(3)
	l.NewPage()
	l.Say(Plain, "e")
	wantWindow(t, l.Window(f), "e", false)
	l.Window(f).Scroll(-3)
	wantWindow(t, l.Window(f), "b|c|d", false)
	l.Say(Plain, "f")
	l.Present(l.Next() - 1)
	wantWindow(t, l.Window(f), "b|c|d", true)
	l.Window(f).Scroll(2)
	l.Say(Plain, "g")
	wantWindow(t, l.Window(f), "e|f|g", false)
}

func TestALongReplyKeepsItsRelevantLines(t *testing.T) {
	const info = "# Replication\nrole:slave\nmaster_host:h\nmaster_port:1\nmaster_link_status:up\nslave_priority:100"
	l := New()
	l.SetSubject("Look at `master_link_status`.")
	l.Add(Command{"a> ", "INFO"})
	l.Reply(info)
	w := l.Window(frame(9))
	wantWindow(t, w, "a> INFO|# Replication|role:slave|master_link_status:up|… 3 of 6 lines; ctrl+o shows all", false)
	if command, lines := w.Unfold(); command != "a> INFO" || !slices.Equal(lines, strings.Split(info, "\n")) {
		t.Errorf("Unfold() = %q, %q; want the command and the whole reply", command, lines)
	}
}

func TestAProgramShowsItsEndAndThenItsVerdict(t *testing.T) {
	l := New()
	l.Output("[ERR] no\n1\n2\n")
	l.Output("3\n4\n")
	wantWindow(t, l.Window(frame(9)), "… 3 of 5 lines; ctrl+o shows all|2|3|4", false)
	l.EndOutput()
	wantWindow(t, l.Window(frame(9)), "[ERR] no|4|… 2 of 5 lines; ctrl+o shows all", false)
}

func TestMemoryIsBounded(t *testing.T) {
	l, large := logOf("a"), strings.Repeat(strings.Repeat("x", 999)+"\n", 400)
	l.Present(1)
	for i := range 2 * maxEntries {
		l.Add(Command{Line: fmt.Sprint(i)})
		if i%500 == 499 {
			l.Reply(large)
			l.Output(large)
		}
		if l.size > maxBytes || len(l.items) > maxEntries {
			t.Fatalf("%d entries have %d bytes, want at most %d and %d", len(l.items), l.size, maxEntries, maxBytes)
		}
	}
	l.Follow()
	w := l.Window(frame(9))
	if _, lines := w.Unfold(); !strings.Contains(lines[0], "left out: 137") || w.HasUnread() {
		t.Errorf("the output begins with %.50q, unread: %v; want a note, and nothing unread", lines[0], w.HasUnread())
	}
}

func TestEntriesFollowWidthAndLanguage(t *testing.T) {
	l, f := New(), frame(3)
	l.Add(Message{Text: kit.T("one two", "一二")})
	wantWindow(t, l.Window(f), "one two", false)
	f.Width = 4
	wantWindow(t, l.Window(f), "one|two", false)
	f.Lang = kit.Zh
	wantWindow(t, l.Window(f), "一二", false)
}

func TestDataCannotControlTheTerminal(t *testing.T) {
	l := New()
	l.Add(Command{Line: "\x1b[2J"})
	l.Reply("\x1b[2J")
	l.Output("\x1b[2J")
	l.Say(Plain, "\x1b[2J")
	wantWindow(t, l.Window(frame(9)), "·[2J|·[2J|·[2J|·[2J", false)
}

func TestFoldedNodesKeepTheirSlots(t *testing.T) {
	l, f := New(), frame(9)
	f.Width = 78
	node := strings.Repeat("a1", 20) + " 127.0.0.1:17003@27003 myself,master - 0 1798871721997 3 connected 10923-16383\n"
	l.Reply(strings.Repeat(node, 3))
	const want = "a1a1a1a1… 127.0.0.1:17003… myself,master - … 3 connected 10923-16383"
	if got := l.Window(f).Lines[0]; got != want {
		t.Errorf("line = %q, want %q", got, want)
	}
}

func TestAQuestionKeepsTheMastersWithTheirIDs(t *testing.T) {
	l, f, master := New(), frame(9), "M: "+strings.Repeat("a1", 20)
	f.Width = 78
	l.Output(master + "\n" + strings.Repeat("S: b\n", 5) + "How many slots?")
	wantWindow(t, l.Window(f), "… 2 of 7 lines; ctrl+o shows all|"+master+"|How many slots?", false)
}

func TestOnlyAGoodStartIsFolded(t *testing.T) {
	for last, want := range map[string]bool{"* Ready to accept connections": false, "# Bad directive": true} {
		l, f := New(), frame(10)
		f.FoldsStarts = true
		l.Output("# WARNING: databases\n* Loading\n" + last + "\n")
		l.EndOutput()
		got := strings.Join(l.Window(f).Lines, "|")
		if strings.Contains(got, "WARNING") != want || !strings.Contains(got, last) {
			t.Errorf("window = %q, want the last line, and the warning: %t", got, want)
		}
	}
}
