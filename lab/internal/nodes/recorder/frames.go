package recorder

import (
	"bytes"
	"math"

	"redislab/lab/say"
	"redislab/node/resp"
)

// frame is one RESP value, or a snapshot. An inline command has the head of the array that means the same.
type frame struct {
	head       []byte // its first bytes, at most maxHead; valid during the call only
	size       int
	isArray    bool
	isSnapshot bool // then there is no head, and size is that of the RDB file
}

// maxHead has room for a reply to INFO.
const maxHead = 32 << 10

var errDamaged = say.Errorf("the lab can't read this connection any further", "实验环境无法继续解读这条连接")

// framer finds where the frames of a stream end. Unlike resp.Parser, which then reads them, it needn't hold a frame.
type framer struct {
	hasSnapshots bool // a bulk string outside an array is a snapshot, which has no line end
	hasCommands  bool // a line outside an array is an inline command

	frame   frame  // as far as earlier calls have got
	inline  []byte // the inline command that has just ended, as an array
	items   int    // values that have yet to begin
	line    []byte // an unfinished line
	payload int    // bytes to come of a bulk string or a snapshot
	needsLF bool   // the line end after a bulk string is to come
	endMark []byte // of a diskless snapshot
	tail    []byte // its last bytes, in which the mark may have begun
}

// split calls found for each frame that data completes. After an error, the stream can't be followed any more.
func (f *framer) split(data []byte, found func(frame)) error {
	for len(data) > 0 {
		if f.isBetweenFrames() {
			data = bytes.TrimLeft(data, "\n") // both ends send empty lines during a full resync
			if len(data) == 0 {
				break
			}
			f.items = 1
		}
		used := 0
		for used < len(data) && !f.isBetweenFrames() {
			n, err := f.advance(data[used:])
			if err != nil {
				return err
			}
			used += n
		}
		f.keep(data[:used])
		data = data[used:]
		if f.isBetweenFrames() {
			f.finish(found)
		}
	}
	return nil
}

func (f *framer) finish(found func(frame)) {
	if f.inline != nil {
		f.frame.head, f.frame.isArray = f.inline, true
	}
	isBlankLine := f.hasCommands && !f.frame.isArray
	if !isBlankLine {
		found(f.frame)
	}
	f.frame, f.inline = frame{}, nil
}

func (f *framer) isBetweenFrames() bool {
	return f.items == 0 && f.payload == 0 && !f.needsLF && f.endMark == nil
}

// keep adds bytes to the frame. It copies them only if the frame arrives in pieces.
func (f *framer) keep(piece []byte) {
	if f.frame.isSnapshot {
		return
	}
	head := piece[:min(len(piece), maxHead-len(f.frame.head))]
	if f.frame.size > 0 || !f.isBetweenFrames() {
		head = append(f.frame.head, head...)
	}
	f.frame.head = head
	f.frame.size += len(piece)
}

// advance takes one line or payload, or as much of it as there is.
func (f *framer) advance(data []byte) (used int, err error) {
	switch {
	case f.endMark != nil:
		return f.skipToMark(data), nil
	case f.payload > 0:
		used = min(f.payload, len(data))
		f.payload -= used
		return used, nil
	}
	line, _, isWhole := bytes.Cut(data, []byte("\n"))
	used = len(line)
	if len(f.line)+len(line) > maxHead {
		return 0, errDamaged
	}
	if !isWhole {
		f.line = append(f.line, line...)
		return used, nil
	}
	if f.line != nil {
		line, f.line = append(f.line, line...), nil
	}
	return used + 1, f.readLine(line)
}

func (f *framer) readLine(line []byte) error {
	isTop := !f.frame.isArray
	if isTop && f.hasCommands && !bytes.HasPrefix(line, []byte("*")) {
		return f.readInline(line)
	}
	line, hasCR := bytes.CutSuffix(line, []byte("\r"))
	if !hasCR || f.needsLF != (len(line) == 0) {
		return errDamaged
	}
	if f.needsLF {
		f.needsLF = false
		return nil
	}
	f.items--
	switch line[0] {
	case '+', '-', ':':
		return nil
	case '*':
		n, err := parseLength(line[1:])
		f.items += max(0, n)
		f.frame.isArray = true
		return err
	case '$':
		if isTop && f.hasSnapshots {
			return f.beginSnapshot(line[1:])
		}
		n, err := parseLength(line[1:])
		f.payload, f.needsLF = max(0, n), n >= 0
		return err
	}
	return errDamaged
}

// readInline reads a command that is a line of words, such as the SYNC of Valkey's dual channel.
func (f *framer) readInline(line []byte) error {
	words, ok := resp.SplitArgs(line)
	if !ok {
		return errDamaged
	}
	f.items--
	if len(words) > 0 {
		f.inline = resp.AppendCommand(nil, words...)
	}
	return nil
}

func (f *framer) beginSnapshot(announcement []byte) error {
	if bytes.HasPrefix(announcement, []byte("ENDOFF:")) { // Valkey's dual channel sends this line before the snapshot
		return nil
	}
	mark, isDiskless := bytes.CutPrefix(announcement, []byte("EOF:"))
	if isDiskless && len(mark) == idLen {
		f.frame, f.endMark = frame{isSnapshot: true, size: -idLen}, bytes.Clone(mark)
		return nil
	}
	n, err := parseLength(announcement)
	if n < 0 {
		return errDamaged
	}
	f.frame, f.payload = frame{isSnapshot: true, size: n}, n
	return err
}

// skipToMark takes the bytes of a diskless snapshot.
func (f *framer) skipToMark(data []byte) (used int) {
	seam := append(f.tail, data[:min(len(data), idLen)]...)
	inSeam, inData := bytes.Index(seam, f.endMark), bytes.Index(data, f.endMark)
	switch {
	case inSeam >= 0:
		used, f.endMark, f.tail = inSeam+idLen-len(f.tail), nil, nil
	case inData >= 0:
		used, f.endMark, f.tail = inData+idLen, nil, nil
	case len(data) > idLen:
		used, f.tail = len(data), append(seam[:0], data[len(data)-idLen:]...)
	default:
		used, f.tail = len(data), seam[max(0, len(seam)-idLen):]
	}
	f.frame.size += used
	return used
}

// parseLength parses a length, or the -1 of a null.
func parseLength(digits []byte) (n int, err error) {
	if string(digits) == "-1" {
		return -1, nil
	}
	if len(digits) == 0 {
		return 0, errDamaged
	}
	for _, c := range digits {
		if c < '0' || c > '9' || n > math.MaxInt32 {
			return 0, errDamaged
		}
		n = 10*n + int(c-'0')
	}
	return n, nil
}

// is reports whether the frame is an array that begins with these words, in any case.
func (f frame) is(words ...string) bool {
	if !f.isArray {
		return false
	}
	_, rest, _ := bytes.Cut(f.head, []byte("\n"))
	for _, want := range words {
		var got []byte
		got, rest = cutBulk(rest)
		if len(got) != len(want) || !bytes.EqualFold(got, []byte(want)) {
			return false
		}
	}
	return true
}

// cutBulk returns as much as there is of the bulk string at the start of data, and what follows it.
func cutBulk(data []byte) (text, rest []byte) {
	line, rest, _ := bytes.Cut(data, []byte("\n"))
	if len(line) < len("$0\r") || line[0] != '$' {
		return nil, nil
	}
	n, _ := parseLength(line[1 : len(line)-1]) // the framer has checked it
	n = max(0, n)
	return rest[:min(n, len(rest))], rest[min(n+len("\r\n"), len(rest)):]
}
