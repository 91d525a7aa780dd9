package lesson_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/testkit/golden"
)

// Whatever breaks in a playground, every frame agrees with the lab and with itself. screen_state_rules_test.go has the rules.
func TestScreenMatchesLabState(t *testing.T) {
	testset.Release.Only(t)
	checked := map[string]int{}
	seeds := uint64(200)
	for seed := range seeds {
		playSeed(t, seed, checked)
	}
	for seed := range seeds / 4 {
		playBrokenReshard(t, seed, checked)
	}
	wantAllRules(t, checked)
}

// The same for a few seeds that together put every rule to work.
func TestScreenMatchesLabStateShort(t *testing.T) {
	checked := map[string]int{}
	for _, seed := range []uint64{0, 1, 8} {
		playSeed(t, seed, checked)
	}
	playBrokenReshard(t, 0, checked)
	wantAllRules(t, checked)
}

// wantAllRules fails if a rule found nothing to check, as after a change of the words that it looks for.
func wantAllRules(t *testing.T, checked map[string]int) {
	t.Helper()
	t.Logf("checked: %v", checked)
	for _, rule := range []string{
		ruleSameMoment, ruleNoFalseDown, ruleFailoverListed, ruleNoNeedlessWhy, ruleFailoverCount, ruleSameWriteCounts, ruleSameOutage,
		ruleSlotRanges, ruleDeadShard, ruleCaptionInPicture, ruleRejoinerNamed,
		ruleMovedCount, ruleOpenSlots, ruleClusterDown, ruleAnimationEnds, ruleNoFalseCountdown,
		ruleLostWrites, ruleIslandWrites, ruleNodeNumbers, ruleEpochs, ruleVotes, ruleLaneTimes,
	} {
		if checked[rule] == 0 {
			t.Errorf("no frame had anything for the rule %q", rule)
		}
	}
}

// playSeed breaks a playground three times at random, repairs it, and checks every frame on the way. Half of the clusters
// are resharded first. A seed always goes the same way.
func playSeed(t *testing.T, seed uint64, checked map[string]int) {
	kind := []string{"sentinel", "cluster", "sentinel", "cluster", "one-to-many"}[seed%5]
	deployment := []string{"", " zones=3", " ips=changing", " zones=3 ips=changing"}[seed/5%4]
	t.Run(fmt.Sprint(kind, "-", seed), func(t *testing.T) {
		inproc.Repeat(t, seed+1, func(t *testing.T, b *inproc.Backend) {
			p := newPlaygroundDriverOn(t, b, kind+deployment, checked)
			random := rand.New(rand.NewPCG(seed, 0))
			p.passTime(time.Second)
			if seed%5 == 3 {
				from := random.IntN(3)
				p.watch(fmt.Sprintf("reshard %d node-%d node-%d over 1s", 1+random.IntN(40), 1+from, 1+(from+1+random.IntN(2))%3))
			}
			for range 3 {
				p.m.SkipReplay() // so that the caption follows the next election too
				p.do(p.randomFault(random))
				p.passTime(time.Duration(300+random.IntN(9000)) * time.Millisecond)
			}
			for _, line := range p.repairLines() {
				p.do(line)
			}
			p.passTime(4 * time.Second)
			t.Logf("%d events, %d writes", len(p.lab.Events()), p.lab.WriteLoad().Done)
		})
	})
}

// playgroundDriver runs the real page on a real playground in simulated time.
type playgroundDriver struct {
	*driver
	groundTruth
	newEvents <-chan view.Event
}

func newPlaygroundDriver(t *testing.T, kind string, seed uint64, checked map[string]int) *playgroundDriver {
	t.Helper()
	return newPlaygroundDriverOn(t, inproc.Sim(inproc.Seed(seed+1)), kind, checked)
}

func newPlaygroundDriverOn(t *testing.T, b *inproc.Backend, name string, checked map[string]int) *playgroundDriver {
	t.Helper()
	kind, settings, _ := strings.Cut(name, " ")
	name = strings.Replace(play.WithShortTimeout(kind), "=5000", fmt.Sprint("=", downAfter.Milliseconds()), 1)
	topology, err := lab.ParseTopology(strings.TrimSpace(name + " " + settings))
	if err != nil {
		t.Fatal(err)
	}
	c := page.NewCommon(golden.PlainTheme(), kit.En)
	c.SetSize(120, 40)
	c.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	ex := play.On(topology, lab.Scenario{})
	s := session.NewRegistry().Open(ex, b, kit.Do, kit.En)
	d := &driver{t: t, common: c, rec: &recorder{}}
	open := func(kit.Exercise) (lesson.Session, error) { return s, nil }
	d.m = lesson.New(c, lesson.Visit{Lesson: ex}, open, d.rec)
	t.Cleanup(func() {
		d.m.CancelBackgroundWork()
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	if d.start(); s.Lab() == nil {
		t.Fatalf("the lab did not start:\n%s", d.m.View())
	}
	news, _ := s.Subscribe() // ends with the lab
	return &playgroundDriver{d, newGroundTruth(t, s.Lab(), checked), news}
}

func (p *playgroundDriver) do(line string) {
	p.t.Helper()
	p.t.Logf("%s %s", time.Now().Format("04:05.000"), line)
	if err := p.lab.Do(p.t.Context(), line); err != nil {
		p.t.Fatalf("%s: %v", line, err)
	}
}

// watch is like do for a line that moves slots, and checks the frames meanwhile.
func (p *playgroundDriver) watch(line string) {
	done := p.startMove(line)
	for len(done) == 0 {
		p.passTime(100 * time.Millisecond)
	}
	if err := <-done; err != nil {
		p.t.Fatalf("%s: %v", line, err)
	}
}

// frameDelay keeps the driver's actions apart from the nodes' timers: Go runs timers of one instant in random order.
const frameDelay = 7 * time.Nanosecond

// passTime lets time pass. It checks a frame after each view, and another whenever events have arrived before the next view.
func (p *playgroundDriver) passTime(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		select {
		case <-time.After(min(400*time.Millisecond, time.Until(end))):
		case <-p.newEvents:
		}
		<-time.After(frameDelay)
		if synctest.Wait(); p.eventsRead < len(p.lab.Events()) {
			for len(p.newEvents) > 0 {
				<-p.newEvents
			}
			p.m.DrainInbox()
			p.checkMoment(p.m.Frame())
		}
		synctest.Wait()
		p.run(p.m.RequestView())
		p.check(p.m.Frame())
	}
}

// randomFault returns a line for the lab that breaks or repairs something. Half of them hit a master.
func (p *playgroundDriver) randomFault(random *rand.Rand) string {
	var all, up, masters []string
	for _, n := range p.lab.Nodes() {
		all = append(all, n.ID())
		if n.State() != view.StateUp {
			continue
		}
		if up = append(up, n.ID()); p.masters[n.ID()] {
			masters = append(masters, n.ID())
		}
	}
	if repairs := p.repairLines(); len(repairs) > 0 && (len(up) == 0 || random.IntN(3) == 0) {
		return repairs[random.IntN(len(repairs))]
	}
	if len(masters) > 0 && random.IntN(2) == 0 {
		up = masters
	}
	node := up[random.IntN(len(up))]
	if zone, _, ok := strings.Cut(p.lab.MustNode(node).Spec().Host, "/"); ok && random.IntN(2) == 0 {
		return []string{"kill ", "isolate "}[random.IntN(2)] + zone
	}
	if strings.Contains(p.lab.Topology().Text, "ips=changing") && random.IntN(4) == 0 {
		return "new-ip " + node
	}
	others := slices.DeleteFunc(all, func(id string) bool { return id == node })
	random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	with := random.IntN(len(others))
	return []string{
		"kill " + node,
		"pause " + node,
		"isolate " + node,
		"partition " + strings.Join(append([]string{node}, others[:with]...), ",") + " " + strings.Join(others[with:], ","),
		"cut-one-way " + node + " " + others[0],
	}[random.IntN(5)]
}

// repairLines returns the lines that repair everything.
func (p *playgroundDriver) repairLines() (lines []string) {
	for _, n := range p.lab.Nodes() {
		if verb := map[view.NodeState]string{view.StateKilled: "restart ", view.StatePaused: "resume "}[n.State()]; verb != "" {
			lines = append(lines, verb+n.ID())
		}
	}
	if len(p.lab.Faults()) > 0 {
		lines = append(lines, "heal")
	}
	return lines
}
