package host

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"redislab/node/base/syserr"
)

// LogConfig says where the log goes: to File and to Logger if they are set, or to standard output if neither is.
type LogConfig struct {
	File   string
	Most   int64 // maximum size of File in bytes, 0 for no limit; a line that would exceed it is dropped
	Logger *slog.Logger
	Syslog Syslog // in addition to the others
}

// Redis's log levels.
const (
	LevelDebug   = slog.LevelDebug
	LevelVerbose = slog.Level(-2)
	LevelNotice  = slog.LevelInfo
	LevelWarning = slog.LevelWarn
)

var logMarks = map[slog.Level]struct {
	mark  byte
	level int // its rank among the values of loglevel
}{
	LevelDebug:   {'.', 0},
	LevelVerbose: {'-', 1},
	LevelNotice:  {'*', 2},
	LevelWarning: {'#', 3},
}

var logLevels = map[string]int{"debug": 0, "verbose": 1, "notice": 2, "warning": 3, "nothing": 4}

// serverLog writes lines as Redis's serverLog does. It may be used inside and outside.
type serverLog struct {
	slog     *slog.Logger
	clock    Clock
	minLevel atomic.Int32
	role     atomic.Int32

	mu     sync.Mutex
	out    io.Writer // standard output, nil for none
	file   logFile
	syslog syslogWriter
}

func openLog(cfg LogConfig, clock Clock) (*serverLog, error) {
	l := &serverLog{slog: cfg.Logger, clock: clock, file: logFile{name: cfg.File, maxSize: cfg.Most}, syslog: syslogWriter{Syslog: cfg.Syslog}}
	l.SetLogRole('M')
	if cfg.File == "" {
		if l.slog == nil {
			l.out = os.Stdout
		}
		return l, nil
	}
	if _, err := l.file.open(); err != nil {
		return nil, fmt.Errorf("opening the log file: %w", err)
	}
	return l, nil
}

func (l *serverLog) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.out = nil
	l.file.close()
	l.file.name = ""
	l.syslog.close()
	l.syslog.Facility = ""
}

// SetLogFile changes the name of the log file. It does nothing if the log has no file.
func (l *serverLog) SetLogFile(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file.name != "" {
		l.file.name = name
	}
}

// SetLogLevel sets the lowest level that is logged, as the directive loglevel names it.
func (l *serverLog) SetLogLevel(name string) { l.minLevel.Store(int32(logLevels[name])) }

// SetLogRole sets the letter that stands for the node's role in each line: M for a master, S for a replica, X for a sentinel.
func (l *serverLog) SetLogRole(letter rune) { l.role.Store(letter) }

// Logf writes a line of the form "pid:role date mark text".
func (l *serverLog) Logf(level slog.Level, format string, args ...any) {
	if !l.enabled(level) {
		return
	}
	text := fmt.Sprintf(format, useSystemErrorTexts(args)...)
	line := fmt.Sprintf("%d:%c %s %c %s\n", os.Getpid(), l.role.Load(), l.clock.Now().Format("02 Jan 2006 15:04:05.000"), logMarks[level].mark, text)
	l.write(level, text, line)
}

// useSystemErrorTexts makes errors among args use the operating system's own words.
func useSystemErrorTexts(args []any) []any {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args = slices.Clone(args) // args belongs to the caller
			args[i] = syserr.Reword(err)
		}
	}
	return args
}

// LogText writes text without a prefix.
func (l *serverLog) LogText(level slog.Level, text string) {
	if l.enabled(level) {
		l.write(level, text, text)
	}
}

func (l *serverLog) enabled(level slog.Level) bool {
	return logMarks[level].level >= int(l.minLevel.Load())
}

// write sends message to Logger and syslog, and line to the file or standard output.
func (l *serverLog) write(level slog.Level, message, line string) {
	if l.slog != nil {
		l.slog.Log(context.Background(), level, message)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.out != nil {
		_, _ = io.WriteString(l.out, line)
	}
	if l.file.name != "" {
		l.file.write(line)
	}
	l.syslog.send(l.clock.Now(), level, message)
}

// Debugf writes a line of level debug.
func (l *serverLog) Debugf(format string, args ...any) { l.Logf(LevelDebug, format, args...) }

// Verbosef writes a line of level verbose.
func (l *serverLog) Verbosef(format string, args ...any) { l.Logf(LevelVerbose, format, args...) }

// Noticef writes a line of level notice.
func (l *serverLog) Noticef(format string, args ...any) { l.Logf(LevelNotice, format, args...) }

// Warnf writes a line of level warning.
func (l *serverLog) Warnf(format string, args ...any) { l.Logf(LevelWarning, format, args...) }
