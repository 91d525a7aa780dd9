// Package audit keeps a lab's record of faults and repairs, and holds the lab's test to account for them.
//
// The front door puts its caller into a context, and [Part.Record] reads it there. An operation that uses others gives
// them a [caller.Nested] context, since only its own error reaches the caller.
package audit

import (
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/fleet"
)

// Part is the record of one lab.
type Part struct {
	Log faultlog.Log

	fleet    *fleet.Fleet
	isStrict bool
	test     atomic.Pointer[Test]

	mu        sync.Mutex
	judgedEnd faultlog.Mark // nobody has answered for later faults
	keptSlips []string      // of a strict lab without a test, from before a loan
}

// strictEnvVar makes all labs of a go test run strict, if it is 1 or true.
const strictEnvVar = "REDISLAB_STRICT"

// New returns an empty record.
func New(fl *fleet.Fleet) *Part {
	isSet, _ := strconv.ParseBool(os.Getenv(strictEnvVar)) // false if it is unset
	return &Part{fleet: fl, isStrict: isSet && testing.Testing()}
}

// MakeStrict is for the option lab.Strict.
func (p *Part) MakeStrict() { p.isStrict = true }

// IsStrict reports whether a fault that has met nothing fails the test.
func (p *Part) IsStrict() bool { return p.isStrict }

// Entries returns all faults and repairs since the lab's start.
func (p *Part) Entries() []faultlog.Entry { return p.Log.Entries(p.layout()) }

// EntriesSinceReset returns the end of Entries, from the last reset on. Its cost doesn't depend on earlier entries.
func (p *Part) EntriesSinceReset() []faultlog.Entry { return p.Log.EntriesSinceReset(p.layout()) }

// TakeUnjudged returns the entries that nobody has answered for. The caller answers for them.
func (p *Part) TakeUnjudged() []faultlog.Entry {
	return p.Log.EntriesSince(p.SkipUnjudged(), p.layout())
}

// SkipUnjudged declares that nobody answers for the entries so far, and returns where those began.
func (p *Part) SkipUnjudged() (first faultlog.Mark) {
	p.mu.Lock()
	defer p.mu.Unlock()
	first, p.judgedEnd = p.judgedEnd, p.Log.End()
	return first
}

func (p *Part) layout() faultlog.Layout {
	fl := p.fleet
	keepsData := func(n *fleet.Node) bool { return !n.Spec().Sentinel }
	return faultlog.Layout{
		HasBus: fl.Plan().IsCluster(), HasSentinels: len(fl.Sentinels()) > 0, Clients: fl.ClientNames.All(),
		Nodes: lists.Map(lists.Filter(fl.Nodes(), keepsData), (*fleet.Node).ID),
	}
}
