package evidence

import (
	"bytes"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/view"
	"redislab/node/event"
)

// The kinds of entries that package view has no event for: a lab knows these things without reading them in a log.
const (
	kindStart         = "start"
	kindIdentity      = "identity"
	kindConnecting    = "connecting"
	kindSyncRequest   = "sync-request"
	kindSyncError     = "sync-error"
	kindAnswer        = "answer" // markAnswered removes these
	kindPeerVote      = "peer-vote"
	kindCooldown      = "cooldown"
	kindManual        = "manual"
	kindMinority      = "minority"
	kindBufferLimit   = "buffer-limit"
	kindSyncTimeout   = "sync-timeout"
	kindAuth          = "replica-auth"
	kindUnresolved    = "unresolved-name"
	kindReadOnly      = "config-not-saved"
	kindBadAOF        = "bad-aof"
	kindCrash         = "crash"
	kindChildCrash    = "child-crash"
	kindBacklog       = "backlog"
	kindRDBVersion    = "rdb-version"
	kindSaveError     = "save-failed"
	kindSlowDisk      = "slow-disk"
	kindNodesFile     = "bad-nodes-file"
	kindBadRDB        = "bad-rdb"
	kindDiverged      = "diverged"
	kindBusy          = "busy-script"
	kindScriptEnd     = "script-end"
	kindLoaded        = "loaded"
	kindKeys          = "keys"
	kindSnapshotAge   = "snapshot-age"
	kindFinalRDB      = "final-snapshot"
	kindFinalAOF      = "final-fsync"
	kindNewAOF        = "new-aof"
	kindResume        = "resume-request"
	kindSyncStep      = "sync-step"
	kindBadConfig     = "bad-config"
	kindIntruder      = "intruder"
	kindSlowClient    = "slow-client"
	kindClientDropped = "client-dropped"
	kindEvictions     = "evictions"
)

// logPattern selects log messages for the timeline.
type logPattern struct {
	prefix, contains string
	kind             string // "" if view.ParseLogMessage says what it is
	repeats          bool   // a node logs it again and again while it retries
}

// each returns patterns of one kind, whose lines may repeat. A text is a prefix, or "PREFIX…LATER PART".
func each(kind string, texts ...string) (patterns []logPattern) {
	for _, text := range texts {
		prefix, contains, _ := strings.Cut(text, "…")
		patterns = append(patterns, logPattern{prefix, contains, kind, true})
	}
	return patterns
}

// statePatterns has the messages that the state is made of. The rules add their own. The first one that fits counts.
var statePatterns = slices.Concat([]logPattern{
	{prefix: "Server started, Redis version", kind: kindStart}, {prefix: "Ready to accept connections"}, {prefix: "The server is now ready to accept connections"},
	{prefix: "DB loaded from disk", kind: kindLoaded}, {prefix: "DB loaded from append only", kind: kindLoaded},
	{prefix: "Done loading RDB, keys loaded: ", kind: kindKeys}, {prefix: "RDB age ", kind: kindSnapshotAge},
	{prefix: "Creating AOF base file", contains: "on server start", kind: kindNewAOF}, {prefix: "Creating AOF incr file temp-", kind: kindNewAOF},
	{prefix: "Saving the final RDB", kind: kindFinalRDB}, {prefix: "Calling fsync() on the AOF", kind: kindFinalAOF},
	{prefix: "Partial resynchronization not accepted: Requested offset for second", kind: kindDiverged},
	{prefix: "Redis version=", kind: kindStart}, {prefix: "Valkey version=", kind: kindStart},
	{prefix: "Running mode=", kind: kindIdentity}, {prefix: "Sentinel ID is", kind: kindIdentity}, {prefix: "Sentinel runid is", kind: kindIdentity},
	{prefix: "No cluster configuration found", kind: kindIdentity}, {prefix: "Node configuration loaded", kind: kindIdentity},
	{prefix: "User requested shutdown"}, {prefix: "MASTER MODE"}, {prefix: "PRIMARY MODE"}, {prefix: "REPLICAOF "}, {prefix: "SLAVE OF "},

	{prefix: "Connection with "}, {prefix: "MASTER timeout"}, {prefix: "PRIMARY timeout"}, {prefix: "Full resync from"},
	{prefix: "PSYNC is not possible"}, {prefix: "Dual channel replication: PSYNC is not"}, {prefix: "Successful partial"},
	{prefix: "MASTER <-> ", contains: "Finished with success"}, {prefix: "PRIMARY <-> ", contains: "Finished with success"},
	{prefix: "Synchronization with "}, {prefix: "Replica ", contains: " asks for synchronization", kind: kindSyncRequest, repeats: true},

	{prefix: "+"}, {prefix: "-"}, {prefix: "Next failover delay", kind: kindCooldown},
	{prefix: "Executing user requested FAILOVER", kind: kindManual},

	{prefix: "Cluster state changed"}, {prefix: "Cluster is currently down", contains: "minority", kind: kindMinority},
	{prefix: "Marking node"}, {prefix: "FAIL message"}, {prefix: "Clear FAIL"}, {prefix: "Start of election"}, {prefix: "Starting a failover"},
	{prefix: "Failover "}, {prefix: "Currently unable to failover", repeats: true}, {prefix: "Manual failover"}, {prefix: "Forced failover"},
	{prefix: "Taking over the"}, {prefix: "Configuration change detected"}, {prefix: "Migrating to orphaned"},
},
	each(kindConnecting, "Connecting to MASTER", "Connecting to PRIMARY", "Reconnecting to "),
	each(kindAnswer, "Master replied to PING", "Primary replied to PING"),
	each(kindResume, "Trying a partial resynchronization (request"),
	each(kindSyncStep, "MASTER <-> …sync: receiving", "PRIMARY <-> …sync: receiving", "MASTER <-> …sync: Flushing", "PRIMARY <-> …sync: Flushing",
		"MASTER <-> …sync: Loading", "PRIMARY <-> …sync: Loading"),
	each(kindSyncError, "Error condition on socket for SYNC", "Timeout connecting to the", "I/O error trying to sync", "I/O error reading bulk count",
		"Unable to connect to MASTER", "Unable to connect to PRIMARY", "Error reply to PING from", "Failed to read response from the server",
		"Master did not re", "Primary did not re", "Master is currently unable to PSYNC", "Primary is currently unable to PSYNC", "Bad protocol from",
		"Failed trying to load the", "Unable to AUTH to", "Unexpected reply to PSYNC", "MASTER aborted replication", "PRIMARY aborted replication",
		"Sending command to …replication handshake", "Replica bio thread: Error", "Replica main thread detected",
		"Dual channel replication: Unable to AUTH to"),
	each(kindScriptEnd, "Lua script killed by user", "Script killed by user"),
)

// lineIndex has the lines that the state and the rules need, by their first byte. That spares most lines of a large log the whole table.
type lineIndex struct {
	patterns [256][]*logPattern
	endLines [256][]string
	isFatal  map[string]bool // by kind
}

var knownLines = sync.OnceValue(func() *lineIndex {
	index, patterns := &lineIndex{isFatal: map[string]bool{}}, slices.Clone(statePatterns)
	for _, r := range rules {
		t, _ := r.test.(inLog)
		patterns = append(patterns, each(r.kind, t.lines...)...)
		index.isFatal[r.kind] = index.isFatal[r.kind] || t.isFatal
		for _, line := range t.endLines {
			index.endLines[line[0]] = appendNew(index.endLines[line[0]], line)
		}
	}
	for i := range patterns {
		p := &patterns[i]
		p.repeats = p.repeats && !slices.Contains(singleKinds, p.kind)
		index.patterns[p.prefix[0]] = append(index.patterns[p.prefix[0]], p)
	}
	return index
})

// singleKinds stand between the entries of two attempts to sync, which therefore aren't counted as one.
var singleKinds = []string{kindBufferLimit, kindSyncTimeout, kindBacklog}

// shorten returns as much of a message as a quote needs.
func (p *logPattern) shorten(text []byte) string {
	if p.kind == kindBufferLimit && len(text) > maxQuoteBytes { // the end of a line about a client says what happened
		text = slices.Concat(text[:maxQuoteBytes-120], []byte(" … "), text[len(text)-100:])
	}
	return string(text[:min(len(text), maxQuoteBytes+1)])
}

func (p *logPattern) matches(message []byte) bool {
	return len(message) >= len(p.prefix) && p.prefix[0] == message[0] && string(message[:len(p.prefix)]) == p.prefix && bytes.Contains(message, []byte(p.contains))
}

var (
	peerVotePattern   = logPattern{kind: kindPeerVote}
	childCrashPattern = logPattern{kind: kindChildCrash}
)

var (
	clientPattern     = regexp.MustCompile(` \(user request from .*`)
	localAddrPattern  = regexp.MustCompile(` laddr=(\S+)`)
	bufferPattern     = regexp.MustCompile(`^(Client(?: id=\d+)?(?: addr=\S+)?) .*?(flags=\w+) .*?((scheduled to be )?closed .*)`)
	authErrorPattern  = regexp.MustCompile(`NOAUTH|NOPERM|WRONGPASS|ERR operation not permitted|^Unable to AUTH .*password`)
	clientDataPattern = regexp.MustCompile(`(query buffer length|after processing).*`)
	systemDirPattern  = regexp.MustCompile(`in server root dir (/var/spool/cron|/etc\)|/etc/cron|\S*/\.ssh)`)
	senderPattern     = regexp.MustCompile(` addr=(\S+):\d+ `)
	oldWordsReplacer  = strings.NewReplacer("SLAVE OF", "REPLICAOF", "SLAVE", "REPLICA", "with slave", "with replica",
		"The server is now ready", "Ready")
)

// parseEntries puts a log in order, and gives its entries their kinds and fields.
func (s *source) parseEntries() {
	if s.direction < 0 {
		slices.Reverse(s.entries)
	}
	slices.SortStableFunc(s.entries, func(a, b *Entry) int { return a.At.Compare(b.At) })
	parsed := map[string]*Entry{} // a sentinel logs the same events again and again, and nothing changes their fields later
	s.entries = slices.DeleteFunc(s.entries, func(e *Entry) bool {
		text := e.Quote.Text
		if same := parsed[text]; same != nil {
			e.Kind, e.Quote.Text, e.fields, e.last = same.Kind, same.Quote.Text, same.fields, e.At
			return false
		}
		isOfUse := e.parse()
		if !isOfUse {
			s.dropped = append(s.dropped, e)
		} else if e.Kind == event.Sentinel {
			parsed[text] = e
		}
		return !isOfUse
	})
	s.isSentinel = s.isSentinel || s.role == 0 && slices.ContainsFunc(s.entries, func(e *Entry) bool { return e.Kind == event.Sentinel })
	s.markAnswered()
	s.markLostLinks()
}

// markAnswered sets the field answered of a replica's errors after which its master has answered PING.
func (s *source) markAnswered() {
	var last time.Time
	for _, e := range s.entries {
		if e.Kind == kindAnswer {
			last = e.last
		}
	}
	s.entries = slices.DeleteFunc(s.entries, func(e *Entry) bool {
		if e.Kind == kindSyncError && !last.IsZero() && last.After(e.last) {
			e.fields = map[string]string{"answered": "yes"}
		}
		return e.Kind == kindAnswer
	})
}

// parse reports whether the entry is of use.
func (e *Entry) parse() bool {
	text := quotable(e.Quote.Text)
	if e.Kind == "" && strings.ContainsAny(text[:min(1, len(text))], "+-") {
		text = joinBrokenAddrs(text)
	}
	words := strings.Fields(text)
	e.Quote.Text = text
	if e.last.IsZero() {
		e.last = e.At
	}
	e.isFatal = knownLines().isFatal[e.Kind] || strings.HasSuffix(text, "Exiting...")
	switch e.Kind {
	case kindDiverged: // without its offsets, it is listed as a warning
		e.level = '#'
		return e.number("up to ") >= 0
	case kindSyncRequest:
		e.fields = map[string]string{"peer": joinAddr(splitAddr(e.word(1)))}
		return !strings.Contains(text, " but ")
	case kindClientDropped, "replica-error": // they go on with a client's data
		e.Quote.Text = clientDataPattern.ReplaceAllString(text, "$1 …")
	case kindConnecting:
		if len(words) < 4 || words[2] != "MASTER" && words[2] != "PRIMARY" {
			return false
		}
		e.fields = map[string]string{"addr": joinAddr(splitAddr(words[3]))}
	case kindPeerVote:
		if len(words) != 5 {
			return false
		}
		e.fields = map[string]string{"voter": words[0], "leader": words[3], "epoch": words[4]}
	case kindSyncError:
		if authErrorPattern.MatchString(text) && !strings.Contains(text, "DENIED") {
			e.Kind = kindAuth
		}
		return e.role != 'M' // no rule expects it there, so it is listed as a warning
	case kindSaveError:
		if systemDirPattern.MatchString(text) {
			e.Kind = kindIntruder
		}
	case kindBadConfig:
		if rest, ok := strings.CutPrefix(text, ">>> "); ok { // its arguments may be secret
			e.Quote.Text = ">>> " + directiveNamePattern.FindString(rest) + "…'"
		}
	case kindNodesFile: // a line of the file may follow
		e.Quote.Text, _, _ = strings.Cut(text, ` "`)
	case kindBufferLimit: // the line also has the client's name and user
		m := bufferPattern.FindStringSubmatch(text)
		if m == nil {
			return false
		}
		if !strings.Contains(m[2], "S") && !strings.Contains(text, "cmd=psync") {
			e.Kind = kindSlowClient
		}
		e.Quote.Text = m[1] + " … " + m[2] + " … " + m[3]
	case "":
		return e.parseEvent(text, words)
	}
	return true
}

// joinBrokenAddrs removes the spaces that a paste has put into IPv4 addresses.
func joinBrokenAddrs(text string) string {
	isAddr := func(word string) bool {
		_, err := netip.ParseAddr(word)
		return err == nil
	}
	words := strings.Fields(text)
	for i := 0; i+1 < len(words); i++ {
		if w := words[i]; strings.Contains(w, ".") && strings.Trim(w, "0123456789.") == "" && !isAddr(w) && isAddr(w+words[i+1]) {
			words = slices.Replace(words, i, i+2, w+words[i+1])
			text = strings.Join(words, " ")
		}
	}
	return text
}

// parseEvent is parse for the messages that package view knows.
func (e *Entry) parseEvent(text string, words []string) bool {
	o, ok := view.ParseLogMessage(oldWordsReplacer.Replace(text))
	e.Kind, e.fields = o.Kind, o.Fields
	e.Quote.Text = clientPattern.ReplaceAllString(text, " (user request)")
	switch e.Kind {
	case event.ReplicaOnline, event.ReplicaGone:
		e.fields = map[string]string{"peer": joinAddr(splitAddr(e.word(3)))}
	case event.Role:
		e.parseRoleChange(text, words)
	case event.Sentinel:
		return e.parseSentinelEvent(words)
	}
	return ok
}

// parseRoleChange sets the fields sender, own and peer. Of the client that changed the role, the quote keeps only the host.
func (e *Entry) parseRoleChange(text string, words []string) {
	sender := lastOf(senderPattern.FindStringSubmatch(text))
	if strings.Contains(text, " name=sentinel-") {
		sender = "a sentinel"
	}
	e.fields = map[string]string{"sender": sender}
	e.fields["own"] = joinAddr(splitAddr(lastOf(localAddrPattern.FindStringSubmatch(text))))
	if !e.isPromotion() {
		e.fields["peer"] = joinAddr(splitAddr(words[min(len(words)-1, strings.Count(text[:min(len(text), 8)], " ")+1)]))
	}
	e.Quote.Text = clientPattern.ReplaceAllLiteralString(text, strings.TrimSuffix(" (user request from "+sender, " from ")+")")
}

// parseSentinelEvent sets the fields master and master_addr, and addr if the event is about another node.
func (e *Entry) parseSentinelEvent(w []string) bool {
	if role := e.source.role; role != 'X' && role != 0 || strings.Contains(w[0], "script") {
		return false
	}
	switch f := e.fields; {
	case w[0] == event.SwitchMaster:
		if len(w) < 6 {
			return false
		}
		f["master"], f["master_addr"], f["addr"] = w[1], joinAddr(w[2], w[3]), joinAddr(w[4], w[5])
	case w[0] == event.AddressSwitch && len(w) == 11: // "… master NAME IP PORT ip IP port PORT for ID"
		f["master_addr"], f["role"], f["instance"], f["addr"] = joinAddr(w[3], w[4]), "sentinel", w[10], joinAddr(w[6], w[8])
	case f["role"] == "master":
		f["master_addr"], f["addr"] = joinAddr(w[3], w[4]), ""
	case f["role"] != "" && len(w) >= 9:
		f["master_addr"], f["addr"] = joinAddr(w[7], w[8]), joinAddr(w[3], w[4])
	case w[0] == event.VoteForLeader:
		f["leader"], f["epoch"] = e.word(1), e.word(2)
		return len(w) > 1
	default:
		return len(w) > 1 && slices.Contains([]string{event.NewEpoch, event.Tilt, event.TiltEnd}, w[0])
	}
	return true
}

// name returns the name of a sentinel's event, or else the entry's kind.
func (e *Entry) name() string {
	if e.Kind == event.Sentinel {
		return e.fields["name"]
	}
	return e.Kind
}

// number returns the first number after a text in the message, or -1.
func (e *Entry) number(after string) (n int64) {
	if e == nil {
		return -1
	}
	_, rest, _ := strings.Cut(e.Quote.Text, after)
	if _, err := fmt.Sscanf(rest, "%d", &n); err != nil {
		return -1
	}
	return n
}

// quote is Quote for an entry that may be nil.
func (e *Entry) quote() Quote {
	if e == nil {
		return Quote{}
	}
	return e.Quote
}

// word returns a word of the message, or "" if it is too short.
func (e *Entry) word(i int) string {
	if words := strings.Fields(e.Quote.Text); i < len(words) {
		return words[i]
	}
	return ""
}

func (e *Entry) isPromotion() bool {
	return e.Kind == event.Role && strings.Contains(e.Quote.Text, "MODE enabled")
}

// showsLink reports whether a replica has reached its master.
func (e *Entry) showsLink() bool {
	return e.Kind == event.FullSync || e.Kind == event.Continue || e.Kind == event.LinkUp
}

// markLostLinks sets the field lost, the master's address, where a replica's link broke and the replica dialed that master again. A
// replica logs the same words when it is promoted or gets another master.
func (s *source) markLostLinks() {
	master := ""
	for i, e := range s.entries {
		if e.Kind == kindConnecting {
			master = e.fields["addr"]
		}
		if e.Kind != event.LinkDown || i+1 == len(s.entries) {
			continue
		}
		next := s.entries[i+1]
		isOrdered := i+2 < len(s.entries) && s.entries[i+2].Kind == event.Role && s.entries[i+2].At.Sub(e.At) < 50*time.Millisecond ||
			i > 0 && s.entries[i-1].Kind == event.ClusterFollow
		if addr := next.fields["addr"]; next.Kind == kindConnecting && !isOrdered && (master == "" || master == addr) {
			e.fields = map[string]string{"lost": addr}
		}
	}
}
