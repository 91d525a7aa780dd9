package runbook

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/view"
)

// A command outlasts its sender's patience. It waits in the socket of a frozen node, or behind a cut, and the repair of
// that fault runs it.

var (
	// losesOwnData matches the commands that may cost the data of a node and of those that replicate it.
	losesOwnData = regexp.MustCompile(`^(?:(FLUSHALL|FLUSHDB|SWAPDB|DEL|UNLINK|SHUTDOWN|DEBUG|EXEC|EVAL|EVALSHA|FCALL|` +
		`CLUSTER RESET|CLUSTER REPLICATE) |(REPLICAOF|SLAVEOF) \S+ \d+ )`)
	// replacesMaster matches the commands that start a failover without the master's consent.
	replacesMaster = regexp.MustCompile(`^(?:(SENTINEL FAILOVER) |(CLUSTER FAILOVER) (?:FORCE|TAKEOVER) )`)
)

// waitingCommand is a command that may lose data, and that a node has yet to run.
type waitingCommand struct {
	name           string
	replacesMaster bool
}

// SeeGivenUp takes a command whose sender hasn't waited for the reply of a node in the last view.
func (l *Lab) SeeGivenUp(id string, words []string) {
	s, line := l.seen[id], strings.ToUpper(strings.Join(words, " "))+" "
	for _, pattern := range []*regexp.Regexp{losesOwnData, replacesMaster} {
		if match := pattern.FindStringSubmatch(line); s != nil && match != nil {
			s.waiting = append(s.waiting, waitingCommand{match[1] + match[2], pattern == replacesMaster})
		}
	}
}

// forgetDeliveredCommands drops the waiting commands that have run, or have ended with their node.
func (s *scene) forgetDeliveredCommands() {
	for _, m := range s.members {
		if m.now.Ended() || (m.answers() && !s.isCutFromClients(m)) {
			m.last.waiting = nil
		}
	}
}

// endangeredBy returns the name of a waiting command that the actions let run, and the nodes whose data such commands
// may cost. It returns no name if they cost nothing.
func (f *forecast) endangeredBy(actions []Action) (name string, victims []*member) {
	for _, m := range f.members {
		isResumed := slices.ContainsFunc(actions, func(a Action) bool {
			return a.Node == m.Node && (a.Verb == Resume || a.Verb == RepairHost)
		})
		isReached := f.heals && f.isCutFromClients(m) && m.now.State != view.StatePaused
		if !isResumed && !isReached {
			continue
		}
		for _, c := range m.last.waiting {
			if more := f.victimsOf(c, m); len(more) > 0 {
				name, victims = c.name, append(victims, more...)
			}
		}
	}
	return name, victims
}

// victimsOf returns the nodes whose data a command at a member may cost.
func (s *scene) victimsOf(c waitingCommand, at *member) []*member {
	return pick(s.members, func(m *member) bool {
		switch {
		case m.isSentinel() || !m.mayHaveKeys():
			return false
		case at.isSentinel():
			return c.replacesMaster
		case c.replacesMaster || at.isLeader():
			return m.leader == at.leader
		}
		isKeptByMaster := at.leader.answers() && s.covers(at.leader, m)
		return (m == at || s.replicates(m, at)) && !isKeptByMaster
	})
}
