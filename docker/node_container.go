package docker

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
)

// node is the container of a node. It lives only as long as its program, since the data is in the lab's folder.
type node struct {
	engine      client.APIClient
	container   *testcontainers.DockerContainer
	containerID string
	pid         int
	ended       chan struct{}
	err         error // set before ended is closed
}

// startNode starts a container and watches for its end in the background. It calls last before it reports the end.
func startNode(ctx context.Context, engine client.APIClient, c *testcontainers.DockerContainer, last func()) (*node, error) {
	n := &node{engine: engine, container: c, containerID: c.GetContainerID(), ended: make(chan struct{})}
	life, stop := context.WithCancel(context.Background())
	end := engine.ContainerWait(life, n.containerID, client.ContainerWaitOptions{Condition: container.WaitConditionNextExit})
	if err := c.Start(ctx); err != nil {
		stop()
		return nil, fmt.Errorf("starting a container: %w", err)
	}
	go func() {
		defer close(n.ended)
		defer last()
		defer stop()
		select {
		case r := <-end.Result:
			if r.StatusCode != 0 {
				n.err = fmt.Errorf("exit status %d", r.StatusCode)
			}
		case n.err = <-end.Error:
		}
	}()
	if info, err := engine.ContainerInspect(ctx, n.containerID, client.ContainerInspectOptions{}); err == nil {
		n.pid = info.Container.State.Pid
	} else if !isContainerGone(err) { // it may have ended already, which its log explains
		return nil, fmt.Errorf("looking at a container: %w", err)
	}
	return n, nil
}

func (n *node) PID() int               { return n.pid }
func (n *node) Ended() <-chan struct{} { return n.ended }
func (n *node) Err() error             { return n.err }
func (n *node) Kill() error            { return n.signal("KILL") }
func (n *node) Terminate() error       { return n.signal("TERM") }

func (n *node) signal(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	_, err := n.engine.ContainerKill(ctx, n.containerID, client.ContainerKillOptions{Signal: name})
	if err != nil && !isContainerGone(err) {
		return fmt.Errorf("sending SIG%s to container %s: %w", name, n.containerID, err)
	}
	return nil
}

func (n *node) Pause() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	_, err := n.engine.ContainerPause(ctx, n.containerID, client.ContainerPauseOptions{})
	if err != nil {
		return fmt.Errorf("pausing container %s: %w", n.containerID, err)
	}
	return nil
}

// Resume tries for a while. The engine learns from events whether a container is paused. Until it has heard of the latest pause, it
// refuses to resume the container.
func (n *node) Resume() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	for deadline := time.Now().Add(engineTimeout); ; time.Sleep(resumeInterval) {
		_, err := n.engine.ContainerUnpause(ctx, n.containerID, client.ContainerUnpauseOptions{})
		switch {
		case err == nil:
			return nil
		case isContainerGone(err), time.Now().After(deadline):
			return fmt.Errorf("resuming container %s: %w", n.containerID, err)
		}
	}
}

const resumeInterval = 20 * time.Millisecond

// isContainerGone reports whether an error means that a container has ended or no longer exists.
func isContainerGone(err error) bool { return errdefs.IsNotFound(err) || errdefs.IsConflict(err) }
