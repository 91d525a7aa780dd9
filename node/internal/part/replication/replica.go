package replication

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"time"

	"redislab/node/base/files"
	"redislab/node/client/secure"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/storage"
	"redislab/node/io/transport"
	"redislab/node/machine/repl"
	"redislab/node/redis/event"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// replicaRoleState is what a node keeps as a replica. The machine decides when to connect, what to say and when to give up; the link carries
// that out.
type replicaRoleState struct {
	*repl.Follower
	link         *masterLink     // the current link, nil if there is none
	masterClient *clients.Client // the master as a client, while connected
	unapplied    []byte          // bytes of the stream not applied yet (an open MULTI)
	streamDB     int             // database selected in the stream
	nextTickAt   time.Time       // the machine gets no tick before this time
	localExpiry  replicaLocalExpiries
	writtenKeys  []persist.Key // keys written by the current command of a client
}

// replicaMachineHost answers what the machine asks.
type replicaMachineHost struct{ rep *Shell }

// History implements repl.Node.
func (d replicaMachineHost) History() *repl.History { return &d.rep.history }

// NewID implements repl.Node.
func (d replicaMachineHost) NewID() string { return d.rep.NewID() }

// Speaks implements repl.Node.
func (d replicaMachineHost) Speaks() version.Version { return d.rep.Version }

// Timeout implements repl.Node.
func (d replicaMachineHost) Timeout() time.Duration {
	return time.Duration(d.rep.Settings.ReplTimeout) * time.Second
}

// Introduction implements repl.Node.
func (d replicaMachineHost) Introduction() repl.Handshake {
	s := d.rep.Directives
	port := cmp.Or(int(s.Int("replica-announce-port")), d.rep.ReplicationPort())
	h := repl.Handshake{Port: port, IP: s.String("replica-announce-ip"), User: s.String("masteruser"), Password: s.String("masterauth")}
	if d.rep.ClusterOpen && d.rep.Version.Behaves(ShutdownFailoverSince) {
		h.NodeID = d.rep.Cluster.Machine().MyID()
	}
	return h
}

// Replicas implements repl.Node.
func (d replicaMachineHost) Replicas() []repl.Replica {
	var list []repl.Replica
	for _, l := range d.rep.master.replicaLinks {
		list = append(list, repl.Replica{Address: repl.Address{Host: l.address(), Port: l.port}, Online: l.state == replicaOnline, Offset: l.ackOffset})
	}
	return list
}

// IsReplica reports whether the node has a master.
func (rep *Shell) IsReplica() bool { return rep.replica.HasMaster() }

// IsStaleReplica reports whether this is a replica that has lost its master and may not serve its old data.
func (rep *Shell) IsStaleReplica() bool {
	return rep.IsReplica() && !rep.replica.Connected() && !rep.Settings.ServeStale
}

// Step passes an input to the machine and carries out what the machine wants. The caller holds the lock.
func (rep *Shell) Step(in repl.Input) {
	rep.replica.Step(rep.Now, in)
	rep.runReplicationOutputs()
}

func (rep *Shell) runReplicationOutputs() {
	for _, out := range rep.replica.Drain() {
		if rep.Host.Ended() {
			return
		}
		rep.runReplicationOutput(out)
	}
}

func (rep *Shell) runReplicationOutput(out repl.Output) {
	l := rep.replica.link
	switch out := out.(type) {
	case repl.Dial:
		rep.startMasterLink(repl.Address(out))
	case repl.Close:
		rep.closeMasterLink()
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
		rep.onRoleChanged()
	case repl.DisconnectReplicas:
		rep.master.disconnectReplicas()
	case repl.PauseWrites:
		rep.Clients.Pause.BeginFailover()
	case repl.ResumeWrites:
		if rep.IsReplica() && rep.Version.Behaves(redirectBlockedSince) { // the failover has succeeded
			rep.unblockForNewMaster()
		}
		rep.Clients.EndFailoverPause()
	case repl.Log:
		if out.Warning {
			rep.Warnf("%s", out.Text)
		} else {
			rep.Noticef("%s", out.Text)
		}
	case repl.Event:
		rep.EmitEvent(out.Kind, out.Fields...)
	}
}

// onRoleChanged adapts the node to its new master, or to having none any more.
func (rep *Shell) onRoleChanged() {
	f := &rep.replica
	if rep.IsReplica() {
		rep.Host.SetLogRole('S')
		if rep.CronsStarted {
			rep.unblockForNewMaster()
		}
		if rep.lastPropagatedDB >= 0 {
			f.streamDB = rep.lastPropagatedDB // the new master may continue our own stream
		}
	} else {
		rep.Host.SetLogRole('M')
		f.localExpiry, f.streamDB = nil, 0
		rep.master.noReplicasSince = rep.NowMs
		rep.Disk.ResumeAOF() // a failed full sync has left it off
	}
	rep.lastPropagatedDB = -1
	_ = rep.AdjustOOMScore(rep.IsReplica())
	rep.updateReplicaOf()
}

// updateReplicaOf updates the directive `replicaof` for CONFIG GET and CONFIG REWRITE.
func (rep *Shell) updateReplicaOf() {
	value := "no one"
	if master := rep.replica.View().Master; rep.IsReplica() {
		value = master.Host + " " + strconv.Itoa(master.Port)
	}
	if err := rep.Directives.SetInternal("replicaof", value); err != nil {
		rep.Warnf("replicaof: %v", err)
	}
}

// masterLink is one attempt at the connection to the master. It runs on a goroutine of its own, which passes on what the master says.
type masterLink struct {
	rep       *Shell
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
	loadJob   storage.Job // loads that file
}

// startMasterLink starts one attempt to connect, sync and stream.
func (rep *Shell) startMasterLink(master repl.Address) {
	l := &masterLink{rep: rep, addr: master.String(), dir: rep.Dir(), dbfile: rep.Directives.String("dbfilename")}
	l.rdbCheck = rep.Disk.RDBCheck()
	l.ctx, l.cancel = context.WithCancel(rep.Host.Context())
	rep.replica.link = l
	rep.Host.Go(func() {
		defer l.cancel()
		l.finish(l.run())
	})
}

// closeMasterLink closes the current link. Its goroutine ends by itself.
func (rep *Shell) closeMasterLink() {
	f := &rep.replica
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
		c.Flags &^= clients.FlagMaster
		rep.Clients.RemoveClient(c)
	}
}

// errLinkReplaced ends the goroutine of a link that is no longer the present one.
var errLinkReplaced = errors.New("the link was given up")

// enter takes the lock if this is still the current link. Otherwise it returns errLinkReplaced, without the lock.
func (l *masterLink) enter() error {
	if !l.rep.Enter() {
		return errLinkReplaced
	}
	if l.rep.replica.link != l {
		l.rep.Leave()
		return errLinkReplaced
	}
	return nil
}

// step passes an input to the machine, unless the link has been given up.
func (l *masterLink) step(in repl.Input) error {
	if err := l.enter(); err != nil {
		return err
	}
	defer l.rep.Leave()
	l.rep.Step(in)
	return nil
}

// finish tells the machine why the link ended.
func (l *masterLink) finish(err error) {
	down := repl.LinkDown{Reason: err.Error(), Again: errors.As(err, new(tooNewError))}
	_ = l.step(down) // of a link that was given up, the machine knows already
}

// run carries the link from dialling to its end and returns why it ended.
func (l *masterLink) run() error {
	conn, err := l.rep.DialReplication(l.ctx, l.addr)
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
	l.rep.Step(repl.LinkUp{})
	l.rep.Leave()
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

// becomeConnected registers the master as a client whose commands are applied. The caller holds the lock.
func (l *masterLink) becomeConnected(partial bool) {
	rep := l.rep
	f := &rep.replica
	s := transport.NewStream(rep.Host, l.conn)
	c := rep.Clients.NewClient(s, core.AddrString(l.conn.RemoteAddr()), core.AddrString(l.conn.LocalAddr()))
	c.Flags |= clients.FlagMaster
	c.User, c.Authenticated = nil, true
	c.Reader.Limits.MaxBulk, c.Reader.Limits.Authenticated = clients.MaxMasterBulkLen, true
	if d := rep.Keys.DB(f.streamDB); d != nil {
		c.DB = d
	}
	if rep.master.backlog == nil {
		rep.createBacklog()
	}
	f.masterClient, f.unapplied = c, nil
	f.streamDB = c.DB.ID // replicas that sync from us now need it
	l.out = s
	s.ServeOutput(c)
	rep.EmitEvent(event.LinkUp, "master", l.addr, "offset", strconv.FormatInt(rep.history.Offset, 10))
	how := "Finished with success"
	if partial {
		how = "Partial Resynchronization accepted"
	}
	rep.NotifySupervisor("STATUS=MASTER <-> REPLICA sync: " + how + ". Ready to accept connections in read-write mode.")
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
	rep := l.rep
	defer rep.Leave()
	rep.Step(repl.Heard{})
	if rep.replica.masterClient != nil {
		rep.replica.masterClient.Feed(p)
	}
	rep.Cluster.ReportProgress()
	if c := rep.replica.masterClient; c == nil || c.HasFlag(clients.FlagCloseNow) {
		return errors.New("the master's stream could not be applied")
	}
	return nil
}

// Resolve implements repl.Resolver.
func (d replicaMachineHost) Resolve(host string) (string, error) {
	ip, takes, err := d.rep.LookUp(host)
	if takes > 0 {
		// Redis counts the time to its next attempt in rounds of its loop, so it serves clients between two slow look-ups.
		d.rep.replica.nextTickAt = d.rep.Now.Add(takes + CronInterval/2)
	}
	return ip, err
}
