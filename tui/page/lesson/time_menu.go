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

// openTime opens the menu for the lab's clock.
func (m *Model) openTime() {
	lang := m.common.Lang
	if m.session == nil {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return
	}
	clock, ok := m.session.Clock()
	if !ok {
		m.setNotice(i18n.TimeNotHere.In(lang))
		return
	}
	pause := i18n.TimePause.In(lang)
	if clock.Paused() {
		pause = i18n.TimeResume.In(lang)
	}
	items := []widget.Item{{Key: "p", Label: pause}}
	acts := []func(){func() { togglePause(clock) }}
	for i, d := range []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second, time.Minute} {
		items = append(items, widget.Item{Key: fmt.Sprint(i + 1), Label: fmt.Sprintf(i18n.TimeStep.In(lang), strings.Replace(d.String(), "m0s", "m", 1))})
		acts = append(acts, func() { clock.Step(d) })
	}
	for i, x := range []float64{0.1, 1, 5, 20} {
		item := widget.Item{Key: string(rune('a' + i)), Label: fmt.Sprintf(i18n.TimeSpeed.In(lang), speedMark(x))}
		if x == 1 {
			item.Note = i18n.TimeNormal.In(lang)
		}
		items = append(items, item)
		acts = append(acts, func() { clock.SetSpeed(x) })
	}
	menu := widget.NewMenu(i18n.TimeTitle.In(lang), items)
	menu.Hint = i18n.TimeMenuHint.In(lang)
	m.pushMenu(menu, func(i int) tea.Cmd {
		m.menus = nil
		label := items[i].Label
		// A step of the clock fires timers and may take a moment, so it must not run in Update.
		gen, act := m.gen, acts[i]
		m.setNotice(i18n.Applied.In(lang) + " " + label)
		return func() tea.Msg { act(); return sessionMsg{gen, nil} }
	})
}

func togglePause(c lab.ControlClock) {
	if c.Paused() {
		c.Resume()
	} else {
		c.Pause()
	}
}

func speedMark(x float64) string { return "×" + strconv.FormatFloat(x, 'g', -1, 64) }

// clockMark returns the clock's state for the header, or "" if the clock runs at normal speed.
func (m *Model) clockMark() string {
	if m.session == nil {
		return ""
	}
	clock, ok := m.session.Clock()
	switch d := m.director; {
	case d.held && d.skipped:
		return i18n.Replay.In(m.common.Lang)
	case d.held && !d.paused:
		return i18n.SlowMotion.In(m.common.Lang)
	case !ok:
		return ""
	case clock.Paused():
		return i18n.TimePausedMark.In(m.common.Lang)
	case clock.Speed() == 1:
		return ""
	}
	return i18n.Time.In(m.common.Lang) + " " + speedMark(clock.Speed())
}
