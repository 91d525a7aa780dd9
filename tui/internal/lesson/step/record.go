package step

import (
	"cmp"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/saved/state"
)

// recordIfChanged adds a line to the record if something has happened in the current step since its last line. Each
// Tick calls it, so that a program that is killed loses nothing.
func (m *Machine) recordIfChanged() {
	if m.state().effort.startedAt.IsZero() || m.phase == closing {
		return
	}
	before, now := m.state().effort.recorded, m.currentAttempt()
	if now != before || before.at.IsZero() {
		m.recordAttempt(false)
	}
}

// currentAttempt returns what the record should contain about the current step by now.
func (m *Machine) currentAttempt() recordedEffort {
	st := m.state()
	now := st.effort.recorded
	now.failedTries, now.guessed, now.solved = st.effort.failedTries, st.guess >= 0, now.solved || st.solvedByLab
	now.hintsAsked = st.effort.hintCount()
	return now
}

// recordAttempt adds a line about the current step to the record.
func (m *Machine) recordAttempt(hasPassed bool) {
	st, step := m.state(), m.Current()
	before, now := st.effort.recorded, m.currentAttempt()
	since := cmp.Or(before.at, st.effort.startedAt)
	took := m.now.Sub(since).Truncate(time.Second) // the rest counts for the next line
	now.at = since.Add(took)
	a := state.Attempt{
		Lesson: m.Lesson().ID, Step: step.Name, Mode: string(m.recordedMode()), Passed: hasPassed,
		Failed: now.failedTries - before.failedTries, Hints: now.hintsAsked - before.hintsAsked,
		Solved: now.solved && !before.solved, Seconds: int(took.Seconds()),
	}
	a.IsTask = step.IsTask
	if a.IsTask && hasPassed {
		a.Result = m.taskResult()
	} else if st.isSkipped {
		a.Result = state.Skipped
	}
	if st.guess >= 0 {
		a.Guess = step.Question.Choices[st.guess].Key
	}
	if st.outcome != nil {
		a.Answer = st.outcome.Key
	}
	isMissed := hasPassed && st.outcome != nil && !st.outcome.Right
	if q := step.Question; isMissed && q != nil && kit.Unfilled(q.Explain.En) != "" {
		a.Explained = q.Explain
	}
	if m.Lesson().Challenge && hasPassed {
		a.Points = st.effort.points(st.duration)
	}
	st.effort.recorded = now
	m.emit(Record{a})
}

// priorHelpUsed returns the help that the learner has had with this step before, if it is a challenge's, or a task
// that keeps its work.
func (m *Machine) priorHelpUsed() (h stepEffort) {
	var past []state.Attempt
	if m.Lesson().Challenge {
		past = m.cfg.Past
	} else if m.Current().Builds {
		past = m.pastOfTask()
	}
	for _, a := range past {
		if a.Step == m.Current().Name {
			h.hintsAsked, h.failedTries = h.hintsAsked+a.Hints, h.failedTries+a.Failed
			h.sawSolution = h.sawSolution || a.Solved
		}
	}
	h.recorded = recordedEffort{hintsAsked: h.hintsAsked, failedTries: h.failedTries}
	return h
}

// recordLeaving records the rest of a step that the learner leaves.
func (m *Machine) recordLeaving() {
	m.recordIfChanged()
	if !m.state().effort.startedAt.IsZero() && m.isOpen() {
		m.recordAttempt(false) // for the time that it took
	}
}

// apply takes the pause out of the step's time. In a challenge, time costs points.
func (in Resumed) apply(m *Machine) {
	h := &m.state().effort
	for _, t := range []*time.Time{&h.startedAt, &h.recorded.at} {
		if !t.IsZero() {
			*t = t.Add(min(in.PausedFor, m.now.Sub(*t)))
		}
	}
}

// Elapsed returns how long the learner has been at the step.
func (m *Machine) Elapsed() time.Duration { return m.now.Sub(m.state().effort.startedAt) }

// recordedMode returns the mode in which the current step was really taken. An accepted offer is watching. A hands-on
// lesson offers its lines too, but whoever types them all has done the step.
func (m *Machine) recordedMode() kit.Mode {
	switch {
	case m.state().offer.isAccepted:
		return kit.Watch
	case m.Mode() == kit.Watch && m.cfg.IsHandsOn:
		return kit.Do
	}
	return m.Mode()
}

// recordPass records that the current step has passed, and the lesson if that was its last step.
func (m *Machine) recordPass() {
	m.recordAttempt(true)
	if m.Current().IsTask {
		return
	}
	pass := Pass{Step: m.recordedMode()}
	hasWatched := slices.ContainsFunc(m.steps, func(st stepState) bool { return st.offer.isAccepted })
	switch {
	case !m.IsFinished():
	case hasWatched && m.Mode() == kit.Watch:
		pass.Lesson = kit.Watch
	default:
		pass.Lesson = pass.Step
	}
	m.emit(pass)
}
