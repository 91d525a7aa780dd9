package sim

import (
	"math/rand/v2"
	"net/netip"
	"strings"
	"time"

	"redislab/node/machine/cluster"
	"redislab/node/redis/bus"
)

// Cluster runs a cluster.Machine as its real shell does. Its replication works like Redis's, but with an offset instead of data.
type Cluster struct {
	*ClusterDisk
	redis         *Redis
	host          *Host
	machine       *cluster.Machine
	conns         map[cluster.ConnID]*Conn
	lastCommandID uint64
	replies       map[uint64]string
	pausedUntil   time.Time // clients cannot write before this time
}

// ClusterDisk is what a cluster node keeps when it restarts, with its settings and the functions that observe it.
type ClusterDisk struct {
	NodesConf    []byte // nodes.conf
	Options      cluster.Options
	Redis        RedisDisk
	ClockSkew    time.Duration // how far its clock is ahead
	BusBytesSent int           // sent on the bus, as they would be on the wire
	OnEvent      func(h *Host, e cluster.Event)
	OnSave       func(h *Host, text []byte)
	OnLog        func(h *Host, l cluster.Log)
}

// busPortOffset is the distance from a node's port for clients to its bus port. The hosts of a cluster have the addresses of their bus ports.
const busPortOffset = 10000

// NewCluster adds a node that is not started yet. addr is the address of its bus port.
func NewCluster(w *World, name, addr string, d *ClusterDisk) *Host {
	return w.AddHost(name, addr, func(h *Host) Process {
		c := &Cluster{ClusterDisk: d, host: h, conns: map[cluster.ConnID]*Conn{}, replies: map[uint64]string{}}
		state, err := cluster.LoadAs(d.Options.Speaks, d.NodesConf)
		if err != nil {
			panic(err) // the file was written by the machine itself, or by the test
		}
		d.Redis.Master = "" // the machine says which master to follow
		c.redis = newRedis(h, &d.Redis)
		port := int(netip.MustParseAddrPort(addr).Port())
		cfg := cluster.Config{Port: port - busPortOffset, BusPort: port, Options: d.Options, Data: clusterData{c}}
		c.machine = cluster.New(cfg, state, rand.New(rand.NewPCG(w.rand.Uint64(), w.rand.Uint64())))
		h.After(time.Duration(w.rand.Int64N(int64(cluster.TickEvery))), c.tick)
		return c
	})
}

// clusterData answers the machine's questions about its node.
type clusterData struct{ c *Cluster }

func (d clusterData) KeysInSlot(int) int          { return 0 }
func (d clusterData) Keys(int, int) []string      { return nil }
func (d clusterData) Empty() bool                 { return true }
func (d clusterData) Offset() uint64              { return d.c.redis.Offset }
func (d clusterData) Queued(cluster.ConnID) int64 { return 0 }
func (d clusterData) MasterLink() (up bool, silent time.Duration) {
	r := d.c.redis
	if r.linkUp {
		return true, r.host.world.now.Sub(r.lastHeardAt)
	}
	return false, r.host.world.now.Sub(r.downSince)
}

// Machine returns the node's machine.
func (c *Cluster) Machine() *cluster.Machine { return c.machine }

// MasterStatus returns the address of the bus port of the node's master, and whether the link to it is up.
func (c *Cluster) MasterStatus() (master string, up bool) { return c.redis.MasterStatus() }

// Write extends a master's replication stream by n bytes, unless its clients are paused.
func (c *Cluster) Write(n uint64) {
	if !c.host.world.now.Before(c.pausedUntil) {
		c.redis.Write(n)
	}
}

// Command runs a CLUSTER command and returns its reply in RESP.
func (c *Cluster) Command(args ...string) string {
	c.lastCommandID++
	id := c.lastCommandID
	c.step(cluster.Command{ID: id, Proto: 2, Plain: true, Args: args})
	reply := c.replies[id]
	delete(c.replies, id)
	return reply
}

func (c *Cluster) now() time.Time { return c.host.world.now.Add(c.ClockSkew) }

func (c *Cluster) tick() {
	c.machine.Tick(c.now())
	c.runOutputs()
	c.host.After(cluster.TickEvery, c.tick)
}

func (c *Cluster) step(in cluster.Input) {
	c.machine.Step(c.now(), in)
	c.runOutputs()
}

// runOutputs carries out the machine's outputs, unless the node crashes meanwhile.
func (c *Cluster) runOutputs() {
	for _, out := range c.machine.Drain() {
		if c.host.proc != Process(c) {
			return
		}
		c.handleOutput(out)
	}
}

func (c *Cluster) handleOutput(out cluster.Output) {
	switch out := out.(type) {
	case cluster.Send:
		if conn := c.conns[out.Conn]; conn != nil {
			c.BusBytesSent += packetSize(out.Packet)
			conn.Send(out.Packet)
		}
	case cluster.Dial:
		conn := c.host.Dial(addrOf(out.IP, out.Port))
		conn.Tag = out.Conn
		c.conns[out.Conn] = conn
	case cluster.Close:
		if conn := c.conns[out.Conn]; conn != nil {
			conn.Close()
			delete(c.conns, out.Conn)
		}
	case cluster.Save:
		c.NodesConf = out.Text
		if c.OnSave != nil {
			c.OnSave(c.host, out.Text)
		}
	case cluster.Follow:
		c.redis.follow(addrOf(out.IP, out.Port+busPortOffset))
	case cluster.Promote:
		c.redis.follow("")
	case cluster.Pause:
		c.pausedUntil = c.host.world.now.Add(time.Duration(out.Ms) * time.Millisecond)
	case cluster.Resume:
		c.pausedUntil = time.Time{}
	case cluster.Answer:
		c.replies[out.ID] = string(out.Reply)
	default:
		c.notifyObservers(out)
	}
}

// notifyObservers passes on the outputs that only matter to observers.
func (c *Cluster) notifyObservers(out cluster.Output) {
	switch out := out.(type) {
	case cluster.Event:
		if c.OnEvent != nil {
			c.OnEvent(c.host, out)
		}
	case cluster.Log:
		if c.OnLog != nil {
			c.OnLog(c.host, out)
		}
	}
}

// packetSize returns a packet's length on the wire.
func packetSize(p *bus.Packet) int {
	const header, lightHeader, gossip = 2256, 16, 104
	size := header + gossip*len(p.Gossip) + p.ExtensionsLen() + len(p.Channel) + len(p.Message)
	if p.Light {
		size -= header - lightHeader
	}
	if p.Type == bus.Update {
		size += 40 + 8 + 2048
	}
	return size
}

// Accept does nothing. The first message will show whether a node of the bus or a replica has connected.
func (c *Cluster) Accept(*Conn) {}

// Connected tells the machine that its connection is up.
func (c *Cluster) Connected(conn *Conn) {
	if id, ok := conn.Tag.(cluster.ConnID); ok {
		c.step(cluster.LinkUp{Conn: id, Local: ipOf(conn.Local())})
	}
}

// Closed tells the machine, or the replication, that a connection has ended.
func (c *Cluster) Closed(conn *Conn, why string) {
	id, ok := conn.Tag.(cluster.ConnID)
	if !ok {
		c.redis.Closed(conn, why)
		return
	}
	delete(c.conns, id)
	c.step(cluster.LinkDown{Conn: id, Err: why})
}

// Receive processes a packet of the bus, or a message of replication.
func (c *Cluster) Receive(conn *Conn, msg any) {
	p, ok := msg.(*bus.Packet)
	if !ok {
		if conn.Tag == nil && conn != c.redis.masterConn {
			c.redis.Accept(conn)
		}
		c.redis.Receive(conn, msg)
		if c.machine.AwaitsOffset() {
			c.step(cluster.Progress{})
		}
		return
	}
	id, known := conn.Tag.(cluster.ConnID)
	if !known {
		id = c.machine.NewConn()
		conn.Tag = id
		c.conns[id] = conn
		c.step(cluster.Accepted{Conn: id, Remote: ipOf(conn.Remote()), Local: ipOf(conn.Local())})
	}
	c.step(cluster.Received{Conn: id, Packet: p})
}

func ipOf(addr string) string { return addr[:strings.LastIndexByte(addr, ':')] }

func addrOf(ip string, port int) string {
	return netip.AddrPortFrom(netip.MustParseAddr(ip), uint16(port)).String()
}
