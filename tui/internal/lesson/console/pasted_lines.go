package console

import (
	"net"
	"regexp"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// LeaveMsg reports that "exit" or "quit" was entered outside redis-cli.
type LeaveMsg struct{}

// attachment is what the console was like before a redis-cli line moved its prompt.
type attachment struct {
	targetID        string
	followRedirects bool
}

// defaultPort is in the prompt of every example that doesn't care about the node.
const defaultPort = "6379"

var (
	// cliPromptPattern matches the prompts of redis-cli, also after a node's name: "127.0.0.1:8001[1](TX)> ", "redis> ".
	cliPromptPattern = regexp.MustCompile(`^(?:(?:([\w.-]+) )?((?:\d+\.){3}\d+|localhost|[\w-]+\.lab):(\d+)|redis|not connected)(?:\[\d+\])?(?:\(\w+(?: mode)?\))?>\s*`)
	// ownPromptPattern matches the prompts in the transcript: "node-1[1](TX)> ".
	ownPromptPattern = regexp.MustCompile(`^([\w.-]+)(?:\[\d+\])?(?:\(\w+\))?>(?:\s+|$)`)
	killPattern      = regexp.MustCompile(`^kill\s+(-|\d+(\s|$))`)
)

// inputLine is an entered line without the prompt that was pasted with it.
type inputLine struct {
	text  string // "" for a bare prompt or a comment
	at    int    // the index of the target that gets the prompt
	inCLI bool   // it had a prompt of redis-cli
}

// readLine removes a pasted prompt. A prompt with a node's port selects that node. One with a tutorial's port that is not in this lab
// sends only this line to the node that the tutorial means.
func (m Model) readLine(line string) inputLine {
	in := inputLine{text: line, at: m.targetIndex}
	if found := cliPromptPattern.FindStringSubmatch(line); found != nil && (found[1] == "" || m.indexOfTarget(found[1]) >= 0) {
		in.text, in.inCLI = line[len(found[0]):], true
		meant := view.TutorialNode(found[3])
		switch at := m.indexOfAddr(found[2], found[3]); {
		case at >= 0:
			in.at = at
		case (found[3] != defaultPort || m.Target().Line != nil) && m.indexOfTarget(meant) >= 0 && in.text != "" && !isExit(in.text):
			in.text = "@" + meant + " " + in.text
		}
		return in
	}
	if found := ownPromptPattern.FindStringSubmatch(line); found != nil && m.indexOfTarget(found[1]) >= 0 {
		in.text = strings.TrimSpace("@" + found[1] + " " + line[len(found[0]):])
		return in
	}
	rest, hasPrompt := commands.CutShellPrompt(line)
	if !hasPrompt {
		return in
	}
	verb, _, _ := strings.Cut(rest, " ")
	isCommand := slices.Contains(m.knownCommands, strings.ToLower(verb)) && (verb == strings.ToLower(verb) || verb == strings.ToUpper(verb))
	switch {
	case commands.IsProgramLine(rest), isCommand, isExit(rest), verb == "kill", verb == "clear", strings.HasPrefix(rest, "@"):
		in.text = rest
	case rest == "", strings.HasPrefix(line, "#"):
		in.text = ""
	}
	return in
}

// isReply reports whether a line of a transcript has no prompt.
func isReply(line string) bool {
	_, hasShellPrompt := commands.CutShellPrompt(line)
	isHeading := strings.HasPrefix(line, "#") // as in INFO
	return !hasNodePrompt(line) && (!hasShellPrompt || isHeading)
}

// indexOfAddr returns the index of the node with this address or, failing that, of the only node with this port; otherwise -1.
func (m Model) indexOfAddr(host, port string) int {
	if at := slices.IndexFunc(m.targets, func(t Target) bool { return t.Line == nil && t.isAt(net.JoinHostPort(host, port)) }); at >= 0 {
		return at
	}
	hasPort := func(t Target) bool { return strings.HasSuffix(t.Addr, ":"+port) }
	if at := slices.IndexFunc(m.targets, hasPort); at >= 0 && !slices.ContainsFunc(m.targets[at+1:], hasPort) {
		return at
	}
	return -1
}

func isExit(line string) bool {
	return strings.EqualFold(line, "exit") || strings.EqualFold(line, "quit")
}

// exit ends the redis-cli that was started here or whose prompt was pasted. If there is none, it sends a LeaveMsg.
func (m Model) exit(inCLI bool) (Model, tea.Cmd) {
	if m.attached == nil && !inCLI && len(m.queuedLines) == 0 {
		return m, func() tea.Msg { return LeaveMsg{} }
	}
	m.disconnect(m.Target().ID)
	if before := m.attached; before != nil {
		m.Select(before.targetID)
		m.attached, m.followRedirects = nil, before.followRedirects
	}
	m.Print(i18n.ConsoleLeftCLI.In(m.lang))
	return m, nil
}

func hasNodePrompt(line string) bool {
	return cliPromptPattern.MatchString(line) || ownPromptPattern.MatchString(line)
}

// isForLab reports whether the lab runs a line even if it is typed at a node: a program, or a complete command of the
// lab that Redis doesn't have.
func (m Model) isForLab(line string) bool {
	if m.labIndex() < 0 {
		return false
	}
	if commands.IsProgramLine(line) || killPattern.MatchString(line) {
		return true
	}
	spec, args := commands.Lookup(line)
	if spec.Name == "" || slices.Contains(m.knownCommands, spec.Name) {
		return false
	}
	return strings.EqualFold(m.workingLabLine(spec, args, ""), strings.Join(strings.Fields(line), " "))
}

// addrs returns the addresses of the nodes.
func (m Model) addrs() view.Addrs {
	addrs := view.Addrs{}
	for _, t := range m.targets {
		if t.Line == nil {
			addrs[t.ID] = t.Addr
		}
	}
	return addrs
}

// adviceFor returns what to type instead of a line that a node did not know or could not get, or "".
func (m *Model) adviceFor(msg DoneMsg) string {
	isUnknown := strings.HasPrefix(msg.Output, "(error) ERR unknown command")
	if m.labIndex() < 0 || msg.job != nil || len(msg.args) == 0 || !isUnknown && !msg.unreachable {
		return ""
	}
	if spec, args := commands.Lookup(msg.Line()); spec.Name != "" && !slices.Contains(m.knownCommands, spec.Name) {
		forLab := "@" + m.targets[m.labIndex()].ID + " " + m.workingLabLine(spec, args, msg.Target)
		return i18n.ConsoleLabCommandHint.In(m.lang) + forLab
	}
	if len(msg.args) < 2 || !isDirective(msg.args[0]) || slices.Contains(m.knownCommands, strings.ToLower(msg.args[0])) {
		return ""
	}
	file := "/redis.conf"
	if strings.HasPrefix(msg.Target, string(view.SentinelRole)) {
		file = "/sentinel.conf"
	}
	quoted := "'" + strings.ReplaceAll(msg.Line(), "'", `'\''`) + "'"
	return i18n.ConsoleDirectiveHint.In(m.lang) + "echo " + quoted + " >> " + msg.Target + file
}

// workingLabLine returns a lab command as it was typed at a node if the lab would accept it. Otherwise it returns the command for that
// node, or the usage.
func (m *Model) workingLabLine(spec commands.Spec, args []string, node string) string {
	line := strings.Join(append([]string{spec.Name}, args...), " ")
	names := slices.Concat(m.targetNames(""), m.targets[m.labIndex()].Names, []string{string(view.Master), "*"})
	isStranger := func(word string) bool {
		return !slices.Contains(names, word) && !strings.HasPrefix(word, "key:") && !strings.HasPrefix(word, "slot:")
	}
	switch _, err := commands.Parse(line); {
	case spec.Name == "add-node" && len(args) == 0: // the node that it was typed at is hardly an empty one
		return "new-node"
	case spec.Args == "NODE" && (err != nil || slices.ContainsFunc(args, isStranger)):
		return spec.Name + " " + node
	case err != nil, strings.HasPrefix(spec.Args, "NODE ") && len(args) > 0 && isStranger(args[0]):
		return spec.Usage()
	}
	return line
}

// oneWordDirectives are the common directives without a hyphen in their name.
const oneWordDirectives = "aclfile activedefrag activerehashing appenddirname appendfilename appendfsync appendonly bind daemonize databases " +
	"dbfilename dir hz include logfile loglevel masterauth masteruser maxclients maxmemory pidfile port rdbchecksum rdbcompression " +
	"requirepass supervised timeout unixsocket"

// isDirective reports whether a word looks like a directive of redis.conf. No node may be running that could say for sure.
func isDirective(name string) bool {
	return strings.Contains(strings.Trim(name, "-"), "-") || slices.Contains(strings.Fields(oneWordDirectives), strings.ToLower(name))
}
