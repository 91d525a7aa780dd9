package traffic

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/node/resp"
)

// conn is what a log knows about a connection.
type conn struct {
	tap.Route
	log *Log

	// Guarded by the log's lock:
	pending           []*use // sent, and not answered yet
	queued            []*use // within MULTI
	subscriptions     []*use
	database          int
	lastKept          map[Activity]time.Time
	openedAt, endedAt time.Time
	workedAt          time.Time // when it first carried work; zero if it never has
	isOperator        bool      // it is not the program's
}

// Watch records the traffic of a connection.
func (l *Log) Watch(tapped *tap.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		l.conns, l.patterns, l.misses = map[*conn]bool{}, map[string]bool{}, misses{}
	}
	c := &conn{Route: tapped.Route, log: l, lastKept: map[Activity]time.Time{}, openedAt: l.Now()}
	l.conns[c] = true
	if !c.ToSentinel {
		l.opened = append(l.opened, c)
	}
	tapped.Observe(tap.Observer{Sent: c.noteCommand, Pushed: c.notePush, Ended: c.end})
}

func (c *conn) end(byNode bool) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	c.endedAt = c.log.Now()
	for _, u := range c.openUses() {
		u.isDropped = byNode
		c.finish(u)
	}
	c.lastKept = nil // the log keeps the rest
	delete(c.log.conns, c)
}

func (c *conn) openUses() []*use { return slices.Concat(c.pending, c.queued, c.subscriptions) }

// resolution is the time within which a connection's equal, successful commands count as one. It bounds the log of a busy program.
const resolution = 100 * time.Millisecond

func (c *conn) finish(u *use) {
	u.to = c.log.Now()
	isRoutine := u.isAnswered && u.refusal == "" && !u.isDropped
	activity := c.log.namedActivity(u)
	if u.Kind == "" || isRoutine && u.to.Sub(c.lastKept[activity]) < resolution {
		return
	}
	if isRoutine {
		c.lastKept[activity] = u.to
	}
	c.log.uses = append(c.log.uses, u)
}

func (c *conn) noteCommand(command tap.Command) func(resp.Value) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	name, args := strings.ToLower(command.Name), command.Args
	switch {
	case !c.endedAt.IsZero():
		return nil
	case command.IsUnsubscribe():
		c.unsubscribe(name, false, args[1:]...)
		return nil
	case name == "select" && len(args) == 2:
		c.database, _ = strconv.Atoi(command.Arg(1)) // the node refuses other words
	}
	u := c.newUse(name, parseCall(args))
	u.askedReplicas = askedReplicas(name, args)
	c.pending = append(c.pending, u)
	return c.noteReply
}

func (c *conn) newUse(command string, what call) *use {
	c.isOperator = c.isOperator || what.kind == operating
	if what.kind == operating || c.ToSentinel && what.kind != discovering { // what a client hears from a sentinel is not the program's work
		what.kind = ""
	}
	if c.workedAt.IsZero() && what.kind != "" {
		c.workedAt = c.log.Now()
	}
	return &use{Activity: c.log.activityOf(c.Client, what), conn: c, command: command, key: what.key, database: c.database, from: c.log.Now()}
}

// unsubscribe ends the subscriptions to some channels, or to all.
func (c *conn) unsubscribe(command string, byNode bool, channels ...[]byte) {
	c.subscriptions = slices.DeleteFunc(c.subscriptions, func(u *use) bool {
		isNamed := len(channels) == 0 || slices.ContainsFunc(channels, func(name []byte) bool { return string(name) == u.key })
		if !isNamed || u.command != strings.Replace(command, "un", "", 1) {
			return false
		}
		u.isDropped = byNode
		c.finish(u)
		return true
	})
}

func (c *conn) noteReply(v resp.Value) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	done := []*use{c.pending[0]}
	c.pending = c.pending[1:]
	switch {
	case strings.HasSuffix(done[0].command, "subscribe") && len(v.Items) > 0: // notePush records each channel
		return
	case v.Kind == resp.SimpleString && v.Text == "QUEUED":
		c.queued = append(c.queued, done...)
		return
	case isOneOf(done[0].command, "exec discard"):
		done, c.queued = c.queued, nil
	}
	for i, u := range done {
		reply := v
		if len(v.Items) == len(done) { // as from EXEC
			reply = v.Items[i]
		}
		u.isAnswered = true
		switch {
		case reply.Err() != nil:
			u.refusal = reply.Text
		case u.askedReplicas > 0:
			c.log.waits.note(u.askedReplicas, reply.Int, c.log.Now())
		default:
			u.isFill = c.log.misses.note(u, reply, c.log.Now())
		}
		c.finish(u)
	}
}

func (c *conn) notePush(p tap.Push) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	name, channel := p.Name, p.Subscription
	isSame := func(u *use) bool { return u.command == name && u.key == channel }
	switch {
	case p.IsMessage():
		u := c.newUse(name, call{kind: Receiving, command: "MESSAGE", key: channel})
		u.isAnswered = true
		c.finish(u)
	case strings.HasSuffix(name, "unsubscribe"): // only a shard channel ends without being asked
		c.unsubscribe(name, name == "sunsubscribe", []byte(channel))
	case !slices.ContainsFunc(c.subscriptions, isSame):
		u := c.newUse(name, call{kind: Subscribed, command: strings.ToUpper(name), key: channel})
		u.isAnswered, c.subscriptions = true, append(c.subscriptions, u)
	}
}

func isOneOf(word, list string) bool { return strings.Contains(" "+list+" ", " "+word+" ") }
