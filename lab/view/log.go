package view

import (
	"strings"
	"time"

	"redislab/node/event"
)

// logPattern is a log line of redis-server that reports an event.
type logPattern struct{ words, kind string }

// logPatterns returns the log lines that become events, in the words of Redis: see primaryToMaster. The first one that fits counts.
func logPatterns() []logPattern {
	return []logPattern{
		{"Ready to accept connections", event.Ready},
		{"User requested shutdown", event.Stopping},
		{"MASTER MODE enabled", event.Role},
		{"REPLICAOF ", event.Role},
		{"asks for synchronization", event.PSync},
		{"Trying a partial resynchronization", event.PSyncSent},
		{"Full resync from master", event.FullSync},
		{"Successful partial resynchronization with master", event.Continue},
		{"MASTER <-> REPLICA sync: Finished with success", event.LinkUp},
		{"<-> REPLICA sync: Master accepted a Partial Resynchronization", event.LinkUp},
		{"Connection with master lost", event.LinkDown},
		{"MASTER timeout", event.LinkDown},
		{"Synchronization with replica", event.ReplicaOnline},
		{"Connection with replica", event.ReplicaGone},
		{"Background saving started", event.SaveBegin},
		{"Background saving terminated with success", event.SaveEnd},
		{"DB saved on disk", event.SaveEnd},
	}
}

// primaryToMaster translates a log line of Valkey, which calls a master a primary.
var primaryToMaster = strings.NewReplacer("primary", "master", "Primary", "Master", "PRIMARY", "MASTER")

// ParseLogLine returns the event that a line of a Redis or Valkey log reports, or false if it reports none. The line must have been written
// in the quarter of an hour before now:
//
//	123:M 22 Nov 2026 14:00:00.000 * Ready to accept connections
func ParseLogLine(line string, now time.Time) (Observation, bool) {
	head, text, ok := cutLevelMark(line)
	if !ok {
		return Observation{}, false
	}
	at := logTime(head, now)
	if fields := parseSentinelLog(text); fields != nil {
		return Observation{At: at, Kind: EventSentinel, Text: text, Fields: fields}, true
	}
	if o, ok := parseClusterLog(text); ok {
		o.At = at
		return o, true
	}
	plain := primaryToMaster.Replace(text)
	for _, p := range logPatterns() {
		if strings.Contains(plain, p.words) {
			return Observation{At: at, Kind: p.kind, Text: text}, true
		}
	}
	return Observation{}, false
}

// parseSentinelLog parses a sentinel's event, as sentinelEvent in Redis's sentinel.c writes it:
//
//	+sdown master mymaster 127.0.0.1 9001
//	+slave slave 127.0.0.1:9002 127.0.0.1 9002 @ mymaster 127.0.0.1 9001
//
// It returns nil for any other text.
func parseSentinelLog(text string) map[string]string {
	if len(text) < 2 || text[0] != '+' && text[0] != '-' || text[1] < 'a' || text[1] > 'z' {
		return nil
	}
	name, payload, _ := strings.Cut(text, " ")
	fields := map[string]string{"name": name, "payload": payload}
	words := strings.Fields(payload)
	if len(words) >= 4 {
		switch role := words[0]; {
		case role == "master":
			fields["master"] = words[1]
		case (role == "slave" || role == "sentinel") && len(words) >= 6 && words[4] == "@":
			fields["master"] = words[5]
		default:
			return fields
		}
		fields["role"], fields["instance"], fields["addr"] = words[0], words[1], words[2]+":"+words[3]
	}
	return fields
}

// cutLevelMark splits a log line at its level mark, one of . - * #.
func cutLevelMark(line string) (head, text string, ok bool) {
	for _, mark := range []string{" * ", " # ", " - ", " . "} {
		if head, text, ok := strings.Cut(line, mark); ok && strings.Count(head, " ") == 4 {
			return head, text, true
		}
	}
	return "", "", false
}

// logTime returns the time in the head of a log line, "123:M 22 Nov 2026 14:00:00.000", which was written a moment ago. The program may
// use another time zone. Time zones differ by quarters of an hour, so logTime only uses the minutes within a quarter, the seconds and the
// milliseconds.
func logTime(head string, now time.Time) time.Time {
	const quarter = 15 * time.Minute
	written, err := time.Parse("15:04:05.000", head[strings.LastIndexByte(head, ' ')+1:])
	if err != nil {
		return now
	}
	past := (now.Sub(now.Truncate(quarter)) - written.Sub(written.Truncate(quarter)) + quarter) % quarter
	return now.Add(-past)
}
