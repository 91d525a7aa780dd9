package docker

import (
	"cmp"
	"strings"
	"testing"

	"github.com/moby/moby/api/types/container"
)

func TestDockerVerbSuitsTheState(t *testing.T) {
	for name, c := range map[string]struct {
		state      container.State
		hasSigstop bool
		want       string
	}{
		"running":           {container.State{Running: true}, false, "kill stop restart pause -"},
		"paused by Docker":  {container.State{Running: true, Paused: true}, false, "kill stop restart - unpause"},
		"paused by the lab": {container.State{Running: true}, true, "kill - - - -"},
		"paused by both":    {container.State{Running: true, Paused: true}, true, "kill - - - -"},
		"exited":            {container.State{Status: container.StateExited}, true, "- - start - -"},
		"removed":           {container.State{}, false, "- - - - -"},
	} {
		var got []string
		for _, labVerb := range []string{"kill", "stop", "restart", "pause", "resume"} {
			got = append(got, cmp.Or(dockerVerb(labVerb, c.state, c.hasSigstop), "-"))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: verbs = %v, want %s", name, got, c.want)
		}
	}
}
