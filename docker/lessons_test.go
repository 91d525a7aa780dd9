package docker_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

// The faults are the Docker commands that the lesson page shows.
func TestLessonsWithDockersCommands(t *testing.T) {
	testset.Release.Only(t)
	skipWithoutEngine(t)
	for id, wantVerbs := range map[string][]string{"cluster/tour": {"kill", "start"}, "sentinel/failover": {"kill"}} {
		t.Run(id+"/ours", func(t *testing.T) { playWithDocker(t, id, wantVerbs) })
		t.Run(id+"/redis", func(t *testing.T) {
			server := testset.Peer(t, "redis-server")
			files := must(docker.WithLibraries(t.Context(), server, "/usr/bin/redis-server"))(t)
			image := must(docker.BuildImage(t.Context(), "scratch", files))(t)
			playWithDocker(t, id, wantVerbs, docker.Image(image))
		})
	}
}

func playWithDocker(t *testing.T, id string, wantVerbs []string, opts ...docker.Option) {
	all := exercises.All()
	lesson := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
	lesson.Steps = slices.Clone(lesson.Steps)
	var runner *kit.Runner
	var verbs []string
	solve := func(ctx context.Context, run *kit.Run) error {
		for _, line := range runner.Commands() {
			if line.ControlsContainers(run.Lab) {
				verbs = append(verbs, runDockerInstead(t, run, line))
			} else if _, err := run.Type(ctx, line); err != nil {
				return err
			}
		}
		return nil
	}
	for i, step := range lesson.Steps {
		if step.Solvable() {
			lesson.Steps[i].Solve = solve
		}
	}
	runner = kit.New(lesson, must(docker.Open(t.Context(), opts...))(t), kit.Do, kit.En)
	must(runner.RunAll(t.Context()))(t)
	if !slices.Equal(verbs, wantVerbs) {
		t.Errorf("Docker's commands = %v, want %v", verbs, wantVerbs)
	}
}

// runDockerInstead returns when the lab has noticed the command. The lesson page, too, starts the checks only then.
func runDockerInstead(t *testing.T, run *kit.Run, line kit.Cmd) (verb string) {
	commands := line.DockerCommands(t.Context(), run.Lab)
	if len(commands) != 1 {
		t.Fatalf("Docker's commands for %q = %q, want one", line.Line, commands)
	}
	recorded := len(run.Lab.Scenario().Lines)
	args := strings.Fields(commands[0])[1:]
	mustDocker(t, args...)
	eventually(t, testTimeout, func() string {
		return problemUnless(len(run.Lab.Scenario().Lines) > recorded, "the lab hasn't recorded "+commands[0])
	})
	return args[0]
}
