package node

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"redislab/node/cluster"
	"redislab/node/cluster/bus"
	"redislab/node/link"
	"redislab/node/transport"
	"redislab/node/version"
)

// busPortOffset is how far the bus port is above the port for clients, unless cluster-port is set.
const busPortOffset = 10000

const maxPort = 65535

// configuredBusPort returns the bus port according to the directives. anyPort is true if the node may take another one.
func (n *Node) configuredBusPort() (port int, anyPort bool) {
	if port := n.directives.Int("cluster-port"); port != 0 {
		return int(port), false
	}
	if n.directives.Bool("tls-cluster") {
		return int(n.directives.Int("tls-port")) + busPortOffset, n.cfg.AnyPort
	}
	return n.plaintextPort() + busPortOffset, n.cfg.AnyPort
}

// announcePorts tells the cluster the ports after CONFIG SET. As on the real servers, the announced bus port moves with the port for
// clients unless cluster-port is set, although the bus keeps listening on the old one.
func (n *Node) announcePorts() {
	busPort, anyPort := n.configuredBusPort()
	if anyPort || busPort > maxPort {
		busPort = 0
	}
	n.cluster.machine.SetPorts(n.plaintextPort(), int(n.directives.Int("tls-port")), busPort)
	n.runClusterOutputs()
}

// openBus listens on the bus port and returns it.
func (n *Node) openBus() (int, error) {
	port, anyPort := n.configuredBusPort()
	if port > maxPort && !anyPort {
		return 0, fmt.Errorf("%[1]s port number too high. Cluster communication port is 10,000 port numbers higher than your %[1]s port. "+
			"Your %[1]s port number must be 55535 or less.", n.version.Product())
	}
	err := error(syscall.EADDRNOTAVAIL)
	if port <= maxPort {
		n.cluster.listeners, err = transport.Listen(n.host, n.directives.Bind(), port)
	}
	if err != nil && anyPort {
		n.cluster.listeners, err = transport.Listen(n.host, n.directives.Bind(), 0)
	}
	if err != nil {
		return 0, fmt.Errorf("Failed listening on port %d (cluster), aborting: %w. The cluster bus takes `port` + 10000, unless `cluster-port` is set", port, rootCause(err))
	}
	_, port = splitAddr(n.cluster.listeners[0].Addr().String())
	return port, nil
}

// clusterAccept serves a new connection on the bus port. It may come from anybody, not only from another node.
func (n *Node) clusterAccept(conn net.Conn) {
	c := n.cluster
	id := c.machine.NewConn()
	if n.tls.forCluster.Load() {
		conn = n.tls.config.Load().Accept(conn, "yes") // the other side needs a certificate, whatever tls-auth-clients says
	}
	c.links.Serve(id, conn)
	n.verbosef("Accepting cluster node connection from %s", conn.RemoteAddr())
	n.clusterStep(cluster.Accepted{Conn: id, Remote: hostOfAddr(addrString(conn.RemoteAddr())), Local: hostOfAddr(addrString(conn.LocalAddr()))})
}

func (n *Node) clusterSend(out cluster.Send) {
	c := n.cluster
	if c.lastPacket != out.Packet {
		c.lastPacketBytes, c.lastPacket = bus.Append(c.lastPacketBytes[:0], out.Packet), out.Packet
	}
	c.links.Send(out.Conn, c.lastPacketBytes)
}

// closeListeners closes the bus port.
func (c *clusterShell) closeListeners() {
	for _, listener := range c.listeners {
		listener.Close()
	}
}

// clusterInputs tells the machine what happens on the connections of the bus.
type clusterInputs struct{ n *Node }

func (n *Node) newClusterLinks() *link.Links[cluster.ConnID, *bus.Packet] {
	parse := bus.ParseFullInPlace
	if n.version.Offers(version.Valkey80) { // light headers
		parse = bus.ParseInPlace
	}
	links := link.New(n.host, clusterInputs{n}, func() link.Parser[*bus.Packet] { return parse })
	links.Connect, links.ShareReader = n.dialCluster, true
	return links
}

// LinkUp implements link.Machine.
func (c clusterInputs) LinkUp(id cluster.ConnID, local net.Addr) {
	c.n.clusterStep(cluster.LinkUp{Conn: id, Local: hostOfAddr(addrString(local))})
}

// Receive implements link.Machine.
func (c clusterInputs) Receive(id cluster.ConnID, p *bus.Packet) {
	if p.Ignored == "" && int(p.Type) == c.n.cluster.dropPacketType {
		p.Ignored = "Dropping packet that matches debug drop filter" // the machine counts and logs it
	}
	c.n.clusterStep(cluster.Received{Conn: id, Packet: p})
}

// LinkDown implements link.Machine.
func (c clusterInputs) LinkDown(id cluster.ConnID, err error) {
	switch {
	case errors.Is(err, bus.ErrNoBus) && c.n.version.Behaves(version.Redis72):
		c.n.warnf("Bad message length or signature received on the Cluster bus.")
	case errors.Is(err, bus.ErrNoBus):
		c.n.warnf("%v.", bus.ErrNoBus)
	}
	c.n.clusterStep(cluster.LinkDown{Conn: id, Err: rootCause(err).Error()})
}
