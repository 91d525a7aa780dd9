package lab

import (
	"context"
	"net"
	"slices"
	"strconv"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialerFollowing is like Dialer, but the present addresses of the nodes go on leading to them when they move, as the host names in a
// program's configuration do.
func (l *Lab) dialerFollowing(end string, nodes ...*Node) dialFunc {
	dial, byAddr := l.dialer(end), map[string]*Node{}
	for _, n := range nodes {
		byAddr[n.Addr()] = n
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if n := byAddr[addr]; n != nil {
			addr = n.Addr()
		}
		return dial(ctx, network, addr)
	}
}

// clusterService returns a seed address that leads to any node that is up, like a Service of Kubernetes, and a dialer that knows it. A
// cluster's client can't use dialerFollowing: its seeds are also in its slot map, where an old address must fail.
func (l *Lab) clusterService(end string) (seeds []string, dial dialFunc) {
	nodes, plain := l.seedNodes(), l.dialer(end)
	if len(nodes) == 0 || !nodes[0].spec.HasOwnIP() {
		return nil, plain
	}
	service := "localhost:" + strconv.Itoa(nodes[0].Port()) // go-redis would put any other name in place of the loopback IPs in the slot map
	return []string{service}, func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr == service {
			up := slices.IndexFunc(nodes, func(n *Node) bool { return n.State() == StateUp })
			addr = nodes[max(up, 0)].Addr()
		}
		return plain(ctx, network, addr)
	}
}
