package page

import "redislab/exercises/walkthrough"

// Walk is the part of a document that one lab takes.
type Walk struct {
	Document walkthrough.Document
	Leg      []walkthrough.Position
}

// SectionOf returns the section of the lesson's step with this index, and the step's index in that section. ok is
// false for a step before the leg, and without a walk.
func (w *Walk) SectionOf(step int) (s walkthrough.Section, index int, ok bool) {
	if w == nil {
		return s, 0, false
	}
	for _, p := range w.Leg {
		if w.Document.At(p).Index == step {
			return w.Document.Sections[p.Section], p.Step, true
		}
	}
	return s, 0, false
}
