package clients

import (
	"cmp"
	"context"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/census"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// ClientOptions returns go-redis options for a client of the node.
func (p *Part) ClientOptions(n *fleet.Node, end string) *redis.Options {
	return p.optionsWith(n, end, n.Password())
}

func (p *Part) optionsWith(n *fleet.Node, end, password string) *redis.Options {
	return goredis.WithMinimalOptions(&redis.Options{
		Addr:                  n.Addr(),
		Password:              password,
		Dialer:                p.dialerFollowing(end, n),
		MaxRetries:            -1,
		ContextTimeoutEnabled: true,
		PoolSize:              p.poolSize(),
	})
}

// simPoolSize is the size of connection pools in simulated time. It is larger than the number of goroutines in any test, so that no client
// has to wait for a connection: go-redis waits with a timer that it reuses for the next client of the process, and using a timer of one
// synctest bubble in another is fatal. Connections are made only when needed, but the size has a price: each client fills a channel of
// this length, and a failover client does so for each question to a sentinel.
const simPoolSize = 1_000

// poolSize returns the PoolSize for a client's options; 0 means go-redis's default.
func (p *Part) poolSize() int {
	if p.fleet.Capabilities().SimulatedTime {
		return simPoolSize
	}
	return 0
}

// nodeClients are the clients that the lab keeps for one node.
type nodeClients struct {
	isLent atomic.Bool // somebody other than the lab has got cached
	later  laterClient

	mu     sync.Mutex
	cached *redis.Client
}

func (p *Part) clientsOf(n *fleet.Node) *nodeClients {
	c, ok := p.nodeClients.Load(n)
	if !ok {
		c, _ = p.nodeClients.LoadOrStore(n, new(nodeClients))
	}
	return c.(*nodeClients)
}

// Client returns a go-redis client of a node, which the lab closes. Without options, it is the node's cached one.
func (p *Part) Client(n *fleet.Node, opts ...func(*redis.Options)) *redis.Client {
	if len(opts) > 0 {
		return closeWithLab(p, p.withCallHook(redis.NewClient(withOptions(p.ClientOptions(n, rule.ClientEnd), opts))))
	}
	c := p.clientsOf(n)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cached == nil {
		o := p.optionsWith(n, rule.ClientEnd, n.PasswordAtStart())
		o.CredentialsProvider = func() (user, password string) { return "", n.Password() }
		o.Dialer = c.countingIfLent(o.Dialer)
		if n.Spec().Cluster { // MoveSlots may use a connection for each open slot
			o.PoolSize = cmp.Or(o.PoolSize, max(clusteradmin.MaxOpenSlots, 10*runtime.GOMAXPROCS(0)))
		}
		c.cached = closeWithLab(p, p.withCallHook(redis.NewClient(o)))
	}
	return c.cached
}

// LendClient is Client for a user. From then on, the cached client's new connections count as a client's, or a leak
// through it would go unnoticed.
func (p *Part) LendClient(n *fleet.Node, opts ...func(*redis.Options)) *redis.Client {
	if len(opts) == 0 {
		p.clientsOf(n).isLent.Store(true)
	}
	return p.Client(n, opts...)
}

func (c *nodeClients) countingIfLent(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if !c.isLent.Load() {
			ctx = census.AsLab(ctx)
		}
		return dial(ctx, network, addr)
	}
}

// Disconnect closes the cached client of a node whose life has ended.
func (p *Part) Disconnect(n *fleet.Node) {
	c := p.clientsOf(n)
	c.mu.Lock()
	stale := c.cached
	c.cached = nil
	c.mu.Unlock()
	if stale != nil {
		p.fleet.Life.CloseEarly(stale)
	}
}

// Info returns one section of INFO as the node's client sees it; "" asks for the default sections.
func (p *Part) Info(ctx context.Context, n *fleet.Node, section string) (map[string]string, error) {
	var sections []string
	if section != "" {
		sections = append(sections, section)
	}
	text, err := p.Client(n).Info(ctx, sections...).Result()
	if err != nil {
		return nil, say.Errorf("node %s: INFO %s: %w", "%s：INFO %s：%w", n.ID(), section, err)
	}
	return view.ParseInfo(text), nil
}

// Role returns the role that the node itself reports.
func (p *Part) Role(ctx context.Context, n *fleet.Node) (view.Role, error) {
	info, err := p.Info(ctx, n, "replication")
	if err != nil {
		return "", err
	}
	return view.RoleOf(info["role"]), nil
}

// SentinelClient returns a new go-redis client of a sentinel. The lab closes it.
func (p *Part) SentinelClient(n *fleet.Node) *redis.SentinelClient {
	c := redis.NewSentinelClient(p.ClientOptions(n, rule.ClientEnd))
	c.AddHook(callHook{p, n.Addr()})
	return closeWithLab(p, c)
}

// FailoverOptions returns options for a go-redis FailoverClient with the given name on the lab's network.
func (p *Part) FailoverOptions(end, master string) *redis.FailoverOptions {
	addrs := p.fleet.SentinelAddrs()
	if p.fleet.InBubble() && len(addrs) > 1 {
		// go-redis would ask several sentinels at once and wait for a lock meanwhile, which stops simulated time. The first one tells it
		// about the others.
		addrs = addrs[:1]
	}
	return goredis.WithMinimalOptions(&redis.FailoverOptions{
		MasterName: master, SentinelAddrs: addrs, Dialer: p.dialerFollowing(end, p.fleet.Sentinels()...),
		Password: fleet.PasswordOf(p.fleet.NodesWatchedAs(master)), SentinelPassword: fleet.PasswordOf(p.fleet.Sentinels()),
		MaxRetries: -1, ContextTimeoutEnabled: true, PoolSize: p.poolSize(),
	})
}

// MasterAddr returns the address that the first sentinel to answer gives for the named master.
func (p *Part) MasterAddr(ctx context.Context, name string) (string, error) {
	last := say.Errorf("no sentinel of this lab lives", "实验环境中没有在线的哨兵")
	for _, n := range p.fleet.Sentinels() {
		if n.State() != view.StateUp {
			continue
		}
		addr, err := p.Client(n).Do(ctx, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name).StringSlice()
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
// would, set Addrs to the Node.Addr of fixed nodes, whether they are up or not.
func (p *Part) ClusterOptions(end string) *redis.ClusterOptions {
	o := goredis.WithMinimalOptions(&redis.ClusterOptions{ContextTimeoutEnabled: true, PoolSize: p.poolSize()})
	service, dial := p.clusterService(end)
	o.TLSConfig = p.fleet.TLSConfig() // the Dialer does TLS, but go-redis takes the TLS ports from CLUSTER SHARDS only if this is set
	for _, n := range p.fleet.SeedNodes() {
		if n.State() == view.StateUp {
			o.Addrs, o.Password = append(o.Addrs, n.Addr()), n.Password()
		}
	}
	o.Addrs, o.Dialer = append(o.Addrs, service...), dial
	return o
}

func withOptions[T any](o *T, opts []func(*T)) *T {
	for _, f := range opts {
		f(o)
	}
	return o
}

// IsOwnConnection reports whether the lab keeps c for later calls. It closes c when c's node ends.
func (p *Part) IsOwnConnection(c io.Closer) bool {
	return fleet.IsProber(c) || slices.ContainsFunc(p.fleet.Nodes(), func(n *fleet.Node) bool {
		own := p.clientsOf(n)
		own.mu.Lock()
		defer own.mu.Unlock()
		return c == io.Closer(own.cached)
	})
}

// FillerKey is the key that Node.WriteBytes writes.
const FillerKey = "lab:filler"

// maxFillerCommandBytes is the largest size on the wire, in bytes, of one command that WriteBytes sends.
const maxFillerCommandBytes = 1024

// WriteBytes makes a master's replication stream grow by the given number of bytes, with SET commands for a single key.
func (p *Part) WriteBytes(ctx context.Context, n *fleet.Node, bytes int) error {
	size := func(value string) int { return len(resp.AppendCommand(nil, "SET", FillerKey, value)) }
	smallest, client := size(""), p.loggedIn(n).client()
	for left := bytes; left > smallest; {
		want := min(left, maxFillerCommandBytes)
		value := strings.Repeat("x", want-smallest)
		if over := size(value) - want; over > 0 { // the value's length takes digits of its own
			value = value[:max(0, len(value)-over)]
		}
		if err := client.Do(ctx, "SET", FillerKey, value).Err(); err != nil {
			return say.Errorf("write to %s: %w", "写入 %s：%w", n.ID(), err)
		}
		left -= size(value)
	}
	return nil
}

// Errors returns how many error replies with a prefix like "MOVED" the node has sent since its start, not counting those to the lab's own
// probes.
func (p *Part) Errors(ctx context.Context, n *fleet.Node, prefix string) (int64, error) {
	return p.counter(ctx, n, "errorstats", "errorstat_"+prefix, "count=")
}

// Calls returns how often a command like "get" or "cluster|meet" has run on the node since its start, not counting the lab's own probes.
func (p *Part) Calls(ctx context.Context, n *fleet.Node, command string) (int64, error) {
	return p.counter(ctx, n, "commandstats", "cmdstat_"+strings.ToLower(command), "calls=")
}

// laterClient is a node's client for a login that was set after the lab's start.
type laterClient struct {
	mu         sync.Mutex
	client     *redis.Client
	login      adminconn.Login
	generation int // of the node
}

func (p *Part) counter(ctx context.Context, n *fleet.Node, section, line, part string) (int64, error) {
	return n.ReadInfoCounter(ctx, func() (map[string]string, error) { return p.Info(ctx, n, section) }, line, part)
}

// Do sends a command with the node's cached client.
func (p *Part) Do(ctx context.Context, n *fleet.Node, args ...any) *redis.Cmd {
	return p.Client(n).Do(ctx, args...)
}

// Session is a client of one node, whose commands share a connection if they are sent one by one.
type Session interface {
	Do(ctx context.Context, args ...any) *redis.Cmd
	Close() error
}

// NewSession returns a session, which the lab closes. It has the usual pool, since a pool of one would refuse to dial
// for a second after each failure.
func (p *Part) NewSession(n *fleet.Node) Session { return p.Client(n, func(*redis.Options) {}) }
