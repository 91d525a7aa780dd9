package sweep

import (
	"cmp"
	"fmt"
	"os"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/internal/idle"
	"redislab/lab/internal/topology"
)

func startInRealTime(t *testing.T, nodes lab.Topology, s settings) *lab.Lab {
	t.Helper()
	b, err := s.open()
	if err != nil {
		t.Fatal(notJudged + err.Error())
	}
	if b.Capabilities().SimulatedTime {
		_ = b.Close() // nothing has used it
		t.Fatal("sweep.InRealTime has got a backend in simulated time: give it inproc.Open, or leave the option out")
	}
	if s.isShort {
		nodes = lab.Topology(topology.Plan(nodes).WithShortWaits(shortFailureTimeout))
	}
	idle.Watch(t)
	return lab.Run(t, nodes, b, s.labOptions...)
}

// obstacle returns why real time can't play a case, or "".
func (s strike) obstacle(calm outcome) miss {
	stalls := s.kind.moment == inClient || s.kind.moment == afterEarlier
	switch {
	case stalls && s.viaAddress:
		return cannotStall
	case s.kind.name == CancelContext && s.viaAddress && calm.hasChild:
		return cannotCancel
	case s.kind.name == RivalOverlaps && calm.hasOtherChild:
		return cannotOverlap
	}
	return ""
}

// pauseWrites keeps a master that is about to die from acknowledging more writes. In real time, other connections go on
// while the lab secures the data.
func (h hit) pauseWrites(m master) {
	wakesUp := h.fault() == FreezeMaster && !m.isReplaceable
	if !wakesUp && h.fault() != LoseWrites {
		_, _ = h.do(m.Node, "CLIENT", "PAUSE", "60000", "WRITE") // Redis before 6.2 can't
	}
}

// limitSilence calls end if the client still waits on the struck connection when short settings have no more time.
func (h hit) limitSilence(end func() error) {
	if !h.settings.isShort {
		return
	}
	h.later(h.settings.maxShortWait(), func() error {
		if isClosed(h.returned) || !h.client.hasOpen(h.conn) {
			return nil
		}
		return cmp.Or(end(), error(silenceEnded))
	})
}

// progressInterval is the least time between two lines of progress.
const progressInterval = 10 * time.Second

// pace shows the progress of a sweep in real time, and ends it before go test would.
type pace struct {
	test             string
	cases            int
	shownAt, beganAt time.Time // of the latest line, and the latest case
	longest          time.Duration
	isOutOfTime      bool
}

func newPace(t *testing.T, cases int) *pace {
	return &pace{test: t.Name(), cases: cases, shownAt: time.Now(), beganAt: time.Now()}
}

// mayBegin fails the test if too little time is left for its case.
func (p *pace) mayBegin(t *testing.T, index int, name string) bool {
	p.longest, p.beganAt = max(p.longest, time.Since(p.beganAt)), time.Now()
	deadline, ok := t.Deadline()
	p.isOutOfTime = ok && time.Until(deadline) < p.longest*3/2
	if p.isOutOfTime {
		t.Errorf("%sthe test's time runs out at case %d of %d. Raise go test -timeout, or choose faults with sweep.Only",
			notJudged, index+1, p.cases)
	} else if time.Since(p.shownAt) >= progressInterval {
		p.shownAt = time.Now()
		fmt.Fprintf(os.Stderr, "%s: case %d of %d: %s\n", p.test, index+1, p.cases, name) // a log would come at the end
	}
	return !p.isOutOfTime
}
