package collect

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"redislab/lab/view"
)

// settingsInterval is how often a Poller reads a server's settings.
const settingsInterval = 2 * time.Second

// Poller asks one node again and again, with the commands of Run. Only one goroutine may call Poll and Close. Its other methods are
// safe for concurrent use.
type Poller struct {
	options  Options
	forPeers Options // without the login of WithLogin
	target   target
	pacer    pacer
	socket   atomic.Pointer[pacedSocket] // of conn

	isSentinel  atomic.Bool // by its last reply
	hasMetRedis atomic.Bool

	conn    *conn
	last    *Reply   // on that connection
	samples []sample // the latest ones, oldest first
	list    memberList

	settings    []exchange // the latest reply to each CONFIG GET
	nextSetting int
	settingsAt  time.Time
}

// Reply is what a node said in one poll.
type Reply struct {
	At       time.Time
	Role     view.Role
	Info     map[string]string  // the fields of InfoText
	InfoText string             // of INFO ALL
	Settings map[string]string  // those that Run reads, and logfile; none of a sentinel
	Sentinel *view.SentinelView // nil for a server
	Cluster  *view.ClusterView  // nil outside a cluster, and while the node loads its data. It may be that of the last Reply

	node *Node
}

// NewPoller returns a Poller for the node at o.Addr. It connects when it is first used.
func NewPoller(o Options) *Poller {
	o = o.withDefaults()
	return &Poller{options: o, forPeers: o, target: firstTarget(o.Addr)}
}

// Peers returns the addresses that a node gave for its master, replicas, sentinels and cluster members.
func (r *Reply) Peers() (addrs []string) {
	addrs = make([]string, len(r.node.peers))
	for i, p := range r.node.peers {
		addrs[i] = p.addr
	}
	return addrs
}

// Follow returns a Poller for one of the Peers in its node's reply, or the reason why Run wouldn't dial that address.
func (p *Poller) Follow(r *Reply, addr string) (*Poller, error) {
	t, err := p.forPeers.restrict(r.node, r.node.peers[slices.Index(r.Peers(), addr)])
	if err != nil {
		return nil, err
	}
	return &Poller{options: p.forPeers, forPeers: p.forPeers, target: t}, nil
}

// WithLogin returns a new Poller for the same node that logs in with l. The caller vouches that the node may get this password.
// Its peers don't get it.
func (p *Poller) WithLogin(l Login) *Poller {
	o := p.options
	l.User = cmp.Or(l.User, o.Login.User)
	o.Login, o.SentinelLogin, o.MasterPasswords = l, Login{}, nil
	return &Poller{options: o, forPeers: p.forPeers, target: p.target}
}

// Renew returns a new Poller like p, for when p's context has ended.
func (p *Poller) Renew() *Poller {
	return &Poller{options: p.options, forPeers: p.forPeers, target: p.target}
}

// At returns a new Poller for the same node at another of its addresses. The caller vouches that it is the same node.
func (p *Poller) At(addr string) *Poller {
	t := p.target
	t.addr, t.dials = addr, []string{addr}
	return &Poller{options: p.options, forPeers: p.forPeers, target: t}
}

// Node returns the reply in the form that a Result takes. The node is known by these addresses, and named after the first.
func (r *Reply) Node(addrs ...string) *Node {
	n := *r.node
	n.addrs = addrs
	return &n
}

// NoteLookup records the result of looking up the host name in the address that a cluster node announces. Of a
// name that resolves, it keeps what a dial has shown.
func (n *Node) NoteLookup(announced string, err error) {
	if err != nil {
		n.skipped = Missing{announced, cannotConnect(err)}
	} else if errors.As(n.skipped.Err, new(*net.DNSError)) {
		n.skipped = Missing{}
	}
}

// Waiting returns for how long the node has owed the reply to a poll.
func (p *Poller) Waiting() time.Duration {
	if s := p.socket.Load(); s != nil {
		if at := s.sentAt.Load(); at != nil {
			return time.Since(*at)
		}
	}
	return 0
}

// open returns a paced connection that has logged in. It closes when ctx ends.
func (p *Poller) open(ctx context.Context) (*conn, *pacedSocket, error) {
	c, err := p.options.connect(ctx, p.target)
	if err != nil {
		return nil, nil, p.options.explainError(ctx, err)
	}
	socket := &pacedSocket{Conn: c.socket, ctx: ctx, pacer: &p.pacer, timeout: p.options.Timeout}
	c.stopLimit()
	c.stopLimit = context.AfterFunc(ctx, func() { _ = socket.Close() }) // nobody waits for a reply any more
	c.socket, c.reader, c.isPaced = socket, bufio.NewReader(socket), true
	return c, socket, nil
}

// logIn spares a node that has answered as a sentinel the servers' password.
func (p *Poller) logIn(c *conn) {
	if p.options.ProbesFirst && c.probe() {
		p.hasMetRedis.Store(true)
	}
	logins := p.options.loginsFor(p.target)
	if p.isSentinel.Load() && p.target.isFirst && p.options.SentinelLogin.Password != "" {
		logins = []Login{p.options.SentinelLogin, p.options.Login}
	}
	c.logIn(logins)
}

// Dial returns another connection to the node that has logged in, and a function that closes it. Each write must be one command.
func (p *Poller) Dial(ctx context.Context) (_ net.Conn, close func(), _ error) {
	c, _, err := p.open(ctx)
	if err != nil {
		return nil, nil, err
	}
	p.logIn(c)
	return c.socket, c.close, nil // an error shows in the caller's first command
}

// Close closes the connection. A later Poll opens a new one.
func (p *Poller) Close() {
	if p.conn != nil {
		p.conn.close()
	}
	p.conn, p.last, p.samples, p.list, p.settings, p.nextSetting = nil, nil, nil, memberList{}, nil, 0
	p.socket.Store(nil)
}

// Poll returns the node's state. All calls must have the same ctx.
func (p *Poller) Poll(ctx context.Context) (*Reply, error) {
	if p.conn == nil {
		c, socket, err := p.open(ctx)
		if err != nil {
			return nil, err
		}
		p.conn = c
		p.socket.Store(socket)
		p.logIn(c)
	}
	r, err := p.ask()
	if p.conn.err != nil {
		err = p.options.explainError(ctx, p.conn.err)
	}
	if err != nil {
		p.Close()
		return nil, err
	}
	p.last = r
	p.isSentinel.Store(r.Role == view.SentinelRole)
	return r, nil
}

// replyError is the error of a node that has answered INFO with an error.
type replyError struct{ error }

func (e replyError) Unwrap() error { return e.error }

// IsErrorReply reports whether an error of Poll is the node's own reply, such as NOAUTH or BUSY. Such a node runs.
func IsErrorReply(err error) bool { return errors.As(err, new(replyError)) }

func (p *Poller) ask() (*Reply, error) {
	c, t := p.conn, p.target
	reply := c.do(infoCommand)[0]
	if reply.Err() != nil {
		return nil, replyError{c.explainRefusal(reply)}
	}
	info := view.ParseInfo(reply.Text)
	n := &Node{Addr: t.addr, Role: string(roleIn(info)), dialed: c.addr, skipped: c.skipped, target: t}
	r := &Reply{At: time.Now(), Role: roleIn(info), Info: info, InfoText: reply.Text, node: n}
	if p.last != nil {
		n.isHere, n.identity, n.Refused = p.last.node.isHere, p.last.node.identity, slices.Clone(p.last.node.Refused)
	} else {
		p.locate(n, info)
	}
	n.info = info
	p.addSample(n, sample{r.At, reply})
	switch {
	case r.Role == view.SentinelRole:
		r.Sentinel = n.askSentinel(c)
		return r, nil
	case info["role"] == "":
		return nil, errNoRole
	}
	p.askSettings(r)
	switch {
	case info["cluster_enabled"] != "1":
		n.addReplicationPeers(info)
	case info["loading"] != "1" && !slices.Contains(n.Refused, "CLUSTER NODES"):
		p.askCluster(r)
	}
	return r, nil
}

// locate finds out whether a loopback address leads to the node itself, or is forwarded to it.
func (p *Poller) locate(n *Node, info map[string]string) {
	protectsPassword := !p.options.OnlyFirst && p.options.hasPassword()
	lacksMemberID := roleIn(info) != view.SentinelRole && info["cluster_enabled"] != "1"
	if p.conn.isLocal() && (protectsPassword || lacksMemberID) {
		r := p.conn.traceRoute(info)
		n.isHere, n.innerAddr = protectsPassword && r.isDirect, r.innerAddr
	}
}

// addSample gives n the new sample, and one that is about DefaultInterval older. The first one of a connection isn't kept, since the
// refusals of our own commands come after it.
func (p *Poller) addSample(n *Node, s sample) {
	for len(p.samples) > 1 && s.at.Sub(p.samples[1].at) >= DefaultInterval {
		p.samples = slices.Delete(p.samples, 0, 1)
	}
	n.first = s
	if len(p.samples) > 0 {
		n.first, n.second = p.samples[0], s
	}
	if p.last != nil {
		p.samples = append(p.samples, s)
	}
}

// askSettings reads the settings again when they are due. Before Redis 7 that takes a command for each pattern, and several polls.
func (p *Poller) askSettings(r *Reply) {
	const perPoll = 3
	if p.last != nil {
		r.Settings = p.last.Settings
	}
	if !slices.Contains(r.node.Refused, "CONFIG GET") && (p.settings == nil || p.nextSetting > 0 || r.At.Sub(p.settingsAt) > settingsInterval) {
		patterns := slices.Concat([]string{"logfile", "dir", "protected-mode"}, settingPatterns)
		batches := [][]string{patterns}
		major, _, _ := strings.Cut(r.Info["redis_version"], ".")
		if number, _ := strconv.Atoi(major); number < 7 {
			batches = slices.Collect(slices.Chunk(patterns, 1))
		}
		for _, batch := range batches[p.nextSetting:min(len(batches), p.nextSetting+perPoll)] {
			r.node.record(p.conn, append([]string{"CONFIG", "GET"}, batch...))
		}
		r.Settings = p.keepSettings(r.node.transcript)
		if p.settingsAt = r.At; p.nextSetting == len(batches) {
			p.nextSetting = 0
		}
	}
	r.node.transcript = slices.Clone(p.settings)
}

// keepSettings replaces the next few replies to CONFIG GET, and returns the values of all.
func (p *Poller) keepSettings(replies []exchange) map[string]string {
	end := p.nextSetting + len(replies)
	p.settings, p.nextSetting = slices.Replace(p.settings, p.nextSetting, min(end, len(p.settings)), replies...), end
	values := map[string]string{}
	for _, e := range p.settings {
		maps.Copy(values, e.reply.Fields())
	}
	return values
}

// A large cluster's list of members is costly for both sides. It is read again when anything hints at a change, or else after a while.
const (
	largeCluster = 16
	listInterval = 3 * time.Second
)

// memberList is the last reply to CLUSTER NODES.
type memberList struct {
	exchange
	at      time.Time
	hints   string // what the node's other replies said then
	members string // their IDs and addresses
	isLarge bool
	peers   []target
}

func (p *Poller) askCluster(r *Reply) {
	n, list := r.node, &p.list
	info := n.record(p.conn, []string{"CLUSTER", "INFO"})[0].Text
	state, _, _ := strings.Cut(info, "cluster_stats_")
	hints := state + r.Info["role"] + r.Info["master_port"] + r.Info["master_link_status"] + r.Info["cmdstat_cluster|setslot"]
	if list.isLarge && list.hints == hints && r.At.Sub(list.at) < listInterval && p.last.Cluster != nil {
		r.Cluster, n.peers, n.transcript = p.last.Cluster, list.peers, append(n.transcript, list.exchange)
		return
	}
	nodes := n.record(p.conn, []string{"CLUSTER", "NODES"})[0].Text
	r.Cluster = view.ParseCluster(info, nodes)
	var members strings.Builder
	for _, m := range r.Cluster.Members {
		members.WriteString(m.ID)
		members.WriteString(m.Addr)
	}
	if n.peers = list.peers; list.members != members.String() {
		n.peers = nil
		n.addClusterPeers(nodes)
	}
	*list = memberList{n.transcript[len(n.transcript)-1], r.At, hints, members.String(), len(r.Cluster.Members) > largeCluster, n.peers}
}

// Listen calls got with each event of a sentinel, in the words of its log, until the connection or ctx ends.
func (p *Poller) Listen(ctx context.Context, got func(message string)) {
	c, socket, err := p.open(ctx)
	if err != nil {
		return
	}
	defer c.close()
	p.logIn(c)
	if c.do([]string{"PSUBSCRIBE", "*"})[0].Err() != nil {
		<-ctx.Done() // another try would count as another error on the node
	}
	_ = socket.SetDeadline(time.Time{}) // it fails only on a closed connection, and then so does the next read
	for c.err == nil {
		socket.budget.N = maxReplyBytes
		if message := c.read(); len(message.Items) == 4 {
			got(message.Items[2].Text + " " + message.Items[3].Text)
		}
	}
}

// FindSentinels returns a reply whose Peers are the sentinels that watch the server of r. It takes up to three seconds.
func (p *Poller) FindSentinels(ctx context.Context, r *Reply) *Reply {
	found := &Reply{node: &Node{Addr: r.node.Addr, dialed: r.node.dialed, isHere: r.node.isHere}}
	if c, _, err := p.open(ctx); err == nil {
		defer c.close()
		p.logIn(c)
		found.node.listenForSentinels(ctx, c)
	}
	return found
}
