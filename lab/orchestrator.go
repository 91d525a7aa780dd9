package lab

import (
	"context"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/say"
)

func (n *Node) isOnKubernetes() bool { return n.spec.IsOnKubernetes() }

// startsInNewPod reports whether the node's next start replaces its pod, and not only its container.
// The caller locks n.process.
func (n *Node) startsInNewPod() bool {
	_, state := n.processStateLocked()
	hasMoved := !n.lease.WasUsed()
	return n.isOnKubernetes() && (state == orchestrate.Stopped || hasMoved) || n.lab.orchestrator.Rollout().IsReplacing(n.ID())
}

func (n *Node) isOrchestrated() bool { return n.spec.Uses(backend.OrchestratorSetting) }

// ProcessState returns the number of the node's last start, and what has become of it. It waits for a start or stop that is under way.
func (n partNode) ProcessState() (life int, state orchestrate.State) {
	n.process.Lock()
	defer n.process.Unlock()
	return n.processStateLocked()
}

func (n *Node) processStateLocked() (life int, state orchestrate.State) {
	s := n.process.Status()
	switch {
	case s.IsRunning():
		return s.Generation, orchestrate.Running
	case s.State == StateStopped && s.EndedByLab, n.IsPoweredOff():
		return s.Generation, orchestrate.Stopped
	}
	return s.Generation, orchestrate.Dead
}

// RestartAfterLife starts the node, unless somebody else has done so since the given life.
func (n partNode) RestartAfterLife(ctx context.Context, life int) {
	n.process.Lock()
	defer n.process.Unlock()
	if now, _ := n.processStateLocked(); now != life || ctx.Err() != nil {
		return
	}
	if err := n.launchLocked(ctx); err != nil && ctx.Err() == nil {
		n.process.LaunchFailed(life + 1) // however early the start has failed, the supervisor must see another death
		n.lab.publishEvent(n.ID(), EventRestartFailed, say.Textf("the orchestrator can't restart %s", "编排器无法重启 %s", n.ID()), map[string]string{"error": err.Error()})
	}
}

// KillUnresponsive kills the node for its failed liveness probes, unless the given life has ended.
// On Kubernetes, the node gets SIGTERM and the grace period first.
func (n partNode) KillUnresponsive(ctx context.Context, life int, probeErr error) {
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
	n.lab.publishEvent(n.ID(), EventNotLive, text, map[string]string{"error": probeErr.Error()})
	grace, cancel := n.lab.life.WithClockTimeout(ctx, orchestrate.StopGracePeriod)
	defer cancel()
	for n.isOnKubernetes() && n.State() == StatePaused && grace.Err() == nil { // SIGTERM stays pending until somebody resumes the node
		n.process.Unlock()
		_ = n.lab.Clock().Sleep(grace, orchestrate.SuperviseInterval)
		n.process.Lock()
	}
	end := func(i backend.Instance) error {
		if n.isOnKubernetes() && grace.Err() == nil && i.Stop(grace) == nil {
			return nil
		}
		return i.Kill()
	}
	if isAlive() && n.terminate("kill", StateKilled, end) == nil { // otherwise the next probe tries again
		n.publishExitEvent(n.lab.Clock().Now(), EventKilled)
	}
}

// SendProbe sends PING and the given commands on a new connection, and returns the replies to those commands. Any answer to PING but PONG
// is an error. Faults on links don't affect it, since an orchestrator probes a node from the node's own host.
func (n partNode) SendProbe(ctx context.Context, commands ...[]string) ([]Reply, error) {
	ctx, cancel := n.lab.life.WithProbeTimeout(ctx, orchestrate.ProbePeriod)
	defer cancel()
	conn := n.firstLoginConn()
	defer conn.Close()
	replies, err := conn.Do(ctx, append([][]string{{"PING"}}, commands...)...)
	if err != nil {
		return nil, say.Errorf("no answer", "没有响应")
	}
	return replies[1:], replies[0].Err()
}
