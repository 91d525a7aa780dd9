package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/runbook"
)

// rules is the table of all that a report can say. To add a rule, add an entry to the file of its subject: the readers take the
// log lines to look for from here too. Where two rules see the same thing, the earlier one reports it; see rule.unless.
//
//	{
//		kind: "slow-disk", tense: Latent, later: pastOnceQuiet,
//		test:   inLog{lines: []string{"Asynchronous AOF fsync is taking too long"}},
//		words:  Text{"%s waited for its disk.", "…"},
//		advice: advice{text: Text{"Check the disk's latency.", "…"}},
//	}
//
// Then add a row to TestTenses, or to lived for a rule about several nodes.
var rules = slices.Concat(observedRules, setupRules, failoverRules, sentinelRules, clusterRules, serverRules,
	processRules, dataRules, linkRules, roleRules, readinessRules, withTopic(ofFiles, loginRules, driftRules),
	clientRules, connectionRules, gapRules, withTopic(ofInput, inputRules), checklistRules)

// topic is what a rule speaks of. Fresh replies can refute only what it says about the nodes.
type topic int

const (
	ofNodes topic = iota
	ofFiles       // what a restart or a failover would do with the nodes' files
	ofInput       // what the evidence lacks
)

func withTopic(t topic, tables ...[]rule) []rule {
	all := slices.Concat(tables...)
	for i := range all {
		all[i].topic = t
	}
	return all
}

// rule is an entry of the table.
type rule struct {
	kind     string   // programs select findings by it, so it never changes. Several rules may share one
	standing standing // a note is a finding with the tense Note
	topic    topic
	test     test // mostly inLog, inReply, repeated, inEach or inState

	tense  Tense  // unless the test or later says otherwise
	later  ending // for a match from a log, one of those in tenses.go; nil if nothing ends it
	effect effect

	words      Text                // a format that takes the match's args
	advice     advice              // required
	procedures []runbook.Procedure // the first one that fits counts

	explains string                       // the kinds that are its symptoms, separated by spaces
	unless   func(earlier []Finding) bool // of the findings that are current, by earlier rules; may be nil
}

// standing is the list of the report that a rule adds to.
type standing int

const (
	finding  standing = iota
	question          // an unknown that rules out a good verdict
	gap               // a limit of the evidence that a good verdict can live with
)

// effect is what a finding means for clients and their data.
type effect int

const (
	stopsWrites  effect = 1 << iota // at the end of the evidence, if it is about a current master
	failsWrites                     // some of them, between two samples
	failedWrites                    // at some time
	losesData
	mayLoseData
	risksData // in the next failure
)

// advice says what to check, and how to prevent a problem. It names no node, and no command that changes a server: those belong in
// a procedure, where a test runs them.
type advice struct {
	lesson    string // its ID
	text      Text
	collected Text // replaces text if the input has replies from collect, for which text would ask
}

// test finds where a rule holds. It changes nothing, and knows no other rule's findings.
type test interface {
	matches(st *state, r *rule) []match
}

// inState is a test that may look at everything.
type inState func(*state) []match

func (f inState) matches(st *state, _ *rule) []match { return f(st) }

// match is one place where a rule holds.
type match struct {
	args         []any // of the rule's words
	lead, detail Text  // sentences before and after those words
	quotes       []Quote
	nodes        []*Node // that it is about; of a failover, the old master
	addr         string  // in place of a node that the state lacks
	isOfCluster  bool    // its nodes only report it, so it is near all others

	entry        *Entry        // the latest line that shows it; nil if it rests on files and replies
	interval     time.Duration // since the line before that one, if it repeats
	hasRecovered bool          // a later line of the same node shows that it has ended

	tense         Tense   // replaces the rule's
	effect        effect  // adds to the rule's
	advice        *advice // replaces the rule's
	problem       string  // for procedures, if that isn't the rule's kind
	steps         []Step  // in place of a procedure
	lacksWords    bool    // the lead says all
	needsNoRepair bool
	sparesWrites  bool // it has none of the rule's effects on writes
	failover      int  // its index in Report.Failovers plus one
}

// saying returns a match with the arguments for the rule's words.
func saying(args ...any) match { return match{args: args} }

func (m match) quoting(quotes ...Quote) match {
	const maxKept = 8 * maxQuotes // a rule may quote a line for each of thousands of nodes
	kept := m.quotes[:min(len(m.quotes), maxKept)]
	if len(quotes) > 0 {
		m.quotes = append(slices.Clip(kept), quotes...)
	}
	return m
}

// about ignores nil.
func (m match) about(nodes ...*Node) match {
	m.nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n == nil })
	return m
}

// findSubject returns the first node that a match is about or names, or nil.
func (m match) findSubject() *Node {
	if len(m.nodes) > 0 {
		return m.nodes[0]
	}
	for _, arg := range m.args {
		if n, ok := arg.(*Node); ok {
			return n
		}
	}
	return nil
}

// at dates a match by a line of a log.
func (m match) at(e *Entry) match {
	m.entry = e
	return m
}

// tenseOf weighs a match against newer evidence.
func (r *rule) tenseOf(st *state, m match) Tense {
	switch {
	case r.standing == gap:
		return Note
	case m.tense != "" || m.entry == nil:
		return cmp.Or(m.tense, r.tense)
	case m.entry.source.node.IsRetired && r.effect&(losesData|mayLoseData) == 0:
		return Past
	case r.later != nil:
		return cmp.Or(r.later(st, m), r.tense)
	}
	return r.tense
}

// found returns a value for rule.unless.
func found(kinds ...string) func([]Finding) bool {
	return func(earlier []Finding) bool {
		return slices.ContainsFunc(earlier, func(f Finding) bool { return slices.Contains(kinds, f.Kind) })
	}
}

func foundAny(earlier []Finding) bool { return len(earlier) > 0 }

// apply judges the state by a table. A sentence appears once in each tense.
func (st *state) apply(table []rule) judgement {
	type sentence struct {
		text  Text
		tense Tense
	}
	findings, unknowns := []Finding{}, []Finding{}
	var current []Finding
	said, isCollected, masters := map[sentence]int{}, st.isCollected(), st.masters()
	for i := range table {
		r, list := &table[i], &unknowns
		if r.standing == finding {
			list = &findings
		}
		isKnown := r.unless != nil && r.unless(current)
		for _, m := range r.test.matches(st, r) {
			f := st.findingOf(r, m, isCollected, masters)
			f.order = i
			if at, isSaid := said[sentence{f.Text, f.Tense}]; isSaid && at < len(*list) && (*list)[at].Text == f.Text {
				if f.At.After((*list)[at].At) {
					(*list)[at].At = f.At
				}
			} else if !isKnown || !f.Tense.IsCurrent() && r.standing == finding {
				said[sentence{f.Text, f.Tense}] = len(*list)
				*list = append(*list, f)
				if r.standing == finding && f.Tense.IsCurrent() {
					current = append(current, f)
				}
			}
		}
	}
	return judgement{findings, unknowns}
}

// findingOf words and weighs a match.
func (st *state) findingOf(r *rule, m match, isCollected bool, masters []*Node) Finding {
	a := cmp.Or(m.advice, &r.advice)
	f := Finding{Kind: r.kind, Tense: r.tenseOf(st, m), Text: joinSentences(m.lead, textf(r.words.En, r.words.Zh, m.args...), m.detail),
		Evidence: selectQuotes(m.quotes), Fix: a.text, Lesson: a.lesson, rule: r, match: m, subject: m.findSubject()}
	if m.lacksWords {
		f.Text = m.lead
	}
	if isCollected {
		f.Fix = cmp.Or(a.collected, a.text)
	}
	if m.entry != nil && !m.entry.Untimed && m.entry.At.Year() > maxYearless {
		f.At = m.entry.last
	}
	f.effect |= r.effect
	isOfMaster := len(m.nodes) == 0 || slices.Contains(masters, m.nodes[0]) || m.effect&stopsWrites != 0 || len(masters) == 0
	if !isOfMaster || f.Tense != Now {
		f.effect &^= stopsWrites
	}
	if m.sparesWrites {
		f.effect &^= stopsWrites | failsWrites | failedWrites
	}
	f.IsOpen = r.standing == question && f.Tense.IsCurrent()
	f.IsOver = r.standing == finding && f.Tense == Past && f.effect&(losesData|mayLoseData) == 0
	return f
}

const maxQuotes = 8

// selectQuotes leaves out zero values and repetitions, and keeps the last quote, which is often the outcome.
func selectQuotes(all []Quote) []Quote {
	quotes := []Quote{}
	for i, q := range all {
		if q.Line > 0 && (len(quotes) < maxQuotes-1 || i == len(all)-1) && !slices.Contains(quotes, q) {
			quotes = append(quotes, q)
		}
	}
	return quotes
}

// joinSentences ignores empty ones.
func joinSentences(sentences ...Text) (all Text) {
	for _, s := range sentences {
		all = Text{strings.TrimSpace(all.En + " " + strings.TrimSpace(s.En)), all.Zh + s.Zh}
	}
	return all
}

// listOf returns the first few names or nodes.
func listOf[T any](items []T) Text {
	const maxListed = 6
	if len(items) > maxListed {
		return textf("%s and %d more", "%s 等（另有 %d 个）", listOf(items[:maxListed]), len(items)-maxListed)
	}
	var names []string
	for _, item := range items {
		names = append(names, textf("%v", "%v", item).En)
	}
	return Text{strings.Join(names, ", "), strings.Join(names, "、")}
}

// Lessons returns the IDs of the lessons that findings name.
func Lessons() (ids []string) {
	for _, r := range rules {
		ids = append(ids, r.advice.lesson)
	}
	for _, e := range syncErrors {
		ids = append(ids, e.advice.lesson)
	}
	for _, r := range startRules {
		ids = append(ids, r.advice.lesson)
	}
	for _, r := range refusals {
		ids = append(ids, r.advice.lesson)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}
