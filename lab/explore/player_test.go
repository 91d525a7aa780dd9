package explore_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// newTestPool returns workers that run the calling test, which plays body in them. In such a worker it ends the test.
func newTestPool(t *testing.T, s explore.Settings, body func(*testing.T, *lab.Lab)) *explore.Pool {
	if os.Getenv("WORKER") != "" {
		inproc.Work(t, s, body)
		t.SkipNow()
	}
	pool := explore.NewPool(s.Workers, func() *exec.Cmd {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "WORKER=1")
		return cmd
	})
	t.Cleanup(pool.Close)
	return pool
}

// Within a budget, a master keeps its files for as long as a replica would copy from it.
func TestOnlyAReplacedMasterIsWiped(t *testing.T) {
	s, err := explore.NewSettings(sentinelTopology(), explore.Workers(1))
	if err != nil {
		t.Fatal(err)
	}
	pool := newTestPool(t, s, func(t *testing.T, l *lab.Lab) { l.Settle(t) })
	wipe := func(d time.Duration) explore.Strike {
		return explore.Strike{Fault: explore.Wipe, At: time.Second, For: d, Damages: []string{"node-1"}, Begin: []string{"kill node-1"}, End: []string{"wipe node-1", "restart node-1"}}
	}
	// Not a fault that a schedule has: a promotion that doesn't last.
	undone := explore.Strike{Fault: explore.Failover, At: 1200 * time.Millisecond, Begin: []string{"@node-2 REPLICAOF NO ONE", "@node-2 REPLICAOF 127.0.0.1 47000"}}
	for name, c := range map[string]struct {
		strikes []explore.Strike
		wiped   bool
	}{
		"back at once":  {[]explore.Strike{wipe(time.Second)}, false},
		"replaced":      {[]explore.Strike{wipe(30 * time.Second)}, true},
		"master, again": {[]explore.Strike{wipe(time.Second), undone}, false},
	} {
		o, err := pool.Do(t.Context(), explore.Job{Strikes: c.strikes})
		if lines := fmt.Sprint(o.Lines); err != nil || o.Verdict != explore.Passed || strings.Contains(lines, "wipe") != c.wiped {
			t.Errorf("%s: %s, %v: %s\n%s\nwant a pass, with a wipe: %t", name, o.Verdict, err, lines, o.Output, c.wiped)
		}
	}
}
