package kit

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Page is one parsed Markdown file of a lesson.
type Page struct {
	Title   string // the "# …" heading
	Summary string // the paragraphs before the first step
	Lab     []Line // instructions for the lab, as in Section
	Steps   map[string]Section
	Order   []string
}

// Section is what the file says about one step, below a heading "## name: Title".
type Section struct {
	Line        int // of the heading
	Title, Body string
	Question    *Question // below a heading "### …"; nil if there is none
	BadQuestion bool      // there is such a heading, but Question is nil because of a mistake
	Hints       []string  // paragraphs that begin with "> ", below the body
	Ending      string    // the text below the hints, shown when the step is done
	Lab         []Line    // the lines between "```lab" and "```", which learners don't see; package own interprets them
}

// Line is a line of a file with its number.
type Line struct {
	At   int
	Text string
}

// LineError is a mistake in a lesson's Markdown, with the number of the line to change.
type LineError struct {
	At int
	Text
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d: %s", e.At, e.En) }

// Unwrap returns the mistake without the number of the line.
func (e *LineError) Unwrap() error { return errors.New(e.En) }

// LineErrors returns the mistakes that an error of ParsePage joins.
func LineErrors(err error) (all []*LineError) {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, err := range joined.Unwrap() {
			if mistake, ok := errors.AsType[*LineError](err); ok {
				all = append(all, mistake)
			}
		}
	}
	return all
}

func lineErrorf(at int, en, zh string, args ...any) *LineError {
	return &LineError{at, Textf(en, zh, args...)}
}

// Textf formats a text in every language, and so any Text among the arguments.
// The Chinese text may take the arguments in another order: %[2]s.
func Textf(en, zh string, args ...any) Text {
	return say.Textf(en, zh, args...)
}

// ProseFile returns the name of an exercise's Markdown file in a language.
func ProseFile(id string, l Lang) string {
	return strings.ReplaceAll(path.Base(id), "-", "_") + "." + string(l) + ".md"
}

// ParsePage parses a lesson's Markdown in language l. Its error joins one LineError per mistake.
func ParsePage(src string, l Lang) (Page, error) {
	p := Page{Steps: map[string]Section{}}
	var errs []error
	for _, part := range splitAtHeadings("## ", splitNumberedLines(src)) {
		text, told, err := cutLabBlocks(part.lines)
		errs = append(errs, err)
		if part.lineNumber == 0 {
			p.Title, p.Summary = splitTitleAndText(text)
			p.Lab = told
			continue
		}
		name, title := splitStepHeading(part.heading)
		if _, dup := p.Steps[name]; dup {
			errs = append(errs, lineErrorf(part.lineNumber, "two steps are named %s: rename one of them", "有两个步骤都叫 %s：请重命名其中一个", name))
			continue
		}
		s, mistake := parseSection(l, text)
		if mistake != nil {
			errs = append(errs, &LineError{mistake.At, T("step "+name+": "+mistake.En, "步骤 "+name+"："+mistake.Zh)})
		}
		s.Line, s.Title, s.Lab = part.lineNumber, title, told
		p.Steps[name] = s
		p.Order = append(p.Order, name)
	}
	if p.Title == "" {
		errs = append(errs, lineErrorf(1, "no \"# title\" line: begin the file with #, a space and the title", "缺少标题：请在文件开头写 \"# 标题\"，# 后面要有空格"))
	}
	return p, errors.Join(errs...)
}

// splitStepHeading splits a step's heading at the colon. It also accepts the full-width colon that Chinese keyboards type.
func splitStepHeading(heading string) (name, title string) {
	at := strings.IndexAny(heading, ":：")
	if at < 0 {
		return heading, ""
	}
	return strings.TrimSpace(heading[:at]), strings.TrimSpace(strings.TrimLeft(heading[at:], ":："))
}

// splitNumberedLines splits a text into lines. It drops the byte order mark that Windows editors put at the beginning.
func splitNumberedLines(src string) (lines []Line) {
	for text := range strings.SplitSeq(strings.TrimPrefix(src, "\ufeff"), "\n") {
		lines = append(lines, Line{len(lines) + 1, strings.TrimSuffix(text, "\r")})
	}
	return lines
}

// These lines enclose instructions for the lab.
const (
	codeFence = "```"
	labFence  = codeFence + "lab"
)

// cutLabBlocks separates the instructions for the lab (told) from what the learner reads (text).
func cutLabBlocks(lines []Line) (text, told []Line, err error) {
	begun := 0
	for _, line := range lines {
		mark := strings.TrimSpace(line.Text)
		if begun > 0 && mark == labFence { // the next block begins, so this one has no end
			break
		}
		switch {
		case begun == 0 && mark == labFence:
			begun = line.At
		case begun > 0 && mark == codeFence:
			begun = 0
		case begun > 0:
			told = append(told, line)
		default:
			text = append(text, line)
		}
	}
	if begun > 0 {
		err = lineErrorf(begun, "the %s block is not closed: write %s below its last line", "%s 块没有闭合：请在最后一行下面写 %s", labFence, codeFence)
		if i := slices.IndexFunc(told, func(l Line) bool { return l.At > begun && strings.TrimSpace(l.Text) == "" }); i >= 0 {
			told = told[:i] // what follows an empty line was probably not meant for the lab
		}
	}
	return text, told, err
}

func splitTitleAndText(lines []Line) (title, text string) {
	for i, line := range lines {
		if t, ok := strings.CutPrefix(line.Text, "# "); ok {
			return strings.TrimSpace(t), joinLines(lines[i+1:])
		}
	}
	return "", joinLines(lines)
}

// parseSection reads the lines below a step's heading: prose, then possibly a question.
func parseSection(l Lang, lines []Line) (s Section, mistake *LineError) {
	parts := splitAtHeadings("### ", lines)
	s.Body, s.Hints, s.Ending = splitBodyAndHints(parts[0].lines)
	switch len(parts) {
	case 1:
	case 2:
		s.Question, mistake = parseQuestion(l, parts[1])
		if _, hints, _ := splitBodyAndHints(parts[1].lines); mistake == nil && len(hints) > 0 {
			mistake = lineErrorf(parts[1].lineNumber, "hints must come before the question: move them up", "提示要写在问题上面：请移到那里")
		}
	default:
		mistake = lineErrorf(parts[2].lineNumber, "a step can have only one question", "一步最多提一个问题")
	}
	s.BadQuestion = mistake != nil && s.Question == nil
	return s, mistake
}

// splitBodyAndHints splits lines into the body, the hints and the ending below them. A hint begins with ">"; a line right below it
// continues it.
func splitBodyAndHints(lines []Line) (body string, hints []string, ending string) {
	var above, below []Line
	fenced, hinted := false, 0 // the line number of the last hint
	for _, line := range lines {
		text := strings.TrimSpace(line.Text)
		isFence := strings.HasPrefix(text, codeFence)
		fenced = fenced != isFence
		code := fenced || isFence
		hint, ok := strings.CutPrefix(line.Text, ">")
		hint = strings.TrimSpace(hint)
		switch {
		case ok && !code && hint == "": // an empty line between two hints
		case ok && !code:
			hints, hinted = append(hints, hint), line.At
		case hinted > 0 && line.At == hinted+1 && text != "" && !code:
			hints[len(hints)-1] += " " + text
			hinted = line.At
		case hints == nil:
			above = append(above, line)
		default:
			below = append(below, line)
		}
	}
	return joinLines(above), hints, joinLines(below)
}

// linesUnderHeading is a group of lines and the heading above them, without its marks.
type linesUnderHeading struct {
	lineNumber int // the heading's line number; 0 if there is no heading
	heading    string
	lines      []Line
}

// splitAtHeadings splits lines before each heading with this mark. The lines above the first heading are a part without one.
func splitAtHeadings(mark string, lines []Line) []linesUnderHeading {
	parts := []linesUnderHeading{{}}
	fenced := false
	for _, line := range lines {
		if strings.HasPrefix(strings.TrimSpace(line.Text), codeFence) { // trimmed, because a fence in a list is indented
			fenced = !fenced
		}
		if h, ok := strings.CutPrefix(line.Text, mark); ok && !fenced {
			parts = append(parts, linesUnderHeading{lineNumber: line.At, heading: strings.TrimSpace(h)})
			continue
		}
		last := &parts[len(parts)-1]
		last.lines = append(last.lines, line)
	}
	return parts
}

func joinLines(lines []Line) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(line.Text + "\n")
	}
	return strings.TrimSpace(b.String())
}

// Page reads and parses the lesson's prose in one language. Its Steps include the forms of the task, but its Order
// doesn't.
func (ex Exercise) Page(l Lang) (Page, error) {
	p, err := ex.readPage(ProseFile(ex.ID, l), l)
	if err != nil {
		return p, err
	}
	tasks, err := ex.taskSections(l)
	maps.Copy(p.Steps, tasks)
	return p, err
}

func (ex Exercise) readPage(file string, l Lang) (Page, error) {
	if ex.Prose == nil {
		return Page{}, fmt.Errorf("%s: no prose is bound: use Bind", ex.ID)
	}
	b, err := fs.ReadFile(ex.Prose, file)
	if err != nil {
		return Page{}, fmt.Errorf("%s: prose: %w", ex.ID, err)
	}
	p, err := ParsePage(string(b), l)
	if err != nil {
		return p, fmt.Errorf("%s: %s: %w", ex.ID, file, err)
	}
	return p, nil
}

// Bind attaches the folder with a chapter's Markdown files and fills in titles, summaries and questions. Missing texts stay empty;
// Validate reports them.
func Bind(prose fs.FS, exs ...Exercise) []Exercise {
	for i := range exs {
		ex := &exs[i]
		ex.Prose = prose
		ex.Steps, ex.Tasks = append([]Step(nil), ex.Steps...), slices.Clone(ex.Tasks)
		for _, l := range Langs() {
			p, err := ex.Page(l)
			if err != nil {
				continue
			}
			setText(&ex.Title, l, p.Title)
			setText(&ex.Summary, l, p.Summary)
			for j := range ex.Steps {
				ex.Steps[j].setProse(l, p.Steps[ex.Steps[j].Name])
			}
			for j := range ex.Tasks {
				ex.Tasks[j].setProse(l, p.Steps[ex.Tasks[j].Name])
			}
		}
	}
	return exs
}

func (s *Step) setProse(l Lang, text Section) {
	setText(&s.Title, l, text.Title)
	setText(&s.Ending, l, text.Ending)
	for i, hint := range text.Hints {
		if i == len(s.Hints) {
			s.Hints = append(s.Hints, Text{})
		}
		setText(&s.Hints[i], l, hint)
	}
	switch {
	case text.Question == nil:
	case s.Question == nil:
		s.Question = text.Question
	default:
		s.Question.mergeTranslation(text.Question)
	}
}

var placeholderPattern = regexp.MustCompile(`\{(host|port|addr|dir|id|val):([^{}\s]+)\}`)

// Expand fills in {host:ID}, {port:ID}, {addr:ID}, {dir:ID}, {id:ID} and {val:NAME} from the run. Placeholders without a known value
// stay as they are.
func (r *Run) Expand(s string) string {
	return placeholderPattern.ReplaceAllStringFunc(r.withRoles(s), func(m string) string {
		sub := placeholderPattern.FindStringSubmatch(m)
		if sub[1] == "val" {
			if v, ok := r.Values.get(sub[2]); ok {
				return formatValue(v)
			}
			return m
		}
		n := r.Lab.Node(sub[2])
		if n == nil && strings.HasPrefix(m, "{port:nobody") {
			if addr, err := r.Lab.UnusedAddr(sub[2]); err == nil {
				_, port := splitAddr(addr)
				return port
			}
		}
		if n == nil {
			return m
		}
		host, port := splitAddr(n.Addr())
		switch sub[1] {
		case "host":
			return host
		case "port":
			return port
		case "dir":
			return n.Dir()
		case "id":
			return cmp.Or(n.ClusterID(), m)
		}
		return n.Addr()
	})
}

// Placeholders lists the placeholders in s: {addr:node-2} gives "addr" and "node-2".
func Placeholders(s string) (all [][2]string) {
	for _, m := range placeholderPattern.FindAllStringSubmatch(s, -1) {
		all = append(all, [2]string{m[1], m[2]})
	}
	return all
}

// Unfilled returns the first placeholder that is left in s, or "".
func Unfilled(s string) string { return placeholderPattern.FindString(s) }
