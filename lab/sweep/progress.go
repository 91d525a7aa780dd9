package sweep

import (
	"fmt"
	"os"
	"testing"
	"time"
)

const progressInterval = 10 * time.Second

// progress shows how far a sweep in real time has got, and ends it before go test would.
type progress struct {
	test        string
	cases       int
	ticks       <-chan time.Time
	longest     time.Duration // of the cases so far
	isOutOfTime bool
}

func newProgress(t *testing.T, cases int) *progress {
	return &progress{test: t.Name(), cases: cases, ticks: time.Tick(progressInterval)}
}

// begin follows a case until its test ends. If too little time is left, it fails the test and reports false.
func (p *progress) begin(t *testing.T, index int, name string) bool {
	deadline, ok := t.Deadline()
	p.isOutOfTime = ok && time.Until(deadline) < p.longest*3/2
	if p.isOutOfTime {
		t.Errorf("%sthe test's time runs out at case %d of %d. Raise go test -timeout, or choose faults with sweep.Only",
			notJudged, index+1, p.cases)
		return false
	}
	began, ended := time.Now(), t.Context().Done()
	t.Cleanup(func() { p.longest = max(p.longest, time.Since(began)) })
	go func() {
		for {
			select {
			case <-ended:
				return
			case <-p.ticks: // the test's log would only come at its end
				fmt.Fprintf(os.Stderr, "%s: case %d of %d, %s (%.0f s)\n",
					p.test, index+1, p.cases, name, time.Since(began).Seconds())
			}
		}
	}()
	return true
}
