package watch

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/view"
)

// wipeDelay is how long a restart waits for its verdict. By then, the log is read and a promoted replica has replied.
const wipeDelay = 2 * time.Second

// wipe is a restart after which a master had far fewer keys, or may have had. It is an event, so no later write or
// failover ends it. It ends when the earlier data is shown to be back, or the user dismisses it.
type wipe struct {
	restart
	finding evidence.Finding
	repeats int     // later wipes of the same master
	members []*node // of its group when that was last seen
	diagnosis
	echoes map[echo]bool

	id       int
	hasEnded bool // it is kept for its echoes
}

// wipes follows the restarts of masters. Like outages, they outlast groups.
type wipes struct {
	pending []restart // without a verdict
	all     []*wipe   // at most one for each master
}

// isUndoneBy reports whether a later restart has loaded the lost keys. One that only kept new writes has not.
func (w *wipe) isUndoneBy(r restart) bool {
	isSameShard := w.master.latestMaster() == r.master
	hasGained := keysIn(r.after) > 2*keysIn(r.before)
	return isSameShard && hasGained && !isFall(w.before, r.after)
}

// trackWipes judges the restarts, ends the wipes that are undone, and gives each group its own.
func (w *Watcher) trackWipes(now time.Time) {
	ws := &w.wipes
	ws.judgePending(w.nodes.all, &w.ledger, now)
	for _, g := range w.groups {
		g.wipes = nil
		g.awaitsWipe = slices.ContainsFunc(ws.pending, func(r restart) bool {
			return slices.Contains(g.nodes, r.master) && !r.hasSuccessor(w.nodes.all) && isFall(r.before, r.after)
		})
	}
	for _, wipe := range ws.all {
		if wipe.repeats == 0 && (wipe.hasSuccessor(w.nodes.all) || wipe.hasRejoined()) {
			wipe.end(&w.ledger, Refuted, now)
		}
		g := cmp.Or(groupWith(w.groups, wipe.master), groupWith(w.groups, wipe.members...), cmp.Or(w.groups...))
		if g != nil {
			g.wipes, wipe.members = append(g.wipes, wipe), g.nodes
		}
	}
}

func groupWith(groups []*group, nodes ...*node) *group {
	i := slices.IndexFunc(groups, func(g *group) bool { return g.sharesNodeWith(nodes) })
	if i < 0 {
		return nil
	}
	return groups[i]
}

func (ws *wipes) judgePending(nodes []*node, l *ledger, now time.Time) {
	var waiting []restart
	for _, r := range ws.pending {
		hasReturned := r.master.self.Role == view.Master && r.master.self.RunID == r.after.Info["run_id"]
		switch {
		case r.master.sameAs != nil: // its other address has the same restart
		case now.Sub(r.after.At) < wipeDelay:
			waiting = append(waiting, r)
		case !r.hasSuccessor(nodes) && !r.hasRejoined():
			ws.judge(r, l, now)
		case hasReturned: // somebody may yet make the successor its replica
			waiting = append(waiting, r)
		}
	}
	ws.pending = waiting
}

func (ws *wipes) judge(r restart, l *ledger, now time.Time) {
	finding, isWipe := r.check()
	if !isWipe {
		if r.hasMissedKeys() {
			r.master.data.checkedRestarts = nil // the logs and replies may know more
		}
		for _, w := range ws.all {
			if w.isUndoneBy(r) {
				w.end(l, Refuted, now)
			}
		}
		return
	}
	r.successor = nil // it has lost the data too
	i := slices.IndexFunc(ws.all, func(w *wipe) bool { return w.master == r.master })
	if i < 0 {
		ws.all = append(ws.all, &wipe{restart: r, finding: finding, id: l.newID(), echoes: map[echo]bool{}})
		return
	}
	w := ws.all[i]
	isNowShown := w.finding.IsOpen && !finding.IsOpen
	isLarger := w.finding.IsOpen == finding.IsOpen && keysIn(r.before) > keysIn(w.before)
	w.repeats++
	if w.hasEnded {
		*w = wipe{restart: r, finding: finding, id: l.newID(), echoes: w.echoes}
	} else if isNowShown || isLarger {
		w.restart, w.finding = r, finding
	}
}

func (w *wipe) isOpen() bool { return !w.hasEnded }

func (w *wipe) end(l *ledger, reason Reason, now time.Time) {
	if w.isOpen() {
		l.end(w.id, reason, now)
		w.hasEnded = true
	}
}

func (ws *wipes) dismiss(l *ledger, now time.Time) {
	for _, w := range ws.all {
		w.end(l, Dismissed, now)
	}
}
