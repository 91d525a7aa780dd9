package lab

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/say"
)

// LoadKind is the kind of work that a program does, see [Lab.Load].
type LoadKind string

// The kinds of load.
const (
	LoadWrites   LoadKind = "writes"   // writes with the ledger, which notices when acknowledged writes are lost
	LoadReads    LoadKind = "reads"    // reads, from replicas that may be stale, what LoadWrites writes
	LoadMessages LoadKind = "messages" // publishes messages and subscribes to them
)

// useLimit is how long a program waits for an answer.
const useLimit = time.Second

// maxLoad is the highest rate of a program, in uses per second. The program waits for each answer before it goes on.
const maxLoad = 1000

// LoadStatus shows how a program that uses the lab all the time is doing.
type LoadStatus struct {
	Kind      LoadKind       `json:"kind"`
	PerSecond int            `json:"per_second"`       // how often it uses the lab; 0 when it has stopped
	Done      int            `json:"done"`             // how often it got an answer without an error
	Errors    map[string]int `json:"errors,omitempty"` // how often it got an error, by [ErrorKind]
	Wrong     int            `json:"wrong"`            // acknowledged writes that were lost, stale reads, or messages that never arrived
	Without   time.Duration  `json:"without"`          // how long something has been failing now; 0 when everything works
	Longest   time.Duration  `json:"longest"`          // the longest time for which something failed
	Failing   int            `json:"failing"`          // how many of its keys fail now: in a cluster, some may fail while others work
	Keys      int            `json:"keys"`             // how many keys it uses: in a cluster, one of each shard

	Nothing        time.Duration `json:"nothing"`          // how long nothing at all has worked now
	LongestNothing time.Duration `json:"longest_nothing"`  // the longest time for which nothing at all worked
	Shards         []ShardStatus `json:"shards,omitempty"` // of a cluster; none for messages, which every node takes
}

// Failed returns how often the program got an error.
func (s LoadStatus) Failed() (n int) {
	for _, count := range s.Errors {
		n += count
	}
	return n
}

// ShardStatus shows how a program is doing with the slots that one master had when the lab began.
type ShardStatus struct {
	Slots   string        `json:"slots"`   // "0-5460"
	Without time.Duration `json:"without"` // how long it has been failing now; 0 while it works
	Last    time.Duration `json:"last"`    // the length of its latest outage; 0 when there was none
}

// Load starts a program that uses the lab perSecond times a second, on the lab's clock. If a program of this kind is already there, Load
// changes its rate; 0 stops it. The program uses the client that suits the topology: one that asks the sentinels, one for clusters, or
// one that knows a node's address.
//
//	err := l.Load(lab.LoadReads, 100)
//	…
//	for _, s := range l.Loads() {
//		fmt.Println(s.Kind, s.Errors, s.Longest)
//	}
func (l *Lab) Load(kind LoadKind, perSecond int) error {
	if err := checkLoad(kind, perSecond); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return ErrClosed
	}
	for _, p := range l.loads {
		if p.kind == kind {
			p.pace(perSecond)
			return nil
		}
	}
	if perSecond == 0 {
		return nil // there is nothing to stop
	}
	l.begin(l.newLoad(kind, perSecond))
	return nil
}

func (l *Lab) newLoad(kind LoadKind, perSecond int) *load {
	return &load{
		lab: l, kind: kind, parts: l.loadParts(kind), rate: perSecond, paced: make(chan struct{}), errors: map[string]int{},
		client: &Observer{lab: l, end: ClientEnd, load: kind},
	}
}

// begin starts a program. The caller holds the lock.
func (l *Lab) begin(p *load) {
	first := time.Second / maxLoad / 3 * time.Duration(len(l.loads)) // so that in simulated time the programs don't all act at the same moment
	apart := time.Second / time.Duration(max(1, p.rate))
	l.loads = append(l.loads, p)
	l.observers = append(l.observers, p.client)
	l.work.Go(func() {
		use := loads[p.kind](l, p)
		for i := range p.parts {
			l.work.Go(func() {
				if l.Clock().Sleep(l.life, first+time.Duration(i)*apart) == nil {
					p.run(l.life, i, use)
				}
			})
		}
	})
}

// loadMoment is a program at some moment, see Moment.
type loadMoment struct {
	kind              LoadKind
	rate, done, wrong int
	errors            map[string]int
	outages           outages
}

func (p *load) moment() loadMoment {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.client.mu.Lock()
	defer p.client.mu.Unlock()
	return loadMoment{p.kind, p.rate, p.done, p.wrong, maps.Clone(p.errors), p.client.outages.moved(0)}
}

// resume starts a program as it was at a moment of another lab. Its times are later by the given time.
func (l *Lab) resume(was loadMoment, later time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.newLoad(was.kind, was.rate)
	p.done, p.wrong, p.errors, p.client.outages = was.done, was.wrong, maps.Clone(was.errors), was.outages.moved(later)
	l.begin(p)
}

// loadPart is what a program uses independently of the rest: the slots of one master. Requests to a master that doesn't answer must not
// hold up requests to the others.
type loadPart struct {
	shard, slots string // see Outage and ShardStatus; "" outside of a cluster
	key          string
}

// loadParts returns the parts for a program of the given kind.
func (l *Lab) loadParts(kind LoadKind) (parts []loadPart) {
	for _, s := range l.topology.Nodes {
		if len(s.Slots) == 0 || kind == LoadMessages {
			continue
		}
		for i := 1; ; i++ {
			key := loadKey(i)
			if at := SlotOf(key); slices.ContainsFunc(s.Slots, func(r Slots) bool { return r.First <= at && at <= r.Last }) {
				parts = append(parts, loadPart{s.ID, slotsText(s.Slots), key})
				break
			}
		}
	}
	if len(parts) == 0 {
		parts = []loadPart{{key: loadKey(1)}}
	}
	return parts
}

// slotsText returns slots as text: "0-5460", or "0-99,200".
func slotsText(slots []Slots) string {
	var ranges []string
	for _, r := range slots {
		ranges = append(ranges, r.String())
	}
	return strings.Join(ranges, ",")
}

func checkLoad(kind LoadKind, perSecond int) error {
	if loads[kind] == nil {
		return say.Errorf("unknown load %q: there are %s, %s and %s", "未知的负载 %q：可用 %s、%s 和 %s", kind, LoadWrites, LoadReads, LoadMessages)
	}
	if perSecond < 0 || perSecond > maxLoad {
		return say.Errorf("%d times a second: want 1 to %d, or 0 to end it", "每秒 %d 次：需要 1 到 %d，或用 0 停止", perSecond, maxLoad)
	}
	return nil
}

// Loads returns how the programs that [Lab.Load] started are doing, in the order of their start.
func (l *Lab) Loads() []LoadStatus { return l.loadStatus(l.Clock().Now()) }

func (l *Lab) loadStatus(now time.Time) []LoadStatus {
	l.mu.Lock()
	all := append([]*load(nil), l.loads...)
	l.mu.Unlock()
	var out []LoadStatus
	for _, p := range all {
		out = append(out, p.status(now))
	}
	return out
}

// load is a program that [Lab.Load] started.
type load struct {
	lab    *Lab
	kind   LoadKind
	parts  []loadPart
	client *Observer // also has the outages

	mu     sync.Mutex
	paced  chan struct{} // closed when the rate changes
	rate   int           // uses per second
	done   int
	wrong  int
	errors map[string]int
}

func (p *load) pace(perSecond int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if perSecond == 0 { // a program that has stopped misses nothing
		p.client.mu.Lock()
		p.client.outages.end(p.lab.Clock().Now())
		p.client.mu.Unlock()
	}
	p.rate = perSecond
	close(p.paced)
	p.paced = make(chan struct{})
}

// run uses one part over and over until the lab ends.
func (p *load) run(life context.Context, part int, use func(ctx context.Context, key string) error) {
	for p.wait(life) {
		sent := p.lab.Clock().Now()
		one, cancel := context.WithTimeout(life, useLimit)
		err := use(one, p.parts[part].key)
		cancel()
		if life.Err() == nil {
			p.note(p.parts[part].shard, sent, err)
		}
	}
}

// wait waits until the next use of a part is due. It returns false when the lab ends.
func (p *load) wait(life context.Context) bool {
	for {
		p.mu.Lock()
		rate, paced := p.rate, p.paced
		p.mu.Unlock()
		if rate > 0 {
			return p.lab.Clock().Sleep(life, time.Duration(len(p.parts))*time.Second/time.Duration(rate)) == nil
		}
		select {
		case <-paced:
		case <-life.Done():
			return false
		}
	}
}

// note records the result of a use that began at the given time.
func (p *load) note(shard string, sent time.Time, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.done++
	} else {
		p.errors[ErrorKind(err)]++
	}
	if p.rate > 0 || err == nil { // after pace has ended the outages, none may begin
		p.client.used(p.kind == LoadWrites, shard, sent, err)
	}
}

// countWrong changes the number of results that were wrong.
func (p *load) countWrong(change func(wrong int) int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wrong = change(p.wrong)
}

// status returns how the program is doing at the given time, which is now or a moment ago.
func (p *load) status(now time.Time) LoadStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := LoadStatus{Kind: p.kind, PerSecond: p.rate, Done: p.done, Errors: maps.Clone(p.errors), Wrong: p.wrong, Keys: len(p.parts)}
	p.client.mu.Lock()
	defer p.client.mu.Unlock()
	out := &p.client.outages
	s.Failing = len(out.open)
	if longest := out.longestOpen(); longest != nil {
		s.Without = longest.lasts(now)
	}
	for _, o := range out.all {
		s.Longest = max(s.Longest, o.lasts(now))
	}
	s.Nothing, s.LongestNothing = together(out.all, len(p.parts), now)
	for _, part := range p.parts {
		if part.shard == "" {
			continue
		}
		one := ShardStatus{Slots: part.slots}
		for _, o := range out.all {
			if o.Shard == part.shard {
				one.Last, one.Without = o.lasts(now), 0
				if o.To.IsZero() {
					one.Without = one.Last
				}
			}
		}
		s.Shards = append(s.Shards, one)
	}
	return s
}
