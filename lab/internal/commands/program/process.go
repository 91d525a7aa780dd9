package program

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/say"
)

// ExitError is the error of a program that ran and ended with a status other than 0.
type ExitError struct {
	Status int
	error
}

func (e *ExitError) Unwrap() error { return e.error }

// process is one run of a program in a lab.
type process struct {
	cmdline.Call
	shell    *Shell
	terminal Terminal
	stdin    *input
	stdout   io.Writer
	stderr   *output

	recorded     cmdline.Call
	finishRecord func(ctx context.Context, line string, failed bool) // nil if the program changes nothing
}

func (p *process) run(ctx context.Context) error {
	if p.terminal.Home.Spec().Cluster {
		p.shell.host.Refresh(ctx) // a node that has just started has chosen its own ID
	}
	p.Args, p.Input = mapWords(p.Args, p.shell.WithAddresses), p.shell.WithAddresses(p.Input)
	p.stdin = &input{run: p, piped: slices.Collect(strings.Lines(p.Input))}
	untilBrokenPipe, breakPipe := context.WithCancel(ctx)
	defer breakPipe()
	filter := cmdline.NewFilter(p.Filters, p.stderr)
	if p.isEndless() { // other programs run to their end, so that a head leaves no reshard half done
		filter.OnBrokenPipe = breakPipe
	}
	if p.Filters != nil {
		p.stdout = filter
	}
	status, err := map[string]func(context.Context) (int, error){
		"redis-cli": p.redisCLI, "redis-server": p.redisServer, "redis-sentinel": p.redisServer,
		"redis-check-aof": p.checkFile, "redis-check-rdb": p.checkFile, "cat": p.cat, "ls": p.ls, "netstat": p.netstat,
	}[p.Program](untilBrokenPipe)
	isCancelled := untilBrokenPipe.Err() != nil
	if isCancelled && ctx.Err() == nil {
		status, err = 0, nil
	}
	isSelected := filter.End()
	if p.finishRecord != nil {
		line := "" // when played, a cancelled program might never end
		p.recorded.Input = p.stdin.history()
		if !isCancelled {
			line = p.recorded.String()
		}
		p.finishRecord(ctx, line, err != nil || status != 0)
	}
	if !isSelected {
		status = 1
	}
	if err = cmp.Or(ctx.Err(), err); err != nil || status == 0 {
		return err
	}
	tail := strings.Join(lists.Tail(strings.Split(p.stderr.String(), "\n"), 5), "\n")
	return &ExitError{status, say.Errorf("%s: exit status %d: %s", "%s：退出状态 %d：%s", p.Program, status, tail)}
}

// record adds the run to the lab's scenario, with arguments that mean the same in another lab.
func (p *process) record(args ...string) {
	p.recorded = cmdline.Call{Program: p.Program, Args: args}
	p.finishRecord = p.shell.host.Record(p.recorded.String())
}

// mapWords applies f to all words at once, with a NUL between them.
func mapWords(words []string, f func(string) string) []string {
	return strings.Split(f(strings.Join(append([]string{""}, words...), "\x00")), "\x00")[1:]
}

// input is a program's standard input: what is piped to it, or else what the person answers.
type input struct {
	run     *process
	piped   []string
	pending strings.Reader

	mu   sync.Mutex // a read may outlive a cancelled program
	read []string
}

func (in *input) Read(dst []byte) (n int, err error) {
	p, line := in.run, ""
	switch {
	case in.pending.Len() > 0:
		return in.pending.Read(dst)
	case len(in.piped) > 0:
		line, in.piped = in.piped[0], in.piped[1:]
		if p.Filters == nil && (p.clusterCommand() != "" || p.Program != "redis-cli") {
			_, _ = io.WriteString(p.stderr, line) // show the answer after its question
		}
	case p.Input != "" || p.terminal.Ask == nil:
		return 0, io.EOF
	default:
		if line, err = p.terminal.Ask(); err != nil {
			return 0, err
		}
		line += "\n"
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.read = append(in.read, p.shell.WithPlaceholders(line))
	if p.clusterCommand() != "" {
		line = p.shell.withClusterIDs(line)
	}
	in.pending.Reset(line)
	return in.pending.Read(dst)
}

func (in *input) history() string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return strings.Join(in.read, "")
}

// maxOutput is how much of the end of its output a program keeps at least.
const maxOutput = 1 << 20

// output passes output on to a screen, and keeps its end.
type output struct {
	screen io.Writer
	text   []byte
}

func (o *output) Write(p []byte) (int, error) {
	if o.text = append(o.text, p...); len(o.text) > 2*maxOutput {
		o.text = slices.Clone(lists.Tail(o.text, maxOutput))
	}
	return o.screen.Write(p)
}

func (o *output) String() string {
	return strings.TrimRight(strings.ReplaceAll(string(o.text), "\r\n", "\n"), "\n")
}
