package clients

import (
	"context"
	"net"
	"slices"
	"strconv"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
)

// dialerFollowing is like Dialer, but the present addresses of the nodes go on leading to them when they move, as the host names in a
// program's configuration do.
func (p *Part) dialerFollowing(end string, nodes ...*fleet.Node) dialFunc {
	dial, byAddr := p.OwnDialer(end), map[string]*fleet.Node{}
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
func (p *Part) clusterService(end string) (seeds []string, dial dialFunc) {
	nodes, plain := p.fleet.SeedNodes(), p.OwnDialer(end)
	if len(nodes) == 0 || !nodes[0].Spec().HasOwnIP() {
		return nil, plain
	}
	service := "localhost:" + strconv.Itoa(nodes[0].Port()) // go-redis would put any other name in place of the loopback IPs in the slot map
	return []string{service}, func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr == service {
			up := slices.IndexFunc(nodes, func(n *fleet.Node) bool { return n.State() == view.StateUp })
			addr = nodes[max(up, 0)].Addr()
		}
		return plain(ctx, network, addr)
	}
}
