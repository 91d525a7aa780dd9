package lesson_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
)

type fakeContainers struct{ *inproc.Backend }

func (fakeContainers) DockerCommand(_ context.Context, verb, id string) string {
	return "docker " + verb + " " + id
}

func TestDockerCommandIsShownWithItsLine(t *testing.T) {
	step := kit.Step{Name: "kill", Commands: []kit.Cmd{kit.AtLab("kill node-1")}, Checks: []kit.Check{{
		Name:  kit.T("never", "never"),
		Probe: func(context.Context, *kit.Run) (string, error) { return "", kit.ErrChecks },
	}}}
	ex := kit.Exercise{ID: "a/b", Topology: lab.Single, Steps: []kit.Step{step}}
	for _, mode := range kit.Modes() {
		inproc.Bubble(t, func(t *testing.T) {
			h := habits{mode: mode, width: 80, height: 24, lang: kit.En}
			l := startLearner(t, ex, nil, h, fakeContainers{inproc.Sim()})
			wantShown := func(want bool) {
				l.watch(3 * time.Second)
				if strings.Contains(l.m.View(), "docker kill node-1") != want {
					t.Errorf("mode %s: want the Docker command: %t, in:\n%s", mode, want, l.m.View())
				}
			}
			wantShown(mode != kit.Goal)
			if err := l.session.Lab().Node("node-1").Kill(); err != nil {
				t.Fatal(err)
			}
			wantShown(false)
			if err := l.session.Lab().Node("node-1").Restart(t.Context()); err != nil {
				t.Fatal(err)
			}
			wantShown(mode != kit.Goal)
		})
	}
}
