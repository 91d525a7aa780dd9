package reading

import (
	"bytes"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
)

// logPattern selects log messages for the timeline.
type logPattern struct {
	prefix, contains string
	kind             kinds.Kind // "" if view.ParseLogMessage says what it is
	repeats          bool       // a node logs it again and again while it retries
}

// each returns patterns of one kind, whose lines may repeat. A text is a prefix, or "PREFIX…LATER PART".
func each(kind kinds.Kind, texts ...string) (patterns []logPattern) {
	for _, text := range texts {
		prefix, contains, _ := strings.Cut(text, "…")
		patterns = append(patterns, logPattern{prefix, contains, kind, true})
	}
	return patterns
}

// statePatterns has the messages that the state is made of. The rules add their own. The first one that fits counts.
var statePatterns = slices.Concat([]logPattern{
	{prefix: "Server started, Redis version", kind: kinds.Start}, {prefix: "Ready to accept connections"},
	{prefix: "The server is now ready to accept connections"},
	{prefix: "DB loaded from disk", kind: kinds.Loaded}, {prefix: "DB loaded from append only", kind: kinds.Loaded},
	{prefix: "Done loading RDB, keys loaded: ", kind: kinds.Keys}, {prefix: "RDB age ", kind: kinds.SnapshotAge},
	{prefix: "Creating AOF base file", contains: "on server start", kind: kinds.NewAOF},
	{prefix: "Creating AOF incr file temp-", kind: kinds.NewAOF},
	{prefix: "Saving the final RDB", kind: kinds.FinalSnapshot},
	{prefix: "Calling fsync() on the AOF", kind: kinds.FinalFsync},
	{prefix: "Partial resynchronization not accepted: Requested offset for second", kind: kinds.Diverged},
	{prefix: "Redis version=", kind: kinds.Start}, {prefix: "Valkey version=", kind: kinds.Start},
	{prefix: "Running mode=", kind: kinds.Identity}, {prefix: "Sentinel ID is", kind: kinds.Identity},
	{prefix: "Sentinel runid is", kind: kinds.Identity},
	{prefix: "No cluster configuration found", kind: kinds.Identity},
	{prefix: "Node configuration loaded", kind: kinds.Identity},
	{prefix: "User requested shutdown"}, {prefix: "MASTER MODE"}, {prefix: "PRIMARY MODE"}, {prefix: "REPLICAOF "},
	{prefix: "SLAVE OF "},

	{prefix: "Connection with "}, {prefix: "MASTER timeout"}, {prefix: "PRIMARY timeout"}, {prefix: "Full resync from"},
	{prefix: "PSYNC is not possible"}, {prefix: "Dual channel replication: PSYNC is not"}, {prefix: "Successful partial"},
	{prefix: "MASTER <-> ", contains: "Finished with success"},
	{prefix: "PRIMARY <-> ", contains: "Finished with success"},
	{prefix: "Synchronization with "},
	{prefix: "Replica ", contains: " asks for synchronization", kind: kinds.SyncRequest, repeats: true},

	{prefix: "+"}, {prefix: "-"}, {prefix: "Next failover delay", kind: kinds.Cooldown},
	{prefix: "Executing user requested FAILOVER", kind: kinds.Manual},

	{prefix: "Cluster state changed"}, {prefix: "Cluster is currently down", contains: "minority", kind: kinds.Minority},
	{prefix: "Marking node"}, {prefix: "FAIL message"}, {prefix: "Clear FAIL"}, {prefix: "Start of election"},
	{prefix: "Starting a failover"},
	{prefix: "Failover "}, {prefix: "Currently unable to failover", repeats: true}, {prefix: "Manual failover"},
	{prefix: "Forced failover"},
	{prefix: "Taking over the"}, {prefix: "Configuration change detected"}, {prefix: "Migrating to orphaned"},
},
	each(kinds.Connecting, "Connecting to MASTER", "Connecting to PRIMARY", "Reconnecting to "),
	each(kinds.Answer, "Master replied to PING", "Primary replied to PING"),
	each(kinds.ResumeRequest, "Trying a partial resynchronization (request"),
	each(kinds.SyncStep, "MASTER <-> …sync: receiving", "PRIMARY <-> …sync: receiving", "MASTER <-> …sync: Flushing",
		"PRIMARY <-> …sync: Flushing",
		"MASTER <-> …sync: Loading", "PRIMARY <-> …sync: Loading"),
	each(kinds.SyncError, "Error condition on socket for SYNC", "Timeout connecting to the", "I/O error trying to sync",
		"I/O error reading bulk count",
		"Unable to connect to MASTER", "Unable to connect to PRIMARY", "Error reply to PING from",
		"Failed to read response from the server",
		"Master did not re", "Primary did not re", "Master is currently unable to PSYNC",
		"Primary is currently unable to PSYNC", "Bad protocol from",
		"Failed trying to load the", "Unable to AUTH to", "Unexpected reply to PSYNC", "MASTER aborted replication",
		"PRIMARY aborted replication",
		"Sending command to …replication handshake", "Replica bio thread: Error", "Replica main thread detected",
		"Dual channel replication: Unable to AUTH to"),
	each(kinds.ScriptEnd, "Lua script killed by user", "Script killed by user"),
)

// LineIndex has the lines that the state and the rules need, by their first byte. That spares most lines of a large log
// the whole table.
type LineIndex struct {
	patterns [256][]*logPattern
	endLines [256][]string
	isFatal  map[kinds.Kind]bool
}

// NewLineIndex returns an index of the lines that the state needs, and of those that rules look for.
func NewLineIndex(wanted []state.LogLines) *LineIndex {
	index, patterns := &LineIndex{isFatal: map[kinds.Kind]bool{}}, slices.Clone(statePatterns)
	for _, w := range wanted {
		patterns = append(patterns, each(w.Kind, w.Lines...)...)
		index.isFatal[w.Kind] = index.isFatal[w.Kind] || w.IsFatal
		for _, line := range w.EndLines {
			index.endLines[line[0]] = state.AppendNew(index.endLines[line[0]], line)
		}
	}
	for i := range patterns {
		p := &patterns[i]
		p.repeats = p.repeats && !slices.Contains(singleKinds, p.kind)
		index.patterns[p.prefix[0]] = append(index.patterns[p.prefix[0]], p)
	}
	return index
}

// find returns nil for a message that the state doesn't need.
func (x *LineIndex) find(message []byte) *logPattern {
	if len(message) == 0 {
		return nil
	}
	for _, p := range x.patterns[message[0]] {
		if p.matches(message) {
			return p
		}
	}
	if bytes.HasPrefix(message[bytes.IndexByte(message, ' ')+1:], []byte("voted for ")) {
		return &peerVotePattern
	}
	return nil
}

// singleKinds stand between the entries of two attempts to sync, which therefore aren't counted as one.
var singleKinds = []kinds.Kind{kinds.BufferLimit, kinds.SyncTimeout, kinds.Backlog}

// shorten returns as much of a message as a quote needs.
func (p *logPattern) shorten(text []byte) string {
	if p.kind == kinds.BufferLimit && len(text) > maxQuoteBytes { // the end of a line about a client says what happened
		text = slices.Concat(text[:maxQuoteBytes-120], []byte(" … "), text[len(text)-100:])
	}
	return string(text[:min(len(text), maxQuoteBytes+1)])
}

func (p *logPattern) matches(message []byte) bool {
	return len(message) >= len(p.prefix) && p.prefix[0] == message[0] && string(message[:len(p.prefix)]) == p.prefix &&
		bytes.Contains(message, []byte(p.contains))
}

var (
	peerVotePattern   = logPattern{kind: kinds.PeerVote}
	childCrashPattern = logPattern{kind: kinds.ChildCrash}
)
