package lesson_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/page/lesson"
)

// playBrokenReshard breaks a node during a reshard, and closes the open slots before or after it repairs the node. Nine seeds in a row
// kill, isolate and pause the source, the target and the third master.
func playBrokenReshard(t *testing.T, seed uint64, checked map[string]int) {
	t.Run(fmt.Sprint("reshard-", seed), func(t *testing.T) {
		inproc.Repeat(t, seed+1, func(t *testing.T, b *inproc.Backend) {
			p, random := newPlaygroundDriverOn(t, b, "cluster", checked), rand.New(rand.NewPCG(seed, 1))
			masters := []string{"node-1", "node-2", "node-3"}
			random.Shuffle(len(masters), func(i, j int) { masters[i], masters[j] = masters[j], masters[i] })
			p.passTime(time.Second)
			p.reshard.begin(p.lab.View(t.Context()), masters[0], masters[1])
			done := p.startMove(fmt.Sprintf("reshard %d %s %s over 3s", 20+random.IntN(60), masters[0], masters[1]))
			p.passTime(time.Duration(700+random.IntN(1500)) * time.Millisecond)
			p.do([]string{"kill ", "isolate ", "pause "}[seed/3%3] + masters[seed%3])
			p.passTime([]time.Duration{5 * time.Second, 500 * time.Millisecond, 8 * time.Second}[seed/9%3]) // too short for a failover, or not
			repair := func() {
				for _, line := range p.repairLines() {
					p.do(line)
				}
			}
			// A source that waits in MIGRATE can't vote, so nobody replaces the target.
			isSourceStuck := seed%3 == 1 && !p.lab.View(t.Context()).Node(masters[0]).Answers()
			if seed/9%3 != 0 || isSourceStuck {
				repair()
			}
			for len(done) == 0 {
				p.passTime(100 * time.Millisecond)
			}
			p.passTime(2 * time.Second)
			if err := <-done; err != nil && !strings.Contains(err.Error(), fmt.Sprintf("after %d of", p.reshard.moved)) {
				t.Errorf("%d slots have moved, but the error is: %v", p.reshard.moved, err)
			}
			p.reshard.from = "" // the repair has a count of its own
			p.watch("fix-slots")
			repair()
			p.passTime(1500 * time.Millisecond)
			if open := p.lab.View(t.Context()).Moving(); len(open) > 0 {
				t.Errorf("open slots after the repair = %v, want none", open)
			}
		})
	})
}

// startMove runs a line that moves slots in the background.
func (p *playgroundDriver) startMove(line string) <-chan error {
	p.t.Log(line)
	done := make(chan error, 1)
	p.reshard.isRunning.Store(true)
	go func() {
		err := p.lab.Do(p.t.Context(), line)
		p.reshard.isRunning.Store(false)
		done <- err
	}()
	return done
}

// reshardTruth is what is known about the latest reshard.
type reshardTruth struct {
	isRunning   atomic.Bool
	from, to    string // "" if the test doesn't count
	sourceSlots []view.Slots
	targetShard []string
	moved       int // slots that a master of the target's shard has taken from the source

	source         string    // like from, but it stays during the repair
	sourceWaitedAt time.Time // when the source may last have waited for the target

	movedBefore int       // until changedAt
	changedAt   time.Time // of moved
	hasOrphans  bool      // the target took slots that its successor doesn't have, so the cluster has a fourth shard without a master
}

func (r *reshardTruth) begin(v view.View, from, to string) {
	r.from, r.to, r.moved, r.sourceSlots, r.targetShard = from, to, 0, v.Node(from).Cluster.Me().Slots, nil
	r.source = from
	for _, n := range v.Nodes {
		if n.ID == to || n.MasterID == to {
			r.targetShard = append(r.targetShard, n.ID)
		}
	}
}

func (r *reshardTruth) read(v view.View) {
	for _, id := range r.targetShard {
		me, taken := v.Node(id).Cluster.Me(), 0
		for i := 0; me != nil && i < len(me.Slots); i++ {
			for _, s := range r.sourceSlots {
				taken += max(0, min(s.Last, me.Slots[i].Last)-max(s.First, me.Slots[i].First)+1)
			}
		}
		if taken > r.moved {
			r.movedBefore, r.moved, r.changedAt = r.moved, taken, v.At
		}
		r.hasOrphans = r.hasOrphans || id != r.to && me != nil && len(me.Slots) > 0 && taken < r.moved
	}
}

var (
	movedCountPattern = regexp.MustCompile(`(node-\d) → (node-\d) · slots moved: (\d+)`)
	openSlotsPattern  = regexp.MustCompile(`Open slots: ([\d,-]+)`)
	flowPattern       = regexp.MustCompile(`[▲▼]\d+ keys?|(?m)^[^\[\n]*─◆`) // the masters' key counts, and the wire between their boxes
	countdownPattern  = regexp.MustCompile(`(?:(node-\d) )?(?:s_down|fail\?) in \d`)
)

// gossipTime is how long most nodes take to hear that the target has taken slots.
const gossipTime = 50 * time.Millisecond

func (x *groundTruth) checkReshard(f lesson.Frame) {
	if !f.View.IsCluster() {
		return
	}
	r, picture := x.reshard, text(f.Picture)
	if m := movedCountPattern.FindStringSubmatch(picture); m != nil && r.from != "" {
		shown, _ := strconv.Atoi(m[3]) // the pattern matches only numbers
		isRight := shown == r.moved || shown == r.movedBefore && f.View.At.Sub(r.changedAt) < gossipTime
		x.checkRule(isRight && m[1] == r.from && m[2] == r.to, ruleMovedCount, f, "%d slots have moved from %s to %s", r.moved, r.from, r.to)
	}
	if flowPattern.MatchString(picture) {
		goesOn := r.isRunning.Load() && (r.from == "" || x.isRunning(r.from) && x.isRunning(r.to))
		x.checkRule(goesOn, ruleAnimationEnds, f, "no keys are moving")
	}
	var open []int
	for _, n := range f.View.Nodes {
		if n.Cluster == nil || !x.isRunning(n.ID) {
			continue
		}
		// The marks in the last reply of a silent master that has been replaced need no repair.
		isReplaced := !n.Answers() && len(f.View.SlotsOf(n.ID)) == 0
		for _, o := range n.Cluster.Open {
			if !isReplaced {
				open = append(open, o.Slot)
			}
		}
		if !n.Cluster.OK {
			x.checkRule(strings.Contains(picture, "CLUSTERDOWN"), ruleClusterDown, f, "%s refuses commands", n.ID)
		}
	}
	switch m := openSlotsPattern.FindStringSubmatch(picture); {
	case len(open) == 0:
		x.checkRule(m == nil, ruleOpenSlots, f, "no slot is open")
	case !r.isRunning.Load():
		want := view.Slots{First: slices.Min(open), Last: slices.Max(open)}.String()
		x.checkRule(m != nil && m[1] == want && strings.Contains(picture, "@lab fix-slots"), ruleOpenSlots, f, "the slots %s are left open", want)
	}
}

// checkPulses checks the signs that travel from the program to Redis, and from a cluster's masters to their replicas.
func (x *groundTruth) checkPulses(f lesson.Frame) {
	const pulseTime = time.Second // longer than a sign stays and the next view takes
	if done := x.lab.Parts().Clients.Loads()[0].Done; done != x.writesDone {
		x.writesDone, x.lastWriteAt = done, f.View.At
	}
	pulses, links, flows := 0, 0, flowPattern.MatchString(text(f.Picture))
	for _, line := range f.Picture {
		if strings.Contains(line, "[client]") && strings.Contains(line, "◆") {
			x.checkRule(f.View.At.Sub(x.lastWriteAt) < pulseTime, ruleAnimationEnds, f, "the program's writes have stopped")
		} else if f.View.IsCluster() && !flows {
			pulses += strings.Count(line, "◆")
		}
	}
	for replica, master := range x.masterByReplica {
		if master != "" && x.isRunning(replica) && x.isRunning(master) {
			links++
		}
	}
	x.checkRule(pulses <= links, ruleAnimationEnds, f, "only %d replicas can get writes", links)
}

// checkCountdowns allows a countdown only for a node that doesn't run, has a fault on a link, or has left its address.
func (x *groundTruth) checkCountdowns(f lesson.Frame) {
	isTroubled := func(n view.NodeView) bool {
		return !x.isRunning(n.ID) || n.FormerAddrs != "" || slices.ContainsFunc(x.lab.Faults(), func(r view.Fault) bool {
			return r.From == n.ID || r.To == n.ID || r.From == "*" || r.To == "*"
		})
	}
	for _, m := range countdownPattern.FindAllStringSubmatch(text(f.Picture)+"\n"+text(f.Failovers), -1) {
		ok := slices.ContainsFunc(f.View.Nodes, func(n view.NodeView) bool { return (m[1] == "" || m[1] == n.ID) && isTroubled(n) })
		x.checkRule(ok, ruleNoFalseCountdown, f, "%q is about a node that is fine", m[0])
	}
}
