package commands

import (
	"cmp"
	"context"
	"io"
	"net"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/view/rule"
)

// SaveConfig atomically replaces the node's configuration file, and adds that to Lab.Scenario. The node reads and checks the text at its
// next start.
func (p *Part) SaveConfig(n *fleet.Node, text string) error { return p.editConfig(n, ">", text) }

// editConfig writes text to the configuration file as a shell's ">" or ">>" does.
func (p *Part) editConfig(n *fleet.Node, redirect, text string) error {
	if err := n.EditConfig(text, redirect == ">>"); err != nil {
		return err
	}
	text = p.Shell().WithPlaceholders(strings.NewReplacer(topology.QuoteValue(n.Root()), ".", n.Root(), ".").Replace(text))
	p.Record("", cmdline.Call{Input: text, Redirect: redirect, File: program.ConfigName(n)}.String())
	return nil
}

// Programs lists the programs that Lab.Exec runs.
func Programs() []string { return cmdline.Programs() }

// IsProgramLine reports whether a line is written as for a shell, such as "redis-server redis.conf". It needs no @lab in the console.
func IsProgramLine(line string) bool { return cmdline.Is(line) }

// CutShellPrompt returns a line without a shell's prompt at its start, such as "$ " or "[root@host dir]# ", and reports whether it had one.
func CutShellPrompt(line string) (rest string, found bool) { return cmdline.CutPrompt(line) }

// CheckBraces returns an error if bash would get other words from the braces of a program line than Lab.Exec does.
// Exec expands a range such as 70{01..06}, and takes other braces, such as {a,b}, as part of a word.
func CheckBraces(line string) error {
	if !IsProgramLine(line) {
		return nil
	}
	return cmdline.CheckBraces(line)
}

// CutGrep splits a command for Redis at its first unquoted "| grep", "| head" or "| tail". filter returns the
// lines of a reply that these select. It is nil if the line has none.
func CutGrep(line string) (command string, filter func(reply string) string, err error) {
	command, stages, err := cmdline.CutStages(line)
	if err != nil || stages == nil {
		return command, nil, err
	}
	return command, func(reply string) string {
		var selected strings.Builder
		f := cmdline.NewFilter(stages, &selected)
		_, _ = io.WriteString(f, reply) // a Filter never fails
		f.End()
		return strings.TrimSuffix(selected.String(), "\n")
	}, nil
}

// Shell returns what runs the lab's [Programs]. A console can ask it for the Completions of a line, and for the lab's Equivalent command.
func (p *Part) Shell() *program.Shell { return program.NewShell(programHost{p}, p.fleet.Root()) }

// onFailureKey is the context key for the OnFailure of a [program.Terminal].
type onFailureKey struct{}

// parsePrograms parses a line for which IsProgramLine is true.
func parsePrograms(line string) (Command, error) {
	calls, err := cmdline.Parse(line)
	return Command{readOnly: true, run: func(ctx context.Context, p *Part) (string, error) { // each call records itself
		ctx, cancel := p.fleet.Life.UntilClosed(ctx)
		defer cancel()
		t, _ := callopt.TerminalOf(ctx)
		onFailure, _ := ctx.Value(onFailureKey{}).(func(reason string))
		home, err := p.fleet.FindNode(ctx, cmp.Or(append([]string{t.Node}, p.fleet.IDs()...)...))
		if err != nil {
			return "", err
		}
		return p.Shell().Run(ctx, calls, program.Terminal{Home: home, Out: t.Out, Ask: t.Ask, OnFailure: onFailure})
	}}, err
}

// programHost implements [program.Host].
type programHost struct{ part *Part }

func (h programHost) Nodes() (nodes []program.Node) {
	return lists.Map(h.part.fleet.Nodes(), func(n *fleet.Node) program.Node { return n })
}

func (h programHost) Refresh(ctx context.Context) {
	h.part.fleet.Poll(ctx, fleet.RefreshTimeout, false)
}

func (h programHost) RealServer() string { return h.part.fleet.Capabilities().Server }

func (h programHost) BusAddr(id string) string {
	n := h.part.fleet.Node(id)
	if n == nil { // it has just been removed
		return ""
	}
	return n.Lease.Place().Bus
}

func (h programHost) SyncFiles() { h.part.fleet.SyncFiles() }

func (h programHost) EditConfig(id, redirect, text string) error {
	return h.part.editConfig(h.part.fleet.Node(id), redirect, text)
}

func (h programHost) Record(line string) func(context.Context, string, bool) {
	typed := h.part.fleet.Journal.Add("", line)
	return func(ctx context.Context, text string, failed bool) {
		h.part.finishLine(ctx, typed, lineEnding{text: text, hasFailed: failed})
	}
}

func (h programHost) StartServer(ctx context.Context, id string, options []string, stdout, stderr io.Writer) (int, error) {
	return h.part.fleet.Node(id).StartByHand(ctx, options, stdout, stderr)
}

func (h programHost) Dial(ctx context.Context, network, addr string, ownTLS bool) (net.Conn, error) {
	p := h.part
	if network == "unix" || p.fleet.Addresses.NodeIDs()[addr] == "" && !p.clients.HasFrontEndAt(addr) {
		return nil, program.ErrForeign
	}
	if ownTLS { // otherwise the lab does the handshake
		return p.fleet.Backend().Dial(ctx, rule.ClientEnd, addr)
	}
	return p.clients.OwnDialer(rule.ClientEnd)(ctx, network, addr)
}

func (h programHost) NoteMembers(command string, ids []string) {
	for _, n := range h.part.fleet.ClusterNodes() {
		switch isNamed := slices.Contains(ids, n.ID()); {
		case command == "create":
			n.IsSpare.Store(!isNamed)
		case command == "add-node" && isNamed:
			n.IsSpare.Store(false)
			h.part.reshape.PublishJoin(n)
		case command == "del-node" && isNamed:
			n.IsSpare.Store(true)
			h.part.fleet.Roster.Bans.Add(n.ID(), h.part.fleet.Clock().Now())
			h.part.reshape.PublishLeave(n)
		}
	}
}

// ProgramWords returns the program and arguments of a line that runs one program without pipes, and otherwise nil.
func ProgramWords(line string) []string { return cmdline.Words(line) }
