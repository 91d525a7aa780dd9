package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// clusterManager carries out the commands of --cluster.
type clusterManager struct {
	*cliSession
	openConns []*conn
}

func (p *cliSession) manageCluster() error {
	m := &clusterManager{cliSession: p}
	defer func() {
		for _, c := range m.openConns {
			_ = c.Close() // all replies have been read
		}
	}()
	name := p.cluster.command
	switch {
	case name == "help":
		return cmp.Or(p.print(clusterUsage), errAlreadyReported) // redis-cli exits with 1 here
	case name == "create" && len(p.positionalArgs) < 2, (name == "check" || name == "info") && len(p.positionalArgs) == 0:
		return errors.New("[ERR] Wrong number of arguments for specified --cluster sub command")
	}
	switch name {
	case "create":
		return m.create()
	case "check", "info":
		return m.runInfoOrCheck(name == "check")
	case "fix", "reshard", "rebalance", "add-node", "del-node", "call", "set-timeout", "import", "backup":
		return unsupportedError("--cluster " + name)
	}
	return errors.New("Unknown --cluster subcommand")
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
	fmt.Fprint(m.env.Stdout, line)
}

// fail prints an error to stdout, where redis-cli has those of the manager.
func (m *clusterManager) fail(format string, args ...any) error {
	m.printColored(colorError, format, args...)
	return errAlreadyReported
}

// parseNodeAddress reads HOST:PORT, which may be followed by the bus port and the host name as in CLUSTER NODES.
func parseNodeAddress(text string) (a address, busPort string, ok bool) {
	text, rest, _ := strings.Cut(text, "@")
	busPort, _, _ = strings.Cut(rest, ",")
	a, ok = parseAddress(text)
	return a, busPort, ok
}
