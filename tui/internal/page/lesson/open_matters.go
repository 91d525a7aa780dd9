package lesson

import (
	"fmt"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/lesson/diagnosis"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// What is still open stands at the end of the transcript, below any commands, and is drawn anew for each frame.

// openLines returns these lines, for a transcript of h rows.
func (m *Model) openLines(s transcript.Style, h int) []string {
	if m.console.Asking() { // the prompt answers the program, so its question must be the last line
		return nil
	}
	if m.step.IsPlaying() {
		return m.playgroundLines(s, h)
	}
	if m.stage.replay.holdsLab() { // the checks would tell the end too early
		return nil
	}
	if m.step.IsLearnersTurn() && !m.step.IsOpenChallenge() && !m.step.InTrouble() && m.whatToWatch() != "" {
		return m.step.taskLines(s) // the text stands still while the diagram moves
	}
	lines := m.step.openLines(s)
	room := h - len(lines)
	whyRows := max(diagnosis.SummaryLines, room-m.log.UnreadRows(s, h)) // its details aren't worth a page turn
	return append(m.whyLines(s, min(whyRows, room-2)), lines...)
}

// whyLines says in at most h lines what is wrong. Until a cause has settled, that is what a failover waits for.
func (m *Model) whyLines(s transcript.Style, h int) []string {
	replay := &m.stage.replay
	switch {
	case !m.showsFirstCause(), replay.showsFrame && (replay.latest.HasPromoted() || !m.causes.hasObstacle()):
		return nil
	case len(m.causes.found) > 0:
		return m.causes.firstLines(s.Width, h)
	case h < 2 || !m.stage.isStalled():
		return nil
	}
	return truncateLines(lanes.ExplainNoFailover(m.seen.view, nil, s.Theme, s.Lang, s.Width), h)
}

const (
	maxGraphHeight = 10 // leaves the rest of a large screen to the transcript
	minTextRows    = 5  // that the graph leaves to the transcript, which ends with what is wrong
)

// playgroundLines returns what the latest fault does to the program, and why. Messages and replies need the room.
func (m *Model) playgroundLines(s transcript.Style, h int) []string {
	switch entries := m.step.text.current(); {
	case entries.messages.all != nil, entries.reply != 0 && len(m.causes.found) == 0:
		return nil
	case entries.reply != 0:
		return m.whyLines(s, diagnosis.SummaryLines)
	}
	const commandRows = 2
	lastRows := max(commandRows, m.log.RowsOfLastCommand(s, h))
	why := m.whyLines(s, min(h-commandRows, max(h-lastRows, diagnosis.SummaryLines)))
	room := h - max(minTextRows, lastRows+len(why))
	return append(why, m.program.writesGraph(s.Width, min(maxGraphHeight, room))...)
}

func (m *stepModel) openLines(s transcript.Style) []string {
	switch {
	case m.HasFailedToStart():
		return m.startErrorLines(s.Width)
	case !m.run.isUp() || m.IsPassed():
		return nil
	case m.IsAsking():
		return m.text.questionLines(s)
	case m.Breach() != kit.Text{}:
		text := i18n.Format(i18n.TaskRuleBrokenFmt, m.Breach())
		return transcript.Message{Tone: transcript.Warning, Text: text}.Lines(s)
	case m.LostCheck() != kit.Text{}:
		text := i18n.Format(i18n.CheckCannotPass, m.text.expand(m.LostCheck()))
		return transcript.Message{Tone: transcript.Warning, Text: text}.Lines(s)
	}
	return slices.Concat(m.openCheckLines(s), m.taskLines(s), m.dockerLines(s))
}

// taskLines returns what to type, unless the prompt shows it.
func (m *stepModel) taskLines(s transcript.Style) []string {
	offered := m.Offered()
	switch {
	case m.run.busy() || m.console.Busy() || len(offered) > 0 && m.console.Empty():
		return nil
	case len(offered) > 0:
		return offerOf(i18n.NextLineLabel, offered).Lines(s)
	case m.IsInProgress() && m.HidesSolution() && !m.IsRepairing():
		return transcript.Message{Tone: transcript.Quiet, Text: m.NextHelp()}.Lines(s)
	}
	label := i18n.TypeLabel
	if m.LooksAround() {
		label = i18n.TryLabel
	}
	return offerOf(label, m.listedLines()).Lines(s)
}

// listedLines returns the first of the visible lines.
func (m *stepModel) listedLines() []kit.Cmd {
	const maxListed = 3 // so that the replies stay on the screen
	open := m.VisibleLines()
	return open[:min(len(open), maxListed)]
}

// maxObservedLines is how many lines to show of what a check saw, which may be a long value.
const maxObservedLines = 3

// openCheckLines returns the check that has failed, or that the lab waits for.
func (m *stepModel) openCheckLines(s transcript.Style) []string {
	results, checks := m.Results(m.Index()), m.Current().Checks
	i := m.FirstFailure()
	head, seen := transcript.Message{Tone: transcript.Bad, Mark: "✗ "}, m.CheckProgress().In(s.Lang)
	if i >= 0 {
		seen = results[i].Seen.In(s.Lang)
	} else {
		i, head = len(results), transcript.Message{Mark: "… "}
	}
	if i >= len(checks) || i == len(results) && seen == "" { // most checks hold at once
		return nil
	}
	head.Text = i18n.Format(i18n.WaitingFor, m.text.expand(checks[i].Name))
	lines := head.Lines(s)
	// What a check has seen would give the fault away. The last one is about safety, and fails only after the repair.
	if m.HidesState() && i < len(checks)-1 {
		return lines
	}
	addDetail := func(label kit.Text, text string) {
		if text != "" {
			wrapped := widget.WrapStyled(s.Theme.Faint, label.In(s.Lang)+oneLine(text), s.Width-4)
			lines = append(lines, widget.Indent("  ", truncateLines(wrapped, maxObservedLines))...)
		}
	}
	if i < len(results) {
		addDetail(i18n.ExpectedLabel, m.text.expand(checks[i].Await).In(s.Lang))
	}
	addDetail(i18n.GotLabel, seen)
	if note := m.overloadNote(); note != "" {
		lines = append(lines, widget.WrapStyled(s.Theme.Warn, note, s.Width)...)
	}
	return lines
}

// overloadNote says that a failed check may be due to overload; "" if it isn't. While lines are open, the likelier
// reason is that the step isn't done yet, so only a delay that can cause a failover is worth the note. In a task or
// a challenge, or after a change that the step doesn't expect, the lab knows the reason.
func (m *stepModel) overloadNote() string {
	if m.IsOpenChallenge() || m.InTrouble() {
		return ""
	}
	for _, r := range m.Results(m.Index()) {
		mayBeReason := r.Overload.MayCauseFailover() || r.Overload.MayExplainFailure() && !m.HasOpenLines()
		if !r.OK && mayBeReason {
			return fmt.Sprintf(i18n.MachineWasLate.In(m.common.Lang), r.Overload.Delay.Round(10*time.Millisecond))
		}
	}
	return ""
}

// truncateLines returns the first n lines and marks the last one if there were more.
func truncateLines(lines []string, n int) []string {
	if len(lines) <= n {
		return lines
	}
	return append(lines[:n-1:n-1], lines[n-1]+" …")
}

func (m *stepModel) startErrorLines(w int) []string {
	lang := m.common.Lang
	reason := say.In(lang, m.Err())
	if m.own.areRestored() {
		reason = kit.FailureText(m.Err()).In(lang)
	}
	return append([]string{m.common.Theme.Bad.Render(i18n.StartFailed.In(lang))}, widget.WrapLines(reason, w)...)
}

func offerOf(label kit.Text, lines []kit.Cmd) transcript.Offer {
	offer := transcript.Offer{Label: label}
	for _, c := range lines {
		offer.Inputs = append(offer.Inputs, c.Input())
	}
	return offer
}
