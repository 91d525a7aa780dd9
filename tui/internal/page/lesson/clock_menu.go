package lesson

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/base/clock"
	"redislab/tui/internal/ui/i18n"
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
	choices := []choice{m.clockChoice("p", pause, func() { togglePause(clock) })}
	for i, d := range []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second, time.Minute} {
		label := fmt.Sprintf(i18n.ClockStepFmt.In(lang), strings.Replace(d.String(), "m0s", "m", 1))
		choices = append(choices, m.clockChoice(fmt.Sprint(i+1), label, func() { clock.Step(d) }))
	}
	for i, x := range []float64{0.1, 1, 5, 20} {
		label := fmt.Sprintf(i18n.ClockSpeedFmt.In(lang), formatSpeed(x))
		c := m.clockChoice(string(rune('a'+i)), label, func() { clock.SetSpeed(x) })
		if x == 1 {
			c.note = i18n.ClockRealTime.In(lang)
		}
		choices = append(choices, c)
	}
	m.offer(i18n.ClockMenuTitle.In(lang), choices...).Hint = i18n.ClockMenuHint.In(lang)
}

// clockChoice acts in the background, since a step of the clock fires timers and may take a moment.
func (m *menusModel) clockChoice(key, label string, act func()) choice {
	return choice{key: key, label: label, pick: func() tea.Cmd {
		m.notice.set(i18n.AppliedPrefix.In(m.common.Lang) + " " + label)
		return m.run.tagWithSession(func() tea.Msg { act(); return nil })
	}}
}

func togglePause(c clock.Control) {
	if c.Paused() {
		c.Resume()
	} else {
		c.Pause()
	}
}

func formatSpeed(x float64) string { return "×" + strconv.FormatFloat(x, 'g', -1, 64) }
