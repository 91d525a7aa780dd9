package lab

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"testing"

	"redislab/lab/base/lists"
)

// strictEnvVar makes all labs of a go test run strict, if it is 1 or true.
const strictEnvVar = "REDISLAB_STRICT"

// Strict makes a test fail if one of its faults or repairs has met nothing, or was refused and the test has discarded
// the error. The failure names the line. Without Strict, that is a warning on standard error, and only the mistakes
// that [Lab.Bind] lists fail the test.
//
//	l := inproc.Run(t, lab.OneToMany(2), lab.Strict())
//	l.Cut("node-2", "node-3") // fails the test: two replicas never talk
//
// Strict doesn't know what a test means to do. A kill always strikes, even on the wrong shard or after the call that it
// should disturb. So also assert that your client has met the fault, as TESTS.md shows.
//
// A deferred repair may be empty if its fault has been ended already. A fault that is sent with [Node.Do] only gives a
// warning. Without the test's source, as after go test -c, the lab can't see a discarded error. It then prints each
// refused fault on standard error.
//
// A strict test also fails if a method such as [Node.Get] misses a key that is in another database.
// Without a test, [Lab.Reset] and [Lab.Close] return these failures.
// In go test, REDISLAB_STRICT=1 makes every lab strict.
// See [Lab.FaultRecord] for what each fault has met, and [Lab.MayBeEmpty] for exceptions.
func Strict() Option { return func(l *Lab) { l.faults.isStrict = true } }

// IsStrict reports whether the lab is [Strict].
func (l *Lab) IsStrict() bool { return l.faults.isStrict }

func isStrictRun() bool {
	isSet, _ := strconv.ParseBool(os.Getenv(strictEnvVar)) // false if it is unset
	return isSet && testing.Testing()
}

// MayBeEmpty runs f, and declares that the faults and repairs that begin meanwhile needn't meet anything. They may also
// name a link or client that doesn't exist.
//
//	l.MayBeEmpty(func() { l.Answer("master", lab.Answer{To: "keys", Error: "ERR the shop must not use KEYS"}) })
func (l *Lab) MayBeEmpty(f func()) {
	defer l.faults.log.AllowEmpty(l.faults.log.End())
	f()
}

// slips returns a sentence for each fault or repair that may have tested nothing.
func (l *Lab) slips(record []FaultEntry) []string {
	if hasChosenFault(record) {
		return nil
	}
	all := problemsIn(record, FaultEntry.IsSlip)
	if err := l.typedLines.checkCommandsStruck(); err != nil && all == nil {
		return []string{err.Error()}
	}
	return all
}

// hasChosenFault reports whether a sweep or a search may have kept the test's own faults from striking. Their run
// without chosen faults judges those.
func hasChosenFault(record []FaultEntry) bool {
	return slices.ContainsFunc(record, func(e FaultEntry) bool { return e.IsChosen })
}

func problemsIn(record []FaultEntry, matches func(FaultEntry) bool) (all []string) {
	for _, e := range lists.Filter(record, matches) {
		all = lists.AppendNew(all, e.Caller+": "+e.Problem.En)
	}
	return all
}

// reportSlips fails a test for its mistakes, and a strict one for all its slips. It warns of the others, and reports
// each only once.
func (l *Lab) reportSlips(t testing.TB) {
	record := l.faults.log.EntriesSince(l.faults.tests.takeUnjudged(l.faults.log.End()), l.faultLayout())
	for _, r := range l.typedLines.refused() {
		if !slices.ContainsFunc(record, func(e FaultEntry) bool { return e.ScenarioLine == r.Number && e.IsSlip() }) {
			t.Log("a node refused the scenario's " + r.String())
		}
	}
	slips, warnings := l.slips(record), problemsIn(record, isOnlyWarning)
	if slips == nil && warnings == nil || t.Skipped() || hasChosenFault(record) {
		return
	}
	if l.sweepFaultSeq() != 0 { // a sweep chooses some faults that only its tap sees
		return
	}
	if !l.faults.isStrict {
		mistakes := problemsIn(record, FaultEntry.IsMistake)
		others := lists.Filter(slips, func(slip string) bool { return !slices.Contains(mistakes, slip) })
		slips, warnings = mistakes, append(others, warnings...)
	}
	for _, slip := range slips {
		l.noteMistake()
		t.Error(slip)
	}
	for _, warning := range warnings {
		t.Log("warning: " + warning)
		if !t.Failed() {
			warnOnce(t.Name() + ": " + warning)
		}
	}
}

func isOnlyWarning(e FaultEntry) bool { return e.OnlyWarns && e.Problem.En != "" && !e.MayBeEmpty }

// slipsSinceReset returns the failures of a strict lab that has no test.
func (l *Lab) slipsSinceReset() error {
	if !l.faults.isStrict || l.currentTest() != nil {
		return nil
	}
	slips := append(l.faults.tests.takeSlips(), l.slips(l.FaultRecordSinceReset())...)
	return errors.Join(lists.Map(slips, errors.New)...)
}
