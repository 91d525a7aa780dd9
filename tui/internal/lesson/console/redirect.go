package console

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/node/client/dialog"
	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
)

// readRedirect returns where a reply redirects the client, or nil if it does not.
func (c *Client) readRedirect(r resp.Value) *view.Redirect {
	to, ok := dialog.ReadRedirect(r, c.addr)
	if !ok {
		return nil
	}
	return &view.Redirect{Slot: to.Slot, Ask: to.Ask, From: c.addr, To: to.To}
}

// isAt reports whether addr is the target's, by IP address or by host name.
func (t Target) isAt(addr string) bool { return addr == t.Addr || addr == view.NamedAddr(t.ID, t.Addr) }

// followRedirect repeats a command at the node to which it was redirected. Like redis-cli -c, it opens a new connection and stays at
// that node, unless the command was for a single time.
func (m Model) followRedirect(msg DoneMsg) (Model, tea.Cmd) {
	to, c := *msg.Redirect, msg.command
	there := slices.IndexFunc(m.targets, func(t Target) bool { return t.isAt(to.To) })
	if c.redirectCount++; there < 0 || c.redirectCount > dialog.MaxHops {
		m.log.Reply(msg.Output)
		return m.runQueued()
	}
	t := m.targets[there]
	if c.keepsPrompt { // redis-cli mentions a redirection only at its prompt
		code, _, _ := strings.Cut(strings.TrimPrefix(msg.Output, "(error) "), " ")
		m.Print(fmt.Sprintf(i18n.ConsoleFollowed.In(m.lang), code, t.ID))
	} else {
		m.log.Reply(dialog.Redirect{Slot: to.Slot, To: to.To}.String())
		m.targetIndex = there
	}
	m.disconnect(msg.Target)
	m.disconnect(t.ID)
	return m.sendToNode(t, c, to.Ask)
}

func (m *Model) disconnect(id string) {
	if c := m.clients[id]; c != nil {
		c.Close()
		delete(m.clients, id)
	}
}

// parseRedisCLI parses a redis-cli line that the console serves itself, so that the prompt and the picture can follow it: one with only -c,
// a node's address and a command, each optional. ok is false for any other line. at is the target at which it was typed.
func (m Model) parseRedisCLI(at int, line string) (to int, c command, ok bool) {
	args := commands.ProgramWords(line)
	if len(args) == 0 || args[0] != "redis-cli" {
		return at, c, false
	}
	c = command{typed: line, keepsPrompt: true}
	host, port := "", ""
	for args = args[1:]; len(args) > 0 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		switch {
		case args[0] == "-c":
			c.followRedirects = true
		case args[0] == "-h" && len(args) > 1:
			host, args = strings.Replace(args[1], "localhost", "127.0.0.1", 1), args[1:]
		case args[0] == "-p" && len(args) > 1:
			port, args = args[1], args[1:]
		default:
			return at, c, false
		}
	}
	matches := func(t Target) bool {
		ownHost, ownPort, _ := net.SplitHostPort(t.Addr)
		return t.Line == nil && (host+port == t.ID || t.isAt(cmp.Or(host, ownHost)+":"+cmp.Or(port, ownPort)))
	}
	if c.args = args; !matches(m.targets[at]) {
		at = slices.IndexFunc(m.targets, matches)
	}
	namesNode := slices.ContainsFunc(m.targets, func(t Target) bool { // only the lab knows the ID that a name stands for
		return slices.Contains(args, t.ID) || strings.Contains(line, ":"+t.ID+"}")
	})
	return at, c, at >= 0 && !namesNode
}
