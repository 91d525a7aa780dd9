package inproc

import (
	"net"

	"redislab/node"
)

// watchedNet shows the backend's run those connections to a node that were made without the lab's dialer.
type watchedNet struct {
	node.Net
	backend *Backend
	nodeID  string
}

func (n watchedNet) Listen(network, address string) (net.Listener, error) {
	l, err := n.Net.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return watchedListener{l, n}, nil
}

// SetDialSource lets a node with an IP of its own dial from there. The node looks for this method, which node.Net doesn't have.
func (n watchedNet) SetDialSource(ip string) { n.backend.fabric.Node(n.nodeID).SetDialSource(ip) }

type watchedListener struct {
	net.Listener
	watchedNet
}

func (l watchedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || !l.backend.fabric.IsOutsider(conn) {
		return conn, err
	}
	return l.backend.exploreRun.Accepted(l.nodeID, conn), nil
}
