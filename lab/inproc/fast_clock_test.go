//go:build unix

package inproc_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/redis/event"
)

// failover is what became of a lab whose master was killed.
type failover struct {
	took          time.Duration // from the kill until a replica became a master; 0 if none did in time
	watched, wall time.Duration // how long the lab ran after the kill, on its own clock and on the machine's
	isSplit       bool          // an election had no winner
	falseAlarms   int           // tilts, and running nodes that a sentinel took for down
}

// failoverCase is a topology with the time in which its first election must be over.
type failoverCase struct {
	name     string
	topology lab.Topology
	limit    time.Duration
}

// killMaster kills a master and waits for the next one. A cluster has no master of its own, so there it is the master of a key.
func (c failoverCase) killMaster(t testing.TB, l *lab.Lab) (f failover) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var old *lab.Node
	wait := func() (*lab.Node, error) { return l.WaitFailover(ctx, lab.MyMaster, old.ID()) }
	if c.name == "cluster" {
		old, wait = l.MasterOf(t, "k"), func() (*lab.Node, error) { return l.WaitMasterOf(ctx, "k", old) }
	} else {
		old = l.Master(t)
	}
	if err := old.Kill(); err != nil {
		t.Error(err)
	}
	killed, began := l.Clock().Now(), time.Now()
	defer l.Clock().AfterFunc(c.limit, cancel).Stop()
	_, _ = wait() // it polls on the machine's time, so the events are more exact
	f = failover{watched: l.Clock().Now().Sub(killed), wall: time.Since(began)}
	for _, e := range l.Events() {
		switch name := e.Fields["name"]; {
		case name == "+tilt", name == "+sdown" && e.Fields["addr"] != old.Addr():
			f.falseAlarms++
		case name == "+try-failover", e.Kind == event.ClusterElection:
			f.isSplit = true
		case e.Kind == event.Role && e.Fields["role"] == "master" && e.At.After(killed):
			f.took, f.isSplit = e.At.Sub(killed), false
			return f
		}
	}
	return f
}

func (c failoverCase) runAtSpeed(b *testing.B, speed float64) failover {
	l, err := lab.Start(b.Context(), c.topology, inproc.New())
	if err != nil {
		b.Error(err)
		return failover{}
	}
	defer l.Close()
	if err := l.WaitReady(b.Context()); err != nil {
		b.Error(err)
		return failover{}
	}
	clock, _ := l.ControlClock()
	clock.SetSpeed(speed)
	return c.killMaster(b, l)
}

// BenchmarkFailoverAtSpeed shows whether a faster clock changes how failovers end, and what it costs. With -benchtime 300x, each line is
// 300 failovers with Redis's default timeouts.
func BenchmarkFailoverAtSpeed(b *testing.B) {
	for _, c := range []failoverCase{{"sentinel", lab.Sentinel(3, 2), 45 * time.Second}, {"cluster", lab.Cluster(3, 1), 30 * time.Second}} {
		for _, x := range []struct{ speed, labs int }{{1, 40}, {10, 20}, {20, 1}, {20, 20}, {50, 1}, {50, 20}} {
			b.Run(fmt.Sprintf("%s/speed=%d/labs=%d", c.name, x.speed, x.labs), func(b *testing.B) {
				var all []failover
				var mu sync.Mutex
				var running sync.WaitGroup
				room, cpu := make(chan struct{}, x.labs), cpuTime(b)
				for b.Loop() {
					room <- struct{}{}
					running.Go(func() {
						defer func() { <-room }()
						f := c.runAtSpeed(b, float64(x.speed))
						mu.Lock()
						defer mu.Unlock()
						all = append(all, f)
					})
				}
				running.Wait()
				reportFailovers(b, all, cpuTime(b)-cpu)
			})
		}
	}
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func reportFailovers(b *testing.B, all []failover, cpu time.Duration) {
	var labTime, wall time.Duration
	var seconds []float64
	splits, falseAlarms := 0, 0
	for _, f := range all {
		labTime, wall, falseAlarms = labTime+f.watched, wall+f.wall, falseAlarms+f.falseAlarms
		if f.isSplit {
			splits++
		}
		if f.took > 0 {
			seconds = append(seconds, f.took.Seconds())
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(splits), "splits")
	b.ReportMetric(float64(len(all)-len(seconds)), "unfinished")
	b.ReportMetric(float64(falseAlarms), "false-alarms")
	b.ReportMetric(labTime.Seconds()/wall.Seconds(), "speed")
	b.ReportMetric(float64(cpu.Milliseconds())/labTime.Minutes(), "cpu-ms/lab-min")
	if slices.Sort(seconds); len(seconds) > 0 {
		for _, p := range []int{10, 50, 90} {
			b.ReportMetric(seconds[len(seconds)*p/100], fmt.Sprintf("p%d-s", p))
		}
	}
}
