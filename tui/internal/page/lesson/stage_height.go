package lesson

import (
	"github.com/charmbracelet/bubbles/spinner"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/draw/topo"
)

// stageHeight shares the rows between the picture and the text. The picture has one layout for the whole lesson, but a
// step begins with only the rows that aren't blank. If the step needs more, the picture grows once, with room to
// spare, and stays so until the step ends.
type stageHeight struct {
	full   int // the most that the picture may take
	layout int // the layout is chosen for this height: full, unless the nodes need more rows after the growth
	shown  int

	step     int  // the step that shown belongs to
	isFitted bool // to the running lab, in that step and at this size
	hasGrown bool
}

// fit sets the rows to show in a step, for a picture that uses so many of the full height.
func (h *stageHeight) fit(step int, rows topo.RowCount) {
	if step != h.step {
		h.step, h.isFitted, h.hasGrown = step, false, false
	}
	used := rows.Nodes + rows.Notes
	ample := min(h.full, rows.Nodes+max(rows.Notes, rows.Reserved))
	switch {
	case !h.isFitted && h.hasGrown:
		h.shown = ample
	case !h.isFitted:
		h.shown = used
	case !h.hasGrown && used > h.shown:
		h.shown, h.hasGrown = ample, true
	}
	h.layout, h.isFitted = h.full, true
	if h.hasGrown && rows.Nodes >= h.shown {
		h.layout = h.shown
	}
}

// fitTask is like fit, for a task, in which anything may happen at any time. The picture takes each row that it needs,
// and gives its blank ones back only for a long reply.
func (h *stageHeight) fitTask(step int, rows topo.RowCount, hasLongReply bool) {
	if step != h.step || !h.isFitted || hasLongReply {
		h.shown = 0
	}
	h.step, h.layout, h.shown = step, h.full, max(h.shown, rows.Nodes+rows.Notes)
}

// minSqueezedHeight is enough for a line for each node of a cluster, and the slot bar.
const minSqueezedHeight = 4

// squeeze has the picture take a smaller layout, if it needs more than some rows.
func (h *stageHeight) squeeze(rows int) {
	rows = max(rows, minSqueezedHeight)
	if h.shown > rows {
		h.layout, h.shown = rows, rows
	}
}

// isFinal reports whether the picture has all rows for the rest of a step, so that nobody needs to count them.
func (h *stageHeight) isFinal(step int) bool {
	return h.isFitted && h.step == step && h.shown == h.full
}

// chooseLayout sets the height for which the lesson's picture is laid out, at most limit.
func (m *stageModel) chooseLayout(limit int) {
	c := m.common
	m.height.full = topo.HeightFor(m.sceneOf(m.seen.topologySpec.View()), c.Theme, c.Lang, stageWidth(c.Width), limit)
	m.height.isFitted = false
}

// keepsFullHeight reports whether anything may happen at any time, so that the picture keeps all its rows.
func (m *stageModel) keepsFullHeight() bool {
	return m.step.text.hasLoadProgram() || m.step.Lesson().Challenge
}

// fitStage gives the picture the rows that it needs now.
func (m *Model) fitStage() {
	height := &m.stage.height
	switch {
	case m.stage.keepsFullHeight():
		height.layout, height.shown = height.full, height.full
	case m.step.Current().IsTask:
		m.fitStageToTask()
	case !height.isFinal(m.step.Index()):
		height.fit(m.step.Index(), m.atHeldFrame().neededRows())
		height.isFitted = len(m.seen.view.Nodes) > 0 // until then, the picture is only the plan
	}
	m.events.slots.SetSize(m.layout().panel.inner())
}

// fitStageToTask makes room for the last reply. A list of the nodes is even worth a smaller layout, since the learner
// may need any of its lines.
func (m *Model) fitStageToTask() {
	const failedCheckRows = 4 // its name, what it has seen, and the status
	height, lines := &m.stage.height, m.log.LinesOfLastReply()
	isLong := lines >= minReplyRows && m.step.IsInProgress()
	height.fitTask(m.step.Index(), m.atHeldFrame().neededRows(), isLong)
	height.isFitted = len(m.seen.view.Nodes) > 0
	if !isLong || lines > len(m.seen.view.Nodes) {
		return
	}
	room := m.common.Height - headerHeight - 1 - rowsAroundReply - lines
	if m.step.IsStuck() {
		room -= failedCheckRows
	}
	height.squeeze(room)
}

// neededRows counts the picture's rows. In a step whose only command builds a cluster, the nodes come first: its
// notes soon pass, and must not use up the step's growth.
func (m *Model) neededRows() topo.RowCount {
	c, scene, height := m.common, m.stage.currentScene(), m.stage.height
	rows := m.seen.picture.CountRows(scene, c.Theme, c.Lang, stageWidth(c.Width), height.full)
	hasTrouble := len(scene.View.Faults) > 0 || len(scene.Election.Beats) > 0
	hasOneCommand := len(m.step.Current().Commands) == 1 && !m.step.Current().IsTask
	if hasTrouble || !scene.IsCluster || !hasOneCommand {
		return rows
	}
	if rows.Nodes > height.shown {
		rows.Reserved = 1
	} else if m.console.Busy() && !m.seen.isResharding() {
		rows.Notes = 0
	}
	return rows
}

// mayChangePicture reports whether a message is worth counting the picture's rows again. The most frequent ones aren't.
func mayChangePicture(msg tea.Msg) bool {
	if ofSession, ok := msg.(sessionMsg); ok {
		msg = ofSession.msg
	}
	switch msg.(type) {
	case spinner.TickMsg, pollMsg, slotsPollMsg, inboxMsg:
		return false
	}
	return true
}
