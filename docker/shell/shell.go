//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mattn/go-isatty"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"
)

// shell is one run of the shell.
type shell struct {
	name     string
	runner   *interp.Runner
	children children
	final    []syntax.Pos // of the commands that may replace the shell
	stays    atomic.Bool  // the script has done something that rules out replacing the shell

	interrupt atomic.Pointer[context.CancelFunc] // ends what was typed last
}

// run runs the shell with its command line and returns the exit status.
func run(name string, args []string) int {
	s := &shell{name: name}
	o, err := parseOptions(args)
	if err != nil {
		return s.status(err)
	}
	o.stdin = !o.command && (o.stdin || len(o.operands) == 0)
	work, parameters := s.converse, o.operands
	interactive := o.stdin && (o.interactive || isatty.IsTerminal(os.Stdin.Fd()))
	if !interactive {
		var script *syntax.File
		if script, parameters, err = s.read(o); err != nil {
			return s.status(err)
		}
		s.final = finalCommands(script)
		work = func(ctx context.Context) error { return s.interpret(ctx, script) }
	}
	s.runner, err = interp.New(interp.StdIO(os.Stdin, os.Stdout, os.Stderr), interp.Params(slices.Concat(o.set, []string{"--"}, parameters)...),
		interp.Interactive(interactive), interp.CallHandler(s.builtins), interp.OpenHandler(open),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return s.execute }))
	if err != nil {
		return s.status(err)
	}
	return s.supervise(work, interactive)
}

// read returns the script, whose name is $0, and its parameters.
func (s *shell) read(o options) (script *syntax.File, parameters []string, err error) {
	var text []byte
	name := s.name
	switch {
	case o.stdin:
		parameters = o.operands
		text, err = io.ReadAll(os.Stdin)
	case o.command:
		if text = []byte(o.operands[0]); len(o.operands) > 1 {
			name, parameters = o.operands[1], o.operands[2:]
		}
	default:
		name, parameters = o.operands[0], o.operands[1:]
		text, err = os.ReadFile(name)
	}
	if err != nil {
		return nil, nil, err
	}
	if script, err = syntax.NewParser().Parse(strings.NewReader(string(text)), ""); err != nil {
		return nil, nil, fmt.Errorf("syntax error at %w", err)
	}
	script.Name = name
	return script, parameters, nil
}

// jobStart is how long a shell that has reached its end gives background jobs to start their programs.
const jobStart = 200 * time.Millisecond

func (s *shell) interpret(ctx context.Context, script *syntax.File) error {
	err := s.runner.Run(ctx, script)
	if hasJobs(script) {
		wait := &syntax.CallExpr{Args: []*syntax.Word{{Parts: []syntax.WordPart{&syntax.Lit{Value: "wait"}}}}}
		ended := make(chan error, 1)
		go func() { ended <- s.runner.Run(ctx, wait) }()
		select {
		case <-ended:
		case <-time.After(jobStart):
		}
	}
	return err
}

// converse prompts for commands and runs them until the input ends.
func (s *shell) converse(ctx context.Context) (last error) {
	prompt := "$ "
	if os.Geteuid() == 0 {
		prompt = "# "
	}
	for mistyped := true; mistyped; {
		mistyped = false
		parser := syntax.NewParser()
		fmt.Fprint(os.Stderr, prompt)
		for statements, err := range parser.InteractiveSeq(os.Stdin) {
			if err != nil {
				last = interp.ExitStatus(s.status(err))
				mistyped = errors.As(err, new(syntax.ParseError))
				break
			}
			if parser.Incomplete() {
				fmt.Fprint(os.Stderr, "> ")
				continue
			}
			typed, interrupt := context.WithCancel(ctx)
			s.interrupt.Store(&interrupt)
			for _, statement := range statements {
				if last = s.runner.Run(typed, statement); typed.Err() != nil {
					last = interp.ExitStatus(128 + syscall.SIGINT)
				} else if s.runner.Exited() {
					return last
				}
			}
			fmt.Fprint(os.Stderr, prompt)
		}
	}
	return last
}

// supervise does the work and returns its exit status. A signal ends the work early, but only after all commands have ended.
func (s *shell) supervise(work func(context.Context) error, interactive bool) int {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- work(ctx) }()
	for {
		select {
		case err := <-done:
			return s.status(err)
		case received := <-signals:
			if interactive && (received == syscall.SIGINT || received == syscall.SIGQUIT) {
				if interrupt := s.interrupt.Load(); interrupt != nil {
					(*interrupt)()
				}
				continue // the terminal has sent it to the command too
			}
			cancel()
			return s.children.stop(received.(syscall.Signal))
		}
	}
}

// status returns the exit status for an error, and prints the error if it says more than that.
func (s *shell) status(err error) int {
	var status interp.ExitStatus
	if err == nil || errors.As(err, &status) {
		return int(status)
	}
	fmt.Fprintf(os.Stderr, "%s: %v\n", s.name, err)
	return 2
}
