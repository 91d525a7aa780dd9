// Package answers holds the wrong answers that nodes have been told to give.
package answers

import (
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/view/rule"
)

// Table holds the answers in force, oldest first.
type Table struct {
	mu    sync.Mutex
	rules []Rule
	given int
}

// Rule is an answer in force.
type Rule struct {
	Node           string `json:"node"` // or rule.AnyNode
	backend.Answer `json:"answer"`

	meter *meter.Meter // counts the commands that it has met; nil in a restored rule
}

// Snapshot returns the answers in force, each with the Times that it has left.
func (s *Table) Snapshot() []Rule {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.rules)
}

// Restore replaces the answers in force with those of a Snapshot.
func (s *Table) Restore(rules []Rule) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rules = slices.Clone(rules)
}

// Given returns how many wrong answers were ever given.
func (s *Table) Given() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.given
}

// Add adds an answer, and returns the count of the commands that get it.
func (s *Table) Add(node string, a backend.Answer) *meter.Meter {
	s.mu.Lock()
	defer s.mu.Unlock()
	given := new(meter.Meter)
	s.rules = append(s.rules, Rule{Node: node, Answer: a, meter: given})
	return given
}

// RemoveError ends the error with which a node answers every command, and reports whether there was one.
func (s *Table) RemoveError(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := len(s.rules)
	s.rules = slices.DeleteFunc(s.rules, func(r Rule) bool { return r.Node == node && r.To == "" && r.Key == "" })
	return len(s.rules) < before
}

func (s *Table) Clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rules = nil
}

// TakeMatching returns the first answer that matches a command and counts it as given. Without a match it returns the zero Answer.
func (s *Table) TakeMatching(node, command string, hasKey func(pattern string) bool) backend.Answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.rules {
		r := &s.rules[i]
		if r.Node != rule.AnyNode && r.Node != node || r.To != "" && r.To != command || r.Key != "" && !hasKey(r.Key) {
			continue
		}
		found := r.Answer
		r.meter.Add(1)
		s.given++
		switch r.Times {
		case 0: // until Heal
		case 1:
			s.rules = slices.Delete(s.rules, i, i+1)
		default:
			r.Times--
		}
		return found
	}
	return backend.Answer{}
}
