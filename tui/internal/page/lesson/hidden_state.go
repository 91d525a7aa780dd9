package lesson

import (
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// During a diagnosis, the page shows only what a person on call would know beforehand: the nodes' names and addresses.
// Commands, logs and files tell the rest. See step.Machine.HidesState.

// stateViews are the actions that show how the nodes are.
var stateViews = []page.Action{
	page.ToggleEvents, page.ToggleFailoverLanes, page.ToggleBeliefs, page.ToggleSlots, page.ToggleReplicationView,
	page.ToggleProjector, page.ShowAssertions,
}

// closeStateViews closes what the learner has left open before a diagnosis.
func (m *Model) closeStateViews() {
	if m.step.HidesState() {
		m.panel.close()
		m.panel.projector = projectorOff
	}
}

// namedNodes returns the nodes for the prompt and the menus. While their state is hidden, they have none.
func (m *stepModel) namedNodes() []view.NodeView {
	nodes := m.seen.view.Nodes
	if !m.HidesState() {
		return nodes
	}
	named := make([]view.NodeView, len(nodes))
	for i, n := range nodes {
		named[i] = view.NodeView{ID: n.ID, Addr: n.Addr}
		if n.Role == view.SentinelRole {
			named[i].Role = n.Role
		}
	}
	return named
}

// addressBook draws the nodes' names and addresses in columns, in place of the picture.
func (m *stageModel) addressBook(width int) (lines []string) {
	const gap = 3
	t := m.common.Theme
	var cells []string
	cellWidth := 0
	for _, n := range m.step.namedNodes() {
		cell := t.Bold.Render(n.ID) + " " + n.Addr
		cells, cellWidth = append(cells, cell), max(cellWidth, widget.Width(cell)+gap)
	}
	for row := range slices.Chunk(cells, max(1, (width+gap)/max(1, cellWidth))) {
		var line strings.Builder
		for _, cell := range row {
			line.WriteString(cell + strings.Repeat(" ", cellWidth-widget.Width(cell)))
		}
		lines = append(lines, strings.TrimRight(line.String(), " "))
	}
	return append(lines, widget.WrapStyled(t.Faint, i18n.PictureHidden.In(m.common.Lang), width)...)
}

// shownHeight returns the stage's height. The address book leaves the rest to the replies.
func (m *stageModel) shownHeight() int {
	if !m.step.HidesState() {
		return m.height.shown
	}
	return len(m.addressBook(stageWidth(m.common.Width)))
}
