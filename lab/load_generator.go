package lab

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/internal/goredis"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/load"
	"redislab/lab/internal/outage"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/view"
	"redislab/node/event"
)

// Load starts a program that uses the lab perSecond times a second, on the lab's clock. If a program of this kind is already there, Load
// changes its rate; 0 stops it. The program uses the client that suits the topology: one for the endpoint, one that asks the sentinels,
// one for clusters, or one that knows a node's address. Writes and reads go to every master that serves data, also after slots have moved.
//
//	err := l.Load(lab.LoadReads, 100)
//	…
//	for _, s := range l.Loads() {
//		fmt.Println(s.Kind, s.Errors, s.Longest)
//	}
func (l *Lab) Load(kind LoadKind, perSecond int) error {
	if err := load.ValidateKindAndRate(kind, perSecond); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return ErrClosed
	}
	if o := l.observers.ofLoad(kind); o != nil {
		o.generator.SetRate(perSecond)
	} else if perSecond > 0 {
		l.startLoad(load.State{Kind: kind, Rate: perSecond})
	}
	return nil
}

// startLoad starts a load generator. The caller holds l.mu.
func (l *Lab) startLoad(from load.State) {
	ctx, stop := context.WithCancel(l.ctx)
	o := &Observer{lab: l, clientName: ClientEnd, loadKind: from.Kind, stopLoad: stop}
	o.generator = load.Start(ctx, loadHost{o, l.Ledger(), ctx}, from, l.topology.loadShards(), len(l.observers.ofLoads()))
	l.observers.add(o)
}

// resumeLoads starts loads again after a pause, as if no time had passed.
func (l *Lab) resumeLoads(loads []load.State, pause time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range loads {
		if !l.closed {
			l.startLoad(s.ShiftedInTime(pause))
		}
	}
}

// loadHost implements load.Host for the generator whose results the observer records.
type loadHost struct {
	observer *Observer
	ledger   *Ledger
	life     context.Context // of the generator
}

func (h loadHost) Clock() Clock { return h.observer.lab.Clock() }

func (h loadHost) Speed() float64 { return h.observer.lab.Speed() }

func (h loadHost) Go(f func()) { h.observer.lab.life.Go(f) }

func (h loadHost) Trim(key string, n int) bool { return h.ledger.trimHistory(key, n) }

func (h loadHost) Lost() (int, map[uint64]bool) {
	r, stamps := h.ledger.Report(), map[uint64]bool{}
	for _, s := range r.LostStamps {
		stamps[uint64(s)] = true
	}
	return r.Lost, stamps
}

func (h loadHost) Push(ctx context.Context, c redis.Cmdable, key string) (uint64, error) {
	stamp, err := h.ledger.Push(ctx, c, key)
	return uint64(stamp), errors.Unwrap(err) // the client's error, without the ledger's prefix
}

func (h loadHost) Read(ctx context.Context, c redis.Cmdable, key string) (stale bool, err error) {
	_, stale, err = h.ledger.read(ctx, c, key, true)
	return stale, err
}

func (h loadHost) Verify(ctx context.Context, c redis.Cmdable, key string) error {
	return h.ledger.verify(ctx, c, key)
}

func (h loadHost) Subscriber(s load.Shard) redis.UniversalClient {
	return loadHost{observer: h.observer.lab.NewObserver(), life: h.life}.Client(s, false)
}

func (h loadHost) WithOutages(f func(*outage.Log)) {
	h.observer.mu.Lock()
	defer h.observer.mu.Unlock()
	f(&h.observer.outages)
}

// Loads returns how the programs that [Lab.Load] started are doing, in the order of their start.
func (l *Lab) Loads() []LoadStatus { return l.observers.loadStatus(l.Clock().Now()) }

// WatchLoadCalls reports the go-redis calls of all loads to f from now on, as [WithCalls] does for a context. f replaces the function of an
// earlier call, and may run in several goroutines at once. nil ends the reports.
func (l *Lab) WatchLoadCalls(f CallFunc) { l.observers.onLoadCall.Store(&f) }

// Traced implements load.Host.
func (h loadHost) Traced(ctx context.Context) context.Context {
	if f := h.observer.lab.observers.onLoadCall.Load(); f != nil {
		return WithCalls(ctx, *f)
	}
	return ctx
}

// Record records the result of a request. Only writes cause events, because everything that shows outages is about writes.
func (h loadHost) Record(write bool, shard string, sent time.Time, err error) {
	switch {
	case write:
		h.observer.recordWrite(shard, sent, err, err != nil)
	case err != nil:
		h.WithOutages(func(o *outage.Log) { o.RecordFailure(shard, sent, err) })
	default:
		h.WithOutages(func(o *outage.Log) { o.RecordSuccess(shard, h.Clock().Now()) })
	}
}

// balancedConnLifetime is how long a load keeps a connection to a balancer, which spreads connections and not commands. One lasting
// connection would hide what the many connections of a real application meet.
const balancedConnLifetime = 500 * time.Millisecond

// Client returns a new client of the type that suits the shard, and closes it with the generator. If reads is set, the client asks replicas.
func (h loadHost) Client(s load.Shard, reads bool) (c redis.UniversalClient) {
	o, l := h.observer, h.observer.lab
	groups := l.Topology().dataGroups()
	switch i := slices.IndexFunc(groups, func(g dataGroup) bool { return g.shard.Name == s.Name }); {
	case i < 0:
		c = h.clusterClient(reads)
	case i == 0 && l.EndpointAddr() != "":
		c = o.EndpointClient(func(options *redis.Options) {
			options.PoolSize, options.Dialer = simPoolSize, withStepTimeout(l.Dialer(o.clientName))
			if l.endpoint.Settings().Setting(backend.EndpointSetting) == "any-master" {
				options.ConnMaxLifetime = balancedConnLifetime
			}
		})
	case groups[i].Name != "":
		c = h.sentinelClient(groups[i], reads)
	default:
		nodes := groups[i].Nodes
		if reads {
			slices.Reverse(nodes)
		}
		c = o.Client(l.Node(nodes[0]), func(options *redis.Options) { options.PoolSize = simPoolSize }) // see sentinelClient
	}
	context.AfterFunc(h.life, func() { _ = c.Close() }) // the lab may have closed it
	return c
}

// stepTimeout limits a load's dials and look-ups: otherwise an outage would last longer for it than for others. It ends just after the
// request that it serves, so that the two never expire at the same instant.
const stepTimeout = load.RequestTimeout + time.Millisecond

func withStepTimeout(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, stepTimeout)
		defer cancel()
		return dial(ctx, network, addr)
	}
}

func (h loadHost) servers(nodes []*Node) goredis.Servers {
	return func() (all []*redis.Options) {
		for _, n := range nodes {
			o := n.ClientOptions(h.observer.clientName)
			o.ReadTimeout, o.Dialer = stepTimeout, withStepTimeout(o.Dialer)
			all = append(all, o)
		}
		return all
	}
}

func (h loadHost) sentinelClient(g dataGroup, reads bool) *redis.Client {
	o, l := h.observer, h.observer.lab
	master := l.Node(g.Nodes[0])
	sentinels := slices.DeleteFunc(l.Sentinels(), func(n *Node) bool { return !slices.Contains(g.Sentinels, n.ID()) })
	if !l.backend.Capabilities().SimulatedTime {
		return o.FailoverClient(g.Name, func(fo *redis.FailoverOptions) {
			fo.ReplicaOnly, fo.ReadTimeout, fo.Password, fo.SentinelAddrs = reads, load.RequestTimeout, master.spec.Password(), lists.Map(sentinels, (*Node).Addr)
			fo.PoolSize = simPoolSize // after that many failed dials, go-redis dials only once per real second
		})
	}
	d := &goredis.SentinelDialer{
		Sentinels: h.servers(sentinels), Name: g.Name, Replicas: reads, DialNode: o.DialHook(l.Dialer(o.clientName)),
	}
	if !reads {
		h.Go(func() { d.Watch(h.life) })
	}
	options := master.ClientOptions(o.clientName)
	options.Dialer, options.ReadTimeout = d.Dial, load.RequestTimeout
	c := redis.NewClient(options)
	c.AddHook(failoverHook{o})
	c.AddHook(callHook{l, "FailoverClient"})
	return closeWithLab(l, c)
}

func (h loadHost) clusterClient(reads bool) *redis.ClusterClient {
	l := h.observer.lab
	isLarge := len(l.Nodes()) > largeClusterSize
	c := h.observer.ClusterClient(func(co *redis.ClusterOptions) {
		co.ReadOnly, co.RouteRandomly, co.ReadTimeout, co.Dialer = reads, reads, load.RequestTimeout, withStepTimeout(co.Dialer)
		if co.PoolSize = simPoolSize; isLarge {
			goredis.WithSmallPools(co)
			goredis.WithRareReloads(co)
		}
		if l.backend.Capabilities().SimulatedTime {
			goredis.WithRepeatableRouting(co, h.servers(l.seedNodes()))
		}
		if len(co.Addrs) == 0 {
			for _, m := range l.seedNodes() {
				co.Addrs, co.Password = append(co.Addrs, m.Addr()), m.spec.Password()
			}
		}
	})
	if isLarge || slices.ContainsFunc(l.Nodes(), (*Node).isOnKubernetes) { // go-redis 9.7 would keep dialling a replaced pod
		goredis.ReloadAfterFailures(c)
	}
	return c
}

// largeClusterSize is the number of nodes above which the clients of a load save memory: there is one for each master.
const largeClusterSize = 30

// dataGroup is a master outside of a cluster, with its replicas and sentinels.
type dataGroup struct {
	view.Group
	shard load.Shard
}

// dataGroups returns the topology's groups. The first is the one that its first sentinel watches, to which an endpoint leads.
func (t Topology) dataGroups() (groups []dataGroup) {
	for _, n := range t.Nodes {
		if n.Sentinel || n.Cluster || slices.ContainsFunc(t.Nodes, func(o NodeSpec) bool { return o.ID == n.Follows }) {
			continue
		}
		g := dataGroup{view.Group{Nodes: []string{n.ID}}, load.Shard{Name: n.ID}}
		for i := 0; i < len(g.Nodes); i++ {
			for _, o := range t.Nodes {
				if o.Follows == g.Nodes[i] {
					g.Nodes = append(g.Nodes, o.ID)
				}
			}
		}
		groups = append(groups, g)
	}
	for _, s := range slices.Backward(t.Nodes) {
		for _, w := range slices.Backward(s.Watches) {
			if i := slices.IndexFunc(groups, func(g dataGroup) bool { return slices.Contains(g.Nodes, w.Master) }); i >= 0 {
				g := groups[i]
				g.Name, g.Sentinels = w.Name, slices.Insert(g.Sentinels, 0, s.ID)
				groups = slices.Insert(slices.Delete(groups, i, i+1), 0, g)
			}
		}
	}
	if len(groups) > 0 && !t.isCluster() {
		groups[0].shard.Name = ""
	}
	return groups
}

// Groups returns each master outside of a cluster, with its replicas and sentinels.
func (t Topology) Groups() (groups []view.Group) {
	return lists.Map(t.dataGroups(), func(g dataGroup) view.Group { return g.Group })
}

// loadShards returns a shard for each master that serves data at the start.
func (t Topology) loadShards() (shards []load.Shard) {
	for _, n := range t.Nodes {
		if len(n.Slots) > 0 {
			shards = append(shards, load.Shard{Name: n.ID, Slots: n.Slots})
		}
	}
	if i := slices.IndexFunc(t.Nodes, func(n NodeSpec) bool { return n.Cluster }); i >= 0 && len(shards) == 0 { // it has yet to be created
		shards = []load.Shard{{Name: t.Nodes[i].ID, Slots: []Slots{{Last: SlotCount - 1}}}}
	}
	for _, g := range t.dataGroups() {
		shards = append(shards, g.shard)
	}
	return shards
}

// masterOf returns the master of a load's key, or of the group that has the given node.
func (l *Lab) masterOf(v View, key, node string) (view.Mastership, error) {
	t := l.Topology()
	groups := t.dataGroups()
	i := slices.IndexFunc(groups, func(g dataGroup) bool { return g.shard.Key() == key || slices.Contains(g.Nodes, node) })
	if i < 0 || len(groups) == 1 && !t.isCluster() {
		return v.MasterOf(key)
	}
	return v.MasterIn(groups[i].Group)
}

// slotPollInterval is how often a load asks for the owners of slots unprompted, since servers don't log every change.
const slotPollInterval = time.Second

// mayMoveSlots is false for the kinds of events of which a failure in a large cluster has thousands.
func mayMoveSlots(kind string) bool {
	return !strings.HasPrefix(kind, "repl.") && !strings.HasPrefix(kind, "client.") && !slices.Contains([]string{
		event.ClusterPFail, event.ClusterFail, event.ClusterBack, event.ClusterDelay, event.ClusterElection, event.ClusterVote,
		event.ClusterRefused, event.ClusterStuck}, kind)
}

func (h loadHost) WatchSlots() func(context.Context) []view.SlotOwner {
	l := h.observer.lab
	var seq uint64
	var lines int
	var askedAt time.Time
	return func(ctx context.Context) []view.SlotOwner {
		seqNow, linesNow := l.events.LastSeq(), len(l.Scenario().Lines)
		if l.backend.Capabilities().SimulatedTime && seq > 0 && !l.events.HasAfter(seq, mayMoveSlots) {
			seq = seqNow
		}
		if seq == seqNow && lines == linesNow && (l.backend.Capabilities().SimulatedTime || time.Since(askedAt) < slotPollInterval) {
			return nil
		}
		seq, lines, askedAt = seqNow, linesNow, time.Now()
		l.pollAllNodes(ctx, viewTimeout, false)
		v := View{Nodes: lists.Map(l.Nodes(), func(n *Node) NodeView { return l.nodeView(n, nil) })}
		return v.SlotOwners()
	}
}

// loadKeys returns the keys that a load has written.
func (g *Ledger) loadKeys() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.keyOrder), func(key string) bool { return !strings.HasPrefix(key, load.KeyPrefix) })
}

// WriteLoad returns how the load of writes is doing. Its Kind is "" if there is none.
func (l *Lab) WriteLoad() LoadStatus { return l.observers.statusOf(LoadWrites) }

// missedByWriteLoad returns a fault, or a later effect of one, that came while the load of writes was stopped.
func missedByWriteLoad(l *Lab) (what say.Text, ok bool) {
	o := l.observers.ofLoad(LoadWrites)
	if o == nil {
		return what, false
	}
	l.typedLines.mu.Lock()
	start := l.typedLines.labStartedAt
	l.typedLines.mu.Unlock()
	for _, stop := range o.generator.Stops() {
		struck, _ := l.typedLines.faults()
		isNodeDown := false
		for _, t := range struck {
			spec, _ := LookupCommand(t.Line)
			isRepair, isPreparation := spec.Name == "restart" && isNodeDown, t.isSetting() && !stop.To.IsZero()
			if stop.Has(start.Add(t.At)) && !isRepair && !isPreparation {
				return say.Textf("%q", "%q", secret.Hide(t.text())), true
			}
			isNodeDown = isNodeDown || spec.EndsNode && t.Node == ""
		}
		for _, e := range l.Events() {
			switch {
			case !stop.Has(e.At) || e.At.Before(start) || len(struck) == 0:
			case e.Kind == EventRollout && e.Fields["step"] != "end":
				return say.Textf("the rolling update", "滚动更新"), true
			case e.Kind == event.Role && e.Fields["role"] == string(Master) && !isNodeDown: // a dead master takes no more writes
				return say.Textf("the failover to %s", "向 %s 的故障转移", e.Node), true
			}
		}
	}
	return what, false
}

// Limits of LoadLargeWrites, in bytes.
const (
	maxWriteSize              = 16 << 20
	maxWritePerSecond         = 1 << 30
	maxConfinedWritePerSecond = 10 << 20 // where several users share the machine
)

// LoadLargeWrites is Load(LoadWrites, perSecond) for a program whose writes each add size bytes to the replication stream, so that buffers
// fill. The program overwrites one key, so the data set doesn't grow. The size stays when Load changes the rate.
func (l *Lab) LoadLargeWrites(perSecond int, size int64) error {
	if err := validateLargeWrites(perSecond, size); err != nil {
		return err
	}
	if l.backend.Capabilities().Confined && size*int64(perSecond) > maxConfinedWritePerSecond {
		return say.Errorf("this lab shares its machine: write at most 10mb a second", "这个实验环境与他人共用机器：每秒最多写入 10mb")
	}
	if err := l.Load(LoadWrites, perSecond); err != nil {
		return err
	}
	if o := l.observers.ofLoad(LoadWrites); o != nil {
		o.generator.SetWriteSize(int(size))
	}
	return nil
}

func validateLargeWrites(perSecond int, size int64) error {
	if size < 0 || size > maxWriteSize || size*int64(perSecond) > maxWritePerSecond {
		return say.Errorf("the writes are too large: want at most 16mb each, and 1gb a second", "写入过大：每次最多 16mb，每秒最多 1gb")
	}
	return load.ValidateKindAndRate(LoadWrites, perSecond)
}
