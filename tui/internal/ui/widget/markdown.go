package widget

import (
	"strings"

	"github.com/charmbracelet/glamour"
	"github.com/charmbracelet/glamour/ansi"
	"github.com/charmbracelet/glamour/styles"
	"github.com/charmbracelet/lipgloss"
)

// Markdown renders prose with glamour. It creates the renderer at first use, because that is slow and the menu
// needs none. It caches the results, because every frame asks for them again.
type Markdown struct {
	theme    *Theme
	renderer *glamour.TermRenderer
	cache    map[string][]string
}

// maxCachedTexts limits the memory of a long session. A lesson has about a dozen texts, at a few widths each.
const maxCachedTexts = 64

// NewMarkdown returns a Markdown with the theme's colours.
func NewMarkdown(t *Theme) *Markdown { return &Markdown{theme: t, cache: map[string][]string{}} }

// Lines returns text rendered and wrapped to width. If glamour can't render the text, Lines returns it
// unrendered.
func (m *Markdown) Lines(text string, width int) []string {
	key := string(rune(width)) + text
	if lines, ok := m.cache[key]; ok {
		return lines
	}
	if len(m.cache) >= maxCachedTexts {
		clear(m.cache)
	}
	lines := m.render(text, width)
	m.cache[key] = lines
	return lines
}

// Inline prepares text for a line with a single style. It removes the backquotes around code if the theme has
// colours; Lines would colour the code instead.
func (m *Markdown) Inline(text string) string {
	if m.theme.Plain {
		return text
	}
	return strings.ReplaceAll(text, "`", "")
}

// render leaves the wrapping to Wrap: glamour only breaks at spaces, and Chinese text has none.
func (m *Markdown) render(text string, width int) []string {
	if m.renderer == nil {
		r, err := glamour.NewTermRenderer(glamour.WithStyles(styleFor(m.theme)), glamour.WithWordWrap(0))
		if err != nil {
			return WrapLines(text, width)
		}
		m.renderer = r
	}
	out, err := m.renderer.Render(text)
	if err != nil {
		return WrapLines(text, width)
	}
	return collapseBlankLines(WrapLines(out, width))
}

// styleFor returns glamour's style without its margins, because panes have their own. Without colour, code
// keeps its backquotes so that it differs from prose.
func styleFor(t *Theme) ansi.StyleConfig {
	var s ansi.StyleConfig
	switch {
	case t.Plain:
		s = styles.NoTTYStyleConfig
		s.Strong.BlockPrefix, s.Strong.BlockSuffix = "", ""
		s.Emph.BlockPrefix, s.Emph.BlockSuffix = "", ""
		s.Code.Prefix, s.Code.Suffix = "`", "`"
	case t.Dark:
		s = styles.DarkStyleConfig
	default:
		s = styles.LightStyleConfig
	}
	if !t.Plain {
		s.Code.Prefix, s.Code.Suffix = "", ""
		s.Code.BackgroundColor = nil
		if accent, ok := t.Accent.GetForeground().(lipgloss.Color); ok { // glamour's own colour is red, which stands for errors
			s.Code.Color = new(string(accent))
		}
	}
	s.Document.Margin = new(uint(0))
	s.Document.Color = nil // use the terminal's own
	s.Document.BlockPrefix, s.Document.BlockSuffix = "", ""
	s.CodeBlock.Margin = new(uint(2))
	s.Enumeration.BlockPrefix = ". "
	return s
}

// collapseBlankLines trims the ends of lines. It reduces several blank lines to one and removes those at both ends.
func collapseBlankLines(lines []string) []string {
	var out []string
	for _, l := range lines {
		if Width(strings.TrimSpace(l)) > 0 {
			out = append(out, strings.TrimRight(l, " "))
		} else if len(out) > 0 && out[len(out)-1] != "" {
			out = append(out, "")
		}
	}
	if len(out) > 0 && out[len(out)-1] == "" {
		out = out[:len(out)-1]
	}
	return out
}
