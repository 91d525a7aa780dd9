package containers_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"redislab/docker"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
	"redislab/tui/internal/watch/containers"
)

// BenchmarkFollow measures how long after a docker command has returned watch shows its effect. Run make image first.
func BenchmarkFollow(b *testing.B) {
	testset.All.Only(b)
	cli, name := testset.Peer(b, "docker"), fmt.Sprint("redislab-follow-", os.Getpid())
	run := func(args ...string) {
		if out, err := exec.CommandContext(b.Context(), cli, args...).CombinedOutput(); err != nil {
			b.Fatalf("docker %v: %v\n%s", args, err, out)
		}
	}
	engine, err := docker.FindEngine(b.Context())
	testset.Uses(b, "a Docker engine", err)
	b.Cleanup(func() { _ = exec.CommandContext(context.Background(), cli, "rm", "--force", "--volumes", name).Run() })
	run("run", "--detach", "--pull=never", "--name", name, "--publish", "127.0.0.1::6379",
		"--label", "com.docker.compose.project="+name, "redislab-redis")
	w := watch.Start(b.Context(), watch.Options{Containers: containers.NewLister(engine, name).List})
	defer w.Close()
	await := func(state view.NodeState) time.Duration {
		isShown := func(g watch.Group) bool { return g.View.Nodes[0].State == state && !g.View.Nodes[0].Silent }
		began := time.Now()
		for !slices.ContainsFunc((<-w.Snapshots()).Groups, isShown) {
			if time.Since(began) > time.Minute {
				b.Fatalf("the node never appears as %v", state)
			}
		}
		return time.Since(began)
	}
	await(view.StateUp)
	steps := []struct {
		command string
		state   view.NodeState
	}{{"pause", view.StatePaused}, {"unpause", view.StateUp}, {"kill", view.StateStopped}, {"start", view.StateUp}}
	slowest := map[string]time.Duration{}
	for b.Loop() {
		for _, step := range steps {
			run(step.command, name)
			slowest[step.command] = max(slowest[step.command], await(step.state))
		}
	}
	for command, took := range slowest {
		b.ReportMetric(took.Seconds(), "slowest-s/"+command)
	}
}
