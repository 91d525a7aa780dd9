package lab

import (
	"context"
	"crypto/sha1"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/answers"
	"redislab/lab/internal/faults/hostnames"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/nodes/recorder"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// Lab is a running topology.
type Lab struct {
	frontEnds

	backend          Backend
	dir              string
	isTempDir        bool // made by Start, so removed by Close
	folderLocks      keptdir.Locks
	events           eventlog.Stream
	ledger           atomic.Pointer[Ledger]
	poller           *poll.Poller
	wasViewed        atomic.Bool // somebody has called View
	redirects        view.RedirectLog
	cannedAnswers    answers.Table
	commandsWithKeys atomic.Pointer[map[string]bool] // see prepareLostReply
	clientNames      clientNames
	faults           faultState
	adopted          adopt.Clients
	reservedAddrs    sync.Map // the results of Listen and UnusedAddr, as keys
	observers        observerSet
	commandHandlers  commandHandlers
	typedLines       typedLineLog
	addresses        *addresses.Book
	names            *hostnames.Service[*Node]
	orchestrator     *orchestrate.Orchestrator
	starting         startState
	startMoment      *Moment // where the lab begins; nil for the beginning
	crashes          crashReports
	story            atomic.Pointer[testStory] // nil unless the lab runs a simulated test
	test             *boundTest                // nil for none
	password         string                    // see WithPassword
	clientTLS        *tls.Config               // how clients connect; nil without TLS
	certHosts        []string                  // see CertifiedAs
	cancel           context.CancelFunc        // ends what runs in the background
	ctx              context.Context
	life             *lifetime.Scope
	beforeResets     resetHistory
	keyTime          keyClock
	knownMasters     knownMasters
	roster           members.Roster[*Node]
	recorder         *recorder.Recorder // nil without RecordMessages

	mu           sync.Mutex
	savedMoments []*Moment // see Remember
	closed       bool
}

// Topology returns what the lab was asked to run, with the nodes that were added, and without those that were removed.
func (l *Lab) Topology() Topology { return Topology(l.roster.Plan()) }

// Nodes returns the nodes in display order.
func (l *Lab) Nodes() []*Node { return l.roster.Nodes() }

// Node returns the node with the given ID, or nil if there is none.
func (l *Lab) Node(id string) *Node { return l.roster.Node(id) }

// MustNode returns a node that the caller knows to exist. If there is no such node, the lab's test fails at
// once. Without a test, MustNode panics.
func (l *Lab) MustNode(id string) *Node {
	n := l.Node(id)
	if n != nil {
		return n
	}
	test := l.currentTest()
	if test != nil {
		test.Helper()
	}
	l.noteMistake()
	l.failTest(fmt.Sprintf("the lab has no node %q: it has %s", id, strings.Join(l.nodeIDs(), ", ")))
	return nil
}

// failTest ends the lab's test, and names the line that called the lab. Without a test, it panics.
func (l *Lab) failTest(text string) {
	test := l.currentTest()
	if test == nil {
		panic(text)
	}
	test.Helper()
	test.Fatal(caller.Find().Position() + ": " + text)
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
func (l *Lab) Clock() clock.Clock { return l.backend.Clock() }

// ControlClock returns the lab's clock if it can be paused and stepped. Otherwise it returns false.
func (l *Lab) ControlClock() (ControlClock, bool) {
	c, ok := l.backend.Clock().(ControlClock)
	return c, ok
}

// Speed returns how many seconds pass on the lab's clock in a second of package time.
func (l *Lab) Speed() float64 { return l.life.Speed() }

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

// KeepsDir reports whether the lab has a folder from the option [Dir]. Such a lab refuses [Lab.Reset].
func (l *Lab) KeepsDir() bool { return !l.isTempDir }

// syncNodeFiles brings the lab's folder up to date, if the nodes don't write into it themselves.
func (l *Lab) syncNodeFiles() {
	if c, ok := l.backend.(backend.FileCopier); ok {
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

var errNoCluster = poll.ErrNoCluster

// HasShell reports whether this machine has a shell. A container whose image was built from scratch has none.
func HasShell() bool {
	_, err := exec.LookPath("/bin/sh")
	return err == nil
}
