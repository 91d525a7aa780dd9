package state

import (
	"cmp"
	"slices"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
)

// TaskResult says how much help a learner had with a task. The zero value is a task that hasn't passed.
type TaskResult string

// The results of a task.
const (
	Alone        TaskResult = "alone"
	WithHints    TaskResult = "hints"
	WithSolution TaskResult = "solution" // the lab has solved it, or shown what to type
	Skipped      TaskResult = "skipped"
)

// Name returns the result's words in a summary or a report.
func (r TaskResult) Name() say.Text {
	switch r {
	case Alone:
		return i18n.TaskAlone
	case WithHints:
		return i18n.TaskWithHints
	case WithSolution:
		return i18n.TaskWithSolution
	case Skipped:
		return i18n.TaskSkipped
	}
	return i18n.TaskOpen
}

// BestTaskResult returns the best result among one learner's attempts at one lesson.
func BestTaskResult(attempts []Attempt) TaskResult {
	for _, result := range []TaskResult{Alone, WithHints, WithSolution} {
		if slices.ContainsFunc(attempts, func(a Attempt) bool { return a.Result == result }) {
			return result
		}
	}
	return ""
}

// TaskOutcome is like BestTaskResult, but returns Skipped for an unsolved task that the learner has skipped, and hasn't
// taken up since.
func TaskOutcome(attempts []Attempt) TaskResult {
	var last TaskResult
	for _, a := range attempts {
		if a.IsTask {
			last = a.Result
		}
	}
	return cmp.Or(BestTaskResult(attempts), last)
}

// BeforeTasksCounted stands in for a mode in Store.Passed. It has the steps that were passed with a release in which a
// section was done without its task.
const BeforeTasksCounted = "before-tasks-counted"

// noteEarlierPasses fills BeforeTasksCounted, if such a release has written the file.
func (d *progressFile) noteEarlierPasses() {
	if d.TasksCount {
		return
	}
	d.TasksCount = true
	for id, l := range d.Lessons {
		for _, mode := range kit.Modes() {
			for _, step := range l.Steps[string(mode)] {
				d.markPassed(id, BeforeTasksCounted, step)
			}
		}
	}
}
