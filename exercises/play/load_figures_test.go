package play_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// witnessWriter is a program of its own beside the playground's. It writes with a go-redis client that nobody observes, and measures itself how
// long its writes fail and which of them are lost.
type witnessWriter struct {
	client         redis.UniversalClient
	shards         []*witnessedShard
	wasPartitioned bool // the network was split once
	stop           context.CancelFunc
	work           sync.WaitGroup
}

// witnessedShard is what the witness knows about one key, in a cluster about the slots of one master.
type witnessedShard struct {
	slots, key    string
	writeInterval time.Duration

	mu           sync.Mutex
	acked        []string
	failingSince time.Time // when the writes began to fail; zero while they work
	outages      [][2]time.Time

	comparedOutageCount int             // how many outages lastOutages has seen
	lastOutageLengths   []time.Duration // its result
}

const (
	writesPerSecond = 20          // as the playground's program
	writeTimeout    = time.Second // for a write, as there
)

func newWitnessWriter(l *lab.Lab) *witnessWriter {
	w := &witnessWriter{}
	for _, n := range l.Nodes() {
		for _, r := range n.Spec().Slots {
			i := 0
			for at := -1; at < r.First || at > r.Last; at = view.SlotOf(fmt.Sprint("own:", i)) {
				i++
			}
			w.shards = append(w.shards, &witnessedShard{slots: r.String(), key: fmt.Sprint("own:", i)})
		}
	}
	if len(w.shards) > 0 {
		o := l.Parts().Clients.ClusterOptions("client-own")
		dial := o.Dialer
		o.ReadTimeout, o.Dialer = writeTimeout, func(ctx context.Context, network, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, writeTimeout)
			defer cancel()
			return dial(ctx, network, addr)
		}
		w.client = redis.NewClusterClient(o)
	} else {
		w.client = redis.NewFailoverClient(l.FailoverOptions("client-own", lab.MyMaster))
		w.shards = []*witnessedShard{{key: "own"}}
	}
	ctx, stop := context.WithCancel(context.Background())
	w.stop = stop
	for i, p := range w.shards {
		p.writeInterval = time.Duration(len(w.shards)) * time.Second / writesPerSecond
		w.work.Go(func() {
			time.Sleep(17*time.Millisecond + time.Duration(i)*time.Second/writesPerSecond)
			for ctx.Err() == nil {
				p.write(ctx, w.client)
				time.Sleep(p.writeInterval)
			}
		})
	}
	return w
}

func (w *witnessWriter) close() error {
	w.stop()
	w.work.Wait()
	return w.client.Close()
}

func (p *witnessedShard) write(life context.Context, c redis.UniversalClient) {
	sent, value := time.Now(), strconv.FormatInt(time.Now().UnixNano(), 36)
	ctx, cancel := context.WithTimeout(life, writeTimeout)
	defer cancel()
	err := c.RPush(ctx, p.key, value).Err()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case life.Err() != nil:
	case err != nil && p.failingSince.IsZero():
		p.failingSince = sent
	case err == nil:
		p.acked = append(p.acked, value)
		if !p.failingSince.IsZero() {
			p.outages = append(p.outages, [2]time.Time{p.failingSince, time.Now()})
		}
		p.failingSince = time.Time{}
	}
}

// allOutages returns the outages, with one that lasts up to now.
func (p *witnessedShard) allOutages() [][2]time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := slices.Clone(p.outages)
	if !p.failingSince.IsZero() {
		list = append(list, [2]time.Time{p.failingSince, time.Now()})
	}
	return list
}

// lastOutages returns the lengths that the program's last outage may have, given those of the witness. A master that wakes up from a pause
// answers a waiting client with its old slot map, which costs that client one more write. That may happen to either client alone.
func (p *witnessedShard) lastOutages(what string, lengths []time.Duration) []time.Duration {
	if n := len(lengths); n > p.comparedOutageCount {
		p.lastOutageLengths = []time.Duration{lengths[n-1]}
		if strings.HasPrefix(what, "pause") {
			p.lastOutageLengths = append(slices.Clone(lengths[p.comparedOutageCount:]), 0)
		}
		p.comparedOutageCount = n
	}
	return p.lastOutageLengths
}

// longestTotalOutage returns the longest time in which no write of the witness worked, by looking at each tenth of a second.
func (w *witnessWriter) longestTotalOutage(from time.Time) (longest time.Duration) {
	const step = 10 * time.Millisecond
	var all [][][2]time.Time
	for _, p := range w.shards {
		all = append(all, p.allOutages())
	}
	now := time.Duration(0)
	for at := from; at.Before(time.Now()); at = at.Add(step) {
		now += step
		for _, list := range all {
			if !slices.ContainsFunc(list, func(o [2]time.Time) bool { return !at.Before(o[0]) && at.Before(o[1]) }) {
				now = 0
			}
		}
		longest = max(longest, now)
	}
	return longest
}

// countLostWrites returns how many acknowledged writes are gone.
func (w *witnessWriter) countLostWrites(t *testing.T) (lost int) {
	t.Helper()
	for _, p := range w.shards {
		there, err := w.client.LRange(t.Context(), p.key, 0, -1).Result()
		if err != nil {
			t.Fatal(err)
		}
		left := map[string]bool{}
		for _, v := range there {
			left[v] = true
		}
		p.mu.Lock()
		for _, v := range p.acked {
			if !left[v] {
				lost++
			}
		}
		p.mu.Unlock()
	}
	return lost
}

// checkLostCount checks the number of lost writes exactly: it counts what is left of the program's own writes, after the program has stopped.
func (w *witnessWriter) checkLostCount(t *testing.T, l *lab.Lab) {
	t.Helper()
	if err := l.Do(t.Context(), "load writes 0"); err != nil {
		t.Fatal(err)
	}
	time.Sleep(5 * time.Second)
	left := map[string]bool{}
	for i := range 100 {
		there, err := w.client.LRange(t.Context(), fmt.Sprint("visits:", i), 0, -1).Result()
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range there {
			left[v] = true
		}
	}
	s := l.Parts().Clients.Loads()[0]
	unknown := s.Errors["timeout"] + s.Errors["closed"] // these writes may have taken effect or not
	if gone := s.Done - len(left); s.Wrong < gone || s.Wrong > gone+unknown || len(left) == 0 {
		t.Errorf("of %d acknowledged writes, %d are said to be lost; %d are there, with up to %d others", s.Done, s.Wrong, len(left), unknown)
	}
}

// injectAndRepairFault does some damage to a lab and repairs it after a while.
func injectAndRepairFault(t *testing.T, l *lab.Lab, random *rand.Rand) (what string) {
	t.Helper()
	var masters, data, all []string
	for _, n := range l.View(t.Context()).Nodes {
		all = append(all, n.ID)
		if n.Role != view.SentinelRole {
			data = append(data, n.ID)
		}
		if n.Role == view.Master {
			masters = append(masters, n.ID)
		}
	}
	pick := func(list []string) string { return list[random.IntN(len(list))] }
	master := pick(masters)
	others := slices.DeleteFunc(slices.Clone(all), func(id string) bool { return id == master })
	fault := [][2]string{
		{"kill " + master, "restart " + master},
		{"kill " + master, "restart " + master},
		{"pause " + master, "resume " + master},
		{"partition " + master + " " + strings.Join(others, ","), "heal"},
		{"partition " + master + " " + strings.Join(others, ","), "heal"},
		{"isolate " + master, "heal"},
		{"kill " + pick(data), ""},
		{"cut client " + master, "heal"},
	}[random.IntN(8)]
	if fault[1] == "" {
		fault[1] = "restart " + strings.TrimPrefix(fault[0], "kill ")
	}
	lasts := time.Duration(500+random.IntN(15_000)) * time.Millisecond
	for i, line := range fault {
		if err := l.Do(t.Context(), line); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if i == 0 {
			time.Sleep(lasts)
		}
	}
	return fmt.Sprintf("%s for %s", fault[0], lasts)
}

// After any breakage, the playground tells the outages and the lost writes that an independent program measures.
func TestFiguresMatchIndependentCount(t *testing.T) {
	testset.All.Only(t)
	const breakages = 5 // of each topology
	for seed, name := range []string{"sentinel:3,2", "cluster:3,1", "sentinel:3,1", "cluster:4,1"} {
		t.Run(name, func(t *testing.T) {
			// A cluster client asks a random node for the slot map. Each time that it picks a paused one, its outage
			// lasts a second longer. So that choice needs a seed too.
			inproc.Repeat(t, uint64(seed)+1, func(t *testing.T, b *inproc.Backend) {
				kind, _, _ := strings.Cut(name, ":")
				topology, err := lab.ParseTopology(name + strings.TrimPrefix(play.WithShortTimeout(kind), kind))
				if err != nil {
					t.Fatal(err)
				}
				r := kit.New(play.On(topology, lab.Scenario{}), b, kit.Do, kit.En)
				if err := r.Start(t.Context()); err != nil {
					t.Fatal(err)
				}
				defer func() {
					if err := r.Close(); err != nil {
						t.Error(err)
					}
				}()
				began, w := time.Now(), newWitnessWriter(r.Lab())
				defer w.close()
				time.Sleep(5 * time.Second)
				random := rand.New(rand.NewPCG(uint64(seed), 7))
				for range breakages {
					what := injectAndRepairFault(t, r.Lab(), random)
					time.Sleep(45 * time.Second)
					checkFiguresAgainstWitness(t, what, r.Lab(), w, began)
				}
				w.checkLostCount(t, r.Lab())
			})
		})
	}
}

// checkFiguresAgainstWitness checks the figures on the screen against the witness, and the length of outages in the failovers too.
func checkFiguresAgainstWitness(t *testing.T, what string, l *lab.Lab, w *witnessWriter, began time.Time) {
	t.Helper()
	figures := map[string]string{}
	for _, m := range play.Figures(l.Parts().Clients.Loads()[0], kit.En) {
		figures[m.Name.En] = m.Value
	}
	// Both notice an outage with their next write. They notice its end with their next write, too, but one that still waits for a node
	// that doesn't answer comes first. A cluster client may then need a new slot map. It gets one each second, from any node. Of a split
	// network, that may be the wrong side, even a few times in a row.
	near := writeTimeout + w.shards[0].writeInterval + 50*time.Millisecond // of rounding
	if len(w.shards) > 1 {
		near += time.Second
		if w.wasPartitioned = w.wasPartitioned || strings.HasPrefix(what, "isolate") || strings.HasPrefix(what, "partition"); w.wasPartitioned {
			near += 2 * time.Second
		}
	}
	same := func(name string, want ...time.Duration) {
		t.Helper()
		text := strings.NewReplacer("back after ", "", "ok", "0s", " ", "").Replace(cmp.Or(figures[name], "0s"))
		if got, err := time.ParseDuration(text); err != nil || !slices.ContainsFunc(want, func(d time.Duration) bool { return (got - d).Abs() <= near }) {
			t.Errorf("%s: %s: the screen says %q, the witness %s", what, name, figures[name], want)
		}
	}
	if len(w.shards) == 1 {
		same("No writes for", 0)
	}
	if got, want := l.Parts().Clients.Loads()[0].LongestNothing, w.longestTotalOutage(began); (got - want).Abs() > near {
		t.Errorf("%s: no write at all worked for %s, the witness says %s", what, got, want)
	}
	var known []time.Duration
	for _, p := range w.shards {
		all := p.allOutages()
		for _, o := range all {
			known = append(known, o[1].Sub(o[0]))
		}
		if len(w.shards) > 1 && len(all) > 0 {
			same("Slots "+p.slots, p.lastOutages(what, known[len(known)-len(all):])...)
		}
	}
	same("Longest write outage", slices.Max(append(known, 0)))
	for _, f := range append(view.Failovers(l.Events(), lab.MyMaster), view.Elections(l.Events())...) {
		out, back, lasts, ok := f.Outage()
		if took := back.At.Sub(out.At); ok && (lasts || !slices.ContainsFunc(known, func(d time.Duration) bool { return (took - d).Abs() <= near })) {
			t.Errorf("%s: the failover of %s says no writes for %s, the witness knows %v", what, f.Master, took, known)
		}
	}
	// Each program may have made one write more when writes began to be lost, and when that ended. If a node lost everything, then all the
	// small differences since the beginning count.
	lost, told := w.countLostWrites(t), figures["Acknowledged, now missing"]
	if n, err := strconv.Atoi(told); err != nil || max(n-lost, lost-n) > 2*len(w.shards)+lost/100 {
		t.Errorf("%s: the screen says that %s writes are lost, the witness lost %d", what, told, lost)
	}
	t.Logf("%s: %v; the witness lost %d and had outages of %v", what, figures, lost, known)
}
