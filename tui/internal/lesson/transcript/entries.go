package transcript

import (
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/exercises/kit"
	"redislab/lab/message"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/widget"
)

// maxTextWidth limits sentences, since longer lines are hard to read. Commands and replies take the whole width.
const maxTextWidth = 118

func (s Style) textWidth() int { return min(s.Width, maxTextWidth) }

func sizeOf(t kit.Text) int { return len(t.En) + len(t.Zh) }

// Gap is an empty line. It gives way if the rest then fits on the screen.
type Gap struct{}

// Lines implements Entry.
func (Gap) Lines(Style) []string { return []string{""} }

func (Gap) size() int { return 0 }

// Prose is a text in Markdown.
type Prose struct{ Text kit.Text }

// Lines implements Entry.
func (p Prose) Lines(s Style) []string {
	return s.Markdown.Lines(resp.EscapeControls(p.Text.In(s.Lang)), s.textWidth())
}

func (p Prose) size() int { return sizeOf(p.Text) }

// Tone says how a Message looks.
type Tone int

// The tones.
const (
	Plain Tone = iota
	Quiet
	Strong
	Title
	Good
	Warning
	Bad
)

// Style returns the tone's style in a theme.
func (tone Tone) Style(t *widget.Theme) lipgloss.Style {
	return [...]lipgloss.Style{
		Quiet: t.Faint, Strong: t.Bold, Title: t.Title, Good: t.Good.Bold(true), Warning: t.Warn, Bad: t.Bad,
	}[tone]
}

// Message is a sentence of the lab. Its further lines are indented by the width of Mark.
type Message struct {
	Tone Tone
	Mark string
	Text kit.Text
}

// Lines implements Entry.
func (m Message) Lines(s Style) []string {
	text := resp.EscapeControls(m.Text.In(s.Lang))
	lines := widget.Indent(m.Mark, widget.WrapLines(text, s.textWidth()-widget.Width(m.Mark)))
	if m.Tone == Plain {
		return lines
	}
	style := m.Tone.Style(s.Theme)
	for i := range lines {
		lines[i] = style.Render(lines[i])
	}
	return lines
}

func (m Message) size() int { return sizeOf(m.Text) }

// Guess is what the learner has predicted. An Answer whose verdict is Good repeats it.
type Guess struct{ Message }

// Answer is the verdict on a prediction, and the reason for it.
type Answer struct {
	Verdict Message
	Reason  Prose
}

// Lines implements Entry.
func (a Answer) Lines(s Style) []string { return slices.Concat(a.Verdict.Lines(s), a.Reason.Lines(s)) }

func (a Answer) size() int { return a.Verdict.size() + a.Reason.size() }

// Say adds a message that exists in one language only, and may quote a learner's data.
func (l *Log) Say(tone Tone, text string) {
	text = Printable(widget.Clip(text, MaxLineBytes))
	l.Add(Message{Tone: tone, Text: kit.T(text, text)})
}

// Command is a line that was sent, after the prompt that says where it went.
type Command struct{ Prompt, Line string }

// maxCommandBytes is how much of a command is shown. It may hold a large value.
const maxCommandBytes = 600

// Lines implements Entry.
func (c Command) Lines(s Style) []string {
	line := Printable(widget.Clip(c.Line, maxCommandBytes))
	lines := widget.WrapStyled(s.Theme.Bold, line, max(1, s.Width-widget.Width(c.Prompt)))
	return widget.Indent(s.Theme.Accent.Render(c.Prompt), lines)
}

func (c Command) size() int { return len(c.Line) }

// NodeMessage is what one node has sent to others.
type NodeMessage struct{ Line message.Line }

// Lines implements Entry.
func (m NodeMessage) Lines(s Style) []string {
	ends, remark := m.Line.Ends(), m.Line.Remark(s.Lang)
	lines := widget.WrapLines(m.Line.In(s.Lang), s.Width-2)
	last := len(lines) - 1
	if before, ok := strings.CutSuffix(lines[last], remark); ok && m.Line.Text != "" {
		lines[last] = before + s.Theme.Faint.Render(remark)
	}
	if rest, ok := strings.CutPrefix(lines[0], ends); ok {
		lines[0] = s.Theme.Title.UnsetBold().Render(ends) + rest
	}
	return widget.Indent(s.Theme.Border.Render("│ "), lines)
}

func (m NodeMessage) size() int { return len(m.Line.Text) + len(m.Line.TextZh) + sizeOf(m.Line.Note) }

// Offer lists lines to type, after a short label.
type Offer struct {
	Label  kit.Text
	Inputs []string // as kit.Cmd.Input returns them
}

// Lines implements Entry.
func (o Offer) Lines(s Style) (lines []string) {
	const goesOn = "↪ "
	label := o.Label.In(s.Lang)
	for _, input := range o.Inputs {
		for i, line := range widget.WrapLines(resp.EscapeControls(input), s.Width-widget.Width(label+goesOn)) {
			if i > 0 {
				line = goesOn + line
			}
			lines = append(lines, s.Theme.Accent.Render(line))
		}
	}
	return widget.Indent(s.Theme.Bold.Render(label), lines)
}

func (o Offer) size() (n int) {
	for _, input := range o.Inputs {
		n += len(input)
	}
	return n
}

// Check is a check that has passed: its whole sentence, and its proof.
type Check struct {
	Name   kit.Text
	Result assertions.Record
}

// Lines implements Entry.
func (c Check) Lines(s Style) []string {
	return append(c.sentence(s), widget.Indent("  ", c.Result.ProofLines(s.Theme, s.Lang, s.Width-2))...)
}

func (c Check) sentence(s Style) []string {
	name := resp.EscapeControls(c.Name.In(s.Lang))
	return widget.Indent(s.Theme.Good.Render("✓ "), widget.WrapLines(name, s.textWidth()-2))
}

func (c Check) size() int { return sizeOf(c.Name) + sizeOf(c.Result.Seen) }
