package node

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"redislab/node/internal/part/core"
	"redislab/node/io/host"
	"redislab/node/redis/version"
)

func (n *Node) logBanner() {
	product := n.env.Version.Product()
	n.env.LogRoutine("oO0OoO0OoO0Oo %s is starting oO0OoO0OoO0Oo", product)
	n.env.LogRoutine("%s version=%s, bits=64, commit=00000000, modified=0, pid=%d, just started", product, n.env.Version.Release(), os.Getpid())
	if n.env.Directives.File() != "" || len(n.env.Config.Args) > 0 && n.env.Version.Behaves(version.Redis72) {
		n.env.LogRoutine("Configuration loaded")
	} else {
		n.env.Warnf("Warning: no config file specified, using the default config. In order to specify a config file use %[1]s-server /path/to/%[1]s.conf", strings.ToLower(product))
	}
}

// logReady writes the lines that programs wait for before they connect.
func (n *Node) logReady(listeners []core.ListenerInfo) {
	if !n.env.Version.Behaves(core.ListenerNamesSince) {
		n.env.Noticef("Ready to accept connections")
		return
	}
	for _, l := range listeners {
		n.env.Noticef("Ready to accept connections %s", l.Kind)
	}
}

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

// logLogoOrStartLine writes the logo if the log goes to a terminal or always-show-logo is set, and a single line otherwise.
func (n *Node) logLogoOrStartLine() {
	mode, port := n.env.ModeName(), cmp.Or(n.env.Directives.Int("port"), n.env.Directives.Int("tls-port"))
	if n.env.Directives.Bool("always-show-logo") || n.logsToTerminal() {
		n.env.Host.LogText(host.LevelNotice, fmt.Sprintf(logo, n.env.Version.Product(), n.env.Version.Release(), mode, port, os.Getpid()))
	} else {
		n.env.Noticef("Running mode=%s, port=%d.", mode, port)
	}
	if !n.env.Directives.Sentinel() {
		n.env.LogRoutine("Server initialized")
	}
}

// logsToTerminal reports whether the log goes to a terminal.
func (n *Node) logsToTerminal() bool {
	if n.env.Config.Logger != nil || n.env.Directives.String("logfile") != "" || n.env.Directives.Bool("syslog-enabled") {
		return false
	}
	info, err := os.Stdout.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
