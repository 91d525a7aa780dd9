// Package load generates steady traffic and measures how it fares.
package load

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Host is what a generator needs from its lab.
type Host interface {
	Ledger
	Clock() clock.Clock
	Speed() float64                                             // of the clock
	Go(func())                                                  // runs a goroutine that the lab waits for
	Client(s Shard, readReplicas bool) redis.UniversalClient    // a new client that suits the shard
	Subscriber(s Shard) redis.UniversalClient                   // like Client, but its requests are not the generator's
	Record(write bool, shard string, sent time.Time, err error) // adds the result of a request to the outages
	WithOutages(func(*outage.Log))                              // calls a function with the outages locked

	// Traced returns the context for one request, under which the lab can report its go-redis calls.
	Traced(context.Context) context.Context

	// WatchSlots returns a function that returns the masters of the cluster, or nil if they can't have changed since its last call.
	WatchSlots() func(context.Context) []view.SlotOwner
}

// Ledger keeps track of a generator's writes.
type Ledger interface {
	Push(ctx context.Context, c redis.Cmdable, key string) (stamp uint64, err error)
	Read(ctx context.Context, c redis.Cmdable, key string) (stale bool, err error)
	// Verify looks for the writes on the keys' true masters. A client may be sent to one that has been replaced.
	Verify(ctx context.Context, keys []string) (hasReadAll bool)
	Trim(key string, n int) bool // stops tracking all but the last n writes once there are 2n, and reports whether it did
	Lost() (count int, trackedStamps map[uint64]bool)
}

// RequestTimeout is how long a generator waits for an answer.
const RequestTimeout = time.Second

// maxTimeoutSpeedUp limits how much a fast clock shortens RequestTimeout, since the machine doesn't answer any faster.
const maxTimeoutSpeedUp = 10

// MaxRate is the highest rate of a generator, in uses per second. The generator waits for each answer before it continues.
const MaxRate = 1000

// ValidateKindAndRate returns an error for an unknown kind or a rate that is out of range.
func ValidateKindAndRate(kind view.LoadKind, perSecond int) error {
	if startFuncsByKind[kind] == nil {
		return say.Errorf("unknown load %q: there are %s, %s and %s", "未知的负载 %q：可用 %s、%s 和 %s", kind, view.LoadWrites, view.LoadReads, view.LoadMessages)
	}
	if perSecond < 0 || perSecond > MaxRate {
		return say.Errorf("%d times a second: want 1 to %d, or 0 to end it", "每秒 %d 次：需要 1 到 %d，或用 0 停止", perSecond, MaxRate)
	}
	return nil
}

// State is the state of a generator, from which another one can continue.
type State struct {
	Kind view.LoadKind
	Rate int // requests per second

	writeSize int
	counts    counts
	outages   outage.Log
	parts     []part
	recent    recentWrites
}

// counts are a generator's figures, apart from its outages.
type counts struct {
	done, wrong         int
	errorsByKind        map[string]int
	slowest, longestGap time.Duration
	stops               []Stop
}

// Stop is a time in which a generator's rate was 0.
type Stop struct {
	From time.Time // since when some shard has got no request
	To   time.Time // zero while the stop lasts
}

// Has reports whether a time is within the stop.
func (s Stop) Has(t time.Time) bool { return !t.Before(s.From) && (s.To.IsZero() || t.Before(s.To)) }

// ShiftedInTime returns a copy of the state in which all times are later by d.
func (s State) ShiftedInTime(d time.Duration) State {
	s.outages, s.recent = s.outages.ShiftedInTime(d), s.recent.shiftedInTime(d)
	return s
}

// Generator is a running load generator.
type Generator struct {
	host  Host
	kind  view.LoadKind
	phase time.Duration // keeps its timers apart from those of other generators

	mu                sync.Mutex
	parts             []part        // only grows
	rateChanged       chan struct{} // closed when the rate changes
	requestsPerSecond int
	filler            []byte // what each write sets beside its entry; empty for nothing
	counts            counts
	recent            recentWrites
	isUnverified      bool // see view.LoadStatus
}

// Start starts a generator in the given state, which runs until ctx ends. shards are those of the topology. earlier is the number of
// generators that the lab already has.
func Start(ctx context.Context, h Host, from State, shards []Shard, earlier int) *Generator {
	p := &Generator{
		host: h, kind: from.Kind, phase: time.Second / MaxRate / 3 * time.Duration(earlier), rateChanged: make(chan struct{}),
		requestsPerSecond: from.Rate, counts: from.counts, parts: slices.Clone(from.parts), recent: from.recent.shiftedInTime(0),
	}
	p.SetWriteSize(from.writeSize)
	p.counts.errorsByKind = map[string]int{}
	maps.Copy(p.counts.errorsByKind, from.counts.errorsByKind)
	h.WithOutages(func(o *outage.Log) { *o = from.outages })
	if p.kind == view.LoadMessages { // every node of a cluster takes them
		shards = []Shard{{}}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range shards[min(len(p.parts), len(shards)):] {
		p.parts = append(p.parts, newPart(s, h.Clock().Now()))
	}
	for i := range p.parts {
		p.parts[i].workedAt = h.Clock().Now()
		h.Go(func() {
			if h.Clock().Sleep(ctx, p.phase+timerOffset+time.Duration(i+1)*time.Second/MaxRate) == nil {
				p.runPart(ctx, i)
			}
		})
	}
	if len(shards) > 0 && len(shards[0].Slots) > 0 {
		h.Go(func() { p.followSlots(ctx) })
	}
	if p.kind == view.LoadWrites {
		h.Go(func() { p.verifyWrites(ctx) })
	}
	return p
}

// State returns the current state.
func (p *Generator) State() State {
	gap := p.Status(p.host.Clock().Now()).LongestGap
	p.mu.Lock()
	defer p.mu.Unlock()
	s := State{Kind: p.kind, Rate: p.requestsPerSecond, writeSize: len(p.filler), counts: p.counts, parts: slices.Clone(p.parts)}
	s.counts.errorsByKind, s.counts.longestGap = maps.Clone(s.counts.errorsByKind), gap
	s.recent = p.recent.shiftedInTime(0)
	p.host.WithOutages(func(o *outage.Log) { s.outages = o.ShiftedInTime(0) })
	return s
}

// Shards returns the shards that the generator uses now.
func (p *Generator) Shards() (shards []Shard) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return lists.Map(lists.Filter(p.parts, part.isActive), func(active part) Shard { return active.Shard })
}

// SetRate sets the number of requests per second. 0 stops the generator.
func (p *Generator) SetRate(perSecond int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if perSecond == 0 { // a generator that has stopped misses nothing
		p.host.WithOutages(func(o *outage.Log) { o.EndAll(p.host.Clock().Now()) })
	}
	stops := slices.Clone(p.counts.stops) // a State may share them
	switch {
	case perSecond == 0 && p.requestsPerSecond > 0:
		stop := Stop{From: p.host.Clock().Now()}
		for _, part := range p.parts {
			if part.isActive() && part.sentAt.Before(stop.From) {
				stop.From = part.sentAt
			}
		}
		stops = append(stops, stop)
	case perSecond > 0 && p.requestsPerSecond == 0 && len(stops) > 0:
		stops[len(stops)-1].To = p.host.Clock().Now()
	}
	p.counts.stops = stops
	p.requestsPerSecond = perSecond
	close(p.rateChanged)
	p.rateChanged = make(chan struct{})
}

// Stops returns the times in which the rate was 0, in order. The caller must not change them.
func (p *Generator) Stops() []Stop {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counts.stops
}

// SetWriteSize makes each write also set a value of size bytes; 0 for none.
func (p *Generator) SetWriteSize(size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.filler = bytes.Repeat([]byte{'x'}, size)
}

// runPart uses one part repeatedly until life ends. Parts don't share a client, because go-redis makes all users of a client wait while it
// greets a server that doesn't answer.
func (p *Generator) runPart(life context.Context, i int) {
	p.mu.Lock()
	shard := p.parts[i].Shard
	p.mu.Unlock()
	use := startFuncsByKind[p.kind](life, p, shard)
	for goesOn := true; goesOn; goesOn = p.waitForNextRequest(life, i) {
		p.mu.Lock()
		key, isDue := p.parts[i].nextKey(), p.parts[i].isActive() && p.requestsPerSecond > 0
		sent := p.host.Clock().Now()
		if isDue {
			p.parts[i].sentAt = sent
		}
		p.mu.Unlock()
		if !isDue {
			continue
		}
		one, cancel := context.WithTimeout(life, time.Duration(float64(RequestTimeout)/min(max(1, p.host.Speed()), maxTimeoutSpeedUp)))
		err := use(p.host.Traced(one), key)
		cancel()
		if life.Err() == nil {
			p.recordResult(i, sent, err)
		}
	}
}

// timerOffset keeps a generator's timers apart from each other and from round times: Go runs timers of one instant in random order.
const timerOffset = 13 * time.Nanosecond

// waitForNextRequest waits until the next use of a part is due. It returns false when life ends.
func (p *Generator) waitForNextRequest(life context.Context, part int) bool {
	for {
		p.mu.Lock()
		rate, paced, parts := p.requestsPerSecond, p.rateChanged, len(p.parts)
		p.mu.Unlock()
		if rate > 0 {
			apart := time.Duration(part+2)*timerOffset + p.phase/time.Microsecond
			return p.host.Clock().Sleep(life, time.Duration(parts)*time.Second/time.Duration(rate)+apart) == nil
		}
		select {
		case <-paced:
		case <-life.Done():
			return false
		}
	}
}

// recordResult records the result of a use that began at the given time.
func (p *Generator) recordResult(i int, sent time.Time, err error) {
	now := p.host.Clock().Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	part, c := &p.parts[i], &p.counts
	part.isFailing = err != nil
	if err == nil {
		c.done++
		c.slowest, c.longestGap = max(c.slowest, now.Sub(sent)), max(c.longestGap, now.Sub(part.workedAt))
		part.workedAt = now
	} else {
		c.errorsByKind[goredis.ErrorKind(err)]++
	}
	if p.requestsPerSecond > 0 || err == nil { // after SetRate has ended the outages, none may begin
		p.host.Record(p.kind == view.LoadWrites, part.Name, sent, err)
	}
}

// updateWrongCount changes the number of results that were wrong.
func (p *Generator) updateWrongCount(change func(wrong int) int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.counts.wrong = change(p.counts.wrong)
}

// Status returns how the generator is doing at the given time, which is now or a moment ago.
func (p *Generator) Status(now time.Time) view.LoadStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.counts
	s := view.LoadStatus{
		Kind: p.kind, PerSecond: p.requestsPerSecond, Done: c.done, Errors: maps.Clone(c.errorsByKind), Wrong: c.wrong,
		IsUnverified: p.isUnverified,
		Slowest:      c.slowest, LongestGap: c.longestGap, WasStopped: len(c.stops) > 0,
	}
	for _, part := range p.parts {
		if part.isActive() {
			s.Keys, s.LongestGap = s.Keys+1, max(s.LongestGap, now.Sub(part.workedAt))
		}
	}
	s.Recent = lists.Map(p.recent, func(second writesInSecond) view.WritesInSecond { return second.WritesInSecond })
	p.host.WithOutages(func(out *outage.Log) { p.addOutages(&s, out, now) })
	return s
}

func (p *Generator) addOutages(s *view.LoadStatus, out *outage.Log, now time.Time) {
	s.Failing = out.FailingShardCount()
	if longest := out.LongestOpen(); longest != nil {
		s.Without = longest.Duration(now)
	}
	for _, o := range out.All {
		s.Longest = max(s.Longest, o.Duration(now))
	}
	s.Nothing, s.LongestNothing = out.AllShardsDownTime(s.Keys, now)
	for _, part := range p.parts {
		if len(part.Slots) == 0 || !part.isActive() {
			continue
		}
		one := view.ShardStatus{Slots: view.FormatSlots(part.Slots)}
		for _, o := range out.All {
			if o.Shard == part.Name {
				one.Last, one.Without = o.Duration(now), 0
				if o.To.IsZero() {
					one.Without = one.Last
				}
			}
		}
		s.Shards = append(s.Shards, one)
	}
}
