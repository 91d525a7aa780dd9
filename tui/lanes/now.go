package lanes

import (
	"fmt"
	"slices"

	"redislab/lab"
	"redislab/tui/i18n"
)

// Now says in plain words how far the latest failover has got, for learners who don't know its stages yet. It returns "" if the
// failover is over or there was none.
func Now(fs []lab.Failover, v lab.View, w *i18n.Strings) string {
	for _, s := range slices.Backward(stories(fs, v)) {
		if text := s.now(w); text != "" {
			return text
		}
	}
	return ""
}

// detection is the number of columns that come before the election.
const detection = 2

// now describes the furthest stage that the view still bears out.
func (s story) now(w *i18n.Strings) string {
	x, suspected := s.suspect()
	_, _, lasts, _ := s.Outage()
	try, _ := s.last(lab.StageTry)
	columns := s.columns
	switch {
	case s.Replaced():
		serves := slices.ContainsFunc(s.view.Nodes, func(n lab.NodeView) bool { return n.ID == s.to && n.State == lab.StateUp && n.Role == lab.Master })
		if !s.latest || !serves || s.Done && !lasts {
			return ""
		}
	case !suspected:
		return ""
	case !x.Replacing():
		columns = columns[:detection]
	}
	for i, c := range slices.Backward(columns) {
		for _, st := range slices.Backward(s.Stages) {
			holds := slices.Contains(x.By, st.Node) // the node still thinks so
			if i >= detection {
				holds = s.Replaced() || !st.At.Before(try.At) // it belongs to this attempt
			}
			if st.Name == c.stage && c.now != nil && holds {
				return fmt.Sprintf(c.now(w), c.lane(s, st))
			}
		}
	}
	return ""
}
