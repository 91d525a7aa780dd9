package node

import (
	"bufio"
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"time"

	"redislab/node/event"
	"redislab/node/files"
	"redislab/node/persist"
	"redislab/node/rdb"
	"redislab/node/repl"
	"redislab/node/resp"
	"redislab/node/secure"
	"redislab/node/transport"
	"redislab/node/version"
)

// replicaRoleState is what a node keeps as a replica. The machine decides when to connect, what to say and when to give up; the link carries
// that out.
type replicaRoleState struct {
	*repl.Follower
	link         *masterLink // the current link, nil if there is none
	masterClient *client     // the master as a client, while connected
	unapplied    []byte      // bytes of the stream not applied yet (an open MULTI)
	streamDB     int         // database selected in the stream
	nextTickAt   time.Time   // the machine gets no tick before this time
	localExpiry  replicaLocalExpiries
	writtenKeys  []persist.Key // keys written by the current command of a client
}

// replicaMachineHost answers what the machine asks.
type replicaMachineHost struct{ n *Node }

// History implements repl.Node.
func (d replicaMachineHost) History() *repl.History { return &d.n.replHistory }

// NewID implements repl.Node.
func (d replicaMachineHost) NewID() string { return d.n.newID() }

// Speaks implements repl.Node.
func (d replicaMachineHost) Speaks() version.Version { return d.n.version }

// Timeout implements repl.Node.
func (d replicaMachineHost) Timeout() time.Duration {
	return time.Duration(d.n.settings.replTimeout) * time.Second
}

// Introduction implements repl.Node.
func (d replicaMachineHost) Introduction() repl.Handshake {
	s := d.n.directives
	port := int(s.Int("replica-announce-port"))
	if port == 0 {
		port = d.n.replicationPort()
	}
	h := repl.Handshake{Port: port, IP: s.String("replica-announce-ip"), User: s.String("masteruser"), Password: s.String("masterauth")}
	if d.n.cluster != nil && d.n.version.Behaves(shutdownFailoverSince) {
		h.NodeID = d.n.cluster.machine.MyID()
	}
	return h
}

// Replicas implements repl.Node.
func (d replicaMachineHost) Replicas() []repl.Replica {
	var list []repl.Replica
	for _, l := range d.n.master.replicaLinks {
		list = append(list, repl.Replica{Address: repl.Address{Host: l.address(), Port: l.port}, Online: l.state == replicaOnline, Offset: l.ackOffset})
	}
	return list
}

// isReplica reports whether the node has a master.
func (n *Node) isReplica() bool { return n.replica.HasMaster() }

// isStaleReplica reports whether this is a replica that has lost its master and may not serve its old data.
func (n *Node) isStaleReplica() bool {
	return n.isReplica() && !n.replica.Connected() && !n.settings.serveStale
}

// replicationStep passes an input to the machine and carries out what the machine wants. The caller holds the lock.
func (n *Node) replicationStep(in repl.Input) {
	n.replica.Step(n.now, in)
	n.runReplicationOutputs()
}

func (n *Node) runReplicationOutputs() {
	for _, out := range n.replica.Drain() {
		if n.host.Ended() {
			return
		}
		n.runReplicationOutput(out)
	}
}

func (n *Node) runReplicationOutput(out repl.Output) {
	l := n.replica.link
	switch out := out.(type) {
	case repl.Dial:
		n.startMasterLink(repl.Address(out))
	case repl.Close:
		n.closeMasterLink()
	case repl.Send:
		for _, words := range out.Commands {
			l.unsent = resp.AppendCommand(l.unsent, words...)
		}
	case repl.SendSync:
		l.unsent = []byte("SYNC\r\n")
	case repl.Receive:
		l.afterSend = func() error { return l.receiveSnapshot(out.SameHistory) }
	case repl.Stream:
		l.afterSend = l.readStream
		l.becomeConnected(out.Partial)
	case repl.RoleChanged:
		n.onRoleChanged()
	case repl.DisconnectReplicas:
		n.master.disconnectReplicas()
	case repl.PauseWrites:
		n.pause.forFailover = true
	case repl.ResumeWrites:
		if n.isReplica() && n.version.Behaves(redirectBlockedSince) { // the failover has succeeded
			n.unblockForNewMaster()
		}
		n.endFailoverPause()
	case repl.Log:
		if out.Warning {
			n.warnf("%s", out.Text)
		} else {
			n.noticef("%s", out.Text)
		}
	case repl.Event:
		n.emitEvent(out.Kind, out.Fields...)
	}
}

// onRoleChanged adapts the node to its new master, or to having none any more.
func (n *Node) onRoleChanged() {
	f := &n.replica
	if n.isReplica() {
		n.host.SetLogRole('S')
		if n.cronsStarted {
			n.unblockForNewMaster()
		}
		if n.lastPropagatedDB >= 0 {
			f.streamDB = n.lastPropagatedDB // the new master may continue our own stream
		}
	} else {
		n.host.SetLogRole('M')
		f.localExpiry, f.streamDB = nil, 0
		n.master.noReplicasSince = n.nowMs
		n.resumeAOF() // a failed full sync has left it off
	}
	n.lastPropagatedDB = -1
	_ = n.adjustOOMScore()
	n.updateReplicaOf()
}

// updateReplicaOf updates the directive `replicaof` for CONFIG GET and CONFIG REWRITE.
func (n *Node) updateReplicaOf() {
	value := "no one"
	if master := n.replica.View().Master; n.isReplica() {
		value = master.Host + " " + strconv.Itoa(master.Port)
	}
	if err := n.directives.SetInternal("replicaof", value); err != nil {
		n.warnf("replicaof: %v", err)
	}
}

// masterLink is one attempt at the connection to the master. It runs on a goroutine of its own, which passes on what the master says.
type masterLink struct {
	n         *Node
	ctx       context.Context
	cancel    context.CancelFunc
	addr      string
	conn      net.Conn // nil until it is connected
	r         *bufio.Reader
	unsent    []byte            // commands for the master
	afterSend func() error      // what the link does after it has sent these, nil to read a reply
	out       *transport.Stream // writes acknowledgements once connected
	dir       string
	dbfile    string
	rdbCheck  rdb.Handler // how a received RDB is checked
	tempPath  string      // the file that receives the RDB, "" before there was one
}

// startMasterLink starts one attempt to connect, sync and stream.
func (n *Node) startMasterLink(master repl.Address) {
	l := &masterLink{n: n, addr: master.String(), dir: n.dir(), dbfile: n.directives.String("dbfilename")}
	l.rdbCheck = n.rdbCheck()
	l.ctx, l.cancel = context.WithCancel(n.host.Context())
	n.replica.link = l
	n.host.Go(func() {
		defer l.cancel()
		l.finish(l.run())
	})
}

// closeMasterLink closes the current link. Its goroutine ends by itself.
func (n *Node) closeMasterLink() {
	f := &n.replica
	l := f.link
	if l == nil {
		return // a copy of a replica has no link of its own
	}
	f.link, f.unapplied = nil, nil
	l.cancel()
	if l.conn != nil {
		l.conn.Close()
	}
	if l.tempPath != "" {
		files.Unlink(l.tempPath) // does nothing if the file has been renamed to the node's own RDB by now
	}
	if c := f.masterClient; c != nil {
		f.masterClient = nil
		c.flags &^= flagMaster
		n.removeClient(c)
	}
}

// errLinkReplaced ends the goroutine of a link that is no longer the present one.
var errLinkReplaced = errors.New("the link was given up")

// enter takes the lock if this is still the current link. Otherwise it returns errLinkReplaced, without the lock.
func (l *masterLink) enter() error {
	if !l.n.enter() {
		return errLinkReplaced
	}
	if l.n.replica.link != l {
		l.n.leave()
		return errLinkReplaced
	}
	return nil
}

// step passes an input to the machine, unless the link has been given up.
func (l *masterLink) step(in repl.Input) error {
	if err := l.enter(); err != nil {
		return err
	}
	defer l.n.leave()
	l.n.replicationStep(in)
	return nil
}

// finish tells the machine why the link ended.
func (l *masterLink) finish(err error) {
	down := repl.LinkDown{Reason: err.Error(), Again: errors.As(err, new(tooNewError))}
	_ = l.step(down) // of a link that was given up, the machine knows already
}

// run carries the link from dialling to its end and returns why it ended.
func (l *masterLink) run() error {
	conn, err := l.n.dialReplication(l.ctx, l.addr)
	if err != nil {
		return errors.New("Error condition on socket for SYNC: " + secure.OpenSSLReason(err))
	}
	defer func() {
		conn.Close()
		if l.out != nil {
			l.out.End()
		}
	}()
	if err := l.enter(); err != nil {
		return err
	}
	l.conn, l.r = conn, bufio.NewReaderSize(conn, 64<<10)
	l.n.replicationStep(repl.LinkUp{})
	l.n.leave()
	for {
		if len(l.unsent) > 0 {
			if _, err := conn.Write(l.unsent); err != nil {
				return err
			}
		}
		next := l.afterSend
		if next == nil {
			next = l.forwardReply
		}
		l.unsent, l.afterSend = nil, nil
		if err := next(); err != nil {
			return err
		}
	}
}

// forwardReply passes on a reply of the master.
func (l *masterLink) forwardReply() error {
	text, err := l.r.ReadString('\n')
	if err != nil {
		return err
	}
	return l.step(repl.Line{Text: strings.TrimRight(text, "\r\n")})
}

// maxMasterBulkLen is the largest argument, in bytes, that the master may send. proto-max-bulk-len does not apply to it, because
// what the master has accepted is part of the data set.
const maxMasterBulkLen = 1 << 40

// becomeConnected registers the master as a client whose commands are applied. The caller holds the lock.
func (l *masterLink) becomeConnected(partial bool) {
	n := l.n
	f := &n.replica
	s := transport.NewStream(n.host, l.conn)
	c := n.newClient(s, addrString(l.conn.RemoteAddr()), addrString(l.conn.LocalAddr()))
	c.flags |= flagMaster
	c.user, c.authenticated = nil, true
	c.reader.Limits.MaxBulk, c.reader.Limits.Authenticated = maxMasterBulkLen, true
	if d := n.ks.DB(f.streamDB); d != nil {
		c.db = d
	}
	if n.master.backlog == nil {
		n.createBacklog()
	}
	f.masterClient, f.unapplied = c, nil
	f.streamDB = c.db.ID // replicas that sync from us now need it
	l.out = s
	s.ServeOutput(c)
	n.emitEvent(event.LinkUp, "master", l.addr, "offset", strconv.FormatInt(n.replHistory.Offset, 10))
	how := "Finished with success"
	if partial {
		how = "Partial Resynchronization accepted"
	}
	n.notifySupervisor("STATUS=MASTER <-> REPLICA sync: " + how + ". Ready to accept connections in read-write mode.")
}

// readStream applies what the master sends until the connection ends.
func (l *masterLink) readStream() error {
	buf := make([]byte, 16<<10)
	for {
		size, err := l.r.Read(buf)
		if size > 0 {
			if err := l.apply(buf[:size]); err != nil {
				return err
			}
		}
		if err != nil {
			return err
		}
		if size == len(buf) && len(buf) < 1<<20 {
			buf = make([]byte, 4*len(buf))
		}
	}
}

func (l *masterLink) apply(p []byte) error {
	if err := l.enter(); err != nil {
		return err
	}
	n := l.n
	defer n.leave()
	n.replicationStep(repl.Heard{})
	if n.replica.masterClient != nil {
		n.replica.masterClient.Feed(p)
	}
	n.reportProgressToCluster()
	if c := n.replica.masterClient; c == nil || c.hasFlag(flagCloseNow) {
		return errors.New("the master's stream could not be applied")
	}
	return nil
}
