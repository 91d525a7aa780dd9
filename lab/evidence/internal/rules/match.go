package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// test finds where a rule holds. It changes nothing, and knows no other rule's findings.
type test interface {
	matches(st *state.State, r *rule) []match
}

// inState is a test that may look at everything.
type inState func(*state.State) []match

func (f inState) matches(st *state.State, _ *rule) []match { return f(st) }

// inEach is a test that looks at one member at a time.
type inEach func(*state.State, *state.Node) (match, bool)

func (f inEach) matches(st *state.State, _ *rule) (all []match) {
	for _, n := range st.Members() {
		if m, ok := f(st, n); ok {
			all = append(all, m)
		}
	}
	return all
}

// match is one place where a rule holds.
type match struct {
	args         []any    // of the rule's words
	lead, detail say.Text // sentences before and after those words
	quotes       []state.Quote
	deciding     state.Quote   // the one of them that made the rule match, if that isn't the entry's
	nodes        []*state.Node // that it is about; of a failover, the old master
	addr         string        // in place of a node that the state lacks
	isOfCluster  bool          // its nodes only report it, so it is near all others

	entry        *state.Entry  // the latest line that shows it; nil if it rests on files and replies
	interval     time.Duration // since the line before that one, if it repeats
	hasRecovered bool          // a later line of the same node shows that it has ended

	tense         Tense            // replaces the rule's
	effect        Effect           // adds to the rule's
	advice        *advice          // replaces the rule's
	problem       kinds.Kind       // for procedures, if that isn't the rule's kind
	loginFault    state.LoginFault // for procedures
	steps         []runbook.Step   // in place of a procedure
	lacksWords    bool             // the lead says all
	needsNoRepair bool
	sparesWrites  bool // it has none of the rule's effects on writes
	failover      int  // its index in the state's failovers plus one
}

// saying returns a match with the arguments for the rule's words.
func saying(args ...any) match { return match{args: args} }

func (m match) quoting(quotes ...state.Quote) match {
	const maxKept = 8 * maxQuotes // a rule may quote a line for each of thousands of nodes
	kept := m.quotes[:min(len(m.quotes), maxKept)]
	if len(quotes) > 0 {
		m.quotes = append(slices.Clip(kept), quotes...)
	}
	return m
}

// about ignores nil.
// decidedBy quotes the line that made the rule match.
func (m match) decidedBy(q state.Quote) match {
	m.deciding = q
	return m.quoting(q)
}

// decidingFirst returns the quotes for a screen that has room for only one.
func (m match) decidingFirst() []state.Quote {
	first := cmp.Or(m.deciding, m.entry.QuoteOrNone())
	if !slices.Contains(m.quotes, first) {
		return m.quotes
	}
	return append([]state.Quote{first}, m.quotes...)
}

func (m match) about(nodes ...*state.Node) match {
	m.nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *state.Node) bool { return n == nil })
	return m
}

// findSubject returns the first node that a match is about or names, or nil.
func (m match) findSubject() *state.Node {
	if len(m.nodes) > 0 {
		return m.nodes[0]
	}
	for _, arg := range m.args {
		if n, ok := arg.(*state.Node); ok {
			return n
		}
	}
	return nil
}

// at dates a match by a line of a log.
func (m match) at(e *state.Entry) match {
	m.entry = e
	return m
}

// matchIfAny returns a match with quotes, or nothing if there are none.
func matchIfAny(m match, quotes []state.Quote) []match {
	if len(quotes) == 0 {
		return nil
	}
	return []match{m.quoting(quotes...)}
}

const maxQuotes = 8

// selectQuotes leaves out zero values and repetitions, and keeps the last quote, which is often the outcome.
func selectQuotes(all []state.Quote) []state.Quote {
	quotes := []state.Quote{}
	for i, q := range all {
		if q.Line > 0 && (len(quotes) < maxQuotes-1 || i == len(all)-1) && !slices.Contains(quotes, q) {
			quotes = append(quotes, q)
		}
	}
	return quotes
}
