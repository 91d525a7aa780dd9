package lesson_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/base/clock"
	"redislab/lab/inproc"
	"redislab/tui/internal/ui/widget"
)

var (
	currentPhasePattern = regexp.MustCompile(`▶([a-z_?]+) `)
	boxNamePattern      = regexp.MustCompile(`[═─╌▼╭╔┌┴╧] ((node|sentinel)-\d) [═─╌: ]`)
)

// boxPositions returns the line and the cell of each box.
func boxPositions(screen string) map[string][2]int {
	found := map[string][2]int{}
	for y, line := range strings.Split(screen, "\n") {
		for _, at := range boxNamePattern.FindAllStringSubmatchIndex(line, -1) {
			found[line[at[2]:at[3]]] = [2]int{y, widget.Width(line[:at[2]])}
		}
	}
	return found
}

// The phases come in their order, the replica wins only after the votes, and no box moves. Afterwards the arrow keys show the same again.
func TestAnElectionIsASequence(t *testing.T) {
	for kind, c := range map[string]struct {
		phases  string
		masters int // that run during the election
	}{
		"cluster":  {"silence fail? fail request votes promotion slots client", 2},
		"sentinel": {"silence s_down o_down request votes leader promotion switch client", 0},
	} {
		inproc.Bubble(t, func(t *testing.T) {
			p := newPlaygroundDriver(t, kind, 1, map[string]int{})
			p.common.SetSize(80, 24)
			p.m.SetSize()
			p.passTime(time.Second)
			home, want := boxPositions(p.m.View()), strings.Fields(c.phases)
			var seen []string
			note := func() {
				screen := p.m.View()
				if m := currentPhasePattern.FindStringSubmatch(screen); m != nil {
					seen = slices.Compact(append(seen, m[1]))
					if n := strings.Count(screen, " MASTER "); slices.Index(want, m[1]) < slices.Index(want, "promotion") && n != c.masters {
						t.Errorf("%s: %d masters during %s, want %d:\n%s", kind, n, m[1], c.masters, screen)
					}
				}
				for id, at := range boxPositions(screen) {
					if len(home) != 6 || at != home[id] {
						t.Fatalf("%s: %s is at %v, was at %v:\n%s\nwant len(home) = 6, at = home[id]", kind, id, at, home[id], screen)
					}
				}
			}
			p.do("kill node-1")
			for range 60 {
				<-time.After(200 * time.Millisecond)
				synctest.Wait()
				p.run(p.m.RequestView())
				note()
				p.advanceTicks(5)
			}
			if !slices.Equal(seen, want) {
				t.Fatalf("%s: phases %v, want %v", kind, seen, want)
			}
			seen = nil
			for range 14 {
				p.press("left")
				note()
			}
			if slices.Reverse(seen); !slices.Equal(seen, want) {
				t.Errorf("%s: the arrow shows %v, want %v", kind, seen, want)
			}
			p.wantText("replay")
			p.press("enter").wantText("✓client", "← replay")
		})
	}
}

// advanceTicks lets the time for n pictures of an election pass.
func (d *driver) advanceTicks(n int) *driver {
	for range n {
		d.run(d.m.Update(d.m.BeatTickMsg()))
	}
	return d
}

// newElectionDriver returns a lesson in which a whole failover has just happened, faster than anybody could watch.
func newElectionDriver(t *testing.T) (*driver, *clock.Controlled) {
	d := newSentinelDriver(t, kit.En, 80, 24, killMasterInView(healthyView()), healthyEventLog).start()
	d.s.LabView, d.s.InitialEvents = afterFailoverView(), parseEvents(afterFailoverEventLog)
	d.run(d.m.RequestView())
	return d, d.s.LabClock
}

func TestTheLabWaitsForTheElection(t *testing.T) {
	d, clock := newElectionDriver(t)
	d.wantText("▶s_down", "slow motion")
	if clock.Speed() >= 0.1 {
		t.Errorf("speed = %v during the election, want less than 0.1", clock.Speed())
	}
	d.press(" ").advanceTicks(100).wantText("▶s_down")
	if !clock.Paused() {
		t.Error("space does not pause the lab")
	}
	d.press("right").wantText("▶o_down")
	d.press(" ").advanceTicks(200).wantText("✓client")
	if clock.Paused() || clock.Speed() != 1 {
		t.Errorf("afterwards paused = %v, speed = %v; want a running clock at speed 1", clock.Paused(), clock.Speed())
	}
}

func TestLeavingAnElectionFreesTheClock(t *testing.T) {
	for name, leave := range map[string]func(*driver){
		"esc": func(d *driver) { d.press("esc") },
		"enter": func(d *driver) {
			for i := 0; i < 20 && strings.Contains(d.m.View(), "[enter] next stage"); i++ {
				d.press("enter")
			}
		},
		"program ends": func(d *driver) { d.m.CancelBackgroundWork() },
	} {
		d, clock := newElectionDriver(t)
		if leave(d.press(" ")); clock.Paused() || clock.Speed() != 1 {
			t.Errorf("%s: paused = %v, speed = %v; want a running clock at speed 1", name, clock.Paused(), clock.Speed())
		}
	}
}

// The lab's checks hold long before the picture has caught up. The verdict must not tell the end.
func TestTheVerdictWaitsForTheElection(t *testing.T) {
	d := newSentinelDriver(t, kit.En, 80, 24, killMasterInView(healthyView()), healthyEventLog).start()
	step := d.m.Update(keyMsg("enter"))
	d.s.LabView, d.s.InitialEvents = afterFailoverView(), parseEvents(afterFailoverEventLog)
	d.run(d.m.RequestView())
	d.run(step)
	d.wantHidden("All checks passed")
	if d.wantText("▶s_down"); len(d.rec.calls) > 0 {
		t.Errorf("the step is over already: %v, want none", d.rec.calls)
	}
	d.advanceTicks(200).wantText("✓ All checks passed")
}

// The page asks the node which arguments are keys.
func TestTypedKeysAreMarked(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		p := newPlaygroundDriver(t, "cluster", 1, map[string]int{})
		p.press("MSET foo 1 bar 2", "enter").wantText("▲ 5061 ╌", "CROSSSLOT ╌", "╌ 12182 ▲")
		p.press(`EVAL "return 1" 1 {user:7}:a foo`, "enter").wantText("{user:7}:a  CRC16(user:7)", "▲ 2780")
		p.press("CLUSTER KEYSLOT foo", "enter").wantText("CRC16(foo) = 44950")
		if p.press("PING", "enter"); strings.Contains(p.m.View(), "CRC16") {
			t.Errorf("the keys of an earlier command are still shown:\n%s", p.m.View())
		}
	})
}

// Sentinels may have different quorums, and only the candidate's own counts. A vote that it doesn't need is left out.
func TestTheCandidatesQuorumCounts(t *testing.T) {
	v := afterFailoverView()
	v.Nodes[5].Sentinel.Masters[0].Quorum = 5
	late := strings.Replace(afterFailoverEventLog, "40.203 sentinel-3", "40.190 sentinel-3 +vote-for-leader "+runIDs[0]+" 1\n40.203 sentinel-3", 1)
	d := newSentinelDriver(t, kit.En, 80, 24, v, late).start()
	for i := 0; i < 20 && !strings.Contains(d.m.View(), "▶votes"); i++ {
		d.press("left")
	}
	d.wantText("sentinel-3 votes for sentinel-1 too: 3 in all (2 needed).")
	d.press("left").wantText("sentinel-2 votes for sentinel-1, which now has 2 of the 2 it needs.")
	d.press("left").wantText("▶request", "agrees") // sentinel-2 stands by that until it votes
}

func TestAForcedFailoverHasNoVotes(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		p := newPlaygroundDriver(t, "sentinel", 1, map[string]int{})
		p.press("@sentinel-1 SENTINEL FAILOVER mymaster", "enter")
		<-time.After(500 * time.Millisecond)
		synctest.Wait()
		p.run(p.m.RequestView())
		if p.wantText("▶SENTINEL FAILOVER", "it needs no agreement or vote"); strings.Contains(p.m.View(), "votes") {
			t.Errorf("the screen shows votes:\n%s\nwant it not to contain %q", p.m.View(), "votes")
		}
	})
}
