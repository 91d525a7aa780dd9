package kit

import (
	"fmt"
	"io"
	"strings"
)

// printLesson prints a lesson's commands and checks in the layout of redislab run.
func printLesson(w io.Writer, ex Exercise, rep Report, typed typedLines, withReplies bool) {
	text := fmt.Sprintf("%s  %s\n", ex.ID, ex.Title.En)
	for i, step := range ex.Steps {
		if i >= len(rep.Steps) && len(typed[step.Name]) == 0 {
			continue
		}
		text += "  " + step.Name + "\n"
		for _, line := range typed[step.Name] {
			text += "    " + line.Cmd.Echo() + "\n"
			if withReplies {
				text += "      " + strings.ReplaceAll(strings.TrimSpace(line.Reply), "\n", "\n      ") + "\n"
			}
		}
		if i < len(rep.Steps) {
			text += checkLines(rep.Steps[i])
		}
		for _, m := range rep.Measures {
			if m.Step == step.Name {
				text += "    " + m.Name.En + ": " + m.Value + "\n"
			}
		}
	}
	_, _ = io.WriteString(w, text) // a test's output can't fail
}

func checkLines(step StepReport) (text string) {
	for _, line := range step.Messages.Texts(En) {
		text += "      " + line + "\n"
	}
	for _, res := range step.Results {
		line := "    ✓ " + res.Check
		if !res.OK {
			line = "    ✗ " + res.Check
		}
		if res.Seen != "" {
			line += " — saw: " + strings.Join(strings.Fields(res.Seen), " ")
		}
		text += line + "\n"
		if !res.OK && res.Awaited != res.Check {
			text += "      expected: " + res.Awaited + "\n"
		}
	}
	if step.Outcome != nil {
		text += "    answer: " + step.Outcome.Choice + "\n"
	}
	return text
}
