package load

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/resp"
)

// host is a lab whose writes fail while isDown is set. Its reads are stale, and it loses the first write.
type host struct {
	sync.WaitGroup
	t       *testing.T
	server  *testkit.Server
	isDown  atomic.Bool
	stamp   atomic.Uint64
	owners  []view.SlotOwner
	outages outage.Log // the generator's lock guards it
}

func (h *host) Clock() clock.Clock                         { return clock.Wall{} }
func (h *host) Speed() float64                             { return 1 }
func (h *host) Subscriber(s Shard) redis.UniversalClient   { return h.Client(s, false) }
func (h *host) WithOutages(f func(*outage.Log))            { f(&h.outages) }
func (h *host) Traced(ctx context.Context) context.Context { return ctx }
func (h *host) Trim(string, int) bool                      { return h.stamp.Load() == 1 }
func (h *host) Lost() (int, map[uint64]bool)               { return 1, map[uint64]bool{1: true} }

func (h *host) Read(context.Context, redis.Cmdable, string) (bool, error) { return true, nil }

func (h *host) Verify(context.Context, []string) bool { return true }

func (h *host) Push(context.Context, redis.Cmdable, string) (uint64, error) {
	if h.isDown.Load() {
		return 0, io.EOF
	}
	return h.stamp.Add(1), nil
}

func (h *host) Client(Shard, bool) redis.UniversalClient {
	c := redis.NewClient(goredis.WithMinimalOptions(&redis.Options{Dialer: h.server.DialAddr, Protocol: 2}))
	context.AfterFunc(h.t.Context(), func() { _ = c.Close() })
	return c
}

func (h *host) Record(_ bool, shard string, sent time.Time, err error) {
	if err != nil {
		h.outages.RecordFailure(shard, sent, err)
	} else {
		h.outages.RecordSuccess(shard, time.Now())
	}
}

func (h *host) WatchSlots() func(context.Context) []view.SlotOwner {
	return func(context.Context) []view.SlotOwner { return slices.Clone(h.owners) }
}

func owner(node string, first, last int) view.SlotOwner {
	return view.SlotOwner{Node: node, Slots: []view.Slots{{First: first, Last: last}}}
}

var wholeCluster = Shard{"a", []view.Slots{{First: 0, Last: 16383}}}

// start starts a generator with two requests per second, the first almost at once.
func start(t *testing.T, kind view.LoadKind, replies testkit.Replies, owners ...view.SlotOwner) (*Generator, *host) {
	h := &host{t: t, server: testkit.NewServer(t, replies), owners: owners}
	t.Cleanup(h.Wait)
	return Start(t.Context(), h, State{Kind: kind, Rate: 2}, []Shard{wholeCluster}, 0), h
}

func statusAfter(g *Generator, d time.Duration) view.LoadStatus {
	time.Sleep(d)
	return g.Status(time.Now())
}

func TestWritesThroughAnOutageAndAStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, h := start(t, view.LoadWrites, testkit.Replies{"set": "OK", "ltrim": "OK"})
		g.SetWriteSize(2)
		time.Sleep(time.Second)
		const filler = "set filler:{visits:1} xx"
		testkit.Equal(t, "commands", h.server.Received(), filler+"; ltrim visits:1 -22000 -1; "+filler)
		h.isDown.Store(true)
		s := statusAfter(g, time.Second)
		testkit.Equal(t, "Without", s.Without.Round(time.Second), time.Second)
		testkit.Equal(t, "shard", s.Shards[0], view.ShardStatus{Slots: "0-16383", Last: s.Without, Without: s.Without})

		g.SetRate(0)
		s = statusAfter(g, time.Second)
		testkit.Equal(t, "Without, WasStopped", testkit.List(s.Without, s.WasStopped), "0s, true")
		h.isDown.Store(false)
		g.SetRate(2)
		s = statusAfter(g, time.Second)
		testkit.Equal(t, "Done, Wrong, Keys", testkit.List(s.Done, s.Wrong, s.Keys), "3, 1, 1")
		testkit.Match(t, "Errors", s.Errors, "map[closed:2]")
		recent := lists.Map(s.Recent, func(w view.WritesInSecond) []int {
			return []int{w.Acknowledged, w.Failed, w.Lost}
		})
		testkit.Match(t, "Recent", recent, "[[2 0 1] [0 2 0] [1 0 0]]")
		stop := g.Stops()[0]
		testkit.Match(t, "stop, since the last request", stop.To.Sub(stop.From).Round(10*time.Millisecond), "1.5s")
		testkit.Equal(t, "stop has From, To", testkit.List(stop.Has(stop.From), stop.Has(stop.To)), "true, false")
	})
}

func TestReadsFollowTheSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, _ := start(t, view.LoadReads, nil, owner("a", 0, 99), owner("b", 100, 16383))
		s := statusAfter(g, time.Second)
		testkit.Equal(t, "Done, Wrong", testkit.List(s.Done, s.Wrong), "3, 3")
		testkit.Match(t, "Shards", g.Shards(), "[{a [0-99]} {b [100-16383]}]")
		testkit.Equal(t, "a has a key in its slots", view.SlotOf(g.State().parts[0].keys[1]) < 100, true)
	})
}

func TestGapsInMessagesAreWrong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var messages []byte
		for _, payload := range []string{"3", "4", "foreign", "7"} {
			messages = resp.AppendCommand(messages, "message", "news", payload)
		}
		g, h := start(t, view.LoadMessages, testkit.Replies{"subscribe": testkit.Raw(messages), "publish": 1})
		testkit.Equal(t, "Wrong", statusAfter(g, time.Second).Wrong, 2)
		testkit.Match(t, "commands", h.server.Received(), "…publish news 1; …publish news 2")
	})
}

func TestAssign(t *testing.T) {
	for want, owners := range map[string][]view.SlotOwner{
		"[{a [0-99]} {b [100-16383]}]":  {owner("b", 100, 16383), owner("a", 0, 99)},
		"[{a [0-16383]}]":               {owner("promoted", 0, 16383)},
		"[{a [0-99]} {#1 [100-16383]}]": {owner("a", 0, 99)},
	} {
		g := Generator{parts: assign([]part{newPart(wholeCluster, time.Time{})}, owners, time.Time{})}
		testkit.Match(t, "Shards", g.Shards(), want)
	}
}

func TestValidateKindAndRate(t *testing.T) {
	for rate, want := range map[int]bool{-1: false, 0: true, 1000: true, 1001: false} {
		testkit.Equal(t, fmt.Sprint(rate, " is valid"), ValidateKindAndRate(view.LoadReads, rate) == nil, want)
	}
	testkit.Match(t, "error", ValidateKindAndRate("scans", 1), `unknown load "scans"…`)
}
