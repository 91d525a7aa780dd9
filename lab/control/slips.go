package control

import (
	"slices"

	"redislab/lab"
	"redislab/lab/internal/lists"
)

// slips returns the program's faults and repairs that may have tested nothing: those since the last reset, or with
// withEarlier all. Whoever plays a scenario answers for its lines. Call it before settle, since a fault might meet a
// node that restarts.
func (s *Server) slips(withEarlier bool) []lab.FaultEntry {
	read := s.lab.FaultRecordSinceReset
	if withEarlier {
		read = s.lab.FaultRecord
	}
	record := read()
	if slices.ContainsFunc(record, func(e lab.FaultEntry) bool { return e.IsChosen }) {
		return nil // a search's fault may have kept the program's own from striking
	}
	return lists.Filter(record, func(e lab.FaultEntry) bool { return e.IsSlip() && e.ScenarioLine == 0 })
}
