package faults

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

// MissingPieces returns what its author has yet to add to a record.
func (f Fault) MissingPieces() (missing []string) {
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
	need(f.Menu.Key == "" || f.Menu.Label.En != "" && !f.Menu.Label.Incomplete(), "a Menu.Label in English and Chinese")
	takesMore := len(strings.Fields(e.Args)) > 1 && !f.IsRule
	hasOwnPlan := slices.Contains([]string{"partition", "take-ip"}, f.Name) // see lab/explore
	need(f.Search.Weight == 0 || !takesMore || hasOwnPlan || f.Search.Endings != nil, "Search.Endings for its last words")
	return missing
}

// StateKeys returns the keys under which a checkpoint has the states of the faults.
func StateKeys() []string {
	return lists.Map(statesOf(All()), func(s state) string { return s.key })
}
