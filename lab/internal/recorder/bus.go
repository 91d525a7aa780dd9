package recorder

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/node/cluster/bus"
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
		return message.Message{Text: r.names.packetText(h.Kind, p), Gossip: r.names.gossipText(p.Gossip), Packet: &own}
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

func (n names) packetText(kind message.Kind, p *bus.Packet) string {
	name := strings.ToUpper(p.Type.String())
	switch kind {
	case message.Meet, message.Ping, message.Pong:
		return name + " " + n.claimText(p)
	case message.Suspicion:
		return name + " gossip: " + n.gossipText(suspectsIn(p))
	case message.Fail:
		return name + " " + n.of(p.Subject)
	case message.Publish:
		return joinWords([]string{name, string(p.Channel), string(p.Message)}, maxValueLen)
	case message.VoteRequest:
		return fmt.Sprint("FAILOVER_AUTH_REQUEST epoch ", p.CurrentEpoch)
	case message.Vote:
		return fmt.Sprint("FAILOVER_AUTH_ACK epoch ", p.CurrentEpoch)
	case message.Update:
		u := p.Update
		return fmt.Sprintf("%s %s, %s, epoch %d", name, n.of(u.ID), slotsText(u.Slots.String()), u.ConfigEpoch)
	}
	return name
}

func (n names) claimText(p *bus.Packet) string {
	switch {
	case p.Master != "":
		return "slave of " + n.of(p.Master)
	case p.MFlags&bus.Paused != 0:
		return fmt.Sprint("master, paused at offset ", p.Offset)
	}
	return fmt.Sprintf("master, %s, epoch %d", slotsText(p.Slots.String()), p.ConfigEpoch)
}

func slotsText(ranges string) string {
	if ranges == "" {
		return "no slots"
	}
	return "slots " + printable(ranges, maxValueLen)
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
