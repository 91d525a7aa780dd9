package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// manager carries out the commands of --cluster.
type manager struct {
	*program
	opened []*conn
}

func (p *program) manageCluster() error {
	m := &manager{program: p}
	defer func() {
		for _, c := range m.opened {
			_ = c.Close() // all replies have been read
		}
	}()
	name := p.cluster.command
	switch {
	case name == "help":
		return cmp.Or(p.print(clusterUsage), errReported) // redis-cli exits with 1 here
	case name == "create" && len(p.words) < 2, (name == "check" || name == "info") && len(p.words) == 0:
		return errors.New("[ERR] Wrong number of arguments for specified --cluster sub command")
	}
	switch name {
	case "create":
		return m.create()
	case "check", "info":
		return m.inspect(name == "check")
	case "fix", "reshard", "rebalance", "add-node", "del-node", "call", "set-timeout", "import", "backup":
		return unsupported("--cluster " + name)
	}
	return errors.New("Unknown --cluster subcommand")
}

// The colours of the manager's messages, as terminals number them.
const (
	plain   = ""
	heading = "29"
	bad     = "31"
	good    = "32"
	warning = "33"
)

// printColored prints a line. Like redis-cli, it takes TERM as the sign for colours, even if stdout is not a terminal.
func (m *manager) printColored(color, format string, args ...any) {
	line := fmt.Sprintf(format+"\n", args...)
	if m.cluster.color && color != plain {
		line = "\x1b[" + color + ";1m" + line + "\x1b[0m"
	}
	fmt.Fprint(m.stdout, line)
}

// fail prints an error to stdout, where redis-cli has those of the manager.
func (m *manager) fail(format string, args ...any) error {
	m.printColored(bad, format, args...)
	return errReported
}

// parseNodeAddress reads HOST:PORT, which may be followed by the bus port and the host name as in CLUSTER NODES.
func parseNodeAddress(text string) (a address, busPort string, ok bool) {
	text, rest, _ := strings.Cut(text, "@")
	busPort, _, _ = strings.Cut(rest, ",")
	a, ok = parseAddress(text)
	return a, busPort, ok
}
