package recap

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
)

// Learner is what the page needs to know about the learner's progress.
type Learner interface {
	walkthrough.Learner
	Finished(id string) bool
}

// Source is what the page is built from.
type Source struct {
	Learner
	Path     []course.Lesson  // the lessons to sum up, such as a course's
	Chapters []course.Chapter // all lessons that the page may suggest
	Attempts func(lesson string) []state.Attempt
	Onward   *Onward // nil if the page only leads back
}

// Onward is where the page leads.
type Onward struct {
	Playground page.OpenPlayground
	NextTitle  kit.Text
	Next       tea.Msg
}

// lessonProgress is a lesson of the path with what the learner did in it.
type lessonProgress struct {
	course.Lesson
	finished    bool
	task        state.TaskResult
	passedSteps []course.LessonStep
	predictions []*prediction
}

// prediction is the learner's first answer to a question.
type prediction struct {
	lesson               course.Lesson
	question             *kit.Question
	guess, correctAnswer int      // indexes of choices
	explanation          kit.Text // with the values of the learner's run; empty in older records
	corrected            bool     // the learner has answered correctly on this page
}

// wrongPredictions lists the wrong predictions in some lessons.
func wrongPredictions(lessons ...lessonProgress) (all []*prediction) {
	for _, l := range lessons {
		for _, p := range l.predictions {
			if p.guess != p.correctAnswer {
				all = append(all, p)
			}
		}
	}
	return all
}

// pathLessons lists the lessons of the path that can run here or that the learner has begun.
func (c Source) pathLessons() (all []lessonProgress) {
	for _, ex := range c.Path {
		l, attempts := lessonProgress{Lesson: ex, finished: c.Finished(ex.ID)}, c.Attempts(ex.ID)
		for _, step := range ex.Steps {
			if c.HasPassed(ex.ID, step.Name) {
				l.passedSteps = append(l.passedSteps, step)
			}
			if p := firstPrediction(ex, step, attempts); p != nil {
				l.predictions = append(l.predictions, p)
			}
		}
		l.task = state.TaskOutcome(attempts)
		l.finished = l.finished || len(l.passedSteps) == len(ex.Steps)
		if l.finished || len(l.passedSteps) > 0 || c.CanRun(ex) {
			all = append(all, l)
		}
	}
	return all
}

// firstPrediction returns the first answer to a step's question, or nil. An older version of the question may have had other
// choices, and answers to it are skipped.
func firstPrediction(ex course.Lesson, step course.LessonStep, attempts []state.Attempt) *prediction {
	for _, a := range attempts {
		if q := step.Question; q != nil && a.Step == step.Name && q.Index(a.Guess) >= 0 && q.Index(a.Answer) >= 0 {
			return &prediction{lesson: ex, question: q, guess: q.Index(a.Guess), correctAnswer: q.Index(a.Answer), explanation: a.Explained}
		}
	}
	return nil
}

// suggestionReason says how a suggested lesson relates to a lesson of the path.
type suggestionReason int

const (
	onPath         suggestionReason = iota // it is an unfinished lesson of the path
	buildsOn                               // it names that lesson in its After
	prerequisiteOf                         // that lesson names it in its After
	sameTopic                              // both are in one chapter, or it goes deeper into a document's section
)

// suggestion is a lesson to take next.
type suggestion struct {
	lesson    course.Lesson
	reason    suggestionReason
	relatedTo lessonProgress
}

const (
	maxSuggestions     = 5
	maxPathSuggestions = 3 // so that there is room for lessons about the wrong predictions
)

// suggestLessons chooses the lessons to take next: the rest of the path, then lessons related to those with the most wrong predictions,
// then one lesson from each further chapter that builds on a finished lesson.
func (c Source) suggestLessons(path []lessonProgress) (all []suggestion) {
	addOne := func(candidates []suggestion, same func(a, b course.Lesson) bool) {
		for _, s := range candidates {
			if !slices.ContainsFunc(all, func(have suggestion) bool { return same(have.lesson, s.lesson) }) {
				all = append(all, s)
				return
			}
		}
	}
	for _, l := range path {
		if !l.finished && c.CanRun(l.Lesson) && len(all) < maxPathSuggestions {
			all = append(all, suggestion{l.Lesson, onPath, l})
		}
	}
	weak := slices.DeleteFunc(slices.Clone(path), func(l lessonProgress) bool { return len(wrongPredictions(l)) == 0 })
	slices.Reverse(weak) // among equals, the later lessons lead further
	slices.SortStableFunc(weak, func(a, b lessonProgress) int { return len(wrongPredictions(b)) - len(wrongPredictions(a)) })
	curriculum := exercises.Summaries()
	for _, l := range slices.Concat(weak, weak) { // each gets one suggestion before any gets a second
		addOne(c.relatedLessons(l, curriculum), func(a, b course.Lesson) bool { return a.ID == b.ID })
	}
	for _, l := range slices.Backward(path) {
		if l.finished {
			isAside := func(s suggestion) bool { return s.reason != buildsOn && l.Chapter != documents.ChapterID }
			followers := slices.DeleteFunc(c.relatedLessons(l, curriculum), isAside)
			addOne(followers, func(a, b course.Lesson) bool { return a.Chapter == b.Chapter })
		}
	}
	return all[:min(len(all), maxSuggestions)]
}

// relatedLessons lists the open lessons off the path that relate to l, the closest first. On the path a lesson has no After, so that comes
// from the curriculum.
func (c Source) relatedLessons(l lessonProgress, curriculum []course.Lesson) (all []suggestion) {
	var before []string
	if i := course.IndexOfLesson(curriculum, l.ID); i >= 0 {
		before = curriculum[i].After
	}
	deeper := deeperLessons(l)
	for _, ch := range c.Chapters {
		for _, ex := range ch.Lessons {
			ready := !slices.ContainsFunc(ex.After, func(id string) bool { return id != l.ID && !c.Finished(id) })
			isOnPath := slices.ContainsFunc(c.Path, func(on course.Lesson) bool { return on.ID == ex.ID })
			switch {
			case isOnPath || ex.Free || c.Finished(ex.ID) || !c.CanRun(ex):
			case ready && slices.Contains(ex.After, l.ID):
				all = append(all, suggestion{ex, buildsOn, l})
			case slices.Contains(before, ex.ID):
				all = append(all, suggestion{ex, prerequisiteOf, l})
			case deeper[ex.ID], ready && ex.Chapter == l.Chapter && l.Chapter != documents.ChapterID:
				all = append(all, suggestion{ex, sameTopic, l})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b suggestion) int { return int(a.reason - b.reason) })
	return all
}

// deeperLessons returns the IDs of the lessons that go deeper into l's sections: those with a wrong prediction, if any.
func deeperLessons(l lessonProgress) map[string]bool {
	ids, wrong := map[string]bool{}, wrongPredictions(l)
	matters := func(step walkthrough.Step) bool {
		isAskedThere := func(p *prediction) bool { return p.question == l.Steps[step.Index].Question }
		return step.Lesson.ID == l.ID && (len(wrong) == 0 || slices.ContainsFunc(wrong, isAskedThere))
	}
	for _, d := range walkthrough.Routes() {
		for _, section := range d.Sections {
			for _, ex := range section.Deeper {
				ids[ex.ID] = ids[ex.ID] || slices.ContainsFunc(section.Steps, matters)
			}
		}
	}
	return ids
}
