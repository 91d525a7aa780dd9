// Package caller finds the line of a test that called the lab.
package caller

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// CalledLabMethod returns the method of package lab that a program has called, and where.
func CalledLabMethod() (method string, at runtime.Frame) {
	calls := make([]uintptr, 32)
	frames := runtime.CallersFrames(calls[:runtime.Callers(2, calls)])
	for {
		f, more := frames.Next()
		if !strings.HasPrefix(f.Function, "redislab/lab.") {
			return method, f
		}
		method = f.Function[strings.LastIndexByte(f.Function, '.')+1:]
		if !more {
			return method, runtime.Frame{}
		}
	}
}

// FormatPosition returns a frame's line, as "file.go:12: ".
func FormatPosition(f runtime.Frame) string {
	if f.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d: ", filepath.Base(f.File), f.Line)
}

// IgnoresResult reports whether a line of source is nothing but a call of the method. It says no if there is no source, as after go test -trimpath.
func IgnoresResult(at runtime.Frame, method string) bool {
	source, err := os.ReadFile(at.File)
	if err != nil {
		return false
	}
	lines := strings.Split(string(source), "\n")
	if at.Line < 1 || at.Line > len(lines) {
		return false
	}
	call := regexp.MustCompile(`^\s*[\w.()"-]+\.` + method + `\((.*)\)\s*(//.*)?$`).FindStringSubmatch(lines[at.Line-1])
	return call != nil && strings.Count(call[1], "(") == strings.Count(call[1], ")")
}
