package console

import (
	"strings"
	"testing"

	"redislab/tui/internal/ui/i18n"
)

func TestPastedLineIsNotCut(t *testing.T) {
	m := testModel(nil)
	m, cmd := m.paste("SET k " + strings.Repeat("x", maxInputLen) + "\n")
	if cmd != nil || m.Line() != "" || len(m.outputLines()) != 1 || m.outputLines()[0] != i18n.ConsolePasteTooLong.En {
		t.Errorf("input = %.20q, output = %.20q; want only the refusal", m.Line(), m.outputLines())
	}
}
