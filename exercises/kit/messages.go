package kit

import (
	"slices"
	"time"

	"redislab/lab/message"
)

// Messages selects some of what the nodes send each other during a step. The learner sees those messages, but they
// never decide whether the step passes. A node's name may be the placeholder of a role.
type Messages struct {
	kinds      []message.Kind
	ends       []string
	from, to   string
	first      int
	within     time.Duration
	hasRepeats bool
	hasGossip  bool
}

// See selects the messages of some kinds, without heartbeats that say the same as before.
func See(kinds ...message.Kind) Messages { return Messages{kinds: kinds, within: 3 * time.Second} }

// Of keeps the messages that one node sends or receives, or those between two nodes.
func (m Messages) Of(nodes ...string) Messages {
	m.ends = nodes
	return m
}

// From keeps the messages that a node sends.
func (m Messages) From(node string) Messages {
	m.from = node
	return m
}

// To keeps the messages that a node receives.
func (m Messages) To(node string) Messages {
	m.to = node
	return m
}

// First keeps only the first n lines.
func (m Messages) First(n int) Messages {
	m.first = n
	return m
}

// In sets how long a step whose checks hold waits for the messages.
func (m Messages) In(d time.Duration) Messages {
	m.within = d
	return m
}

// WithRepeats adds the heartbeats that say the same as before.
func (m Messages) WithRepeats() Messages {
	m.hasRepeats = true
	return m
}

// WithGossip also shows what a bus packet says of other nodes.
func (m Messages) WithGossip() Messages {
	m.hasGossip = true
	return m
}

func (m Messages) selects(h message.Header, r *Run) bool {
	if h.Kind == message.Unreadable {
		return slices.ContainsFunc(m.kinds, func(k message.Kind) bool { return k.Link() == h.Link })
	}
	if !slices.Contains(m.kinds, h.Kind) || h.IsRepeat && !m.hasRepeats {
		return false
	}
	fits := func(name, node string) bool { return name == "" || r.withRoles(name) == node }
	isAbsent := func(name string) bool { return !fits(name, h.From) && !fits(name, h.To) }
	return fits(m.from, h.From) && fits(m.to, h.To) && !slices.ContainsFunc(m.ends, isAbsent)
}

// RecordMessages starts the lab with lab.RecordMessages even if no step has Messages.
func RecordMessages() Option { return func(r *Runner) { r.recordsMessages = true } }

// showsMessages reports whether the lab has to record messages.
func (ex Exercise) showsMessages() bool {
	return slices.ContainsFunc(ex.Steps, func(s Step) bool { return len(s.Messages) > 0 })
}
