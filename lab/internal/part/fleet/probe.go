package fleet

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Probe sends commands to the node in one pipeline, to show what clients get now. No fault affects it, and neither clients.Part.Errors nor
// Node.Calls counts it. It also logs in with a password that was set later. An error reply is a value, not an error.
func (n *Node) Probe(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	if s := n.State(); s != view.StateUp {
		return nil, StateErrorf("node %s is %s", "节点 %s %s", n.ID(), s)
	}
	p, err := n.acquireProber(ctx)
	if err != nil {
		return nil, err
	}
	defer n.releaseProber()
	replies, err := p.conn.Do(ctx, commands...)
	if err != nil {
		return nil, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	for i, r := range replies {
		kind, _, _ := strings.Cut(r.Text, " ")
		if r.Err() != nil {
			p.probeCountsByStat["errorstat_"+kind]++
		}
		if r.Err() == nil || kind == "WRONGTYPE" { // with any other error, the command has not run
			p.probeCountsByStat["cmdstat_"+commandStatName(commands[i])]++
		}
	}
	return replies, nil
}

// commandStatName returns the name that INFO has for a command: "get", "cluster|getkeysinslot".
func commandStatName(command []string) string {
	name := strings.ToLower(command[0])
	if name == "cluster" && len(command) > 1 {
		name += "|" + strings.ToLower(command[1])
	}
	return name
}

// ReadInfoCounter returns a number from a line of the INFO that ask gets, without the share of the lab's own probes; 0 when there is no such line.
func (n *Node) ReadInfoCounter(ctx context.Context, ask func() (map[string]string, error), line, part string) (int64, error) {
	p, err := n.acquireProber(ctx)
	if err != nil {
		return 0, err
	}
	defer n.releaseProber()
	info, err := ask()
	if err != nil {
		return 0, err
	}
	for f := range strings.SplitSeq(info[line], ",") {
		if text, ok := strings.CutPrefix(f, part); ok {
			all, err := strconv.ParseInt(text, 10, 64)
			if all < p.probeCountsByStat[line] { // after CONFIG RESETSTAT
				delete(p.probeCountsByStat, line)
			}
			return all - p.probeCountsByStat[line], err
		}
	}
	return 0, nil
}

// acquireProber returns the node's prober as soon as nobody else uses it: what the node counts and what the prober counts must match. The
// caller must call releaseProber.
func (n *Node) acquireProber(ctx context.Context) (*prober, error) {
	select {
	case n.probeLock <- struct{}{}:
	case <-ctx.Done():
		return nil, say.Errorf("node %s: %w", "%s：%w", n.ID(), ctx.Err())
	}
	life := n.process.Status().Generation
	if n.cachedProber == nil || n.cachedProber.generation != life {
		if n.cachedProber != nil {
			n.fleet.Life.CloseEarly(n.cachedProber)
		}
		n.cachedProber = &prober{conn: n.AdminConn(), generation: life, probeCountsByStat: map[string]int64{}}
		n.fleet.Life.AddCloser(n.cachedProber)
	}
	return n.cachedProber, nil
}

func (n *Node) releaseProber() { <-n.probeLock }

// Query sends a command that only reads.
func (n *Node) Query(command ...string) (resp.Value, error) {
	ctx, cancel := context.WithTimeout(n.fleet.Ctx, QueryTimeout)
	defer cancel()
	replies, err := n.probeTwice(ctx, command)
	if err != nil {
		return resp.Value{}, err
	}
	return replies[0], replies[0].Err()
}

// probeTwice tries again once, since a sentinel closes a node's connections when it changes its role.
func (n *Node) probeTwice(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	replies, err := n.Probe(ctx, commands...)
	if err != nil {
		return n.Probe(ctx, commands...)
	}
	return replies, nil
}

// ProbeWithRetry is Probe for commands that must not fail, and that may be sent twice.
func (n *Node) ProbeWithRetry(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, QueryTimeout)
	defer cancel()
	replies, err := n.probeTwice(ctx, commands...)
	for i, r := range replies {
		if r.Err() != nil {
			return nil, fmt.Errorf("%s: %s: %w", n.ID(), strings.Join(commands[i], " "), r.Err())
		}
	}
	return replies, err
}

// IsProber reports whether a node keeps c for later probes. The node closes it when it ends.
func IsProber(c io.Closer) bool {
	_, ok := c.(*prober)
	return ok
}
