package exercises_test

import (
	"testing"

	"redislab/exercises"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

// Checks judge the outcome, so the lab's own commands solve the steps that teach Redis's programs.
func TestLabSpellingsStillPass(t *testing.T) {
	testset.All.Only(t)
	spellings := map[string]map[string][]string{
		"cluster/create":      {"roles": {"plan 1"}, "create": {"create 1"}},
		"clusterwork/grow":    {"join": {"add-node node-7"}, "fill": {"reshard 100 node-1 node-7"}},
		"living/replace":      {"join": {"add-node node-7"}, "leave": {"del-node node-1"}},
		"incidents/power-cut": {"cure": {"check-aof node-1 --fix", "restart node-1"}},
	}
	var lessons []kit.Exercise
	for _, ex := range exercises.All() {
		for i, step := range ex.Steps {
			for n, line := range spellings[ex.ID][step.Name] {
				ex.Steps[i].Commands = append(ex.Steps[i].Commands[:n:n], kit.AtLab(line))
			}
		}
		if spellings[ex.ID] != nil {
			lessons = append(lessons, ex)
		}
	}
	lessontest.CheckAnswers(t, kit.TestSimIn(t, simulatedBackend, lessons, kit.Do))
}
