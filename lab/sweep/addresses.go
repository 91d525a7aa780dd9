package sweep

import (
	"context"
	"errors"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/gateway"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// Addresses lead a client without a dialer to a case's nodes. Redirects and the replies of sentinels name them too.
type Addresses struct {
	Addr       string   // host:port of the first master, or of the topology's endpoint
	URL        string   // the same as redis://…, with the password
	Nodes      []string // all nodes that keep data
	Sentinels  []string
	MasterName string // that the sentinels watch
	Password   string
	CAFile     string // with lab.WithTLS
}

// otherName is the name of the client behind Case.OtherAddresses.
const otherName = "client-other"

// Addresses returns the addresses for the client that runs the operation, in place of [Case.Dialer]. It needs
// [InRealTime].
func (c *Case) Addresses() Addresses {
	c.t.Helper()
	return c.addressesOf(ClientName, c.sweptDialer(pointReader{viaAddress: true}))
}

// OtherAddresses returns addresses that the sweep doesn't strike: for the set-up, the rival and the checks.
func (c *Case) OtherAddresses() Addresses {
	c.t.Helper()
	return c.addressesOf(otherName, c.lab.Dialer(otherName))
}

// Env returns the environment for a child process that runs the operation. It is the test's own, with [Case.Addresses]
// in REDIS_URL, REDIS_NODES, REDIS_SENTINELS, REDIS_MASTER_NAME, REDIS_PASSWORD and REDIS_CA_FILE.
//
//	err := c.Run(func(ctx context.Context) error {
//		cmd := exec.CommandContext(ctx, "python3", "redeem.py") // ctx kills it when the client dies
//		cmd.Env = c.Env()
//		return cmd.Run()
//	})
func (c *Case) Env() []string {
	c.t.Helper()
	c.gateways.hasChild.Store(true)
	return gateway.Environ(gateway.Addresses(c.Addresses()).Variables())
}

// OtherEnv is like [Case.Env], with [Case.OtherAddresses].
func (c *Case) OtherEnv() []string {
	c.t.Helper()
	c.gateways.hasOtherChild.Store(true)
	return gateway.Environ(gateway.Addresses(c.OtherAddresses()).Variables())
}

const loopback = "127.0.0.1"

func (c *Case) addressesOf(client string, dial dialFunc) Addresses {
	c.t.Helper()
	if !c.settings.inRealTime() {
		c.giveUp("simulated time has no real ports. Give the client c.Dialer(), or\n" + simtime.SweepInRealTime)
	}
	g, err := c.gateways.open(client, c.gatewayConfig(dial))
	if err != nil {
		c.giveUp(err.Error())
	}
	c.gateways.following.Do(c.followNodes)
	own := func(addr string) string { return net.JoinHostPort(loopback, strconv.Itoa(g.Port(addr))) }
	endpoint, caFile := "", ""
	if c.lab.EndpointAddr() != "" {
		endpoint = own(c.lab.EndpointAddr())
	}
	if c.lab.TLSConfig() != nil {
		caFile = filepath.Join(c.lab.Dir(), lab.CAFile)
	}
	addrOf := func(id string) string { return own(c.lab.Node(id).Addr()) }
	return Addresses(gateway.Describe(lists.Map(c.lab.Nodes(), (*lab.Node).Spec), addrOf, endpoint, caFile))
}

func (c *Case) gatewayConfig(dial dialFunc) gateway.Config {
	cfg := gateway.Config{
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := dial(ctx, "tcp", addr)
			return struct{ net.Conn }{conn}, err // without CloseWrite, which would overtake a command that a fault holds
		},
		TLS:       c.lab.TLSConfig(),
		Announce:  func(_ string, port int) (string, int) { return loopback, port },
		OnCommand: func() {},
	}
	cfg.Network, _ = c.lab.Backend().Faults().(*netfault.Fabric)
	isOpen := func() bool { return !c.gateways.areRetired.Load() }
	for _, n := range c.lab.Nodes() {
		cfg.Nodes = append(cfg.Nodes, gateway.Node{
			ID: n.ID(), Addr: n.Addr, IsSentinel: n.Spec().Sentinel,
			IsRunning: func() bool { return isOpen() && (n.State() == view.StateUp || n.State() == view.StatePaused) },
		})
	}
	if c.lab.EndpointAddr() != "" {
		cfg.Nodes = append(cfg.Nodes, gateway.Node{ID: "endpoint", Addr: c.lab.EndpointAddr, IsRunning: isOpen})
	}
	return cfg
}

// followNodes makes the port of a dead node refuse connections.
func (c *Case) followNodes() {
	events, unsubscribe := c.lab.Parts().Fleet.Subscribe()
	context.AfterFunc(c.aborted, unsubscribe)
	go func() {
		for e := range events {
			if slices.Contains([]string{view.EventStarted, view.EventKilled, view.EventStopped, view.EventExited}, e.Kind) {
				c.client.awaitDials()
				c.noteResult(c.gateways.sync())
			}
		}
	}()
}

// gateways has the ports of a case's clients. The zero value has none.
type gateways struct {
	hasChild, hasOtherChild atomic.Bool
	areRetired              atomic.Bool
	following               sync.Once

	mu       sync.Mutex
	byClient map[string]*gateway.Gateway
}

// open returns a client's gateway, and opens it at the first call.
func (s *gateways) open(client string, cfg gateway.Config) (*gateway.Gateway, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byClient == nil {
		s.byClient = map[string]*gateway.Gateway{}
	}
	if s.byClient[client] == nil {
		g, err := gateway.Open(cfg)
		if err != nil {
			return nil, err
		}
		s.byClient[client] = g
	}
	return s.byClient[client], nil
}

func (s *gateways) all() []*gateway.Gateway {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.byClient))
}

func (s *gateways) sync() error { return errors.Join(lists.Map(s.all(), (*gateway.Gateway).Sync)...) }

// retire makes all ports refuse connections, and returns the gateways for the caller to close.
func (s *gateways) retire() []*gateway.Gateway {
	s.areRetired.Store(true)
	_ = s.sync() // it only closes listeners
	return s.all()
}

// oldPorts keeps the ports of finished cases. A client that is never closed goes on dialling them, and would disturb
// the case that got one of them next.
type oldPorts struct{ gateways []*gateway.Gateway }

// maxOldGateways limits the open files.
const maxOldGateways = 300

func (p *oldPorts) keep(retired []*gateway.Gateway) {
	p.gateways = append(p.gateways, retired...)
	p.closeAllBut(maxOldGateways)
}

func (p *oldPorts) close() { p.closeAllBut(0) }

func (p *oldPorts) closeAllBut(latest int) {
	for len(p.gateways) > latest {
		p.gateways[0].Close()
		p.gateways = slices.Delete(p.gateways, 0, 1)
	}
}
