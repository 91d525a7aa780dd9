package widget_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"redislab/tui/internal/ui/widget"
)

// TestToASCII checks all screens that tests keep: only letters and Chinese punctuation may need more than ASCII.
func TestToASCII(t *testing.T) {
	screens, err := filepath.Glob("../../*/*/testdata/*.txt")
	if err != nil || len(screens) == 0 {
		t.Fatalf("%d screens (%v), want some", len(screens), err)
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

func TestFinishKeepsOnlyStylesAndLineFeeds(t *testing.T) {
	for view, want := range map[string]string{
		"\x1b[1;31m城\x1b[0m\nb":                "\x1b[1;31m城\x1b[0m\nb",
		"\x1b[1ma\x1b]0;title\ab\x1b[2J\x1b[m": "\x1b[1mab\x1b[m",
		"a\x1b]0;no end\nb":                    "a\nb",
		"a\r\a\x7f\u009b\u202e城\xff":           "a城",
	} {
		if got := new(widget.Theme).Finish(view); got != want {
			t.Errorf("Finish(%q) = %q, want %q", view, got, want)
		}
	}
}
