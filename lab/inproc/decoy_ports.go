package inproc

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/internal/nodes/decoy"
	"redislab/node/base/syserr"
)

// portsEnvVar tells a worker the ports from holdRealPorts.
const portsEnvVar = "REDISLAB_EXPLORE_PORTS"

const forgottenDialer = "this client dials the real loopback, but in simulated time the nodes are in memory. " +
	"Give the client the Dialer l.Dialer(lab.ClientEnd), or search with explore.InRealTime(10)"

// holdRealPorts holds one real port for each simulated node until the test ends, and returns the ports with commas
// between them. A client without the lab's dialer causes one call of onDial.
func holdRealPorts(t *testing.T, s explore.Settings, onDial func()) string {
	if s.Speed > 0 {
		return ""
	}
	warn := sync.OnceFunc(onDial)
	held := decoy.Hold(len(s.Topology.Nodes), forgottenDialer, func(byte) { warn() })
	t.Cleanup(held.Close)
	var ports []string
	for i := range s.Topology.Nodes {
		port, ok := held.Port(i)
		if !ok {
			t.Fatal("can't listen on 127.0.0.1 for each node: raise the limit of open files, or allow sockets")
		}
		ports = append(ports, strconv.Itoa(port))
	}
	return strings.Join(ports, ",")
}

// programTestName is the name of the test in which the program redislab simulates time.
const programTestName = "redislab"

// watchRealPorts makes the backends from [Sim] use ports that the test holds, until stop is called. The program's
// lessons and scenarios have only the lab's own clients, and keep the ports that are the same on every machine.
func watchRealPorts(t *testing.T, nodes int) (stop func()) {
	topLevel, _, _ := strings.Cut(t.Name(), "/")
	if topLevel == programTestName {
		return func() {}
	}
	return decoy.Watch(t, nodes)
}

// heldPorts hands out a test's real ports to one backend.
type heldPorts struct {
	ports *decoy.Ports

	mu      sync.Mutex
	used    int
	byGroup map[string]int
}

// take calls reserve with the next port, and skips ports that the topology has named. If there are no more, reserve
// gets 0 for any free port. All nodes of a group get the same port, unless the group is "".
func (h *heldPorts) take(group string, reserve func(port int) error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if port, ok := h.byGroup[group]; ok {
		return reserve(port)
	}
	for {
		port, isHeld := h.ports.Port(h.used)
		h.used++
		err := reserve(port)
		if isHeld && syserr.Is(err, syscall.EADDRINUSE) {
			continue
		}
		if err == nil && isHeld && group != "" {
			h.byGroup[group] = port
		}
		return err
	}
}

// withPortsFrom returns the topology with the ports of a list from holdRealPorts. Ports that the topology names stay, and so
// does the common port of nodes with IPs of their own.
func withPortsFrom(list string, t lab.Topology) lab.Topology {
	if ports := strings.Split(list, ","); list != "" && len(ports) == len(t.Nodes) && len(t.PortBases) == 0 {
		t.Nodes = slices.Clone(t.Nodes)
		for i, port := range ports {
			if t.Nodes[i].Port == 0 && !t.Nodes[i].HasOwnIP() {
				t.Nodes[i].Port, _ = strconv.Atoi(port) // after an error, any free port
			}
		}
	}
	return t
}
