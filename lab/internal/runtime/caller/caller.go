// Package caller finds the line of a test that called the lab, and what that line does with the lab's error.
package caller

import (
	"fmt"
	"go/token"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
)

// Call is a call of package lab from outside.
type Call struct {
	Method   string // the one that was called from outside
	IsNested bool   // the lab acts for another call, or for nobody: see [Nested]

	at      runtime.Frame // the caller
	isGo    bool          // at is a go statement
	callers []uintptr     // the whole stack; resolving its frames takes time, so that waits until they are needed
}

// maxFrames is how much of the stack a Call keeps.
const maxFrames = 32

// Find returns the call of package lab that is under way in this goroutine.
func Find() Call { return find() }

func find() Call {
	const skipped = 3 // runtime.Callers, find, and this package's exported function
	callers := make([]uintptr, maxFrames)
	c := Call{callers: callers[:runtime.Callers(skipped, callers)]}
	for f := range c.frames {
		if !isInside(f) {
			c.at = f
			break
		}
		c.Method = f.Function[strings.LastIndexByte(f.Function, '.')+1:]
	}
	c.IsNested = !token.IsExported(c.Method)
	if c.at.Function == "runtime.goexit" && token.IsExported(c.Method) {
		c.at, c.isGo = goStatement(), true
	}
	return c
}

// frames yields the stack from the inside out.
func (c Call) frames(yield func(runtime.Frame) bool) {
	frames := runtime.CallersFrames(c.callers)
	for {
		f, more := frames.Next()
		if !yield(f) || !more {
			return
		}
	}
}

var createdByPattern = regexp.MustCompile(`\ncreated by (\S+).*\n\t(.+):(\d+)`)

// goStatement returns the frame that has started this goroutine. Only a traceback has it.
func goStatement() runtime.Frame {
	m := createdByPattern.FindStringSubmatch(string(debug.Stack()))
	if m == nil {
		return runtime.Frame{}
	}
	line, _ := strconv.Atoi(m[3]) // the pattern has matched digits
	return runtime.Frame{Function: m[1], File: m[2], Line: line}
}

// IsFrom reports whether the calling function belongs to a part of Redis Lab.
func (c Call) IsFrom(code Code) bool { return code.Has(c.at.Function) }

// IsFromPackage reports whether the calling function belongs to the package with an import path.
func (c Call) IsFromPackage(path string) bool { return strings.HasPrefix(c.at.Function, path+".") }

// IsFromMachinery reports whether one of the lab's internal parts has called back. Their tests count as users.
func (c Call) IsFromMachinery() bool { return c.IsFrom(machinery) && !c.IsFromUser() }

// Beyond returns the call as if some other code were a part of package lab.
func (c Call) Beyond(code Code) Call {
	for f := range c.frames {
		if !c.IsFrom(code) {
			break
		}
		if !isInside(f) {
			c.at = f
		}
	}
	return c
}

// IsFromSameLine reports whether two calls come from one line.
func (c Call) IsFromSameLine(other Call) bool {
	return c.at.Line == other.at.Line && c.at.File == other.at.File
}

// Position returns the caller's line, as "file.go:12", or "". For a deferred call, only [Call.Statement] knows it.
func (c Call) Position() string { return position(c.at.File, c.at.Line) }

func position(file string, line int) string {
	if file == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}
