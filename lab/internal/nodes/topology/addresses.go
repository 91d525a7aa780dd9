package topology

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
)

// WithPorts returns the topology on the ports base, base+1 … in display order.
func (t Plan) WithPorts(base int) Plan {
	t = t.Clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = base + i
	}
	return t.withCommonPorts()
}

// WithSplitPorts is WithPorts with one base for data nodes and another for sentinels.
func (t Plan) WithSplitPorts(data, sentinels int) Plan {
	t = t.Clone()
	for i := range t.Nodes {
		if t.Nodes[i].Sentinel {
			t.Nodes[i].Port = sentinels
			sentinels++
			continue
		}
		t.Nodes[i].Port = data
		data++
	}
	return t.withCommonPorts()
}

// WithAvailablePorts returns the topology with the ports that PortBases ask for. If none of the bases is free, it returns t unchanged.
func (t Plan) WithAvailablePorts(free func(port int) bool) Plan {
	for _, base := range t.PortBases {
		taken := false
		for i, s := range t.Nodes {
			taken = taken || !free(base+i) || s.Cluster && !free(base+i+netfault.BusOffset)
		}
		if !taken {
			return t.WithPorts(base)
		}
	}
	return t
}

// withCommonPorts gives each node with an IP of its own the port of the first such node of its kind. It changes t's nodes.
func (t Plan) withCommonPorts() Plan {
	for i, s := range t.Nodes {
		if s.HasOwnIP() {
			first := slices.IndexFunc(t.Nodes, func(o backend.NodeSpec) bool { return o.HasOwnIP() && o.PortGroup() == s.PortGroup() })
			t.Nodes[i].Port = t.Nodes[first].Port
		}
	}
	return t
}

// IPsToCertify returns the IPs that the topology's nodes may get, for clients that check the address in a certificate.
func (t Plan) IPsToCertify() (ips []string) {
	if slices.ContainsFunc(t.Nodes, backend.NodeSpec.HasOwnIP) {
		for i := range netfault.PoolSize {
			ips = append(ips, netfault.PoolIP(i))
		}
	}
	return ips
}
