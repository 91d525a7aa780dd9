package explore

import (
	"slices"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

func TestRowNeedsAFaultThatHasStruck(t *testing.T) {
	problem := say.Textf("it met nothing", "没有影响")
	empty := lab.FaultEntry{Line: "isolate node-1", IsChosen: true, Outcome: lab.FaultEmpty, Problem: problem}
	struck := lab.FaultEntry{Line: "kill node-1", IsChosen: true, Outcome: lab.FaultStruck}
	heal, resume, own := struck, struck, struck
	heal.Line, resume.Meets, own.IsChosen = "heal", faultlog.Faults, false
	for name, c := range map[string]struct {
		record []lab.FaultEntry
		want   verdict.Verdict
	}{
		"a part has struck":      {[]lab.FaultEntry{empty, struck}, verdict.Passed},
		"only the repairs":       {[]lab.FaultEntry{empty, heal, resume}, verdict.NotJudged},
		"only the program's own": {[]lab.FaultEntry{own, empty}, verdict.NotJudged},
	} {
		isolate := drillFault{Failure: fault.Failure{Acts: []fault.Act{{Verb: "isolate"}}}}
		d := (&drillSession{routine: &routine{}}).newRun(isolate, 0)
		d.row = DrillRow{Verdict: verdict.Passed, Watched: []say.Text{{En: "INCR"}}}
		d.isFinal, d.whyEmpty = true, whyEmpty(c.record)
		d.struck.Store(&drillStrike{lines: 1})
		row := d.result(Outcome{Lines: []commands.TypedLine{{Line: empty.Line}}}, nil)
		if row.Verdict != c.want || slices.Contains(row.Codes, "empty-fault") != (c.want == verdict.NotJudged) {
			t.Errorf("%s: got %s %v, want %s", name, row.Verdict, row.Codes, c.want)
		}
	}
}
