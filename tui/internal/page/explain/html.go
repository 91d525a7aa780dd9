package explain

import (
	_ "embed"
	"html/template"
	"io"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"redislab/node/resp"
	"redislab/tui/internal/ui/widget"
)

//go:embed page.html
var pageTemplate string

// WriteHTML writes the page as one file that loads nothing and runs no script.
func (p Page) WriteHTML(w io.Writer) error {
	plain := widget.NewTheme(lipgloss.NewRenderer(io.Discard, termenv.WithProfile(termenv.Ascii)), true, true)
	p.index = indexNodes(p.Report)
	return writeHTML(w, document{
		Lang: p.say("en", "zh"), Title: p.say("What happened to this Redis deployment", "这套 Redis 发生了什么"),
		Verdict: p.Report.Verdict.String(), Summary: p.summary(), Chart: p.chart(), Sections: p.sections(plain),
	})
}

// document is what page.html shows.
type document struct {
	Lang, Title, Verdict string
	Summary              []answer
	Chart                *chart
	Map                  *box
	Sections             []section
}

func writeHTML(w io.Writer, d document) error {
	page, err := template.New("page").Parse(pageTemplate)
	if err != nil {
		return err
	}
	var text strings.Builder
	if err := page.Execute(&text, d); err != nil {
		return err
	}
	_, err = io.WriteString(w, resp.EscapeControls(text.String()))
	return err
}
