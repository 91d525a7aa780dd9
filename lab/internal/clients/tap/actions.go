package tap

import (
	"bytes"
	"slices"
	"time"

	"redislab/node/resp"
)

// Action is what happens at one command. Its functions run beside the client, whose deadlines still apply. The zero
// value lets the command pass.
type Action struct {
	// Before runs when the earlier commands have left. The command and all behind it wait until Before returns.
	Before func()

	// Stalls makes the client's Write wait for Before, so that no timeout runs meanwhile.
	Stalls bool

	// After runs when the node has answered the command. The client gets neither that reply nor a later one, and the
	// node gets no later command.
	After func()

	// AtReply decides what happens to the reply, unless After has. It has the duties of an [Observer]'s functions.
	AtReply func(resp.Value) ReplyAction
}

// ReplyAction is what happens when a reply arrives. The zero value lets the reply pass.
type ReplyAction struct {
	// Instead runs beside the client, which gets neither this reply nor a later one.
	Instead func()

	// Pause runs in the client's Read, which has got the reply and returns it afterwards.
	Pause func()
}

// Actor chooses the action for each command. It runs in the client's Write, so the client stands still while it waits.
type Actor func(Command) Action

// Act sets the connection's actor. Call it before the connection is used.
func (c *Conn) Act(a Actor) { c.actor = a }

// ActOnMessages lets choose decide about each message for a subscriber. It has the duties of an [Observer]'s functions.
// Its result, unless nil, runs as [ReplyAction.Instead] does. Call ActOnMessages before the connection is used.
func (c *Conn) ActOnMessages(choose func(Push) (instead func())) { c.dialogue.atMessage = choose }

// Break ends the connection as a network does: the client reads EOF, and whatever is held back is lost.
func (c *Conn) Break() {
	c.isBroken.Store(true)
	_ = c.Conn.Close() // the client may have closed it already
}

// backlog has the requests that wait behind an action.
type backlog struct {
	requests     []request
	isForwarding bool // a goroutine works through the requests
	dropsRest    bool // see Action.After
}

// holdForActions asks the actor about the requests of a write, and reports whether they have gone to the backlog.
func (c *Conn) holdForActions(requests []request) bool {
	for i, r := range requests {
		if r.command.Name != "" {
			requests[i].action = c.actor(r.command)
		}
	}
	isHeld, mustForward := c.addToBacklog(requests)
	stalls := slices.ContainsFunc(requests, func(r request) bool { return r.action.Stalls })
	if mustForward && stalls {
		c.forwardBacklog()
	} else if mustForward {
		go c.forwardBacklog()
	}
	return isHeld
}

func (c *Conn) addToBacklog(requests []request) (isHeld, mustForward bool) {
	hasAction := func(r request) bool { return r.action.Before != nil || r.action.After != nil }
	c.mu.Lock()
	defer c.mu.Unlock()
	b := &c.backlog
	if !b.isForwarding && !b.dropsRest && !slices.ContainsFunc(requests, hasAction) {
		return false, false
	}
	for _, r := range requests {
		r.bytes = bytes.Clone(r.bytes)
		if b.dropsRest {
			r.bytes = nil // observers still learn that the client has sent it
		}
		b.requests = append(b.requests, r)
		b.dropsRest = b.dropsRest || r.action.After != nil
	}
	mustForward, b.isForwarding = !b.isForwarding, true
	return true, mustForward
}

// forwardBacklog ignores the errors of its writes. The client notices a broken connection when it reads.
func (c *Conn) forwardBacklog() {
	for {
		r, ok := c.nextInBacklog()
		if !ok {
			return
		}
		if r.action.Before != nil {
			r.action.Before()
		}
		_ = c.Conn.SetWriteDeadline(time.Time{}) // the client's Write has returned in time
		_, _ = c.send(r.bytes, r)
	}
}

func (c *Conn) nextInBacklog() (r request, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := &c.backlog
	if len(b.requests) > 0 {
		r, b.requests = b.requests[0], b.requests[1:]
		return r, true
	}
	b.isForwarding = false
	if c.isClosed.Load() {
		_ = c.Conn.Close() // the client's Close has returned already
	}
	return r, false
}
