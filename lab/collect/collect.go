package collect

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/say"
)

const (
	// MaxAddrs is how many addresses Run dials at most. Package evidence reads the replies of a cluster of this size in full.
	MaxAddrs = 150
	// DefaultTimeout is how long a node may take unless Options say otherwise.
	DefaultTimeout = 5 * time.Second
	// DefaultInterval is the Interval of redislab collect.
	DefaultInterval = 3 * time.Second

	parallelNodes = 32
)

// Login is a password, and the ACL user that it belongs to. The zero value doesn't log in.
type Login struct{ User, Password string }

// Options say where to begin and how to connect.
type Options struct {
	Addr          string // of the first node
	Login         Login
	SentinelLogin Login         // if it differs from Login
	TLS           *tls.Config   // nil for none. Without a ServerName, each certificate must be for the host that was dialed
	Timeout       time.Duration // for each node
	OnlyFirst     bool          // dial no other address

	// ProbesFirst has a Poller send PING on each connection, and nothing more unless Redis answers. Run ignores it.
	ProbesFirst bool

	// Interval is the time between two samples of INFO, which tell a growing counter from an old one. Zero takes only one sample.
	Interval time.Duration

	// MasterPasswords replace Login.Password for a master that a sentinel names, and for its replicas. The keys are
	// the masters' names, in any case, and with or without _ in place of characters other than letters and digits.
	MasterPasswords map[string]string

	Dial     func(ctx context.Context, network, addr string) (net.Conn, error) // nil for the real network
	Progress func(done, known int)                                             // called from several goroutines; may be nil
	Waiting  func()                                                            // called once all nodes have been asked, if an Interval follows; may be nil
}

func (o Options) withDefaults() Options {
	o.Timeout = cmp.Or(o.Timeout, DefaultTimeout)
	if o.Dial == nil {
		o.Dial = new(net.Dialer).DialContext
	}
	return o
}

// Result is what the nodes said.
type Result struct {
	At      time.Time
	Nodes   []*Node
	Missing []Missing
	Logs    []Log // Run has none
}

// Log is the end of a process's log on this machine.
type Log struct {
	Addr  string // "" if the process never listened
	Name  string // of its file in the folder, if it has no Addr
	Lines []string
}

// Node is a server or a sentinel that answered.
type Node struct {
	Addr    string   // at which it was asked
	Role    string   // "master", "replica" or "sentinel"
	Refused []string // the commands that it answered with an error, such as "CONFIG GET"

	SampleErr error // why it has only one sample in spite of an Interval, or nil

	target        target
	conn          *conn // stays open until Run returns, since a server at maxclients might not accept another
	first, second sample
	dialed        string     // Addr, or its announced host name
	skipped       Missing    // its announced host name, if that gave no answer
	isHere        bool       // it is shown to run on this machine; checked only if there is a password to protect
	addrs         []string   // by which others know it
	transcript    []exchange // between the samples
	peers         []target
	identity
}

// Missing is an address that some node gave, and why the Result has no replies from it.
type Missing struct {
	Addr string
	Err  error
}

// target is an address to ask.
type target struct {
	addr       string
	isSentinel bool
	isFirst    bool
	id         string   // its run ID, or its ID as a sentinel or in a cluster, if the node that lists it knows one
	master     string   // the name under which a sentinel lists it
	dials      []string // what to try: its announced host name, if any, and then addr
	mayBeLocal bool     // it is asked even if it turns out to be on this machine
}

func firstTarget(addr string) target {
	return target{addr: addr, isFirst: true, dials: []string{addr}, mayBeLocal: true}
}

// Run asks the first node and all nodes that it leads to. It returns an error only if the first node doesn't answer. If ctx ends, the
// nodes that haven't answered yet are Missing, and the others keep their first sample.
func Run(ctx context.Context, o Options) (*Result, error) {
	o = o.withDefaults()
	s := search{Options: o, result: Result{At: time.Now()}, listed: map[string]bool{}}
	for round := []target{firstTarget(o.Addr)}; len(round) > 0; {
		round = s.askAll(ctx, round)
	}
	if len(s.result.Nodes) == 0 {
		return nil, say.Errorf("%s: %w", "%s：%w", o.Addr, s.result.Missing[0].Err)
	}
	if o.Interval > 0 {
		o.sampleAll(ctx, s.result.Nodes)
	}
	for _, n := range s.result.Nodes {
		n.conn.close()
	}
	// The first address may be that of a tunnel or a load balancer. A loopback address doesn't tell servers apart, but a sentinel has an ID.
	if first := s.result.Nodes[0]; !s.listed[o.Addr] && (len(first.addrs) > 1 || isLocal(o.Addr) && first.Role != "sentinel") {
		first.addrs = first.addrs[1:]
	}
	s.result.joinMissing()
	return &s.result, nil
}

// search is a Result in the making.
type search struct {
	Options
	result Result
	listed map[string]bool // the addresses that nodes gave
	dialed int
	done   atomic.Int64
}

// askAll asks nodes at the same time, and returns the new addresses that they gave.
func (s *search) askAll(ctx context.Context, targets []target) (next []target) {
	s.dialed += len(targets)
	report := func(done int64) {
		if s.Progress != nil {
			s.Progress(int(done), s.dialed)
		}
	}
	report(s.done.Load())
	nodes, errs := make([]*Node, len(targets)), make([]error, len(targets))
	var running sync.WaitGroup
	turns := make(chan struct{}, parallelNodes)
	for i, t := range targets {
		turns <- struct{}{}
		running.Go(func() {
			nodes[i], errs[i] = s.ask(ctx, t)
			report(s.done.Add(1))
			<-turns
		})
	}
	running.Wait()
	for i, n := range nodes {
		if errs[i] != nil {
			s.result.Missing = append(s.result.Missing, Missing{targets[i].addr, errs[i]})
		} else if same := slices.IndexFunc(s.result.Nodes, n.isSameProcess); same >= 0 {
			s.result.Nodes[same].merge(n)
		} else {
			s.result.Nodes = append(s.result.Nodes, n)
			next = s.appendPeers(next, n)
		}
	}
	return next
}

func (n *Node) isSameProcess(o *Node) bool {
	return n == o || n.info["run_id"] != "" && n.info["run_id"] == o.info["run_id"]
}

// merge records that a node has answered at another address too. It keeps that connection, since the first address may be that of a load
// balancer, where a new connection would reach another node.
func (n *Node) merge(same *Node) {
	n.addrs = append(n.addrs, same.Addr)
	n.conn.close()
	n.conn, n.target = same.conn, same.target
}

// appendPeers appends the addresses that a node gave, if they are new and may be dialed.
func (s *search) appendPeers(next []target, n *Node) []target {
	for _, p := range n.peers {
		if s.listed[p.addr] {
			continue
		}
		s.listed[p.addr] = true
		p, err := s.restrict(n, p)
		switch {
		case p.addr == s.Addr || s.OnlyFirst:
			continue
		case err != nil:
		case s.dialed+len(next) >= MaxAddrs:
			err = say.Errorf("not asked: the limit is %d addresses", "未询问：最多询问 %d 个地址", MaxAddrs)
		default:
			next = append(next, p)
			continue
		}
		s.result.Missing = append(s.result.Missing, Missing{p.addr, err})
	}
	return next
}

// restrict returns a peer of n without the addresses that must not be dialed, and an error if none is left.
func (o Options) restrict(n *Node, p target) (target, error) {
	p.mayBeLocal = n.isHere || o.loginsFor(p)[0].Password == ""
	if !p.mayBeLocal || !isLocal(n.dialed) { // here, it would be another server, which must not get the password
		p.dials = slices.DeleteFunc(slices.Clone(p.dials), isLocal)
	}
	switch {
	case len(p.dials) > 0:
		return p, nil
	case isLocal(n.dialed):
		return p, say.Errorf("not asked: %s may be a port-forward; collect on the node's own host, or allow CLIENT INFO",
			"未询问：%s 可能是端口转发；请在节点所在的主机上收集，或允许 CLIENT INFO", n.Addr)
	}
	return p, say.Errorf("not asked: %s means its own host by this address; collect on that host",
		"未询问：这个地址指的是 %s 自己所在的主机；请在那台主机上收集", n.Addr)
}
