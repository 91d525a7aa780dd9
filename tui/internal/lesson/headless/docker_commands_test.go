package headless_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/testkit/golden"
)

type fakeContainers struct{ *inproc.Backend }

func (fakeContainers) DockerCommand(_ context.Context, verb, id string) string {
	return verb + " " + id
}

func TestTerminalShowsDockerCommands(t *testing.T) {
	step := kit.Step{Name: "faults", Commands: []kit.Cmd{
		kit.At("node-1", "PING"),
		kit.AtLab("redis-server node-1/redis.conf"), // it runs already
		kit.AtLab("kill master"),
		kit.AtLab("redis-server node-1/redis.conf"),
		kit.AtLab("redis-cli -p {port:node-1} shutdown nosave"),
		kit.AtLab("redis-server node-1/redis.conf --appendonly yes"),
	}}
	var out strings.Builder
	o := simulatedOptions(t, kit.Exercise{ID: "a/b", Topology: lab.Single, Steps: []kit.Step{step}})
	o.Mode = kit.Watch
	o.OpenBackend = func() (backend.Backend, error) { return fakeContainers{inproc.Sim()}, nil }
	o.Terminal = &headless.Terminal{Out: &out, Theme: golden.PlainTheme(), Width: func() int { return 80 }}
	sum := headless.Run(t.Context(), o)
	got := regexp.MustCompile(`with Docker: .*`).FindAllString(out.String(), -1)
	want := []string{"with Docker: kill node-1", "with Docker: restart node-1"}
	if !sum.OK || !slices.Equal(got, want) {
		t.Errorf("want a pass with only %q in:\n%s", want, &out)
	}
}
