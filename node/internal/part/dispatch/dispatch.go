// Package dispatch has the one path of every command: ProcessCommand looks it up, checks that it may run, calls its handler, and
// records and propagates the result.
package dispatch

import (
	"bytes"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/keyspace"
	"redislab/node/internal/part/propagation"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/storage"
)

// Dispatcher runs the commands of clients.
type Dispatcher struct {
	Needs

	httpWarnedAt int64 // ms
}

// Needs is what a Dispatcher uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Propagation *propagation.Queue
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell
	Scripts     *scripting.Runtime
	Keyspace    *keyspace.Manager
}

// ProcessCommand handles one command of a client: it finds the command, checks that it may run, and then runs it, queues it (MULTI) or refuses it. The
// reply is appended to the client's output.
func (d *Dispatcher) ProcessCommand(c *clients.Client, argv [][]byte) {
	d.Clients.Current = c
	mark, replica := c.BeginReply(), c.IsReplica()
	if d.Dispatch(c, argv) {
		c.UnmuteReplies()
	} else {
		c.AfterReply(mark)
	}
	if replica {
		c.CloseReplicaThatGotReply(mark, string(argv[0]))
	}
	if c.HasFlag(clients.FlagAsking) {
		c.EndAsking(argv)
	}
	c.Ctx.Argv = nil
	if d.Clients.IsTracking() {
		d.Clients.TrackAfterCommand(c, argv)
	}
	d.Clients.Current = nil
	c.UpdateMemoryAccount()
	d.Clients.ServeReadyKeys() // before the next command of a pipeline can take away what has arrived
}

// Dispatch returns true if the client has to wait and its reply is still to come.
func (d *Dispatcher) Dispatch(c *clients.Client, argv [][]byte) (waits bool) {
	spec, outcome := d.Commands.Lookup(argv)
	c.LastCommand = spec
	if c.Intercept != nil && c.Intercept(argv, outcome != command.NoCommand) {
		return true
	}
	if outcome != command.Found {
		return d.handleUnknownCommand(c, spec, argv, outcome)
	}
	if d.Clients.EvictClientsBeforeCommand(c) {
		return false
	}
	if c.HasFlag(clients.FlagSlotImport) && d.Scripts.Running() {
		d.Clients.Pause.Postpone(c, argv) // until the script ends: BUSY would fail the import
		return true
	}
	flags := d.Scripts.CommandFlags(spec, argv)
	refusal := d.accessRefusal(c, spec, argv)
	if refusal != "" {
		return d.refuse(c, spec, argv, refusal)
	}
	if d.ClusterOpen {
		if away := d.Cluster.RouteError(c, spec, argv, flags); away != "" {
			return d.redirect(c, spec, argv, away)
		}
	}
	if c.HasFlag(clients.FlagCapaRedirect) && d.Replication.NeedsRedirect(c, spec, flags) {
		return d.refuseWithFault(c, spec, argv, func() bool { return d.Replication.RedirectToMaster(c, spec, argv) })
	}
	refusal = d.stateRefusal(c, spec, argv, flags)
	if refusal != "" {
		return d.refuseWithFault(c, spec, argv, func() bool { return d.refuse(c, spec, argv, refusal) })
	}
	if d.Clients.Pause.Blocks(c, spec, flags) { // in a transaction too: a write is not even queued
		d.Clients.Pause.Postpone(c, argv)
		return true
	}
	fault := d.injectedFault(c, spec, argv)
	if fault.Late > 0 {
		d.delayCommand(c, argv, fault)
		return true
	}
	if fault.Cut {
		defer c.CloseAsync()
	}
	if fault.Error != "" {
		return c.Reject(spec, argv, fault.Error)
	}
	if c.Multi != nil && !clients.RunsAtOnceInMulti(spec) {
		c.QueueInTransaction(spec, argv, flags)
		c.W.Simple("QUEUED")
		return false
	}
	if c.HasFlag(clients.FlagDebugNextScript) && d.Scripts.StartDebugSession(c, spec, argv) {
		return true
	}
	d.Call(c, spec, argv)
	if c.Block == nil && !d.Version.Behaves(replication.WaitAOFSince) {
		c.WriteOffset = d.Replication.Offset() // the offset that WAIT waits for, whoever wrote last
	}
	return c.Block != nil
}

// refuse counts a command as rejected, and replies with an error.
func (d *Dispatcher) refuse(c *clients.Client, spec *command.Spec, argv [][]byte, text string) (waits bool) {
	d.CmdStats[spec.ID].Rejected++
	return c.Reject(spec, argv, text)
}

// redirect replies with a cluster's routing error. A master leaves injected faults to the node that serves the key.
func (d *Dispatcher) redirect(c *clients.Client, spec *command.Spec, argv [][]byte, away string) (waits bool) {
	reply := func() bool {
		d.CmdStats[spec.ID].Rejected++
		c.ReplyRedirect(spec, away)
		return false
	}
	if d.Replication.IsReplica() {
		return d.refuseWithFault(c, spec, argv, reply)
	}
	return reply()
}

// handleUnknownCommand handles what the table can't run. Like dispatch, it returns true if the reply is still to come.
func (d *Dispatcher) handleUnknownCommand(c *clients.Client, spec *command.Spec, argv [][]byte, outcome command.Outcome) (waits bool) {
	switch {
	case outcome == command.NoSubcommand:
		c.LastCommand = nil
	case outcome == command.BadArity:
		d.CmdStats[spec.ID].Rejected++
	case isHTTPRequest(argv[0]):
		d.rejectHTTPRequest(c)
		return false
	case d.runCustomCommand(c, argv):
		return c.Block != nil
	}
	return c.Reject(spec, argv, d.lookupError(spec, argv, outcome))
}

// isHTTPRequest reports whether word begins an HTTP request. A web page can make a browser send commands in a POST.
func isHTTPRequest(word []byte) bool {
	return bytes.EqualFold(word, []byte("post")) || bytes.EqualFold(word, []byte("host:"))
}

// rejectHTTPRequest closes such a connection before any command in the body of the request runs.
func (d *Dispatcher) rejectHTTPRequest(c *clients.Client) {
	const minute = 60_000
	if d.NowMs-d.httpWarnedAt > minute {
		d.Warnf("Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis. "+
			"This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise your Redis instance. "+
			"Connection from %s aborted.", c.Addr)
		d.httpWarnedAt = d.NowMs
	}
	c.CloseAsync()
}

// Call runs a command that has passed the checks, and handles its side effects: statistics, slow log, MONITOR, propagation.
func (d *Dispatcher) Call(c *clients.Client, spec *command.Spec, argv [][]byte) {
	ctx := &c.Ctx
	d.Propagation.BeginUnit()
	ctx.Writer, ctx.Spec, ctx.Argv, ctx.DB, ctx.Now, ctx.Ahead = &c.W, spec, argv, c.DB, d.Keys.Now, d.KeyClockOffsetMs
	ctx.Dirty, ctx.Replaced, ctx.NoPropagate, ctx.Blocked = 0, nil, false, nil
	ctx.CanBlock, ctx.Scripted = !d.InExec && !c.HasFlag(clients.FlagMaster|clients.FlagScriptClient|clients.FlagSlotImport), c.HasFlag(clients.FlagScriptClient)
	ctx.Unheard = !d.Disk.AOF.Appends() && !d.Replication.HasReplicationStream() && !d.Cluster.IsExporting() // HasAudience, but inlined
	if d.Propagation.UnitDepth() > 1 && !d.Version.Behaves(core.FrozenTimeSince) {
		ctx.Now = d.CommandTime(ctx).UnixMilli()
	}
	retry := ctx.Retry
	d.Keys.Expiry, d.Keys.NoTouch = d.expiryMode(c), d.Clients.IsNoTouch(c, spec)
	mark := c.W.Mark()
	d.Stats.ErrorsAttributed = d.Stats.ErrorReplies
	start, slept := d.LastCommandEnd, d.Debug.TotalSleep
	if run := c.Block; retry && run != nil && run.ServeHandler != nil {
		run.ServeHandler(ctx)
	} else {
		spec.Handler(ctx)
	}
	d.LastCommandEnd = d.Host.Since(d.StartedAt)
	took := d.LastCommandEnd - start + d.Debug.TotalSleep - slept
	ctx.Spec, ctx.Argv = spec, argv // EXEC has run other commands with the same Ctx
	d.Keys.Settle()
	if d.Replication.HasLocalWrites() {
		d.Replication.RecordLocalExpiry()
	}
	_, failed := c.ErrorReplyAt(mark)
	failed = failed || d.Stats.ErrorReplies != d.Stats.ErrorsAttributed // or another client got an error for it
	if waits := c.Block != nil || ctx.Blocked != nil; !waits || !d.Clients.RecordBlockedCall(c, spec, argv, took, failed) {
		d.Clients.RecordCommandStats(c, spec, argv, took, failed, d.Disk.IsLoading())
		if d.Propagation.UnitDepth() == 1 { // EXEC and scripts include the time of their commands
			d.Stats.Loop.CommandTime += took
		}
		if !retry {
			d.Stats.Commands++
		}
	}
	d.Stats.ErrorsAttributed = d.Stats.ErrorReplies
	if d.Clients.HasMonitors() && spec.Flags&(command.SkipMonitor|command.Admin) == 0 && !ctx.Retry {
		d.Clients.FeedMonitors(c, spec, argv)
	}
	if (c.Tracking != nil || c.HasFlag(clients.FlagScriptClient)) && spec.Flags&command.ReadOnly != 0 && (!retry || d.Version.Behaves(clients.RerunOnWakeSince)) {
		d.Scripts.TrackRead(c, spec, argv)
	}
	if ctx.Blocked != nil {
		d.Clients.BlockOnKeys(c, spec, argv, took)
	}
	if d.Config.Served != nil {
		d.notifyCommandObserver(c, ctx)
	}
	if ctx.Dirty > 0 {
		d.Disk.AddChanges(ctx.Dirty)
		d.Propagation.AddCommand(ctx)
	}
	if d.Cluster.CountsSlotUsage() {
		d.Cluster.CountSlotCall(c, spec, argv, took, mark)
	}
	d.Propagation.EndUnit(c)
}

// expiryMode returns how a client's look-ups treat expired keys.
func (d *Dispatcher) expiryMode(c *clients.Client) store.ExpiryMode {
	switch {
	case d.Disk.IsLoading() || c.HasFlag(clients.FlagMaster|clients.FlagSlotImport):
		return store.ExpiryIgnore
	case d.Replication.IsReplica() || d.Clients.Pause.BlocksExpiry():
		return store.ExpiryHide
	}
	return store.ExpiryDelete
}

// FlushBatch serves the clients that the commands made ready, writes the append-only file and notifies the
// transports.
func (d *Dispatcher) FlushBatch() {
	if !d.Scripts.Running() {
		d.Clients.ServeWaitingClients()
	}
	if d.Disk.AOF.Pending() {
		d.AddElapsedTime(&d.Stats.Loop.AOFTime, d.Disk.FlushAOF)
	}
	if d.Host.Ended() {
		return // no client may get a reply for changes that could not be saved
	}
	d.Clients.NotifyTransports()
}
