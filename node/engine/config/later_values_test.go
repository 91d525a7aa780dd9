package config

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestValuesOfLaterVersions(t *testing.T) {
	for _, c := range []struct {
		speaks            version.Version
		name, value, want string
	}{
		{version.Redis88, "maxmemory-policy", "allkeys-lrm", "allkeys-lrm"},
		{version.Redis88, "notify-keyspace-events", "AKEnmocSTIV", "AKEmSTIV"},
		{version.Redis88, "notify-keyspace-events", "VEcoa", "aocEV"},
		{version.Redis88, "activedefrag", "yes", "yes"},
		{version.Valkey91, "activedefrag", "yes", "yes"},
		{version.Valkey91, "masterauth", `a'b c'd`, "ab cd"},
		{version.Valkey91, "masterauth", `"a""b"`, "ab"},
	} {
		line := c.name + " " + c.value
		s, err := ParseFor(c.speaks, []string{"-"}, strings.NewReader(line), nil)
		if err != nil {
			t.Errorf("%v refuses %s: %v", c.speaks, line, err)
			continue
		}
		if got := s.String(c.name); got != c.want {
			t.Errorf("%s gives %q, want %q", line, got, c.want)
		}
		if _, err := ParseFor(version.Redis70, []string{"-"}, strings.NewReader(line), nil); err == nil {
			t.Errorf("7.0 takes %s, want an error", line)
		}
	}
}
