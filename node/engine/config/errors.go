package config

import (
	"fmt"
	"io/fs"
	"strings"

	"redislab/node/base/syserr"
	"redislab/node/redis/version"
)

// FatalError stops the start of a server. Its text is what redis-server prints on stderr.
type FatalError struct {
	Line   int    // line in the file, counting as redis-server does; 0 when no single line is to blame
	Text   string // that line, trimmed
	Reason string
	Speaks version.Version
	Err    error // the error that Reason describes, if there is one
}

func (e *FatalError) Unwrap() error { return e.Err }

func (e *FatalError) Error() string {
	var b strings.Builder
	product := "Redis"
	if e.Speaks.IsValkey() {
		product = "Version"
	}
	fmt.Fprintf(&b, "\n*** FATAL CONFIG FILE ERROR (%s %s) ***\n", product, e.Speaks.Release())
	if e.Line > 0 {
		fmt.Fprintf(&b, "Reading the configuration file, at line %d\n>>> '%s'\n", e.Line, e.Text)
	}
	b.WriteString(e.Reason + "\n")
	return b.String()
}

// ErrForbidden is how the readFile of Parse refuses a path. If it refuses a pattern, no folder is searched for it.
var ErrForbidden = fmt.Errorf("%w", fs.ErrPermission)

// FileError is a configuration file that could not be opened. redis-server logs its text at warning level and exits.
type FileError struct {
	Path string
	Err  error
}

func (e *FileError) Error() string {
	return fmt.Sprintf("Fatal error, can't open config file '%s': %s", e.Path, osReason(e.Err))
}

func (e *FileError) Unwrap() error { return e.Err }

// ArgError is the error with which a hook given to ApplyAs says which parameter it could not apply, and why.
type ArgError struct {
	Name   string
	Reason string
}

func (e *ArgError) Error() string { return e.Name + ": " + e.Reason }

// Reason returns the text of an operating system's error as strerror(3) has it, see syserr.Text.
func Reason(err error) string { return osReason(err) }

func osReason(err error) string { return syserr.Text(err) }
