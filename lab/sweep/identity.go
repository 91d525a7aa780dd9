package sweep

import (
	"maps"
	"slices"

	"redislab/lab/internal/clients/traffic"
	"redislab/lab/view"
)

// trait is a way to recognize a command in another run, where concurrent commands come in another order. Besides the
// command's name, at most one field is set.
type trait struct{ command, key, keyPattern, node string }

// traits returns the most telling trait first. A node only tells apart what has no key, such as a SCAN of each master.
func (p point) traits() []trait {
	if p.key == "" || p.command == "MULTI" { // which is sent before its key is known
		return []trait{{command: p.command, node: p.node}}
	}
	return []trait{{command: p.command, key: p.key}, {command: p.command, keyPattern: traffic.Pattern(p.key)}}
}

func countTraits(commands []point) map[trait]int {
	counts := map[trait]int{}
	for _, p := range commands {
		for _, t := range append(p.traits(), trait{command: p.command}) {
			counts[t]++
		}
	}
	return counts
}

// stableTraits has the traits that tell namesakes apart, and that two runs without faults had equally often.
type stableTraits map[trait]bool

func findStableTraits(commands, again []point) stableTraits {
	stable, first, second := stableTraits{}, countTraits(commands), countTraits(again)
	for t, count := range first {
		isLuck := t.node != "" && changesSlots(t.command, commands, again)
		if count == second[t] && count < first[trait{command: t.command}] && !isLuck {
			stable[t] = true
		}
	}
	return stable
}

func (s stableTraits) of(p point) trait {
	if len(s) > 0 {
		for _, t := range p.traits() {
			if s[t] {
				return t
			}
		}
	}
	return trait{command: p.command}
}

// changesSlots reports whether a command has random keys in a cluster, so that its node is a matter of luck.
func changesSlots(command string, commands, again []point) bool {
	slotsIn := func(run []point) map[int]bool {
		slots := map[int]bool{}
		for _, p := range run {
			if p.inCluster && p.command == command {
				slots[view.SlotOf(p.key)] = true
			}
		}
		return slots
	}
	return !maps.Equal(slotsIn(commands), slotsIn(again))
}

// needsSecondRun reports whether it matters which keys and nodes stay the same from run to run.
func needsSecondRun(commands []point) bool {
	inCluster := slices.ContainsFunc(commands, func(p point) bool { return p.inCluster })
	return inCluster || len(findStableTraits(commands, commands)) > 0
}

// target is a command of the run without faults, with the means to find it in another run.
type target struct {
	point
	label string // for the names of its cases only

	stable     stableTraits
	trait      trait
	occurrence int // among the commands with this trait, from 1

	position, namesakes int // among all commands with its name
}

func identify(commands, again []point) (targets []target) {
	stable, all, labels := findStableTraits(commands, again), countTraits(commands), labelsOf(commands, again)
	occurrences, positions := map[trait]int{}, map[string]int{}
	for i, p := range commands {
		t := stable.of(p)
		occurrences[t]++
		positions[p.command]++
		targets = append(targets, target{
			point: p, label: labels[i], stable: stable, trait: t, occurrence: occurrences[t],
			position: positions[p.command], namesakes: all[trait{command: p.command}],
		})
	}
	return targets
}

// mayHaveChangedKey reports whether a run that has missed the target may still have sent it. A key with the current
// minute, for example, only seems stable.
func (t target) mayHaveChangedKey(namesakes int) bool {
	return len(t.stable) > 0 && namesakes == t.namesakes
}

// byPosition returns the target as the nth command with its name.
func (t target) byPosition() target {
	t.stable, t.trait, t.occurrence = nil, trait{command: t.command}, t.position
	return t
}

// strike is a case: one fault at one command.
type strike struct {
	target
	kind faultKind
	name string // of its sub-test: "node-1,SET,2,lose-reply"

	calm *outcome // of the run without faults that has the command
}
