package documents_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
)

// A bent command has the right verb and node, but another key, value, slot or number.

// verbPattern matches a line up to its first argument that can be bent. Lines that only look at the nodes don't match.
var verbPattern = regexp.MustCompile(`(?i)^(for .*; do )?(redis-cli (-c )?-p \S+ (-a \S+ )?|echo ")?(` +
	`get|set|mset|incr|zadd|zrem|publish|psync|migrate|replicaof|slaveof|debug sleep|config set|cluster-[a-z-]+|` +
	`cluster (addslots|addslotsrange|setslot)|sentinel (set|monitor|remove)|reshard|write|redis-cli --cluster \S+) `)

// syntaxPattern matches the words that are no data: options, settings, nodes and their placeholders, and the shell's.
var syntaxPattern = regexp.MustCompile(`^([a-z-]+-[a-z\d]+|-.*[a-z]|\{(host|port|addr|id):.*|.*/.*|>>|` +
	`requirepass|masterauth|quorum|importing|migrating|node|replace|over|done|no one|\d+s)$`)

// argumentPattern matches a word of a line. An empty string counts as one.
var argumentPattern = regexp.MustCompile(`no one|""|[^\s";]+`)

// argumentsOf returns where a line has keys, values, slots and numbers.
func argumentsOf(line string) (places [][]int) {
	verb := verbPattern.FindString(line)
	if verb == "" {
		return nil
	}
	for _, at := range argumentPattern.FindAllStringIndex(line, -1) {
		if at[0] >= len(verb) && !syntaxPattern.MatchString(line[at[0]:at[1]]) {
			places = append(places, at)
		}
	}
	return places
}

// bendsOf returns what a learner may type instead of an argument.
func bendsOf(word string, inCluster bool) []string {
	const elevenDays = "1000000000" // in milliseconds
	if number, err := strconv.Atoi(word); err == nil {
		numbers := []string{"0", strconv.Itoa(number + 1), strconv.Itoa(2 * number)}
		if number < 100 { // it is no slot, and no amount of data
			numbers = append(numbers, elevenDays)
		}
		return slices.DeleteFunc(slices.Compact(numbers), func(bent string) bool { return bent == word })
	}
	switch {
	case strings.HasPrefix(word, "{val:"): // a role that isn't a node, such as an offset or a number of slots
		return []string{"0", "1"}
	case word == "yes":
		return []string{"no"}
	case word == "no":
		return []string{"yes"}
	case word == "16kb":
		return []string{"160kb"}
	case !inCluster:
		return []string{"other"}
	case strings.Contains(word, "}"):
		return []string{"other", word + "2"}
	}
	return []string{"other", "{" + word + "}2"} // a key in another slot, and one in the same
}

// bentMistakes bends each argument of a step's commands: in one place, and in all places that have the same word.
func (s stepStart) bentMistakes() (all []mistake) {
	add := func(what string, commands []kit.Cmd) {
		isSame := func(m mistake) bool { return slices.Equal(m.commands, commands) }
		if !slices.ContainsFunc(all, isSame) {
			all = append(all, mistake{s.name() + ": " + what, commands})
		}
	}
	for i, right := range s.commands {
		for _, at := range argumentsOf(right.Line) {
			word := right.Line[at[0]:at[1]]
			for _, bent := range bendsOf(word, s.inCluster) {
				commands := slices.Clone(s.commands)
				commands[i].Line = right.Line[:at[0]] + bent + right.Line[at[1]:]
				add(commands[i].Input()+" for "+right.Input(), commands)
				add(bent+" for each "+word, bentEverywhere(s.commands, word, bent))
			}
		}
	}
	return all
}

func bentEverywhere(right []kit.Cmd, word, bent string) []kit.Cmd {
	commands := slices.Clone(right)
	for i, c := range right {
		for _, at := range slices.Backward(argumentsOf(c.Line)) {
			if c.Line[at[0]:at[1]] == word {
				commands[i].Line = commands[i].Line[:at[0]] + bent + commands[i].Line[at[1]:]
			}
		}
	}
	return commands
}
