package report_test

import (
	"strings"
	"testing"

	"redislab/tui/internal/class/report"
)

func TestNoControlCharactersInAnyFormat(t *testing.T) {
	const controls = "\u202e\u2066\x1b"
	r := report.Report{Tables: []report.Table{{Header: []string{"student"}, Rows: [][]string{{"anna" + controls}}}}}
	for _, format := range report.Formats() {
		var out strings.Builder
		if err := r.Write(&out, format); err != nil || !strings.Contains(out.String(), "anna") || strings.ContainsAny(out.String(), controls) {
			t.Errorf("%s: %q, %v; want the name without control characters", format, &out, err)
		}
	}
}
