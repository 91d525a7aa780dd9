package view

import (
	"strings"

	"redislab/node/event"
)

// clusterPattern is a log line of a cluster's node. Each "%" in text stands for the value of a field; fields has the names in the same
// order. A field "name=value" is not in the line but always has this value. A field "_" is skipped.
type clusterPattern struct{ text, kind, fields string }

// clusterPatterns returns the lines of Redis from 6.2 on and of Valkey, in the words of Redis. The first one that fits counts.
func clusterPatterns() []clusterPattern {
	return []clusterPattern{
		{"Cluster state changed: %", event.ClusterState, "state"},
		{"*** NODE % possibly failing", event.ClusterPFail, "node"},
		{"NODE % possibly failing.", event.ClusterPFail, "node"},
		{"Node % reported node % as not reachable.", event.ClusterPFail, "by node"},
		{"Marking node % as failing (quorum reached).", event.ClusterFail, "node"},
		{"FAIL message received from % about %", event.ClusterFail, "by node"},
		{"Clear FAIL state for node %:%", event.ClusterBack, "node reason"},
		{"Start of election delayed for % milliseconds (rank #%, offset %).", event.ClusterDelay, "delay rank offset"},
		{"Starting a failover election for epoch %", event.ClusterElection, "epoch"},
		{"Failover auth granted to % for epoch %", event.ClusterVote, "node epoch"},
		{"Failover auth denied to %: %", event.ClusterRefused, "node reason"},
		{"Currently unable to failover: %", event.ClusterStuck, "reason"},
		{"Failover election won: I'm the new master.", event.ClusterWon, ""},
		{"Manual failover user request accepted%", event.ClusterManual, "_ state=accepted"},
		{"Forced failover user request accepted%", event.ClusterManual, "_ state=forced"},
		{"Taking over the master (user request%", event.ClusterManual, "_ state=takeover"},
		{"Manual failover requested by replica %.", event.ClusterManual, "node state=requested"},
		{"All master replication stream processed, manual failover can start.", event.ClusterManual, "state=caught-up"},
		{"Manual failover timed out.", event.ClusterManual, "state=timeout"},
		{"%Reconfiguring myself as a replica of node %", event.ClusterFollow, "_ node"},
		{"%Reconfiguring myself as a replica of grandmaster %", event.ClusterFollow, "_ node"},
		{"%Reconfiguring myself as a replica of %", event.ClusterFollow, "_ node"},
		{"Migrating to orphaned master %", event.ClusterFollow, "node"},
		{"configEpoch set to % after successful failover", event.ClusterEpoch, "epoch reason=elected"},
		{"%configEpoch collision with node %. configEpoch set to %", event.ClusterEpoch, "_ node epoch reason=collision"},
	}
}

// parseClusterLog returns the event that the text of a log line reports; false when it reports none.
func parseClusterLog(text string) (Observation, bool) {
	text = strings.ReplaceAll(text, " ()", "") // since 7.2 a node's name follows its ID, and most nodes have none
	plain := primaryToMaster.Replace(text)
	for _, c := range clusterPatterns() {
		found, ok := matchPattern(c.text, plain)
		if !ok {
			continue
		}
		o := Observation{Kind: c.kind, Text: text, Fields: map[string]string{}}
		for i, field := range strings.Fields(c.fields) {
			name, value, fixed := strings.Cut(field, "=")
			switch {
			case name == "_":
				continue
			case fixed:
			case name == "reason":
				value = strings.TrimSpace(found[i])
			default: // an ID or a number, after which later versions say more: a node's name, its shard, an epoch
				value = found[i][:strings.IndexAny(found[i]+" ", " ,.")]
			}
			o.Fields[name] = value
		}
		return o, true
	}
	return Observation{}, false
}

// matchPattern returns the parts of a text that stand where the pattern has "%"; false when the text does not fit the pattern.
func matchPattern(pattern, text string) (found []string, ok bool) {
	parts := strings.Split(pattern, "%")
	text, ok = strings.CutPrefix(text, parts[0])
	if !ok {
		return nil, false
	}
	for i, part := range parts[1:] {
		var value string
		if last := i == len(parts)-2; last {
			value, ok = strings.CutSuffix(text, part)
		} else {
			value, text, ok = strings.Cut(text, part)
		}
		if !ok {
			return nil, false
		}
		found = append(found, value)
	}
	return found, len(parts) > 1 || text == ""
}
