package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

// Some versions of go-redis drop the IPs from a slot map that they are given. make module runs this test with one of them.
func TestClientsReachAClusterWithOwnIPs(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1, lab.Set("ips", "own"), lab.Set("cluster-node-timeout", "2000")), func(t *testing.T, l *lab.Lab) {
		c := l.ClusterClient()
		for _, key := range []string{"a", "b", "c"} { // one for each master
			if err := c.Set(t.Context(), key, "v", 0).Err(); err != nil {
				t.Errorf("SET %s: %v", key, err)
			}
		}
		// go-redis 9.7 reloads its slot map only every ten seconds.
		for _, line := range []string{"load writes 10", "load reads 10", "wait 2s", "kill node-1", "wait-failover", "wait 15s"} {
			if err := l.Do(t.Context(), line); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		}
		if len(l.Parts().Clients.Loads()) != 2 {
			t.Fatalf("loads = %+v, want two", l.Parts().Clients.Loads())
		}
		for _, s := range l.Parts().Clients.Loads() {
			if s.Done == 0 || s.Without > 0 {
				t.Errorf("load = %+v, want answers and no outage now", s)
			}
		}
	})
}
