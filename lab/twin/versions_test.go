package twin_test

import (
	"strings"
	"testing"

	"redislab/lab/twin"
)

func TestATwinGetsOnlyWhatItsVersionHas(t *testing.T) {
	const config = "maxmemory-policy allkeys-lrm\nuser app on +get +@json +@array +delex\n"
	for _, c := range []struct {
		input         files
		policy, rules string
	}{
		{files{"redis.conf": "port 6379\nbind 10.0.0.1\n" + config}, "allkeys-lru", "on +get"},
		{server("redis:8.6", config), "allkeys-lru", "on +get"},
		{server("redis:8.8", config), "allkeys-lrm", "on +get +@array +delex"},
		{files{"redis.conf": "port 6379\nbind 10.0.0.1\nuser app on db=1 +get +commandlog\n"}, "", "on +get"},
	} {
		got := load(t, c.input, twin.Options{}).Nodes[0].Settings
		if got["maxmemory-policy"] != c.policy || !strings.HasSuffix(got["user"], c.rules) {
			t.Errorf("got %q, want the policy %q and the rules %q", got, c.policy, c.rules)
		}
	}
}
