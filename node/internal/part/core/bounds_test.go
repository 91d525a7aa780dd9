package core_test

import (
	"testing"

	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
)

func TestBoundsForbidSyslog(t *testing.T) {
	c := option.Config{Bounds: &option.Bounds{Memory: 32 << 20}, WorkDir: t.TempDir()}
	for value, wantErr := range map[string]bool{"yes": true, "no": false} {
		set, err := config.Parse([]string{"--dir", c.WorkDir, "--syslog-enabled", value}, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := core.CheckBounds(&c, set); (err != nil) != wantErr {
			t.Errorf("syslog-enabled %s: got %v, want an error: %v", value, err, wantErr)
		}
	}
}
