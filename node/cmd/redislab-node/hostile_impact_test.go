//go:build unix

package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// impactMeter measures how the hostile client affects other clients, and what it costs the servers.
type impactMeter struct {
	t             *testing.T
	sides         []*comparedServer
	stop          chan struct{}
	done          sync.WaitGroup
	end           func()            // returns when nobody sends commands any more
	latencies     [][]time.Duration // by side
	initialMemory []memoryFootprint
	peakMemory    []memoryFootprint
}

// memoryFootprint is the memory of a server in bytes.
type memoryFootprint struct{ used, resident int }

func (u memoryFootprint) String() string { return fmt.Sprintf("%4d/%4d", u.used>>20, u.resident>>20) }

func newMeter(t *testing.T, sides []*comparedServer, asks []string) *impactMeter {
	t.Helper()
	m := &impactMeter{t: t, sides: sides, stop: make(chan struct{}), latencies: make([][]time.Duration, len(sides)), initialMemory: memoryOfSides(t, sides), peakMemory: make([]memoryFootprint, len(sides))}
	for i, s := range sides {
		own := &comparedServer{name: s.name, port: s.port, pid: s.pid}
		own.connect(t)
		m.done.Go(func() { m.sampleLoop(i, own, asks) })
	}
	m.end = sync.OnceFunc(func() {
		close(m.stop)
		m.done.Wait()
	})
	t.Cleanup(m.end) // before the connections are closed
	return m
}

// sampleLoop sends about a thousand commands per second, and sometimes asks for the memory.
func (m *impactMeter) sampleLoop(i int, s *comparedServer, asks []string) {
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for count := 0; ; count++ {
		select {
		case <-m.stop:
			return
		case <-tick.C:
		}
		began := time.Now()
		if _, err := s.try(asks[count%len(asks)], fenceWord); err != nil {
			m.t.Errorf("%s does not answer other clients: %v", s.name, err)
			return
		}
		m.latencies[i] = append(m.latencies[i], time.Since(began))
		if count%200 > 0 {
			continue
		}
		if info, err := s.try("INFO", "memory"); err == nil {
			now := s.footprintOf(info.Text)
			m.peakMemory[i] = memoryFootprint{max(now.used, m.peakMemory[i].used), max(now.resident, m.peakMemory[i].resident)}
		}
	}
}

// report prints the results. Other clients must not have waited long.
func (m *impactMeter) report(steps int) {
	m.t.Helper()
	m.end()
	after := memoryOfSides(m.t, m.sides)
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d, %d steps\n      asked    p50      p99    p99.9      max   MB used/resident before, worst, after\n", *hostileSeed, steps)
	slowest := make([]time.Duration, len(m.sides))
	for i, s := range m.sides {
		slices.Sort(m.latencies[i])
		at := func(part float64) time.Duration {
			return m.latencies[i][int(part*float64(len(m.latencies[i])-1))].Round(10 * time.Microsecond)
		}
		fmt.Fprintf(&b, "%s %6d %8v %8v %8v %8v   %v %v %v\n", s.name, len(m.latencies[i]), at(.5), at(.99), at(.999), at(1), m.initialMemory[i], m.peakMemory[i], after[i])
		slowest[i] = at(.999)
	}
	m.t.Log(b.String())
	if ours, real := slowest[0], slowest[len(slowest)-1]; ours > 50*time.Millisecond && (len(slowest) == 1 || ours > 2*real) { // otherwise the machine is slow
		m.t.Errorf("one of a thousand questions of other clients took %v", ours)
	}
}

func memoryOfSides(t *testing.T, sides []*comparedServer) (all []memoryFootprint) {
	t.Helper()
	for _, s := range sides {
		all = append(all, s.memory(t))
	}
	return all
}

func (s *comparedServer) memory(t *testing.T) memoryFootprint {
	t.Helper()
	return s.footprintOf(s.ask(t, "INFO", "memory").Text)
}

// footprintOf takes the memory that the server uses from its INFO, which a sentinel does not report, and the resident memory from the
// system.
func (s *comparedServer) footprintOf(info string) memoryFootprint {
	_, rest, _ := strings.Cut(info, "\r\nused_memory:")
	digits, _, _ := strings.Cut(rest, "\r\n")
	used, _ := strconv.Atoi(digits)
	var size, pages int
	if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", s.pid)); err == nil {
		_, _ = fmt.Sscan(string(stat), &size, &pages)
	}
	return memoryFootprint{used, pages * os.Getpagesize()}
}

// awaitRelease waits until our server has freed the memory that the hostile client took. The data take a few megabytes.
func awaitRelease(t *testing.T, sides []*comparedServer, before []memoryFootprint) {
	t.Helper()
	const data = 64 << 20
	for deadline := time.Now().Add(testTimeout); ; {
		now := sides[0].memory(t)
		if now.resident < before[0].resident+data {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("memory: %v before, %v after", before[0], now)
		}
	}
}
