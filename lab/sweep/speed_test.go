package sweep_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/lab/sweep"
)

func timedTopologies() []lab.Topology {
	return []lab.Topology{lab.Single(), lab.OneToOne(), sentinels(), cluster()}
}

// timedRuns is about how many cases or schedules the benchmark times.
const timedRuns = 200

// runsPrefix begins the line in which a child process says how many runs it has made.
const runsPrefix = "runs: "

// timeRuns is the benchmark's child process.
func timeRuns(t *testing.T) {
	for i, topology := range timedTopologies() {
		t.Run(fmt.Sprint("sweep", i), func(t *testing.T) {
			cases := 0
			for cases < timedRuns && !t.Failed() {
				cases += inproc.Sweep(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
					takesSteps(l, c.Dialer(), c.Run)
				}).Total()
			}
			fmt.Print(runsPrefix, cases, "\n")
		})
		t.Run(fmt.Sprint("real", i), func(t *testing.T) { timeRealCases(t, topology, 18/len(topology.Nodes)) })
		t.Run(fmt.Sprint("search", i), func(t *testing.T) {
			r := inproc.Search(t, topology, func(t *testing.T, l *lab.Lab) {
				takesSteps(l, l.Dialer("client"), func(operation func(context.Context) error) error {
					defer l.Settle(t)
					return operation(t.Context())
				})
			}, explore.Seed(1), explore.Schedules(timedRuns))
			fmt.Print(runsPrefix, r.Tried, "\n")
		})
	}
}

// takesSteps runs an operation of ten commands.
func takesSteps(l *lab.Lab, dial dialer, run func(func(context.Context) error) error) {
	rdb := connect(l, dial)
	_ = run(func(ctx context.Context) error {
		for step := range 10 {
			if err := rdb.Set(ctx, "step", step, 0).Err(); err != nil {
				return err
			}
		}
		return nil
	})
}

// BenchmarkAgainstTheSearch reports cases and schedules per CPU-second. Both need a testing.T, so they run in children.
func BenchmarkAgainstTheSearch(b *testing.B) {
	rate := func(b *testing.B, name string) float64 {
		out, cpuTime := runChild(b, name)
		var runs float64
		_, count, _ := strings.Cut(out, runsPrefix)
		_, err := fmt.Sscan(count, &runs)
		testkit.Must(b, err)
		return runs / cpuTime.Seconds()
	}
	for i, topology := range timedTopologies() {
		b.Run(topology.Name, func(b *testing.B) {
			for b.Loop() {
				b.ReportMetric(rate(b, fmt.Sprint("sweep", i)), "cases/CPU-s")
				b.ReportMetric(rate(b, fmt.Sprint("search", i)), "schedules/CPU-s")
			}
		})
	}
}

// TestManyCases checks that a case leaves no memory behind. In the benchmark's children, it makes the timed runs.
func TestManyCases(t *testing.T) {
	if os.Getenv(childEnvVar) != "" {
		timeRuns(t)
		return
	}
	var heap []int64
	inproc.Sweep(t, lab.Single(), func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		heap = append(heap, int64(stats.HeapAlloc))
		takesSteps(l, c.Dialer(), c.Run)
	})
	const maxGrowth = 10 << 10 // package testing keeps each sub-test's name; a lab takes hundreds of kilobytes
	growth := (slices.Min(heap[90:100]) - slices.Min(heap[10:20])) / 80
	t.Logf("the heap grows by %d bytes per case", growth)
	if growth > maxGrowth {
		t.Errorf("want at most %d", maxGrowth)
	}
}

// timeRealCases is the child process of BenchmarkRealTime. For each fault, it prints the median of a case's whole time,
// divided by the time in which its lab started.
func timeRealCases(t *testing.T, topology lab.Topology, rounds int) {
	var opened time.Time
	var start time.Duration
	var fault sweep.Fault
	ratios := map[sweep.Fault][]float64{}
	noteEnd := func() {
		if fault != "" {
			ratios[fault] = append(ratios[fault], float64(time.Since(opened))/float64(start))
			ratios["start-ms"] = append(ratios["start-ms"], start.Seconds()*1000)
		}
		opened, fault = time.Now(), ""
	}
	open := func() (*proc.Backend, error) {
		noteEnd()
		return proc.Redis()
	}
	for range rounds {
		inproc.Sweep(t, topology, func(_ *testing.T, l *lab.Lab, c *sweep.Case) {
			start, fault = time.Since(opened), c.Fault()
			rdb, other := withoutRetries(l, c), connect(l, l.Dialer("client-rival")) // retries would add the client's pauses
			c.Rival(func(ctx context.Context) { other.Incr(ctx, "b") })
			_ = c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "b").Err() })
		}, sweep.InRealTime(open), sweep.WithExpiryAndCancel(),
			sweep.Without(sweep.NoReply, sweep.FreezeMaster, sweep.KillMaster, sweep.KillMasterAfter))
		noteEnd()
	}
	for fault, all := range ratios {
		slices.Sort(all)
		fmt.Println(ratioPrefix, fault, all[len(all)/2])
	}
}

const ratioPrefix = "ratio:"

// BenchmarkRealTime reports what the cases without a timeout cost on real Redis, in starts of their lab.
func BenchmarkRealTime(b *testing.B) {
	if _, err := proc.FindServer(); err != nil {
		b.Skip(err)
	}
	for i, topology := range timedTopologies() {
		b.Run(topology.Name, func(b *testing.B) {
			for b.Loop() {
				out, _ := runChild(b, fmt.Sprint("real", i))
				for _, line := range strings.Split(out, ratioPrefix)[1:] {
					var fault string
					var ratio float64
					_, err := fmt.Sscan(line, &fault, &ratio)
					testkit.Must(b, err)
					b.ReportMetric(ratio, fault)
				}
			}
		})
	}
}

// runChild runs a sub-test of timeRuns.
func runChild(b *testing.B, name string) (output string, cpuTime time.Duration) {
	cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run="+caller.TestPattern("TestManyCases/"+name))
	cmd.Env = append(os.Environ(), childEnvVar+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		b.Fatalf("%v:\n%s", err, out)
	}
	return string(out), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
