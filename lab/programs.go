package lab

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"redislab/lab/internal/cmdline"
	"redislab/lab/say"
)

// Terminal is where a person types a command. All fields are optional.
type Terminal struct {
	Node string                 // the default server of redis-cli, and the folder of bare file names; "" for the first node
	Lang say.Lang               // of the help
	Out  io.Writer              // gets a program's output as it comes
	Ask  func() (string, error) // waits for a line of input; it must return when the command's context ends
}

type terminalKey struct{}

// failureKey is the context key of a function that gets the failures of redis-cli's commands.
type failureKey struct{}

// WithTerminal returns a context with which [Lab.Exec] runs its command at a terminal.
func WithTerminal(ctx context.Context, t Terminal) context.Context {
	return context.WithValue(ctx, terminalKey{}, t)
}

// ExitError is the error of a program that ran and ended with a status other than 0. [Lab.Exec] returns the output with it.
type ExitError struct {
	Status int
	error
}

func (e *ExitError) Unwrap() error { return e.error }

// IsProgramLine reports whether a line is written as for a shell, such as "redis-server redis.conf". It needs no @lab in the console.
func IsProgramLine(line string) bool { return cmdline.Is(line) }

// ProgramWords returns the program and arguments of a line that runs one program without pipes. Otherwise it returns nil.
func ProgramWords(line string) []string {
	calls, err := cmdline.Parse(line)
	if err != nil || len(calls) != 1 || calls[0].Input != "" || calls[0].Filters != nil {
		return nil
	}
	return append([]string{calls[0].Program}, calls[0].Args...)
}

// parsePrograms parses a line for which IsProgramLine is true. As in a shell, a loop goes on after a program fails.
func parsePrograms(line string) (Command, error) {
	calls, err := cmdline.Parse(line)
	return Command{readOnly: true, run: func(ctx context.Context, l *Lab) (_ string, failure error) { // each call records itself
		ctx, cancel := l.life.UntilClosed(ctx)
		defer cancel()
		terminal, _ := ctx.Value(terminalKey{}).(Terminal)
		out := &programOutput{screen: cmp.Or(terminal.Out, io.Discard)}
		home, err := l.FindNode(ctx, cmp.Or(append([]string{terminal.Node}, l.nodeIDs()...)...))
		if err != nil {
			return "", err
		}
		for _, c := range calls {
			p := &programRun{Call: c, lab: l, home: home, ask: terminal.Ask, stdout: out, stderr: out}
			err := p.run(ctx)
			if err != nil && !errors.As(err, new(*ExitError)) {
				return out.String(), err
			}
			failure = cmp.Or(failure, err)
		}
		return out.String(), failure
	}}, err
}

// programRun is one run of a program in a lab.
type programRun struct {
	cmdline.Call
	lab    *Lab
	home   *Node // see Terminal.Node
	ask    func() (string, error)
	stdin  *programInput
	stdout io.Writer
	stderr *programOutput

	recorded  cmdline.Call
	typedLine TypedLine // in the scenario; zero if the program changes nothing
}

func (p *programRun) run(ctx context.Context) error {
	if p.home.spec.Cluster {
		p.lab.pollAllNodes(ctx, refreshTimeout, false) // a node that has just started has chosen its own ID
	}
	p.Args, p.Input = mapWords(p.Args, p.lab.withAddresses), p.lab.withAddresses(p.Input)
	p.stdin = &programInput{run: p, piped: slices.Collect(strings.Lines(p.Input))}
	filter := &cmdline.Filter{Greps: p.Filters, Out: p.stderr}
	if p.Filters != nil {
		p.stdout = filter
	}
	status, err := map[string]func(context.Context) (int, error){
		"redis-cli": p.redisCLI, "redis-server": p.redisServer, "redis-sentinel": p.redisServer,
		"redis-check-aof": p.checkFile, "redis-check-rdb": p.checkFile, "cat": p.cat, "ls": p.ls,
	}[p.Program](ctx)
	filter.Flush()
	if p.typedLine.Line != "" {
		line := "" // when played, a cancelled program might never end
		if p.recorded.Input = p.stdin.history(); ctx.Err() == nil {
			line = p.recorded.String()
		}
		p.lab.typedLines.finish(ctx, p.typedLine, line, err != nil || status != 0)
	}
	if p.Filters != nil && !filter.Matched {
		status = 1
	}
	if err = cmp.Or(ctx.Err(), err); err != nil || status == 0 {
		return err
	}
	tail := strings.Join(lastN(strings.Split(p.stderr.String(), "\n"), 5), "\n")
	return &ExitError{status, say.Errorf("%s: exit status %d: %s", "%s：退出状态 %d：%s", p.Program, status, tail)}
}

// record adds the run to the lab's scenario, with arguments that mean the same in another lab.
func (p *programRun) record(args ...string) {
	p.recorded = cmdline.Call{Program: p.Program, Args: args}
	p.typedLine = p.lab.record("", p.recorded.String())
}

// mapWords applies f to all words at once, with a NUL between them.
func mapWords(words []string, f func(string) string) []string {
	return strings.Split(f(strings.Join(append([]string{""}, words...), "\x00")), "\x00")[1:]
}

// programInput is a program's standard input: what is piped to it, or else what the person answers.
type programInput struct {
	run     *programRun
	piped   []string
	pending strings.Reader

	mu   sync.Mutex // a read may outlive a cancelled program
	read []string
}

func (in *programInput) Read(dst []byte) (n int, err error) {
	p, line := in.run, ""
	switch {
	case in.pending.Len() > 0:
		return in.pending.Read(dst)
	case len(in.piped) > 0:
		line, in.piped = in.piped[0], in.piped[1:]
		if p.Filters == nil && (p.clusterCommand() != "" || p.Program != "redis-cli") {
			_, _ = io.WriteString(p.stderr, line) // show the answer after its question
		}
	case p.Input != "" || p.ask == nil:
		return 0, io.EOF
	default:
		if line, err = p.ask(); err != nil {
			return 0, err
		}
		line += "\n"
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.read = append(in.read, p.lab.withPlaceholders(line))
	if p.clusterCommand() != "" {
		line = p.lab.withClusterIDs(line)
	}
	in.pending.Reset(line)
	return in.pending.Read(dst)
}

func (in *programInput) history() string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return strings.Join(in.read, "")
}

// maxProgramOutput is how much of the end of its output a program keeps at least.
const maxProgramOutput = 1 << 20

// programOutput passes output on to a screen, and keeps its end.
type programOutput struct {
	screen io.Writer
	text   []byte
}

func (o *programOutput) Write(p []byte) (int, error) {
	if o.text = append(o.text, p...); len(o.text) > 2*maxProgramOutput {
		o.text = slices.Clone(lastN(o.text, maxProgramOutput))
	}
	return o.screen.Write(p)
}

func (o *programOutput) String() string {
	return strings.TrimRight(strings.ReplaceAll(string(o.text), "\r\n", "\n"), "\n")
}
