package aof

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"math"
	"strconv"
)

var (
	// ErrTruncated means that a file ends in the middle of a command or a transaction.
	ErrTruncated = errors.New("Unexpected end of file")
	// ErrFormat means that a file contains something other than commands.
	ErrFormat = errors.New("Bad file format")
	// ErrAfterLimit means that the next commands were written after the time given to StopAfter.
	ErrAfterLimit = errors.New("written after the time limit")
)

// Magic is the beginning of a base that is an RDB file of Redis. rdb.HasSignature also knows those of Valkey 9.
const Magic = "REDIS"

const (
	readChunkSize    = 128 << 10
	maxRetainedBytes = 4 << 20 // of a Batch's memory, after a large command
	maxLineRead      = 1023    // bytes of a line that Redis reads at once; it takes the rest for another line

	maxArgBytes = 1 << 40 // largest argument: Redis gives up if it has no memory for it
)

// Reader reads the commands of a file. Annotations (lines that begin with #) are skipped.
type Reader struct {
	r         io.Reader
	unbatched []byte // read but not in a batch yet
	readErr   error  // of r

	offset        int64 // in the file, of the next byte to parse
	validOffset   int64
	inMulti       bool
	stopAfterUnix int64 // see StopAfter
}

// NewReader returns a Reader for a file, from its start.
func NewReader(r io.Reader) *Reader { return &Reader{r: r} }

// Sound returns the offset after the last complete command or transaction. In a truncated file, everything after it can be cut off.
func (r *Reader) Sound() int64 { return r.validOffset }

// StopAfter makes Read return ErrAfterLimit at the first annotation with a later Unix time. 0 means no limit.
func (r *Reader) StopAfter(seconds int64) { r.stopAfterUnix = seconds }

// InMulti reports whether a transaction is open at the current position.
func (r *Reader) InMulti() bool { return r.inMulti }

// Batch is a run of commands. It owns their memory and can be reused.
type Batch struct {
	buf         []byte
	args        [][]byte
	commandEnds []int // in args, for each command
	End         int64 // offset in the file after the last command
}

// Len returns the number of commands.
func (b *Batch) Len() int { return len(b.commandEnds) }

// Command returns command i. It is valid until the next Read into b.
func (b *Batch) Command(i int) [][]byte {
	start := 0
	if i > 0 {
		start = b.commandEnds[i-1]
	}
	return b.args[start:b.commandEnds[i]:b.commandEnds[i]]
}

// Commands returns an iterator over the commands. They are valid until the next Read into b.
func (b *Batch) Commands() iter.Seq[[][]byte] {
	return func(yield func([][]byte) bool) {
		for i := range b.commandEnds {
			if !yield(b.Command(i)) {
				return
			}
		}
	}
}

// Read fills b with the next commands, at least one. At the end of the file it returns io.EOF or ErrTruncated. If something is not a
// command, it returns ErrFormat, but first the commands before it. An incomplete annotation at the end is not an error. Still, what follows
// Sound must be removed before anything is appended.
func (r *Reader) Read(b *Batch) error {
	b.args, b.commandEnds = b.args[:0], b.commandEnds[:0]
	if cap(b.buf) > maxRetainedBytes {
		b.buf = nil
	}
	b.buf = append(b.buf[:0], r.unbatched...)
	r.unbatched = nil
	for {
		used, err := r.parse(b)
		r.offset += int64(used)
		r.unbatched = b.buf[used:]
		b.End = r.offset
		if len(b.commandEnds) > 0 {
			return nil // the next call returns the error again
		}
		if err != nil {
			return err
		}
		if r.readErr != nil {
			return r.endError()
		}
		rest := len(r.unbatched)
		b.buf = append(b.buf[:0], r.unbatched...)
		if want := max(readChunkSize, 2*rest); cap(b.buf) < want {
			b.buf = append(make([]byte, 0, want), b.buf...)
		}
		n, err := io.ReadFull(r.r, b.buf[rest:cap(b.buf)])
		b.buf = b.buf[:rest+n]
		r.readErr = err
	}
}

// endError returns the error for the way in which the file ends.
func (r *Reader) endError() error {
	switch {
	case !r.atEOF():
		return r.readErr
	case r.inMulti || len(r.unbatched) > 0 && r.unbatched[0] != '#':
		return ErrTruncated
	}
	return io.EOF
}

// parse splits the complete commands in b.buf into arguments, and returns how many bytes they take.
func (r *Reader) parse(b *Batch) (used int, err error) {
	for used < len(b.buf) {
		if b.buf[used] == '#' {
			end := r.lineEnd(b.buf, used)
			if end < 0 || b.buf[end-1] != '\n' && end == len(b.buf) {
				return used, nil
			}
			if digits, ok := bytes.CutPrefix(b.buf[used:end], []byte("#TS:")); ok && r.stopAfterUnix != 0 {
				if seconds, _ := strconv.ParseInt(string(bytes.TrimSpace(digits)), 10, 64); seconds > r.stopAfterUnix {
					return used, ErrAfterLimit
				}
			}
			used = end
			r.advance(used)
			continue
		}
		args := len(b.args)
		end, err := r.parseCommand(b, used)
		if err != nil || end < 0 {
			b.args = b.args[:args]
			return used, err
		}
		used = end
		r.trackMulti(b.args[args:])
		r.advance(used)
		b.commandEnds = append(b.commandEnds, len(b.args))
	}
	return used, nil
}

// parseCommand adds the arguments of the command at pos to b. It returns the end of the command, or -1 if it is incomplete.
//
// A damaged file must not look like one that ends early, because the end of such a file is cut off. So command accepts what Redis accepts:
// a line ends after a line feed or maxLineRead bytes, a number ends at the first byte that is not a digit, and the two bytes after an argument
// may be anything.
func (r *Reader) parseCommand(b *Batch, pos int) (end int, err error) {
	count, pos, err := r.parseNumber(b.buf, pos, '*')
	if err != nil || pos < 0 {
		return pos, err
	}
	if count < 1 || count > math.MaxInt32 {
		return 0, ErrFormat
	}
	for range count {
		size, start, err := r.parseNumber(b.buf, pos, '$')
		if err != nil || start < 0 {
			return start, err
		}
		if size < 0 || size > maxArgBytes {
			return 0, ErrFormat
		}
		if size > int64(len(b.buf)-start-len("\r\n")) {
			return -1, nil
		}
		end := start + int(size)
		b.args = append(b.args, b.buf[start:end:end])
		pos = end + len("\r\n")
	}
	return pos, nil
}

// parseNumber reads a line that consists of mark and a number. next is -1 if the line is incomplete.
func (r *Reader) parseNumber(buf []byte, pos int, mark byte) (n int64, next int, err error) {
	if pos == len(buf) {
		return 0, -1, nil
	}
	if buf[pos] != mark {
		return 0, 0, ErrFormat
	}
	const limit = 18 // digits that do not overflow
	i := pos + 1
	for ; i < len(buf) && i-pos <= limit && buf[i] >= '0' && buf[i] <= '9'; i++ {
		n = n*10 + int64(buf[i]-'0')
	}
	if i > pos+1 && i+1 < len(buf) && buf[i] == '\r' && buf[i+1] == '\n' {
		return n, i + 2, nil
	}
	end := r.lineEnd(buf, pos)
	if end < 0 || end == pos+1 { // a mark alone
		return 0, -1, nil
	}
	if mark == '*' && buf[pos+1] == 0 && end-pos < maxLineRead && buf[end-1] != '\n' {
		return 0, -1, nil // zeros up to the end: for Redis, this is a line that ends early
	}
	return parseLeadingInt(buf[pos+1 : end]), end, nil
}

// lineEnd returns the end of the line at pos, or -1 if it is incomplete.
func (r *Reader) lineEnd(buf []byte, pos int) (end int) {
	limit := min(len(buf), pos+maxLineRead)
	switch length := bytes.IndexByte(buf[pos:limit], '\n') + 1; {
	case length > 0:
		return pos + length
	case limit == pos+maxLineRead || r.atEOF():
		return limit
	}
	return -1
}

// atEOF reports whether the buffer holds the file's last bytes.
func (r *Reader) atEOF() bool { return r.readErr == io.EOF || r.readErr == io.ErrUnexpectedEOF }

func (r *Reader) advance(used int) {
	if !r.inMulti {
		r.validOffset = r.offset + int64(used)
	}
}

// trackMulti records whether a transaction is open.
func (r *Reader) trackMulti(argv [][]byte) {
	if len(argv) != 1 {
		return
	}
	switch {
	case bytes.EqualFold(argv[0], []byte("MULTI")):
		r.inMulti = true
	case bytes.EqualFold(argv[0], []byte("EXEC")):
		r.inMulti = false
	}
}
