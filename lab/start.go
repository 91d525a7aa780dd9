package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/secret"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/nodes/filelimit"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/internal/nodes/owner"
	"redislab/lab/internal/nodes/startup"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Option adjusts a lab.
type Option func(*Lab)

// Dir puts the nodes' folders below dir instead of into a temporary folder, and Close leaves them there. Before that, Close lets running
// and paused nodes save their data as their save points say, while the faults are still in force.
// Another lab that starts in dir finds the data again, and its masters are those that
// this lab had last. If it asks for the same nodes, it has what new-node and remove-node made of them.
// It can't start while a running lab uses the folder of one of its nodes.
//
// A start first copies the nodes' data files to the subfolder before-start. It keeps those whose data the masters
// don't have afterwards. A master that is only behind its replica starts with the replica's data. In both cases, an
// event of the kind [view.EventKeptData] says so.
//
// To start with data, copy a snapshot to dir/node-1/dump.rdb first: see lab/docs/TESTS.md#start-with-data.
func Dir(dir string) Option { return func(l *Lab) { l.dir = dir } }

// WithPassword protects every node that keeps data. Clients need the password there; replicas, sentinels and the lab's own clients have it.
func WithPassword(password string) Option { return func(l *Lab) { l.password = password } }

// CAFile is the name of the file with the certificate of the lab's authority. It is in the lab's folder and in each node's.
const CAFile = certs.CAFile

// WithTLS secures all connections: those of clients, between nodes, and of sentinels. The lab creates the certificates. Its own clients and
// its Dialer connect with TLS; a client that dials the nodes itself needs [Lab.TLSConfig]:
//
//	l := lab.Run(t, lab.Cluster(3, 1), inproc.New(), lab.WithTLS())
//	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{l.MustNode("node-1").Addr()}, TLSConfig: l.TLSConfig()})
//
// Programs outside of the test find ca.crt, redis.crt and redis.key in the folder of [Lab.Dir]. Nodes also accept clients without a
// certificate, unless tls-auth-clients says otherwise.
func WithTLS() Option { return func(l *Lab) { l.roster.SetTLS(true) } }

// CertifiedAs adds host names or IP addresses to the certificate of [WithTLS], for clients that reach the nodes under other names than
// localhost and 127.0.0.1.
func CertifiedAs(hosts ...string) Option {
	return func(l *Lab) { l.certHosts = append(l.certHosts, hosts...) }
}

// From makes the lab begin at a moment of another lab, which must be closed. The lab's topology is then that of the other.
func From(m *Moment) Option { return func(l *Lab) { l.startMoment = m } }

// HoldFailoversUntilReady makes the lab's start last until [Lab.WaitReady] first succeeds, instead of until [Start] returns. Call WaitReady
// before any fault. It then also checks that the masters are those of the topology. [Run] does all this by itself.
//
// During the start, the failure timeout is ten minutes: see lab/docs/TESTS.md#on-a-busy-machine.
func HoldFailoversUntilReady() Option { return func(l *Lab) { l.starting.untilReady = true } }

// Start launches every node of the topology, masters first, and returns when all of them accept connections. From here on, the backend
// belongs to the lab. If Start fails, it closes the backend.
//
// However slow the start is, it causes no failover. In real time, sentinels and the nodes of a cluster begin with a long failure timeout,
// and the lab sets the configured one when they all run. It can't do that for a node with rename-command, aclfile, include or "user default".
func Start(ctx context.Context, t Topology, b Backend, opts ...Option) (*Lab, error) {
	if b == nil {
		return nil, fmt.Errorf("starting lab %q: there is no backend to run it on", t.Name)
	}
	life, stop := context.WithCancel(context.Background())
	l := &Lab{backend: b, ctx: life, cancel: stop}
	l.roster.Describe(t.Name, t.Text, t.TLS)
	l.ledger.Store(new(Ledger))
	l.faults.isStrict = isStrictRun()
	for _, o := range opts {
		o(l)
	}
	l.makeParts()
	if l.startMoment != nil {
		t, l.password = l.startMoment.state.Topology, l.startMoment.state.Password // which is in the topology already
		l.roster.Describe(t.Name, t.Text, false)
	} else if l.password != "" {
		t = Topology(t.plan().WithPassword(l.password))
	}
	measureOverload(l)
	if err := l.start(ctx, t.clone()); err != nil {
		l.starting.keptData.Abandon()
		if ctx.Err() != nil { // other errors don't depend on time
			err = l.Overload().Explain(err)
		}
		err = secret.HideError(err, t.Text) // a node quotes the line that it refuses
		return nil, errors.Join(say.Errorf("starting lab %q on %s: %w", "启动实验环境 %q（%s）：%w", t.Name, b.Name(), err), l.Close())
	}
	return l, nil
}

func (l *Lab) start(ctx context.Context, t Topology) error {
	if err := t.Validate(); err != nil {
		return err
	}
	can := l.backend.Capabilities()
	if err := cmp.Or(can.CheckVersions(t.Nodes...), can.CheckSettings(t.Nodes...), filelimit.Check(t.Nodes, can, filelimit.OfProcess)); err != nil {
		return err
	}
	owner.SweepDeadLabs()
	if err := l.makeDir(); err != nil {
		return err
	}
	if err := lockFolders(l, t.Nodes...); err != nil {
		return err
	}
	isFree := func(port int) bool { return can.OwnPorts || netfault.PortIsFree(port) }
	t, err := withKeptMembers(l, t, isFree)
	if err != nil {
		return err
	}
	if l.Topology().TLS {
		if l.clientTLS, err = certs.Create(l.dir, append(t.plan().IPsToCertify(), l.certHosts...)); err != nil {
			return say.Errorf("making certificates: %w", "创建证书：%w", err)
		}
	}
	if err := l.applyBandwidths(t.Nodes); err != nil {
		return err
	}
	if l.startMoment != nil && l.KeepsDir() {
		return restoreInKeptDir(ctx, l, t)
	}
	if l.startMoment != nil {
		return l.restoreParts(ctx, l.startMoment)
	}
	if t, err = withLastMasters(l, t); err != nil {
		return err
	}
	order, err := t.plan().StartOrder()
	if err != nil {
		return err
	}
	if err := l.prepareNodes(ctx, Topology(t.plan().WithAvailablePorts(isFree))); err != nil {
		return err
	}
	return l.launchFirst(ctx, order)
}

// prepareNodes gives the nodes their addresses and files, and sets the data of a kept folder aside.
func (l *Lab) prepareNodes(ctx context.Context, t Topology) error {
	for _, s := range t.Nodes { // all have an address before any is started
		if _, err := l.registerNode(ctx, s); err != nil {
			return err
		}
	}
	if err := l.checkConfigsAreOwn(); err != nil {
		return err
	}
	if err := l.writeNodesConfs(); err != nil {
		return err
	}
	if l.KeepsDir() {
		if err := setDataAside(l, keptNodes(l)); err != nil {
			return err
		}
	}
	l.seedSentinelKnownNodes()
	return nil
}

// launchFirst starts the nodes for the first time, and then the parts of the lab that watch them.
func (l *Lab) launchFirst(ctx context.Context, order []NodeSpec) error {
	stop := context.AfterFunc(ctx, l.pauseForClose) // otherwise the launch that is under way may take seconds
	err := l.launchAll(ctx, order)
	if !stop() {
		err = cmp.Or(err, ctx.Err())
	}
	if err == nil && !l.starting.untilReady {
		if err = detectFailures(ctx, l); err == nil {
			l.starting.first.Do(l.life.Overload.Restart)
		}
	}
	l.starting.awaitsReady.Store(l.starting.untilReady)
	if err == nil {
		followMasters(l)
		l.orchestrator.Start(orchestrate.Rollout{})
		err = l.endpoint.Start(ctx)
	}
	if err == nil { // last, so that no error keeps the caller from seeing the notices
		err = reviewKeptData(ctx, l)
	}
	l.typedLines.labStartedAt = l.Clock().Now()
	return err
}

func (l *Lab) makeDir() error {
	if l.dir == "" {
		dir, err := owner.MakeTempDir()
		if err != nil {
			return say.Errorf("making the lab's folder: %w", "创建实验环境的目录：%w", err)
		}
		l.dir, l.isTempDir = dir, true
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

// startState is how far a start or a reset has got.
type startState struct {
	untilReady  bool // see HoldFailoversUntilReady
	hold        startup.Hold
	awaitsReady atomic.Bool // the next WaitReady completes the start
	first       sync.Once   // delays of the first start explain no later result
	keptData    *keptdir.Start
}

// launchAll starts the nodes in the given order. In real time, they detect no failure until detectFailures.
func (l *Lab) launchAll(ctx context.Context, order []NodeSpec) error {
	isRealTime := !l.backend.Capabilities().SimulatedTime
	inSync, sentinels := true, 0
	for i, s := range order {
		if err := ctx.Err(); err != nil {
			return err
		}
		if shouldAwaitEarlierReplicas(s, order[:i]) && inSync {
			inSync = l.waitReplicasOnline(ctx, previousReplicaSyncTimeout) // after the first failure nobody waits any more: one replica must not hold up all others
		}
		n := l.Node(s.ID)
		if s.Sentinel {
			if err := l.waitBeforeSentinelStart(ctx, n, sentinels); err != nil {
				return err
			}
			sentinels++
		}
		if err := n.writeConfig(); err != nil {
			return err
		}
		var err error
		if isRealTime {
			err = l.starting.hold.Launch(partNode{n}, func() error { return n.launch(ctx) })
		} else {
			err = n.launch(ctx)
		}
		if err != nil {
			return err
		}
		if !l.isTempDir {
			l.skipDataSetDelays(true) // until applyDataSets: the lab begins with the data that it has kept
		}
	}
	return l.applyDataSets(ctx)
}

// suspicionEndTimeout is how long the end of a start waits for the answers that masters owe other nodes. In a topology that is broken on
// purpose, they never come.
const suspicionEndTimeout = 5 * time.Second

// detectFailures gives the nodes their failure timeouts. It first waits until the masters answer, since the time for which they have been
// silent counts.
func detectFailures(ctx context.Context, l *Lab) error {
	if !l.starting.hold.IsHeld() {
		return nil
	}
	title, lastSilence := say.Textf("the start is not complete", "启动尚未完成"), time.Now()
	err := l.life.WaitUntilMet(ctx, title, func() (missing []say.Text) {
		for _, s := range l.freshView().Suspects() {
			if s.Condition == view.ConditionSilent {
				lastSilence = time.Now()
			}
			if time.Since(lastSilence) < suspicionEndTimeout {
				missing = append(missing, say.Textf("%s does not answer", "%s 没有响应", s.Node))
			}
		}
		return missing
	})
	if err != nil {
		return err
	}
	return l.life.WaitUntilMet(ctx, title, func() []say.Text { return l.starting.hold.Release(ctx) })
}

// previousReplicaSyncTimeout is how long the start of a replica waits for the one before it. More would be useless: a replica that comes too early asks
// again after a second.
const previousReplicaSyncTimeout = time.Second

// shouldAwaitEarlierReplicas reports whether a replica should not ask for its data before replicas that were started earlier have theirs. A master
// makes one snapshot at a time. A replica that asks meanwhile gets the next one, up to a second later. And a replica without data has
// none to pass on: the replicas below it must ask again after a second, too.
func shouldAwaitEarlierReplicas(s NodeSpec, earlier []NodeSpec) bool {
	return s.Follows != "" && !s.Cluster && slices.ContainsFunc(earlier, func(o NodeSpec) bool {
		return o.Follows == s.Follows || o.ID == s.Follows && o.Follows != ""
	})
}

// sentinelStartInterval is the time between the starts of two sentinels. Sentinels that start together also ping together and find a dead master
// together. Then each votes for itself, and a round without a winner costs minutes. Operators also start sentinels one by one.
const sentinelStartInterval = 300 * time.Millisecond

// waitBeforeSentinelStart waits for what a sentinel needs before its start. started is how many sentinels were started before it.
func (l *Lab) waitBeforeSentinelStart(ctx context.Context, n *Node, started int) error {
	if started == 0 {
		l.waitReplicasOnline(ctx, replicaAttachTimeout)
		return nil
	}
	if l.backend.Capabilities().Ages {
		n.initialAge = time.Duration(started) * sentinelStartInterval
		return nil
	}
	return l.Clock().Sleep(ctx, sentinelStartInterval)
}

// replicaAttachTimeout is how long the start of the first sentinel waits for the replicas, which may be unable to attach.
const replicaAttachTimeout = 5 * time.Second
