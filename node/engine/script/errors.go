package script

import (
	"regexp"
	"strings"
	"sync"

	lua "github.com/yuin/gopher-lua"
)

// vmErrorRewrites are errors of gopher-lua's machine that metamethods.go cannot prevent, with the texts that Lua 5.1 has instead. They are created
// at the first error, so that a node starts without them.
var vmErrorRewrites = sync.OnceValue(func() []errorRewrite {
	return []errorRewrite{
		{regexp.MustCompile(`attempt to call a non-function object$`), "attempt to call a table value"},
		{regexp.MustCompile(`attempt to index a non-table object\((\w+)\) with key '(?s:.*)'$`), "attempt to index a $1 value"},
		{regexp.MustCompile(`cannot perform \w+ operation between (?:number|string) and (\w+)$`), "attempt to perform arithmetic on a $1 value"},
		{regexp.MustCompile(`cannot perform \w+ operation between (\w+) and \w+$`), "attempt to perform arithmetic on a $1 value"},
		{regexp.MustCompile(`attempt to compare table with table$`), "attempt to compare two table values"},
		{regexp.MustCompile(`attempt to compare thread with thread$`), "attempt to compare two thread values"},
		{regexp.MustCompile(`attempt to compare userdata with userdata$`), "attempt to compare two userdata values"},
		{regexp.MustCompile(`__len undefined$`), "attempt to get length of a userdata value"},
		{regexp.MustCompile(`(registry|lua callstack) overflow$`), "stack overflow"},
		{regexp.MustCompile(`can not resume a (dead|running) thread$`), "cannot resume $1 coroutine"},
		{regexp.MustCompile(`too many recursions in (gettable|settable)$`), "loop in $1"},
	}
})

type errorRewrite struct {
	pattern     *regexp.Regexp
	replacement string
}

// errorValue returns an error as pcall and similar functions return it.
func errorValue(err *lua.ApiError) lua.LValue {
	text, ok := err.Object.(lua.LString)
	if !ok {
		return err.Object
	}
	if at := innermostPosition(err.StackTrace); err.Type == lua.ApiErrorPanic && at != "" {
		text = lua.LString(at) + ": " + text
	}
	for _, t := range vmErrorRewrites() {
		if t.pattern.MatchString(string(text)) {
			return lua.LString(t.pattern.ReplaceAllString(string(text), t.replacement))
		}
	}
	return text
}

// replyFailure writes the error reply of a script that has ended with an error. It reports whether a command has already counted the error.
func (e *Engine) replyFailure(c Call, err *lua.ApiError) (counted bool) {
	text, counted := failureText(err)
	switch stopped := e.guard.Err(); {
	case stopped == errOutOfMemory, err.Object == lua.LString(errOutOfMemory.Error()):
		e.replyOutOfMemory(c)
		return false
	case stopped != nil:
		text, counted = "ERR "+e.guard.err.Error(), false
	}
	if at := e.errorPosition(err.StackTrace); at != "" {
		text += " script: " + e.textByVersion(c.Script.SHA+", ", unnamedFailureSince, "") + "on " + at + "."
	}
	c.Reply.Error(text)
	return counted
}

// failureText returns an error as replies show it. It reports whether a command has already counted the error.
func failureText(err *lua.ApiError) (text string, counted bool) {
	if object, ok := errorValue(err).(*lua.LTable); ok {
		return lua.LVAsString(object.RawGetString("err")), object.RawGetString("ignore_error_stats_update") == lua.LTrue
	}
	return "ERR " + defaultToString(errorValue(err)), false
}

func (e *Engine) replyOutOfMemory(c Call) {
	c.Reply.Error("ERR Error running script " + c.Script.SHA + ", " + errOutOfMemory.Error())
}

// errorPosition returns where an error came from, as replies show it.
func (e *Engine) errorPosition(trace string) string {
	at := innermostPosition(trace)
	colon := strings.LastIndexByte(at, ':')
	if colon < 0 {
		return ""
	}
	if source, loaded := e.sourceByName[at[:colon]]; loaded {
		return source + at[colon:]
	}
	return "@" + at
}

// innermostPosition returns the position of the script's function in which an error occurred, given a trace of calls. If it occurred in a function
// of a library, the position is that of the caller.
func innermostPosition(trace string) string {
	_, trace, _ = strings.Cut(trace, "\n\t")
	if rest, library := strings.CutPrefix(trace, "[G]:"); library {
		_, trace, _ = strings.Cut(rest, "\n\t")
	}
	at, _, found := strings.Cut(trace, ": in ")
	if !found {
		return ""
	}
	return at
}
