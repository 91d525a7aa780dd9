package widget_test

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/google/go-cmp/cmp"
	"github.com/muesli/termenv"

	"redislab/tui/internal/ui/widget"
)

func plainTheme() *widget.Theme {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	return widget.NewTheme(r, true, true)
}

func TestWrap(t *testing.T) {
	for _, c := range []struct {
		name, in string
		width    int
		want     []string
	}{
		{"short stays", "hello", 10, []string{"hello"}},
		{"blanks", "the quick brown fox", 10, []string{"the quick", "brown fox"}},
		{"long word is cut", "abcdefghij", 4, []string{"abcd", "efgh", "ij"}},
		{"chinese breaks anywhere", "复制是单向的", 6, []string{"复制是", "单向的"}},
		{"no comma at line start", "复制是，单向", 6, []string{"复制", "是，单", "向"}},
		{"no bracket at line end", "副本（replica）只读", 11, []string{"副本", "（replica）", "只读"}},
		{"latin word in chinese stays whole", "用REPLICAOF命令", 10, []string{"用", "REPLICAOF", "命令"}},
		{"list hangs", "• one two three", 9, []string{"• one two", "  three"}},
		{"numbers hang", "12. one two three", 12, []string{"12. one two", "    three"}},
		{"lines kept", "a\n\nb", 5, []string{"a", "", "b"}},
		{"styles are taken up again", "\x1b[1mbold text\x1b[0m end", 5, []string{"\x1b[1mbold\x1b[0m", "\x1b[1mtext\x1b[0m", "end"}},
		{"escape sequences are free", "\x1b[1mbold\x1b[0m text", 9, []string{"\x1b[1mbold\x1b[0m text"}},
	} {
		if diff := cmp.Diff(c.want, widget.WrapLines(c.in, c.width)); diff != "" {
			t.Errorf("%s: %s", c.name, diff)
		}
	}
}

// Wrap loses no text and no line exceeds the width, whatever the width is.
func TestWrapKeepsTextWithinWidth(t *testing.T) {
	in := "默认情况下，从节点（replica）是只读的：写入会得到 `READONLY` 错误。 By default a replica is read only, and averyveryverylongword too."
	squash := func(s string) string { return strings.NewReplacer(" ", "", "\n", "").Replace(s) }
	for width := 2; width < 90; width++ {
		out := widget.Wrap(in, width)
		for _, l := range strings.Split(out, "\n") {
			if widget.Width(l) > width {
				t.Fatalf("width %d: line of %d cells: %q, want at most %v", width, widget.Width(l), l, width)
			}
		}
		if squash(out) != squash(in) {
			t.Fatalf("width %d: text changed: %q, want squash(out) = squash(in)", width, out)
		}
	}
}

func TestOverlayKeepsWidthOverWideCharacters(t *testing.T) {
	back := []string{"复制复制复制复制", "abcdefghijklmnop", ""}
	for width := 5; width < 8; width++ {
		got := widget.Overlay(back, []string{strings.Repeat("x", width)}, 16)
		for _, l := range got[1:2] {
			if widget.Width(l) != 16 {
				t.Errorf("width %d: %q has %d cells, want 16", width, l, widget.Width(l))
			}
		}
		if l := widget.Overlay(back[:1], []string{strings.Repeat("x", width)}, 16)[0]; widget.Width(l) != 16 {
			t.Errorf("over chinese, %d: %q has %d cells, want 16", width, l, widget.Width(l))
		}
	}
}

func TestBox(t *testing.T) {
	got := widget.Box{Title: "Step", Note: "1/3", Width: 20, Height: 4, Focused: true}.Render(plainTheme(), []string{"hello", "a line that is too long"})
	want := []string{
		"┏━ Step ━━━━━━ 1/3 ━┓",
		"┃ hello            ┃",
		"┃ a line that is … ┃",
		"┗━━━━━━━━━━━━━━━━━━┛",
	}
	want[0] = "┏━ Step ━━━━━ 1/3 ━┓"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestFooterDropsFromTheMiddle(t *testing.T) {
	hints := []key.Binding{widget.KeyHint("enter", "run step"), widget.KeyHint("c", "console"), widget.KeyHint("f", "faults"), widget.KeyHint("?", "help")}
	for _, c := range []struct {
		width int
		want  string
	}{
		{60, " [enter] run step · c console · f faults · ? help"},
		{38, " [enter] run step · c console · ? help"},
		{28, " [enter] run step · ? help"},
	} {
		if got := strings.TrimRight(widget.Footer(plainTheme(), hints, c.width), " "); got != c.want {
			t.Errorf("width %d: got %q, want %q", c.width, got, c.want)
		}
	}
}

func TestMenuSkipsDisabled(t *testing.T) {
	m := widget.NewMenu("Faults", []widget.MenuItem{{Key: "d", Label: "delay", DisabledReason: "not here"}, {Key: "k", Label: "kill"}, {Key: "r", Label: "restart"}})
	if m.Cursor != 1 {
		t.Fatalf("cursor starts at %d, want 1", m.Cursor)
	}
	m, got := m.Update(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("d")})
	if got != widget.NothingPicked {
		t.Errorf("disabled item was picked: %d, want %v", got, widget.NothingPicked)
	}
	m, _ = m.Update(tea.KeyMsg{Type: tea.KeyDown})
	if _, got = m.Update(tea.KeyMsg{Type: tea.KeyEnter}); got != 2 {
		t.Errorf("enter picked %d, want 2", got)
	}
	if _, got = m.Update(tea.KeyMsg{Type: tea.KeyEsc}); got != widget.MenuClosed {
		t.Errorf("esc gave %d, want Closed", got)
	}
	for _, l := range m.View(plainTheme(), 24, 10) {
		if widget.Width(l) > 24 {
			t.Errorf("line wider than allowed: %q, want Width(l) at most 24", l)
		}
	}
}

// A phrase has a single style, so code keeps its backquotes only without colour.
func TestMarkdownInline(t *testing.T) {
	const text = "Send `PING`"
	if got := widget.NewMarkdown(plainTheme()).Inline(text); got != text {
		t.Errorf("without colour: %q", got)
	}
	if got := widget.NewMarkdown(&widget.Theme{}).Inline(text); got != "Send PING" {
		t.Errorf("with colour: %q, want %q", got, "Send PING")
	}
}

func TestMarkdown(t *testing.T) {
	md := widget.NewMarkdown(plainTheme())
	got := md.Lines("Type `SET k v`. **Bold** text.\n\n- first item that wraps here\n- 第二\n\n1. one\n\n```\nGET k\n```\n", 24)
	want := []string{"Type `SET k v`. Bold", "text.", "", "• first item that wraps", "  here", "• 第二", "", "1. one", "", "  GET k"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Red stands for errors, so code in prose has the accent colour.
func TestCodeIsNotRed(t *testing.T) {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.ANSI256)
	theme := widget.NewTheme(r, true, false)
	got := strings.Join(widget.NewMarkdown(theme).Lines("Kill `node-1`.", 40), "")
	if !strings.Contains(got, "\x1b[38;5;14mnode-1") && !strings.Contains(got, "\x1b[96mnode-1") {
		t.Errorf("got %q, want node-1 in bright cyan", got)
	}
}

func TestPager(t *testing.T) {
	p := &widget.Pager{Title: "INFO"}
	for i := range 30 {
		p.Text = append(p.Text, fmt.Sprint("line ", i))
	}
	p.SetSize(40, 12) // ten lines
	key := func(k tea.KeyType) (bool, bool) { return p.HandleKey(tea.KeyMsg{Type: k}) }
	sees := func(want string) {
		t.Helper()
		if lines := p.View(plainTheme()); !strings.Contains(lines[1], want+" ") {
			t.Errorf("the first line is %q, want %q", lines[1], want)
		}
	}
	sees("line 0")
	key(tea.KeyEnter)
	sees("line 10")
	key(tea.KeyUp)
	sees("line 9")
	key(tea.KeyEnd)
	sees("line 20")
	if closed, _ := key(tea.KeyPgDown); closed {
		t.Error("page down at the end closes the pager")
	}
	if closed, _ := key(tea.KeyEnter); !closed {
		t.Error("enter at the end does not close the pager")
	}
	if closed, taken := p.HandleKey(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("g")}); closed || taken {
		t.Error("a letter is not left to the console")
	}
	p.SetSize(40, 40)
	sees("line 0")
}

func TestMenuWithTwoColumns(t *testing.T) {
	m := widget.NewMenu("Menu", []widget.MenuItem{{Label: "first"}, {Label: "second"}, {Label: "third"}})
	m.HasTwoColumns = true
	for width, want := range map[int][]string{40: {"first third", "second"}, 20: {"first", "second", "third"}} {
		lines := m.View(plainTheme(), width, 10)
		var got []string
		for _, line := range lines[1 : len(lines)-1] {
			got = append(got, strings.Join(strings.Fields(strings.Trim(line, "┃│▸ ")), " "))
		}
		if !cmp.Equal(got, want) || widget.Width(lines[0]) > width {
			t.Errorf("in %d cells, want the rows %q:\n%s", width, want, strings.Join(lines, "\n"))
		}
	}
	for _, c := range []struct {
		key  tea.KeyType
		want int
	}{{tea.KeyRight, 2}, {tea.KeyLeft, 0}, {tea.KeyDown, 1}, {tea.KeyRight, 2}} {
		m, _ = m.Update(tea.KeyMsg{Type: c.key})
		if _, got := m.Update(tea.KeyMsg{Type: tea.KeyEnter}); got != c.want {
			t.Errorf("after %v, enter picks %d, want %d", c.key, got, c.want)
		}
	}
}
