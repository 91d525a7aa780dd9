package lab

import (
	"context"
	"fmt"
	"time"

	"redislab/node/redis/version"
)

// ID returns the node's name in the lab.
func (n *Node) ID() string { return n.node.ID() }

// Spec returns the description that the node was started with.
func (n *Node) Spec() NodeSpec { return n.node.Spec() }

// Addr returns the node's host:port for clients. A restart keeps it, unless the node has the setting ips=changing.
// [Node.NewIP] and the command take-ip change it.
func (n *Node) Addr() string { return n.node.Addr() }

// Host returns the host part of Addr.
func (n *Node) Host() string { return n.node.Host() }

// Port returns the port part of Addr.
func (n *Node) Port() int { return n.node.Port() }

// State returns whether the node is up, paused, stopped or killed.
func (n *Node) State() NodeState { return n.node.State() }

// ClusterID returns the ID that the node has in the cluster, 40 hexadecimal digits, as far as the lab knows it; ""
// outside of a cluster.
func (n *Node) ClusterID() string { return n.node.ClusterID() }

// Dir returns the node's own folder, which serves as its disk.
func (n *Node) Dir() string { return n.node.Dir() }

// ConfigFile returns the path of the node's configuration file.
func (n *Node) ConfigFile() string { return n.node.ConfigFile() }

// Logs returns the last lines of the node's log, at most 500. The log covers all starts of the node.
func (n *Node) Logs() []string { return n.node.Logs() }

// Version returns the version of the node's server, which is [version.All] for our own node unless it is limited to
// one. Ask the result what the server Offers and how it Behaves.
func (n *Node) Version() version.Version { return n.node.Version() }

// Info returns one section of INFO as the node's client sees it; "" asks for the default sections.
func (n *Node) Info(ctx context.Context, section string) (map[string]string, error) {
	return n.lab.parts.Clients.Info(ctx, n.node, section)
}

// Role returns the role that the node itself reports.
func (n *Node) Role(ctx context.Context) (Role, error) { return n.lab.parts.Clients.Role(ctx, n.node) }

// Calls returns how often a command like "get" or "cluster|meet" has run on the node since its start, not counting the
// lab's own probes.
func (n *Node) Calls(ctx context.Context, command string) (int64, error) {
	return n.lab.parts.Clients.Calls(ctx, n.node, command)
}

// Connections returns how many connections of clients to the node are open now, and how many the node has accepted
// since the lab's start. A client that leaks connections raises open, and one that churns them raises total.
//
//	service.Close()
//	if open, _ := n.Connections(); open != 0 {
//		t.Errorf("%d connections have leaked", open)
//	}
//
// Replicas, sentinels and the lab itself don't count, as with [Node.Get], [Node.Do] or a load. A client that you take
// from the lab does, such as [Node.Client]. So does the MIGRATE of a node in another process.
// Connections needs a backend with network faults, and otherwise fails like [Lab.MustNode].
func (n *Node) Connections() (open, total int) {
	p := n.lab.parts
	network, ok := p.Fleet.Backend().Faults().(connectionCounter)
	if !ok {
		p.Audit.NoteMistake()
		p.Audit.FailTest(fmt.Sprintf("counting connections: %v on %s", ErrUnsupported, p.Fleet.Backend().Name()))
	}
	if p.Fleet.InBubble() {
		time.Sleep(time.Nanosecond) // a client may close its connections in other goroutines
	}
	open, total = network.Connections(n.ID())
	if !n.node.IsRunning() { // a proxy or a silent machine may still hold sockets
		return 0, total
	}
	return open, total
}

// connectionCounter is a FaultPlane that tells clients from nodes.
type connectionCounter interface {
	Connections(id string) (open, total int)
}
