// Package inspect shows one node on the whole page: its log with explanations, its configuration file, INFO and its files.
//
//	m := inspect.New(common, l.MustNode("node-1").Part(), l.Parts().Fleet.Nodes, l.Parts().Commands.SaveConfig)
//	cmd := m.Refresh(ctx) // returns a Snapshot for m.Show
package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

type tab int

const (
	logTab tab = iota
	configTab
	infoTab
	filesTab
	tabCount
)

// subject is what the page shows.
type subject struct {
	node Node
	tab  tab
}

// Model is the inspector. A nil Model ignores Show.
type Model struct {
	subject
	common *page.Common
	nodes  func() []Node
	save   func(Node, string) error
	shown  Snapshot
	pager  widget.Pager
	editor *editor // nil unless the learner edits the configuration
	notice string  // until the next key

	HidesState bool // the title doesn't say whether the node runs
}

// New returns an inspector at a node's log. nodes returns the lab's present nodes, and saveConfig replaces a node's
// configuration file.
func New[N Node](c *page.Common, open N, nodes func() []N, saveConfig func(N, string) error) *Model {
	m := &Model{subject: subject{node: open}, common: c}
	m.save = func(n Node, text string) error { return saveConfig(n.(N), text) }
	m.nodes = func() (all []Node) {
		for _, n := range nodes() {
			all = append(all, n)
		}
		return all
	}
	return m
}

// Node returns the open node.
func (m *Model) Node() Node { return m.node }

// Refresh returns the command that reads the open tab again. The notes replace the usual ones in the log.
func (m *Model) Refresh(ctx context.Context, notes ...Note) tea.Cmd {
	s, nodes, lang := m.subject, m.nodes, m.common.Lang
	return func() tea.Msg { return s.read(ctx, nodes(), lang, notes) }
}

// Show takes a snapshot, unless the learner has moved on or is reading older lines of the log.
func (m *Model) Show(s Snapshot) {
	if m == nil || s.subject != m.subject || m.tab == logTab && !m.pager.AtEnd() {
		return
	}
	m.shown = s
	m.pager.SetSize(m.size())
	m.pager.SetText(render(m.common.Theme, s.lines), m.tab == logTab)
}

func render(t *widget.Theme, lines []line) (text []string) {
	styles := map[lineKind]lipgloss.Style{faint: t.Faint, important: t.Bold, explanation: t.Accent, added: t.Good, removed: t.Bad}
	for _, l := range lines {
		text = append(text, styles[l.kind].Render(widget.StripControls(l.text)))
	}
	return text
}

// drawTabs draws the open tab's name, and the others' if the learner can switch.
func drawTabs(t *widget.Theme, open tab, canSwitch bool, names ...string) string {
	var tabs strings.Builder
	for i, name := range names {
		key := fmt.Sprint(i + 1)
		switch {
		case tab(i) == open:
			tabs.WriteString(" " + t.Selected.Render("["+key+" "+name+"]"))
		case canSwitch:
			tabs.WriteString(t.Target("  "+t.Key.Render(key)+" "+name+" ", widget.Press(key)))
		}
	}
	return tabs.String()
}

// size leaves room for the page's header, the tabs, the status and the footer.
func (m *Model) size() (width, height int) { return m.common.Width, m.common.Height - 4 }

// HandleKey handles a key, and returns what the page around it must do. NextPane asks for a Refresh.
func (m *Model) HandleKey(msg tea.KeyMsg) page.Action {
	m.notice = ""
	if m.editor != nil {
		return m.edit(msg)
	}
	switch key := msg.String(); key {
	case "1", "2", "3", "4":
		m.tab = tab(key[0] - '1')
	case "tab":
		m.tab = (m.tab + 1) % tabCount
	case "shift+tab":
		m.tab = (m.tab + tabCount - 1) % tabCount
	case "left", "right":
		nodes := m.nodes()
		step := map[string]int{"left": len(nodes) - 1, "right": 1}[key]
		m.node = nodes[(max(0, slices.Index(nodes, m.node))+step)%len(nodes)]
	case "e":
		m.tab = configTab
		m.openEditor()
	default:
		m.pager.HandleKey(msg)
		actions := map[string]page.Action{"esc": page.GoBack, "q": page.GoBack, "f": page.OpenFaultMenu, "o": page.OpenNode, "L": page.ToggleLang}
		return actions[key]
	}
	m.pager, m.shown = widget.Pager{}, Snapshot{}
	return page.NextPane
}

// View draws the tabs and the open one.
func (m *Model) View() []string {
	t, lang := m.common.Theme, m.common.Lang
	tabs := drawTabs(t, m.tab, m.editor == nil, i18n.InspectLog.In(lang), i18n.InspectConfig.In(lang), "INFO", i18n.InspectFiles.In(lang))
	m.pager.Title = m.node.ID() + " · " + m.node.Addr()
	if !m.HidesState {
		m.pager.Title += " · " + i18n.NodeStateNames[m.node.State()].In(lang)
	}
	width, height := m.size()
	if m.editor != nil {
		box := widget.Box{Title: m.pager.Title, Width: width, Height: height, Focused: true}
		return append([]string{tabs}, box.Render(t, m.editor.view(box.InnerSize()))...)
	}
	m.pager.SetSize(width, height)
	return append([]string{tabs}, m.pager.View(t)...)
}

// Status returns the line below the inspector.
func (m *Model) Status() string {
	if m.notice != "" || m.editor != nil {
		return m.notice
	}
	if m.tab == logTab && !m.pager.AtEnd() {
		return i18n.InspectLogPaused.In(m.common.Lang)
	}
	return m.shown.status
}

// Hints returns the keys for the footer.
func (m *Model) Hints() []key.Binding {
	hint := func(key string, label say.Text) key.Binding { return widget.KeyHint(key, label.In(m.common.Lang)) }
	if m.editor != nil {
		return []key.Binding{hint("ctrl+s", i18n.InspectSave), hint("esc", i18n.Cancel)}
	}
	hints := []key.Binding{hint("tab", i18n.InspectNextTab), hint("←→", i18n.InspectOtherNode), hint("f", i18n.FaultsKeyLabel),
		hint("↑↓", i18n.ScrollKeys), hint("esc", i18n.BackKeyLabel)}
	if m.tab == configTab {
		return slices.Insert(hints, 0, hint("e", i18n.InspectEdit))
	}
	return hints
}
