//go:build unix

package diagnosis_test

import (
	"syscall"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/session"
)

// BenchmarkIdlePlayground measures the CPU time of six idle nodes with the page's views, without and with a diagnosis
// each second. It leaves out drawing, so the diagnosis has a smaller share in the program.
func BenchmarkIdlePlayground(b *testing.B) {
	for _, topology := range []string{"sentinel", "cluster"} {
		b.Run(topology, func(b *testing.B) {
			parsed, err := lab.ParseTopology(topology)
			if err != nil {
				b.Fatal(err)
			}
			s := session.NewRegistry().Open(play.On(parsed, lab.Scenario{}), inproc.New(), kit.Do, kit.En)
			defer func() { _ = s.Close() }()
			if err := s.Start(b.Context()); err != nil {
				b.Fatal(err)
			}
			cpuOf := func(diagnose func()) float64 {
				before := cpuTime(b)
				for range 20 {
					time.Sleep(time.Second)
					s.View(b.Context())
					diagnose()
				}
				return (cpuTime(b) - before).Seconds() * 1000 / 20
			}
			diagnose := func() { s.Diagnose(b.Context()) }
			cpuOf(diagnose) // until it counts as idle
			for b.Loop() {
				b.ReportMetric(cpuOf(diagnose), "cpu-ms/s-with")
				b.ReportMetric(cpuOf(func() {}), "cpu-ms/s-without")
			}
		})
	}
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
