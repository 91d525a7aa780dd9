package docker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/log"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/docker/relay"
	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/lab/proc"
)

// pod is the containers of one lab: one for each node, a relay, and sometimes other helpers. The nodes share the relay's network, in which
// each has a loopback address of its own, as with child processes. All share the relay's PID namespace, so that the kernel ends them with
// the relay, which ends with this process.
type pod struct {
	engine             *testcontainers.DockerClient
	image, helperImage string
	program            string        // the server in the image, as the relay's exec takes it
	server             proc.Server   // which real server that is
	outer              *outerNetwork // nil without WithNetwork
	disk               disk

	starting sync.Mutex // held while the relay is started, by the first caller that needs it
	relay    *testcontainers.DockerContainer
	tunnel   *relay.Tunnel
	way      *relay.Way

	mu           sync.Mutex
	containerIDs []string         // the IDs of all containers
	nodes        map[string]*node // the latest container of each node
}

func newPod(engine *testcontainers.DockerClient, s settings) *pod {
	p := &pod{engine: engine, nodes: map[string]*node{}}
	p.disk.alwaysCopy = s.copyFiles
	if s.network != nil {
		p.outer = &outerNetwork{name: s.network.Name, prefix: s.aliasPrefix, aliases: map[string]*testcontainers.DockerContainer{}}
	}
	return p
}

// Labels of the lab's containers, besides ownerLabel.
const (
	// NodeLabel is the label of a node's container that has the node's name: docker ps --filter label=redislab-lab.node=node-1
	NodeLabel = imageName + ".node"
	// helperLabel has the relay's command in all other containers.
	helperLabel = imageName + ".helper"
)

// shared returns the mode with which another container shares the relay's network or PID namespace.
func (p *pod) shared() string { return "container:" + p.relay.GetContainerID() }

// run makes a container with arguments for the relay program. It removes itself when it ends.
func (p *pod) run(ctx context.Context, image string, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	all := append([]testcontainers.ContainerCustomizer{
		testcontainers.WithLogger(log.NewNoopLogger()),
		testcontainers.WithLabels(map[string]string{ownerLabel: lab.Owner()}),
		testcontainers.WithEntrypoint(relayPath),
		testcontainers.WithCmd(args...),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.AutoRemove = true }),
	}, opts...)
	c, err := testcontainers.Run(ctx, image, all...)
	if c != nil {
		p.mu.Lock()
		p.containerIDs = append(p.containerIDs, c.GetContainerID())
		p.mu.Unlock()
	}
	return c, err
}

// runHelper is run for a container that is not a node.
func (p *pod) runHelper(ctx context.Context, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	return p.run(ctx, p.helperImage, args, append(opts, testcontainers.WithLabels(map[string]string{helperLabel: args[0]}))...)
}

// runServer starts a helper that ends with the relay, and waits until it listens.
func (p *pod) runServer(ctx context.Context, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	return p.runHelper(ctx, args, append(opts,
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.PidMode = container.PidMode(p.shared())
			h.LogConfig.Type = "json-file" // the engine's own choice may be one that cannot be read
		}),
		testcontainers.WithWaitStrategyAndDeadline(startupTimeout,
			wait.ForLog(relay.Listening).WithPollInterval(10*time.Millisecond).WithStartupTimeout(startupTimeout)))...)
}

// Start implements proc.Machine. It runs the node in a container, where the lab's folder has the same path as on this machine.
func (p *pod) Start(ctx context.Context, spec lab.LaunchSpec) (proc.Program, error) {
	if err := p.prepareDisk(ctx, spec); err != nil {
		return nil, err
	}
	line := proc.CommandLine(p.program, spec)
	args := append([]string{"exec", spec.LogFile, line[0], p.program}, line[1:]...)
	c, err := p.run(ctx, p.image, args, testcontainers.WithNoStart(), testcontainers.WithEnv(proc.Environment(spec)),
		testcontainers.WithLabels(map[string]string{NodeLabel: spec.ID}),
		testcontainers.WithConfigModifier(func(c *container.Config) {
			c.WorkingDir, c.User = spec.Dir, p.disk.user()
			c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}} // that of the user's image knows nothing of the lab's ports
		}),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.NetworkMode, h.PidMode = container.NetworkMode(p.shared()), container.PidMode(p.shared())
			p.disk.mount(h)
		}))
	if err != nil {
		return nil, fmt.Errorf("making a container: %w", err)
	}
	n, err := startNode(ctx, p.engine, c, p.disk.sync)
	if err != nil {
		return nil, errors.Join(err, remove(p.engine, c.GetContainerID()))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nodes[spec.ID] = n
	return n, nil
}

// Way implements proc.Machine.
func (p *pod) Way() netfault.Way { return p }

// Dial implements netfault.Way.
func (p *pod) Dial(ctx context.Context, source netip.Addr, addr string) (*net.TCPConn, error) {
	w, err := p.relayWay(ctx)
	if err != nil {
		return nil, err
	}
	return w.Dial(ctx, source, addr)
}

// Listen implements netfault.Way.
func (p *pod) Listen(addr string) (net.Listener, error) {
	w, err := p.relayWay(context.Background())
	if err != nil {
		return nil, err
	}
	inside, err := w.Listen(addr)
	if err != nil || p.outer == nil {
		return inside, err
	}
	outside, err := w.Listen(p.outer.public(addr))
	if err != nil {
		return nil, errors.Join(err, inside.Close())
	}
	return merge(inside, outside), nil
}

// Close implements proc.Machine. It returns when all containers are gone, so that their network can be removed.
func (p *pod) Close() error {
	errs := []error{p.disk.close(), p.releaseRelay()}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Backward(p.containerIDs) {
		errs = append(errs, remove(p.engine, id))
	}
	// When this lab began, the engine may still have been making containers for a process that was killed just before.
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	_ = sweep(ctx, p.engine) // the next lab tries again
	return errors.Join(append(errs, p.engine.Close())...)
}

// removeTimeout is how long an engine may take to end, pause or remove a container. The engine writes to the disk, which others may keep
// busy.
const removeTimeout = time.Minute

// remove returns when a container is gone. The container may be removing itself.
func remove(c client.APIClient, id string) error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	wait := c.ContainerWait(ctx, id, client.ContainerWaitOptions{Condition: container.WaitConditionRemoved})
	_, refused := c.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
	// The wait is only for a removal that is under way. It never ends if it began in the moment when the container disappeared.
	if refused == nil || errdefs.IsNotFound(refused) {
		return nil
	}
	select {
	case <-wait.Result:
		return nil
	case err := <-wait.Error:
		if isGone(err) {
			return nil
		}
		return fmt.Errorf("waiting until container %s is removed: %w", id, errors.Join(err, refused))
	}
}
