package savedtest_test

import (
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/testkit/golden"
)

// Nothing in these sessions depends on chance. TestSavedTestsPassAndNeedTheirFaults compiles and runs such sources.
func TestSourcesOfSessions(t *testing.T) {
	for name, script := range map[string][]string{
		"by-hand": scriptedSessions()[0],
		"faults": {"one-to-one requirepass=x", "pause node-2", "resume node-2", "delay node-1 node-2 50ms", "heal",
			"stop node-1", "restart node-1"},
		"replies": {"one-to-one", "@node-2 SET k v", "@node-1 GET k", "@node-1 KEYS x*", "@node-1 BLPOP q 0"},
		"cluster": {"cluster cluster-node-timeout=1000", "reshard 10 node-1 node-2", "kill node-3"},
	} {
		saved := saveSession(t, t.TempDir(), playground(t, script[0]), kit.En, func(u user) {
			for _, line := range script[1:] {
				u.enter(u.Expand(line), 10*time.Second)
			}
		})
		golden.CompareText(t, name, saved.Source)
	}
}
