package docker

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/testcontainers/testcontainers-go"

	"redislab/lab"
)

// Container returns the container in which a node runs now, for Exec, Inspect, Logs and copying files. A container is removed when its node
// ends, and the node's Restart makes a new one. It publishes no ports: the node has the address.
func (d *Deployment) Container(id string) (testcontainers.Container, error) {
	n := d.Node(id)
	if n == nil {
		return nil, fmt.Errorf("%s has no node %q", d.Topology().Name, id)
	}
	p := d.backend.pod
	p.mu.Lock()
	running := p.nodes[id]
	p.mu.Unlock()
	if state := n.State(); running == nil || state == lab.StateKilled || state == lab.StateStopped {
		return nil, fmt.Errorf("%s has no container, since it does not run", id)
	}
	return nodeContainer{running.container, n}, nil
}

// nodeContainer is a container whose server writes its log to a file.
type nodeContainer struct {
	*testcontainers.DockerContainer
	node *lab.Node
}

// Logs returns the node's log, which covers all of its starts.
func (c nodeContainer) Logs(context.Context) (io.ReadCloser, error) {
	file, err := os.Open(c.node.LogFile())
	if err != nil {
		return nil, err
	}
	return file, nil
}
