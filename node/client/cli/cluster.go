package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"redislab/node/resp"
)

// clusterManager carries out the commands of --cluster.
type clusterManager struct {
	*cliSession
	openConns          []*conn
	nodes              []*clusterMember // those that answer; the first is the one on the command line
	unreachableMasters int
}

func (p *cliSession) manageCluster() error {
	m := &clusterManager{cliSession: p}
	defer func() {
		for _, c := range m.openConns {
			_ = c.Close() // all replies have been read
		}
	}()
	name, args := p.cluster.command, p.positionalArgs
	const many = math.MaxInt
	c, known := map[string]struct {
		run              func() error
		minArgs, maxArgs int
		entryArgs        int // how many arguments are the address of a cluster that is read first
	}{
		"create": {m.create, 2, many, 0}, "add-node": {m.addNode, 2, 2, 0}, "del-node": {m.deleteNode, 2, 2, 1},
		"info": {m.printKeyCounts, 1, many, many}, "check": {m.infoAndCheck, 1, many, many}, "fix": {m.infoAndCheck, 1, many, many},
		"reshard": {m.reshard, 1, many, many}, "rebalance": {m.rebalance, 1, many, many}, "call": {m.callAll, 2, many, 1},
	}[name]
	switch {
	case name == "help":
		return cmp.Or(p.print(clusterUsage), errAlreadyReported) // redis-cli exits with 1 here
	case name == "set-timeout", name == "import", name == "backup":
		return unsupportedError("--cluster " + name)
	case !known:
		return errors.New("Unknown --cluster subcommand")
	case len(args) < c.minArgs || len(args) > c.maxArgs:
		return errors.New("[ERR] Wrong number of arguments for specified --cluster sub command")
	}
	if entry := args[:min(len(args), c.entryArgs)]; len(entry) > 0 {
		at, ok := parseNodeAddress(strings.Join(entry, ":"))
		if !ok || len(entry) > 2 {
			return errInvalidAddress
		}
		if err := m.discoverNodes(at); err != nil {
			return m.reportReply(err)
		}
	}
	return m.reportReply(c.run())
}

var errInvalidAddress = errors.New("[ERR] Invalid arguments: you need to pass either a valid address (ie. 120.0.0.1:7000) " +
	"or space separated IP and port (ie. 120.0.0.1 7000)")

// callAll sends a command to each node. As in redis-cli, the replies don't change the exit status.
func (m *clusterManager) callAll() error {
	args, err := m.withLastFromStdin(m.positionalArgs[1:])
	if err != nil {
		return err
	}
	m.printColored(colorHeading, ">>> Calling %s", strings.Join(args, " "))
	for _, n := range m.nodes {
		if m.cluster.onlyMasters && n.MasterID != "" || m.cluster.onlyReplicas && n.MasterID == "" {
			continue
		}
		text := []byte("Failed!")
		if v, err := n.conn.do(args...); err == nil {
			text = appendRaw(nil, v, m.delimiter)
			m.noteErrors(v)
		} else if !strings.EqualFold(args[0], "shutdown") || !closedByServer(err) {
			m.env.OnFailure(err.Error())
		}
		m.printColored(colorPlain, "%s: %s", n.addr, text)
	}
	return nil
}

// ask prints a question and returns the answer.
func (m *clusterManager) ask(question string) (string, error) {
	fmt.Fprint(m.env.Stdout, question)
	line, err := m.stdin.ReadString('\n')
	if err != nil && line == "" {
		return "", errors.New("\nThe input ended before the answer. See --cluster help for the options that answer the questions.")
	}
	return strings.TrimSpace(line), nil
}

func (m *clusterManager) confirm(question string) bool {
	answer, _ := m.ask(question + " (type 'yes' to accept): ") // no answer means no
	return answer == "yes"
}

// poll reports whether done becomes true in time.
func (m *clusterManager) poll(timeout time.Duration, done func() bool) bool {
	for start := time.Now(); !done(); {
		if time.Since(start) > timeout || m.sleep(joinPollInterval) != nil {
			return false
		}
	}
	return true
}

// reportReply passes an error reply to fail, and returns other errors as they are.
func (m *clusterManager) reportReply(err error) error {
	if errors.As(err, new(resp.Error)) {
		return m.fail("%s", err)
	}
	return err
}

// The colours of the manager's messages, as terminals number them.
const (
	colorPlain   = ""
	colorHeading = "29"
	colorError   = "31"
	colorOK      = "32"
	colorWarning = "33"
)

// printColored prints a line. Like redis-cli, it takes TERM as the sign for colours, even if stdout is not a terminal.
func (m *clusterManager) printColored(color, format string, args ...any) {
	line := fmt.Sprintf(format+"\n", args...)
	if m.cluster.color && color != colorPlain {
		line = "\x1b[" + color + ";1m" + line + "\x1b[0m"
	}
	if m.ctx.Err() == nil { // what fails after a cancellation says nothing about the cluster
		fmt.Fprint(m.env.Stdout, line)
	}
}

// fail prints an error to stdout, where redis-cli has those of the manager.
func (m *clusterManager) fail(format string, args ...any) error {
	m.printColored(colorError, format, args...)
	m.env.OnFailure(fmt.Sprintf(format, args...))
	return errAlreadyReported
}

// parseNodeAddress reads HOST:PORT, which may be followed by the bus port and the host name as in CLUSTER NODES.
func parseNodeAddress(text string) (a address, ok bool) {
	text, _, _ = strings.Cut(text, "@")
	return parseAddress(text)
}
