package wiretest

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"

	"redislab/node/internal/part/clients/tracking"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// TestCacheIsNeverStale lets a client read through its own cache while another client writes. Once the reply to a write has come, the
// reader must not return the old value any more.
func TestCacheIsNeverStale(t *testing.T) {
	for _, mode := range []string{"on", "on bcast prefix k"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			n := testNode(t)
			addr := n.Addr().String()
			reader, writer := newCachingReader(t, addr, mode), dialCompat(t, addr)
			var wait sync.WaitGroup
			done := make(chan struct{})
			defer wait.Wait()
			wait.Go(func() {
				defer close(done)
				for i := 1; i <= 2000; i++ {
					key := fmt.Sprintf("k%d", i%7)
					writer.step(t, fmt.Sprintf("set %s %d", key, i), nil)
					// The server sends the invalidation of a write before the reply to anything that is asked later.
					reader.lastWritten.Store(key, i)
				}
			})
			for i := 0; ; i++ {
				select {
				case <-done:
					for i := range 14 { // nobody writes any more: each key is read once and then found in the cache
						reader.check(t, fmt.Sprintf("k%d", i%7))
					}
					if reader.hits < 7 {
						t.Error("nothing was ever read from the cache")
					}
					return
				default:
				}
				reader.check(t, fmt.Sprintf("k%d", i%7))
			}
		})
	}
}

// cachingReader is a client with a cache.
type cachingReader struct {
	*compatConn
	cache       map[string]int
	lastWritten sync.Map // key → the value that the writer knows to be written last
	hits        int
}

func newCachingReader(t *testing.T, addr, mode string) *cachingReader {
	c := &cachingReader{compatConn: dialCompat(t, addr), cache: map[string]int{}}
	c.step(t, "hello 3", nil)
	if got := c.step(t, "client tracking "+mode, nil); got != "+ OK\n" {
		t.Fatalf("got %q, want %q", got, "+ OK\n")
	}
	return c
}

// check reads a key and fails if the value is older than the last known write.
func (c *cachingReader) check(t *testing.T, key string) {
	oldest, _ := c.lastWritten.LoadOrStore(key, 0)
	c.ask(t, "ping") // also reads the invalidations that the server has sent before
	value, cached := c.cache[key]
	if cached {
		c.hits++
	} else {
		value, _ = strconv.Atoi(c.ask(t, "get", key))
		c.cache[key] = value
	}
	if value < oldest.(int) {
		t.Fatalf("%s is %d, cached: %v; %d was written before", key, value, cached, oldest)
	}
}

// ask returns the reply to a command. It drops from the cache the keys that the server invalidates in the meantime.
func (c *cachingReader) ask(t *testing.T, argv ...string) string {
	if _, err := c.Write(resp.AppendCommand(nil, argv...)); err != nil {
		t.Fatal(err)
	}
	for {
		v, err := resp.ReadValue(c.r)
		if err != nil {
			t.Fatal(err)
		}
		if v.Kind != resp.Push {
			return v.Text
		}
		for _, key := range v.Items[1].Items {
			delete(c.cache, key.Text)
		}
	}
}

// TestPrefixesCountLikeRedis checks that a client with too many prefixes is evicted, and that another client stays.
func TestPrefixesCountLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--maxmemory-clients", "400000")
		track := func(from, to int) []byte {
			words := []string{"CLIENT", "TRACKING", "ON", "BCAST"}
			for i := range to - from {
				words = append(words, "PREFIX", fmt.Sprintf("user:%d:", from+i))
			}
			return resp.AppendCommand(nil, words...)
		}
		stays, goes := dialCompat(p.t, m.addr), dialCompat(p.t, m.addr)
		if _, err := stays.Write(track(0, 50)); err != nil {
			p.t.Fatal(err)
		}
		p.recordf("%s", stays.step(p.t, "ping", nil))
		m.recordInfoFields("stats", "evicted_clients")
		for from := 0; from < 8000; from += 1000 { // no command is large enough by itself
			_, _ = goes.Write(track(from, from+1000)) // the client may have been evicted already
		}
		m.awaitField("stats", "evicted_clients", "1")
		m.awaitField("clients", "tracking_clients", "1")
		p.recordf("%s", stays.step(p.t, "ping", nil))
	})
}

// TestPrefixOverlapsLikeRedis asks for random prefixes, some of which overlap with each other or with earlier ones.
func TestPrefixOverlapsLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		r := rand.New(rand.NewPCG(12, 13))
		conn := dialCompat(p.t, p.start("m").addr)
		for range 400 {
			var list []string
			for range 1 + r.IntN(4) {
				list = append(list, strconv.FormatInt(r.Int64(), 3)[:2+r.IntN(5)])
			}
			if first, _ := tracking.FirstOverlap(list); first > 0 && first < len(list) {
				continue // Redis replies twice, with the error and with OK
			}
			line := "client tracking on bcast prefix " + strings.Join(list, " prefix ")
			if r.IntN(12) == 0 {
				line = "client tracking off"
			}
			p.recordf("%s: %s", line, conn.step(p.t, line, nil))
		}
		p.recordf("%s", conn.step(p.t, "client trackinginfo", nil))
	})
}

// TestLastTrackingPrefixesOverlap sends prefixes of which the last two overlap. Redis 7.0 replies first with the error and then with OK.
func TestLastTrackingPrefixesOverlap(t *testing.T) {
	conn := dialCompat(t, testNode(t).Addr().String())
	if got := conn.step(t, "client tracking on bcast prefix a prefix b prefix bb", nil); !strings.Contains(got, "'b' overlaps with another provided prefix 'bb'") {
		t.Errorf("got %q, want it to contain %q", got, "'b' overlaps with another provided prefix 'bb'")
	}
	if got := conn.step(t, "client getredir", nil); got != ": -1\n" {
		t.Errorf("the client tracks after the error: %s; want %q", got, ": -1\n")
	}
}

// TestPrefixMemoryLikeRedis compares how much memory the prefixes of a client count for.
func TestPrefixMemoryLikeRedis(t *testing.T) {
	const longTail = "application:orders:region:eu-west:"
	for _, c := range []struct {
		count  int
		format string
	}{
		{100, "user:%d:"}, {1000, "user:%d:"}, {100, "tenant:%d:" + longTail}, {1000, "tenant:%d:" + longTail},
	} {
		t.Run(fmt.Sprintf("%d of %s", c.count, strings.TrimSuffix(c.format, longTail)), func(t *testing.T) {
			each := func(addr string) int {
				admin, conn := dialCompat(t, addr), dialCompat(t, addr)
				id := strings.Trim(conn.step(t, "client id", nil), ": \n")
				size := func() int {
					line := admin.step(t, "client list id "+id, nil)
					return sizeIn(line, "tot-mem") - sizeIn(line, "qbuf") - sizeIn(line, "qbuf-free") - sizeIn(line, "rbs")
				}
				before := size()
				for i := range c.count {
					conn.step(t, "client tracking on bcast prefix "+fmt.Sprintf(c.format, i+c.count), nil)
				}
				return (size() - before) / c.count
			}
			similar := func(_, a, b string) bool {
				x, _ := strconv.Atoi(a)
				y, _ := strconv.Atoi(b)
				return x > 0 && y > x*3/4 && y < x*5/4
			}
			said := recording.Open(t)
			said.Same = similar
			want := said.Answer("bytes for each", func() string { return strconv.Itoa(each(redisPeer(t, t.TempDir()))) })
			if got := strconv.Itoa(each(testNode(t).Addr().String())); !similar("", want, got) {
				t.Errorf("a prefix counts for %s bytes, with Redis for %s", got, want)
			}
		})
	}
}

// TestManyPrefixes adds so many prefixes that comparing each one with all others would exceed the time limit of the test.
func TestManyPrefixes(t *testing.T) {
	testset.All.Only(t)
	const count = 200_000
	conn := newCachingReader(t, testNode(t).Addr().String(), "on bcast prefix x")
	track := func(from, to int) string {
		words := []string{"client", "tracking", "on", "bcast"}
		for i := from; i < to; i++ {
			words = append(words, "prefix", fmt.Sprintf("user:%d:", i))
		}
		return conn.ask(t, words...)
	}
	for _, got := range []string{track(0, count/2), track(count/2, count)} {
		if got != "OK" {
			t.Fatalf("got %q, want %q", got, "OK")
		}
	}
	if got := track(count-1, count+1); !strings.Contains(got, "overlaps") {
		t.Errorf("a prefix for the second time: %s; want it to contain %q", got, "overlaps")
	}
	conn.cache["user:123456:name"], conn.cache["other"] = 1, 1
	conn.ask(t, "mset", "user:123456:name", "2", "other", "2")
	conn.ask(t, "ping") // also reads the invalidations that the server has sent before
	if len(conn.cache) != 1 || conn.cache["other"] != 1 {
		t.Errorf("after a write the cache has %v, want only other = 1", conn.cache)
	}
}
