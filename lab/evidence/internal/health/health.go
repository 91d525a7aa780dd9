// Package health decides whether all is well, for explain, watch, whatif and the playground. It looks only at
// symptoms and knows no rule, so a cause that no rule knows can't pass for an all-clear.
//
//	isWell := len(health.Symptoms(st)) == 0
//
// All is well if, as far as the evidence goes:
//
//   - every slot or group has one master that takes writes, at the address that its peers and sentinels announce;
//   - every replica's link is up;
//   - a lab's client can write, and misses no acknowledged write.
//
// A replica that is only remembered, or a dead member without slots, is not a symptom.
package health

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// Symptom is something that a working deployment doesn't show.
type Symptom struct {
	Kind   Kind
	Text   say.Text
	Nodes  []*state.Node // that it is about, the main one first
	Quotes []state.Quote
}

// Kind is what a symptom means.
type Kind int

// The kinds.
const (
	Unconfirmed   Kind = iota // all may be well, but the evidence doesn't show it
	FailingWrites             // of some keys, or of some clients
	SplitBrain
	BrokenLink
	MissingWrites
)

// FailsWrites reports whether the symptom has the kind FailingWrites.
func (s Symptom) FailsWrites() bool { return s.Kind == FailingWrites }

// maxSymptoms bounds the work on a large deployment in which every node shows the same.
const maxSymptoms = 50

// Symptoms returns nothing if all is well.
func Symptoms(st *state.State) []Symptom {
	e := examination{State: st}
	e.checkMasters()
	e.checkSlots()
	e.checkSentinels()
	e.checkLinks()
	e.checkClient()
	return e.found
}

// examination collects the symptoms of a state.
type examination struct {
	*state.State
	found []Symptom
}

// add keeps one symptom of each kind for a node. The nodes may include nil.
func (e *examination) add(kind Kind, text say.Text, q state.Quote, nodes ...*state.Node) {
	s := Symptom{Kind: kind, Text: text, Quotes: []state.Quote{q}}
	s.Nodes = lists.Filter(nodes, func(n *state.Node) bool { return n != nil })
	isRepeat := slices.ContainsFunc(e.found, func(o Symptom) bool {
		return o.Kind == kind && slices.Equal(o.Nodes, s.Nodes)
	})
	if !isRepeat && len(e.found) < maxSymptoms {
		e.found = append(e.found, s)
	}
}

func (e *examination) checkClient() {
	if e.Client.IsFailing {
		e.add(FailingWrites, say.Textf("The client's writes fail.", "客户端的写入失败。"), state.Quote{})
	}
	if count := e.Client.MissingWrites; count > 0 {
		text := say.Textf("Acknowledged writes are missing: %d.", "有 %d 次已确认的写入不见了。", count)
		e.add(MissingWrites, text, state.Quote{})
	}
}
