package reading

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
)

// logHead is a log line, cut up. Every line of a large log passes through this file, so it avoids regular expressions
// and allocations.
type logHead struct {
	prefix  []byte // what docker, kubectl or journald put before the line
	pid     int
	role    byte // M, S, X for a sentinel, C for a child or a server that is starting; 0 before Redis 3
	at      time.Time
	level   byte // # for a warning, * for a notice; 0 if the line doesn't say
	message []byte

	zone      []byte // as the line states it, such as "+08:00"
	isUntimed bool
}

// parseLogHead reports whether a line is from a log, in any format.
func parseLogHead(line []byte) (logHead, bool) {
	h, ok := parseDefaultHead(line)
	if !ok {
		return parseOtherHead(line)
	}
	if bytes.Contains(h.prefix, []byte(`":"`)) {
		// a log collector, such as Docker's json-file driver, has put it into JSON
		h.message = unquoteJSON(h.message)
	}
	h.message = trimRight(h.message, "`*, ")
	return h, true
}

// parseDefaultHead finds "123:M 22 Nov 2026 14:00:00.000 * " anywhere in a line. Versions before 5 write no year, and
// Valkey can write "2026-11-22T14:00:00.000+08:00".
func parseDefaultHead(line []byte) (h logHead, ok bool) {
	for dot := 0; ; {
		next := bytes.IndexByte(line[min(dot+1, len(line)):], '.')
		if dot += 1 + next; next < 0 || dot+5 >= len(line) {
			return h, false
		}
		if dot < 16 || line[dot-3] != ':' || line[dot-6] != ':' || line[dot-9] != ' ' && line[dot-9] != 'T' {
			continue
		}
		zone, message, _ := bytes.Cut(line[dot+4:], []byte(" "))
		if len(zone) > len("+08:00") {
			continue
		}
		if h, ok = parseLogDate(line[:dot-9], line[dot-8:dot+4]); ok {
			h.zone = zone
			h.message = bytes.TrimPrefix(message, []byte(`\`)) // Markdown's escape
			if len(h.message) == 1 || len(h.message) > 1 && h.message[1] == ' ' {
				h.level, h.message = h.message[0], h.message[min(2, len(h.message)):]
			}
			return h, true
		}
	}
}

// parseLogDate parses what precedes the time of day, and the time of day.
func parseLogDate(before, clock []byte) (h logHead, ok bool) {
	before, year, month, day := cutDate(before)
	hour, minute, second, milli := state.Number(clock[:2]), state.Number(clock[3:5]), state.Number(clock[6:8]),
		state.Number(clock[9:])
	end := len(before)
	switch {
	case min(month, day, hour, minute, second, milli) < 0 || year > 9000 || month > 12 || day > 31 || end < 3:
		return h, false
	case before[end-2] == ':':
		h.role, end = before[end-1], end-2
	case before[end-1] == ']':
		end--
	default:
		return h, false
	}
	h.prefix = trimRight(before[:end], "0123456789")
	h.pid = state.Number(before[len(h.prefix):end])
	h.at = time.Date(max(year, 0), time.Month(month), day, hour, minute, second, milli*1e6, time.UTC)
	if h.pid < 0 && strings.IndexByte("MSXC", h.role) >= 0 { // somebody has masked it
		h.pid = 0
	}
	return h, h.pid >= 0
}

// cutDate cuts the date off the end of a text. A part that is missing is -1.
func cutDate(text []byte) (before []byte, year, month, day int) {
	before, word := cutLastWord(text)
	if len(word) == len("2026-11-22") && word[4] == '-' {
		return before, state.Number(word[:4]), state.Number(word[5:7]), state.Number(word[8:])
	}
	if year = state.Number(word); year >= 0 {
		before, word = cutLastWord(before)
	}
	month = -1
	if i := strings.Index("JanFebMarAprMayJunJulAugSepOctNovDec", string(word)); len(word) == 3 && i%3 == 0 {
		month = i/3 + 1
	}
	before, word = cutLastWord(before)
	return before, year, month, state.Number(word)
}

// trimRight is bytes.TrimRight without the set that it builds for each call.
func trimRight(text []byte, ascii string) []byte {
	for len(text) > 0 && strings.IndexByte(ascii, text[len(text)-1]) >= 0 {
		text = text[:len(text)-1]
	}
	return text
}

func cutLastWord(text []byte) (before, word []byte) {
	i := bytes.LastIndexByte(text, ' ')
	return text[:max(i, 0)], text[i+1:]
}

// viewerWords stand in the columns that log viewers put before a line.
var viewerWords = strings.Fields("am pm utc gmt stdout stderr debug info notice warn warning error")

// mayNameNode is false for a line number, a part of a timestamp, and a level.
func mayNameNode(word []byte) bool {
	isViewerWord := slices.ContainsFunc(viewerWords, func(w string) bool { return strings.EqualFold(w, string(word)) })
	isTime := bytes.Count(word, []byte(":")) >= 2 && len(bytes.Trim(word, "0123456789:.,+-TZ[]")) == 0
	return !isViewerWord && !isTime && state.Number(word) < 0
}

// label returns the container, pod or host that a prefix names.
func label(prefix []byte) []byte {
	if len(prefix) == 0 {
		return nil
	}
	var name []byte
	if before, _, ok := bytes.Cut(prefix, []byte("|")); ok { // docker compose: "redis-1  | "
		_, name = cutLastWord(bytes.TrimSpace(before))
	} else if _, after, ok := bytes.Cut(prefix, []byte("[pod/")); ok { // kubectl: "[pod/redis-0/sentinel] "
		name, _, _ = bytes.Cut(after, []byte("/"))
	} else if before, ok := bytes.CutSuffix(prefix, []byte("]: ")); ok {
		// journald: "Nov 22 14:00:00 host redis-server[123]: "
		before, _ = cutLastWord(before)
		_, name = cutLastWord(before)
	} else if before, ok := bytes.CutSuffix(prefix, []byte(" - ")); ok && !bytes.ContainsAny(before, " :") {
		// by hand: "redis-1 - "
		name = before
	} else if bytes.HasSuffix(prefix, []byte(":")) && !bytes.ContainsAny(prefix, ` "`) && state.Number(prefix[:1]) < 0 {
		// grep: "redis-1.log:12:"
		name, _, _ = bytes.Cut(prefix, []byte(":"))
	} else {
		name = sternPod(prefix)
	}
	if !mayNameNode(name) {
		return nil
	}
	name = bytes.TrimLeft(name, "`") // a fence without a line of its own
	return name[:min(len(name), 100)]
}

// sternPod returns the pod in "[namespace] pod container [time] ".
func sternPod(prefix []byte) []byte {
	before, word := cutLastWord(bytes.TrimSuffix(prefix, []byte(" ")))
	for bytes.Contains(word, []byte(":")) || len(word) > 0 && state.Number(word[:1]) >= 0 {
		before, word = cutLastWord(before)
	}
	before, pod := cutLastWord(before)
	if bytes.Contains(before, []byte(" ")) || !bytes.Contains(pod, []byte("-")) || !isWord(string(pod), "-.") ||
		!isWord(string(word), "-") {
		return nil
	}
	return pod
}

type logKey struct {
	label      string
	pid        int
	isSentinel bool
	section    int // 0 if the label tells nodes apart
}

// kindsOfForks are the lines that a child process can log. With the role C, any other is from a server that is
// starting.
var kindsOfForks = []kinds.Kind{kinds.SaveFailed, kinds.AOFFailed, kinds.ChildCrash}

// readLogLine adds a line to the log of its process. It returns false for an unknown warning, and if there are too many
// logs.
func (f *fileReader) readLogLine(h logHead) bool {
	p := f.in.Lines.find(h.message)
	if name := label(h.prefix); !bytes.Equal(name, f.lastPrefix) {
		f.lastPrefix, f.lastLabel = bytes.Clone(name), StripControls(string(name))
		f.isStern = sternPod(h.prefix) != nil
	}
	key := logKey{cmp.Or(f.lastLabel, f.recordLabel), h.pid, h.role == 'X', 0}
	if f.isInDump && key.label == f.dumpLabel {
		isRestart := p != nil && (p.kind == kinds.Start || p.kind == kinds.Identity)
		f.isInDump = !isRestart && (h.level != '*' || bytes.Contains(h.message, []byte("hide-user-data")))
		if f.isInDump && p == nil && !crashCausePattern.Match(h.message) {
			return true
		}
	}
	f.in.settleTime(&h)
	if key.label == "" {
		key.section = f.section
	}
	s := f.logs[key]
	if h.role == 0 && (s != nil && s.Role != 0 || f.logs[logKey{key.label, key.pid, true, key.section}] != nil) {
		return true // the journal has each line twice, from standard output and from syslog
	}
	if h.role == 'C' && p != nil && p.kind == kinds.Crash {
		p = &childCrashPattern
	}
	isChildish := p == nil || slices.Contains(kindsOfForks, p.kind)
	if parent := f.latest[key.label]; parent != nil && isChildish && (h.role == 'C' || s == nil && h.role == 0) {
		return f.keep(parent, p, h)
	}
	if h.role == 'C' && p == nil && (h.level != '#' && !alarmPattern.Match(h.message) || routinePattern.Match(h.message)) {
		return true
	}
	if child := f.latest[key.label]; s == nil && child != nil && child.isChild && !key.isSentinel {
		// an excerpt may begin with a fork's line
		s, f.logs[key] = child, child
		s.PID, s.isChild = h.pid, false
	}
	if s == nil || s.IsUntimed || s.turnsBack(h.at, f.lastProse > s.previousAt) {
		if s = f.newLog(key, h.at); s == nil {
			f.warn(h.message, h.level == '#', nil)
			return false
		}
		s.HasZone, s.isChild = len(h.zone) > 0, h.role == 'C' && isChildish
	}
	s.advance(h, f.line)
	f.latest[key.label] = s
	return f.keep(s, p, h)
}

// newLog returns nil if there are too many sources.
func (f *fileReader) newLog(key logKey, at time.Time) *rawSource {
	s := f.newSource(state.LogSource)
	if s != nil {
		s.Label, s.PID, s.IsSentinel, s.Section = key.label, key.pid, key.isSentinel, key.section
		s.First, s.Last, s.previous, s.Addr = at, at, at, f.logAddr
		f.logs[key] = s
	}
	return s
}

// turnsBack reports whether a line at a time must belong to another log. In containers, all servers have the same
// process ID.
func (s *rawSource) turnsBack(at time.Time, afterProse bool) bool {
	back := s.previous.Sub(at) * time.Duration(s.direction)
	return back > time.Second || back > 0 && afterProse
}

func (s *rawSource) advance(h logHead, line int) {
	if s.direction == 0 {
		s.direction = h.at.Compare(s.previous)
	}
	s.previous, s.previousAt = h.at, line
	if h.at.Before(s.First) {
		s.First = h.at
	}
	if h.role != 'C' && (s.Role == 0 || h.at.After(s.Last) || h.at.Equal(s.Last) && s.direction >= 0) {
		s.Role = h.role
	}
	if h.at.After(s.Last) {
		s.Last = h.at
	}
}

// keep stores a line for the timeline, or counts it if it repeats one of the last ones. It returns false for an unknown
// warning.
func (f *fileReader) keep(s *rawSource, p *logPattern, h logHead) bool {
	isEnd := s.keepEndLine(h, f.in.Lines)
	if p == nil {
		isWarning := !isEnd && f.warn(h.message, h.level == '#', s)
		if isWarning {
			s.warnedAt(h.at)
		}
		return !isWarning
	}
	in, line := f.in, f.line
	if p.kind == kinds.Start || p.kind == kinds.Identity {
		s.readIdentity(rawLine{s.File, line, string(h.message[:min(len(h.message), maxQuoteBytes)])})
	}
	if s.IsTrimmed && s.direction < 0 {
		return true
	}
	for i := len(s.Entries) - 1; p.repeats && i >= max(0, len(s.Entries)-6) && !s.Entries[i].Last.IsZero(); i-- {
		if e := s.Entries[i]; e.Quote.LineText == string(h.message) {
			if e.Count++; h.at.Before(e.At) {
				e.At, e.Quote.Line = h.at, line
			} else {
				e.Last = h.at
			}
			return true
		}
	}
	e := &state.Entry{At: h.at, Untimed: h.isUntimed, Level: h.level, Role: h.role, Kind: p.kind, Count: 1,
		Quote: state.NewQuote(s.File, line, p.shorten(h.message)), Source: s.Source}
	if p.repeats {
		e.Last = h.at
	}
	s.Entries = append(s.Entries, e)
	if in.entries++; in.entries > MaxEntries {
		in.trimBusiestLog()
	}
	return true
}

// keepEndLine reports whether a line shows that some trouble has ended. Such lines are frequent, so it keeps only their
// last time.
func (s *rawSource) keepEndLine(h logHead, known *LineIndex) bool {
	if len(h.message) == 0 {
		return false
	}
	for _, line := range known.endLines[h.message[0]] {
		if len(h.message) < len(line) || string(h.message[:len(line)]) != line {
			continue
		}
		if s.LastTimes == nil {
			s.LastTimes = map[string]time.Time{}
		}
		if last, ok := s.LastTimes[line]; !ok || h.at.After(last) {
			s.LastTimes[line] = h.at
		}
		return true
	}
	return false
}

// trimBusiestLog drops the older half of a log. What remains has no gaps, which the rules rely on.
func (in *Reader) trimBusiestLog() {
	s := slices.MaxFunc(in.sources, func(a, b *rawSource) int { return len(a.Entries) - len(b.Entries) })
	half := len(s.Entries) / 2
	if s.direction < 0 {
		s.Entries = slices.Clone(s.Entries[:len(s.Entries)-half])
	} else {
		s.Entries = slices.Clone(s.Entries[half:])
	}
	in.entries -= half
	s.IsTrimmed = true
}

var (
	versionPattern = regexp.MustCompile(`^(Redis|Valkey) version=([\d.]+)`)
	portPattern    = regexp.MustCompile(`^Running mode=\w+, port=(\d+)`)
)

// readIdentity reads a line in which a server says who it is.
func (s *rawSource) readIdentity(q rawLine) {
	s.HasStart = true
	if m := versionPattern.FindStringSubmatch(q.Text); m != nil {
		s.Version = m[1] + " " + m[2]
	} else if m := portPattern.FindStringSubmatch(q.Text); m != nil {
		s.Port = m[1]
	} else if id := q.Text[strings.LastIndexByte(q.Text, ' ')+1:]; address.IsID(id) && (s.ID == "" || s.direction >= 0) {
		s.ID, s.IDQuote = id, q.quotedAs(Quotable(q.Text))
	}
}
