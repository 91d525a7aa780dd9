package lab

import (
	"cmp"
	"context"
	"net"
	"regexp"
	"slices"
	"strconv"

	"redislab/lab/netfault"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialerFollowing is like Dialer, but the present addresses of the nodes go on leading to them when they move, as the host names in a
// program's configuration do.
func (l *Lab) dialerFollowing(end string, nodes ...*Node) dialFunc {
	dial, byAddr := l.Dialer(end), map[string]*Node{}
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
	nodes, plain := l.seedNodes(), l.Dialer(end)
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

var addrPlaceholder = regexp.MustCompile(`\{(host|port|id):([^{}\s]+)\}`)

// withAddresses replaces {host:node-2} and {port:node-2} by the parts of that node's present address.
func (l *Lab) withAddresses(text string) string {
	return addrPlaceholder.ReplaceAllStringFunc(text, func(found string) string {
		m := addrPlaceholder.FindStringSubmatch(found)
		switch n := l.Node(m[2]); {
		case n == nil: // a hash tag
			return found
		case m[1] == "id":
			return cmp.Or(n.ClusterID(), found)
		case m[1] == "host":
			return n.Host()
		default:
			return strconv.Itoa(n.Port())
		}
	})
}

// withCommonPorts gives each node with an IP of its own the port of the first such node of its kind. It changes t's nodes.
func (t Topology) withCommonPorts() Topology {
	for i, s := range t.Nodes {
		if s.HasOwnIP() {
			first := slices.IndexFunc(t.Nodes, func(o NodeSpec) bool { return o.HasOwnIP() && o.PortGroup() == s.PortGroup() })
			t.Nodes[i].Port = t.Nodes[first].Port
		}
	}
	return t
}

// ipsToCertify returns the IPs that the topology's nodes may get, for clients that check the address in a certificate.
func (t Topology) ipsToCertify() (ips []string) {
	if slices.ContainsFunc(t.Nodes, NodeSpec.HasOwnIP) {
		for i := range netfault.PoolSize {
			ips = append(ips, netfault.PoolIP(i))
		}
	}
	return ips
}
