package headless

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
)

// lessonText formats the result of a lesson for people.
func lessonText(l Lesson, lang kit.Lang) string {
	words := i18n.For(lang)
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s\n", l.ID, l.Title)
	if l.Status == "skipped" {
		fmt.Fprintf(&b, "  %s%s\n", words.RunSkipped, l.Error)
		return b.String()
	}
	for _, s := range l.Steps {
		if s.Reached {
			stepText(&b, s, words)
		}
	}
	if l.Checks == 0 { // a scenario has no checks, only measured values
		for _, name := range slices.Sorted(maps.Keys(l.Measures)) {
			fmt.Fprintf(&b, "    %s: %s\n", name, l.Measures[name])
		}
	}
	for _, r := range l.Refused {
		fmt.Fprintf(&b, "  ! %s\n", r.text(lang))
	}
	status := words.RunPassed
	if l.Status != "passed" {
		status = words.RunFailed
	}
	if l.Error != "" {
		fmt.Fprintf(&b, "  %s%s\n", words.RunError, strings.ReplaceAll(l.Error, "\n", "\n    "))
	}
	fmt.Fprintf(&b, "  "+words.RunLesson+"\n", status, l.Passed, l.Checks, l.Seconds)
	return b.String()
}

func stepText(b *strings.Builder, s Step, words *i18n.Strings) {
	fmt.Fprintf(b, "  %s\n", s.Name)
	if s.Unsolved != "" {
		fmt.Fprintf(b, "    "+words.RunUnsolved+"\n", s.Unsolved)
	}
	for _, line := range s.Typed {
		fmt.Fprintf(b, "    %s\n", line)
	}
	for _, c := range s.Checks {
		mark := "✓"
		if !c.OK {
			mark = "✗"
		}
		fmt.Fprintf(b, "    %s %s", mark, c.Name)
		if c.Seen != "" {
			fmt.Fprintf(b, " — %s%s", words.RunSaw, strings.Join(strings.Fields(c.Seen), " "))
		}
		b.WriteByte('\n')
		if c.Awaited != "" && c.Awaited != c.Name {
			fmt.Fprintf(b, "      %s%s\n", words.RunAwaited, c.Awaited)
		}
	}
	if s.Answer != "" {
		fmt.Fprintf(b, "    "+words.RunAnswer+"\n", s.Answer)
	}
}

// PrintSummary prints the last line of a run.
func PrintSummary(w io.Writer, s Summary, l kit.Lang) {
	words := i18n.For(l)
	word := words.RunOK
	if !s.OK {
		word = words.RunNotOK
	} else if s.Refused > 0 {
		word = say.Sprintf(say.Lang(l), "finished with refused commands (%d)", "已完成，但有 %d 条命令被拒绝", s.Refused)
	}
	where := s.Backend
	if s.Server != "" {
		where += " (" + s.Server + ")"
	}
	fmt.Fprintf(w, words.RunSummary+"\n",
		word, s.Mode, where, s.Passed, s.Failed, s.Skipped, s.Score.Passed, s.Score.Total, s.Seconds)
}

// PrintJSON prints the whole summary.
func PrintJSON(w io.Writer, s Summary) error { return printJSON(w, s) }
