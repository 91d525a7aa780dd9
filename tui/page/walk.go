package page

import "redislab/exercises/walkthrough"

// Walk is the part of a document that one lab takes.
type Walk struct {
	Document walkthrough.Document
	Leg      []walkthrough.Position // nil for a lesson in which the learner goes deeper
}

// OpenDeeper opens a lesson that a document offers beside its main route. The lesson leads back to the sections.
type OpenDeeper struct{ DocumentID, LessonID string }

// IsOnRoute reports whether the open lesson is part of a main route. w may be nil.
func (w *Walk) IsOnRoute() bool { return w != nil && len(w.Leg) > 0 }

// PositionOf returns where the route takes the lesson's step with this index. ok is false off a route.
func (w *Walk) PositionOf(step int) (p walkthrough.Position, ok bool) {
	if !w.IsOnRoute() {
		return p, false
	}
	return w.Document.PositionOf(w.Document.At(w.Leg[0]).Lesson.ID, step)
}

// SectionOf returns the section of the lesson's step with this index, and the step's index in that section. ok is
// false off a route.
func (w *Walk) SectionOf(step int) (s walkthrough.Section, index int, ok bool) {
	p, ok := w.PositionOf(step)
	if !ok {
		return s, 0, false
	}
	return w.Document.Sections[p.Section], p.Step, true
}
