package labtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

// RememberedMoment returns the present moment, as a rewind keeps it.
func RememberedMoment(t *testing.T, l *lab.Lab) *lab.Moment {
	t.Helper()
	testkit.Must(t, l.Remember())
	s := l.Scenario()
	return l.Moment(s.End, len(s.Lines))
}

// CheckpointMoment returns the present moment, as a checkpoint keeps it.
func CheckpointMoment(t *testing.T, l *lab.Lab) *lab.Moment {
	t.Helper()
	data, err := l.Checkpoint(t.Context())
	testkit.Must(t, err)
	m, err := lab.ReadCheckpoint(data)
	testkit.Must(t, err)
	return m
}

// ContinueAt closes a simulated lab, and starts another one at m.
func ContinueAt(t *testing.T, old *lab.Lab, m *lab.Moment) *lab.Lab {
	t.Helper()
	testkit.Must(t, old.Close())
	l, err := lab.Start(t.Context(), lab.Topology{}, inproc.Sim(), lab.From(m))
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Close()) })
	return l
}

// Play runs a script with lines separated by "; ", and returns the lab in which it ends. "LINE ! TEXT" must be refused
// with that text, and "LINE = TEXT" must have it in its answer. "rewind" and "checkpoint" continue in a new lab, and
// "intact" checks the writes.
func Play(t *testing.T, l *lab.Lab, script string) *lab.Lab {
	for step := range strings.SplitSeq(script, "; ") {
		switch step {
		case "rewind":
			l = ContinueAt(t, l, RememberedMoment(t, l))
		case "checkpoint":
			l = ContinueAt(t, l, CheckpointMoment(t, l))
		case "intact":
			DoAll(t, l, "wait 2s")
			if w := l.CountWrites(t.Context()); w.Err != nil || w.Lost > 0 || w.Acknowledged == 0 {
				t.Errorf("writes = %+v, want some, and none lost", w)
			}
		default:
			line, refusal, isRefused := strings.Cut(step, " ! ")
			line, want, _ := strings.Cut(line, " = ")
			began := time.Now()
			got, err := l.Exec(t.Context(), line)
			if isRefused != (err != nil) || !strings.Contains(got, want) || !strings.Contains(fmt.Sprint(err), refusal) {
				t.Fatalf("%s: got %q, %v", step, got, err)
			}
			took, limit := time.Since(began), time.Duration(5+12*len(l.Sentinels()))*time.Second
			if strings.Contains(line, "-node") && took > limit {
				t.Errorf("%s took %s", line, took)
			}
		}
	}
	return l
}
