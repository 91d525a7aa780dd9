// Package launch starts a lab's nodes in the right order, waits until they are ready, and ends them. It also guards the
// data in a folder that outlives the lab.
package launch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/backend/owner"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/filelimit"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Part knows how far a start or a reset has got.
type Part struct {
	fleet      *fleet.Fleet
	untilReady bool // see Settings
	join       JoinFunc

	awaitsReady atomic.Bool   // the next WaitReady completes the start
	first       sync.Once     // delays of the first start explain no later result
	newcomers   []*fleet.Node // their folders were empty, and they are to join the cluster that other folders have kept
}

// Settings are what a lab's options say about its start.
type Settings struct {
	Dir        string   // a folder that outlives the lab; "" for a temporary one
	CertHosts  []string // further names in the certificate
	UntilReady bool     // the start lasts until WaitReady first succeeds
}

// JoinFunc takes new nodes into the cluster of a kept folder. It calls wait before each step.
type JoinFunc func(ctx context.Context, newcomers []*fleet.Node, wait func(context.Context) error) error

// New returns the part for a fleet without nodes.
func New(fl *fleet.Fleet, join JoinFunc) *Part {
	return &Part{fleet: fl, join: join}
}

// Prepare checks a topology, and makes the lab's folder and certificates. It returns the topology as new-node and
// remove-node have changed it in a kept folder, unless the lab begins at a moment.
func (p *Part) Prepare(t topology.Plan, s Settings, isFromMoment bool) (_ topology.Plan, err error) {
	p.untilReady = s.UntilReady
	if err := t.Validate(); err != nil {
		return t, err
	}
	can := p.fleet.Capabilities()
	err = cmp.Or(can.CheckVersions(t.Nodes...), can.CheckSettings(t.Nodes...),
		filelimit.Check(t.Nodes, can, filelimit.OfProcess))
	if err != nil {
		return t, err
	}
	owner.SweepDeadLabs()
	if err := p.fleet.MakeDir(s.Dir); err != nil {
		return t, err
	}
	if err := p.fleet.LockFolders(t.Nodes...); err != nil {
		return t, err
	}
	if p.fleet.KeepsDir() && !isFromMoment {
		if t, err = p.withKeptMembers(t); err != nil {
			return t, err
		}
	}
	if p.fleet.Plan().TLS {
		if err := p.fleet.CreateCerts(append(t.IPsToCertify(), s.CertHosts...)); err != nil {
			return t, err
		}
	}
	return t, p.fleet.ApplyBandwidths(t.Nodes)
}

func (p *Part) isFree(port int) bool {
	return p.fleet.Capabilities().OwnPorts || netfault.PortIsFree(port)
}

// Start starts the nodes of a prepared topology for the first time, and then what stands in front of them.
func (p *Part) Start(ctx context.Context, t topology.Plan, startFrontEnds func(context.Context) error) error {
	t, err := p.withLastMasters(t)
	if err != nil {
		return err
	}
	order, err := t.StartOrder()
	if err != nil {
		return err
	}
	if err := p.prepareNodes(ctx, t.WithAvailablePorts(p.isFree)); err != nil {
		return err
	}
	return p.launchFirst(ctx, order, startFrontEnds)
}

// StartAgain completes a reset: restart launches the erased nodes, and the lab then waits as at its first start.
func (p *Part) StartAgain(ctx context.Context, restart func(context.Context) error) error {
	defer func() {
		p.awaitsReady.Store(false)
		if p.fleet.Hold.IsHeld() { // the reset has failed, but the lab may still be used
			p.fleet.Life.Go(func() { _ = p.detectFailures(p.fleet.Ctx) })
		}
	}()
	if err := restart(ctx); err != nil {
		return err
	}
	p.awaitsReady.Store(true)
	return p.WaitReady(ctx)
}

// LaunchErasedNodes starts nodes that have no files, as at first.
func (p *Part) LaunchErasedNodes(ctx context.Context) error {
	order, err := p.fleet.Plan().StartOrder()
	if err := errors.Join(err, p.writeNodesConfs()); err != nil {
		return err
	}
	p.fleet.SeedSentinelKnownNodes()
	// A node that is refused by a later one dials again only after a second.
	if ports, ok := p.fleet.Backend().Faults().(interface{ ReserveAgain(string) }); ok {
		for _, n := range p.fleet.Nodes() {
			ports.ReserveAgain(n.Addr())
			ports.ReserveAgain(n.Lease.Place().Bus)
		}
	}
	return p.launchAll(ctx, order)
}

// prepareNodes gives the nodes their addresses and files, and sets the data of a kept folder aside.
func (p *Part) prepareNodes(ctx context.Context, t topology.Plan) error {
	for _, s := range t.Nodes { // all have an address before any is started
		if _, err := p.fleet.Register(ctx, s); err != nil {
			return err
		}
	}
	if err := p.fleet.CheckConfigsAreOwn(); err != nil {
		return err
	}
	if err := p.writeNodesConfs(); err != nil {
		return err
	}
	if p.fleet.KeepsDir() {
		if err := p.setDataAside(p.keptNodes()); err != nil {
			return err
		}
	}
	p.fleet.SeedSentinelKnownNodes()
	return nil
}

// launchFirst starts the nodes for the first time, and then the parts of the lab that watch them.
func (p *Part) launchFirst(ctx context.Context, order []backend.NodeSpec, startFrontEnds func(context.Context) error) error {
	stop := context.AfterFunc(ctx, p.pauseForClose) // otherwise the launch that is under way may take seconds
	err := p.launchAll(ctx, order)
	if !stop() {
		err = cmp.Or(err, ctx.Err())
	}
	if err == nil && !p.untilReady {
		if err = p.detectFailures(ctx); err == nil {
			p.first.Do(p.fleet.Life.Overload.Restart)
		}
	}
	p.awaitsReady.Store(p.untilReady)
	if err == nil {
		p.followMasters()
		p.fleet.Orchestrator.Start(orchestrate.Rollout{})
		err = startFrontEnds(ctx)
	}
	if err == nil { // last, so that no error keeps the caller from seeing the notices
		err = p.reviewKeptData(ctx)
	}
	p.fleet.Journal.Restore(p.fleet.Journal.Lines(), p.fleet.Clock().Now())
	return err
}

// launchAll starts the nodes in the given order. In real time, they detect no failure until detectFailures.
func (p *Part) launchAll(ctx context.Context, order []backend.NodeSpec) error {
	isRealTime := !p.fleet.Capabilities().SimulatedTime
	inSync, sentinels := true, 0
	for i, s := range order {
		if err := ctx.Err(); err != nil {
			return err
		}
		if shouldAwaitEarlierReplicas(s, order[:i]) && inSync {
			inSync = p.waitReplicasOnline(ctx, previousReplicaSyncTimeout) // after the first failure nobody waits any more: one replica must not hold up all others
		}
		n := p.fleet.Node(s.ID)
		if s.Sentinel {
			if err := p.waitBeforeSentinelStart(ctx, n, sentinels); err != nil {
				return err
			}
			sentinels++
		}
		if err := n.WriteConfig(); err != nil {
			return err
		}
		var err error
		if isRealTime {
			err = p.fleet.Hold.Launch(n, func() error { return n.Launch(ctx) })
		} else {
			err = n.Launch(ctx)
		}
		if err != nil {
			return err
		}
		if p.fleet.KeepsDir() {
			p.fleet.SkipDataSetDelays(true) // until applyDataSets: the lab begins with the data that it has kept
		}
	}
	return p.applyDataSets(ctx)
}

// suspicionEndTimeout is how long the end of a start waits for the answers that masters owe other nodes. In a topology that is broken on
// purpose, they never come.
const suspicionEndTimeout = 5 * time.Second

// detectFailures gives the nodes their failure timeouts. It first waits until the masters answer, since the time for which they have been
// silent counts.
func (p *Part) detectFailures(ctx context.Context) error {
	if !p.fleet.Hold.IsHeld() {
		return nil
	}
	title, lastSilence := say.Textf("the start is not complete", "启动尚未完成"), time.Now()
	err := p.fleet.Life.WaitUntilMet(ctx, title, func() (missing []say.Text) {
		for _, s := range p.fleet.FreshView().Suspects() {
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
	return p.fleet.Life.WaitUntilMet(ctx, title, func() []say.Text { return p.fleet.Hold.Release(ctx) })
}

// previousReplicaSyncTimeout is how long the start of a replica waits for the one before it. More would be useless: a replica that comes too early asks
// again after a second.
const previousReplicaSyncTimeout = time.Second

// shouldAwaitEarlierReplicas reports whether a replica should not ask for its data before replicas that were started earlier have theirs. A master
// makes one snapshot at a time. A replica that asks meanwhile gets the next one, up to a second later. And a replica without data has
// none to pass on: the replicas below it must ask again after a second, too.
func shouldAwaitEarlierReplicas(s backend.NodeSpec, earlier []backend.NodeSpec) bool {
	return s.Follows != "" && !s.Cluster && slices.ContainsFunc(earlier, func(o backend.NodeSpec) bool {
		return o.Follows == s.Follows || o.ID == s.Follows && o.Follows != ""
	})
}

// waitBeforeSentinelStart waits for what a sentinel needs before its start. started is how many sentinels were started before it.
func (p *Part) waitBeforeSentinelStart(ctx context.Context, n *fleet.Node, started int) error {
	if started == 0 {
		p.waitReplicasOnline(ctx, replicaAttachTimeout)
		return nil
	}
	if p.fleet.Capabilities().Ages {
		n.SetInitialAge(time.Duration(started) * fleet.SentinelStartInterval)
		return nil
	}
	return p.fleet.Clock().Sleep(ctx, fleet.SentinelStartInterval)
}

// replicaAttachTimeout is how long the start of the first sentinel waits for the replicas, which may be unable to attach.
const replicaAttachTimeout = 5 * time.Second
