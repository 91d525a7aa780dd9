package replication

import (
	"errors"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/machine/repl"
	"redislab/node/resp"
)

// ApplyMasterStream applies bytes of the master's stream and passes them on to our own replicas. The offset counts the bytes of a
// command once it has been applied; those of a transaction count at EXEC, when its commands are applied.
func (rep *Shell) ApplyMasterStream(c *clients.Client, data []byte) {
	f := &rep.replica
	rep.Stats.InputReplBytes += int64(len(data))
	c.QueryBuf = append(c.QueryBuf, data...)
	at := 0
	for at < len(c.QueryBuf) && !c.HasFlag(clients.FlagCloseNow) && f.masterClient == c {
		argv, size, err := c.Reader.Next(c.QueryBuf[at:])
		if err != nil {
			rep.Warnf("Protocol error from the master: %v", err)
			rep.Step(repl.Unreadable{})
			c.CloseAsync()
			return
		}
		if size == 0 {
			break
		}
		if rep.isMasterStreamPaused(c, argv) {
			break
		}
		raw := c.QueryBuf[at : at+size]
		at += size
		f.unapplied = append(f.unapplied, raw...)
		if argv = rep.Disk.WithoutIdempotence(argv); len(argv) > 0 {
			rep.applyStreamCommand(c, argv)
		}
		if c.Multi == nil && f.masterClient == c {
			rep.feedStream(f.unapplied)
			if f.unapplied = f.unapplied[:0]; cap(f.unapplied) > 1<<20 {
				f.unapplied = nil // one huge command must not pin its memory
			}
		}
	}
	if f.masterClient != c {
		return
	}
	f.streamDB = c.DB.ID
	rest := copy(c.QueryBuf, c.QueryBuf[at:])
	c.QueryBuf = c.QueryBuf[:rest]
	if rest == 0 && cap(c.QueryBuf) > 1<<20 {
		c.QueryBuf = nil
		c.Reader.Release()
	}
}

// isMasterStreamPaused reports whether CLIENT PAUSE holds back the master's next command too. What was received then waits in the buffer.
func (rep *Shell) isMasterStreamPaused(c *clients.Client, argv [][]byte) bool {
	if !rep.Clients.Pause.HasClientPause() {
		return false
	}
	spec, outcome := rep.Commands.Lookup(argv)
	return outcome == command.Found && rep.Clients.Pause.Blocks(c, spec, spec.Flags)
}

// errReplicaDiverged ends a replica on which a command of its master failed, if propagation-error-behavior asks for that.
var errReplicaDiverged = errors.New("a command of the master's stream failed: the data are not the master's any more")

// applyStreamCommand runs one command of the stream. Only REPLCONF GETACK gets a reply.
func (rep *Shell) applyStreamCommand(c *clients.Client, argv [][]byte) {
	spec, outcome := rep.Commands.Lookup(argv)
	if outcome == command.Found && spec.Name == "replconf" {
		c.LastCommand = spec
		rep.Dispatcher.Call(c, spec, argv)
		return
	}
	c.MuteReplies()
	rep.Dispatcher.Dispatch(c, argv)
	if text, failed := c.ErrorReplyAt(c.MuteMark); failed {
		rep.Stats.UnexpectedErrors++
		rep.Clients.RecordError(text)
		rep.Warnf("== CRITICAL == This replica is sending an error to its master: '%s' after processing the command '%s'",
			strings.TrimRight(string(text), "\r\n"), argv[0])
		if rep.Settings.ReplicaReadOnly && rep.Directives.String("propagation-error-behavior") != "ignore" {
			rep.Warnf("This replica panicked sending an error to its master after processing the command '%s'", argv[0])
			rep.Host.End(errReplicaDiverged)
		}
	}
	c.UnmuteReplies()
}

// sendAck sends our offset to the master, and how much of that is in the append-only file on disk. Older masters ignore the latter.
func (rep *Shell) sendAck() {
	c := rep.replica.masterClient
	if c == nil {
		return
	}
	words := []string{"REPLCONF", "ACK", strconv.FormatInt(rep.history.Offset, 10)}
	if fsynced := rep.Disk.AOF.Durable(); fsynced != persist.NotDurable && rep.Version.Offers(WaitAOFSince) {
		words = append(words, "FACK", strconv.FormatInt(fsynced, 10))
	}
	c.W.Buf = resp.AppendCommand(c.W.Buf, words...)
	c.MarkHasOutput()
}

// OnMasterLinkLost forgets the master's client when that goes away by itself, without closeMasterLink. It tells the machine at once:
// the data's age counts from now, and the link's goroutine can't report anything while the node is busy.
func (rep *Shell) OnMasterLinkLost(c *clients.Client) {
	if rep.replica.masterClient != c {
		return
	}
	rep.replica.masterClient = nil
	if rep.replica.link != nil { // a copy of a replica has no link of its own
		rep.Step(repl.LinkDown{Reason: "the connection was closed"})
	}
}

// ResumeMasterStream applies what a pause has held back.
func (rep *Shell) ResumeMasterStream() {
	if master := rep.replica.masterClient; master != nil {
		rep.ApplyMasterStream(master, nil)
	}
}
