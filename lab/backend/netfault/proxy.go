package netfault

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"time"

	"redislab/lab/internal/sockets/forward"
	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// Proxy makes faults possible for a node that has sockets of its own, such as a process. Clients and other nodes connect to the node's
// public address, and the proxy passes their bytes on over the links.
type Proxy struct {
	fabric         *Fabric
	nodeID         string
	targetAddr     string
	losesReply     func(command string) bool // nil for never
	listener       net.Listener
	remoteListener net.Listener // the same address in the nodes' network; nil when the nodes are in this network
	ctx            context.Context
	cancel         context.CancelFunc
	goroutines     taskGroup
}

// ForwardLosingReplies opens the public address of a node, which itself listens on inner. The Fabric recognizes its own
// dials, and those of processes by RegisterSource. Everybody else counts as a client.
//
// Unless loses is nil, the proxy asks it about each command of a client, by its name in lower case. If loses returns
// true, the node gets the command, and the proxy closes the connection when the reply comes.
func (f *Fabric) ForwardLosingReplies(id, public, inner string, loses func(command string) bool) (*Proxy, error) {
	l := f.takeReservedListener(public)
	if l == nil {
		var err error
		if l, err = listenTCP(public, time.Sleep); err != nil {
			return nil, say.Errorf("opening the address of node %s: %w", "打开节点 %s 的地址：%w", id, err)
		}
	}
	there, err := f.listenForNodes(public)
	if err != nil {
		_ = l.Close() // nobody has used it
		return nil, say.Errorf("opening the address of node %s: %w", "打开节点 %s 的地址：%w", id, err)
	}
	f.addListener(id, l)
	ctx, cancel := context.WithCancel(context.Background())
	p := &Proxy{fabric: f, nodeID: id, targetAddr: inner, losesReply: loses, listener: l, remoteListener: there, ctx: ctx, cancel: cancel}
	p.goroutines.Go(func() { p.accept(l) })
	if there != nil {
		p.goroutines.Go(func() { p.accept(there) })
	}
	return p, nil
}

// Close closes the public address, and the connections that came through it.
func (p *Proxy) Close() error {
	p.cancel()
	err := p.fabric.holdPort(p.listener)
	if p.remoteListener != nil {
		err = errors.Join(err, p.remoteListener.Close())
	}
	p.goroutines.Wait()
	return err
}

func (p *Proxy) accept(l net.Listener) {
	p.fabric.acceptLoop(p.ctx, l, &p.goroutines, func(c net.Conn) { p.serve(socketOf(c), c.RemoteAddr()) })
}

// acceptLoop serves each connection in a goroutine of work, until l is closed.
func (f *Fabric) acceptLoop(ctx context.Context, l net.Listener, work *taskGroup, serve func(net.Conn)) {
	forward.Accept(ctx, f.clock, l, func(c net.Conn) { work.Go(func() { serve(c) }) })
}

func (p *Proxy) serve(accepted *net.TCPConn, remote net.Addr) {
	f := p.fabric
	from, passed := f.endDialingFrom(remote), f.wasDialledByFabric(remote)
	class := f.classOf(f.ownerOf(p.listener.Addr().String()), from)
	client := f.wrapConn(accepted, f.link(from, p.nodeID, class), f.link(p.nodeID, from, class), nil)
	defer client.Close()
	f.countAccepted(client, remote, p.listener.Addr())
	// The kernel has already accepted the connection. While the link is cut, the node must not learn of it.
	if !passed {
		if err := f.awaitHandshake(p.ctx, from, p.nodeID, class); err != nil {
			return
		}
	}
	source := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	// For nodes without an IP of their own, the host only serves to recognize them. The host of a client in another container cannot be dialled from.
	host := remote.(*net.TCPAddr).AddrPort().Addr().Unmap()
	if rule.IsClient(from) && host.IsLoopback() || isPoolAddr(host) {
		source = host
	}
	node, err := f.dialNode(p.ctx, source, p.targetAddr)
	if err != nil {
		return
	}
	defer node.Close()
	stop := context.AfterFunc(p.ctx, func() {
		_ = client.Close() // over a cut link, the other end learns of it after healing, when it has got what was sent before
		_ = node.Close()   // both are closed again below
	})
	defer stop()
	if p.losesReply != nil && rule.IsClient(from) {
		forward.Join(client, &replyLoser{halfCloser: node, loses: p.losesReply, commands: resp.Reader{Limits: resp.DefaultLimits()}})
		return
	}
	forward.Join(client, node)
}

// halfCloser is a connection whose writing side can be closed separately.
type halfCloser interface {
	net.Conn
	CloseWrite() error
}
