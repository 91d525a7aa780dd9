package lesson_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/draw/lanes"
)

// inPlayground runs a test on a playground of 80×24 cells that has been writing for some seconds.
func inPlayground(t *testing.T, name string, test func(*testing.T, *playgroundDriver)) {
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
		p := newPlaygroundDriverOn(t, b, name, map[string]int{})
		p.common.SetSize(80, 24)
		p.m.SetSize()
		p.passTime(3 * time.Second)
		test(t, p)
	})
}

func TestAZoneWithTwoMastersIsIsolated(t *testing.T) {
	inPlayground(t, "cluster zones=3", func(t *testing.T, p *playgroundDriver) {
		for _, line := range []string{"kill zone-a", "restart zone-a", "isolate zone-b"} {
			clear(p.checksByRule)
			p.m.SkipReplay()
			p.do(line)
			p.passTime(6 * time.Second)
		}
		if p.checksByRule[ruleCaptionInPicture] == 0 {
			t.Errorf("no caption has flagged a master:\n%s", text(p.m.Frame().Picture))
		}
	})
}

// Real servers don't wait for the slow motion, and neither does simulated time.
func TestTheLastStageOutlastsASlowReplay(t *testing.T) {
	inPlayground(t, "sentinel", func(_ *testing.T, p *playgroundDriver) {
		p.do("kill node-1")
		p.passTime(22 * time.Second)
		p.advanceTicks(300).wantText("✓client")
	})
}

func TestAnOutageNeverGetsShorter(t *testing.T) {
	for _, kind := range testset.Variants(1, []string{"sentinel", "cluster"}) {
		inPlayground(t, kind, func(t *testing.T, p *playgroundDriver) {
			p.common.SetSize(120, 40)
			p.m.SetSize()
			p.do("kill node-1")
			var shown []float64
			for range 20 {
				p.passTime(300 * time.Millisecond)
				for range 4 {
					shown = append(shown, extractNumbers(clientOutagePattern, []string{p.m.View()})...)
					p.advanceTicks(15)
				}
			}
			if len(shown) == 0 || !slices.IsSorted(shown) {
				t.Errorf("%s: outage = %v, want it to grow", kind, slices.Compact(shown))
			}
		})
	}
}

func TestARemovedNodeIsNotDrawnAsAMaster(t *testing.T) {
	inPlayground(t, "cluster", func(t *testing.T, p *playgroundDriver) {
		p.do("del-node node-6")
		p.run(p.m.RequestView())
		picture := text(p.m.Frame().Picture)
		if strings.Count(picture, "MASTER") != 3 || !strings.Contains(picture, "not in cluster") || strings.Contains(picture, "no slots") {
			t.Errorf("want three masters, and node-6 outside:\n%s", picture)
		}
		if screen := p.m.View(); !strings.Contains(screen, "not in cluster") && !strings.Contains(screen, "□ node-6") {
			t.Errorf("want node-6 outside:\n%s", screen)
		}
	})
}

func TestTheLogTabFollowsLogfile(t *testing.T) {
	inPlayground(t, "one-to-many", func(_ *testing.T, p *playgroundDriver) {
		p.common.SetSize(120, 40)
		p.m.SetSize()
		for _, line := range []string{"stop node-1", `echo 'logfile "8002.log"' >> redis.conf`, "restart node-1"} {
			p.do(line)
		}
		p.press("/o", "1").mustShow("Ready to accept", "tail -f node-1/8002.log")
	})
}

// The lab still reaches an isolated target, which takes slots that its replica never hears of.
func TestSlotsWithoutAMasterLeadToTheRepair(t *testing.T) {
	inPlayground(t, "cluster", func(t *testing.T, p *playgroundDriver) {
		for _, line := range []string{"open-slot 5461 node-1", "isolate node-1", "close-slot 5461 node-1", "wait 8s"} {
			p.do(line)
		}
		for _, wantsHint := range []bool{true, false} {
			p.run(p.m.RequestView())
			picture := text(p.m.Frame().Picture)
			if strings.Contains(picture, "Slots without a master: 5461. Run @lab fix-slots") != wantsHint {
				t.Errorf("want the hint: %v\n%s", wantsHint, picture)
			}
			p.do("fix-slots")
			p.do("wait 2s")
		}
	})
}

func TestAnEarlierSuspicionCountsInTheElection(t *testing.T) {
	inPlayground(t, "cluster", func(t *testing.T, p *playgroundDriver) {
		p.do("cut node-1 node-3")
		p.passTime(6 * time.Second)
		p.do("kill node-3")
		p.passTime(6 * time.Second)
		elections := view.Elections(p.lab.Events())
		if len(elections) != 1 {
			t.Fatalf("%d elections, want 1", len(elections))
		}
		first := lanes.ElectionOf(elections[0], p.m.Frame().View).Beats[1]
		if !slices.Contains(first.SuspectedBy, "node-1") {
			t.Errorf("at first, %v suspect the master, want node-1 among them", first.SuspectedBy)
		}
	})
}
