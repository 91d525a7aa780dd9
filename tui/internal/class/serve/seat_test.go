package serve

import (
	"io"
	"testing"
)

func TestStudentsGetColours(t *testing.T) {
	for term, want := range map[string]bool{"xterm": true, "dumb": false} {
		if got := themeFor(term, io.Discard).Bad.Render("x"); (got != "x") != want {
			t.Errorf("%s: text = %q, want colour: %v", term, got, want)
		}
	}
}
