package slots_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/draw/slots"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

// slotsDriver presses keys in a pane on a running cluster. It does for the pane what the lesson page would
// do.
type slotsDriver struct {
	*testing.T
	l *lab.Lab
	m slots.Model
}

func (u *slotsDriver) press(keys ...string) *slotsDriver {
	u.Helper()
	special := map[string]tea.KeyType{"enter": tea.KeyEnter, "esc": tea.KeyEsc, "up": tea.KeyUp, "down": tea.KeyDown, "left": tea.KeyLeft, "right": tea.KeyRight,
		"end": tea.KeyEnd, "pgdown": tea.KeyPgDown}
	for _, k := range keys {
		msg := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(k)}
		if t, ok := special[k]; ok {
			msg = tea.KeyMsg{Type: t}
		}
		if line, _ := u.m.HandleKey(msg); line != "" {
			if err := u.l.Do(u.Context(), line); err != nil {
				u.Errorf("%s: %v", line, err)
			}
		}
		u.refresh()
	}
	return u
}

func (u *slotsDriver) refresh() *slotsDriver {
	u.m.SetView(u.l.View(u.Context()), topo.Stage{})
	if q, ok := u.m.NextQuery(false); ok {
		u.m.SetResult(q.Run(u.Context(), func(ctx context.Context, node string, commands ...[]string) ([]resp.Value, error) {
			return u.l.MustNode(node).Part().Probe(ctx, commands...)
		}))
	}
	return u
}

func (u *slotsDriver) text(lang say.Lang) string {
	return strings.Join(u.m.View(golden.PlainTheme(), lang), "\n")
}

// compareScreen compares the pane with its golden file, at its size on a small terminal.
func (u *slotsDriver) compareScreen(name string) {
	u.Helper()
	golden.CompareScreen(u.T, name, u.text(say.En), 76, 11)
}

// compareAllScreens compares the pane in all languages, at its sizes on a small and on a large terminal.
func (u *slotsDriver) compareAllScreens(name string) {
	u.Helper()
	for _, size := range [][2]int{{69, 17}, {76, 11}} {
		u.m.SetSize(size[0], size[1])
		u.refresh()
		for _, lang := range []say.Lang{say.En, say.Zh} {
			golden.CompareScreen(u.T, fmt.Sprintf("%s-%s-%dx%d", name, lang, size[0], size[1]), u.text(lang), size[0], size[1])
		}
	}
}

// wantLines checks that the pane has lines that begin like these. It ignores the number of spaces.
func (u *slotsDriver) wantLines(lines ...string) {
	u.Helper()
	text := u.text(say.En)
	for _, want := range lines {
		found := false
		for line := range strings.Lines(text) {
			found = found || strings.HasPrefix(strings.Join(strings.Fields(line), " "), want)
		}
		if !found {
			u.Errorf("no line %q in\n%s", want, text)
		}
	}
}

func slotsOnCluster(t *testing.T, f func(u *slotsDriver)) {
	t.Helper()
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		u := &slotsDriver{T: t, l: l, m: slots.New()}
		u.m.SetSize(76, 11)
		c := l.ClusterClient()
		for _, key := range []string{"{user:7}:a", "{user:7}:b", "{user:7}:c", "foo"} {
			if err := c.Set(t.Context(), key, "of "+key, 0).Err(); err != nil {
				t.Fatal(err)
			}
		}
		f(u.refresh())
	})
}

// From the map into a slot, and then through a migration, one key at a time.
func TestSlotsScreens(t *testing.T) {
	slotsOnCluster(t, func(u *slotsDriver) {
		u.press("right", "down").compareAllScreens("map")
		u.press("/", "{user:7}:x").compareScreen("prompt")
		u.press("enter").compareScreen("slot")
		u.press("o")
		to := u.l.MustNode("node-2")
		if err := u.l.MustNode("node-1").Do(u.Context(), "MIGRATE", to.Host(), to.Port(), "{user:7}:b", 0, 5000).Err(); err != nil {
			u.Fatal(err)
		}
		u.compareAllScreens("open")
		u.press("esc").compareScreen("list")
	})
}

// While a slot moves, the replies for each key change when that key moves.
func TestSingleSlotView(t *testing.T) {
	slotsOnCluster(t, func(u *slotsDriver) {
		u.press("/", "{user:7}:a", "enter", "right").wantLines("slot 2780 node-1 keys node-1 3 · node-3 0", `{user:7}:a ● "of {user:7}:a" MOVED node-1 "of`)
		u.press("left", "o").wantLines("slot 2780 node-1 → node-2 keys node-1 3 · node-2 0", "GET node-1 migrating node-2 importing", "new: {3au} ASK node-2 MOVED node-1 ASK → (nil)")
		u.press("n").wantLines("slot 2780 node-1 → node-2 keys node-1 2 · node-2 1", "MGET of two TRYAGAIN MOVED node-1 TRYAGAIN")
		if n := strings.Count(u.text(say.En), `ASK → "of`); n != 1 {
			u.Errorf("%d keys are reached by ASK, want 1:\n%s", n, u.text(say.En))
		}
		u.press("a").wantLines("slot 2780 node-2 keys node-2 3 · node-1 0", `{user:7}:b ● "of {user:7}:b" MOVED node-2 "of`)
		u.press("right", "o", "n", "u").wantLines("slot 2780 node-2 keys")
		if err := u.l.MustNode("node-2").Do(u.Context(), "RPUSH", "{user:7}:list", "a").Err(); err != nil {
			u.Fatal(err)
		}
		u.refresh().wantLines("{user:7}:list ● (not a string)")
		u.press("esc", "esc", "end").wantLines("slots 16352-16383 node-3")
		if _, taken := u.m.HandleKey(tea.KeyMsg{Type: tea.KeyEsc}); taken {
			u.Error("there is no way out")
		}
	})
}

// A slot may have more keys than fit. The pane asks for more of them as the learner scrolls.
func TestManyKeys(t *testing.T) {
	slotsOnCluster(t, func(u *slotsDriver) {
		for i := range 117 {
			if err := u.l.MustNode("node-1").Do(u.Context(), "SET", fmt.Sprintf("{user:7}:%03d", i), i).Err(); err != nil {
				u.Fatal(err)
			}
		}
		u.press("2", "7", "8", "0", "enter").wantLines("● has the key keys 1–6 of 120")
		for range 30 {
			u.press("pgdown")
		}
		u.wantLines("● has the key keys 115–120 of 120", `{user:7}:c ● "of {user:7}:c"`)
		u.press("up").wantLines("● has the key keys 114–119 of 120")
	})
}

// Each frame formats what the pane keeps.
func TestThePaneKeepsOnlyTheBeginningOfAValue(t *testing.T) {
	slotsOnCluster(t, func(u *slotsDriver) {
		const size = 1 << 20
		if err := u.l.ClusterClient().Set(u.Context(), "{user:7}:a", strings.Repeat("x", size), 0).Err(); err != nil {
			u.Fatal(err)
		}
		u.press("/", "{user:7}:a", "enter").wantLines(`{user:7}:a ● "xxx`)
		kept := len(fmt.Sprintf("%#v", u.m))
		if kept > size/2 {
			u.Errorf("the pane keeps %d bytes, want far fewer than the value's %d", kept, size)
		}
	})
}
