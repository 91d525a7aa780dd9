package twin

import (
	"errors"
	"reflect"
	"slices"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/internal/lists"
)

// Proposal is a change that has helped on the twin, and that has stopped writes after no other failure that was played.
type Proposal struct {
	Steps  []evidence.Text `json:"steps"`
	Nodes  []string        `json:"nodes"` // that it changes or adds
	Price  []evidence.Text `json:"price"`
	Played []Kind          `json:"played"` // the kinds of failure that it was tried with
	Better []Failure       `json:"better"` // as they end with the change
	Worse  []Failure       `json:"worse,omitempty"`
	Twin   *Twin           `json:"-"`
	File   string          `json:"topology,omitempty"` // set by Report.Save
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

func (e *examiner) propose(r *Report) error {
	for _, c := range []struct {
		isFor    func(Failure) bool
		remedies []remedy
	}{
		{e.needsRepair, repairs(e.Limits)},
		{func(f Failure) bool { return isRestart(f) && f.IsBack && (f.Lost > 0 || f.DataLost > 0) }, restartRemedies()},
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
	score int
}

// try plays failures on a changed twin. Nothing is Better if the change does harm where there is none today. Only the targets count as
// better: elsewhere, a smaller loss may be the luck of an election.
func (e *examiner) try(today *Report, targets []Failure, kinds []Kind, remedies []remedy) (tried, error) {
	p := tried{Proposal: Proposal{Twin: today.Twin.clone(), Played: kinds}}
	for _, remedy := range remedies {
		if steps := remedy.apply(p.Twin); len(steps) > 0 {
			p.Steps, p.Price = append(p.Steps, steps...), slices.Compact(append(p.Price, remedy.price))
		}
	}
	p.Nodes = idsOf(lists.Filter(p.Twin.Nodes, func(n *Node) bool { return !reflect.DeepEqual(n, today.Twin.node(n.ID)) }))
	if _, invalid := p.Twin.Topology(); invalid != nil || len(p.Steps) == 0 {
		return tried{}, nil
	}
	r, err := e.examine(p.Twin, kinds)
	if errors.Is(err, errNoWrites) {
		return tried{}, nil
	} else if err != nil {
		return tried{}, err
	}
	luck := max(3*time.Second, p.Twin.longest(p.Twin.timeoutName(), time.Millisecond)/2) // by which two runs may differ
	for _, f := range r.Failures {
		old, exists := today.Find(f)
		_, isTarget := (&Report{Failures: targets}).Find(f)
		switch {
		case !exists && f.Kind == SecondFailover && e.needsRepair(f): // today, not even the first works
			p.Worse, p.score = append(p.Worse, f), p.score-1
		case !exists && !f.IsBack, exists && f.harm() > old.harm():
			return tried{}, nil
		case !exists || f.harm() > 0:
		case isTarget && (old.harm() > 0 || e.needsRepair(old) && !e.needsRepair(f) || f.Lost >= 0 && old.Lost > 2*f.Lost+1):
			p.Better, p.score = append(p.Better, f), p.score+2
		case old.harm() == 0 && (f.Lost > 2*max(0, old.Lost)+1 || f.Outage > old.Outage*3/2+luck):
			p.Worse = append(p.Worse, f)
		}
	}
	return p, nil
}
