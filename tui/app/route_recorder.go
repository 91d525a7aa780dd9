package app

import (
	"errors"

	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/state"
)

// routeRecorder records the steps of a main route's lesson under the lessons that they come from.
type routeRecorder struct {
	store  Store
	lesson *kit.Exercise
}

func (r routeRecorder) origin(step string) walkthrough.Step {
	return walkthrough.Step{Lesson: r.lesson, Index: stepIndex(*r.lesson, step)}.Origin()
}

// Pass records a step, and finishes the lesson that it comes from if no other step is left there.
func (r routeRecorder) Pass(_, mode, step string) error {
	from := r.origin(step)
	record := partialRunRecorder{r.store, *from.Lesson}
	return errors.Join(record.Pass(from.Lesson.ID, mode, from.Name()), record.Finish(from.Lesson.ID, mode))
}

// Finish does nothing, since Pass finishes the lessons.
func (routeRecorder) Finish(_, _ string) error { return nil }

func (r routeRecorder) RecordAttempt(a state.Attempt) error {
	from := r.origin(a.Step)
	a.Lesson, a.Step = from.Lesson.ID, from.Name()
	return r.store.RecordAttempt(a)
}

func (r routeRecorder) Attempts(string) (all []state.Attempt) {
	for _, step := range r.lesson.Steps {
		from := r.origin(step.Name)
		for _, a := range r.store.Attempts(from.Lesson.ID) {
			if a.Step == from.Name() {
				a.Lesson, a.Step = r.lesson.ID, step.Name
				all = append(all, a)
			}
		}
	}
	return all
}
