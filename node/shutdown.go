package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"redislab/node/command"
	"redislab/node/event"
	"redislab/node/files"
	"redislab/node/host"
	"redislab/node/version"
)

// shutdownOptions are the options of SHUTDOWN.
type shutdownOptions struct {
	save, nosave, now, force, safe, failover bool

	waited bool // the time has passed that saving the stand-in data takes
}

// parseOption sets the option that word names, and reports whether there is one.
func (o *shutdownOptions) parseOption(word string) bool {
	switch strings.ToLower(word) {
	case "save":
		o.save = true
	case "nosave":
		o.nosave = true
	case "now":
		o.now = true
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
	options        shutdownOptions
	waitingClients []*client       // clients whose SHUTDOWN has no reply yet
	waitingSignals []chan struct{} // closed if the shutdown fails or is aborted
	completed      bool            // the node has ended in good order
	timer          *host.Timer
}

// Stop ends the node as SIGTERM does: replicas get a chance to catch up, the data set is saved if there are save points, and the
// pid file is removed. shutdown-on-sigterm may change that. If saving fails, the node continues and Stop returns the error.
func (n *Node) Stop(ctx context.Context) error { return n.stopOnSignal(ctx, "SIGTERM") }

// Interrupt ends the node as SIGINT does, see Stop and shutdown-on-sigint. If a signal has already made the node wait for its
// replicas, it ends at once, with ErrInsisted.
func (n *Node) Interrupt(ctx context.Context) error { return n.stopOnSignal(ctx, "SIGINT") }

// ErrInsisted is the error of a node that was interrupted again while it waited for its replicas.
var ErrInsisted = errors.New("interrupted twice")

func (n *Node) stopOnSignal(ctx context.Context, signal string) error {
	defer n.host.RecoverPanic()
	n.host.Inspect(n.scripts.endDebugging)
	if !n.enter() {
		return nil
	}
	if signal == "SIGINT" && n.shutdown.active && n.shutdown.bySignal {
		n.warnf("You insist... exiting now.")
		n.host.End(ErrInsisted)
	}
	text, failed := "", make(chan struct{})
	if !n.host.Ended() {
		n.warnf("Received %s scheduling shutdown...", signal)
		var o shutdownOptions
		for _, word := range strings.Fields(n.directives.String("shutdown-on-" + strings.ToLower(signal))) {
			o.parseOption(word) // "default" is not an option
		}
		text = n.beginShutdown(nil, o)
		n.shutdown.bySignal = true
		if text == "" {
			n.shutdown.waitingSignals = append(n.shutdown.waitingSignals, failed)
		}
	}
	n.leave()
	if text != "" {
		return errors.New(text)
	}
	select {
	case <-n.Done():
		return n.Err()
	case <-failed:
		return errors.New(command.ErrShutdown)
	case <-ctx.Done():
		return fmt.Errorf("stopping the node: %w", context.Cause(ctx))
	}
}

// beginShutdown starts to shut down. c is the client that asked for it, nil for a signal. The caller holds the lock. If the
// result is not "", it is the error for the client, and the node continues.
func (n *Node) beginShutdown(c *client, o shutdownOptions) string {
	if n.shutdown.active {
		n.awaitShutdown(c)
		return ""
	}
	wait := time.Duration(n.directives.Int("shutdown-timeout")) * time.Second
	n.emitEvent(event.Stopping)
	if c != nil && n.version.Behaves(version.Valkey80) {
		n.logLifecycle("User requested shutdown... (user request from '%s')", c.logLine())
	} else {
		n.logLifecycle("User requested shutdown...")
	}
	n.notifySupervisor("STOPPING=1")
	if !o.now && wait > 0 && n.hasLaggingReplicas() {
		n.noticef("Waiting for replicas before shutting down.")
		n.shutdown = shutdownState{active: true, deadline: n.nowMs + wait.Milliseconds(), options: o}
		n.awaitShutdown(c)
		n.pauseClients(false, n.shutdown.deadline)
		n.shutdown.timer = n.host.AfterFunc(wait, n.finishShutdown)
		return ""
	}
	return n.shutdownNow(o)
}

// awaitShutdown blocks the client until the shutdown is over. It does nothing if c is nil.
func (n *Node) awaitShutdown(c *client) {
	if c != nil {
		c.block = &blockState{waitsForShutdown: true}
		n.blockedClients.count++
		n.shutdown.waitingClients = append(n.shutdown.waitingClients, c)
	}
}

// replyShutdownFailed replies to the clients and signals that wait for a shutdown that will not happen.
func (n *Node) replyShutdownFailed() {
	for _, c := range slices.Clone(n.shutdown.waitingClients) {
		n.unblock(c)
		mark := c.beginReply()
		c.w.Error(command.ErrShutdown)
		c.afterReply(mark)
		n.unblockedClients = append(n.unblockedClients, c)
	}
	for _, failed := range n.shutdown.waitingSignals {
		close(failed)
	}
	n.shutdown = shutdownState{}
	n.unpause()
}

// hasLaggingReplicas reports whether a replica lacks bytes of the stream, or its snapshot.
func (n *Node) hasLaggingReplicas() bool {
	return slices.ContainsFunc(n.master.replicaLinks, func(l *replicaLink) bool { return l.ackOffset != n.replHistory.Offset })
}

// logReplicaLag logs which replicas are behind, and how many are in sync.
func (n *Node) logReplicaLag() {
	all, behind := len(n.master.replicaLinks), 0
	for _, l := range n.master.replicaLinks {
		if l.ackOffset == n.replHistory.Offset {
			continue
		}
		behind++
		lag := int64(0)
		if l.state == replicaOnline {
			lag = n.replicaLagSeconds(l)
		}
		n.logLifecycle("Lagging replica %s reported offset %d behind master, lag=%d, state=%s.", l.name(), n.replHistory.Offset-l.ackOffset, lag, l.state)
	}
	if all > 0 {
		n.noticef("%d of %d replicas are in sync when shutting down.", all-behind, all)
	}
}

func (n *Node) writeShutdownInfo(t *infoText) {
	if n.shutdown.active {
		t.addLine("shutdown_in_milliseconds", n.shutdown.deadline-n.nowMs)
	}
}

// finishShutdown ends a shutdown's wait for replicas and shuts down.
func (n *Node) finishShutdown() {
	s := n.shutdown
	if !s.active {
		return
	}
	s.timer.Stop()
	if n.shutdownNow(s.options) != "" {
		n.replyShutdownFailed()
	}
}

// abortShutdown cancels a shutdown that waits for replicas, and reports whether there was one.
func (n *Node) abortShutdown() bool {
	if !n.shutdown.active {
		return false
	}
	n.shutdown.timer.Stop()
	n.replyShutdownFailed()
	n.noticef("Shutdown manually aborted.")
	return true
}

// FinalSender implements transport.FinalSender: replicas are still sent what they lack, but nobody waits for those that do not read.
func (c *client) FinalSender() bool {
	return c.n.shutdown.completed && c.replica != nil && c.replica.state == replicaOnline
}

// shutdownNow saves the data if necessary and ends the node. If the result is not "", it is the error for the client, and the
// node continues.
func (n *Node) shutdownNow(o shutdownOptions) string {
	if d := n.standIn.timeAt(saveRate); d > 0 && !o.waited && n.savesAtShutdown(o) && n.checkDiskSpace() == nil {
		o.waited = true
		n.host.SleepThen(d, func() {
			if n.shutdownNow(o) != "" {
				n.replyShutdownFailed()
			}
		})
		return ""
	}
	n.logReplicaLag()
	if !n.mayLeaveCluster(o) || !n.finishAOF(o.force) || !n.saveBeforeShutdown(o) {
		n.warnf("Errors trying to shut down the server. Check the logs for more information.")
		return command.ErrShutdown
	}
	if name := n.directives.String("pidfile"); name != "" && n.wrotePID {
		n.noticef("Removing the pid file.")
		files.Remove(n.filePath(name))
	}
	if o.failover {
		n.handOverAtShutdown()
	}
	name := n.version.Product()
	if n.sentinel != nil {
		name = "Sentinel"
	}
	n.warnf("%s is now ready to exit, bye bye...", name)
	n.shutdown.completed = true
	n.host.End(nil)
	return ""
}

// savesAtShutdown reports whether a shutdown saves the data set. Half a data set must not replace the file that it is loaded from, whatever
// the command asks for.
func (n *Node) savesAtShutdown(o shutdownOptions) bool {
	return n.sentinel == nil && n.loading.Load == nil && (o.save || n.saveState.hasSavePoints && !o.nosave)
}

// saveBeforeShutdown saves the data set if necessary, and reports whether the node may end.
func (n *Node) saveBeforeShutdown(o shutdownOptions) bool {
	if n.saveState.savesRDB() {
		n.warnf("There is a child saving an .rdb. Killing it!")
	}
	n.saveState.closeSnapshot()
	if !n.savesAtShutdown(o) {
		return true
	}
	n.noticef("Saving the final RDB snapshot before exiting.")
	n.notifySupervisor("STATUS=Saving the final RDB snapshot")
	if r := n.saveState.runningSnapshot; r != nil {
		n.saveState.endSnapshot(r)
	}
	switch err := n.saveRDB(); {
	case err == nil:
	case o.force:
		n.warnf("Error trying to save the DB. Exit anyway.")
	default:
		n.warnf("Error trying to save the DB, can't exit.")
		n.notifySupervisor("STATUS=Error trying to save the DB, can't exit.")
		return false
	}
	return true
}

// writePID writes pidfile if one is configured and the node has the process to itself.
func (n *Node) writePID() error {
	name := n.directives.String("pidfile")
	if name == "" || !n.cfg.OwnProcess {
		return nil
	}
	if err := os.WriteFile(n.filePath(name), fmt.Appendf(nil, "%d\n", os.Getpid()), 0o644); err != nil {
		return fmt.Errorf("Failed to write PID file: %w", rootCause(err))
	}
	n.wrotePID = true
	return nil
}
