package runbook_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/evidence/internal/runbook"
)

func TestStepsForAMasterThatIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		replica              runbook.Node
		managed, want, never string
	}{
		"keys":         {runbook.Node{Keys: 5}, "", "REPLICAOF NO ONE", "DBSIZE"},
		"unknown data": {runbook.Node{Keys: -1}, "", "[{Find out", "REPLICAOF"},
		"empty":        {runbook.Node{}, "", "Don't promote", "SAVE"},
		"never synced": {runbook.Node{Keys: -1, NeverSynced: true}, "", "Don't promote", "REPLICAOF"},
		"own keys":     {runbook.Node{Keys: 5, NeverLinked: true}, "", "hasn't synced since it started", "DBSIZE"},
		"still linked": {runbook.Node{Keys: 5, IsLinked: true}, "", "[]", "redis-cli"},
		"replaced":     {runbook.Node{Keys: 5, IsMaster: true}, "", "[]", "redis-cli"},
		"managed":      {runbook.Node{Keys: 5}, "Aiven", "console of Aiven", "redis-cli"},
		"odd names":    {runbook.Node{Keys: 5, Host: "a'$(b)", Dir: "/c;d"}, "", `-h 'a'\''$(b)'`, " /c;d"},
	} {
		master := &runbook.Node{IsMaster: true, IsDown: true, Keys: -1}
		s := runbook.Situation{Problem: "master-down", Node: master, Managed: c.managed}
		s.Servers = []*runbook.Node{master, &c.replica}
		got := fmt.Sprint(runbook.RecoverMaster.Steps(s))
		if !strings.Contains(got, c.want) || strings.Contains(got, c.never) {
			t.Errorf("%s: steps = %s, want %q and no %q", name, got, c.want, c.never)
		}
	}
}
