package netfault

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
)

// timeToReceive sends size bytes and returns when the first and the last of them arrive.
func timeToReceive(t *testing.T, p connPair, size int) (first, last time.Duration) {
	t.Helper()
	began := time.Now()
	go func() { _, _ = p.dialed.Write(make([]byte, size)) }() // the reads below fail if this does
	if _, err := io.CopyN(io.Discard, p.accepted, 1); err != nil {
		t.Fatal(err)
	}
	first = time.Since(began)
	if _, err := io.CopyN(io.Discard, p.accepted, int64(size-1)); err != nil {
		t.Fatal(err)
	}
	return first, time.Since(began)
}

func TestBandwidth(t *testing.T) {
	for _, c := range []struct {
		name    string
		prepare func(t *testing.T, p connPair)
		want    time.Duration // for a megabyte
	}{
		{"rule", func(t *testing.T, p connPair) { applyRules(t, p.fabric, "bandwidth r m 100k") }, 10 * time.Second},
		{"lowest", func(t *testing.T, p connPair) { applyRules(t, p.fabric, "bandwidth r m 100k", "bandwidth r * 1m") }, 10 * time.Second},
		{"other way", func(t *testing.T, p connPair) { applyRules(t, p.fabric, "bandwidth-one-way m r 100k") }, 0},
		{"healed meanwhile", func(t *testing.T, p connPair) {
			applyRules(t, p.fabric, "bandwidth r m 1k")
			time.AfterFunc(3*time.Second, p.fabric.Heal)
		}, 3 * time.Second},
		{"healthy state", func(t *testing.T, p connPair) {
			if err := p.fabric.SetBandwidth("m", 500_000); err != nil {
				t.Fatal(err)
			}
			p.fabric.Heal()
		}, 2 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := connect(t, NewMemory(clock.Wall{}, 1), "r", "m")
				c.prepare(t, p)
				if first, last := timeToReceive(t, p, 1e6); first > 50*time.Millisecond || (last-c.want).Abs() > burstTime {
					t.Errorf("the bytes arrived from %s to %s, want from the start to %s", first, last, c.want)
				}
			})
		})
	}
}

func TestOccupySharesBandwidth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := connect(t, NewMemory(clock.Wall{}, 1), "r", "m")
		applyRules(t, p.fabric, "bandwidth r m 1m")
		occupied := p.dialed.(*memConn).Occupy(2e6)
		if _, last := timeToReceive(t, p, 1e6); occupied != 2*time.Second-burstTime || last != 3*time.Second-burstTime {
			t.Errorf("Occupy took %s and the bytes after it %s, want about 2s and 3s", occupied, last)
		}
	})
}
