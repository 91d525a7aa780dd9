package lesson_test

import (
	"redislab/lab/view"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestTheGraphShowsWhenWritesWereLost(t *testing.T) {
	inPlayground(t, "sentinel", func(t *testing.T, p *playgroundDriver) {
		p.wantText("Yours to break")
		p.do("partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3")
		splitAt := time.Now()
		p.passTime(8 * time.Second)
		p.do("kill node-2 node-3")
		p.passTime(2 * time.Second)
		p.press("esc").wantText("Writes per second", "██!!", "××")
		p.common.SetSize(80, 30) // with room for the names of the faults
		p.m.SetSize()
		p.wantText("partition", "node-2 kill")
		load, sum := p.lab.WriteLoad(), view.WritesInSecond{}
		for _, s := range load.Recent {
			sum.Acknowledged, sum.Failed, sum.Lost = sum.Acknowledged+s.Acknowledged, sum.Failed+s.Failed, sum.Lost+s.Lost
			if after := s.Start.Sub(splitAt); after > 0 && after < time.Second && s.Lost != s.Acknowledged {
				t.Errorf("just after the split: %+v, want all writes lost", s)
			}
		}
		if want := (view.WritesInSecond{Acknowledged: load.Done, Failed: load.Failed(), Lost: load.Wrong}); sum != want {
			t.Errorf("sum of all seconds = %+v, want %+v", sum, want)
		}
		p.press("pgup").wantText("Yours to break")
	})
}

func TestTheGraphLeavesRoomForTheTranscript(t *testing.T) {
	inPlayground(t, "sentinel", func(t *testing.T, p *playgroundDriver) {
		p.do("kill node-3")
		p.passTime(3 * time.Second)
		for height := 24; height <= 40; height++ {
			p.common.SetSize(80, height)
			p.m.SetSize()
			p.m.ShowLabReply("heal", "OK")
			_, belowTitle, _ := strings.Cut(p.m.View(), "\n ── ")
			above, _, hasGraph := strings.Cut(belowTitle, "Writes per second")
			if rows := strings.Count(above, "\n") - 1; !hasGraph || rows < 5 {
				t.Errorf("want a graph below at least 5 rows:\n%s", p.m.View())
			}
			p.m.ShowLabReply("plan 1", "first\n2\n3\n4\n5\nlast")
			p.wantText("lab> plan 1", "first", "last")
		}
	})
}

// The tour's client is not one of the lab's loads.
func TestAnOutageKeepsCountingWhenAllShardsFail(t *testing.T) {
	inPlayground(t, "cluster", func(t *testing.T, p *playgroundDriver) {
		client := p.lab.NewObserver("client-2").ClusterClient()
		p.do("kill node-1 node-5")
		for range 5 {
			for _, slot := range []int{0, 6000, 12000} {
				client.Set(t.Context(), view.KeyIn(slot), 1, 0)
			}
			p.passTime(time.Second)
		}
		got := text(p.m.Frame().Picture)
		if !regexp.MustCompile(`client-2.*slots 0-5460: no writes for [5-9].*all slots`).MatchString(got) {
			t.Errorf("want the whole outage of the first shard in\n%s", got)
		}
	})
}
