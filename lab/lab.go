package lab

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"redislab/lab/say"
	"redislab/node/files"
)

// Lab is a running topology.
type Lab struct {
	backend    Backend
	dir        string
	ownDir     bool // made by Start, so removed by Close
	events     stream
	ledger     *Ledger
	watch      watcher
	redirected redirects
	answers    answers
	names      clientNames
	handlers   handlers
	typed      typedLines
	beside     beside
	from       *Moment // where the lab begins; nil for the beginning
	crashes    crashes
	test       testing.TB         // the test that the lab was started for; nil for none
	secret     string             // see WithPassword
	tls        *tls.Config        // how clients connect; nil without TLS
	certified  []string           // see CertifiedAs
	waiting    testing.TB         // the test that Run keeps waiting now, to be told why; nil for none
	stop       context.CancelFunc // ends what runs in the background
	life       context.Context
	work       sync.WaitGroup

	mu       sync.Mutex
	topology Topology
	nodes    []*Node
	clients  []io.Closer
	loads    []*load
	moments  []*Moment // see Remember

	observers []*Observer
	closed    bool
}

// Option adjusts a lab.
type Option func(*Lab)

// Dir puts the nodes' folders below dir instead of into a temporary folder, and Close leaves them there. Before that, Close lets running
// nodes save their data as their save points say. Another lab that starts in dir finds the data again, and its masters are those that
// sentinels or a cluster had chosen.
func Dir(dir string) Option { return func(l *Lab) { l.dir = dir } }

// WithPassword protects every node that keeps data. Clients need the password there; replicas, sentinels and the lab's own clients have it.
func WithPassword(password string) Option { return func(l *Lab) { l.secret = password } }

// Start launches every node of the topology, masters first, and returns when all of them accept connections. From here on, the backend
// belongs to the lab. If Start fails, it closes the backend.
func Start(ctx context.Context, t Topology, b Backend, opts ...Option) (*Lab, error) {
	if b == nil {
		return nil, fmt.Errorf("starting lab %q: there is no backend to run it on", t.Name)
	}
	life, stop := context.WithCancel(context.Background())
	l := &Lab{
		backend: b, topology: Topology{Name: t.Name, Text: t.Text, TLS: t.TLS}, life: life, stop: stop,
	}
	l.ledger = newLedger()
	for _, o := range opts {
		o(l)
	}
	if l.from != nil {
		t, l.secret = l.from.topology, l.from.secret // which is in the topology already
		l.topology = Topology{Name: t.Name, Text: t.Text}
	} else if l.secret != "" {
		t = t.protected(l.secret)
	}
	if err := l.start(ctx, t.clone()); err != nil {
		return nil, errors.Join(say.Errorf("starting lab %q on %s: %w", "启动实验环境 %q（%s）：%w", t.Name, b.Name(), err), l.Close())
	}
	return l, nil
}

func (l *Lab) start(ctx context.Context, t Topology) error {
	if err := t.Validate(); err != nil {
		return err
	}
	can := l.backend.Capabilities()
	if err := cmp.Or(can.CheckVersions(t.Nodes...), can.CheckSettings(t.Nodes...)); err != nil {
		return err
	}
	sweep()
	if err := l.makeDir(); err != nil {
		return err
	}
	if err := l.makeCertificates(); err != nil {
		return say.Errorf("making certificates: %w", "创建证书：%w", err)
	}
	if l.from != nil {
		return l.goOn(ctx)
	}
	t = l.asLeft(t)
	order, err := t.startOrder()
	if err != nil {
		return err
	}
	free := portIsFree
	if l.backend.Capabilities().OwnPorts {
		free = func(int) bool { return true }
	}
	t = t.settled(free)
	for _, s := range t.Nodes { // all have an address before any is started
		if _, err := l.place(ctx, s); err != nil {
			return err
		}
	}
	if err := l.introduce(); err != nil {
		return err
	}
	l.acquaint()
	stop := context.AfterFunc(ctx, l.pauseForClose) // otherwise the launch that is under way may take seconds
	if err = l.launchAll(ctx, order); !stop() {
		err = cmp.Or(err, ctx.Err())
	}
	l.typed.from = l.Clock().Now()
	return err
}

func (l *Lab) makeDir() error {
	if l.dir == "" {
		dir, err := makeTemp()
		if err != nil {
			return say.Errorf("making the lab's folder: %w", "创建实验环境的目录：%w", err)
		}
		l.dir, l.ownDir = dir, true
		return nil
	}
	abs, err := filepath.Abs(l.dir)
	if err != nil {
		return say.Errorf("finding the lab's folder: %w", "查找实验环境的目录：%w", err)
	}
	l.dir = abs
	if err := os.MkdirAll(abs, 0o755); err != nil {
		return say.Errorf("making the lab's folder: %w", "创建实验环境的目录：%w", err)
	}
	return nil
}

// place adds a node to the lab, with an address and a folder, but does not start it.
func (l *Lab) place(ctx context.Context, s NodeSpec) (*Node, error) {
	if l.life.Err() != nil {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, ErrClosed)
	}
	if s.Cluster && !l.backend.Capabilities().Cluster {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, errCannot(l.backend, CanCluster))
	}
	place, err := l.backend.Place(ctx, s)
	if err != nil {
		return nil, say.Errorf("node %s: finding an address: %w", "%s：分配地址：%w", s.ID, err)
	}
	n := &Node{lab: l, spec: s, place: place, dir: filepath.Join(l.dir, s.ID), state: StateStopped, probing: make(chan struct{}, 1)}
	if s.Cluster {
		n.inCluster = l.identity(s.ID)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, ErrClosed)
	}
	// Make the folder under the lock. Otherwise Close could remove the lab's folder first, and this one would stay behind.
	if err := os.MkdirAll(n.dir, 0o755); err != nil {
		return nil, say.Errorf("node %s: making its folder: %w", "%s：创建目录：%w", s.ID, err)
	}
	l.topology.Nodes = append(l.topology.Nodes, s)
	l.nodes = append(l.nodes, n)
	return n, nil
}

// ErrClosed is the error for using a lab after Close.
var ErrClosed = say.Errorf("lab is closed", "实验环境已关闭")

// AddNode starts one more node. Its master, if any, must be in the lab. A node in cluster mode joins the cluster, unless it is to be
// Alone. A new master has no slots yet: [Lab.MoveSlots] gives it some.
func (l *Lab) AddNode(ctx context.Context, s NodeSpec) (*Node, error) {
	t := l.Topology()
	for i := range t.Nodes { // the other nodes may have other roles by now, and their first masters may have been removed
		t.Nodes[i].Follows, t.Nodes[i].Slots, t.Nodes[i].Watches = "", nil, nil
	}
	s = t.joining(s)
	t.Nodes = append(t.Nodes, s)
	can := l.backend.Capabilities()
	if err := errors.Join(t.Validate(), can.CheckVersions(s), can.CheckSettings(s)); err != nil {
		return nil, say.Errorf("adding node %q: %w", "添加节点 %q：%w", s.ID, err)
	}
	n, err := l.place(ctx, s)
	if err != nil {
		return nil, err
	}
	err = n.configure()
	if err == nil {
		err = n.launch(ctx)
	}
	if err != nil {
		l.forget(n)
		return nil, err
	}
	if s.Cluster && !s.Alone {
		return n, l.join(ctx, n)
	}
	return n, nil
}

func (l *Lab) forget(n *Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, o := range l.nodes {
		if o == n {
			l.nodes = append(l.nodes[:i:i], l.nodes[i+1:]...)
			l.topology.Nodes = append(l.topology.Nodes[:i:i], l.topology.Nodes[i+1:]...)
			return
		}
	}
}

// whileOpen returns a copy of ctx that also ends with the lab, and a function that releases it. Close waits for whoever starts or stops a
// node, so that must not go on after the lab's end.
func (l *Lab) whileOpen(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(l.life, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Topology returns what the lab was asked to run, with the changes by AddNode and RemoveNode.
func (l *Lab) Topology() Topology {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.topology.clone()
}

// Nodes returns the nodes in display order.
func (l *Lab) Nodes() []*Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]*Node(nil), l.nodes...)
}

// Node returns the node with the given ID; nil when there is none.
func (l *Lab) Node(id string) *Node {
	for _, n := range l.Nodes() {
		if n.spec.ID == id {
			return n
		}
	}
	return nil
}

// MustNode returns a node that the caller knows to exist. If there is no such node, the test that [Run] started the lab for fails at
// once. Without a test, MustNode panics.
func (l *Lab) MustNode(id string) *Node {
	n := l.Node(id)
	if n != nil {
		return n
	}
	if l.test != nil {
		l.test.Helper()
	}
	l.fatal(fmt.Sprintf("the lab has no node %q: it has %s", id, strings.Join(l.ids(), ", ")))
	return nil
}

// fatal ends the test that the lab was started for, and names the line that called the lab. Without a test, it panics.
func (l *Lab) fatal(text string) {
	if l.test == nil {
		panic(text)
	}
	l.test.Helper()
	l.test.Fatal(callerOfLab() + text)
}

// callerOfLab returns the line of the program that called this package, as "file.go:12: ".
func callerOfLab() string {
	_, at := callOfLab()
	return place(at)
}

func (l *Lab) ids() []string {
	var ids []string
	for _, n := range l.Nodes() {
		ids = append(ids, n.spec.ID)
	}
	return ids
}

// Backend returns the backend on which the nodes run.
func (l *Lab) Backend() Backend { return l.backend }

// Clock returns the clock that the nodes use.
func (l *Lab) Clock() Clock { return l.backend.Clock() }

// ControlClock returns the lab's clock if it can be paused and stepped. Otherwise it returns false.
func (l *Lab) ControlClock() (ControlClock, bool) {
	c, ok := l.backend.Clock().(ControlClock)
	return c, ok
}

// Ledger returns the lab's account of stamped writes.
func (l *Lab) Ledger() *Ledger { return l.ledger }

// Dir returns the folder that contains the nodes' folders.
func (l *Lab) Dir() string {
	l.copyFiles()
	return l.dir
}

// copyFiles brings the lab's folder up to date, if the nodes don't write into it themselves.
func (l *Lab) copyFiles() {
	if c, ok := l.backend.(FileCopier); ok {
		c.CopyFiles()
	}
}

// Close ends every node and leaves nothing behind: no process, port, goroutine or file, except in a folder that was given by the Dir
// option. It may be called more than once.
func (l *Lab) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	nodes, clients := l.nodes, l.clients
	l.mu.Unlock()

	l.stop()
	if f := l.backend.Faults(); f != nil {
		f.Heal() // so that whatever hangs on a cut link can end
	}
	for _, c := range clients {
		_ = c.Close() // a client may have been closed by whoever asked for it
	}
	errs := l.endAll(nodes)
	if clock, ok := l.ControlClock(); ok {
		clock.Resume() // for whoever still sleeps on it
	}
	l.watch.close()
	errs = append(errs, l.backend.Close())
	l.work.Wait()
	l.events.close()
	if l.ownDir {
		if err := files.RemoveAll(l.dir); err != nil {
			errs = append(errs, say.Errorf("removing the lab's folder: %w", "删除实验环境的目录：%w", err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return say.Errorf("closing lab: %w", "关闭实验环境：%w", err)
	}
	return nil
}

// endAll ends the nodes of a lab that closes. They all end at once, or the others would keep dialing those that are gone. But nodes that save
// their data end one by one, sentinels and replicas first, so that no failover begins.
func (l *Lab) endAll(nodes []*Node) []error {
	l.pauseForClose()
	errs := make([]error, len(nodes))
	var ending sync.WaitGroup
	for i, n := range slices.Backward(nodes) {
		ending.Go(func() { errs[i] = n.end() })
		if !l.ownDir {
			ending.Wait()
		}
	}
	ending.Wait()
	return errs
}

// pauseForClose stops the timers of nodes that are about to be killed: those of a large cluster keep all cores busy.
func (l *Lab) pauseForClose() {
	if clock, ok := l.ControlClock(); ok && l.ownDir {
		clock.Pause()
	}
}
