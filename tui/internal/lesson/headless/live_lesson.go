package headless

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/charmbracelet/lipgloss"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

const (
	maxReplyLines    = 4
	maxDiagramWidth  = 100
	maxDiagramHeight = 14 // so that its step still fits on a screen of 24 lines
	stepIndent       = "    "
)

// liveLesson prints what a runner does, as it happens.
type liveLesson struct {
	out    *Terminal
	runner *kit.Runner
	lang   kit.Lang

	mu         sync.Mutex // a lesson may type in the background
	isUnsolved bool       // the checks are now expected to fail
	unsolved   []kit.Result
	held       []kit.Progress // results that wait for the step's messages
	stage      topo.Stage
	drawn      string // the shape of the last diagram
}

func (t *Terminal) printTitle(ex kit.Exercise, lang kit.Lang) {
	t.paragraph("", t.Theme.Title, ex.ID+"  "+ex.Title.In(lang))
}

// follow shows the steps of a runner that has yet to start.
func (t *Terminal) follow(ctx context.Context, r *kit.Runner, lang kit.Lang) {
	l := &liveLesson{out: t, runner: r, lang: lang}
	r.Observe(func(p kit.Progress) { l.show(ctx, p) })
	r.Pace(func(ctx context.Context, next kit.Cmd) error { // before it runs, since a reshard takes long
		l.mu.Lock()
		defer l.mu.Unlock()
		l.showUnsolved()
		t.paragraph(stepIndent, t.Theme.Accent, next.Echo())
		for _, command := range next.DockerCommands(ctx, r.Lab()) {
			t.print(t.Theme.Faint.Render(stepIndent + "  " + i18n.RunWithDocker.In(lang) + command))
		}
		return nil
	})
}

func (t *Terminal) printEnding(l LessonResult, lang kit.Lang) {
	style := t.Theme.Warn
	switch l.Verdict {
	case verdict.Passed:
		style = t.Theme.Good
	case verdict.Failed:
		style = t.Theme.Bad
	}
	t.print()
	for line := range strings.Lines(endingText(l, lang)) {
		t.paragraph("  ", style, strings.TrimSpace(line))
	}
	t.print()
}

func (l *liveLesson) show(ctx context.Context, p kit.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch p.Kind {
	case kit.Started:
		l.showDetails(ctx)
	case kit.Entered:
		l.drawIfChanged(ctx)
		l.showStep()
	case kit.Did:
		l.isUnsolved = l.runner.Mode() == kit.Do && l.runner.Step().Solvable()
	case kit.TypedLine:
		if ctx.Err() == nil { // otherwise the reply may only say that it was cut short
			l.showReply(p.Typed.Reply)
		}
	case kit.Solved:
		l.showUnsolved()
		l.isUnsolved = false
	case kit.Checked, kit.Rechecked:
		switch {
		case l.isUnsolved:
			l.unsolved = append(l.unsolved, *p.Result)
		case len(l.runner.Step().Messages) > 0:
			l.held = append(l.held, p)
		default:
			l.showResult(p)
		}
	case kit.Heard:
		l.showMessages()
	case kit.Answered:
		l.showLabelled(say.Textf("Answer: ", "答案："), p.Outcome.Choice)
	case kit.Finished:
		l.drawIfChanged(ctx)
	}
}

func (l *liveLesson) showDetails(ctx context.Context) {
	if l.out.Describe == nil {
		return
	}
	l.out.PrintDetails(l.out.Describe(ctx, l.runner.Lab().Backend()), l.lang)
}

func (l *liveLesson) showStep() {
	ex, step, theme := l.runner.Exercise(), l.runner.Step(), l.out.Theme
	title := step.Name
	if page, err := ex.Page(l.lang); err == nil {
		title = cmp.Or(l.runner.Expand(page.Steps[step.Name].Title), title)
	}
	l.out.print()
	l.out.paragraph(theme.Faint.Render(fmt.Sprintf("  %d/%d ", l.runner.At()+1, len(ex.Steps))), theme.Bold, title)
	if step.Question != nil {
		l.showLabelled(say.Textf("Question: ", "问题："), l.runner.Expand(step.Question.In(l.lang)))
	}
}

func (l *liveLesson) showLabelled(label say.Text, markdown string) {
	lead := stepIndent + l.out.Theme.Warn.Render(label.In(l.lang))
	l.out.paragraph(lead, lipgloss.Style{}, strings.ReplaceAll(markdown, "`", ""))
}

// showReply leaves out the middle of a long reply, since a program's last line has its result.
func (l *liveLesson) showReply(reply string) {
	lines := strings.FieldsFunc(reply, func(r rune) bool { return r == '\n' || r == '\r' })
	if len(lines) > maxReplyLines {
		gap := say.Sprintf(l.lang, "… %d more lines", "… 省略 %d 行", len(lines)-maxReplyLines+1)
		lines = append(lines[:maxReplyLines-2], gap, lines[len(lines)-1])
	}
	for _, line := range lines {
		l.out.print(l.out.Theme.Faint.Render(widget.Truncate(stepIndent+widget.StripControls(line), l.out.Width())))
	}
}

// showUnsolved counts the checks that held at the last look before the solution.
func (l *liveLesson) showUnsolved() {
	if len(l.unsolved) == 0 {
		return
	}
	last := l.unsolved[max(0, len(l.unsolved)-len(l.runner.Step().Checks)):]
	l.out.paragraph(stepIndent, l.out.Theme.Faint, fmt.Sprintf(i18n.RunChecksBeforeSolving.In(l.lang), heldOf(last)))
	l.unsolved = nil
}

// showMessages prints the step's messages, and then the checks of what they have caused.
func (l *liveLesson) showMessages() {
	for _, line := range l.runner.Messages().Texts(l.lang) {
		l.out.paragraph(stepIndent+"  ", lipgloss.Style{}, line)
	}
	for _, p := range l.held {
		l.showResult(p)
	}
	l.held = nil
}

func (l *liveLesson) showResult(p kit.Progress) {
	if p.Kind == kit.Rechecked {
		l.out.paragraph(stepIndent, l.out.Theme.Faint, say.Sprintf(l.lang, "checked again:", "再次检查："))
	}
	l.showCheck(*cmp.Or(p.Revised, p.Result))
}

func (l *liveLesson) showCheck(r kit.Result) {
	c, theme := checkResultOf(r), l.out.Theme
	mark, seen, expected := c.texts(l.lang)
	style := theme.Good
	if r.Stopped {
		style = theme.Warn
	} else if !r.OK {
		style = theme.Bad
	}
	l.out.paragraph(stepIndent+style.Render(mark)+" ", style, c.Name)
	for _, text := range []string{seen, expected} {
		if text != "" {
			l.out.paragraph(stepIndent+"  ", theme.Faint, text)
		}
	}
}

// drawIfChanged asks the nodes, so it runs between steps, where it can't delay a check.
func (l *liveLesson) drawIfChanged(ctx context.Context) {
	v := l.runner.Lab().View(ctx)
	shape := shapeOf(v)
	if shape == l.drawn || ctx.Err() != nil {
		return
	}
	l.drawn = shape
	l.stage.AddView(v)
	width := min(maxDiagramWidth, l.out.Width()-2)
	lines := l.stage.Draw(topo.Scene{View: v}, l.out.Theme, l.lang, width, maxDiagramHeight)
	isPadding := func(line string) bool { return strings.TrimSpace(line) == "" }
	l.out.print()
	l.out.print(widget.Indent("  ", slices.DeleteFunc(lines, isPadding))...)
}

// shapeOf returns a text that changes when a node's state, role, master or slots do.
func shapeOf(v view.View) string {
	var b strings.Builder
	for _, n := range v.Nodes {
		fmt.Fprintln(&b, n.ID, n.State, n.Role, n.MasterID)
		me := n.Cluster.Me()
		if me != nil {
			fmt.Fprintln(&b, me.Slots)
		}
	}
	return b.String()
}
