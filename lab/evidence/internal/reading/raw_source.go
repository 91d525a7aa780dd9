package reading

import (
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
)

// rawLine is a line of the input, or a part of one, that may still hold a password.
type rawLine struct {
	File string
	Line int
	Text string
}

// quoted returns the line for the state. Its text must have no password.
func (l rawLine) quoted() state.Quote { return state.NewQuote(l.File, l.Line, l.Text) }

// quotedAs is like quoted, with another text.
func (l rawLine) quotedAs(text string) state.Quote { return state.NewQuote(l.File, l.Line, text) }

// rawSource is a source while it is being read.
type rawSource struct {
	*state.Source

	// Of a log.
	previous   time.Time      // of the line read last
	previousAt int            // that line's number
	direction  int            // 1 if the oldest line is first, -1 if the newest is, 0 if not known yet
	dropped    []*state.Entry // the entries that parseEntries had no use for
	isChild    bool           // so far, it has only lines of a fork

	// Of configuration and replies.
	aclFile     string // its base name
	memberLines []string
	seen        map[string]bool // what a node says only once, such as its port
}

// maxBlockGap is how far apart the known lines of one error can be.
const maxBlockGap = 3

// hasOnlyLineBefore reports whether a log is a single line without a time, shortly before another line.
func (s *rawSource) hasOnlyLineBefore(line int) bool {
	return s.IsUntimed && len(s.Entries) == 1 && line-s.Entries[0].Quote.Line <= maxBlockGap
}

// isInFatalError reports whether a line continues a fatal error about the configuration, which has no times.
func (s *rawSource) isInFatalError(line int) bool {
	last := lists.Last(s.Entries)
	return s.IsUntimed && last != nil && last.Kind == kinds.BadConfig && line-last.Quote.Line <= maxBlockGap
}
