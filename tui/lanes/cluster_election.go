package lanes

import (
	"redislab/lab/view"
	"redislab/tui/i18n"
)

// electionColumns is like sentinelColumns for an election in a cluster.
func electionColumns() []column {
	own := func(_ failoverModel, s view.Stage) string { return s.Node }
	return []column{
		{view.StagePFail, func(i18n.Lang) string { return "fail?" }, own, false},
		{view.StageFail, func(i18n.Lang) string { return "fail" }, own, false},
		{view.StageTry, func(lang i18n.Lang) string { return i18n.LaneAskForVotes.In(lang) }, own, true},
		{view.StageVote, func(lang i18n.Lang) string { return i18n.LaneVote.In(lang) }, own, true},
		{view.StageElected, func(lang i18n.Lang) string { return i18n.LaneElected.In(lang) }, own, true},
		{view.StageWrites, func(lang i18n.Lang) string { return i18n.LaneWritesResumed.In(lang) }, own, true},
	}
}

// newElection is like newFailoverModel for a master of a cluster. Its replicas replace it without sentinels.
func newElection(f view.Failover, v view.View) failoverModel {
	s := failoverModel{Failover: f, view: v, columns: electionColumns(), oldMaster: f.Master, isLatest: true}
	if won, ok := f.First(view.StageElected); ok {
		s.newMaster = won.Node
	}
	return s
}
