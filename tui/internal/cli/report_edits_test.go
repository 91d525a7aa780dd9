package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/base/output"
)

// An earlier release left no checksum, so only the same content shows that its report is unedited.
func TestReportWithoutChecksum(t *testing.T) {
	r, err := (&settings{lang: "en"}).buildReport([]string{"testdata/class/record-saved-in-notepad.jsonl"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := r.OnlyTable("class").Write(&text, "csv"); err != nil {
		t.Fatal(err)
	}
	edited := strings.Replace(text.String(), ",0,", ",95,", 1)
	for old, want := range map[string]error{text.String(): nil, edited: output.ErrRefused} {
		path := filepath.Join(t.TempDir(), "class.csv")
		if err := os.WriteFile(path, []byte(old), 0o644); err != nil {
			t.Fatal(err)
		}
		s := settings{stateDir: t.TempDir()}
		err := s.saveReport(r, "csv", []string{"class"}, []string{path}, nil)
		now, _ := os.ReadFile(path)
		if !errors.Is(err, want) || string(now) != old {
			t.Errorf("error %v and file %q, want %v and %q", err, now, want, old)
		}
	}
}
