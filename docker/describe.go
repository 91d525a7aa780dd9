package docker

import (
	"context"
	"maps"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Description says where a backend's nodes run.
type Description struct {
	Engine     say.Text // its version and address, and the setting that names it
	Image      string   // the one that the user has named, or else the lab's
	Containers []string // the names of the nodes' containers, sorted
}

// Describe returns where the nodes run now.
func (b *Backend) Describe(ctx context.Context) Description {
	d := Description{Engine: b.engineText, Image: b.namedImage}
	if d.Image == "" {
		d.Image = strings.TrimPrefix(b.pod.image, invalidRegistry)
	}
	b.pod.mu.Lock()
	nodes := slices.Collect(maps.Values(b.pod.nodes))
	b.pod.mu.Unlock()
	for _, n := range nodes {
		if info, err := n.container.Inspect(ctx); err == nil { // a node that has ended has no container
			d.Containers = append(d.Containers, strings.TrimPrefix(info.Name, "/"))
		}
	}
	slices.Sort(d.Containers)
	return d
}
