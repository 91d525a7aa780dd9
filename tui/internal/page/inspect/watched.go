package inspect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// Watched is the inspector for a node that no lab runs. It has no tab for files, and it changes nothing.
type Watched struct {
	Addr string // of the open node

	common *page.Common
	tab    tab
	pager  widget.Pager

	log     []string // as it was last shown
	logLang i18n.Lang
}

// NewWatched returns an inspector at a node's log, or at its INFO if it has no log.
func NewWatched(c *page.Common, n watch.Node) *Watched {
	m := &Watched{Addr: n.Addr, common: c}
	if !n.HasLog {
		m.tab = infoTab
	}
	return m
}

// HandleKey switches tabs and scrolls. It reports whether the key closes the inspector.
func (m *Watched) HandleKey(msg tea.KeyMsg) (closes bool) {
	switch key := msg.String(); key {
	case "1", "2", "3":
		m.tab = tab(key[0] - '1')
	case "tab":
		m.tab = (m.tab + 1) % filesTab
	case "shift+tab":
		m.tab = (m.tab + filesTab - 1) % filesTab
	default:
		m.pager.HandleKey(msg)
		return key == "esc" || key == "q"
	}
	m.pager = widget.Pager{}
	return false
}

// Open shows another node on the same tab.
func (m *Watched) Open(addr string) { m.Addr, m.pager = addr, widget.Pager{} }

// Show takes the node's latest state, unless the learner is reading older lines of the log.
func (m *Watched) Show(s *watch.Snapshot, v view.View, n watch.Node) {
	if m.pager.SetSize(m.common.Width, m.common.Height-3); m.tab == logTab && !m.pager.AtEnd() {
		return
	}
	lang := m.common.Lang
	if m.tab == logTab && len(m.pager.Text) > 0 && lang == m.logLang && slices.Equal(n.Log, m.log) { // explaining a log takes a while
		return
	}
	m.log, m.logLang = n.Log, lang
	var lines []line
	unknown := i18n.WatchNoInfo
	switch m.tab {
	case logTab:
		lines, unknown = explainLog(s.HideAll(n.Log), func(text string) string { return clusterNamesIn(text, v) }, lang), i18n.WatchNoLog
	case configTab:
		lines, unknown = settingLines(n, v.Node(n.Addr).Sentinel), i18n.WatchNoSettings
	case infoTab:
		if n.Info != "" {
			lines = infoLines(s.Hide(n.Info))
		}
	}
	if len(lines) == 0 {
		lines = []line{{unknown.In(lang), faint}}
	}
	m.pager.SetText(render(m.common.Theme, lines), m.tab == logTab)
}

func clusterNamesIn(text string, v view.View) (names string) {
	for _, n := range v.Nodes {
		if n.Cluster != nil && n.Cluster.MyID != "" && strings.Contains(text, n.Cluster.MyID) {
			names += fmt.Sprintf(" · %.6s… = %s", n.Cluster.MyID, n.ID)
		}
	}
	return names
}

// settingLines returns the settings that a node has replied, in the form of a configuration file.
func settingLines(n watch.Node, s *view.SentinelView) (lines []line) {
	for _, name := range slices.Sorted(maps.Keys(n.Settings)) {
		lines = append(lines, line{name + " " + resp.Word(n.Settings[name]), plain})
	}
	for i := 0; s != nil && i < len(s.Masters); i++ {
		w := s.Masters[i]
		colon := strings.LastIndexByte(w.Addr, ':')
		lines = append(lines,
			line{fmt.Sprint("sentinel monitor ", w.Name, " ", w.Addr[:colon], " ", w.Addr[colon+1:], " ", w.Quorum), plain},
			line{fmt.Sprint("sentinel down-after-milliseconds ", w.Name, " ", w.DownAfter.Milliseconds()), plain},
			line{fmt.Sprint("sentinel failover-timeout ", w.Name, " ", w.Timeout.Milliseconds()), plain})
	}
	return lines
}

// View draws the tabs and the open one, in two lines fewer than the page has.
func (m *Watched) View() []string {
	t, lang := m.common.Theme, m.common.Lang
	m.pager.Title = m.Addr
	m.pager.SetSize(m.common.Width, m.common.Height-3)
	return append([]string{drawTabs(t, m.tab, true, i18n.InspectLog.In(lang), i18n.WatchSettings.In(lang), "INFO")}, m.pager.View(t)...)
}
