package follow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

const (
	minPictureWidth = 72
	minCardWidth    = 26
	cardHeight      = 3
	maxNoticeRoom   = 2 // lines that the picture gives up, so that a notice covers no finding
)

// groupTarget is the ID of the group whose card is under the pointer.
type groupTarget int

// View draws the page.
func (m *Model) View() string {
	c := m.common
	lines := []string{c.Header([]string{i18n.WatchTitle.In(c.Lang)}, i18n.WatchOnlyReads.In(c.Lang))}
	var notice []string
	if m.notice != "" {
		notice = widget.WrapStyled(c.Theme.Warn, widget.StripControls(m.notice), c.Width)
	}
	switch {
	case m.inspector != nil:
		lines = append(lines, m.inspector.View()...)
	case m.details != page.NoAction:
		m.pager.Title = m.detailTitle()
		m.pager.SetSize(c.Width, c.Height-2)
		lines = append(lines, m.pager.View(c.Theme)...)
	default:
		status := m.statusLines()
		status = append(status, make([]string, min(len(notice), maxNoticeRoom))...)
		lines = slices.Concat(lines, m.groupLines(c.Height-2-len(status)), status)
	}
	lines = widget.FitBlock(lines, c.Width, c.Height-1)
	copy(lines[max(1, len(lines)-len(notice)):], notice)
	return c.Screen(append(lines, m.footer()))
}

// groupLines draws as many groups side by side as have room. If that isn't all, each has a card above them.
func (m *Model) groupLines(height int) (lines []string) {
	c, groups := m.common, m.shot.Groups
	if len(groups) == 0 {
		return m.emptyLines(height)
	}
	selected := max(0, m.indexOf(m.selected))
	shown := around(groups, selected, c.Width/minPictureWidth)
	if len(shown) < len(groups) {
		lines = m.sideBySide(around(groups, selected, c.Width/minCardWidth), cardHeight, m.card)
	}
	return append(lines, m.sideBySide(shown, height-len(lines), m.picture)...)
}

// around returns the page of at most count groups that has the one with an index.
func around(groups []watch.Group, index, count int) []watch.Group {
	count = min(len(groups), max(1, count))
	first := min(index/count*count, len(groups)-count)
	return groups[first : first+count]
}

func (m *Model) sideBySide(groups []watch.Group, height int, draw func(watch.Group, widget.Box) []string) []string {
	lines := make([]string, height)
	for i, g := range groups {
		width := (i+1)*m.common.Width/len(groups) - i*m.common.Width/len(groups)
		box := widget.Box{Title: titleOf(g.Kind).In(m.common.Lang), Width: width, Height: height, Focused: g.ID == m.selected}
		if len(m.shot.Groups) > 1 {
			box.Note = fmt.Sprintf("%d/%d", m.indexOf(g.ID)+1, len(m.shot.Groups))
		}
		lines = widget.JoinSideBySide(lines, draw(g, box))
	}
	return lines
}

func titleOf(k watch.Kind) say.Text {
	return map[watch.Kind]say.Text{watch.Singles: i18n.WatchSingles, watch.Replication: i18n.WatchReplication,
		watch.Sentinels: i18n.WatchSentinels, watch.Unjoined: i18n.WatchUnjoined, watch.Cluster: i18n.WatchCluster}[k]
}

// card names a group by its first port, and says how it is.
func (m *Model) card(g watch.Group, box widget.Box) []string {
	t := m.common.Theme
	up := len(slices.DeleteFunc(slices.Clone(g.View.Nodes), func(n view.NodeView) bool { return !n.Answers() }))
	addr := g.Nodes[0].Addr
	text := addr[strings.LastIndexByte(addr, ':'):] + "  " + fmt.Sprintf(i18n.WatchNodesUpFmt.In(m.common.Lang), up, len(g.Nodes))
	if len(g.Problems) > 0 {
		text += " " + m.markOf(g.Problems[0])
	}
	width, _ := box.InnerSize()
	return box.Render(t, []string{t.Target(widget.FitWidth(text, width), groupTarget(g.ID))})
}

func (m *Model) picture(g watch.Group, box widget.Box) []string {
	c := m.common
	width, height := box.InnerSize()
	scene := topo.Scene{View: g.View, Election: lanes.Current(g.Failovers, g.View), BeatProgress: 1, FromOutside: true}
	scene.IsCluster = g.Kind == watch.Cluster || g.Kind == watch.Unjoined
	return box.Render(c.Theme, m.stages[g.ID].Draw(scene, c.Theme, c.Lang, width, height))
}

func (m *Model) emptyLines(height int) []string {
	c := m.common
	box := widget.Box{Title: i18n.MenuFollowTutorial.In(c.Lang), Width: c.Width, Height: height}
	width, _ := box.InnerSize()
	var texts []string
	switch {
	case len(m.shot.Waiting) > 0:
		texts = []string{fmt.Sprintf(i18n.WatchWaitingFmt.In(c.Lang), widget.Truncate(strings.Join(m.shot.Waiting, ", "), 3*width))}
	case m.shot.ScanErr != nil:
		texts = []string{i18n.WatchCannotList.In(c.Lang)}
	case m.shot.FindsContainers:
		texts = []string{i18n.WatchNoContainersYet.In(c.Lang)}
	case m.shot.FindsNodes:
		texts = []string{i18n.WatchNoNodesYet.In(c.Lang), i18n.WatchNoRedis.In(c.Lang), i18n.WatchOtherUsers.In(c.Lang)}
	}
	var lines []string
	for _, text := range texts {
		lines = append(append(lines, ""), widget.WrapLines(text, width)...)
	}
	return box.Render(c.Theme, lines)
}

func (m *Model) footer() string {
	c := m.common
	hint := func(keys string, label say.Text) key.Binding { return widget.KeyHint(keys, label.In(c.Lang)) }
	switch {
	case m.Typing():
		prompt := i18n.WatchAskTargets.In(c.Lang)
		if m.question == page.EnterPassword {
			prompt = i18n.WatchAskPassword.In(c.Lang)
		}
		m.input.Width = c.Width - widget.Width(prompt) - 3
		return " " + c.Theme.Bold.Render(prompt) + m.input.View()
	case m.inspector != nil:
		return c.Footer(hint("tab", i18n.InspectNextTab), hint("←→", i18n.InspectOtherNode), hint("↑↓", i18n.ScrollKeys), hint("esc", i18n.BackKeyLabel))
	case m.details != page.NoAction:
		return c.Footer(hint("↑↓", i18n.ScrollKeys), hint("esc", i18n.BackKeyLabel))
	}
	var hints []key.Binding
	for _, action := range m.offeredActions() {
		label := ""
		if action == page.GoBack && c.LeavingQuits {
			label = i18n.QuitKeyLabel.In(c.Lang)
		}
		hints = append(hints, m.keys.FooterHint(c.Lang, action, label))
	}
	return c.Footer(hints...)
}

// offeredActions returns the keys that are of use now, the most useful first.
func (m *Model) offeredActions() (actions []page.Action) {
	g, hasGroup := m.group()
	offer := func(action page.Action, isOfUse bool) {
		if isOfUse {
			actions = append(actions, action)
		}
	}
	offer(page.AddNodes, !hasGroup)
	offer(page.EnterPassword, slices.ContainsFunc(g.Nodes, func(n watch.Node) bool { return n.NeedsLogin }))
	offer(page.NextPane, len(m.shot.Groups) > 1)
	hasUrgent := slices.ContainsFunc(m.problems(), isUrgent)
	hasStopped := len(m.shot.Starts) > 0 || slices.ContainsFunc(g.View.Nodes, view.NodeView.Ended)
	offer(page.OpenNode, hasGroup)
	offer(page.ShowFindings, len(m.problems()) > 0)
	offer(page.DismissStopped, hasUrgent)
	offer(page.ShowAssertions, len(g.Milestones) > 0)
	offer(page.GoBack, true)
	offer(page.DismissStopped, hasStopped && !hasUrgent)
	offer(page.ToggleFailoverLanes, len(g.Failovers) > 0)
	offer(page.SaveScenario, hasGroup)
	offer(page.AddNodes, hasGroup)
	offer(page.ToggleLang, true)
	offer(page.ShowHelp, true)
	return actions
}
