package persist

import (
	"io"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// stopInRewrite returns a disk that has stopped some steps into the end of a rewrite. done means that the steps were
// enough to finish it.
func stopInRewrite(t *testing.T, steps int64) (disk *Memory, done bool) {
	t.Helper()
	a, h, disk := openLog(t, AOFConfig{Fsync: Always})
	appendSet(t, a)
	r, err := a.BeginRewrite()
	if err != nil {
		t.Fatal(err)
	}
	err = r.Create(func(io.Writer) error { return nil })
	disk.StopAfter(steps)
	a.EndRewrite(r, err)
	h.runBackgroundJobs()
	return disk, !disk.Stopped()
}

// TestStopAtTheEndOfARewrite checks that a kill or a power failure at any step leaves no file of the log for good.
func TestStopAtTheEndOfARewrite(t *testing.T) {
	for steps, done := int64(0), false; !done; steps++ {
		var stopped *Memory
		stopped, done = stopInRewrite(t, steps)
		for _, powerFailure := range []*rand.Rand{nil, rand.New(rand.NewPCG(uint64(steps), 0))} {
			disk := stopped.Restart(powerFailure)
			a, h := openLogOn(t, disk, AOFConfig{Fsync: Always})
			rewrite(t, a, h, "", nil)
			want := []string{a.manifest.Base.Name, a.manifest.Incr[0].Name, a.manifestName()}
			slices.Sort(want)
			if got := namesInLogDir(disk); !slices.Equal(got, want) {
				t.Fatalf("stop after %d steps: files = %v, want %v", steps, got, want)
			}
		}
	}
}

func namesInLogDir(disk *Memory) (names []string) {
	for _, path := range slices.Sorted(maps.Keys(disk.names)) {
		if strings.HasSuffix(filepath.Dir(path), "log") {
			names = append(names, filepath.Base(path))
		}
	}
	return names
}
