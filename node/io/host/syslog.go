package host

import (
	"fmt"
	"log/slog"
	"net"
	"os"
	"time"
)

// Syslog says where the system's log is, which gets a copy of each line. The zero value means none.
type Syslog struct {
	Facility string // "user", or "local0" to "local7"
	Ident    string
	Path     string // of the socket, "" for the system's
}

// syslogFacilities by name, as RFC 3164 numbers them.
var syslogFacilities = map[string]int{
	"user": 1, "local0": 16, "local1": 17, "local2": 18, "local3": 19, "local4": 20, "local5": 21, "local6": 22, "local7": 23,
}

var syslogSeverities = map[slog.Level]int{LevelDebug: 7, LevelVerbose: 6, LevelNotice: 5, LevelWarning: 4}

// syslogWriter sends lines to the system's log. The caller must hold the mutex of log.
type syslogWriter struct {
	Syslog
	conn net.Conn
}

// send drops the line if there is no system log, as syslog(3) does.
func (s *syslogWriter) send(at time.Time, level slog.Level, text string) {
	if s.Facility == "" {
		return
	}
	line := fmt.Sprintf("<%d>%s %s[%d]: %s", syslogFacilities[s.Facility]*8+syslogSeverities[level], at.Format(time.Stamp), s.Ident, os.Getpid(), text)
	for range 2 { // the system's log may have restarted since the last line
		if s.conn == nil {
			conn, err := s.dial()
			if err != nil {
				return
			}
			s.conn = conn
		}
		if _, err := s.conn.Write([]byte(line)); err == nil {
			return
		}
		s.close()
	}
}

// syslogSockets are where the system log listens on Linux, macOS and the BSDs.
var syslogSockets = []string{"/dev/log", "/var/run/syslog", "/var/run/log"}

func (s *syslogWriter) dial() (conn net.Conn, err error) {
	paths := syslogSockets
	if s.Path != "" {
		paths = []string{s.Path}
	}
	for _, path := range paths {
		conn, err = net.Dial("unixgram", path)
		if err == nil {
			break
		}
	}
	return conn, err
}

func (s *syslogWriter) close() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}
