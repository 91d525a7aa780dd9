package course

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/lab"
)

// Lesson is the summary of a kit.Exercise: its names, texts and order, but nothing that runs it. Courses, lists and
// reports take this type, because a package that mentions a kit.Exercise compiles all of go-redis's methods again.
// exercises.Summarize makes one.
type Lesson struct {
	ID, Chapter            string
	Title, Summary         kit.Text
	Items                  []int
	After                  []string
	Steps, Tasks           []LessonStep
	Roles                  []RoleDefault
	Free, Challenge, Shown bool

	Topology func() lab.Topology
	Short    func(lab.Topology) lab.Topology // may be nil
}

// LessonStep is the summary of a kit.Step.
type LessonStep struct {
	Name          string
	Title, Ending kit.Text
	Question      *kit.Question // nil if the step asks none
	CommandCount  int
	Claims        []int // the curriculum items that its checks prove
}

// StepIndex returns the index of the step with a name, or -1.
func (l Lesson) StepIndex(name string) int {
	return slices.IndexFunc(l.Steps, func(s LessonStep) bool { return s.Name == name })
}

// Chapter is the summary of a kit.Chapter.
type Chapter struct {
	ID      string
	Title   kit.Text
	Lessons []Lesson
}

// LessonsOf returns the lessons of some chapters, in order.
func LessonsOf(chapters ...Chapter) (lessons []Lesson) {
	for _, ch := range chapters {
		lessons = append(lessons, ch.Lessons...)
	}
	return lessons
}

// IndexOfLesson returns the index of the lesson with an ID, or -1.
func IndexOfLesson(lessons []Lesson, id string) int {
	return slices.IndexFunc(lessons, func(l Lesson) bool { return l.ID == id })
}
