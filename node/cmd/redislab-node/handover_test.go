package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/engine/config"
	"redislab/node/testkit/testcert"
	"redislab/node/testkit/testset"
)

var rollingGap = flag.Duration("rolling", 0, "how long a pod is away in TestRollingUpdate; the default is 3s")

// shardArgs returns the directives that matter in docker/kubernetes, with a password.
func shardArgs() []string {
	return []string{"--cluster-enabled", "yes", "--cluster-node-timeout", "5000", "--cluster-allow-replica-migration", "no",
		"--appendonly", "yes", "--requirepass", "secret", "--masterauth", "secret"}
}

func mustParse(t *testing.T, args []string) *config.Set {
	t.Helper()
	set, _, err := parseConfig(args)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func startInProcess(t *testing.T, args []string) *node.Node {
	t.Helper()
	n, err := node.Start(t.Context(), node.Config{Logger: slog.New(slog.DiscardHandler), Args: append([]string{"--dir", t.TempDir()}, args...)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop(context.Background()) })
	return n
}

// pollUntil calls try until it returns nil. It returns the last error if that takes too long.
func pollUntil(try func() error) error {
	ticks := time.NewTicker(20 * time.Millisecond)
	defer ticks.Stop()
	for deadline := time.Now().Add(3 * testTimeout); ; <-ticks.C {
		if err := try(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

// securedCluster is a cluster with a password and only TLS.
type securedCluster struct {
	t *testing.T
	clusterPlan
	args  map[string][]string // by address
	nodes map[string]*node.Node
}

func startSecuredCluster(t *testing.T, masters, replicas int) *securedCluster {
	t.Helper()
	ca := testcert.New(t)
	pair := ca.Issue("server")
	c := &securedCluster{t: t, args: map[string][]string{}, nodes: map[string]*node.Node{}}
	for range masters * (1 + replicas) {
		port := freePort(t)
		addr := "127.0.0.1:" + port
		c.addrs = append(c.addrs, addr)
		c.args[addr] = append(shardArgs(), "--bind", "127.0.0.1", "--port", "0", "--tls-port", port, "--cluster-port", freePort(t),
			"--tls-cluster", "yes", "--tls-replication", "yes", "--tls-cert-file", pair.Cert, "--tls-key-file", pair.Key, "--tls-ca-cert-file", ca.File,
			"--repl-diskless-sync-delay", "0", "--shutdown-timeout", "0")
		c.nodes[addr] = startInProcess(t, c.args[addr])
	}
	c.masterCount, c.dial = masters, c.handover(c.addrs[0]).dial
	if err := c.create(t.Context()); err != nil {
		t.Fatal(err)
	}
	for i, replica := range c.addrs[masters:] {
		c.await(func() error { return inSyncWith(c.clusterPlan, replica, c.addrs[i%masters]) })
	}
	return c
}

// inSyncWith returns an error unless a replica has its master's data, and the master knows the replica.
func inSyncWith(p clusterPlan, replica, master string) error {
	r, err := p.queryNode(replica, 0)
	if err != nil {
		return err
	}
	defer r.Close()
	m, err := p.queryNode(master, 0)
	if err != nil {
		return err
	}
	defer m.Close()
	info, err := r.do("INFO", "replication")
	if seen := m.knownNodes[r.self.id]; seen.masterID != m.self.id || seen.failed || !strings.Contains(info.Text, "master_link_status:up") {
		return errors.Join(err, fmt.Errorf("%s is not in sync with %s", replica, master))
	}
	return nil
}

func (c *securedCluster) await(try func() error) {
	c.t.Helper()
	if err := pollUntil(try); err != nil {
		c.t.Fatal(err)
	}
}

func (c *securedCluster) handover(addr string) *handover {
	h := newHandover(mustParse(c.t, c.args[addr]))
	c.t.Cleanup(h.yieldTurn)
	return h
}

// connectTo connects to a node until the test ends.
func (c *securedCluster) connectTo(addr string) *clusterMember {
	c.t.Helper()
	n, err := c.queryNode(addr, 0)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { n.Close() })
	return n
}

func (c *securedCluster) send(addr string, words ...string) {
	c.t.Helper()
	if _, err := c.connectTo(addr).do(words...); err != nil {
		c.t.Fatal(err)
	}
}

// runHandOver runs the program, and returns what it printed and its exit status.
func runHandOver(t *testing.T, args ...string) (string, int) {
	cmd, out := serverCommand(t, t.TempDir(), append([]string{"--hand-over"}, args...)...)
	if err := cmd.Run(); cmd.ProcessState == nil {
		return err.Error(), -1
	}
	return out.String(), cmd.ProcessState.ExitCode()
}

// failoverDroppingConn counts the CLUSTER FAILOVER commands of a hand-over. The replica gets a PING instead, so it replies and doesn't take over.
type failoverDroppingConn struct {
	net.Conn
	count *int
}

func (l failoverDroppingConn) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("FAILOVER")) {
		*l.count++
		b = []byte("PING\r\n")
	}
	return l.Conn.Write(b)
}

func (c *securedCluster) handoverLosingFailovers(addr string, count *int) *handover {
	h := c.handover(addr)
	h.dial = func(addr string) (*client, error) {
		conn, err := c.dial(addr)
		if err == nil {
			conn.Conn = failoverDroppingConn{conn.Conn, count}
		}
		return conn, err
	}
	return h
}

// TestHandOver uses one cluster for all of its parts, because making one takes seconds.
func TestHandOver(t *testing.T) {
	t.Parallel()
	c := startSecuredCluster(t, 3, 1)
	if out, status := runHandOver(t, c.args[c.addrs[3]]...); status != 0 || out != "Nothing to do: this node is a replica.\n" {
		t.Errorf("a replica: status %d, %s", status, out)
	}
	c.checkTurns()
	c.checkRetry()

	var all sync.WaitGroup
	for i, master := range c.addrs[:3] {
		id := c.connectTo(master).self.id
		all.Go(func() {
			if out, status := runHandOver(t, c.args[master]...); status != 0 || out != "Handed over to "+c.addrs[i+3]+".\n" {
				t.Errorf("shard %d: status %d, %s", i, status, out)
			}
			for _, addr := range c.addrs {
				n, err := c.queryNode(addr, 0)
				if err != nil {
					t.Error(err)
					continue
				}
				n.Close()
				if e := n.knownNodes[id]; e.masterID == "" || e.hasSlots {
					t.Errorf("after the hand-over, %s sees %s as %+v", addr, master, e)
				}
			}
		})
	}
	all.Wait()
}

// checkTurns checks that a master waits while another one hands over, and no longer.
func (c *securedCluster) checkTurns() {
	for _, order := range [][]int{{0, 1}, {1, 0}} { // either has the lower ID
		var byFirst, bySecond int
		first, second := c.handoverLosingFailovers(c.addrs[order[0]], &byFirst), c.handoverLosingFailovers(c.addrs[order[1]], &bySecond)
		now := time.Now()
		c.await(func() error { return stepUntilAsked(first, now, &byFirst, 1) })
		c.await(func() error { // a busy machine can make the first master look disconnected for a moment
			bySecond, second.failoverAcceptedAt = 0, time.Time{}
			if _, err := second.step(now); bySecond != 0 {
				return fmt.Errorf("two masters hand over at once: %v", err)
			}
			return nil
		})
		if lower := c.connectTo(second.masterAddr).self.id < c.connectTo(first.masterAddr).self.id; (second.turnSubscription != nil) != lower {
			c.t.Errorf("the master that waits has the lower ID: %t; it keeps its claim: %t", lower, second.turnSubscription != nil)
		}
		first.yieldTurn()
		c.await(func() error { return stepUntilAsked(second, now, &bySecond, 1) })
		second.yieldTurn()
	}
}

func stepUntilAsked(h *handover, now time.Time, count *int, want int) error {
	if outcome, err := h.step(now); *count != want {
		return fmt.Errorf("the replica was asked %d times, want %d: %s%v", *count, want, outcome, err)
	}
	return nil
}

// checkRetry checks that a replica is asked again, but not before it can start another election, and that waiting has an end.
func (c *securedCluster) checkRetry() {
	var count int
	h, began := c.handoverLosingFailovers(c.addrs[0], &count), time.Now()
	for _, at := range []struct {
		after time.Duration
		asked int
		claim bool
	}{{0, 1, true}, {4 * time.Second, 1, true}, {6 * time.Second, 1, false}, {24 * time.Second, 1, false}, {26 * time.Second, 2, true}} {
		c.await(func() error { return stepUntilAsked(h, began.Add(at.after), &count, at.asked) })
		if (h.turnSubscription != nil) != at.claim {
			c.t.Errorf("after %v, that the master claims the turn should be %t", at.after, at.claim)
		}
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	cancel()
	if _, err := h.run(ctx); err == nil || !strings.Contains(err.Error(), "gave up: the replica has not taken over") {
		c.t.Errorf("at the end of its patience: %v", err)
	}
}

// TestHandOverChoosesAReplica takes a master's replicas away in different ways.
func TestHandOverChoosesAReplica(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	c := startSecuredCluster(t, 1, 2)
	master, one, other := c.addrs[0], c.addrs[1], c.addrs[2]
	choice := func(want string) {
		t.Helper()
		me, h := c.connectTo(master), c.handover(master)
		c.await(func() error {
			best, got, err := h.bestReplica(me)
			if best != nil {
				got = best.RemoteAddr().String()
				best.Close()
			}
			if got = fmt.Sprint(got, " ", err); !strings.Contains(got, want) {
				return fmt.Errorf("the choice is %q, want %q", got, want)
			}
			return nil
		})
	}
	for _, pair := range [][2]string{{one, other}, {other, one}} {
		c.send(pair[0], "CLIENT", "PAUSE", "600000", "WRITE") // it falls behind
		c.send(master, "INCR", "n")
		choice(pair[1])
		c.send(pair[0], "CLIENT", "UNPAUSE")
	}
	c.send(other, "CONFIG", "SET", "cluster-replica-no-failover", "yes")
	c.send(one, "CONFIG", "SET", "masterauth", "wrong")
	c.send(one, "CLIENT", "KILL", "TYPE", "master")
	choice(one + ": the replica is not in sync")
	if err := c.nodes[one].Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	choice("Nothing to do: this master has no replica that can take over.")
}

func TestNothingToHandOver(t *testing.T) {
	t.Parallel()
	at := func(more ...string) []string {
		return append([]string{"--bind", "127.0.0.1", "--port", freePort(t)}, more...)
	}
	single, empty := at("--requirepass", "secret"), at("--cluster-enabled", "yes", "--cluster-port", freePort(t))
	startInProcess(t, single)
	startInProcess(t, empty)
	for _, c := range []struct {
		args   []string
		status int
		want   string
	}{
		{at(), 0, "Nothing to do: no server listens at 127.0.0.1:"},
		{single, 0, "Nothing to do: this server is not a node of a cluster."},
		{empty, 0, "Nothing to do: this master has no slots."},
		{slices.Concat(single, []string{"--requirepass", "wrong"}), 1, "WRONGPASS"},
	} {
		if out, status := runHandOver(t, c.args...); status != c.status || !strings.Contains(out, c.want) {
			t.Errorf("%q: status %d, %s", c.args, status, out)
		}
	}
}

func TestClientAddress(t *testing.T) {
	for addr, want := range map[string]string{"10.0.0.1:1@2": "10.0.0.1:1", "fd00::1:6379@16379": "[fd00::1]:6379", "": ":"} {
		if got := clientAddress(nodeLine{addr: addr}); got != want {
			t.Errorf("%q: %q, want %q", addr, got, want)
		}
	}
}

// pods are processes that stand for the pods of docker/kubernetes: each keeps its name and its data, and gets a new address when it starts.
type pods struct {
	t             *testing.T
	port, busPort string
	dirs          map[string]string

	mu      sync.Mutex
	starts  int
	ips     map[string]string
	running map[string]*exec.Cmd
}

func podName(shard, ordinal int) string { return fmt.Sprintf("shard-%d-%d", shard+1, ordinal) }

// resolve replaces the name in NAME:PORT with that pod's address.
func (p *pods) resolve(addr string) string {
	name, _, _ := strings.Cut(addr, ":")
	p.mu.Lock()
	defer p.mu.Unlock()
	if ip, ok := p.ips[name]; ok {
		return ip + ":" + p.port
	}
	return addr
}

func (p *pods) args(name string) []string {
	ip, _, _ := strings.Cut(p.resolve(name), ":")
	return append(shardArgs(), "--bind", ip, "--bind-source-addr", ip, "--port", p.port, "--cluster-port", p.busPort,
		"--cluster-announce-hostname", name, "--cluster-preferred-endpoint-type", "hostname")
}

func (p *pods) start(name string) error {
	p.mu.Lock()
	p.starts++
	p.ips[name] = fmt.Sprintf("127.0.1.%d", p.starts)
	p.mu.Unlock()
	cmd, _ := serverCommand(p.t, p.dirs[name], p.args(name)...)
	if err := cmd.Start(); err != nil {
		return err
	}
	p.t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running[name] = cmd
	return nil
}

// replace does to a pod what a StatefulSet does in a rolling update.
func (p *pods) replace(cluster clusterPlan, name, sibling string, hook bool) error {
	if hook {
		began := time.Now()
		out, status := runHandOver(p.t, p.args(name)...)
		p.t.Logf("%s, after %.1f s: %s", name, time.Since(began).Seconds(), strings.TrimSpace(out))
		if status != 0 {
			return fmt.Errorf("%s: the hook ended with status %d", name, status)
		}
	}
	p.mu.Lock()
	cmd := p.running[name]
	p.mu.Unlock()
	defer time.AfterFunc(testTimeout, func() { _ = cmd.Process.Kill() }).Stop() // the grace period
	if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, cmd.Stdout)
	}
	<-time.After(*rollingGap) // part of what is measured: the time until the new pod runs
	if err := p.start(name); err != nil {
		return err
	}
	// A master that returns before a failover gives its sibling a full sync.
	return errors.Join(awaitShard(cluster, name, sibling), awaitShard(cluster, sibling, name))
}

// awaitShard waits until the cluster is ok for a node, and its shard is a master and a replica in sync. It also waits for the
// append-only file that a replica writes after a full sync: until that is done, Redis refuses to shut down.
func awaitShard(cluster clusterPlan, name, sibling string) error {
	return pollUntil(func() error {
		if err := inSyncWith(cluster, name, sibling); err != nil && inSyncWith(cluster, sibling, name) != nil {
			return err
		}
		n, err := cluster.queryNode(name, 0)
		if err != nil {
			return err
		}
		defer n.Close()
		if info, err := n.do("INFO", "persistence"); !strings.Contains(info.Text, "aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0") {
			return errors.Join(err, fmt.Errorf("%s is writing its append-only file", name))
		}
		return checkAgreement([]*clusterMember{n})
	})
}

// startPods starts the six pods and their keeper.
func startPods(t *testing.T) (*pods, clusterPlan) {
	p := &pods{t: t, port: freePort(t), busPort: freePort(t), dirs: map[string]string{}, ips: map[string]string{}, running: map[string]*exec.Cmd{}}
	set := mustParse(t, shardArgs())
	cluster := clusterPlan{masterCount: 3, dial: func(name string) (*client, error) { return login(set, p.resolve(name)) }}
	for i := range 6 {
		name := podName(i%3, i/3)
		cluster.addrs, p.dirs[name] = append(cluster.addrs, name), t.TempDir()
		if err := p.start(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := cluster.create(t.Context()); err != nil {
		t.Fatal(err)
	}
	var keeper sync.WaitGroup
	keeper.Go(func() { cluster.maintain(t.Context()) })
	t.Cleanup(keeper.Wait)
	for shard := range 3 {
		if err := awaitShard(cluster, podName(shard, 1), podName(shard, 0)); err != nil {
			t.Fatal(err)
		}
	}
	return p, cluster
}

// client returns a go-redis client with the default options. It finds pods by their names.
func (p *pods) client() *redis.ClusterClient {
	c := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: []string{podName(0, 0) + ":" + p.port, podName(1, 0) + ":" + p.port, podName(2, 0) + ":" + p.port}, Password: "secret",
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, p.resolve(addr))
		},
	})
	p.t.Cleanup(func() { c.Close() })
	return c
}

// writeLog is what a client saw of its writes.
type writeLog struct {
	acknowledged []string
	failed       map[string]int // by error
	longest      time.Duration  // between two acknowledgements
}

// writeKeys writes a new key to one shard every 5 ms, until ctx ends.
func writeKeys(ctx context.Context, c *redis.ClusterClient, tag string) writeLog {
	log, last := writeLog{failed: map[string]int{}}, time.Now()
	ticks := time.NewTicker(5 * time.Millisecond)
	defer ticks.Stop()
	for i := 0; ctx.Err() == nil; i++ {
		key := fmt.Sprint(tag, i)
		err := c.Set(context.Background(), key, i, 0).Err()
		log.longest = max(log.longest, time.Since(last))
		if err != nil {
			log.failed[err.Error()]++
		} else {
			log.acknowledged, last = append(log.acknowledged, key), time.Now()
		}
		<-ticks.C
	}
	return log
}

// TestRollingUpdate plays two rolling updates of docker/kubernetes, all shards at once, and logs what a client notices. In the first one
// the masters are replaced last. In the second one, if they have handed over, they are replaced first.
func TestRollingUpdate(t *testing.T) {
	if *rollingGap == 0 {
		testset.Release.Only(t) // it takes minutes and needs the addresses 127.0.1.x
		*rollingGap = 3 * time.Second
	}
	t.Run("with", func(t *testing.T) { playRollingUpdates(t, true) })
	t.Run("without", func(t *testing.T) { playRollingUpdates(t, false) })
}

func playRollingUpdates(t *testing.T, hook bool) {
	p, cluster := startPods(t)
	c, logs := p.client(), make([]writeLog, 3)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var writers sync.WaitGroup
	for shard, tag := range []string{"{b}", "{c}", "{a}"} { // slots 3300, 7365 and 15495
		writers.Go(func() { logs[shard] = writeKeys(ctx, c, tag) })
	}
	for range 2 {
		var sets sync.WaitGroup
		for shard := range 3 {
			sets.Go(func() {
				for _, ordinal := range []int{1, 0} {
					if err := p.replace(cluster, podName(shard, ordinal), podName(shard, 1-ordinal), hook); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		sets.Wait()
	}
	stop()
	writers.Wait()
	reportWrites(t, p.client(), logs, hook)
}

func reportWrites(t *testing.T, c *redis.ClusterClient, logs []writeLog, hook bool) {
	var acknowledged, lost, failed int
	var longest time.Duration
	for _, log := range logs {
		if len(log.acknowledged) == 0 {
			t.Fatalf("no write was acknowledged: %v", log.failed)
		}
		found, err := c.Exists(t.Context(), log.acknowledged...).Result()
		if err != nil {
			t.Fatal(err)
		}
		acknowledged, lost, longest = acknowledged+len(log.acknowledged), lost+len(log.acknowledged)-int(found), max(longest, log.longest)
		for _, text := range slices.Sorted(maps.Keys(log.failed)) {
			t.Logf("%d times: %s", log.failed[text], text)
			failed += log.failed[text]
		}
	}
	t.Logf("%d acknowledged writes, %d lost; %d failed commands; the longest time without a write to a shard was %.2f s",
		acknowledged, lost, failed, longest.Seconds())
	if hook && lost+failed > 0 {
		t.Error("the client noticed the update")
	}
}
