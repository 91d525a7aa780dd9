package lesson

import (
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
)

// StageHeight returns how many lines below the header belong to the picture.
func (m *Model) StageHeight() int { return m.layout().stage.h }

// EnterReadsOn reports whether enter shows more of the transcript.
func (m *Model) EnterReadsOn() bool {
	return m.showsTranscript() && !m.panel.mapHasKeys && m.enterAction(m.window()) == enterReadsOn
}

// Passed returns the results of the current step, or nil if it isn't passed.
func (m *Model) Passed() []assertions.Record {
	if !m.step.IsPassed() {
		return nil
	}
	return m.step.Results(m.step.Index())
}

// WaitsForLine reports whether nothing has to be read or watched before the next line.
func (m *Model) WaitsForLine() bool {
	return m.enterMeans(m.window(), step.AcceptsOffer) || m.enterMeans(m.window(), step.Checks)
}

// OpenLines returns the lines that the page asks for.
func (m *Model) OpenLines() []kit.Cmd { return m.step.VisibleLines() }

// UnsentLines returns how many lines of the step didn't go through the page, for a learner who sends no others.
func (m *Model) UnsentLines() int {
	return m.step.UnsentLines()
}

// FailingMaster returns the master that is being replaced, or "".
func (m *Model) FailingMaster() string {
	if !m.stage.electionInProgress() {
		return ""
	}
	e, _ := m.stage.shownElection()
	return e.OldMaster
}

// TranscriptIn returns the part of a screen that has the transcript.
func (m *Model) TranscriptIn(screen string) (text string) {
	for _, line := range strings.Split(screen, "\n")[2+m.StageHeight():] {
		text += ansi.Truncate(line, m.layout().talk.w, "") + "\n"
	}
	return text
}

// IsShortOfRows reports whether the step has more lines of text than the transcript has room for.
func (m *Model) IsShortOfRows() bool {
	room := m.window().Height()
	for id := m.step.text.current().heading + 1; id < m.log.Next(); id++ {
		for _, line := range m.log.Entry(id).Lines(m.transcriptStyle()) {
			room -= min(1, len(strings.TrimSpace(line)))
		}
	}
	return room < 0
}

// logTimePattern matches what a short page leaves out of a log's line.
var logTimePattern = regexp.MustCompile(`^\d+:[A-Z] .*?\.\d{3} . |[0-9a-f]{40}.*`)

// LastReply returns the first line of the reply that the step's outcome follows, or "". Of a reshard's output,
// which may be folded down to its result, it returns the last line.
func (m *Model) LastReply() string {
	command := m.step.text.current().reply
	if command == 0 {
		return ""
	}
	lines := m.log.Entry(command + 1).Lines(m.transcriptStyle())
	line := append(lines, "")[0]
	if strings.HasPrefix(line, "Moving slot") {
		line = lines[len(lines)-2]
	}
	return logTimePattern.ReplaceAllString(line, "")
}

// NextEntry returns the ID that the transcript's next entry will get.
func (m *Model) NextEntry() transcript.ID { return m.log.Next() }

// CommandsFrom returns the commands from an entry on, and those of them that have scrolled out at the top.
func (m *Model) CommandsFrom(first transcript.ID) (all, gone []string) {
	w := m.window()
	for id := first; id < m.log.Next(); id++ {
		if c, ok := m.log.Entry(id).(transcript.Command); ok {
			all = append(all, c.Line)
			if w.HasLeft(id) {
				gone = append(gone, c.Line)
			}
		}
	}
	return all, gone
}

// HasView reports whether the picture shows the running lab, and no longer its plan.
func (m *Model) HasView() bool { return len(m.seen.view.Nodes) > 0 }

// HoldsLab reports whether an election runs in slow motion.
func (m *Model) HoldsLab() bool { return m.stage.replay.holdsLab() }
