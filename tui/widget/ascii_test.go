package widget_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"redislab/tui/widget"
)

// TestToASCII checks all screens that tests keep: only letters and Chinese punctuation may need more than ASCII.
func TestToASCII(t *testing.T) {
	var screens []string
	for _, folders := range []string{"../*/testdata", "../*/*/testdata"} {
		found, err := filepath.Glob(folders + "/*.txt")
		if err != nil || len(found) == 0 {
			t.Fatalf("%d screens in %s (%v), want some", len(found), folders, err)
		}
		screens = append(screens, found...)
	}
	for _, name := range screens {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		got := widget.ToASCII(string(text))
		if len([]rune(got)) != len([]rune(string(text))) {
			t.Errorf("%s has another width, want len([]rune(got)) = len([]rune(string(text)))", name)
		}
		for _, r := range got {
			if r > unicode.MaxASCII && !unicode.IsLetter(r) && !strings.ContainsRune("，。、：；？！（）《》「」", r) {
				t.Errorf("%s has %q, want only ASCII, letters and Chinese punctuation", name, r)
				break
			}
		}
	}
}
