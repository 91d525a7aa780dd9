package fleet

import (
	"context"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// resumeAloneLocked resumes a paused node, but first cuts it off from the other nodes. Otherwise it might copy a
// master that has restarted empty. The cut isn't in the record of faults.
func (n *Node) resumeAloneLocked() error {
	fl := n.fleet
	if fl.backend.Capabilities().Faults && !slices.Contains(fl.Faults(), n.isolation()) {
		if err := fl.backend.Faults().Apply(n.isolation()); err != nil {
			return say.Errorf("cutting it off from the other nodes: %w", "将它与其他节点隔离：%w", err)
		}
	}
	return n.resumeLocked()
}

func (n *Node) isolation() view.Fault {
	return view.Fault{Kind: rule.Cut, From: n.ID(), To: rule.AnyNode}
}

// requireInstance returns the node's instance, paused or not. Its error says that the node does not run.
func (n *Node) requireInstance(verb string) (backend.Instance, error) {
	s := n.process.Status()
	if !s.IsRunning() {
		return nil, StateErrorf("node %s: cannot %s a node that is %s", "%s：不能执行 %s：节点%s", n.spec.ID, verb, s.State)
	}
	return s.Instance, nil
}

func (n *Node) stopLocked(ctx context.Context) error {
	ctx, cancel := n.fleet.Life.UntilClosed(ctx)
	defer cancel()
	if n.State() == view.StatePaused { // a frozen process cannot act on SIGTERM
		if err := n.resumeLocked(); err != nil {
			return err
		}
	}
	access := AskWriteAccess(ctx, n)
	if err := n.terminate("stop", view.StateStopped, func(i backend.Instance) error { return i.Stop(ctx) }); err != nil {
		return err
	}
	if !n.spec.Cluster { // a cluster redirects writes whatever the setting says
		n.WriteAccess.Ended(access)
	}
	n.publishExitEvent(n.fleet.Clock().Now(), view.EventStopped)
	return nil
}

func (n *Node) publishExitEvent(at time.Time, event string) {
	n.fleet.Stream.Publish(view.NewEvent(at, n.spec.ID, event, say.Textf("%s %s", "%s %s", n.spec.ID, n.State()), nil))
}

func (n *Node) terminate(verb string, state view.NodeState, end func(backend.Instance) error) error {
	if _, err := n.requireInstance(verb); err != nil {
		return err
	}
	if err := n.process.End(state, end); err != nil {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, err)
	}
	n.forgetConnections()
	return nil
}

func (n *Node) stopIfRunningLocked(ctx context.Context) error {
	if !n.IsRunning() {
		return nil
	}
	return n.stopLocked(ctx)
}

// Resume continues a paused node.
func (n *Node) Resume() error {
	n.lockProcess()
	defer n.process.Unlock()
	return n.resumeLocked()
}

func (n *Node) resumeLocked() error {
	if n.State() == view.StateUp {
		return nil
	}
	return n.setPaused("resume", view.StateUp, view.EventResumed, func(i backend.Instance) error { return i.Resume() })
}

func (n *Node) setPaused(verb string, state view.NodeState, event string, do func(backend.Instance) error) error {
	if !n.fleet.backend.Capabilities().Pause {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, backend.Lacks(n.fleet.backend, backend.CanPause))
	}
	inst, err := n.requireInstance(verb)
	if err != nil {
		return err
	}
	if err := do(inst); err != nil {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, err)
	}
	n.notePaused(verb, state, event)
	return nil
}

func (n *Node) notePaused(verb string, state view.NodeState, event string) {
	n.process.SetPaused(state == view.StatePaused)
	done := say.Text{En: verb + "d", Zh: state.In(say.Zh)}
	n.fleet.Publish(n.spec.ID, event, say.Textf("%s %s", "%s %s", n.spec.ID, done), nil)
}

// Kill ends the node at once, as SIGKILL does.
func (n *Node) Kill() error {
	n.lockProcess()
	defer n.process.Unlock()
	asked := n.fleet.Clock().Now() // from now on the node is gone, though a container engine may take seconds to say so
	err := n.terminate("kill", view.StateKilled, backend.Instance.Kill)
	if err == nil {
		n.publishExitEvent(asked, view.EventKilled)
	}
	return err
}

// Stop ends the node cleanly, as SIGTERM does.
func (n *Node) Stop(ctx context.Context) error {
	n.lockProcess()
	defer n.process.Unlock()
	return n.stopLocked(ctx)
}

// Restart starts the node again with the same disk. If the node still runs, Restart stops it first.
func (n *Node) Restart(ctx context.Context) error {
	n.lockProcess() // held for the stop and the launch, so that two concurrent restarts don't start it twice
	defer n.process.Unlock()
	if err := n.stopIfRunningLocked(ctx); err != nil {
		return err
	}
	return n.launchLocked(ctx)
}

// Pause freezes the node, as SIGSTOP does, and reports whether it was frozen already.
func (n *Node) Pause() (wasPaused bool, err error) {
	n.lockProcess()
	defer n.process.Unlock()
	if n.State() == view.StatePaused {
		return true, nil
	}
	return false, n.setPaused("pause", view.StatePaused, view.EventPaused, backend.Instance.Pause)
}
