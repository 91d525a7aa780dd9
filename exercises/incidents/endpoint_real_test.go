package incidents_test

import (
	"fmt"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// returningMaster is the balancer's incident without names: the old master gets writes unless the checks outlast its demotion.
const returningMaster = `topology sentinel down-after-milliseconds=2000 failover-timeout=4000 endpoint=any-master endpoint-delay=%s
1s  kill node-1
2s  wait-failover
2s  wait %[1]s
2s  restart node-1
2s  wait 15s
expect master not node-1
expect %s
`

func TestEndpointOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	for delay, outcome := range map[string]string{"2s": "lost writes", "14s": "no lost writes"} {
		s, err := lab.ParseScenario(fmt.Sprintf(returningMaster, delay, outcome))
		if err != nil {
			t.Fatal(err)
		}
		topology, err := s.Topology()
		if err != nil {
			t.Fatal(err)
		}
		play := func(t *testing.T, l *lab.Lab) {
			if err := s.Play(t.Context(), l); err != nil {
				t.Error(err)
			}
		}
		t.Run(delay+"/sim", func(t *testing.T) { inproc.Simulate(t, topology, play) })
		t.Run(delay+"/redis", func(t *testing.T) {
			t.Parallel()
			b, err := proc.Redis()
			testset.Uses(t, "redis-server", err)
			play(t, lab.Run(t, topology, b))
		})
	}
}
