package node

import (
	"errors"
	"strconv"
	"strings"

	"redislab/node/command"
	"redislab/node/persist"
	"redislab/node/repl"
	"redislab/node/resp"
)

// applyMasterStream applies bytes of the master's stream and passes them on to our own replicas. The offset counts the bytes of a
// command once it has been applied; those of a transaction count at EXEC, when its commands are applied.
func (n *Node) applyMasterStream(c *client, data []byte) {
	f := &n.replica
	n.stats.inputReplBytes += int64(len(data))
	c.queryBuf = append(c.queryBuf, data...)
	at := 0
	for at < len(c.queryBuf) && !c.hasFlag(flagCloseNow) && f.masterClient == c {
		argv, size, err := c.reader.Next(c.queryBuf[at:])
		if err != nil {
			n.warnf("Protocol error from the master: %v", err)
			n.replicationStep(repl.Unreadable{})
			c.closeAsync()
			return
		}
		if size == 0 {
			break
		}
		if n.isMasterStreamPaused(c, argv) {
			break
		}
		raw := c.queryBuf[at : at+size]
		at += size
		f.unapplied = append(f.unapplied, raw...)
		if argv = n.withoutIdempotence(argv); len(argv) > 0 {
			c.applyStreamCommand(argv)
		}
		if c.multi == nil && f.masterClient == c {
			n.forwardToReplicas(f.unapplied)
			if f.unapplied = f.unapplied[:0]; cap(f.unapplied) > 1<<20 {
				f.unapplied = nil // one huge command must not pin its memory
			}
		}
	}
	if f.masterClient != c {
		return
	}
	f.streamDB = c.db.ID
	rest := copy(c.queryBuf, c.queryBuf[at:])
	c.queryBuf = c.queryBuf[:rest]
	if rest == 0 && cap(c.queryBuf) > 1<<20 {
		c.queryBuf = nil
		c.reader.Release()
	}
}

// isMasterStreamPaused reports whether CLIENT PAUSE holds back the master's next command too. What was received then waits in the buffer.
func (n *Node) isMasterStreamPaused(c *client, argv [][]byte) bool {
	if !n.pause.hasClientPause() {
		return false
	}
	spec, outcome := n.commandTable.Lookup(argv)
	return outcome == command.Found && n.pause.blocks(c, spec, spec.Flags)
}

// errReplicaDiverged ends a replica on which a command of its master failed, if propagation-error-behavior asks for that.
var errReplicaDiverged = errors.New("a command of the master's stream failed: the data are not the master's any more")

// applyStreamCommand runs one command of the stream. Only REPLCONF GETACK gets a reply.
func (c *client) applyStreamCommand(argv [][]byte) {
	spec, outcome := c.n.commandTable.Lookup(argv)
	if outcome == command.Found && spec.Name == "replconf" {
		c.lastCommand = spec
		c.n.call(c, spec, argv)
		return
	}
	c.muteReplies()
	c.dispatch(argv)
	if text, failed := c.errorReplyAt(c.muteMark); failed {
		c.n.stats.unexpectedErrors++
		c.n.recordError(text)
		c.n.warnf("== CRITICAL == This replica is sending an error to its master: '%s' after processing the command '%s'",
			strings.TrimRight(string(text), "\r\n"), argv[0])
		if c.n.settings.replicaReadOnly && c.n.directives.String("propagation-error-behavior") != "ignore" {
			c.n.warnf("This replica panicked sending an error to its master after processing the command '%s'", argv[0])
			c.n.host.End(errReplicaDiverged)
		}
	}
	c.unmuteReplies()
}

// forwardToReplicas advances the offset and passes applied bytes on to our replicas.
func (n *Node) forwardToReplicas(p []byte) {
	if n.master.backlog == nil {
		n.replHistory.Offset += int64(len(p))
		return
	}
	n.feedStream(p)
}

// sendAck sends our offset to the master, and how much of that is in the append-only file on disk. Older masters ignore the latter.
func (n *Node) sendAck() {
	c := n.replica.masterClient
	if c == nil {
		return
	}
	words := []string{"REPLCONF", "ACK", strconv.FormatInt(n.replHistory.Offset, 10)}
	if fsynced := n.aof.Durable(); fsynced != persist.NotDurable && n.version.Offers(waitAOFSince) {
		words = append(words, "FACK", strconv.FormatInt(fsynced, 10))
	}
	c.w.Buf = resp.AppendCommand(c.w.Buf, words...)
	c.markHasOutput()
}

// onMasterLinkLost forgets the master's client when that goes away by itself, without closeMasterLink. It tells the machine at once:
// the data's age counts from now, and the link's goroutine can't report anything while the node is busy.
func (n *Node) onMasterLinkLost(c *client) {
	if n.replica.masterClient != c {
		return
	}
	n.replica.masterClient = nil
	if n.replica.link != nil { // a copy of a replica has no link of its own
		n.replicationStep(repl.LinkDown{Reason: "the connection was closed"})
	}
}
