package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node/resp"
)

// Redis stands in for a Redis server. It does just enough to be monitored, promoted and told whom to follow. It has an offset instead of
// data.
type Redis struct {
	*RedisDisk
	host         *Host
	runID        string
	loadingUntil time.Time // it is loading its data until this time

	master      string // address of its master, "" for none
	masterConn  *Conn  // to the master
	linkUp      bool
	downSince   time.Time
	lastHeardAt time.Time // when it last heard from the master

	handover handover

	replicas    []*Conn
	clients     []*Conn
	subscribers []*Conn
}

// RedisDisk is what a server keeps when it restarts, and its settings.
type RedisDisk struct {
	Offset           uint64
	Master           string // replicaof, as CONFIG REWRITE wrote it
	Priority         int
	Password         string
	RunID            string        // of the first start; otherwise it is random
	FullSyncDuration time.Duration // how long a full sync takes
	LoadDuration     time.Duration // how long the next start takes
	Unannounced      bool          // replica-announced no
}

// NewRedis adds a server that is not started yet.
func NewRedis(w *World, name, addr string, d *RedisDisk) *Host {
	return w.AddHost(name, addr, func(h *Host) Process { return newRedis(h, d) })
}

// newRedis starts a server.
func newRedis(h *Host, d *RedisDisk) *Redis {
	w := h.world
	r := &Redis{RedisDisk: d, host: h, runID: d.RunID, master: d.Master, downSince: w.Now()}
	if r.runID == "" || h.startCount > 1 {
		r.runID = fmt.Sprintf("%016x%016x%08x", w.rand.Uint64(), w.rand.Uint64(), w.rand.Uint32())
	}
	r.loadingUntil = w.Now().Add(d.LoadDuration)
	d.LoadDuration = 0
	h.After(0, r.cron)
	return r
}

// IsMaster reports whether the server follows nobody.
func (r *Redis) IsMaster() bool { return r.master == "" }

// MasterStatus returns the address of the server's master, and whether the link to it is up.
func (r *Redis) MasterStatus() (master string, up bool) { return r.master, r.linkUp }

// Write extends a master's replication stream by n bytes.
func (r *Redis) Write(n uint64) {
	if r.IsMaster() && !r.writesPaused() {
		r.Offset += n
		r.feedReplicas(streamChunk{n, ""})
	}
}

// The messages of replication.
type (
	syncRequest struct{ takeOver bool } // a replica requests the data
	syncRefused struct{}                // the master can't serve it now: it is loading, or has lost its own master
	syncDone    struct{ offset uint64 }
	streamChunk struct { // the stream continues
		byteCount uint64
		message   string // a published message, "" for none
	}
)

const replTimeout = 60 * time.Second

// cron maintains replication once a second.
func (r *Redis) cron() {
	now := r.host.world.now
	switch {
	case r.loadingUntil.After(now):
	case r.master == "":
		r.feedReplicas(streamChunk{})
	case r.masterConn == nil:
		r.connectToMaster()
	case now.Sub(r.lastHeardAt) > replTimeout:
		r.masterConn.Close()
		r.onMasterLost()
	default:
		r.feedReplicas(streamChunk{})
	}
	r.host.After(time.Second, r.cron)
}

func (r *Redis) connectToMaster() {
	r.masterConn, r.lastHeardAt = r.host.Dial(r.master), r.host.world.now
	r.masterConn.Send(syncRequest{takeOver: r.handover.target != ""})
}

func (r *Redis) onMasterLost() {
	if r.linkUp {
		r.downSince = r.host.world.now
	}
	r.masterConn, r.linkUp = nil, false
}

func (r *Redis) feedReplicas(s streamChunk) {
	for _, c := range r.replicas {
		c.Send(s)
	}
}

// follow makes the server follow another master, or nobody.
func (r *Redis) follow(master string) {
	if master == r.master {
		return
	}
	if r.masterConn != nil {
		r.masterConn.Close()
	}
	r.masterConn, r.linkUp, r.downSince = nil, false, r.host.world.now
	if r.master == "" && master != "" {
		for _, c := range r.replicas {
			c.Close()
		}
		r.replicas = nil
	}
	r.master = master
	r.host.Logf("follows %s", addrOrNone(master))
}

func addrOrNone(addr string) string {
	if addr == "" {
		return "nobody"
	}
	return addr
}

// clientSession is what the server knows about a client.
type clientSession struct {
	authed         bool
	queuedCommands [][]string
	inMulti        bool
	heldCommands   [][]string // a PUBLISH that waits for the end of a pause, and the commands behind it
}

// Accept accepts a client.
func (r *Redis) Accept(c *Conn) {
	c.Tag = &clientSession{authed: r.Password == ""}
	r.clients = append(r.clients, c)
}

// Connected does nothing: the server has already requested a sync.
func (r *Redis) Connected(*Conn) {}

// Closed forgets a connection.
func (r *Redis) Closed(c *Conn, _ string) {
	if c == r.masterConn {
		r.onMasterLost()
		return
	}
	r.dropConn(c)
}

func (r *Redis) dropConn(c *Conn) {
	for _, list := range []*[]*Conn{&r.clients, &r.subscribers, &r.replicas} {
		*list = slices.DeleteFunc(*list, func(o *Conn) bool { return o == c })
	}
}

// Receive processes a command, or a message of replication.
func (r *Redis) Receive(c *Conn, msg any) {
	switch msg := msg.(type) {
	case []string:
		if s := c.Tag.(*clientSession); len(s.heldCommands) > 0 || msg[0] == "PUBLISH" && r.writesPaused() {
			s.heldCommands = append(s.heldCommands, msg)
			return
		}
		for _, v := range r.command(c, msg) {
			c.Send(v)
		}
	case ackRequest:
		c.Send(ack{})
	case ack:
		r.handOver(c)
	case syncRequest:
		r.serveSync(c, msg.takeOver)
	case syncRefused:
		r.masterConn.Close()
		r.onMasterLost()
		r.abortHandover()
	case syncDone:
		r.endHandover()
		r.lastHeardAt, r.linkUp, r.Offset = r.host.world.now, true, msg.offset
	case streamChunk:
		r.lastHeardAt = r.host.world.now
		r.Offset += msg.byteCount
		if msg.message != "" {
			r.deliverToSubscribers(msg.message)
		}
		if msg.byteCount > 0 || msg.message != "" {
			r.feedReplicas(msg)
		}
	}
}

func (r *Redis) serveSync(c *Conn, takeOver bool) {
	ready := r.IsMaster() || r.linkUp
	if takeOver {
		ready = r.master == c.remote
	}
	if !ready || r.loadingUntil.After(r.host.world.now) || r.handover.target != "" {
		c.Send(syncRefused{})
		return
	}
	if takeOver {
		r.follow("")
	}
	r.clients = slices.DeleteFunc(r.clients, func(o *Conn) bool { return o == c })
	r.host.After(r.FullSyncDuration, func() {
		if c.open && (r.master == "" || r.linkUp) {
			r.replicas = append(r.replicas, c)
			c.Send(syncDone{r.Offset})
		}
	})
}

func (r *Redis) deliverToSubscribers(message string) {
	for _, c := range r.subscribers {
		c.Send(resp.Value{Kind: resp.Array, Items: []resp.Value{bulkReply("message"), bulkReply("__sentinel__:hello"), bulkReply(message)}})
	}
}

func bulkReply(s string) resp.Value         { return resp.Value{Kind: resp.BulkString, Text: s} }
func statusReply(s string) resp.Value       { return resp.Value{Kind: resp.SimpleString, Text: s} }
func errorReply(s string) resp.Value        { return resp.Value{Kind: resp.SimpleError, Text: s} }
func integerReply(n int64) resp.Value       { return resp.Value{Kind: resp.Integer, Int: n} }
func singleReply(v resp.Value) []resp.Value { return []resp.Value{v} }

// command runs a command and returns its replies.
func (r *Redis) command(c *Conn, args []string) []resp.Value {
	s := c.Tag.(*clientSession)
	name := strings.ToUpper(args[0])
	switch {
	case name == "AUTH":
		if args[len(args)-1] != r.Password {
			return singleReply(errorReply("WRONGPASS invalid username-password pair or user is disabled."))
		}
		s.authed = true
		return singleReply(statusReply("OK"))
	case !s.authed:
		return singleReply(errorReply("NOAUTH Authentication required."))
	case name == "MULTI":
		s.inMulti, s.queuedCommands = true, nil
		return singleReply(statusReply("OK"))
	case name == "EXEC":
		s.inMulti = false
		for _, queued := range s.queuedCommands {
			r.execute(c, queued)
		}
		return singleReply(resp.Value{Kind: resp.Array})
	case s.inMulti:
		s.queuedCommands = append(s.queuedCommands, args)
		return singleReply(statusReply("QUEUED"))
	}
	return r.execute(c, args)
}

func (r *Redis) execute(c *Conn, args []string) []resp.Value {
	loading := r.loadingUntil.After(r.host.world.now)
	switch name := strings.ToUpper(args[0]); {
	case name == "INFO":
		return singleReply(bulkReply(r.infoText()))
	case name == "CLIENT" && args[1] == "KILL":
		r.killClients(c, args[3])
	case name == "CLIENT" && args[1] == "PAUSE":
		r.pauseWrites(parseMillis(args[2]))
	case name == "CLIENT" && args[1] == "UNPAUSE":
		r.pauseWrites(0)
	case name == "SUBSCRIBE":
		r.subscribers = append(r.subscribers, c)
		return singleReply(resp.Value{Kind: resp.Array, Items: []resp.Value{bulkReply("subscribe"), bulkReply(args[1]), integerReply(1)}})
	case name == "PUBLISH":
		r.deliverToSubscribers(args[2])
		r.feedReplicas(streamChunk{0, args[2]})
		return singleReply(integerReply(int64(len(r.subscribers))))
	case loading:
		return singleReply(errorReply("LOADING Redis is loading the dataset in memory"))
	case name == "PING":
		return singleReply(statusReply("PONG"))
	case name == "FAILOVER":
		return singleReply(r.failover(args))
	case name == "SLAVEOF" && r.handover.target != "":
		return singleReply(errorReply("ERR REPLICAOF not allowed while failing over."))
	case name == "SLAVEOF" || name == "REPLICAOF":
		master := args[1] + ":" + args[2]
		if strings.EqualFold(args[1], "NO") {
			master = ""
		}
		r.follow(master)
	case name == "CONFIG":
		r.Master = r.master
	}
	return singleReply(statusReply("OK"))
}

// killClients closes the clients of a type, except the one that asks for it.
func (r *Redis) killClients(c *Conn, kind string) {
	list := slices.Clone(r.subscribers)
	if kind == "normal" {
		list = slices.DeleteFunc(slices.Clone(r.clients), func(o *Conn) bool { return slices.Contains(r.subscribers, o) })
	}
	for _, o := range list {
		if o != c {
			o.Close()
			r.dropConn(o)
		}
	}
}

// infoText returns the lines of INFO that a sentinel reads.
func (r *Redis) infoText() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\r\n", args...) }
	line("# Server")
	line("run_id:%s", r.runID)
	line("# Replication")
	if r.master == "" {
		line("role:master")
	} else {
		host, port, _ := strings.Cut(r.master, ":")
		line("role:slave")
		line("master_host:%s", host)
		line("master_port:%s", port)
		line("master_link_status:%s", map[bool]string{true: "up", false: "down"}[r.linkUp])
		line("slave_repl_offset:%d", r.Offset)
		if !r.linkUp {
			line("master_link_down_since_seconds:%d", int(r.host.world.now.Sub(r.downSince).Seconds()))
		}
		line("slave_priority:%d", r.Priority)
		line("replica_announced:%d", map[bool]int{true: 0, false: 1}[r.Unannounced])
	}
	line("master_failover_state:%s", r.handoverState())
	line("connected_slaves:%d", len(r.replicas))
	for i, c := range r.replicas {
		host, port, _ := strings.Cut(c.remote, ":")
		n, _ := strconv.Atoi(port)
		line("slave%d:ip=%s,port=%d,state=online,offset=%d,lag=0", i, host, n, r.Offset)
	}
	return b.String()
}
