package serve

import (
	"slices"
	"strings"
	"testing"
)

func TestPasteArrivesWholeOrNotAtAll(t *testing.T) {
	long := strings.Repeat("x", maxPasteBytes)
	paste := func(text string) string { return pasteStart + text + pasteEnd }
	for name, c := range map[string]struct {
		typed, want string
		refusals    int
	}{
		"typed":          {"\x1b" + long + long, "\x1b" + long + long, 0},
		"longest":        {"a" + paste(long) + "b", "a" + paste(long) + "b", 0},
		"too long":       {"a" + paste(long+"\n") + "b", "a" + paste("") + "b", 1},
		"far too long":   {paste(long+long+long) + paste("a"), paste("") + paste("a"), 1},
		"without an end": {paste("a") + pasteStart + "FLUSHALL\n", paste("a") + pasteStart, 0},
	} {
		for _, size := range []int{5, readBufferSize} { // 5 splits every mark
			var p pasteBuffer
			var got []byte
			refusals := 0
			for piece := range slices.Chunk([]byte(c.typed), size) {
				pass, refused := p.filter(piece)
				if got = append(got, pass...); refused {
					refusals++
				}
			}
			if string(got) != c.want || refusals != c.refusals {
				t.Errorf("%s, in pieces of %d: got %d bytes %.40q and %d refusals, want %d bytes and %d", name, size, len(got), got, refusals, len(c.want), c.refusals)
			}
		}
	}
}

func TestLongPasteIsRefused(t *testing.T) {
	anna := newClass(t, nil).openTerminal("anna")
	anna.waitForText("anna typed []")
	anna.press(pasteStart + strings.Repeat("x", maxPasteBytes+1000) + pasteEnd)
	anna.waitForText("more than 256 kB")
	anna.press("\x03y") // ctrl+c closes the message
	anna.waitForText("anna typed [y]")
}
