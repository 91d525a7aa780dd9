package cluster

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// fakeKeyspace is a node's data: some keys, and an offset.
type fakeKeyspace struct {
	names  []string
	offset uint64
	silent time.Duration
	queued map[ConnID]int64
}

func (k *fakeKeyspace) in(s int) (found []string) {
	for _, name := range k.names {
		if slot.Of([]byte(name)) == s {
			found = append(found, name)
		}
	}
	return found
}

func (k *fakeKeyspace) KeysInSlot(slot int) int                     { return len(k.in(slot)) }
func (k *fakeKeyspace) Keys(slot, max int) []string                 { l := k.in(slot); return l[:min(max, len(l))] }
func (k *fakeKeyspace) Empty() bool                                 { return len(k.names) == 0 }
func (k *fakeKeyspace) Offset() uint64                              { return k.offset }
func (k *fakeKeyspace) MasterLink() (up bool, silent time.Duration) { return k.silent == 0, k.silent }
func (k *fakeKeyspace) Queued(c ConnID) int64                       { return k.queued[c] }

// fixture is a machine whose surroundings are the test.
type fixture struct {
	t   testing.TB
	m   *Machine
	now time.Time
	out []Output
	*fakeKeyspace
}

func defaultOptions() Options {
	return Options{Speaks: version.Redis70, ForgetSeconds: 60, NodeTimeout: 15 * time.Second, ReplicaValidityFactor: 10, MigrationBarrier: 1, AllowReplicaMigration: true,
		RequireFullCoverage: true, AllowPubSubWhenDown: true, PreferredEndpoint: "ip", ReplPingPeriod: 10 * time.Second}
}

// newFixture loads a nodes.conf and starts the machine.
func newFixture(t testing.TB, o Options, conf string, names ...string) *fixture {
	t.Helper()
	state, err := LoadAs(o.Speaks, []byte(conf))
	if err != nil {
		t.Fatal(err)
	}
	r := &fixture{t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), fakeKeyspace: &fakeKeyspace{names: names}}
	r.m = New(Config{Port: 7000, BusPort: 17000, Options: o, Data: r.fakeKeyspace}, state, rand.New(rand.NewPCG(1, 1)))
	r.tick(0)
	return r
}

func (r *fixture) tick(d time.Duration) {
	for end := r.now.Add(d); ; r.now = r.now.Add(TickEvery) {
		r.m.Tick(r.now)
		r.drain()
		if !r.now.Before(end) {
			return
		}
	}
}

func (r *fixture) step(in Input) {
	r.m.Step(r.now, in)
	r.drain()
}

// drain keeps the outputs. All connections that the machine tries to make are refused.
func (r *fixture) drain() {
	for _, out := range r.m.Drain() {
		r.out = append(r.out, out)
		if d, ok := out.(Dial); ok {
			r.step(LinkDown{Conn: d.Conn, Err: "Connection refused"})
		}
	}
}

// takeOutputs returns the outputs since the last call.
func (r *fixture) takeOutputs() []Output {
	out := r.out
	r.out = nil
	return out
}

// clusterCommand sends a CLUSTER command and returns the reply in RESP.
func (r *fixture) clusterCommand(proto int, args ...string) string {
	r.t.Helper()
	r.step(Command{ID: 77, Proto: proto, Plain: true, Args: args})
	i := slices.IndexFunc(r.out, func(o Output) bool { _, is := o.(Answer); return is })
	if i < 0 {
		r.t.Fatalf("no answer to %q", args)
	}
	reply := r.out[i].(Answer).Reply
	r.out = slices.Delete(r.out, i, i+1)
	return string(reply)
}

// nodeID returns a node's ID, which is the same letter forty times.
func nodeID(letter string) string { return strings.Repeat(letter, idLen) }
