package faults_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

// faultExample has lines, separated by "; ". The one that begins with the command's name is the example.
type faultExample struct{ topology, lines string }

// play runs the lines, and returns the record's entry for the last one that begins with verb.
func (e faultExample) play(t *testing.T, verb string, then func(*testing.T, *lab.Lab, lab.FaultEntry)) {
	topology, err := lab.ParseTopology(e.topology)
	testkit.Must(t, err)
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		at := -1
		l.MayBeEmpty(func() {
			for line := range strings.SplitSeq(strings.Trim(e.lines, "; "), "; ") {
				before := len(l.FaultRecord())
				if err := l.Do(t.Context(), line); err != nil && !commands.IsProgramLine(line) {
					t.Fatalf("%s: %v", line, err)
				}
				if strings.Fields(line)[0] == verb && len(l.FaultRecord()) > before {
					at = before
				}
			}
		})
		if at < 0 {
			t.Fatalf("%s left no entry in the record", verb)
		}
		then(t, l, l.FaultRecord()[at])
	})
}

func TestEveryFaultIsMeasured(t *testing.T) {
	for _, c := range commands.All() {
		if !(commands.TypedLine{Line: c.Name}).IsFault() && c.Meets == "" {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			e := c.Example
			hit := faultExample{cmp.Or(e.Topology, "single"), e.Setup + "; " + c.ExampleLine() + "; " + e.Then}
			hit.play(t, c.Name, func(t *testing.T, l *lab.Lab, e lab.FaultEntry) {
				testkit.Equal(t, "outcome", e.Outcome, lab.FaultStruck)
				testkit.Equal(t, "what it must meet", e.Meets, c.Meets)
				if c.Undo != "" {
					checkUndo(t, l, e)
				}
			})
			if e.Miss == "" {
				return
			}
			miss := faultExample{cmp.Or(e.MissOn, hit.topology), e.Miss}
			miss.play(t, c.Name, func(t *testing.T, _ *lab.Lab, e lab.FaultEntry) {
				if e.Outcome != lab.FaultEmpty && e.Outcome != lab.FaultImpossible || e.Problem.Incomplete() {
					t.Errorf("%q has the entry %+v, want one that has met nothing", miss.lines, e)
				}
			})
		})
	}
}

func TestRepairOfSeveralNodesIsOneEntry(t *testing.T) {
	example := faultExample{"one-to-many:2", "pause node-2; resume *"}
	example.play(t, "resume", func(t *testing.T, _ *lab.Lab, e lab.FaultEntry) {
		testkit.Equal(t, "outcome", e.Outcome, lab.FaultStruck)
	})
}

// checkUndo checks that a fault's undo ends something, and leaves nothing to repair.
func checkUndo(t *testing.T, l *lab.Lab, e lab.FaultEntry) {
	spec, args := commands.Lookup(e.Line)
	testkit.Equal(t, "UndoFor", spec.UndoFor(args[0]), e.Undo)
	for i, line := range []string{e.Undo, "repair *"} {
		l.MayBeEmpty(func() { testkit.Must(t, l.Do(t.Context(), line)) })
		last := lists.Last(l.FaultRecord())
		if (last.Outcome == lab.FaultStruck) != (i == 0) || len(l.Faults()) > 0 {
			t.Errorf("after %q, %q has the outcome %s, and leaves %v", e.Line, line, last.Outcome, l.Faults())
		}
	}
}

func TestCutsAreOneFaultWhileTheyShareAnEnd(t *testing.T) {
	for lines, want := range map[string]any{
		"cut node-3 node-1; cut node-3 node-2":       lab.FaultStruck,
		"cut node-3 node-1; heal; cut node-3 node-2": lab.FaultEmpty,
		"cut node-4 node-1; cut node-3 node-2":       lab.FaultEmpty,
		"cut node-3 node-1; cut node-3 node-2 bus":   lab.FaultImpossible,
		"cut node-3 node-2; reset":                   lab.FaultEmpty,
		"cut client node-2; wait 1s":                 lab.FaultEmpty,
	} {
		faultExample{"one-to-many:3", lines}.play(t, "cut", func(t *testing.T, _ *lab.Lab, e lab.FaultEntry) {
			testkit.Equal[any](t, lines, e.Outcome, want)
		})
	}
}

func TestHealNamesWhatItLeaves(t *testing.T) {
	example := faultExample{"one-to-many:3", "isolate node-2; cut node-3 node-4; cut node-1 node-2"}
	example.play(t, "cut", func(t *testing.T, l *lab.Lab, _ lab.FaultEntry) {
		answer, err := l.Exec(t.Context(), "heal node-1 node-2")
		testkit.Must(t, err)
		testkit.Equal(t, "answer", answer, "OK; still in force: cut node-2 *")
	})
}

func TestRecordedLineRepeatsAllClasses(t *testing.T) {
	both := []view.Class{view.BusLink, view.ReplicationLink}
	const a, b = "node-1", "node-5"
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		for _, c := range []struct {
			want  string
			apply func() error
		}{
			{"cut node-1 node-5", func() error { return l.Cut(a, b) }},
			{"cut node-1 node-5 bus", func() error { return l.Cut(a, b, view.BusLink) }},
			{"cut node-1 node-5 bus replication", func() error { return l.Cut("slot:0", b, both...) }},
			{"cut-one-way node-1 node-5 bus replication", func() error { return l.Parts().Faults.CutOneWay(t.Context(), a, b, both...) }},
			{"cut node-1 * bus replication", func() error { return l.Isolate(a, both...) }},
			{"cut node-1 * bus replication", func() error {
				return l.Do(t.Context(), "isolate node-1 bus replication")
			}},
			{"cut node-1 client client bus", func() error { return l.Cut(a, "client", view.ClientLink, view.BusLink) }},
			{"delay node-1 node-5 1s bus replication", func() error { return l.Delay(a, b, time.Second, both...) }},
			{"drop node-1 node-5 0.5 bus replication", func() error { return l.Drop(a, b, 0.5, both...) }},
			{"bandwidth node-1 node-5 1kb bus replication", func() error { return l.Bandwidth(a, b, 1024, both...) }},
		} {
			l.MayBeEmpty(func() {
				testkit.Must(t, c.apply())
				record, faults := l.FaultRecord(), fmt.Sprint(l.Faults())
				line := record[len(record)-1].Line
				testkit.Equal(t, "line", line, c.want)
				testkit.Must(t, l.Heal())
				testkit.Must(t, l.Do(t.Context(), line))
				testkit.Equal(t, "faults after "+line, fmt.Sprint(l.Faults()), faults)
				testkit.Must(t, l.Heal())
			})
		}
		_, err := commands.Parse("cut node-1 node-5 bus fast")
		testkit.Match(t, "a wrong second class", err, `unknown class of link "fast"…`)
	})
}

func TestRecordAndFaultCountAcrossAReset(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		for _, line := range []string{"pause node-1", "resume node-1", "reset", "kill node-1"} {
			testkit.Must(t, l.Do(t.Context(), line))
		}
		if l.Do(t.Context(), "kill node-1") == nil {
			t.Fatal("a dead node was killed, want a refusal")
		}
		describe := func(record []lab.FaultEntry) string {
			line := func(e lab.FaultEntry) string { return fmt.Sprint(e.Line, " ", e.BeforeReset) }
			return fmt.Sprint(lists.Map(record, line))
		}
		all, recent := l.FaultRecord(), l.Parts().Audit.EntriesSinceReset()
		earlier := all[:len(all)-len(recent)]
		testkit.Equal(t, "before the reset", describe(earlier), "[pause node-1 true resume node-1 true]")
		testkit.Equal(t, "since the reset", describe(recent), describe(all[2:]))
		testkit.Equal(t, "typed faults", l.Parts().Commands.TypedFaults(), len(lists.Filter(l.Scenario().Lines, commands.TypedLine.IsFault)))
	})
}
