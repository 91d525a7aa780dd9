package follow_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/watch"
)

// If this test fails, copy the lines that have changed from its message to the page.
func TestManualShowsWatch(t *testing.T) {
	testset.All.Only(t)
	want := golden.ManualScreen(t, "../../../WATCH.md", "watch")
	for i, line := range want {
		want[i] = strings.Join(strings.Fields(line), " ")
	}
	inproc.Simulate(t, lab.OneToMany(2).WithPorts(8001), func(t *testing.T, l *lab.Lab) {
		replica := l.MustNode("node-3")
		checkErr(t, replica.Do(t.Context(), "CONFIG", "SET", "masterauth", "").Err())
		checkErr(t, replica.Do(t.Context(), "CLIENT", "KILL", "TYPE", "master").Err())
		var scan watch.Scan
		for i, n := range l.Nodes() {
			scan.Servers = append(scan.Servers, watch.Process{PID: 4711 + i, Addr: n.Addr()})
			// On the simulated clock, the file would seem to have been edited after the node's start.
			checkErr(t, os.Chtimes(filepath.Join(n.Dir(), "redis.conf"), time.Time{}, time.Now().Add(-time.Hour)))
			scan.Folders = append(scan.Folders, n.Dir())
		}
		s := openWatch(t, l, "", func(_ *watchScreen, o *watch.Options) {
			o.Scan = func() (watch.Scan, error) { return scan, nil }
		})
		defer s.end()
		s.reads(want...)
	}, lab.WithPassword(watchedPassword))
}
