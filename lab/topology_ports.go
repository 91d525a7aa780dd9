package lab

import (
	"net"
	"slices"
	"strconv"

	"redislab/lab/netfault"
)

// WithPorts returns the topology on fixed ports: base, base+1 … in display order.
func (t Topology) WithPorts(base int) Topology {
	t = t.clone()
	t.PortBases = nil
	for i := range t.Nodes {
		t.Nodes[i].Port = base + i
	}
	return t.withCommonPorts()
}

// WithPortsFrom returns the topology on ports base, base+1 …, for the first of the bases where all of them are free when the lab starts.
// If there is none, the nodes get any free ports. Example: WithPortsFrom(7001, 6379).
func (t Topology) WithPortsFrom(bases ...int) Topology {
	t = t.WithFreePorts()
	t.PortBases = slices.Clone(bases)
	return t
}

// withAvailablePorts returns the topology with the ports that PortBases ask for. If none of the bases is free, it returns t unchanged.
func (t Topology) withAvailablePorts(free func(port int) bool) Topology {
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

func portIsFree(port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	return err == nil && l.Close() == nil
}

// WithSplitPorts returns the topology on fixed ports: data nodes from one base upwards and sentinels from another, for example 8001 and
// 19001.
func (t Topology) WithSplitPorts(data, sentinels int) Topology {
	t = t.clone()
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

// WithFreePorts returns the topology with any free port for every node.
func (t Topology) WithFreePorts() Topology { return Topology(t.plan().WithFreePorts()) }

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
