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

// trafficRecording is what recordTraffic has recorded.
type trafficRecording struct {
	mu               sync.Mutex
	messageTimes     map[string]map[string][]time.Time // by hello or the pinged node, and by sentinel
	lastHello        string                            // hello
	malformedHello   string                            // a hello without exactly eight fields
	maxInfoAge       time.Duration                     // greatest age of the INFO
	wasInfoRefreshed bool                              // the INFO was refreshed while recordTraffic was running
}

const recordedTrafficVal kit.Key[*trafficRecording] = "overheard"

const (
	helloTrafficKey    = "hello"
	minIntervalSamples = 3 // number of intervals needed to judge a rhythm
)

// minMessageInterval returns the least time between two hellos of a sentinel, or between its pings to a node.
func minMessageInterval(what string) time.Duration {
	if what == helloTrafficKey {
		return 1900 * time.Millisecond
	}
	return 450 * time.Millisecond
}

// intervals returns the intervals at which a sentinel was heard. It ignores immediate repetitions, because a sentinel that waits for a reply
// repeats its message at every tick.
func (h *trafficRecording) intervals(what, sentinel string) []time.Duration {
	at := h.messageTimes[what][sentinel]
	var all []time.Duration
	for i := 1; i < len(at); i++ {
		if gap := at[i].Sub(at[i-1]); gap > minMessageInterval(what)/2 {
			all = append(all, gap)
		}
	}
	slices.Sort(all)
	return all
}

// recordTraffic records what the sentinels send: their hellos on the master, and their pings to the master and a replica. It also records
// how old their INFO gets.
func recordTraffic(ctx context.Context, r *kit.Run) error {
	h := &trafficRecording{messageTimes: map[string]map[string][]time.Time{helloTrafficKey: {}, node1: {}, node2: {}}}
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
	if err := record(node1, func(v resp.Value) { h.recordHello(r, v) }, "SUBSCRIBE", "__sentinel__:hello"); err != nil {
		return err
	}
	for _, node := range []string{node1, node2} {
		from, err := linksTo(ctx, r, node, commandLinkKind)
		if err != nil {
			return err
		}
		if err := record(node, func(v resp.Value) { h.recordPing(node, from, v.Text) }, "MONITOR"); err != nil {
			return err
		}
	}
	return h.sampleInfo(ctx, r)
}

// recordHello records a message of the channel. Its fields are the sentinel's ip, port, run ID and epoch, and the master's name, ip, port
// and epoch.
func (h *trafficRecording) recordHello(r *kit.Run, v resp.Value) {
	words := v.Strings()
	if len(words) != 3 || words[0] != "message" {
		return
	}
	f := strings.Split(words[2], ",")
	if len(f) != 8 {
		h.malformedHello = words[2]
		return
	}
	h.lastHello = words[2]
	id := expect.NodeAt(r, f[0]+":"+f[1])
	h.messageTimes[helloTrafficKey][id] = append(h.messageTimes[helloTrafficKey][id], r.Lab.Clock().Now())
}

// recordPing records a line of MONITOR such as: 1700000000.123456 [0 127.0.0.1:52400] "PING"
func (h *trafficRecording) recordPing(node string, from map[string][]link, line string) {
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
			h.messageTimes[node][id] = append(h.messageTimes[node][id], time.UnixMicro(int64(at*1e6)))
		}
	}
}

// hasEnoughSamples reports whether each sentinel was heard often enough to judge its rhythm.
func (h *trafficRecording) hasEnoughSamples() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for what := range h.messageTimes {
		for _, s := range []string{sentinel1, sentinel2, sentinel3} {
			if len(h.intervals(what, s)) < minIntervalSamples {
				return false
			}
		}
	}
	return true
}

// sampleInfo reads info-refresh repeatedly for longer than one INFO period, until INFO has been refreshed at least once and each sentinel
// was heard often enough. It gives up after a minute, because on a busy machine everything is slow.
func (h *trafficRecording) sampleInfo(ctx context.Context, r *kit.Run) error {
	long := infoPeriod
	if r.Simulated() {
		long = 3 * infoPeriod
	}
	clock := r.Lab.Clock()
	began, before := clock.Now(), time.Duration(0)
	for {
		f, err := sentinelMasterFields(ctx, r, sentinel1)
		if err != nil {
			return err
		}
		age, err := time.ParseDuration(f["info-refresh"] + "ms")
		if err != nil {
			return err
		}
		h.maxInfoAge = max(h.maxInfoAge, age)
		h.wasInfoRefreshed = h.wasInfoRefreshed || age < before
		before = age
		since := clock.Now().Sub(began)
		if since >= long && h.wasInfoRefreshed && h.hasEnoughSamples() || since >= time.Minute {
			return nil
		}
		if err := r.Sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}
