package cli

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/resp"
)

// slowCommandThreshold is the time from which on the prompt says how long a command took.
const slowCommandThreshold = 500 * time.Millisecond

// runStdinLines runs the commands on stdin, with a prompt if that is a terminal. As in redis-cli, a command that fails does not change the
// exit status.
func (p *cliSession) runStdinLines() error {
	p.interactive = true
	p.printError(p.connect())
	for {
		if p.stdinIsTerminal {
			if err := p.print(p.prompt()); err != nil {
				return err
			}
		}
		line, err := p.stdin.ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("Reading from standard input: %w", syserr.Plain(err))
		}
		more := err == nil
		args, ok := resp.SplitArgs(line)
		switch {
		case !ok:
			err = p.rejectLine("Invalid argument(s)")
		case len(args) == 0:
			err = nil
		case strings.EqualFold(args[0], "quit"), strings.EqualFold(args[0], "exit"):
			return nil
		default:
			err = p.runLine(args)
		}
		if errors.As(err, new(fatalError)) || p.ctx.Err() != nil {
			return err
		}
		if p.printError(err); !more {
			return nil
		}
	}
}

// rejectLine says why a line of input isn't sent.
func (p *cliSession) rejectLine(reason string) error {
	p.env.OnFailure(reason)
	return p.print(reason + "\n")
}

func (p *cliSession) prompt() string {
	if p.conn == nil {
		return "not connected> "
	}
	network, addr := p.server.endpoint()
	if network == "unix" {
		addr = "redis " + addr
	}
	return p.state.Prompt(addr)
}

// runLine runs a word of redis-cli's own, or a command. A number before a command repeats it.
func (p *cliSession) runLine(args []string) error {
	switch name := strings.ToLower(args[0]); {
	case name == "clear" && len(args) == 1:
		return p.print("\x1b[H\x1b[2J")
	case name == "connect" && len(args) == 3:
		next, ok := parseAddress(args[1] + ":" + args[2])
		if !ok {
			return fmt.Errorf("The port must be a number, not '%s'.", args[2])
		}
		p.server = next
		return p.connect()
	case strings.HasPrefix(name, ":"):
		return p.print("unknown redis-cli internal command '" + args[0] + "'\n")
	}
	times := 1
	if n, err := strconv.Atoi(args[0]); err == nil && len(args) > 1 {
		if n <= 0 {
			return p.rejectLine("Invalid redis-cli repeat command option value.")
		}
		times, args = n, args[1:]
	}
	start := time.Now()
	err := p.sendRepeated(args, times)
	if took := time.Since(start); err == nil && took >= slowCommandThreshold && p.format == formatStandard {
		return p.print(fmt.Sprintf("(%.2fs)\n", took.Seconds()))
	}
	return err
}
