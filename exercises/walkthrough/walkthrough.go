// Package walkthrough arranges the lessons' steps in the order of the five source documents, section by section.
// Routes returns the short main routes that the screens show, and Documents the long versions that redislab run takes.
//
//	for _, s := range walkthrough.Documents()[1].Sections {
//		fmt.Println(s.Number, s.Title.En, s.Steps)
//	}
//
// outlines.go and routes.go say which steps each section shows. They name sections by number. The routes' lessons are
// in package documents.
//
// The manual doesn't show this package's names, so it promises nothing.
package walkthrough

import (
	"cmp"
	"embed"
	"slices"
	"sync"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
)

// sectionMarkdown has the titles and summaries, in the format of a lesson whose steps are the sections.
//
//go:embed *.md
var sectionMarkdown embed.FS

// The types of a walkthrough are those of every course.
type (
	Document = course.Course // the walkthrough of a source document
	Section  = course.Section
	Step     = course.Step
	Learner  = course.Learner
)

// Documents returns the walkthroughs in order. All callers share the result, and must not change it.
func Documents() []Document { return builtDocuments() }

var builtDocuments = sync.OnceValue(func() (all []Document) {
	for _, d := range outlinedDocuments() {
		d.Sections = slices.DeleteFunc(slices.Clone(d.Sections), isOnlyOnRoute)
		all = append(all, d)
	}
	return all
})

// isOnlyOnRoute reports whether a section is practice, which the document itself doesn't have.
func isOnlyOnRoute(s Section) bool { return len(s.Claims) == 0 }

var outlinedDocuments = sync.OnceValue(func() (all []Document) {
	for _, o := range outlines() {
		all = append(all, o.build(exercises.Summaries()))
	}
	return all
})

// Find returns the walkthrough with an ID.
func Find(id string) (Document, bool) { return course.Find(Documents(), id) }

// findLesson returns a lesson that this package names, and that therefore exists.
func findLesson(lessons []course.Lesson, id string) *course.Lesson {
	return &lessons[course.IndexOfLesson(lessons, id)]
}

func findStep(lessons []course.Lesson, lessonID, name string) Step {
	lesson := findLesson(lessons, lessonID)
	return Step{Lesson: lesson, Index: lesson.StepIndex(name)}
}

// outline is a document as the table in outlines.go describes it.
type outline struct {
	id        string
	isHandsOn bool
	sections  []sectionOutline
}

// sectionOutline is a section. Without stretches, it takes the steps that prove its claims.
type sectionOutline struct {
	number                string
	firstClaim, lastClaim int
	stretches             []stretch
}

// stretch is a lesson up to one of its steps. It begins where the document last left that lesson, so a learner reads
// each lesson from its first step on.
type stretch struct{ lesson, lastStep string }

// texts returns the document's titles and summaries. A test checks that none is missing, so errors can be ignored.
func (o outline) texts(l kit.Lang) kit.Page {
	text, _ := sectionMarkdown.ReadFile(kit.ProseFile(o.id, l))
	page, _ := kit.ParsePage(string(text), l)
	return page
}

func (o outline) build(lessons []course.Lesson) Document {
	en, zh := o.texts(kit.En), o.texts(kit.Zh)
	d := Document{ID: o.id, IsHandsOn: o.isHandsOn, IsDocument: true}
	d.Title, d.Summary = kit.T(en.Title, zh.Title), kit.T(en.Summary, zh.Summary)
	stepsTaken := map[string]int{} // by lesson
	lastSteps := o.lastStepsBySection(lessons)
	for i, s := range o.sections {
		section := Section{Number: s.number, Title: kit.T(en.Steps[s.number].Title, zh.Steps[s.number].Title)}
		section.Summary = kit.T(en.Steps[s.number].Body, zh.Steps[s.number].Body)
		for claim := s.firstClaim; claim <= s.lastClaim; claim++ {
			section.Claims = append(section.Claims, claim)
		}
		for _, last := range lastSteps[i] {
			for ; stepsTaken[last.Lesson.ID] <= last.Index; stepsTaken[last.Lesson.ID]++ {
				section.Steps = append(section.Steps, Step{Lesson: last.Lesson, Index: stepsTaken[last.Lesson.ID]})
			}
		}
		section.OtherVersions = withoutLaterSteps(section.Steps)
		d.Sections = append(d.Sections, section)
	}
	return d
}

// lastStepsBySection is lastSteps for all sections. The last section that takes a lesson for its claims takes it to
// the end, since a lesson often comes to its point after the step that proves a claim.
func (o outline) lastStepsBySection(lessons []course.Lesson) [][]Step {
	all, isContinued := make([][]Step, len(o.sections)), map[string]bool{}
	for i, s := range slices.Backward(o.sections) {
		all[i] = s.lastSteps(lessons)
		for j, last := range all[i] {
			if len(s.stretches) == 0 && !isContinued[last.Lesson.ID] {
				all[i][j].Index = len(last.Lesson.Steps) - 1
			}
			isContinued[last.Lesson.ID] = true
		}
	}
	return all
}

// lastSteps returns the last step of each lesson that the section takes.
func (s sectionOutline) lastSteps(lessons []course.Lesson) (last []Step) {
	for _, part := range s.stretches {
		last = append(last, findStep(lessons, part.lesson, part.lastStep))
	}
	if len(s.stretches) > 0 {
		return last
	}
	for claim := s.firstClaim; claim <= s.lastClaim; claim++ {
		proof, _ := ProofOf(claim, lessons) // every claim has one
		at := slices.IndexFunc(last, func(st Step) bool { return st.Lesson == proof.Lesson })
		if at < 0 {
			last = append(last, proof)
		} else {
			last[at].Index = max(last[at].Index, proof.Index)
		}
	}
	return inTeachingOrder(last, lessons)
}

// inTeachingOrder keeps the chapters in the order of their first steps. Within a chapter, it puts the lessons in the
// curriculum's order, since later ones build on earlier ones.
func inTeachingOrder(steps []Step, lessons []course.Lesson) []Step {
	chapterPlace := func(st Step) int {
		return slices.IndexFunc(steps, func(o Step) bool { return o.Lesson.Chapter == st.Lesson.Chapter })
	}
	lessonPlace := func(st Step) int {
		return course.IndexOfLesson(lessons, st.Lesson.ID)
	}
	return slices.SortedFunc(slices.Values(steps), func(a, b Step) int {
		return cmp.Or(chapterPlace(a)-chapterPlace(b), lessonPlace(a)-lessonPlace(b))
	})
}

// ProofOf returns the step whose checks prove or disprove a claim, in the lesson that lists the claim among its Items.
// Of several such steps it returns the first that asks for a prediction, or else the first.
func ProofOf(claim int, lessons []course.Lesson) (proof Step, ok bool) {
	home := slices.IndexFunc(lessons, func(ex course.Lesson) bool { return slices.Contains(ex.Items, claim) })
	if home < 0 {
		return Step{}, false
	}
	for i, step := range lessons[home].Steps {
		switch {
		case !slices.Contains(step.Claims, claim):
		case step.Question != nil:
			return Step{Lesson: &lessons[home], Index: i}, true
		case !ok:
			proof, ok = Step{Lesson: &lessons[home], Index: i}, true
		}
	}
	return proof, ok
}
