package lab

import (
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/faults/hostnames"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/runtime/lifetime"
)

// makeParts makes the parts of the lab that live in other packages, and connects them.
func (l *Lab) makeParts() {
	leases := func() []*addresses.Lease {
		return lists.Map(l.Nodes(), func(n *Node) *addresses.Lease { return n.lease })
	}
	l.life = lifetime.New(l.ctx, l.backend)
	l.addresses = addresses.New(l.backend, leases, l.publishEvent)
	l.poller = poll.New(l.life, &l.events, l.addresses.NodeIDs)
	l.orchestrator = orchestrate.New(func() []orchestrate.Node { return lists.Map(l.Nodes(), asOrchestrated) }, l.life, l.publishEvent)
	l.names = hostnames.New(l, l.publishEvent, func(n *Node, asker string) bool { return l.orchestrator.HasRecord(partNode{n}, asker) })
	l.endpoint = balancer.NewEndpoint(endpointHost{l}, l.life, l.publishEvent)
	l.keyTime.backend = l.backend
}

// partNode implements poll.Node and orchestrate.Node, whose methods are not for the lab's users.
type partNode struct{ *Node }

func asOrchestrated(n *Node) orchestrate.Node { return partNode{n} }

func (n partNode) IsRunning() bool             { return n.isRunning() }
func (n partNode) Instance() backend.Instance  { return n.instance() }
func (n partNode) AdminConn() *adminconn.Conn  { return n.adminConn() }
func (n partNode) ReaderConn() *adminconn.Conn { return n.readerConn() }
