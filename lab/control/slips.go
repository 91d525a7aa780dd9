package control

import (
	"maps"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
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

// checkClientNames refuses a fault on a client that has no addresses. After a typo, a test would pass without a fault.
func (s *Server) checkClientNames(line string) error {
	spec, args := lab.LookupCommand(line)
	if spec.Name == "find" {
		return nil
	}
	s.clientsMu.Lock()
	defer s.clientsMu.Unlock()
	for _, word := range strings.Fields(strings.ReplaceAll(strings.Join(args, " "), ",", " ")) {
		if !strings.HasPrefix(word, lab.ClientEnd+"-") || s.gateways[word] != nil {
			continue
		}
		known := strings.Join(lists.AppendNew(slices.Sorted(maps.Keys(s.gateways)), lab.ClientEnd), ", ")
		return say.Errorf(`there is no %s, only %s; a new client sends "client NAME", and connects to those addresses`,
			`没有 %s，只有 %s；新的客户端要先发送 "client NAME"，再连接回复中的地址`, word, known)
	}
	return nil
}

// noteRefusedFault keeps the error for the final check, since a script may ignore it.
func (s *Server) noteRefusedFault(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.opts.KeepChecks && len(s.refusedFaults) < maxViolations {
		s.refusedFaults = lists.AppendNew(s.refusedFaults, say.In(s.opts.Lang, err))
	}
}
