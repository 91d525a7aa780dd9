package clients

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/part/fleet"
)

// balancedConnLifetime is how long a load keeps a connection to a balancer, which spreads connections and not commands. One lasting
// connection would hide what the many connections of a real application meet.
const balancedConnLifetime = 500 * time.Millisecond

// Client returns a new client of the type that suits the shard, and closes it with the generator. If reads is set, the client asks replicas.
func (h loadHost) Client(s load.Shard, reads bool) (c redis.UniversalClient) {
	o, p := h.observer, h.observer.part
	groups := dataGroups(p.fleet.Plan())
	switch i := slices.IndexFunc(groups, func(g dataGroup) bool { return g.shard.Name == s.Name }); {
	case i < 0:
		c = h.clusterClient(reads)
	case i == 0 && p.faults.EndpointAddr() != "":
		c = o.EndpointClient(func(options *redis.Options) {
			options.PoolSize, options.Dialer = simPoolSize, forLoad(p.OwnDialer(o.clientName))
			if p.faults.Endpoint.Settings().Setting(backend.EndpointSetting) == "any-master" {
				options.ConnMaxLifetime = balancedConnLifetime
			}
		})
	case groups[i].Name != "":
		c = h.sentinelClient(groups[i], reads)
	default:
		nodes := groups[i].Nodes
		if reads {
			slices.Reverse(nodes)
		}
		c = o.Client(p.fleet.Node(nodes[0]), func(options *redis.Options) {
			options.PoolSize, options.Dialer = simPoolSize, asLab(options.Dialer) // see sentinelClient for the size
		})
	}
	context.AfterFunc(h.life, func() { _ = c.Close() }) // the lab may have closed it
	return c
}

// stepTimeout limits a load's dials and look-ups: otherwise an outage would last longer for it than for others. It ends just after the
// request that it serves, so that the two never expire at the same instant.
const stepTimeout = load.RequestTimeout + time.Millisecond

// forLoad returns a dialer of the lab's own that gives up after stepTimeout.
func forLoad(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, stepTimeout)
		defer cancel()
		return asLab(dial)(ctx, network, addr)
	}
}

func (h loadHost) servers(nodes []*fleet.Node) goredis.Servers {
	return func() (all []*redis.Options) {
		for _, n := range nodes {
			o := h.observer.part.ClientOptions(n, h.observer.clientName)
			o.ReadTimeout, o.Dialer = stepTimeout, adopt.WithoutLocks(forLoad(o.Dialer))
			all = append(all, o)
		}
		return all
	}
}

func (h loadHost) sentinelClient(g dataGroup, reads bool) *redis.Client {
	o, p := h.observer, h.observer.part
	master := p.fleet.Node(g.Nodes[0])
	sentinels := slices.DeleteFunc(p.fleet.Sentinels(), func(n *fleet.Node) bool { return !slices.Contains(g.Sentinels, n.ID()) })
	if !p.fleet.Capabilities().SimulatedTime {
		return o.FailoverClient(g.Name, func(fo *redis.FailoverOptions) {
			fo.ReplicaOnly, fo.ReadTimeout = reads, load.RequestTimeout
			fo.SentinelAddrs, fo.SentinelPassword = lists.Map(sentinels, (*fleet.Node).Addr), fleet.PasswordOf(sentinels)
			fo.Dialer = asLab(fo.Dialer)
			fo.PoolSize = simPoolSize // after that many failed dials, go-redis dials only once per real second
		})
	}
	d := &goredis.SentinelDialer{
		Sentinels: h.servers(sentinels), Name: g.Name, Replicas: reads,
		DialNode: o.DialHook(asLab(p.OwnDialer(o.clientName))),
	}
	if !reads {
		h.Go(func() { d.Watch(h.life) })
	}
	options := h.observer.part.ClientOptions(master, o.clientName)
	options.Dialer, options.ReadTimeout = d.Dial, load.RequestTimeout
	c := redis.NewClient(options)
	c.AddHook(failoverHook{o})
	c.AddHook(callHook{p, "FailoverClient"})
	return closeWithLab(p, c)
}

func (h loadHost) clusterClient(reads bool) *redis.ClusterClient {
	p := h.observer.part
	isLarge := len(p.fleet.Nodes()) > largeClusterSize
	c := h.observer.ClusterClient(func(co *redis.ClusterOptions) {
		co.ReadOnly, co.RouteRandomly, co.ReadTimeout, co.Dialer = reads, reads, load.RequestTimeout, forLoad(co.Dialer)
		if co.PoolSize = simPoolSize; isLarge {
			goredis.WithSmallPools(co)
			goredis.WithRareReloads(co)
		}
		if p.fleet.Capabilities().SimulatedTime {
			goredis.WithRepeatableRouting(co, h.servers(p.fleet.SeedNodes()))
		}
		if len(co.Addrs) == 0 {
			for _, m := range p.fleet.SeedNodes() {
				co.Addrs, co.Password = append(co.Addrs, m.Addr()), m.Password()
			}
		}
	})
	if isLarge || slices.ContainsFunc(p.fleet.Nodes(), (*fleet.Node).IsOnKubernetes) { // go-redis 9.7 would keep dialling a replaced pod
		goredis.ReloadAfterFailures(c)
	}
	return c
}

// largeClusterSize is the number of nodes above which the clients of a load save memory: there is one for each master.
const largeClusterSize = 30
