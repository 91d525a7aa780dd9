package inproc_test

import (
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/inproc"
)

func checkOwnLogFile(t *testing.T, l *lab.Lab) {
	n := l.MustNode("node-1")
	mustDo(t, l, "stop node-1", `echo 'logfile "8002.log"' >> redis.conf`, "restart node-1")
	if got, want := n.Part().LogFile(), filepath.Join(n.Dir(), "8002.log"); got != want || len(textfile.Tail(got, 1)) == 0 {
		t.Errorf("LogFile = %s, want %s with lines in it", got, want)
	}
	if log := strings.Join(n.Logs(), "\n"); strings.Count(log, "Ready to accept") != 2 {
		t.Errorf("want both starts in the log:\n%s", log)
	}
}

func TestLogFollowsLogfile(t *testing.T) { inproc.Simulate(t, lab.Single(), checkOwnLogFile) }

func TestLogFollowsLogfileOnRealRedis(t *testing.T) {
	checkOwnLogFile(t, runOnRealRedis(t, lab.Single()))
}
