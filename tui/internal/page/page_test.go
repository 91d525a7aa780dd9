package page_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

// row is a heading if it is "#".
type row string

func (r row) Heading() bool { return r == "#" }

var rows = []row{"#", "a", "b", "#", "c", "d"}

func TestCursorSkipsHeadings(t *testing.T) {
	for _, c := range []struct {
		from   row
		action page.Action
		want   row
	}{
		{"a", page.Up, "a"}, {"c", page.Up, "b"}, {"b", page.Down, "c"}, {"d", page.Down, "d"},
		{"a", page.PageDown, "c"}, {"d", page.PageUp, "b"}, {"d", page.Home, "a"}, {"a", page.End, "d"},
		{"a", page.LaterStep, "c"}, {"c", page.LaterStep, "c"},
		{"d", page.EarlierStep, "c"}, {"c", page.EarlierStep, "a"},
	} {
		l := page.List[row]{Rows: rows, Cursor: slices.Index(rows, c.from)}
		if !l.HandleAction(c.action, 2) || l.Selected() != c.want {
			t.Errorf("action %d from %s selects %s, want %s", c.action, c.from, l.Selected(), c.want)
		}
	}
}

func TestListScrollsAndTakesClicks(t *testing.T) {
	theme, l := golden.PlainTheme(), page.List[row]{Rows: rows, Cursor: 4}
	draw := func() string {
		drawRow := func(i, _ int) string { return string(rows[i]) }
		return strings.Join(l.Draw(theme, widget.Box{Width: 20, Height: 5}, "empty", drawRow), "\n")
	}
	golden.Find(t, draw(), "3–4/4")
	for text, want := range map[string]string{"#": "[[]]", "c": "[[enter]]", "d": "[[down]]"} {
		x, y := golden.Find(t, draw(), text)
		if got := fmt.Sprint(theme.Locate(draw, x, y).Targets); got != want {
			t.Errorf("a click on %s presses %s, want %s", text, got, want)
		}
	}
	l.Rows = nil
	golden.Find(t, draw(), "empty")
}

func TestDetailsStandBesideTheListOnAWideScreen(t *testing.T) {
	c := page.NewCommon(golden.PlainTheme(), kit.En)
	size := func(width, height int) []string { return []string{fmt.Sprintf("%dx%d;", width, height)} }
	for width, want := range map[int]string{109: "109x16;\n109x5;", 110: "60x21;50x21;"} {
		c.SetSize(width, 24)
		if got := strings.Join(c.ListWithDetails(size, size, 5), "\n"); got != want {
			t.Errorf("panes at width %d = %q, want %q", width, got, want)
		}
	}
}

func TestStatusFollowsTheSearch(t *testing.T) {
	common, search := page.NewCommon(golden.PlainTheme(), kit.En), page.SearchQuery{Typing: true}
	for _, c := range []struct {
		key          tea.KeyMsg
		notice, want string
	}{
		{tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("a\n主从")}, "", " /a 主从▏"},
		{tea.KeyMsg{Type: tea.KeyBackspace}, "", " /a 主▏"},
		{tea.KeyMsg{Type: tea.KeyDown}, "notice", " notice"},
		{tea.KeyMsg{Type: tea.KeyEsc}, "", " hint"},
		{widget.Press("x")[0], "", " hint"},
	} {
		search.HandleKey(c.key)
		if got := common.ListStatus(c.notice, search, "hint"); got != c.want {
			t.Errorf("status after %v = %q, want %q", c.key, got, c.want)
		}
	}
}

func TestKeyMap(t *testing.T) {
	keys := page.WelcomeKeys().Without(page.PrimaryAction)
	if got := keys.Match(widget.Press("esc")[0]).Cmd()(); got != (page.LeavePage{}) {
		t.Errorf("esc sends %#v, want LeavePage", got)
	}
	if got := keys.FooterHint(kit.En, page.GoBack, "").Help().Key; got != "q" {
		t.Errorf("the footer's key for going back = %q, want q", got)
	}
	if help := keys.Help(kit.En); len(help) != 3 || help[0].Help().Key != "↑ k ↓ j" {
		t.Errorf("help = %v, want three entries, with one for all moves", help)
	}
}

func TestBackendLabel(t *testing.T) {
	for want, common := range map[string]page.Common{
		"":                  {Backend: "inproc"},
		"proc":              {Backend: "proc"},
		"Valkey 9":          {Backend: "redis", ServerVersion: "Valkey 9"},
		"docker (Valkey 9)": {Backend: "docker", ServerVersion: "Valkey 9"},
	} {
		if got := common.BackendLabel(); got != want {
			t.Errorf("label = %q, want %q", got, want)
		}
	}
}
