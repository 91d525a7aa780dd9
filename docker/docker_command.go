package docker

import (
	"context"

	"github.com/moby/moby/api/types/container"
)

// DockerCommand returns the Docker command that would now do to a node what the lab's kill, stop, restart, pause or
// resume does. It returns "" if there is none, or if the engine doesn't answer.
func (b *Backend) DockerCommand(ctx context.Context, labVerb, id string) string {
	run := b.pod.nodes.get(id).run
	if run == nil {
		return ""
	}
	state, err := run.inspect(ctx)
	verb := dockerVerb(labVerb, state, run.hasSigstop.Load())
	if err != nil || verb == "" {
		return ""
	}
	return "docker " + verb + " " + containerName(id, b.pod.id)
}

func dockerVerb(labVerb string, state container.State, hasSigstop bool) string {
	switch {
	case state.Status == container.StateExited && labVerb == "restart":
		return "start"
	case !state.Running:
		return ""
	case labVerb == "kill":
		return labVerb
	case hasSigstop: // docker unpause doesn't undo it, and the server can't act on SIGTERM
		return ""
	case labVerb == "resume" && state.Paused:
		return "unpause"
	case labVerb == "stop", labVerb == "restart", labVerb == "pause" && !state.Paused:
		return labVerb
	}
	return ""
}
