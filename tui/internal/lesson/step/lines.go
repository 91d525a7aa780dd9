package step

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/lab/commands"
)

// stepLine is a line that a step or a repair asks for.
type stepLine struct {
	kit.Cmd
	isDone     bool
	doneAs     kit.Cmd // the roles in a line may change afterwards
	isInferred bool    // it counts as done, but wasn't seen as it stands and in its turn
	wasEarly   bool    // it was sent before its turn
	isAhead    bool    // and that counts, since its order doesn't matter
	wasDue     bool    // its nodes were seen in another state than the one that it leads to
	hasWorked  bool    // they were seen in that state after it was done
}

// stepLines are such lines in their order. Those that are done come first.
type stepLines []stepLine

// withCommands returns the lines with new texts.
func (lines stepLines) withCommands(cmds []kit.Cmd) stepLines {
	updated := make(stepLines, len(cmds))
	copy(updated, lines)
	for i, c := range cmds {
		updated[i].wasDue = updated[i].wasDue && updated[i].Cmd == c
		updated[i].Cmd = c
	}
	return updated
}

func (lines stepLines) commands() (cmds []kit.Cmd) {
	for _, l := range lines {
		cmds = append(cmds, l.Cmd)
	}
	return cmds
}

// unsent is like commands, without the lines that were sent ahead.
func (lines stepLines) unsent() []kit.Cmd {
	return slices.DeleteFunc(slices.Clone(lines), func(l stepLine) bool { return l.isAhead }).commands()
}

// open returns the lines that are left.
func (lines stepLines) open() stepLines { return lines[lines.doneCount():] }

func (lines stepLines) doneCount() (n int) {
	for n < len(lines) && lines[n].isDone {
		n++
	}
	return n
}

// finishNext marks the first open line as done, and any after it that were sent ahead.
func (lines stepLines) finishNext() {
	next := &lines.open()[0]
	next.isDone, next.doneAs = true, next.Cmd
	if open := lines.open(); len(open) > 0 && open[0].isAhead {
		open[0].isInferred = true
		lines.finishNext()
	}
}

// reopenFrom marks the line with an index, and all after it, as open.
func (lines stepLines) reopenFrom(index int) {
	for i := index; i < len(lines); i++ {
		lines[i] = stepLine{Cmd: lines[i].Cmd}
	}
}

// nextGroup returns the open lines that one key sends. Once a line has started a timeout, all later ones race it.
func (lines stepLines) nextGroup(hasAutoFailover bool) stepLines {
	startsTimeout := func(l stepLine) bool {
		spec := LabSpec(l.Cmd)
		if spec.EndsNode {
			return hasAutoFailover
		}
		return spec.Undo != "" || spec.Name == "wait"
	}
	from := lines.doneCount()
	for end := from + 1; end < len(lines); end++ {
		isRacing := slices.ContainsFunc(lines[:end], startsTimeout)
		if !isRacing && !mustFollowAtOnce(lines[end-1].Cmd, lines[end].Cmd, hasAutoFailover) {
			return lines[from:end]
		}
	}
	return lines[from:]
}

// mustFollowAtOnce reports whether the second line is meant for a state that the first leaves for a moment only.
func mustFollowAtOnce(first, second kit.Cmd, hasAutoFailover bool) bool {
	switch {
	case LabSpec(second).Name == "wait":
		return true
	case StartsServers(first.Line): // a node that returns is soon given a new role
		return hasAutoFailover && second.Node != kit.LabNode
	case verbOf(first) == "replicaof": // a write during the sync, or there and back
		return verbOf(second) == "set" || verbOf(second) == "replicaof" && second.Node == first.Node
	}
	return false
}

// LabSpec returns the lab's command in a line, or the zero value.
func LabSpec(c kit.Cmd) (spec commands.Spec) {
	if c.Node == kit.LabNode {
		spec, _ = commands.Lookup(c.Line)
	}
	return spec
}

// followNodes finishes the next lines if their nodes have got into the state that they lead to. So it doesn't matter
// how or from where the learner kills or starts a node.
func (lines stepLines) followNodes(nodes Nodes) {
	for i := lines.doneCount(); i < len(lines); i++ {
		switch {
		case !nodes.Effect(lines[i].Cmd).Holds:
			lines[i].wasDue = true
		case lines[i].wasDue && i == lines.doneCount():
			lines.finishNext()
		}
	}
}

// noteEffects records which of the lines that are done have changed the state of their nodes.
func (lines stepLines) noteEffects(nodes Nodes) {
	for i := range lines.doneCount() {
		lines[i].hasWorked = lines[i].hasWorked || nodes.Effect(lines[i].doneAs).Holds
	}
}

// firstUndone returns the index of the first line whose nodes have left the state that it led to, although no later
// line asks for that. It returns -1 if there is none.
func (lines stepLines) firstUndone(nodes Nodes) int {
	for i, line := range lines {
		if !line.hasWorked {
			continue
		}
		effect := nodes.Effect(line.doneAs)
		isItsNode := func(id string) bool { return slices.Contains(effect.Nodes, id) }
		changesThem := func(later stepLine) bool {
			sharesNode := slices.ContainsFunc(nodes.Effect(later.Cmd).Nodes, isItsNode)
			return sharesNode || slices.Contains(wordsOf(later.Cmd), "shutdown")
		}
		if !effect.Holds && !slices.ContainsFunc(lines[i+1:], changesThem) {
			return i
		}
	}
	return -1
}
