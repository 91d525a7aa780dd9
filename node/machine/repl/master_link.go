package repl

import (
	"cmp"
	"strconv"
	"strings"

	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// A link goes through its states in order: dial, introduce, greeted, ask, answered, and then either resume or receive and loaded. It can
// end in each of them.

func (f *Follower) dial() {
	f.state, f.lastHeardAt = LinkConnecting, f.now
	to := f.master
	if r, ok := f.node.(Resolver); ok {
		var err error
		if to.Host, err = r.Resolve(to.Host); err != nil {
			f.warn("Unable to connect to MASTER: Invalid argument") // Redis prints errno, which says nothing about the name
			f.abortAttempt(err.Error())
			return
		}
	}
	f.log("MASTER <-> REPLICA sync started")
	f.emit(Dial(to))
}

func (f *Follower) beginHandshake() {
	f.state, f.lastHeardAt = LinkHandshake, f.now
	f.log("Non blocking connect for SYNC fired the event.")
	f.handshake = f.node.Introduction()
	f.handshake.version = f.node.Speaks()
	f.handshake.claimsValkey9 = f.transferBroke && f.node.Speaks() == version.All
	f.emit(Send{f.handshake.Begin()})
}

// handleReply processes a reply of the master.
func (f *Follower) handleReply(text string) {
	f.lastHeardAt = f.now
	switch {
	case text == "": // a master that is busy sends empty lines
	case f.state == LinkHandshake:
		f.handleHandshakeReply(text)
	case f.state == LinkAsked:
		f.handlePsyncReply(text)
	}
}

// handleHandshakeReply processes a reply to the handshake.
func (f *Follower) handleHandshakeReply(text string) {
	send, done, note, err := f.handshake.Step(text)
	if err != nil {
		f.warn("%s", strings.TrimPrefix(err.Error(), ErrRefused.Error()+": "))
		f.abortAttempt(err.Error())
		return
	}
	if note != "" {
		f.log("%s", note)
	}
	if len(send) > 0 {
		f.emit(Send{send})
	}
	if done {
		f.sendPsync()
	}
}

// sendPsync requests the stream, from the current offset if the node has a history to offer.
func (f *Follower) sendPsync() {
	h := f.node.History()
	request := []string{"PSYNC", "?", "-1"}
	if f.canPsync {
		request = []string{"PSYNC", h.ID, strconv.FormatInt(h.Offset+1, 10)}
		f.log("Trying a partial resynchronization (request %s:%s).", request[1], request[2])
	} else {
		f.log("Partial resynchronization not possible (no cached master)")
	}
	if f.failover.state == FailoverRunning {
		request = append(request, "FAILOVER")
	}
	f.emitEvent(event.PSyncSent, "request", strings.Join(request, " "))
	f.state = LinkAsked
	f.emit(Send{[][]string{request}})
}

// handlePsyncReply processes the reply to PSYNC.
func (f *Follower) handlePsyncReply(text string) {
	a := ParseAnswer(text)
	if f.failover.state == FailoverRunning {
		if a.Verdict != Continue && a.Verdict != Full {
			f.abortFailover("Failover target rejected psync request")
			return
		}
		f.endFailover()
	}
	switch a.Verdict {
	case Continue:
		f.resumeStream(a.ID)
	case Full:
		f.log("Full resync from master: %s:%d", a.ID, a.Offset)
		f.beginTransfer(a)
	case Retry:
		f.log("Master is currently unable to PSYNC but should be in the future: %s", text)
		f.abortAttempt("the master can't PSYNC now: " + text)
	default:
		f.warn("Unexpected reply to PSYNC from master: %s", text)
		f.log("Retrying with SYNC...")
		f.emit(SendSync{})
		f.beginTransfer(Answer{Verdict: Full, Offset: -1})
	}
}

// resumeStream continues the stream where it stopped. id is the master's new ID, "" if it has none.
func (f *Follower) resumeStream(id string) {
	h := f.node.History()
	if id != "" && id != h.ID {
		h.ContinueAs(id)
		f.log("Master replication ID changed to %s", id)
		f.emit(DisconnectReplicas{}) // they learn the new ID when they come back
	}
	f.log("Successful partial resynchronization with master.")
	f.emitEvent(event.Continue, "id", h.ID, "offset", strconv.FormatInt(h.Offset, 10))
	f.onConnected(true)
	f.log("MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization.")
}

func (f *Follower) beginTransfer(a Answer) {
	f.state, f.psyncAnswer, f.transferProgress = LinkTransferring, a, Received{Total: -1}
	f.emitEvent(event.FullSync, "id", a.ID, "offset", strconv.FormatInt(a.Offset, 10))
	f.emit(Receive{SameHistory: a.ID != "" && a.ID == f.node.History().ID})
}

// handleFlushed gives up the node's place in history. Until then, a node whose transfer failed could still continue from it.
func (f *Follower) handleFlushed() {
	f.canPsync = false
	f.node.History().Restart(f.node.NewID()) // partly loaded data belongs to no history
}

// handleLoaded takes over the place in the master's history that belongs to the snapshot.
func (f *Follower) handleLoaded() {
	a := f.psyncAnswer
	f.node.History().Follow(cmp.Or(a.ID, f.node.NewID()), a.Offset)
	f.onConnected(a.ID != "")
	f.log("MASTER <-> REPLICA sync: Finished with success")
}

// onConnected begins to apply the stream. continues is false if the master has not said which history that is.
func (f *Follower) onConnected(continues bool) {
	partial := f.state == LinkAsked
	f.state, f.lastHeardAt, f.downSince, f.canPsync = LinkConnected, f.now, 0, continues
	f.transferBroke = false
	f.emit(Stream{Partial: partial})
}

// onLinkDown processes the end of the connection. A link that was connected is made again at once; after a failed attempt, the next tick
// starts another.
func (f *Follower) onLinkDown(reason string) {
	switch f.state {
	case LinkConnected:
		f.logRoutine("Connection with master lost.")
		if f.canPsync {
			f.log("Caching the disconnected master state.")
		}
		f.emitEvent(event.LinkDown, "master", f.master.String(), "reason", reason)
		f.closeLink()
		f.log("Reconnecting to MASTER %s", f.master.logString())
		f.dial()
		return
	case LinkHandshake:
		reason = f.wordingForVersion("Master did not respond to command during SYNC handshake")
	case LinkAsked:
		reason = f.wordingForVersion("Master did not reply to PSYNC, will try later")
	case LinkTransferring:
		f.transferBroke = true
	}
	f.warn("%s", reason)
	f.abortAttempt(reason)
}

// retryNow starts the next attempt without waiting for a tick, but only once between two ticks. Otherwise a master that always answers
// at once would keep simulated time from passing.
func (f *Follower) retryNow() {
	if f.state != LinkDue || f.retriedThisTick {
		return
	}
	f.retriedThisTick = true
	f.log("Reconnecting to MASTER %s after failure", f.master.logString())
	f.dial()
}

// abortAttempt ends an attempt that has failed. The reason has been logged.
func (f *Follower) abortAttempt(reason string) {
	f.emitEvent(event.LinkFailed, "master", f.master.String(), "reason", reason)
	f.closeLink()
}

// closeLink closes the link if there is one.
func (f *Follower) closeLink() {
	if f.state <= LinkDue {
		return
	}
	if f.state == LinkConnected {
		f.downSince = f.now
	}
	f.state = LinkDue
	f.emit(Close{})
}

// checkTimeout ends a link on which nothing has arrived for too long.
func (f *Follower) checkTimeout() {
	if f.state <= LinkDue || f.now-f.lastHeardAt <= f.node.Timeout().Milliseconds() {
		return
	}
	const reason = "timeout"
	switch f.state {
	case LinkConnected:
		f.warn("MASTER timeout: no data nor PING received...")
		f.onLinkDown(reason)
		return
	case LinkTransferring:
		f.warn("Timeout receiving bulk data from MASTER... If the problem persists try to set the 'repl-timeout' parameter in redis.conf to a larger value.")
	default:
		f.warn("Timeout connecting to the MASTER...")
	}
	f.abortAttempt(reason)
}
