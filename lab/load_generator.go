package lab

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/clock"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/say"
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
	host := loadHost{o, l.Ledger(), ctx}
	o.generator = load.Start(ctx, host, from, l.Topology().loadShards(), len(l.observers.ofLoads()))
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

func (h loadHost) Clock() clock.Clock { return h.observer.lab.Clock() }

func (h loadHost) Speed() float64 { return h.observer.lab.Speed() }

func (h loadHost) Go(f func()) { h.observer.lab.life.Go(f) }

func (h loadHost) Trim(key string, n int) bool { return h.ledger.account.Trim(key, n) }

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

func (h loadHost) Verify(ctx context.Context, keys []string) (hasReadAll bool) {
	fates, err := h.observer.lab.readBack(ctx, h.ledger, keys) // a key that can't be read now keeps its last finding
	for _, key := range keys {
		if fate, ok := fates[key]; ok {
			h.ledger.record(map[string]ledger.Finding{key: fate.Finding})
		}
	}
	return err == nil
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

// loadWrite is a write that a load got acknowledged.
type loadWrite struct {
	node string
	cmd  redis.Cmder
}

// LastLoadWrite returns the latest write that the load of writes got acknowledged, and its node as in [CallFunc].
// cmd is nil before the first.
func (l *Lab) LastLoadWrite() (node string, cmd redis.Cmder) {
	if w := l.observers.lastLoadWrite.Load(); w != nil {
		return w.node, w.cmd
	}
	return "", nil
}

// Traced implements load.Host.
func (h loadHost) Traced(ctx context.Context) context.Context {
	o := &h.observer.lab.observers
	return WithCalls(ctx, func(node string, cmd redis.Cmder, err error) {
		if err == nil && cmd.Name() == "rpush" {
			o.lastLoadWrite.Store(&loadWrite{node, cmd})
		}
		if f := o.onLoadCall.Load(); f != nil && *f != nil {
			(*f)(node, cmd, err)
		}
	})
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

// WriteLoad returns how the load of writes is doing. Its Kind is "" if there is none.
func (l *Lab) WriteLoad() LoadStatus { return l.observers.statusOf(LoadWrites) }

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
