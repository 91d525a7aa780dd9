package lesson

import (
	"github.com/charmbracelet/bubbles/key"

	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// failoverBody draws the lanes of the failovers. If a failover is missing, it says why.
func (m *eventsModel) failoverBody(w, h int) panelBody {
	t, lang := m.common.Theme, m.common.Lang
	all := m.seen.failovers()
	lines := lanes.Draw(all, m.seen.view, t, lang, w)
	latest := lastIndex(lines, "") + 1 // where the latest table begins
	if m.failoverAxis.TimePerCell > 0 && len(all) > 0 {
		lines, latest = lanes.DrawAxis(all[len(all)-1], m.failoverAxis, m.seen.view, t, lang, w), 0
	}
	why := lanes.ExplainNoFailover(m.seen.view, m.causes.blockerLines, t, lang, w)
	if len(why) > 0 && !m.step.IsOpenChallenge() {
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		latest = len(lines)
		lines = append(lines, why...)
	}
	if len(lines) == 0 {
		lines = []string{t.Faint.Render(widget.Truncate(i18n.NoFailoverYet.In(m.common.Lang), w))}
	}
	b := scrollableBody(lines, h)
	b.lastItemLines = len(lines) - latest
	return b
}

// lastIndex returns the index of the last line that equals want, or -1.
func lastIndex(lines []string, want string) int {
	i := len(lines) - 1
	for i >= 0 && lines[i] != want {
		i--
	}
	return i
}

// handleAxisKey handles the keys that show the latest failover to scale, zoom and scroll.
func (m *eventsModel) handleAxisKey(pressed string, w int) bool {
	all := m.seen.failovers()
	if m.panel.view != failoverLanes || len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	switch {
	case pressed == "+" || pressed == "=":
		m.failoverAxis = m.failoverAxis.ZoomIn(last, m.seen.view, w)
	case m.failoverAxis.TimePerCell == 0:
		return false
	case pressed == "-":
		m.failoverAxis = m.failoverAxis.ZoomOut(last, m.seen.view, w)
	case pressed == "left":
		m.failoverAxis = m.failoverAxis.Scroll(-10)
	case pressed == "right":
		m.failoverAxis = m.failoverAxis.Scroll(10)
	default:
		return false
	}
	return true
}

// axisHints returns the hints for these keys.
func (m *eventsModel) axisHints() []key.Binding {
	lang := m.common.Lang
	switch {
	case m.panel.view != failoverLanes || len(m.seen.failovers()) == 0:
		return nil
	case m.failoverAxis.TimePerCell == 0:
		return []key.Binding{widget.KeyHint("+", i18n.LaneToScale.In(lang))}
	}
	return []key.Binding{widget.KeyHint("+ -", i18n.LaneZoom.In(lang)), widget.KeyHint("←→", i18n.LaneScrollLabel.In(lang))}
}
