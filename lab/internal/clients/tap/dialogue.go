package tap

import (
	"slices"
	"strings"
	"time"

	"redislab/node/resp"
)

// dialogue parses both directions of a connection, and matches replies with commands.
type dialogue struct {
	observers         []Observer
	requests, replies []byte // not parsed yet; only appended to, so that commands may point into them
	reader            resp.Reader
	parser            resp.Parser
	pending           []pendingCommand
	pauses            []func()                    // for the read that is under way
	atMessage         func(Push) (instead func()) // may be nil

	hasSubscribed bool
	isUnreadable  bool
	isMuted       bool // an action withholds all further replies
	hasEnded      bool
}

// request is a piece of one write.
type request struct {
	bytes   []byte
	command Command // which the bytes complete; it has no name if they complete none
	action  Action
}

// pendingCommand waits for its reply.
type pendingCommand struct {
	Command
	replied []func(resp.Value)
	action  Action
}

// tlsHandshake is the first byte that a TLS client sends.
const tlsHandshake = 0x16

// parseRequests splits a write at the ends of its commands.
func (d *dialogue) parseRequests(p []byte) (list []request) {
	if !d.isUnreadable {
		d.requests = append(d.requests, p...)
	}
	for len(d.requests) > 0 {
		args, n, err := d.reader.Next(d.requests)
		command := Command{Args: slices.Clone(args)}
		if len(args) > 0 {
			command.Name = strings.ToUpper(string(args[0]))
		}
		if err != nil || d.requests[0] == tlsHandshake || command.endsDialogue() {
			d.giveUp()
		}
		if n == 0 || d.isUnreadable {
			break
		}
		d.requests = d.requests[n:]
		end := len(p) - len(d.requests)
		list, p = append(list, request{bytes: p[:end], command: command}), p[end:]
	}
	if len(p) > 0 {
		list = append(list, request{bytes: p})
	}
	return list
}

// noteSent shows the observers the requests of one write, and returns how long they take to arrive.
func (d *dialogue) noteSent(requests []request) (delay time.Duration) {
	for i, r := range requests {
		if r.command.Name == "" {
			continue
		}
		d.hasSubscribed = d.hasSubscribed || r.command.IsSubscription()
		sent := pendingCommand{Command: r.command, action: r.action}
		for _, o := range d.observers {
			if o.Sent != nil {
				sent.replied = append(sent.replied, o.Sent(r.command))
			}
			if o.Delay != nil && i == 0 {
				delay += o.Delay(r.command)
			}
		}
		if !r.command.IsUnsubscribe() {
			d.pending = append(d.pending, sent)
		}
	}
	return delay
}

// noteReplies records bytes from the node, and returns how many of them the client gets.
func (d *dialogue) noteReplies(p []byte) int {
	switch {
	case d.isMuted || len(p) == 0:
		return 0
	case d.isUnreadable:
		d.giveUp()
		return len(p)
	}
	d.replies = append(d.replies, p...)
	for len(d.replies) > 0 {
		v, n, err := d.parser.Next(d.replies)
		if err != nil {
			d.giveUp()
		}
		if n == 0 {
			break
		}
		d.noteValue(v)
		if d.isMuted {
			return max(0, len(p)-len(d.replies))
		}
		d.replies = d.replies[n:]
	}
	return len(p)
}

func (d *dialogue) noteValue(v resp.Value) {
	push, isPush := d.parsePush(v)
	isReply := len(d.pending) > 0 && v.Kind != resp.Push
	if isPush && len(d.pending) > 0 {
		isReply = strings.EqualFold(d.pending[0].Name, push.Name) && d.pending[0].Arg(1) == push.Subscription
	}
	if isReply {
		d.noteReply(v)
	}
	if !isPush || d.isMuted || d.withholds(push) {
		return
	}
	for _, o := range d.observers {
		if o.Pushed != nil {
			o.Pushed(push)
		}
	}
}

// withholds asks for the action at a message, and reports whether there is one.
func (d *dialogue) withholds(p Push) bool {
	if d.atMessage == nil || !p.IsMessage() {
		return false
	}
	instead := d.atMessage(p)
	if instead != nil {
		d.isMuted = true
		go instead()
	}
	return d.isMuted
}

func (d *dialogue) noteReply(v resp.Value) {
	command := d.pending[0]
	d.pending = d.pending[1:]
	action := ReplyAction{Instead: command.action.After}
	if action.Instead == nil && command.action.AtReply != nil {
		action = command.action.AtReply(v)
	}
	if action.Instead != nil {
		d.isMuted = true
		go action.Instead()
		return
	}
	if action.Pause != nil {
		d.pauses = append(d.pauses, action.Pause)
	}
	for _, replied := range command.replied {
		if replied != nil {
			replied(v)
		}
	}
}

func (d *dialogue) parsePush(v resp.Value) (p Push, ok bool) {
	last := len(v.Items) - 1
	if !d.hasSubscribed || last < 2 {
		return p, false
	}
	p = Push{Name: v.Items[0].Text, Subscription: v.Items[1].Text, Channel: v.Items[last-1].Text, Payload: v.Items[last]}
	isConfirmation := strings.HasSuffix(p.Name, "subscribe") && p.Payload.Kind == resp.Integer
	return p, isConfirmation || slices.Contains([]string{"message", "pmessage", "smessage"}, p.Name)
}

// giveUp stops parsing, and tells the observers that bytes pass unread.
func (d *dialogue) giveUp() {
	d.stopParsing()
	for _, o := range d.observers {
		if o.Unreadable != nil && !d.hasEnded {
			o.Unreadable()
		}
	}
}

func (d *dialogue) stopParsing() {
	d.isUnreadable = true
	d.requests, d.replies, d.pending = nil, nil, nil
	d.reader.Release()
}

func (d *dialogue) end(byNode bool) {
	if d.hasEnded {
		return
	}
	d.hasEnded = true
	d.stopParsing()
	for _, o := range d.observers {
		if o.Ended != nil {
			o.Ended(byNode)
		}
	}
}
