package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// menusModel is the stack of open menus. It builds the menus that act on the lab: faults, loads and the clock.
type menusModel struct {
	common     *page.Common
	run        *labRun
	seen       *labState
	step       *stepModel
	notice     *noticeLine
	runCommand func(line string) tea.Cmd // runs the command for the lab that the learner has put together
	growth     growth

	stack []openMenu
}

func (m *menusModel) isOpen() bool { return len(m.stack) > 0 }

func (m *menusModel) top() *openMenu { return &m.stack[len(m.stack)-1] }

// dismiss closes the menu on top without a choice.
func (m *menusModel) dismiss() tea.Cmd {
	onDismiss := m.top().onDismiss
	m.stack = m.stack[:len(m.stack)-1]
	if onDismiss == nil {
		return nil
	}
	return onDismiss()
}

func (m *menusModel) closeAll() { m.stack = nil }

func (m *menusModel) asksToLeave() bool { return m.isOpen() && m.top().asksToLeave }

// Update handles a key while a menu is open.
func (m *menusModel) Update(msg tea.KeyMsg) tea.Cmd {
	menu, picked := m.top().Update(msg)
	m.top().Menu = menu
	switch {
	case picked == widget.MenuClosed || msg.Type == tea.KeyBackspace:
		return m.dismiss()
	case picked != widget.NothingPicked:
		return m.choose(m.top().choices[picked])
	}
	return nil
}

func (m *menusModel) choose(c choice) tea.Cmd {
	if c.next != nil {
		return c.next()
	}
	m.closeAll()
	if c.pick == nil {
		return nil
	}
	return c.pick()
}

// View draws the menu on top.
func (m *menusModel) View() []string {
	return m.top().View(m.common.Theme, m.common.Width-4, m.common.Height-4)
}

// openMenu is a menu with what its lines do.
type openMenu struct {
	widget.Menu
	choices      []choice
	asksToLeave  bool           // it asks whether to leave the lesson
	onDismiss    func() tea.Cmd // nil if nothing follows when the learner doesn't choose
	listsActions bool
}

// menuShortcutKeys are the keys for the lines of a menu. They leave out q, which closes menus.
const menuShortcutKeys = "123456789abcdefghijklmnoprstuvwxyz"

// choice is a line of a menu. Without a function, it only closes the menus.
type choice struct {
	key         string // "" for the key of its position
	label, note string
	group       string
	whyNot      string         // set if the line can't be chosen now
	pick        func() tea.Cmd // runs after all menus have closed
	next        func() tea.Cmd // runs with the menus open, so that it can add one from which esc returns
}

// offer opens a menu, and returns it so that the caller can add a text or move the cursor.
func (m *menusModel) offer(title string, choices ...choice) *openMenu {
	items := make([]widget.MenuItem, len(choices))
	for i, c := range choices {
		if c.key == "" && i < len(menuShortcutKeys) {
			c.key = menuShortcutKeys[i : i+1]
		}
		items[i] = widget.MenuItem{Key: c.key, Label: c.label, Note: c.note, DisabledReason: c.whyNot, Group: c.group}
	}
	m.stack = append(m.stack, openMenu{Menu: widget.NewMenu(title, items), choices: choices})
	return m.top()
}

// ask is offer for a choice's next.
func (m *menusModel) ask(title string, choices []choice) tea.Cmd {
	m.offer(title, choices...)
	return nil
}

// runs returns the pick of a choice that runs a command for the lab.
func (m *menusModel) runs(line string) func() tea.Cmd {
	return func() tea.Cmd { return m.runCommand(line) }
}

// yesOrNo returns the answers to a question.
func (m *menusModel) yesOrNo(yes func() tea.Cmd) []choice {
	lang := m.common.Lang
	return []choice{{key: "y", label: i18n.Yes.In(lang), pick: yes}, {key: "n", label: i18n.No.In(lang)}}
}

func (m *menusModel) askToLeave(isPlayground, keepsNodes bool, leave func() tea.Cmd) {
	lang, answers := m.common.Lang, m.yesOrNo(leave)
	question, text := i18n.LeaveLessonConfirm, i18n.LeaveDiscards.In(lang)
	switch {
	case isPlayground:
		question, text = i18n.PlaygroundLeaveConfirm, ""
	case m.step.Current().IsTask && m.step.IsOpenChallenge():
		question, text = m.leavingTask(keepsNodes)
	case keepsNodes:
		question, text = i18n.LeaveKeptConfirm, ""
	case m.run.visit.CannotResume:
		question = i18n.LeaveForGoodConfirm
	}
	if isPlayground && m.common.CanKeepRunning {
		keep := func() tea.Cmd { return page.Send(page.QuitKeepingLab{}) }
		label, note := i18n.KeepRunningChoice.In(lang), i18n.KeepRunningNote.In(lang)
		answers = append(answers, choice{key: "k", label: label, note: note, pick: keep})
	}
	menu := m.offer(question.In(lang), answers...)
	menu.Text, menu.asksToLeave = text, true
}

// leavingTask says what becomes of an open task that the learner leaves.
func (m *menusModel) leavingTask(keepsNodes bool) (question kit.Text, text string) {
	lang := m.common.Lang
	switch {
	case !keepsNodes:
		return i18n.LeaveTaskConfirm, i18n.LeaveDiscards.In(lang)
	case !m.step.Current().Builds:
		return i18n.LeaveTaskConfirm, i18n.LeaveTaskRestores.In(lang)
	case m.step.Breach() != kit.Text{}:
		return i18n.LeaveBuildingConfirm, i18n.LeaveKeepsBreach.In(lang)
	case !m.step.own.keepsSettings():
		return i18n.LeaveBuildingConfirm, i18n.LeaveLosesSettings.In(lang)
	}
	return i18n.LeaveBuildingConfirm, i18n.LeaveBuildingResumes.In(lang)
}
