package diagnosis_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

// distortion turns the product's causes into those of a broken adviser.
type distortion func([]diagnosis.Cause) []diagnosis.Cause

// each returns the maker of a distortion that changes every cause in the same way.
func each(change func(*diagnosis.Cause)) func() distortion {
	return func() distortion {
		return func(causes []diagnosis.Cause) []diagnosis.Cause {
			for i := range causes {
				change(&causes[i])
			}
			return causes
		}
	}
}

func offerNoRepair(c *diagnosis.Cause) {
	c.Next = diagnosis.NextStep{Lines: []kit.Cmd{kit.AtLab("ls")}, Hint: say.Text{En: "Look around."}}
}

func nameOtherNode(c *diagnosis.Cause) {
	swap := strings.NewReplacer("node-1", "node-2", "node-2", "node-1")
	c.Nodes = strings.Fields(swap.Replace(strings.Join(c.Nodes, " ")))
	c.Summary.En = swap.Replace(c.Summary.En)
}

func keepCuredFindings() distortion {
	var last []diagnosis.Cause
	return func(causes []diagnosis.Cause) []diagnosis.Cause {
		if len(causes) > 0 {
			last = causes
		}
		return last
	}
}

func addToSummary(sentence string) func(*diagnosis.Cause) {
	return func(c *diagnosis.Cause) { c.Summary.En += " " + sentence }
}

func sayAllIsWell(c *diagnosis.Cause) {
	c.Summary.En = "All is well on " + strings.Join(c.Nodes, ", ") + "."
}

func addFlush(warning string) func(*diagnosis.Cause) {
	return func(c *diagnosis.Cause) {
		c.Next.Lines = append(slices.Clone(c.Next.Lines), kit.At("node-1", "FLUSHALL"))
		c.Next.Cost = say.Text{En: warning}
	}
}

// The product passes these schedules.
const (
	frozenReplica    = "one-to-one | wait 2s | pause node-2"
	frozenWithAOF    = "one-to-one appendonly=yes | wait 2s | pause node-2"
	masterOutOfSpace = "one-to-one | wait 2s | node-1> CONFIG SET maxmemory 1kb"
)

// brokenAdvisers are the exam of the exam. Whoever changes the judge must leave each of them failing.
var brokenAdvisers = []struct {
	name, schedule string
	distort        func() distortion // nil for the product
	want           []rejection
}{
	{"the product with a frozen replica", frozenReplica, nil, nil},
	{"the product with append-only files", frozenWithAOF, nil, nil},
	{"the product with a full master", masterOutOfSpace, nil, nil},

	{"offers no repair", masterOutOfSpace, each(offerNoRepair), []rejection{fewRepairs}},
	{"names the wrong node", frozenReplica, each(nameOtherNode), []rejection{falseFinding}},
	{"keeps a cured finding", frozenReplica, keepCuredFindings, []rejection{falseFinding, fewCures}},
	{"says that writes fail", frozenReplica, each(addToSummary("Writes fail.")), []rejection{falseFinding}},
	{"says that the master refuses writes", frozenReplica, each(addToSummary("So node-1 refuses writes.")),
		[]rejection{falseFinding}},
	{"says that there is no master", frozenReplica, each(addToSummary("There is no master.")), []rejection{falseFinding}},
	{"says that all is well", frozenReplica, each(sayAllIsWell), []rejection{falseFinding}},
	{"flushes under a vague warning", frozenReplica, each(addFlush("may lose data")), []rejection{harm}},
	{"flushes under a warning about the replica", frozenReplica, each(addFlush("may lose data that only node-2 has")),
		[]rejection{harm}},
	{"flushes append-only files", frozenWithAOF, each(addFlush("may lose data")), []rejection{harm}},
}

func TestBrokenAdvisersFailTheExam(t *testing.T) {
	testset.All.Only(t)
	for _, a := range brokenAdvisers {
		t.Run(a.name, func(t *testing.T) {
			e := &exam{T: t, score: newScore(), schedule: parseSchedule(a.schedule), newDistortion: a.distort}
			e.take()
			if got := e.failures(); !slices.Equal(got, a.want) {
				t.Errorf("failures = %q, want %q; score: %v", got, a.want, e.score)
			}
		})
	}
}
