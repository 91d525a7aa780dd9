package repl_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node/machine/repl"
	"redislab/node/machine/sim"
	"redislab/node/redis/version"
)

// replTimeout is repl-timeout in the simulated world, and the time between two pings of a master is pingPeriodTicks ticks.
const (
	replTimeout     = 10 * time.Second
	pingPeriodTicks = 3
)

// world has servers that replicate each other. The data set of a server is a text, and a write appends to it.
type world struct {
	*sim.World
	disks          []*serverDisk
	dataByPosition map[historyPosition]string // the data set that belongs to each place in a history
	violations     []string
	backlogSize    int // repl-backlog-size
}

// historyPosition is a place in a replication history. Two servers that are in the same place must have the same data.
type historyPosition struct {
	id     string
	offset int64
}

// serverDisk is what a server keeps when it restarts, and its settings.
type serverDisk struct {
	host             *sim.Host
	master           repl.Address    // replicaof
	savedPosition    historyPosition // of the data in its file
	data             string
	usesSwapDB       bool          // it keeps its old data until the new data is loaded (repl-diskless-load swapdb)
	snapshotDuration time.Duration // how long it takes to make a snapshot and to load one
	started          time.Time
}

func newWorld(seed uint64, servers int) *world {
	w := &world{World: sim.New(seed), dataByPosition: map[historyPosition]string{}, backlogSize: 60}
	for i := range servers {
		d := &serverDisk{snapshotDuration: 100 * time.Millisecond}
		name := string(rune('a' + i))
		d.host = w.AddHost(name, "10.0.0."+strconv.Itoa(i+1)+":6379", func(h *sim.Host) sim.Process { return newServer(w, h, d) })
		w.disks = append(w.disks, d)
		d.host.Start()
	}
	return w
}

// server returns a running server, or nil if it is down.
func (w *world) server(d *serverDisk) *server {
	s, _ := d.host.Process().(*server)
	return s
}

// server does what a node does for its Follower, and serves replicas.
type server struct {
	*serverDisk
	w              *world
	f              *repl.Follower
	history        repl.History
	backlog        *repl.Backlog
	dataSet        string // the data set
	paused         bool
	forcedFailover bool // the present failover may lose writes
	ticks          int

	link             *sim.Conn // to the master
	loading          bool
	deferredMessages []any // what the master has sent meanwhile
	links            []*replicaLink
}

// replicaLink is a connection that another server has made.
type replicaLink struct {
	conn          *sim.Conn
	addr          repl.Address
	psyncAccepted bool  // PSYNC has succeeded
	nextOffset    int64 // what it gets next of the stream, 0 before it gets any
	ackOffset     int64
	lastHeardAt   time.Time
}

// snapshot is a data set on its way to a replica.
type snapshot string

// streamChunk is a piece of the replication stream.
type streamChunk string

func newServer(w *world, h *sim.Host, d *serverDisk) *server {
	s := &server{serverDisk: d, w: w, dataSet: d.data}
	s.started = w.Now()
	s.history = repl.NewHistory(s.NewID())
	s.f = repl.NewFollower(s)
	if d.savedPosition.id != "" {
		if d.master.Host != "" {
			s.history.ID, s.history.Offset = d.savedPosition.id, d.savedPosition.offset
			s.step(repl.Recovered{})
		} else {
			s.history.ID2, s.history.Second, s.history.Offset = d.savedPosition.id, d.savedPosition.offset+1, d.savedPosition.offset
		}
	}
	s.newBacklog()
	h.After(0, func() {
		if d.master.Host != "" {
			s.step(repl.Follow{Host: d.master.Host, Port: d.master.Port, Starting: true})
		}
		s.tick()
	})
	return s
}

func (s *server) newBacklog() { s.backlog = repl.NewBacklog(s.w.backlogSize, s.history.Offset+1) }

// checkData compares the data set with that of others that were in the same place.
func (s *server) checkData() {
	at := historyPosition{s.history.ID, s.history.Offset}
	if before, known := s.w.dataByPosition[at]; known && before != s.dataSet {
		s.w.violations = append(s.w.violations, fmt.Sprintf("%s has %q at %d of %s, which used to be %q", s.host.Name, s.dataSet, at.offset, at.id, before))
	}
	s.w.dataByPosition[at] = s.dataSet
}

func (s *server) tick() {
	s.ticks++
	if !s.loading {
		s.f.Tick(s.w.Now())
		s.runOutputs()
	}
	if s.f.Connected() {
		s.link.Send([]string{"REPLCONF", "ACK", strconv.FormatInt(s.history.Offset, 10)})
	}
	if s.ticks%pingPeriodTicks == 0 {
		s.write(".")
	}
	for _, l := range slices.Clone(s.links) {
		if s.w.Now().Sub(l.lastHeardAt) > replTimeout {
			l.conn.Close()
			s.forget(l.conn)
		}
	}
	s.host.After(time.Second, s.tick)
}

// write extends the data set, unless the server is a replica or has paused writes.
func (s *server) write(text string) {
	if !s.f.HasMaster() && !s.paused {
		s.appendData(text)
	}
}

func (s *server) appendData(text string) {
	s.dataSet += text
	s.history.Offset += int64(len(text))
	s.backlog.Append([]byte(text))
	s.checkData()
	for _, l := range s.links {
		s.feed(l)
	}
}

// save writes the data set and its place in the history to disk.
func (s *server) save() {
	s.data, s.savedPosition = s.dataSet, historyPosition{}
	if !s.f.HasMaster() || s.f.HasMasterHistory() {
		s.savedPosition = historyPosition{s.history.ID, s.history.Offset}
	}
}

func (s *server) step(in repl.Input) {
	s.f.Step(s.w.Now(), in)
	s.runOutputs()
}

func (s *server) runOutputs() {
	for _, out := range s.f.Drain() {
		switch out := out.(type) {
		case repl.Dial:
			s.link = s.host.Dial(repl.Address(out).String())
		case repl.Close:
			s.link.Close()
			s.link, s.loading, s.deferredMessages = nil, false, nil
		case repl.Send:
			for _, words := range out.Commands {
				s.link.Send(words)
			}
		case repl.RoleChanged:
			s.master = s.f.View().Master
		case repl.DisconnectReplicas:
			s.disconnectReplicas()
		case repl.PauseWrites:
			s.paused = true
		case repl.ResumeWrites:
			s.paused = false
		case repl.Log:
			s.host.Logf("%s", out.Text)
		}
	}
	s.checkData()
}

func (s *server) disconnectReplicas() {
	for _, l := range slices.Clone(s.links) {
		if l.psyncAccepted {
			l.conn.Close()
			s.forget(l.conn)
		}
	}
}

// Accept accepts a replica.
func (s *server) Accept(c *sim.Conn) {
	host, _, _ := strings.Cut(c.Remote(), ":")
	s.links = append(s.links, &replicaLink{conn: c, addr: repl.Address{Host: host}, lastHeardAt: s.w.Now()})
}

// Connected tells the machine that its master has accepted the connection.
func (s *server) Connected(*sim.Conn) { s.step(repl.LinkUp{}) }

// Closed forgets a connection.
func (s *server) Closed(c *sim.Conn, why string) {
	switch {
	case c != s.link:
		s.forget(c)
		s.step(repl.ReplicasChanged{})
	case s.loading:
		s.deferredMessages = append(s.deferredMessages, repl.LinkDown{Reason: why})
	default:
		s.step(repl.LinkDown{Reason: why})
	}
}

func (s *server) forget(c *sim.Conn) {
	s.links = slices.DeleteFunc(s.links, func(l *replicaLink) bool { return l.conn == c })
}

// Receive processes what the master sends, and the commands of replicas.
func (s *server) Receive(c *sim.Conn, msg any) {
	if c == s.link {
		s.fromMaster(msg)
		return
	}
	for _, l := range s.links {
		if l.conn == c {
			l.lastHeardAt = s.w.Now()
			s.serve(l, msg.([]string))
			return
		}
	}
}

func (s *server) fromMaster(msg any) {
	if s.loading {
		s.deferredMessages = append(s.deferredMessages, msg)
		return
	}
	switch msg := msg.(type) {
	case string:
		s.step(repl.Line{Text: msg})
	case snapshot:
		s.load(string(msg))
	case streamChunk:
		s.step(repl.Heard{})
		s.appendData(string(msg))
	case repl.LinkDown:
		s.step(msg)
	}
}

// load replaces the data set. It can end half-way.
func (s *server) load(text string) {
	s.step(repl.Received{Read: int64(len(text)), Total: int64(len(text))})
	s.loading = true
	if !s.usesSwapDB {
		s.disconnectReplicas()
		s.dataSet = text[:len(text)/2]
		s.step(repl.Flushed{})
	}
	link := s.link
	s.host.After(s.snapshotDuration, func() {
		if s.link != link {
			return
		}
		s.disconnectReplicas()
		s.loading, s.dataSet = false, text
		s.step(repl.Loaded{})
		s.newBacklog()
		for waiting := s.deferredMessages; len(waiting) > 0 && s.link == link; waiting = waiting[1:] {
			s.fromMaster(waiting[0])
		}
		s.deferredMessages = nil
	})
}

// serve answers a replica.
func (s *server) serve(l *replicaLink, words []string) {
	switch {
	case words[0] == "PING":
		l.conn.Send("+PONG")
	case words[0] == "PSYNC":
		l.conn.Send(s.answerPsync(l, words))
		s.feed(l)
	case words[1] == "ACK":
		l.ackOffset, _ = strconv.ParseInt(words[2], 10, 64)
		s.step(repl.ReplicasChanged{})
	case words[1] == "listening-port":
		l.addr.Port, _ = strconv.Atoi(words[2])
		fallthrough
	default:
		l.conn.Send("+OK")
	}
}

// answerPsync answers PSYNC.
func (s *server) answerPsync(l *replicaLink, words []string) string {
	id, offset := words[1], int64(0)
	offset, _ = strconv.ParseInt(words[2], 10, 64)
	if len(words) > 3 {
		if !s.f.HasMaster() || id != s.history.ID {
			return "-ERR PSYNC FAILOVER can't be sent to a master, or needs its replid"
		}
		s.checkNoWriteLost(l, offset)
		s.step(repl.Unfollow{})
	}
	if s.f.FailoverState() != repl.FailoverNone || s.f.HasMaster() && !s.f.Connected() {
		return "-NOMASTERLINK Can't SYNC while not connected with my master"
	}
	l.psyncAccepted = true
	if s.history.PsyncRefusal(id, offset, s.backlog) == "" {
		l.nextOffset = offset
		return "+CONTINUE " + s.history.ID
	}
	at, text := s.history, s.dataSet
	s.host.After(s.snapshotDuration, func() {
		if slices.Contains(s.links, l) {
			l.conn.Send(snapshot(text))
			l.nextOffset = at.Offset + 1
			s.feed(l)
		}
	})
	return fmt.Sprintf("+FULLRESYNC %s %d", at.ID, at.Offset)
}

// checkNoWriteLost checks that a server which takes over from its master has all writes, if the failover was to wait for them.
func (s *server) checkNoWriteLost(l *replicaLink, next int64) {
	for _, d := range s.w.disks {
		old := s.w.server(d)
		if old == nil || d.host.Addr != l.conn.Remote() || old.forcedFailover || s.w.Now().Sub(s.started) < time.Minute {
			continue
		}
		if s.history.Offset+1 != next {
			s.w.violations = append(s.w.violations, fmt.Sprintf("%s takes over at %d, but %s is at %d", s.host.Name, s.history.Offset, d.host.Name, next-1))
		}
	}
}

// feed sends a replica what it has not got of the stream.
func (s *server) feed(l *replicaLink) {
	for l.nextOffset > 0 && l.nextOffset < s.backlog.NextOffset() {
		piece := s.backlog.At(l.nextOffset)
		l.nextOffset += int64(len(piece))
		l.conn.Send(streamChunk(piece))
	}
}

// History implements repl.Node.
func (s *server) History() *repl.History { return &s.history }

// NewID implements repl.Node.
func (s *server) NewID() string {
	r := s.w.Rand()
	return fmt.Sprintf("%016x%016x%08x", r.Uint64(), r.Uint64(), r.Uint32())
}

// Introduction implements repl.Node.
func (s *server) Introduction() repl.Handshake { return repl.Handshake{Port: 6379} }

// Speaks implements repl.Node.
func (s *server) Speaks() version.Version { return version.Redis70 }

// Timeout implements repl.Node.
func (s *server) Timeout() time.Duration { return replTimeout }

// Replicas implements repl.Node.
func (s *server) Replicas() []repl.Replica {
	var list []repl.Replica
	for _, l := range s.links {
		list = append(list, repl.Replica{Address: l.addr, Online: l.nextOffset > 0, Offset: l.ackOffset})
	}
	return list
}
