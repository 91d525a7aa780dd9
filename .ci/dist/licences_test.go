package main

import (
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// Each system's archive has the licences of its own programs and of those for containers.
func TestLicencesOfEachSystem(t *testing.T) {
	testset.All.Only(t)
	t.Chdir("../..")
	for _, system := range targets() {
		text, err := thirdParty(system)
		if err != nil {
			t.Errorf("%s: %v", system, err)
			continue
		}
		for _, module := range []string{"Go and its standard library", "github.com/charmbracelet/bubbletea ", "github.com/redis/go-redis/v9 ", "github.com/yuin/gopher-lua "} {
			if !strings.Contains(string(text), "\n"+module) {
				t.Errorf("%s: no licence of %s", system, module)
			}
		}
	}
}
