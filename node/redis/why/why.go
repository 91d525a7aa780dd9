// Package why holds the rules that prevent a failover, and their reasons as codes with arguments. Nodes and the code that observes them
// apply the same rules, and the code that displays a reason chooses the language.
//
//	for _, r := range view.Masters[0].Why {
//		fmt.Println(r.Rule, r) // not-down no reply for 0.1s; the master counts as down after 30.0s
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/base/bilingual"
)

// The rules that prevent a failover, in the order in which they are checked.
const (
	RuleTilt       = "tilt"        // the clock is not trusted
	RuleInProgress = "in-progress" // a failover is happening
	RuleElection   = "election"    // votes are missing
	RuleNotDown    = "not-down"    // the master answers
	RuleNoQuorum   = "no-quorum"   // there are fewer sentinels than the quorum
	RuleNotAgreed  = "not-agreed"  // down in this sentinel's view, but not in that of enough others
	RuleCooldown   = "cooldown"    // the last attempt, by any sentinel, was not long ago
	RuleNoMajority = "no-majority" // too few sentinels can be reached to elect a leader
	RuleNoReplica  = "no-replica"  // none can be promoted
	RuleOldData    = "old-data"    // a cluster's replica last heard from its master too long ago
)

// Reason is a rule that prevents a failover now. Hints that prevent nothing do not belong here: the program shows only the first reason.
type Reason struct {
	Rule  string    `json:"rule"`           // one of the Rule constants
	Parts []Phrase  `json:"parts"`          // the cause, then the details
	Since time.Time `json:"since,omitzero"` // when it began, if its end is known
	Until time.Time `json:"until,omitzero"` // when it will end automatically, if that is known
}

// obstacles are the rules that no wait ends, the most basic first.
var obstacles = []string{RuleNoQuorum, RuleNoMajority, RuleNoReplica, RuleOldData}

// IsObstacle reports whether waiting can't end the reason, unlike a timer or an election.
func (r Reason) IsObstacle() bool { return slices.Contains(obstacles, r.Rule) }

// Decisive returns the reason to tell a person: the most basic obstacle, or else the first reason. Only TILT mode and a
// master that doesn't count as down yet come before obstacles. An empty list gives the zero Reason.
func Decisive(reasons []Reason) Reason {
	if len(reasons) == 0 {
		return Reason{}
	}
	for _, rule := range slices.Concat([]string{RuleTilt, RuleNotDown}, obstacles) {
		if i := slices.IndexFunc(reasons, func(r Reason) bool { return r.Rule == rule }); i >= 0 {
			return reasons[i]
		}
	}
	return reasons[0]
}

// Overdue is the longest that a healthy node takes to reply. Once a reply is overdue, the time left until its timeout is shown.
const Overdue = 500 * time.Millisecond

// Phrase is a statement in no particular language: a code and its arguments.
type Phrase struct {
	Of   string   `json:"of,omitempty"` // the node that it is about, if the words do not name it
	Code Code     `json:"code"`
	Args []string `json:"args,omitempty"`
}

// Say returns a phrase.
func Say(code Code, args ...any) Phrase {
	p := Phrase{Code: code}
	for _, a := range args {
		p.Args = append(p.Args, fmt.Sprint(a))
	}
	return p
}

// The separators between the parts of a reason.
var (
	colon = bilingual.Text{En: ": ", Zh: "："} // "about: what"
	and   = bilingual.Text{En: "; ", Zh: "；"} // "this; that"
)

// Text returns the phrase in both languages.
func (p Phrase) Text() bilingual.Text { return bilingual.Text{En: p.String(), Zh: p.in(bilingual.Zh)} }

// Text returns the reason in both languages.
func (r Reason) Text() bilingual.Text { return bilingual.Text{En: r.String(), Zh: r.in(bilingual.Zh)} }

// in returns the phrase in a language.
func (p Phrase) in(l bilingual.Lang) string {
	if p.Code == "" {
		return ""
	}
	args := make([]any, len(p.Args))
	for i, a := range p.Args {
		args[i] = a
	}
	text := fmt.Sprintf(formatByCode[p.Code].In(l), args...)
	if p.Of != "" {
		text = p.Of + colon.In(l) + text
	}
	return text
}

// in returns the reason in a language.
func (r Reason) in(l bilingual.Lang) string {
	if len(r.Parts) == 0 {
		return ""
	}
	text := r.Parts[0].in(l)
	var more []string
	for _, p := range r.Parts[1:] {
		more = append(more, p.in(l))
	}
	if len(more) > 0 {
		text += colon.In(l) + strings.Join(more, and.In(l))
	}
	return text
}

func (p Phrase) String() string { return p.in(bilingual.En) }
func (r Reason) String() string { return r.in(bilingual.En) }

// Rename returns the reason with other names for nodes. It calls rename for each word, which must return a word unchanged if it is not a
// node's name.
func (r Reason) Rename(rename func(string) string) Reason {
	parts := make([]Phrase, len(r.Parts))
	for i, p := range r.Parts {
		parts[i] = Phrase{Of: rename(p.Of), Code: p.Code}
		for _, a := range p.Args {
			parts[i].Args = append(parts[i].Args, rename(a))
		}
	}
	r.Parts = parts
	return r
}
