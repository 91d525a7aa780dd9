package console

import (
	"context"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// Target is something that accepts typed lines: a node, or the lab if Line is set.
type Target struct {
	ID, Addr string
	Role     string // its current role, "" if unknown; a line may name the target by its role too
	HasEnded bool   // the node is killed or stopped
	Line     func(ctx context.Context, line string) (string, error)
	Names    []string // what a line for the lab may name beside nodes: zones and hosts

	Complete func(node, line string) []string // see commands.Part.Shell; may be nil
}

// Model is the console: a prompt at one of several targets. It writes commands and replies to a transcript.
type Model struct {
	lang        say.Lang
	dial        Dialer
	targets     []Target
	targetIndex int
	clients     map[string]*Client
	input       textinput.Model
	history     History
	log         *transcript.Log
	gate        Gate        // nil lets all lines run
	hidesState  func() bool // see HideStateWhile; may be nil

	earlierLines commandLines // of a command that continues in the input line

	busyTargetID    string   // ID of the target that is working on a line; "" if none
	queuedLines     []string // lines that were entered meanwhile, and are next
	foreground      *job     // the job that has the prompt; nil if none
	background      []*job
	streaming       bool
	followRedirects bool        // follow MOVED and ASK, as redis-cli -c does
	attached        *attachment // nil unless a redis-cli line has moved the prompt
	cancel          context.CancelFunc
	knownCommands   []string
	listKeys        Keys
}

// DoneMsg reports that a target has answered a line.
type DoneMsg struct {
	Target, Output string
	Redirect       *view.Redirect // where the reply redirects the client, or nil
	GivenUp        bool           // the learner has cancelled the command
	MayRunLater    bool           // at a node, since it had been sent by then
	streaming      bool
	unreachable    bool // the node refused the connection
	job            *job // nil for a command at a node
	isPrinted      bool // Output was printed as it came
	command
}

// Line returns the command that was sent.
func (d DoneMsg) Line() string {
	if d.job != nil {
		return d.typed
	}
	return d.words()
}

// words returns the arguments as one line, quoted where necessary.
func (c command) words() string {
	words := make([]string, len(c.args))
	for i, a := range c.args {
		words[i] = resp.Word(a)
	}
	return strings.Join(words, " ")
}

// command is a typed command. It stays the same while redirections lead it from node to node.
type command struct {
	args            []string
	filter          replyFilter
	typed           string // the whole line, without a target
	keepsPrompt     bool   // the line named its target, so the prompt stays where it is
	followRedirects bool   // follow MOVED and ASK
	redirectCount   int    // number of redirections followed so far
}

type streamMsg struct {
	target, output string
	err            error
	filter         replyFilter
}

// New returns a console that connects with dial.
func New(dial Dialer, lang say.Lang, log *transcript.Log) Model {
	return Model{lang: lang, dial: dial, clients: map[string]*Client{}, input: newInput(), log: log}
}

// SetLang sets the language of what the console says from now on.
func (m *Model) SetLang(lang say.Lang) { m.lang = lang }

// Empty reports whether no command has been begun.
func (m Model) Empty() bool { return m.input.Value() == "" && !m.Continuing() }

// Continuing reports whether the input line continues a command, for example after a backslash.
func (m Model) Continuing() bool { return len(m.earlierLines) > 0 }

// Line returns the text in the input line, after any lines that it continues.
func (m Model) Line() string { return append(slices.Clip(m.earlierLines), m.input.Value()).String() }

// Busy reports whether a command is running or a stream is being read.
func (m Model) Busy() bool { return m.busyTargetID != "" }

// SetTargets sets the possible targets. The current target stays selected if its ID is still there. A target with a new
// address gets a new connection.
func (m *Model) SetTargets(ts []Target) {
	current := m.Target().ID
	for _, t := range ts {
		if c := m.clients[t.ID]; c != nil && c.addr != t.Addr {
			m.disconnect(t.ID)
		}
	}
	m.targets, m.targetIndex = ts, 0
	m.Select(current)
}

// Target returns the target that lines go to.
func (m Model) Target() Target {
	if m.targetIndex < len(m.targets) {
		return m.targets[m.targetIndex]
	}
	return Target{}
}

// Select makes the target with this ID the current one. It returns false if there is none.
func (m *Model) Select(id string) bool {
	at := m.indexOfTarget(id)
	if at >= 0 {
		m.targetIndex = at
	}
	return at >= 0
}

// findTarget returns the index of a target by its ID, or by its role if no other target has the same one. If it fails, it returns the
// reason.
func (m Model) findTarget(name string) (at int, problem string) {
	if at := m.indexOfTarget(name); at >= 0 {
		return at, ""
	}
	var ids []string
	for _, t := range m.targets {
		if t.Role != "" && t.Role == name {
			ids = append(ids, t.ID)
		}
	}
	if len(ids) == 1 {
		return m.indexOfTarget(ids[0]), ""
	}
	return 0, m.whyNoTarget(name, ids)
}

// indexOfTarget returns the index of the target with this ID, or -1.
func (m Model) indexOfTarget(id string) int {
	return slices.IndexFunc(m.targets, func(t Target) bool { return t.ID == id })
}

// labIndex returns the index of the lab among the targets, or -1.
func (m Model) labIndex() int {
	return slices.IndexFunc(m.targets, func(t Target) bool { return t.Line != nil })
}

// Close closes all connections and cancels running commands.
func (m *Model) Close() {
	if m.cancel != nil {
		m.cancel()
	}
	for _, j := range m.background {
		j.cancel()
	}
	for _, c := range m.clients {
		c.Close()
	}
}

// Update handles the console's own messages and keys.
func (m Model) Update(msg tea.Msg) (next Model, _ tea.Cmd) {
	defer next.serveQuestions()
	switch msg := msg.(type) {
	case jobMsg:
		m.printOutput(msg.job, false)
		return m, msg.job.wait
	case DoneMsg:
		return m.handleDone(msg)
	case streamMsg:
		return m.handleStream(msg)
	case completionMsg:
		m.applyCompletion(msg)
	case tea.KeyMsg:
		return m.handleKey(msg)
	}
	return m, nil
}

// editInput passes a message on to the input line.
func (m Model) editInput(msg tea.Msg) (Model, tea.Cmd) {
	var cmd tea.Cmd
	m.input, cmd = m.input.Update(msg)
	return m, cmd
}

func (m Model) handleKey(msg tea.KeyMsg) (Model, tea.Cmd) {
	switch msg.String() {
	case "enter":
		return m.submit()
	case "up":
		m.SetLine(m.history.Back(m.Line()))
	case "down":
		m.SetLine(m.history.Forward(m.Line()))
	case "ctrl+t":
		m.targetIndex = (m.targetIndex + 1) % max(1, len(m.targets))
	case "ctrl+l":
		m.log.NewPage()
	default:
		if msg.Paste {
			return m.paste(string(msg.Runes))
		}
		return m.editInput(msg)
	}
	return m, nil
}

// sendToNode sends a command to a node. With asking, it sends ASKING first, because the slot is still moving to that node.
func (m Model) sendToNode(t Target, c command, asking bool) (Model, tea.Cmd) {
	client := m.client(t)
	ctx, cancel := m.markBusy(t)
	return m, func() tea.Msg {
		defer cancel()
		client.Asking = asking
		out := client.Do(ctx, c.args)
		return DoneMsg{Target: t.ID, Output: out, Redirect: client.Redirect, GivenUp: ctx.Err() != nil, streaming: client.Streaming,
			MayRunLater: client.mayRunLater, unreachable: client.unreachable, command: c}
	}
}

// markBusy marks a target as busy. Cancelling the context ends its work.
func (m *Model) markBusy(t Target) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel, m.busyTargetID = cancel, t.ID
	return ctx, cancel
}

func (m *Model) client(t Target) *Client {
	if m.clients[t.ID] == nil {
		m.clients[t.ID] = NewClient(t.Addr, m.dial)
	}
	return m.clients[t.ID]
}

func (m Model) handleDone(msg DoneMsg) (Model, tea.Cmd) {
	if msg.job == nil || m.endJob(msg.job) {
		m.busyTargetID = ""
	}
	if msg.Redirect != nil && msg.followRedirects {
		return m.followRedirect(msg)
	}
	output := msg.shownOutput()
	if output != "" && !msg.isPrinted {
		m.log.Reply(output)
	}
	advice := m.adviceFor(msg)
	if advice == "" && msg.unreachable {
		advice = m.adviceOnRefusal(msg.Target)
	}
	if advice != "" {
		m.Print(advice)
	}
	if !msg.streaming {
		return m.runQueued()
	}
	m.queuedLines = nil
	m.busyTargetID, m.streaming = msg.Target, true
	return m.readStream(msg.Target, msg.filter)
}

func (m Model) readStream(target string, filter replyFilter) (Model, tea.Cmd) {
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	c := m.clients[target]
	return m, func() tea.Msg {
		out, err := c.Next(ctx)
		return streamMsg{target, out, err, filter}
	}
}

func (m Model) handleStream(msg streamMsg) (Model, tea.Cmd) {
	output := msg.filter.apply(msg.output)
	if output != "" {
		m.log.Output(output)
	}
	if msg.err != nil || m.clients[msg.target] == nil {
		m.busyTargetID, m.streaming = "", false
		m.Print(i18n.ConsoleStopped.In(m.lang))
		return m.runQueued()
	}
	return m.readStream(msg.target, msg.filter)
}

// Print adds a remark of the console to the transcript.
func (m *Model) Print(text string) { m.log.Say(transcript.Quiet, text) }
