package node

import (
	"fmt"
	"io"
	"os"
	"time"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/host"
	"redislab/node/persist"
	"redislab/node/repl"
	"redislab/node/version"
)

// aofHost is what package persist's append-only file needs from the node.
type aofHost struct {
	*host.Host
	n *Node
}

func (h aofHost) NoteLatency(event string, took time.Duration) { h.n.recordLatency(event, took) }
func (h aofHost) Saving() bool                                 { return h.n.saveState.runningSnapshot != nil }
func (h aofHost) Offset() int64                                { return h.n.replHistory.Offset }
func (h aofHost) Synced()                                      { h.n.enterAndCheckWaits() }

func (n *Node) aofConfig() persist.AOFConfig {
	s := n.directives
	return persist.AOFConfig{
		Dir: n.dir(), DirName: s.String("appenddirname"), FileName: s.String("appendfilename"),
		Fsync: persist.Fsync(s.String("appendfsync")), LazySync: s.Bool("no-appendfsync-on-rewrite"),
		Times: s.Bool("aof-timestamp-enabled"), KeepOld: s.Bool("aof-disable-auto-gc"), RDB: s.Bool("aof-use-rdb-preamble"),
		Truncated: s.Bool("aof-load-truncated"), Steady: s.Bool("aof-rewrite-incremental-fsync"),
		Growth: s.Int("auto-aof-rewrite-percentage"), MinSize: s.Int("auto-aof-rewrite-min-size"),
		CatchUp: n.version.Behaves(version.Redis74 | version.Valkey80), Speaks: n.version,
	}
}

// flushAOF writes the changes of the batch to the log. It must run before the replies are sent, because a reply
// promises that the change is kept.
func (n *Node) flushAOF() {
	// Retrying a failed write takes no time. The end of each sleep leads here again, so the node would never wake up.
	if slow := n.debug.aofFlushDelay + n.diskFault().Slow; slow > 0 && n.aof.Pending() && n.aof.Refusal() == nil {
		n.host.Sleep(slow)
	}
	if err := n.aof.Flush(); err != nil {
		n.host.End(err)
		return
	}
	n.checkWaitsSoon()
}

// aofCron writes what was postponed, and starts a rewrite when one is due.
func (n *Node) aofCron() {
	if n.loading.active {
		return
	}
	n.flushAOF()
	if n.saveState.runningSnapshot == nil && n.aof.RewriteDue() {
		_ = n.rewriteAOF() // the reason is in the log file already
	}
}

// rewriteAOF starts to write the data set as the new base of the log, in the background. The lock is held.
func (n *Node) rewriteAOF() error {
	n.flushAOF() // an error here ends the node, not just the rewrite
	if n.host.Ended() {
		return persist.ErrAborted
	}
	base, err := n.aof.BeginRewrite()
	if err != nil {
		return err
	}
	r := n.beginSnapshot(persist.ForRewrite, !base.RDB)
	n.countFork()
	n.host.Go(func() {
		err := base.Create(r.Encode)
		if !n.enter() {
			return
		}
		n.saveState.endSnapshot(r)
		n.aof.EndRewrite(base, err)
		n.finishSatisfiedWaits()
		n.leave()
	})
	return nil
}

// abortAOFRewrite stops the rewrite of the log, if one is running.
func (n *Node) abortAOFRewrite() {
	r := n.saveState.runningSnapshot
	if r == nil || r.Purpose != persist.ForRewrite {
		return
	}
	n.noticef("Killing running AOF rewrite child: %d", os.Getpid())
	r.Abort()
	n.saveState.endSnapshot(r)
	n.aof.AbortRewrite()
}

// applyAppendOnly applies CONFIG SET appendonly. A log that was switched on is complete only after a rewrite has written the data set.
func (n *Node) applyAppendOnly() error {
	on := n.directives.Bool("appendonly")
	if on == n.aof.On() {
		return nil
	}
	if !on {
		n.abortAOFRewrite()
		if n.flushAOF(); !n.host.Ended() {
			n.aof.Switch(false)
		}
		return nil
	}
	if err := n.startAOF(); err != nil {
		return &config.ArgError{Name: "appendonly", Reason: "Unable to turn on AOF. Check server logs."}
	}
	return nil
}

// startAOF turns the log on while the node runs.
func (n *Node) startAOF() error {
	n.aof.Switch(true)
	r := n.saveState.runningSnapshot
	switch {
	case r != nil && r.Purpose != persist.ForRewrite:
		n.logReplEvent("AOF was enabled but there is already another background operation. An AOF background was scheduled to start when possible.")
		return nil
	case n.inExec:
		n.logReplEvent("AOF was enabled during a transaction. An AOF background was scheduled to start when possible.")
		return nil
	case r != nil:
		n.logReplEvent("AOF was enabled but there is already an AOF rewriting in background. Stopping background AOF and starting a rewrite now.")
		n.abortAOFRewrite()
	}
	if err := n.rewriteAOF(); err != nil {
		n.aof.Switch(false)
		who := "Redis"
		if n.version.IsValkey() {
			who = "The server"
		}
		n.warnf("%s needs to enable the AOF but can't trigger a background AOF rewrite operation. Check the above logs for more info about the error.", who)
		return err
	}
	return nil
}

// resumeAOF turns the log on again after a full sync, which had switched it off. If that fails, the cron tries again.
func (n *Node) resumeAOF() {
	if !n.directives.Bool("appendonly") || n.aof.On() {
		return
	}
	n.aof.Switch(true)
	if n.saveState.runningSnapshot == nil && n.rewriteAOF() != nil {
		n.warnf("%s", repl.WordingFor(n.version, "Failed enabling the AOF after successful master synchronization! Trying it again in one second."))
	}
}

func (n *Node) cmdBgrewriteaof(ctx *command.Ctx) {
	r := n.saveState.runningSnapshot
	switch {
	case r != nil && r.Purpose == persist.ForRewrite:
		ctx.Error(command.ErrRewriteRunning)
	case r != nil || n.inExec:
		n.aof.Schedule()
		ctx.Simple("Background append only file rewriting scheduled")
	case n.rewriteAOF() != nil:
		ctx.Error(command.ErrRewriteFailed)
	default:
		ctx.Simple("Background append only file rewriting started")
	}
}

// writeEmptyAOFBase writes the base of a log that starts without data.
func (n *Node) writeEmptyAOFBase(w io.Writer) error {
	r := n.beginSnapshot(persist.ForRewrite, !n.directives.Bool("aof-use-rdb-preamble"))
	defer n.saveState.endSnapshot(r)
	return r.EncodeLocked(w)
}

// finishAOF writes the whole log to disk before the node ends. It returns false if an error has ended the node. It also returns false
// while the first rewrite is still writing the data set to the log, unless force is set.
func (n *Node) finishAOF(force bool) bool {
	if !n.aof.On() {
		return true
	}
	if _, rewriting := n.aof.Rewriting(); rewriting {
		if !n.aof.Complete() {
			if !force {
				n.warnf("Writing initial AOF, can't exit.")
				return false
			}
			n.warnf("Writing initial AOF. Exit anyway.")
		}
		n.warnf("There is a child rewriting the AOF. Killing it!")
		n.abortAOFRewrite()
	}
	if n.flushAOF(); n.host.Ended() {
		return false
	}
	n.noticef("Calling fsync() on the AOF file.")
	n.aof.Finish()
	return true
}

// aofWriteRefusal returns the error reply to a command while the log cannot be written. Commands from our master can't be refused: instead of
// losing a write, the replica ends, unless replica-ignore-disk-write-errors is set.
func (n *Node) aofWriteRefusal(c *client, write bool, reason error) string {
	if !c.hasFlag(flagMaster) {
		return fmt.Sprintf(command.ErrMisconfAOF, reason)
	}
	if write && !n.loading.active && !n.directives.Bool("replica-ignore-disk-write-errors") { // data that is being loaded is on disk already
		n.warnf("Replica was unable to write command to disk.")
		n.host.End(fmt.Errorf("a replica was unable to write a command to disk: %w", reason))
	}
	return ""
}

func (n *Node) writeAOFInfo(t *infoText) {
	i := n.aof.Info()
	began, rewriting := n.aof.Rewriting()
	t.addLine("aof_enabled", i.On)
	t.addLine("aof_rewrite_in_progress", rewriting)
	t.addLine("aof_rewrite_scheduled", i.Scheduled)
	t.addLine("aof_last_rewrite_time_sec", infoSeconds(i.LastTook))
	current := int64(-1)
	if rewriting {
		current = n.now.Unix() - began.Unix()
	}
	t.addLine("aof_current_rewrite_time_sec", current)
	t.addLine("aof_last_bgrewrite_status", infoOKOrErr(i.LastOK))
	t.addLine("aof_rewrites", i.Rewrites)
	t.addLine("aof_rewrites_consecutive_failures", i.Failures)
	t.addLine("aof_last_write_status", infoOKOrErr(i.WriteOK))
	for _, f := range []string{"aof_last_cow_size", "module_fork_in_progress", "module_fork_last_cow_size"} {
		t.addLine(f, 0)
	}
	if !i.On {
		return
	}
	t.addLine("aof_current_size", i.Size)
	t.addLine("aof_base_size", i.BaseSize)
	t.addLine("aof_pending_rewrite", i.Scheduled)
	t.addLine("aof_buffer_length", i.Buffered)
	t.addLine("aof_pending_bio_fsync", i.PendingSyncs)
	t.addLine("aof_delayed_fsync", i.PostponedSyncs)
}

// infoSeconds returns a duration as INFO prints it: in seconds, or -1 for none.
func infoSeconds(d time.Duration) int64 {
	if d < 0 {
		return -1
	}
	return int64(d / time.Second)
}

func infoOKOrErr(ok bool) string {
	if ok {
		return "ok"
	}
	return "err"
}
