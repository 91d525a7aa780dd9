package lesson

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// stepText writes the step machine's entries to the transcript, and remembers where they are.
type stepText struct {
	*step.Machine
	common  *page.Common
	run     *labRun
	log     *transcript.Log
	entries []stepEntries // by step

	lastGoal goalNodes // of the task; it outlasts a reset
}

// stepEntries says where the parts of a step are in the transcript. An ID is 0 until its part is there.
type stepEntries struct {
	heading, prose, goal, firstCommand transcript.ID

	reply    transcript.ID // the first command of the latest turn whose result the picture doesn't show
	messages shownMessages
}

func (m *stepText) current() *stepEntries { return &m.entries[m.Index()] }

func (m *stepText) write(out step.Output) {
	switch out := out.(type) {
	case step.Say:
		if id := m.log.Add(out.Message); out.IsUrgent {
			m.log.Present(id)
		}
	case step.Reply:
		m.log.Reply(out.Text)
	case step.Failure:
		m.log.Say(transcript.Bad, "✗ "+step.ErrorLine(m.common.Lang, out.Err))
		m.log.Follow()
	case step.Part:
		[...]func(){
			step.Heading: func() { m.writeHeading(m.Index()) }, step.Text: m.writeText,
			step.FreshProse: m.refreshProse, step.Prediction: m.writePrediction, step.Goal: m.writeGoal,
			step.FreshGoal: m.refreshGoal,
			step.Hint:      m.writeLatestHint, step.Outcome: m.writeOutcome, step.Turn: m.beginTurn,
			step.ScrollDown: m.log.Follow, step.SkipUnread: m.log.SkipUnread,
		}[out]()
	}
}

// inBoth returns a text in both languages, so that the transcript can follow a switch.
func inBoth(text func(kit.Lang) string) kit.Text { return kit.T(text(kit.En), text(kit.Zh)) }

// expand fills in a text's placeholders.
func (m *stepText) expand(text kit.Text) kit.Text {
	return inBoth(func(l kit.Lang) string { return m.run.expandPlaceholders(text.In(l)) })
}

// inline is like expand, for Markdown in a line with a single style.
func (m *stepText) inline(text kit.Text) kit.Text {
	return inBoth(func(l kit.Lang) string { return m.common.Markdown.Inline(m.run.expandPlaceholders(text.In(l))) })
}

// prose returns a text of the lesson as an entry.
func (m *stepText) prose(text kit.Text) transcript.Prose {
	text = m.expand(text)
	return transcript.Prose{Text: inBoth(func(l kit.Lang) string {
		return m.withContainerNote(m.stripSearchOffer(text.In(l)), l)
	})}
}

func (m *stepText) say(tone transcript.Tone, text kit.Text) {
	m.log.Add(transcript.Message{Tone: tone, Text: text})
}

// addGap separates what follows from the last entry.
func (m *stepText) addGap() {
	last := m.log.Entry(m.log.Next() - 1)
	if last != nil && last != (transcript.Gap{}) {
		m.log.Add(transcript.Gap{})
	}
}

// titleOf returns the title of the step with an index, without its number.
func (m *stepText) titleOf(index int) kit.Text {
	step := m.Lesson().Steps[index]
	if step.IsTask {
		return i18n.Format(i18n.TaskTitleFmt, step.Title)
	}
	return inBoth(func(l kit.Lang) string { return cmp.Or(step.Title.In(l), step.Name) })
}

// writeHeading begins a step's page. The heading itself is only for scrolling: the line above the transcript has it.
func (m *stepText) writeHeading(index int) {
	number, _ := m.numberOf(index)
	heading := transcript.Message{Tone: transcript.Title, Mark: fmt.Sprintf("── %d. ", number), Text: m.titleOf(index)}
	if m.Lesson().Steps[index].IsTask {
		heading.Mark = "── "
	}
	m.addGap()
	m.entries[index].heading = m.log.Add(heading)
	m.log.NewPage()
	m.log.KeepInView(m.log.Next())
}

// writeSkippedSteps adds the texts of the steps before the one at which the page has opened.
func (m *stepText) writeSkippedSteps() {
	for i, step := range m.Lesson().Steps[:m.Index()] {
		if m.entries[i].heading != 0 {
			continue
		}
		m.writeHeading(i)
		m.log.Add(m.prose(inBoth(func(l kit.Lang) string {
			page, _ := m.Lesson().Page(l) // a lesson without prose has no text to show
			return page.Steps[step.Name].Body
		})))
	}
}

// writeText adds what the learner reads at the beginning of the step.
func (m *stepText) writeText() {
	m.writeIntro()
	m.current().prose = m.log.Add(transcript.Prose{}, transcript.Gap{})
	m.refreshProse()
	m.log.Present(m.current().heading + 1)
}

// writeIntro says what the lesson is about, before its first step. On a main route, each section has a summary instead.
func (m *stepText) writeIntro() {
	summary, index := m.Lesson().Summary, m.Index()
	if section, inSection, ok := m.run.visit.SectionOf(m.Index()); ok {
		summary, index = section.Summary, inSection
	}
	if index == 0 && summary.En != "" && !m.Lesson().Free && !m.Current().IsTask {
		m.log.Add(transcript.Prose{Text: summary}, transcript.Gap{})
	}
}

// refreshProse fills in the step's text again, since roles and values may have changed.
func (m *stepText) refreshProse() {
	id := m.current().prose
	if id == 0 {
		return
	}
	now := m.prose(inBoth(m.run.session.Prose))
	if m.log.Entry(id) == now {
		return
	}
	m.log.Set(id, now)
	subject := []string{now.Text.En}
	if q := m.Current().Question; q != nil {
		subject = append(subject, q.En, q.Explain.En)
	}
	for _, c := range m.Current().Checks {
		subject = append(subject, c.Name.En)
	}
	m.log.SetSubject(strings.Join(subject, "\n"))
}

// questionLines returns the open question with its choices.
func (m *stepText) questionLines(s transcript.Style) []string {
	q := m.Current().Question
	lines := transcript.Message{Tone: transcript.Strong, Mark: "? ", Text: m.inline(q.Text)}.Lines(s)
	for i, choice := range q.Choices {
		text := m.inline(choice.Text).In(s.Lang)
		lines = append(lines, widget.ChoiceLines(s.Theme, i, m.Cursor(), text, s.Width, choiceTarget(i))...)
	}
	return lines
}

// writePrediction adds the question with the learner's answer.
func (m *stepText) writePrediction() {
	q := m.Current().Question
	answer := i18n.Format(i18n.YouSaid, m.inline(q.Choices[m.Guess()].Text))
	m.log.Add(
		transcript.Message{Tone: transcript.Strong, Mark: "? ", Text: m.inline(q.Text)},
		transcript.Guess{Message: transcript.Message{Tone: transcript.Quiet, Mark: "  ", Text: answer}},
		transcript.Gap{},
	)
}

// writeGoal says what to reach, with the hints that the learner has had before a reset. The goal follows the
// prediction, since it would often give the answer away.
func (m *stepText) writeGoal() {
	from := m.log.Next()
	if m.current().prose == 0 { // it has waited for the symptoms
		m.writeText()
	}
	if m.log.HasUnread() {
		from = m.current().heading + 1
	}
	m.writeGoalChanges()
	m.say(transcript.Strong, i18n.YourGoal)
	m.current().goal = m.log.Next()
	for i := range m.Current().Checks {
		m.log.Add(m.condition(i))
	}
	for n := range m.HintsAsked() {
		m.writeHint(n + 1)
	}
	m.log.Present(from)
}

// condition returns the goal's line for the check with an index.
func (m *stepText) condition(check int) transcript.Message {
	line := transcript.Message{Mark: "  ○ ", Text: m.expand(m.Current().Checks[check].Name)}
	if m.Holds(check) {
		line.Mark = "  ✓ "
	}
	return line
}

// refreshGoal ticks what holds, and follows the roles.
func (m *stepText) refreshGoal() {
	for i := range m.Current().Checks {
		if id := m.current().goal + transcript.ID(i); m.current().goal != 0 && m.log.Entry(id) != m.condition(i) {
			m.log.Set(id, m.condition(i))
		}
	}
}

func (m *stepText) writeLatestHint() {
	from := m.log.Next()
	m.writeHint(m.HintsAsked())
	m.log.Follow()
	m.log.Present(from)
}

// writeHint adds what the learner gets for asking the nth time.
func (m *stepText) writeHint(n int) {
	hints, number := m.Current().Hints, m.HintNumber(n)
	if number >= 1 && number <= len(hints) {
		m.addGap()
		m.say(transcript.Strong, i18n.Format(i18n.HintNOfMFmt, number, len(hints)))
		m.log.Add(m.prose(hints[number-1]))
	}
	if n == 1 {
		m.log.Add(offerOf(i18n.TryLabel, m.Looks()))
	}
}

// beginTurn shows the end of the transcript, because the learner sends something.
func (m *stepText) beginTurn() {
	m.current().reply, m.current().messages.ofTurn = 0, 0
	if !m.hasLoadProgram() { // its graph leaves room for the last command
		m.log.PinCommands()
	}
	m.log.Follow()
}

// noteCommand records that a command is the transcript's next entry.
func (m *stepText) noteCommand(c kit.Cmd) {
	entries := m.current()
	entries.firstCommand = cmp.Or(entries.firstCommand, m.log.Next())
	if entries.reply == 0 && step.LabSpec(c).Name == "" {
		entries.reply = m.log.Next()
	}
}

// skipStartupLog lets the outcome push a server's log off the screen if the server runs, which the picture shows.
func (m *stepText) skipStartupLog(msg console.DoneMsg) {
	entries := m.current()
	first, _ := m.log.Entry(entries.reply).(transcript.Command)
	if msg.ProgramSucceeded() && first.Line == msg.Line() && step.StartsServers(first.Line) {
		entries.reply = 0
	}
}

// writeCommand adds a command that didn't go through the console.
func (m *stepText) writeCommand(c kit.Cmd) {
	m.log.Add(transcript.Command{Prompt: strings.TrimSuffix(c.Echo(), c.Line), Line: c.Line})
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// shellCommandPattern matches a command for the learner's own shell that names a port.
var shellCommandPattern = regexp.MustCompile("`(redis-cli|nc) [^`]*[ :][0-9]{4,5}\\b")

// withContainerNote adds to a lesson's text how to run such a command, if the port exists only inside the container.
func (m *stepText) withContainerNote(prose string, lang kit.Lang) string {
	if m.common.Container == "" || !shellCommandPattern.MatchString(prose) {
		return prose
	}
	command := container.ExecCommandLine(m.common.Container, "redis-cli")
	return prose + "\n\n" + fmt.Sprintf(i18n.ContainerShellHint.In(lang), command)
}

// searchOfferPattern matches the clause of a lesson's text that offers the search.
var searchOfferPattern = regexp.MustCompile("[;；,，][^;；,，\n]*`/x`[^.。\n]*")

// stripSearchOffer removes the offer to search from a text, if the learner may not search.
func (m *stepText) stripSearchOffer(text string) string {
	if m.common.CanSearch || !m.Lesson().Free && !m.Lesson().Searchable {
		return text
	}
	return searchOfferPattern.ReplaceAllString(text, "")
}
