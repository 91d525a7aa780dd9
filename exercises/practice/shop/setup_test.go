package shop

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/sweep"
)

// withLab runs a test in simulated time. With REDISLAB_BACKEND=redis, it runs on the redis-server on your PATH.
func withLab(t *testing.T, topology lab.Topology, test func(t *testing.T, l *lab.Lab)) {
	t.Helper()
	switch backend := os.Getenv("REDISLAB_BACKEND"); backend {
	case "", "sim":
		inproc.Simulate(t, topology, test)
	case "redis":
		servers, err := proc.Redis()
		noError(t, "starting Redis", err)
		test(t, lab.Run(t, topology, servers))
	default:
		t.Fatalf("REDISLAB_BACKEND=%s: these tests run on sim or redis", backend)
	}
}

func isOnRealRedis() bool { return os.Getenv("REDISLAB_BACKEND") == "redis" }

// sweepOptions go to every sweep. For example, sweep.KeepGoing() would show all cases that fail.
var sweepOptions []sweep.Option

// sweepLab runs a test once for each fault at each command of its operation, until one case fails.
func sweepLab(t *testing.T, topology lab.Topology, test sweep.Body) {
	t.Helper()
	switch {
	case t.Failed():
	case isOnRealRedis():
		t.Log("not swept: in real time, a sweep would take minutes")
	default:
		t.Run("sweep", func(t *testing.T) { inproc.Sweep(t, topology, test, sweepOptions...) })
	}
}

// sentinelLab is a master with two replicas and three sentinels, which replace a master after two seconds.
func sentinelLab() lab.Topology {
	return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000"))
}

// clusterLab is three masters with a replica each, which replace a master after two seconds.
func clusterLab() lab.Topology { return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")) }

// labEnv returns the configuration of one instance of the shop. Faults know the instance by its name.
func labEnv(t *testing.T, l *lab.Lab, name string) Env {
	env := Env{MasterName: lab.MyMaster, Sentinels: l.AllSentinelAddrs(), Dialer: l.Dialer(name)}
	env.CloseAtExit = func(c io.Closer) {
		if client, ok := c.(redis.UniversalClient); ok {
			l.Adopt(client)
		} else {
			t.Cleanup(func() { _ = c.Close() })
		}
	}
	for _, n := range l.Nodes() {
		if !n.Spec().Sentinel {
			env.Nodes = append(env.Nodes, n.Addr())
		}
	}
	env.Master, env.Replicas = env.Nodes[0], env.Nodes[1:]
	return env
}

// sweptEnv returns the configuration of the instance that a sweep's faults strike.
func sweptEnv(t *testing.T, l *lab.Lab, c *sweep.Case) Env {
	env := labEnv(t, l, sweep.ClientName)
	env.Dialer = c.Dialer()
	return env
}

// mustDo runs a command of the test's own on a node.
func mustDo(t *testing.T, n *lab.Node, command ...any) {
	t.Helper()
	noError(t, fmt.Sprint(command[0], " on ", n.ID()), n.Do(t.Context(), command...).Err())
}

// note adds what the test does to the story of a failure, which otherwise has only faults and the shop's commands.
func note(l *lab.Lab, format string, args ...any) {
	l.Note("", lab.EventTestStep, fmt.Sprintf(format, args...), nil)
}

// cancelAfter plays a caller who goes away.
func cancelAfter(l *lab.Lab, d time.Duration, cancel context.CancelFunc) {
	time.AfterFunc(d, func() {
		note(l, "the caller cancels its context")
		cancel()
	})
}

// ageKeys shortens the life of all keys by d, which is quicker than to wait.
func ageKeys(t *testing.T, l *lab.Lab, d time.Duration) {
	t.Helper()
	note(l, "keys expire as if %s had passed", d)
	master := l.Master(t)
	for _, key := range master.Keys() {
		ttl := master.TTL(key)
		if ttl > 0 {
			mustDo(t, master, "PEXPIRE", key, (ttl - d).Milliseconds())
		}
	}
}

// refuseWrites makes a master answer all writes with an error, until the result is called.
func refuseWrites(t *testing.T, l *lab.Lab, master *lab.Node) (accept func()) {
	t.Helper()
	l.Note("", lab.EventFault, master.ID()+" refuses writes", nil)
	mustDo(t, master, "CONFIG", "SET", "min-replicas-to-write", 9)
	return func() {
		note(l, "%s accepts writes again", master.ID())
		mustDo(t, master, "CONFIG", "SET", "min-replicas-to-write", 0)
	}
}

// longestWait returns the longest outage that a contract covers. In real time, that would take too long.
func longestWait() time.Duration {
	if isOnRealRedis() {
		return 30 * time.Second
	}
	return 10*time.Minute - 10*time.Second
}

// atOnce runs a call in many instances of the shop, over slow links so that their commands interleave.
// It returns how many calls have returned nil.
func atOnce(t *testing.T, l *lab.Lab, instances int, call func(env Env, i int) error) int {
	l.Delay("client-crowd", "master", 2*time.Millisecond)
	var calls sync.WaitGroup
	var successes atomic.Int64
	for i := range instances {
		env := labEnv(t, l, "client-crowd")
		calls.Go(func() {
			if call(env, i) == nil {
				successes.Add(1)
			}
		})
	}
	calls.Wait()
	return int(successes.Load())
}

// killAndReplaceMaster kills the master once its replicas have all data, and waits for the sentinels to replace it.
func killAndReplaceMaster(t *testing.T, l *lab.Lab) (old *lab.Node) {
	t.Helper()
	noError(t, "waiting for the replicas", l.WaitReady(t.Context()))
	old = l.Master(t)
	old.Kill()
	_, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr())
	noError(t, "waiting for the failover", err)
	return old
}

// awaitBothReplicas waits until writes reach them. After a first sync, real Redis may hold writes back for a second.
func awaitBothReplicas(t *testing.T, l *lab.Lab) {
	t.Helper()
	master := l.Master(t).Client()
	worksWithin(t, time.Minute, "replication", func() error {
		pipe := master.Pipeline()
		pipe.Publish(t.Context(), "warm-up", "")
		pipe.Do(t.Context(), "WAIT", 2, 0)
		_, err := pipe.Exec(t.Context())
		return err
	})
}

// sentinelInUse returns the sentinel that the shop listens to, or else the first one.
func sentinelInUse(t *testing.T, l *lab.Lab) *lab.Node {
	for _, sentinel := range l.Sentinels() {
		listeners, _ := sentinel.Do(t.Context(), "CLIENT", "LIST", "TYPE", "pubsub").Text()
		if listeners != "" {
			return sentinel
		}
	}
	return l.Sentinels()[0]
}

// noError ends the test if something that must work has failed.
func noError(t *testing.T, what string, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

// timingTolerance returns by how much a call may miss a time limit.
func timingTolerance() time.Duration {
	if isOnRealRedis() {
		return time.Second
	}
	return 10 * time.Millisecond
}

// returnsWithin calls f and returns its error. It ends the test if f takes longer than limit.
func returnsWithin(t *testing.T, limit time.Duration, what string, f func() error) error {
	t.Helper()
	result := make(chan error, 1)
	go func() { result <- f() }()
	select {
	case err := <-result:
		return err
	case <-time.After(limit + timingTolerance()):
		t.Fatalf("%s has not returned after %s", what, limit)
		return nil
	}
}

// worksWithin calls f until it returns nil. It ends the test if that takes longer than limit.
func worksWithin(t *testing.T, limit time.Duration, what string, f func() error) {
	t.Helper()
	var lastError atomic.Pointer[error]
	hasWorked := make(chan struct{})
	go func() {
		for err := f(); err != nil; err = f() {
			lastError.Store(&err)
			if t.Context().Err() != nil {
				return
			}
			time.Sleep(100 * time.Millisecond)
		}
		close(hasWorked)
	}()
	select {
	case <-hasWorked:
	case <-time.After(limit + timingTolerance()):
		if err := lastError.Load(); err != nil {
			t.Fatalf("%s doesn't work within %s: %v", what, limit, *err)
		}
		t.Fatalf("%s doesn't work within %s: the call has not returned", what, limit)
	}
}

// connectionSpy counts what an instance of the shop does with its connections.
type connectionSpy struct {
	dials, writes atomic.Int64       // so far
	open, reading atomic.Int64       // now
	onRead        func(reply string) // runs before the shop gets the bytes; may be nil
}

// spyOnConnections makes env's dialer count the connections to some addresses, or to all if it gets none.
func spyOnConnections(env *Env, addrs ...string) *connectionSpy {
	spy, dial := new(connectionSpy), env.Dialer
	env.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil || len(addrs) > 0 && !slices.Contains(addrs, addr) {
			return conn, err
		}
		spy.dials.Add(1)
		spy.open.Add(1)
		return &spiedConn{Conn: conn, spy: spy}, nil
	}
	return spy
}

type spiedConn struct {
	net.Conn
	spy      *connectionSpy
	isClosed atomic.Bool
}

func (c *spiedConn) Read(p []byte) (int, error) {
	c.spy.reading.Add(1)
	defer c.spy.reading.Add(-1)
	n, err := c.Conn.Read(p)
	if c.spy.onRead != nil {
		c.spy.onRead(string(p[:n]))
	}
	return n, err
}

func (c *spiedConn) Write(p []byte) (int, error) {
	c.spy.writes.Add(1)
	return c.Conn.Write(p)
}

func (c *spiedConn) Close() error {
	if !c.isClosed.Swap(true) {
		c.spy.open.Add(-1)
	}
	return c.Conn.Close()
}
