package fleet

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// DontWaitForReplicas makes the node stop at once, even if a fault keeps its replicas from catching up.
func (n *Node) DontWaitForReplicas() {
	if n.spec.Sentinel || n.State() != view.StateUp {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), RefreshTimeout)
	defer cancel()
	conn := n.AdminConn()
	defer conn.Close()
	_, _ = conn.Do(ctx, []string{"CONFIG", "SET", "shutdown-timeout", "0"}) // if not, the stop only takes longer
}

// logInterval is how often the lab reads the log of a node that should end.
const logInterval = 250 * time.Millisecond

// endWithLastSave ends a data node in a kept folder, and returns an error unless the node has saved as its settings
// say. The caller locks n.process.
func endWithLastSave(n *Node, inst backend.Instance) error {
	if n.State() == view.StatePaused {
		if err := n.resumeAloneLocked(); err != nil {
			n.process.SetEnded(view.StateKilled, true)
			return cmp.Or(killInstance(n, inst), newSaveError(n, err))
		}
		n.DontWaitForReplicas()
	}
	end := beginFarewell(n)
	n.process.SetEnded(view.StateKilled, true)
	ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
	defer cancel()
	saveErr := stopUnlessRefused(ctx, n, inst)
	for saveErr != nil && isWritingFirstAOF(n) { // as a replica does after each full sync
		time.Sleep(logInterval)
		if ctx.Err() != nil {
			saveErr = say.Errorf("it hasn't finished its first append-only file", "它还没有写完第一个 AOF")
			break
		}
		end = beginFarewell(n)
		saveErr = stopUnlessRefused(ctx, n, inst)
	}
	if err := killInstance(n, inst); err != nil {
		return err
	}
	end.hasFailed = saveErr != nil
	leaveNote(n, end)
	switch {
	case saveErr != nil:
		return newSaveError(n, saveErr)
	case end.words.cantAppend():
		return newSaveError(n, say.Errorf("it can't write its append-only file", "它无法写入 AOF"))
	}
	return nil
}

func newSaveError(n *Node, reason error) error {
	return say.Errorf("%s couldn't save its data, and may have lost its latest writes: %w; see %s",
		"%s 未能保存数据，最近的写入可能已丢失：%w；请查看 %s", n.ID(), reason, n.LogFile())
}

var refusedShutdown = regexp.MustCompile(`Errors? trying to (save the DB|shut down)`)

// stopUnlessRefused is Instance.Stop, but watches the log. That is the only place where a server says that it can't
// save, and that it ignores the SIGTERM or ends without its data.
func stopUnlessRefused(ctx context.Context, n *Node, inst backend.Instance) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	earlier := lastRefusal(n)
	stopped := make(chan error, 1)
	go func() { stopped <- inst.Stop(ctx) }()
	ticker := time.NewTicker(logInterval)
	defer ticker.Stop()
	for {
		select {
		case err := <-stopped:
			if lastRefusal(n) != earlier {
				return say.Errorf("it can't write its snapshot", "它无法写入快照")
			}
			return err
		case <-ticker.C:
			if lastRefusal(n) != earlier {
				cancel()
			}
		}
	}
}

// lastRefusal returns the line of the log, with its time, or "".
func lastRefusal(n *Node) string {
	return lists.Last(lists.Filter(n.Logs(), refusedShutdown.MatchString))
}

var reasonOfRefusal = regexp.MustCompile(`Writing initial AOF, can't exit|Error trying to save the DB`)

// isWritingFirstAOF reports whether the node last refused to end because its first append-only file was unfinished.
func isWritingFirstAOF(n *Node) bool {
	return strings.Contains(lists.Last(lists.Filter(n.Logs(), reasonOfRefusal.MatchString)), "initial AOF")
}

// ShutDown ends the node when the lab closes, or when the node is removed. If the lab's folder is kept, a running node saves its data as after
// SIGTERM. When the lab closes, so does a paused node, and a failed save is an error.
func (n *Node) ShutDown() error {
	n.process.Lock()
	defer n.process.Unlock()
	inst, err := n.requireInstance("end")
	if err != nil {
		return nil // it has ended already
	}
	keepsData := n.fleet.KeepsDir() && !n.spec.Sentinel && n.fleet.Ctx.Err() != nil
	if keepsData {
		return endWithLastSave(n, inst)
	}
	saves := n.fleet.KeepsDir() && n.State() == view.StateUp
	n.process.SetEnded(view.StateKilled, true)
	if saves {
		ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
		defer cancel()
		_ = inst.Stop(ctx) // if it doesn't end, it is killed below
	}
	return killInstance(n, inst)
}

func killInstance(n *Node, inst backend.Instance) error {
	if err := inst.Kill(); err != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, err)
	}
	return nil
}
