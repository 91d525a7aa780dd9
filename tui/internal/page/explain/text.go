// Package explain shows the reports of `explain` and `whatif`, with the lab's own pictures, as text or as an HTML page.
//
//	err := explain.Page{Report: report, Lang: say.En, Width: 100}.WriteText(os.Stdout, theme)
package explain

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Page is a report and how to show it.
type Page struct {
	Report  *evidence.Report
	Lang    say.Lang
	Width   int  // of pictures and sentences; quotes are never wrapped
	IsBrief bool // show only what is wrong and its repair, and a line for each of the latest other findings
	All     bool // show the whole timeline and every failover, however many

	index *nodeIndex
}

// How much is shown without All. The latest are kept.
const (
	maxEntries   = 60
	maxFailovers = 10
	maxDrawn     = 60 // nodes in the picture
)

// section is a part of the page. Text and HTML show the same sections, and leave out those without blocks.
type section struct {
	Title  string
	Blocks []block
}

// block has one or more of these parts, in this order.
type block struct {
	Heading  string
	IsBad    bool
	Picture  []string
	Rows     [][]string
	Quotes   []evidence.Quote
	Symptoms []block // with a heading and quotes
	Steps    []step
	Notes    []string
	Items    []string // only on a brief page, which is text
}

func (p Page) say(en, zh string, args ...any) string { return say.Sprintf(p.Lang, en, zh, args...) }

// sections begins with the conclusions, and ends with the details.
func (p Page) sections(t *widget.Theme) []section {
	if p.IsBrief {
		return p.briefSections()
	}
	return append(p.conclusions(), []section{
		{p.say("Failovers", "故障转移"), p.failovers(t)},
		{p.say("Nodes, as last seen", "节点（最后已知的状态）"), p.nodes(t)},
		{p.say("Timeline", "时间线"), p.timeline()},
		{p.say("Unknown", "未知"), p.unknowns(false)},
		{p.say("Input", "输入"), p.input()},
	}...)
}

// latest returns the last n items, and a block that says how many are left out.
func latest[T any](p Page, items []T, n int) ([]T, []block) {
	if p.All || len(items) <= n {
		return items, nil
	}
	return items[len(items)-n:], []block{{Notes: []string{p.say("Earlier ones left out: %d. --all shows them.", "已略去较早的 %d 条，加 --all 可全部显示。", len(items)-n)}}}
}

func (p Page) failovers(t *widget.Theme) []block {
	list, blocks := latest(p, p.Report.Failovers, maxFailovers)
	for _, f := range list {
		b := block{Heading: p.outcome(f), IsBad: f.Outcome == evidence.Blocked || f.Outcome == evidence.Unknown, Quotes: f.NoMasterEvidence}
		if p.isTimed(f) {
			stages, v := p.lanesOf(f, f.Lanes)
			width := p.Width - 2
			for _, n := range v.Nodes { // a row can have two names, and addresses that are cut short all look alike
				width = max(width, 70+2*widget.Width(n.ID))
			}
			b.Heading = formatTime(f.Stages[0].At) + " " + b.Heading
			b.Picture = lanes.DrawWithoutClients(stages, v, t, p.Lang, width)[1:] // the heading replaces the title
		}
		if !strings.Contains(strings.Join(b.Picture, ""), "+") { // no stage has a column, so it shows no times
			b.Picture = nil
		}
		switch {
		case f.NoMaster > 0:
			b.Notes = append(b.Notes, p.say("Between these lines, writes had no master for at least %.1f s.", "在这两行之间，至少有 %.1f 秒没有可写的主节点。", f.NoMaster.Seconds()))
		case f.Outcome == evidence.Replaced && !f.Manual:
			b.Notes = append(b.Notes, p.say("How long writes had no master is unknown.", "没有可写主节点的时长未知。"))
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// isTimed reports whether a failover has stages, and all their lines have a time.
func (p Page) isTimed(f evidence.Failover) bool {
	isUntimed := func(s view.Stage) bool { return p.Report.Timeline[s.Seq-1].Untimed }
	return len(f.Stages) > 0 && !slices.ContainsFunc(f.Lanes.Stages, isUntimed)
}

// withoutRepeats keeps the last few aborts of a failover that was tried again and again: the picture has a note for each.
func withoutRepeats(f view.Failover) view.Failover {
	f.Stages = slices.Clone(f.Stages)
	for i, aborts := len(f.Stages)-1, 0; i >= 0; i-- {
		if s := &f.Stages[i]; s.Name == view.StageAbort {
			if aborts++; aborts > 3 {
				s.Name = ""
			}
		}
	}
	return f
}

// outcome says how a failover ended.
func (p Page) outcome(f evidence.Failover) string {
	heading := p.title(f.Old)
	if !isUnnamed(f.Name) {
		heading = f.Name + ": " + heading
	}
	rule := cmp.Or(i18n.FailoverRuleNames[string(f.Rule)].In(p.Lang), p.say("promotion timed out", "提升超时"))
	switch f.Outcome {
	case evidence.Replaced:
		heading += p.say(" was replaced by %s", " 被 %s 接替", p.title(f.New))
	case evidence.Recovered:
		heading += p.say(" was considered down, and came back without a failover", " 曾被认为下线，后来恢复，没有发生故障转移")
	case evidence.Blocked:
		return heading + p.say(" was not replaced (%s)", " 没有被接替（%s）", rule)
	default:
		heading += p.say(": the outcome is unknown", "：结果未知")
	}
	if f.Manual {
		heading += p.say(" (manual failover)", "（手动故障转移）")
	}
	if f.Rule != "" {
		heading += p.say(" (held up by: %s)", "（曾受阻于：%s）", rule)
	}
	return heading
}

func formatTime(t time.Time) string {
	if t.Year() == 0 {
		return t.Format("01-02 15:04:05.000")
	}
	return t.Format("2006-01-02 15:04:05.000")
}

// dateAndClock returns "" and dashes for an entry without a time.
func dateAndClock(e *evidence.Entry) (date, clock string) {
	if e.Untimed {
		return "", "--:--:--.---"
	}
	date, clock, _ = strings.Cut(formatTime(e.At), " ")
	return date, clock
}

// sketch draws the nodes. It draws nothing if it would have to cut a name: the table has them all.
func (p Page) sketch(t *widget.Theme) []string {
	v := p.Report.View
	if len(v.Nodes) > maxDrawn {
		return nil
	}
	v.Nodes = nil
	for i, n := range p.Report.View.Nodes {
		if p.Report.Nodes[i].IsRetired {
			continue
		}
		n.Addr = "" // it is the title
		v.Nodes = append(v.Nodes, p.titled(n))
	}
	for _, width := range []int{p.Width - 2, p.Width + 18, p.Width + 38} {
		lines := topo.Sketch(v, t, p.Lang, width, 8+len(v.Nodes))
		if !strings.Contains(strings.Join(lines, ""), "…") {
			return lines
		}
	}
	return nil
}

func (p Page) nodes(t *widget.Theme) []block {
	if len(p.Report.Nodes) == 0 {
		return nil
	}
	b := block{Picture: p.sketch(t)}
	for _, n := range p.Report.Nodes {
		var facts []string
		if n.IsDown {
			facts = append(facts, p.say("reported down", "被报告为下线"))
		}
		if len(n.Slots) > 0 {
			facts = append(facts, p.say("slots %s", "槽 %s", widget.Truncate(view.FormatSlots(n.Slots), 40)))
		}
		if n.ClockShift != 0 {
			facts = append(facts, p.say("another time zone: moved by %+g h", "时区不同：已平移 %+g 小时", n.ClockShift.Hours()))
		}
		var ids []string
		for _, id := range n.IDs {
			ids = append(ids, id[:min(8, len(id))])
		}
		aliases := slices.Compact(append([]string{n.Name}, n.Addrs...))
		aliases = slices.DeleteFunc(aliases, func(alias string) bool { return alias == n.String() })
		b.Rows = append(b.Rows, []string{p.title(n.Name), p.role(n), strings.Join(aliases, " "), strings.Join(ids, " "),
			n.Version, strings.Join(facts, p.say(", ", "，"))})
	}
	if len(p.Report.Nodes) > 1 && slices.ContainsFunc(p.Report.Nodes, func(n *evidence.Node) bool { return len(n.Addrs) == 0 }) {
		b.Notes = append(b.Notes, p.say("An entry without an address may be the same node as another one.", "没有地址的条目可能与另一个条目是同一个节点。"))
	}
	return []block{b}
}

func (p Page) role(n *evidence.Node) string {
	switch {
	case n.IsRetired:
		return p.say("retired", "已退役")
	case n.Role == view.SentinelRole:
		return p.say("sentinel", "哨兵")
	case n.Role == view.Master:
		return p.say("master", "主节点")
	case n.Master != "":
		return p.say("replica of %s", "%s 的从节点", p.title(n.Master))
	case n.Role == view.Replica:
		return p.say("replica", "从节点")
	}
	return p.say("role unknown", "角色未知")
}

func (p Page) timeline() []block {
	entries := p.Report.Timeline
	if !p.All && len(entries) > maxEntries {
		entries = slices.DeleteFunc(slices.Clone(entries), isDetail)
	}
	entries, _ = latest(p, entries, maxEntries)
	if len(entries) == 0 {
		return nil
	}
	var b block
	if left := len(p.Report.Timeline) - len(entries); left > 0 {
		b.Notes = []string{p.say("Earlier events and details left out: %d. --all shows them.", "已略去 %d 条较早的事件和细节，加 --all 可全部显示。", left)}
	}
	names := p.namesByID()
	day := ""
	for _, e := range entries {
		date, clock := dateAndClock(e)
		if date != day && !e.Untimed {
			day, b.Rows = date, append(b.Rows, []string{date})
		}
		text := names.Replace(e.Quote.LineText)
		if e.Count > 1 {
			text += fmt.Sprintf(" (×%d)", e.Count)
		}
		b.Rows = append(b.Rows, []string{clock, p.title(e.Node), text})
	}
	return []block{b}
}

// isDetail reports whether an entry adds little to those around it.
func isDetail(e *evidence.Entry) bool {
	kinds := []string{"identity", "peer-vote", "sync-request", "sync-step", "snapshot-age", "resume-request"}
	kind := string(e.Kind)
	return slices.Contains(kinds, kind) || strings.HasPrefix(kind, "final-") || slices.ContainsFunc(
		[]string{"+failover-state", "+slave", "+sentinel ", "+new-epoch", "+config-update-from", "+monitor"},
		func(prefix string) bool { return strings.HasPrefix(e.Quote.LineText, prefix) })
}

// namesByID replaces IDs, which people can't tell apart, by the names of their nodes.
func (p Page) namesByID() *strings.Replacer {
	var pairs []string
	for _, n := range p.Report.Nodes {
		for _, id := range n.IDs {
			pairs = append(pairs, "ID is "+id, "ID is "+id, "I'm "+id, "I'm "+id, id, "‹"+p.title(n.Name)+"›")
		}
	}
	return strings.NewReplacer(pairs...)
}

func (p Page) input() []block {
	var b block
	lines, odd, files := 0, 0, 0
	for _, f := range p.Report.Files {
		switch lines, odd = lines+f.Lines, odd+f.NotUnderstood; {
		case f.Error.En != "":
			b.Rows = append(b.Rows, []string{f.Name, p.say("not read to its end: %s", "未能读完：%s", f.Error.In(p.Lang))})
		case f.Skipped:
			b.Rows = append(b.Rows, []string{f.Name, p.say("skipped: a data file, or not a regular file", "已跳过：数据文件，或不是普通文件")})
			continue
		case f.NotUnderstood > 0:
			b.Rows = append(b.Rows, []string{f.Name, p.say("%d of %d lines not understood, the first at line %d", "%[2]d 行中有 %[1]d 行无法识别，最早在第 %[3]d 行",
				f.NotUnderstood, f.Lines, f.FirstNotUnderstood)})
		}
		files++
	}
	b.Notes = []string{p.say("Files: %d. Lines: %d. Lines not understood: %d.", "共 %d 个文件、%d 行，其中 %d 行无法识别。", files, lines, odd)}
	return []block{b}
}

// WriteText writes the page for a terminal.
func (p Page) WriteText(w io.Writer, t *widget.Theme) error {
	p.index = indexNodes(p.Report)
	_, err := io.WriteString(w, strings.Join(p.summaryLines(t), "\n")+"\n\n")
	if err != nil {
		return err
	}
	return writeText(w, t, p.Width, p.sections(t))
}

// summaryLines are never wrapped, so that head -5 shows all answers.
func (p Page) summaryLines(t *widget.Theme) (lines []string) {
	for _, a := range p.summary() {
		lines = append(lines, t.Bold.Render(widget.FitWidth(a.Label, 10))+a.Text)
	}
	return lines
}

func writeText(w io.Writer, t *widget.Theme, width int, sections []section) error {
	out := textWriter{theme: t, width: width}
	for _, s := range sections {
		if len(s.Blocks) > 0 {
			out.lines("", t.Bold.Render("── "+s.Title+" ──"), "")
		}
		for _, b := range s.Blocks {
			out.block(b)
		}
	}
	_, err := io.WriteString(w, strings.TrimSuffix(out.String(), "\n"))
	return err
}

type textWriter struct {
	strings.Builder
	theme *widget.Theme
	width int
}

func (w *textWriter) lines(indent string, lines ...string) {
	for _, line := range lines {
		w.WriteString(strings.TrimRight(indent+line, " ") + "\n")
	}
}

// wrap writes a text after a prefix, and indents its later lines as far.
func (w *textWriter) wrap(prefix, text string, style lipgloss.Style) {
	if text == "" {
		return
	}
	w.lines("", widget.Indent(prefix, widget.WrapStyled(style, resp.EscapeControls(text), w.width-len(prefix)))...)
}

func (w *textWriter) quotes(quotes []evidence.Quote) {
	for _, q := range quotes {
		place := w.theme.Faint.Render(fmt.Sprintf("%s:%d:", q.File, q.Line))
		w.lines("    ", place+" "+resp.EscapeControls(q.LineText))
	}
}

func (w *textWriter) block(b block) {
	t, plain := w.theme, lipgloss.Style{}
	w.wrap("", b.Heading, map[bool]lipgloss.Style{true: t.Bad, false: t.Bold}[b.IsBad])
	w.lines("  ", b.Picture...)
	for _, row := range alignColumns(b.Rows) {
		w.lines("  ", resp.EscapeControls(row))
	}
	w.quotes(b.Quotes)
	for _, s := range b.Symptoms {
		w.wrap("  ", s.Heading, t.Warn)
		w.quotes(s.Quotes)
	}
	for i, s := range b.Steps {
		w.wrap(fmt.Sprintf("%3d. ", i+1), s.Text, plain)
		w.wrap("     !! ", s.Erases, t.Bad) // before the command, so that it is read first
		if s.Command != "" {
			w.lines("       ", t.Accent.Render(resp.EscapeControls(s.Command)))
		}
	}
	for _, note := range b.Notes {
		w.wrap("  ", note, plain)
	}
	for _, item := range b.Items {
		w.wrap("- ", item, plain)
	}
	w.lines("", "")
}

// alignColumns pads all cells but a row's last, and drops columns that are empty.
func alignColumns(rows [][]string) (lines []string) {
	widths := map[int]int{}
	for _, row := range rows {
		for i, cell := range row[:len(row)-1] {
			widths[i] = max(widths[i], widget.Width(cell))
		}
	}
	for _, row := range rows {
		line := ""
		for i, cell := range row[:len(row)-1] {
			if widths[i] > 0 {
				line += widget.FitWidth(cell, widths[i]+2)
			}
		}
		lines = append(lines, line+row[len(row)-1])
	}
	return lines
}
