package audit

import (
	"errors"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/faultlog"
)

// MayBeEmpty runs f, and declares that the faults and repairs that begin meanwhile needn't meet anything.
func (p *Part) MayBeEmpty(f func()) {
	defer p.Log.AllowEmpty(p.Log.End())
	f()
}

// Slips returns a sentence for each fault or repair that may have tested nothing.
func (p *Part) Slips(record []faultlog.Entry) []string {
	if HasChosenFault(record) {
		return nil
	}
	all := ProblemsIn(record, faultlog.Entry.IsSlip)
	if err := p.fleet.Journal.CheckCommandsStruck(); err != nil && all == nil {
		return []string{err.Error()}
	}
	return all
}

// HasChosenFault reports whether a sweep or a search may have kept the test's own faults from striking. Their run
// without chosen faults judges those.
func HasChosenFault(record []faultlog.Entry) bool {
	return slices.ContainsFunc(record, func(e faultlog.Entry) bool { return e.IsChosen })
}

// ProblemsIn returns a sentence for each entry that matches, with its caller.
func ProblemsIn(record []faultlog.Entry, matches func(faultlog.Entry) bool) (all []string) {
	for _, e := range lists.Filter(record, matches) {
		all = lists.AppendNew(all, e.Caller+": "+e.Problem.En)
	}
	return all
}

// SlipsSinceReset returns the failures of a strict lab that has no test.
func (p *Part) SlipsSinceReset() error {
	if !p.isStrict || p.Test() != nil {
		return nil
	}
	p.KeepSlips()
	p.mu.Lock()
	defer p.mu.Unlock()
	slips := p.keptSlips
	p.keptSlips = nil
	return errors.Join(lists.Map(slips, errors.New)...)
}

// KeepSlips keeps the slips since the last reset for [Part.SlipsSinceReset], across the resets of a loan.
func (p *Part) KeepSlips() {
	slips := p.Slips(p.EntriesSinceReset())
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keptSlips = append(p.keptSlips, slips...)
}
