package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/widget"
)

// fakeNode answers each command with a reply from its table, over a pipe.
type fakeNode map[string]string

func (f fakeNode) dial(_ context.Context, addr string) (net.Conn, error) {
	if f == nil {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connect: connection refused")}
	}
	ours, other := net.Pipe()
	go f.serve(other, addr, func(string) {})
	return ours, nil
}

// serve answers the commands on a connection and passes each to heard.
func (f fakeNode) serve(conn net.Conn, addr string, received func(line string)) {
	defer func() { _ = conn.Close() }()
	r := bufio.NewReader(conn)
	for {
		cmd, err := resp.ReadValue(r)
		if err != nil {
			return
		}
		line := strings.Join(cmd.Strings(), " ")
		received(line)
		reply, ok := f[line]
		if !ok {
			reply = "-ERR unknown at " + addr + "\r\n"
		}
		if reply == "hang" {
			_, _ = io.Copy(io.Discard, r)
			return
		}
		if _, err := io.WriteString(conn, reply); err != nil {
			return
		}
	}
}

func testModel(f fakeNode) Model {
	m := New(f.dial, say.En, transcript.New())
	m.SetTargets([]Target{{ID: "node-1", Addr: "127.0.0.1:7001"}, {ID: "node-2", Addr: "127.0.0.1:7002"},
		{ID: "lab", Line: func(_ context.Context, line string) (string, error) {
			if line == "bad" {
				return "", errors.New("no such thing")
			}
			return "did " + line, nil
		}}})
	return m
}

func pressKeys(t *testing.T, m Model, ks ...tea.KeyMsg) (Model, tea.Cmd) {
	t.Helper()
	var cmd tea.Cmd
	for _, k := range ks {
		m, cmd = m.Update(k)
	}
	return m, cmd
}

func textKey(s string) tea.KeyMsg { return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(s)} }

var enterKey = tea.KeyMsg{Type: tea.KeyEnter}

// submitLine types a line, presses enter and waits for the result.
func submitLine(t *testing.T, m Model, line string) Model {
	t.Helper()
	m, cmd := pressKeys(t, m, textKey(line), enterKey)
	for cmd != nil {
		m, cmd = m.Update(cmd())
	}
	return m
}

func plainTheme() *widget.Theme {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	return widget.NewTheme(r, true, true)
}

// outputLines returns the transcript, neither wrapped nor folded.
func (m Model) outputLines() (lines []string) {
	style := transcript.Style{Theme: plainTheme(), Width: 2 * transcript.MaxLineBytes, ReplyRows: 20_000}
	for id := range m.log.Next() {
		if e := m.log.Entry(id); e != nil {
			lines = append(lines, e.Lines(style)...)
		}
	}
	return lines
}

func (m Model) lastOutputLine() string {
	lines := m.outputLines()
	return lines[len(lines)-1]
}

// window returns the transcript as a small screen shows it.
func (m Model) window(width int) transcript.Window {
	style := transcript.Style{Theme: plainTheme(), Width: width, ReplyRows: 6}
	return m.log.Window(transcript.Frame{Style: style, Height: 8})
}

func screen(m Model) string {
	return strings.Join(append(m.window(80).Lines, m.View(plainTheme(), 80, []string{"type"})...), "\n")
}

// "@node-2 GET k" is for one line, as the help says. "@lab" alone moves the prompt, which shows where the next line goes.
func TestLinesGoToTheTarget(t *testing.T) {
	m := testModel(fakeNode{"SET k v": "+OK\r\n", "GET k": "$1\r\nv\r\n"})
	defer m.Close()
	m = submitLine(t, m, "SET k v")
	m = submitLine(t, m, "@node-2 GET k")
	m = submitLine(t, m, "NOPE")
	m = submitLine(t, m, "@nobody PING")
	m = submitLine(t, m, "@lab kill master")
	m = submitLine(t, m, "@lab")
	m = submitLine(t, m, "bad")
	want := []string{
		"node-1> SET k v", "OK",
		"node-2> GET k", `"v"`,
		"node-1> NOPE", "(error) ERR unknown at 127.0.0.1:7001",
		"node-1> @nobody PING", "(error) @nobody stands for no single node. Use one of @node-1, @node-2, @lab",
		"lab> kill master", "did kill master",
		"node-1> @lab",
		"lab> bad", "(error) no such thing",
	}
	if got := strings.Join(m.outputLines(), "\n"); got != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", got, strings.Join(want, "\n"))
	}
	if lines := strings.Split(screen(m), "\n"); len(lines) != 9 || strings.TrimRight(lines[8], " ") != "lab> ▏type" {
		t.Errorf("screen of %d lines ends with %q; want len(lines) = 9, strings.TrimRight(lines[8], \" \") = %q",
			len(lines), lines[len(lines)-1], "lab> ▏type")
	}
}

// A complete command of the lab needs no "@lab". For an incomplete one, the console shows a line that works.
func TestACommandOfTheLabAtANode(t *testing.T) {
	m := testModel(fakeNode{"kill": "-ERR unknown command 'kill'\r\n", "kil node-2": "-ERR unknown command 'kil'\r\n"})
	defer m.Close()
	for _, line := range []string{"kill node-2", "kil node-2", "kill"} {
		m = submitLine(t, m, line)
	}
	want := []string{
		"lab> kill node-2", "did kill node-2",
		"node-1> kil node-2", "(error) ERR unknown command 'kil'",
		"node-1> kill", "(error) ERR unknown command 'kill'",
		"A command for the lab, not for a node. Type: @lab kill node-1",
	}
	if got := m.outputLines(); !slices.Equal(got, want) {
		t.Errorf("output = %q, want %q", got, want)
	}
}

// A role stands for the node that has it now.
func TestATargetIsNamedByItsRole(t *testing.T) {
	m := testModel(fakeNode{"PING": "+PONG\r\n"})
	defer m.Close()
	roles := func(roles ...string) {
		ts := slices.Clone(m.targets)
		for i, r := range roles {
			ts[i].Role = r
		}
		m.SetTargets(ts)
	}
	roles("replica", "master")
	if m = submitLine(t, m, "@master"); m.Target().ID != "node-2" {
		t.Errorf("@master is %s, want %q", m.Target().ID, "node-2")
	}
	roles("master", "replica")
	if m = submitLine(t, m, "@master"); m.Target().ID != "node-1" {
		t.Errorf("@master is %s after a failover, want %q", m.Target().ID, "node-1")
	}
	roles("master", "master")
	m = submitLine(t, m, "@master PING")
	const want = "(error) there is more than one master: node-1, node-2. Name one, as in @node-1"
	if got := m.lastOutputLine(); got != want {
		t.Errorf("with two masters: %q, want %q", got, want)
	}
}

func TestHistoryKeysAndTargetKey(t *testing.T) {
	m := testModel(fakeNode{"PING": "+PONG\r\n"})
	defer m.Close()
	m = submitLine(t, m, "PING")
	m, _ = pressKeys(t, m, textKey("GE"), tea.KeyMsg{Type: tea.KeyUp})
	if m.input.Value() != "PING" {
		t.Errorf("up gives %q, want %q", m.input.Value(), "PING")
	}
	m, _ = pressKeys(t, m, tea.KeyMsg{Type: tea.KeyDown}, tea.KeyMsg{Type: tea.KeyCtrlT})
	if m.input.Value() != "GE" || m.Target().ID != "node-2" {
		t.Errorf("down gives %q, ctrl+t %q; want m.input.Value() = %q, m.Target().ID = %q", m.input.Value(), m.Target().ID, "GE", "node-2")
	}
}

// Only a reply that doesn't fit together with its command is folded.
func TestLongReplyIsFolded(t *testing.T) {
	for output, want := range map[string]int{
		strings.Repeat("line\n", 7):      0,
		strings.Repeat("line\n", 8):      8,
		strings.Repeat("x", 60*7):        0,
		strings.Repeat("x", 60*7+1):      1,
		strings.Repeat("line\n", 30_000): 10_001, // with a note about the rest
	} {
		m, _ := testModel(nil).Update(DoneMsg{Output: output})
		if _, got := m.window(60).Unfold(); len(got) != want {
			t.Errorf("%d bytes unfold to %d lines, want %d", len(output), len(got), want)
		}
	}
}

func TestWaitingCanBeInterrupted(t *testing.T) {
	m := testModel(fakeNode{"BLPOP q 0": "hang"})
	defer m.Close()
	m, cmd := pressKeys(t, m, textKey("BLPOP q 0"), enterKey)
	if !strings.Contains(screen(m), "waiting") || !m.Busy() {
		t.Errorf("waiting is not shown:\n%s", screen(m))
	}
	got := make(chan tea.Msg, 1)
	go func() { got <- cmd() }()
	m.Interrupt()
	m, _ = m.Update(<-got)
	if m.Busy() || !strings.HasSuffix(strings.Join(m.outputLines(), "\n"), "(given up)") {
		t.Errorf("after giving up: %q; want an idle console that ends with %q", m.outputLines(), "(given up)")
	}
}

func TestUnreachableNode(t *testing.T) {
	m := submitLine(t, testModel(nil), "PING")
	if want := "Could not connect to Redis at 127.0.0.1:7001: Connection refused"; m.outputLines()[1] != want {
		t.Errorf("got %q, want %q", m.outputLines()[1], want)
	}
}

func TestViewFitsItsSize(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	for i := range 50 {
		m.Print(fmt.Sprintf("%d 复制是单向的：从节点不接受客户端写入 %s", i, strings.Repeat("x", i*3)))
	}
	m.input.SetValue(strings.Repeat("很长的一行", 30))
	for width := 20; width < 100; width += 7 {
		lines := append(m.window(width).Lines, m.View(plainTheme(), width, nil)...)
		if len(lines) != 9 {
			t.Fatalf("width %d: %d lines, want 9", width, len(lines))
		}
		for _, l := range lines {
			if widget.Width(l) > width {
				t.Errorf("width %d: %q has %d cells, want at most %v", width, l, widget.Width(l), width)
			}
		}
	}
}

func TestTheOutputIsLimitedInBytes(t *testing.T) {
	const maxOutputBytes = 256<<10 + transcript.MaxLineBytes
	m := testModel(nil)
	m.printOutput(&job{openLine: strings.Repeat(strings.Repeat("x", transcript.MaxLineBytes)+"\n", 50) + "last"}, true)
	kept := strings.Join(m.outputLines(), "")
	if len(kept) > maxOutputBytes || !strings.HasSuffix(kept, "xlast") {
		t.Errorf("the console keeps %d bytes, want the last %d at most", len(kept), maxOutputBytes)
	}
}
