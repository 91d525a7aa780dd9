// Package answers holds the wrong answers that nodes have been told to give.
package answers

import (
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/netfault"
)

// Table holds the answers in force, oldest first.
type Table struct {
	mu    sync.Mutex
	rules []Rule
	given int

	clearedUnused []string // answers that ended before they were ever given
}

// Rule is an answer in force.
type Rule struct {
	Node           string `json:"node"` // or netfault.AnyNode
	backend.Answer `json:"answer"`
	WasUsed        bool `json:"was_used,omitempty"` // at least once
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

// Unused lists the answers that were never given, including those that Clear has ended.
func (s *Table) Unused() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unused()
}

func (s *Table) unused() []string {
	list := slices.Clone(s.clearedUnused)
	for _, r := range s.rules {
		if !r.WasUsed {
			list = append(list, r.Node+" answers "+r.String())
		}
	}
	return list
}

// Given returns how many wrong answers were ever given.
func (s *Table) Given() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.given
}

func (s *Table) Add(node string, a backend.Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rules = append(s.rules, Rule{Node: node, Answer: a})
}

// SetError replaces the error with which a node answers every command; "" removes it.
func (s *Table) SetError(node, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rules = slices.DeleteFunc(s.rules, func(r Rule) bool { return r.Node == node && r.To == "" && r.Key == "" })
	if text != "" {
		s.rules = append(s.rules, Rule{Node: node, Answer: backend.Answer{Error: text}})
	}
}

func (s *Table) Clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clearedUnused, s.rules = s.unused(), nil
}

// TakeMatching returns the first answer that matches a command and counts it as given. Without a match it returns the zero Answer.
func (s *Table) TakeMatching(node, command string, hasKey func(pattern string) bool) backend.Answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.rules {
		r := &s.rules[i]
		if r.Node != netfault.AnyNode && r.Node != node || r.To != "" && r.To != command || r.Key != "" && !hasKey(r.Key) {
			continue
		}
		found := r.Answer
		r.WasUsed = true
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
