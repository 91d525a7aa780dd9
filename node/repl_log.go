package node

import (
	"fmt"

	"redislab/node/repl"
)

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
