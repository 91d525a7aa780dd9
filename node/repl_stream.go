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

// masterInput applies bytes of the master's stream and passes them on to our own replicas. The offset counts the bytes of a
// command once it has been applied; those of a transaction count at EXEC, when its commands are applied.
func (n *Node) masterInput(c *client, data []byte) {
	f := &n.replica
	n.stats.inputReplBytes += int64(len(data))
	c.in = append(c.in, data...)
	at := 0
	for at < len(c.in) && !c.is(flagCloseNow) && f.client == c {
		argv, size, err := c.reader.Next(c.in[at:])
		if err != nil {
			n.warnf("Protocol error from the master: %v", err)
			n.replicationStep(repl.Unreadable{})
			c.closeAsync()
			return
		}
		if size == 0 {
			break
		}
		if n.streamPaused(c, argv) {
			break
		}
		raw := c.in[at : at+size]
		at += size
		f.unapplied = append(f.unapplied, raw...)
		if len(argv) > 0 {
			c.apply(argv)
		}
		if c.multi == nil && f.client == c {
			n.forwardToReplicas(f.unapplied)
			if f.unapplied = f.unapplied[:0]; cap(f.unapplied) > 1<<20 {
				f.unapplied = nil // one huge command must not pin its memory
			}
		}
	}
	if f.client != c {
		return
	}
	f.streamDB = c.db.ID
	rest := copy(c.in, c.in[at:])
	c.in = c.in[:rest]
	if rest == 0 && cap(c.in) > 1<<20 {
		c.in = nil
		c.reader.Release()
	}
}

// streamPaused reports whether CLIENT PAUSE holds back the master's next command too. What was received then waits in the buffer.
func (n *Node) streamPaused(c *client, argv [][]byte) bool {
	if !n.pause.byClient() {
		return false
	}
	spec, outcome := n.table.Lookup(argv)
	return outcome == command.Found && n.pause.blocks(c, spec, spec.Flags)
}

// errDiverged ends a replica on which a command of its master failed, if propagation-error-behavior asks for that.
var errDiverged = errors.New("a command of the master's stream failed: the data are not the master's any more")

// apply runs one command of the stream. Only REPLCONF GETACK gets a reply.
func (c *client) apply(argv [][]byte) {
	spec, outcome := c.n.table.Lookup(argv)
	if outcome == command.Found && spec.Name == "replconf" {
		c.lastCommand = spec
		c.n.call(c, spec, argv)
		return
	}
	c.mute()
	c.dispatch(argv)
	if text, failed := c.errorAt(c.muteMark); failed {
		c.n.stats.unexpectedErrors++
		c.n.recordError(text)
		c.n.warnf("== CRITICAL == This replica is sending an error to its master: '%s' after processing the command '%s'",
			strings.TrimRight(string(text), "\r\n"), argv[0])
		if c.n.settings.readOnly && c.n.directives.String("propagation-error-behavior") != "ignore" {
			c.n.warnf("This replica panicked sending an error to its master after processing the command '%s'", argv[0])
			c.n.host.End(errDiverged)
		}
	}
	c.unmute()
}

// forwardToReplicas advances the offset and passes applied bytes on to our replicas.
func (n *Node) forwardToReplicas(p []byte) {
	if n.master.backlog == nil {
		n.history.Offset += int64(len(p))
		return
	}
	n.feedStream(p)
}

// sendAck sends our offset to the master, and how much of that is in the append-only file on disk. Older masters ignore the latter.
func (n *Node) sendAck() {
	c := n.replica.client
	if c == nil {
		return
	}
	words := []string{"REPLCONF", "ACK", strconv.FormatInt(n.history.Offset, 10)}
	if fsynced := n.aof.Durable(); fsynced != persist.NotDurable && n.version.Offers(waitAOFSince) {
		words = append(words, "FACK", strconv.FormatInt(fsynced, 10))
	}
	c.w.Buf = resp.AppendCommand(c.w.Buf, words...)
	c.markPending()
}

// masterLinkLost forgets the master's client when that goes away by itself, without dropLink.
func (n *Node) masterLinkLost(c *client) {
	if n.replica.client == c {
		n.replica.client = nil
	}
}
