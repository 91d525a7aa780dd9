package watch

import (
	"cmp"
	"path"
	"slices"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/tui/internal/ui/widget"
)

// echo is a finding of the rules that only repeats a wipe. Logs keep showing it after the wipe is dismissed.
type echo struct {
	kind     kinds.Kind
	node     string
	loggedAt time.Time
}

// isWiped reports whether a node has a wipe that hasn't ended.
func (g *group) isWiped(n *node) bool {
	return slices.ContainsFunc(g.wipes, func(w *wipe) bool { return w.master == n && w.isOpen() })
}

// diagnoseWipes gives the wipes the steps of their repair, and returns the problems that don't just repeat a restart
// that has its own verdict.
func (g *group) diagnoseWipes(problems []Problem) (others []Problem) {
	for _, w := range g.wipes {
		w.diagnosis = diagnosis{}
	}
	lacksCause := false
	for _, p := range problems {
		isRepeat := p.suspectsWipe && g.takeEcho(p)
		if !p.IsSymptom {
			lacksCause = isRepeat
		}
		p.IsSymptom = p.IsSymptom && !lacksCause
		if !isRepeat {
			others = append(others, p)
		}
	}
	return others
}

// takeEcho reports whether our samples have settled what a finding says about a wipe.
func (g *group) takeEcho(p Problem) bool {
	e := echo{p.Kind, cmp.Or(p.Nodes...), p.loggedAt}
	i := slices.IndexFunc(g.nodes, func(n *node) bool { return n.isAt(e.node) })
	if i < 0 {
		return false
	}
	subject, isEcho := g.nodes[i], false
	for _, w := range g.wipes {
		if w.isOpen() && w.master.latestMaster() == subject.latestMaster() {
			w.echoes[e] = true
			w.quotes = append(w.quotes, p.Quotes...)
			if len(w.steps) == 0 {
				w.steps = p.Steps
			}
		}
		isOwnObservation := w.master == subject && p.loggedAt.IsZero() && !p.IsQuestion
		isEcho = isEcho || w.echoes[e] || isOwnObservation
	}
	return isEcho
}

// checkedRestarts is nil while the rules suspect a wipe that we didn't see, since no later restart refutes that.
func (g *group) checkedRestarts(n *node) []evidence.CheckedRestart {
	isSuspected := slices.ContainsFunc(g.found, func(f *finding) bool {
		isAboutChecked := f.IsQuestion && n.hasLog && !f.loggedAt.IsZero() // its own log leaves no other question
		return f.IsShown && f.suspectsWipe && !isAboutChecked
	})
	if isSuspected {
		return nil
	}
	return n.data.checkedRestarts
}

func (g *group) wipeProblems() (problems []Problem) {
	for _, w := range g.wipes {
		if w.isOpen() {
			problems = append(problems, w.problem())
		}
	}
	return problems
}

func (w *wipe) problem() Problem {
	p := problemOf(w.finding)
	p.ID, p.Nodes, p.Quotes, p.Steps = w.id, []string{w.master.addr}, w.quotes, w.steps
	p.IsWipe, p.saysToCopy, p.repeats = true, true, w.repeats
	old := snapshotPath(w.before)
	if w.before.Role == w.after.Role && old != "" && old != snapshotPath(w.after) {
		p.Text = say.Textf("%s It used to save to %s.", "%s它原来保存到 %s。", p.Text, old)
	}
	if w.repeats > 0 {
		p.Text = say.Textf("%s Such restarts so far: %d.", "%s这样的重启已有 %d 次。", p.Text, w.repeats+1)
	}
	return p
}

// snapshotPath returns "" if the server hides its settings.
func snapshotPath(r *collect.Reply) string {
	return widget.StripControls(path.Join(r.Settings["dir"], r.Settings["dbfilename"]))
}

// putCopyFirst has the advice beside a suspected wipe begin with a copy of the files. A failed start may be of any
// group.
func (s *Snapshot) putCopyFirst() {
	warning := say.Text(evidence.WipeWarning())
	warn := func(problems []Problem) {
		for i, p := range problems {
			if !p.saysToCopy {
				problems[i].Cure, problems[i].saysToCopy = say.Textf("%s %s", "%s%s", warning, p.Cure), true
			}
		}
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		if !g.mayBeWiped {
			continue
		}
		warn(g.Problems)
		warn(s.Starts)
		g.Next = Suggestion{Text: warning, Lesson: "operations/empty-master"} // the usual ones stop and start nodes
		for j := range g.Milestones {
			g.Milestones[j].Next = g.Next
		}
	}
}

// mayBeWiped reports whether a wipe is suspected, even if it isn't shown yet.
func (g *group) mayBeWiped() bool {
	isSuspected := slices.ContainsFunc(g.found, func(f *finding) bool { return f.suspectsWipe })
	return isSuspected || g.awaitsWipe || slices.ContainsFunc(g.wipes, (*wipe).isOpen)
}
