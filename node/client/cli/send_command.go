package cli

import (
	"context"
	"os"
	"os/signal"
	"strings"

	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// sendRepeated sends a command repeatedly, and prints the replies. It connects if there is no connection.
func (p *cliSession) sendRepeated(args []string, times int) error {
	switch name := strings.ToLower(args[0]); name {
	case "help", "?":
		return p.help(args[1:])
	case "sync", "psync":
		return unsupportedError("the replication stream that follows " + strings.ToUpper(name))
	}
	if err := p.ensureConnection(); err != nil {
		return err
	}
	for n := 0; times < 0 || n < times; n++ {
		if err := p.sendAndPrint(args); err != nil || p.conn == nil {
			return err
		}
		if err := p.sleep(p.interval); err != nil {
			return err
		}
	}
	return nil
}

// ensureConnection connects unless there is a connection. It only prints the error of a refused login.
func (p *cliSession) ensureConnection() error {
	if p.conn != nil {
		return nil
	}
	err := p.connect()
	if p.conn == nil {
		return err
	}
	p.printError(err)
	return nil
}

// sendAndPrint sends a command once, and prints what comes back.
func (p *cliSession) sendAndPrint(args []string) error {
	if dialog.Subscribes(args[0]) && p.format != formatRaw {
		if err := p.print("Reading messages... (press Ctrl-C to quit)\n"); err != nil {
			return err
		}
	}
	reply, err := p.followRedirects(args)
	if err != nil {
		p.disconnect()
		if strings.EqualFold(args[0], "shutdown") && closedByServer(err) {
			return nil
		}
		return err
	}
	if reply.Err() != nil && p.failOnError && !p.interactive {
		return reply.Err()
	}
	p.noteErrors(reply)
	if err := p.print(p.formatFor(args, reply)); err != nil {
		return err
	}
	if dialog.Streams(args[0]) && reply.Err() == nil {
		return p.printPushedReplies()
	}
	p.trackState(args, reply)
	return nil
}

// followRedirects returns the reply to a command. With -c, it follows redirections and stays at the last node.
func (p *cliSession) followRedirects(args []string) (resp.Value, error) {
	for hops := 0; ; hops++ {
		reply, err := p.roundTrip(args)
		to, redirected := dialog.ReadRedirect(reply, p.server.String())
		next, valid := parseAddress(to.To)
		if err != nil || !p.clusterMode || !redirected || !valid || hops == dialog.MaxHops {
			return reply, err
		}
		if p.interactive {
			if err := p.print(to.String() + "\n"); err != nil {
				return reply, err
			}
		}
		p.disconnect()
		p.server = next
		if err = p.ensureConnection(); err == nil && to.Ask {
			err = p.sendSetupCommand("ASKING", "ASKING")
		}
		if err != nil {
			return reply, err
		}
	}
}

// roundTrip sends a command and returns its reply. Push messages that come first are shown only on a terminal.
func (p *cliSession) roundTrip(args []string) (resp.Value, error) {
	repliesByPush := strings.HasSuffix(strings.ToLower(args[0]), "subscribe") // so do the commands that unsubscribe
	reply, err := p.conn.do(args...)
	for err == nil && reply.Kind == resp.Push && !repliesByPush {
		if p.env.Terminal {
			if err := p.print(p.formatPush(reply)); err != nil {
				return reply, err
			}
		}
		reply, err = p.conn.receive()
	}
	return reply, err
}

// printPushedReplies prints what arrives after SUBSCRIBE or MONITOR, until the connection ends. At a prompt, Ctrl-C ends only the stream.
func (p *cliSession) printPushedReplies() error {
	c, interrupted := p.conn, context.Background()
	if p.interactive && p.stdinIsTerminal {
		var stop context.CancelFunc
		interrupted, stop = signal.NotifyContext(interrupted, os.Interrupt)
		defer stop()
		defer context.AfterFunc(interrupted, func() { _ = c.Close() })()
	}
	for {
		v, err := c.receive()
		if interrupted.Err() != nil {
			return p.connect()
		}
		if err != nil {
			return fatalError{err}
		}
		if err := p.print(p.formatReply(v)); err != nil {
			return err
		}
	}
}
