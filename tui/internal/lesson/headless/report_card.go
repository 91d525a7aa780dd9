package headless

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/resp"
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

	Delay       *float64 `json:"delay_seconds"` // of the program after Redis
	Ignored     []string `json:"ignored,omitempty"`
	Stuck       []string `json:"stuck,omitempty"`
	Facts       []string `json:"facts,omitempty"`
	Plays       int      `json:"plays"`
	FailedPlays int      `json:"failed_plays"`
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
			Watched: words(r.Watched), Unwatched: words(r.Unwatched), Codes: r.Codes, Reasons: words(r.Reasons), Advice: words(r.Advice),
			Ignored: words(r.Ignored), Stuck: words(r.Stuck), Facts: words(r.Facts), Plays: r.Plays, FailedPlays: r.FailedPlays}
		if r.ProgramBack >= 0 {
			row.Delay = seconds(r.Delay())
		}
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

// Print prints what the program does, the table, what was seen in the rows that didn't pass, and the advice.
func (c ReportCard) Print(w io.Writer) {
	var text strings.Builder
	c.print(&text)
	_, _ = fmt.Fprint(w, resp.EscapeControls(text.String()))
}

func (c ReportCard) print(w io.Writer) {
	c.printLearned(w)
	c.printTable(w)
	counts := map[verdict.Verdict]int{}
	for i, r := range c.Rows {
		counts[r.Verdict] += min(i, 1) // the first row has no fault
	}
	for _, group := range c.alikeRows() {
		c.printFindings(w, group[0], group[1:])
	}
	printPoints(w, say.Sprintf(c.lang, "What to try:", "可以尝试："), c.advice())
	fmt.Fprintln(w, say.Sprintf(c.lang, "\nVerdict: %s. The program passed %d of %d failures; not judged: %d.",
		"\n结论：%s。%[3]d 种故障中，程序通过了 %[2]d 种；无法判定 %[4]d 种。",
		c.Verdict.In(c.lang), counts[verdict.Passed], len(c.Rows)-1, counts[verdict.NotJudged]))
	if r := slices.MaxFunc(c.Rows, func(a, b CardRow) int { return cmp.Compare(a.delay(), b.delay()) }); r.isLate() && r.Verdict == verdict.Passed {
		fmt.Fprintln(w, say.Sprintf(c.lang, "After %s, it took %.0f s longer than Redis. --max-delay limits that.",
			"在 %s 之后，程序比 Redis 晚 %.0f 秒才恢复。可用 --max-delay 限制这个延迟。", r.Name, r.delay()))
	}
	fmt.Fprintln(w, say.Sprintf(c.lang, "A drill doesn't look for lost or repeated writes: redislab explore does.", "演练不检查写入是否丢失或重复：请使用 redislab explore。"))
}

// advice returns each piece of advice once, with the rows that it is for.
func (c ReportCard) advice() (points []string) {
	for _, r := range c.Rows {
		for _, text := range r.Advice {
			rows := slices.DeleteFunc(slices.Clone(c.Rows), func(o CardRow) bool { return !slices.Contains(o.Advice, text) })
			points = append(points, say.Sprintf(c.lang, "For %s: %s", "针对 %s：%s", namesOfRows(rows), text))
		}
	}
	return points
}

func namesOfRows(rows []CardRow) string {
	var names []string
	for _, r := range rows {
		names = append(names, r.Name)
	}
	return strings.Join(names, ", ")
}

// printLearned prints the activities of the first row that has any. Other copies of the program differ only in random names.
func (c ReportCard) printLearned(w io.Writer) {
	i := slices.IndexFunc(c.Rows, func(r CardRow) bool { return len(r.Watched)+len(r.Unwatched)+len(r.Ignored) > 0 })
	if i < 0 {
		return
	}
	list := func(title string, names []string, limit int) {
		if len(names) > limit {
			names = append(slices.Clone(names[:limit]), "… (--json)")
		}
		if len(names) > 0 {
			fmt.Fprintf(w, "\n%s\n  %s\n", title, strings.Join(fillLines(names), "\n  "))
		}
	}
	list(say.Sprintf(c.lang, "The program does this regularly, so the drill has watched it:", "程序规律地执行以下活动，演练观察了它们："), c.Rows[i].Watched, 5*maxCardPoints)
	list(say.Sprintf(c.lang, "Not watched, since it is rare or ends by itself (see --warm-up and --require):", "以下活动太少或会自行结束，未予观察（参见 --warm-up 和 --require）："),
		c.Rows[i].Unwatched, maxCardPoints)
	list(say.Sprintf(c.lang, "Ignored:", "已忽略："), c.Rows[i].Ignored, maxCardPoints)
}

// fillLines joins names to lines, and breaks none of them.
func fillLines(names []string) (lines []string) {
	for i, name := range names {
		if i < len(names)-1 {
			name += ","
		}
		if last := len(lines) - 1; last >= 0 && ansi.StringWidth(lines[last]+name) < cardWidth {
			lines[last] += " " + name
		} else {
			lines = append(lines, name)
		}
	}
	return lines
}

// isLike reports whether two rows have ended in the same way, whatever their times.
func (r CardRow) isLike(o CardRow) bool {
	if r.Verdict != verdict.Failed {
		return o.Verdict == r.Verdict && slices.Equal(o.Reasons, r.Reasons)
	}
	failure := func(r CardRow) string { return strings.TrimRight(r.Name, "-0123456789") } // on another shard, other keys are stuck
	isSameLoss := slices.Equal(o.Stuck, r.Stuck) || failure(o) == failure(r) || slices.Contains(r.Codes, "exited")
	return o.Verdict == r.Verdict && slices.Equal(o.Codes, r.Codes) && isSameLoss
}

func (c ReportCard) alikeRows() (groups [][]CardRow) {
	for _, r := range c.Rows {
		if i := slices.IndexFunc(groups, func(g []CardRow) bool { return slices.ContainsFunc(g, r.isLike) }); i >= 0 {
			groups[i] = append(groups[i], r)
		} else {
			groups = append(groups, []CardRow{r})
		}
	}
	return groups
}

// printFindings prints a row's facts and reasons, and names the rows that are like it.
func (c ReportCard) printFindings(w io.Writer, r CardRow, others []CardRow) {
	title := r.Name + ":"
	if len(others) > 0 {
		title = wrapPoint(say.Sprintf(c.lang, "%s (likewise %s):", "%s（%s 与此类似）：", r.Name, namesOfRows(others)))
	}
	printPoints(w, title, slices.Concat(r.Facts, r.Reasons))
	if lines := strings.Split(r.Output, "\n"); r.Output != "" {
		for _, line := range slices.Compact(lines[max(0, len(lines)-4):]) {
			fmt.Fprintln(w, "    | "+ansi.Truncate(ansi.Strip(line), 2*cardWidth, "…"))
		}
	}
}

// lateSeconds is the delay from which the report points to it.
const lateSeconds = 10

func (r CardRow) delay() float64 {
	if r.Delay == nil {
		return 0
	}
	return *r.Delay
}

func (r CardRow) isLate() bool { return r.delay() >= lateSeconds || slices.Contains(r.Codes, "slow") }

func (c ReportCard) printTable(w io.Writer) {
	pad := func(s string, width int) string { return s + strings.Repeat(" ", max(1, width-ansi.StringWidth(s))) }
	line := func(name, title, redis, program string) {
		fmt.Fprintln(w, pad(name, 12)+pad(title, 33)+pad(redis, 11)+program)
	}
	fmt.Fprintln(w)
	line(say.Sprintf(c.lang, "failure", "故障"), "", say.Sprintf(c.lang, "Redis back", "Redis 恢复"), say.Sprintf(c.lang, "program back", "程序恢复"))
	for i, r := range c.Rows {
		redis := "-"
		if r.RedisBack != nil && i > 0 {
			redis = fmt.Sprintf("%+5.1f s", *r.RedisBack)
		}
		program := c.resultOf(r)
		if i == 0 && r.Verdict == verdict.Passed {
			program = say.Sprintf(c.lang, "it keeps working", "持续工作")
		} else if r.Plays > 1 && r.FailedPlays > 0 {
			program += fmt.Sprintf(" (%d/%d)", r.FailedPlays, r.Plays)
		}
		line(r.Name, r.Title, redis, program)
	}
}

func (c ReportCard) resultOf(r CardRow) string {
	switch {
	case r.ProgramBack != nil && r.Verdict == verdict.Failed:
		return say.Sprintf(c.lang, "NO: %.1f s late", "否：晚 %.1f 秒", r.delay())
	case r.ProgramBack != nil && r.isLate():
		return say.Sprintf(c.lang, "%+5.1f s, %.0f s LATE", "%+5.1f s，晚 %.0f 秒", *r.ProgramBack, r.delay())
	case r.ProgramBack != nil:
		return fmt.Sprintf("%+5.1f s", *r.ProgramBack)
	case r.Verdict == verdict.Failed && slices.Contains(r.Codes, "exited"):
		return say.Sprintf(c.lang, "NO: it exited", "否：已退出")
	case r.Verdict == verdict.Failed:
		return say.Sprintf(c.lang, "NOT within %g s", "%g 秒内未恢复", c.Timeout)
	case slices.Contains(r.Codes, "overloaded"):
		return say.Sprintf(c.lang, "machine too busy", "机器过载")
	}
	return r.Verdict.In(c.lang)
}

const (
	cardWidth     = 76
	maxCardPoints = 12
)

// wrapPoint wraps and indents a text. It keeps names such as node-1 and --warm-up whole.
func wrapPoint(text string) string {
	const nonBreakingHyphen = "\u2011"
	text = ansi.Wrap(strings.ReplaceAll(text, "-", nonBreakingHyphen), cardWidth, "")
	return strings.NewReplacer(nonBreakingHyphen, "-", "\n", "\n    ").Replace(text)
}

// printPoints prints the distinct points under a title, or nothing if there are none.
func printPoints(w io.Writer, title string, points []string) {
	var shown []string
	for _, p := range points {
		if p = wrapPoint(p); !slices.Contains(shown, p) {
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
		text := strings.Join(slices.Concat(r.Reasons, r.Facts, r.Advice, r.Played, []string{r.Output}), "\n")
		cases = append(cases, Case{Name: r.Name, Verdict: r.Verdict, Text: text})
	}
	return cases
}
