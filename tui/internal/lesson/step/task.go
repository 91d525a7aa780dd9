package step

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

// A lesson's task is one more step, which the learner may skip. The lesson is finished before it.

// firstDraw returns the form of the task to begin with: the one that the learner has left open, the one after their
// last, or else the seed's.
func firstDraw(cfg Config) uint {
	for _, a := range slices.Backward(cfg.Past) {
		isIts := func(form kit.Step) bool { return a.IsTask && form.Name == a.Step }
		switch i := slices.IndexFunc(cfg.Lesson.Tasks, isIts); {
		case i >= 0 && a.Result == "":
			return uint(i)
		case i >= 0:
			return uint(i + 1)
		}
	}
	return cfg.Seed
}

// drawAgain takes another fault for a diagnosis that begins again, unless the lab is about to solve this one.
func (m *Machine) drawAgain() {
	if m.IsDiagnosis() && !m.state().effort.startedAt.IsZero() && !m.solveAfterRestart {
		m.draw++
		m.cfg.Lesson, m.state().effort = m.cfg.Lesson.WithTask(m.draw), stepEffort{}
	}
}

// IsDiagnosis reports whether the current step is a task in which the lab breaks something.
func (m *Machine) IsDiagnosis() bool { return m.Current().IsTask && len(m.Lesson().Tasks) > 1 }

// HidesState reports whether the screen must not show how the nodes are, as in an incident on real servers. That lasts
// from the start of a diagnosis until its last hint, unless the learner asks for the picture or the solution.
func (m *Machine) HidesState() bool {
	effort := m.state().effort
	hasHelp := effort.sawPicture || effort.sawSolution || effort.hintsAsked >= len(m.Current().Hints)
	return m.IsDiagnosis() && m.isOpen() && !hasHelp
}

func (m *Machine) showState() {
	if m.HidesState() {
		m.state().effort.sawPicture = true
	}
}

// hintCount returns how much help the learner has had. The picture counts as a hint.
func (h stepEffort) hintCount() int {
	if h.sawPicture {
		return h.hintsAsked + 1
	}
	return h.hintsAsked
}

// isBeforeTask reports whether the lesson is finished, and its task is next.
func (m *Machine) isBeforeTask() bool {
	return m.phase == offeringTask || m.phase == passed && m.Lesson().Steps[m.Index()+1].IsTask
}

// CanSkipTask reports whether a task is next or open.
func (m *Machine) CanSkipTask() bool { return m.isBeforeTask() || m.Current().IsTask && m.isOpen() }

func (m *Machine) skipTask() {
	switch {
	case !m.CanSkipTask():
		m.emit(Notice{i18n.NotPossibleNow})
	case m.isOpen():
		m.state().isSkipped = true // see recordLeaving
		m.emit(Finish)
	default:
		steps := m.Lesson().Steps
		skip := state.Attempt{
			Lesson: m.Lesson().ID, Step: steps[len(steps)-1].Name, Mode: string(kit.Do),
			IsTask: true, Result: state.Skipped,
		}
		m.emit(Record{skip}, Finish)
	}
}

// resumeTask goes on with a task whose work the nodes have kept.
func (m *Machine) resumeTask() {
	m.task, m.state().ranProgram = unused, true // the solution needs the nodes of the task's start
	m.enterStep()
}

// pastOfTask returns the earlier attempts at the task, since it last passed.
func (m *Machine) pastOfTask() (past []state.Attempt) {
	for _, a := range m.cfg.Past {
		if a.IsTask && a.Passed {
			past = nil
		} else if a.IsTask {
			past = append(past, a)
		}
	}
	return past
}

// offerTask waits with the task of a finished lesson, since the learner may have come back only for their nodes.
func (m *Machine) offerTask(nodesAreUsed bool) {
	if m.solveAfterRestart || m.task == restoring {
		m.task = unused
		m.emit(Heading)
		m.enterStep()
		return
	}
	m.phase, m.task = offeringTask, unused
	if nodesAreUsed {
		m.task = used
	}
	m.say(transcript.Good, i18n.TaskOffer)
}

// taskNodes says whether the nodes are fit to begin the task.
type taskNodes int

const (
	unused    taskNodes = iota
	used                // they have been through a task
	restoring           // the lab goes back to unused ones, and then begins the task
)

func (m *Machine) openTask() {
	if m.task == used {
		m.task = restoring
		m.emit(Reset)
	} else {
		m.emit(OpenNext)
	}
}

// taskResult says how the learner has passed the task.
func (m *Machine) taskResult() state.TaskResult {
	switch {
	case m.state().effort.sawSolution || !m.HidesSolution():
		return state.WithSolution
	case m.state().effort.hintCount() > 0:
		return state.WithHints
	}
	return state.Alone
}

// TaskVerdict is the sentence for a task that has passed.
func (m *Machine) TaskVerdict() kit.Text {
	return map[state.TaskResult]kit.Text{
		state.Alone: i18n.TaskSolvedAlone, state.WithHints: i18n.TaskSolvedWithHints,
		state.WithSolution: i18n.TaskSolutionSeen,
	}[m.taskResult()]
}
