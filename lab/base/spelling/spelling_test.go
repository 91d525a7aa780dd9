package spelling_test

import (
	"testing"

	"redislab/lab/base/spelling"
	"redislab/lab/internal/tests/testkit"
)

func TestClosest(t *testing.T) {
	known := []string{"hz", "save", "timeout", "down-after-milliseconds", "maxmemory-policy", "maxmemory"}
	for name, want := range map[string]string{
		"safe": "save", "maxmemor": "maxmemory", "down_after": "down-after-milliseconds", "policy": "maxmemory-policy",
		"aft": "hz", // too short to count as a part of a name
	} {
		testkit.Equal(t, name, spelling.Closest(name, known), want)
	}
}
