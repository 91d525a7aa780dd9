package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"redislab/docker/relay"
)

// relayPort is the relay's port in its container.
const relayPort = "7"

// ensureRelay returns the way into the containers' network. The first call starts the relay.
func (p *pod) ensureRelay(ctx context.Context) (*relay.Way, error) {
	p.relayStartMu.Lock()
	defer p.relayStartMu.Unlock()
	if p.relayClient != nil {
		return p.relayClient, nil
	}
	ctx, cancel := context.WithTimeout(ctx, startupTimeout)
	defer cancel()
	c, err := p.createRelayContainer(ctx)
	if err != nil {
		return nil, fmt.Errorf("making the relay's container: %w", err)
	}
	tunnel, err := p.startRelay(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("starting the relay: %w", err)
	}
	way, err := p.connectToRelay(ctx, c, tunnel)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("reaching the relay: %w", err), tunnel.Close())
	}
	p.relayContainer, p.tunnel, p.relayClient = c, tunnel, way
	return way, nil
}

// createRelayContainer makes the relay's container. If the engine may be on this machine, the relay's port is published on loopback.
func (p *pod) createRelayContainer(ctx context.Context) (*testcontainers.DockerContainer, error) {
	opts := []testcontainers.ContainerCustomizer{
		testcontainers.WithNoStart(),
		testcontainers.WithConfigModifier(func(c *container.Config) { c.OpenStdin, c.StdinOnce = true, true }),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.LogConfig.Type = "none" }), // its output is the tunnel
	}
	if p.userNetwork != nil {
		opts = append(opts, p.userNetwork.join())
	}
	if !strings.HasPrefix(p.engine.DaemonHost(), "tcp://") {
		opts = append(opts, testcontainers.WithExposedPorts(relayPort+"/tcp"), testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.PortBindings = network.PortMap{network.MustParsePort(relayPort + "/tcp"): {{HostIP: netip.MustParseAddr(loopback)}}}
		}))
	}
	return p.runHelper(ctx, []string{"tunnel", ":" + relayPort}, opts...)
}

// startRelay starts the relay's container, and returns a tunnel through its standard input and output. The relay ends with the tunnel.
func (p *pod) startRelay(ctx context.Context, c *testcontainers.DockerContainer) (*relay.Tunnel, error) {
	attached, err := p.engine.ContainerAttach(ctx, c.GetContainerID(), client.ContainerAttachOptions{Stream: true, Stdin: true, Stdout: true, Stderr: true})
	if err != nil {
		return nil, err
	}
	output, w := io.Pipe()
	go func() {
		var said strings.Builder
		_, err := stdcopy.StdCopy(w, &said, attached.Reader)
		w.CloseWithError(errors.Join(fmt.Errorf("the relay has ended, and said %q", said.String()), err))
	}()
	s := standardStreams{output, attached.Conn}
	// testcontainers-go would wait for the published port, which an internal network never gets.
	if _, err := p.engine.ContainerStart(ctx, c.GetContainerID(), client.ContainerStartOptions{}); err != nil {
		s.Close()
		return nil, err
	}
	return relay.OpenTunnel(ctx, s)
}

// standardStreams is the output and the input of a container.
type standardStreams struct {
	*io.PipeReader
	io.WriteCloser
}

func (s standardStreams) Close() error {
	return errors.Join(s.PipeReader.Close(), s.WriteCloser.Close())
}

// connectToRelay connects to the running relay: at its published port if this process can reach that, or else through the tunnel.
func (p *pod) connectToRelay(ctx context.Context, c *testcontainers.DockerContainer, tunnel *relay.Tunnel) (*relay.Way, error) {
	info, err := c.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	if p.userNetwork != nil {
		if err := p.userNetwork.readRelayIP(info.NetworkSettings); err != nil {
			return nil, err
		}
	}
	published := ""
	for _, b := range info.NetworkSettings.Ports[network.MustParsePort(relayPort+"/tcp")] {
		published = net.JoinHostPort(loopback, b.HostPort)
	}
	return tunnel.Connect(ctx, published)
}

// pingRelay makes a round trip to the relay, unless that has yet to start.
func (p *pod) pingRelay(ctx context.Context) {
	if !p.relayStartMu.TryLock() {
		return
	}
	way := p.relayClient
	p.relayStartMu.Unlock()
	if way != nil {
		_ = way.Ping(ctx) // only its duration matters
	}
}

// hasLostRelay reports whether the relay that the lab has started is gone, as after docker stop $(docker ps -q).
func (p *pod) hasLostRelay(ctx context.Context) bool {
	p.relayStartMu.Lock()
	defer p.relayStartMu.Unlock()
	return p.relayClient != nil && p.relayClient.Ping(ctx) != nil && ctx.Err() == nil
}

// stopRelay ends the relay, and with it all other containers.
func (p *pod) stopRelay() error {
	p.relayStartMu.Lock()
	defer p.relayStartMu.Unlock()
	if p.relayClient == nil {
		return nil
	}
	return errors.Join(p.relayClient.Close(), p.tunnel.Close())
}
