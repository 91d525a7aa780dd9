package expect

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// LogLevel is a value of the directive loglevel. A higher one hides more lines, and the zero value is the lowest.
type LogLevel int

// The levels.
const (
	Debug LogLevel = iota
	Verbose
	Notice
	Warning
	Nothing
)

var levelNames = []string{"debug", "verbose", "notice", "warning", "nothing"}

func (l LogLevel) String() string { return levelNames[l] }

// HighestLevel keeps the highest log level that a node has had. It is safe for concurrent use.
type HighestLevel struct {
	mu    sync.Mutex
	level LogLevel
}

// Note records a value of loglevel. It ignores a value that a server would refuse.
func (h *HighestLevel) Note(name string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.level = max(h.level, LogLevel(slices.Index(levelNames, strings.ToLower(name))))
}

// Get returns the highest level so far.
func (h *HighestLevel) Get() LogLevel {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.level
}

// These patterns know texts, in lower case, that servers don't log at the level notice. Many lines were warnings up to Redis 7.0 and are
// notices since, so warningText has only those that have stayed warnings.
var (
	debugText = regexp.MustCompile(`connecting with node|pinging node|possibly failing|renaming node|handshake with node|` +
		`mismatching sender|processing packet|packet received|-link-reconnection|-(cmd|pubsub)-link|script-child`)
	verboseText = regexp.MustCompile(`^accepted\b|client closed|idle client|reading from client|writing to client|from client:|` +
		`accepting cluster node|connection with node|reported node|as not reachable|is back online|old slots configuration|` +
		`already know node|role-change|new reported role|clients connected|slots ht`)
	warningText = regexp.MustCompile(`\b[so]down\b|\btilt\b|switch-master|try-failover|new-epoch|vote-for-leader|elected-leader|` +
		`failover-(end|abort)|failover-state-(select-slave|reconf-slaves)|(promoted|selected)-slave|config-update-from|reset-master|` +
		`^[+-]monitor|^\+set\b|script-(error|timeout)|output buffer limits|max query buffer|timedout replica|failover auth denied|` +
		`manual failover timed out|background (saving|transfer) error|error writing to the aof|bad file format|short read|` +
		`slow script detected|security attack|config rewrite failed|ready to exit|scheduling shutdown|bug report|guru meditation|` +
		`assertion failed|crashed by signal|out of memory|^warning\b`)
)

// levelOf returns the highest level at which a node still logs a text.
func levelOf(text string) LogLevel {
	switch {
	case debugText.MatchString(text):
		return Debug
	case verboseText.MatchString(text):
		return Verbose
	case warningText.MatchString(text):
		return Warning
	}
	return Notice
}
