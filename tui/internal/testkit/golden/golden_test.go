package golden_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"redislab/tui/internal/testkit/golden"
)

func TestSVGDrawsStylesInTheirCells(t *testing.T) {
	for screen, want := range map[string]string{
		"<":                        `fill="#d8dee9">&lt;<`,
		"主a":                       `<text x="30.8" y="26.5" textLength="8.4"`,
		"\x1b[1;31ma":              `fill="#e0606a" font-weight="bold">a`,
		"\x1b[1;31m\x1b[0ma":       `fill="#d8dee9">a`,
		"\x1b[91;39ma":             `fill="#d8dee9">a`,
		"\x1b[38;5;196ma":          `fill="#ff0000">a`,
		"\x1b[48;5;21ma":           `height="16" fill="#0000ff"/>`,
		"\x1b[48;5;21m\x1b[49;7ma": `fill="#16181d">a`,
	} {
		if got := golden.SVG(true, 0, golden.Shot{Screen: screen}); !strings.Contains(got, want) {
			t.Errorf("SVG(%q) = %s, want %s in it", screen, got, want)
		}
	}
}

func TestSVGAnimatesOnlyLinesThatChange(t *testing.T) {
	first := golden.Shot{Screen: "same\nold", Duration: time.Second}
	got := golden.SVG(false, 0, first, first, golden.Shot{Screen: "same\nnew", Duration: 6 * time.Second})
	want := `<g display="none"><animate attributeName="display" values="none;inline" keyTimes="0;0.25" dur="8.0s"`
	if !strings.Contains(got, want) || strings.Count(got, "<animate") != 2 {
		t.Errorf("SVG = %s, want two animations, one of them %s", got, want)
	}
}

func TestScreensAreMeasuredInCells(t *testing.T) {
	const screen = "a    \n主 b "
	t.Chdir(t.TempDir())
	err := errors.Join(
		os.Mkdir("testdata", 0o700),
		os.WriteFile("testdata/screen.txt", []byte("a\n主 b\n"), 0o600),
		os.WriteFile("page.md", []byte("```\nother\n```\n<!-- screen: x -->\n```\n"+screen+"\n```\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	golden.CompareScreen(t, "screen", strings.Join(golden.ManualScreen(t, "page.md", "x"), "\n"), 5, 2)
	if x, y := golden.Find(t, screen, "b"); x != 3 || y != 1 {
		t.Errorf("Find = %d, %d; want 3, 1", x, y)
	}
}
