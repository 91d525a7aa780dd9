package cmdline

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
)

// Grep is a grep, head or tail in a pipeline.
type Grep struct{ stage stage }

// stage is what one of these programs does with its arguments.
type stage interface {
	start(emit func(line string)) stageRun
}

// stageRun is a stage at work. Its lines have no newline.
type stageRun interface {
	add(line string)
	isDone() bool   // it ignores all further lines
	end() (ok bool) // ok stands for the exit status 0
}

func isStage(program string) bool { return program == "grep" || program == "head" || program == "tail" }

func parseStage(words []string) (stage, error) {
	switch {
	case !isStage(words[0]):
		return nil, errNotAShell("| " + words[0])
	case words[0] == "grep":
		return parseGrep(words[1:])
	}
	return parseHeadOrTail(words[0], words[1:])
}

// parseCount reads a number of lines. One that is too large means all lines.
func parseCount(digits string) (int, bool) {
	n, err := strconv.ParseUint(digits, 10, 31)
	return int(n), err == nil || errors.Is(err, strconv.ErrRange)
}

const (
	maxLineBytes = 1 << 20 // where a Filter breaks a line that doesn't end
	maxHeldBytes = 4 << 20 // of the lines that a tail or a grep -B holds back; more than a screen keeps
)

// Filter is a writer that sends lines through the stages of a pipeline.
type Filter struct {
	// OnBrokenPipe, if set, is called for a line that comes after a head has ended. A shell would end the writer.
	OnBrokenPipe func()

	runs []stageRun
	add  func(line string)
	line []byte
}

// NewFilter returns a filter that writes what its last stage passes on to out.
func NewFilter(stages []Grep, out io.Writer) *Filter {
	f := &Filter{add: func(line string) {
		_, _ = io.WriteString(out, line+"\n") // a screen that is gone cancels the program
	}}
	for _, g := range slices.Backward(stages) {
		run := g.stage.start(f.add)
		f.runs, f.add = slices.Insert(f.runs, 0, run), run.add
	}
	return f
}

func (f *Filter) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		if f.OnBrokenPipe != nil && slices.ContainsFunc(f.runs, stageRun.isDone) {
			f.OnBrokenPipe()
		}
		f.line = append(f.line, part...)
		if part[len(part)-1] == '\n' || len(f.line) > maxLineBytes {
			f.endLine()
		}
	}
	return len(p), nil
}

func (f *Filter) endLine() {
	if len(f.line) > 0 {
		f.add(strings.TrimSuffix(string(f.line), "\n"))
	}
	f.line = f.line[:0]
}

// End ends the input, and reports whether the last stage has succeeded. Only a grep that selects no line fails.
func (f *Filter) End() (ok bool) {
	f.endLine()
	ok = true
	for _, run := range f.runs {
		ok = run.end()
	}
	return ok
}

// lastLines holds the latest lines, up to a limit.
type lastLines struct {
	limit int
	lines []string
	bytes int
}

func (l *lastLines) add(line string) {
	l.lines = append(l.lines, line)
	l.bytes += len(line) + 1
	for len(l.lines) > l.limit || l.bytes > maxHeldBytes {
		l.bytes -= len(l.lines[0]) + 1
		l.lines = l.lines[1:]
	}
}

func (l *lastLines) drain(emit func(string)) {
	for _, line := range l.lines {
		emit(line)
	}
	l.lines, l.bytes = nil, 0
}

// CutStages splits a command for Redis at its first unquoted "| grep", "| head" or "| tail". stages is nil if there
// is none.
func CutStages(line string) (command string, stages []Grep, err error) {
	spans := tokenPattern.FindAllStringIndex(line, -1)
	token := func(i int) string { return line[spans[i][0]:spans[i][1]] }
	for i := 1; i+1 < len(spans); i++ {
		if token(i) == "|" && isStage(token(i+1)) {
			piped, err := parseCall("cat "+line[spans[i][0]:], new(rangeExpander))
			return strings.TrimSpace(line[:spans[i][0]]), piped.Filters, err
		}
	}
	return line, nil, nil
}
