package lanes

import (
	"redislab/lab"
	"redislab/tui/i18n"
)

// electionColumns is like columns for an election in a cluster.
func electionColumns() []column {
	own := func(_ failoverModel, s lab.Stage) string { return s.Node }
	return []column{
		{lab.StagePFail, func(i18n.Lang) string { return "fail?" }, own, false},
		{lab.StageFail, func(i18n.Lang) string { return "fail" }, own, false},
		{lab.StageTry, func(lang i18n.Lang) string { return i18n.LaneAsks.In(lang) }, own, true},
		{lab.StageVote, func(lang i18n.Lang) string { return i18n.LaneVote.In(lang) }, own, true},
		{lab.StageElected, func(lang i18n.Lang) string { return i18n.LaneElected.In(lang) }, own, true},
		{lab.StageWrites, func(lang i18n.Lang) string { return i18n.LaneWrites.In(lang) }, own, true},
	}
}

// newElection is like newFailoverModel for a master of a cluster. Its replicas replace it without sentinels.
func newElection(f lab.Failover, v lab.View) failoverModel {
	s := failoverModel{Failover: f, view: v, columns: electionColumns(), from: f.Master, latest: true}
	if won, ok := f.First(lab.StageElected); ok {
		s.to = won.Node
	}
	return s
}
