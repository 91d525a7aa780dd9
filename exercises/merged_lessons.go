package exercises

import (
	"cmp"
	"sync"

	"redislab/exercises/kit"
)

// Current returns today's names of a lesson, its step and a choice of the step's question. They differ from the given ones if the lesson was merged
// into another one. Step and choice may be empty; a merged lesson without a step stands for its first one.
func Current(lesson, step, choice string) (string, string, string) {
	m, ok := mergedSteps()[stepRef{lesson, step}]
	if !ok {
		return lesson, step, choice
	}
	return m.newStep.lesson, m.newStep.step, cmp.Or(m.choices[choice], choice)
}

type stepRef struct{ lesson, step string }

// stepMapping says where a step is now.
type stepMapping struct {
	newStep stepRef
	choices map[string]string
}

var mergedSteps = sync.OnceValue(func() map[stepRef]stepMapping { return mapMergedSteps(All()) })

func mapMergedSteps(lessons []kit.Exercise) map[stepRef]stepMapping {
	moves := map[stepRef]stepMapping{}
	for _, ex := range lessons {
		for _, st := range ex.Steps {
			for _, was := range st.Was {
				m := stepMapping{stepRef{ex.ID, st.Name}, was.Choices}
				moves[stepRef{was.Lesson, was.Step}] = m
				if _, ok := moves[stepRef{was.Lesson, ""}]; !ok {
					moves[stepRef{was.Lesson, ""}] = m
				}
			}
		}
	}
	return moves
}
