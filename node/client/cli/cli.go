// Package cli is our redis-cli, with its options and the subcommands of --cluster. It covers what containers use
// redis-cli for: single commands and health checks, commands from standard input, a prompt, --pipe, --scan, --bigkeys,
// --eval and most of --cluster. It refuses all other options.
//
//	os.Exit(cli.Main(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv))
//
// The manual doesn't show this package's names, so it promises nothing.
package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strconv"

	"redislab/node/base/syserr"
	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// cliSession is one run of redis-cli.
type cliSession struct {
	options
	ctx             context.Context
	env             Env
	version         string // the line of --version
	stdin           *bufio.Reader
	stdinIsTerminal bool // stdin is a terminal
	ownsProcess     bool // it may use the system's certificate authorities

	conn        *conn // nil while there is no connection
	state       dialog.State
	interactive bool // the commands come from stdin
}

// errAlreadyReported ends the program with status 1 when the reason has been printed already.
var errAlreadyReported = errors.New("reported")

// Main runs redis-cli and returns its exit status. args are without the program's name.
func Main(args []string, stdin io.Reader, stdout, stderr io.Writer, getenv func(string) string) int {
	p := &cliSession{ownsProcess: true, stdinIsTerminal: isTerminal(stdin)}
	return p.main(context.Background(), args, Env{Stdin: stdin, Stdout: stdout, Stderr: stderr, Getenv: getenv,
		Terminal: isTerminal(stdout), Dial: new(net.Dialer).DialContext, ReadFile: os.ReadFile})
}

// Run is Main for use inside another program. It reaches only what env gives it, handles no signals and shows no prompt.
// When ctx ends, it returns 1 without a message. A read of env.Stdin may then be pending until the caller closes that stream.
func Run(ctx context.Context, args []string, env Env) (status int) {
	if env.Stdin != nil {
		env.Stdin = cancellableReader{ctx, env.Stdin}
	}
	return new(cliSession).main(ctx, args, env)
}

func (p *cliSession) main(ctx context.Context, args []string, env Env) (status int) {
	env = env.withDefaults()
	p.ctx, p.env, p.stdin, p.version = ctx, env, bufio.NewReader(env.Stdin), versionLine(env.Getenv)
	defer p.disconnect()
	var err error
	if p.options, err = parseOptions(args, env); err == nil {
		err = p.run()
	}
	if p.printError(err); err != nil || ctx.Err() != nil {
		return 1
	}
	return 0
}

func (p *cliSession) run() error {
	if p.warnAboutPassword {
		fmt.Fprintln(p.env.Stderr, "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.")
	}
	switch {
	case p.helpOrVersionText != "":
		return p.print(p.helpOrVersionText)
	case p.cluster.command != "":
		return p.manageCluster()
	case p.pipe:
		return p.withConnection(p.runPipe)
	case p.bigKeys:
		return p.withConnection(p.runBigKeys)
	case p.scan:
		return p.withConnection(p.runScan)
	case p.evalFile != "":
		return p.withConnection(p.runScript)
	case len(p.positionalArgs) == 0:
		return p.runStdinLines()
	}
	return p.runCommand()
}

// withConnection calls mode if the server accepts the connection and the login.
func (p *cliSession) withConnection(mode func() error) error {
	if err := p.connect(); err != nil {
		return err
	}
	return mode()
}

// runCommand sends the command on the command line.
func (p *cliSession) runCommand() error {
	args, err := p.withLastFromStdin(p.positionalArgs)
	if err != nil {
		return err
	}
	return p.sendRepeated(args, p.repeat)
}

// withLastFromStdin adds the argument of -x.
func (p *cliSession) withLastFromStdin(args []string) ([]string, error) {
	if !p.lastFromStdin {
		return args, nil
	}
	last, err := io.ReadAll(p.stdin)
	if err != nil {
		return nil, fmt.Errorf("Reading from standard input: %w", syserr.Plain(err))
	}
	return append(slices.Clip(args), string(last)), nil
}

// runScript sends the file of --eval. A comma separates its keys from its arguments.
func (p *cliSession) runScript() error {
	text, err := p.env.ReadFile(p.evalFile)
	if err != nil {
		return fmt.Errorf("Can't open file '%s': %w", p.evalFile, syserr.Plain(err))
	}
	keys, rest := p.positionalArgs, []string(nil)
	if comma := slices.Index(keys, ","); comma >= 0 {
		keys, rest = keys[:comma], keys[comma+1:]
	}
	return p.sendRepeated(slices.Concat([]string{"EVAL", string(text), strconv.Itoa(len(keys))}, keys, rest), p.repeat)
}

// print writes to stdout. A failure is fatal, so that streams and repetitions end when nobody reads them.
func (p *cliSession) print(text string) error {
	if _, err := io.WriteString(p.env.Stdout, text); err != nil {
		return fatalError{fmt.Errorf("Error writing to standard output: %w", syserr.Plain(err))}
	}
	return nil
}

// printError writes an error to stderr. It does nothing for nil.
func (p *cliSession) printError(err error) {
	if err != nil && p.ctx.Err() == nil && !errors.Is(err, errAlreadyReported) {
		fmt.Fprintln(p.env.Stderr, err)
		p.env.OnFailure(err.Error())
	}
}

// noteErrors passes the errors in a reply to OnFailure. The reply to EXEC can have several.
func (p *cliSession) noteErrors(reply resp.Value) {
	if err := reply.Err(); err != nil {
		p.env.OnFailure(err.Error())
	}
	for _, item := range reply.Items {
		p.noteErrors(item)
	}
}

// fatalError is an error after which the program reads no more commands from stdin.
type fatalError struct{ error }

// isTerminal reports whether a stream is a terminal. The null device is a character device too, and docker exec uses it as stdin.
func isTerminal(stream any) bool {
	file, ok := stream.(interface{ Stat() (fs.FileInfo, error) })
	if !ok {
		return false
	}
	info, err := file.Stat()
	if err != nil || info.Mode()&fs.ModeCharDevice == 0 {
		return false
	}
	null, err := os.Stat(os.DevNull)
	return err != nil || !os.SameFile(info, null)
}
