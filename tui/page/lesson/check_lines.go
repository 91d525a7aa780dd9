package lesson

import (
	"fmt"
	"slices"
	"strings"
	"time"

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
	var lines []string
	for detail := fullCheck; detail <= oneLineCheck && (lines == nil || len(lines) > h); detail++ {
		lines = nil
		for i := range m.current().Checks {
			lines = append(lines, m.linesOfCheck(i, w, detail)...)
		}
	}
	if note := m.overloadNote(); note != "" {
		lines = append(append(lines, ""), widget.WrapLines(t.Warn.Render(note), w)...)
	}
	if m.phase == phaseFailed && m.shouldRecheck() {
		lines = append(append(lines, ""), widget.WrapLines(t.Faint.Render(i18n.KeepsChecking.In(lang)), w)...)
	}
	return lines
}

// checkDetail is how much a check that has passed shows.
type checkDetail int

const (
	fullCheck    checkDetail = iota // its name, its decisive call and what it saw
	briefCheck                      // without what it saw
	twoLineCheck                    // a line each for the name and the call
	oneLineCheck                    // the call, or the name if there is none
)

// linesOfCheck returns the check with this index.
func (m *stepModel) linesOfCheck(i, w int, detail checkDetail) []string {
	name, proof, seen := m.checkParts(i, w)
	if i >= len(m.results()) || !m.results()[i].OK || detail == fullCheck {
		return slices.Concat(name, proof, seen)
	}
	mark := m.common.Theme.Good.Render("✓ ")
	shortName := mark + widget.Truncate(m.checkName(m.current().Checks[i]), w-2)
	p, hasProof := assertions.ProofOf(m.results()[i])
	switch {
	case detail == briefCheck:
		return slices.Concat(name, proof)
	case !hasProof:
		return []string{shortName}
	case detail == twoLineCheck:
		return []string{shortName, "  " + p.Line(m.common.Theme, w-2)}
	}
	return []string{mark + p.Line(m.common.Theme, w-2)}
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
		p, hasProof := assertions.ProofOf(r)
		if r.OK {
			mark = t.Good.Render("✓")
		} else if await := c.Await.In(lang); await != "" {
			texts = append(texts, i18n.ExpectedLabel.In(lang)+m.run.expandPlaceholders(await))
		}
		if r.OK && hasProof {
			proof = widget.Indent("  ", p.Lines(t, w-2))
		}
		if r.Seen != "" && (proof == nil || !strings.Contains(p.Reply, r.Seen)) {
			texts = append(texts, i18n.GotLabel.In(lang)+r.SeenIn(lang))
		}
	case i == len(results) && (m.checks.running() || m.run.busy() && m.run.nextLineText() == ""):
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

// maxProofLines is how many lines the checks may take above a step's answer.
const maxProofLines = 4

// proofLines repeats the checks of a passed step in its text, unless their own pane is on the screen. Above an answer, each check gets one
// line: its decisive call, or else its name.
func (m *stepModel) proofLines(w int) []string {
	t, lang := m.common.Theme, m.common.Lang
	if m.panes.sideBySide() && !m.hasLoadProgram() || len(m.results()) == 0 {
		return nil
	}
	if m.state().outcome == nil && len(m.results()) <= maxProofLines {
		return m.checkLines(w, 2*maxProofLines)
	}
	var calls, names []string
	for i, r := range m.results() {
		if _, ok := assertions.ProofOf(r); ok {
			calls = append(calls, m.linesOfCheck(i, w, oneLineCheck)...)
		} else {
			names = append(names, m.linesOfCheck(i, w, oneLineCheck)...)
		}
	}
	lines := append(calls, names...)
	if more := len(lines) - maxProofLines + 1; more > 1 {
		lines = append(lines[:maxProofLines-1], t.Faint.Render(fmt.Sprintf(i18n.MoreChecks.In(lang), more)))
	}
	return lines
}

func (m *stepModel) checkName(c kit.Check) string {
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
