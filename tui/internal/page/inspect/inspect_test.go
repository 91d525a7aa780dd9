package inspect_test

import (
	"os"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/inspect"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/watch"
)

// inspector drives a Model as the lesson's page does.
type inspector struct {
	*inspect.Model
	t *testing.T
}

func onCluster(t *testing.T, test func(*testing.T, *lab.Lab, inspector)) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		common := page.NewCommon(golden.PlainTheme(), say.En)
		common.SetSize(200, 80)
		m := inspect.New(common, l.MustNode("node-1").Part(), l.Parts().Fleet.Nodes, l.Parts().Commands.SaveConfig)
		test(t, l, inspector{m, t})
	})
}

func keyNamed(name string) tea.KeyMsg {
	if name == "esc" {
		return tea.KeyMsg{Type: tea.KeyEsc}
	}
	return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(name)}
}

func (m inspector) press(keys ...string) inspector {
	for _, key := range keys {
		m.HandleKey(keyNamed(key))
	}
	return m
}

func (m inspector) shows(texts ...string) {
	m.t.Helper()
	m.Show(m.Refresh(m.t.Context())().(inspect.Snapshot))
	screen := strings.Join(append(m.View(), m.Status(), "first key: "+m.Hints()[0].Help().Key), "\n")
	for _, text := range texts {
		golden.Find(m.t, screen, text)
	}
}

func TestTabsOfANode(t *testing.T) {
	onCluster(t, func(t *testing.T, l *lab.Lab, m inspector) {
		m.shows("[1 ", "3 INFO", "└ A replica asks for data", "= node-5", "tail -f node-1/", "first key: tab")
		m.press("tab").shows("  cluster-enabled yes", "cat node-1/redis.conf", "first key: e")
		m.press("3").shows("role:master")
		golden.Find(t, m.View()[2], "# Replication")
		m.press("4", "left").shows("ls -lR node-6", "myself,slave")
		if err := l.MustNode("node-1").Kill(); err != nil {
			t.Fatal(err)
		}
		m.press("right", "shift+tab").shows("No reply to INFO")
	})
}

func TestEditorLosesNothingAtTheFirstKey(t *testing.T) {
	onCluster(t, func(t *testing.T, _ *lab.Lab, m inspector) {
		save := tea.KeyMsg{Type: tea.KeyCtrlS}
		m.press("e", "hz 30", "esc").shows("Not saved yet", "hz 30", "first key: ctrl+s")
		m.press("esc").shows("first key: e")

		m.press("e", "hz 20")
		m.HandleKey(save)
		m.shows("Saved.", "  hz 20")

		m.press("e")
		if err := os.WriteFile(m.Node().ConfigFile(), []byte("# by Redis\nhz 40\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		m.HandleKey(save)
		m.shows("changed while you were editing")
		m.press("esc").shows("  # by Redis", "+ hz 40", "- hz 20", i18n.InspectRewritten.En)
	})
}

func TestWatchedNode(t *testing.T) {
	const head = "1:X 01 Jan 2000 00:00:00.000 # "
	id := strings.Repeat("a", 40)
	masters := []view.WatchView{{Name: "m", Addr: "10.0.0.1:1", Quorum: 2}}
	v := view.View{Nodes: []view.NodeView{
		{ID: "s:1", Sentinel: &view.SentinelView{Masters: masters}},
		{ID: "c:1", Cluster: &view.ClusterView{MyID: id}},
	}}
	logged := func(line string) watch.Node { return watch.Node{HasLog: true, Log: []string{head + line}} }
	for _, c := range []struct {
		node      watch.Node
		key, want string
	}{
		{logged("+switch-master m 10.0.0.1 1 10.0.0.2 2"), "down", "switches to the second node"},
		{logged("Marking node " + id + " as failing (quorum reached)."), "down", "aaaaaa… = c:1"},
		{watch.Node{Info: "# Server\r\nhz:10"}, "down", "hz:10"},
		{watch.Node{Addr: "s:1"}, "2", "sentinel monitor m 10.0.0.1 1 2"},
		{watch.Node{Settings: map[string]string{"save": ""}}, "shift+tab", `save ""`},
		{watch.Node{}, "tab", i18n.WatchNoLog.En},
	} {
		common := page.NewCommon(golden.PlainTheme(), say.En)
		common.SetSize(300, 24)
		m := inspect.NewWatched(common, c.node)
		if m.HandleKey(keyNamed(c.key)) {
			t.Errorf("%s closes the inspector, want it open", c.key)
		}
		m.Show(new(watch.Snapshot), v, c.node)
		golden.Find(t, strings.Join(m.View(), "\n"), c.want)
	}
}
