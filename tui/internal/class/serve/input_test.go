package serve

import (
	"strings"
	"testing"
)

func TestLongPasteIsRefused(t *testing.T) {
	anna := newClass(t, nil).openTerminal("anna")
	anna.waitForText("anna typed []")
	anna.press("\x1b[200~" + strings.Repeat("x", maxPasteBytes+1000) + "\x1b[201~")
	anna.waitForText("more than 256 kB")
	anna.press("\x03y") // ctrl+c closes the message
	anna.waitForText("anna typed [y]")
}

func TestBurstOfMouseEventsTypesNothing(t *testing.T) {
	anna := newClass(t, nil).openTerminal("anna")
	anna.waitForText("anna typed []")
	anna.press(strings.Repeat("\x1b[<65;30;20M", 500) + "\x1b[<65;3")
	anna.press("0;20M主"[:6])
	anna.press("主"[1:])
	anna.waitForText("anna typed [主]")
}
