// Package lanes draws failovers as lanes: one row per participant and one column per stage. Each cell says how many
// seconds after the fault the stage was reached. If a master is lost and no failover happens, the package says why. It presents
// as fact only what the lab knows, and attributes every belief to a node.
//
//	lines := lanes.Draw(view.Failovers(events, "mymaster"), view, theme, kit.En, 76)
//	lines = append(lines, lanes.ExplainNoFailover(view, nil, theme, kit.En, 76)...)
package lanes

import (
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// column is a stage with its place in the table.
type column struct {
	stage              string
	heading            func(i18n.Lang) string
	rowOwner           func(f failoverModel, s view.Stage) string // returns whose row the stage belongs to
	showLastOccurrence bool                                       // if the stage occurs several times, show the last one, because attempts may be repeated
}

// sentinelColumns returns the stages of Sentinel's failovers that have a column, in their usual order.
func sentinelColumns() []column {
	own := func(_ failoverModel, s view.Stage) string { return s.Node }
	replica := func(f failoverModel, s view.Stage) string { return f.eventSubject(s.Text) }
	return []column{
		{view.StageSDown, func(i18n.Lang) string { return "s_down" }, own, false},
		{view.StageODown, func(i18n.Lang) string { return "o_down" }, own, false},
		{view.StageVote, i18n.LaneVote.In, own, true},
		{view.StageElected, i18n.LaneElected.In, own, true},
		{view.StageSelected, i18n.LaneSelected.In, replica, true},
		{view.StagePromoted, i18n.LanePromoted.In, replica, true},
		{view.StageSwitch, i18n.LaneSwitchMaster.In, own, false},
		{view.StageWrites, i18n.LaneWritesResumed.In, own, true},
	}
}

// drawer carries what every part of a drawing needs.
type drawer struct {
	view  view.View
	theme *widget.Theme
	lang  i18n.Lang
	width int
}
