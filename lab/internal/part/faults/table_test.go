package faults

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/faultlog"
)

func TestEveryRecordIsComplete(t *testing.T) {
	names := map[string]bool{}
	for _, f := range All() {
		for _, piece := range missingPieces(f) {
			t.Errorf("the record of %q needs %s", f.Name, piece)
		}
		if names[f.Name] {
			t.Errorf("two records have the name %q: rename one", f.Name)
		}
		names[f.Name] = true
	}
}

// missingPieces returns what to add to a record.
func missingPieces(f Fault) (missing []string) {
	need := func(has bool, piece string) {
		if !has {
			missing = append(missing, piece)
		}
	}
	e, hasEffect := f.Example, (f.onNode == nil) != (f.parse == nil)
	need(f.Name != "" && f.Args != "", "a Name and its Args")
	need(f.Help.En != "" && !f.Help.Incomplete(), "a Help in English and Chinese")
	need(hasEffect, "an effect: either onNode or parse")
	if hasEffect {
		_, err := f.Parse(strings.Fields(e.Args))
		need(err == nil, fmt.Sprintf("an Example whose Args it can parse (%v)", err))
	}
	need(e.Probe != "" || e.Changes != "", "an Example with a Probe, or with what it Changes")
	need(f.Meets == "" || e.Miss != "", "an Example with a Miss, since it has Meets")
	hasRepair := slices.ContainsFunc(f.states, func(s state) bool { return s.beginRepair != nil })
	need(f.Undo != "repair NODE" || hasRepair, `states with a perNode, which "repair NODE" ends`)
	need(f.Undo != "" || !hasRepair, `an Undo, such as "repair NODE", since it keeps state for a node`)
	for _, s := range f.states {
		need(s.key != "" && !slices.Contains(keysOfMoments, s.key), "a state with a key of its own")
	}
	need(f.Menu.Key == "" || f.Menu.Label.En != "" && !f.Menu.Label.Incomplete(), "a Menu.Label in English and Chinese")
	takesMore := len(strings.Fields(e.Args)) > 1 && !f.IsRule
	hasOwnPlan := slices.Contains([]string{"partition", "take-ip"}, f.Name) // see lab/explore
	need(f.Search.Weight == 0 || !takesMore || hasOwnPlan || f.Search.Endings != nil, "Search.Endings for its last words")
	return missing
}

// keysOfMoments are the keys that a checkpoint has beside those of faults.
var keysOfMoments = []string{
	"dir", "at", "topology", "password", "nodes", "roster", "configs", "addresses", "known_masters", "last_stamp",
}

func TestMissingPiecesAreNamed(t *testing.T) {
	for want, remove := range map[string]func(*Fault){
		"a Help":      func(f *Fault) { f.Help.Zh = "" },
		"an effect":   func(f *Fault) { f.onNode = nil },
		"whose Args":  func(f *Fault) { f.Example.Args = "" },
		"a Probe":     func(f *Fault) { f.Example.Probe, f.Example.Changes = "", "" },
		"a Miss":      func(f *Fault) { f.Meets = faultlog.Commands },
		"a perNode":   func(f *Fault) { f.states = nil },
		"an Undo":     func(f *Fault) { f.Undo = "" },
		"key of its":  func(f *Fault) { f.states[0].key = "nodes" },
		"Menu.Label":  func(f *Fault) { f.Menu.Key = "z" },
		"its last wo": func(f *Fault) { f.Example.Args += " 5" },
	} {
		f := fillMemory()
		remove(&f)
		if got := missingPieces(f); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("missing pieces = %q, want one with %q", got, want)
		}
	}
}

// Checkpoints that users have stored name their states by these keys.
func TestStoredKeysStay(t *testing.T) {
	keys := lists.Map(statesOf(All()), func(s state) string { return s.key })
	stored := []string{"dns", "links", "key_time", "damage", "answers", "commands_with_keys", "rollout", "endpoint"}
	for _, key := range stored {
		if !slices.Contains(keys, key) {
			t.Errorf("the states have the keys %q, want %q among them", keys, key)
		}
	}
}
