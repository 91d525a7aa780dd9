package runbook_test

import (
	"testing"
	"testing/fstest"

	"redislab/lab/evidence/kinds"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func TestRestartIsJudgedByTheFileThatItLoads(t *testing.T) {
	for name, c := range map[string]struct {
		savedAt          int
		dbfilename, want string
	}{
		"saved at its end":      {100, "", "start m"},
		"ended without saving":  {70, "", "REPLICAOF NO ONE r"},
		"it loads another file": {100, "other.rdb", "REPLICAOF NO ONE r"},
	} {
		snapshot := testkit.Snapshot{ReplID: "a", Offset: c.savedAt, Keys: "1 2 3 4 5"}
		p := newPair()
		p.host.Settings, p.host.MayHaveSnapshot = map[string]string{"save": "3600 1"}, true
		p.host.Folder = fstest.MapFS{"dump.rdb": {Data: []byte(snapshot.String())}}
		p.host.NextSetting = func(name string) string { return map[string]string{"dbfilename": c.dbfilename}[name] }
		p.change(func() { p.m.State, p.r.LinkStatus = view.StateStopped, "down" })
		testkit.Equal(t, name, describe(p.Advise(kinds.MasterDown, []string{"m"})), c.want)
	}
}

func TestAdviceForAReplicaOfAnUnknownAddress(t *testing.T) {
	p := newPair()
	p.m.Role, p.m.LinkStatus, p.m.MasterAddr = view.Replica, "up", "elsewhere:1"
	p.change(func() { p.faults = []view.Fault{{Kind: rule.Cut, From: "m", To: "r"}} })
	testkit.Equal(t, "advice", describe(p.Advise(kinds.ReplicaLag, []string{"r"})), "heal r")
}
