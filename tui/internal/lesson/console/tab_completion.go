package console

import (
	"context"
	"path"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/node/resp"
)

// Keys lists the keys of a node that begin with prefix.
type Keys func(ctx context.Context, node, prefix string) []string

// Know sets what tab completes: command names, as COMMAND LIST returns them, and a function that finds keys.
func (m *Model) Know(commands []string, keys Keys) {
	m.knownCommands, m.listKeys = commands, keys
}

// completionMsg has the words that could complete a line.
type completionMsg struct {
	line        string
	words       []string
	areCommands bool // the words are commands, which may be written in either case
}

// Complete completes the word before the cursor: a command, a node's name or a key. The returned command looks for keys
// in the background; it is nil if that is not necessary.
func (m *Model) Complete() tea.Cmd {
	if m.Continuing() { // the tab is probably the indentation of a pasted line
		*m, _ = m.editInput(tea.KeyMsg{Type: tea.KeySpace, Runes: []rune{' '}})
		return nil
	}
	line := string([]rune(m.input.Value())[:m.input.Position()])
	words, target := strings.Fields(line), m.Target()
	if len(words) == 0 || strings.HasSuffix(line, " ") { // the line may consist of other spaces, such as a full-width one
		words = append(words, "")
	}
	if strings.HasPrefix(words[0], "@") {
		if len(words) == 1 {
			m.applyCompletion(completionMsg{line: line, words: m.targetNames("@")})
			return nil
		}
		at := slices.IndexFunc(m.targets, func(t Target) bool { return "@"+t.ID == words[0] || "@"+t.Role == words[0] })
		if at < 0 {
			return nil
		}
		target, words = m.targets[at], words[1:]
	}
	switch text, at := strings.Join(words, " "), m.labIndex(); {
	case m.Asking():
		return m.completeProgram(line, target, "redis-cli --cluster-to "+text) // the answers worth completing are IDs
	case at >= 0 && len(words) > 1 && commands.IsProgramLine(text):
		return m.completeProgram(line, target, text)
	case len(words) == 1 && strings.HasPrefix(path.Base(text), "red"):
		dir, _ := path.Split(text)
		m.applyCompletion(completionMsg{line: line, words: strings.Fields(dir + strings.Join(commands.Programs(), " "+dir))})
	case target.Line != nil:
		m.applyCompletion(completionMsg{line: line, words: m.labCompletions(words[:len(words)-1], target.Names)})
	case len(words) == 1:
		m.applyCompletion(completionMsg{line, m.commandNames(""), true})
	case len(words) == 2 && len(m.commandNames(words[0])) > 0:
		m.applyCompletion(completionMsg{line, m.commandNames(words[0]), true})
	case m.listKeys != nil:
		find, node, prefix := m.listKeys, target.ID, words[len(words)-1]
		return func() tea.Msg {
			found := find(context.Background(), node, prefix)
			for i := range found {
				found[i] = resp.Word(found[i])
			}
			return completionMsg{line: line, words: found}
		}
	}
	return nil
}

// completeProgram asks the lab for the words that can end a program line.
func (m *Model) completeProgram(line string, at Target, program string) tea.Cmd {
	complete := m.targets[m.labIndex()].Complete
	if complete == nil {
		return nil
	}
	if at.Line != nil {
		at.ID = ""
	}
	return func() tea.Msg { return completionMsg{line: line, words: complete(at.ID, program)} }
}

// targetNames returns the IDs of all targets, with mark before each.
func (m *Model) targetNames(mark string) (out []string) {
	for _, t := range m.targets {
		out = append(out, mark+t.ID)
	}
	return out
}

// nodesFor returns the nodes that a command for the lab may name. There is no point in ending a node twice.
func (m *Model) nodesFor(command string) (ids []string) {
	spec, _ := commands.Lookup(command)
	for _, t := range m.targets {
		if t.Line == nil && (!t.HasEnded || !spec.EndsNode) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// labCompletions returns the words that can follow others in a line for the lab: first a command, then nodes, the other names, and the
// literal words in the command's usage.
func (m *Model) labCompletions(before, names []string) (words []string) {
	if len(before) > 0 {
		words = slices.Concat(m.nodesFor(before[0]), names, []string{"master"})
	}
	for _, usage := range lab.Usage() {
		parts := strings.FieldsFunc(usage, func(r rune) bool { return strings.ContainsRune(" |[]", r) })
		switch {
		case len(before) == 0:
			words = append(words, parts[0])
		case before[0] == parts[0] && (len(before) > 1 || !strings.HasPrefix(usage, parts[0]+" NODE ")):
			words = append(words, slices.DeleteFunc(parts[1:], func(w string) bool { return w != strings.ToLower(w) || w == "..." })...)
		}
	}
	return words
}

// commandNames returns all commands or, if of is set, the subcommands of that command.
func (m *Model) commandNames(of string) (out []string) {
	for _, name := range m.knownCommands {
		before, after, sub := strings.Cut(name, "|")
		switch {
		case of == "" && !sub:
			out = append(out, name)
		case of != "" && sub && strings.EqualFold(before, of):
			out = append(out, after)
		}
	}
	return out
}

// KnowsCommands reports whether Know has been called.
func (m *Model) KnowsCommands() bool { return m.knownCommands != nil }

// applyCompletion adds the part that all matching words share. If they share no more than was typed, it lists them.
func (m *Model) applyCompletion(msg completionMsg) {
	value, at := []rune(m.input.Value()), m.input.Position()
	if string(value[:min(at, len(value))]) != msg.line { // the learner has typed more in the meantime
		return
	}
	typed := msg.line[strings.LastIndex(msg.line, " ")+1:]
	var fit []string
	for _, w := range msg.words {
		if len(w) >= len(typed) && strings.EqualFold(w[:len(typed)], typed) {
			fit = append(fit, w)
		}
	}
	slices.Sort(fit)
	fit = slices.Compact(fit)
	if len(fit) == 0 {
		return
	}
	more := ""
	if all := commonPrefix(fit); len(all) > len(typed) { // words that differ in case may share less than was typed
		more = all[len(typed):]
	}
	if msg.areCommands && typed != strings.ToLower(typed) {
		more = strings.ToUpper(more)
	}
	switch {
	case len(fit) == 1 && !strings.HasSuffix(fit[0], "/"):
		more += " "
	case more == "":
		m.Print(strings.Join(fit, "  "))
	}
	rest := string(value[at:])
	m.input.SetValue(msg.line + more + rest)
	m.input.SetCursor(at + len([]rune(more)))
}

// commonPrefix returns the beginning that all words share. words must be sorted.
func commonPrefix(words []string) string {
	first, last := words[0], words[len(words)-1] // in a sorted list, what the first and the last word share is shared by all
	n := 0
	for n < min(len(first), len(last)) && first[n] == last[n] {
		n++
	}
	return strings.ToValidUTF8(first[:n], "")
}
