package lab

import (
	"cmp"
	"context"
	"net"
	"runtime"
	"slices"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/say"
	"redislab/lab/view"
)

// ClientOptions returns go-redis options for a client of the node. end is the client's name on the lab's network: ClientEnd, or a name
// that starts with "client-". The client doesn't retry, so its first answer counts. It obeys contexts and, besides HELLO, sends only what
// the caller asks for. It waits as long for an answer as go-redis does by default.
//
// The options have the password that the node has started with, or the one that has been saved in its file since.
func (n *Node) ClientOptions(end string) *redis.Options { return n.clientOptions(end, n.password()) }

func (n *Node) clientOptions(end, password string) *redis.Options {
	return goredis.WithMinimalOptions(&redis.Options{
		Addr:                  n.Addr(),
		Password:              password,
		Dialer:                n.lab.dialerFollowing(end, n),
		MaxRetries:            -1,
		ContextTimeoutEnabled: true,
		PoolSize:              n.lab.poolSize(),
	})
}

// simPoolSize is the size of connection pools in simulated time. It is larger than the number of goroutines in any test, so that no client
// has to wait for a connection: go-redis waits with a timer that it reuses for the next client of the process, and using a timer of one
// synctest bubble in another is fatal. Connections are made only when needed, but the size has a price: each client fills a channel of
// this length, and a failover client does so for each question to a sentinel.
const simPoolSize = 1_000

// poolSize returns the PoolSize for a client's options; 0 means go-redis's default.
func (l *Lab) poolSize() int {
	if l.backend.Capabilities().SimulatedTime {
		return simPoolSize
	}
	return 0
}

// Client returns a go-redis client of the node. Without options, it returns the same client for as long as the node lives. With options,
// it returns a new client, made from ClientOptions as opts change them. The lab closes both.
func (n *Node) Client(opts ...func(*redis.Options)) *redis.Client {
	if len(opts) > 0 {
		return closeWithLab(n.lab, n.lab.withCallHook(redis.NewClient(withOptions(n.ClientOptions(ClientEnd), opts))))
	}
	n.loan.noteCaller()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.client == nil {
		o := n.clientOptions(ClientEnd, n.passwordAtStart())
		o.CredentialsProvider = func() (user, password string) { return "", n.password() }
		o.Dialer = n.loan.dialer(o.Dialer)
		if n.spec.Cluster { // MoveSlots may use a connection for each open slot
			o.PoolSize = cmp.Or(o.PoolSize, max(maxOpenSlots, 10*runtime.GOMAXPROCS(0)))
		}
		n.client = closeWithLab(n.lab, n.lab.withCallHook(redis.NewClient(o)))
	}
	return n.client
}

// resetClients forgets the cached client and the lab's own connection: they ended with the node's life.
func (n *Node) resetClients() {
	n.mu.Lock()
	c := n.client
	n.client = nil
	n.mu.Unlock()
	if c != nil {
		n.lab.life.CloseEarly(c)
	}
	n.lab.poller.Reset(partNode{n})
}

// Info returns one section of INFO as the node's client sees it; "" asks for the default sections.
func (n *Node) Info(ctx context.Context, section string) (map[string]string, error) {
	var sections []string
	if section != "" {
		sections = append(sections, section)
	}
	text, err := n.Client().Info(ctx, sections...).Result()
	if err != nil {
		return nil, say.Errorf("node %s: INFO %s: %w", "%s：INFO %s：%w", n.spec.ID, section, err)
	}
	return view.ParseInfo(text), nil
}

// Role returns the role that the node itself reports.
func (n *Node) Role(ctx context.Context) (Role, error) {
	info, err := n.Info(ctx, "replication")
	if err != nil {
		return "", err
	}
	return view.RoleOf(info["role"]), nil
}

// SentinelClient returns a new go-redis client of a sentinel. The lab closes it.
func (n *Node) SentinelClient() *redis.SentinelClient {
	c := redis.NewSentinelClient(n.ClientOptions(ClientEnd))
	c.AddHook(callHook{n.lab, n.Addr()})
	return closeWithLab(n.lab, c)
}

// AllSentinelAddrs returns the addresses of all sentinels, dead ones too, as the configuration of a service has them.
//
//	shop := Open(redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs()}))
func (l *Lab) AllSentinelAddrs() []string { return lists.Map(l.Sentinels(), (*Node).Addr) }

// SentinelAddrs returns the addresses of the sentinels that are running. Give a service [Lab.AllSentinelAddrs] instead, or it never meets
// a dead sentinel when it starts.
func (l *Lab) SentinelAddrs() []string {
	return lists.Map(lists.Filter(l.Sentinels(), (*Node).isRunning), (*Node).Addr)
}

// FailoverOptions returns options for a go-redis FailoverClient with the given name on the lab's network. The client is told only the
// sentinels that are running. It doesn't retry, so its first answer counts, as with ClientOptions. To start as a service would, set
// SentinelAddrs to [Lab.AllSentinelAddrs]. The passwords of nodes and sentinels are as in [Node.ClientOptions].
func (l *Lab) FailoverOptions(end, master string) *redis.FailoverOptions {
	addrs := l.SentinelAddrs()
	if l.inBubble() && len(addrs) > 1 {
		// go-redis would ask several sentinels at once and wait for a lock meanwhile, which stops simulated time. The first one tells it
		// about the others.
		addrs = addrs[:1]
	}
	return goredis.WithMinimalOptions(&redis.FailoverOptions{
		MasterName: master, SentinelAddrs: addrs, Dialer: l.dialerFollowing(end, l.Sentinels()...),
		Password: passwordOf(l.nodesWatchedAs(master)), SentinelPassword: passwordOf(l.Sentinels()),
		MaxRetries: -1, ContextTimeoutEnabled: true, PoolSize: l.poolSize(),
	})
}

// nodesWatchedAs returns the nodes that may be the master with this name, beginning with the topology's.
func (l *Lab) nodesWatchedAs(name string) []*Node {
	first := ""
	for _, n := range l.Sentinels() {
		for _, w := range n.planned().Watches {
			if w.Name == name {
				first = w.Master
			}
		}
	}
	ids := []string{first}
	for _, g := range l.Topology().Groups() {
		if slices.Contains(g.Nodes, first) {
			ids = append(ids, g.Nodes...)
		}
	}
	return slices.DeleteFunc(lists.Map(ids, l.Node), func(n *Node) bool { return n == nil })
}

// MasterAddr returns the address that the first sentinel to answer gives for the named master.
func (l *Lab) MasterAddr(ctx context.Context, name string) (string, error) {
	var last error = say.Errorf("no sentinel of this lab lives", "实验环境中没有在线的哨兵")
	for _, n := range l.Sentinels() {
		if n.State() != StateUp {
			continue
		}
		addr, err := n.Do(ctx, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name).StringSlice()
		if err == nil && len(addr) == 2 {
			return net.JoinHostPort(addr[0], addr[1]), nil
		}
		last = say.Errorf("sentinel %s: %q is not watched: %w", "哨兵 %s：没有监控 %q：%w", n.ID(), name, err)
	}
	return "", last
}

// ClusterOptions returns options for a go-redis ClusterClient with the given name on the lab's network. The client is told the nodes that
// are up. It follows redirections and retries like any go-redis client: three times. It reloads the slot map every second: with
// go-redis's own minute, a client that has a Dialer might keep using a dead master for that long. To start as a service
// would, set Addrs to the [Node.Addr] of fixed nodes, whether they are up or not.
func (l *Lab) ClusterOptions(end string) *redis.ClusterOptions {
	o := goredis.WithMinimalOptions(&redis.ClusterOptions{ContextTimeoutEnabled: true, PoolSize: l.poolSize()})
	service, dial := l.clusterService(end)
	o.TLSConfig = l.TLSConfig() // the Dialer does TLS, but go-redis takes the TLS ports from CLUSTER SHARDS only if this is set
	for _, n := range l.seedNodes() {
		if n.State() == StateUp {
			o.Addrs, o.Password = append(o.Addrs, n.Addr()), n.password()
		}
	}
	o.Addrs, o.Dialer = append(o.Addrs, service...), dial
	return o
}

// seedNodes returns the nodes that a client may ask for the slot map first. It leaves out those that started alone, which may not know
// the cluster, unless there are no others.
func (l *Lab) seedNodes() []*Node {
	all := l.withoutOutsiders(l.clusterNodes())
	if some := slices.DeleteFunc(slices.Clone(all), func(n *Node) bool { return n.spec.Alone }); len(some) > 0 {
		return some
	}
	return all
}

func withOptions[T any](o *T, opts []func(*T)) *T {
	for _, f := range opts {
		f(o)
	}
	return o
}

// withoutOutsiders leaves out the nodes that knew no other node when the lab last asked, if a running one did.
func (l *Lab) withoutOutsiders(nodes []*Node) []*Node {
	knownTo := func(n *Node) int {
		last := l.poller.Last(partNode{n}).Cluster
		if last == nil {
			return 0
		}
		return len(last.Members)
	}
	if !slices.ContainsFunc(nodes, func(n *Node) bool { return n.State() == StateUp && knownTo(n) > 1 }) {
		return nodes
	}
	return slices.DeleteFunc(nodes, func(n *Node) bool { return knownTo(n) == 1 })
}
