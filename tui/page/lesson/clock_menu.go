package lesson

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// openClockMenu opens the menu for the lab's clock.
func (m *menusModel) openClockMenu() {
	lang := m.common.Lang
	if m.run.session == nil {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	clock, ok := m.run.clock()
	if !ok {
		m.notice.say(i18n.ClockNotControllable)
		return
	}
	pause := i18n.ClockPause.In(lang)
	if clock.Paused() {
		pause = i18n.ClockResume.In(lang)
	}
	items := []widget.MenuItem{{Key: "p", Label: pause}}
	acts := []func(){func() { togglePause(clock) }}
	for i, d := range []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second, time.Minute} {
		items = append(items, widget.MenuItem{Key: fmt.Sprint(i + 1), Label: fmt.Sprintf(i18n.ClockStepFmt.In(lang), strings.Replace(d.String(), "m0s", "m", 1))})
		acts = append(acts, func() { clock.Step(d) })
	}
	for i, x := range []float64{0.1, 1, 5, 20} {
		item := widget.MenuItem{Key: string(rune('a' + i)), Label: fmt.Sprintf(i18n.ClockSpeedFmt.In(lang), formatSpeed(x))}
		if x == 1 {
			item.Note = i18n.ClockRealTime.In(lang)
		}
		items = append(items, item)
		acts = append(acts, func() { clock.SetSpeed(x) })
	}
	menu := widget.NewMenu(i18n.ClockMenuTitle.In(lang), items)
	menu.Hint = i18n.ClockMenuHint.In(lang)
	m.pushMenu(menu, func(i int) tea.Cmd {
		m.closeAll()
		label := items[i].Label
		// A step of the clock fires timers and may take a moment, so it must not run in Update.
		m.notice.set(i18n.AppliedPrefix.In(lang) + " " + label)
		return m.run.tagWithSession(func() tea.Msg { acts[i](); return nil })
	})
}

func togglePause(c lab.ControlClock) {
	if c.Paused() {
		c.Resume()
	} else {
		c.Pause()
	}
}

func formatSpeed(x float64) string { return "×" + strconv.FormatFloat(x, 'g', -1, 64) }
