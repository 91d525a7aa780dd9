package lesson_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func startSmall(t *testing.T, ex kit.Exercise, lang kit.Lang) *learner {
	l := startLearner(t, ex, nil, habits{mode: kit.Do, width: 80, height: 24, lang: lang}, inproc.Sim())
	l.watch(5 * time.Second)
	return l
}

func startPlayground(t *testing.T, topology string, lang kit.Lang) *learner {
	parsed, err := lab.ParseTopology(topology)
	if err != nil {
		t.Fatal(err)
	}
	return startSmall(t, play.On(parsed, lab.Scenario{}), lang)
}

// enterLine types a line, and lets the page work.
func (l *learner) enterLine(line string, wait time.Duration) {
	l.press(append(strings.Split(line, ""), "enter")...)
	l.watch(wait)
}

// wantShown looks for a text, wherever the screen has wrapped it.
func (l *learner) wantShown(text string, want bool) {
	l.t.Helper()
	squeeze := strings.NewReplacer(" ", "", "\n", "", "│", "", "┃", "").Replace
	if got := strings.Contains(squeeze(l.m.View()), squeeze(text)); got != want {
		l.failf("the screen shows %q: %v, want %v", text, got, want)
	}
}

func TestTabOffersNoRepairThatRunsAGivenUpFlush(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct{ fault, line, repair string }{
		{"pause node-1", "FLUSHALL", "resume node-1"},
		{"cut client node-1", "flushall", "heal"},
		{"pause node-1", "redis-cli -p PORT flushall", "resume node-1"},
	} {
		inproc.Bubble(t, func(t *testing.T) {
			l := startPlayground(t, "single", kit.En)
			l.enterLine("PING", time.Second) // the prompt has a connection then
			l.enterLine("@lab "+c.fault, 10*time.Second)
			l.wantShown("with tab: @lab "+c.repair, true)
			port := fmt.Sprint(l.session.Lab().Node("node-1").Port())
			l.enterLine(strings.Replace(c.line, "PORT", port, 1), time.Second)
			l.press("esc")
			l.wantShown("with tab", false)
			l.watch(3 * time.Second)
			l.wantShown("`"+c.repair+"` runs your FLUSHALL, and may lose data on node-1", true)
			l.enterLine("@lab "+c.repair, 5*time.Second)
			l.enterLine("@lab "+c.fault, 10*time.Second)
			l.wantShown("with tab: @lab "+c.repair, true)
		})
	}
}

func TestPlaygroundShowsTheCauseUntilItsRepair(t *testing.T) {
	for _, lang := range kit.Langs()[:testset.Count(1, 2)] {
		inproc.Bubble(t, func(t *testing.T) {
			l := startPlayground(t, "sentinel:4,2 down-after-milliseconds=1000 quorum=2", lang)
			l.wantShown("/y", false)
			l.enterLine("@lab kill sentinel-3 sentinel-4 node-1", 20*time.Second) // the election is over by then
			cause := l.m.FirstCause()
			if cause.Kind != kinds.NoMajority {
				l.failf("the first cause is %q, want the missing majority", cause.Kind)
			}
			l.wantShown(cause.Summary.In(lang), true)
			l.wantShown("+sdown sentinel", true)
			for _, view := range []string{"y", "v"} {
				l.press("/", view)
				l.wantShown(cause.Summary.In(lang), true)
				l.press("esc")
			}
			l.enterLine("@node-2 role", time.Second)
			l.wantShown(cause.Summary.In(lang), true)

			l.press("tab", "enter")
			l.watch(5 * time.Second)
			l.wantShown(cause.Summary.In(lang), false)
		})
	}
}

func TestARepairThatCostsDataIsShownButNotOnTab(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := startPlayground(t, "sentinel down-after-milliseconds=1000", kit.En)
		l.enterLine("@lab isolate node-1", 15*time.Second)
		next := l.m.FirstCause().Next
		l.wantShown(fmt.Sprintf("`heal` loses the %d writes that only node-1 has", next.LostWrites), true)
		l.wantShown("with tab", false)
		l.press("/", "y")
		l.wantShown("Repair: @lab heal", true)
	})
}

func TestTabIntroducesNodesThatHaveAllMoved(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		l := startPlayground(t, "cluster ips=changing appendonly=yes cluster-node-timeout=3000", kit.En)
		l.enterLine("@lab new-ip *", 15*time.Second)
		l.wantShown("with tab: CLUSTER MEET 127.", true)
		for range 8 {
			l.press("tab", "enter")
			for range 10 {
				l.watch(time.Second)
				if l.m.FirstCause().Kind == "" && l.session.Lab().WriteLoad().Without > 3*time.Second {
					l.wantShown("@lab kill", false)
				}
			}
			if l.m.FirstCause().Kind == "" {
				return
			}
		}
		l.failf("the cluster is still broken after a line for each other node, and one for each replica")
	})
}

func TestTabOffersNoFaultBelowALoss(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := startPlayground(t, "single", kit.En)
		l.enterLine("@lab kill node-1", 5*time.Second)
		l.press("/", "g")
		l.wantShown("Acknowledged, now missing ?", true)
		l.press("esc")
		l.enterLine("@lab restart node-1", 10*time.Second)
		l.wantShown("CONFIG GET appendonly", true)
		l.wantShown("just started", true) // the end of a line that is too long
	})
}

func TestAQuotedLogLineGetsItsCauseAsANote(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := startPlayground(t, "one-to-one", kit.En)
		l.enterLine("@node-2 config set masterauth wrong", time.Second)
		l.enterLine("@node-1 client kill type replica", 8*time.Second)
		summary := l.m.FirstCause().Summary.En
		l.wantShown(summary, true)
		l.press("/", "o", "2")
		l.watch(2 * time.Second)
		l.wantShown("└ "+summary, true)
	})
}

func TestNoCauseGivesAChallengeAway(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := startSmall(t, lessonByID("trouble/no-quorum"), kit.En)
		l.watch(20 * time.Second)
		l.start(l.m.CheckNow())
		l.watch(70 * time.Second)
		if l.m.Status().FailedCheck.En == "" || l.m.FirstCause().Kind != "" {
			l.failf("want a failed check, and no cause")
		}
		l.press("/", "y")
		l.wantShown("doesn't give causes away", true)
		l.press("/", "v")
		l.watch(5 * time.Second)
		l.wantShown("Why no failover", false)
	})
}
