package console

import (
	"strings"
	"testing"
)

func TestPastedLineIsNotCut(t *testing.T) {
	m := testModel(nil)
	m.SetWords(Words{TooLong: "too long"})
	m, cmd := m.paste("SET k " + strings.Repeat("x", maxInputLen) + "\n")
	if cmd != nil || m.Line() != "" || len(m.outputLines()) != 1 || m.outputLines()[0] != "too long" {
		t.Errorf("input = %.20q, output = %.20q; want only the refusal", m.Line(), m.outputLines())
	}
}
