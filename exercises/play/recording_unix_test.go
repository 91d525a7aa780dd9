//go:build unix

package play_test

import (
	"syscall"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/base/clock"
	"redislab/lab/inproc"
	"redislab/lab/message"
)

// BenchmarkRecording compares the CPU time of playgrounds with that of one that records nothing. It leaves out the
// screen, which would make the share of the recording smaller. Each takes a second in turn, while the others' clocks
// stand still.
func BenchmarkRecording(b *testing.B) {
	for _, topology := range []string{"one-to-many", "sentinel", "cluster"} {
		b.Run(topology, func(b *testing.B) {
			off := pausedPlayground(b, topology)
			hidden := pausedPlayground(b, topology, kit.RecordMessages())
			shown := pausedPlayground(b, topology, kit.RecordMessages())
			var log message.Log
			if _, err := shown.HearMessages(&log); err != nil {
				b.Fatal(err)
			}
			used := map[*lab.Lab]float64{}
			for b.Loop() {
				for _, l := range []*lab.Lab{off, hidden, shown} {
					used[l] += cpuForOneSecond(b, l).Seconds()
				}
				log.Take()
			}
			b.ReportMetric(1000*used[off]/float64(b.N), "off-cpu-ms/s")
			b.ReportMetric(used[hidden]/used[off], "hidden/off")
			b.ReportMetric(used[shown]/used[off], "shown/off")
		})
	}
}

func pausedPlayground(b *testing.B, topology string, opts ...kit.Option) *lab.Lab {
	t, err := lab.ParseTopology(topology)
	if err != nil {
		b.Fatal(err)
	}
	r := kit.New(play.On(t, lab.Scenario{}), inproc.New(), kit.Watch, kit.En, opts...)
	b.Cleanup(func() { _ = r.Close() })
	if err := r.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	r.Lab().Clock().(clock.Control).Pause()
	return r.Lab()
}

func cpuForOneSecond(b *testing.B, l *lab.Lab) time.Duration {
	clock, before := l.Clock().(clock.Control), processCPU(b)
	clock.Resume()
	defer clock.Pause()
	if err := l.Clock().Sleep(b.Context(), time.Second); err != nil {
		b.Fatal(err)
	}
	return processCPU(b) - before
}

func processCPU(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
