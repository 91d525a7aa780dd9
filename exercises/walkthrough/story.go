package walkthrough

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing/fstest"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// storyChapter begins the IDs of the stories. It isn't a chapter of the curriculum.
const storyChapter = "stories"

// story is a lesson that takes steps of other lessons on one lab. Its steps are named "chapter/lesson/step", and count
// as the steps that they borrow: see Step.Origin.
//
// Its Markdown files in the folder stories list the steps in order. A heading without a title borrows the step's text.
// One with a title replaces that text, and keeps the question unless it has its own.
type story struct {
	name     string
	topology func() lab.Topology
	short    func(lab.Topology) lab.Topology // see kit.Exercise
	begin    expect.Action                   // runs before the Begin of each lesson that it borrows from
	changes  map[string]func(*kit.Step)      // by step, what it takes to fit the step to this lab
}

// first returns a change that lets the lab prepare a step.
func first(actions ...expect.Action) func(*kit.Step) {
	return func(s *kit.Step) { s.Do = expect.Sequence(expect.Sequence(actions...), s.Do) }
}

func (s story) build(lessons []kit.Exercise) kit.Exercise {
	ex := kit.Exercise{
		ID: storyChapter + "/" + s.name, Chapter: storyChapter,
		Topology: s.topology, Short: s.short, Begin: s.begin,
	}
	isBorrowedFrom := map[string]bool{}
	for _, text := range splitSteps(sectionMarkdown, storyFile(ex.ID, kit.En))[1:] {
		name := stepName(text)
		origin := findStep(lessons, path.Dir(name), path.Base(name))
		if !isBorrowedFrom[origin.Lesson.ID] {
			isBorrowedFrom[origin.Lesson.ID] = true
			inherit(&ex, origin.Lesson)
		}
		step := origin.Lesson.Steps[origin.Index]
		step.Name, step.Question, step.Hints = name, nil, nil // Bind fills them in again
		if change, ok := s.changes[name]; ok {
			change(&step)
		}
		ex.Steps = append(ex.Steps, step)
	}
	return kit.BindTogether(storyProse(ex.ID, lessons), ex)[0]
}

// inherit gives a story what a lesson needs to run.
func inherit(story, lesson *kit.Exercise) {
	story.Begin = expect.Sequence(story.Begin, lesson.Begin)
	story.Since = max(story.Since, lesson.Since)
	story.ExtraTime += lesson.ExtraTime + timePerLesson
	for _, need := range lesson.Needs {
		if !slices.Contains(story.Needs, need) {
			story.Needs = append(story.Needs, need)
		}
	}
}

// timePerLesson is what each lesson adds to the limit on a story's real time.
const timePerLesson = 30 * time.Second

const stepHeading, questionHeading = "\n## ", "\n### "

// storyProse returns a story's Markdown files, with the borrowed texts filled in.
func storyProse(id string, lessons []kit.Exercise) fs.FS {
	files := fstest.MapFS{}
	for _, lang := range kit.Langs() {
		parts := splitSteps(sectionMarkdown, storyFile(id, lang))
		for i := 1; i < len(parts); i++ {
			name := stepName(parts[i])
			origin := findStep(lessons, path.Dir(name), path.Base(name))
			borrowed := splitSteps(origin.Lesson.Prose, kit.ProseFile(origin.Lesson.ID, lang))[1+origin.Index]
			_, question, asks := strings.Cut(borrowed, questionHeading)
			switch {
			case strings.TrimSpace(parts[i]) == name:
				parts[i] = origin.Lesson.ID + "/" + borrowed
			case asks && !strings.Contains(parts[i], questionHeading):
				parts[i] += questionHeading + question
			}
		}
		files[kit.ProseFile(id, lang)] = &fstest.MapFile{Data: []byte(strings.Join(parts, stepHeading))}
	}
	return files
}

func storyFile(id string, lang kit.Lang) string { return storyChapter + "/" + kit.ProseFile(id, lang) }

// splitSteps returns a Markdown file's beginning, and then the text of each step from its name on.
func splitSteps(files fs.FS, name string) []string {
	text, _ := fs.ReadFile(files, name) // the files are embedded, and a test validates the stories
	return strings.Split(string(text), stepHeading)
}

func stepName(text string) string {
	name, _, _ := strings.Cut(text, ":")
	return strings.TrimSpace(name)
}

// Origin returns the step of the curriculum under which a learner's progress is recorded. That is s itself, unless a
// main route has borrowed the step for a lab of its own.
func (s Step) Origin() Step {
	if s.Lesson.Chapter != storyChapter {
		return s
	}
	return findStep(curriculum(), path.Dir(s.Name()), path.Base(s.Name()))
}
