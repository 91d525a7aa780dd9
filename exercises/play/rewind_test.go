package play_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// describeLab describes what a learner sees of a lab: the nodes with their roles, the faults, and what the program has lost.
func describeLab(t *testing.T, l *lab.Lab) string {
	t.Helper()
	v := l.View(t.Context())
	var lines []string
	for _, n := range v.Nodes {
		line := fmt.Sprint(n.ID, " ", n.State)
		if n.State == view.StateUp && n.Role != view.SentinelRole {
			line += fmt.Sprint(" ", n.Role, " of ", n.MasterID, ", ", n.LinkStatus)
		}
		if n.State == view.StateUp && n.Sentinel != nil {
			line += " gives " + n.Sentinel.Masters[0].NodeID
		}
		lines = append(lines, line)
	}
	s := l.Parts().Clients.Loads()[0]
	program := fmt.Sprintf("%d lost, %d parts fail", s.Wrong, s.Failing)
	if s.Failing == 0 { // else the outage goes on
		program += fmt.Sprintf(", longest outage %.1f s", s.Longest.Seconds())
	}
	return strings.Join(append(lines, fmt.Sprint(v.Faults), program), "\n")
}

// A playground that goes back is in the state in which it was, and goes on from there.
func TestRewind(t *testing.T) {
	testset.All.Only(t)
	for _, lines := range [][]string{
		{
			"sentinel:3,2", "partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3", "heal", "kill node-1", "restart node-1", "pause sentinel-2", "resume sentinel-2",
		},
		// After an attempt that fails, sentinels wait for minutes before the next one.
		{"sentinel:3,2", "pause node-1", "pause node-2", "partition node-3 node-1,node-2,sentinel-1,sentinel-2,sentinel-3", "resume node-2", "heal"},
		{"cluster:3,1", "kill node-1", "load reads 20", "restart node-1", "kill node-2 node-5", "restart node-5"},
	} {
		name, lines := lines[0], lines[1:]
		t.Run(name+" "+lines[0], func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				kind, _, _ := strings.Cut(name, ":")
				topology, err := lab.ParseTopology(name + strings.TrimPrefix(play.WithShortTimeout(kind), kind))
				if err != nil {
					t.Fatal(err)
				}
				ex := play.On(topology, lab.Scenario{})
				r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
				if err := r.Start(t.Context()); err != nil {
					t.Fatal(err)
				}
				var was []string
				var done []int
				for _, line := range lines {
					time.Sleep(30 * time.Second)
					was, done = append(was, describeLab(t, r.Lab())), append(done, r.Lab().Parts().Clients.Loads()[0].Done)
					if err := r.Lab().Remember(); err != nil {
						t.Fatal(err)
					}
					if err := r.Lab().Do(t.Context(), line); err != nil {
						t.Fatalf("%s: %v", line, err)
					}
				}
				for i, line := range slices.Backward(lines) { // each time from the lab before, as a learner does
					m := r.Lab().Moment(time.Hour, i)
					if err := r.Close(); err != nil || m == nil {
						t.Fatalf("before %s: %v, %v; want no error, m other than nil", line, m, err)
					}
					r = kit.New(ex.Back(m), inproc.Sim(), kit.Do, kit.En)
					if err := r.Start(t.Context()); err != nil {
						t.Fatal(err)
					}
					time.Sleep(3 * time.Second)
					if got := describeLab(t, r.Lab()); got != was[i] {
						t.Errorf("before %s, it was\n%s\nback there, it is\n%s", line, was[i], got)
					}
					if now := r.Lab().Parts().Clients.Loads()[0]; now.Done < done[i] || now.Done > done[i]+4*writesPerSecond {
						t.Errorf("before %s, %d writes were acknowledged, and 3 s later %d", line, done[i], now.Done)
					}
					if again := r.Lab().Scenario(); len(again.Lines) != i {
						t.Errorf("before %s, this was done: %v, want len(again.Lines) = %v", line, again, i)
					}
				}
				if err := r.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
