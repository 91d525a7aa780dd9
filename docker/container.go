package docker

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/testcontainers/testcontainers-go"

	"redislab/lab"
	"redislab/lab/view"
)

// Container returns the container in which a node runs now, and fails if the node doesn't run. The lab follows the
// container's Stop and Start. It publishes no ports: the node has the address.
func (d *Deployment) Container(id string) (testcontainers.Container, error) {
	n := d.Node(id)
	if n == nil {
		return nil, fmt.Errorf("%s has no node %q", d.Topology().Name, id)
	}
	known := d.backend.pod.nodes.get(id)
	if state := n.State(); known.container == nil || state == view.StateKilled || state == view.StateStopped {
		return nil, fmt.Errorf("%s does not run: start it with its Restart method", id)
	}
	return nodeContainer{known.container, n, known.spec.CatchUp}, nil
}

// nodeContainer is a container whose server writes its log to a file.
type nodeContainer struct {
	*testcontainers.DockerContainer
	node    *lab.Node
	catchUp func()
}

// Start returns when the node answers. If this container has been removed, the node gets a new one.
func (c nodeContainer) Start(ctx context.Context) error {
	if err := c.DockerContainer.Start(ctx); err != nil && !isContainerGone(err) {
		return err
	}
	c.catchUp()
	if c.node.Part().PID() != 0 {
		return nil
	}
	return c.node.Restart(ctx) // its error says why the server refuses to start
}

// Stop returns when the lab knows that the node has ended.
func (c nodeContainer) Stop(ctx context.Context, timeout *time.Duration) error {
	defer c.catchUp()
	return c.DockerContainer.Stop(ctx, timeout)
}

// Logs returns the node's log, which covers all of its starts.
func (c nodeContainer) Logs(context.Context) (io.ReadCloser, error) {
	file, err := os.Open(c.node.Part().LogFile())
	if err != nil {
		return nil, err
	}
	return file, nil
}
