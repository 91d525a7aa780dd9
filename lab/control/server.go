package control

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/internal/clients/gateway"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Options adjust a server. The zero value listens on a free port on loopback, with a random secret.
type Options struct {
	// Listen is the API's host:port. If the host is not loopback, the nodes are offered there too, on the ports that follow.
	Listen string
	// Secret is the first part of the URL's path: at least 16 letters, digits, hyphens or underscores.
	Secret string
	// Hosts are names by which clients reach this machine. Requests may name them as their Host, and redirects lead to the first.
	Hosts []string
	// WatchClients leads programs to the nodes through ports of the server's own, which [Server.FirstCommand] needs.
	WatchClients bool
	// WatchFaults lets [Server.MetFault] see a program that only dials a dead node: the first such connection is closed, not refused.
	WatchFaults bool
	// KeepChecks makes reset run the checks first, so that [Server.Check] and [Server.Violations] cover the server's whole life.
	KeepChecks bool
	// ReadsFirst makes those checks and [Server.Check] repair the lab only if [Server.Inspect] can't judge the writes.
	ReadsFirst bool
	// KeptCopy, if not nil, is told the folder of each copy that a check has kept: see [Server.Check].
	KeptCopy func(folder string)
	// TrustChecks makes [Server.Check] and reset leave out the failures that the program's own check has returned.
	// They look for the other writes again only if a write was reported or a fault has begun since, so the program may
	// delete its keys after that check.
	TrustChecks bool
	// CheckTimeout limits the real time for which [Server.Check] and reset look for writes, unless it is 0.
	CheckTimeout time.Duration
	// Strict makes the command check fail for all [Checks.Slips], and not only for [Checks.Mistakes].
	Strict bool
	Lang   say.Lang // of error messages
}

// Server controls one lab.
type Server struct {
	lab        *lab.Lab
	opts       Options
	addr       *net.TCPAddr // where the API listens
	listenHost string
	http       *http.Server
	stopEvents func()
	goroutines sync.WaitGroup

	firstCommand     chan struct{}
	noteFirstCommand func()
	metFault         atomic.Bool

	clientsMu sync.Mutex
	gateways  map[string]*gateway.Gateway // by the client's name; nil after Close

	mu            sync.Mutex
	announcedHost string
	mappedPorts   map[int]int // where announcedHost offers our ports
	history       *checkHistory
	earlier       findings         // before the last reset, see Options.KeepChecks
	misspelled    []misspelledLine // likewise
}

var secretPattern = regexp.MustCompile(`^[A-Za-z0-9_-]{16,}$`)

// Serve starts the API of a lab. Close the server before the lab.
func Serve(l *lab.Lab, o Options) (*Server, error) {
	o.Listen, o.Secret = cmp.Or(o.Listen, "127.0.0.1:0"), cmp.Or(o.Secret, rand.Text())
	if !secretPattern.MatchString(o.Secret) {
		return nil, say.Errorf("the secret needs at least 16 letters, digits, hyphens or underscores, and nothing else", "密钥至少要有 16 个字符，且只能包含字母、数字、连字符和下划线")
	}
	listener, err := net.Listen("tcp", o.Listen)
	if err != nil {
		return nil, say.Errorf("opening the control API: %w; give a free HOST:PORT, such as 127.0.0.1:7400",
			"打开控制接口：%w；请给出空闲的 HOST:PORT，例如 127.0.0.1:7400", err)
	}
	s := &Server{
		lab: l, opts: o, addr: listener.Addr().(*net.TCPAddr), firstCommand: make(chan struct{}),
		gateways: map[string]*gateway.Gateway{}, history: newCheckHistory(l),
	}
	s.listenHost, _, _ = net.SplitHostPort(o.Listen) // Listen has checked it
	s.noteFirstCommand = sync.OnceFunc(func() { close(s.firstCommand) })
	if o.WatchClients || s.isExposed() {
		if _, err := s.gatewayFor(lab.ClientEnd); err != nil {
			return nil, errors.Join(err, listener.Close())
		}
	}
	s.http = &http.Server{Handler: http.HandlerFunc(s.serveHTTP), ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: maxBodyBytes}
	s.goroutines.Go(func() { _ = s.http.Serve(listener) }) // until Close
	events, cancel := l.Parts().Fleet.Subscribe()
	s.stopEvents = cancel
	s.goroutines.Go(func() {
		for e := range events {
			if e.Kind == view.EventStarted || e.Kind == view.EventKilled || e.Kind == view.EventStopped || e.Kind == view.EventExited {
				_ = s.syncGateways() // the next command reports it
			}
		}
	})
	return s, nil
}

// isExposed reports whether other machines may reach the server.
func (s *Server) isExposed() bool { return !s.addr.IP.IsLoopback() }

// URL returns the address of the API, with its secret.
func (s *Server) URL() string {
	host, port := s.announce(s.ownHost(), s.addr.Port)
	return "http://" + net.JoinHostPort(host, strconv.Itoa(port)) + "/" + s.opts.Secret
}

// ownHost returns the address at which programs on this machine reach the server.
func (s *Server) ownHost() string {
	if s.addr.IP.IsUnspecified() {
		return "127.0.0.1"
	}
	return s.addr.IP.String()
}

// FirstCommand returns a channel that is closed when a program sends its first command to a node that keeps data. What clients send by
// themselves when they connect, such as HELLO and PING, doesn't count. FirstCommand needs [Options.WatchClients].
func (s *Server) FirstCommand() <-chan struct{} { return s.firstCommand }

// MetFault reports whether a program has connected or sent a command since the lab's first fault. It needs [Options.WatchClients].
func (s *Server) MetFault() bool { return s.metFault.Load() }

func (s *Server) noteContact() {
	if !s.MetFault() && s.lab.Parts().Commands.TypedFaults() > 0 && !s.metFault.Swap(true) {
		go s.syncGateways() // not here, since Close holds the lock while it waits for this connection; the next command reports an error
	}
}

// Close stops the API, cancels the commands under way, and closes the clients' own ports.
func (s *Server) Close() error {
	err := s.http.Close()
	s.stopEvents()
	s.goroutines.Wait()
	s.clientsMu.Lock()
	defer s.clientsMu.Unlock()
	for _, g := range s.gateways {
		g.Close()
	}
	s.gateways = nil
	return err
}

// maxClients limits the ports that requests can open.
const maxClients = 100

// gatewayFor returns a client's gateway, and opens it if the client is new.
func (s *Server) gatewayFor(client string) (*gateway.Gateway, error) {
	s.clientsMu.Lock()
	defer s.clientsMu.Unlock()
	switch g := s.gateways[client]; {
	case g != nil:
		return g, nil
	case s.gateways == nil:
		return nil, lab.ErrClosed
	case len(s.gateways) >= maxClients:
		return nil, say.Errorf("%d clients have addresses of their own already: use one of their names again", "已有 %d 个客户端拥有自己的地址：请重复使用它们的名字", maxClients)
	}
	cfg := gateway.Config{
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			s.noteContact()
			return s.lab.Parts().Clients.Dial(ctx, client, addr)
		},
		TLS: s.lab.TLSConfig(), Announce: s.announce,
		OnCommand: func() {
			s.noteContact()
			s.noteFirstCommand()
		},
	}
	cfg.Network, _ = s.lab.Backend().Faults().(*netfault.Fabric)
	cfg.OnSilentSend = s.noteContact
	for _, n := range s.lab.Nodes() {
		cfg.Nodes = append(cfg.Nodes, gateway.Node{ID: n.ID(), Addr: n.Addr, IsSentinel: n.Spec().Sentinel, IsRunning: func() bool {
			return n.State() == view.StateUp || n.State() == view.StatePaused || s.opts.WatchFaults && !s.MetFault()
		}})
	}
	if addr := s.lab.EndpointAddr(); addr != "" {
		cfg.Nodes = append(cfg.Nodes, gateway.Node{ID: "endpoint", Addr: func() string { return addr }, IsRunning: func() bool { return true }})
	}
	if port := s.addr.Port + len(s.gateways)*len(cfg.Nodes); s.isExposed() {
		_, asked, _ := net.SplitHostPort(s.opts.Listen)
		var plain net.ListenConfig
		plain.SetMultipathTCP(false) // or power-off couldn't silence the ports
		cfg.Listen = func() (net.Listener, error) {
			if port++; asked == "0" {
				return plain.Listen(context.Background(), "tcp", s.opts.Listen)
			}
			return plain.Listen(context.Background(), "tcp", net.JoinHostPort(s.listenHost, strconv.Itoa(port)))
		}
	}
	g, err := gateway.Open(cfg)
	if err == nil {
		s.gateways[client] = g
	}
	return g, err
}

func (s *Server) syncGateways() (err error) {
	s.clientsMu.Lock()
	defer s.clientsMu.Unlock()
	for _, g := range s.gateways {
		err = errors.Join(err, g.Sync())
	}
	return err
}

// announce implements gateway.Config.Announce.
func (s *Server) announce(via string, port int) (string, int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	host := via
	if mapped, ok := s.mappedPorts[port]; ok {
		host, port = s.announcedHost, mapped
	} else if len(s.opts.Hosts) > 0 {
		host = s.opts.Hosts[0]
	}
	if host == "localhost" { // some clients try only ::1, where Docker may map other ports
		host = "127.0.0.1"
	}
	return host, port
}
