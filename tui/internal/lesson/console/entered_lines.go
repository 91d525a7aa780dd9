package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// Gate is asked just before a line runs, which it gets as Resolve returns it. If it returns false, the line and all
// later ones wait until Send is called.
type Gate func(kit.Cmd) bool

// SetGate sets the gate.
func (m *Model) SetGate(g Gate) { m.gate = g }

// Waiting returns the lines that were entered and have not begun.
func (m Model) Waiting() []string { return m.queuedLines }

// TakeWaiting removes and returns these lines.
func (m *Model) TakeWaiting() (lines []string) {
	lines, m.queuedLines = m.queuedLines, nil
	return lines
}

// DropWaiting gives these lines up, and says so. They stay in the history.
func (m *Model) DropWaiting() {
	for _, line := range m.TakeWaiting() {
		m.history.Add(line)
		m.Print(fmt.Sprintf(i18n.LineNotSent.In(m.lang), line))
	}
}

// Streaming reports whether the console prints messages until it is interrupted.
func (m Model) Streaming() bool { return m.streaming }

// Send runs the lines that wait, and then these, as if they were typed.
func (m *Model) Send(lines ...string) (cmd tea.Cmd) {
	m.queuedLines = slices.Concat(m.queuedLines, lines)
	*m, cmd = m.runQueued()
	return cmd
}

// submit runs the input line or, while another one is running, keeps it for later. If the command is incomplete, the
// next line continues it. That also holds for typed lines, since some terminals paste as if the text were typed.
func (m Model) submit() (Model, tea.Cmd) {
	m.log.Follow()
	lines := m.earlierLines.with(m.input.Value())
	if lines.isTooLong() { // it stays, or its remaining lines would run by themselves
		m.Print(i18n.ConsolePasteTooLong.In(m.lang))
		return m, nil
	}
	line, isComplete := m.join(lines)
	m.SetLine("")
	if !isComplete {
		m.earlierLines = lines
		return m, nil
	}
	cmd := m.Send(line)
	return m, cmd
}

// runQueued runs the lines that were entered, one after the other.
func (m Model) runQueued() (_ Model, cmd tea.Cmd) {
	for cmd == nil && !m.Busy() && len(m.queuedLines) > 0 && len(m.targets) > 0 {
		line := m.queuedLines[0]
		if line != "" && m.gate != nil && !m.gate(m.Resolve(line)) {
			break
		}
		m.queuedLines = m.queuedLines[1:]
		if line != "" {
			m, cmd = m.execLine(line)
		}
	}
	return m, cmd
}

// addressedLine is a line with the target at which it is typed.
type addressedLine struct {
	at      int
	text    string
	isNamed bool   // it began with "@" and the target's name
	problem string // why that name leads to no target
}

func (m Model) address(in inputLine) addressedLine {
	rest, isNamed := strings.CutPrefix(in.text, "@")
	if !isNamed {
		return addressedLine{at: in.at, text: m.fromProse(in.text)}
	}
	name, text, _ := strings.Cut(rest, " ")
	at, problem := m.findTarget(name)
	return addressedLine{at, m.fromProse(strings.TrimSpace(text)), true, problem}
}

// fromProse returns the line for "Kill node-1" or "start node-1", as lessons put it, and any other line as it is.
// Unlike the lab's restart, the program leaves a running node alone.
func (m Model) fromProse(line string) string {
	words := strings.Fields(strings.ToLower(line))
	switch {
	case len(words) != 2 || m.addrs()[words[1]] == "":
		return line
	case m.isForLab(strings.ToLower(line)):
		return strings.ToLower(line)
	case words[0] != "start":
		return line
	case strings.HasPrefix(words[1], string(view.SentinelRole)):
		return "redis-sentinel " + words[1] + "/sentinel.conf"
	}
	return "redis-server " + words[1] + "/redis.conf"
}

// Resolve returns what a line would send, and to whom. So "@node-2 GET k" and "redis-cli -p 7002 GET k" have the same
// result. A line that reaches nobody has no node.
func (m Model) Resolve(line string) kit.Cmd {
	to := m.address(m.readLine(line))
	if to.problem != "" || len(m.targets) == 0 {
		return kit.Cmd{Line: line}
	}
	at, c, isPlainCLI := m.parseRedisCLI(to.at, to.text)
	switch {
	case isPlainCLI && len(c.args) > 0:
		return kit.At(m.targets[at].ID, c.words())
	case m.targets[to.at].Line != nil || m.isForLab(to.text):
		return kit.AtLab(to.text)
	case c.parse(to.text) == nil:
		return kit.At(m.targets[to.at].ID, c.words())
	}
	return kit.At(m.targets[to.at].ID, to.text)
}

// execLine runs a line. "@node-2 GET k" sends one command there, and the prompt stays where it is. "@node-2" alone
// moves the prompt.
func (m Model) execLine(line string) (Model, tea.Cmd) {
	m.history.Add(line)
	in := m.readLine(line)
	m.targetIndex = in.at
	to := m.address(in)
	m.log.Add(m.echo(line, to))
	switch {
	case to.problem != "":
		m.log.Reply("(error) " + to.problem)
	case isExit(in.text):
		return m.exit(in.inCLI)
	case to.text == "":
		m.targetIndex = to.at
	default:
		return m.startLine(to)
	}
	return m, nil
}

// echo returns a line for the transcript, after the prompt of whoever gets it.
func (m Model) echo(line string, to addressedLine) transcript.Command {
	switch {
	case to.problem != "" || to.text == "":
		return transcript.Command{Prompt: m.Prompt(), Line: line}
	case commands.IsProgramLine(to.text):
		return transcript.Command{Prompt: "$ ", Line: to.text}
	case m.isForLab(to.text):
		to.at = m.labIndex()
	}
	return transcript.Command{Prompt: m.promptOf(m.targets[to.at]), Line: to.text}
}

// startLine runs a line in the background.
func (m Model) startLine(line addressedLine) (Model, tea.Cmd) {
	if err := commands.CheckBraces(line.text); err != nil {
		m.log.Reply("(error) " + say.In(m.lang, err))
		return m, nil
	}
	at, c := line.at, command{keepsPrompt: line.isNamed, followRedirects: m.followRedirects}
	to, cli, isPlainCLI := m.parseRedisCLI(at, line.text)
	isForLab := m.targets[at].Line != nil || m.isForLab(line.text)
	switch {
	case isPlainCLI && len(cli.args) == 0:
		m.attach(to, cli.followRedirects)
		return m, nil
	case isPlainCLI:
		at, c = to, cli
	case isForLab && strings.Contains(line.text, "\n"): // a scenario couldn't record it
		m.log.Reply("(error) " + i18n.ConsoleLineBreakInQuotes.In(m.lang))
		return m, nil
	case isForLab:
		return m.sendToLab(m.targets[m.labIndex()], at, line.text)
	default:
		if err := c.parse(line.text); err != nil {
			m.log.Reply(say.In(m.lang, err))
			return m, nil
		}
	}
	if strings.EqualFold(c.args[0], "clear") {
		m.log.NewPage()
		return m, nil
	}
	if err := m.addrs().CheckPeer(c.args); err != nil {
		m.log.Reply("(error) " + say.In(m.lang, err))
		return m, nil
	}
	return m.sendToNode(m.targets[at], c, false)
}

// attach moves the prompt to the target with an index, as redis-cli without a command does.
func (m *Model) attach(to int, followRedirects bool) {
	m.attached = cmp.Or(m.attached, &attachment{m.Target().ID, m.followRedirects})
	m.targetIndex, m.followRedirects = to, followRedirects
	if followRedirects {
		m.Print(i18n.ConsoleFollowsRedirects.In(m.lang))
	} else {
		m.Print(i18n.ConsoleRedirectsNotFollowed.In(m.lang))
	}
}

// IsUnused reports whether nothing has been typed yet.
func (m Model) IsUnused() bool { return m.Empty() && len(m.history.lines) == 0 }

// InputFor returns what to type at the present prompt for a command.
func (m Model) InputFor(c kit.Cmd) string {
	if c.Node == m.Target().ID {
		return c.Line
	}
	return c.Input()
}
