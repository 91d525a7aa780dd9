package console

import (
	"strings"
	"testing"
)

func TestPastedLineIsNotCut(t *testing.T) {
	m := Model{input: newInput(), texts: Words{TooLong: "too long"}}
	m.SetSize(80, 10)
	m, cmd := m.paste("SET k " + strings.Repeat("x", maxInputLen) + "\n")
	if cmd != nil || m.Line() != "" || len(m.outputLines) != 1 || m.outputLines[0] != "too long" {
		t.Errorf("input = %.20q, output = %.20q; want only the refusal", m.Line(), m.outputLines)
	}
}
