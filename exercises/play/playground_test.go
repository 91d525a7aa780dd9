package play_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func TestProse(t *testing.T) {
	for _, ex := range play.Chapter().Lessons {
		for _, l := range kit.Langs() {
			p, err := ex.Page(l)
			if err != nil || ex.Title.In(l) == "" || ex.Summary.In(l) == "" || p.Steps["play"].Body == "" {
				t.Errorf("%s: title, summary or text is missing in %s: %v", ex.ID, l, err)
			}
		}
	}
}

// startSimulatedPlayground starts a playground in simulated time, with the settings that the terminal program uses.
func startSimulatedPlayground(t *testing.T, kind string, then func(l *lab.Lab, figure func(name string) kit.Measure)) {
	inproc.Bubble(t, func(t *testing.T) {
		topology, err := lab.ParseTopology(play.WithShortTimeout(kind))
		if err != nil {
			t.Fatal(err)
		}
		r := kit.New(play.On(topology, lab.Scenario{}), inproc.Sim(), kit.Do, kit.En)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := r.Close(); err != nil {
				t.Error(err)
			}
		}()
		time.Sleep(10 * time.Second)
		then(r.Lab(), func(name string) kit.Measure {
			for _, m := range r.Measures() {
				if m.Name.En == name {
					return m
				}
			}
			t.Fatalf("the program does not tell %q", name)
			return kit.Measure{}
		})
	})
}

func TestProgramLivesThroughAFailover(t *testing.T) {
	for _, kind := range []string{"sentinel", "cluster"} {
		t.Run(kind, func(t *testing.T) {
			startSimulatedPlayground(t, kind, func(l *lab.Lab, figure func(string) kit.Measure) {
				before, _ := strconv.Atoi(figure("Writes acknowledged").Value)
				if before == 0 {
					t.Error("the program does not write")
				}
				l.MustNode("node-1").Kill()
				time.Sleep(3 * time.Second)
				without := map[string]string{"sentinel": "No writes for", "cluster": "Slots 0-5460"}[kind]
				if now := figure(without); !now.Bad || !strings.HasSuffix(now.Value, figure("Longest write outage").Value) {
					t.Errorf("in a %s without a master: %+v, but the longest outage is %s", kind, now, figure("Longest write outage").Value)
				}
				if kind == "cluster" { // two thirds of the writes work
					if now := figure("Slots 5461-10922"); now.Bad || now.Value != "ok" {
						t.Errorf("with their master: %+v; want a good value %q", now, "ok")
					}
				}
				time.Sleep(30 * time.Second)
				after, _ := strconv.Atoi(figure("Writes acknowledged").Value)
				if now := figure(without); now.Bad || after <= before+100 {
					t.Errorf("after the failover: %+v, %d writes acknowledged, %d before", now, after, before)
				}
			})
		})
	}
}

// The line in the picture and the list of figures give the same numbers under the same words.
func TestFiguresAndSummaryAgree(t *testing.T) {
	s := view.LoadStatus{Kind: view.LoadWrites, Done: 900, Errors: map[string]int{"refused": 29, "CLUSTERDOWN": 7}, Longest: 7 * time.Second, Keys: 2,
		Shards: []view.ShardStatus{{Slots: "0-99", Last: 7 * time.Second}, {Slots: "100-16383"}}}
	want := func(want string) {
		t.Helper()
		got := play.Summary(s, kit.En)
		for _, m := range play.Figures(s, kit.En) {
			got += " | " + m.Name.En + ": " + m.Value
		}
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	const counts = " | Writes acknowledged: 900 | Acknowledged, now missing: 0 | Writes failed: 36 (CLUSTERDOWN 7, refused 29) | Slots 0-99: back after 7.0 s"
	want("900 writes acknowledged, 36 failed" + counts + " | Slots 100-16383: ok | Longest write outage: 7.0 s")
	s.Without, s.Failing, s.Shards[1].Without = 2*time.Second, 1, 2*time.Second
	want("slots 100-16383: no writes for 2.0 s" + counts + " | Slots 100-16383: no writes for 2.0 s | Longest write outage: 7.0 s")
}

func TestLostWrites(t *testing.T) {
	startSimulatedPlayground(t, "sentinel", func(l *lab.Lab, figure func(string) kit.Measure) {
		if err := l.Partition([]string{"node-1"}, []string{"node-2", "node-3", "sentinel-1", "sentinel-2", "sentinel-3"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(30 * time.Second)
		if gone := figure("Acknowledged, now missing"); !gone.Bad {
			t.Errorf("after a split network: %+v, want it marked as bad", gone)
		}
	})
}

// Going back brings a new lab to the point where the old one was.
func TestReplayScenario(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		topology, err := lab.ParseTopology(play.WithShortTimeout("sentinel"))
		if err != nil {
			t.Fatal(err)
		}
		done := lab.Scenario{Name: topology.Text, End: 60 * time.Second, Lines: []commands.TypedLine{
			{At: 2 * time.Second, Line: "kill node-1"}, {At: 40 * time.Second, Line: "load reads 20"}, {At: 50 * time.Second, Line: "kill node-2"},
		}}
		r := kit.New(play.On(topology, lab.Scenario{}).Again(done.Before(50*time.Second)), inproc.Sim(), kit.Do, kit.En)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		if m, err := r.Lab().Parts().Fleet.FindMaster(t.Context()); err != nil || m.ID() == "node-1" {
			t.Errorf("master is %v: %v; want no error, m.ID() other than %q", m, err, "node-1")
		}
		if r.Lab().MustNode("node-2").State() != view.StateUp || len(r.Lab().Parts().Clients.Loads()) != 2 {
			t.Errorf("what came later is done as well, or what came before is not: %+v", r.Lab().Parts().Clients.Loads())
		}
		if again := r.Lab().Scenario(); len(again.Lines) != 2 {
			t.Errorf("to go back once more, this is known: %v", again)
		}
	})
}

// A scenario that a search has found is announced, and the clock is slow for a moment after its fault.
func TestSlowMotion(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		s, _ := lab.ParseScenario("topology single\n8s kill node-1")
		r := kit.New(play.Slowly(lab.Single(), s), inproc.New(inproc.Apart(64<<20)), kit.Do, kit.En)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		clock, _ := r.Lab().ControlClock()
		var seen []string
		for _, wait := range []time.Duration{100 * time.Millisecond, 1400 * time.Millisecond, 3 * time.Second, 5 * time.Second} {
			time.Sleep(wait)
			for _, m := range slices.Backward(r.Measures()) {
				if m.Name.En == "Next in the scenario" {
					seen = append(seen, fmt.Sprint(m.Value, " at ", clock.Speed()))
					break
				}
			}
		}
		if want := []string{"kill node-1, in 8 s at 5", "kill node-1, in 3 s at 1", "– at 0.2", "– at 1"}; !slices.Equal(seen, want) {
			t.Errorf("got %q, want %q", seen, want)
		}
	})
}

func TestPlaygroundShowsVerdicts(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		s, _ := lab.ParseScenario("topology single\n1s expect master not node-1\nexpect no lost writes")
		r := kit.New(play.On(lab.Single(), s), inproc.Sim(), kit.Do, kit.En)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		for _, want := range []string{"not met true, not checked yet false", "not met true, met false"} {
			time.Sleep(3 * time.Second)
			var got []string
			for _, m := range r.Measures() {
				if state, _, _ := strings.Cut(m.Value, ":"); strings.Contains(m.Name.En, "expect") {
					got = append(got, fmt.Sprint(state, " ", m.Bad))
				}
			}
			if strings.Join(got, ", ") != want {
				t.Errorf("verdicts = %q, want %q", got, want)
			}
		}
	})
}
