package widget

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/x/ansi"
)

// To find what is under the pointer, the screen is drawn once more with marks around its targets. A mark looks like a style, so it has no
// width and survives cutting and joining. The terminal never gets these marks.
const (
	targetStart = "\x1b[999;%dm"
	targetEnd   = "\x1b[999;m"
)

var targetPattern = regexp.MustCompile(`\x1b\[999;(\d*)m`)

// Pointer is a click or a turn of the wheel, with what is under the pointer.
type Pointer struct {
	Scroll  int       // -1 for up, 1 for down, 0 for a click
	Targets []tea.Msg // see Theme.Target; the outermost first
	Word    string
}

// Keys is the target of a click that stands for these keys.
type Keys []tea.KeyMsg

// SplitRunes returns one key for each letter, since letters that are typed quickly arrive as one message. A paste stays whole.
func SplitRunes(msg tea.KeyMsg) (keys Keys) {
	if msg.Paste || msg.Type != tea.KeyRunes || len(msg.Runes) < 2 {
		return Keys{msg}
	}
	for _, r := range msg.Runes {
		keys = append(keys, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune{r}, Alt: msg.Alt})
	}
	return keys
}

// Press returns the keys with these names. It leaves out names such as "↑↓", which stand for several keys.
func Press(names ...string) (keys Keys) {
	special := map[string]tea.KeyType{"enter": tea.KeyEnter, "esc": tea.KeyEsc, "tab": tea.KeyTab, "space": tea.KeySpace, "f1": tea.KeyF1,
		"↑": tea.KeyUp, "↓": tea.KeyDown, "←": tea.KeyLeft, "→": tea.KeyRight, "ctrl+t": tea.KeyCtrlT, "ctrl+s": tea.KeyCtrlS}
	for _, name := range names {
		if key, ok := special[name]; ok {
			keys = append(keys, tea.KeyMsg{Type: key})
		} else if len(name) == 1 || len(name) == 2 && name[0] == '/' {
			keys = append(keys, SplitRunes(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(name)})...)
		}
	}
	return keys
}

// Arrows returns the keys that move a cursor from one row to another, if it stops only at selectable rows.
func Arrows(from, to int, selectable func(row int) bool) (keys Keys) {
	step, key := 1, tea.KeyDown
	if to < from {
		step, key = -1, tea.KeyUp
	}
	for from != to {
		from += step
		if selectable(from) {
			keys = append(keys, tea.KeyMsg{Type: key})
		}
	}
	return keys
}

// Target makes a part of a line stand for msg when the pointer is on it.
func (t *Theme) Target(text string, msg tea.Msg) string {
	if t.targets == nil {
		return text
	}
	t.targets = append(t.targets, msg)
	return fmt.Sprintf(targetStart, len(t.targets)-1) + text + targetEnd
}

// Locate draws the screen and returns what is in one of its cells.
func (t *Theme) Locate(draw func() string, x, y int) (p Pointer) {
	t.targets = []tea.Msg{}
	defer func() { t.targets = nil }()
	lines := strings.Split(draw(), "\n")
	if y < 0 || y >= len(lines) {
		return p
	}
	line := lines[y]
	for _, at := range targetPattern.FindAllStringSubmatchIndex(line, -1) {
		if Width(line[:at[0]]) > x {
			break
		}
		if i, err := strconv.Atoi(line[at[2]:at[3]]); err == nil && i < len(t.targets) {
			p.Targets = append(p.Targets, t.targets[i])
		} else {
			p.Targets = p.Targets[:max(0, len(p.Targets)-1)]
		}
	}
	p.Targets = slices.DeleteFunc(p.Targets, func(msg tea.Msg) bool { return msg == nil })
	p.Word = wordAt(ansi.Strip(line), x)
	return p
}

var wordPattern = regexp.MustCompile(`[\w-]+`)

func wordAt(line string, x int) string {
	for _, at := range wordPattern.FindAllStringIndex(line, -1) {
		if Width(line[:at[0]]) <= x && x < Width(line[:at[1]]) {
			return line[at[0]:at[1]]
		}
	}
	return ""
}
