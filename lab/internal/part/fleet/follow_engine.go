package fleet

import (
	"context"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/say"
	"redislab/lab/view"
)

// catchUpTimeout includes the time in which a node that somebody else has started loads its data.
const catchUpTimeout = 2 * time.Minute

// lockProcess locks n.process for a command. A [backend.Engine] reports changes a moment after they happen, so
// lockProcess asks for them.
func (n *Node) lockProcess() {
	n.process.Lock()
	if engine, ok := n.fleet.backend.(backend.Engine); ok {
		n.followEngine(engine)
	}
}

// catchUp is [backend.LaunchSpec.CatchUp].
func (n *Node) catchUp() {
	n.lockProcess()
	n.process.Unlock()
}

// followEngine records what others have done to the node as if the lab's own commands had done it.
func (n *Node) followEngine(engine backend.Engine) {
	ctx, cancel := context.WithTimeout(n.fleet.Ctx, catchUpTimeout)
	defer cancel()
	actual, err := engine.NodeStatus(ctx, n.ID())
	if err != nil || n.fleet.Node(n.ID()) != n { // the next change or command asks again
		return
	}
	known := n.process.Status()
	if known.IsRunning() && !actual.IsLastInstance {
		select {
		case <-known.Instance.Done():
			n.noteExit(known.Instance, known.Generation)
		case <-ctx.Done():
			return
		}
	}
	if actual.IsRunning && !actual.IsLastInstance {
		n.adoptInstance(ctx)
	}
	switch {
	case n.State() == view.StateUp && actual.IsPaused:
		n.notePaused("pause", view.StatePaused, view.EventPaused)
		n.fleet.Journal.Add("", "pause "+n.ID())
	case n.State() == view.StatePaused && !actual.IsPaused:
		n.notePaused("resume", view.StateUp, view.EventResumed)
		n.fleet.Journal.Add("", "resume "+n.ID())
	}
}

// adoptInstance takes over a server that somebody else has started. Its files stay as they are.
func (n *Node) adoptInstance(ctx context.Context) {
	n.fleet.Orchestrator.MarkUnready(n)
	spec, generation := n.beginLaunch(nil)
	spec.Adopts = true
	err := n.finishLaunch(ctx, spec, generation)
	if err == nil {
		n.fleet.Journal.Add("", "restart "+n.ID())
	} else if n.fleet.Ctx.Err() == nil {
		lastLine := logfile.Ending(lists.Tail(n.Logs(), 1))
		text := say.Textf("%s ended during its start%s", "%s 在启动过程中退出%s", n.ID(), lastLine)
		n.fleet.Publish(n.ID(), view.EventExited, text, nil)
	}
}

// noteOutsideEnd reports whether the engine's own commands have ended the node, and records that once.
func (n *Node) noteOutsideEnd(generation int) bool {
	engine, ok := n.fleet.backend.(backend.Engine)
	if !ok {
		return false
	}
	end := engine.OutsideEnd(n.ID())
	if end.State == "" || !n.process.EndedFromOutside(generation, end.State) {
		return false
	}
	verb, event := "stop", view.EventStopped
	if end.State == view.StateKilled {
		verb, event = "kill", view.EventKilled
	}
	n.forgetConnections()
	n.publishExitEvent(end.At, event)
	n.fleet.Journal.Add("", verb+" "+n.ID())
	return true
}

// LeaveEngine makes sure that nobody can start a node that has left the lab.
func (n *Node) LeaveEngine() error {
	if engine, ok := n.fleet.backend.(backend.Engine); ok {
		return engine.ForgetNode(n.ID())
	}
	return nil
}
