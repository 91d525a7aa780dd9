package reading

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

var (
	clientPattern    = regexp.MustCompile(` \(user request from .*`)
	localAddrPattern = regexp.MustCompile(` laddr=(\S+)`)
	bufferPattern    = regexp.MustCompile(
		`^(Client(?: id=\d+)?(?: addr=\S+)?) .*?(flags=\w+) .*?((scheduled to be )?closed .*)`)
	authErrorPattern = regexp.MustCompile(`NOAUTH|NOPERM|WRONGPASS|ERR operation not permitted|` +
		`^Unable to AUTH .*password`)
	clientDataPattern = regexp.MustCompile(`(query buffer length|after processing).*`)
	senderPattern     = regexp.MustCompile(` addr=(\S+):\d+ `)
	oldWordsReplacer  = strings.NewReplacer("SLAVE OF", "REPLICAOF", "SLAVE", "REPLICA", "with slave", "with replica",
		"The server is now ready", "Ready")
)

// attackPathPattern matches a snapshot's name or folder that would make cron, sshd, a shell or a web server run it.
var attackPathPattern = regexp.MustCompile(`in server root dir (/var/spool/cron|/etc\)|/etc/cron|\S*/\.ssh)|` +
	`(RDB file|final destination) (authorized_keys2?|crontab|root|\.bashrc|ld\.so\.preload|\S+\.(php|jsp|so|sh)) `)

// parseEntries puts a log in order, and gives its entries their kinds and fields.
func (s *rawSource) parseEntries(known *LineIndex) {
	if s.direction < 0 {
		slices.Reverse(s.Entries)
	}
	slices.SortStableFunc(s.Entries, func(a, b *state.Entry) int { return a.At.Compare(b.At) })
	// a sentinel logs the same events again and again, and nothing changes their fields later
	parsed := map[string]*state.Entry{}
	details := map[state.Wording]*state.Details{}
	s.Entries = slices.DeleteFunc(s.Entries, func(e *state.Entry) bool {
		text := e.Quote.LineText
		if same := parsed[text]; same != nil {
			e.Kind, e.Fields, e.Details, e.Last = same.Kind, same.Fields, same.Details, e.At
			e.Quote = state.NewQuote(e.Quote.File, e.Quote.Line, same.Quote.LineText)
			return false
		}
		e.IsFatal = known.isFatal[e.Kind] && !strings.HasPrefix(text, "Warning: ") || strings.HasSuffix(text, "Exiting...")
		m := entryText{e, text}
		isOfUse := m.parse()
		e.Quote = state.NewQuote(e.Quote.File, e.Quote.Line, m.text)
		if !isOfUse {
			s.dropped = append(s.dropped, e)
			return true
		}
		if details[e.Quote.Wording()] == nil {
			details[e.Quote.Wording()] = m.details()
		}
		e.Details = details[e.Quote.Wording()]
		if e.Kind == event.Sentinel {
			parsed[text] = e
		}
		return false
	})
	s.IsSentinel = s.IsSentinel ||
		s.Role == 0 && slices.ContainsFunc(s.Entries, func(e *state.Entry) bool { return e.Kind == event.Sentinel })
	s.markAnswered()
	s.markLostLinks()
}

// markAnswered sets the field answered of a replica's errors after which its master has answered PING.
func (s *rawSource) markAnswered() {
	var last time.Time
	for _, e := range s.Entries {
		if e.Kind == kinds.Answer {
			last = e.Last
		}
	}
	s.Entries = slices.DeleteFunc(s.Entries, func(e *state.Entry) bool {
		if e.Kind == kinds.SyncError && !last.IsZero() && last.After(e.Last) {
			e.Fields = map[string]string{"answered": "yes"}
		}
		return e.Kind == kinds.Answer
	})
}

// entryText is an entry while its message is being parsed.
type entryText struct {
	*state.Entry
	text string
}

// parse sets the entry's kind and fields, takes secrets out of the text, and reports whether the entry is of use.
func (m *entryText) parse() bool {
	text := Quotable(m.text)
	if m.Kind == "" && strings.ContainsAny(text[:min(1, len(text))], "+-") {
		text = joinBrokenAddrs(text)
	}
	words := strings.Fields(text)
	m.text = text
	if m.Last.IsZero() {
		m.Last = m.At
	}
	switch m.Kind {
	case kinds.Diverged: // without its offsets, it is listed as a warning
		m.Level = '#'
		return m.numberAfter("up to ") >= 0
	case kinds.SyncRequest:
		m.Fields = map[string]string{"peer": address.Join(address.Split(m.word(1)))}
		return !strings.Contains(text, " but ")
	case kinds.ClientDropped, kinds.ReplicaError: // they go on with a client's data
		m.text = clientDataPattern.ReplaceAllString(text, "$1 …")
	case kinds.Connecting:
		if len(words) < 4 || words[2] != "MASTER" && words[2] != "PRIMARY" {
			return false
		}
		m.Fields = map[string]string{"addr": address.Join(address.Split(words[3]))}
	case kinds.PeerVote:
		if len(words) != 5 {
			return false
		}
		m.Fields = map[string]string{"voter": words[0], "leader": words[3], "epoch": words[4]}
	case kinds.SyncError:
		if authErrorPattern.MatchString(text) && !strings.Contains(text, "DENIED") {
			m.Kind = kinds.ReplicaAuth
		}
		return m.Role != 'M' // no rule expects it there, so it is listed as a warning
	case kinds.SaveFailed:
		if attackPathPattern.MatchString(text) {
			m.Kind = kinds.Intruder
		}
	case kinds.BadConfig:
		if rest, ok := strings.CutPrefix(text, ">>> "); ok { // its arguments may be secret
			m.text = ">>> " + directiveNamePattern.FindString(rest) + "…'"
		}
	case kinds.BadNodesFile: // a line of the file may follow
		m.text, _, _ = strings.Cut(text, ` "`)
	case kinds.BufferLimit: // the line also has the client's name and user
		parts := bufferPattern.FindStringSubmatch(text)
		if parts == nil {
			return false
		}
		if !strings.Contains(parts[2], "S") && !strings.Contains(text, "cmd=psync") {
			m.Kind = kinds.SlowClient
		}
		m.text = parts[1] + " … " + parts[2] + " … " + parts[3]
	case "":
		return m.parseEvent(text, words)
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
		if w := words[i]; strings.Contains(w, ".") && strings.Trim(w, "0123456789.") == "" && !isAddr(w) &&
			isAddr(w+words[i+1]) {
			words = slices.Replace(words, i, i+2, w+words[i+1])
			text = strings.Join(words, " ")
		}
	}
	return text
}

// parseEvent is parse for the messages that package view knows.
func (m *entryText) parseEvent(text string, words []string) bool {
	o, ok := view.ParseLogMessage(oldWordsReplacer.Replace(text))
	m.Kind, m.Fields = kinds.Kind(o.Kind), o.Fields
	m.text = clientPattern.ReplaceAllString(text, " (user request)")
	switch m.Kind {
	case event.ReplicaOnline, event.ReplicaGone:
		m.Fields = map[string]string{"peer": address.Join(address.Split(m.word(3)))}
	case event.Role:
		m.parseRoleChange(text, words)
	case event.Sentinel:
		return m.parseSentinelEvent(words)
	}
	return ok
}

// parseRoleChange sets the fields sender, own and peer. Of the client that changed the role, the quote keeps only the
// host.
func (m *entryText) parseRoleChange(text string, words []string) {
	sender := lists.Last(senderPattern.FindStringSubmatch(text))
	if strings.Contains(text, " name=sentinel-") {
		sender = "a sentinel"
	}
	m.Fields = map[string]string{"sender": sender}
	m.Fields["own"] = address.Join(address.Split(lists.Last(localAddrPattern.FindStringSubmatch(text))))
	if !m.isPromotion() {
		m.Fields["peer"] = address.Join(address.Split(words[min(len(words)-1,
			strings.Count(text[:min(len(text), 8)], " ")+1)]))
	}
	m.text = clientPattern.ReplaceAllLiteralString(text, strings.TrimSuffix(" (user request from "+sender, " from ")+")")
}

// parseSentinelEvent sets the fields master and master_addr, and addr if the event is about another node.
func (m *entryText) parseSentinelEvent(w []string) bool {
	if role := m.Source.Role; role != 'X' && role != 0 || strings.Contains(w[0], "script") {
		return false
	}
	switch f := m.Fields; {
	case w[0] == event.SwitchMaster:
		if len(w) < 6 {
			return false
		}
		f["master"], f["master_addr"], f["addr"] = w[1], address.Join(w[2], w[3]), address.Join(w[4], w[5])
	case w[0] == event.AddressSwitch && len(w) == 11: // "… master NAME IP PORT ip IP port PORT for ID"
		f["master_addr"], f["role"], f["instance"], f["addr"] = address.Join(w[3], w[4]), "sentinel", w[10],
			address.Join(w[6], w[8])
	case f["role"] == "master":
		f["master_addr"], f["addr"] = address.Join(w[3], w[4]), ""
	case f["role"] != "" && len(w) >= 9:
		f["master_addr"], f["addr"] = address.Join(w[7], w[8]), address.Join(w[3], w[4])
	case w[0] == event.SDownEnd && m.word(1) == "sentinel" && address.IsID(m.word(2)): // the line is cut
		f["role"], f["instance"] = "sentinel", w[2]
	case w[0] == event.VoteForLeader:
		f["leader"], f["epoch"] = m.word(1), m.word(2)
		return len(w) > 1
	default:
		return len(w) > 1 && slices.Contains([]string{event.NewEpoch, event.Tilt, event.TiltEnd}, w[0])
	}
	return true
}

// word returns a word of the message, or "" if it is too short.
func (m *entryText) word(i int) string {
	if words := strings.Fields(m.text); i < len(words) {
		return words[i]
	}
	return ""
}

func (m *entryText) isPromotion() bool {
	return m.Kind == event.Role && strings.Contains(m.text, "MODE enabled")
}

// markLostLinks sets the field lost, the master's address, where a replica's link broke and the replica dialed that
// master again. A replica logs the same words when it is promoted or gets another master.
func (s *rawSource) markLostLinks() {
	master := ""
	for i, e := range s.Entries {
		if e.Kind == kinds.Connecting {
			master = e.Fields["addr"]
		}
		if e.Kind != event.LinkDown || i+1 == len(s.Entries) {
			continue
		}
		next := s.Entries[i+1]
		isOrdered := i+2 < len(s.Entries) && s.Entries[i+2].Kind == event.Role &&
			s.Entries[i+2].At.Sub(e.At) < 50*time.Millisecond ||
			i > 0 && s.Entries[i-1].Kind == event.ClusterFollow
		if addr := next.Fields["addr"]; next.Kind == kinds.Connecting && !isOrdered && (master == "" || master == addr) {
			e.Fields = map[string]string{"lost": addr}
		}
	}
}
