// Package roster tracks what the students of a class are doing, and who is stuck. The students' programs report to it; the teacher's screen and
// the web page read from it. No method blocks on a student's terminal.
//
//	r := roster.New(chapters, roster.DefaultStuckAfter)
//	desk := r.NewDesk("anna", program, theme) // run this instead of the program
//	r.SendMessage("", "Five more minutes")
//	overview := r.Overview(kit.En)
package roster

import (
	"slices"
	"sync"
	"time"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
)

// Roster is safe for concurrent use.
type Roster struct {
	stuckAfter time.Duration

	mu             sync.Mutex
	lessons        map[string]course.Lesson
	students       map[string]*student
	predictedSteps []stepRef      // the steps with predictions, in the order of their first one
	loginProblems  []LoginProblem // the oldest first
	alert          say.Text
	watchedStudent string // whose screen the teacher sees
	watchedScreen  string

	startedAt   time.Time     // moved forward by each pause
	pausedAt    time.Time     // zero unless the class is paused
	totalPaused time.Duration // of all pauses that have ended
}

// stepRef is a step of a lesson.
type stepRef struct{ lesson, step string }

// ConnState is the state of a student's connection.
type ConnState int

// The states of a connection.
const (
	Online       ConnState = iota
	Unresponsive           // the terminal does not answer
	Offline                // the connection has ended, and the lab still runs
	Left                   // the program has ended
)

// student is what is known about a student. Its times are on the class's clock: see Roster.now.
type student struct {
	connState     ConnState
	remoteAddr    string // the address
	status        page.LearnerStatus
	steps         map[stepRef]*stepStats
	lastPredicted stepRef // of the latest prediction

	lastProgressAt, lastKeyAt time.Duration
	obstacleSince             map[obstacle]time.Duration // since when each has stood in the way

	unreadMessages []string      // that the student has not confirmed
	wake           chan struct{} // of the student's desk; nil without one
}

// stepStats is how a student has fared in a step.
type stepStats struct {
	failedTries   int    // failed checks since the step was last passed
	guess, answer string // keys; the guess is final when the answer is known
}

// New returns a roster without students. A student who makes no progress for patience counts as stuck.
func New(chapters []course.Chapter, timeout time.Duration) *Roster {
	r := &Roster{stuckAfter: timeout, startedAt: time.Now()}
	r.lessons, r.students = map[string]course.Lesson{}, map[string]*student{}
	for _, ch := range chapters {
		for _, ex := range ch.Lessons {
			r.lessons[ex.ID] = ex
		}
	}
	return r
}

// now returns the time on the class's clock, which stands still during a pause: nobody gets stuck by listening.
func (r *Roster) now() time.Duration {
	if r.pausedAt.IsZero() {
		return time.Since(r.startedAt)
	}
	return r.pausedAt.Sub(r.startedAt)
}

// updateStudent calls f with the lock held. It adds the student if they are new.
func (r *Roster) updateStudent(name string, f func(*student)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.students[name]
	if s == nil {
		s = &student{steps: map[stepRef]*stepStats{}, obstacleSince: map[obstacle]time.Duration{}, lastProgressAt: r.now(), lastKeyAt: r.now()}
		r.students[name] = s
	}
	f(s)
	s.updateObstacles(r.now())
}

// SetConnState records the state of a student's connection, and its address unless from is empty.
func (r *Roster) SetConnState(name string, link ConnState, from string) {
	r.updateStudent(name, func(s *student) {
		if s.connState = link; from != "" {
			s.remoteAddr = from
		}
	})
}

// RecordAttempt takes a line of a student's record.
func (r *Roster) RecordAttempt(name string, a state.Attempt) {
	r.updateStudent(name, func(s *student) {
		at := stepRef{a.Lesson, a.Step}
		e := s.steps[at]
		if e == nil {
			e = &stepStats{}
			s.steps[at], s.lastProgressAt = e, r.now()
		}
		if e.failedTries += a.Failed; a.Passed {
			e.failedTries, s.lastProgressAt = 0, r.now()
		}
		if a.Guess == "" {
			return
		}
		if s.lastPredicted = at; e.guess == "" {
			s.lastProgressAt = r.now()
		}
		if e.answer == "" {
			e.guess, e.answer = a.Guess, a.Answer
		}
		if !slices.Contains(r.predictedSteps, at) {
			r.predictedSteps = append(r.predictedSteps, at)
		}
	})
}

// IdleTime returns how long a student has not pressed a key, without the pauses of the class.
func (r *Roster) IdleTime(name string) (d time.Duration) {
	r.updateStudent(name, func(s *student) { d = r.now() - s.lastKeyAt })
	return d
}

// maxUnreadMessages is how many unread messages a student keeps.
const maxUnreadMessages = 5

// SendMessage shows a text to a student, or to all if name is empty. It returns to how many; those who have left get nothing.
func (r *Roster) SendMessage(name, text string) (sent int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n, s := range r.students {
		if (name == "" || n == name) && s.connState != Left {
			s.unreadMessages = append(s.unreadMessages[max(0, len(s.unreadMessages)-maxUnreadMessages+1):], text)
			sent++
		}
	}
	r.wakeAll()
	return sent
}

// Notify shows a message from the program to a student, in the student's language.
func (r *Roster) Notify(name string, text say.Text) {
	var lang kit.Lang
	r.updateStudent(name, func(s *student) { lang = s.status.Lang })
	r.SendMessage(name, text.In(lang))
}

// SetAlert sets a warning that stays in the overview. The zero Text removes it.
func (r *Roster) SetAlert(text say.Text) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.alert = text
}

// SetPaused locks or unlocks all screens. The labs keep running.
func (r *Roster) SetPaused(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case on && r.pausedAt.IsZero():
		r.pausedAt = time.Now()
	case !on && !r.pausedAt.IsZero():
		took := time.Since(r.pausedAt)
		r.startedAt, r.totalPaused, r.pausedAt = r.startedAt.Add(took), r.totalPaused+took, time.Time{}
	}
	r.wakeAll()
}

// WatchStudent chooses the student whose screen WatchedScreen returns; "" chooses nobody. The student's screen says that it is watched.
func (r *Roster) WatchStudent(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watchedStudent, r.watchedScreen = name, ""
	r.wakeAll()
}

// WatchedScreen returns the watched student's screen, or "" until the student's program has drawn one.
func (r *Roster) WatchedScreen() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watchedScreen
}

func (r *Roster) wakeAll() {
	for _, s := range r.students {
		select {
		case s.wake <- struct{}{}:
		default: // the desk is about to wake anyway, or there is none
		}
	}
}

// LoginProblem is something that happened at a login.
type LoginProblem struct {
	LastAt time.Time // of the latest time
	Text   say.Text
	Count  int
}

const maxLoginProblems = 200

// AddLoginProblem adds news for the teacher. A text that comes again moves to the end and is counted.
func (r *Roster) AddLoginProblem(text say.Text) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := LoginProblem{time.Now(), text, 1}
	if i := slices.IndexFunc(r.loginProblems, func(n LoginProblem) bool { return n.Text == text }); i >= 0 {
		n.Count += r.loginProblems[i].Count
		r.loginProblems = slices.Delete(r.loginProblems, i, i+1)
	}
	r.loginProblems = append(r.loginProblems[max(0, len(r.loginProblems)-maxLoginProblems+1):], n)
}
