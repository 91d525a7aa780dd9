package savedtest_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/view"
)

// This file is also copied beside saved tests. It shares no code with package savedtest.

// stateRecorder watches a lab. It divides time into periods in which the same nodes are down and the same links are broken.
type stateRecorder struct {
	l       *lab.Lab
	mu      sync.Mutex
	samples []stateSample
}

type stateSample struct {
	at     time.Time
	faults string
	states map[string]string // by subject
	lost   int
}

// recordStates watches l until the test ends.
func recordStates(t *testing.T, l *lab.Lab) *stateRecorder {
	r := &stateRecorder{l: l}
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(330 * time.Millisecond) {
			r.sample(t)
		}
	}()
	return r
}

// sample looks at the lab now. Call it before an action, so that no state is missed.
func (r *stateRecorder) sample(t *testing.T) {
	faults := r.faults()
	v := r.l.View(t.Context())
	r.mu.Lock()
	defer r.mu.Unlock()
	if faults != r.faults() || t.Context().Err() != nil {
		return
	}
	var masters []string
	for _, n := range v.Nodes {
		if n.Role == view.Master && !n.Ended() {
			masters = append(masters, n.ID)
		}
	}
	w := r.l.WriteLoad()
	outage := fmt.Sprint(w.Failing > 0)
	if v.IsCluster() && len(v.Faults) > 0 { // the client may learn the slots from either side; the saved test says so
		outage = "by chance"
	}
	r.samples = append(r.samples, stateSample{time.Now(), faults, map[string]string{
		"masters": strings.Join(masters, ","), "slots open": fmt.Sprint(len(v.Moving()) > 0), "outage": outage,
	}, w.Wrong})
}

func (r *stateRecorder) faults() string {
	var list []string
	for _, n := range r.l.Nodes() {
		if n.State() != view.StateUp {
			list = append(list, fmt.Sprint(n.ID(), " ", n.State()))
		}
	}
	for _, f := range r.l.Faults() {
		list = append(list, f.String())
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// String returns a line for each period: its faults, the states of each subject in their order, and whether writes were lost.
func (r *stateRecorder) String() (text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.samples[0]
	for rest := r.samples; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(s stateSample) bool { return s.faults != rest[0].faults })
		if n < 0 {
			n = len(rest)
		}
		text += rest[0].faults
		for _, subject := range slices.Sorted(maps.Keys(rest[0].states)) {
			text += fmt.Sprintf("; %s: %s", subject, strings.Join(lastingStates(last, rest[:n], subject), " → "))
		}
		if rest[n-1].lost > last.lost {
			text += "; writes lost"
		}
		text, last, rest = text+"\n", rest[n-1], rest[n:]
	}
	return text
}

// lastingStates returns a subject's state before a period, and those that lasted for two seconds or until the period's end. Shorter ones
// come and go by chance.
func lastingStates(before stateSample, period []stateSample, subject string) []string {
	states, since := []string{before.states[subject]}, period[0].at
	for i, s := range period {
		if i > 0 && s.states[subject] != period[i-1].states[subject] {
			since = s.at
		}
		if s.at.Sub(since) >= 2*time.Second || i == len(period)-1 {
			states = append(states, s.states[subject])
		}
	}
	return slices.Compact(states)
}
