package twin

import (
	"errors"
	"reflect"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

// Proposal is a change that has helped on the twin, and that has stopped writes after no other failure that was played.
type Proposal struct {
	Steps      []evidence.Text `json:"steps"`
	Nodes      []string        `json:"nodes"` // that it changes or adds
	Price      []evidence.Text `json:"price"`
	Played     []Kind          `json:"played"` // the kinds of failure that it was tried with
	Better     []Failure       `json:"better"` // as they end with the change
	Worse      []Failure       `json:"worse,omitempty"`
	Left       []Failure       `json:"left,omitempty"`        // those that still fail or aren't judged
	NeedsFirst bool            `json:"needs_first,omitempty"` // it was tried together with the first proposal, which fixes the flaws
	Twin       *Twin           `json:"-"`
	File       string          `json:"topology,omitempty"` // set by Report.Save
}

// remedy is a change that may help, and what it costs.
type remedy struct {
	apply func(*Twin) []evidence.Text // says what it did; nothing if it doesn't apply
	price evidence.Text
}

// largeTwin is the number of nodes above which a proposal is tried only with the kinds of failure that it is for.
const largeTwin = 20

func isRestart(f Failure) bool { return f.Kind == Restart || f.Kind == RollingRestart }

// needsRepair reports whether a failure shows more than missing persistence or lost writes.
func (e *examiner) needsRepair(f Failure) bool {
	return !f.IsBack || f.LosesData() && !isRestart(f) || len(f.Unsynced) > 0 || e.Limits.isTooLong(f.Outcome)
}

// propose fixes the flaws of deployment files first. While one is left, more nodes would only paper over it.
func (e *examiner) propose(r *Report) error {
	if len(r.unlike) > 0 { // a change would be measured against outcomes that the original may not have
		return nil
	}
	if len(r.Flaws) == 0 {
		return e.proposeRemedies(r)
	}
	fixed, err := e.fixFlaws(r.Twin)
	if err != nil || fixed.twin.cannotStart() || fixed.steps == nil && len(r.Failures) > 0 {
		return err
	}
	after, err := e.examineFixed(&fixed)
	if errors.Is(err, errNoWrites) {
		return nil
	} else if err != nil {
		return err
	}
	if r.Twin.origin.options.Anonymize {
		fixed.steps = []evidence.Text{textf("Fix the flaws of the deployment files.", "修复部署文件里的缺陷。")}
	}
	p := e.compare(r, r.Failures, after)
	p.Steps, p.Price, p.Played = fixed.steps, []evidence.Text{textf("A restart of each changed process.", "改动过的进程都要重启。")}, Kinds()
	if len(fixed.twin.origin.flaws) == 0 {
		err = e.proposeRemedies(after)
	}
	r.Proposals = append(r.Proposals, p.Proposal)
	for _, more := range after.Proposals {
		more.NeedsFirst = true
		r.Proposals = append(r.Proposals, more)
	}
	return err
}

// examineFixed plays the failures on a twin whose flaws are fixed. If that takes no writes, it adds the first remedy with which it does.
func (e *examiner) examineFixed(fixed *edited) (*Report, error) {
	r, err := e.examine(fixed.twin, Kinds())
	for _, apply := range []func(*Twin) []evidence.Text{matchLogins, restoreCommands, lowerMinReplicas} {
		if !errors.Is(err, errNoWrites) {
			break
		}
		got, failed := e.applyRemedy(fixed.twin, remedy{apply: apply})
		if failed != nil {
			return nil, failed
		}
		if got.steps == nil {
			continue
		}
		if r, err = e.examine(got.twin, Kinds()); err == nil {
			*fixed = edited{got.twin, append(fixed.steps, got.steps...)}
		}
	}
	return r, err
}

func (e *examiner) proposeRemedies(r *Report) error {
	for _, c := range []struct {
		isFor    func(Failure) bool
		remedies []remedy
	}{
		{e.needsRepair, repairs(e.Limits)},
		{func(f Failure) bool {
			return isRestart(f) && f.IsBack && (f.Lost > 0 || f.DataLost > 0 || e.Limits.losesTooMuch(f.Outcome))
		}, restartRemedies(e.Limits)},
		{func(f Failure) bool { return f.Kind == Isolation && f.Lost > 0 }, isolationRemedies()},
	} {
		if err := e.proposeFor(r, lists.Filter(r.Failures, c.isFor), c.remedies); err != nil {
			return err
		}
	}
	return nil
}

// proposeFor begins with all remedies, and drops each one without which just as many of the failures get better. It adds what is left
// to the report, if that also holds with the other kinds of failure.
func (e *examiner) proposeFor(r *Report, failures []Failure, remedies []remedy) error {
	kinds := slices.Compact(lists.Map(failures, func(f Failure) Kind { return f.Kind }))
	if len(kinds) == 0 {
		return nil
	}
	if kinds[0] == Death && !slices.Contains(kinds, SecondFailover) && len(r.Twin.Nodes) <= largeTwin { // a repair may help only once
		kinds = append(kinds, SecondFailover)
	}
	all := kinds
	if len(r.Twin.Nodes) <= largeTwin {
		isForRestarts := kinds[0] == Restart && !e.needsRepair(failures[0]) // more persistence can't harm a node that returns
		all = lists.Filter(Kinds(), func(k Kind) bool { return !isForRestarts || k == Death || k == Isolation || slices.Contains(kinds, k) })
		if isForRestarts { // it nearly always helps, and one batch keeps all workers busy
			kinds = all
		}
	}
	best, err := e.try(r, failures, kinds, remedies)
	for i := len(remedies) - 1; i >= 0 && err == nil; i-- {
		var p tried
		fewer := slices.Delete(slices.Clone(remedies), i, i+1)
		if p, err = e.try(r, failures, kinds, fewer); p.score > best.score || p.score == best.score && p.score > 0 {
			best, remedies = p, fewer
		}
	}
	if err == nil && len(best.Better) > 0 {
		best, err = e.try(r, failures, all, remedies)
	}
	if len(best.Better) > 0 {
		r.Proposals = append(r.Proposals, best.Proposal)
	}
	return err
}

// tried is a proposal, and how much it has helped.
type tried struct {
	Proposal
	score    int
	doesHarm bool // where there is none today
}

// try plays failures on a changed twin. Nothing is Better if the change does harm where there is none today.
func (e *examiner) try(today *Report, targets []Failure, kinds []Kind, remedies []remedy) (tried, error) {
	t := today.Twin.clone()
	var steps, price []evidence.Text
	for _, remedy := range remedies {
		got, err := e.applyRemedy(t, remedy)
		if err != nil {
			return tried{}, err
		}
		if t = got.twin; len(got.steps) > 0 {
			steps, price = append(steps, got.steps...), lists.AppendNew(price, remedy.price)
		}
	}
	if _, invalid := t.Topology(); invalid != nil || len(steps) == 0 {
		return tried{}, nil
	}
	r, err := e.examine(t, kinds)
	if errors.Is(err, errNoWrites) {
		return tried{}, nil
	} else if err != nil {
		return tried{}, err
	}
	p := e.compare(today, targets, r)
	if p.doesHarm {
		return tried{}, nil
	}
	p.Steps, p.Price, p.Played = steps, price, kinds
	return p, nil
}

// compare sorts the failures of a changed twin. Only the targets count as better: elsewhere, a smaller loss may be the luck of an election.
func (e *examiner) compare(today *Report, targets []Failure, r *Report) tried {
	p := tried{Proposal: Proposal{Twin: r.Twin, Better: []Failure{}}}
	p.Nodes = idsOf(lists.Filter(p.Twin.Nodes, func(n *Node) bool { return !reflect.DeepEqual(n, today.Twin.node(n.ID)) }))
	luck := max(3*time.Second, p.Twin.longest(p.Twin.timeoutName(), time.Millisecond)/2) // by which two runs may differ
	for _, f := range r.Failures {
		old, exists := today.counterpart(r.Twin, f)
		if exists && old.Target != f.Target {
			f.Replaces = old.Target
		}
		if f.Verdict != verdict.Passed {
			p.Left = append(p.Left, f)
		}
		_, isTarget := (&Report{Failures: targets}).Find(f)
		losesLess := f.Lost >= 0 && (old.Lost > 2*f.Lost+1 || e.Limits.losesTooMuch(old.Outcome) && !e.Limits.losesTooMuch(f.Outcome))
		switch {
		case !exists && f.Kind == SecondFailover && e.needsRepair(f): // today, not even the first works
			p.Worse, p.score = append(p.Worse, f), p.score-1
		case !exists && !f.IsBack, exists && f.harm() > old.harm():
			p.doesHarm = true
		case !exists || f.harm() > 0:
		case isTarget && (old.harm() > 0 || e.needsRepair(old) && !e.needsRepair(f) || losesLess):
			p.Better, p.score = append(p.Better, f), p.score+2
		case old.harm() == 0 && (f.Lost > 2*max(0, old.Lost)+1 || f.Outage > old.Outage*3/2+luck):
			p.Worse = append(p.Worse, f)
		}
	}
	return p
}
