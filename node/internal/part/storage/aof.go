package storage

import (
	"fmt"
	"io"
	"os"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
	"redislab/node/io/host"
	"redislab/node/machine/repl"
	"redislab/node/redis/version"
)

// aofHost is what package persist's append-only file needs from the node.
type aofHost struct {
	*host.Host
	disk *Disk
}

func (h aofHost) Go(run func()) { h.disk.StartJob("file", func(Job) { run() }) }

func (h aofHost) NoteLatency(event string, took time.Duration) { h.disk.RecordLatency(event, took) }

func (h aofHost) Saving() bool { return h.disk.runningSnapshot != nil }

func (h aofHost) Offset() int64 { return h.disk.Replication.Offset() }

func (h aofHost) Synced() { h.disk.Replication.EnterAndCheckWaits() }

func (disk *Disk) AOFConfig() persist.AOFConfig {
	s := disk.Directives
	return persist.AOFConfig{
		Dir: disk.Dir(), DirName: s.String("appenddirname"), FileName: s.String("appendfilename"),
		Fsync: persist.Fsync(s.String("appendfsync")), LazySync: s.Bool("no-appendfsync-on-rewrite"),
		Times: s.Bool("aof-timestamp-enabled"), KeepOld: s.Bool("aof-disable-auto-gc"), RDB: s.Bool("aof-use-rdb-preamble"),
		Truncated: s.Bool("aof-load-truncated"), Steady: s.Bool("aof-rewrite-incremental-fsync"),
		Growth: s.Int("auto-aof-rewrite-percentage"), MinSize: s.Int("auto-aof-rewrite-min-size"),
		CatchUp: disk.Version.Behaves(version.Redis74 | version.Valkey80), Speaks: disk.Version,
	}
}

// FlushAOF writes the changes of the batch to the log. It must run before the replies are sent, because a reply
// promises that the change is kept.
func (disk *Disk) FlushAOF() {
	// Retrying a failed write takes no time. The end of each sleep leads here again, so the node would never wake up.
	faultDelay := disk.diskFault().Slow
	if slow := disk.Debug.AOFFlushDelay + faultDelay; slow > 0 && disk.AOF.Pending() && disk.AOF.Refusal() == nil {
		disk.noteFaultMet(option.DiskTrouble{Slow: faultDelay})
		disk.Host.Sleep(slow)
	}
	if err := disk.AOF.Flush(); err != nil {
		disk.Host.End(err)
		return
	}
	disk.Replication.CheckWaitsSoon()
}

// AOFCron writes what was postponed, and starts a rewrite when one is due.
func (disk *Disk) AOFCron() {
	if disk.loading.active {
		return
	}
	disk.FlushAOF()
	if disk.runningSnapshot == nil && disk.AOF.RewriteDue() {
		_ = disk.rewriteAOF() // the reason is in the log file already
	}
}

// rewriteAOF starts to write the data set as the new base of the log, in the background. The lock is held.
func (disk *Disk) rewriteAOF() error {
	disk.FlushAOF() // an error here ends the node, not just the rewrite
	if disk.Host.Ended() {
		return persist.ErrAborted
	}
	base, err := disk.AOF.BeginRewrite()
	if err != nil {
		return err
	}
	r := disk.beginSnapshot(persist.ForRewrite, !base.RDB)
	disk.CountFork()
	disk.StartJob("rewrite", func(job Job) {
		err := base.Create(r.Encode)
		job.AwaitTurn()
		if !disk.Enter() {
			base.Discard()
			return
		}
		disk.EndSnapshot(r)
		disk.AOF.EndRewrite(base, err)
		disk.Replication.FinishSatisfiedWaits()
		disk.Leave()
	})
	return nil
}

// AbortAOFRewrite stops the rewrite of the log, if one is running.
func (disk *Disk) AbortAOFRewrite() {
	r := disk.runningSnapshot
	if r == nil || r.Purpose != persist.ForRewrite {
		return
	}
	disk.Noticef("Killing running AOF rewrite child: %d", os.Getpid())
	r.Abort()
	disk.EndSnapshot(r)
	disk.AOF.AbortRewrite()
}

// ApplyAppendOnly applies CONFIG SET appendonly. A log that was switched on is complete only after a rewrite has written the data set.
func (disk *Disk) ApplyAppendOnly() error {
	on := disk.Directives.Bool("appendonly")
	if on == disk.AOF.On() {
		return nil
	}
	if !on {
		disk.AbortAOFRewrite()
		if disk.FlushAOF(); !disk.Host.Ended() {
			disk.AOF.Switch(false)
		}
		return nil
	}
	if err := disk.startAOF(); err != nil {
		return &config.ArgError{Name: "appendonly", Reason: "Unable to turn on AOF. Check server logs."}
	}
	return nil
}

// startAOF turns the log on while the node runs.
func (disk *Disk) startAOF() error {
	disk.AOF.Switch(true)
	r := disk.runningSnapshot
	switch {
	case r != nil && r.Purpose != persist.ForRewrite:
		disk.LogRoutine("AOF was enabled but there is already another background operation. An AOF background was scheduled to start when possible.")
		return nil
	case disk.InExec:
		disk.LogRoutine("AOF was enabled during a transaction. An AOF background was scheduled to start when possible.")
		disk.AbortAOFRewrite() // it began without a log, so no increment has the changes since
		return nil
	case r != nil:
		disk.LogRoutine("AOF was enabled but there is already an AOF rewriting in background. Stopping background AOF and starting a rewrite now.")
		disk.AbortAOFRewrite()
	}
	if err := disk.rewriteAOF(); err != nil {
		disk.AOF.Switch(false)
		who := disk.RedisOrValkeyText("Redis", "The server")
		disk.Warnf("%s needs to enable the AOF but can't trigger a background AOF rewrite operation. Check the above logs for more info about the error.", who)
		return err
	}
	return nil
}

// ResumeAOF turns the log on again after a full sync, which had switched it off. If that fails, the cron tries again.
func (disk *Disk) ResumeAOF() {
	if !disk.Directives.Bool("appendonly") || disk.AOF.On() {
		return
	}
	disk.AOF.Switch(true)
	if disk.runningSnapshot == nil && disk.rewriteAOF() != nil {
		disk.Warnf("%s", repl.WordingFor(disk.Version, "Failed enabling the AOF after successful master synchronization! Trying it again in one second."))
	}
}

func (disk *Disk) CmdBgrewriteaof(ctx *command.Ctx) {
	r := disk.runningSnapshot
	switch {
	case r != nil && r.Purpose == persist.ForRewrite:
		ctx.Error(command.ErrRewriteRunning)
	case r != nil || disk.InExec:
		disk.AOF.Schedule()
		ctx.Simple("Background append only file rewriting scheduled")
	case disk.rewriteAOF() != nil:
		ctx.Error(command.ErrRewriteFailed)
	default:
		ctx.Simple("Background append only file rewriting started")
	}
}

// writeAOFBase writes the base of the log while the node starts.
func (disk *Disk) writeAOFBase(w io.Writer) error {
	r := disk.beginSnapshot(persist.ForRewrite, !disk.Directives.Bool("aof-use-rdb-preamble"))
	defer disk.EndSnapshot(r)
	return r.EncodeLocked(w)
}

// FinishAOF writes the whole log to disk before the node ends. It returns false if an error has ended the node. It also returns false
// while the first rewrite is still writing the data set to the log, unless force is set.
func (disk *Disk) FinishAOF(force bool) bool {
	if !disk.AOF.On() {
		return true
	}
	if _, rewriting := disk.AOF.Rewriting(); rewriting {
		if !disk.AOF.Complete() {
			if !force {
				disk.Warnf("Writing initial AOF, can't exit.")
				return false
			}
			disk.Warnf("Writing initial AOF. Exit anyway.")
		}
		disk.Warnf("There is a child rewriting the AOF. Killing it!")
		disk.AbortAOFRewrite()
	} else if !disk.AOF.Complete() {
		disk.runFirstRewriteLocked()
	}
	if disk.FlushAOF(); disk.Host.Ended() {
		return false
	}
	disk.Noticef("Calling fsync() on the AOF file.")
	disk.AOF.Finish()
	return true
}

// runFirstRewriteLocked completes a log whose first rewrite still waits for its turn. Otherwise the next start would
// load an outdated log, or none. A failure is only logged, because Redis doesn't even try.
func (disk *Disk) runFirstRewriteLocked() {
	if disk.RunningLoad() != nil || disk.Scripts.Running() {
		return // half a data set, or half of a script's writes, must not become the log
	}
	base, err := disk.AOF.BeginRewrite()
	if err != nil {
		return
	}
	config := disk.snapshotConfig(persist.ForRewrite, !base.RDB, RDBFilter{})
	err = base.Create(func(w io.Writer) error { return persist.SaveKeyspace(w, disk.Keys, config) })
	disk.AOF.EndRewrite(base, err)
}

// AOFWriteRefusal returns the error reply to a command while the log cannot be written. Commands from our master can't be refused: instead of
// losing a write, the replica ends, unless replica-ignore-disk-write-errors is set.
func (disk *Disk) AOFWriteRefusal(c *clients.Client, write bool, reason error) string {
	if !c.HasFlag(clients.FlagMaster) {
		return fmt.Sprintf(command.ErrMisconfAOF, reason)
	}
	if write && !disk.loading.active && !disk.Directives.Bool("replica-ignore-disk-write-errors") { // data that is being loaded is on disk already
		disk.Warnf("Replica was unable to write command to disk.")
		disk.Host.End(fmt.Errorf("a replica was unable to write a command to disk: %w", reason))
	}
	return ""
}

func (disk *Disk) writeAOFInfo(t *core.InfoText) {
	i := disk.AOF.Info()
	began, rewriting := disk.AOF.Rewriting()
	t.AddLine("aof_enabled", i.On)
	t.AddLine("aof_rewrite_in_progress", rewriting)
	t.AddLine("aof_rewrite_scheduled", i.Scheduled)
	t.AddLine("aof_last_rewrite_time_sec", infoSeconds(i.LastTook))
	current := int64(-1)
	if rewriting {
		current = disk.Now.Unix() - began.Unix()
	}
	t.AddLine("aof_current_rewrite_time_sec", current)
	t.AddLine("aof_last_bgrewrite_status", infoOKOrErr(i.LastOK))
	t.AddLine("aof_rewrites", i.Rewrites)
	t.AddLine("aof_rewrites_consecutive_failures", i.Failures)
	t.AddLine("aof_last_write_status", infoOKOrErr(i.WriteOK))
	for _, f := range []string{"aof_last_cow_size", "module_fork_in_progress", "module_fork_last_cow_size"} {
		t.AddLine(f, 0)
	}
	if !i.On {
		return
	}
	t.AddLine("aof_current_size", i.Size)
	t.AddLine("aof_base_size", i.BaseSize)
	t.AddLine("aof_pending_rewrite", i.Scheduled)
	t.AddLine("aof_buffer_length", i.Buffered)
	t.AddLine("aof_pending_bio_fsync", i.PendingSyncs)
	t.AddLine("aof_delayed_fsync", i.PostponedSyncs)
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
