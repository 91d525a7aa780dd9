package lesson

import (
	"context"
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/ui/i18n"
)

// consoleModel is the console, connected to the lab.
type consoleModel struct {
	console.Model
	common *page.Common
	run    *labRun
	log    *transcript.Log

	hasExplainedRedirects bool
}

func (m *consoleModel) reset(gate console.Gate) {
	m.Model = console.New(m.run.dialNode, m.common.Lang, m.log)
	m.SetGate(gate)
}

// send runs the lines that wait, and then these.
func (m *consoleModel) send(lines ...string) tea.Cmd { return m.run.tagWithSession(m.Send(lines...)) }

// Update handles keys, replies and the names of commands.
func (m *consoleModel) Update(msg tea.Msg) (cmd tea.Cmd) {
	if names, ok := msg.(commandNamesMsg); ok {
		s := m.run.session
		m.Know(names, func(ctx context.Context, node, prefix string) []string { return scanKeys(ctx, s, node, prefix) })
		return nil
	}
	m.Model, cmd = m.Model.Update(msg)
	return m.run.tagWithSession(cmd)
}

// adviseOnReply says how to follow a redirection that no step has asked for, and where the menu's letters go.
func (m *Model) adviseOnReply(msg console.DoneMsg) {
	c, lang := m.console, m.common.Lang
	isOwnIdea := m.step.Lesson().Free || m.step.IsPassed()
	if msg.Redirect != nil && isOwnIdea && !c.Busy() && !c.hasExplainedRedirects {
		c.Print(i18n.ConsoleRedirectsNotFollowed.In(lang))
		c.hasExplainedRedirects = true
	}
	line := msg.Line()
	for _, b := range m.step.keys() {
		if b.Help().Key == line {
			c.Print(fmt.Sprintf(i18n.LetterNeedsSlash.In(lang), line, b.Label(lang)))
		}
	}
}

// setNodes makes the nodes and the lab the targets of commands. places are the names that commands for the lab may use.
func (m *consoleModel) setNodes(nodes []view.NodeView, places []string) {
	targets := make([]console.Target, 0, len(nodes)+1)
	for _, n := range nodes {
		t := console.Target{ID: n.ID, Addr: n.Addr, HasEnded: n.Ended()}
		if n.State == view.StateUp && !n.Silent { // a node that is down is shown with its last role
			t.Role = string(n.Role)
		}
		targets = append(targets, t)
	}
	t := console.Target{ID: kit.LabNode, Line: m.run.session.RunLabCommand, Names: places}
	if s, ok := m.run.session.(interface{ Completions(_, _ string) []string }); ok {
		t.Complete = s.Completions
	}
	m.SetTargets(append(targets, t))
}

// leaveDeadNode moves the prompt to the first node that answers, if its own node has ended.
func (m *consoleModel) leaveDeadNode(v view.View) {
	if i := slices.IndexFunc(v.Nodes, view.NodeView.Answers); i >= 0 && v.Node(m.Target().ID).Ended() {
		m.Select(v.Nodes[i].ID)
	}
}

// commandNamesMsg lists the commands that the lab's nodes know.
type commandNamesMsg []string

// fetchCommandNames asks a node for its command names. They serve completion.
func (m *consoleModel) fetchCommandNames(nodes []backend.NodeSpec) tea.Cmd {
	return m.run.query(func(ctx context.Context, s Session) tea.Msg {
		for _, n := range nodes { // use the first node that is up and keeps data
			if n.Sentinel {
				continue
			}
			if names := listReply(ctx, s, n.ID, "COMMAND", "LIST").Strings(); len(names) > 0 {
				if slices.ContainsFunc(nodes, func(n backend.NodeSpec) bool { return n.Sentinel }) {
					names = append(names, "sentinel") // nodes with data don't list it
				}
				return commandNamesMsg(names)
			}
		}
		return nil
	})
}

// scanCount is how many keys SCAN examines to find matching ones.
const scanCount = "10000"

// scanKeys lists a node's keys that begin with prefix.
func scanKeys(ctx context.Context, s Session, node, prefix string) []string {
	ctx, cancel := context.WithTimeout(ctx, viewTimeout)
	defer cancel()
	literal := strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(prefix)
	found := listReply(ctx, s, node, "SCAN", "0", "MATCH", literal+"*", "COUNT", scanCount).Items
	if len(found) != 2 { // a cursor and the keys
		return nil
	}
	return found[1].Strings()
}

// listReply returns a node's reply to a command that lists something. After a failure, it has no items.
func listReply(ctx context.Context, s Session, node string, command ...string) resp.Value {
	replies, err := s.Probe(ctx, node, command)
	if err != nil || len(replies) != 1 {
		return resp.Value{}
	}
	return replies[0]
}

// printContainerHint prints in the console how to reach the nodes from outside, if the program runs in a container.
func (m *consoleModel) printContainerHint() {
	if m.common.Container == "" {
		return
	}
	m.Print(i18n.ContainerNodesHint.In(m.common.Lang) + "\n" + container.ExecCommandLine(m.common.Container, "redis-cli -p PORT"))
}
