package welcome

import (
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/course"
	"redislab/exercises/practice"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The largest size of the start screen. A larger terminal shows it in the middle.
const (
	maxWidth  = 124
	maxHeight = 40
)

// minLearnWidth is the width that the left main menu needs for the tour's line.
const minLearnWidth = 49

// logoDots is the program's name, with one character per dot.
const logoDots = `
###  ### ##  #  ##   #    ##  ###
#  # #   # # # #     #   #  # #  #
###  ##  # # #  #    #   #### ###
# #  #   # # #   #   #   #  # #  #
#  # ### ##  # ##    ### #  # ###
`

// drawLogo draws the name in three lines of half blocks or, if large, in five lines with two cells per dot.
func drawLogo(large bool) (lines []string) {
	rows := strings.Split(logoDots, "\n")[:6] // the first row is empty
	width := len(slices.MaxFunc(rows, func(a, b string) int { return len(a) - len(b) }))
	if large {
		for _, row := range rows[1:] {
			lines = append(lines, strings.NewReplacer("#", "██", " ", "  ").Replace(widget.FitWidth(row, width)))
		}
		return lines
	}
	for pair := range slices.Chunk(rows, 2) {
		top, bottom, line := widget.FitWidth(pair[0], width), widget.FitWidth(pair[1], width), ""
		for x := range width {
			line += map[string]string{"  ": " ", "# ": "▀", " #": "▄", "##": "█"}[top[x:x+1]+bottom[x:x+1]]
		}
		lines = append(lines, line)
	}
	return lines
}

// View draws the page: Height lines of Width cells.
func (m *StartScreen) View() string {
	c, menus := m.common, m.menus()
	w, h := min(c.Width, maxWidth), min(c.Height-1, maxHeight)
	if c.IsWide() {
		w = min(c.Width-8, maxWidth)
	}
	side, row := m.selection(menus)
	rows := max(len(menus[0].entries), len(menus[1].entries))
	selected := [2]int{-1, -1}
	selected[side] = row
	leftWidth := w / 2
	if m.submenu == mainMenu {
		leftWidth = max(leftWidth, minLearnWidth)
	}
	left := m.drawMenu(menus[0], selected[0], leftWidth, rows)
	right := m.drawMenu(menus[1], selected[1], w-leftWidth, rows)
	lines := slices.Concat(m.banner(w, h), widget.JoinSideBySide(left, right))
	var notice []string
	if m.notice != "" {
		notice = widget.WrapLines(c.Theme.Warn.Render(widget.Truncate(m.notice, 2*w-10)), w)
	}
	lines = slices.Concat(lines, m.drawPreview(menus[side].entries[row], w, min(h-len(lines)-len(notice), 22)), notice)
	out := append(widget.Overlay(make([]string, c.Height-1), lines, c.Width), m.footer())
	return c.Screen(out)
}

// banner draws the name and what the program is for, as large as the screen allows.
func (m *StartScreen) banner(w, h int) (lines []string) {
	t, lang := m.common.Theme, m.common.Lang
	large := h >= 34
	name := drawLogo(large)
	if t.ASCII && !large { // ASCII has no half blocks
		name = []string{"", "R E D I S   L A B", ""}
	}
	for _, l := range name {
		lines = append(lines, " "+t.Title.Render(widget.FitWidth(l, widget.Width(name[1]))))
	}
	if large {
		lines = slices.Concat(centre(lines, w), []string{""}, centre([]string{t.Bold.Render(i18n.Tagline.In(lang)) + "  " + t.Faint.Render(i18n.TaglineSecondLine.In(lang))}, w))
		return append(lines, "")
	}
	return widget.JoinSideBySide(lines, []string{"", "   " + t.Bold.Render(i18n.Tagline.In(lang)), "   " + t.Faint.Render(i18n.TaglineSecondLine.In(lang))})
}

// centre moves a block of lines to the middle of a width.
func centre(lines []string, w int) []string {
	trimmed := make([]string, len(lines))
	for i, l := range lines {
		trimmed[i] = strings.TrimRight(l, " ")
	}
	return widget.Overlay(make([]string, len(lines)), trimmed, w)
}

// drawMenu draws a menu with the cursor in a row, or without a cursor if that is -1.
func (m *StartScreen) drawMenu(menu menu, cursor, width, rows int) []string {
	t := m.common.Theme
	box := widget.Box{Title: menu.title, Width: width, Height: rows + 2, Focused: cursor >= 0}
	w, _ := box.InnerSize()
	var lines []string
	for i, e := range menu.entries {
		mark, label := "  ", widget.FitWidth(e.label, w-5-widget.Width(e.note))
		if i == cursor {
			mark, label = t.Selected.Render("▸ "), t.Selected.Render(label)
		}
		lines = append(lines, t.Target(mark+t.Key.Render(e.key)+"  "+label+t.Faint.Render(e.note), widget.Press(e.key)))
	}
	return box.Render(t, lines)
}

// shortcutLine draws a line of a preview: some keys, and the entry that they open.
func (m *StartScreen) shortcutLine(label string, keys ...string) string {
	t := m.common.Theme
	line := t.Key.Render(strings.Join(keys, " ")) + "  " + label
	return t.Target(line, widget.Press(keys...))
}

// drawPreview draws an entry's description, and its picture in the middle of the remaining room.
func (m *StartScreen) drawPreview(e menuEntry, width, height int) []string {
	box := widget.Box{Title: e.label, Width: width, Height: height}
	w, h := box.InnerSize()
	lines := m.common.Markdown.Lines(e.description, w)
	room := h - len(lines)
	picture := e.preview(w, room)
	if len(picture) > room {
		picture = append(picture[:room-1], m.common.Theme.Faint.Render("…"))
	}
	return box.Render(m.common.Theme, slices.Concat(lines, make([]string, (room-len(picture)+1)/2), centre(picture, w)))
}

// topologyPreview returns a preview that draws a topology.
func (m *StartScreen) topologyPreview(t lab.Topology) func(w, h int) []string {
	return func(w, h int) []string { return topo.Draw(t.View(), m.common.Theme, m.common.Lang, min(w, 100), h) }
}

// topologySymbols returns a sign for each node of a topology: masters, replicas, then sentinels.
func topologySymbols(t lab.Topology) string {
	count := map[view.Role]int{}
	for _, n := range t.View().Nodes {
		count[n.Role]++
	}
	symbols := strings.Repeat("● ", count[view.Master]) + strings.Repeat("○ ", count[view.Replica]) + strings.Repeat("◆ ", count[view.SentinelRole])
	return strings.TrimSpace(symbols)
}

func (m *StartScreen) exerciseList(w, h int) []string {
	var lines []string
	for _, ex := range practice.Exercises() {
		lines = append(lines, m.common.Theme.Faint.Render(fmt.Sprintf("%2d ", ex.Number))+ex.Title.In(m.common.Lang))
	}
	return splitIntoColumns(lines, w, h)
}

// lessonList lists lessons, and marks the finished ones and the next.
func (m *StartScreen) lessonList(lessons []course.Lesson, next string, w, h int) []string {
	var lines []string
	for _, ex := range lessons {
		lines = append(lines, m.marked(ex.Title.In(m.common.Lang), m.learner.Finished(ex.ID), ex.ID == next))
	}
	return splitIntoColumns(lines, w, h)
}

// marked returns a title after the sign for done, next or left.
func (m *StartScreen) marked(title string, isDone, isNext bool) string {
	t := m.common.Theme
	switch {
	case isDone:
		return t.Good.Render("✓") + " " + title
	case isNext:
		return t.Accent.Render("● " + title)
	}
	return t.Faint.Render("○") + " " + title
}

func (m *StartScreen) chapterList(w, h int) []string {
	var lines []string
	for _, ch := range m.learner.Library() {
		done := fmt.Sprintf("%2d/%-2d ", m.learner.CountFinished(ch.Lessons), len(ch.Lessons))
		lines = append(lines, m.common.Theme.Faint.Render(done)+ch.Title.In(m.common.Lang))
	}
	return splitIntoColumns(lines, w, h)
}

// splitIntoColumns breaks a list into two columns if it is higher than h.
func splitIntoColumns(lines []string, w, h int) []string {
	if len(lines) <= h {
		return lines
	}
	half := (len(lines) + 1) / 2
	return widget.JoinSideBySide(widget.FitBlock(widget.FitBlock(lines[:half], w/2-1, half), w/2, half), widget.FitBlock(lines[half:], w/2, half))
}

func (m *StartScreen) footer() string {
	lang, k := m.common.Lang, m.keys
	leave := k.FooterHint(lang, page.QuitProgram, "")
	if m.submenu != mainMenu {
		leave = k.FooterHint(lang, page.GoBack, "")
	}
	return m.common.Footer(k.FooterHint(lang, page.PrimaryAction, ""), widget.KeyHint("↑↓←→", i18n.MoveKeyLabel.In(lang)), k.FooterHint(lang, page.ToggleLang, ""), leave, k.FooterHint(lang, page.ShowHelp, ""))
}
