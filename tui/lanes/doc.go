// Package lanes draws failovers as lanes: one row per participant and one column per stage. Each cell says how many
// seconds after the fault the stage was reached. If a master is lost and no failover happens, the package says why. It states
// as a fact only what the lab knows, and names the node with every belief.
//
//	lines := lanes.Draw(lab.Failovers(events, "mymaster"), view, theme, i18n.For(kit.En), 76)
//	lines = append(lines, lanes.Why(view, theme, i18n.For(kit.En), 76)...)
package lanes

import (
	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// column is a stage with its place in the table.
type column struct {
	stage string
	head  func(*i18n.Strings) string
	lane  func(f story, s lab.Stage) string // returns whose row the stage belongs to
	last  bool                              // if the stage occurs several times, show the last one, because attempts may be repeated
}

// columns returns the stages of Sentinel's failovers that have a column, in their usual order.
func columns() []column {
	own := func(_ story, s lab.Stage) string { return s.Node }
	replica := func(f story, s lab.Stage) string { return f.instance(s.Text) }
	return []column{
		{lab.StageSDown, func(*i18n.Strings) string { return "s_down" }, own, false},
		{lab.StageODown, func(*i18n.Strings) string { return "o_down" }, own, false},
		{lab.StageVote, func(s *i18n.Strings) string { return s.LaneVote }, own, true},
		{lab.StageElected, func(s *i18n.Strings) string { return s.LaneElected }, own, true},
		{lab.StageSelected, func(s *i18n.Strings) string { return s.LaneSelected }, replica, true},
		{lab.StagePromoted, func(s *i18n.Strings) string { return s.LanePromoted }, replica, true},
		{lab.StageSwitch, func(s *i18n.Strings) string { return s.LaneSwitch }, own, false},
		{lab.StageWrites, func(s *i18n.Strings) string { return s.LaneWrites }, own, true},
	}
}

// drawer carries what every part of a drawing needs.
type drawer struct {
	view  lab.View
	theme *widget.Theme
	words *i18n.Strings
	width int
}
