package script

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/script/syntax"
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
//	s, err := engine.LoadFor(d, text)
//	if err != nil { … }
//	engine.Run(script.Call{Script: s, Debugger: d, …})
type Debugger struct {
	console  Console
	patience time.Duration

	engine *Engine
	source []string
	said   []string // not sent yet

	line        int
	last        map[place]spot // the last instruction in each running function
	variables   map[*lua.FunctionProto][]variable
	stepping    bool
	called      bool // redis.breakpoint was called
	late        bool // the script has run for longer than patience
	busy        bool // with a command of the console, while the script is stopped
	went        time.Duration
	breakpoints []int

	longest int  // bytes of a value that is shown, 0 for any number
	hinted  bool // the user was told that more can be shown
}

// place identifies a running function.
type place struct {
	thread *lua.LState
	depth  int64
}

// spot is an instruction of a function.
type spot struct{ number, line int }

const mostShown = 256

// NewDebugger returns a Debugger that stops at the first line. It also stops a script that has run for longer than patience, and ends it if
// nobody is at the console any more.
func NewDebugger(c Console, patience time.Duration) *Debugger {
	return &Debugger{console: c, patience: patience, stepping: true, longest: mostShown, variables: map[*lua.FunctionProto][]variable{}}
}

// LoadFor returns a script for a debugger. The text is kept like that of other scripts, but the returned script is compiled so that
// everything in it can be inspected.
func (e *Engine) LoadFor(d *Debugger, body []byte) (*Script, error) {
	kept, err := e.Load(body)
	if err != nil {
		return nil, err
	}
	s := &Script{SHA: kept.SHA, Flags: kept.Flags, body: kept.body, place: kept.place}
	first, _ := s.readShebang()
	e.debugger = d
	defer func() { e.debugger = nil }()
	if err := e.compile(s, s.body[first:]); err != nil {
		return nil, err
	}
	s.loops, s.globals = true, true
	d.engine, d.source = e, strings.Split(strings.TrimRight(s.body, "\r\n"), "\n")
	return s, nil
}

// begin must be called before the script runs. It returns the function to call afterwards.
func (d *Debugger) begin() (end func()) {
	e := d.engine
	d.last = map[place]spot{}
	d.went = e.guard.clock()
	e.debugger = d
	e.guard.begin(d.look)
	e.state.SetContext(d)
	return func() {
		e.debugger = nil
		e.state.RemoveContext()
	}
}

// Done implements context.Context. The machine calls it before each instruction.
func (d *Debugger) Done() <-chan struct{} {
	g := &d.engine.guard
	if !d.busy && g.stopped == nil && d.arrives() {
		if err := d.stop(); err != nil {
			g.end(err)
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

// arrives reports whether the next instruction is the first of a line, by the rules of Lua's line hook: the line differs from that of the
// instruction before, a function begins, or a loop goes round.
func (d *Debugger) arrives() bool {
	L := d.thread()
	f, own, _ := d.frame(L, 0)
	if !own || f.next == 0 && operation(f.proto, 0) == lua.OP_LOADNIL { // Lua 5.1 has no instruction for "local a" there
		return false
	}
	here, now := place{L, f.depth}, spot{f.next, f.CurrentLine}
	last, been := d.last[here]
	d.last[here], d.line = now, now.line
	return !been || now.number <= last.number || now.line != last.line
}

func (d *Debugger) thread() *lua.LState { return d.engine.state.G.CurrentThread }

var errNobody = errors.New("timeout during Lua debugging with client closing connection")

// stop lets the user look, if there is a reason to stop at this line.
func (d *Debugger) stop() error {
	reason := "step over"
	switch {
	case d.called:
		reason = d.engine.worded("redis.breakpoint() called")
	case slices.Contains(d.breakpoints, d.line):
		reason = "break point"
	case d.late:
		reason = "timeout reached, infinite loop?"
	case !d.stepping:
		return nil
	}
	late := d.late
	d.stepping, d.called, d.late = false, false, false
	d.say("* Stopped at %d, stop reason = %s", d.line, reason)
	d.sayLine(d.line)
	gone, err := d.converse()
	if gone && late && err == nil {
		err = errNobody
	}
	d.went = d.engine.guard.clock()
	return err
}

// converse runs commands until one of them lets the script continue. If nobody is there any more, the script runs to its end.
func (d *Debugger) converse() (gone bool, err error) {
	d.busy = true
	defer func() { d.busy = false }()
	for goOn := false; !goOn; {
		d.Flush()
		words, gone, err := d.console.Ask()
		if gone {
			d.breakpoints = nil
		}
		if gone || err != nil {
			return gone, err
		}
		if goOn, err = d.obey(words); err != nil {
			return false, err
		}
	}
	return false, nil
}

// look is called every millisecond or so while the script runs.
func (d *Debugger) look() error {
	if !d.busy && !d.stepping && d.engine.guard.clock()-d.went >= d.patience {
		d.late = true
	}
	return d.engine.host.Busy()
}

// Flush sends the lines that are still to be said. It must be called once more after the script.
func (d *Debugger) Flush() {
	if len(d.said) > 0 {
		d.console.Say(d.said)
		d.said = nil
	}
}

func (d *Debugger) say(format string, args ...any) {
	d.said = append(d.said, fmt.Sprintf(format, args...))
}

// End tells the console that the session is over.
func (d *Debugger) End() {
	d.say("<endsession>")
	d.Flush()
}

// sayLine shows a line of the script.
func (d *Debugger) sayLine(line int) {
	mark := []byte("   ")
	if line == d.line {
		copy(mark, "->")
	}
	if slices.Contains(d.breakpoints, line) {
		mark[2] = '#'
	}
	text := "(the script has no such line)"
	if line >= 1 && line <= len(d.source) {
		text = d.source[line-1]
	}
	d.say("%s%-3d %s", mark, line, text)
}

// sent shows a command of a script that runs step by step, and answered shows its reply.
func (d *Debugger) sent(argv [][]byte) {
	const most = 10
	if !d.stepping {
		return
	}
	line := d.engine.pick("<redis>", valkeyWords, "<command>")
	for i, word := range argv {
		if i == most {
			line += fmt.Sprintf(" ... (%d more)", len(argv)-most-1)
			break
		}
		line += " " + string(word)
	}
	d.say("%s", line)
}

func (d *Debugger) answered(reply []byte, refused string) {
	switch {
	case !d.stepping:
		return
	case refused != "":
		d.say("<error> %s", refused)
		return
	case reply[0] == '-':
		d.say("<error> %s", strings.TrimRight(string(reply), "\r\n"))
	}
	text, _ := appendReply(nil, reply)
	d.show("<reply> ", text)
}

// breakpoint implements redis.breakpoint.
func (e *Engine) breakpoint(L *lua.LState) int {
	if e.debugger != nil {
		e.debugger.called = true
	}
	L.Push(lua.LBool(e.debugger != nil))
	return 1
}

// debug implements redis.debug.
func (e *Engine) debug(L *lua.LState) int {
	if d := e.debugger; d != nil {
		var values []string
		for i := 1; i <= L.GetTop(); i++ {
			values = append(values, string(e.appendValue(nil, L.Get(i), 0)))
		}
		d.say("<debug> line %d: %s", d.line, strings.Join(values, ", "))
	}
	return 0
}

// debuggable returns the options for parsing a text that will be debugged.
func (e *Engine) debuggable(o syntax.Options) syntax.Options {
	o.Whole, o.Scopes = o.Params != nil, true
	fixed := o.Fixed
	o.Fixed = func(name string, _ syntax.Use) string { return fixed(name, syntax.Value) }
	return o
}
