package exercises

import (
	"slices"
	"sync"

	"redislab/exercises/course"
	"redislab/exercises/kit"
)

// ChapterSummaries returns the summaries of Chapters. All callers share the result, and must not change it.
func ChapterSummaries() []course.Chapter { return builtChapterSummaries() }

// Summaries is like ChapterSummaries, for All.
func Summaries() []course.Lesson { return builtSummaries() }

var (
	builtChapterSummaries = sync.OnceValue(func() []course.Chapter { return SummarizeChapters(builtChapters()...) })
	builtSummaries        = sync.OnceValue(func() []course.Lesson { return course.LessonsOf(ChapterSummaries()...) })
)

// SummarizeChapters returns the summaries of chapters and their lessons.
func SummarizeChapters(chapters ...kit.Chapter) (all []course.Chapter) {
	for _, ch := range chapters {
		summary := course.Chapter{ID: ch.ID, Title: ch.Title}
		for _, ex := range ch.Lessons {
			summary.Lessons = append(summary.Lessons, Summarize(ex))
		}
		all = append(all, summary)
	}
	return all
}

// Summarize returns a lesson's summary, which shares the lesson's lists and questions.
func Summarize(ex kit.Exercise) course.Lesson {
	summary := course.Lesson{
		ID: ex.ID, Chapter: ex.Chapter, Title: ex.Title, Summary: ex.Summary, Items: ex.Items, After: ex.After,
		Steps: summarizeSteps(ex.Steps), Tasks: summarizeSteps(ex.Tasks),
		Free: ex.Free, Challenge: ex.Challenge, Shown: ex.Shown,
		Topology: ex.Topology, Short: ex.Short,
	}
	for _, steps := range [][]kit.Step{ex.Steps, ex.Tasks} {
		for _, step := range steps {
			for _, role := range step.Roles {
				summary.Roles = append(summary.Roles, course.RoleDefault{Placeholder: role.String(), Value: role.Default})
			}
		}
	}
	return summary
}

func summarizeSteps(steps []kit.Step) (all []course.LessonStep) {
	for _, s := range steps {
		all = append(all, SummarizeStep(s))
	}
	return all
}

// SummarizeStep returns the summary of a step or a task.
func SummarizeStep(s kit.Step) course.LessonStep {
	summary := course.LessonStep{
		Name: s.Name, Title: s.Title, Ending: s.Ending, Question: s.Question, CommandCount: len(s.Commands),
	}
	for _, check := range s.Checks {
		summary.Claims = append(summary.Claims, check.Items...)
	}
	return summary
}

// Pick returns the lessons that some summaries stand for, in the summaries' order. It leaves out those that aren't
// among all.
func Pick(all []kit.Exercise, summaries []course.Lesson) (picked []kit.Exercise) {
	for _, summary := range summaries {
		at := slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == summary.ID })
		if at >= 0 {
			picked = append(picked, all[at])
		}
	}
	return picked
}
