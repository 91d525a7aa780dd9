package view

import (
	"testing"
	"time"

	"redislab/node/redis/why"
	"redislab/node/resp"
)

// The limit is ten times down-after-milliseconds, plus the time that the master has been down. -1000 means that the link was never up.
func TestReplicaWithLinkDownTooLong(t *testing.T) {
	for linkDown, want := range map[string]why.Code{"0": "", "-1000": "", "13000": "", "14000": why.LinkDown} {
		w := ParseWatch(map[string]string{"flags": "master,s_down,o_down", "down-after-milliseconds": "1000", "s-down-time": "3000", "quorum": "1"})
		replica, _, _ := resp.Parse(resp.AppendCommand(nil, "flags", "slave", "slave-priority", "100", "master-link-down-time", linkDown))
		w.ReadPeers(resp.Value{Items: []resp.Value{replica}}, resp.Value{})
		if got, blockers := w.Replicas[0].WhyNot.Code, w.failoverBlockers(false, time.Time{}); got != want || (len(blockers) > 0) != (want != "") {
			t.Errorf("link down for %s ms: %q and the blockers %v, want %q", linkDown, got, blockers, want)
		}
	}
}
