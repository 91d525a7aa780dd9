// Package traffic tells from a program's connections alone what the program does with Redis, whether it does so again after a fault,
// and why not. It reads the bytes, so it works for any client and any server:
//
//	log := &traffic.Log{Now: time.Now}
//	log.Watch(tap.On(conn, tap.Route{Client: "client", Node: "node-1"}))
//	log.NoteState(state) // again and again
//	for _, h := range log.Judge(began, faultAt, time.Now()) { … }
package traffic

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Kind is a way of using Redis.
type Kind string

// The kinds.
const (
	Writing    Kind = "writing"
	Reading    Kind = "reading"
	Scripting  Kind = "scripting"
	Publishing Kind = "publishing"
	Subscribed Kind = "subscribed"
	Receiving  Kind = "receiving" // the messages of a subscription
	Blocking   Kind = "blocking"

	discovering Kind = "discovering" // asking for the slot map, or a sentinel for the master
	dialing     Kind = "dialing"
	operating   Kind = "operating" // what the lines of a scenario send, as a client like any other
)

// Waits reports whether the client sends one command, and then waits for as long as it takes.
func (k Kind) Waits() bool { return k == Subscribed || k == Blocking }

// Activity is one thing that a client does: a command with a pattern of keys.
type Activity struct {
	Client  string
	Kind    Kind
	Command string // in upper case, with its subcommand; "MESSAGE" for what a subscription receives
	Script  string // the beginning of its SHA1, or the name of a function
	Pattern string // of the key or channel; otherKeys for all that aren't regular by themselves
	Shard   string // the node that had the key's slot at the start; "" outside of a cluster
}

const otherKeys = "*"

// Name returns the activity as users name it: "SET order:#", or "EVAL:e0e1f9 lock" for a script.
func (a Activity) Name() string {
	name := a.Command
	if a.Script != "" {
		name += ":" + a.Script
	}
	return strings.TrimSuffix(name+" "+a.Pattern, " ")
}

// Text returns the name with its pattern in quotes, shortened and without control characters.
func (a Activity) Text() say.Text {
	text := strings.Trim(fmt.Sprintf("%.40q", Activity{Command: a.Command, Script: a.Script}.Name()), `"`)
	if a.Pattern != "" {
		text += fmt.Sprintf(" %#.60q", a.Pattern)
	}
	return say.Text{En: text, Zh: text}
}

// Matches reports whether a user's pattern selects the activity. The pattern is a name or a command, with or without the script.
// Case doesn't matter, "*" stands for any text, and a key stands for all that differ only in their IDs.
func (a Activity) Matches(pattern string) bool {
	pattern = strings.TrimSpace(strings.ReplaceAll(pattern, "`", ""))
	expression := strings.ReplaceAll(regexp.QuoteMeta(strings.ToValidUTF8(pattern, "")), `\*`, ".*")
	whole := regexp.MustCompile("(?is)^" + expression + "$")
	for _, command := range []Activity{{Command: a.Command}, {Command: a.Command, Script: a.Script}} {
		withKey := command
		withKey.Pattern = a.Pattern
		n := len(command.Name())
		isExample := len(pattern) > n && strings.EqualFold(pattern[:n]+Pattern(pattern[n:]), withKey.Name())
		if isExample || whole.MatchString(command.Name()) || whole.MatchString(withKey.Name()) {
			return true
		}
	}
	return false
}

var idPattern = regexp.MustCompile(`[0-9A-Za-z-]*[0-9][0-9A-Za-z-]*`)

// Pattern returns a key with "#" for the parts that differ from one use to the next.
func Pattern(key string) string { return idPattern.ReplaceAllString(key, "#") }

// use is a command from its sending to its reply, or a subscription from its command to its end.
type use struct {
	Activity
	conn          *conn
	command, key  string
	database      int
	from, to      time.Time // to is zero while it goes on
	isAnswered    bool
	refusal       string // the error reply
	isDropped     bool   // the node or the network has ended it, not the client
	isFill        bool   // it writes a key that a read had found missing
	askedReplicas int64  // by WAIT
}

func (u *use) isOpen(at time.Time) bool {
	return !u.from.After(at) && (u.to.IsZero() || u.to.After(at))
}

// State is what Redis offers to clients from some time on.
type State struct {
	At       time.Time
	Masters  []string
	Replicas []string   // those that answer and are linked to their masters
	Silent   []string   // nodes that answer nothing
	Off      []string   // those among them whose machine doesn't even refuse a connection
	Missing  []say.Text // what keeps Redis from serving
	IsLate   bool       // a running node has not answered in time, as on a busy machine
}

func (s State) serves(node string) bool {
	return slices.Contains(s.Masters, node) || slices.Contains(s.Replicas, node)
}

// Log records the traffic of one run. It is safe for concurrent use, once the exported fields are set.
type Log struct {
	Now    func() time.Time
	Shards []view.SlotOwner // of a cluster, at the start

	// Named has activities with a literal key, such as "RPOP queue:2". Such a key is also a habit of its own, if it is
	// regular by itself. Otherwise other keys of its pattern could stand in for it.
	Named []string

	mu       sync.Mutex
	uses     []*use         // those that have ended
	conns    map[*conn]bool // those that are open
	opened   []*conn        // to nodes that keep data
	patterns map[string]bool
	states   []State
	look     *Look
	misses   misses
	waits    waits
}

// Look is what a program did at the ports of dead nodes for a while. Its connections don't show that.
type Look struct {
	Took        time.Duration
	Attempts    map[string]int // to connect, by node
	Undelivered map[string]int // connections on which the program has sent bytes that can't arrive
}

func (l *Look) attemptsAt(node string) (count int, isKnown bool) {
	if l != nil {
		count, isKnown = l.Attempts[node]
	}
	return count, isKnown
}

// NoteLook records a look that was taken right after the time that will be judged.
func (l *Log) NoteLook(look Look) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.look = &look
}

// NoteState records the present state of Redis.
func (l *Log) NoteState(s State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.At = l.Now()
	l.states = append(l.states, s)
}

// NoteDial records that a client has tried to connect.
func (l *Log) NoteDial(r tap.Route) {
	if r.Client == view.EndpointEnd { // its health checks are not the program's attempts
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.uses = append(l.uses, &use{Activity: Activity{Client: r.Client, Kind: dialing}, conn: &conn{Route: r}, from: l.Now(), to: l.Now()})
}

// StateAt returns the state at a time. Its At is since when Redis has served with these masters, or has not served.
func (l *Log) StateAt(at time.Time) (s State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, next := range l.states {
		if next.At.After(at) {
			break
		}
		isDown, wasDown := len(next.Missing) > 0, len(s.Missing) > 0
		if isDown == wasDown && (isDown || slices.Equal(next.Masters, s.Masters)) {
			next.At = s.At
		}
		s = next
	}
	return s
}

// LastAsked returns the node that a client last asked for the master or the slot map; "" for none.
func (l *Log) LastAsked() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if u := lastUse(l.uses, func(u *use) bool { return u.Kind == discovering && u.isAnswered }); u != nil {
		return u.conn.Node
	}
	return ""
}

// namedActivity returns the activity of a use with its own key as the pattern, if Named has that. Otherwise it
// returns the use's activity.
func (l *Log) namedActivity(u *use) Activity {
	own := u.Activity
	own.Pattern = u.key
	isNamed := func(name string) bool {
		name = strings.TrimSpace(strings.ReplaceAll(name, "`", ""))
		return strings.EqualFold(name, own.Name()) || strings.EqualFold(name, own.Command+" "+u.key)
	}
	if slices.ContainsFunc(l.Named, isNamed) {
		return own
	}
	return u.Activity
}

// maxPatterns limits the activities of a program whose keys have random parts without digits.
const maxPatterns = 200

// activityOf returns the activity of a command. The caller holds l.mu.
func (l *Log) activityOf(client string, c call) Activity {
	a := Activity{Client: client, Kind: c.kind, Command: c.command, Script: c.script, Pattern: Pattern(c.key)}
	if name := a.Script + " " + a.Pattern; l.patterns[name] || len(l.patterns) < maxPatterns {
		l.patterns[name] = true
	} else if !c.kind.Waits() {
		a.Script, a.Pattern = "", otherKeys
	}
	for _, s := range l.Shards {
		if c.key != "" && view.HasSlot(s.Slots, view.SlotOf(c.key)) {
			a.Shard = s.Node
		}
	}
	return a
}
