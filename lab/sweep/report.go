package sweep

import (
	"fmt"
	"strings"

	"redislab/lab/internal/adopt"
)

// progress says how far a case has got with its fault.
type progress int

const (
	leftOut progress = iota // by go test -run or -skip
	notReached
	unfit
	struck
)

// String says why a case doesn't count.
func (p progress) String() string {
	if p == unfit {
		return "the fault would change nothing at this command"
	}
	return "the operation has not reached this command"
}

// outcome is what one run of the body has shown.
type outcome struct {
	progress    progress
	isNotJudged bool
	isSoftened  bool

	// Only of a run without faults:
	commands   []point
	hasRival   bool
	rivalWaits bool // simulated time passes while it runs
}

// Report says what a sweep has covered. Its lists have the names of the cases' sub-tests.
type Report struct {
	Cases      map[Fault]int // how often each fault has struck
	Failed     []string
	NotJudged  []string
	NotReached []string // the operation took another path than without faults
	Softened   []string // see lab.Lab.SoftenedDials
	LeftOut    int      // by go test -run or -skip
}

// Total returns the number of cases whose fault has struck.
func (r Report) Total() (total int) {
	for _, n := range r.Cases {
		total += n
	}
	return total
}

func (r *Report) add(s strike, o outcome, passed bool) {
	switch {
	case o.isNotJudged:
		r.NotJudged = append(r.NotJudged, s.name())
	case !passed:
		r.Failed = append(r.Failed, s.name())
	case o.progress == leftOut:
		r.LeftOut++
	case o.progress == notReached:
		r.NotReached = append(r.NotReached, s.name())
	case o.isSoftened:
		r.Softened = append(r.Softened, s.name())
	}
	if o.progress == struck {
		r.Cases[s.kind.name]++
	}
}

// whyNotJudged returns why a sweep proves nothing although none of its cases has failed, or "".
func (r Report) whyNotJudged() string {
	switch {
	case len(r.Failed)+len(r.NotJudged) > 0:
		return ""
	case len(r.NotReached) > r.Total():
		return fmt.Sprintf("%d of %d cases never reached their command, such as %s. "+
			"Make each run alike: use fixed keys, and keep no state outside of the test's body",
			len(r.NotReached), len(r.NotReached)+r.Total(), r.NotReached[0])
	case r.Total()+r.LeftOut == 0:
		return "none of the chosen faults fits this operation and topology"
	}
	return ""
}

// String returns the verdict, and what it covers.
func (r Report) String() string {
	switch {
	case len(r.Failed) > 0:
		return fmt.Sprintf("%d failed of %s that ran", len(r.Failed), countCases(r.Total()))
	case len(r.NotJudged) > 0:
		return countCases(len(r.NotJudged)) + " could not be judged"
	case r.Total() == 0 && r.LeftOut > 0:
		return "no case has run: go test -run or -skip leaves out " + countCases(r.LeftOut)
	}
	var counts []string
	for _, f := range Faults() {
		if r.Cases[f] > 0 {
			counts = append(counts, fmt.Sprint(r.Cases[f], " ", f))
		}
	}
	text := "survived " + countCases(r.Total()) + ": " + strings.Join(counts, ", ")
	if len(r.NotReached) > 0 {
		text += fmt.Sprintf("\n%d more never reached their command, such as %s", len(r.NotReached), r.NotReached[0])
	}
	if len(r.Softened) > 0 {
		text += fmt.Sprintf("\n%s had a softened fault. %s", countCases(len(r.Softened)), adopt.SoftenedDial().En)
	}
	if r.LeftOut > 0 {
		text += fmt.Sprintf("\ngo test -run or -skip leaves out %d more", r.LeftOut)
	}
	return text
}

func countCases(n int) string {
	if n == 1 {
		return "1 case"
	}
	return fmt.Sprint(n, " cases")
}
