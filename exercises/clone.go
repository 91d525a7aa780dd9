package exercises

import (
	"maps"
	"slices"

	"redislab/exercises/kit"
)

// cloneLesson returns a lesson that shares nothing changeable with ex.
func cloneLesson(ex kit.Exercise) kit.Exercise {
	ex.Needs, ex.Items, ex.After = slices.Clone(ex.Needs), slices.Clone(ex.Items), slices.Clone(ex.After)
	ex.Steps, ex.Tasks = cloneEach(ex.Steps, cloneStep), cloneEach(ex.Tasks, cloneStep)
	return ex
}

func cloneStep(s kit.Step) kit.Step {
	if s.Question != nil {
		q := *s.Question
		q.Choices = slices.Clone(q.Choices)
		s.Question = &q
	}
	s.Commands, s.Look, s.Allowed = slices.Clone(s.Commands), slices.Clone(s.Look), slices.Clone(s.Allowed)
	s.Roles, s.Needs = slices.Clone(s.Roles), slices.Clone(s.Needs)
	s.Hints, s.Messages = slices.Clone(s.Hints), slices.Clone(s.Messages)
	s.Pitfalls = cloneEach(s.Pitfalls, func(p kit.Pitfall) kit.Pitfall {
		p.Commands = slices.Clone(p.Commands)
		return p
	})
	s.OtherRoutes = cloneEach(s.OtherRoutes, func(r kit.Route) kit.Route {
		r.Commands = slices.Clone(r.Commands)
		return r
	})
	s.Checks = cloneEach(s.Checks, func(c kit.Check) kit.Check {
		c.Items = slices.Clone(c.Items)
		return c
	})
	s.Was = cloneEach(s.Was, func(was kit.FormerStep) kit.FormerStep {
		was.Choices = maps.Clone(was.Choices)
		return was
	})
	return s
}

func cloneEach[T any](all []T, clone func(T) T) []T {
	all = slices.Clone(all)
	for i := range all {
		all[i] = clone(all[i])
	}
	return all
}
