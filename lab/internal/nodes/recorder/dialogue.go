package recorder

import (
	"hash/crc32"
	"slices"
	"time"

	"redislab/lab/message"
	"redislab/lab/view/rule"
)

// dialogue matches the replies on a RESP connection with their requests, and notices repeats.
type dialogue struct {
	unanswered []unanswered // oldest first
	recent     []heartbeat  // least recently seen first
}

// unanswered counts requests of one kind in a row.
type unanswered struct {
	kind  message.Kind
	count int
}

// heartbeat is a periodic message that a connection has carried.
type heartbeat struct {
	checksum uint32
	at       time.Time
}

const (
	maxUnanswered = 1000 // a sentinel stops sending at 100
	maxRecent     = 32
	helloChannel  = "__sentinel__:hello"
)

func (r *Recorder) readFrame(d *dialogue, h message.Header, f frame) {
	h.Size = f.size
	if h.IsReply {
		h.Kind = d.kindOfReply(h.Link, f)
	} else {
		h.Kind = d.kindOfRequest(h.Link, f)
	}
	h.IsRepeat = d.isRepeat(h, f)
	if h.Kind == message.LeaderVote && !h.IsReply {
		for _, word := range f.words() { // the candidate's run ID is among them
			r.names.learn(word, h.From)
		}
	}
	if h.IsReply && isReceipt(h.Kind, f) {
		h.Kind = message.Receipt
	}
	r.deliver(h, func() message.Message { return describeFrame(h, f, r.names) })
}

func (d *dialogue) kindOfRequest(link rule.Class, f frame) message.Kind {
	kind := kindFromDataNode(f)
	if link == rule.Sentinel {
		kind = kindFromSentinel(f)
	}
	last := len(d.unanswered) - 1
	switch {
	case kind == message.Ack: // it gets no reply
	case last >= 0 && d.unanswered[last].kind == kind:
		d.unanswered[last].count++
	case len(d.unanswered) < maxUnanswered:
		d.unanswered = append(d.unanswered, unanswered{kind, 1})
	default: // the replies lose their kinds, but stay in step
		d.unanswered[last] = unanswered{message.Other, d.unanswered[last].count + 1}
	}
	return kind
}

func kindFromDataNode(f frame) message.Kind {
	switch {
	case f.is("replconf", "ack"):
		return message.Ack
	case f.is("ping"), f.is("auth"), f.is("replconf"):
		return message.Handshake
	case f.is("psync"), f.is("sync"):
		return message.PSync
	case f.is("restore-asking"), f.is("restore"):
		return message.Migrate
	}
	return message.Other
}

func kindFromSentinel(f frame) message.Kind {
	switch {
	case f.is("ping"):
		return message.Probe
	case f.is("publish", helloChannel):
		return message.Hello
	case f.is("info"):
		return message.Info
	case f.is("auth"), f.is("client", "setname"), f.is("subscribe"):
		return message.Connect
	case f.is("slaveof", "no"), f.is("replicaof", "no"):
		return message.Promote
	case f.is("slaveof"), f.is("replicaof"):
		return message.Repoint
	case !f.is("sentinel", "is-master-down-by-addr") && !f.is("sentinel", "is-primary-down-by-addr"):
		return message.Other
	case slices.Contains(f.words(), "*"):
		return message.Opinion
	}
	return message.LeaderVote
}

func (d *dialogue) kindOfReply(link rule.Class, f frame) message.Kind {
	switch {
	case f.isSnapshot:
		return message.Snapshot
	case link == rule.Replication && f.isArray:
		return kindInStream(f)
	case f.is("message", helloChannel):
		return message.HelloDelivery
	case len(d.unanswered) == 0:
		return message.Other
	}
	kind := d.unanswered[0].kind
	d.unanswered[0].count--
	if d.unanswered[0].count == 0 {
		d.unanswered = slices.Delete(d.unanswered, 0, 1)
	}
	if kind == message.LeaderVote && slices.Contains(f.words(), "*") { // it names no leader
		return message.Opinion
	}
	return kind
}

func kindInStream(f frame) message.Kind {
	switch {
	case f.is("ping"), f.is("publish", helloChannel):
		return message.KeepAlive
	case f.is("replconf"):
		return message.Ack
	}
	return message.Write
}

// isReceipt reports whether a reply to a sentinel says only that its request has arrived.
func isReceipt(request message.Kind, reply frame) bool {
	switch request {
	case message.Connect, message.Hello, message.Promote, message.Repoint:
		return reply.head[0] != '-'
	}
	return string(reply.head) == "+QUEUED\r\n"
}

// isRepeat reports whether a periodic message has come before, within about three of its periods.
func (d *dialogue) isRepeat(h message.Header, f frame) bool {
	content, window := f.head, 30*time.Second
	switch h.Kind {
	case message.Ack, message.KeepAlive, message.Probe, message.Hello, message.HelloDelivery:
	case message.Opinion, message.LeaderVote:
		window = 3 * time.Second
	case message.Info:
		content = []byte(infoExcerpt(f.head))
	default:
		return false
	}
	now := heartbeat{crc32.ChecksumIEEE(content), h.At}
	i := slices.IndexFunc(d.recent, func(b heartbeat) bool { return b.checksum == now.checksum })
	isRepeat := i >= 0 && h.At.Sub(d.recent[i].at) <= window
	if i >= 0 || len(d.recent) == maxRecent {
		i = max(0, i)
		d.recent = slices.Delete(d.recent, i, i+1)
	}
	d.recent = append(d.recent, now)
	return isRepeat
}
