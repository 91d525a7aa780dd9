package resp

import (
	"bytes"
	"errors"
	"fmt"
)

// Limits bound what a client may send: see proto-max-bulk-len and the fixed limits of the protocol. Authenticated is false for connections
// that must still log in, for which Redis has lower limits.
type Limits struct {
	MaxBulk       int64 // bytes in one argument
	MaxInline     int   // bytes in an inline command or a header line
	MaxArgs       int64 // arguments in one command
	Authenticated bool
}

// DefaultLimits returns Redis's own limits.
func DefaultLimits() Limits {
	return Limits{MaxBulk: 512 << 20, MaxInline: 64 << 10, MaxArgs: 1<<31 - 1, Authenticated: true}
}

// ErrProtocol is wrapped by every error of the Reader. After such an error, the connection must be closed. The error's text is what Redis
// replies (without the leading "-ERR ").
var ErrProtocol = errors.New("Protocol error")

type protocolError string

func (e protocolError) Error() string { return "Protocol error: " + string(e) }
func (e protocolError) Unwrap() error { return ErrProtocol }

// Reader splits a byte stream into commands. It owns no buffer: the caller passes the bytes at hand, and the Reader says how many it has
// used. So a connection costs only a few words of memory between commands. The zero value with Limits set is ready to use.
type Reader struct {
	Limits       Limits
	args         [][]byte
	partial      *partialCommand
	missingBytes int
}

// partialCommand records how far an incomplete command has been read. A large command that arrives in many pieces is thus not read from its start
// each time.
type partialCommand struct {
	argsLeft  int64 // arguments to come
	pos       int   // where the next one begins
	argBounds []int // start and end of each argument so far
}

// Held returns the memory that the Reader keeps between calls, in bytes. Most of it is from a command with many arguments.
func (r *Reader) Held() int {
	const sliceHeader, integer = 24, 8
	size := cap(r.args) * sliceHeader
	if r.partial != nil {
		size += cap(r.partial.argBounds) * integer
	}
	return size
}

// Release drops the arguments that Next has last returned, and with them the buffer that they point into. It must be called between
// commands.
func (r *Reader) Release() { r.args = nil }

// Lack returns how many bytes are missing from the incomplete argument that Next has last seen, or 0 if that is not known.
func (r *Reader) Lack() int { return r.missingBytes }

// Next returns the first complete command in buf. The arguments point into buf and are valid until buf changes; the slice itself is valid
// until the next call. If the command is incomplete, used is 0 and err is nil: call Next again with the same bytes and more after them. An
// empty command (blank line, "*0", "*-1") has used > 0 and no arguments.
func (r *Reader) Next(buf []byte) (args [][]byte, used int, err error) {
	r.missingBytes = 0
	if len(buf) == 0 {
		return nil, 0, nil
	}
	if buf[0] == '*' {
		return r.readMultibulk(buf)
	}
	return r.readInline(buf)
}

// inlineSlack is how much longer than MaxInline a line may be if it arrives all at once: Redis checks the length only after it has read 16
// kB more.
const inlineSlack = 16 << 10

func (r *Reader) readInline(buf []byte) ([][]byte, int, error) {
	end := bytes.IndexByte(buf, '\n')
	if end < 0 || bytes.IndexByte(buf[:end], 0) >= 0 { // for Redis the text ends at a zero byte, so there is no complete line
		if len(buf) > r.Limits.MaxInline {
			return nil, 0, protocolError("too big inline request")
		}
		return nil, 0, nil
	}
	if end > r.Limits.MaxInline+inlineSlack {
		return nil, 0, protocolError("too big inline request")
	}
	line := buf[:end]
	if len(line) > 0 && line[len(line)-1] == '\r' {
		line = line[:len(line)-1]
	}
	args, ok := SplitArgs(line)
	if !ok {
		return nil, 0, protocolError("unbalanced quotes in request")
	}
	return args, end + 1, nil
}

func (r *Reader) readMultibulk(buf []byte) ([][]byte, int, error) {
	left, pos, err := r.readArgCount(buf)
	if err != nil || pos == 0 {
		return nil, 0, err
	}
	args := r.args
	for ; left > 0; left-- {
		start, end, err := r.readBulk(buf, pos)
		if err != nil {
			return nil, 0, err
		}
		if end < 0 {
			r.args = args
			r.savePartial(buf, left, pos)
			return nil, 0, nil
		}
		args = append(args, buf[start:end:end])
		pos = end + 2
	}
	r.args, r.partial = args[:0], nil
	if cap(r.args) > 1024 {
		r.args = nil // one huge command must not pin its memory
	}
	return args, pos, nil
}

// readArgCount reads the number of arguments, or continues where the last call has stopped. pos is 0 if the number is incomplete.
func (r *Reader) readArgCount(buf []byte) (left int64, pos int, err error) {
	if p := r.partial; p != nil {
		r.args = r.args[:0]
		for i := 0; i < len(p.argBounds); i += 2 {
			r.args = append(r.args, buf[p.argBounds[i]:p.argBounds[i+1]:p.argBounds[i+1]])
		}
		return p.argsLeft, p.pos, nil
	}
	r.args = r.args[:0]
	n, pos, state := parseLength(buf, 1)
	switch {
	case state == lengthIncomplete && len(buf) > r.Limits.MaxInline:
		return 0, 0, protocolError("too big mbulk count string")
	case state == lengthIncomplete:
		return 0, 0, nil
	case state == lengthMalformed || n > r.Limits.MaxArgs:
		return 0, 0, protocolError("invalid multibulk length")
	case n > 10 && !r.Limits.Authenticated:
		return 0, 0, protocolError("unauthenticated multibulk length")
	}
	return n, pos, nil
}

// readBulk finds the argument at pos. end is -1 if it is incomplete.
func (r *Reader) readBulk(buf []byte, pos int) (start, end int, err error) {
	if pos >= len(buf) {
		return 0, -1, nil
	}
	if buf[pos] != '$' && hasLineEnd(buf[pos:]) {
		return 0, 0, protocolError(fmt.Sprintf("expected '$', got '%c'", buf[pos]))
	}
	size, start, state := parseLength(buf, pos+1)
	switch {
	case state == lengthIncomplete && len(buf)-pos > r.Limits.MaxInline:
		return 0, 0, protocolError("too big bulk count string")
	case state == lengthIncomplete:
		return 0, -1, nil
	case state == lengthMalformed || size < 0 || size > r.Limits.MaxBulk:
		return 0, 0, protocolError("invalid bulk length")
	case size > 16384 && !r.Limits.Authenticated:
		return 0, 0, protocolError("unauthenticated bulk length")
	}
	if end = start + int(size); end+2 > len(buf) {
		r.missingBytes = end + 2 - len(buf)
		return 0, -1, nil
	}
	return start, end, nil
}

// savePartial records where the arguments before pos are. It walks once more over those that are new since the last time, so that commands that
// arrive complete need no bookkeeping.
func (r *Reader) savePartial(buf []byte, left int64, pos int) {
	p := r.partial
	if p == nil {
		p = &partialCommand{}
		_, p.pos, _ = parseLength(buf, 1)
		r.partial = p
	}
	for p.pos < pos {
		start, end, _ := r.readBulk(buf, p.pos)
		p.argBounds = append(p.argBounds, start, end)
		p.pos = end + 2
	}
	p.argsLeft = left
}

type lengthParseResult int

const (
	lengthParsed lengthParseResult = iota
	lengthIncomplete
	lengthMalformed
)

// hasLineEnd reports whether Redis sees the end of a line: a CR with a byte after it, and no zero byte before it.
func hasLineEnd(buf []byte) bool {
	end := bytes.IndexByte(buf, '\r')
	return end >= 0 && end+1 < len(buf) && bytes.IndexByte(buf[:end], 0) < 0
}

// parseLength parses a decimal number that ends in CR LF, and returns the position after it.
func parseLength(buf []byte, pos int) (n int64, next int, state lengthParseResult) {
	i, neg := pos, false
	if i < len(buf) && buf[i] == '-' {
		neg = true
		i++
	}
	digits := i
	for ; i < len(buf) && buf[i] >= '0' && buf[i] <= '9'; i++ {
		if n > 1<<53 {
			break // too large, see below
		}
		n = n*10 + int64(buf[i]-'0')
	}
	if i < len(buf) && buf[i] != '\r' {
		// Redis checks the number only once the line is complete.
		if !hasLineEnd(buf[i:]) {
			return 0, 0, lengthIncomplete
		}
		return 0, 0, lengthMalformed
	}
	if i+1 >= len(buf) {
		return 0, 0, lengthIncomplete
	}
	if i == digits || buf[digits] == '0' && (i > digits+1 || neg) {
		return 0, 0, lengthMalformed // Redis accepts numbers only in the form in which it writes them
	}
	if neg {
		n = -n
	}
	return n, i + 2, lengthParsed
}
