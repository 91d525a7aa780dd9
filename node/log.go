package node

import (
	"log/slog"
	"os"
)

func (n *Node) logBanner() {
	n.warnf("oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo")
	n.warnf("Redis version=%s, bits=64, commit=00000000, modified=0, pid=%d, just started", n.speaks.Release(), os.Getpid())
	if file := n.set.File(); file != "" {
		n.warnf("Configuration loaded")
	} else {
		n.warnf("Warning: no config file specified, using the default config. In order to specify a config file use redis-server /path/to/redis.conf")
	}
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

// emit sends an event to the observer; pairs alternates names and values.
func (n *Node) emit(kind string, pairs ...string) { n.host.Emit(kind, pairs...) }
