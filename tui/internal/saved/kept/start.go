package kept

import (
	"cmp"
	"slices"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
)

// Start says where a lab begins. If From is of an earlier step, the lab takes the steps between.
type Start struct {
	Step int        // as in Checkpoint
	From Checkpoint // none for new nodes
}

// Start returns the start at the checkpoint itself.
func (c Checkpoint) Start() Start { return Start{c.Step, c} }

// StepIndex returns the index of the step that the lesson shows at a start.
func (h *History) StepIndex(s Start) int { return min(s.Step, len(h.Lesson.Steps)-1) }

// IsFinished reports whether a start lies after the lesson's last step.
func (h *History) IsFinished(s Start) bool { return s.Step == len(h.Lesson.Steps) }

// StartAt returns the start for a learner who opens the lesson at a step. It uses their own nodes if it can.
func (h *History) StartAt(step int) Start {
	current := h.Current()
	isAtStep := func(c Checkpoint) bool { return c.Step == step }
	switch {
	case !current.Exists() || current.Step == step:
		return Start{step, current}
	case current.Step < step:
		return Start{step, cmp.Or(first(h.List(), isAtStep), current)}
	}
	saved, _ := h.read(current) // without its ancestors, the other checkpoints have to do
	own := h.only(saved.Ancestors)
	return Start{step, cmp.Or(first(own, isAtStep), first(h.List(), isAtStep), newestBefore(own, step))}
}

// only returns the checkpoints with these IDs that still exist, newest first.
func (h *History) only(ids []ID) []Checkpoint {
	return slices.DeleteFunc(h.List(), func(c Checkpoint) bool { return !slices.Contains(ids, c.ID) })
}

func newestBefore(all []Checkpoint, step int) Checkpoint {
	return first(all, func(c Checkpoint) bool { return c.Step < step })
}

// Origin says how the nodes of a lab relate to those that the learner had last.
type Origin int

// The origins.
const (
	FirstNodes  Origin = iota // the lesson has never run
	Lost                      // it has run, but has no checkpoint
	NewNodes                  // it has some, but the lab uses none
	AsLeft                    // nothing has happened since the learner left
	Interrupted               // the last lab ran on after this checkpoint, and wasn't saved
	Replayed                  // the lab has taken the nodes of a checkpoint to a later step
	Retaken                   // the start of a step that can't go on where it was left: see Keeper.Retake
	Restored                  // any other checkpoint
)

func originOf(s Start, n note) Origin {
	isCurrent := s.From.ID == n.Current && !s.From.isExport() // nobody noted what came after an export
	switch {
	case n.Current == "" && n.hasRun:
		return Lost
	case n.Current == "":
		return FirstNodes
	case !s.From.Exists():
		return NewNodes
	case isCurrent && !n.IsLeft:
		return Interrupted
	case s.From.Step < s.Step:
		return Replayed
	case isCurrent:
		return AsLeft
	}
	return Restored
}

// Open returns the lesson so that it begins with the nodes of a start. It changes no file.
func (h *History) Open(ex kit.Exercise, s Start) (kit.Exercise, *Keeper, error) {
	n := h.readNote()
	k := &Keeper{Origin: originOf(s, n), history: h, start: s}
	at := &position{step: s.Step, undo: n.Current}
	if s.From.ID == n.Current && s.From.Step == s.Step { // the learner only continues
		at.undo = n.Undo
	}
	k.position.Store(at)
	if !s.From.Exists() {
		return ex, k, nil
	}
	saved, err := h.read(s.From)
	if err != nil {
		return ex, nil, err
	}
	ex.From, err = lab.ReadCheckpoint(saved.lab)
	if err != nil {
		return ex, nil, say.Errorf("%s: %w", "%s：%w", h.path(s.From.ID), err)
	}
	ex.FromStep, ex.FromValues, ex.Begin = min(s.From.Step, len(ex.Steps)-1), saved.Values, nil
	at.ancestors = append(saved.Ancestors, s.From.ID)
	return ex, k, nil
}

// PassedBefore returns the checkpoint from when the step before a start had just passed, or none.
func (h *History) PassedBefore(s Start) Checkpoint {
	return first(h.List(), func(c Checkpoint) bool {
		return c.Kind == Passed && c.Step == s.Step && c.number < s.From.number
	})
}
