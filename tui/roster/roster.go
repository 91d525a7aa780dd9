// Package roster tracks what the students of a class are doing, and who is stuck. The students' programs report to it; the teacher's screen and
// the web page read from it. No method blocks on a student's terminal.
//
//	r := roster.New(chapters, roster.DefaultStuckAfter)
//	desk := r.Desk("anna", program, theme)    // run this instead of the program
//	r.Message("", "Five more minutes")
//	overview := r.Overview(kit.En)
package roster

import (
	"slices"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/page"
	"redislab/tui/state"
)

// Roster is safe for concurrent use.
type Roster struct {
	stuckAfter time.Duration

	mu         sync.Mutex
	lessons    map[string]kit.Exercise
	students   map[string]*student
	askedSteps []stepRef // the steps with predictions, in the order of their first one
	news       []News    // the oldest first
	alert      say.Text
	watched    string // whose screen the teacher sees
	screen     string

	began    time.Time     // moved forward by each pause
	pausedAt time.Time     // zero unless the class is paused
	pauses   time.Duration // of all pauses that have ended
}

// stepRef is a step of a lesson.
type stepRef struct{ lesson, step string }

// Link is the state of a student's connection.
type Link int

// The states of a connection.
const (
	Online  Link = iota
	Silent       // the terminal does not answer
	Offline      // the connection has ended, and the lab still runs
	Left         // the program has ended
)

// student is what is known about a student. Its times are on the class's clock: see Roster.now.
type student struct {
	link   Link
	from   string // the address
	status page.Status
	steps  map[stepRef]*stepStats
	last   stepRef // of the latest prediction

	lastProgress, lastKey time.Duration
	obstacles             map[obstacle]time.Duration // since when each has stood in the way

	messages []string      // that the student has not confirmed
	wake     chan struct{} // of the student's desk; nil without one
}

// stepStats is how a student has fared in a step.
type stepStats struct {
	tries         int    // failed checks since the step was last passed
	guess, answer string // keys; the guess is final when the answer is known
}

// New returns a roster without students. A student who makes no progress for patience counts as stuck.
func New(chapters []kit.Chapter, timeout time.Duration) *Roster {
	r := &Roster{stuckAfter: timeout, lessons: map[string]kit.Exercise{}, students: map[string]*student{}, began: time.Now()}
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
		return time.Since(r.began)
	}
	return r.pausedAt.Sub(r.began)
}

// updateStudent calls f with the lock held. It adds the student if they are new.
func (r *Roster) updateStudent(name string, f func(*student)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.students[name]
	if s == nil {
		s = &student{steps: map[stepRef]*stepStats{}, obstacles: map[obstacle]time.Duration{}, lastProgress: r.now(), lastKey: r.now()}
		r.students[name] = s
	}
	f(s)
	s.updateObstacles(r.now())
}

// SetLink records the state of a student's connection, and its address unless from is empty.
func (r *Roster) SetLink(name string, link Link, from string) {
	r.updateStudent(name, func(s *student) {
		if s.link = link; from != "" {
			s.from = from
		}
	})
}

// Note takes a line of a student's record.
func (r *Roster) Note(name string, a state.Attempt) {
	r.updateStudent(name, func(s *student) {
		at := stepRef{a.Lesson, a.Step}
		e := s.steps[at]
		if e == nil {
			e = &stepStats{}
			s.steps[at], s.lastProgress = e, r.now()
		}
		if e.tries += a.Failed; a.Passed {
			e.tries, s.lastProgress = 0, r.now()
		}
		if a.Guess == "" {
			return
		}
		if s.last = at; e.guess == "" {
			s.lastProgress = r.now()
		}
		if e.answer == "" {
			e.guess, e.answer = a.Guess, a.Answer
		}
		if !slices.Contains(r.askedSteps, at) {
			r.askedSteps = append(r.askedSteps, at)
		}
	})
}

// Idle returns how long a student has not pressed a key, without the pauses of the class.
func (r *Roster) Idle(name string) (d time.Duration) {
	r.updateStudent(name, func(s *student) { d = r.now() - s.lastKey })
	return d
}

// maxMessages is how many unread messages a student keeps.
const maxMessages = 5

// Message shows a text to a student, or to all if name is empty. It returns to how many; those who have left get nothing.
func (r *Roster) Message(name, text string) (sent int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n, s := range r.students {
		if (name == "" || n == name) && s.link != Left {
			s.messages = append(s.messages[max(0, len(s.messages)-maxMessages+1):], text)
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
	r.Message(name, text.In(lang))
}

// SetAlert sets a warning that stays in the overview. The zero Text removes it.
func (r *Roster) SetAlert(text say.Text) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.alert = text
}

// Pause locks or unlocks all screens. The labs keep running.
func (r *Roster) Pause(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case on && r.pausedAt.IsZero():
		r.pausedAt = time.Now()
	case !on && !r.pausedAt.IsZero():
		took := time.Since(r.pausedAt)
		r.began, r.pauses, r.pausedAt = r.began.Add(took), r.pauses+took, time.Time{}
	}
	r.wakeAll()
}

// Watch chooses the student whose screen Screen returns; "" chooses nobody. The student's screen says that it is watched.
func (r *Roster) Watch(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watched, r.screen = name, ""
	r.wakeAll()
}

// Screen returns the watched student's screen, or "" until the student's program has drawn one.
func (r *Roster) Screen() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.screen
}

func (r *Roster) wakeAll() {
	for _, s := range r.students {
		select {
		case s.wake <- struct{}{}:
		default: // the desk is about to wake anyway, or there is none
		}
	}
}

// News is something that happened at a login.
type News struct {
	At    time.Time // of the latest time
	Text  say.Text
	Times int
}

const maxNews = 200

// Tell adds news for the teacher. A text that comes again moves to the end and is counted.
func (r *Roster) Tell(text say.Text) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := News{time.Now(), text, 1}
	if i := slices.IndexFunc(r.news, func(n News) bool { return n.Text == text }); i >= 0 {
		n.Times += r.news[i].Times
		r.news = slices.Delete(r.news, i, i+1)
	}
	r.news = append(r.news[max(0, len(r.news)-maxNews+1):], n)
}
