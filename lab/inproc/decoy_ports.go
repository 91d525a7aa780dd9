package inproc

import (
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"redislab/lab"
	"redislab/lab/clock"
	"redislab/lab/explore"
	"redislab/lab/netfault"
)

// portsEnvVar tells a worker the ports from holdRealPorts.
const portsEnvVar = "REDISLAB_EXPLORE_PORTS"

const forgottenDialer = "this client dials the real loopback, but in simulated time the nodes are in memory. " +
	"Give the client the Dialer l.Dialer(lab.ClientEnd), or search with explore.InRealTime(10)"

// holdRealPorts listens on one real port for each simulated node until the test ends, and returns the ports with commas between them. A
// simulated address looks like a real one, so a client without the lab's dialer would otherwise reach whoever has that port. Such a
// client causes one call of onDial.
func holdRealPorts(t *testing.T, s explore.Settings, onDial func()) string {
	if s.Speed > 0 {
		return ""
	}
	fabric, warn := netfault.New(clock.Wall{}, 0), sync.OnceFunc(onDial)
	var serving sync.WaitGroup
	t.Cleanup(func() {
		_ = fabric.Close() // it returns no error
		serving.Wait()
	})
	var ports []string
	for _, n := range s.Topology.Nodes {
		l, err := fabric.Serve(n.ID)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		ports = append(ports, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
		serving.Go(func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				serving.Go(func() {
					defer conn.Close()
					if n, _ := conn.Read(make([]byte, 4096)); n > 0 {
						warn()
						_, _ = io.WriteString(conn, "-ERR "+forgottenDialer+"\r\n") // the run doesn't count in any case
					}
				})
			}
		})
	}
	return strings.Join(ports, ",")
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
