package console

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/bubbles/textinput"
	"github.com/charmbracelet/bubbles/viewport"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/node/resp"
)

// Target is something that accepts typed lines: a node, or the lab if Line is set.
type Target struct {
	ID, Addr string
	Role     string // its current role, "" if unknown; a line may name the target by its role too
	Line     func(ctx context.Context, line string) (string, error)
	Names    []string // what a line for the lab may name beside nodes: zones and hosts

	Complete func(node, line string) []string // see lab.Lab.Shell; may be nil
}

// Suggestion is a line worth typing next.
type Suggestion struct{ Target, Line string }

// Words are the console's texts in the learner's language.
type Words struct {
	Waiting, Streaming, Suggest, NoNode, SeveralNodes, GivenUp, Placeholder string
	Follows, Shows                                                          string // about redis-cli with and without -c
	ForLab                                                                  string // stands before a line that was meant for the lab
	TooLong                                                                 string // a pasted line doesn't fit

	Running, Answer, InBackground, JobEnded, TooManyJobs string // about commands for the lab
	ExitStatus                                           string // a format with %d
	Lang                                                 say.Lang
}

// Model is the console: a prompt at one of several targets, with the output above it.
type Model struct {
	texts       Words
	dial        Dialer
	targets     []Target
	targetIndex int
	clients     map[string]*Client
	input       textinput.Model
	history     History

	outputLines []string
	output      viewport.Model // shows lines, wrapped

	busyTargetID        string   // ID of the target that is working on a line; "" if none
	queuedLines         []string // lines that were entered meanwhile, and are next
	foreground          *job     // the job that has the prompt; nil if none
	background          []*job
	streaming           bool
	followRedirects     bool        // follow MOVED and ASK, as redis-cli -c does
	attached            *attachment // nil unless a redis-cli line has moved the prompt
	cancel              context.CancelFunc
	knownCommands       []string
	listKeys            Keys
	suggestions         []Suggestion // lines that the learner should type
	optionalSuggestions []Suggestion // lines worth typing when suggestions is empty
	focused             bool
	width               int
	height              int
}

// DoneMsg reports that a target has answered a line.
type DoneMsg struct {
	Target, Output string
	Redirect       *lab.Redirect // where the reply redirects the client, or nil
	GivenUp        bool          // the learner has cancelled the command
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
	words := make([]string, len(d.args))
	for i, a := range d.args {
		words[i] = resp.Word(a)
	}
	return strings.Join(words, " ")
}

// command is a typed command. It stays the same while redirections lead it from node to node.
type command struct {
	targetID        string // ID of the target for which it was typed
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
func New(dial Dialer, w Words) Model {
	return Model{texts: w, dial: dial, clients: map[string]*Client{}, input: newInput(), output: viewport.New(0, 0)}
}

// SetSize sets the size of the console.
func (m *Model) SetSize(width, height int) {
	m.width, m.height = width, height
	m.rewrap()
}

// SetWords sets the console's texts, for example in another language.
func (m *Model) SetWords(w Words) { m.texts = w }

// Focus makes the console accept keys.
func (m *Model) Focus() { m.focused = true }

// Blur makes the console ignore keys.
func (m *Model) Blur() { m.focused = false }

// Empty reports whether the input line is empty.
func (m Model) Empty() bool { return m.input.Value() == "" }

// Line returns the text in the input line.
func (m Model) Line() string { return m.input.Value() }

// Addressed returns the ID of the target for which the input line is, and the line without the target's name. The ID is "" if there is no
// such target.
func (m Model) Addressed() (target, line string) {
	in := m.readLine(strings.TrimSpace(m.Line()))
	line, m.targetIndex = in.text, in.at
	rest, named := strings.CutPrefix(line, "@")
	if at := m.labIndex(); at >= 0 && (lab.IsProgramLine(line) && watchedPattern.MatchString(line) || killPattern.MatchString(line)) {
		return m.targets[at].ID, line
	}
	if !named {
		return m.Target().ID, line
	}
	name, line, _ := strings.Cut(rest, " ")
	if at, problem := m.findTarget(name); problem == "" {
		target = m.targets[at].ID
	}
	return target, strings.TrimSpace(line)
}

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
	switch len(ids) {
	case 0:
		return 0, m.texts.NoNode + ": " + name
	case 1:
		return m.indexOfTarget(ids[0]), ""
	}
	return 0, m.texts.SeveralNodes + " " + name + ": " + strings.Join(ids, ", ")
}

// indexOfTarget returns the index of the target with this ID, or -1.
func (m Model) indexOfTarget(id string) int {
	return slices.IndexFunc(m.targets, func(t Target) bool { return t.ID == id })
}

// labIndex returns the index of the lab among the targets, or -1.
func (m Model) labIndex() int {
	return slices.IndexFunc(m.targets, func(t Target) bool { return t.Line != nil })
}

// Suggest sets the lines that the learner should type, in order, and lines that are worth typing after those.
func (m *Model) Suggest(s, looks []Suggestion) {
	m.suggestions, m.optionalSuggestions = s, looks
}

// Next returns the next line that the learner should type.
func (m Model) Next() (Suggestion, bool) {
	if len(m.suggestions) == 0 {
		return Suggestion{}, false
	}
	return m.suggestions[0], true
}

// Suggested returns the line that the prompt offers now: the next one to type or, if there is none, one that is worth a
// look.
func (m Model) Suggested() (Suggestion, bool) {
	if s, ok := m.Next(); ok || len(m.optionalSuggestions) == 0 {
		return s, ok
	}
	return m.optionalSuggestions[0], true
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

// Update handles the console's own messages, and keys while the console has the focus.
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
		if m.focused {
			return m.handleKey(msg)
		}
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
		m.SetLine(m.history.Back(m.input.Value()))
	case "down":
		m.SetLine(m.history.Forward(m.input.Value()))
	case "pgup":
		m.output.HalfPageUp()
	case "pgdown":
		m.output.HalfPageDown()
	case "ctrl+t":
		m.targetIndex = (m.targetIndex + 1) % max(1, len(m.targets))
	case "ctrl+l":
		m.clear()
	case "right":
		if !m.Empty() {
			return m.editInput(msg)
		}
		m.acceptSuggestion()
	default:
		if msg.Paste {
			return m.paste(string(msg.Runes))
		}
		return m.editInput(msg)
	}
	return m, nil
}

// paste enters all lines of a text but the last one, which stays in the input line unless it ends there.
func (m Model) paste(text string) (Model, tea.Cmd) {
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	tooLong := func(line string) bool { return utf8.RuneCountInString(line) > maxInputLen }
	if tooLong(m.input.Value()+lines[0]) || slices.ContainsFunc(lines, tooLong) { // the input would cut the line, and the rest would run
		m.Print(m.texts.TooLong)
		return m, nil
	}
	lines = withoutReplies(lines)
	var cmds []tea.Cmd
	for i, line := range lines {
		var cmd tea.Cmd
		m, cmd = m.editInput(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(line), Paste: true})
		cmds = append(cmds, cmd)
		if i < len(lines)-1 && strings.TrimSpace(m.Line()) != "" {
			m, cmd = m.submit()
			cmds = append(cmds, cmd)
		}
	}
	return m, tea.Batch(cmds...)
}

// acceptSuggestion puts the suggested line on the prompt.
func (m *Model) acceptSuggestion() {
	if s, ok := m.Suggested(); ok && m.indexOfTarget(s.Target) >= 0 {
		m.SetLine(m.suggestionInput(s))
	}
}

// suggestionInput returns what to type on the current prompt for a suggestion: "GET k", or "@node-2 GET k" if it is for another target.
func (m Model) suggestionInput(s Suggestion) string {
	if s.Target == m.Target().ID || m.indexOfTarget(s.Target) == m.labIndex() && lab.IsProgramLine(s.Line) {
		return s.Line
	}
	return "@" + s.Target + " " + s.Line
}

// EmptyMsg reports that an empty line was entered while a command was running, and that it is its turn now.
type EmptyMsg struct{}

// submit runs the input line or, while another one is running, keeps it for later.
func (m Model) submit() (Model, tea.Cmd) {
	if m.streaming || len(m.targets) == 0 {
		return m, nil
	}
	m.queuedLines = append(slices.Clone(m.queuedLines), strings.TrimSpace(m.input.Value()))
	m.SetLine("")
	return m.runQueued()
}

// runQueued runs the lines that were entered, one after the other.
func (m Model) runQueued() (Model, tea.Cmd) {
	for m.busyTargetID == "" && len(m.queuedLines) > 0 {
		line := m.queuedLines[0]
		m.queuedLines = m.queuedLines[1:]
		if line == "" {
			return m, func() tea.Msg { return EmptyMsg{} }
		}
		var cmd tea.Cmd
		if m, cmd = m.execLine(line); cmd != nil {
			return m, cmd
		}
	}
	return m, nil
}

// execLine runs a line. "@node-2 GET k" sends one command there, and the prompt stays where it is. "@node-2" alone moves the prompt.
func (m Model) execLine(line string) (Model, tea.Cmd) {
	m.history.Add(line)
	in := m.readLine(line)
	if in.text == "" && strings.HasPrefix(line, "#") {
		m.Print(m.Prompt() + line)
		return m, nil
	}
	m.targetIndex, line = in.at, in.text
	m.Print(m.Prompt() + line)
	switch {
	case line == "":
		return m, nil
	case isExit(line):
		return m.exit(in.inCLI)
	}
	rest, named := strings.CutPrefix(line, "@")
	if !named {
		return m.startLine(m.targetIndex, line, false)
	}
	name, line, _ := strings.Cut(rest, " ")
	at, problem := m.findTarget(name)
	switch line = strings.TrimSpace(line); {
	case problem != "":
		m.Print("(error) " + problem)
	case line == "":
		m.targetIndex = at
	default:
		return m.startLine(at, line, true)
	}
	return m, nil
}

// startLine runs a line for the target with this index in the background. once means that the line named the target.
func (m Model) startLine(at int, line string, once bool) (Model, tea.Cmd) {
	c := command{keepsPrompt: once, followRedirects: m.followRedirects}
	switch to, cli, isPlainCLI := m.parseRedisCLI(at, line); {
	case isPlainCLI && len(cli.args) == 0:
		m.attached = cmp.Or(m.attached, &attachment{m.Target().ID, m.followRedirects})
		m.targetIndex, m.followRedirects = to, cli.followRedirects
		m.Print(map[bool]string{true: m.texts.Follows, false: m.texts.Shows}[cli.followRedirects])
		m.dropSuggestion(cli)
		return m, nil
	case isPlainCLI:
		at, c = to, cli
	case m.targets[at].Line != nil, isForLab(line) && m.labIndex() >= 0:
		return m.sendToLab(m.targets[m.labIndex()], at, line)
	default:
		if err := c.parse(line); err != nil {
			m.Print(say.In(m.texts.Lang, err))
			return m, nil
		}
	}
	if strings.EqualFold(c.args[0], "clear") {
		m.clear()
		return m, nil
	}
	if err := m.addrs().CheckPeer(c.args); err != nil {
		m.Print("(error) " + say.In(m.texts.Lang, err))
		return m, nil
	}
	c.targetID = m.targets[at].ID
	return m.sendToNode(m.targets[at], c, false)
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
			unreachable: client.unreachable, command: c}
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
		m.Print(output)
	}
	if advice := m.adviceFor(msg); advice != "" {
		m.Print(advice)
	}
	isDone := func(s Suggestion) bool {
		purpose := purposeOf(s.Line, "")
		return msg.isPrinted && msg.ChangesTopology() && purpose != "" && purpose == purposeOf(msg.typed, msg.job.node)
	}
	if i := slices.IndexFunc(m.suggestions, isDone); i >= 0 {
		m.suggestions = slices.Delete(slices.Clone(m.suggestions), i, i+1)
	} else {
		m.dropSuggestion(msg.command)
	}
	if !msg.streaming {
		return m.runQueued()
	}
	m.queuedLines = nil
	m.Print(m.texts.Streaming)
	ctx, cancel := context.WithCancel(context.Background())
	m.busyTargetID, m.cancel, m.streaming = msg.Target, cancel, true
	return m, m.readStreamCmd(ctx, msg.Target, msg.filter)
}

// NextRequired returns the next line that the step asks for. Unlike Next, it leaves out the optional ones.
func (m Model) NextRequired() (Suggestion, bool) {
	if len(m.suggestions) == 0 {
		return Suggestion{}, false
	}
	return m.suggestions[0], true
}

// dropSuggestion moves on to the next suggestion if the command was the current one.
func (m *Model) dropSuggestion(c command) {
	switch {
	case len(m.suggestions) > 0 && matchesSuggestion(m.suggestions[0], c):
		m.suggestions = m.suggestions[1:]
	case len(m.optionalSuggestions) > 0 && matchesSuggestion(m.optionalSuggestions[0], c):
		m.optionalSuggestions = m.optionalSuggestions[1:]
	}
}

func matchesSuggestion(s Suggestion, c command) bool {
	if lab.IsProgramLine(s.Line) {
		words := lab.ProgramWords(s.Line)
		unquoted := strings.NewReplacer(`"`, "", "'", "").Replace
		return strings.Contains(unquoted(c.typed), unquoted(s.Line)) ||
			words != nil && slices.EqualFunc(words, lab.ProgramWords(c.typed), strings.EqualFold)
	}
	args, _ := resp.SplitArgs(s.Line)
	return s.Target == c.targetID && slices.EqualFunc(args, c.args, strings.EqualFold)
}

func (m Model) readStreamCmd(ctx context.Context, target string, filter replyFilter) tea.Cmd {
	c := m.clients[target]
	return func() tea.Msg {
		out, err := c.Next(ctx)
		return streamMsg{target, out, err, filter}
	}
}

func (m Model) handleStream(msg streamMsg) (Model, tea.Cmd) {
	output := msg.filter.apply(msg.output)
	if output != "" {
		m.Print(output)
	}
	if msg.err != nil || m.clients[msg.target] == nil {
		m.busyTargetID, m.streaming = "", false
		m.Print(m.texts.GivenUp)
		return m, nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	return m, m.readStreamCmd(ctx, msg.target, msg.filter)
}

// Prompt returns the text before the input, which shows where the next line goes: the node's ID and the prompt of redis-cli.
func (m Model) Prompt() string {
	if m.Asking() {
		return "> "
	}
	t := m.Target()
	if t.Line != nil || t.ID == "" {
		return t.ID + "> "
	}
	if c := m.clients[t.ID]; c != nil && m.busyTargetID != t.ID {
		return t.ID + " " + c.Prompt()
	}
	return t.ID + " " + t.Addr + "> "
}
