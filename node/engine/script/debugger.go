package script

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// Console is the connection to the person who debugs a script.
type Console interface {
	// Say sends lines.
	Say(lines []string)
	// Ask waits for the next command, which has at least one word. gone reports that nobody is there any more. An error ends the script.
	Ask() (words [][]byte, gone bool, err error)
}

// Debugger stops a script before its lines, for the commands of redis-cli --ldb. It is the context of the machine instead of the guard, so
// it costs other scripts nothing:
//
//	d := script.NewDebugger(console, 5*time.Second)
//	s, err := engine.LoadForDebugger(d, text)
//	if err != nil { … }
//	engine.Run(script.Call{Script: s, Debugger: d, …})
type Debugger struct {
	console Console
	timeout time.Duration

	engine      *Engine
	sourceLines []string
	unsentLines []string // not sent yet

	line             int
	lastInstruction  map[frameID]instructionPos // the last instruction in each running function
	variables        map[*lua.FunctionProto][]localVariable
	stepping         bool
	breakpointCalled bool // redis.breakpoint was called
	timedOut         bool // the script has run for longer than timeout
	inCommand        bool // with a command of the console, while the script is stopped
	resumedAt        time.Duration
	breakpoints      []int

	maxValueLen         int  // bytes of a value that is shown, 0 for any number
	truncationHintShown bool // the user was told that more can be shown
}

// frameID identifies a running function.
type frameID struct {
	thread *lua.LState
	depth  int64
}

// instructionPos is an instruction of a function.
type instructionPos struct{ number, line int }

const defaultMaxShownLen = 256

// NewDebugger returns a Debugger that stops at the first line. It also stops a script that has run for longer than timeout, and ends it if
// nobody is at the console any more.
func NewDebugger(c Console, timeout time.Duration) *Debugger {
	return &Debugger{console: c, timeout: timeout, stepping: true, maxValueLen: defaultMaxShownLen, variables: map[*lua.FunctionProto][]localVariable{}}
}

// LoadForDebugger returns a script for a debugger. The text is kept like that of other scripts, but the returned script is compiled so that
// everything in it can be inspected.
func (e *Engine) LoadForDebugger(d *Debugger, body []byte) (*Script, error) {
	kept, err := e.Load(body)
	if err != nil {
		return nil, err
	}
	s := &Script{SHA: kept.SHA, Flags: kept.Flags, body: kept.body, lruElement: kept.lruElement}
	first, _ := s.readShebang(e.version)
	e.debugger = d
	defer func() { e.debugger = nil }()
	if err := e.compile(s, s.body[first:]); err != nil {
		return nil, err
	}
	s.hasLoops, s.usesGlobals = true, true
	d.engine, d.sourceLines = e, strings.Split(strings.TrimRight(s.body, "\r\n"), "\n")
	return s, nil
}

// begin must be called before the script runs. It returns the function to call afterwards.
func (d *Debugger) begin() (end func()) {
	e := d.engine
	d.lastInstruction = map[frameID]instructionPos{}
	d.resumedAt = e.guard.clock()
	e.debugger = d
	e.guard.begin(d.checkTimeout)
	e.state.SetContext(d)
	return func() {
		e.debugger = nil
		e.state.RemoveContext()
	}
}

// Done implements context.Context. The machine calls it before each instruction.
func (d *Debugger) Done() <-chan struct{} {
	g := &d.engine.guard
	if !d.inCommand && g.stopped == nil && d.entersLine() {
		if err := d.maybeStop(); err != nil {
			g.abort(err)
		}
	}
	return g.Done()
}

// Err implements context.Context.
func (d *Debugger) Err() error { return d.engine.guard.Err() }

// Deadline implements context.Context.
func (d *Debugger) Deadline() (deadline time.Time, ok bool) { return time.Time{}, false }

// Value implements context.Context.
func (d *Debugger) Value(any) any { return nil }

var _ context.Context = (*Debugger)(nil)

// entersLine reports whether the next instruction is the first of a line, by the rules of Lua's line hook: the line differs from that of the
// instruction before, a function begins, or a loop goes round.
func (d *Debugger) entersLine() bool {
	L := d.currentThread()
	f, own, _ := d.frame(L, 0)
	if !own || f.next == 0 && opcodeAt(f.proto, 0) == lua.OP_LOADNIL { // Lua 5.1 has no instruction for "local a" there
		return false
	}
	here, now := frameID{L, f.depth}, instructionPos{f.next, f.CurrentLine}
	last, visited := d.lastInstruction[here]
	d.lastInstruction[here], d.line = now, now.line
	return !visited || now.number <= last.number || now.line != last.line
}

func (d *Debugger) currentThread() *lua.LState { return d.engine.state.G.CurrentThread }

var errDebugTimeout = errors.New("timeout during Lua debugging with client closing connection")

// maybeStop lets the user look, if there is a reason to stop at this line.
func (d *Debugger) maybeStop() error {
	reason := "step over"
	switch {
	case d.breakpointCalled:
		reason = d.engine.wordingForVersion("redis.breakpoint() called")
	case slices.Contains(d.breakpoints, d.line):
		reason = "break point"
	case d.timedOut:
		reason = "timeout reached, infinite loop?"
	case !d.stepping:
		return nil
	}
	late := d.timedOut
	d.stepping, d.breakpointCalled, d.timedOut = false, false, false
	d.printf("* Stopped at %d, stop reason = %s", d.line, reason)
	d.printLine(d.line)
	gone, err := d.commandLoop()
	if gone && late && err == nil {
		err = errDebugTimeout
	}
	d.resumedAt = d.engine.guard.clock()
	return err
}

// commandLoop runs commands until one of them lets the script continue. If nobody is there any more, the script runs to its end.
func (d *Debugger) commandLoop() (gone bool, err error) {
	d.inCommand = true
	defer func() { d.inCommand = false }()
	for resume := false; !resume; {
		d.Flush()
		words, gone, err := d.console.Ask()
		if gone {
			d.breakpoints = nil
		}
		if gone || err != nil {
			return gone, err
		}
		if resume, err = d.runCommand(words); err != nil {
			return false, err
		}
	}
	return false, nil
}

// checkTimeout is called every millisecond or so while the script runs.
func (d *Debugger) checkTimeout() error {
	if !d.inCommand && !d.stepping && d.engine.guard.clock()-d.resumedAt >= d.timeout {
		d.timedOut = true
	}
	return d.engine.host.Busy()
}

// Flush sends the lines that are still to be said. It must be called once more after the script.
func (d *Debugger) Flush() {
	if len(d.unsentLines) > 0 {
		d.console.Say(d.unsentLines)
		d.unsentLines = nil
	}
}

func (d *Debugger) printf(format string, args ...any) {
	d.unsentLines = append(d.unsentLines, fmt.Sprintf(format, args...))
}

// End tells the console that the session is over.
func (d *Debugger) End() {
	d.printf("<endsession>")
	d.Flush()
}

// printLine shows a line of the script.
func (d *Debugger) printLine(line int) {
	mark := []byte("   ")
	if line == d.line {
		copy(mark, "->")
	}
	if slices.Contains(d.breakpoints, line) {
		mark[2] = '#'
	}
	text := "(the script has no such line)"
	if line >= 1 && line <= len(d.sourceLines) {
		text = d.sourceLines[line-1]
	}
	d.printf("%s%-3d %s", mark, line, text)
}

// showCommand shows a command of a script that runs step by step, and showReply shows its reply.
func (d *Debugger) showCommand(argv [][]byte) {
	const most = 10
	if !d.stepping {
		return
	}
	line := d.engine.textByVersion("<redis>", valkeyWordingSince, "<command>")
	for i, word := range argv {
		if i == most {
			line += fmt.Sprintf(" ... (%d more)", len(argv)-most-1)
			break
		}
		line += " " + string(word)
	}
	d.printf("%s", line)
}

func (d *Debugger) showReply(reply []byte, refused string) {
	switch {
	case !d.stepping:
		return
	case refused != "":
		d.printf("<error> %s", refused)
		return
	case reply[0] == '-':
		d.printf("<error> %s", strings.TrimRight(string(reply), "\r\n"))
	}
	text, _ := appendReply(nil, reply)
	d.printValue("<reply> ", text)
}

// redisBreakpoint implements redis.breakpoint.
func (e *Engine) redisBreakpoint(L *lua.LState) int {
	if e.debugger != nil {
		e.debugger.breakpointCalled = true
	}
	L.Push(lua.LBool(e.debugger != nil))
	return 1
}

// redisDebug implements redis.debug.
func (e *Engine) redisDebug(L *lua.LState) int {
	if d := e.debugger; d != nil {
		var values []string
		for i := 1; i <= L.GetTop(); i++ {
			values = append(values, string(e.appendValue(nil, L.Get(i), 0)))
		}
		d.printf("<debug> line %d: %s", d.line, strings.Join(values, ", "))
	}
	return 0
}

// debugParseOptions returns the options for parsing a text that will be debugged.
func (e *Engine) debugParseOptions(o syntax.Options) syntax.Options {
	o.WholeParamTables, o.WantScopes = o.Params != nil, true
	fixed := o.BuiltinName
	o.BuiltinName = func(name string, _ syntax.ResultUse) string { return fixed(name, syntax.Value) }
	return o
}
