package report

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// writeCSV writes a single table as its head and rows. Several tables get their titles too, with an empty line between them.
func (r Report) writeCSV(w io.Writer) error {
	if _, err := io.WriteString(w, "\ufeff"); err != nil { // without this mark, Excel can't read names like 王芳
		return err
	}
	var lines [][]string
	for i, t := range r.Tables {
		if i > 0 {
			lines = append(lines, nil)
		}
		if len(r.Tables) > 1 {
			lines = append(lines, []string{t.Title})
		}
		lines = append(lines, t.Header)
		lines = append(lines, mapCells(t.Rows, EscapeCell)...)
	}
	return csv.NewWriter(w).WriteAll(lines)
}

var (
	// autoConvertedPattern matches what spreadsheets take for a number, a date or a time: 0023, 12e4, 3/5, jan-2.
	autoConvertedPattern = regexp.MustCompile(`(?i)^(\d[\de.,:/%-]*|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-.]?\d+)$`)
	// smallNumberPattern matches the numbers that they show as written.
	smallNumberPattern = regexp.MustCompile(`^(0|[1-9]\d{0,10})$`)
)

// EscapeCell returns a text in a form that a spreadsheet neither converts nor runs.
func EscapeCell(text string) string {
	switch {
	case strings.ContainsAny(text[:min(1, len(text))], "=+-@\t\r"): // a student may choose a formula as a name
		return "'" + text
	case autoConvertedPattern.MatchString(text) && !smallNumberPattern.MatchString(text):
		return `="` + text + `"`
	}
	return text
}
