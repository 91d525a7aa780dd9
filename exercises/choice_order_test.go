package exercises_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
)

const (
	minQuestions    = 10 // with fewer, a habit may just be lucky
	maxHabitPercent = 60
)

// habit picks a choice without understanding the question.
type habit struct {
	name string
	pick func([]kit.Choice) kit.Choice
}

func habits() []habit {
	return []habit{
		{"first", func(all []kit.Choice) kit.Choice { return all[0] }},
		{"second", func(all []kit.Choice) kit.Choice { return all[1] }},
		{"last", func(all []kit.Choice) kit.Choice { return all[len(all)-1] }},
		{"longest English", byWidth(slices.MaxFunc, kit.En)},
		{"longest Chinese", byWidth(slices.MaxFunc, kit.Zh)},
		{"shortest English", byWidth(slices.MinFunc, kit.En)},
		{"shortest Chinese", byWidth(slices.MinFunc, kit.Zh)},
	}
}

// extreme is slices.MaxFunc or slices.MinFunc.
type extreme func([]kit.Choice, func(a, b kit.Choice) int) kit.Choice

func byWidth(find extreme, lang kit.Lang) func([]kit.Choice) kit.Choice {
	return func(all []kit.Choice) kit.Choice {
		return find(all, func(a, b kit.Choice) int { return columns(a.In(lang)) - columns(b.In(lang)) })
	}
}

var placeholderInChoice = regexp.MustCompile(`\{[a-z]+:[\w-]+\}`)

// columns estimates a choice's width on the screen, where most placeholders become a node's name.
func columns(markdown string) (n int) {
	const firstWideRune = '\u2e80'
	for _, r := range placeholderInChoice.ReplaceAllString(strings.ReplaceAll(markdown, "`", ""), "node-1") {
		n++
		if r >= firstWideRune {
			n++
		}
	}
	return n
}

// The right answers are the recorded ones, which each chapter's TestLessons compares with its runs.
func TestNoHabitFindsTheAnswers(t *testing.T) {
	answers := lessontest.RecordedAnswers(t)
	judged := 0
	for course, questions := range questionsByCourse() {
		if len(questions) < minQuestions {
			continue
		}
		judged++
		for step, q := range questions {
			if q.Index(answers[step]) < 0 {
				t.Errorf("%s: the recorded answer is %q, want one of %q", step, answers[step], q.Keys())
			}
		}
		for _, h := range habits() {
			right := 0
			for step, q := range questions {
				if h.pick(q.Choices).Key == answers[step] {
					right++
				}
			}
			if 100*right > maxHabitPercent*len(questions) {
				t.Errorf("%s: the %s choice is right in %d of %d questions, want at most %d %%: reorder or reword some",
					course, h.name, right, len(questions), maxHabitPercent)
			}
		}
	}
	if judged < 10 {
		t.Errorf("judged %d chapters and routes, want at least 10", judged)
	}
}

// questionsByCourse returns the questions of each chapter, path and route, under the names that kit.Answers uses.
func questionsByCourse() map[string]map[string]*kit.Question {
	courses := map[string]map[string]*kit.Question{}
	add := func(course, lesson string, step course.LessonStep) {
		if step.Question == nil {
			return
		}
		if courses[course] == nil {
			courses[course] = map[string]*kit.Question{}
		}
		courses[course][lesson+"/"+step.Name] = step.Question
	}
	for _, chapter := range append(exercises.Chapters(), exercises.Path(), exercises.BuildPath()) {
		for _, ex := range chapter.Lessons {
			for _, step := range ex.Steps {
				add(chapter.ID, ex.ID, exercises.SummarizeStep(step))
			}
		}
	}
	for _, route := range walkthrough.Routes() {
		for _, section := range route.Sections {
			for _, step := range section.Steps {
				add(route.ID, step.Lesson.ID, step.Lesson.Steps[step.Index])
			}
		}
	}
	return courses
}
