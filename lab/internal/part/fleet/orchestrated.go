package fleet

import (
	"context"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// ProcessState returns the number of the node's last start, and what has become of it. It waits for a start or stop that is under way.
func (n *Node) ProcessState() (life int, state orchestrate.State) {
	n.process.Lock()
	defer n.process.Unlock()
	return n.processStateLocked()
}

// RestartAfterLife starts the node, unless somebody else has done so since the given life.
func (n *Node) RestartAfterLife(ctx context.Context, life int) {
	n.process.Lock()
	defer n.process.Unlock()
	if now, _ := n.processStateLocked(); now != life || ctx.Err() != nil {
		return
	}
	if err := n.launchLocked(ctx); err != nil && ctx.Err() == nil {
		n.process.LaunchFailed(life + 1) // however early the start has failed, the supervisor must see another death
		n.fleet.Publish(n.ID(), view.EventRestartFailed, say.Textf("the orchestrator can't restart %s", "编排器无法重启 %s", n.ID()), map[string]string{"error": err.Error()})
	}
}

// KillUnresponsive kills the node for its failed liveness probes, unless the given life has ended.
// On Kubernetes, the node gets SIGTERM and the grace period first.
func (n *Node) KillUnresponsive(ctx context.Context, life int, probeErr error) {
	n.process.Lock()
	defer n.process.Unlock()
	isAlive := func() bool {
		now, state := n.processStateLocked()
		return now == life && state == orchestrate.Running
	}
	if !isAlive() {
		return
	}
	text := say.Textf("%s has failed its liveness probe for %s: %s", "%s 的存活探针已失败 %s：%s", n.ID(), n.spec.DurationSetting(backend.LivenessSetting), probeErr)
	n.fleet.Publish(n.ID(), view.EventNotLive, text, map[string]string{"error": probeErr.Error()})
	grace, cancel := n.fleet.Life.WithClockTimeout(ctx, orchestrate.StopGracePeriod)
	defer cancel()
	for n.IsOnKubernetes() && n.State() == view.StatePaused && grace.Err() == nil { // SIGTERM stays pending until somebody resumes the node
		n.process.Unlock()
		_ = n.fleet.Clock().Sleep(grace, orchestrate.SuperviseInterval)
		n.process.Lock()
	}
	end := func(i backend.Instance) error {
		if n.IsOnKubernetes() && grace.Err() == nil && i.Stop(grace) == nil {
			return nil
		}
		return i.Kill()
	}
	if isAlive() && n.terminate("kill", view.StateKilled, end) == nil { // otherwise the next probe tries again
		n.publishExitEvent(n.fleet.Clock().Now(), view.EventKilled)
	}
}

// SendProbe sends PING and the given commands on a new connection, and returns the replies to those commands. Any answer to PING but PONG
// is an error. Faults on links don't affect it, since an orchestrator probes a node from the node's own host.
func (n *Node) SendProbe(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	ctx, cancel := n.fleet.Life.WithProbeTimeout(ctx, orchestrate.ProbePeriod)
	defer cancel()
	conn := n.FirstLoginConn()
	defer conn.Close()
	replies, err := conn.Do(ctx, append([][]string{{"PING"}}, commands...)...)
	if err != nil {
		return nil, say.Errorf("no answer", "没有响应")
	}
	return replies[1:], replies[0].Err()
}

// AsOrchestrated returns the node as the orchestrator takes it.
func AsOrchestrated(n *Node) orchestrate.Node { return n }

// StopWithin stops the node for a rolling update, and kills it when grace ends.
func (n *Node) StopWithin(ctx, grace context.Context) (life int, canStart bool) {
	n.lockProcess()
	defer n.process.Unlock()
	if n.stopLocked(grace) != nil && ctx.Err() == nil && n.terminate("kill", view.StateStopped, backend.Instance.Kill) == nil {
		n.publishExitEvent(n.fleet.Clock().Now(), view.EventStopped)
	}
	life, state := n.processStateLocked()
	return life, state != orchestrate.Running && !n.IsPoweredOff()
}
