package explore

import (
	"slices"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
)

// Slip is a fault or repair of the program's own that may have tested nothing: see [lab.Lab.FaultRecord].
type Slip struct {
	Caller  string // the line of Go that has asked for it
	Problem say.Text

	IsMistake bool `json:",omitempty"` // see [lab.FaultEntry]
}

func slipsIn(record []lab.FaultEntry) (slips []Slip) {
	for _, e := range lists.Filter(record, lab.FaultEntry.IsSlip) {
		slips = lists.AppendNew(slips, Slip{e.Caller, e.Problem, e.IsMistake()})
	}
	return slips
}

// unmetReplyFaults returns how many of the run's strikes have waited for a command in vain.
func (r *Run) unmetReplyFaults() int {
	r.mu.Lock()
	hasAny := slices.ContainsFunc(r.outcome.Strikes, func(s Strike) bool { return s.Fault == LoseReply })
	r.mu.Unlock()
	if !hasAny { // most runs needn't read the record
		return 0
	}
	return len(lists.Filter(r.lab.FaultRecord(), func(e lab.FaultEntry) bool {
		return e.IsChosen && e.Meets == faultlog.Commands && e.Outcome == lab.FaultImpossible
	}))
}

// whyEmpty returns why a drill's fault has met nothing. It returns no text if any part of that fault has struck.
func whyEmpty(record []lab.FaultEntry) say.Text {
	var problems []say.Text
	for _, e := range record {
		isRepair := e.Meets == faultlog.Faults || e.Line == "heal"
		switch {
		case !e.IsChosen, isRepair, e.Outcome == lab.FaultRefused:
		case e.Outcome == lab.FaultStruck:
			return say.Text{}
		default:
			problems = lists.AppendNew(problems, e.Problem)
		}
	}
	return say.Join(problems, "; ", "；")
}
