package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/runtime/simtime"
)

// miss is the reason why a case doesn't count. A fault returns it as an error.
type miss string

const (
	notReached     miss = "the operation has not reached this command"
	skipped        miss = "the test has called Skip"
	noSymptom      miss = "the fault has changed no reply"
	nothingExpires miss = "no key expires within five minutes"
	noMaster       miss = "the test has taken the master away"
	noOtherMaster  miss = "no other master can take the slot"

	deadClientUsed miss = "a check may have used the dead client; give the check another client, " +
		"or see sweep.WithBackgroundWork"
	deadRival miss = "the rival has used the dead client; give the rival another one"

	// Only in real time:
	unsupported    miss = "this backend can't play the fault"
	cannotStall    miss = "a client behind an address can't be stalled"
	cannotCancel   miss = "a child process has no context to cancel"
	cannotOverlap  miss = "the lab can't see when a child process waits"
	expiresTooLate miss = "the keys outlast a short outage; run the case by its name"
	silenceEnded   miss = "the client has not timed out yet, so the lab has ended the silence; run the case by its name"
)

func (m miss) Error() string { return string(m) }

// outcome is what one run of the body has shown.
type outcome struct {
	hasRun      bool // unless go test -run or -skip has left it out
	hasFailed   bool
	isNotJudged bool
	softenings  []lab.Softening
	miss        miss     // "" if the case counts
	namesakes   int      // how many commands had the name of the one to strike
	unswept     []string // see Report.Unswept
	rival       rivalry

	// Only of a run without faults:
	commands                []point
	writes                  []write
	allWrites               []string // also through other clients than the swept one
	scriptUse               scriptUse
	loaded                  []string // see attempt.scripts
	server                  string
	remark                  string // about errors
	hasMessages             bool
	checksUseClient         bool
	hasChild, hasOtherChild bool // see Case.Env and Case.OtherEnv
	hasRival, rivalWaits    bool
	rivalSharesClient       bool
	rivalTook               time.Duration
}

// Report says what a sweep has covered. Its lists have the names of the cases' sub-tests.
//
// The name "node-1,DECRBY,1,lose-reply" has the node, the command, which occurrence of that command, and the fault.
// A name can also include the key, and begins with "any-node" if the key's slot varies between runs.
//
// A sweep is not judged, which fails the test, for reasons such as these:
//
//   - No case counts, or most cases never reach their command.
//   - The operation writes, and none of its writes gets a fault. It may feed the swept subscriber or worker, though.
//   - Redis refuses the client's login, or doesn't recover from a fault.
//   - Without faults, the operation sends no command, or more than 100 ([MaxCommands]).
//   - Without faults, the operation fails with an unknown command, wrong arguments or a bug in its Lua.
//   - Redis refuses the rival's writes in every case that has any.
//   - In a strict test, the rival never sends a command, or Redis refuses all of the operation's writes without
//     faults.
//   - go test -run names a case that no sweep of the test has, or a simulated test calls t.Parallel.
//   - The operation or the rival hasn't returned after ten minutes, or two in real time ([TimeLimit]).
//
// In simulated time, a leaked goroutine fails the test, and a stopped clock ends the whole test program.
type Report struct {
	Cases      map[Fault]int // how often each fault has struck and was checked
	Failed     []string
	NotJudged  []string
	NotReached []string // the operation took another path than without faults
	Softened   []string // see clients.Part.SoftenedDials
	LeftOut    int      // by go test -run or -skip

	NotCounted map[string]string // the other cases that prove nothing, each with the reason
	Unswept    []string          // the writes during the operation that got no faults, such as a rollback's
	Notes      []string          // what else limits a pass

	rival rivalry // in all runs together

	writes         []string // see outcome.writesToStrike
	hasSweptWriter bool     // the swept client has sent one of them
	hasStruckWrite bool     // in a case that counts
}

// Total returns the number of cases that count.
func (r Report) Total() (total int) {
	for _, n := range r.Cases {
		total += n
	}
	return total
}

func (r *Report) addUnswept(o outcome) {
	for _, text := range o.unswept {
		r.Unswept = lists.AppendNew(r.Unswept, text)
	}
}

func (r *Report) add(s strike, o outcome) {
	r.addUnswept(o)
	r.rival.add(o.rival)
	switch {
	case !o.hasRun:
		r.LeftOut++
		return
	case o.isNotJudged:
		r.NotJudged = append(r.NotJudged, s.name)
	case o.hasFailed:
		r.Failed = append(r.Failed, s.name)
	case o.miss == notReached:
		r.NotReached = append(r.NotReached, s.name)
	case o.miss != "":
		r.NotCounted[s.name] = o.miss.Error()
		return
	default:
		r.addSoftenings(s.name, o.softenings)
		r.hasStruckWrite = r.hasStruckWrite || s.isAtWrite()
	}
	if o.miss != notReached {
		r.Cases[s.kind.name]++
	}
}

func (r *Report) addSoftenings(name string, softenings []lab.Softening) {
	for _, s := range softenings {
		if s == adopt.FailedDial {
			r.Softened = append(r.Softened, name)
		} else {
			r.Notes = lists.AppendNew(r.Notes, "the lab has softened a fault. "+s.Text().En)
		}
	}
}

// whyNotJudged returns why a sweep proves nothing although none of its cases has failed, or "".
func (r Report) whyNotJudged() string {
	switch {
	case len(r.Failed)+len(r.NotJudged) > 0:
		return ""
	case len(r.NotReached) > r.Total():
		return fmt.Sprintf("%d of %d cases never reached their command, such as %s. "+
			"Make each run alike: keep no state outside of the test's body",
			len(r.NotReached), len(r.NotReached)+r.Total(), r.NotReached[0])
	case r.Total() == 0 && len(r.NotCounted) > 0:
		return "no case counts" + r.describeNotCounted()
	case r.Total()+r.LeftOut == 0:
		return "none of the chosen faults fits this operation and topology"
	case r.LeftOut == 0:
		return cmp.Or(r.whyNoWriteCounts(), r.rival.whyIdle())
	}
	return ""
}

// String returns the verdict, and what it covers.
func (r Report) String() string {
	switch {
	case len(r.Failed) > 0 && len(r.NotCounted) > 0:
		return fmt.Sprintf("%d failed of %s that ran, besides %d not counted",
			len(r.Failed), countCases(r.Total()), len(r.NotCounted))
	case len(r.Failed) > 0:
		return fmt.Sprintf("%d failed of %s that ran", len(r.Failed), countCases(r.Total()))
	case len(r.NotJudged) > 0:
		return countCases(len(r.NotJudged)) + " could not be judged"
	case r.Total() == 0 && r.LeftOut > 0:
		return "no case has run: go test -run or -skip leaves out " + countCases(r.LeftOut)
	}
	if r.whyNotJudged() != "" {
		return notJudged + r.whyNotJudged()
	}
	var counts []string
	for _, f := range allFaults() {
		if r.Cases[f] > 0 {
			counts = append(counts, fmt.Sprint(r.Cases[f], " ", f))
		}
	}
	text := "survived " + countCases(r.Total()) + ": " + strings.Join(counts, ", ")
	if len(r.NotReached) > 0 {
		text += fmt.Sprintf("\n%d more never reached their command, such as %s", len(r.NotReached), r.NotReached[0])
	}
	text += r.describeNotCounted()
	if len(r.Unswept) > 0 {
		text += "\nno faults at these writes:\n  " + joinFirst(r.Unswept, maxNamedWrites, "\n  ")
	}
	if len(r.Softened) > 0 {
		text += "\n" + countCases(len(r.Softened)) + " had a softened fault. A dial to a silent node timed out at once, " +
			"or it would have stopped the clock.\nTo test that, " + simtime.SweepInRealTime
	}
	if r.LeftOut > 0 {
		text += fmt.Sprintf("\ngo test -run or -skip leaves out %d more", r.LeftOut)
	}
	return strings.Join(append([]string{text}, r.Notes...), "\n")
}

// maxNamedCases is how many cases a verdict names for each reason. go test -v shows all of them as skipped.
const maxNamedCases = 3

const maxNamedWrites = 10

func (r Report) describeNotCounted() (text string) {
	byReason := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(r.NotCounted)) {
		reason := r.NotCounted[name]
		byReason[reason] = append(byReason[reason], name)
	}
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		text += "\nnot counted, because " + reason + ":\n  " + joinFirst(byReason[reason], maxNamedCases, "  ")
	}
	return text
}

func joinFirst(texts []string, limit int, separator string) string {
	if len(texts) <= limit {
		return strings.Join(texts, separator)
	}
	return fmt.Sprintf("%s%sand %d more", strings.Join(texts[:limit], separator), separator, len(texts)-limit)
}

func countCases(n int) string {
	if n == 1 {
		return "1 case"
	}
	return fmt.Sprint(n, " cases")
}
