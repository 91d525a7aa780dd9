package lab

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// ErrClosed is the error for using a lab after Close.
var ErrClosed = lifetime.ErrClosed

// closeWithLab makes [Lab.Close] close c, and returns c.
func closeWithLab[C io.Closer](l *Lab, c C) C {
	l.life.AddCloser(c)
	return c
}

// Close ends every node and leaves nothing behind: no process, port, goroutine or file, except in a folder that was given by the Dir
// option. There, it returns an error for each node that can't save its data. It may be called more than once.
// In a [Strict] lab without a test, it also returns the failures since the last reset.
// A test fails if it discards such an error, as defer does.
func (l *Lab) Close() error {
	err := l.close()
	test := l.currentTest()
	if err == nil || test == nil {
		return err
	}
	call := caller.Find()
	if at, use := call.Statement(); use.IsDiscarded() && !call.IsNested {
		test.Error(at + ": " + err.Error())
	}
	return err
}

func (l *Lab) close() error {
	l.explainFailure()
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	nodes := l.Nodes()
	l.mu.Unlock()

	slips := l.slipsSinceReset()
	unrecorded := recordMasters(l.ctx, l)
	l.cancel()
	errs := []error{slips, unrecorded}
	if l.KeepsDir() {
		beginLastSaves(l.lastView(), nodes)
	}
	isPaused := func(n *Node) bool { return n.State() == StatePaused }
	if l.KeepsDir() && (len(l.Faults()) > 0 || slices.ContainsFunc(nodes, isPaused)) {
		// The nodes save before the links heal. Otherwise a replica might still copy a master that has restarted empty.
		for _, n := range nodes {
			n.dontWaitForReplicas()
		}
		errs = append(errs, l.shutDownAll(nodes)...)
	}
	if f := l.backend.Faults(); f != nil {
		f.Heal() // so that whatever hangs on a cut link can end
	}
	l.life.CloseAll()
	errs = append(errs, l.shutDownAll(nodes)...)
	if clock, ok := l.ControlClock(); ok {
		clock.Resume() // for whoever still sleeps on it
	}
	l.poller.Close()
	errs = append(errs, l.backend.Close())
	l.life.Join()
	l.events.Close()
	l.folderLocks.Release()
	if l.isTempDir {
		if err := files.RemoveAll(l.dir); err != nil {
			errs = append(errs, say.Errorf("removing the lab's folder: %w", "删除实验环境的目录：%w", err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return say.Errorf("closing lab: %w", "关闭实验环境：%w", err)
	}
	return nil
}

// shutDownAll ends the nodes of a lab that closes. They all end at once, or the others would keep dialing those that are gone. But nodes that save
// their data end one by one, sentinels and replicas first, so that no failover begins.
func (l *Lab) shutDownAll(nodes []*Node) []error {
	l.pauseForClose()
	l.skipDataSetDelays(true) // nobody waits for data that the nodes only stand for
	errs := make([]error, len(nodes))
	var ending sync.WaitGroup
	for i, n := range slices.Backward(nodes) {
		ending.Go(func() { errs[i] = n.shutDown() })
		if !l.isTempDir {
			ending.Wait()
		}
	}
	ending.Wait()
	return errs
}

// dontWaitForReplicas makes the node stop at once, even if a fault keeps its replicas from catching up.
func (n *Node) dontWaitForReplicas() {
	if n.spec.Sentinel || n.State() != StateUp {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), refreshTimeout)
	defer cancel()
	conn := n.adminConn()
	defer conn.Close()
	_, _ = conn.Do(ctx, []string{"CONFIG", "SET", "shutdown-timeout", "0"}) // if not, the stop only takes longer
}

// pauseForClose stops the timers of nodes that are about to be killed: those of a large cluster keep all cores busy.
func (l *Lab) pauseForClose() {
	if clock, ok := l.ControlClock(); ok && l.isTempDir {
		clock.Pause()
	}
}
