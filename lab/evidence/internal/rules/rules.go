package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// rules is the table of all that a report can say. To add a rule, add an entry to the file of its subject: the readers
// take the log lines to look for from here too. Where two rules see the same thing, the earlier one reports it; see
// rule.unless.
//
//	{
//		kind: kinds.SlowDisk, tense: Latent, later: pastOnceQuiet,
//		test:   inLog{lines: []string{"Asynchronous AOF fsync is taking too long"}},
//		words:  say.Text{En: "%s waited for its disk.", Zh: "…"},
//		advice: advice{text: say.Text{En: "Check the disk's latency.", Zh: "…"}},
//	}
//
// Then add a row to TestTenses, or to lived for a rule about several nodes.
var rules = slices.Concat(startRules, observedRules, masterFileRules,
	refusalRules, announcementRules, setupRules, failoverRules, sentinelRules, clusterRules, barredReplicaRules,
	serverRules, processRules, wipeRules, dataRules, replacementRules, linkRules, roleRules, readinessRules,
	withTopic(ofFiles, loginRules, driftRules),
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
	kind     kinds.Kind // programs select findings by it, so it never changes. Several rules may share one
	standing standing   // a note is a finding with the tense Note
	topic    topic
	test     test // mostly inLog, inReply, repeated, inEach or inState

	tense  Tense  // unless the test or later says otherwise
	later  ending // for a match from a log, one of those in tenses.go; nil if nothing ends it
	effect Effect
	isWipe bool // it shows or suggests one, so files may be the last copy of the data

	words      say.Text            // a format that takes the match's args
	advice     advice              // required
	procedures []runbook.Procedure // the first one that fits counts

	explains []kinds.Kind                 // its symptoms
	unless   func(earlier []Finding) bool // of the findings that are current, by earlier rules; may be nil
}

// standing is the list of the report that a rule adds to.
type standing int

const (
	finding  standing = iota
	question          // an unknown that rules out a good verdict
	gap               // a limit of the evidence that a good verdict can live with
)

// Effect is what a finding means for clients and their data.
type Effect int

const (
	StopsWrites  Effect = 1 << iota // at the end of the evidence, if it is about a current master
	FailsWrites                     // some of them, between two samples
	FailedWrites                    // at some time
	LosesData
	MayLoseData
	RisksData // in the next failure
)

// advice says what to check, and how to prevent a problem. Commands that change a server belong in a procedure, where a
// test runs them. Advice that still has the reader start, restart or repoint a server must state its risk.
type advice struct {
	lesson    string // its ID
	text      say.Text
	collected say.Text // replaces text if the input has replies from collect, for which text would ask
	risk      runbook.Risk
}

// tenseOf weighs a match against newer evidence.
func (r *rule) tenseOf(st *state.State, m match) Tense {
	switch {
	case r.standing == gap:
		return Note
	case m.tense != "" || m.entry == nil:
		return cmp.Or(m.tense, r.tense)
	case m.entry.Source.Node.IsRetired && r.effect&(LosesData|MayLoseData) == 0:
		return Past
	case r.later != nil && r.effect&(LosesData|MayLoseData) == 0 && wasOutlived(st, m.entry):
		return Past
	case r.later != nil:
		return cmp.Or(r.later(st, m), r.tense)
	}
	return r.tense
}

// found returns a value for rule.unless.
func found(wanted ...kinds.Kind) func([]Finding) bool {
	return func(earlier []Finding) bool {
		return slices.ContainsFunc(earlier, func(f Finding) bool { return slices.Contains(wanted, f.Kind) })
	}
}

// with returns a longer copy of a list.
func with(list []kinds.Kind, more ...kinds.Kind) []kinds.Kind { return slices.Concat(list, more) }

func foundAny(earlier []Finding) bool { return len(earlier) > 0 }

func foundOutage(earlier []Finding) bool {
	_, stopsWrites := WithEffect(earlier, StopsWrites)
	return stopsWrites || found(kinds.Unknown)(earlier)
}

// Apply judges a state by all rules. A sentence appears once in each tense.
func Apply(st *state.State) Judgement {
	type sentence struct {
		text  say.Text
		tense Tense
	}
	findings, unknowns := []Finding{}, []Finding{}
	var current []Finding
	said, isCollected, masters := map[sentence]int{}, st.IsCollected(), st.Masters()
	for i := range rules {
		r, list := &rules[i], &unknowns
		if r.standing == finding {
			list = &findings
		}
		isKnown := r.unless != nil && r.unless(current)
		for _, m := range r.test.matches(st, r) {
			f := findingOf(st, r, m, isCollected, masters)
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
	return Judgement{findings, unknowns}
}

// findingOf words and weighs a match.
func findingOf(st *state.State, r *rule, m match, isCollected bool, masters []*state.Node) Finding {
	a := cmp.Or(m.advice, &r.advice)
	f := Finding{
		Kind: r.kind, Tense: r.tenseOf(st, m),
		Text:     sentence.Join(m.lead, say.Textf(r.words.En, r.words.Zh, m.args...), m.detail),
		Evidence: selectQuotes(m.quotes), Fix: a.text, Risk: a.risk, Lesson: a.lesson, Effect: m.effect | r.effect,
		Subject: m.findSubject(), Nodes: m.nodes, Addr: m.addr, Entry: m.entry, Failover: m.failover,
		Repair: Repair{Steps: m.steps, Problem: cmp.Or(m.problem, r.kind), LoginFault: m.loginFault},
		rule:   r, advice: m.advice, isOfCluster: m.isOfCluster,
	}
	_, f.Repair.IsOfError = r.test.(inErrors)
	if !m.needsNoRepair {
		f.Repair.Procedures = r.procedures
	}
	if m.lacksWords {
		f.Text = m.lead
	}
	if st.IsPractice && r.kind != kinds.NoMajority { // there, the missing voters say more than the lost election
		f.Evidence = selectQuotes(m.decidingFirst())
	}
	if isCollected {
		f.Fix = cmp.Or(a.collected, a.text)
	}
	if m.entry != nil && !m.entry.Untimed && m.entry.At.Year() > state.MaxYearless {
		f.At = m.entry.Last
	}
	isOfMaster := len(m.nodes) == 0 || slices.Contains(masters, m.nodes[0]) || m.effect&StopsWrites != 0 ||
		len(masters) == 0
	if !isOfMaster || f.Tense != Now {
		f.Effect &^= StopsWrites
	}
	if m.sparesWrites {
		f.Effect &^= StopsWrites | FailsWrites | FailedWrites
	}
	f.IsOpen = r.standing == question && f.Tense.IsCurrent()
	f.IsOver = r.standing == finding && f.Tense == Past && f.Effect&(LosesData|MayLoseData) == 0
	return f
}

// LinesToFind returns the log messages that rules look for.
func LinesToFind() (all []state.LogLines) {
	for _, r := range rules {
		if t, ok := r.test.(inLog); ok {
			all = append(all, state.LogLines{Kind: r.kind, Lines: t.lines, EndLines: t.endLines, IsFatal: t.isFatal})
		}
	}
	return all
}

// SentenceOf returns what a log line of some kind says about its writer, or false if no rule knows that kind.
func SentenceOf(kind kinds.Kind, writer string) (say.Text, bool) {
	for _, r := range rules {
		if _, ok := r.test.(inLog); ok && r.kind == kind {
			return say.Textf(r.words.En, r.words.Zh, writer), true
		}
	}
	return say.Text{}, false
}

// Lessons returns the IDs of the lessons that findings name.
func Lessons() (ids []string) {
	for _, r := range rules {
		ids = append(ids, r.advice.lesson)
	}
	for _, e := range syncErrors {
		ids = append(ids, e.advice.lesson)
	}
	for _, r := range refusals {
		ids = append(ids, r.advice.lesson)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}
