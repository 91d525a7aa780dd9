package report

import (
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/lipgloss/table"

	"redislab/tui/internal/ui/widget"
)

// Formats lists the formats that Write supports.
func Formats() []string { return []string{"text", "csv", "html"} }

// Write writes the report in a format.
func (r Report) Write(w io.Writer, format string) error {
	r.Tables = slices.Clone(r.Tables)
	for i, t := range r.Tables {
		// Students can send records with any text, under any name.
		r.Tables[i].Rows = mapCells(t.Rows, widget.StripControls)
	}
	switch format {
	case "text":
		return r.writeText(w)
	case "csv":
		return r.writeCSV(w)
	case "html":
		return pageTemplate.Execute(w, r)
	}
	return fmt.Errorf("unknown format %q: use one of %s", format, strings.Join(Formats(), ", "))
}

// mapCells returns a copy of rows in which f has changed each cell.
func mapCells(rows [][]string, f func(string) string) [][]string {
	mapped := make([][]string, len(rows))
	for i, row := range rows {
		for _, cell := range row {
			mapped[i] = append(mapped[i], f(cell))
		}
	}
	return mapped
}

// maxColumnWidth is the greatest width of a column. Longer text is cut.
const maxColumnWidth = 48

func (r Report) writeText(w io.Writer) error {
	plain := lipgloss.NewStyle().PaddingRight(2)
	for _, t := range r.Tables {
		if len(t.Rows) == 0 {
			continue
		}
		drawn := table.New().Headers(t.Header...).BorderTop(false).BorderBottom(false).BorderLeft(false).BorderRight(false).BorderColumn(false).
			StyleFunc(func(int, int) lipgloss.Style { return plain })
		drawn.Rows(mapCells(t.Rows, func(cell string) string { return widget.Truncate(cell, maxColumnWidth) })...)
		text := t.Title + "\n\n"
		for line := range strings.SplitSeq(drawn.String(), "\n") {
			text += strings.TrimRight(line, " ") + "\n"
		}
		if _, err := fmt.Fprintln(w, text); err != nil {
			return err
		}
	}
	return nil
}

var pageTemplate = template.Must(template.New("report").Parse(`<!doctype html>
<html>
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>{{.Title}}</title>
<style>
body { font: 16px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 70rem; padding: 0 1rem; color: #222; background: #fff }
table { border-collapse: collapse; width: 100%; margin-bottom: 2rem }
th, td { text-align: left; vertical-align: top; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #ddd }
</style>
</head>
<body>
<h1>{{.Title}}</h1>
{{range .Tables}}{{if .Rows}}<h2>{{.Title}}</h2>
<table>
<tr>{{range .Header}}<th>{{.}}</th>{{end}}</tr>
{{range .Rows}}<tr>{{range .}}<td>{{.}}</td>{{end}}</tr>
{{end}}</table>
{{end}}{{end}}</body>
</html>
`))
