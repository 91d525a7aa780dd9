// Package ports parses the --ports flag, which says where the nodes of a lab listen.
//
//	p, err := ports.Parse("seed")
//	topology = p.Apply(topology)          // from 8001; with sentinels from 9001 and 19001; for a cluster from 7001
//	l, err := lab.Start(ctx, topology, b)
//	return ports.WithPortAdvice(err)      // says what to do if a port is taken
package ports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/say"
	"redislab/node/base/syserr"
)

// The names that the flag accepts besides a number.
const (
	UseLessonPorts  = "lesson" // the lesson's own, or any free ones if it has none
	UseFreePorts    = "free"   // any free ones
	UseHandoutPorts = "seed"   // the ones in the source documents
)

// The ports of the nodes in the source documents.
const (
	handoutPlainPort    = 8001 // without sentinels
	handoutDataPort     = 9001 // with sentinels
	handoutSentinelPort = 19001
	handoutClusterPort  = 7001
	fallbackClusterPort = 6379 // used if another program has port 7001 and up
)

// Ports is a choice of ports.
type Ports struct {
	apply          func(lab.Topology) lab.Topology
	firstPort      int  // the first port, if the flag is a number; otherwise 0
	leavesToLesson bool // the flag is UseLessonPorts
}

// Usage describes the flag's values, for help texts.
func Usage() string {
	return fmt.Sprintf("\n  %-7s the lesson's ports, or free ones if those are taken\n  %-7s any free ports\n"+
		"  %-7s from %d; with sentinels from %d and %d; for a cluster from %d\n  NUMBER  from this port",
		UseLessonPorts, UseFreePorts, UseHandoutPorts, handoutPlainPort, handoutDataPort, handoutSentinelPort, handoutClusterPort)
}

// Parse parses the flag. An empty value means "free".
func Parse(text string) (Ports, error) {
	named := map[string]func(lab.Topology) lab.Topology{
		"":              lab.Topology.WithFreePorts,
		UseFreePorts:    lab.Topology.WithFreePorts,
		UseLessonPorts:  func(t lab.Topology) lab.Topology { return t },
		UseHandoutPorts: withHandoutPorts,
	}
	if apply := named[text]; apply != nil {
		return Ports{apply: apply, leavesToLesson: text == UseLessonPorts}, nil
	}
	base, err := strconv.Atoi(text)
	if err != nil || base < 1 || base > maxPort {
		return Ports{}, say.Errorf("ports %q: use %s, %s, %s or the first port, up to %d", "端口 %q：可用 %s、%s、%s 或第一个端口，最大 %d", text, UseLessonPorts, UseFreePorts, UseHandoutPorts, maxPort)
	}
	return Ports{firstPort: base, apply: func(t lab.Topology) lab.Topology { return t.WithPorts(base) }}, nil
}

const maxPort = 65535

func withHandoutPorts(t lab.Topology) lab.Topology {
	for _, n := range t.Nodes {
		if n.Sentinel {
			return t.WithSplitPorts(handoutDataPort, handoutSentinelPort)
		}
		if n.Cluster {
			return t.WithPortsFrom(handoutClusterPort, fallbackClusterPort)
		}
	}
	return t.WithPorts(handoutPlainPort)
}

// Apply returns the topology with these ports, unless its node lines name ports themselves.
func (p Ports) Apply(t lab.Topology) lab.Topology {
	if _, nodeLines, _ := strings.Cut(t.Text, "\n"); strings.Contains(nodeLines, " port=") {
		return t
	}
	return p.apply(t)
}

// avoidBusyPorts moves nodes to free ports if other programs use theirs. It returns the ports that were taken.
func avoidBusyPorts(t lab.Topology, isFree func(port int) bool) (moved lab.Topology, taken []int) {
	t.Nodes = slices.Clone(t.Nodes)
	for i := range t.Nodes {
		n := &t.Nodes[i]
		if n.Port == 0 || isFree(n.Port) && (!n.Cluster || isFree(n.Port+netfault.BusOffset)) {
			continue
		}
		taken = append(taken, n.Port)
		n.Port = 0
	}
	return t, taken
}

// CheckRange returns an error if there are not enough ports from the first one upwards for this many nodes.
func (p Ports) CheckRange(nodes int) error {
	if p.firstPort+nodes-1 > maxPort {
		return say.Errorf("ports %d: %d nodes have no room there, use the first port up to %d", "端口 %d：放不下 %d 个节点，第一个端口最大 %d", p.firstPort, nodes, maxPort+1-nodes)
	}
	return nil
}

// WithPortAdvice adds advice to an error if a port is taken. It returns other errors unchanged.
func WithPortAdvice(err error) error {
	if !isPortTaken(err) {
		return err
	}
	return say.Errorf("%w: another program has that port; stop it, or use --ports free",
		"%w：该端口被其他程序占用：请停止那个程序，或使用 --ports free", err)
}

// WithFixedPortAdvice is like WithPortAdvice for saved nodes, which can't move to other ports.
func WithFixedPortAdvice(err error) error {
	if !isPortTaken(err) {
		return err
	}
	return say.Errorf("Your nodes need a port that is in use. Stop what has it, such as another Redis Lab.\n%w",
		"你的节点需要的端口已被占用。请停止占用它的程序，比如另一个 Redis Lab。\n%w", err)
}

func isPortTaken(err error) bool {
	if err == nil {
		return false
	}
	return syserr.Is(err, syscall.EADDRINUSE) || strings.Contains(strings.ToLower(err.Error()), "address already in use")
}
