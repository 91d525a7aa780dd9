// Package traffic tells from a program's connections alone what the program does with Redis, whether it does so again after a fault,
// and why not. It reads the bytes, so it works for any client and any server:
//
//	log := &traffic.Log{Now: time.Now}
//	conn = log.Watch(conn, traffic.Route{Client: "client", Node: "node-1"})
//	log.NoteState(state) // again and again
//	for _, h := range log.Judge(began, faultAt, time.Now()) { … }
package traffic

import (
	"regexp"
	"slices"
	"sync"
	"time"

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
)

// Waits reports whether the client sends one command, and then waits for as long as it takes.
func (k Kind) Waits() bool { return k == Subscribed || k == Blocking }

// Activity is one thing that a client does.
type Activity struct {
	Client  string
	Kind    Kind
	Pattern string // of the key or channel; "*" for all
	Shard   string // the node that had the key's slot at the start; "" outside of a cluster
}

// Text describes the activity: "writes to order:#".
func (a Activity) Text() say.Text {
	verb := map[Kind]say.Text{
		Writing: {En: "writes to", Zh: "写入"}, Reading: {En: "reads of", Zh: "读取"}, Scripting: {En: "scripts on", Zh: "脚本访问"},
		Publishing: {En: "messages to", Zh: "发布到"}, Subscribed: {En: "subscription to", Zh: "订阅"}, Blocking: {En: "blocking read of", Zh: "阻塞读取"},
		Receiving: {En: "messages from", Zh: "接收"},
	}[a.Kind]
	return say.Textf("%s %#.60q", "%s %#.60q", verb, a.Pattern)
}

var idPattern = regexp.MustCompile(`[0-9A-Za-z-]*[0-9][0-9A-Za-z-]*`)

// Pattern returns a key with "#" for the parts that differ from one use to the next.
func Pattern(key string) string { return idPattern.ReplaceAllString(key, "#") }

// Route names the ends of a connection.
type Route struct {
	Client, Node string
	ToSentinel   bool
}

// use is a command from its sending to its reply, or a subscription from its command to its end.
type use struct {
	Activity
	conn         *conn
	command, key string
	database     int
	from, to     time.Time // to is zero while it goes on
	isAnswered   bool
	refusal      string // the error reply
	isDropped    bool   // the node or the network has ended it, not the client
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

	mu       sync.Mutex
	uses     []*use // those that have ended
	conns    map[*conn]bool
	patterns map[string]bool
	states   []State
}

// NoteState records the present state of Redis.
func (l *Log) NoteState(s State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.At = l.Now()
	l.states = append(l.states, s)
}

// NoteDial records that a client has tried to connect.
func (l *Log) NoteDial(r Route) {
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

// maxPatterns limits the activities of a program whose keys have random parts without digits.
const maxPatterns = 200

// activityOf returns the activity of a command. The caller holds l.mu.
func (l *Log) activityOf(client string, kind Kind, key string) Activity {
	a := Activity{Client: client, Kind: kind, Pattern: Pattern(key)}
	if key == "" || !l.patterns[a.Pattern] && len(l.patterns) >= maxPatterns && !kind.Waits() {
		a.Pattern = "*"
	}
	l.patterns[a.Pattern] = true
	for _, s := range l.Shards {
		if view.HasSlot(s.Slots, view.SlotOf(key)) {
			a.Shard = s.Node
		}
	}
	return a
}
