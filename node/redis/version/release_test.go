package version_test

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestReleaseFromEnvironment(t *testing.T) {
	for name, want := range map[string]string{
		"":           "Redis 7.4.1 as 7.4.1",
		"7.0":        "Redis 7.0.15 as 7.0.15",
		"7.2":        "Redis 7.2.6 as 7.2.6",
		"8.8":        "Redis 8.8.0 as 8.8.0",
		"valkey-8.0": "Valkey 8.0.1 as 7.2.4",
		"valkey-9.1": "Valkey 9.1.0 as 7.2.4",
		"6.2":        `REDISLAB_SPEAKS: a node can't speak "6.2"`,
	} {
		v, err := version.FromEnvironment(func(string) string { return name })
		got := v.Product() + " " + v.Release() + " as " + v.RedisRelease()
		if err != nil {
			got, _, _ = strings.Cut(err.Error(), ": use one of")
		}
		if got != want {
			t.Errorf("release of %q = %s, want %s", name, got, want)
		}
	}
}
