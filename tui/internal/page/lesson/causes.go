package lesson

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/evidence/kinds"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/lesson/diagnosis"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/inspect"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// diagnoser is a Session that can say why its nodes don't work.
type diagnoser interface {
	Diagnose(context.Context) []diagnosis.Cause
	Health() diagnosis.Health
}

// causesModel has the causes of the lab's trouble, the root cause first.
type causesModel struct {
	common *page.Common
	run    *labRun

	found     []diagnosis.Cause
	health    diagnosis.Health
	isAsking  bool // some part of the screen needs the causes
	askedAt   time.Time
	isRunning *atomic.Bool // a reset replaces it, since an old lab may still be asked
}

type causesMsg struct {
	found  []diagnosis.Cause
	health diagnosis.Health
}

const minDiagnosisInterval = 750 * time.Millisecond // so that it follows every second view of a busy lab

// mayTellCauses reports whether the learner has nothing open that a cause would give away.
func (m *Model) mayTellCauses() bool { return !m.step.IsAsking() && !m.step.IsOpenChallenge() }

// showsFirstCause reports whether the first cause stands below the diagram, unasked.
func (m *Model) showsFirstCause() bool {
	isStalled := m.step.IsInProgress() && m.stage.isStalled()
	return m.mayTellCauses() && (m.step.IsPlaying() || m.step.IsStuck() || isStalled)
}

// diagnose asks for the causes in the background, as long as some part of the screen needs them.
func (m *Model) diagnose() tea.Cmd {
	c, isAsked := m.causes, m.panel.view == causeList || m.panel.view == failoverLanes || m.inspector != nil
	s, canDiagnose := m.run.session.(diagnoser)
	switch {
	case !canDiagnose || !m.mayTellCauses() || !m.showsFirstCause() && !isAsked:
		c.forget()
		return nil
	case c.isRunning.Load() || time.Since(c.askedAt) < minDiagnosisInterval:
		return nil
	}
	ctx, isRunning, wasQuiet, health := m.run.ctx, c.isRunning, len(c.found) == 0, c.health
	c.askedAt, c.isAsking = time.Now(), true
	isRunning.Store(true)
	return m.run.tagWithSession(func() tea.Msg {
		defer isRunning.Store(false)
		found := s.Diagnose(ctx)
		if wasQuiet && len(found) == 0 && s.Health() == health {
			return nil // each message costs a frame
		}
		return causesMsg{found, s.Health()}
	})
}

func (c *causesModel) reset() {
	*c = causesModel{common: c.common, run: c.run, isRunning: new(atomic.Bool)}
}

func (c *causesModel) forget() { c.found, c.health, c.isAsking = nil, diagnosis.Health{}, false }

// withdrawRepairs leaves the causes without repairs until the next diagnosis, which may find that they cost data.
func (c *causesModel) withdrawRepairs() {
	for i := range c.found {
		if c.found[i].Next.IsRepair() {
			c.found[i].Next = diagnosis.NextStep{}
		}
	}
}

func (c *causesModel) take(msg causesMsg) {
	if c.isAsking {
		c.found, c.health = msg.found, msg.health
	}
}

// hasObstacle reports whether the first cause says more than how far a failover has got, which its replay shows too.
func (c *causesModel) hasObstacle() bool {
	progress := []kinds.Kind{kinds.MasterDown, kinds.NotAgreed, kinds.Election, kinds.Cooldown}
	return len(c.found) > 0 && !slices.Contains(progress, c.found[0].Kind)
}

// firstLines draws the first cause in at most h lines. If there is room, it adds the line that shows it, and its hint.
func (c *causesModel) firstLines(width, h int) []string {
	if len(c.found) == 0 || h < 1 {
		return nil
	}
	cause := c.found[0]
	lines := truncateLines(c.summaryLines(cause, width), h)
	if len(cause.Evidence) > 0 && len(lines) < h {
		lines = append(lines, "  "+c.common.Theme.Faint.Render(c.quoteIn(cause.Evidence[0], width-2)))
	}
	hint := widget.WrapLines(cause.Next.Hint.In(c.common.Lang), width-2)
	if cause.Next.Hint.En != "" && len(lines)+len(hint) <= h {
		lines = append(lines, widget.Indent("  ", hint)...)
	}
	return lines
}

func (c *causesModel) summaryLines(cause diagnosis.Cause, width int) []string {
	line := transcript.Message{Tone: transcript.Warning, Mark: "! ", Text: cause.Summary}
	if cause.IsSymptom {
		line.Tone, line.Mark = transcript.Plain, "↳ "
	}
	return line.Lines(transcript.Style{Theme: c.common.Theme, Lang: c.common.Lang, Width: width})
}

// quote says where to find a line on one's own servers.
func (c *causesModel) quote(e diagnosis.Evidence) string {
	line := oneLine(assertions.ShortenIDs(transcript.Printable(e.Line)))
	if e.Command == "" {
		return fmt.Sprintf(i18n.CauseLogOfFmt.In(c.common.Lang), e.Node, line)
	}
	return kit.At(e.Node, e.Command).Echo() + " → " + line
}

// quoteIn cuts a quote to one line. A log's line and a field of INFO begin with their subject and end with the outcome,
// so they lose their middle. A line of CLUSTER NODES keeps the address, the flags and the slots.
func (c *causesModel) quoteIn(e diagnosis.Evidence, width int) string {
	const fieldsBeforeSlots = 8
	if fields := strings.Fields(e.Line); e.Command == "CLUSTER NODES" && len(fields) >= fieldsBeforeSlots {
		addr, _, _ := strings.Cut(fields[1], "@")
		e.Line = strings.Join(append([]string{addr, fields[2], "…"}, fields[fieldsBeforeSlots:]...), " ")
	}
	line := c.quote(e)
	isEvent := strings.IndexAny(e.Line, "+-") == 0 // of a sentinel, whose name says all
	endsWithOutcome := e.Command == "" && !isEvent || strings.HasPrefix(e.Command, "INFO")
	if widget.Width(line) <= width || !endsWithOutcome {
		return widget.Truncate(line, width)
	}
	end := line
	for widget.Width(end) > width/2 {
		next := strings.IndexAny(end[1:], " ,")
		if next < 0 {
			return widget.Truncate(line, width)
		}
		end = end[1+next:]
	}
	return widget.Truncate(line, width-widget.Width(end)) + end
}

// maxListedQuotes keeps a cause's next step on a small screen.
const maxListedQuotes = 3

// listLines draws all causes with their evidence and next steps.
func (c *causesModel) listLines(width int) (lines []string) {
	t, lang := c.common.Theme, c.common.Lang
	var rootStep diagnosis.NextStep
	for i, cause := range c.found {
		if i > 0 && !cause.IsSymptom {
			lines = append(lines, "")
		}
		lines = append(lines, c.summaryLines(cause, width)...)
		for _, e := range cause.Evidence[:min(len(cause.Evidence), maxListedQuotes)] {
			lines = append(lines, widget.Indent("  ", widget.WrapStyled(t.Faint, c.quote(e), width-2))...)
		}
		if !cause.IsSymptom || !cause.Next.Equal(rootStep) {
			lines = append(lines, widget.Indent("  ", c.nextStepLines(cause.Next, width-2))...)
		}
		if !cause.IsSymptom {
			rootStep = cause.Next
		}
	}
	switch {
	case len(lines) > 0:
		return lines
	case c.health.IsWell:
		return widget.WrapStyled(t.Faint, i18n.NoCauses.In(lang), width)
	}
	return widget.WrapStyled(t.Faint, cmp.Or(c.health.Symptom.In(lang), i18n.CausesPending.In(lang)), width)
}

// nextStepLines draws a repair with its cost, or a hint with the command to look with.
func (c *causesModel) nextStepLines(next diagnosis.NextStep, width int) (lines []string) {
	t, lang := c.common.Theme, c.common.Lang
	format := i18n.CauseRepairFmt
	if next.Hint.En != "" {
		lines, format = widget.WrapLines(next.Hint.In(lang), width), i18n.CauseLookFmt
	}
	for _, line := range next.Lines {
		lines = append(lines, widget.WrapStyled(t.Accent, fmt.Sprintf(format.In(lang), line.Input()), width)...)
		format = i18n.CauseThenFmt
	}
	if next.HasCost() {
		cost := fmt.Sprintf(i18n.CauseCostFmt.In(lang), next.Cost.In(lang))
		lines = append(lines, widget.WrapStyled(t.Warn, cost, width)...)
	}
	return lines
}

// costOfFirstRepair returns "" unless the first cause has only a repair that costs data.
func (c *causesModel) costOfFirstRepair() string {
	if len(c.found) == 0 || !c.found[0].Next.HasCost() {
		return ""
	}
	next, lang := c.found[0].Next, c.common.Lang
	const maxNamed = 20 // a longer line would push the cost off the screen
	if line := next.Lines[0]; len(next.Lines) == 1 && line.Node == kit.LabNode && len(line.Line) <= maxNamed {
		return fmt.Sprintf(i18n.CauseLineCostFmt.In(lang), line.Line, next.Cost.In(lang))
	}
	return fmt.Sprintf(i18n.CauseRepairCostFmt.In(lang), next.Cost.In(lang))
}

// blockerLines draws the causes that hold up a master's failover.
func (c *causesModel) blockerLines(master string, width int) (lines []string) {
	for _, cause := range c.found {
		if cause.Blocks == master {
			lines = append(lines, c.summaryLines(cause, width)...)
		}
	}
	return lines
}

// notesOn returns the notes for the lines of a node's log that a cause quotes.
func (c *causesModel) notesOn(node string) (notes []inspect.Note) {
	for _, cause := range c.found {
		for _, e := range cause.Evidence {
			if e.Node == node && e.Command == "" {
				notes = append(notes, inspect.Note{Line: e.Line, Text: cause.Summary})
			}
		}
	}
	return notes
}

// suggestion returns the line that tab puts on an empty prompt. Below a cause, a playground offers its next
// step or nothing. It offers the usual next fault only while no symptom shows, since a cause may be about to appear.
func (m *Model) suggestion() (kit.Cmd, bool) {
	if c := m.causes; m.step.IsPlaying() && (len(c.found) > 0 || c.health.Symptom.En != "") {
		return diagnosis.OnTab(c.found)
	}
	return m.step.Suggestion()
}
