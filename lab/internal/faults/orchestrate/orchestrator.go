package orchestrate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Node is a node as an orchestrator handles it. Values for the same node must be equal. A life is the number of one of its starts.
type Node interface {
	Process
	ID() string
	Spec() backend.NodeSpec
	SendProbe(ctx context.Context, commands ...[]string) ([]resp.Value, error) // PING first, whose reply is left out

	// PendingFailover returns the command that replaces the node as a master, and where to send it; nil if there is nothing to do.
	PendingFailover(ctx context.Context, pod []Node) (at Node, request []string)
}

// Process starts and ends a node. Methods that take a life do nothing if somebody else has started the node since.
type Process interface {
	IsRunning() bool
	ProcessState() (life int, state State) // waits for a start or stop that is under way
	RestartAfterLife(ctx context.Context, life int)
	KillUnresponsive(ctx context.Context, life int, probeErr error)
	StopWithin(ctx, grace context.Context) (life int, canStart bool)
}

// Orchestrator supervises the nodes that have the setting orchestrator, and carries out rolling updates.
type Orchestrator struct {
	nodes   func() []Node
	life    *lifetime.Scope
	publish eventlog.PublishFunc
	isReady sync.Map // bool by Node; only for nodes whose DNS record depends on a readiness probe

	mu      sync.Mutex
	ctx     context.Context // of its goroutines; nil while it is stopped
	cancel  context.CancelFunc
	work    sync.WaitGroup
	rollout Rollout
}

// New returns a stopped orchestrator. nodes returns a new list of the lab's nodes.
func New(nodes func() []Node, life *lifetime.Scope, publish eventlog.PublishFunc) *Orchestrator {
	return &Orchestrator{nodes: nodes, life: life, publish: publish}
}

// Start takes over the nodes, once they have all been started, and continues the given rolling update.
func (o *Orchestrator) Start(from Rollout) {
	o.mu.Lock()
	o.ctx, o.cancel = context.WithCancel(o.life.Context())
	o.rollout = from
	if from.IsUnderWay() {
		o.goLocked(o.runRollout)
	}
	o.mu.Unlock()
	for _, n := range o.nodes() {
		o.Add(n)
	}
}

// HasStarted reports whether the orchestrator is between Start and Stop.
func (o *Orchestrator) HasStarted() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.ctx != nil
}

// Stop returns when the orchestrator has let go of all nodes. It forgets back-offs and a rolling update.
func (o *Orchestrator) Stop() {
	o.mu.Lock()
	if o.ctx != nil {
		o.cancel()
	}
	if len(o.rollout.nodes) > 0 && o.life.Context().Err() == nil {
		o.publish("", view.EventRollout, say.Textf("the rolling update is cancelled", "滚动更新已取消"), map[string]string{"step": "end"})
	}
	o.ctx, o.rollout = nil, Rollout{}
	o.mu.Unlock()
	o.work.Wait()
}

// goLocked runs f in the background until the orchestrator stops. The caller holds o.mu.
func (o *Orchestrator) goLocked(f func(context.Context)) {
	if ctx := o.ctx; ctx != nil && ctx.Err() == nil {
		o.work.Add(1)
		o.life.Go(func() {
			defer o.work.Done()
			f(ctx)
		})
	}
}

// Add takes over a node, as far as its settings ask for that.
func (o *Orchestrator) Add(n Node) {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := n.Spec()
	if s.Uses(backend.OrchestratorSetting) {
		o.goLocked(func(ctx context.Context) { o.supervise(ctx, n) })
	}
	if s.IsOnKubernetes() && s.Uses(backend.NamesSetting) && !s.Uses(backend.UnreadyDNSSetting) {
		o.isReady.Store(n, true)
		o.goLocked(func(ctx context.Context) { o.watch(ctx, n) })
	}
}

// node returns nil if the node was removed.
func (o *Orchestrator) node(id string) Node {
	return lists.First(o.nodes(), func(n Node) bool { return n.ID() == id })
}

// SuperviseInterval is the time between two looks at a node's process.
const SuperviseInterval = 100 * time.Millisecond

// supervise restarts and probes the node for as long as it is in the lab.
func (o *Orchestrator) supervise(ctx context.Context, n Node) {
	s := Supervisor{RestartDelay: n.Spec().DurationSetting(backend.RestartDelaySetting), Liveness: n.Spec().DurationSetting(backend.LivenessSetting)}
	pause := time.Duration(2+slices.Index(o.nodes(), n)) * lifetime.TimerOffset
	for ; o.life.Clock().Sleep(ctx, pause) == nil && o.node(n.ID()) == n; pause = SuperviseInterval {
		life, state := n.ProcessState()
		switch action, delay := s.Step(o.life.Clock().Now(), life, state); action {
		case Schedule:
			text := say.Textf("the orchestrator will restart %s in %s", "编排器将在 %[2]s 后重启 %[1]s", n.ID(), delay)
			if s.Deaths() > 1 {
				text = say.Textf("%s (back-off: it has died %d times)", "%s（退避：它已退出 %d 次）", text, s.Deaths())
			}
			o.publish(n.ID(), view.EventRestartDue, text, map[string]string{"delay": delay.String(), "deaths": strconv.Itoa(s.Deaths())})
		case Restart:
			n.RestartAfterLife(ctx, life)
		case Probe:
			if _, err := n.SendProbe(ctx); s.Probed(o.life.Clock().Now(), err == nil) && ctx.Err() == nil {
				n.KillUnresponsive(ctx, life, err)
			}
		}
	}
}

// pod returns the node and the others with the same setting pod, servers first.
func (o *Orchestrator) pod(n Node) []Node {
	var servers, sentinels []Node
	name := n.Spec().Setting(backend.PodSetting)
	for _, other := range o.nodes() {
		switch {
		case name == "" || other.Spec().Setting(backend.PodSetting) != name:
		case other.Spec().Sentinel:
			sentinels = append(sentinels, other)
		default:
			servers = append(servers, other)
		}
	}
	if pod := append(servers, sentinels...); len(pod) > 0 {
		return pod
	}
	return []Node{n}
}

// HasRecord reports whether the node's name resolves for asker, the ID of a node or "" for a client. A pod always finds itself in /etc/hosts.
func (o *Orchestrator) HasRecord(n Node, asker string) bool {
	if _, isProbed := o.isReady.Load(n); !isProbed {
		return true
	}
	pod := o.pod(n)
	return slices.Contains(pod, o.node(asker)) || !slices.ContainsFunc(pod, func(other Node) bool {
		isReady, _ := o.isReady.Load(other)
		return isReady == false || !other.IsRunning()
	})
}

// MarkUnready makes a probed node unready until it passes a probe.
func (o *Orchestrator) MarkUnready(n Node) { o.isReady.CompareAndSwap(n, true, false) }

// watch probes the node for as long as it is in the lab.
func (o *Orchestrator) watch(ctx context.Context, n Node) {
	const failureThreshold = 3 // as in Kubernetes
	defer o.isReady.Delete(n)
	failures := 0
	pause := time.Duration(slices.Index(o.nodes(), n))*lifetime.TimerOffset + lifetime.TimerOffset/2
	for ; o.life.Clock().Sleep(ctx, pause) == nil && o.node(n.ID()) == n; pause = ProbePeriod {
		failures++
		if o.probeReadiness(ctx, n, "").WhyNotReady() == (say.Text{}) {
			failures = 0
			o.isReady.Store(n, true)
		} else if failures >= failureThreshold {
			o.MarkUnready(n)
		}
	}
}

// probeReadiness sends the given readiness probe, or the node's own for "".
func (o *Orchestrator) probeReadiness(ctx context.Context, n Node, probe string) Report {
	_, state := n.ProcessState()
	readiness := Readiness(cmp.Or(probe, n.Spec().Setting(backend.ReadinessSetting)))
	r := Report{ID: n.ID(), InOrder: n.Spec().IsOnKubernetes(), Readiness: readiness, Running: state == Running, Info: map[string]string{}}
	r.Pod = lists.Map(o.pod(n), Node.ID)
	commands := [][]string{{"INFO", "replication"}}
	if n.Spec().Cluster {
		commands = append(commands, []string{"CLUSTER", "INFO"})
	}
	var replies []resp.Value
	replies, r.PingError = n.SendProbe(ctx, commands...)
	for _, reply := range replies {
		maps.Copy(r.Info, view.ParseInfo(reply.Text))
	}
	return r
}
