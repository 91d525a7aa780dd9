package lab

import (
	"cmp"
	"context"
	"crypto/sha1"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/internal/addresses"
	"redislab/lab/internal/adminconn"
	"redislab/lab/internal/answers"
	"redislab/lab/internal/balancer"
	"redislab/lab/internal/caller"
	"redislab/lab/internal/eventlog"
	"redislab/lab/internal/hostnames"
	"redislab/lab/internal/lifetime"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/orchestrate"
	"redislab/lab/internal/owner"
	"redislab/lab/internal/poll"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/files"
	"redislab/node/version"
)

// Lab is a running topology.
type Lab struct {
	backend          Backend
	dir              string
	isTempDir        bool // made by Start, so removed by Close
	events           eventlog.Stream
	ledger           atomic.Pointer[Ledger]
	poller           *poll.Poller
	wasViewed        atomic.Bool // somebody has called View
	redirects        view.RedirectLog
	cannedAnswers    answers.Table
	commandsWithKeys atomic.Pointer[map[string]bool] // see prepareLostReply
	clientNames      clientNames
	observers        observerSet
	commandHandlers  commandHandlers
	typedLines       typedLineLog
	addresses        *addresses.Book
	names            *hostnames.Service[*Node]
	orchestrator     *orchestrate.Orchestrator
	endpoint         *balancer.Endpoint
	starting         startState
	startMoment      *Moment // where the lab begins; nil for the beginning
	crashes          crashReports
	test             testing.TB         // the test that the lab was started for; nil for none
	password         string             // see WithPassword
	clientTLS        *tls.Config        // how clients connect; nil without TLS
	certHosts        []string           // see CertifiedAs
	cancel           context.CancelFunc // ends what runs in the background
	ctx              context.Context
	life             *lifetime.Scope
	beforeResets     resetHistory
	keyTimeOffset    atomic.Int64 // how far the keys' time is ahead of the clock, see Advance

	mu           sync.Mutex
	topology     Topology
	nodes        []*Node
	savedMoments []*Moment        // see Remember
	knownMasters []view.Incumbent // what wait-failover compares with; nil for the topology's masters
	closed       bool
}

// makeParts makes the parts of the lab that live in other packages, and connects them.
func (l *Lab) makeParts() {
	leases := func() []*addresses.Lease {
		return lists.Map(l.Nodes(), func(n *Node) *addresses.Lease { return n.lease })
	}
	l.life = lifetime.New(l.ctx, l.backend)
	l.addresses = addresses.New(l.backend, leases, l.publishEvent)
	l.poller = poll.New(l.life, &l.events, l.addresses.NodeIDs)
	l.orchestrator = orchestrate.New(func() []orchestrate.Node { return lists.Map(l.Nodes(), asOrchestrated) }, l.life, l.publishEvent)
	l.names = hostnames.New(l, l.publishEvent, func(n *Node, asker string) bool { return l.orchestrator.HasRecord(partNode{n}, asker) })
	l.endpoint = balancer.NewEndpoint(endpointHost{l}, l.life, l.publishEvent, cmp.Or(l.startMoment, &Moment{}).endpoint)
}

// partNode implements poll.Node and orchestrate.Node, whose methods are not for the lab's users.
type partNode struct{ *Node }

func asOrchestrated(n *Node) orchestrate.Node { return partNode{n} }

func (n partNode) IsRunning() bool            { return n.isRunning() }
func (n partNode) Instance() Instance         { return n.instance() }
func (n partNode) AdminConn() *adminconn.Conn { return n.adminConn() }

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
	return lists.First(l.Nodes(), func(n *Node) bool { return n.spec.ID == id })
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

func (l *Lab) nodeIDs() []string { return lists.Map(l.Nodes(), (*Node).ID) }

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
func (l *Lab) Speed() float64 { return l.life.Speed() }

// Overload returns how far the machine has fallen behind since the lab's start was complete. Before that, it covers the start.
func (l *Lab) Overload() Overload {
	o := Overload{Delay: l.life.Overload.Longest()}
	o.Setting, o.FailureTimeout = l.Topology().plan().FailureTimeout()
	return o
}

// remoteBackend is a Backend whose nodes this process reaches through other programs.
type remoteBackend interface {
	// Ping makes a round trip to the nodes' network that involves no node.
	Ping(ctx context.Context)
}

// measureOverload starts the measurement, which ends with the lab.
func measureOverload(l *Lab) {
	if l.backend.Capabilities().SimulatedTime {
		return
	}
	l.life.Go(func() { l.life.Overload.WatchClock(l.ctx, l.Clock(), l.Speed) })
	if b, ok := l.backend.(remoteBackend); ok {
		l.life.Go(func() { l.life.Overload.WatchNetwork(l.ctx, b.Ping) })
	}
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
var ErrClosed = lifetime.ErrClosed

var errNoCluster = poll.ErrNoCluster

// closeWithLab makes [Lab.Close] close c, and returns c.
func closeWithLab[C io.Closer](l *Lab, c C) C {
	l.life.AddCloser(c)
	return c
}

// HasShell reports whether this machine has a shell. A container whose image was built from scratch has none.
func HasShell() bool {
	_, err := exec.LookPath("/bin/sh")
	return err == nil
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
	nodes := l.nodes
	l.mu.Unlock()

	l.cancel()
	if f := l.backend.Faults(); f != nil {
		f.Heal() // so that whatever hangs on a cut link can end
	}
	l.life.CloseAll()
	errs := l.shutDownAll(nodes)
	if clock, ok := l.ControlClock(); ok {
		clock.Resume() // for whoever still sleeps on it
	}
	l.poller.Close()
	errs = append(errs, l.backend.Close())
	l.life.Join()
	l.events.Close()
	if l.isTempDir {
		if err := files.RemoveAll(l.dir); err != nil {
			errs = append(errs, say.Errorf("removing the lab's folder: %w", "删除实验环境的目录：%w", err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return say.Errorf("closing lab: %w", "关闭实验环境：%w", err)
	}
	return nil
}

// shutDownAll ends the nodes of a lab that closes. They all end at once, or the others would keep dialing those that are gone. But nodes that save
// their data end one by one, sentinels and replicas first, so that no failover begins.
func (l *Lab) shutDownAll(nodes []*Node) []error {
	l.pauseForClose()
	l.skipDataSetDelays(true) // nobody waits for data that the nodes only stand for
	errs := make([]error, len(nodes))
	var ending sync.WaitGroup
	for i, n := range slices.Backward(nodes) {
		ending.Go(func() { errs[i] = n.shutDown() })
		if !l.isTempDir {
			ending.Wait()
		}
	}
	ending.Wait()
	return errs
}

// Owner returns a name for this process, made of letters, digits and hyphens. A lab uses it to mark whatever would outlive a killed
// process, such as its folder or a container. Once [OwnerLives] returns false for the name, a later process can remove those things.
func Owner() string { return owner.ProcessTag() }

// OwnerLives reports whether the process with the given [Owner] name is still running. It returns true if it cannot tell, for example for
// a process on another machine.
func OwnerLives(name string) bool { return owner.IsAlive(name) }

// RemoveLeftovers removes the temporary folders that a process's labs have in a folder such as [os.TempDir], and kills the processes that
// run for them. Use it for a process that was killed, or that exits without closing its labs. name is the [Owner] of that process.
func RemoveLeftovers(folder, name string) { owner.RemoveLeftovers(folder, name) }
