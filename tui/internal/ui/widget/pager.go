package widget

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"
)

// Pager shows a text that is too long for its pane. Call SetSize before the first use.
type Pager struct {
	Title string
	Text  []string // lines of any width

	width, height int      // inside the frame
	rows          []string // Text, wrapped to width
	scrollOffset  int      // the first visible row
}

// SetSize sets the size, including the frame.
func (p *Pager) SetSize(width, height int) {
	w, h := Box{Width: width, Height: height}.InnerSize()
	if w = max(1, w); w != p.width {
		p.width, p.rows = w, nil
		for _, line := range p.Text {
			p.rows = append(p.rows, WrapLines(line, w)...)
		}
	}
	p.height = max(1, h)
	p.scroll(0)
}

// SetText replaces the text. With follow, the end stays visible if it was.
func (p *Pager) SetText(text []string, follow bool) {
	if slices.Equal(text, p.Text) {
		return
	}
	follow = follow && p.AtEnd()
	width := p.width
	p.Text, p.width = text, 0
	p.SetSize(width+4, p.height+2)
	if follow {
		p.scroll(len(p.rows))
	}
}

func (p *Pager) scroll(n int) { p.scrollOffset = min(max(0, p.scrollOffset+n), p.maxScroll()) }

// AtEnd reports whether the end of the text is visible. The keys for the next page then close the pager.
func (p *Pager) AtEnd() bool { return p.scrollOffset == p.maxScroll() }

// maxScroll returns the first visible row at the end of the text.
func (p *Pager) maxScroll() int { return max(0, len(p.rows)-p.height) }

// HandleKey handles a key. It returns false for keys that have no meaning here, such as letters.
func (p *Pager) HandleKey(msg tea.KeyMsg) (closed, taken bool) {
	switch msg.String() {
	case "esc", "q":
		return true, true
	case "enter", " ", "pgdown":
		if msg.String() != "pgdown" && p.AtEnd() {
			return true, true
		}
		p.scroll(p.height)
	case "pgup":
		p.scroll(-p.height)
	case "up":
		p.scroll(-1)
	case "down":
		p.scroll(1)
	case "home":
		p.scroll(-len(p.rows))
	case "end":
		p.scroll(len(p.rows))
	default:
		return false, false
	}
	return false, true
}

// View draws the pager. The note at its edge says which lines are visible.
func (p *Pager) View(t *Theme) []string {
	to := min(len(p.rows), p.scrollOffset+p.height)
	box := Box{Title: p.Title, Note: fmt.Sprintf("%d–%d / %d", p.scrollOffset+1, to, len(p.rows)), Width: p.width + 4, Height: p.height + 2, Focused: true}
	return box.Render(t, p.rows[p.scrollOffset:to])
}
