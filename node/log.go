package node

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"strings"

	"redislab/node/host"
	"redislab/node/repl"
	"redislab/node/version"
)

func (n *Node) logBanner() {
	product := n.version.Product()
	n.logLifecycle("oO0OoO0OoO0Oo %s is starting oO0OoO0OoO0Oo", product)
	n.logLifecycle("%s version=%s, bits=64, commit=00000000, modified=0, pid=%d, just started", product, n.version.Release(), os.Getpid())
	if n.directives.File() != "" || len(n.cfg.Args) > 0 && n.version.Behaves(version.Redis72) {
		n.logLifecycle("Configuration loaded")
	} else {
		n.warnf("Warning: no config file specified, using the default config. In order to specify a config file use %[1]s-server /path/to/%[1]s.conf", strings.ToLower(product))
	}
}

// logReady writes the lines that programs wait for before they connect.
func (n *Node) logReady(listeners []listenerInfo) {
	if !n.version.Behaves(listenerNamesSince) {
		n.noticef("Ready to accept connections")
		return
	}
	for _, l := range listeners {
		n.noticef("Ready to accept connections %s", l.kind)
	}
}

// logLifecycle logs an ordinary step of the start or the end: as a warning in Redis 7.0, as a notice since.
func (n *Node) logLifecycle(format string, args ...any) {
	level := host.LevelWarning
	if n.version.Behaves(version.Redis72) {
		level = host.LevelNotice
	}
	n.logf(level, format, args...)
}

// Version is the oldest version of Redis that a node can behave as. The directive speaks chooses the version.
const Version = "7.0.15"

// The log and the events belong to the host. These shorthands are for the rest of the package.

func (n *Node) logf(level slog.Level, format string, args ...any) {
	n.host.Logf(level, format, args...)
}
func (n *Node) debugf(format string, args ...any)   { n.host.Debugf(format, args...) }
func (n *Node) verbosef(format string, args ...any) { n.host.Verbosef(format, args...) }
func (n *Node) noticef(format string, args ...any)  { n.host.Noticef(format, args...) }
func (n *Node) warnf(format string, args ...any)    { n.host.Warnf(format, args...) }

// emitEvent sends an event to the observer; pairs alternates names and values.
func (n *Node) emitEvent(kind string, pairs ...string) { n.host.Emit(kind, pairs...) }

// replNoticef logs a line about replication in the words of the node's version.
func (n *Node) replNoticef(format string, args ...any) {
	n.noticef(repl.WordingFor(n.version, format), args...)
}

// replErrorf returns an error for the log, in the words of the node's version.
func (n *Node) replErrorf(format string, args ...any) error {
	return fmt.Errorf(repl.WordingFor(n.version, format), args...)
}

// logReplEvent logs an ordinary event of replication or of the append-only file. Only Redis 7.0 warns of these.
func (n *Node) logReplEvent(format string, args ...any) {
	if n.version.Behaves(repl.FewerWarningsSince) {
		n.noticef(format, args...)
	} else {
		n.warnf(format, args...)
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
	mode, port := n.modeName(), cmp.Or(n.directives.Int("port"), n.directives.Int("tls-port"))
	if n.directives.Bool("always-show-logo") || n.logsToTerminal() {
		n.host.LogText(host.LevelNotice, fmt.Sprintf(logo, n.version.Product(), n.version.Release(), mode, port, os.Getpid()))
	} else {
		n.noticef("Running mode=%s, port=%d.", mode, port)
	}
	if n.sentinel == nil {
		n.logLifecycle("Server initialized")
	}
}

// logsToTerminal reports whether the log goes to a terminal.
func (n *Node) logsToTerminal() bool {
	if n.cfg.Logger != nil || n.directives.String("logfile") != "" || n.directives.Bool("syslog-enabled") {
		return false
	}
	info, err := os.Stdout.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
