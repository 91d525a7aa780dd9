package course

import "slices"

// TaskStatus says how far a learner is with a lesson's task.
type TaskStatus int

// The states of a task.
const (
	NoTask TaskStatus = iota
	TaskOpen
	TaskSkipped
	TaskSolved
)

// TaskLearner is a Learner whose tasks count. For any other, a section consists only of its steps.
type TaskLearner interface {
	Learner
	TaskStatus(lesson string) TaskStatus
	// HasPassedBeforeTasksCounted reports whether a step was passed with a release in which a section was done without
	// its task.
	HasPassedBeforeTasksCounted(lesson, step string) bool
}

// TaskStatus returns the status of the task that follows the section's steps. It is NoTask if that task can't run.
func (s Section) TaskStatus(l Learner) TaskStatus {
	learner, knowsTasks := l.(TaskLearner)
	last := s.Steps[len(s.Steps)-1]
	if !knowsTasks || !last.IsBeforeTask() || !l.CanRun(*last.Lesson) {
		return NoTask
	}
	return learner.TaskStatus(last.Lesson.ID)
}

// IsBeforeTask reports whether the step is the last of a lesson that has a task.
func (s Step) IsBeforeTask() bool { return len(s.Lesson.Tasks) > 0 && s.Index == len(s.Lesson.Steps)-1 }

// isPractice reports whether the section is on a main route for the sake of its task, since it tests no claim.
func (s Section) isPractice() bool {
	isOnRoute := len(s.OtherVersions) > 0
	return isOnRoute && len(s.Claims) == 0 && slices.ContainsFunc(s.Steps, Step.IsBeforeTask)
}

// NeedsTask reports whether the learner has to solve or skip the section's task to be done with the section. That is so
// in a section for practice, unless an earlier release has shown it as done.
func (s Section) NeedsTask(l Learner) bool { return s.isPractice() && !s.WasDoneEarlier(l) }

// AwaitsTask reports whether the section needs its task, and that task is open.
func (s Section) AwaitsTask(l Learner) bool { return s.NeedsTask(l) && s.TaskStatus(l) == TaskOpen }

// WasDoneEarlier reports whether the steps that the learner passed before tasks counted are enough for the section.
func (s Section) WasDoneEarlier(l Learner) bool { return s.hasAllSteps(asEarlier(l)) }

// earlierLearner knows only the steps that were passed before tasks counted.
type earlierLearner struct {
	Learner
	hasPassed func(lesson, step string) bool
}

func (l earlierLearner) HasPassed(lesson, step string) bool { return l.hasPassed(lesson, step) }

func asEarlier(l Learner) Learner {
	if learner, ok := l.(TaskLearner); ok {
		return earlierLearner{l, learner.HasPassedBeforeTasksCounted}
	}
	return l
}
