package inproc_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

type clientDialer = func(ctx context.Context, network, addr string) (net.Conn, error)

// labVerdict keeps the failures and the log that a lab gives its test.
type labVerdict struct {
	testing.TB
	failures, log string
}

func (v *labVerdict) Failed() bool                      { return v.failures != "" }
func (v *labVerdict) Log(args ...any)                   { v.log += fmt.Sprintln(args...) }
func (v *labVerdict) Errorf(format string, args ...any) { v.failures += fmt.Sprintf(format, args...) }

func verdictOf(t *testing.T, topology lab.Topology, body func(*labVerdict, *lab.Lab)) (v *labVerdict) {
	inproc.Bubble(t, func(t *testing.T) {
		v = &labVerdict{TB: t}
		body(v, lab.Run(v, topology, inproc.Sim()))
	})
	return v
}

// clientMakers returns a constructor for each kind of client that Adopt connects.
func clientMakers() map[string]func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
	plain := func(addr string, minIdle int, dial clientDialer) *redis.Client {
		return redis.NewClient(&redis.Options{Addr: addr, MinIdleConns: minIdle, Dialer: dial, MaxRetries: -1})
	}
	makers := map[string]func(string, int, clientDialer) redis.UniversalClient{
		"plain": func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
			return plain(addr, minIdle, dial)
		},
		"private-wrapper": func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
			return privateWrapper{plain(addr, minIdle, dial)}
		},
		"clone": func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
			return plain(addr, minIdle, dial).WithTimeout(time.Second).WithTimeout(2 * time.Second)
		},
		"ring": func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
			addrs := map[string]string{"a": addr}
			return redis.NewRing(&redis.RingOptions{Addrs: addrs, MinIdleConns: minIdle, Dialer: dial})
		},
		"cluster": func(addr string, minIdle int, dial clientDialer) redis.UniversalClient {
			slots := func(context.Context) ([]redis.ClusterSlot, error) {
				return []redis.ClusterSlot{{End: 16383, Nodes: []redis.ClusterNode{{Addr: addr}}}}, nil
			}
			o := &redis.ClusterOptions{ClusterSlots: slots, MinIdleConns: minIdle, Dialer: dial}
			return redis.NewClusterClient(o)
		},
	}
	if isOldestClient {
		delete(makers, "clone")
	}
	return makers
}

type (
	privateClient  interface{ redis.UniversalClient }
	privateWrapper struct{ privateClient }
)

func TestAdoptedClientSendsNothingToARealServerAtItsPort(t *testing.T) {
	server := inproc.Run(t, lab.Single()).Master(t)
	for kind, newClient := range clientMakers() {
		for _, minIdle := range []int{0, 4} {
			t.Run(fmt.Sprint(kind, ",", minIdle), func(t *testing.T) {
				inproc.Simulate(t, lab.Single().WithPorts(server.Port()), func(t *testing.T, l *lab.Lab) {
					c := newClient(l.Master(t).Addr(), minIdle, nil)
					time.Sleep(time.Millisecond) // the pool fills
					l.Adopt(c)
					for range 8 {
						testkit.Must(t, c.Incr(t.Context(), "visits").Err())
						time.Sleep(time.Millisecond)
					}
					l.Master(t).Check(t, "visits", "8")
				})
			})
		}
	}
	testkit.Equal(t, "the real server has the key", server.Exists("visits"), false)
}

func TestPoolWithTLSMayFillBeforeAdopt(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), MinIdleConns: 2, TLSConfig: l.TLSConfig()})
		time.Sleep(time.Millisecond)
		l.Adopt(c)
		testkit.Must(t, c.Ping(t.Context()).Err())
	}, lab.WithTLS())
}

func TestSimulatedTestHoldsItsPorts(t *testing.T) {
	for _, text := range []string{"sentinel", "cluster", "one-to-one ips=own"} {
		topology, err := lab.ParseTopology(text)
		testkit.Must(t, err)
		var runs [2][]string
		for i := range runs {
			inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
				server, err := l.Listen("shop")
				testkit.Must(t, err)
				runs[i] = append(runs[i], server.Addr().String())
				for _, n := range l.Nodes() {
					runs[i] = append(runs[i], fmt.Sprint("127.0.0.1:", n.Port()))
				}
				for _, addr := range runs[i] {
					if other, err := net.Listen("tcp", addr); err == nil {
						t.Errorf("%s: another server can have %s", text, addr)
						testkit.Must(t, other.Close())
					}
				}
			})
		}
		testkit.Equal(t, "addresses of the second run", runs[1], runs[0])
	}
}

func TestForgottenAdoptFailsTheTest(t *testing.T) {
	failsWith(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
		defer func() { _ = c.Close() }()
		c.Get(t.Context(), "price")
	}, "outside the simulated network. Pass it to l.Adopt")
}

func TestFailoverClientWithoutTheDialerFailsTheTest(t *testing.T) {
	failsWith(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		o := defaultFailoverOptions(l)
		o.Dialer = nil
		c := redis.NewFailoverClient(o)
		l.Adopt(c)
		t.Log(c.Get(t.Context(), "price").Err())
	}, `A failover client needs the option Dialer: l.Dialer("client")`, "(in simulated time, a failover client needs")
}

func TestAdoptRefusesATypeThatItCannotConnect(t *testing.T) {
	failsWith(t, lab.Single(), func(_ *testing.T, l *lab.Lab) {
		l.Adopt(wrappedClient{})
	}, "outside_dials_test.go:", "can't adopt this inproc_test.wrappedClient", "Pass the *redis.Client")
}

func TestProductionDialerFailsTheTest(t *testing.T) {
	dialers := map[string]clientDialer{
		"wraps-its-conn": func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, addr)
			return struct{ net.Conn }{conn}, err
		},
		"drops-its-context": func(_ context.Context, network, addr string) (net.Conn, error) {
			return net.Dial(network, addr)
		},
	}
	for kind, newClient := range clientMakers() {
		for name, dial := range dialers {
			v := verdictOf(t, lab.Single(), func(v *labVerdict, l *lab.Lab) {
				c := newClient(l.Master(v).Addr(), 0, dial)
				l.Adopt(c)
				c.Get(v.Context(), "price")
			})
			want := "outside_dials_test.go:…: the adopted client dials outside the simulated network. …no Dialer…"
			testkit.Match(t, kind+" whose dialer "+name, v.failures, want)
		}
	}
}

func TestVerdictOnAnAdoptedClient(t *testing.T) {
	plain := func(addr string, dial clientDialer) redis.UniversalClient {
		return redis.NewClient(&redis.Options{Addr: addr, Dialer: dial})
	}
	for name, c := range map[string]struct {
		open func(l *lab.Lab, node string) redis.UniversalClient
		want string
	}{
		"default address": {
			func(*lab.Lab, string) redis.UniversalClient { return plain("", nil) },
			"…dials localhost:6379, which is none of the lab's…",
		},
		"a node's name": {
			func(*lab.Lab, string) redis.UniversalClient { return plain("node-1", nil) }, "…dials node-1, which…",
		},
		"slip in its name": {
			func(l *lab.Lab, node string) redis.UniversalClient { return plain(node, l.Dialer("orders")) },
			`…can't dial: a client's name is "client" or starts with "client-", unlike "orders"`,
		},
		"failover cluster without the dialer": {
			func(l *lab.Lab, _ string) redis.UniversalClient {
				o := defaultFailoverOptions(l)
				o.Dialer = nil
				return redis.NewFailoverClusterClient(o)
			},
			"…A failover client needs the option Dialer…",
		},
		"failover client of dead sentinels": {
			func(l *lab.Lab, _ string) redis.UniversalClient { return newClientOfKind(l, "failover") }, "",
		},
		"dead node": {
			func(_ *lab.Lab, node string) redis.UniversalClient { return plain(node, nil) }, "",
		},
		"dialer of the backend": {
			func(l *lab.Lab, node string) redis.UniversalClient {
				return plain("redis:6379", func(ctx context.Context, _, _ string) (net.Conn, error) {
					return l.Backend().Dial(ctx, "client", node)
				})
			}, "",
		},
		"dialer that fails on purpose": {
			func(_ *lab.Lab, node string) redis.UniversalClient {
				return plain(node, func(context.Context, string, string) (net.Conn, error) {
					return nil, errors.New("down")
				})
			}, "",
		},
	} {
		v := verdictOf(t, lab.Sentinel(1, 1), func(v *labVerdict, l *lab.Lab) {
			client := c.open(l, l.Master(v).Addr())
			l.Adopt(client)
			for _, n := range l.Nodes() {
				testkit.Must(v.TB, n.Kill())
			}
			client.Get(v.Context(), "price")
		})
		testkit.Match(t, "failures with "+name, v.failures, c.want)
	}
}

func TestRingNeedsEachShardInTheLab(t *testing.T) {
	v := verdictOf(t, lab.Single(), func(v *labVerdict, l *lab.Lab) {
		shards := map[string]string{"a": l.Master(v).Addr(), "b": "cache:6380"}
		ring := redis.NewRing(&redis.RingOptions{Addrs: shards, Dialer: l.Dialer("client")})
		l.Adopt(ring)
		for key := range 10 {
			ring.Get(v.Context(), fmt.Sprint(key))
		}
	})
	testkit.Match(t, "failures", v.failures, "…dials cache:6380, which is none of the lab's…")
}

func TestClientThatMissesTheLabGetsAWarning(t *testing.T) {
	const childEnvVar = "TEST_MISSES_THE_LAB"
	if os.Getenv(childEnvVar) == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), childEnvVar+"=1")
		out, err := cmd.CombinedOutput()
		testkit.Must(t, err)
		const want = `…dials cache:6379…answered "redis: nil"…answered "ERR unknown command…`
		testkit.Match(t, "output", strings.ReplaceAll(string(out), "\n", " "), want)
		return
	}
	inproc.Run(t, lab.Single()).Adopt(redis.NewClient(&redis.Options{Addr: "cache:6379"})) // it sends nothing
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		wrongName, wrongAddr := defaultFailoverOptions(l), defaultFailoverOptions(l)
		wrongName.MasterName, wrongAddr.SentinelAddrs = "shop", []string{l.Master(t).Addr()}
		for _, o := range []*redis.FailoverOptions{wrongName, wrongAddr} {
			c := redis.NewFailoverClient(o)
			l.Adopt(c)
			c.Get(t.Context(), "price")
		}
	})
}

func TestFailureNamesAClusterClientsDialer(t *testing.T) {
	v := verdictOf(t, lab.Cluster(3, 0), func(v *labVerdict, l *lab.Lab) {
		c := newClientOfKind(l, "cluster")
		l.Adopt(c)
		testkit.Must(v.TB, l.MasterOf(v, "k").Kill())
		v.Errorf("%v", c.Get(v.Context(), "k").Err())
	})
	testkit.Match(t, "log", v.log, "…this cluster client has a Dialer…remove the option…")
}

func TestFailoverClientKeepsItsTLSConfig(t *testing.T) {
	body := func(t *testing.T, l *lab.Lab) {
		ping := func(config *tls.Config, isCluster bool) error {
			c := redis.NewUniversalClient(&redis.UniversalOptions{
				MasterName: lab.MyMaster, Addrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
				TLSConfig: config, RouteRandomly: isCluster, MaxRetries: -1,
			})
			l.Adopt(c)
			return c.Ping(t.Context()).Err()
		}
		wrong := l.TLSConfig()
		wrong.ServerName = "shop.invalid"
		for _, isCluster := range []bool{false, true} {
			testkit.Must(t, ping(l.TLSConfig(), isCluster))
			testkit.Equal(t, "it works with another server name", ping(wrong, isCluster) == nil, false)
		}
		testkit.Must(t, ping(nil, false))
	}
	inproc.Simulate(t, lab.Sentinel(1, 1), body, lab.WithTLS())
}

func TestFailoverClientKeepsItsDialTimeout(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		o := defaultFailoverOptions(l)
		o.DialTimeout, o.MaxRetries = 20*time.Second, -1
		dials := 0
		c := redis.NewFailoverClient(o)
		c.AddHook(dialCounter{&dials})
		l.Adopt(c)
		testkit.Must(t, l.Cut("client", "node-1"))
		time.AfterFunc(8*time.Second, func() { testkit.Must(t, l.Heal()) })
		testkit.Must(t, c.Ping(t.Context()).Err())
		testkit.Equal(t, "dials", dials, 1)
	})
}
