package recorder

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/node/redis/bus"
)

// packetReader is how far one direction of a bus connection has been read.
type packetReader struct {
	partial []byte // the beginning of a packet
	toSkip  int    // bytes to come of a packet that is too large to keep
}

// maxPacket has room for the gossip of any cluster. Only a published message can be larger.
const maxPacket = 1 << 20

func (r *Recorder) readPackets(reader *packetReader, h message.Header, in []byte) error {
	skipped := min(reader.toSkip, len(in))
	reader.toSkip -= skipped
	in = in[skipped:]
	isOwn := reader.partial != nil
	if isOwn {
		in, reader.partial = append(reader.partial, in...), nil
	}
	for len(in) > 0 {
		p, used, err := bus.ParseInPlace(in)
		switch {
		case err != nil && r.isLate:
			in = bus.Next(in)
		case err != nil:
			return err
		case used > 0:
			h.Size, in = used, in[used:]
			r.readPacket(h, p)
		case len(in) > maxPacket && !r.isLate: // JoinBus promises every packet
			h.Kind, h.Size = message.Other, int(binary.BigEndian.Uint32(in[len("RCmb"):]))
			reader.toSkip, in = h.Size-len(in), nil
			note := say.Textf("a packet of %d bytes", "%d 字节的数据包", h.Size)
			r.deliver(h, func() message.Message { return message.Message{Note: note} })
		case isOwn:
			reader.partial, in = in, nil
		default:
			reader.partial, in = bytes.Clone(in), nil
		}
	}
	return nil
}

// pair is a sender and a receiver.
type pair struct{ from, to string }

// told is what one node has last told another in pings and pongs.
type told struct {
	claim    claim
	suspects []string // cluster IDs
}

// verdict is a node's latest FAIL.
type verdict struct {
	subject string
	at      time.Time
}

// outdates reports whether a suspicion is no news any more. It may have been under way on another connection.
func (v verdict) outdates(suspect string, now time.Time) bool {
	return v.subject == suspect && now.Sub(v.at) < time.Second
}

// claim is what a packet's header says about the sender's place in the cluster.
type claim struct {
	sender, master string
	epoch          uint64
	slots          uint32 // a checksum
	isPaused       bool
}

func claimOf(p *bus.Packet) claim {
	if p.Master != "" { // a replica only repeats its master's slots and epoch
		return claim{sender: p.Sender, master: p.Master}
	}
	return claim{p.Sender, "", p.ConfigEpoch, crc32.ChecksumIEEE(p.Slots[:]), p.MFlags&bus.Paused != 0}
}

func (r *Recorder) readPacket(h message.Header, p *bus.Packet) {
	r.names.learn(p.Sender, h.From)
	h.Kind = kindOfPacket(p)
	switch h.Kind {
	case message.Meet:
		delete(r.told, pair{h.From, h.To})
		delete(r.told, pair{h.To, h.From})
	case message.Fail:
		r.verdicts[h.From] = verdict{p.Subject, h.At}
	case message.Ping, message.Pong:
		r.compareWithLast(&h, p)
	}
	r.deliver(h, func() message.Message {
		own := *p
		if p.Slots != nil { // they are still a part of the connection's buffer
			slots := *p.Slots
			own.Slots = &slots
		}
		text := r.names.packetText(h.Kind, p)
		return message.Message{Text: text.En, TextZh: text.Zh, Gossip: r.names.gossipText(p.Gossip), Packet: &own}
	})
}

func kindOfPacket(p *bus.Packet) message.Kind {
	kinds := [...]message.Kind{
		bus.Ping: message.Ping, bus.Pong: message.Pong, bus.Meet: message.Meet, bus.Fail: message.Fail,
		bus.Publish: message.Publish, bus.PublishShard: message.Publish, bus.Module: message.Other,
		bus.AuthRequest: message.VoteRequest, bus.AuthAck: message.Vote,
		bus.Update: message.Update, bus.MFStart: message.ManualFailover,
	}
	if p.Ignored != "" || int(p.Type) >= len(kinds) {
		return message.Other
	}
	return kinds[p.Type]
}

// compareWithLast notes in h whether a ping or pong has news for its receiver.
func (r *Recorder) compareWithLast(h *message.Header, p *bus.Packet) {
	now := told{claim: claimOf(p)}
	last := r.told[pair{h.From, h.To}]
	h.IsRepeat = now.claim == last.claim
	for _, g := range suspectsIn(p) { // every packet names all of the sender's suspects
		now.suspects = append(now.suspects, g.ID)
		if !slices.Contains(last.suspects, g.ID) && !r.verdicts[h.From].outdates(g.ID, h.At) {
			h.Kind, h.IsRepeat = message.Suspicion, false
		}
	}
	r.told[pair{h.From, h.To}] = now
}

func suspectsIn(p *bus.Packet) (suspects []bus.Gossip) {
	for _, g := range p.Gossip {
		if g.Flags&bus.PFail != 0 {
			suspects = append(suspects, g)
		}
	}
	return suspects
}

// packetText sums up a binary packet. Its type and the nodes' flags keep Redis's names in both languages.
func (n names) packetText(kind message.Kind, p *bus.Packet) say.Text {
	name := strings.ToUpper(p.Type.String())
	switch kind {
	case message.Meet, message.Ping, message.Pong:
		return say.Textf("%s %s", "%s %s", name, n.claimText(p))
	case message.Suspicion:
		return say.Textf("%s gossip: %s", "%s gossip：%s", name, n.gossipText(suspectsIn(p)))
	case message.Fail:
		return say.Text{En: name + " " + n.of(p.Subject)}
	case message.Publish:
		return say.Text{En: joinWords([]string{name, string(p.Channel), string(p.Message)}, maxValueLen)}
	case message.VoteRequest:
		return say.Textf("FAILOVER_AUTH_REQUEST epoch %d", "FAILOVER_AUTH_REQUEST 纪元 %d", p.CurrentEpoch)
	case message.Vote:
		return say.Textf("FAILOVER_AUTH_ACK epoch %d", "FAILOVER_AUTH_ACK 纪元 %d", p.CurrentEpoch)
	case message.Update:
		u := p.Update
		return say.Textf("%s %s, %s, epoch %d", "%s %s，%s，纪元 %d",
			name, n.of(u.ID), slotsText(u.Slots.String()), u.ConfigEpoch)
	}
	return say.Text{En: name}
}

func (n names) claimText(p *bus.Packet) say.Text {
	switch {
	case p.Master != "":
		return say.Textf("slave of %s", "从节点，复制 %s", n.of(p.Master))
	case p.MFlags&bus.Paused != 0:
		return say.Textf("master, paused at offset %d", "主节点，暂停于偏移量 %d", p.Offset)
	}
	return say.Textf("master, %s, epoch %d", "主节点，%s，纪元 %d", slotsText(p.Slots.String()), p.ConfigEpoch)
}

func slotsText(ranges string) say.Text {
	if ranges == "" {
		return say.Textf("no slots", "没有槽")
	}
	return say.Textf("slots %s", "槽 %s", printable(ranges, maxValueLen))
}

func (n names) gossipText(entries []bus.Gossip) string {
	var parts []string
	for _, g := range entries[:min(len(entries), maxWords)] {
		parts = append(parts, n.of(g.ID)+" "+g.Flags.String())
	}
	if len(entries) > maxWords {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
