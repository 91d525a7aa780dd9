package step

import (
	"context"
	"errors"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// phase says where the learner is in a step.
type phase int

const (
	starting     phase = iota // the lab starts
	startFailed               // the lab failed to start
	predicting                // the page asks for a prediction
	ready                     // the lab acts next
	learnersTurn              // the step's lines are due, or its checks run
	failed                    // checks failed, or the lab's part did
	passed                    // all checks hold
	finished                  // the last step is passed
	offeringTask              // the lesson was finished earlier, and its task is next
	playing                   // in a playground, which has no steps
	closing                   // the lab shuts down
)

// HasFailedToStart reports whether there is no lab. Err says why.
func (m *Machine) HasFailedToStart() bool { return m.phase == startFailed }

// IsAsking reports whether the step waits for the answer to its question.
func (m *Machine) IsAsking() bool { return m.phase == predicting }

// IsLearnersTurn reports whether the step is in progress, and its checks have not failed.
func (m *Machine) IsLearnersTurn() bool { return m.phase == learnersTurn }

// IsInProgress reports whether the step is in the learner's hands, and has yet to pass.
func (m *Machine) IsInProgress() bool { return m.phase == learnersTurn || m.phase == failed }

// IsPassed reports whether the current step has passed.
func (m *Machine) IsPassed() bool { return m.phase == passed || m.phase == finished }

// IsFinished reports whether the last step has passed, and no task is open.
func (m *Machine) IsFinished() bool { return m.phase == finished || m.isBeforeTask() }

// IsPlaying reports whether a playground runs.
func (m *Machine) IsPlaying() bool { return m.phase == playing }

// IsClosing reports whether the lab shuts down.
func (m *Machine) IsClosing() bool { return m.phase == closing }

// HasWorkToLose reports whether leaving would cost the learner something. A challenge's only step counts too.
func (m *Machine) HasWorkToLose() bool {
	if m.Lesson().Shown || m.IsFinished() || m.phase == starting || m.phase == startFailed {
		return false
	}
	isBegun := m.phase == passed || m.phase == playing || m.Lesson().Challenge && m.IsInProgress()
	return isBegun || m.Index() > 0 || m.dueLines().doneCount() > 0
}

func (m *Machine) isUp() bool {
	return m.phase != starting && m.phase != startFailed && m.phase != closing
}

func (m *Machine) isIdle() bool { return m.isUp() && m.work == NoWork }

// isOpen reports whether the step has begun, and has yet to pass.
func (m *Machine) isOpen() bool { return m.phase == predicting || m.phase == ready || m.IsInProgress() }

// restart keeps the results of earlier steps, and this step's prediction and effort.
func (m *Machine) restart() {
	m.drawAgain()
	st := m.state()
	*st = stepState{guess: st.guess, effort: st.effort}
	m.phase, m.work, m.err, m.trouble = starting, NoWork, nil, kit.Trouble{}
	m.checks, m.pause = checkState{round: m.checks.round + 1}, enterPause{count: m.pause.count}
}

func (in Started) apply(m *Machine) {
	switch {
	case m.phase != starting:
	case in.Err != nil:
		m.phase, m.err, m.solveAfterRestart = startFailed, in.Err, false
	case in.IsBuilding:
		m.resumeTask()
	case in.IsFinished && m.Current().IsTask:
		m.offerTask(in.IsUsed)
	case in.IsFinished:
		m.phase = finished
		m.say(transcript.Good, i18n.LabFinished)
	default:
		m.enterStep()
	}
}

func (m *Machine) close() {
	if m.phase == closing {
		return
	}
	m.recordLeaving()
	m.phase, m.work = closing, NoWork
	m.cancelChecks() // they must not change the phase any more
}

func (m *Machine) enterNext() {
	switch {
	case m.phase == passed:
		m.cfg.Index++
		m.emit(Heading)
		m.enterStep()
	case m.phase == offeringTask && m.task == unused:
		m.emit(Heading) // on a new page, since the offer is no longer true
		m.enterStep()
	}
}

// enterStep begins the current step, whose heading is in the transcript.
func (m *Machine) enterStep() {
	st := m.state()
	m.phase, m.choiceCursor, m.err, m.trouble = ready, -1, nil, kit.Trouble{}
	if st.effort.startedAt.IsZero() {
		st.effort = m.priorHelpUsed()
		st.effort.startedAt = m.now
	}
	m.refreshLines()
	if !m.HidesSymptoms() {
		m.emit(Text)
	}
	switch {
	case m.Lesson().Free:
		m.phase = playing
	case st.guess >= 0: // the learner answered before the step was reset
		m.predict(st.guess)
	case m.Current().Question != nil:
		m.phase = predicting
	case (m.hasTask() || m.Lesson().Shown) && !m.isDisturbed():
		m.begin()
	}
}

// HidesSymptoms reports whether the step's text has to wait until the lab has done a challenge's damage. Until then, it
// would contradict the picture.
func (m *Machine) HidesSymptoms() bool {
	return m.isPuzzle() && m.hasTask() && m.Current().Question == nil
}

// begin runs the lab's part of the step. If the step has no task, that is all of it.
func (m *Machine) begin() {
	m.phase = ready
	if m.hasTask() {
		m.startWork(Setup)
		return
	}
	m.state().results = nil
	if m.Current().Solvable() {
		m.emit(TakeWaiting)
	}
	m.startWork(WholeStep)
}

// solve lets the lab do the learner's part. If the step can no longer succeed, it has to be reset first.
func (m *Machine) solve() {
	if !m.CanSolve() {
		return
	}
	st := m.state()
	isHalfDone := st.ranProgram || m.dueLines().doneCount() > 0
	if m.InTrouble() || isHalfDone || m.phase == failed && len(st.results) == 0 {
		m.solveAfterRestart = true
		m.emit(Reset)
		return
	}
	if m.Mode() == kit.Watch {
		st.offer.isAccepted = true
	} else {
		st.solvedByLab, st.effort.sawSolution = true, true
	}
	st.results = nil
	m.emit(Turn)
	m.startWork(Solution)
}

// CanSolve reports whether the lab can do the learner's part now.
func (m *Machine) CanSolve() bool { return m.isIdle() && m.Current().Solvable() && m.IsInProgress() }

// startWork begins work that may not run beside the checks.
func (m *Machine) startWork(w Work) {
	m.noteWork(w)
	m.cancelChecks()
	m.state().checkProgress = kit.Text{}
	m.emit(w)
}

func (m *Machine) beginCommand() {
	if m.isUp() {
		m.noteWork(LabCommand)
	}
}

func (m *Machine) noteWork(w Work) {
	m.work, m.err, m.trouble = w, nil, kit.Trouble{}
	m.workCount++
	m.emit(Notice{})
}

func (in Done) apply(m *Machine) {
	work := m.work
	m.work = NoWork
	switch {
	case work == NoWork:
		return
	case errors.Is(in.Err, context.Canceled):
		m.cancelWork(work)
		return
	}
	m.err = in.Err
	if in.IsSearch {
		m.resumeWatching()
		return
	}
	m.updateOffer()
	switch {
	case work == LabCommand:
		m.emit(Reply{in.Reply})
		m.resumeWatching()
	case m.IsRepairing():
		m.waitForRepair()
	case work == Setup:
		m.endSetup(in.Err)
	case work == Solution && in.Err != nil && !m.solveAfterRestart: // the learner's own attempts stand in the way
		m.solveAfterRestart = true
		m.emit(Reset)
	default:
		m.solveAfterRestart = m.solveAfterRestart && work != Solution
		if in.Err != nil {
			m.emit(Failure{in.Err})
		}
		m.judge(in.Verdict, true)
		m.emit(Look)
	}
}

func (m *Machine) cancelWork(w Work) {
	m.solveAfterRestart = false
	m.emit(Notice{i18n.Cancelled})
	switch w {
	case Solution: // the last results only say that the checks were cancelled
		m.phase, m.state().results = learnersTurn, nil
	case WholeStep, Setup: // nobody knows how far the lab got
		m.phase = failed
		m.emit(DropWaiting)
	}
	m.resumeWatching()
}

// resumeWatching goes on with the checks or the peeks, whose timers may have run out during the work.
func (m *Machine) resumeWatching() {
	m.emit(Look)
	m.checkAgain()
	m.schedulePeek()
}

func (m *Machine) endSetup(err error) {
	m.phase, m.state().setupDone = learnersTurn, err == nil
	if err != nil {
		m.phase, m.solveAfterRestart = failed, false
		m.emit(DropWaiting, Failure{err}, Look)
		return
	}
	m.emit(FreshProse)
	if m.commandsHidden() {
		m.emit(Goal)
	}
	if m.solveAfterRestart {
		m.solve()
		return
	}
	m.emit(Look)
	m.schedulePeek()
}

// holds reports whether each of the step's checks has held.
func (m *Machine) holds(v Verdict) bool {
	return v.Err == nil && len(v.Results) >= len(m.Current().Checks) && kit.AllOK(v.Results)
}

// judge is the only way to pass a step. isAwaited means that the learner waits for the verdict.
func (m *Machine) judge(v Verdict, isAwaited bool) {
	st := m.state()
	if v.Results != nil || v.Err == nil {
		st.results = nil
		for _, r := range v.Results {
			st.results = append(st.results, assertions.RecordOf(r))
		}
	}
	m.emit(FreshGoal)
	if !m.holds(v) {
		m.phase = failed
		m.reopenDoubtfulLines()
		if isAwaited {
			st.effort.failedTries++
		}
		return
	}
	st.outcome, st.duration = v.Outcome, m.now.Sub(st.effort.startedAt)
	m.phase = passed
	if m.Index() == len(m.steps)-1 {
		m.phase = finished
	}
	m.emit(Notice{}, Outcome)
	m.recordPass()
	m.pauseEnter()
}

func (m *Machine) tick() {
	m.advance()
	m.recordIfChanged()
}

// toggleMode changes what the prompt offers from here on.
func (m *Machine) toggleMode() {
	if !m.isIdle() || m.Current().IsTask {
		m.emit(Notice{i18n.NotPossibleNow})
		return
	}
	m.cfg.Mode = m.Mode().Next()
	notices := map[kit.Mode]kit.Text{kit.Watch: i18n.NowWatching, kit.Do: i18n.NowDoing, kit.Goal: i18n.NowGoals}
	m.emit(Notice{notices[m.Mode()]}, SetMode{m.Mode()})
	if m.commandsHidden() && m.IsInProgress() {
		m.emit(Goal)
	}
}
