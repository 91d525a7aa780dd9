package control

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/commands"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// slips returns the program's faults and repairs that may have tested nothing: those since the last reset, or with
// withEarlier all. Whoever plays a scenario answers for its lines. Call it before settle, since a fault might meet a
// node that restarts.
func (s *Server) slips(withEarlier bool) []lab.FaultEntry {
	read := s.lab.Parts().Audit.EntriesSinceReset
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
	spec, args := commands.Lookup(line)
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

// misspelledLine is a line that the lab has refused for its wording. A script may have ignored that error.
type misspelledLine struct {
	problem     string
	isLinkFault bool
}

// noteIfMisspelled keeps a line for the final check, if its error is about a name, a unit or its syntax.
func (s *Server) noteIfMisspelled(line string, err error) {
	if err == nil || !s.opts.KeepChecks {
		return
	}
	_, syntaxErr := commands.Parse(line)
	isUnknown := errors.Is(err, faultlog.ErrUnknownName) || s.checkClientNames(line) != nil
	if syntaxErr == nil && !isUnknown {
		return
	}
	spec, _ := commands.Lookup(line)
	problem := say.Sprintf(s.opts.Lang, "%q was refused: %s", "%q 被拒绝：%s", line, say.In(s.opts.Lang, err))
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.misspelled) < maxViolations {
		next := misspelledLine{secret.Hide(problem, line), spec.Meets == lab.MeetsConnections}
		s.misspelled = lists.AppendNew(s.misspelled, next)
	}
}

// addMisspelled adds the misspelled lines to the slips. One about a link or a client is a mistake.
func (s *Server) addMisspelled(c *Checks) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.misspelled {
		c.Slips = append(c.Slips, line.problem)
		c.Verdict = verdict.All(c.Verdict, verdict.NotJudged)
		if line.isLinkFault {
			c.Mistakes = append(c.Mistakes, line.problem)
		}
	}
}
