// Package binding ties a lab to a Go test: it gives the test the lab's verdict, explains a failure, and lends a shared
// lab to one test after the other.
package binding

import (
	"cmp"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab/commands"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
	"redislab/lab/internal/part/moments"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/view"
)

// Part knows the tests of one lab.
type Part struct {
	fleet    *fleet.Fleet
	launch   *launch.Part
	audit    *audit.Part
	faults   *faults.Part
	clients  Clients
	reshape  *reshape.Part
	moments  *moments.Part
	commands *commands.Part
	closeLab func() error

	owner         *boundTest                // nil for none
	claimant      atomic.Pointer[boundTest] // from the start of Lend
	borrower      atomic.Pointer[boundTest] // the claimant, once the lab is ready for it
	hasFailedLoan atomic.Bool
	afterReset    usageMarks // nil unless the last reset for a loan has worked; only the claimant uses it
}

// Clients is what the part needs of package clients: what they have experienced, and what a borrower leaves behind.
type Clients interface {
	History() *history.History
	ReportAdoptedClients(testing.TB)
	LogSoftenings(testing.TB)
	ForgetSoftenings()

	BeginStory(t testing.TB, isSearch bool)
	StoryBegan() (time.Time, bool)
	StoryLines() []view.StoryLine
	InSimulatedSweep() bool
	SweepFaultSeq() uint64

	IsOwnConnection(io.Closer) bool
	HasProxy() bool
	StopProxy()
}

// New returns the part for a lab without a test.
func New(
	fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c Clients, r *reshape.Part, m *moments.Part,
	language *commands.Part, closeLab func() error,
) *Part {
	return &Part{
		fleet: fl, launch: l, audit: a, faults: f, clients: c, reshape: r, moments: m, commands: language,
		closeLab: closeLab,
	}
}

// currentTest returns the test that has borrowed the lab, or else the one that it is bound to, or nil.
func (p *Part) currentTest() *boundTest { return cmp.Or(p.borrower.Load(), p.owner) }

// setBorrower makes the lab answer to a test, or for nil to its owner again.
func (p *Part) setBorrower(t *boundTest) {
	p.borrower.Store(t)
	if t := p.currentTest(); t != nil {
		p.audit.AnswerTo(t.Test)
	} else {
		p.audit.AnswerTo(nil)
	}
}

// claim reserves the lab for t, or else returns the test that has it.
func (p *Part) claim(t *boundTest) (other *boundTest) {
	for other == nil && !p.claimant.CompareAndSwap(nil, t) {
		other = p.claimant.Load()
	}
	return other
}

func (p *Part) release() {
	p.setBorrower(nil)
	p.claimant.Store(nil)
}

// boundTest is a test that the lab answers to.
type boundTest struct {
	*audit.Test
	clientLog   func() []string // ends the capture of go-redis's log, and returns its lines
	firstSeq    uint64          // earlier events are those of other tests
	isExplained atomic.Bool     // the log has the lab's report
}
