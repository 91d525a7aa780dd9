package docker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/log"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/docker/relay"
	"redislab/lab/backend/netfault"
	"redislab/lab/backend/owner"
	"redislab/lab/proc"
)

// pod is the containers of one lab: one for each node, a relay, and sometimes other helpers. The nodes share the relay's network, in which
// each has a loopback address of its own, as with child processes. All share the relay's PID namespace, so that the kernel ends them with
// the relay, which ends with this process.
type pod struct {
	id                 string // the end of the names of the nodes' containers
	engine             *testcontainers.DockerClient
	image, helperImage string
	serverProgram      string          // the server in the image, as the relay's exec takes it
	server             proc.Server     // which real server that is
	userNetwork        *userNetwork    // nil without WithNetwork
	customizations     []customization // for the nodes
	folder             sharedFolder
	nodes              nodeTable
	stopFollowing      func()

	relayStartMu   sync.Mutex // held while the relay is started, by the first caller that needs it
	relayContainer *testcontainers.DockerContainer
	tunnel         *relay.Tunnel
	relayClient    *relay.Way

	mu           sync.Mutex
	containerIDs []string // the IDs of all containers
}

func newPod(engine *testcontainers.DockerClient, s settings) *pod {
	p := &pod{id: randomID(), engine: engine, nodes: nodeTable{byID: map[string]node{}}}
	p.customizations = s.customizations
	p.stopFollowing = p.followEngine()
	p.folder.alwaysCopy = s.copyFiles
	if s.network != nil {
		p.userNetwork = &userNetwork{name: s.network.Name, aliasPrefix: s.aliasPrefix, aliases: map[string]*testcontainers.DockerContainer{}}
	}
	return p
}

// Labels of the lab's containers, besides ownerLabel.
const (
	// NodeLabel is the label of a node's container that has the node's name: docker ps --filter label=redislab-lab.node=node-1
	NodeLabel = imageName + ".node"
	// podLabel has the pod's id in the container of a node.
	podLabel = imageName + ".pod"
	// helperLabel has the relay's command in all other containers.
	helperLabel = imageName + ".helper"
)

// sharedNamespaceMode returns the mode with which another container shares the relay's network or PID namespace.
func (p *pod) sharedNamespaceMode() string { return "container:" + p.relayContainer.GetContainerID() }

// runContainer makes a container with arguments for the relay program. By default, it removes itself when it ends.
func (p *pod) runContainer(ctx context.Context, image string, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	all := append([]testcontainers.ContainerCustomizer{
		testcontainers.WithLogger(log.NewNoopLogger()),
		testcontainers.WithLabels(map[string]string{ownerLabel: owner.ProcessTag()}),
		testcontainers.WithEntrypoint(relayPathInImage),
		testcontainers.WithCmd(args...),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.AutoRemove = true }),
	}, opts...)
	// The engine finishes a container even if its request is cancelled. Only the reply says which one to remove.
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	patient, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(createGrace, cancel) })()
	c, err := testcontainers.Run(patient, image, all...)
	if c != nil {
		p.mu.Lock()
		p.containerIDs = append(p.containerIDs, c.GetContainerID())
		p.mu.Unlock()
	}
	return c, err
}

// createGrace is how long a cancelled start waits for a container that the engine is making.
const createGrace = 10 * time.Second

var unfitForNamePattern = regexp.MustCompile(`[^\w.-]+`)

// containerName lets docker ps show what a container is for. The id keeps labs apart.
func containerName(purpose, id string) string {
	fit := unfitForNamePattern.ReplaceAllStringFunc(purpose, func(s string) string { return fmt.Sprintf("%x", s) })
	return "redislab-" + fit + "-" + id
}

func randomID() string { return strings.ToLower(rand.Text()[:8]) }

// runHelper is run for a container that is not a node.
func (p *pod) runHelper(ctx context.Context, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	label := testcontainers.WithLabels(map[string]string{helperLabel: args[0]})
	name := testcontainers.WithName(containerName(args[0], randomID()))
	return p.runContainer(ctx, p.helperImage, args, append(opts, label, name)...)
}

// runListeningHelper starts a helper that ends with the relay, and waits until it listens.
func (p *pod) runListeningHelper(ctx context.Context, args []string, opts ...testcontainers.ContainerCustomizer) (*testcontainers.DockerContainer, error) {
	return p.runHelper(ctx, args, append(opts,
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.PidMode = container.PidMode(p.sharedNamespaceMode())
			h.LogConfig.Type = "json-file" // the engine's own choice may be one that cannot be read
		}),
		testcontainers.WithWaitStrategyAndDeadline(startupTimeout,
			wait.ForLog(relay.Listening).WithPollInterval(10*time.Millisecond).WithStartupTimeout(startupTimeout)))...)
}

// Way implements proc.Machine.
func (p *pod) Way() netfault.Way { return p }

// Dial implements netfault.Way.
func (p *pod) Dial(ctx context.Context, source netip.Addr, addr string) (*net.TCPConn, error) {
	w, err := p.ensureRelay(ctx)
	if err != nil {
		return nil, err
	}
	return w.Dial(ctx, source, addr)
}

// Listen implements netfault.Way.
func (p *pod) Listen(addr string) (net.Listener, error) {
	w, err := p.ensureRelay(context.Background())
	if err != nil {
		return nil, err
	}
	inside, err := w.Listen(addr)
	if err != nil || p.userNetwork == nil {
		return inside, err
	}
	outside, err := w.Listen(p.userNetwork.toNetworkAddr(addr))
	if err != nil {
		return nil, errors.Join(err, inside.Close())
	}
	return mergeListeners(inside, outside), nil
}

// Close implements proc.Machine. It returns when all containers are gone, so that their network can be removed.
func (p *pod) Close() error {
	p.stopFollowing()
	// The nodes go first: a frozen one would keep the relay from ending, and any would keep the folder's volume.
	errs := []error{p.folder.close(), p.removeNodes(), p.stopRelay()}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Backward(p.containerIDs) {
		errs = append(errs, removeContainer(p.engine, id))
	}
	// When this lab began, the engine may still have been making containers for a process that was killed just before.
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	_ = removeOrphanedContainers(ctx, p.engine) // the next lab tries again
	return errors.Join(append(errs, p.engine.Close())...)
}

// removeTimeout is how long an engine may take to end, pause or remove a container. The engine writes to the disk, which others may keep
// busy.
const removeTimeout = time.Minute

// removeContainer returns when a container is gone. The container may be removing itself.
func removeContainer(c client.APIClient, id string) error {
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
		if isContainerGone(err) {
			return nil
		}
		return fmt.Errorf("waiting until container %s is removed: %w", id, errors.Join(err, refused))
	}
}
