// Package recorder decodes the bytes on the links between nodes into messages. It keeps no message, and little of each
// connection, however large a value or a snapshot is.
//
//	r := recorder.FromStart(fabric) // before any node runs
//	stop := r.Listen(listener)
package recorder

import (
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// Recorder decodes the links of one lab.
type Recorder struct {
	isLate bool // connections may be older than the recorder

	mu        sync.Mutex
	listeners []message.Listener
	names     names
	told      map[pair]told
	verdicts  map[string]verdict // by sender
}

func newRecorder() *Recorder {
	return &Recorder{names: names{}, told: map[pair]told{}, verdicts: map[string]verdict{}}
}

// FromStart returns a recorder of all links. No node may have connected to another yet: only the first byte of a
// connection tells a command from a value that looks like one.
func FromStart(wire backend.Wiretap) *Recorder {
	r := newRecorder()
	for _, class := range []rule.Class{rule.Replication, rule.Sentinel, rule.Bus} {
		wire.Tap(class, r.hear) // the taps end with the lab
	}
	return r
}

// JoinBus passes the packets of a running cluster to a listener. It finds their beginnings by their signature.
func JoinBus(wire backend.Wiretap, l message.Listener) (stop func()) {
	r := newRecorder()
	r.isLate = true
	stopListening, removeTap := r.Listen(l), wire.Tap(rule.Bus, r.hear)
	return func() {
		removeTap()
		stopListening()
	}
}

// subscription gives a listener of any type an identity.
type subscription struct{ message.Listener }

// Listen passes messages to l, until stop returns.
func (r *Recorder) Listen(l message.Listener) (stop func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	own := &subscription{l}
	r.listeners = append(r.listeners, own)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.listeners = slices.DeleteFunc(r.listeners, func(other message.Listener) bool { return other == own })
	}
}

// connection is what a recorder knows of one connection.
type connection struct {
	requests, replies direction
	dialogue          dialogue
}

type direction struct {
	hasBegun   bool
	unreadable say.Text // why; empty while it can be read
	frames     framer
	packets    packetReader
}

// The first byte of a TLS record with a handshake or an alert.
const tlsHandshake, tlsAlert = 22, 21

func (r *Recorder) hear(heard netfault.Heard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := netfault.StateOf[connection](heard.Stream, r)
	h := message.Header{At: heard.At, From: heard.From, To: heard.To, Link: heard.Stream.Class()}
	h.IsReply = heard.Stream.IsReply()
	r.read(c, h, heard.Data)
}

// read decodes the next bytes of one direction of a connection.
func (r *Recorder) read(c *connection, h message.Header, data []byte) {
	d := &c.requests
	if h.IsReply {
		d = &c.replies
	}
	isFirst := !d.hasBegun && !r.isLate
	d.hasBegun = true

	var err error
	switch {
	case d.unreadable.En != "":
		h.IsRepeat = true
	case isFirst && (data[0] == tlsHandshake || data[0] == tlsAlert):
		d.unreadable = say.Textf("this link uses TLS, so the lab can't read it", "这条连接使用 TLS 加密，实验环境无法读取")
	case h.Link == rule.Bus:
		h.IsReply = false
		err = r.readPackets(&d.packets, h, data)
	default:
		d.frames.hasCommands = !h.IsReply
		d.frames.hasSnapshots = h.IsReply && h.Link == rule.Replication
		err = d.frames.split(data, func(f frame) { r.readFrame(&c.dialogue, h, f) })
	}
	if err != nil {
		why := say.Textf("%s", "%s", errDamaged)
		*d = direction{hasBegun: true, unreadable: why}
	}
	if d.unreadable.En != "" {
		h.Kind, h.Size = message.Unreadable, len(data)
		r.deliver(h, func() message.Message { return message.Message{Note: d.unreadable} })
	}
}

// deliver reads a message's content only for listeners that want it.
func (r *Recorder) deliver(h message.Header, content func() message.Message) {
	for _, l := range r.listeners {
		if l.Wants(h) {
			m := content()
			m.Header = h
			l.Hear(m)
		}
	}
}

// names has the lab's names of nodes, by the cluster IDs and run IDs under which they have sent something.
type names map[string]string

const maxNames = 10_000

func (n names) learn(id, name string) {
	if len(n) >= maxNames {
		clear(n)
	}
	if len(id) == idLen {
		n[id] = name
	}
}

func (n names) of(id string) string {
	if name, ok := n[id]; ok {
		return name
	}
	return word(shortIDs(id), maxValueLen)
}
