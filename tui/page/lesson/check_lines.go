package lesson

import (
	"fmt"
	"slices"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
	"redislab/tui/widget"
)

// checkLines lists every check of the step with its state and, once it has run, what it saw. A check that has passed shows the go-redis call
// that decided it. If h lines are too few, the checks that have passed get shorter.
func (m *stepModel) checkLines(w, h int) []string {
	t, lang := m.common.Theme, m.common.Lang
	if m.phase == phasePredicting { // the checks would often give away the answer
		return widget.WrapLines(t.Faint.Render(i18n.ChecksAfterPrediction.In(lang)), w)
	}
	if len(m.current().Checks) == 0 {
		return []string{t.Faint.Render(i18n.NoChecks.In(lang))}
	}
	all := make([]int, len(m.current().Checks))
	for i := range all {
		all[i] = i
	}
	lines := m.fitChecks(all, w, h)
	if len(lines) > h && m.panes.sideBySide() {
		lines = m.checksWithCallsOnly(w)
	}
	if note := m.overloadNote(); note != "" {
		lines = append(append(lines, ""), widget.WrapLines(t.Warn.Render(note), w)...)
	}
	if m.phase == phaseFailed && m.shouldRecheck() {
		lines = append(append(lines, ""), widget.WrapLines(t.Faint.Render(i18n.KeepsChecking.In(lang)), w)...)
	}
	return lines
}

// checksWithCallsOnly returns the checks in brief, and only the name of a passed check that has made no go-redis call.
func (m *stepModel) checksWithCallsOnly(w int) (lines []string) {
	results := m.results()
	for i := range m.current().Checks {
		own := m.linesOfCheck(i, w, inBrief)
		if i < len(results) && results[i].OK && results[i].Proofs(m.common.Lang)[0].Call == "" {
			own = own[:1]
		}
		lines = append(lines, own...)
	}
	return lines
}

// fitChecks returns the checks with these indices in full if that fits into h lines, and otherwise in brief.
func (m *stepModel) fitChecks(indices []int, w, h int) (lines []string) {
	for detail := inFull; detail <= inBrief && (lines == nil || len(lines) > h); detail++ {
		lines = nil
		for _, i := range indices {
			lines = append(lines, m.linesOfCheck(i, w, detail)...)
		}
	}
	return lines
}

// linesOfCheck returns the check with this index.
func (m *stepModel) linesOfCheck(i, w int, detail resultDetail) []string {
	name, proof, seen := m.checkParts(i, w)
	if i >= len(m.results()) || !m.results()[i].OK || detail == inFull {
		return slices.Concat(name, proof, seen)
	}
	lines := []string{m.common.Theme.Good.Render("✓ ") + widget.Truncate(m.checkName(m.current().Checks[i]), w-2)}
	proofs := m.results()[i].Proofs(m.common.Lang)
	if m.panes.sideBySide() && proofs[0].Call != "" { // the checks' own pane is too narrow to cut a call
		return slices.Concat(lines, proof, seen[:min(1, len(seen))])
	}
	for _, p := range proofs {
		lines = append(lines, "  "+p.Line(m.common.Theme, w-2))
	}
	return append(lines, seen[:min(1, len(seen))]...)
}

// checkParts returns the lines of the check with this index: its state and name, its decisive call if it has passed, and what it saw.
func (m *stepModel) checkParts(i, w int) (name, proof, seen []string) {
	t, lang, c, results := m.common.Theme, m.common.Lang, m.current().Checks[i], m.results()
	mark, took := t.Faint.Render("○"), ""
	var texts []string
	switch {
	case i < len(results):
		r := results[i]
		mark = t.Bad.Render("✗")
		if r.Took >= minShownDuration {
			took = " " + t.Faint.Render("("+r.Took.Round(time.Millisecond).String()+")")
		}
		if r.OK {
			mark = t.Good.Render("✓")
		} else if await := c.Await.In(lang); await != "" {
			texts = append(texts, i18n.ExpectedLabel.In(lang)+m.run.expandPlaceholders(await))
		}
		isShown := false // what the check saw
		if r.OK {
			proofs := r.Proofs(lang)
			for _, p := range proofs {
				proof = append(proof, widget.Indent("  ", p.Lines(t, w-2))...)
			}
			isShown = !assertions.AddsToProofs(r.Seen.In(lang), m.checkName(c), proofs)
		}
		if r.Seen.In(lang) != "" && !isShown {
			texts = append(texts, i18n.GotLabel.In(lang)+r.Seen.In(lang))
		}
	case len(results) == 0 && i < m.state().holding:
		mark = t.Good.Render("✓")
	case i == len(results) && (m.checks.isShownRunning() || m.run.busy() && m.run.nextLineText() == ""):
		mark = t.Warn.Render("…")
		if now := m.state().checkProgress; now != "" {
			texts = append(texts, i18n.GotLabel.In(lang)+now)
		}
	}
	name = widget.Indent(mark+" ", widget.WrapLines(m.checkName(c), w-2))
	if n := len(name) - 1; widget.Width(name[n])+widget.Width(took) <= w {
		name[n] += took
	}
	for _, text := range texts {
		for _, l := range truncateLines(widget.WrapLines(oneLine(text), w-2), maxObservedLines) {
			seen = append(seen, "  "+t.Faint.Render(l))
		}
	}
	return name, proof, seen
}

// minShownDuration is the shortest wait for a check that is worth showing.
const minShownDuration = 100 * time.Millisecond

// maxResultCheckLines is how many lines the checks may take above a step's answer: one page of the smallest pane.
const maxResultCheckLines = 8

// proofLines repeats the checks of a passed step in its text, unless their own pane is on the screen. If they are too many, it prefers those
// with a go-redis call, and the later ones, which tend to be the step's conclusion.
func (m *stepModel) proofLines(w int, detail resultDetail) []string {
	if m.panes.sideBySide() && !m.hasLoadProgram() {
		return nil
	}
	var withCall, others []int
	for i, r := range m.results() {
		if r.Proofs(m.common.Lang)[0].Call != "" {
			withCall = append(withCall, i)
		} else {
			others = append(others, i)
		}
	}
	all := slices.Concat(others, withCall)
	room := maxResultCheckLines
	if detail == inBrief {
		room = 0
	}
	if lines := m.fitChecks(slices.Sorted(slices.Values(all)), w, room); len(lines) <= maxResultCheckLines {
		return lines
	}
	shown := 1
	for shown < len(all) && len(m.fitChecks(all[len(all)-shown-1:], w, 0)) < maxResultCheckLines {
		shown++
	}
	lines := m.fitChecks(all[len(all)-shown:], w, maxResultCheckLines-1)
	if shown == len(all) {
		return lines
	}
	return append(lines, m.common.Theme.Faint.Render(fmt.Sprintf(i18n.MoreChecks.In(m.common.Lang), len(all)-shown)))
}

func (m *stepModel) checkName(c kit.Check) string {
	if m.run.session == nil {
		return exercises.ExpandWithoutRun(m.ex, c.Name.In(m.common.Lang))
	}
	return m.run.expandPlaceholders(c.Name.In(m.common.Lang))
}

// overloadNote says that a failed check may be due to overload; "" if it isn't. While the learner has a task, the likelier reason is that it
// isn't done yet, so only a delay that can cause a failover is worth the note.
func (m *stepModel) overloadNote() string {
	for _, r := range m.state().results {
		if o := r.Overload; !r.OK && (o.MayCauseFailover() || o.MayExplainFailure() && !m.hasLearnerTask()) {
			return say.Sprintf(m.common.Lang, "This machine was up to %s late, which may be the reason. Stop other work, and restart the step.",
				"这台机器最多延迟了 %s，这可能就是原因。请停止其他任务，然后重新开始这一步。", o.Delay.Round(10*time.Millisecond))
		}
	}
	return ""
}

// maxObservedLines is how many lines to show of what a check saw, which may be a long value.
const maxObservedLines = 4

// truncateLines returns the first n lines and marks the last one if there were more.
func truncateLines(lines []string, n int) []string {
	if len(lines) <= n {
		return lines
	}
	return append(lines[:n-1:n-1], lines[n-1]+" …")
}
