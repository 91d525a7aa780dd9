package kit

import (
	"context"
	"regexp"
	"slices"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/view"
)

// containerBackend is a backend whose nodes obey Docker's commands.
type containerBackend interface {
	DockerCommand(ctx context.Context, labVerb, id string) string
}

// beyondDockerPattern matches a program line that does more than start or stop servers in the usual way.
var beyondDockerPattern = regexp.MustCompile(`(?i) --|&&|[|>]|shutdown +\w`)

// ControlsContainers reports whether the line kills, stops, starts, pauses or resumes nodes that run in containers.
func (c Cmd) ControlsContainers(l *lab.Lab) bool {
	if _, ok := l.Backend().(containerBackend); !ok || c.Node != LabNode {
		return false
	}
	spec, _ := commands.Lookup(l.Parts().Commands.Shell().Equivalent(c.Line))
	return slices.Contains([]string{"kill", "stop", "restart", "pause", "resume"}, spec.Name)
}

// DockerCommands returns the Docker commands that would now have the effect of the line, at most one for each node.
// Most lines have none. It asks the engine, so it may block.
func (c Cmd) DockerCommands(ctx context.Context, l *lab.Lab) (lines []string) {
	backend, ok := l.Backend().(containerBackend)
	if !ok || !c.ControlsContainers(l) || beyondDockerPattern.MatchString(c.Line) {
		return nil
	}
	spec, names := commands.Lookup(l.Parts().Commands.Shell().Equivalent(c.Line))
	for _, name := range names {
		nodes, _ := l.Parts().Fleet.FindNodes(ctx, name) // the line itself reports a wrong name
		for _, n := range nodes {
			if spec.Name == "restart" && !c.startsLikeDocker(n.Spec(), n.State()) {
				continue
			}
			command := backend.DockerCommand(ctx, spec.Name, n.ID())
			if command != "" {
				lines = append(lines, command)
			}
		}
	}
	return lines
}

// startsLikeDocker reports whether a line that starts the node does no more and no less than Docker would.
func (c Cmd) startsLikeDocker(spec backend.NodeSpec, state view.NodeState) bool {
	mayGetNewAddress := spec.Uses("ips") || spec.Uses("orchestrator")
	isRunning := state == view.StateUp || state == view.StatePaused
	findsPortInUse := isRunning && commands.IsProgramLine(c.Line)
	return !mayGetNewAddress && !findsPortInUse
}
