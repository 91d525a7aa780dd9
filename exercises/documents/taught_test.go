package documents_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
)

// A task asks only for what its route has taught, or what its own text says. The text of a diagnosis names no repair,
// so it doesn't count.
func TestTasksNeedOnlyWhatWasTaught(t *testing.T) {
	for _, route := range walkthrough.Routes() {
		for _, lang := range kit.Langs() {
			taught := ""
			for _, ex := range exercises.Pick(exercises.All(), route.Lessons()) {
				for _, step := range ex.Steps {
					taught += textOf(t, ex, step, lang) + linesOf(step.Commands, step.Look)
				}
				for draw, form := range ex.Tasks {
					known := taught
					if len(ex.Tasks) == 1 {
						known += textOf(t, ex.WithTask(uint(draw)), form, lang)
					}
					for _, term := range untaught(form.Commands, known) {
						t.Errorf("%s, %s, %s: the solution needs %q, which no earlier text has", ex.ID, form.Name, lang, term)
					}
				}
			}
		}
	}
}

func textOf(t *testing.T, ex kit.Exercise, step kit.Step, lang kit.Lang) string {
	page, err := ex.Page(lang)
	if err != nil {
		t.Fatal(err)
	}
	text := page.Steps[step.Name].Body + "\n"
	if step.Question != nil {
		text += step.Question.Explain.In(lang) + "\n"
	}
	return text
}

func linesOf(lists ...[]kit.Cmd) (text string) {
	for _, c := range slices.Concat(lists...) {
		text += c.Line + "\n"
	}
	return text
}

func untaught(solution []kit.Cmd, known string) (missing []string) {
	for _, c := range solution {
		for _, term := range termsOf(c.Line) {
			isWhole := regexp.MustCompile(`(?i)(^|[^a-z-])` + regexp.QuoteMeta(term) + `($|[^a-z-])`)
			if !isWhole.MatchString(known) && !slices.Contains(missing, term) {
				missing = append(missing, term)
			}
		}
	}
	return missing
}

// cliPrefix matches what stands before a command: a loop, or redis-cli with its options.
var cliPrefix = regexp.MustCompile(`^for .*; do |^redis-cli( -c)? -p \S+( -a \S+)? `)

// termsOf returns the command of a line with its subcommand, and the setting or the mode that it names.
func termsOf(line string) []string {
	words := strings.Fields(strings.ReplaceAll(cliPrefix.ReplaceAllString(line, ""), `"`, ""))
	switch words[0] {
	case "wait": // the learner just waits
		return nil
	case "echo":
		if words[1] == "sentinel" {
			return []string{"echo", "sentinel " + words[2]}
		}
		return words[:2]
	case "config", "cluster", "sentinel", "client", "redis-cli":
	default:
		return words[:1]
	}
	command := words[0] + " " + words[1]
	detailAt := map[string]int{"config set": 2, "sentinel set": 3, "cluster setslot": 3, "cluster failover": 2}
	if i, ok := detailAt[command]; ok && i < len(words) {
		return []string{command, words[i]}
	}
	return []string{command}
}
