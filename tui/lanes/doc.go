// Package lanes draws failovers as lanes: one row per participant and one column per stage. Each cell says how many
// seconds after the fault the stage was reached. If a master is lost and no failover happens, the package says why. It presents
// as fact only what the lab knows, and attributes every belief to a node.
//
//	lines := lanes.Draw(view.Failovers(events, "mymaster"), view, theme, kit.En, 76)
//	lines = append(lines, lanes.ExplainNoFailover(view, theme, kit.En, 76)...)
package lanes

import (
	"redislab/lab/view"
	"redislab/tui/i18n"
	"redislab/tui/widget"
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
		{view.StageVote, func(lang i18n.Lang) string { return i18n.LaneVote.In(lang) }, own, true},
		{view.StageElected, func(lang i18n.Lang) string { return i18n.LaneElected.In(lang) }, own, true},
		{view.StageSelected, func(lang i18n.Lang) string { return i18n.LaneSelected.In(lang) }, replica, true},
		{view.StagePromoted, func(lang i18n.Lang) string { return i18n.LanePromoted.In(lang) }, replica, true},
		{view.StageSwitch, func(lang i18n.Lang) string { return i18n.LaneSwitchMaster.In(lang) }, own, false},
		{view.StageWrites, func(lang i18n.Lang) string { return i18n.LaneWritesResumed.In(lang) }, own, true},
	}
}

// drawer carries what every part of a drawing needs.
type drawer struct {
	view  view.View
	theme *widget.Theme
	lang  i18n.Lang
	width int
}
