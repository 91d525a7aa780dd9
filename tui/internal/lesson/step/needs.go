package step

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// While a need of the step is unmet, its reason and repair take the place of the step's commands. The page peeks until
// the need holds, and then goes on where it was.

// repairOffer is an unmet need with the lines that repair it.
type repairOffer struct {
	unmet     *kit.Unmet // nil if the step has what it needs
	lines     stepLines
	isSaved   bool // a save of the nodes has begun since this need became unmet
	isSaving  bool // the repair has to wait for it
	vainPeeks int  // since all lines were sent
}

// maxVainPeeks is how long a repair has to work before it is offered again.
const maxVainPeeks = 20

// notePeek records that the need is still unmet.
func (r *repairOffer) notePeek() {
	if len(r.lines.open()) == 0 {
		r.vainPeeks++
	}
	if r.vainPeeks > maxVainPeeks {
		r.vainPeeks = 0
		r.lines.reopenFrom(0)
	}
}

func (r *repairOffer) isHalfDone() bool { return r.lines.doneCount() > 0 && len(r.lines.open()) > 0 }

func (m *Machine) unmet() *kit.Unmet { return m.state().offer.repair.unmet }

// IsRepairing reports whether a need of the step is unmet.
func (m *Machine) IsRepairing() bool { return m.unmet() != nil }

// BeganBroken reports whether a need has kept the lab from setting the step up.
func (m *Machine) BeganBroken() bool { return m.IsRepairing() && !m.state().setupDone }

// MustGoBack reports whether a need is unmet that no command repairs.
func (m *Machine) MustGoBack() bool { return m.IsRepairing() && len(m.unmet().Repair) == 0 }

// updateOffer takes over what the session has last seen of the step's needs and roles.
func (m *Machine) updateOffer() {
	if !m.isOpen() && !m.IsPlaying() { // after a pass, the roles are those of the next step
		return
	}
	m.refreshLines()
	if len(m.Current().Needs)+len(m.Current().Roles) == 0 {
		return
	}
	offer, before, unmet := &m.state().offer, m.unmet(), m.world.Trouble().Unmet
	switch {
	case offer.repair.isHalfDone(): // its first lines may meet the need for now, or break another
	case unmet == nil && len(offer.repair.lines.open()) > 1 && before.Why == offer.lastRepaired:
		offer.repair.lines.finishNext() // the learner's own way didn't last the first time, so offer the rest
	case unmet == nil && before != nil: // the repair may have undone the step's lines
		offer.lastRepaired = before.Why
		offer.repair, offer.detourAt, offer.tried = repairOffer{}, 0, nil
		offer.lines.reopenFrom(0)
		m.say(transcript.Good, i18n.Repaired)
	case unmet == nil:
	case before == nil || before.Why != unmet.Why:
		offer.repair = repairOffer{unmet: unmet, lines: stepLines{}.withCommands(unmet.Repair)}
		reason := transcript.Message{Tone: transcript.Warning, Mark: "✗ ", Text: i18n.Format(i18n.UnmetReason, unmet.Why)}
		m.emit(Notice{}, Say{reason, true})
	case !slices.Equal(before.Repair, unmet.Repair):
		offer.repair.unmet, offer.repair.lines = unmet, stepLines{}.withCommands(unmet.Repair)
	}
	if m.IsRepairing() && !m.MustGoBack() && !offer.repair.isSaved {
		offer.repair.isSaved, offer.repair.isSaving = true, true
		m.emit(SaveNodes)
	}
}

// waitForRepair drops the results of an attempt that an unmet need, or an undone line, has ended.
func (m *Machine) waitForRepair() {
	st := m.state()
	st.results, st.holding, st.holds, st.checkProgress = nil, 0, nil, kit.Text{}
	m.phase, m.err, m.solveAfterRestart = ready, nil, false
	if st.setupDone {
		m.phase = learnersTurn
	}
	if !st.setupDone && !m.world.IsSending() { // these lines waited for a step that can't begin
		m.emit(DropWaiting)
	}
	m.emit(Look)
	m.schedulePeek()
	m.pauseEnter()
}
