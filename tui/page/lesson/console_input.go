package lesson

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/node/resp"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/page"
)

// minPrefixLen is how many letters must match the beginning of a command. Keys that are pressed in quick succession hardly ever do.
const minPrefixLen = 3

// typingTimeout is the pause after which letters no longer belong together. Otherwise p, f and c, each meant as a key, would read like
// PFCOUNT.
const typingTimeout = 2 * time.Second

// keyUndo records what a letter may change before it turns out to belong to a command.
type keyUndo struct {
	switchedLang  bool     // the letter has switched the language
	prevMode      kit.Mode // the mode before the letter
	prevHintCount int      // the number of hints before the letter
}

// catchStrayTyping detects a command that is typed while letters are keys. It moves the command to the console and undoes what the first letters
// did: it closes a menu that they opened, does not count a hint, and restores the language and the mode.
func (m *Model) catchStrayTyping(msg tea.KeyMsg) (cmd tea.Cmd, taken bool) {
	if msg.Type != tea.KeyRunes || len(msg.Runes) != 1 || m.phase == phaseClosing || m.Typing() && !m.watchingConsole() || m.session == nil {
		m.strayLetters = ""
		return nil, false
	}
	if m.strayLetters == "" || time.Since(m.lastLetterAt) > typingTimeout {
		m.strayLetters, m.keyUndos = "", nil
	}
	m.keyUndos = append(m.keyUndos, keyUndo{prevMode: m.mode, prevHintCount: m.currentStepState().effort.hintsAsked})
	m.keyUndos = m.keyUndos[max(0, len(m.keyUndos)-minPrefixLen):] // earlier letters were meant as keys
	m.lastLetterAt = time.Now()
	m.strayLetters += string(msg.Runes)
	last := m.strayLetters
	if runes := []rune(last); len(runes) > minPrefixLen {
		last = string(runes[len(runes)-minPrefixLen:])
	}
	if msg.Runes[0] != '@' && (len([]rune(last)) < minPrefixLen || !m.console.IsCommand(last)) {
		return nil, false
	}
	if msg.Runes[0] == '@' {
		last, m.keyUndos = "@", m.keyUndos[len(m.keyUndos)-1:]
	}
	m.menus, m.strayLetters = nil, ""
	m.setFocus(consolePane)
	m.console.SetLine(last)
	m.setNotice(i18n.TypeInConsole.In(m.common.Lang))
	return m.applyUndo(), true
}

// applyUndo reverts what the first letters did.
func (m *Model) applyUndo() tea.Cmd {
	var cmds []tea.Cmd
	before, lang := m.keyUndos[0], false
	for _, u := range m.keyUndos {
		lang = lang != u.switchedLang
	}
	if lang {
		cmds = append(cmds, page.Send(page.SwitchLang{}))
	}
	changed := m.currentStepState().effort.hintsAsked != before.prevHintCount
	m.currentStepState().effort.hintsAsked = before.prevHintCount
	if m.mode != before.prevMode && !m.busy() && m.phase != phaseLearnersTurn && m.phase != phaseFailed { // in these phases the learner's turn has already begun in the new mode
		m.mode, m.keys, changed = before.prevMode, keysFor(m.common, m.ex, before.prevMode), true
		cmds = append(cmds, page.Send(page.SetMode{Mode: m.mode}))
	}
	if changed && m.phase != phasePredicting {
		m.suggestCommands()
	}
	return tea.Batch(cmds...)
}

// restoreFirstLetter restores the first letter of a command if that letter opened the console: "c", then "onfig".
func (m *Model) restoreFirstLetter() {
	line := m.console.Line()
	switch {
	case !m.consoleJustOpened || len(line) < 2:
	case !m.console.IsCommand(line) && m.console.IsCommand("c"+line):
		m.console.SetLine("c" + line)
		m.consoleJustOpened = false
	case !m.console.IsCommand(line) || strings.Contains(line, " "):
		m.consoleJustOpened = false
	}
}

// Interrupt handles ctrl+c. In the console it cancels a command or clears the line. Elsewhere it asks whether to leave, and a second ctrl+c ends the program.
func (m *Model) Interrupt() tea.Cmd {
	m.notice = ""
	switch {
	case m.phase == phaseClosing || len(m.menus) > 0 && m.menus[len(m.menus)-1].asksToLeave:
		return page.Send(page.Quit{})
	case m.pager != nil:
		m.pager = nil
	case len(m.menus) > 0:
		m.menus = nil
	case m.inspector != nil:
		return m.handleInspectorKey(tea.KeyMsg{Type: tea.KeyEsc})
	case m.session == nil || m.phase == phaseFinished:
		return m.leave()
	case m.focus != consolePane || m.watchingConsole(): // it asks even where q does not, because the key may have been meant for something else
		m.askToLeave()
	case m.console.Cancel():
	case m.console.Empty():
		m.setNotice(i18n.EmptyLineHint.In(m.common.Lang))
	default:
		m.console.SetLine("")
	}
	return nil
}

// labTarget returns the lab as a target of the console.
func (m *Model) labTarget() console.Target {
	t := console.Target{ID: kit.LabNode, Line: m.session.RunLabCommand, Names: m.topologySpec.Places()}
	if s, ok := m.session.(interface{ Completions(_, _ string) []string }); ok {
		t.Complete = s.Completions
	}
	return t
}

// commandNamesMsg lists the commands that the lab's nodes know.
type commandNamesMsg []string

// fetchCommandNames asks a node for its command names. They serve completion, and help to detect commands typed outside the console.
func (m *Model) fetchCommandNames() tea.Cmd {
	gen, s, life := m.sessionToken, m.session, m.ctx
	nodes := m.topologySpec.Nodes
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		for _, n := range nodes { // use the first node that is up and keeps data
			if n.Sentinel {
				continue
			}
			if names := replyStrings(listReply(ctx, s, n.ID, "COMMAND", "LIST")); len(names) > 0 {
				if slices.ContainsFunc(nodes, func(n lab.NodeSpec) bool { return n.Sentinel }) {
					names = append(names, "sentinel") // nodes with data don't list it
				}
				return sessionMsg{gen, commandNamesMsg(names)}
			}
		}
		return nil
	}
}

// scanCount is how many keys SCAN examines to find matching ones.
const scanCount = "10000"

// scanKeys lists a node's keys that begin with prefix.
func scanKeys(ctx context.Context, s Session, node, prefix string) []string {
	ctx, cancel := context.WithTimeout(ctx, viewTimeout)
	defer cancel()
	literal := strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(prefix)
	found := listReply(ctx, s, node, "SCAN", "0", "MATCH", literal+"*", "COUNT", scanCount)
	if len(found) != 2 { // a cursor and the keys
		return nil
	}
	return replyStrings(found[1].Items)
}

// listReply returns the items of a node's reply, or nil if the reply is not a list.
func listReply(ctx context.Context, s Session, node string, command ...string) []resp.Value {
	replies, err := s.Probe(ctx, node, command)
	if err != nil || len(replies) != 1 {
		return nil
	}
	return replies[0].Items
}

func replyStrings(list []resp.Value) (out []string) {
	for _, v := range list {
		out = append(out, v.Text)
	}
	return out
}
