package lab

import (
	"context"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
)

// NodeState says whether a node runs, as far as the lab knows.
type NodeState string

// The states of a node.
const (
	StateUp      NodeState = "up"
	StatePaused  NodeState = "paused"
	StateStopped NodeState = "stopped" // ended in an orderly way, or not started yet
	StateKilled  NodeState = "killed"  // killed, or ended with an error
	StatePlanned NodeState = "planned" // only in the View of a Topology
)

// In returns the state as a part of a sentence: "node-1 is killed", "node-1 已被杀死".
func (s NodeState) In(l say.Lang) string {
	zh := map[NodeState]string{StateUp: "正在运行", StatePaused: "已暂停", StateStopped: "已停止", StateKilled: "已被杀死", StatePlanned: "尚未启动"}
	return say.Text{En: string(s), Zh: zh[s]}.In(l)
}

// Node is a handle on one node of a lab. It stays valid when the node ends and is started again.
type Node struct {
	lab   *Lab
	spec  NodeSpec
	place Place
	dir   string

	op sync.Mutex // held while the node is launched, killed, stopped, paused or resumed

	mu     sync.Mutex
	state  NodeState
	inst   Instance // of the current or last life
	asked  bool     // the lab ended this life itself
	client *redis.Client
	life   int
	disk   DiskFault
	memory string // its own maxmemory while FillMemory has replaced it; "" otherwise

	knows []string             // lines for a sentinel's configuration file about nodes that it knows from the start
	age   time.Duration        // LaunchSpec.Age for its first life
	tried map[string]time.Time // LaunchSpec.Tried, likewise

	inCluster string // its ID in the cluster
	was       Member // what it last said about itself in the cluster

	probing chan struct{} // holds one value while probe is in use
	probe   *prober
}

// ID returns the node's name in the lab.
func (n *Node) ID() string { return n.spec.ID }

// Spec returns the description that the node was started with.
func (n *Node) Spec() NodeSpec { return n.spec }

// Addr returns the node's host:port for clients. It stays the same when the node is restarted.
func (n *Node) Addr() string { return n.place.Addr }

// Host returns the host part of Addr.
func (n *Node) Host() string {
	host, _, _ := net.SplitHostPort(n.place.Addr)
	return host
}

// Port returns the port part of Addr.
func (n *Node) Port() int {
	_, port, _ := net.SplitHostPort(n.place.Addr)
	p, _ := strconv.Atoi(port)
	return p
}

// Dir returns the node's own folder, which serves as its disk.
func (n *Node) Dir() string {
	n.lab.copyFiles()
	return n.dir
}

// State returns whether the node is up, paused, stopped or killed.
func (n *Node) State() NodeState {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state
}

// PID returns the ID of the process in which the node runs; 0 when it does not run.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.inst == nil || n.state == StateKilled || n.state == StateStopped {
		return 0
	}
	return n.inst.PID()
}

// Logs returns the last lines of the node's log, at most 500. The log covers all starts of the node.
func (n *Node) Logs() []string { return Tail(n.LogFile(), 500) }

func (n *Node) launch(ctx context.Context) error {
	n.op.Lock()
	defer n.op.Unlock()
	return n.launchLocked(ctx)
}

func (n *Node) launchLocked(ctx context.Context) error {
	if n.lab.life.Err() != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, ErrClosed)
	}
	if n.lab.Node(n.spec.ID) != n { // the lab would never end it
		return say.Errorf("node %s: it was removed from the lab", "%s：它已移出实验环境", n.spec.ID)
	}
	ctx, cancel := n.lab.whileOpen(ctx)
	defer cancel()
	n.mu.Lock()
	n.life++
	life := n.life
	n.asked = false
	n.mu.Unlock()
	age, tried := n.age, n.tried
	n.age, n.tried = 0, nil
	inst, err := n.lab.backend.Launch(ctx, LaunchSpec{
		ID: n.spec.ID, Addr: n.place.Addr, Dir: n.dir, ConfigFile: n.ConfigFile(), LogFile: n.LogFile(),
		Role: n.spec.Role(), ByName: n.spec.ByName, Bus: n.place.Bus, Fresh: life == 1, Age: age, Tried: tried, TLS: n.lab.tls, Observe: n.observe, Answer: n.answer, Disk: n.diskFault, Own: n.lab.handlers.find,
	})
	if err != nil {
		if wrong := n.spec.refusedSetting(err, n.Logs()); wrong != nil {
			return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, wrong)
		}
		return say.Errorf("node %s: starting: %w%s", "%s：启动失败：%w%s", n.spec.ID, err, withLogEnd(n.Logs()))
	}
	n.mu.Lock()
	n.inst, n.state = inst, StateUp
	n.mu.Unlock()
	n.dropClient()
	n.lab.note(n.spec.ID, EventStarted, say.Textf("%s started on %s", "%s 已启动：%s", n.spec.ID, n.place.Addr), map[string]string{"addr": n.place.Addr})
	n.lab.work.Go(func() { n.watchEnd(inst, life) })
	return nil
}

// withLogEnd returns the end of a node's log, for an error about it.
func withLogEnd(logs []string) say.Text {
	if len(logs) == 0 {
		return say.Text{}
	}
	if len(logs) > 5 {
		logs = logs[len(logs)-5:]
	}
	return say.Textf("; its log ends:\n  %s", "；日志的最后几行：\n  %s", strings.Join(logs, "\n  "))
}

func (n *Node) observe(o Observation) {
	if o.At.IsZero() {
		o.At = n.lab.Clock().Now()
	}
	if o.Text == "" {
		o.Text = o.inWords(n.spec.ID)
	}
	n.lab.crashes.note(n.spec.ID, o)
	if n.spec.Cluster {
		o = n.inClusterWords(o)
	}
	o = n.lab.withCondition(o)
	n.lab.events.publish(Event{At: o.At, Node: n.spec.ID, Kind: o.Kind, Fields: o.Fields, Text: o.Text})
}

// watchEnd waits until the node ends. If the lab has not ended it, the cause is SHUTDOWN, a crash or somebody's kill, and watchEnd
// records that.
func (n *Node) watchEnd(inst Instance, life int) {
	<-inst.Done()
	n.mu.Lock()
	mine := n.life == life && !n.asked
	if mine {
		n.state = StateStopped
		if inst.Err() != nil {
			n.state = StateKilled
		}
	}
	n.mu.Unlock()
	if !mine {
		return
	}
	n.dropClient()
	text := say.Textf("%s ended by itself", "%s 自行退出", n.spec.ID)
	if err := inst.Err(); err != nil {
		text = say.Textf("%s: %s", "%s：%s", text, err)
	}
	n.lab.note(n.spec.ID, EventExited, text, nil)
}

// running returns the node's instance, paused or not. Its error says that the node does not run.
func (n *Node) running(doing string) (Instance, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.inst == nil || n.state == StateStopped || n.state == StateKilled {
		return nil, say.Errorf("node %s: cannot %s a node that is %s", "%s：不能执行 %s：节点%s", n.spec.ID, doing, n.state)
	}
	return n.inst, nil
}

// Kill ends the node at once, as SIGKILL does: nothing is flushed.
func (n *Node) Kill() error {
	n.op.Lock()
	defer n.op.Unlock()
	asked := n.lab.Clock().Now() // from now on the node is gone, though a container engine may take seconds to say so
	if err := n.finish("kill", StateKilled, func(i Instance) error { return i.Kill() }); err != nil {
		return err
	}
	n.noteEnd(asked, EventKilled)
	return nil
}

// Stop ends the node in an orderly way, as SIGTERM does: the node saves its data if save points are set.
func (n *Node) Stop(ctx context.Context) error {
	n.op.Lock()
	defer n.op.Unlock()
	return n.stopLocked(ctx)
}

func (n *Node) stopLocked(ctx context.Context) error {
	ctx, cancel := n.lab.whileOpen(ctx)
	defer cancel()
	if n.State() == StatePaused { // a frozen process cannot act on SIGTERM
		if err := n.resumeLocked(); err != nil {
			return err
		}
	}
	if err := n.finish("stop", StateStopped, func(i Instance) error { return i.Stop(ctx) }); err != nil {
		return err
	}
	n.noteEnd(n.lab.Clock().Now(), EventStopped)
	return nil
}

func (n *Node) noteEnd(at time.Time, event string) {
	text := say.Textf("%s %s", "%s %s", n.spec.ID, n.State())
	n.lab.events.publish(Event{At: at, Node: n.spec.ID, Kind: event, Text: text.En, zh: text.Zh})
}

func (n *Node) finish(doing string, state NodeState, end func(Instance) error) error {
	inst, err := n.running(doing)
	if err != nil {
		return err
	}
	n.mu.Lock()
	n.asked = true
	n.mu.Unlock()
	if err := end(inst); err != nil {
		n.mu.Lock()
		n.asked = false
		n.mu.Unlock()
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, doing, err)
	}
	n.mu.Lock()
	n.state = state
	n.mu.Unlock()
	n.dropClient()
	return nil
}

// Restart starts the node again with the same address and disk. If the node still runs, Restart stops it first.
func (n *Node) Restart(ctx context.Context) error {
	n.op.Lock() // held for the stop and the launch, so that two concurrent restarts don't start it twice
	defer n.op.Unlock()
	if s := n.State(); s == StateUp || s == StatePaused {
		if err := n.stopLocked(ctx); err != nil {
			return err
		}
	}
	return n.launchLocked(ctx)
}

// Pause freezes the node, as SIGSTOP does: its sockets stay open, but nothing answers.
func (n *Node) Pause() error {
	n.op.Lock()
	defer n.op.Unlock()
	if n.State() == StatePaused {
		return nil
	}
	return n.freeze("pause", StatePaused, EventPaused, func(i Instance) error { return i.Pause() })
}

// Resume continues a paused node.
func (n *Node) Resume() error {
	n.op.Lock()
	defer n.op.Unlock()
	return n.resumeLocked()
}

func (n *Node) resumeLocked() error {
	if n.State() == StateUp {
		return nil
	}
	return n.freeze("resume", StateUp, EventResumed, func(i Instance) error { return i.Resume() })
}

func (n *Node) freeze(doing string, state NodeState, event string, do func(Instance) error) error {
	if !n.lab.backend.Capabilities().Pause {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, doing, errCannot(n.lab.backend, CanPause))
	}
	inst, err := n.running(doing)
	if err != nil {
		return err
	}
	if err := do(inst); err != nil {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, doing, err)
	}
	n.mu.Lock()
	n.state = state
	n.mu.Unlock()
	n.lab.note(n.spec.ID, event, say.Textf("%s %s", "%s %s", n.spec.ID, say.Text{En: doing + "d", Zh: state.In(say.Zh)}), nil)
	return nil
}

// savePatience is how long a node may take to save its data when a lab with a kept folder closes.
const savePatience = 30 * time.Second

// end ends the node when the lab closes, or when the node is removed. If the lab's folder is kept, a running node saves its data as after
// SIGTERM.
func (n *Node) end() error {
	n.op.Lock()
	defer n.op.Unlock()
	inst, err := n.running("end")
	if err != nil {
		return nil // it has ended already
	}
	n.mu.Lock()
	saves := !n.lab.ownDir && n.state == StateUp
	n.asked = true
	n.state = StateKilled
	n.mu.Unlock()
	if saves {
		ctx, cancel := context.WithTimeout(context.Background(), savePatience)
		defer cancel()
		_ = inst.Stop(ctx) // if it doesn't end, it is killed below
	}
	if err := inst.Kill(); err != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, err)
	}
	return nil
}

// ErrUnsupported is wrapped in the errors for requests that the backend cannot fulfil.
var ErrUnsupported = say.Errorf("not supported by this backend", "当前后端不支持")

func errCannot(b Backend, c Capability) error {
	return say.Errorf("backend %s lacks %q: %w", "后端 %s 没有 %q：%w", b.Name(), c, ErrUnsupported)
}
