package console

import (
	"strings"
	"testing"
)

func TestPastedLineIsNotCut(t *testing.T) {
	m := Model{input: newInput(), words: Words{TooLong: "too long"}}
	m.SetSize(80, 10)
	m, cmd := m.paste("SET k " + strings.Repeat("x", maxInputLen) + "\n")
	if cmd != nil || m.Line() != "" || len(m.lines) != 1 || m.lines[0] != "too long" {
		t.Errorf("input = %.20q, output = %.20q; want only the refusal", m.Line(), m.lines)
	}
}
