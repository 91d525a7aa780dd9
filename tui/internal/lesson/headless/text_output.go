package headless

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
)

// lessonText formats the result of a lesson for people.
func lessonText(l LessonResult, lang kit.Lang) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s\n", l.name(), l.Title)
	for _, s := range l.Steps {
		if s.Reached && l.Status != "skipped" {
			stepText(&b, s, lang)
		}
	}
	return resp.EscapeControls(b.String()) + endingText(l, lang)
}

// endingText formats what follows a lesson's steps.
func endingText(l LessonResult, lang kit.Lang) string {
	if l.Status == "skipped" {
		return fmt.Sprintf("  %s%s\n", i18n.RunSkipped.In(lang), resp.EscapeControls(l.Error))
	}
	var b strings.Builder
	if l.Checks == 0 || l.File != "" {
		for _, name := range l.measureLabels {
			fmt.Fprintf(&b, "    %s: %s\n", name, l.Measures[name])
		}
	}
	for _, r := range l.Refused {
		fmt.Fprintf(&b, "  ! %s\n", r.text(lang))
	}
	for _, note := range l.scenarioNotes(lang) {
		fmt.Fprintf(&b, "  ! %s\n", note)
	}
	if l.Overload != nil {
		fmt.Fprintf(&b, "  ! %s\n", l.Overload.Note)
	}
	if l.Error != "" {
		label := i18n.RunError.In(lang)
		if l.wasInterrupted() {
			label = ""
		}
		fmt.Fprintf(&b, "  %s%s\n", label, strings.ReplaceAll(l.Error, "\n", "\n    "))
	}
	if l.wasReplayed() {
		b.WriteString(say.Sprintf(lang, "  replayed in %.1fs\n", "  重放完成，用时 %.1f 秒\n", l.Seconds))
		return resp.EscapeControls(b.String())
	}
	fmt.Fprintf(&b, "  "+i18n.RunLessonResultFmt.For(l.Checks).In(lang)+"\n", l.Verdict.In(lang), l.Passed, l.Checks, l.Seconds)
	return resp.EscapeControls(b.String())
}

func stepText(b *strings.Builder, s StepResult, lang i18n.Lang) {
	fmt.Fprintf(b, "  %s\n", s.Name)
	if s.Unsolved != "" {
		fmt.Fprintf(b, "    "+i18n.RunChecksBeforeSolving.In(lang)+"\n", s.Unsolved)
	}
	for _, line := range s.Typed {
		fmt.Fprintf(b, "    %s\n", line)
	}
	for _, line := range s.Messages {
		fmt.Fprintf(b, "      %s\n", line)
	}
	for _, c := range s.Checks {
		mark, seen, expected := c.texts(lang)
		fmt.Fprintf(b, "    %s %s", mark, c.Name)
		if seen != "" {
			fmt.Fprintf(b, " — %s", seen)
		}
		b.WriteByte('\n')
		if expected != "" {
			fmt.Fprintf(b, "      %s\n", expected)
		}
	}
	if s.Answer != "" {
		fmt.Fprintf(b, "    "+i18n.RunPredictionAnswer.In(lang)+"\n", s.Answer)
	}
}

// texts returns a check's mark, what it saw and what it expected. The last two may be empty.
func (c CheckResult) texts(lang i18n.Lang) (mark, seen, expected string) {
	mark, lead := "✓", i18n.RunGot.In(lang)
	switch c.Verdict {
	case verdict.Failed:
		mark = "✗"
	case verdict.NotJudged:
		mark, lead = "?", say.Sprintf(lang, "not judged: ", "无法判定：")
	}
	if c.Seen != "" {
		seen = lead + strings.Join(strings.Fields(resp.EscapeControls(c.Seen)), " ")
	}
	if c.Awaited != "" && c.Awaited != c.Name {
		expected = i18n.RunExpected.In(lang) + c.Awaited
	}
	return mark, seen, expected
}

// PrintSummary prints the last line of a run.
func PrintSummary(w io.Writer, s Summary, lang kit.Lang) {
	word := i18n.RunOK.In(lang)
	hasScenarios := slices.ContainsFunc(s.Lessons, func(l LessonResult) bool { return l.File != "" })
	if s.interrupted {
		word = say.Sprintf(lang, "INTERRUPTED", "已中断")
	} else if !s.OK && hasScenarios && s.Verdict == verdict.NotJudged {
		word = say.Sprintf(lang, "NOT JUDGED", "无法判定")
	} else if !s.OK {
		word = i18n.RunNotOK.In(lang)
	} else if slices.ContainsFunc(s.Lessons, LessonResult.missedScenario) {
		word = say.Sprintf(lang, "finished, but the command ended before the scenario", "已完成，但命令比场景先结束")
	} else if s.Refused > 0 {
		word = say.Sprintf(lang, "finished with refused commands (%d)", "已完成，但有 %d 条命令被拒绝", s.Refused)
	} else if !slices.ContainsFunc(s.Lessons, func(l LessonResult) bool { return !l.wasReplayed() }) {
		word = say.Sprintf(lang, "finished, but nothing was checked", "已完成，但没有检查任何内容")
	}
	where := s.Backend
	if s.Server != "" {
		where += " (" + s.Server + ")"
	}
	if hasScenarios {
		for _, series := range s.Series {
			fmt.Fprintln(w, series.text(lang))
		}
		last := say.Sprintf(lang, "%s: on %s: %s; checks %d/%d; %.1fs", "%s：后端 %s，%s；检查 %d/%d；%.1f 秒",
			word, where, s.verdictCounts().In(lang), s.Score.Passed, s.Score.Total, s.Seconds)
		_, _ = fmt.Fprintln(w, last) // the exit status still has the result
		return
	}
	if slices.ContainsFunc(s.Lessons, LessonResult.wasInterrupted) { // only the JSON counts that lesson as failed
		s.Failed--
	}
	fmt.Fprintf(w, i18n.RunSummary.For(s.Passed).In(lang)+"\n",
		word, s.Mode, where, s.Passed, s.Failed, s.Skipped, s.Score.Passed, s.Score.Total, s.Seconds)
}

// verdictCounts says how the scenarios and lessons have ended.
func (s Summary) verdictCounts() say.Text {
	counts, replays, skips := map[verdict.Verdict]int{}, 0, 0
	for _, l := range s.Lessons {
		switch {
		case l.wasReplayed():
			replays++
		case l.Status == "skipped":
			skips++
		default:
			counts[l.Verdict]++
		}
	}
	text := say.Textf("%d passed, %d failed, %d not judged", "%d 个通过，%d 个未通过，%d 个无法判定",
		counts[verdict.Passed], counts[verdict.Failed], counts[verdict.NotJudged])
	if replays > 0 {
		text = say.Textf("%s, %d replayed", "%s，%d 个仅重放", text, replays)
	}
	if skips > 0 {
		text = say.Textf("%s, %d skipped", "%s，%d 个跳过", text, skips)
	}
	return text
}
