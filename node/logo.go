package node

import (
	"cmp"
	"fmt"
	"os"

	"redislab/node/host"
)

// The wording is Redis's, because scripts look for " PID: " in the first output of a server.
const logo = `
          _____
          '. .'        Redis Lab, a server that speaks %s %s
           | |
           | |         Running in %s mode
          /   \        Port: %d
         /  o  \       PID: %d
        /~~~~~o~\
       /  o   o  \
      '-----------'

`

// logStart writes the logo if the log goes to a terminal or always-show-logo is set, and a single line otherwise.
func (n *Node) logStart() {
	mode, port := n.mode(), cmp.Or(n.directives.Int("port"), n.directives.Int("tls-port"))
	if n.directives.Bool("always-show-logo") || n.onTerminal() {
		n.host.LogText(host.LevelNotice, fmt.Sprintf(logo, n.version.Product(), n.version.Release(), mode, port, os.Getpid()))
	} else {
		n.noticef("Running mode=%s, port=%d.", mode, port)
	}
	if n.sentinel == nil {
		n.logLifecycle("Server initialized")
	}
}

// onTerminal reports whether the log goes to a terminal.
func (n *Node) onTerminal() bool {
	if n.cfg.Logger != nil || n.directives.String("logfile") != "" || n.directives.Bool("syslog-enabled") {
		return false
	}
	info, err := os.Stdout.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
