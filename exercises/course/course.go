// Package course has the one type for all sequences of lessons: chapters, paths, the tour, documents and their routes.
// The courses themselves are data in the packages exercises and walkthrough.
//
//	c, _ := course.Find(exercises.Courses(), exercises.BuildPathID)
//	next, ok := c.Next("cluster/create", learner, nil)
//
// tui/internal/page/app/go_on.go reads a course's fields to open what follows a lesson.
//
// # Adding a course
//
//  1. Add an entry to the list behind Courses in exercises/path.go. redislab NAME, redislab list, redislab run and
//     class plans then know its ID, and Continue returns to it.
//  2. The screens lead one way, so most courses need no more. A new stage of that way needs an entry in
//     tui/internal/page/welcome/main_menu.go, and a case in stageAfter in tui/internal/page/app/go_on.go.
//
// The manual doesn't show this package's names, so it promises nothing.
package course

import (
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
)

// Course is the steps of some lessons, in numbered sections, and the rules for taking them.
type Course struct {
	ID             string // "document-2"; redislab run and a class's plan take it like a chapter's
	Title, Summary kit.Text
	IsHandsOn      bool // the learner types the commands, whatever their mode
	Sections       []Section

	IsScene       bool // the lab types the commands, whatever the learner's mode
	IsDocument    bool // the sections are a source document's: screens count steps by section, and skip no lesson
	SkipsFinished bool // a finished lesson is left out, unless the learner is repeating lessons
	End           End
}

// End is what a learner sees after a course's last lesson.
type End int

// The ends of a course.
const (
	BackToMenu     End = iota
	Recap              // a summary of what the learner saw
	RecapAndOffers     // that summary, which also offers a playground and what follows the course
)

// Section is a section of a source document, or else a whole lesson. It has at least one step.
type Section struct {
	Number         string // names the section in its course; a document's own, if it numbers its sections
	Title, Summary kit.Text
	Claims         []int // the numbers of its exercises.Item
	Steps          []Step

	// Only a document's main route has these.
	Deeper        []*Lesson // whole lessons with the material that the route leaves out
	OtherVersions [][]Step  // the section's steps in the long walkthrough, and in the releases
}

// Heading returns the section's number and title.
func (s Section) Heading(l kit.Lang) string { return strings.TrimSpace(s.Number + " " + s.Title.In(l)) }

// Step is a step of a lesson.
type Step struct {
	Lesson *Lesson
	Index  int // in the lesson's Steps
}

// Name returns the step's name in its lesson.
func (s Step) Name() string { return s.Lesson.Steps[s.Index].Name }

// Of returns the course that takes some lessons whole, such as a chapter's. Each lesson is a section, numbered from 1.
// Playgrounds are left out, because they have no end.
func Of(lessons ...Lesson) (c Course) {
	for _, ex := range lessons {
		s := Section{Number: strconv.Itoa(len(c.Sections) + 1), Title: ex.Title, Summary: ex.Summary}
		for i := range ex.Steps {
			s.Steps = append(s.Steps, Step{&ex, i})
		}
		if !ex.Free && len(s.Steps) > 0 {
			c.Sections = append(c.Sections, s)
		}
	}
	return c
}

// Find returns the course with an ID.
func Find(all []Course, id string) (Course, bool) {
	at := slices.IndexFunc(all, func(c Course) bool { return c.ID == id })
	if at < 0 {
		return Course{}, false
	}
	return all[at], true
}

// IndexOf returns the index of the section with a number, or -1.
func (c Course) IndexOf(number string) int {
	return slices.IndexFunc(c.Sections, func(s Section) bool { return s.Number == number })
}

// Lessons returns the lessons that the course has steps of, in the order of their first step.
func (c Course) Lessons() (lessons []Lesson) {
	seen := map[string]bool{}
	for _, section := range c.Sections {
		for _, step := range section.Steps {
			if !seen[step.Lesson.ID] {
				seen[step.Lesson.ID] = true
				lessons = append(lessons, *step.Lesson)
			}
		}
	}
	return lessons
}

// Next returns the lesson that follows another one. ok is false at the course's end, and after a lesson that isn't in
// the course. Only a document's next lesson may be one that can't run. isFinished is nil for a learner who is
// repeating lessons.
func (c Course) Next(lessonID string, l Learner, isFinished func(lessonID string) bool) (next Lesson, ok bool) {
	isAfter := false
	for _, ex := range c.Lessons() {
		isSkipped := c.SkipsFinished && isFinished != nil && isFinished(ex.ID)
		if isAfter && (c.IsDocument || l.CanRun(ex) && !isSkipped) {
			return ex, true
		}
		isAfter = isAfter || ex.ID == lessonID
	}
	return next, false
}
