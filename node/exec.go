package node

import (
	"bytes"
	"slices"

	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/script"
	"redislab/node/store"
)

// propagatedCommand is one command on its way to the append-only file, to replicas or to both.
type propagatedCommand struct {
	db            int
	argv          [][]byte
	log, replicas bool
}

// process handles one command of a client: it finds the command, checks that it may run, and then runs it, queues it (MULTI) or refuses it. The
// reply is appended to the client's output.
func (c *client) process(argv [][]byte) {
	n := c.n
	n.current = c
	mark, replica := c.beginReply(), c.isReplica()
	if c.dispatch(argv) {
		c.unmute()
	} else {
		c.afterReply(mark)
	}
	if replica {
		c.closeRepliedReplica(mark, string(argv[0]))
	}
	if c.is(flagAsking) {
		c.endAsking(argv)
	}
	c.ctx.Argv = nil
	if n.tracking.active {
		n.trackAfterCommand(c, argv)
	}
	n.current = nil
	c.updateMemory()
	n.serveReadyKeys() // before the next command of a pipeline can take away what has arrived
}

// dispatch returns true if the client has to wait and its reply is still to come.
func (c *client) dispatch(argv [][]byte) (waits bool) {
	n := c.n
	spec, outcome := n.table.Lookup(argv)
	c.lastCommand = spec
	if outcome != command.Found {
		return c.handleUnknownCommand(spec, argv, outcome)
	}
	if n.clientLimit > 0 && n.evictClientsBefore(c) {
		return false
	}
	flags := n.flagsOf(spec, argv)
	refusal := n.accessRefusal(c, spec, argv)
	if refusal == "" && n.cluster != nil {
		if away := n.route(c, spec, argv, flags); away != "" {
			n.cmdStats[spec.ID].rejected++
			c.redirect(spec, away)
			return false
		}
	}
	if refusal == "" && c.is(flagRedirect) && n.needsRedirect(c, spec, flags) {
		return n.redirectToMaster(c, spec, argv)
	}
	if refusal == "" {
		refusal = n.stateRefusal(c, spec, argv, flags)
	}
	if refusal != "" {
		n.cmdStats[spec.ID].rejected++
		return c.reject(spec, argv, refusal)
	}
	if n.pause.blocks(c, spec, flags) { // in a transaction too: a write is not even queued
		n.pause.postpone(c, argv)
		return true
	}
	fault := n.injectedFault(c, spec, argv)
	if fault.Late > 0 {
		n.delayCommand(c, argv, fault)
		return true
	}
	if fault.Cut {
		defer c.closeAsync()
	}
	if fault.Error != "" {
		return c.reject(spec, argv, fault.Error)
	}
	if c.multi != nil && !runsAtOnceInMulti(spec) {
		c.queue(spec, argv, flags)
		c.w.Simple("QUEUED")
		return false
	}
	if c.is(flagDebug) && n.startDebugSession(c, spec, argv) {
		return true
	}
	n.call(c, spec, argv)
	if c.block == nil && !n.version.Behaves(waitAOFSince) {
		c.writeOffset = n.history.Offset // the offset that WAIT waits for, whoever wrote last
	}
	return c.block != nil
}

// handleUnknownCommand handles what the table can't run. Like dispatch, it returns true if the reply is still to come.
func (c *client) handleUnknownCommand(spec *command.Spec, argv [][]byte, outcome command.Outcome) (waits bool) {
	n := c.n
	switch {
	case outcome == command.NoSubcommand:
		c.lastCommand = nil
	case outcome == command.BadArity:
		n.cmdStats[spec.ID].rejected++
	case isHTTPRequest(argv[0]):
		n.warnHTTP(c)
		return false
	case n.runCustomCommand(c, argv):
		return c.block != nil
	}
	return c.reject(spec, argv, outcome.Error(spec, argv))
}

// reject replies with an error. Inside MULTI, it makes the later EXEC fail. A rejected EXEC ends its transaction and replies EXECABORT,
// even outside MULTI. spec is nil for an unknown command.
func (c *client) reject(spec *command.Spec, argv [][]byte, text string) bool {
	if spec == nil || spec.Name != "exec" {
		if c.multi != nil {
			c.failTransaction(flagDirtyExec)
		}
		c.w.Error(text)
		return false
	}
	c.n.discard(c)
	c.w.Error(command.ExecAbortBecause(text))
	if len(c.n.monitors) > 0 && !c.n.loading.active {
		c.n.feedMonitors(c, spec, argv) // the monitors have seen the MULTI
	}
	return false
}

// isHTTPRequest reports whether word begins an HTTP request. A web page can make a browser send commands in a POST.
func isHTTPRequest(word []byte) bool {
	return bytes.EqualFold(word, []byte("post")) || bytes.EqualFold(word, []byte("host:"))
}

// warnHTTP closes such a connection before any command in the body of the request runs.
func (n *Node) warnHTTP(c *client) {
	const minute = 60_000
	if n.nowMs-n.httpWarnedAt > minute {
		n.warnf("Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis. "+
			"This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise your Redis instance. "+
			"Connection from %s aborted.", c.addr)
		n.httpWarnedAt = n.nowMs
	}
	c.closeAsync()
}

// runsAtOnceInMulti reports whether a command runs at once even inside MULTI.
func runsAtOnceInMulti(spec *command.Spec) bool {
	if spec.Parent != "" {
		return false
	}
	switch spec.Name {
	case "exec", "discard", "multi", "watch", "quit", "reset":
		return true
	}
	return false
}

// closeRepliedReplica closes the connection to a replica that got a reply, because the replica would take the reply for part of the stream.
func (c *client) closeRepliedReplica(mark resp.Mark, command string) {
	if c.w.Mark() > mark {
		c.n.warnf("Replica generated a reply to command '%s', disconnecting it: %s", command, c.logLine())
		c.closeAsync()
	}
}

// beginReply must be called before a command may reply. Its result goes to afterReply afterwards.
func (c *client) beginReply() (mark resp.Mark) {
	if c.is(flagReplyOff | flagReplySkip) {
		c.mute()
	}
	return c.w.Mark()
}

// afterReply counts error replies and applies CLIENT REPLY.
func (c *client) afterReply(mark resp.Mark) {
	if text, failed := c.errorAt(mark); failed {
		c.n.recordError(text)
	}
	c.unmute()
	c.endReplySkip()
}

// endReplySkip must be called after each command, even an empty one: CLIENT REPLY SKIP applies only to the next command.
func (c *client) endReplySkip() {
	c.flags &^= flagReplySkip
	if c.is(flagReplySkipNext) {
		c.flags = c.flags&^flagReplySkipNext | flagReplySkip
	}
}

// errorAt returns the text of the reply that was written at mark, if that is an error.
func (c *client) errorAt(mark resp.Mark) (text []byte, failed bool) {
	if reply := c.w.Since(mark); len(reply) > 0 && reply[0] == '-' {
		return reply[1:], true
	}
	return nil, false
}

// mute starts to drop output for CLIENT REPLY, even in the middle of a reply. unmute ends that.
func (c *client) mute() {
	if !c.replyMuted {
		c.replyMuted, c.muteMark = true, c.w.Mark()
	}
}

func (c *client) unmute() {
	if c.replyMuted {
		c.w.Truncate(c.muteMark)
		c.replyMuted = false
		c.w.Raw(c.keptPushes)
		c.keptPushes = nil
	}
}

// beginPush must be called before a confirmation or a message is written. Its result goes to endPush afterwards. Confirmations and messages are
// pushed: they are not replies, so CLIENT REPLY does not drop them.
func (c *client) beginPush() (mark resp.Mark) {
	c.pushing = true
	return c.w.Mark()
}

func (c *client) endPush(mark resp.Mark) {
	c.pushing = false
	if c.replyMuted {
		c.keptPushes = append(c.keptPushes, c.w.Since(mark)...)
	}
}

// call runs a command that has passed the checks, and handles its side effects: statistics, slow log, MONITOR, propagation.
func (n *Node) call(c *client, spec *command.Spec, argv [][]byte) {
	ctx := &c.ctx
	n.beginUnit()
	ctx.Writer, ctx.Spec, ctx.Argv, ctx.DB, ctx.Now, ctx.Ahead = &c.w, spec, argv, c.db, n.ks.Now, n.keyClockOffsetMs
	ctx.Dirty, ctx.Replaced, ctx.NoPropagate, ctx.Blocked = 0, nil, false, nil
	ctx.CanBlock, ctx.Scripted = !n.inExec && !c.is(flagMaster|flagScript), c.is(flagScript)
	ctx.Unheard = !n.aof.Appends() && !n.propagates()
	if n.unitDepth > 1 && !n.version.Behaves(frozenTimeSince) {
		ctx.Now = n.commandTime(ctx).UnixMilli()
	}
	retry := ctx.Retry
	n.ks.Expiry, n.ks.NoTouch = n.expiryMode(c), n.isNoTouch(c, spec)
	mark := c.w.Mark()
	n.stats.errorsAttributed = n.stats.errorReplies
	start, slept := n.lastCommandEnd, n.debug.slept
	if run := c.block; retry && run != nil && run.serve != nil {
		run.serve(ctx)
	} else {
		spec.Handler(ctx)
	}
	n.lastCommandEnd = n.host.Since(n.startedAt)
	took := n.lastCommandEnd - start + n.debug.slept - slept
	ctx.Spec, ctx.Argv = spec, argv // EXEC has run other commands with the same Ctx
	n.ks.Settle()
	if len(n.replica.touched) > 0 {
		n.recordLocalExpiry()
	}
	_, failed := c.errorAt(mark)
	failed = failed || n.stats.errorReplies != n.stats.errorsAttributed // or another client got an error for it
	if waits := c.block != nil || ctx.Blocked != nil; !waits || !n.recordBlockedCall(c, spec, argv, took, failed) {
		n.recordCall(c, spec, argv, took, failed)
		if !retry {
			n.stats.commands++
		}
	}
	n.stats.errorsAttributed = n.stats.errorReplies
	if len(n.monitors) > 0 && spec.Flags&(command.SkipMonitor|command.Admin) == 0 && !n.loading.active && !ctx.Retry {
		n.feedMonitors(c, spec, argv)
	}
	if (c.tracking != nil || c.is(flagScript)) && spec.Flags&command.ReadOnly != 0 && (!retry || n.version.Behaves(rerunOnWakeSince)) {
		n.trackRead(c, spec, argv)
	}
	if ctx.Blocked != nil {
		n.blockOnKeys(c, spec, argv, took)
	}
	if n.cfg.Served != nil {
		n.reportServed(c, ctx)
	}
	if ctx.Dirty > 0 {
		n.persist.dirty += int64(ctx.Dirty)
		n.alsoPropagate(ctx)
	}
	if n.slotStatsEnabled() {
		n.countSlotCall(c, spec, argv, took, mark)
	}
	n.endUnit(c)
}

// expiryMode returns how a client's look-ups treat expired keys.
func (n *Node) expiryMode(c *client) store.ExpiryMode {
	switch {
	case n.loading.active || c.is(flagMaster):
		return store.ExpiryIgnore
	case n.isReplica() || n.pause.blocksExpiry():
		return store.ExpiryHide
	}
	return store.ExpiryDelete
}

// beginUnit and endUnit enclose what is propagated together: a command with the deletions of expired keys that it caused, a whole EXEC,
// or the command of a blocked client that is served.
func (n *Node) beginUnit() { n.unitDepth++ }

func (n *Node) endUnit(c *client) {
	n.unitDepth--
	if n.unitDepth > 0 || len(n.toPropagate) == 0 {
		return
	}
	several := len(n.toPropagate) > 1 && (c == nil || !mayTouchAnyKey(c.ctx.Spec))
	if several {
		n.propagate(&propagatedCommand{n.multiDB(), multiArgv, true, true})
	}
	for i := range n.toPropagate {
		n.propagate(&n.toPropagate[i])
		n.toPropagate[i] = propagatedCommand{}
	}
	if several {
		n.propagate(&propagatedCommand{-1, execArgv, true, true})
	}
	n.toPropagate = n.toPropagate[:0]
	if c != nil {
		c.writeOffset = n.history.Offset
	}
}

// mayTouchAnyKey reports whether a command may come across any key. If it finds several expired keys, their deletions
// are propagated one by one.
func mayTouchAnyKey(spec *command.Spec) bool { return spec.Name == "scan" || spec.Name == "randomkey" }

// propagate writes a change to the append-only file, sends it to replicas, or both.
func (n *Node) propagate(o *propagatedCommand) {
	if o.log && n.aof.Appends() {
		n.aof.Append(o.db, o.argv)
		n.advanceOffsetWithoutBacklog()
	}
	if o.replicas {
		n.propagateNow(o.db, o.argv)
	}
}

var (
	multiArgv = [][]byte{[]byte("MULTI")}
	execArgv  = [][]byte{[]byte("EXEC")}
)

// alsoPropagate queues the changes of the command that has just run, for the log and for replicas.
func (n *Node) alsoPropagate(ctx *command.Ctx) {
	log, replicas := n.propagationTargets(ctx)
	if ctx.NoPropagate || !log && !replicas {
		return
	}
	if ctx.Replaced == nil {
		if ctx.Client.(*client).is(flagScript) {
			ctx.Argv = slices.Clone(ctx.Argv) // the script's next command reuses the list
		}
		// The arguments are valid only until the end of the unit: in a transaction they belong to the queue,
		// otherwise to the input buffer.
		n.toPropagate = append(n.toPropagate, propagatedCommand{ctx.DB.ID, ctx.Argv, log, replicas})
		return
	}
	for _, argv := range ctx.Replaced {
		n.toPropagate = append(n.toPropagate, propagatedCommand{ctx.DB.ID, argv, log, replicas})
	}
}

// propagationTargets returns where the changes of a command go. A script can restrict that.
func (n *Node) propagationTargets(ctx *command.Ctx) (log, replicas bool) {
	c := ctx.Client.(*client)
	log, replicas = n.aof.Appends(), n.propagates() && !c.is(flagMaster)
	if c.is(flagScript) {
		to := n.scripts.run.replTargets
		log, replicas = log && to&script.ReplAOF != 0, replicas && to&script.ReplReplicas != 0
	}
	return log, replicas
}

// propagateInternal queues a command for a change that the node made by itself.
func (n *Node) propagateInternal(db int, argv [][]byte) {
	if log, replicas := n.aof.Appends(), n.propagates(); log || replicas {
		n.toPropagate = append(n.toPropagate, propagatedCommand{db, argv, log, replicas})
	}
}

// propagateDelete queues the deletion of a key that the node removed by itself (expiry, eviction).
func (n *Node) propagateDelete(db int, key string, lazy bool) {
	if !n.aof.Appends() && !n.propagates() {
		return
	}
	word := "DEL"
	if lazy {
		word = "UNLINK"
	}
	n.propagateInternal(db, [][]byte{[]byte(word), []byte(key)})
}

// The hooks of the keyspace.

func (n *Node) keyModified(db *store.DB, key []byte) {
	n.recordLocalWrite(db, key)
	if len(n.watchers) > 0 && len(n.watchers[watchKey{db.ID, string(key)}]) > 0 { // a map index does not copy the string
		n.touchWatched(db.ID, string(key))
	}
	if n.tracking.active {
		n.invalidate(key)
	}
}

func (n *Node) keyExpired(db *store.DB, key string) {
	n.beginUnit()
	n.propagateDelete(db.ID, key, n.settings.lazyExpire)
	n.keyModified(db, []byte(key))
	if n.tracking.active {
		n.tracking.prefixes.Changed([]byte(key), 0) // changed by nobody: NOLOOP must not hide it from the client that came across the key
	}
	n.Notify('x', "expired", db.ID, key)
	n.endUnit(nil)
}

func (n *Node) keyNew(db *store.DB, key string) { n.Notify('n', "new", db.ID, key) }

func (n *Node) keyMissed(db *store.DB, key []byte) {
	if n.settings.notify['m'] != 0 {
		n.Notify('m', "keymiss", db.ID, string(key))
	}
}

// keyDeleted wakes the clients that read the deleted stream with a consumer group.
func (n *Node) keyDeleted(db *store.DB, key string) { n.keyAdded(db, key, store.KindStream) }

func (n *Node) keyAdded(db *store.DB, key string, _ store.Kind) {
	if n.blockedClients.waitsFor(db.ID, key) {
		n.ready.add(db.ID, key)
	}
}
