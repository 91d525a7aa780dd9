package node

import (
	"testing"

	"redislab/node/config"
)

func TestBoundsForbidSyslog(t *testing.T) {
	c := Config{Bounds: &Bounds{Memory: 32 << 20}, WorkDir: t.TempDir()}
	for value, wantErr := range map[string]bool{"yes": true, "no": false} {
		set, err := config.Parse([]string{"--dir", c.WorkDir, "--syslog-enabled", value}, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.checkBounds(set); (err != nil) != wantErr {
			t.Errorf("syslog-enabled %s: got %v, want an error: %v", value, err, wantErr)
		}
	}
}
