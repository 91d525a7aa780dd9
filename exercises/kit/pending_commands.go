package kit

import (
	"slices"

	"redislab/lab/commands"
	"redislab/lab/view"
)

// openCommands returns the step's commands. In a step with needs, it returns only those that end a running node or
// start one that is down: the learner may have replaced any other by another route.
func (r *Runner) openCommands(run *Run) []Cmd {
	if len(r.Step().Needs) == 0 {
		return r.Commands()
	}
	return slices.DeleteFunc(r.Commands(), func(c Cmd) bool {
		spec, args := commands.Lookup(run.Lab.Parts().Commands.Shell().Equivalent(c.Line))
		starts := slices.Contains(spec.Events, view.EventStarted)
		ends := slices.Contains(spec.Events, view.EventKilled) || slices.Contains(spec.Events, view.EventStopped)
		return !slices.ContainsFunc(args, func(name string) bool {
			n := run.Lab.Node(name)
			if n == nil {
				return false
			}
			if n.State() == view.StateUp {
				return ends
			}
			return starts
		})
	})
}

// firstPendingLabCommand returns the first of the lines for the lab that nobody has carried out since the learner's turn began. There is no point in
// waiting for the effect of such a line. It returns "" if there is none, or if the lab no longer has all events since then.
func (r *Run) firstPendingLabCommand(lines []Cmd) string {
	r.mu.Lock()
	s := r.baseline
	r.mu.Unlock()
	events := r.Lab.Events()
	if s == nil || len(events) > 0 && events[0].Seq > s.lastEventSeq+1 { // the lab has dropped events of this step
		return ""
	}
	for _, c := range lines {
		spec, args := commands.Lookup(r.Lab.Parts().Commands.Shell().Equivalent(r.Expand(c.Line)))
		if c.Node != LabNode || spec.Events == nil {
			continue
		}
		for _, name := range append(args, "") {
			if !slices.ContainsFunc(events, func(e view.Event) bool {
				return e.Seq > s.lastEventSeq && slices.Contains(spec.Events, e.Kind) &&
					(e.Node == name || e.Node == "" || r.Lab.Node(name) == nil) // events on links have no node, and "master" can be any node
			}) {
				return c.Line
			}
		}
	}
	return ""
}
