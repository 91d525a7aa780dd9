// Package shutdown ends a node in good order: it waits for replicas, saves the data and removes the pid file.
package shutdown

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"redislab/node/base/files"
	"redislab/node/base/syserr"
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/storage"
	"redislab/node/io/host"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// Sequence holds the shutdown in progress.
type Sequence struct {
	Needs

	state    shutdownState
	wrotePID bool
}

// Needs is what a Sequence uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell
	Scripts     *scripting.Runtime
}

// Options are the options of SHUTDOWN.
type Options struct {
	save, nosave, Now, force, safe, failover bool

	waited bool // the time has passed that saving the stand-in data takes
}

// parseOption sets the option that word names, and reports whether there is one.
func (o *Options) parseOption(word string) bool {
	switch strings.ToLower(word) {
	case "save":
		o.save = true
	case "nosave":
		o.nosave = true
	case "now":
		o.Now = true
	case "force":
		o.force = true
	case "safe":
		o.safe = true
	case "failover":
		o.failover = true
	default:
		return false
	}
	return true
}

// shutdownState is a shutdown that waits for replicas to catch up.
type shutdownState struct {
	active         bool
	bySignal       bool  // a signal asked for it, not a client
	deadline       int64 // when it stops waiting (ms)
	options        Options
	waitingSignals []chan struct{} // closed if the shutdown fails or is aborted
	completed      bool            // the node has ended in good order
	timer          *host.Timer
}

// ErrInsisted is the error of a node that was interrupted again while it waited for its replicas.
var ErrInsisted = errors.New("interrupted twice")

func (seq *Sequence) StopOnSignal(ctx context.Context, signal string) error {
	defer seq.Host.RecoverPanic()
	seq.Host.Inspect(seq.Scripts.EndDebugging)
	if !seq.Enter() {
		return nil
	}
	if signal == "SIGINT" && seq.state.active && seq.state.bySignal {
		seq.Warnf("You insist... exiting now.")
		seq.Host.End(ErrInsisted)
	}
	text, failed := "", make(chan struct{})
	if !seq.Host.Ended() {
		seq.Warnf("Received %s scheduling shutdown...", signal)
		var o Options
		for _, word := range strings.Fields(seq.Directives.String("shutdown-on-" + strings.ToLower(signal))) {
			o.parseOption(word) // "default" is not an option
		}
		text = seq.Begin(nil, o)
		seq.state.bySignal = true
		if text == "" {
			seq.state.waitingSignals = append(seq.state.waitingSignals, failed)
		}
	}
	seq.Leave()
	if text != "" {
		return errors.New(text)
	}
	select {
	case <-seq.Host.Done():
		return seq.Host.Err()
	case <-failed:
		return errors.New(command.ErrShutdown)
	case <-ctx.Done():
		return fmt.Errorf("stopping the node: %w", context.Cause(ctx))
	}
}

// Begin starts to shut down. c is the client that asked for it, nil for a signal. The caller holds the lock. If the
// result is not "", it is the error for the client, and the node continues.
func (seq *Sequence) Begin(c *clients.Client, o Options) string {
	if seq.state.active {
		seq.Clients.AwaitShutdown(c)
		return ""
	}
	wait := time.Duration(seq.Directives.Int("shutdown-timeout")) * time.Second
	seq.EmitEvent(event.Stopping)
	if c != nil && seq.Version.Behaves(version.Valkey80) {
		seq.LogRoutine("User requested shutdown... (user request from '%s')", c.LogLine())
	} else {
		seq.LogRoutine("User requested shutdown...")
	}
	seq.NotifySupervisor("STOPPING=1")
	if !o.Now && wait > 0 && seq.Replication.HasLaggingReplicas() {
		seq.Noticef("Waiting for replicas before shutting down.")
		seq.state = shutdownState{active: true, deadline: seq.NowMs + wait.Milliseconds(), options: o}
		seq.Clients.AwaitShutdown(c)
		seq.Clients.PauseClients(false, seq.state.deadline)
		seq.state.timer = seq.Host.AfterFunc(wait, seq.Finish)
		return ""
	}
	return seq.shutdownNow(o)
}

// replyShutdownFailed replies to the clients and signals that wait for a shutdown that will not happen.
func (seq *Sequence) replyShutdownFailed() {
	seq.Clients.FailShutdownWaiters()
	for _, failed := range seq.state.waitingSignals {
		close(failed)
	}
	seq.state = shutdownState{}
	seq.Clients.Unpause()
}

func (seq *Sequence) WriteInfo(t *core.InfoText) {
	if seq.state.active {
		t.AddLine("shutdown_in_milliseconds", seq.state.deadline-seq.NowMs)
	}
}

// Finish ends a shutdown's wait for replicas and shuts down.
func (seq *Sequence) Finish() {
	s := seq.state
	if !s.active {
		return
	}
	s.timer.Stop()
	if seq.shutdownNow(s.options) != "" {
		seq.replyShutdownFailed()
	}
}

// abortShutdown cancels a shutdown that waits for replicas, and reports whether there was one.
func (seq *Sequence) abortShutdown() bool {
	if !seq.state.active {
		return false
	}
	seq.state.timer.Stop()
	seq.replyShutdownFailed()
	seq.Noticef("Shutdown manually aborted.")
	return true
}

// shutdownNow saves the data if necessary and ends the node. If the result is not "", it is the error for the client, and the
// node continues.
func (seq *Sequence) shutdownNow(o Options) string {
	if d := seq.Disk.StandInSaveTime(); d > 0 && !o.waited && seq.savesAtShutdown(o) && seq.Disk.CheckDiskSpace() == nil {
		o.waited = true
		seq.Host.SleepThen(d, func() {
			if seq.shutdownNow(o) != "" {
				seq.replyShutdownFailed()
			}
		})
		return ""
	}
	seq.Replication.LogReplicaLag()
	if !seq.mayLeaveCluster(o) || !seq.Disk.FinishAOF(o.force) || !seq.saveBeforeShutdown(o) {
		seq.Warnf("Errors trying to shut down the server. Check the logs for more information.")
		return command.ErrShutdown
	}
	if name := seq.Directives.String("pidfile"); name != "" && seq.wrotePID {
		seq.Noticef("Removing the pid file.")
		files.Remove(seq.FilePath(name))
	}
	if o.failover {
		seq.Replication.HandOverAtShutdown()
	}
	name := seq.Version.Product()
	if seq.Directives.Sentinel() {
		name = "Sentinel"
	}
	seq.Warnf("%s is now ready to exit, bye bye...", name)
	seq.state.completed = true
	seq.Host.End(nil)
	return ""
}

// savesAtShutdown reports whether a shutdown saves the data set. Half a data set must not replace the file that it is loaded from, whatever
// the command asks for.
func (seq *Sequence) savesAtShutdown(o Options) bool {
	return !seq.Directives.Sentinel() && seq.Disk.RunningLoad() == nil && (o.save || seq.HasSavePoints() && !o.nosave)
}

// saveBeforeShutdown saves the data set if necessary, and reports whether the node may end.
func (seq *Sequence) saveBeforeShutdown(o Options) bool {
	if seq.Disk.SavesRDB() {
		seq.Warnf("There is a child saving an .rdb. Killing it!")
	}
	seq.Disk.CloseSnapshot()
	if !seq.savesAtShutdown(o) {
		return true
	}
	seq.Noticef("Saving the final RDB snapshot before exiting.")
	seq.NotifySupervisor("STATUS=Saving the final RDB snapshot")
	if r := seq.Disk.Snapshot(); r != nil {
		seq.Disk.EndSnapshot(r)
	}
	switch err := seq.Disk.SaveRDB(); {
	case err == nil:
	case o.force:
		seq.Warnf("Error trying to save the DB. Exit anyway.")
	default:
		seq.Warnf("Error trying to save the DB, can't exit.")
		seq.NotifySupervisor("STATUS=Error trying to save the DB, can't exit.")
		return false
	}
	return true
}

// WritePID writes pidfile if one is configured and the node has the process to itself.
func (seq *Sequence) WritePID() error {
	name := seq.Directives.String("pidfile")
	if name == "" || !seq.Config.OwnProcess {
		return nil
	}
	if err := os.WriteFile(seq.FilePath(name), fmt.Appendf(nil, "%d\n", os.Getpid()), 0o644); err != nil {
		return fmt.Errorf("Failed to write PID file: %w", syserr.Plain(err))
	}
	seq.wrotePID = true
	return nil
}

// Waits reports whether a shutdown is waiting for replicas.
func (seq *Sequence) Waits() bool { return seq.state.active }

// LeftMs returns how much longer the shutdown waits at most.
func (seq *Sequence) LeftMs() int64 { return seq.state.deadline - seq.NowMs }

// Completed reports whether the node has ended in good order.
func (seq *Sequence) Completed() bool { return seq.state.completed }

const errShutdownFailover = "ERR SHUTDOWN FAILOVER is only supported in cluster mode."

// mayLeaveCluster reports whether SAFE lets the shutdown go on.
func (seq *Sequence) mayLeaveCluster(o Options) bool {
	if !o.safe || !seq.Cluster.OwnsSlots() {
		return true
	}
	verdict := "Can't exit."
	if o.force {
		verdict = "Exit anyway."
	}
	seq.Warnf("This is a voting primary. Shutting down may cause the cluster to go down. %s", verdict)
	return o.force
}

// parseShutdown reads the options of SHUTDOWN.
func parseShutdown(ctx *command.Ctx) (o Options, abort, ok bool) {
	for _, a := range ctx.Argv[1:] {
		switch {
		case core.ArgEqualsFold(a, "abort"):
			abort = true
		case !o.parseOption(string(a)):
			return o, abort, false
		}
	}
	if (o.safe || o.failover) && !ctx.Speaks.Behaves(replication.ShutdownFailoverSince) {
		return o, abort, false
	}
	return o, abort, !(o.save && o.nosave) && !(abort && o != Options{})
}

// CmdShutdown sends no reply if it succeeds: the connection closes.
func (seq *Sequence) CmdShutdown(ctx *command.Ctx) {
	o, abort, ok := parseShutdown(ctx)
	switch {
	case !ok:
		ctx.Error(command.ErrSyntax)
	case o.failover && !seq.ClusterOpen:
		ctx.Error(errShutdownFailover)
	case abort && seq.abortShutdown():
		ctx.OK()
	case abort:
		ctx.Error(command.ErrNoShutdown)
	case seq.Scripts.Running() && !o.nosave:
		ctx.Error(seq.Scripts.BusyReply())
	default:
		if text := seq.Begin(ctx.Client.(*clients.Client), o); text != "" {
			ctx.Error(text)
		}
	}
}
