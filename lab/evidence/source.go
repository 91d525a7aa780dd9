package evidence

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/carry"
	"redislab/lab/view"
)

type sourceKind int

const (
	logSource    sourceKind = iota
	configSource            // redis.conf, sentinel.conf or nodes.conf
	replySource
)

// source is a part of a file that comes from one node.
type source struct {
	kind       sourceKind
	file       string
	label      string // the container, pod or host in the prefix of its lines
	isAlone    bool   // its file has only this node, so the file's name may be the node's
	isSentinel bool
	port       string
	addr       string // its own, if it says so
	id         string // its sentinel or cluster ID; the last one, if it had several
	idQuote    Quote
	version    string
	node       *Node

	// Of a log.
	pid           int
	section       int // how many fences and headings precede it in its file
	entries       []*Entry
	first, last   time.Time
	previous      time.Time            // of the line read last
	previousAt    int                  // that line's number
	direction     int                  // 1 if the oldest line is first, -1 if the newest is, 0 if not known yet
	role          byte                 // the letter in its newest line
	isUntimed     bool                 // none of its lines has a date
	hasZone       bool                 // its lines state their time zone
	dropped       []*Entry             // the entries that parseEntries had no use for
	lastTimes     map[string]time.Time // of the lines that show the end of some trouble, by their prefix
	lastWarningAt time.Time
	lastWarning   *warningGroup
	isChild       bool // so far, it has only lines of a fork
	hasStart      bool // it has a line that a server logs when it starts
	isTrimmed     bool
	isAligned     bool // its clock has been compared with those of the other aligned logs

	// Of configuration and replies.
	settings       []Setting
	directives     []carry.Directive // all that a twin can use
	aclFile        string            // its base name
	noConfig       Quote             // the error that shows that it doesn't know the command CONFIG
	firstSample    *source           // an earlier INFO of the same process
	noSecondSample Quote             // collect's reason
	info           map[string]string
	infoQuotes     map[string]Quote
	members        map[string]Quote // the lines of CLUSTER NODES, by ID
	memberLines    []string
	lastPong       int64 // the latest time in those lines, in Unix milliseconds
	cluster        *view.ClusterView
	instances      []instance
	hasOwnPrompt   bool
	isWholeConfig  bool            // Input.Checker gets its file
	dialed         string          // the address at which collect asked, if that may be a tunnel's
	promptRun      int             // the same for replies in a row at one prompt of a file
	seen           map[string]bool // what a node says only once, such as its port
	isAnnounced    bool            // addr is from a directive
	announced      string          // the address in its announce directives, even if that is another node's
	isChecked      bool            // its members are from redis-cli --cluster check, which lists those that it reached, without flags
	isCollected    bool            // its file begins with CollectedHeader
	aliases        []string        // more addresses from that line
	isUnfiltered   bool            // it follows the command CLUSTER NODES with no pipe after it, or is a file of its own
}

// instance is a master, replica or sentinel in a reply to SENTINEL MASTERS, REPLICAS or SENTINELS.
type instance struct {
	master string // its name; "" when the paste doesn't say
	fields map[string]string
	quotes map[string]Quote // of each field
	quote  Quote            // its address and flags
}

func (i instance) hasFlag(flag string) bool {
	return slices.Contains(strings.Split(i.fields["flags"], ","), flag)
}

func (i instance) addr() string { return joinAddr(i.fields["ip"], i.fields["port"]) }

// setting returns the last directive with a name whose arguments begin with args.
func (s *source) setting(name string, args ...string) (Setting, bool) {
	for _, d := range slices.Backward(s.settings) {
		if d.Name == name && len(d.Args) > len(args) && slices.Equal(d.Args[:len(args)], args) {
			return d, true
		}
	}
	return Setting{}, false
}

// overlaps reports whether two logs were written at the same time.
func (s *source) overlaps(o *source) bool {
	return s.kind == logSource && o.kind == logSource && !s.isUntimed && !o.isUntimed && s.first.Before(o.last) && o.first.Before(s.last)
}

// joinAddr returns an address as package view writes it, or "" if a part is missing.
func joinAddr(host, port string) string {
	if host == "" || port == "" {
		return ""
	}
	if host = strings.Trim(host, "[]"); strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + port
}

// splitAddr also takes an IPv6 address without brackets, as Redis logs it.
func splitAddr(addr string) (host, port string) {
	i := strings.LastIndexByte(addr, ':')
	if i < 0 {
		return addr, ""
	}
	return strings.Trim(addr[:i], "[]"), addr[i+1:]
}

func isLoopback(addr string) bool {
	host, _ := splitAddr(addr)
	return strings.HasPrefix(host, "127.") || host == "::1" || host == "localhost"
}

// isOnEveryHost reports whether an address says nothing about the node. 127.0.0.2 does: somebody chose it.
func isOnEveryHost(addr string) bool {
	host, _ := splitAddr(addr)
	return host == "127.0.0.1" || host == "::1" || host == "localhost"
}

// maskPattern matches what people put in place of any ID or host, so that it may stand for several.
var maskPattern = regexp.MustCompile(`(?i)(^|\.)[x*#?.…_-]+$|^[<\[{(]?(node|master|redis)?[_-]?(id|ip|host|redacted|hidden|masked|removed)[>\]})]?$`)

func isMaskedAddr(addr string) bool {
	host, _ := splitAddr(addr)
	return !strings.HasSuffix(host, ".") && maskPattern.MatchString(host)
}

// isMaskedID is false for a shortened ID, and for a name such as N1.
func isMaskedID(id string) bool {
	return !isID(id) && maskPattern.MatchString(cmp.Or(strings.TrimRight(id, ".…"), id))
}

// isID reports whether a word is a run ID, a sentinel's ID or a cluster node's ID.
func isID(word string) bool { return len(word) == 40 && strings.Trim(word, "0123456789abcdef") == "" }

func appendNew(list []string, s string) []string {
	if s == "" || slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}
