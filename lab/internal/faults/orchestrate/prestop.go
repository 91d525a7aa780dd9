package orchestrate

import (
	"context"
	"slices"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
)

// The values of the setting prestop.
const (
	hookFailover = "failover" // Bitnami's: the master pauses writes and hands over, and its pod's sentinel waits for that
	hookRequest  = "request"  // redis-ha's: the master asks its pod's sentinel once, and goes on taking writes
	hookWait     = "wait"     // a sentinel outlasts the hook of its pod's server
)

func hookOf(n Node) string { return n.Spec().Setting(backend.PreStopSetting) }

// splitAtHooks returns the nodes of a pod that stop before its hooks run, and those that stop after them. Kubernetes runs the hooks of
// all containers at once, so a container without one gets SIGTERM while another's hook is still starting.
func splitAtHooks(pod []Node) (early, late []Node) {
	hasRequest := slices.ContainsFunc(pod, func(n Node) bool { return !n.Spec().Sentinel && hookOf(n) == hookRequest })
	for _, n := range pod {
		if hasRequest && n.Spec().Sentinel && hookOf(n) != hookWait {
			early = append(early, n)
		} else {
			late = append(late, n)
		}
	}
	return early, late
}

// preStopTimeout leaves ten seconds of the grace period for the shutdown, as the Bitnami chart does.
const preStopTimeout = StopGracePeriod - 10*time.Second

// runPreStop returns when a server's hook has ended.
func (o *Orchestrator) runPreStop(ctx context.Context, n Node) {
	ctx, cancel := o.life.WithClockTimeout(ctx, preStopTimeout)
	defer cancel()
	switch {
	case n.Spec().Sentinel:
	case hookOf(n) == hookFailover:
		o.failOverBeforeStop(ctx, n)
	case hookOf(n) == hookRequest:
		o.requestFailover(ctx, n)
	}
}

func (o *Orchestrator) announceHook(n Node) {
	text := say.Textf("%s asks for a failover before it stops", "%s 在停止前请求故障转移", n.ID())
	o.publish(n.ID(), view.EventRollout, text, map[string]string{"step": "wait"})
}

// failOverBeforeStop is the hook of prestop=failover. If the node is a master, it asks for a failover and waits for the end.
func (o *Orchestrator) failOverBeforeStop(ctx context.Context, n Node) {
	for accepted, isFirst := false, true; ; isFirst = false {
		at, request := n.PendingFailover(ctx, o.pod(n))
		if at == nil {
			return
		}
		if isFirst {
			o.announceHook(n)
		}
		if isFirst && !n.Spec().Cluster { // CLUSTER FAILOVER pauses writes by itself
			ms := strconv.FormatInt(StopGracePeriod.Milliseconds(), 10)
			_, _ = n.SendProbe(ctx, []string{"CLIENT", "PAUSE", ms, "WRITE"}) // a hook goes on after an error
		}
		if !accepted {
			replies, err := at.SendProbe(ctx, request)
			accepted = err == nil && replies[0].Err() == nil
		}
		if o.life.Clock().Sleep(ctx, ProbePeriod) != nil {
			return
		}
	}
}

// requestFailover is the hook of prestop=request. If the node is a master, it asks for a failover once, and waits until it is a replica.
func (o *Orchestrator) requestFailover(ctx context.Context, n Node) {
	pod := o.pod(n)
	at, request := n.PendingFailover(ctx, pod)
	if at == nil {
		return
	}
	o.announceHook(n)
	hasSentinel := slices.ContainsFunc(pod, func(other Node) bool { return other.Spec().Sentinel })
	if hasSentinel && !slices.Contains(pod, at) {
		text := say.Textf("the hook of %s fails: the sentinel in its pod has already stopped", "%s 的钩子失败：同一 Pod 里的哨兵已经停止", n.ID())
		o.publish(n.ID(), view.EventRollout, text, map[string]string{"step": "wait"})
		return
	}
	replies, err := at.SendProbe(ctx, request)
	if err != nil || replies[0].Err() != nil {
		return
	}
	for o.life.Clock().Sleep(ctx, ProbePeriod) == nil {
		if o.probeReadiness(ctx, n, "").Info["role"] != "master" {
			return
		}
	}
}

// The times of redis-ha's init container, while the sentinels name a master that doesn't answer.
const (
	initPingTime     = 15 * time.Second // then it forces a failover
	initFailoverTime = 10 * time.Second // for which it waits after that
)

// awaitSuccessor holds back the new pod of a stopped node while the sentinels still take that node for the master, as redis-ha does.
func (o *Orchestrator) awaitSuccessor(ctx context.Context, n Node) {
	for waited := time.Duration(0); ; waited += ProbePeriod {
		at, request := n.PendingFailover(ctx, nil)
		if at == nil {
			return
		}
		if waited >= initPingTime {
			replies, err := at.SendProbe(ctx, request)
			if err == nil && replies[0].Err() == nil {
				_ = o.life.Clock().Sleep(ctx, initFailoverTime) // the caller's next step ends with ctx too
			}
			return
		}
		if o.life.Clock().Sleep(ctx, ProbePeriod) != nil {
			return
		}
	}
}
