package lab

import "slices"

// WithPorts returns the topology on fixed ports: base, base+1 … in display order.
func (t Topology) WithPorts(base int) Topology { return Topology(t.plan().WithPorts(base)) }

// WithPortsFrom returns the topology on ports base, base+1 …, for the first of the bases where all of them are free when the lab starts.
// If there is none, the nodes get any free ports. Example: WithPortsFrom(7001, 6379).
func (t Topology) WithPortsFrom(bases ...int) Topology {
	t = t.WithFreePorts()
	t.PortBases = slices.Clone(bases)
	return t
}

// WithSplitPorts returns the topology on fixed ports: data nodes from one base upwards and sentinels from another, for example 8001 and
// 19001.
func (t Topology) WithSplitPorts(data, sentinels int) Topology {
	return Topology(t.plan().WithSplitPorts(data, sentinels))
}

// WithFreePorts returns the topology with any free port for every node.
func (t Topology) WithFreePorts() Topology { return Topology(t.plan().WithFreePorts()) }
