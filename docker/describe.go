package docker

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/moby/moby/client"

	"redislab/lab/say"
)

// Description says where a backend's nodes run.
type Description struct {
	Engine     say.Text // its version and address, and the setting that names it
	Image      string   // the one that the user has named, or else the lab's
	Containers []string // the names of the nodes' containers, sorted
	Example    string   // a Docker command that works on a running node; "" if none runs
}

// Describe returns where the nodes run now.
func (b *Backend) Describe(ctx context.Context) Description {
	d := Description{Engine: b.engineText, Image: b.namedImage}
	if d.Image == "" {
		d.Image = strings.TrimPrefix(b.pod.image, invalidRegistry)
	}
	for _, id := range b.pod.nodes.ids() {
		status, err := b.NodeStatus(ctx, id)
		if err != nil || !status.IsRunning {
			continue
		}
		d.Containers = append(d.Containers, b.ContainerName(id))
		if d.Example == "" {
			d.Example = b.example(ctx, id)
		}
	}
	slices.Sort(d.Containers)
	return d
}

// ContainerName returns the name of a node's container, which is the same after every start. It returns "" for a node
// that has never started. It doesn't ask the engine.
func (b *Backend) ContainerName(id string) string {
	if b.pod.nodes.get(id).container == nil {
		return ""
	}
	return containerName(id, b.pod.id)
}

// example returns a docker exec line, or docker logs if the image has no client or the node wants credentials.
func (b *Backend) example(ctx context.Context, id string) string {
	name, spec := b.ContainerName(id), b.pod.nodes.get(id).spec
	config, _ := os.ReadFile(spec.ConfigFile) // without a file, there is no password
	program := b.findClient(ctx, name)
	if program == "" || spec.TLS != nil || bytes.Contains(config, []byte("requirepass")) {
		return "docker logs " + name
	}
	return fmt.Sprintf("docker exec %s %s -p %s ROLE", name, program, portOf(spec.Addr))
}

// findClient returns the name of the client in a container's usual folders, or "".
func (b *Backend) findClient(ctx context.Context, container string) string {
	for _, program := range []string{"redis-cli", "valkey-cli"} {
		for _, dir := range []string{"/usr/local/bin/", "/usr/bin/"} {
			_, err := b.pod.engine.ContainerStatPath(ctx, container, client.ContainerStatPathOptions{Path: dir + program})
			if err == nil {
				return program
			}
		}
	}
	return ""
}
