package sweep

import (
	"fmt"
	"regexp"
	"strings"

	"redislab/lab/base/lists"
)

// anyNode stands in a case's name for a node that changes from run to run.
const anyNode = "any-node"

// labelsOf returns how the names of each command's cases begin: "node-1,SET,2". A command that goes to one node with
// several keys is named with its key, if a second run has used that key too.
func labelsOf(commands, again []point) (labels []string) {
	for i, p := range commands {
		node, command := p.node, p.command
		if changesSlots(p.command, commands, again) {
			node = anyNode
		}
		isNamesake := func(other point) bool {
			return other.command == p.command && (node == anyNode || other.node == node)
		}
		hasSameKey := func(other point) bool { return isNamesake(other) && other.key == p.key }
		uses, counted := count(commands, hasSameKey), isNamesake
		if command != "MULTI" && uses < count(commands, isNamesake) && uses == count(again, hasSameKey) {
			command, counted = fmt.Sprintf("%s %.40s", command, p.key), hasSameKey
		}
		labels = append(labels, fmt.Sprintf("%s,%s,%d", node, forName(command), count(commands[:i+1], counted)))
	}
	return labels
}

func count(commands []point, matches func(point) bool) int {
	return len(lists.Filter(commands, matches))
}

// awkwardInNames matches what go test -run or a shell would need escaped.
var awkwardInNames = regexp.MustCompile(`[^\pL\pN:_-]+`)

func forName(text string) string { return awkwardInNames.ReplaceAllString(text, "_") }

// uniqueName numbers equal names as package testing does. Long keys may differ only in what a name leaves out.
func uniqueName(name string, uses map[string]int) string {
	uses[name]++
	if uses[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s#%02d", name, uses[name]-1)
}

// caseNamePattern matches a case's whole name. Its groups are the prefix, the command with its key, and the fault.
var caseNamePattern = regexp.MustCompile(`^(` + loadedPrefix + `)?[^,]+,([^,]+),\d+,([a-z-]+)(#\d+)?$`)

// namesFor returns the names under which go test -run may select the case. A name that no case has comes from a run
// with other keys or nodes, so it selects all cases with its command and its fault.
func (s strike) namesFor(strayNames []string) []string {
	names := []string{s.name}
	for _, stray := range strayNames {
		parts := caseNamePattern.FindStringSubmatch(stray)
		isOnItsPath := (parts[1] != "") == strings.HasPrefix(s.name, loadedPrefix)
		if isOnItsPath && strings.HasPrefix(parts[2]+"_", forName(s.command)+"_") && Fault(parts[3]) == s.kind.name {
			names = append(names, stray+"/"+s.name)
		}
	}
	return names
}
