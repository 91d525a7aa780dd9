// Package golden compares screens with golden files in testdata. Run go test -update to rewrite the files. Only tests
// import this package.
//
//	golden.CompareScreen(t, "menu-80x24", model.View(), 80, 24)
package golden

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/charmbracelet/lipgloss"
	_ "github.com/charmbracelet/x/exp/golden" // for its flag
	"github.com/google/go-cmp/cmp"
	"github.com/muesli/termenv"

	"redislab/tui/internal/ui/widget"
)

// isUpdating reports whether go test was run with -update. The flag belongs to charmbracelet's golden package, which
// teatest imports, and a program can define a flag only once.
func isUpdating() bool {
	f := flag.Lookup("update")
	return f != nil && f.Value.String() == "true"
}

// PlainTheme returns a theme without colour, which is the same on every machine.
func PlainTheme() *widget.Theme {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	return widget.NewTheme(r, true, true)
}

// CompareText compares a text with testdata/NAME.txt.
func CompareText(t testing.TB, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name+".txt")
	if isUpdating() {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (make generate writes it)", err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s changed (-want +got; make generate accepts it):\n%s", name, diff)
	}
}

// CompareScreen is like CompareText for a whole screen, which must be exactly width × height cells. The file has no spaces at the ends
// of lines.
func CompareScreen(t testing.TB, name, view string, width, height int) {
	t.Helper()
	lines := strings.Split(view, "\n")
	if len(lines) != height {
		t.Errorf("%s: %d lines, want %d", name, len(lines), height)
	}
	for i, l := range lines {
		if w := widget.Width(l); w != width {
			t.Errorf("%s: line %d has %d cells, want %d: %q", name, i+1, w, width, l)
		}
		lines[i] = strings.TrimRight(l, " ")
	}
	CompareText(t, name, strings.Join(lines, "\n")+"\n")
}

// Find returns the cell in which a text first begins on a screen.
func Find(t testing.TB, screen, text string) (x, y int) {
	t.Helper()
	before, _, found := strings.Cut(screen, text)
	if !found {
		t.Fatalf("%q is not in\n%s", text, screen)
	}
	return widget.Width(before[strings.LastIndexByte(before, '\n')+1:]), strings.Count(before, "\n")
}
