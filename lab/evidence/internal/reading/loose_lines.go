package reading

import (
	"bytes"
	"cmp"
	"html"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// physicalLine is a line of a file, with the lines that continue it if it was wrapped.
type physicalLine struct {
	text         []byte
	number       int
	head         logHead
	isLog, isCut bool
	lacksEnd     bool // the file ends without a line break after it
	width        int  // of its last piece, with the spaces at the end
	endsInSpace  bool
}

const minWrapWidth = 40

var (
	// ownLinePattern matches what can't be the rest of a wrapped line.
	ownLinePattern = regexp.MustCompile("^\\s*([#*>$-] |```|~~~|===|---|\\(error\\)|\\S+>|\\S+ +\\| " +
		"|\\S*(Error|Exception)\\b|[a-z_]+\\d*:\\S*$|vars |\\d+\\) )|-cli |signal.handler|exited with code")
	slotsPattern = regexp.MustCompile(`^[\d -]+$`)
)

// pushLine reads the line before this one, unless this one continues it.
func (f *fileReader) pushLine(raw []byte, isCut bool) {
	raw = trimRight(raw, "\r\n")
	l := physicalLine{text: cleanLine(append(f.spare[:0], raw...)), number: f.file.Lines, isCut: isCut, width: len(raw)}
	l.endsInSpace = len(raw) > 0 && raw[len(raw)-1] == ' '
	l.head, l.isLog = parseLogHead(l.text)
	if !l.isLog && bytes.Contains(l.text, []byte(":")) && bytes.Equal(l.text, f.held.text) {
		// two shippers, or a terminal's echo
		return
	}
	if held := &f.held; !l.isLog && f.continuesHeld(l.text) {
		held.text = slices.Concat(held.text, f.wrapGap(l.text), l.text)
		held.head, held.isLog = parseLogHead(held.text)
		f.file.FirstWrapped = cmp.Or(f.file.FirstWrapped, held.number)
		held.width, held.endsInSpace = l.width, l.endsInSpace
		return
	}
	if f.held.isLog {
		if !l.isLog && string(f.held.head.prefix) == "# " {
			// in a log that is commented out, the rest of a line looks like a heading
			f.file.FirstWrapped = cmp.Or(f.file.FirstWrapped, f.held.number)
		}
		f.widest = max(f.widest, f.held.width)
	}
	f.readLine(f.held)
	f.held, f.spare = l, f.held.text
}

// continuesHeld reports whether a line is the rest of the log line or the line of CLUSTER NODES before it.
func (f *fileReader) continuesHeld(text []byte) bool {
	held := f.held.text
	if len(text) == 0 || f.held.width < minWrapWidth || len(held) < minWrapWidth || len(held) > 4096 ||
		len(text) > f.held.width+45 {
		return false
	}
	word, _, _ := bytes.Cut(text, []byte(" "))
	if !f.held.isLog {
		isWhole := bytes.Contains(held, []byte("connected"))
		return address.IsID(string(held[:40])) &&
			(isWhole && slotsPattern.Match(text) ||
				!isWhole && !memberPattern.Match(text) && !bytes.Contains(text, []byte("```")))
	}
	isFull := f.held.width+1+len(word) > f.widest
	isSentence := text[0] >= 'A' && text[0] <= 'Z' && len(word) > 1 && word[1] >= 'a' || text[0] > '~'
	if !isFull || isSentence && f.held.width != f.wrapWidth || held[len(held)-1] == '.' && state.Number(text[:1]) < 0 ||
		f.isInDump || ownLinePattern.Match(text) {
		return false
	}
	_, isMessage := f.in.Lines.findMessage(string(text))
	_, isSetting := parseSetting(rawLine{Text: string(text)})
	return !isMessage && !isSetting && !memberPattern.Match(text)
}

// wrapGap returns what stood between the held line and its rest. A terminal cuts all lines at one width; an editor
// drops a space.
func (f *fileReader) wrapGap(rest []byte) []byte {
	width := f.held.width
	f.isRagged = f.isRagged || f.wrapWidth != 0 && width != f.wrapWidth || width < f.widest
	isHard := !f.isRagged && (width == f.wrapWidth || width%10 == 0 || width == 72 || width == 132)
	f.wrapWidth, f.widest = width, max(f.widest, width)
	_, before := cutLastWord(f.held.text)
	after, _, _ := bytes.Cut(rest, []byte(" "))
	switch word := string(before) + string(after); {
	case f.held.endsInSpace:
		return []byte(" ")
	case rest[0] == ' ', address.IsID(word), word == "connected", word == "disconnected",
		isHard && !address.IsID(string(before)) && !address.IsID(string(after)):
		return nil
	}
	return []byte(" ")
}

var (
	// prefixPattern matches what docker compose, kubectl, containerd and syslog put before any line.
	prefixPattern = regexp.MustCompile(`^(?:[\w.-]+ +\|(?: |$)|\[pod/\S+\] )?(?:(?:\w{3} [ \d]\d [\d:.]{8,15}|` +
		`\d{4}-\S+) \S+ \S+\[\d+\]: |\d{4}-\d\d-\d\dT\S+ (?:std(?:out|err) [FP] )?)?`)
	// looseHeadPattern matches the head of a log line that has lost some parts, up to its level.
	looseHeadPattern = regexp.MustCompile(`^.{0,80}?(?:(\w*):([MSXC]) (?:[^#*]{0,32} )?|` +
		`[\dxX*]{2}:[\dxX*]{2}:[\dxX*]{2}\S* )([#*]) `)
	clockPattern  = regexp.MustCompile(`\d\d:\d\d:\d\d(\.\d+)?`)
	escapePattern = regexp.MustCompile(`\\([[:punct:]])`)
)

// unescape undoes what Markdown, HTML and blogs do to a pasted line.
func unescape(line []byte) []byte {
	if bytes.IndexByte(line, '\\') >= 0 {
		line = escapePattern.ReplaceAll(line, []byte("$1"))
	}
	if bytes.IndexByte(line, '&') >= 0 && bytes.IndexByte(line, ';') >= 0 {
		line = plainSpaces([]byte(html.UnescapeString(string(line))))
	}
	if bytes.IndexByte(line, "’"[0]) >= 0 {
		line = bytes.ReplaceAll(line, []byte("’"), []byte("'"))
	}
	return line
}

// minLowerCaseMessage is how long the known part of a message must be to tell it from prose if it lacks its capital
// letter.
const minLowerCaseMessage = 20

// findMessage finds a server's message in a line that lacks a whole head. An unknown message needs a level after a time
// or a role.
func (x *LineIndex) findMessage(line string) (h logHead, ok bool) {
	h.isUntimed = true
	start := 0
	if m := looseHeadPattern.FindStringSubmatch(line[:min(len(line), 160)]); m != nil {
		h.pid, h.level, h.message, start, ok = max(0, state.Number([]byte(m[1]))), m[3][0], []byte(line[len(m[0]):]),
			len(m[0]), true
		h.role = (m[2] + "\x00")[0]
	}
	for text := []byte(line); !ok && start < min(len(text), 200); start++ {
		message := text[start:]
		if start > 0 {
			_, word := cutLastWord(text[:start-1])
			if before := text[start-1]; before == '"' || before == '`' || before == '\'' && len(word) == 0 {
				message, _, _ = bytes.Cut(message, []byte{before})
			} else if strings.IndexByte("*([", before) >= 0 && strings.Trim(string(word), "*([") == "" { // bold, or in brackets
				message = bytes.TrimRight(message, "*)]")
			} else if before != ' ' || isWord(string(word), "") { // in the middle of a sentence
				continue
			}
		}
		h.message = bytes.TrimRight(message, "`* ")
		if c := h.message; len(c) > minLowerCaseMessage && c[0] >= 'a' && c[0] <= 'z' && x.find(c) == nil {
			h.message = slices.Concat(bytes.ToUpper(c[:1]), c[1:]) // as Go programs wrap errors, and people retype them
			if p := x.find(h.message); p == nil || p.kind == "" || len(p.prefix)+len(p.contains) < minLowerCaseMessage {
				continue
			}
		}
		if p := x.find(h.message); p != nil && (p.prefix != "" || start == 0) {
			e := entryText{&state.Entry{Kind: p.kind, Source: &state.Source{}}, p.shorten(h.message)}
			ok = e.parse() && (e.Kind != event.Role || strings.Contains(e.text, " enabled")) // "REPLICAOF …" may be a command
		}
	}
	if ok {
		h.at, _ = time.Parse(time.TimeOnly, clockPattern.FindString(line[:start])) // the zero value stands for no time
	}
	return h, ok
}

// readUntimedLine adds a message without a date to the log that it follows, or to a new one.
func (f *fileReader) readUntimedLine(h logHead, name string) bool {
	p := f.in.Lines.find(h.message)
	isSentinel := h.role == 'X' ||
		p != nil && (strings.Contains("+-", string(h.message[:1])) || bytes.Contains(h.message, []byte("Sentinel")) ||
			slices.Contains([]kinds.Kind{kinds.PeerVote, kinds.Cooldown, kinds.Manual, kinds.UnresolvedName}, p.kind))
	key := logKey{name, h.pid, isSentinel, f.section}
	s, isChild := f.latest[name], h.role == 'C' && (p == nil || p.kind != kinds.Start)
	if s != nil && s.isInFatalError(f.line) { // only its reason may show that it is a sentinel's
		s.IsSentinel = s.IsSentinel || isSentinel || bytes.HasPrefix(h.message, []byte(">>> 'sentinel "))
		isSentinel = s.IsSentinel
	}
	if s == nil || name == "" && s.Section != f.section || p != nil && s.IsSentinel != isSentinel ||
		h.pid != 0 && h.pid != s.PID && !isChild {
		s = f.logs[key]
	}
	if first := f.latest[""]; s == nil && first != nil && first.hasOnlyLineBefore(f.line) {
		// a paste began after its prefix
		s, first.Label = first, name
		delete(f.latest, "")
	}
	clock := h.at
	if s == nil {
		h.at = cmp.Or(clock, time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC))
		if s = f.newLog(key, h.at); s == nil {
			return false
		}
		s.IsUntimed = true
	} else {
		h.at = s.previous.Add(time.Microsecond * time.Duration(cmp.Or(s.direction, 1)))
		day := s.previous.Truncate(24 * time.Hour)
		if at := day.Add(clock.Sub(clock.Truncate(24 * time.Hour))); !clock.IsZero() && at.After(h.at) && s.direction >= 0 {
			h.at = at
		}
	}
	direction := s.direction // a made-up time says nothing about the order of the lines
	h.role = cmp.Or(h.role, s.Role)
	s.advance(h, f.line)
	s.direction, f.latest[name] = direction, s
	return f.keep(s, p, h)
}
