package widget

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
)

// TestToASCII checks all screens that tests keep: only letters and Chinese punctuation may need more than ASCII.
func TestToASCII(t *testing.T) {
	screens, err := filepath.Glob("../*/testdata/*.txt")
	more, err2 := filepath.Glob("../page/*/testdata/*.txt")
	if screens = append(screens, more...); err != nil || err2 != nil || len(screens) < 100 {
		t.Fatalf("%d screens: %v, %v; want no error, no error, len(screens) at least 100", len(screens), err, err2)
	}
	for _, name := range screens {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		got := ToASCII(string(text))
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
