package practice_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/practice/shop"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// failure is a row of the drill in the lab's command language, or another way to lose sentinels.
// The clients write to node-1, and listen to sentinel-1.
type failure struct{ name, commands string }

func (f failure) precedesStart() bool { return strings.HasPrefix(f.name, "no-") }

var commonFailures = []failure{
	{"control", "wait 1s"},
	{"disconnect", "@node-1 CLIENT KILL TYPE normal"},
	{"restart", "stop node-1; wait 500ms; restart node-1"},
	{"kill", "kill node-1"},
	{"power-off", "power-off node-1"},
	{"freeze", "pause node-1"},
	{"isolate", "isolate node-1"},
	{"demote", "isolate node-1; wait 12500ms; heal"},
	{"replica", "kill REPLICA"},
	{"replica-off", "power-off REPLICA"},
	{"replica-isolated", "isolate REPLICA"},
	{"stall", "pause node-1; wait 3s; resume node-1"},
	{"outage", "kill *; wait 20s; restart *"},
	{"no-replica", "kill REPLICA; wait 7s"},
	{"no-seed", "kill node-1; wait 7s; wait-recovered 1m"},
}

var sentinelFailures = []failure{
	{"host", "power-off sentinel-1; power-off node-1"},
	{"all-sentinels-off", "power-off sentinel-1; power-off sentinel-2; power-off sentinel-3"},
	{"sentinel-off", "power-off sentinel-1"},
	{"all-sentinels-dead", "kill sentinel-1; kill sentinel-2; kill sentinel-3"},
	{"all-sentinels-frozen", "pause sentinel-1; pause sentinel-2; pause sentinel-3"},
	{"sentinel-dead", "kill sentinel-1"},
	{"sentinel-frozen", "pause sentinel-1"},
	{"host-frozen", "pause sentinel-1; pause node-1"},
	{"handover", "@sentinel-2 SENTINEL FAILOVER mymaster"},
	{"twice", "@sentinel-2 SENTINEL FAILOVER mymaster; wait 3s; wait-ready 1m; wait 2s; kill master"},
	{"no-sentinel", "power-off sentinel-1; wait 7s"},
}

var clusterFailures = []failure{
	{"power-off-2", "power-off node-2"},
	{"power-off-3", "power-off node-3"},
	{"kill-2", "kill node-2"},
	{"kill-3", "kill node-3"},
	{"handover", "@REPLICA CLUSTER FAILOVER"},
	{"twice", "@REPLICA CLUSTER FAILOVER; wait 3s; wait-ready 1m; wait 2s; kill REPLICA"},
	{"reshard", "open-slot 3300 node-2; move-keys 3300 10; wait 5s; close-slot 3300 node-2"}, // the slot of b
}

// deployment is a topology with the drill's timeouts, and two ways to connect to it.
type deployment struct {
	name        string
	topology    lab.Topology
	failures    []failure
	tags        []string // a hash tag for each master
	ours, plain func(shop.Env) redis.UniversalClient
}

var deployments = []deployment{{
	name:     "sentinel",
	topology: lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "5000"), lab.Set("failover-timeout", "5000")),
	failures: slices.Concat(sentinelFailures, commonFailures),
	tags:     []string{"{b}"},
	ours:     func(env shop.Env) redis.UniversalClient { return redis.NewFailoverClient(env.SentinelOptions()) },
	plain: func(env shop.Env) redis.UniversalClient {
		return redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
		})
	},
}, {
	name:     "cluster",
	topology: lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "5000")),
	failures: slices.Concat(clusterFailures, commonFailures),
	tags:     []string{"{b}", "{c}", "{a}"},
	ours:     func(env shop.Env) redis.UniversalClient { return redis.NewClusterClient(env.ClusterOptions()) },
	plain: func(env shop.Env) redis.UniversalClient {
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: env.Nodes}) // a Dialer would slow its recovery
	},
}}

func TestFailuresIncludeTheDrills(t *testing.T) {
	for _, d := range deployments {
		settings, err := explore.NewSettings(d.topology)
		must(t, err)
		drill := explore.Drill{Settings: settings, WarmUp: time.Second, Timeout: time.Second, Outage: time.Second}
		names, err := drill.Names()
		must(t, err)
		for _, name := range names {
			if !slices.ContainsFunc(d.failures, func(f failure) bool { return f.name == name }) {
				t.Errorf("%s: the drill's failure %s is missing", d.name, name)
			}
		}
	}
}

// TestOptionsAreNoWorseThanDefaults prints both clients' longest outages with -v.
func TestOptionsAreNoWorseThanDefaults(t *testing.T) {
	testset.All.Only(t)
	for _, d := range deployments {
		for i, f := range d.failures {
			t.Run("fresh/"+d.name+"/"+f.name, func(t *testing.T) { d.simulate(t, f, 0) })
			if !f.precedesStart() && testset.Full() && i < testset.SampleSize(1, len(d.failures)) {
				t.Run("hour/"+d.name+"/"+f.name, func(t *testing.T) { d.simulate(t, f, time.Hour) })
			}
			t.Run("redis/"+d.name+"/"+f.name, func(t *testing.T) {
				testset.Release.Only(t)
				testset.Peer(t, "redis-server")
				t.Parallel()
				servers, err := proc.Redis()
				must(t, err)
				d.compare(t, lab.Run(t, d.topology, servers), f, 0, 30*time.Second)
			})
		}
	}
}

func (d deployment) simulate(t *testing.T, f failure, uptime time.Duration) {
	aftermath := time.Duration(testset.SampleSize(30, 180)) * time.Second
	inproc.Simulate(t, d.topology, func(t *testing.T, l *lab.Lab) { d.compare(t, l, f, uptime, aftermath) })
}

// maxLag is for how long in all our client may be down while the default one works.
const maxLag = 3 * time.Second

func (d deployment) compare(t *testing.T, l *lab.Lab, f failure, uptime, aftermath time.Duration) {
	if f.precedesStart() {
		f.play(t, l)
	}
	ours, plain := d.connect(t, l, "client-ours", d.ours, f), d.connect(t, l, "client-plain", d.plain, f)
	writers := slices.Concat(ours, plain)
	for range uptime / time.Minute {
		must(t, l.Do(t.Context(), "wait 1m"))
		for _, w := range writers {
			must(t, w.write(t.Context()))
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var writing sync.WaitGroup
	began := time.Now()
	for _, w := range writers {
		writing.Go(func() { w.keepWriting(ctx, l) })
	}
	if !f.precedesStart() {
		f.play(t, l)
	}
	must(t, l.Clock().Sleep(ctx, aftermath))
	ended := time.Now()
	stop()
	writing.Wait()

	for i, w := range ours {
		lag := w.downtimeBeside(plain[i], began, ended)
		t.Logf("%s: longest outage %.1f s, default client's %.1f s; only ours was down for %.1f s", d.tags[i],
			w.longestOutage(began, ended).Seconds(), plain[i].longestOutage(began, ended).Seconds(), lag.Seconds())
		if lag > maxLag {
			t.Errorf("%s: our client was down for %s while the default one worked, want %s at most", w.key, lag, maxLag)
		}
		must(t, w.write(t.Context()))
		d.masterOf(t, l, w.key).Check(t, w.key, fmt.Sprint(w.count))
	}
}

func (d deployment) masterOf(t *testing.T, l *lab.Lab, key string) *lab.Node {
	sentinels := l.Sentinels()
	switch {
	case len(sentinels) == 0:
		return l.MasterOf(t, key)
	case sentinels[2].State() != lab.StateUp: // then none is
		return l.MustNode("node-1")
	}
	addr, err := sentinels[2].Do(t.Context(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", lab.MyMaster).StringSlice()
	must(t, err)
	nodes := l.Nodes()
	return nodes[slices.IndexFunc(nodes, func(n *lab.Node) bool { return n.Addr() == strings.Join(addr, ":") })]
}

func (f failure) play(t *testing.T, l *lab.Lab) {
	nodes := l.View(t.Context()).Nodes
	replica := nodes[slices.IndexFunc(nodes, func(n lab.NodeView) bool { return n.MasterID == "node-1" })]
	must(t, l.Do(t.Context(), "wait 2s"))
	for command := range strings.SplitSeq(strings.ReplaceAll(f.commands, "REPLICA", replica.ID), "; ") {
		rest, isForNode := strings.CutPrefix(command, "@")
		if !isForNode {
			must(t, l.Do(t.Context(), command))
			continue
		}
		node, rest, _ := strings.Cut(rest, " ")
		var args []any
		for word := range strings.FieldsSeq(rest) {
			args = append(args, word)
		}
		must(t, l.MustNode(node).Do(t.Context(), args...).Err())
	}
}

// connect returns a writer for each master. Chance would decide which sentinel a client listens to, so the others
// refuse its connections until its first write.
func (d deployment) connect(
	t *testing.T, l *lab.Lab, name string, open func(shop.Env) redis.UniversalClient, f failure,
) (writers []*writer) {
	var isChoosing atomic.Bool
	env, dial := shop.Env{MasterName: lab.MyMaster, Sentinels: l.AllSentinelAddrs()}, l.Dialer(name)
	env.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if isChoosing.Load() && slices.Index(env.Sentinels, addr) > 0 {
			return nil, errors.New("the test wants the first sentinel")
		}
		return dial(ctx, network, addr)
	}
	for _, n := range l.Nodes() {
		env.Nodes = append(env.Nodes, n.Addr())
	}
	client := open(env)
	l.Adopt(client)
	for _, tag := range d.tags {
		writers = append(writers, &writer{client: client, key: tag + name})
	}
	if !f.precedesStart() {
		isChoosing.Store(true)
		must(t, writers[0].write(t.Context()))
		isChoosing.Store(false)
	}
	return writers
}

// writer sets one key again and again.
type writer struct {
	client    redis.UniversalClient
	key       string
	count     int
	successes []time.Time // of keepWriting
}

const writeInterval = 100 * time.Millisecond

func (w *writer) write(ctx context.Context) error {
	w.count++
	return w.client.Set(ctx, w.key, w.count, 0).Err()
}

func (w *writer) keepWriting(ctx context.Context, l *lab.Lab) {
	for l.Clock().Sleep(ctx, writeInterval) == nil {
		if w.write(ctx) == nil {
			w.successes = append(w.successes, time.Now())
		}
	}
}

type outage struct{ from, to time.Time }

// outages returns the times in which a writer has missed a write.
func (w *writer) outages(began, ended time.Time) (all []outage) {
	last := began
	for _, at := range append(slices.Clone(w.successes), ended) {
		if at.Sub(last) >= 2*writeInterval {
			all = append(all, outage{last, at})
		}
		last = at
	}
	return all
}

func (w *writer) longestOutage(began, ended time.Time) (longest time.Duration) {
	for _, o := range w.outages(began, ended) {
		longest = max(longest, o.to.Sub(o.from))
	}
	return longest
}

// downtimeBeside returns for how long a writer was down while another one worked.
func (w *writer) downtimeBeside(other *writer, began, ended time.Time) (total time.Duration) {
	for _, o := range w.outages(began, ended) {
		for _, at := range other.successes {
			if at.After(o.from) && at.Before(o.to) {
				total += writeInterval
			}
		}
	}
	return total
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
