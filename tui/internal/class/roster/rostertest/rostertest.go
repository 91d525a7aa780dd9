// Package rostertest builds a class without labs, for testing the roster and its views.
//
//	r := rostertest.New()
//	anna := rostertest.Join(r, "anna")
//	anna.RecordAttempt(state.Attempt{Failed: 3})
//
// This package is only wiring; the tests of packages roster, teacher and web cover it.
package rostertest

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
)

// Lesson returns the lesson that all students take. Its first step has the choices "master" and "both".
func Lesson() course.Lesson {
	question := &kit.Question{Text: kit.T("Who has the key after `SET` on {addr:node-1}?", "在 {addr:node-1} 上 `SET` 之后，谁有这个键？"), Choices: []kit.Choice{
		{Key: "master", Text: kit.T("only the master", "只有主节点")}, {Key: "both", Text: kit.T("both nodes", "两个节点都有")},
	}}
	return course.Lesson{ID: "c/copy", Title: kit.T("A write and its copies", "一次写入和它的副本"),
		Steps: []course.LessonStep{
			{Name: "write", Title: kit.T("Write a key", "写一个键"), Question: question}, {Name: "read"},
		}}
}

// New returns a roster that knows the lesson.
func New() *roster.Roster {
	return roster.New([]course.Chapter{{Lessons: []course.Lesson{Lesson()}}}, roster.DefaultStuckAfter)
}

// Student is a program that shows what was typed, at its desk.
type Student struct {
	Desk  *roster.Desk
	Typed string

	roster *roster.Roster
	name   string
	status page.LearnerStatus
}

// Join adds a student who has begun the lesson.
func Join(r *roster.Roster, name string) *Student {
	s := &Student{roster: r, name: name, status: page.LearnerStatus{Lesson: Lesson()}}
	s.Desk = r.NewDesk(name, s, golden.PlainTheme())
	r.SetConnState(name, roster.Online, "192.0.2.7")
	s.RecordAttempt(state.Attempt{})
	return s
}

// RecordAttempt records something in the first step.
func (s *Student) RecordAttempt(a state.Attempt) {
	a.Lesson, a.Step = "c/copy", "write"
	s.roster.RecordAttempt(s.name, a)
}

// SetStatus changes the student's status.
func (s *Student) SetStatus(status page.LearnerStatus) {
	status.Lesson = Lesson()
	s.status = status
	s.Screen()
}

// Press presses a key at the desk.
func (s *Student) Press(key tea.KeyType) { s.Desk.Update(tea.KeyMsg{Type: key}) }

// Screen returns the student's screen as it is now.
func (s *Student) Screen() string {
	s.Desk.Update(nil)
	return s.Desk.View()
}

// Status returns what SetStatus has set.
func (s *Student) Status() page.LearnerStatus { return s.status }

// Init implements tea.Model.
func (s *Student) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (s *Student) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if key, ok := msg.(tea.KeyMsg); ok {
		s.Typed += key.String()
	}
	return s, nil
}

// View implements tea.Model.
func (s *Student) View() string { return s.name + " typed [" + s.Typed + "]" }
