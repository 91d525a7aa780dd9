package lesson

import (
	"fmt"

	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The view for a projector is for many people who watch from far away. It shows large nodes, one number and one sentence. All keys still
// work; a question or a typed line brings the transcript back.

// projectorView draws the page in this view.
func (m *stageModel) projectorView() []string {
	c := m.common
	v, w, h := m.seen.view, c.Width-2, c.Height-headerHeight-footerHeight
	if len(v.Nodes) == 0 {
		v = m.seen.topologySpec.View()
	}
	number, of := m.outageSeconds()
	var below []string
	if number != "" {
		below = append(below, "")
		for _, l := range widget.BigDigits(number) {
			below = append(below, c.Theme.Bad.Render(l))
		}
		below[len(below)-1] += "  " + c.Theme.Bold.Render(of)
	}
	if soon := lanes.DrawCountdown(m.seen.view, c.Theme, c.Lang, w); soon != "" {
		below = append(below, "", soon)
	}
	if e, _ := m.shownElection(); len(e.Beats) > 0 {
		below = append(below, "", c.Theme.Title.Render(e.Caption(c.Lang)))
	}
	lines := append([]string{""}, topo.DrawProjector(v, c.Theme, c.Lang, w, h-len(below)-1)...)
	return widget.Indent(" ", widget.FitBlock(append(lines, below...), w, h))
}

// outageSeconds returns for how many seconds clients could not write in the latest failover, and a text that says whether they can again.
func (m *stageModel) outageSeconds() (number, of string) {
	all := m.seen.failovers()
	if len(all) == 0 {
		return "", ""
	}
	out, back, lasts, failed := all[len(all)-1].Outage()
	if !failed {
		return "", ""
	}
	end, of := m.seen.view.At, i18n.ProjectorNoWrites.In(m.common.Lang)
	if !lasts {
		end, of = back.At, i18n.ProjectorWritesResumed.In(m.common.Lang)
	}
	return fmt.Sprintf("%.1f", max(0, end.Sub(out.At).Seconds())), of
}
