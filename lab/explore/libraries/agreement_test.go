package libraries

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// situation is a row of the README's table: a fault that strikes node-1, which is the master of the key.
type situation struct {
	topology, fault string
	commands        string
	isInSample      bool // all clients recover in seconds
}

func (s situation) name() string { return s.topology + "/" + s.fault }

// killBusy has enough writers to fail as many dials as go-redis's pool is large, before the election. That size
// depends on the number of CPUs.
const killBusy = "kill-busy"

var situations = []situation{
	{"single", "restart", "kill node-1; wait 5s; restart node-1", true},
	{"single", "stall", "pause node-1; wait 12s; resume node-1", false},
	{"single", "power-cycle", "power-off node-1; wait 12s; power-on node-1", false},
	{"sentinel", "kill", "kill node-1", true},
	{"sentinel", "freeze", "pause node-1", false},
	{"sentinel", "power-off", "power-off node-1", false},
	{"sentinel", "host-off", "power-off sentinel-1; power-off node-1", false},
	{"sentinel", "host-frozen", "pause sentinel-1; pause node-1", false},
	{"sentinel", "no-sentinels", "kill sentinel-1; kill sentinel-2; kill sentinel-3; kill node-1", false},
	{"cluster", "kill-idle", "kill node-1; wait-recovered 1m", true},
	{"cluster", killBusy, "kill node-1", false},
	{"cluster", "freeze", "pause node-1", false},
	{"cluster", "power-off", "power-off node-1", false},
}

func (s situation) layout() lab.Topology {
	switch s.topology {
	case "sentinel":
		return lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "3000"), lab.Set("failover-timeout", "5000"))
	case "cluster":
		return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "3000"))
	}
	return lab.Single()
}

// keyOnNode1 is in slot 3300.
const keyOnNode1 = "b"

type writeFunc func(context.Context) error

// shippedClients are the table's columns. On real Redis, they use nothing of the lab but its addresses.
var shippedClients = []struct {
	name string
	open func(*testing.T, *lab.Lab) writeFunc
}{
	{"go-redis", openDefaultGoRedis},
	{"go-redis with our options", openOurGoRedis},
	{"rueidis", openDefaultRueidis},
}

func isSimulated(l *lab.Lab) bool { return l.Backend().Capabilities().SimulatedTime }

// firstSentinel decides which sentinel a client listens to. That one tells it about the others.
func firstSentinel(l *lab.Lab) []string { return l.AllSentinelAddrs()[:min(1, len(l.Sentinels()))] }

func adoptAsWriter(l *lab.Lab, c redis.UniversalClient) writeFunc {
	l.Adopt(c)
	return func(ctx context.Context) error { return c.Set(ctx, keyOnNode1, "tea", 0).Err() }
}

func openDefaultGoRedis(_ *testing.T, l *lab.Lab) writeFunc {
	o := &redis.UniversalOptions{Addrs: nodeAddrs(l)}
	if len(l.Sentinels()) > 0 {
		o.Addrs, o.MasterName = firstSentinel(l), lab.MyMaster
		if isSimulated(l) {
			o.Dialer = l.Dialer(lab.ClientEnd)
		}
	}
	return adoptAsWriter(l, redis.NewUniversalClient(o))
}

// openOurGoRedis uses the options of exercises/PRACTICE.md.
func openOurGoRedis(_ *testing.T, l *lab.Lab) writeFunc {
	o := &redis.UniversalOptions{
		Addrs: nodeAddrs(l), ContextTimeoutEnabled: true, ReadTimeout: time.Second, DialerRetries: 1,
	}
	if len(l.Sentinels()) == 0 && len(o.Addrs) > 1 {
		cluster := o.Cluster()
		cluster.DialTimeout, cluster.ClusterStateReloadInterval = time.Second, time.Second
		return adoptAsWriter(l, redis.NewClusterClient(cluster))
	}
	dial := new(net.Dialer).DialContext
	if isSimulated(l) {
		dial = l.Dialer(lab.ClientEnd)
	}
	o.MaxRetries = -1
	o.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return dial(ctx, network, addr)
	}
	if len(l.Sentinels()) > 0 {
		o.Addrs, o.MasterName = firstSentinel(l), lab.MyMaster
	}
	return adoptAsWriter(l, redis.NewUniversalClient(o))
}

func openDefaultRueidis(t *testing.T, l *lab.Lab) writeFunc {
	o := rueidisOptions(l, lab.ClientEnd)
	if len(l.Sentinels()) > 0 {
		o.InitAddress = firstSentinel(l)
	}
	if !isSimulated(l) {
		o.DialCtxFn = nil
	}
	c, err := rueidis.NewClient(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return func(ctx context.Context) error {
		return c.Do(ctx, c.B().Set().Key(keyOnNode1).Value("tea").Build()).Error()
	}
}

// The limits of the classes of recovery, from the fault on.
const (
	maxSeconds  = 25 * time.Second
	maxRecovery = 180 * time.Second
)

// experience is what a client has met from a fault until its first successful write.
type experience struct {
	outage time.Duration
	kinds  map[string][]time.Duration // of the calls that ended in each kind of error
}

func (e experience) recovery() string {
	switch {
	case e.outage < maxSeconds:
		return "seconds"
	case e.outage < maxRecovery:
		return "a minute"
	}
	return "never"
}

func (e experience) String() string {
	return fmt.Sprintf("%.1f s %v", e.outage.Seconds(), slices.Sorted(maps.Keys(e.kinds)))
}

// lastingKindsNotIn leaves out the errors that chance decides: those of a moment, such as CLUSTERDOWN during an
// election, and the last of one call's many tries.
func (e experience) lastingKindsNotIn(other experience) (kinds []string) {
	for kind, calls := range e.kinds {
		var lasted time.Duration
		for _, d := range calls {
			lasted += d
		}
		if other.kinds[kind] == nil && len(calls) >= 3 && lasted > max(2*time.Second, e.outage/3) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

func writeUntilSuccess(ctx context.Context, write writeFunc) experience {
	ctx, cancel := context.WithTimeout(ctx, maxRecovery)
	defer cancel()
	e, began := experience{kinds: map[string][]time.Duration{}}, time.Now()
	for ctx.Err() == nil {
		tried := time.Now()
		err := write(ctx)
		if err == nil || ctx.Err() != nil {
			break
		}
		time.Sleep(100 * time.Millisecond)
		e.kinds[kindOf(err)] = append(e.kinds[kindOf(err)], time.Since(tried))
	}
	e.outage = time.Since(began)
	return e
}

func kindOf(err error) string {
	if reply, ok := rueidis.IsRedisErr(err); ok {
		code, _, _ := strings.Cut(reply.Error(), " ")
		return code
	}
	if errors.Is(err, rueidis.ErrClosing) { // a race decides whether a call gets this or net.ErrClosed
		return "closed"
	}
	return lab.ErrorKind(err)
}

// play returns each client's experience. The clients write from the first "wait" on, or after the last command.
func (s situation) play(t *testing.T, l *lab.Lab) []experience {
	do := func(commands ...string) {
		for _, command := range commands {
			if err := l.Do(t.Context(), command); err != nil {
				t.Error(err)
			}
		}
	}
	var writes []writeFunc
	for _, c := range shippedClients {
		write := c.open(t, l)
		if err := write(t.Context()); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		writes = append(writes, write)
	}
	do("wait-ready 1m", "wait 2s")
	fault, repair, hasRepair := strings.Cut(s.commands, "; wait ")
	do(strings.Split(fault, "; ")...)
	all := make([]experience, len(writes))
	var clients sync.WaitGroup
	for i, write := range writes {
		clients.Go(func() { all[i] = writeUntilSuccess(t.Context(), write) })
		if s.fault == killBusy {
			for range 3 * runtime.GOMAXPROCS(0) {
				clients.Go(func() { writeUntilSuccess(t.Context(), write) })
			}
		}
	}
	if hasRepair {
		do(strings.Split("wait "+repair, "; ")...)
	}
	clients.Wait()
	if isSimulated(l) {
		l.Settle(t) // rueidis's Close would wait for the lock of a reconnect
		do("wait 1m")
	}
	return all
}

// knownDifference stands in a cell between the simulated recovery and another one on real Redis.
const knownDifference = "; on Redis, "

// documentedRecovery returns the cells of a situation's row in the README.
func (s situation) documentedRecovery(t *testing.T) []string {
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(readme)) {
		cells := strings.Split(strings.Trim(line, "| \r\n"), " | ")
		if cells[0] == "`"+s.name()+"`" && len(cells) > len(shippedClients) {
			return cells[len(cells)-len(shippedClients):]
		}
	}
	t.Fatalf("README.md has no row for %s", s.name())
	return nil
}

// TestSimulatedTimeAgreesWithRedis plays only a sample on real Redis, except in the test set release.
func TestSimulatedTimeAgreesWithRedis(t *testing.T) {
	for _, s := range situations {
		var simulated []experience
		t.Run(s.name()+"/simulated", func(t *testing.T) {
			inproc.Simulate(t, s.layout(), func(t *testing.T, l *lab.Lab) { simulated = s.play(t, l) })
			for i, cell := range s.documentedRecovery(t) {
				want, _, _ := strings.Cut(cell, knownDifference)
				if e := simulated[i]; e.recovery() != want {
					t.Errorf("%s: %v, but the README says %q", shippedClients[i].name, e, want)
				}
			}
		})
		if simulated == nil || !s.isInSample && !testset.Release.Runs() {
			continue
		}
		t.Run(s.name()+"/redis", func(t *testing.T) {
			testset.Peer(t, "redis-server")
			t.Parallel()
			servers, err := proc.Redis()
			if err != nil {
				t.Fatal(err)
			}
			cells := s.documentedRecovery(t)
			for i, e := range s.play(t, lab.Run(t, s.layout(), servers)) {
				compare(t, shippedClients[i].name, cells[i], simulated[i], e)
			}
		})
	}
}

func compare(t *testing.T, client, cell string, simulated, onRedis experience) {
	t.Logf("%s: simulated %v, on Redis %v", client, simulated, onRedis)
	both := strings.Split(cell, knownDifference)
	if want := both[len(both)-1]; onRedis.recovery() != want {
		t.Errorf("%s: the recovery on Redis is %q, but the README says %q", client, onRedis.recovery(), want)
	}
	if kinds := append(simulated.lastingKindsNotIn(onRedis), onRedis.lastingKindsNotIn(simulated)...); len(kinds) > 0 {
		t.Errorf("%s: only one run had the errors %v", client, kinds)
	}
}
