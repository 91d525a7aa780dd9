package docker_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/docker"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/testkit/testset"
)

// act runs "docker VERB" or the lab's VERB on a node.
func act(t *testing.T, d *docker.Deployment, action, id string) {
	t.Helper()
	if args, isDockers := strings.CutPrefix(action, "docker "); isDockers {
		mustDocker(t, append(strings.Fields(args), nameOf(d, id))...)
	} else if err := d.Do(t.Context(), action+" "+id); err != nil {
		t.Fatal(err)
	}
}

func nameOf(d *docker.Deployment, id string) string {
	return d.Backend().(*docker.Backend).ContainerName(id)
}

// ping uses a client that knows nothing of the lab.
func ping(t *testing.T, n *lab.Node) error {
	c := redis.NewClient(&redis.Options{Addr: n.Addr(), ReadTimeout: testTimeout, MaxRetries: -1, DialerRetries: 1})
	defer func() { _ = c.Close() }()
	return c.Ping(t.Context()).Err()
}

// condition is a state of a node's container.
type condition string

const (
	running    condition = "running"
	signalled  condition = "paused by the lab"
	frozen     condition = "paused by Docker"
	bothPaused condition = "paused by both"
	exited     condition = "exited"
	removed    condition = "removed"
)

// transitions has the actions that are valid in each condition, and where they lead.
var transitions = map[condition]map[string]condition{
	running: {
		"docker stop": exited, "docker kill": exited, "docker restart": running, "docker pause": frozen,
		"docker rm -f": removed, "stop": exited, "kill": exited, "restart": running, "pause": signalled,
	},
	signalled: {"docker pause": bothPaused, "docker kill": exited, "docker restart -t 1": running, "resume": running},
	frozen: {
		"docker unpause": running, "docker stop": exited, "docker restart": running, "docker rm -f": removed,
		"resume": running, "kill": exited, "restart": running,
	},
	bothPaused: {"docker unpause": signalled, "resume": running},
	exited:     {"docker start": running, "docker restart": running, "docker rm": removed, "restart": running},
	removed:    {"restart": running},
}

// disagreement returns "" if the lab, docker ps and a client all see a node in the condition.
func disagreement(t *testing.T, d *docker.Deployment, n *lab.Node, want condition) string {
	views := map[condition][]string{
		running: {"up running"}, signalled: {"paused running"}, frozen: {"paused paused"}, bothPaused: {"paused paused"},
		exited: {"killed exited", "stopped exited"}, removed: {"killed ", "stopped "},
	}
	inDocker := mustDocker(t, "ps", "-a", "--filter", "name="+nameOf(d, n.ID()), "--format", "{{.State}}")
	got := string(n.State()) + " " + inDocker
	if !slices.Contains(views[want], got) {
		return fmt.Sprintf("the lab and Docker call %s %q, want it %s", n.ID(), got, want)
	}
	if want != running {
		return ""
	}
	err := ping(t, n)
	return problemUnless(err == nil, fmt.Sprintf("%s runs, but PING fails: %v", n.ID(), err))
}

func TestLabAgreesWithDocker(t *testing.T) {
	skipWithoutEngine(t)
	t.Run("after each action", func(t *testing.T) { playMixedActions(t, 1, docker.Sentinels(1)) })
	t.Run("after bursts", func(t *testing.T) { playMixedActions(t, 4, docker.Sentinels(1), docker.CopyFiles()) })
	t.Run("real Redis", func(t *testing.T) {
		testset.Release.Only(t)
		testset.Peer(t, "redis-server")
		playMixedActions(t, 1, docker.Sentinels(1), docker.RealRedis())
	})
}

// playMixedActions doesn't wait for the lab within a burst of actions on one node.
func playMixedActions(t *testing.T, burst int, opts ...docker.Option) {
	d := must(docker.RunSentinel(t.Context(), append(opts, docker.Set("shutdown-timeout", "0"))...))(t)
	docker.CleanupContainer(t, d)
	chance, nodes := rand.New(rand.NewPCG(uint64(burst), 0)), d.Nodes()
	conditions := slices.Repeat([]condition{running}, len(nodes))
	for range testset.SampleSize(8, 100) / burst {
		i := chance.IntN(len(nodes))
		for range burst {
			actions := slices.Sorted(maps.Keys(transitions[conditions[i]]))
			action := actions[chance.IntN(len(actions))]
			t.Log(action, nodes[i].ID())
			act(t, d, action, nodes[i].ID())
			conditions[i] = transitions[conditions[i]][action]
		}
		for i, n := range nodes {
			eventually(t, testTimeout, func() string { return disagreement(t, d, n, conditions[i]) })
		}
	}
}

func TestDockersCommandsCountAsTheLabs(t *testing.T) {
	skipWithoutEngine(t)
	d := must(docker.RunSingle(t.Context(), docker.Set("appendonly", "yes")))(t)
	docker.CleanupContainer(t, d)
	n, name := d.Master(t), nameOf(d, "node-1")
	mustDocker(t, "exec", name, "redis-cli", "SET", "k", "v")
	want := []string{view.EventStarted}
	expect := func(kinds ...string) {
		t.Helper()
		want = append(want, kinds...)
		eventually(t, testTimeout, func() string {
			got := slices.DeleteFunc(eventKinds(d), func(kind string) bool { return !strings.HasPrefix(kind, "lab.") })
			return problemUnless(slices.Equal(got, want), fmt.Sprintf("events = %q, want %q", got, want))
		})
	}
	for _, step := range [][]string{
		{"docker pause", view.EventPaused}, {"docker unpause", view.EventResumed},
		{"docker restart", view.EventStopped, view.EventStarted},
		{"docker kill", view.EventKilled}, {"docker start", view.EventStarted},
		{"docker rm -f", view.EventKilled}, {"restart", view.EventStarted},
	} {
		act(t, d, step[0], n.ID())
		expect(step[1:]...)
	}
	n.Check(t, "k", "v")
	n.Do(t.Context(), "SHUTDOWN")
	expect(view.EventExited)
	eventually(t, testTimeout, func() string {
		count := len(slices.DeleteFunc(eventKinds(d), func(kind string) bool { return kind != event.Ready }))
		return problemUnless(count == 4, fmt.Sprintf("the server has reported %d of its 4 starts", count))
	})
	var recorded []string
	for _, typed := range d.Scenario().Lines {
		recorded = append(recorded, strings.TrimSuffix(typed.Line, " node-1"))
	}
	if got := strings.Join(recorded, " "); got != "pause resume stop restart kill restart kill restart" {
		t.Errorf("the scenario has %q, want each command", got)
	}
}

func eventKinds(d *docker.Deployment) (kinds []string) {
	for _, e := range d.Events() {
		kinds = append(kinds, e.Kind)
	}
	return kinds
}

func TestLogsExecAndHandles(t *testing.T) {
	skipWithoutEngine(t)
	t.Run("ours", func(t *testing.T) { checkLogsExecAndHandles(t) })
	t.Run("real", func(t *testing.T) {
		testset.Peer(t, "redis-server")
		checkLogsExecAndHandles(t, docker.RealRedis())
	})
}

func checkLogsExecAndHandles(t *testing.T, opts ...docker.Option) {
	d := must(docker.RunSingle(t.Context(), opts...))(t)
	docker.CleanupContainer(t, d)
	ctx, n, name := t.Context(), d.Master(t), nameOf(d, "node-1")
	example := d.Backend().(*docker.Backend).Describe(ctx).Example
	if got := mustDocker(t, strings.Fields(example)[1:]...); !strings.HasPrefix(got, "master") {
		t.Errorf("%s prints %q, want master", example, got)
	}
	handle := must(d.Container(n.ID()))(t)
	for _, removes := range []bool{false, true} {
		if err := handle.Stop(ctx, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := d.Container(n.ID()); err == nil {
			t.Error("Container of a stopped node returned no error")
		}
		got, want := mustDocker(t, "logs", name), strings.TrimSpace(mustReadFile(t, n.Part().LogFile()))
		if got != want {
			t.Errorf("docker logs prints\n%s\nwant\n%s", got, want)
		}
		if removes {
			mustDocker(t, "rm", name)
		}
		if err := errors.Join(handle.Start(ctx), ping(t, n)); err != nil {
			t.Fatal(err)
		}
	}
	if err := d.RemoveNode(ctx, n.ID()); err != nil {
		t.Fatal(err)
	}
	if left := mustDocker(t, "ps", "-aq", "--filter", "name="+name); left != "" {
		t.Errorf("a node that has left the lab still has the container %s", left)
	}
}

func TestLostRelayIsExplained(t *testing.T) {
	skipWithoutEngine(t)
	d := must(docker.RunSingle(t.Context()))(t)
	docker.CleanupContainer(t, d)
	mustDocker(t, "kill", strings.TrimPrefix(must(d.NetworkMode(t.Context()))(t), "container:"))
	err := d.MustNode("node-1").Restart(t.Context())
	if err == nil || !strings.Contains(err.Error(), "start a new lab") {
		t.Errorf("Restart = %v, want the advice to start a new lab", err)
	}
}
