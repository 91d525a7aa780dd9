package headless

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// ReportCard is the result of a drill, in one language.
type ReportCard struct {
	Verdict  verdict.Verdict `json:"verdict"`
	Topology string          `json:"topology"`
	Timeout  float64         `json:"timeout_seconds"`
	Rows     []CardRow       `json:"rows"`
	lang     say.Lang
}

// CardRow is an [explore.DrillRow] in words.
type CardRow struct {
	Name        string          `json:"name"`
	Title       string          `json:"title"`
	Verdict     verdict.Verdict `json:"verdict"`
	RedisBack   *float64        `json:"redis_back_seconds"`
	ProgramBack *float64        `json:"program_back_seconds"`
	Played      []string        `json:"played,omitempty"`
	Watched     []string        `json:"watched,omitempty"`
	Unwatched   []string        `json:"unwatched,omitempty"`
	Codes       []string        `json:"codes,omitempty"`
	Reasons     []string        `json:"reasons,omitempty"`
	Advice      []string        `json:"advice,omitempty"`
	Output      string          `json:"output,omitempty"` // unless the row has passed
}

// NewReportCard words the rows of a drill. hide removes passwords from a text.
func NewReportCard(topology string, timeout time.Duration, rows []explore.DrillRow, lang say.Lang, hide func(string) string) ReportCard {
	words := func(texts []say.Text) (list []string) {
		for _, t := range texts {
			list = append(list, hide(t.In(lang)))
		}
		return list
	}
	seconds := func(d time.Duration) *float64 {
		if d < 0 {
			return nil
		}
		return new(float64(d.Round(100*time.Millisecond).Milliseconds()) / 1000)
	}
	c := ReportCard{Topology: topology, Timeout: timeout.Seconds(), lang: lang}
	var verdicts []verdict.Verdict
	for _, r := range rows {
		row := CardRow{Name: r.Name, Title: r.Title.In(lang), Verdict: r.Verdict, RedisBack: seconds(r.RedisBack), ProgramBack: seconds(r.ProgramBack),
			Watched: words(r.Watched), Unwatched: words(r.Unwatched), Codes: r.Codes, Reasons: words(r.Reasons), Advice: words(r.Advice)}
		for _, line := range r.Lines {
			row.Played = append(row.Played, strings.TrimPrefix("@"+line.Node+" "+line.Line, "@ "))
		}
		if r.Verdict != verdict.Passed {
			row.Output = hide(r.Output)
		}
		c.Rows, verdicts = append(c.Rows, row), append(verdicts, r.Verdict)
	}
	c.Verdict = verdict.All(verdicts...)
	return c
}

// Print prints the table, the reasons and the advice.
func (c ReportCard) Print(w io.Writer) {
	c.printTable(w)
	var advice, watched, unwatched []string
	counts := map[verdict.Verdict]int{}
	for i, r := range c.Rows {
		counts[r.Verdict] += min(i, 1) // the first row has no fault
		advice = append(advice, r.Advice...)
		if len(watched) == 0 { // other copies differ only in random names
			watched, unwatched = r.Watched, r.Unwatched
		}
		isAlike := func(o CardRow) bool { return slices.Equal(o.Reasons, r.Reasons) }
		if slices.ContainsFunc(c.Rows[:i], isAlike) {
			continue
		}
		var names []string
		for _, o := range c.Rows {
			if isAlike(o) {
				names = append(names, o.Name)
			}
		}
		printPoints(w, strings.Join(names, ", ")+":", r.Reasons)
		if lines := strings.Split(r.Output, "\n"); r.Output != "" {
			for _, line := range slices.Compact(lines[max(0, len(lines)-4):]) {
				fmt.Fprintln(w, "    | "+ansi.Truncate(ansi.Strip(line), 2*cardWidth, "…"))
			}
		}
	}
	printPoints(w, say.Sprintf(c.lang, "What to try:", "可以尝试："), advice)
	printPoints(w, say.Sprintf(c.lang, "The drill has watched:", "演练观察了："), watched)
	printPoints(w, say.Sprintf(c.lang, "Too rare to watch (a longer --warm-up may help):", "出现太少，未能观察（可增大 --warm-up）："), unwatched)
	fmt.Fprintln(w, say.Sprintf(c.lang, "\nVerdict: %s. The program came back after %d of %d failures; not judged: %d.\nA drill doesn't look for lost or repeated writes: redislab explore does.",
		"\n结论：%s。%[3]d 种故障中，程序在 %[2]d 种之后恢复；无法判定 %[4]d 种。\n演练不检查写入是否丢失或重复：请使用 redislab explore。",
		c.Verdict.In(c.lang), counts[verdict.Passed], len(c.Rows)-1, counts[verdict.NotJudged]))
}

func (c ReportCard) printTable(w io.Writer) {
	pad := func(s string, width int) string { return s + strings.Repeat(" ", max(1, width-ansi.StringWidth(s))) }
	line := func(name, title, redis, program string) {
		fmt.Fprintln(w, pad(name, 13)+pad(title, 34)+pad(redis, 12)+program)
	}
	fmt.Fprintln(w)
	line(say.Sprintf(c.lang, "failure", "故障"), "", say.Sprintf(c.lang, "Redis back", "Redis 恢复"), say.Sprintf(c.lang, "program back", "程序恢复"))
	for _, r := range c.Rows {
		redis, program := "-", r.Verdict.In(c.lang)
		if r.RedisBack != nil {
			redis = fmt.Sprintf("%+5.1f s", *r.RedisBack)
		}
		switch {
		case r.ProgramBack != nil:
			program = fmt.Sprintf("%+5.1f s", *r.ProgramBack)
		case r.Verdict == verdict.Failed && slices.Contains(r.Codes, "exited"):
			program = say.Sprintf(c.lang, "NO: it exited", "否：已退出")
		case r.Verdict == verdict.Failed:
			program = say.Sprintf(c.lang, "NOT within %g s", "%g 秒内未恢复", c.Timeout)
		}
		line(r.Name, r.Title, redis, program)
	}
}

const (
	cardWidth     = 76
	maxCardPoints = 12
)

// printPoints prints the distinct points under a title, or nothing if there are none.
func printPoints(w io.Writer, title string, points []string) {
	var shown []string
	for _, p := range points {
		if p = strings.ReplaceAll(ansi.Wrap(p, cardWidth, ""), "\n", "\n    "); !slices.Contains(shown, p) {
			shown = append(shown, p)
		}
	}
	if len(shown) > maxCardPoints {
		shown = append(shown[:maxCardPoints], "… (--json)")
	}
	if len(shown) > 0 {
		fmt.Fprintf(w, "\n%s\n  - %s\n", title, strings.Join(shown, "\n  - "))
	}
}

// Cases returns the rows for [PrintJUnitCases].
func (c ReportCard) Cases() (cases []Case) {
	for _, r := range c.Rows {
		text := strings.Join(slices.Concat(r.Reasons, r.Advice, r.Played, []string{r.Output}), "\n")
		cases = append(cases, Case{Name: r.Name, Verdict: r.Verdict, Text: text})
	}
	return cases
}
