package metrics

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestLatencySeries(t *testing.T) {
	var l Latency
	l.Add(100, "command", 5)
	l.Add(100, "command", 9)
	l.Add(100, "command", 7)
	l.Add(101, "command", 3)
	want := Series{Samples: []Sample{{100, 9}, {101, 3}}, Worst: 9, Sum: 24, Count: 4}
	if diff := cmp.Diff(want, *l.events["command"], cmp.AllowUnexported(Series{}, Sample{})); diff != "" {
		t.Error(diff)
	}
	for i := range int64(500) {
		l.Add(1000+i, "command", 1)
	}
	s := l.events["command"]
	if len(s.Samples) != 160 || s.Samples[0].At != 1000+500-160 || s.Worst != 9 {
		t.Errorf("%d samples from %d on, worst %d; want 160 from 1340 on, worst 9", len(s.Samples), s.Samples[0].At, s.Worst)
	}
}

// The pictures of one and of two samples are those a real server draws.
func TestLatencyGraph(t *testing.T) {
	dashes := strings.Repeat("-", 80)
	for _, test := range []struct {
		name    string
		samples []Sample
		want    string
	}{
		{"one", []Sample{{1000, 30}}, "command - high 30 ms, low 30 ms (all time high 50 ms)\n" + dashes + "\n" +
			" \n \n \n_\n \n0\ns\n"},
		{"two", []Sample{{990, 30}, {990, 50}}, "command - high 50 ms, low 30 ms (all time high 50 ms)\n" + dashes + "\n" +
			" #\n |\n |\n_|\n  \n11\n00\nss\n"},
		{"levels", []Sample{{1000, 0}, {900, 10}, {1000 - 7200, 20}, {1000 - 3*86400, 30}}, "command - high 30 ms, low 0 ms (all time high 50 ms)\n" + dashes + "\n" +
			"   #\n  #|\n o||\n_|||\n    \n0123\nsmhd\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := Series{Samples: test.samples, Worst: 50}
			if diff := cmp.Diff(test.want, s.Graph("command", 1000)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestLatencyGraphFoldsLongSeries(t *testing.T) {
	s := Series{Worst: 1}
	for i := range int64(maxSamplesPerEvent) {
		s.Samples = append(s.Samples, Sample{i, 1})
	}
	lines := strings.Split(s.Graph("command", maxSamplesPerEvent), "\n")
	longest := 0
	for _, l := range lines {
		longest = max(longest, len(l))
	}
	if longest != graphColumns {
		t.Errorf("the longest line has %d columns, want %d", longest, graphColumns)
	}
}

func TestCumulativeHistogram(t *testing.T) {
	hist := &Histogram{}
	for _, took := range []time.Duration{500, 1020, 1024, 1500, 2 * time.Microsecond, 30 * time.Microsecond, 33 * time.Microsecond, 70 * time.Microsecond, time.Millisecond, 3 * time.Millisecond, time.Second} {
		hist.Add(int64(took))
	}
	want := []CumulativeBucket{{1, 3}, {2, 5}, {33, 7}, {132, 8}, {1056, 9}, {4227, 10}, {1082130, 11}}
	if diff := cmp.Diff(want, hist.CumulativeBuckets(), cmp.AllowUnexported(CumulativeBucket{})); diff != "" {
		t.Error(diff)
	}
}

// The figures that a real server gave for calls of 8, 10 and 90 µs.
func TestQuantiles(t *testing.T) {
	hist := &Histogram{}
	for _, took := range []int64{10_000, 90_000, 8_000} {
		hist.Add(took)
	}
	for q, want := range map[float64]int64{0: 8_000, 50: 10_047, 100: 90_111} {
		if got := hist.Quantile(q); got != want {
			t.Errorf("%v %% take up to %d ns, want %d", q, got, want)
		}
	}
	if got := (&Histogram{}).Quantile(50); got != 0 {
		t.Errorf("an empty one says %d, want 0", got)
	}
}

func TestLatencySummary(t *testing.T) {
	s := Series{Samples: []Sample{{999, 30}, {1000, 50}}, Worst: 50}
	const want = "2 latency spikes (average 40ms, mean deviation 10ms, period 0.50 sec). Worst all time event 50ms."
	if got := s.Summary(1000); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}
