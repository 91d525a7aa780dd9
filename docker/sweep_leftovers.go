package docker

import (
	"context"
	"fmt"

	"github.com/moby/moby/client"

	"redislab/lab/backend/owner"
)

// ownerLabel is the label that names the process to which a container belongs. See owner.ProcessTag.
const ownerLabel = imageName + ".owner"

// removeOrphanedContainers removes the containers of processes that were killed. The engine lists the newest first, so
// a frozen node goes before its relay, which waits for it.
func removeOrphanedContainers(ctx context.Context, c client.APIClient) error {
	all, err := c.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: make(client.Filters).Add("label", ownerLabel)})
	if err != nil {
		return fmt.Errorf("looking for containers that nobody needs: %w", err)
	}
	for _, found := range all.Items {
		if owner.IsAlive(found.Labels[ownerLabel]) {
			continue
		}
		_, err := c.ContainerRemove(ctx, found.ID, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
		if err != nil && !isContainerGone(err) {
			return fmt.Errorf("removing a container that nobody needs: %w", err)
		}
	}
	return removeOrphanedVolumes(ctx, c)
}

// removeOrphanedVolumes removes volumes whose process was killed while the engine made their container.
func removeOrphanedVolumes(ctx context.Context, c client.APIClient) error {
	all, err := c.VolumeList(ctx, client.VolumeListOptions{Filters: make(client.Filters).Add("label", ownerLabel).Add("dangling", "true")})
	if err != nil {
		return fmt.Errorf("looking for volumes that nobody needs: %w", err)
	}
	for _, found := range all.Items {
		if owner.IsAlive(found.Labels[ownerLabel]) {
			continue
		}
		if _, err := c.VolumeRemove(ctx, found.Name, client.VolumeRemoveOptions{}); err != nil && !isContainerGone(err) {
			return fmt.Errorf("removing a volume that nobody needs: %w", err)
		}
	}
	return nil
}
