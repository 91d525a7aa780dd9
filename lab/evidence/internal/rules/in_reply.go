package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// inReply is the test for a state that one server's INFO and settings show. The rule's words take the node.
type inReply struct {
	fields string // the fields and settings to quote

	deciding string // those of them that show most, the best first; "" for the order of fields

	holds  func(state.Reply) bool
	tense  func(state.Reply) Tense    // replaces the rule's, unless it returns ""; may be nil
	detail func(state.Reply) say.Text // a sentence after the rule's words; may be nil
}

// matches adds the reason from the node's log, if that has recent lines of the rule's kind.
func (t inReply) matches(st *state.State, r *rule) (all []match) {
	for _, s := range st.Replies() {
		if !t.holds(s) {
			continue
		}
		m := saying(s.Node).about(s.Node).quoting(s.Quotes(t.fields)...)
		m.deciding = cmp.Or(s.Quotes(t.deciding)...)
		if t.tense != nil {
			m.tense = t.tense(s)
		}
		if t.detail != nil {
			m.detail = t.detail(s)
		}
		if logged := slices.DeleteFunc(s.Node.EntriesOf(r.kind), func(e *state.Entry) bool {
			return st.QuietAfter(e) > state.Day
		}); len(logged) > 0 {
			m.detail = systemError(logged)
			m = m.quoting(logged[0].Quote)
		}
		all = append(all, m)
	}
	return all
}
