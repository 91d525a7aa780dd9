package reading

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/secret"
	"redislab/lab/evidence/internal/state"
)

const (
	maxWarnings     = 200 // groups; one more counts all that don't fit
	maxWarningNodes = 100
	maxShapes       = 20_000
)

var (
	alarmPattern = regexp.MustCompile(`(?i)error|\berr\b|fail(\b|ed|ing|s|ure)|fatal|refus|denied|unable|can['’]?t\b|` +
		`can ?not|could(n't| not)|time(d )?out\b|exception|panic|` +
		`killed|corrupt|crash|abort|out of memory|\boom|no space|segfault|signal 9|exit(ed with)? code:? +[1-9]|` +
		`half-loaded|unassigned slot|失败|错误|异常|超时|拒绝|无法`)

	// routinePattern matches the messages of a healthy server that have the level of a warning, or sound like one.
	routinePattern = regexp.MustCompile(`(?i)^(` + strings.Join([]string{
		`$|at [\w.$]+\(|oO0O|Configuration loaded|Server (initialized|started)|Warning: no config file|` +
			`Missing implement of connection type|<lua> Unable to determine 'lua-`,
		`WARNING:? (Memory overcommit|overcommit_memory|you have Transparent|The TCP backlog|Changing databases number|` +
			`\w+ does not require auth|Your system is configured to use)`,
		`You requested maxclients|Server can't set maximum open files|Current maximum open files|Increased maximum number|` +
			`Warning: 32 bit instance`,
		`(WARNING )?(supervised by|systemd supervision)|Failed to (test the kernel|write PID file)|Cluster reset`,
		`<bf>\s+\{ |<search> .*timeout policy|AOF was enabled (but|during)|Reading config from stdin|` +
			`RDB file was saved with checksum disabled`,
		`Diskless rdb transfer, last replica dropped|I'm a sub-replica|Discarding UPDATE message|Received unknown extension`,
		`Received SIG(TERM|INT)|User requested shutdown|\w+ is now ready to exit|Waiting for replicas before shutting|` +
			`There is a child \w+ .*Killing it`,
		`Setting secondary replication ID|(Master|Primary) replication ID changed|Diskless rdb transfer, done reading|` +
			`Connection with replica \(rdbchannel\)`,
		`Partial resynchronization not (possible|accepted: Replication ID mismatch)|Background (saving|transfer|` +
			`AOF rewrite) terminated by signal 10$`,
		`CONFIG REWRITE executed with success|(New )?configEpoch (set|updated)|(WARNING: )?configEpoch collision|` +
			`IP address for this node updated|Address updated for node`,
		`Received replication offset for paused|All \w+ replication stream processed|Replica rank updated`,
		`Connection with Node .* failed|Cluster is currently down: At least one|A failover occurred in shard|` +
			`Failed primary rank|Failover request received|FAILOVER requested|Failover target \S+ is synced|` +
			`NODE .* possibly failing|Ignoring FAIL message from unknown`,
		`Node .* reported node .* (as not reachable|is back online)|Can't attach the \w+ to the current BGSAVE|` +
			`AOF write error looks solved|Unable to reclaim`,
	}, "|") + `)`)

	// dataPattern matches the words after which an unknown line may hold a password or a user's data, and the rest of the
	// line.
	dataPattern = regexp.MustCompile(`(?i)(argv\[\d+\]|>>> |(?:pass\w*|pwd|secret|token|credential|auth\w*|` +
		`key)s?["']?(?: ?[=:]| is\b)|\bauth\b|://|` +
		`query buf|initial bytes|\bargs?\b|\barguments|\bcommand(?: ?[^\w ]\W*\w+| (?-i:[A-Z]{3,}))["']?).*`)
	quotedPattern = regexp.MustCompile(`"[^"]*("|$)|\B'[^']*('|$)|\S*[=@].*|\b(value|[HM]?[SG]ET|SETEX|[LR]PUSH|` +
		`[SZX]ADD|PUBLISH|EVAL)\b.*`)
	// damagedPattern matches what remains of a log line or of a reply.
	damagedPattern = regexp.MustCompile(`^\d+:[MSXC] \d|^[0-9a-f]{40} \S+:\d|\d@\d+ \S*(master|slave)|` +
		`\d\d:\d\d\.\d{3} [#*] |^[+-][so]down |` +
		`\[\d+-[<>]|\b(role|[a-z]+(_[a-zA-Z]+)+):\w|\b\d+\) "`)
)

// warnings groups the lines that no rule knows by their shape: their text without the words that have digits.
type warnings struct {
	groups    []*state.Warning
	byShape   map[string]*state.Warning // nil for a routine line
	shape     []byte
	passwords []string // the directives that have one
}

// add records a line unless it is routine, and reports whether it did. A line that isn't a warning counts only if it
// sounds alarming. s is nil for a line outside a log.
func (w *warnings) add(file string, line int, text []byte, isWarning bool, s *rawSource, count int) bool {
	text = text[:min(len(text), 2*maxQuoteBytes)]
	shape := append(w.shape[:0], ' ', ' ')
	if isWarning {
		shape[0] = '#'
	}
	word, hasDigit := len(shape), false
	for _, c := range text {
		switch {
		case c == ' ' || c == '=' || c == ',':
			shape = append(shape, c)
			word, hasDigit = len(shape), false
		case hasDigit:
		case c >= '0' && c <= '9':
			shape, hasDigit = append(shape[:word], '0'), true
		default:
			shape = append(shape, c)
		}
	}
	w.shape = shape
	g, isKnown := w.byShape[string(shape)]
	if !isKnown || g == nil && bytes.Contains(text, []byte("by signal")) {
		// only the number tells a routine signal from others
		if (isWarning || alarmPattern.Match(text) || damagedPattern.Match(text)) && !routinePattern.Match(text) {
			g = w.newGroup(rawLine{file, line, string(text)})
		}
		if w.byShape == nil {
			w.byShape = map[string]*state.Warning{}
		}
		if len(w.byShape) < maxShapes {
			w.byShape[string(shape)] = g
		}
	}
	if g == nil {
		return false
	}
	g.Count += count
	if s != nil {
		s.LastWarning = g
	}
	if s == nil || len(g.Sources) == maxWarningNodes {
		g.HasLooseLines = true
	} else if !slices.Contains(g.Sources, s.Source) {
		g.Sources = append(g.Sources, s.Source)
	}
	return true
}

func (w *warnings) newGroup(q rawLine) *state.Warning {
	if len(w.groups) == maxWarnings {
		q.Text = "(other lines, from this one on)"
	}
	if len(w.groups) <= maxWarnings {
		w.groups = append(w.groups, &state.Warning{Quote: q.quoted()})
	}
	return w.groups[len(w.groups)-1]
}

func (s *rawSource) warnedAt(at time.Time) {
	if at.After(s.LastWarningAt) {
		s.LastWarningAt = at
	}
}

// warn records a line that no pattern knows.
func (f *fileReader) warn(text []byte, isWarning bool, s *rawSource) bool {
	return f.in.warnings.add(f.file.Name, f.line, text, isWarning, s, 1)
}

// readDump reports whether a line is part of a crash report's dump, which counts as one warning. Such a dump has stale
// replies and users' data.
func (f *fileReader) readDump(line, name string) bool {
	switch {
	case strings.Contains(line, " BUG REPORT START"):
		f.isInDump, f.dumpLabel = true, name
		f.warn([]byte(line), true, f.latest[name])
		if s := f.latest[name]; s != nil {
			s.warnedAt(s.previous)
		}
		f.file.AddNotUnderstood(f.line, 1)
	case !f.isInDump || name != f.dumpLabel:
		return false
	case strings.Contains(line, " BUG REPORT END"):
		f.isInDump = false
	case strings.HasPrefix(line, "```") || promptPattern.MatchString(line):
		f.isInDump = false
		return false
	}
	return true
}

// crashCausePattern matches the lines of a crash report that say why.
var crashCausePattern = regexp.MustCompile(`(?i)^==> |assertion failed|guru meditation|out of memory|` +
	`crashed by|killed by`)

// listWarnings returns the groups without secrets. It adds the warnings that matched a pattern, and then turned out to
// be something else.
func (in *Reader) listWarnings(st *state.State) []*state.Warning {
	w := &in.warnings
	files := map[string]*state.File{}
	for i := range st.Files {
		files[st.Files[i].Name] = &st.Files[i]
	}
	raw := map[*state.Source]*rawSource{}
	for _, s := range in.sources {
		raw[s.Source] = s
	}
	for _, joined := range st.Sources { // they are in the order of time
		s := raw[joined]
		for _, e := range s.dropped {
			q := e.Quote
			if !w.add(q.File, q.Line, []byte(q.LineText), e.Level == '#', s, e.Count) {
				continue
			}
			s.warnedAt(e.Last.Add(s.Node.ClockShift))
			if files[q.File] != nil {
				files[q.File].AddNotUnderstood(q.Line, e.Count)
			}
		}
	}
	slices.SortStableFunc(w.groups, func(x, y *state.Warning) int {
		return min(1, len(y.Sources)) - min(1, len(x.Sources))
	})
	for _, g := range w.groups {
		g.Words = w.hide(g.Quote.LineText, len(g.Sources) > 0)
		g.Quote = state.NewQuote(g.Quote.File, g.Quote.Line, g.Words)
	}
	return w.groups
}

// hide returns a line of unknown form as it may be shown.
func (w *warnings) hide(text string, isFromLog bool) string {
	text = dataPattern.ReplaceAllString(StripControls(text), "$1 "+secret.Hidden)
	if !isFromLog { // an application may quote anything
		text = quotedPattern.ReplaceAllString(text, secret.Hidden)
	}
	return Quotable(secret.Hide(text, w.passwords...))
}
