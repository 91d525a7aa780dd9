package sentinel

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/resp"
)

// recording is what listen has recorded.
type recording struct {
	mu        sync.Mutex
	at        map[string]map[string][]time.Time // by hello or the pinged node, and by sentinel
	last      string                            // hello
	malformed string                            // a hello without exactly eight fields
	oldest    time.Duration                     // greatest age of the INFO
	fresh     bool                              // the INFO was refreshed while listen was running
}

const recordedTrafficVal kit.Key[*recording] = "overheard"

const (
	hello       = "hello"
	minGapCount = 3 // number of intervals needed to judge a rhythm
)

// minGap returns the least time between two hellos of a sentinel, or between its pings to a node.
func minGap(what string) time.Duration {
	if what == hello {
		return 1900 * time.Millisecond
	}
	return 450 * time.Millisecond
}

// gaps returns the intervals at which a sentinel was heard. It ignores immediate repetitions, because a sentinel that waits for a reply
// repeats its message at every tick.
func (h *recording) gaps(what, sentinel string) []time.Duration {
	at := h.at[what][sentinel]
	var all []time.Duration
	for i := 1; i < len(at); i++ {
		if gap := at[i].Sub(at[i-1]); gap > minGap(what)/2 {
			all = append(all, gap)
		}
	}
	slices.Sort(all)
	return all
}

// recordTraffic records what the sentinels send: their hellos on the master, and their pings to the master and a replica. It also records
// how old their INFO gets.
func recordTraffic(ctx context.Context, r *kit.Run) error {
	h := &recording{at: map[string]map[string][]time.Time{hello: {}, node1: {}, node2: {}}}
	recordedTrafficVal.Set(r, h)
	during, end := context.WithCancel(ctx)
	var work sync.WaitGroup
	defer work.Wait()
	defer end() // also closes the connections
	record := func(node string, note func(resp.Value), command ...string) error {
		c, err := r.Wire(during, node)
		if err != nil {
			return err
		}
		if _, err := c.Do(command...); err != nil {
			return err
		}
		work.Go(func() {
			defer c.Close()
			for {
				v, err := c.Read()
				if err != nil {
					return
				}
				h.mu.Lock()
				note(v)
				h.mu.Unlock()
			}
		})
		return nil
	}
	if err := record(node1, func(v resp.Value) { h.hello(r, v) }, "SUBSCRIBE", "__sentinel__:hello"); err != nil {
		return err
	}
	for _, node := range []string{node1, node2} {
		from, err := linksTo(ctx, r, node, cmdLink)
		if err != nil {
			return err
		}
		if err := record(node, func(v resp.Value) { h.ping(node, from, v.Text) }, "MONITOR"); err != nil {
			return err
		}
	}
	return h.sampleInfo(ctx, r)
}

// hello records a message of the channel. Its fields are the sentinel's ip, port, run ID and epoch, and the master's name, ip, port
// and epoch.
func (h *recording) hello(r *kit.Run, v resp.Value) {
	words := v.Strings()
	if len(words) != 3 || words[0] != "message" {
		return
	}
	f := strings.Split(words[2], ",")
	if len(f) != 8 {
		h.malformed = words[2]
		return
	}
	h.last = words[2]
	id := expect.NodeAt(r, f[0]+":"+f[1])
	h.at[hello][id] = append(h.at[hello][id], r.Lab.Clock().Now())
}

// ping records a line of MONITOR such as: 1700000000.123456 [0 127.0.0.1:52400] "PING"
func (h *recording) ping(node string, from map[string][]link, line string) {
	head, what, ok := strings.Cut(line, "] ")
	if !ok || !strings.EqualFold(what, `"PING"`) {
		return
	}
	stamp, addr, ok := strings.Cut(head, " [0 ")
	at, err := strconv.ParseFloat(stamp, 64)
	if !ok || err != nil {
		return
	}
	for id, links := range from {
		if slices.ContainsFunc(links, func(c link) bool { return c.addr == addr }) {
			h.at[node][id] = append(h.at[node][id], time.UnixMicro(int64(at*1e6)))
		}
	}
}

// hasEnoughSamples reports whether each sentinel was heard often enough to judge its rhythm.
func (h *recording) hasEnoughSamples() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for what := range h.at {
		for _, s := range []string{s1, s2, s3} {
			if len(h.gaps(what, s)) < minGapCount {
				return false
			}
		}
	}
	return true
}

// sampleInfo reads info-refresh repeatedly for longer than one INFO period, until INFO has been refreshed at least once and each sentinel
// was heard often enough. It gives up after a minute, because on a busy machine everything is slow.
func (h *recording) sampleInfo(ctx context.Context, r *kit.Run) error {
	long := infoPeriod
	if r.Simulated() {
		long = 3 * infoPeriod
	}
	clock := r.Lab.Clock()
	began, before := clock.Now(), time.Duration(0)
	for {
		f, err := masterFields(ctx, r, s1)
		if err != nil {
			return err
		}
		age, err := time.ParseDuration(f["info-refresh"] + "ms")
		if err != nil {
			return err
		}
		h.oldest = max(h.oldest, age)
		h.fresh = h.fresh || age < before
		before = age
		since := clock.Now().Sub(began)
		if since >= long && h.fresh && h.hasEnoughSamples() || since >= time.Minute {
			return nil
		}
		if err := r.Sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}
