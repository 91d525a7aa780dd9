package inproc_test

import (
	"testing"

	"redislab/lab"
)

func TestDataSetCountsAgainstMaxmemory(t *testing.T) {
	for policy, refusal := range map[string]string{"noeviction": "OOM", "volatile-lru": "OOM", "allkeys-lru": ""} {
		simulateText(t, "one-to-one dataset=20971520 node-2.maxmemory=10mb maxmemory-policy="+policy, func(t *testing.T, l *lab.Lab) {
			n := l.MustNode("node-2")
			wantWrite(t, l.Master(t), "")
			mustDo(t, l, "wait 1s")
			wantField(t, n, "evicted_keys", "0")
			n.Do(t.Context(), "REPLICAOF", "NO", "ONE")
			if wantWrite(t, n, refusal); refusal != "" {
				return
			}
			n.Check(t, "k", "2")
			if info, _ := n.Info(t.Context(), "stats"); n.Part().DataSet() < 8<<20 || n.Part().DataSet() > 10<<20 || info["evicted_keys"] == "0" {
				t.Errorf("%d bytes are left after %s evictions, want nearly 10mb", n.Part().DataSet(), info["evicted_keys"])
			}
		})
	}
}
