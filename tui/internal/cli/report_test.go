package cli

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReportForSpreadsheets(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if code, _, errOut := runProgram(t, programCmd(t, "report", "--lang", "zh", "--format", "csv", "--out", filepath.Join(dir, "class.csv"),
		"testdata/class/report-zh", "testdata/class/record-saved-in-notepad.jsonl")); code != 0 {
		t.Fatalf("got %v, want code = 0", errOut)
	}
	for file, wants := range map[string][]string{
		"class.csv":             {`"=""0023010102""",5,1（共 5）,`, "record-saved-in-notepad,5,5（共 5）,"},
		"class-predictions.csv": {"down-after-milliseconds（3s）"},
		"class-steps.csv":       nil,
	} {
		data, err := os.ReadFile(filepath.Join(dir, file))
		text := string(data)
		if err == nil {
			_, err = csv.NewReader(strings.NewReader(text)).ReadAll() // fails unless all rows have the same columns
		}
		if err != nil || strings.Contains(text, "{val:") {
			t.Errorf("%s: %v\n%s\nwant no error, text not to contain %q", file, err, text, "{val:")
		}
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("%s: want %s in\n%s", file, want, text)
			}
		}
	}
}
