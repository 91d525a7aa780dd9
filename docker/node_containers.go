package docker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"sync"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"redislab/docker/relay"
	"redislab/lab/backend"
	"redislab/lab/proc"
	"redislab/lab/say"
)

// node is the container of a node. It stays when its server ends, so that docker start works.
type node struct {
	container *testcontainers.DockerContainer // nil if the node has none
	args      []string
	spec      backend.LaunchSpec
	run       *nodeRun // the last one that the lab knows; nil before the first
}

// nodeTable has the nodes by their IDs. The lab changes each node from one goroutine at a time.
type nodeTable struct {
	mu   sync.Mutex
	byID map[string]node
}

func (t *nodeTable) get(id string) node {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byID[id]
}

func (t *nodeTable) set(id string, n node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.byID[id] = n
}

// ids returns the sorted IDs of the nodes that have a container.
func (t *nodeTable) ids() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	lacksContainer := func(id string) bool { return t.byID[id].container == nil }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.byID)), lacksContainer)
}

// Start implements proc.Machine. In the node's container, the lab's folder has the same path as on this machine.
func (p *pod) Start(ctx context.Context, spec backend.LaunchSpec) (proc.Program, error) {
	program, err := p.startNode(ctx, spec)
	if err != nil && p.hasLostRelay(ctx) {
		return nil, say.Errorf("the container redislab-tunnel has ended, and the nodes' network with it: start a new lab",
			"容器 redislab-tunnel 已结束，节点的网络也随之消失：请启动新的实验环境")
	}
	return program, err
}

func (p *pod) startNode(ctx context.Context, spec backend.LaunchSpec) (proc.Program, error) {
	noteStep(ctx, "starting the container of %s", spec.ID)
	if err := p.prepareDisk(ctx, spec); err != nil {
		return nil, err
	}
	line := proc.CommandLine(p.serverProgram, spec)
	args := append([]string{"exec", spec.LogFile, line[0], p.serverProgram}, line[1:]...)
	n := p.nodes.get(spec.ID)
	if spec.Adopts {
		return p.beginRun(ctx, n, nil)
	}
	if slices.Equal(n.args, args) {
		program, err := p.beginRun(ctx, n, func(ctx context.Context) error {
			_, err := p.engine.ContainerStart(ctx, n.container.GetContainerID(), client.ContainerStartOptions{})
			return err
		})
		if !isContainerGone(err) { // as after docker rm
			return program, err
		}
	}
	if err := p.removeNode(spec.ID); err != nil {
		return nil, err
	}
	c, err := p.createNodeContainer(ctx, spec, args)
	if err != nil {
		return nil, fmt.Errorf("making a container: %w", err)
	}
	n = node{container: c, args: args, spec: spec}
	p.nodes.set(spec.ID, n)
	return p.beginRun(ctx, n, c.Start)
}

// beginRun calls start, unless that is nil, and follows the container until its server ends.
func (p *pod) beginRun(ctx context.Context, n node, start func(context.Context) error) (proc.Program, error) {
	run, err := newRun(ctx, p.engine, n.container.GetContainerID(), start, p.folder.sync)
	if err != nil && start != nil { // the engine may still start it
		err = errors.Join(err, p.removeNode(n.spec.ID))
	}
	if err != nil {
		return nil, err
	}
	n.run = run
	p.nodes.set(n.spec.ID, n)
	return run, nil
}

func (p *pod) createNodeContainer(
	ctx context.Context, spec backend.LaunchSpec, args []string,
) (*testcontainers.DockerContainer, error) {
	env := proc.Environment(spec)
	env[relay.PortVariable] = portOf(spec.Addr)
	var opts []testcontainers.ContainerCustomizer
	for _, c := range p.customizations {
		if err := c.checkAgainst(env, filepath.Dir(spec.Dir), relayPathInImage, nodePathInImage); err != nil {
			return nil, fmt.Errorf("WithCustomizers: %w", err)
		}
		opts = append(opts, c)
	}
	opts = append(opts, testcontainers.WithNoStart(), testcontainers.WithEnv(env),
		testcontainers.WithName(containerName(spec.ID, p.id)),
		testcontainers.WithLabels(map[string]string{NodeLabel: spec.ID, podLabel: p.id}),
		testcontainers.WithConfigModifier(func(c *container.Config) {
			c.WorkingDir, c.User = spec.Dir, p.folder.fileOwner()
			c.StopSignal = "SIGTERM"                                        // the image's own is meant for its entrypoint
			c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}} // and its check for other ports
		}),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.AutoRemove = false
			h.NetworkMode = container.NetworkMode(p.sharedNamespaceMode())
			h.PidMode = container.PidMode(p.sharedNamespaceMode())
			p.folder.mount(h)
		}))
	return p.runContainer(ctx, p.image, args, opts...)
}

func portOf(addr string) string {
	_, port, _ := net.SplitHostPort(addr) // the backend has chosen the address
	return port
}

func (p *pod) removeNode(id string) error {
	n := p.nodes.get(id)
	if n.container == nil {
		return nil
	}
	if err := removeContainer(p.engine, n.container.GetContainerID()); err != nil {
		return err
	}
	p.nodes.set(id, node{})
	return nil
}

func (p *pod) removeNodes() error {
	ids := p.nodes.ids()
	errs := make([]error, len(ids))
	var removing sync.WaitGroup
	for i, id := range ids {
		removing.Go(func() { errs[i] = p.removeNode(id) })
	}
	removing.Wait()
	return errors.Join(errs...)
}
