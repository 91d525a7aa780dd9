package orchestrate

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Readiness is a kind of readiness probe.
type Readiness string

// The readiness probes.
const (
	NoProbe Readiness = "none"   // the process runs
	Ping    Readiness = "ping"   // the node answers PING with PONG
	Synced  Readiness = "synced" // also, a replica has its master's data, and a node of a cluster serves requests
)

// Report is what a probe has found out about a node.
type Report struct {
	ID        string
	Pod       []string // the nodes that are replaced together; the first one decides when
	InOrder   bool     // its role has no effect on its turn
	Readiness Readiness
	Running   bool
	PingError error             // nil after PONG
	Info      map[string]string // the fields of INFO replication and CLUSTER INFO
}

// WhyNotReady returns why the node fails its readiness probe, or the zero Text if it passes.
func (r Report) WhyNotReady() say.Text {
	switch {
	case !r.Running:
		return say.Textf("%s doesn't run", "%s 没有运行", r.ID)
	case r.Readiness == NoProbe:
	case r.PingError != nil:
		return say.Textf("%s fails PING: %s", "%s 的 PING 失败：%s", r.ID, r.PingError)
	case r.Readiness == Ping:
	case r.Info["master_link_status"] == "down":
		return say.Textf("%s hasn't synced with its master", "%s 还没有与主节点完成同步", r.ID)
	case r.Info["cluster_state"] == "fail":
		return say.Textf("%s considers the cluster down", "%s 认为集群不可用", r.ID)
	}
	return say.Text{}
}

// Ordinal returns the number that ends a pod's name, or 0.
func Ordinal(name string) int {
	n, _ := strconv.Atoi(name[len(strings.TrimRight(name, "0123456789")):])
	return n
}

// Next returns the pod that a rolling update replaces next, out of those that are pending, or else why it has to wait. reports has
// all nodes of the update, in its order, and all must be ready. Masters come last, by the roles that the nodes have now, unless they are
// InOrder. If Next returns neither a pod nor a reason, the update is finished.
func Next(reports []Report, pending func(id string) bool) (pod []string, wait say.Text) {
	canWait := false
	for _, r := range reports {
		if why := r.WhyNotReady(); why != (say.Text{}) {
			return nil, why
		}
		goesLast := r.Info["role"] == "master" && !r.InOrder
		if pending(r.ID) && r.ID == r.Pod[0] && (pod == nil || canWait && !goesLast) {
			pod, canWait = r.Pod, goesLast
		}
	}
	return pod, say.Text{}
}

// Rollout is a rolling update. Without nodes, there is none. Its slices are replaced and never changed.
type Rollout struct {
	nodes     []string
	pending   []string // the nodes that it has yet to stop
	current   []string // the nodes of the pod that it is replacing
	readiness string   // takes the place of the nodes' own setting; "" for none
	wait      say.Text // what it waits for, if that is a readiness probe
}

// savedRollout is the JSON of a Rollout. The next probe finds out again what the update waits for.
type savedRollout struct {
	Nodes     []string `json:"nodes"`
	Pending   []string `json:"pending,omitempty"`
	Current   []string `json:"current,omitempty"`
	Readiness string   `json:"readiness,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (r Rollout) MarshalJSON() ([]byte, error) {
	return json.Marshal(savedRollout{r.nodes, r.pending, r.current, r.readiness})
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *Rollout) UnmarshalJSON(data []byte) error {
	var s savedRollout
	err := json.Unmarshal(data, &s)
	*r = Rollout{nodes: s.Nodes, pending: s.Pending, current: s.Current, readiness: s.Readiness}
	return err
}

// IsUnderWay reports whether there is a rolling update.
func (r Rollout) IsUnderWay() bool { return len(r.nodes) > 0 }

// Left returns the nodes that are being replaced, or have yet to be.
func (r Rollout) Left() []string { return slices.Concat(r.current, r.pending) }

// IsReplacing reports whether the node's pod is being replaced.
func (r Rollout) IsReplacing(id string) bool { return slices.Contains(r.current, id) }

// BeginRollout begins a rolling update of the pods of the named nodes, in place of one that is under way.
func (o *Orchestrator) BeginRollout(named []Node, readiness string) error {
	ids := o.rolloutOrder(named)
	if len(ids) == 0 {
		return say.Errorf("no node is named", "没有指定节点")
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ctx == nil || o.ctx.Err() != nil {
		return say.Errorf("the lab is closed or being reset", "实验环境已关闭或正在重置")
	}
	if len(o.rollout.nodes) == 0 {
		o.goLocked(o.runRollout)
	}
	o.rollout.nodes, o.rollout.pending, o.rollout.readiness = ids, ids, readiness
	o.publish("", view.EventRollout, say.Textf("a rolling update of %s begins", "开始滚动更新 %s", strings.Join(ids, ", ")), map[string]string{"step": "begin"})
	return nil
}

// rolloutOrder returns the IDs of all nodes in the pods of the named ones.
func (o *Orchestrator) rolloutOrder(named []Node) (ids []string) {
	nodes := slices.DeleteFunc(o.nodes(), func(n Node) bool {
		return !slices.ContainsFunc(o.pod(n), func(other Node) bool { return slices.Contains(named, other) })
	})
	if slices.ContainsFunc(nodes, func(n Node) bool { return n.Spec().IsOnKubernetes() }) {
		ordinal := func(n Node) int { return Ordinal(cmp.Or(n.Spec().Setting(backend.PodSetting), n.ID())) }
		slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(ordinal(a), ordinal(b)) })
		slices.Reverse(nodes)
	}
	return lists.Map(nodes, Node.ID)
}

// Rollout returns the state of the rolling update.
func (o *Orchestrator) Rollout() Rollout {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.rollout
}

func (o *Orchestrator) runRollout(ctx context.Context) {
	for pause := lifetime.TimerOffset; o.life.Clock().Sleep(ctx, pause) == nil; pause = ProbePeriod {
		r := o.Rollout()
		if len(r.current) == 0 {
			var done bool
			if r, done = o.advanceRollout(ctx, r, o.probeInTurn(ctx, r)); done {
				return
			}
		}
		if len(r.current) > 0 {
			o.replacePod(ctx, r.current[0])
		}
		o.mu.Lock()
		o.rollout.current = nil
		o.mu.Unlock()
	}
}

// advanceRollout takes the next step of the rolling update, given the probes of its nodes.
func (o *Orchestrator) advanceRollout(ctx context.Context, probed Rollout, reports []Report) (_ Rollout, done bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := &o.rollout
	if ctx.Err() != nil || !slices.Equal(probed.nodes, r.nodes) || probed.readiness != r.readiness { // another update has taken its place
		return Rollout{}, ctx.Err() != nil
	}
	pod, wait := Next(reports, func(id string) bool { return slices.Contains(r.pending, id) })
	switch {
	case pod != nil:
		r.pending = slices.DeleteFunc(slices.Clone(r.pending), func(p string) bool { return slices.Contains(pod, p) })
		text := say.Textf("the rolling update replaces %s", "滚动更新正在替换 %s", strings.Join(pod, ", "))
		o.publish(pod[0], view.EventRollout, text, map[string]string{"step": "replace"})
	case wait == say.Text{}:
		*r = Rollout{}
		o.publish("", view.EventRollout, say.Textf("the rolling update is finished", "滚动更新已完成"), map[string]string{"step": "end"})
		return *r, true
	case wait != r.wait:
		o.publish("", view.EventRollout, say.Textf("the rolling update waits: %s", "滚动更新在等待：%s", wait), map[string]string{"step": "wait"})
	}
	r.current, r.wait = pod, wait
	return *r, false
}

// probeInTurn probes the nodes in turn, up to the first one that isn't ready.
func (o *Orchestrator) probeInTurn(ctx context.Context, update Rollout) (reports []Report) {
	for _, id := range update.nodes {
		n := o.node(id)
		if n == nil {
			continue // it was removed
		}
		r := o.probeReadiness(ctx, n, update.readiness)
		if reports = append(reports, r); r.WhyNotReady() != (say.Text{}) {
			break
		}
	}
	return reports
}

// StopGracePeriod is how long a node may take to shut down before the orchestrator kills it, as in Kubernetes.
const StopGracePeriod = 30 * time.Second

// replacePod stops the pod of a node, and starts it again after that node's restart-delay.
func (o *Orchestrator) replacePod(ctx context.Context, id string) {
	first := o.node(id)
	if first == nil {
		return // it was removed
	}
	grace, cancel := o.life.WithClockTimeout(ctx, StopGracePeriod)
	defer cancel()
	pod := o.pod(first)
	endedLives := map[Node]int{}
	stop := func(nodes []Node) {
		for _, n := range slices.Backward(nodes) { // sentinels first, since they end at once
			if life, canStart := n.StopWithin(ctx, grace); canStart {
				endedLives[n] = life
			}
		}
	}
	early, late := splitAtHooks(pod)
	stop(early)
	for _, n := range late {
		o.runPreStop(grace, n)
	}
	stop(late)
	if o.life.Clock().Sleep(ctx, first.Spec().DurationSetting(backend.RestartDelaySetting)) != nil {
		return
	}
	if hookOf(first) == hookRequest && !first.Spec().Sentinel && !first.Spec().Cluster {
		o.awaitSuccessor(ctx, first)
	}
	for _, n := range pod {
		if life, ok := endedLives[n]; ok {
			n.RestartAfterLife(ctx, life)
		}
	}
}

// Predicates returns the unmet condition of readiness while a rolling update is under way.
func (o *Orchestrator) Predicates() []view.Predicate {
	r := o.Rollout()
	if len(r.nodes) == 0 {
		return nil
	}
	if r.wait == (say.Text{}) {
		r.wait = say.Textf("%d of %d nodes to go", "还剩 %d 个节点，共 %d 个", len(r.pending), len(r.nodes))
	}
	return []view.Predicate{view.UnmetPredicate(say.Textf("rolling update finished", "滚动更新已完成"), r.wait)}
}
