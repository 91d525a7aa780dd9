package kit

import (
	"slices"

	"redislab/lab"
)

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
		spec, args := lab.LookupCommand(r.Lab.Shell().Equivalent(r.Expand(c.Line)))
		if c.Node != LabNode || spec.Events == nil {
			continue
		}
		for _, name := range append(args, "") {
			if !slices.ContainsFunc(events, func(e lab.Event) bool {
				return e.Seq > s.lastEventSeq && slices.Contains(spec.Events, e.Kind) &&
					(e.Node == name || e.Node == "" || r.Lab.Node(name) == nil) // events on links have no node, and "master" can be any node
			}) {
				return c.Line
			}
		}
	}
	return ""
}
