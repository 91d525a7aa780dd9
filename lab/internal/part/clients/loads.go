package clients

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/clock"
	"redislab/lab/callopt"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Load starts a program that uses the lab perSecond times a second, on the lab's clock.
func (p *Part) Load(kind view.LoadKind, perSecond int) error {
	if err := load.ValidateKindAndRate(kind, perSecond); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return lifetime.ErrClosed
	}
	if o := p.observers.ofLoad(kind); o != nil {
		o.generator.SetRate(perSecond)
	} else if perSecond > 0 {
		p.startLoad(load.State{Kind: kind, Rate: perSecond})
	}
	return nil
}

// startLoad starts a load generator. The caller holds p.mu.
func (p *Part) startLoad(from load.State) {
	ctx, stop := context.WithCancel(p.fleet.Ctx)
	o := &Observer{part: p, clientName: rule.ClientEnd, loadKind: from.Kind, stopLoad: stop}
	host := loadHost{o, p.Ledger(), ctx}
	o.generator = load.Start(ctx, host, from, LoadShards(p.fleet.Plan()), len(p.observers.ofLoads()))
	p.observers.add(o)
}

// ResumeLoads starts loads again after a pause, as if no time had passed.
func (p *Part) ResumeLoads(loads []load.State, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range loads {
		if !p.closed {
			p.startLoad(s.ShiftedInTime(pause))
		}
	}
}

// loadHost implements load.Host for the generator whose results the observer records.
type loadHost struct {
	observer *Observer
	ledger   *Ledger
	life     context.Context // of the generator
}

func (h loadHost) Clock() clock.Clock { return h.observer.part.fleet.Clock() }

func (h loadHost) Speed() float64 { return h.observer.part.fleet.Life.Speed() }

func (h loadHost) Go(f func()) { h.observer.part.fleet.Life.Go(f) }

func (h loadHost) Trim(key string, n int) bool { return h.ledger.account.Trim(key, n) }

func (h loadHost) Lost() (int, map[uint64]bool) {
	counts, found := h.ledger.Counts()
	stamps := map[uint64]bool{}
	for _, s := range found.Lost {
		stamps[s] = true
	}
	return counts.Lost, stamps
}

func (h loadHost) Push(ctx context.Context, c redis.Cmdable, key string) (uint64, error) {
	stamp, err := h.ledger.Push(ctx, c, key)
	return stamp, errors.Unwrap(err) // the client's error, without the ledger's prefix
}

func (h loadHost) Read(ctx context.Context, c redis.Cmdable, key string) (stale bool, err error) {
	_, stale, err = h.ledger.readLast(ctx, c, key, true)
	return stale, err
}

func (h loadHost) Verify(ctx context.Context, keys []string) (hasReadAll bool) {
	fates, err := h.observer.part.readBack(ctx, h.ledger, keys) // a key that can't be read now keeps its last finding
	for _, key := range keys {
		if fate, ok := fates[key]; ok {
			h.ledger.recordFindings(map[string]ledger.Finding{key: fate.Finding})
		}
	}
	return err == nil
}

func (h loadHost) Subscriber(s load.Shard) redis.UniversalClient {
	return loadHost{observer: h.observer.part.NewObserver(), life: h.life}.Client(s, false)
}

func (h loadHost) WithOutages(f func(*outage.Log)) {
	h.observer.mu.Lock()
	defer h.observer.mu.Unlock()
	f(&h.observer.outages)
}

// Traced implements load.Host.
func (h loadHost) Traced(ctx context.Context) context.Context {
	o := &h.observer.part.observers
	return callopt.WithCalls(ctx, func(node string, cmd redis.Cmder, err error) {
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

// Limits of LoadLargeWrites, in bytes.
const (
	maxWriteSize              = 16 << 20
	maxWritePerSecond         = 1 << 30
	maxConfinedWritePerSecond = 10 << 20 // where several users share the machine
)

// LoadLargeWrites is Load(LoadWrites, perSecond) for a program whose writes each add size bytes to the replication stream, so that buffers
// fill. The program overwrites one key, so the data set doesn't grow. The size stays when Load changes the rate.
func (p *Part) LoadLargeWrites(perSecond int, size int64) error {
	if err := ValidateLargeWrites(perSecond, size); err != nil {
		return err
	}
	if p.fleet.Capabilities().Confined && size*int64(perSecond) > maxConfinedWritePerSecond {
		return say.Errorf("this lab shares its machine: write at most 10mb a second", "这个实验环境与他人共用机器：每秒最多写入 10mb")
	}
	if err := p.Load(view.LoadWrites, perSecond); err != nil {
		return err
	}
	if o := p.observers.ofLoad(view.LoadWrites); o != nil {
		o.generator.SetWriteSize(int(size))
	}
	return nil
}

// ValidateLargeWrites returns an error if [Part.LoadLargeWrites] would refuse these numbers on any machine.
func ValidateLargeWrites(perSecond int, size int64) error {
	if size < 0 || size > maxWriteSize || size*int64(perSecond) > maxWritePerSecond {
		return say.Errorf("the writes are too large: want at most 16mb each, and 1gb a second", "写入过大：每次最多 16mb，每秒最多 1gb")
	}
	return load.ValidateKindAndRate(view.LoadWrites, perSecond)
}

// ForgetLoads ends the loads, and begins a new ledger.
func (p *Part) ForgetLoads() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.observers.endLoads()
	ledger := new(Ledger)
	ledger.history = *p.Ledger().history.Successor() // a search goes on watching
	ledger.history.AckedInLedger()                   // the earlier ledger's writes are void
	p.ledger.Store(ledger)
}

// LoadStates returns what [Part.ResumeLoads] needs.
func (p *Part) LoadStates() []load.State { return p.observers.loadStates() }
