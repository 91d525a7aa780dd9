package golden

import (
	"os"
	"strings"
	"testing"
)

// ManualScreen returns the lines of a screen that a page of the manual shows: the code block below the comment <!-- screen: NAME -->.
// The block may be a part of the screen, so callers look for each line.
func ManualScreen(t *testing.T, page, name string) []string {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "<!-- screen: "+name+" -->\n```\n")
	block, _, _ := strings.Cut(rest, "```")
	if strings.TrimSpace(block) == "" {
		t.Fatalf("%s shows no screen %q", page, name)
	}
	return strings.Split(strings.TrimSuffix(block, "\n"), "\n")
}
