package lab

import (
	"context"
	"crypto/sha1"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/internal/answers"
	"redislab/lab/internal/caller"
	"redislab/lab/internal/eventlog"
	"redislab/lab/internal/load"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/version"
)

// Lab is a running topology.
type Lab struct {
	backend          Backend
	dir              string
	isTempDir        bool // made by Start, so removed by Close
	events           eventlog.Stream
	ledger           atomic.Pointer[Ledger]
	poller           poller
	redirects        view.RedirectLog
	cannedAnswers    answers.Table
	commandsWithKeys atomic.Pointer[map[string]bool] // see prepareLostReply
	clientNames      clientNames
	commandHandlers  commandHandlers
	typedLines       typedLineLog
	background       backgroundTasks
	addresses        addressBook
	names            nameService
	orchestrator     orchestrator
	endpoint         endpoint
	startMoment      *Moment // where the lab begins; nil for the beginning
	crashes          crashReports
	test             testing.TB         // the test that the lab was started for; nil for none
	password         string             // see WithPassword
	clientTLS        *tls.Config        // how clients connect; nil without TLS
	certHosts        []string           // see CertifiedAs
	waitingTest      testing.TB         // the test that Run keeps waiting now, to be told why; nil for none
	cancel           context.CancelFunc // ends what runs in the background
	ctx              context.Context
	goroutines       sync.WaitGroup
	beforeResets     resetHistory
	keyTimeOffset    atomic.Int64 // how far the keys' time is ahead of the clock, see Advance

	mu             sync.Mutex
	topology       Topology
	nodes          []*Node
	closers        []io.Closer
	loadGenerators []*load.Generator
	stopLoads      []context.CancelFunc
	savedMoments   []*Moment        // see Remember
	knownMasters   []view.Incumbent // what wait-failover compares with; nil for the topology's masters

	observers []*Observer
	closed    bool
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

// Node returns the node with the given ID, or nil if there is none.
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
	l.failTest(fmt.Sprintf("the lab has no node %q: it has %s", id, strings.Join(l.nodeIDs(), ", ")))
	return nil
}

// failTest ends the test that the lab was started for, and names the line that called the lab. Without a test, it panics.
func (l *Lab) failTest(text string) {
	if l.test == nil {
		panic(text)
	}
	l.test.Helper()
	_, at := caller.CalledLabMethod()
	l.test.Fatal(caller.FormatPosition(at) + text)
}

// failIfIgnored returns err. If the calling test discards the error, it also fails the test and names the line: without the fault that it
// asked for, the test would prove nothing.
func (l *Lab) failIfIgnored(err error) error {
	if err != nil && l.test != nil {
		l.test.Helper()
		if method, at := caller.CalledLabMethod(); caller.IgnoresResult(at, method) {
			l.test.Error(caller.FormatPosition(at) + err.Error())
		}
	}
	return err
}

// failIfIgnoredFrom is failIfIgnored for a method that the lab also calls itself, and whose error it may expect then. It fails only a
// test that has called this very method.
func (l *Lab) failIfIgnoredFrom(method string, err error) error {
	if called, _ := caller.CalledLabMethod(); called != method {
		return err
	}
	return l.failIfIgnored(err)
}

func (l *Lab) nodeIDs() []string {
	var ids []string
	for _, n := range l.Nodes() {
		ids = append(ids, n.spec.ID)
	}
	return ids
}

// idsByAddr maps the addresses of the nodes, by IP and by name, to their IDs. An address that was given up stands for the node that had it last.
func (l *Lab) idsByAddr() map[string]string {
	ids := map[string]string{}
	for _, f := range l.addresses.former() {
		ids[f.addr] = f.nodeID
	}
	for _, n := range l.Nodes() {
		ids[n.Addr()], ids[view.NamedAddr(n.spec.ID, n.Addr())] = n.spec.ID, n.spec.ID
	}
	return ids
}

// clusterNodes returns the nodes in cluster mode.
func (l *Lab) clusterNodes() []*Node {
	return slices.DeleteFunc(l.Nodes(), func(n *Node) bool { return !n.spec.Cluster })
}

// Sentinels returns the sentinels in display order.
func (l *Lab) Sentinels() (sentinels []*Node) {
	for _, n := range l.Nodes() {
		if n.spec.Sentinel {
			sentinels = append(sentinels, n)
		}
	}
	return sentinels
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

// Speed returns how many seconds pass on the lab's clock in a second of package time.
func (l *Lab) Speed() float64 {
	if c, ok := l.ControlClock(); ok {
		return c.Speed()
	}
	return 1
}

// Version returns the version of the first node. Where versions are mixed, use [Node.Version].
func (l *Lab) Version() version.Version {
	if nodes := l.Nodes(); len(nodes) > 0 {
		return nodes[0].Version()
	}
	return l.backend.Capabilities().Version
}

// Ledger returns the lab's account of stamped writes.
func (l *Lab) Ledger() *Ledger { return l.ledger.Load() }

// Dir returns the folder that contains the nodes' folders.
func (l *Lab) Dir() string {
	l.syncNodeFiles()
	return l.dir
}

// syncNodeFiles brings the lab's folder up to date, if the nodes don't write into it themselves.
func (l *Lab) syncNodeFiles() {
	if c, ok := l.backend.(FileCopier); ok {
		c.CopyFiles()
	}
}

// clusterOrSentinelID returns the ID that a node has in the cluster, or among sentinels. It is different in every lab, so that nobody mistakes a
// node of an earlier lab for one of this lab. In simulated time, where there are no other labs to meet, it is always the same, so that
// runs repeat.
func (l *Lab) clusterOrSentinelID(id string) string {
	text := id
	if !l.backend.Capabilities().SimulatedTime {
		text = l.dir + " " + id
	}
	sum := sha1.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}

// ErrClosed is the error for using a lab after Close.
var ErrClosed = say.Errorf("lab is closed", "实验环境已关闭")

func errMissingCapability(b Backend, c Capability) error {
	return say.Errorf("backend %s lacks %q: %w", "后端 %s 没有 %q：%w", b.Name(), c, ErrUnsupported)
}

var errNoCluster = say.Errorf("the lab has no nodes in cluster mode", "实验环境中没有集群模式的节点")

// contextUntilClosed returns a copy of ctx that also ends with the lab, and a function that releases it. Close waits for whoever starts or stops a
// node, so that must not go on after the lab's end.
func (l *Lab) contextUntilClosed(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(l.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// closeWithLab makes [Lab.Close] close c, and returns c.
func closeWithLab[C io.Closer](l *Lab, c C) C {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		_ = c.Close() // commands on it report that it is closed
	} else {
		l.closers = append(l.closers, c)
	}
	return c
}

func (l *Lab) removeCloser(c io.Closer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closers = slices.DeleteFunc(slices.Clone(l.closers), func(o io.Closer) bool { return o == c })
}

// HasShell reports whether this machine has a shell. A container whose image was built from scratch has none.
func HasShell() bool {
	_, err := exec.LookPath("/bin/sh")
	return err == nil
}
