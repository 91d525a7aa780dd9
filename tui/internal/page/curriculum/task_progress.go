package curriculum

import (
	"redislab/exercises/course"
	"redislab/tui/internal/saved/state"
)

// TaskStatus implements course.TaskLearner.
func (m Model) TaskStatus(lesson string) course.TaskStatus {
	switch state.TaskOutcome(m.progress.Attempts(lesson)) {
	case "":
		return course.TaskOpen
	case state.Skipped:
		return course.TaskSkipped
	default:
		return course.TaskSolved
	}
}

// HasPassedBeforeTasksCounted implements course.TaskLearner.
func (m Model) HasPassedBeforeTasksCounted(lesson, step string) bool {
	return m.progress.Passed(lesson, state.BeforeTasksCounted, step)
}
