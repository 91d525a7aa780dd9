package rules

import (
	"testing"

	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/kinds"
)

func TestFileOfARunningMaster(t *testing.T) {
	for text, want := range map[string]kinds.Kind{
		"appendonly yes\n# replicaof <masterip> <masterport>": "",
		"appendonly yes\n# replicaof 127.0.0.1 6379":          "commented-master",
		"requirepass x":               "no-password",
		"requirepass x\nmasterauth x": "",
	} {
		f, _ := reading.ConfigFile("redis.conf", text)
		var got kinds.Kind
		for _, r := range masterFileRules {
			if _, ok := r.test.(inMasterFile).flaw(f); ok {
				got += r.kind
			}
		}
		if got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
