package binding

import (
	"maps"
	"slices"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/view"
)

// Bind ties a lab from lab.Start to a test, and closes the lab when that test ends.
func (p *Part) Bind(t testing.TB) {
	t.Helper()
	if p.owner != nil {
		t.Cleanup(func() { p.closeFor(t) })
		return
	}
	p.BindWhenReady(t, func() {})
}

// newBoundTest leaves go-redis's logger alone.
func newBoundTest(t testing.TB) *boundTest {
	test := &audit.Test{TB: t, IsSearch: history.Of(t).IsWatched()}
	return &boundTest{Test: test, clientLog: func() []string { return nil }}
}

// captureClientLog keeps what go-redis logs in simulated time, since only that log shows a forgotten dialer. It
// replaces the logger of the whole process.
func (t *boundTest) captureClientLog(p *Part) {
	if p.fleet.InBubble() {
		t.clientLog = goredis.CaptureLog(slices.Collect(maps.Keys(p.fleet.Addresses.NodeIDs())))
	}
}

// BindWhenReady is Bind for a lab without a test. The story begins when awaitReady has returned.
func (p *Part) BindWhenReady(t testing.TB, awaitReady func()) {
	t.Helper()
	p.owner = newBoundTest(t)
	p.setBorrower(p.borrower.Load())
	p.owner.captureClientLog(p)
	p.fleet.Life.SetTest(t)
	if history.Of(t) == nil { // a search has bound its own lab
		p.clients.History().Bind(t)
	}
	audit.WarnOnce(p.fleet.Capabilities().Warning().En)
	defer p.logKeptData(t) // the wait may add notices, and may end the test
	t.Cleanup(p.endTest)
	awaitReady()
	p.clients.BeginStory(t, p.owner.IsSearch)
}

// endTest gives the test the lab's verdict, and closes the lab.
func (p *Part) endTest() {
	p.giveVerdict(p.owner)
	p.closeFor(p.owner.TB)
}

// giveVerdict fails a test for its slips and for crashed nodes, and explains a failure.
func (p *Part) giveVerdict(t *boundTest) {
	p.fleet.Crashes.FailTest(t)
	p.clients.ReportAdoptedClients(t)
	p.reportSlips(t)
	p.clients.LogSoftenings(t)
	if p.fleet.Capabilities().RealRedis && p.fleet.Ctx.Err() == nil {
		if err := p.fleet.CheckEvents(p.fleet.Ctx); err != nil {
			audit.WarnOnce(t.Name() + ": don't rely on the lab's events: " + err.Error())
		}
	}
	p.ExplainFailure()
	t.clientLog()
	note := p.fleet.Overload().Note(!t.Failed()).En
	if note != "" && t.Failed() {
		t.Log(note)
	} else if note != "" {
		audit.WarnOnce(t.Name() + ": " + note)
	}
}

func (p *Part) closeFor(t testing.TB) {
	if err := p.closeLab(); err != nil {
		t.Error(err)
	}
	p.fleet.Crashes.FailTest(t)
}

// ExplainFailure logs the lab's report once, if its test has failed. A test that closes the lab itself needs the report
// then, while the logs still exist.
func (p *Part) ExplainFailure() {
	t := p.currentTest()
	if t == nil || !t.Failed() || t.isExplained.Swap(true) {
		return
	}
	hasFailedBySubtest := t == p.owner && p.hasFailedLoan.Load() // that has its own report
	if !hasFailedBySubtest {
		p.logFailure(t.TB, t.clientLog(), t.IsSearch)
	}
}

// logKeptData tells a test what the start has done with the data in a kept folder.
func (p *Part) logKeptData(t testing.TB) {
	t.Helper()
	for _, e := range p.fleet.Events() {
		if e.Kind == view.EventKeptData {
			t.Log(e.Text)
		}
	}
}

// StartTimeout is how long Run waits for a topology. It is far more than any backend needs.
const StartTimeout = 2 * time.Minute

// reportSlips fails a test for its mistakes, and a strict one for all its slips. It warns of the others, and reports
// each only once.
func (p *Part) reportSlips(t testing.TB) {
	record := p.audit.TakeUnjudged()
	for _, r := range p.commands.RefusedLines() {
		if !slices.ContainsFunc(record, func(e faultlog.Entry) bool { return e.ScenarioLine == r.Number && e.IsSlip() }) {
			t.Log("a node refused the scenario's " + r.String())
		}
	}
	slips, warnings := p.audit.Slips(record), audit.ProblemsIn(record, isOnlyWarning)
	if slips == nil && warnings == nil || t.Skipped() || audit.HasChosenFault(record) {
		return
	}
	if p.clients.SweepFaultSeq() != 0 { // a sweep chooses some faults that only its tap sees
		return
	}
	if !p.audit.IsStrict() {
		mistakes := audit.ProblemsIn(record, faultlog.Entry.IsMistake)
		others := lists.Filter(slips, func(slip string) bool { return !slices.Contains(mistakes, slip) })
		slips, warnings = mistakes, append(others, warnings...)
	}
	for _, slip := range slips {
		p.audit.NoteMistake()
		t.Error(slip)
	}
	for _, warning := range warnings {
		t.Log("warning: " + warning)
		if !t.Failed() {
			audit.WarnOnce(t.Name() + ": " + warning)
		}
	}
}

func isOnlyWarning(e faultlog.Entry) bool { return e.OnlyWarns && e.Problem.En != "" && !e.MayBeEmpty }
