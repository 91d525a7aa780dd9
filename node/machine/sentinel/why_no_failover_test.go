package sentinel_test

import (
	"testing"
	"time"

	"redislab/node/machine/sim"
	"redislab/node/redis/why"
)

// When enough sentinels agree, no sentinel says that too few do, not even until its next tick. In slow motion, people can read that.
func TestAgreementIsNotDenied(t *testing.T) {
	c := newDeployment(parseTopology(nil))
	c.w.Run(8 * time.Second)
	c.servers[0].Crash()
	agreed := 0
	for range 8000 {
		c.w.Run(time.Millisecond)
		for _, h := range c.sentinels {
			v := h.Process().(*sim.Sentinel).Machine().View().Masters[0]
			if v.Agree < v.Settings.Quorum || v.ODown {
				continue
			}
			agreed++
			for _, r := range v.Why {
				if r.Rule == why.RuleNotAgreed {
					t.Fatalf("%d of %d agree, but: %s", v.Agree, v.Settings.Quorum, r)
				}
			}
		}
	}
	if agreed == 0 {
		t.Error("no sentinel was seen between the agreement and o_down")
	}
}
