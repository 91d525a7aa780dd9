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
	db                int
	argv              [][]byte
	toAOF, toReplicas bool
}

// processCommand handles one command of a client: it finds the command, checks that it may run, and then runs it, queues it (MULTI) or refuses it. The
// reply is appended to the client's output.
func (c *client) processCommand(argv [][]byte) {
	n := c.n
	n.currentClient = c
	mark, replica := c.beginReply(), c.isReplica()
	if c.dispatch(argv) {
		c.unmuteReplies()
	} else {
		c.afterReply(mark)
	}
	if replica {
		c.closeReplicaThatGotReply(mark, string(argv[0]))
	}
	if c.hasFlag(flagAsking) {
		c.endAsking(argv)
	}
	c.ctx.Argv = nil
	if n.tracking.active {
		n.trackAfterCommand(c, argv)
	}
	n.currentClient = nil
	c.updateMemoryAccount()
	n.serveReadyKeys() // before the next command of a pipeline can take away what has arrived
}

// dispatch returns true if the client has to wait and its reply is still to come.
func (c *client) dispatch(argv [][]byte) (waits bool) {
	n := c.n
	spec, outcome := n.commandTable.Lookup(argv)
	c.lastCommand = spec
	if c.session != nil && c.session.intercept(argv, outcome != command.NoCommand) {
		return true
	}
	if outcome != command.Found {
		return c.handleUnknownCommand(spec, argv, outcome)
	}
	if n.maxClientMemory > 0 && n.evictClientsBeforeCommand(c) {
		return false
	}
	if c.hasFlag(flagSlotImport) && n.scripts.currentRun != nil {
		n.pause.postpone(c, argv) // until the script ends: BUSY would fail the import
		return true
	}
	flags := n.commandFlags(spec, argv)
	refusal := n.accessRefusal(c, spec, argv)
	if refusal == "" && n.cluster != nil {
		if away := n.clusterRouteError(c, spec, argv, flags); away != "" {
			n.cmdStats[spec.ID].rejected++
			c.replyRedirect(spec, away)
			return false
		}
	}
	if refusal == "" && c.hasFlag(flagCapaRedirect) && n.needsRedirect(c, spec, flags) {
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
		c.queueInTransaction(spec, argv, flags)
		c.w.Simple("QUEUED")
		return false
	}
	if c.hasFlag(flagDebugNextScript) && n.startDebugSession(c, spec, argv) {
		return true
	}
	n.call(c, spec, argv)
	if c.block == nil && !n.version.Behaves(waitAOFSince) {
		c.writeOffset = n.replHistory.Offset // the offset that WAIT waits for, whoever wrote last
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
		n.rejectHTTPRequest(c)
		return false
	case n.runCustomCommand(c, argv):
		return c.block != nil
	}
	return c.reject(spec, argv, n.lookupError(spec, argv, outcome))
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

// rejectHTTPRequest closes such a connection before any command in the body of the request runs.
func (n *Node) rejectHTTPRequest(c *client) {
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

// closeReplicaThatGotReply closes the connection to a replica that got a reply, because the replica would take the reply for part of the stream.
func (c *client) closeReplicaThatGotReply(mark resp.Mark, command string) {
	if c.w.Mark() > mark {
		c.n.warnf("Replica generated a reply to command '%s', disconnecting it: %s", command, c.logLine())
		c.closeAsync()
	}
}

// beginReply must be called before a command may reply. Its result goes to afterReply afterwards.
func (c *client) beginReply() (mark resp.Mark) {
	if c.hasFlag(flagReplyOff | flagReplySkip) {
		c.muteReplies()
	}
	return c.w.Mark()
}

// afterReply counts error replies and applies CLIENT REPLY.
func (c *client) afterReply(mark resp.Mark) {
	if text, failed := c.errorReplyAt(mark); failed {
		c.n.recordError(text)
		if c.hasFlag(flagSlotImport) {
			c.onImportError(text)
		}
	}
	c.unmuteReplies()
	c.endReplySkip()
}

// endReplySkip must be called after each command, even an empty one: CLIENT REPLY SKIP applies only to the next command.
func (c *client) endReplySkip() {
	c.flags &^= flagReplySkip
	if c.hasFlag(flagReplySkipNext) {
		c.flags = c.flags&^flagReplySkipNext | flagReplySkip
	}
}

// errorReplyAt returns the text of the reply that was written at mark, if that is an error.
func (c *client) errorReplyAt(mark resp.Mark) (text []byte, failed bool) {
	if reply := c.w.Since(mark); len(reply) > 0 && reply[0] == '-' {
		return reply[1:], true
	}
	return nil, false
}

// muteReplies starts to drop output for CLIENT REPLY, even in the middle of a reply. unmute ends that.
func (c *client) muteReplies() {
	if !c.replyMuted {
		c.replyMuted, c.muteMark = true, c.w.Mark()
	}
}

func (c *client) unmuteReplies() {
	if c.replyMuted {
		c.w.Truncate(c.muteMark)
		c.replyMuted = false
		c.w.Raw(c.pushesWhileMuted)
		c.pushesWhileMuted = nil
	}
}

// beginPush must be called before a confirmation or a message is written. Its result goes to endPush afterwards. Confirmations and messages are
// pushed: they are not replies, so CLIENT REPLY does not drop them.
func (c *client) beginPush() (mark resp.Mark) {
	c.writingPush = true
	return c.w.Mark()
}

func (c *client) endPush(mark resp.Mark) {
	c.writingPush = false
	if c.replyMuted {
		c.pushesWhileMuted = append(c.pushesWhileMuted, c.w.Since(mark)...)
	}
}

// call runs a command that has passed the checks, and handles its side effects: statistics, slow log, MONITOR, propagation.
func (n *Node) call(c *client, spec *command.Spec, argv [][]byte) {
	ctx := &c.ctx
	n.beginExecutionUnit()
	ctx.Writer, ctx.Spec, ctx.Argv, ctx.DB, ctx.Now, ctx.Ahead = &c.w, spec, argv, c.db, n.ks.Now, n.keyClockOffsetMs
	ctx.Dirty, ctx.Replaced, ctx.NoPropagate, ctx.Blocked = 0, nil, false, nil
	ctx.CanBlock, ctx.Scripted = !n.inExec && !c.hasFlag(flagMaster|flagScriptClient|flagSlotImport), c.hasFlag(flagScriptClient)
	ctx.Unheard = !n.aof.Appends() && !n.streamsChanges()
	if n.executionUnitDepth > 1 && !n.version.Behaves(frozenTimeSince) {
		ctx.Now = n.commandTime(ctx).UnixMilli()
	}
	retry := ctx.Retry
	n.ks.Expiry, n.ks.NoTouch = n.expiryMode(c), n.isNoTouch(c, spec)
	mark := c.w.Mark()
	n.stats.errorsAttributed = n.stats.errorReplies
	start, slept := n.lastCommandEnd, n.debug.totalSleep
	if run := c.block; retry && run != nil && run.serveHandler != nil {
		run.serveHandler(ctx)
	} else {
		spec.Handler(ctx)
	}
	n.lastCommandEnd = n.host.Since(n.startedAt)
	took := n.lastCommandEnd - start + n.debug.totalSleep - slept
	ctx.Spec, ctx.Argv = spec, argv // EXEC has run other commands with the same Ctx
	n.ks.Settle()
	if len(n.replica.writtenKeys) > 0 {
		n.recordLocalExpiry()
	}
	_, failed := c.errorReplyAt(mark)
	failed = failed || n.stats.errorReplies != n.stats.errorsAttributed // or another client got an error for it
	if waits := c.block != nil || ctx.Blocked != nil; !waits || !n.recordBlockedCall(c, spec, argv, took, failed) {
		n.recordCommandStats(c, spec, argv, took, failed)
		if !retry {
			n.stats.commands++
		}
	}
	n.stats.errorsAttributed = n.stats.errorReplies
	if len(n.monitors) > 0 && spec.Flags&(command.SkipMonitor|command.Admin) == 0 && !n.loading.active && !ctx.Retry {
		n.feedMonitors(c, spec, argv)
	}
	if (c.tracking != nil || c.hasFlag(flagScriptClient)) && spec.Flags&command.ReadOnly != 0 && (!retry || n.version.Behaves(rerunOnWakeSince)) {
		n.trackRead(c, spec, argv)
	}
	if ctx.Blocked != nil {
		n.blockOnKeys(c, spec, argv, took)
	}
	if n.cfg.Served != nil {
		n.notifyCommandObserver(c, ctx)
	}
	if ctx.Dirty > 0 {
		n.saveState.dirty += int64(ctx.Dirty)
		n.alsoPropagate(ctx)
	}
	if n.slotStatsEnabled() {
		n.countSlotCall(c, spec, argv, took, mark)
	}
	n.endExecutionUnit(c)
}

// expiryMode returns how a client's look-ups treat expired keys.
func (n *Node) expiryMode(c *client) store.ExpiryMode {
	switch {
	case n.loading.active || c.hasFlag(flagMaster|flagSlotImport):
		return store.ExpiryIgnore
	case n.isReplica() || n.pause.blocksExpiry():
		return store.ExpiryHide
	}
	return store.ExpiryDelete
}

// beginExecutionUnit and endExecutionUnit enclose what is propagated together: a command with the deletions of expired keys that it caused, a whole EXEC,
// or the command of a blocked client that is served.
func (n *Node) beginExecutionUnit() { n.executionUnitDepth++ }

func (n *Node) endExecutionUnit(c *client) {
	n.executionUnitDepth--
	if n.executionUnitDepth > 0 || len(n.pendingPropagation) == 0 {
		return
	}
	several := len(n.pendingPropagation) > 1 && (c == nil || !mayTouchAnyKey(c.ctx.Spec))
	if several {
		n.propagate(&propagatedCommand{n.dbForPropagatedMulti(), multiArgv, true, true})
	}
	for i := range n.pendingPropagation {
		n.propagate(&n.pendingPropagation[i])
		n.pendingPropagation[i] = propagatedCommand{}
	}
	if several {
		n.propagate(&propagatedCommand{-1, execArgv, true, true})
	}
	n.pendingPropagation = n.pendingPropagation[:0]
	if c != nil {
		c.writeOffset = n.replHistory.Offset
	}
}

// mayTouchAnyKey reports whether a command may come across any key. If it finds several expired keys, their deletions
// are propagated one by one.
func mayTouchAnyKey(spec *command.Spec) bool { return spec.Name == "scan" || spec.Name == "randomkey" }

// propagate writes a change to the append-only file, sends it to replicas, or both.
func (n *Node) propagate(o *propagatedCommand) {
	if o.toAOF && n.aof.Appends() {
		n.aof.Append(o.db, o.argv)
		n.advanceOffsetWithoutBacklog()
	}
	if o.toReplicas {
		n.propagateNow(o.db, o.argv)
		if n.isExporting() {
			n.feedExports(o.db, o.argv)
		}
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
		if ctx.Client.(*client).hasFlag(flagScriptClient) {
			ctx.Argv = slices.Clone(ctx.Argv) // the script's next command reuses the list
		}
		// The arguments are valid only until the end of the unit: in a transaction they belong to the queue,
		// otherwise to the input buffer.
		n.pendingPropagation = append(n.pendingPropagation, propagatedCommand{ctx.DB.ID, ctx.Argv, log, replicas})
		return
	}
	for _, argv := range ctx.Replaced {
		n.pendingPropagation = append(n.pendingPropagation, propagatedCommand{ctx.DB.ID, argv, log, replicas})
	}
}

// propagationTargets returns where the changes of a command go. A script can restrict that.
func (n *Node) propagationTargets(ctx *command.Ctx) (log, replicas bool) {
	c := ctx.Client.(*client)
	log, replicas = n.aof.Appends(), n.streamsChanges() && !c.hasFlag(flagMaster)
	if c.hasFlag(flagScriptClient) {
		to := n.scripts.currentRun.replTargets
		log, replicas = log && to&script.ReplAOF != 0, replicas && to&script.ReplReplicas != 0
	}
	return log, replicas
}

// propagateInternal queues a command for a change that the node made by itself.
func (n *Node) propagateInternal(db int, argv [][]byte) {
	if log, replicas := n.aof.Appends(), n.streamsChanges(); log || replicas {
		n.pendingPropagation = append(n.pendingPropagation, propagatedCommand{db, argv, log, replicas})
	}
}

// propagateDelete queues the deletion of a key that the node removed by itself (expiry, eviction).
func (n *Node) propagateDelete(db int, key string, lazy bool) {
	if !n.aof.Appends() && !n.streamsChanges() {
		return
	}
	word := "DEL"
	if lazy {
		word = "UNLINK"
	}
	n.propagateInternal(db, [][]byte{[]byte(word), []byte(key)})
}

// The hooks of the keyspace.

func (n *Node) onKeyModified(db *store.DB, key []byte) {
	n.recordLocalWrite(db, key)
	if len(n.watchers) > 0 && len(n.watchers[watchKey{db.ID, string(key)}]) > 0 { // a map index does not copy the string
		n.touchWatchedKey(db.ID, string(key))
	}
	if n.tracking.active {
		n.invalidateKey(key)
	}
}

func (n *Node) onKeyExpired(db *store.DB, key string) {
	n.beginExecutionUnit()
	n.propagateDelete(db.ID, key, n.settings.lazyExpire)
	n.onKeyModified(db, []byte(key))
	if n.tracking.active {
		n.tracking.prefixes.RecordChange([]byte(key), 0) // changed by nobody: NOLOOP must not hide it from the client that came across the key
	}
	n.Notify('x', "expired", db.ID, key)
	n.endExecutionUnit(nil)
}

func (n *Node) onNewKey(db *store.DB, key string) { n.Notify('n', "new", db.ID, key) }

func (n *Node) onKeyMiss(db *store.DB, key []byte) {
	if n.settings.notifyClasses['m'] != 0 {
		n.Notify('m', "keymiss", db.ID, string(key))
	}
}

// onKeyDeleted wakes the clients that read the deleted stream with a consumer group.
func (n *Node) onKeyDeleted(db *store.DB, key string) { n.onKeyAdded(db, key, store.KindStream) }

func (n *Node) onKeyAdded(db *store.DB, key string, _ store.Kind) {
	if n.blockedClients.waitsFor(db.ID, key) {
		n.readyKeys.add(db.ID, key)
	}
}
