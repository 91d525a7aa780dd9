package lanes

import (
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// electionColumns is like sentinelColumns for an election in a cluster.
func electionColumns() []column {
	own := func(_ failoverModel, s view.Stage) string { return s.Node }
	return []column{
		{view.StagePFail, func(i18n.Lang) string { return "fail?" }, own, false},
		{view.StageFail, func(i18n.Lang) string { return "fail" }, own, false},
		{view.StageTry, i18n.LaneAskForVotes.In, own, true},
		{view.StageVote, i18n.LaneVote.In, own, true},
		{view.StageElected, i18n.LaneElected.In, own, true},
		{view.StageWrites, i18n.LaneWritesResumed.In, own, true},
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
