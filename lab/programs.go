package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/program"
	"redislab/lab/say"
)

// Terminal is where a person types a command. All fields are optional.
type Terminal struct {
	Node string                 // the default server of redis-cli, and the folder of bare file names; "" for the first node
	Lang say.Lang               // of the help
	Out  io.Writer              // gets a program's output as it comes
	Ask  func() (string, error) // waits for a line of input; it must return when the command's context ends

	HidesState bool // the lab's own errors don't say which nodes run, or what role they have
}

type terminalKey struct{}

// WithTerminal returns a context with which [Lab.Exec] runs its command at a terminal.
func WithTerminal(ctx context.Context, t Terminal) context.Context {
	return context.WithValue(ctx, terminalKey{}, t)
}

// ExitError is the error of a program that ran and ended with a Status other than 0. [Lab.Exec] returns the output with it.
type ExitError = program.ExitError

// Programs lists the programs that [Lab.Exec] runs.
func Programs() []string { return cmdline.Programs() }

// IsProgramLine reports whether a line is written as for a shell, such as "redis-server redis.conf". It needs no @lab in the console.
func IsProgramLine(line string) bool { return cmdline.Is(line) }

// CutShellPrompt returns a line without a shell's prompt at its start, such as "$ " or "[root@host dir]# ", and reports whether it had one.
func CutShellPrompt(line string) (rest string, found bool) { return cmdline.CutPrompt(line) }

// ProgramWords returns the program and arguments of a line that runs one program without pipes. Otherwise it returns nil.
func ProgramWords(line string) []string {
	calls, err := cmdline.Parse(line)
	if err != nil || len(calls) != 1 || calls[0].Input != "" || calls[0].Filters != nil {
		return nil
	}
	return append([]string{calls[0].Program}, calls[0].Args...)
}

// CheckBraces returns an error if bash would get other words from the braces of a program line than [Lab.Exec] does.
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
func (l *Lab) Shell() *program.Shell { return program.NewShell(programHost{l}, l.dir) }

// onFailureKey is the context key for the OnFailure of a [program.Terminal].
type onFailureKey struct{}

// parsePrograms parses a line for which IsProgramLine is true.
func parsePrograms(line string) (Command, error) {
	calls, err := cmdline.Parse(line)
	return Command{readOnly: true, run: func(ctx context.Context, l *Lab) (string, error) { // each call records itself
		ctx, cancel := l.life.UntilClosed(ctx)
		defer cancel()
		t, _ := ctx.Value(terminalKey{}).(Terminal)
		onFailure, _ := ctx.Value(onFailureKey{}).(func(reason string))
		home, err := l.FindNode(ctx, cmp.Or(append([]string{t.Node}, l.nodeIDs()...)...))
		if err != nil {
			return "", err
		}
		return l.Shell().Run(ctx, calls, program.Terminal{Home: home, Out: t.Out, Ask: t.Ask, OnFailure: onFailure})
	}}, err
}

// programHost implements [program.Host].
type programHost struct{ lab *Lab }

func (h programHost) Nodes() (nodes []program.Node) {
	return lists.Map(h.lab.Nodes(), func(n *Node) program.Node { return n })
}

func (h programHost) Refresh(ctx context.Context) { h.lab.pollAllNodes(ctx, refreshTimeout, false) }

func (h programHost) RealServer() string { return h.lab.backend.Capabilities().Server }

func (h programHost) BusAddr(id string) string {
	n := h.lab.Node(id)
	if n == nil { // it has just been removed
		return ""
	}
	return n.lease.Place().Bus
}

func (h programHost) SyncFiles() { h.lab.syncNodeFiles() }

func (h programHost) EditConfig(id, redirect, text string) error {
	return h.lab.Node(id).editConfig(redirect, text)
}

func (h programHost) Record(line string) func(context.Context, string, bool) {
	return h.lab.typedLines.add(h.lab.Clock(), "", line)
}

func (h programHost) Dial(ctx context.Context, network, addr string, ownTLS bool) (net.Conn, error) {
	l := h.lab
	if network == "unix" || l.addresses.NodeIDs()[addr] == "" && !l.hasFrontEndAt(addr) {
		return nil, program.ErrForeign
	}
	if ownTLS { // otherwise the lab does the handshake
		return l.backend.Dial(ctx, ClientEnd, addr)
	}
	return l.dialer(ClientEnd)(ctx, network, addr)
}

func (h programHost) NoteMembers(command string, ids []string) {
	for _, n := range h.lab.clusterNodes() {
		switch isNamed := slices.Contains(ids, n.ID()); {
		case command == "create":
			n.isSpare.Store(!isNamed)
		case command == "add-node" && isNamed:
			n.isSpare.Store(false)
			n.publishJoin()
		case command == "del-node" && isNamed:
			n.isSpare.Store(true)
			h.lab.roster.Bans.Add(n.ID(), h.lab.Clock().Now())
			n.publishLeave()
		}
	}
}

// bannerPattern matches the lines that a server logs at every start. They would push the others off a small console.
var bannerPattern = regexp.MustCompile(`(?m)^.* [*#] (oO0OoO0OoO0Oo |\w+ version=|Configuration loaded|` +
	`monotonic clock:|Running mode=|Server initialized).*\n`)

func (h programHost) StartServer(ctx context.Context, id string, options []string, stdout, stderr io.Writer) (int, error) {
	n := h.lab.Node(id)
	n.lockProcess()
	defer n.process.Unlock()
	if status, err := h.checkPort(ctx, n, options, stderr); status != 0 {
		return status, err
	}
	if _, err := n.prepareAddress(); err != nil {
		return 1, err
	}
	before, _ := os.ReadFile(n.LogFile()) // there is none before the first start
	err := n.startInstance(ctx, options)
	log, _ := os.ReadFile(n.LogFile())
	added := strings.TrimPrefix(string(log), string(before))
	_, _ = io.WriteString(stdout, bannerPattern.ReplaceAllString(added, "")) // a screen that is gone cancels the program
	if err != nil {
		fmt.Fprintln(stderr, cmp.Or(errors.Unwrap(err), err))
		return 1, nil
	}
	return 0, nil
}

// checkPort fails if a node has the configured port already, or if the lab would not find n there. It doesn't leave that to a second
// server, which would write to the files of the first.
func (h programHost) checkPort(ctx context.Context, n *Node, options []string, stderr io.Writer) (int, error) {
	name := map[bool]string{true: "port", false: "tls-port"}[h.lab.clientTLS == nil]
	own, fallback := cmp.Or(n.lease.Place().ListenPort, n.Port()), map[bool]string{true: "26379", false: "6379"}[n.spec.Sentinel]
	port, err := strconv.Atoi(cmp.Or(n.startSettings(options)[name], fallback))
	hasPort := func(o *Node) bool {
		return (o.Host() == n.Host() && o.Port() == port || o == n && port == own) && keepsRunning(ctx, o)
	}
	switch {
	case slices.ContainsFunc(h.lab.Nodes(), hasPort):
		fmt.Fprintf(stderr, "# Warning: Could not create server TCP listening socket %s:%d: bind: Address already in use\n"+
			"# Failed listening on port %[2]d (TCP), aborting.\n", n.Host(), port)
		return 1, nil
	case keepsRunning(ctx, n):
		return 1, errStillRuns(n)
	case err == nil && port != own: // the server itself reports a port that is not a number
		return 1, say.Errorf("in this lab, %s needs \"%s %d\", not %d", "在这个实验环境中，%s 需要 \"%s %d\"，而不是 %d", n.ID(), name, own, port)
	}
	return 0, nil
}

// keepsRunning reports whether a node runs and is not on its way out. After SHUTDOWN, a client sees its connection close before the lab
// learns of the node's end. So if the node takes no more connections, keepsRunning waits for that news.
func keepsRunning(ctx context.Context, n *Node) bool {
	if n.State() != StateUp {
		return n.isRunning()
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn := n.firstLoginConn()
	defer conn.Close()
	_, err := conn.Do(ctx, []string{"PING"})
	isClosed := slices.Contains([]string{"refused", "closed"}, ErrorKind(err))
	for isClosed && n.isRunning() {
		if (clock.Wall{}).Sleep(ctx, 10*time.Millisecond) != nil {
			break
		}
	}
	return n.isRunning()
}
