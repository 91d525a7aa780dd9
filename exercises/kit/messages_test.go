package kit_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/message"
)

// writingLesson writes k on a master with two replicas.
func writingLesson(messages ...kit.Messages) kit.Exercise {
	return kit.Exercise{
		ID: "test/messages", Topology: func() lab.Topology { return lab.OneToMany(2) },
		Steps: []kit.Step{{
			Name:     "write",
			Do:       expect.Sequence(kit.Lines(kit.At("node-1", "SET early 1")), expect.CaughtUp("node-1", "node-2", "node-3")),
			Commands: slices.Repeat([]kit.Cmd{kit.At("node-1", "INCR k")}, 10),
			Checks:   []kit.Check{expect.Reply("node-2", "1", "EXISTS", "k")},
			Messages: messages,
		}},
	}
}

func heardIn(t *testing.T, ex kit.Exercise, opts ...kit.Option) kit.HeardMessages {
	t.Helper()
	report, err := kit.New(ex, inproc.Sim(), kit.Watch, kit.En, opts...).RunAll(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return report.Steps[0].Messages
}

func TestAStepShowsOnlyItsMessages(t *testing.T) {
	for want, messages := range map[string]kit.Messages{
		"node-2,3 ← node-1  INCR k":                                    kit.See(message.Write).First(1),
		"node-3 ← node-1  INCR k":                                      kit.See(message.Write).Of("node-3").First(1),
		strings.Repeat("node-2 ← node-1  INCR k;", 8) + "(and 2 more)": kit.See(message.Write).To("node-2"),
		"": kit.See(message.Write).From("node-2"),
	} {
		inproc.Bubble(t, func(t *testing.T) {
			heard := heardIn(t, writingLesson(messages))
			got := strings.Join(heard.Texts(kit.En), ";")
			if got != want || (len(heard.Missing) > 0) != (want == "") {
				t.Errorf("messages = %q, missing %v, want %q", got, heard.Missing, want)
			}
		})
	}
}

func TestAStepPassesWithTLSAndSaysWhyItShowsNoMessages(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		withTLS := kit.WithTopology(func(topology lab.Topology) lab.Topology {
			topology.TLS = true
			return topology
		})
		heard := heardIn(t, writingLesson(kit.See(message.Write)), withTLS)
		if len(heard.Lines) != 1 || !strings.Contains(heard.Lines[0].String(), "TLS") || heard.Missing != nil {
			t.Errorf("messages = %v, missing %v, want one line about TLS", heard.Lines, heard.Missing)
		}
	})
}

func TestAStoredValueIsNoMessageAfterARestore(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		ex := writingLesson(kit.See(message.Write, message.Snapshot).To("node-2"))
		l := lab.Run(t, ex.Topology(), inproc.Sim())
		must(l.MustNode("node-1").Do(t.Context(), "SET", "k", "\n*1\r\n$8\r\nFLUSHALL\r\n").Err())
		data, err := l.Checkpoint(t.Context())
		must(err)
		must(l.Close())
		ex.From, err = lab.ReadCheckpoint(data)
		must(err)
		ex.Steps[0].Commands = []kit.Cmd{
			kit.At("node-1", "DEL early"), kit.AtLab("wait 1s"),
			kit.At("node-2", "REPLICAOF NO ONE"), kit.At("node-2", "REPLICAOF {host:node-1} {port:node-1}"),
		}
		lines := heardIn(t, ex).Lines
		n := len(lines)
		if n < 2 || lines[n-2].Text != "DEL early" || lines[n-1].Kind != message.Snapshot {
			t.Errorf("messages = %v, want the write and then only the snapshot", lines)
		}
	})
}
