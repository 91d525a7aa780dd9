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
	mode, port := n.mode(), cmp.Or(n.set.Int("port"), n.set.Int("tls-port"))
	if n.set.Bool("always-show-logo") || n.onTerminal() {
		n.host.LogText(host.LevelNotice, fmt.Sprintf(logo, n.speaks.Product(), n.speaks.Release(), mode, port, os.Getpid()))
	} else {
		n.noticef("Running mode=%s, port=%d.", mode, port)
	}
	if n.sentinel == nil {
		n.routinef("Server initialized")
	}
}

// onTerminal reports whether the log goes to a terminal.
func (n *Node) onTerminal() bool {
	if n.cfg.Logger != nil || n.set.String("logfile") != "" || n.set.Bool("syslog-enabled") {
		return false
	}
	info, err := os.Stdout.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
