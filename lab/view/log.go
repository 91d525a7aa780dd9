package view

import (
	"regexp"
	"strings"
	"time"

	"redislab/node/redis/event"
)

// logPattern is a log line of redis-server that reports an event. Without a kind, it only looks like one.
type logPattern struct{ words, kind string }

// logPatterns has the log lines that become events, in the words of Redis: see primaryToMasterReplacer. The first one that fits counts.
var logPatterns = []logPattern{
	{"Ready to accept connections", event.Ready},
	{"User requested shutdown", event.Stopping},
	{"MASTER MODE enabled", event.Role},
	{"REPLICAOF would result into", ""},
	{"REPLICAOF ", event.Role},

	// A full sync over two connections: the default since Redis 8.0, and Valkey's dual-channel replication.
	{"PSYNC is not possible, initialize RDB channel", event.FullSync},
	{"Trying a partial resynchronization using main channel", ""},
	{"Dual channel replication: MASTER <-> REPLICA sync: Master accepted", ""},
	{"Master <-> REPLICA sync: Master accepted", ""}, // the same in Valkey 8.0
	{"Connection with replica (rdbchannel)", ""},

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

// primaryToMasterReplacer translates a log line of Valkey, which calls a master a primary.
var primaryToMasterReplacer = strings.NewReplacer("primary", "master", "Primary", "Master", "PRIMARY", "MASTER")

// ParseLogLine returns the event that a line of a Redis or Valkey log reports, or false if it reports none. The line must have been written
// in the quarter of an hour before now. To count events in a whole log, use a [LogReader].
//
//	123:M 22 Nov 2026 14:00:00.000 * Ready to accept connections
func ParseLogLine(line string, now time.Time) (Observation, bool) {
	head, text, ok := cutLogLevel(line)
	if !ok {
		return Observation{}, false
	}
	o, ok := ParseLogMessage(text)
	if o.Text != "" {
		o.At = parseLogTime(head, now)
	}
	return o, ok
}

// ParseLogMessage is like [ParseLogLine] for the part of a line that follows the level mark. The event has no time.
func ParseLogMessage(text string) (Observation, bool) {
	if fields := parseSentinelLog(text); fields != nil {
		return Observation{Kind: EventSentinel, Text: text, Fields: fields}, true
	}
	if o, ok := parseClusterLog(text); ok {
		return o, true
	}
	plain := primaryToMasterReplacer.Replace(text)
	for _, p := range logPatterns {
		if strings.Contains(plain, p.words) {
			return Observation{Kind: p.kind, Text: text}, p.kind != ""
		}
	}
	return Observation{}, false
}

// LogReader turns the log of one server into events. The zero value is ready to use.
//
// In a full sync over two connections, a master logs two or three requests in the same words. LogReader reports only the first.
type LogReader struct {
	asksAgain map[string]bool        // by replica: its next request belongs to the sync that has begun
	skipped   map[string]Observation // by replica: its latest request, if that wasn't reported
}

// Parse is like [ParseLogLine] for the next line of the log.
func (r *LogReader) Parse(line string, now time.Time) (Observation, bool) {
	if r.asksAgain == nil {
		r.asksAgain, r.skipped = map[string]bool{}, map[string]Observation{}
	}
	if found, ok := matchPattern("%Replica % is capable of % channel synchronization%", line); ok {
		r.asksAgain[found[1]] = true
		o, isNew := r.skipped[found[1]] // the earlier sync broke off, and this request began another
		delete(r.skipped, found[1])
		return o, isNew
	}
	if found, ok := matchPattern("%Sending to replica % RDB end offset%", line); ok {
		r.asksAgain[found[1]] = true
	}
	o, ok := ParseLogLine(line, now)
	if found, asks := matchPattern("Replica % asks for synchronization", o.Text); asks {
		replica := found[0]
		delete(r.skipped, replica)
		if r.asksAgain[replica] {
			delete(r.asksAgain, replica)
			r.skipped[replica] = o
			return Observation{}, false
		}
	}
	return o, ok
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

// cutLogLevel splits a log line at its level mark, one of . - * #.
func cutLogLevel(line string) (head, text string, ok bool) {
	for _, mark := range []string{" * ", " # ", " - ", " . "} {
		if head, text, ok := strings.Cut(line, mark); ok && strings.Count(head, " ") == 4 {
			return head, text, true
		}
	}
	return "", "", false
}

// parseLogTime returns the time in the head of a log line, "123:M 22 Nov 2026 14:00:00.000", which was written a moment ago. The program may
// use another time zone. Time zones differ by quarters of an hour, so parseLogTime only uses the minutes within a quarter, the seconds and the
// milliseconds.
func parseLogTime(head string, now time.Time) time.Time {
	const quarter = 15 * time.Minute
	written, err := time.Parse("15:04:05.000", head[strings.LastIndexByte(head, ' ')+1:])
	if err != nil {
		return now
	}
	past := (now.Sub(now.Truncate(quarter)) - written.Sub(written.Truncate(quarter)) + quarter) % quarter
	return now.Add(-past).Round(0) // with a monotonic reading, lines of the same millisecond would sort at random
}

// clusterLogPattern is a log line of a cluster's node. Each "%" in text stands for the value of a field; fields has the names in the same
// order. A field "name=value" is not in the line but always has this value. A field "_" is skipped.
type clusterLogPattern struct{ text, kind, fields string }

// clusterLogPatterns has the lines of Redis from 6.2 on and of Valkey, in the words of Redis. The first one that fits counts.
var clusterLogPatterns = []clusterLogPattern{
	{"Cluster state changed: %", event.ClusterState, "state"},
	{"*** NODE % possibly failing", event.ClusterPFail, "node"},
	{"NODE % possibly failing.", event.ClusterPFail, "node"},
	{"Node % reported node % as not reachable.", event.ClusterPFail, "by node"},
	{"Marking node % as failing (quorum reached).", event.ClusterFail, "node"},
	{"FAIL message received from % about %", event.ClusterFail, "by node"},
	{"Clear FAIL state for node %:%", event.ClusterBack, "node reason"},
	{"Start of election delayed for % milliseconds (rank #%, offset %).", event.ClusterDelay, "delay rank offset"},
	{"Starting a failover election for epoch %", event.ClusterElection, "epoch"},
	{"Failover auth granted to % for epoch %", event.ClusterVote, "node epoch"},
	{"Failover auth denied to %: %", event.ClusterRefused, "node reason"},
	{"Currently unable to failover: %", event.ClusterStuck, "reason"},
	{"Failover election won: I'm the new master.", event.ClusterWon, ""},
	{"Manual failover user request accepted%", event.ClusterManual, "_ state=accepted"},
	{"Forced failover % request accepted%", event.ClusterManual, "_ _ state=forced"},
	{"Taking over the master (user request%", event.ClusterManual, "_ state=takeover"},
	{"Manual failover requested by replica %.", event.ClusterManual, "node state=requested"},
	{"All master replication stream processed, manual failover can start.", event.ClusterManual, "state=caught-up"},
	{"Manual failover timed out.", event.ClusterManual, "state=timeout"},
	{"%Reconfiguring myself as a replica of node %", event.ClusterFollow, "_ node"},
	{"%Reconfiguring myself as a replica of grandmaster %", event.ClusterFollow, "_ node"},
	{"%Reconfiguring myself as a replica of %", event.ClusterFollow, "_ node"},
	{"Migrating to orphaned master %", event.ClusterFollow, "node"},
	{"Slot migration {name: %, operation: %, %_id: %, %slots: %} state transition: % -> %", event.ClusterMigration, "name operation _ node _ slots _ state"},
	{"configEpoch set to % after successful failover", event.ClusterEpoch, "epoch reason=elected"},
	{"%configEpoch collision with node %. configEpoch set to %", event.ClusterEpoch, "_ node epoch reason=collision"},
}

// defaultNodeName matches what follows the ID of a node without a name: nothing in parentheses since Redis 7.2, and its address in Valkey 9.1.
var defaultNodeName = regexp.MustCompile(` \(([0-9a-f.:]*:\d+)?\)`)

// parseClusterLog returns the event that the text of a log line reports; false when it reports none.
func parseClusterLog(text string) (Observation, bool) {
	text = defaultNodeName.ReplaceAllString(text, "")
	plain := primaryToMasterReplacer.Replace(text)
	for _, c := range clusterLogPatterns {
		found, ok := matchPattern(c.text, plain)
		if !ok {
			continue
		}
		o := Observation{Kind: c.kind, Text: text, Fields: map[string]string{}}
		for i, field := range strings.Fields(c.fields) {
			name, value, fixed := strings.Cut(field, "=")
			switch {
			case name == "_":
				continue
			case fixed:
			case name == "reason" || name == "slots":
				value = strings.TrimSpace(found[i])
			default: // an ID or a number, after which later versions say more: a node's name, its shard, an epoch
				value = found[i][:strings.IndexAny(found[i]+" ", " ,.")]
			}
			o.Fields[name] = value
		}
		return o, true
	}
	return Observation{}, false
}

// matchPattern returns the parts of a text that stand where the pattern has "%"; false when the text does not fit the pattern.
func matchPattern(pattern, text string) (found []string, ok bool) {
	parts := strings.Split(pattern, "%")
	text, ok = strings.CutPrefix(text, parts[0])
	if !ok {
		return nil, false
	}
	for i, part := range parts[1:] {
		var value string
		if last := i == len(parts)-2; last {
			value, ok = strings.CutSuffix(text, part)
		} else {
			value, text, ok = strings.Cut(text, part)
		}
		if !ok {
			return nil, false
		}
		found = append(found, value)
	}
	return found, len(parts) > 1 || text == ""
}
