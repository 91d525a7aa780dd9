package clusterio

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"redislab/node/base/syserr"
	"redislab/node/internal/part/core"
	"redislab/node/io/link"
	"redislab/node/io/transport"
	"redislab/node/machine/cluster"
	"redislab/node/redis/bus"
	"redislab/node/redis/version"
)

// busPortOffset is how far the bus port is above the port for clients, unless cluster-port is set.
const busPortOffset = 10000

const maxPort = 65535

// configuredBusPort returns the bus port according to the directives. anyPort is true if the node may take another one.
func (sh *Shell) configuredBusPort() (port int, anyPort bool) {
	if port := sh.Directives.Int("cluster-port"); port != 0 {
		return int(port), false
	}
	if sh.Directives.Bool("tls-cluster") {
		return int(sh.Directives.Int("tls-port")) + busPortOffset, sh.Config.AnyPort
	}
	return sh.PlaintextPort() + busPortOffset, sh.Config.AnyPort
}

// AnnouncePorts tells the cluster the ports after CONFIG SET. As on the real servers, the announced bus port moves with the port for
// clients unless cluster-port is set, although the bus keeps listening on the old one.
func (sh *Shell) AnnouncePorts() {
	busPort, anyPort := sh.configuredBusPort()
	if anyPort || busPort > maxPort {
		busPort = 0
	}
	sh.machine.SetPorts(sh.PlaintextPort(), int(sh.Directives.Int("tls-port")), busPort)
	sh.runClusterOutputs()
}

// openBus listens on the bus port and returns it.
func (sh *Shell) openBus() (int, error) {
	port, anyPort := sh.configuredBusPort()
	if port > maxPort && !anyPort {
		return 0, fmt.Errorf("%[1]s port number too high. Cluster communication port is 10,000 port numbers higher than your %[1]s port. "+
			"Your %[1]s port number must be 55535 or less.", sh.Version.Product())
	}
	err := error(syscall.EADDRNOTAVAIL)
	if port <= maxPort {
		sh.listeners, err = transport.Listen(sh.Host, sh.Directives.Bind(), port)
	}
	if err != nil && anyPort {
		sh.listeners, err = transport.Listen(sh.Host, sh.Directives.Bind(), 0)
	}
	if err != nil {
		return 0, fmt.Errorf("Failed listening on port %d (cluster), aborting: %w. The cluster bus takes `port` + 10000, unless `cluster-port` is set", port, syserr.Plain(err))
	}
	_, port = core.SplitAddr(sh.listeners[0].Addr().String())
	return port, nil
}

// clusterAccept serves a new connection on the bus port. It may come from anybody, not only from another node.
func (sh *Shell) clusterAccept(conn net.Conn) {
	id := sh.machine.NewConn()
	if sh.TLS.ForCluster.Load() {
		conn = sh.TLS.Config.Load().Accept(conn, "yes") // the other side needs a certificate, whatever tls-auth-clients says
	}
	sh.links.Serve(id, conn)
	sh.Verbosef("Accepting cluster node connection from %s", conn.RemoteAddr())
	sh.clusterStep(cluster.Accepted{Conn: id, Remote: core.HostOfAddr(core.AddrString(conn.RemoteAddr())), Local: core.HostOfAddr(core.AddrString(conn.LocalAddr()))})
}

func (sh *Shell) clusterSend(out cluster.Send) {
	if sh.lastPacket != out.Packet {
		sh.lastPacketBytes, sh.lastPacket = bus.Append(sh.lastPacketBytes[:0], out.Packet), out.Packet
	}
	sh.links.Send(out.Conn, sh.lastPacketBytes)
	if sh.machine.Recycle(out.Packet) {
		sh.lastPacket = nil
	}
}

// CloseListeners closes the bus port.
func (sh *Shell) CloseListeners() {
	for _, listener := range sh.listeners {
		listener.Close()
	}
}

func (sh *Shell) newClusterLinks() *link.Links[cluster.ConnID, *bus.Packet] {
	parseInPlace := sh.spares.ParseFullInPlace
	if sh.Version.Offers(version.Valkey80) { // light headers
		parseInPlace = sh.spares.ParseInPlace
	}
	parse := func(in []byte) (*bus.Packet, int, error) {
		sh.sparesMu.Lock()
		defer sh.sparesMu.Unlock()
		return parseInPlace(in)
	}
	links := link.New(sh.Host, sh, func() link.Parser[*bus.Packet] { return parse })
	links.Connect, links.ShareReader = sh.DialCluster, true
	return links
}

// LinkUp implements link.Machine.
func (sh *Shell) LinkUp(id cluster.ConnID, local net.Addr) {
	sh.clusterStep(cluster.LinkUp{Conn: id, Local: core.HostOfAddr(core.AddrString(local))})
}

// Receive implements link.Machine.
func (sh *Shell) Receive(id cluster.ConnID, p *bus.Packet) {
	if p.Ignored == "" && int(p.Type) == sh.dropPacketType {
		p.Ignored = "Dropping packet that matches debug drop filter" // the machine counts and logs it
	}
	sh.clusterStep(cluster.Received{Conn: id, Packet: p})
	sh.sparesMu.Lock()
	defer sh.sparesMu.Unlock()
	sh.spares.Put(p)
}

// LinkDown implements link.Machine.
func (sh *Shell) LinkDown(id cluster.ConnID, err error) {
	switch {
	case errors.Is(err, bus.ErrNoBus) && sh.Version.Behaves(version.Redis72):
		sh.Warnf("Bad message length or signature received on the Cluster bus.")
	case errors.Is(err, bus.ErrNoBus):
		sh.Warnf("%v.", bus.ErrNoBus)
	}
	sh.clusterStep(cluster.LinkDown{Conn: id, Err: syserr.Plain(err).Error()})
}

// Broadcast sends a published message to the other nodes.
func (sh *Shell) Broadcast(channel, message []byte, sharded bool) {
	sh.machine.Broadcast(channel, message, sharded)
	sh.runClusterOutputs()
}
