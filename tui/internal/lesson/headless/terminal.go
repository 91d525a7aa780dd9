package headless

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/tui/internal/ui/widget"
)

// Terminal shows lessons while they run. It only appends lines, apart from one line of progress below them.
type Terminal struct {
	Out   io.Writer
	Theme *widget.Theme
	Width func() int
	// Describe returns where the nodes of a lab that has started run. It may be nil.
	Describe func(context.Context, backend.Backend) []Detail

	mu            sync.Mutex
	progressWidth int // 0 if no line of progress is shown
}

// Detail is a labelled list in a lesson's heading.
type Detail struct {
	Label  say.Text
	Values []say.Text
}

// print writes finished lines in place of the line of progress.
func (t *Terminal) print(lines ...string) {
	t.write(strings.Join(lines, "\n")+"\n", false)
}

func (t *Terminal) write(text string, isProgress bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	erase := ""
	if t.progressWidth > 0 { // with spaces, which every terminal knows
		erase = "\r" + strings.Repeat(" ", t.progressWidth) + "\r"
	}
	t.progressWidth = 0
	if isProgress {
		t.progressWidth = widget.Width(text)
	}
	_, _ = fmt.Fprint(t.Out, erase+t.Theme.Finish(text)) // a closed terminal ends the run with a signal
}

// paragraph prints a text after a lead, wrapped with a hanging indent. The text may come from a server.
func (t *Terminal) paragraph(lead string, style lipgloss.Style, text string) {
	lines := widget.WrapStyled(style, widget.StripControls(text), t.Width()-widget.Width(lead))
	t.print(widget.Indent(lead, lines)...)
}

// PrintDetails prints the lists of a heading.
func (t *Terminal) PrintDetails(details []Detail, lang say.Lang) {
	for _, d := range details {
		t.printDetail(d, lang)
	}
}

// printDetail breaks lines between values, so that names can be copied.
func (t *Terminal) printDetail(d Detail, lang say.Lang) {
	const labelWidth = 12
	line := t.Theme.Faint.Render(widget.FitWidth("  "+d.Label.In(lang), labelWidth))
	for i, value := range d.Values {
		text := "  " + widget.StripControls(value.In(lang))
		if i > 0 && widget.Width(line+text) > t.Width() {
			t.print(line)
			line = strings.Repeat(" ", labelWidth)
		}
		line += text
	}
	t.print(line)
}

// PrintSummary is like the function PrintSummary, but breaks the line between words.
func (t *Terminal) PrintSummary(s Summary, lang say.Lang) {
	var text strings.Builder
	PrintSummary(&text, s, lang)
	for line := range strings.Lines(text.String()) {
		t.paragraph("", t.Theme.Bold, strings.TrimRight(line, "\n"))
	}
}

// progressLine shows each line of StartProgress in place of the one before it.
type progressLine struct{ *Terminal }

func (p progressLine) Write(line []byte) (int, error) {
	text := widget.Truncate("    "+strings.TrimSpace(string(line)), p.Width()-1)
	p.write(p.Theme.Faint.Render(text), true)
	return len(line), nil
}
