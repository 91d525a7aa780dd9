package bus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"unique"

	"redislab/node/redis/slot"
)

// ErrNoBus means that the other side does not speak this protocol. Redis closes the connection.
var ErrNoBus = errors.New("Bad message length or signature received from Cluster bus")

// wrongVersionReason is the reason for dropping a packet of another version. Redis does not log it.
const wrongVersionReason = "another version of the protocol"

const wrongLengthFormat = "Received invalid %s packet of length %d but expected length %d"

func withOwnSlots(p *Packet, used int, err error) (*Packet, int, error) {
	if p != nil && p.Slots != nil {
		own := *p.Slots
		p.Slots = &own
	}
	return p, used, err
}

// ParseFullInPlace is ParseInPlace for a server that does not know Valkey's light header.
func (s *Spares) ParseFullInPlace(in []byte) (p *Packet, used int, err error) {
	if len(in) < versionOffset {
		return nil, 0, nil
	}
	total := int(binary.BigEndian.Uint32(in[lengthOffset:]))
	if string(in[:lengthOffset]) != signature || total < headerLen {
		return nil, 0, ErrNoBus
	}
	if len(in) < total {
		return nil, 0, nil
	}
	in = in[:total]
	p = s.Get()
	p.Type = Type(binary.BigEndian.Uint16(in[typeOffset:]))
	if binary.BigEndian.Uint16(in[versionOffset:]) != version {
		p.Ignored = wrongVersionReason
	} else if want, reason := expectedLen(p.Type, in); reason != "" {
		p.Ignored = reason
	} else if want != uint64(total) {
		p.Ignored = fmt.Sprintf(wrongLengthFormat, p.Type, total, want)
	} else {
		p.readHeader(in)
		p.readBody(in)
	}
	return p, total, nil
}

// Next drops the bytes before the next position where a packet may begin. A reader that has joined a connection in the middle calls it with
// the bytes that Parse has rejected.
func Next(in []byte) []byte {
	if at := bytes.Index(in[1:], []byte(signature)); at >= 0 {
		return in[1+at:]
	}
	return in[max(1, len(in)-len(signature)+1):] // the first letters of the signature may be there already
}

// Loud reports whether Redis logs a warning about an ignored packet.
func (p *Packet) Loud() bool { return p.Ignored != "" && p.Ignored != wrongVersionReason }

// expectedLen returns the length that a packet must have, given its type and counts, or the reason why that can't be determined.
func expectedLen(t Type, in []byte) (size uint64, reason string) {
	body, size := in[headerLen:], headerLen
	lengthAt := func(at int) uint64 {
		if len(body) < at+4 {
			return 0 // the fixed part alone is longer than the packet
		}
		return uint64(binary.BigEndian.Uint32(body[at:]))
	}
	switch {
	case t.hasGossip():
		size += gossipEntryLen * uint64(binary.BigEndian.Uint16(in[countOffset:]))
		if in[messageFlagsOffset]&ExtData != 0 {
			return lenWithExtensions(t, in, size)
		}
	case t == Fail:
		size += idLen
	case t == Publish || t == PublishShard:
		size += publishHeaderLen + lengthAt(0) + lengthAt(4)
	case t == Update:
		size += updateLen
	case t == Module:
		size += moduleHeaderLen + lengthAt(8)
	case t >= typeCount:
		size = uint64(len(in)) // types of later versions may have any length
	}
	return size, ""
}

// lenWithExtensions adds the lengths of the extensions to size.
func lenWithExtensions(t Type, in []byte, size uint64) (_ uint64, reason string) {
	for range binary.BigEndian.Uint16(in[extensionCountOffset:]) {
		var length uint64
		if size+extensionHeaderLen <= uint64(len(in)) {
			length = uint64(binary.BigEndian.Uint32(in[size:]))
		}
		switch {
		case length%extensionAlign != 0:
			return 0, fmt.Sprintf("Received a %s packet without proper padding (%d bytes)", t, length)
		case length < extensionHeaderLen || size+length > uint64(len(in)):
			return 0, fmt.Sprintf("Received invalid %s packet with extension data that exceeds total packet length (%d)", t, len(in))
		}
		size += length
	}
	return size, ""
}

func (p *Packet) readHeader(in []byte) {
	be := binary.BigEndian
	p.Port = be.Uint16(in[portOffset:])
	p.CurrentEpoch = be.Uint64(in[currentEpochOffset:])
	p.ConfigEpoch = be.Uint64(in[configEpochOffset:])
	p.Offset = be.Uint64(in[replOffsetOffset:])
	p.Sender = sharedCString(in[senderOffset:slotsOffset])
	p.Slots = (*slot.Set)(in[slotsOffset:masterOffset])
	p.Master = sharedCString(in[masterOffset:ipOffset])
	p.IP = cString(in[ipOffset:extensionCountOffset])
	p.PlainPort = be.Uint16(in[plainPortOffset:])
	p.BusPort = be.Uint16(in[busPortOffset:])
	p.Flags = Flags(be.Uint16(in[flagsOffset:]))
	p.Down = in[stateOffset] != 0
	p.MFlags = in[messageFlagsOffset]
}

// readBody reads what follows the header. The caller has checked the length.
func (p *Packet) readBody(in []byte) {
	be, body := binary.BigEndian, in[headerLen:]
	switch {
	case p.Type.hasGossip():
		count := int(be.Uint16(in[countOffset:]))
		if p.Gossip == nil || cap(p.Gossip) < count {
			p.Gossip = make([]Gossip, 0, count)
		}
		for i := range count {
			p.Gossip = append(p.Gossip, readGossip(body[i*gossipEntryLen:]))
		}
		if p.MFlags&ExtData != 0 {
			p.readExtensions(body[len(p.Gossip)*gossipEntryLen:], int(be.Uint16(in[extensionCountOffset:])))
		}
	case p.Type == Fail:
		p.Subject = cString(body)
	case p.Type == Publish || p.Type == PublishShard:
		p.readMessage(body)
	case p.Type == Update:
		slots := slot.Set(body[8+idLen:])
		p.Update = &Ownership{ConfigEpoch: be.Uint64(body), ID: cString(body[8 : 8+idLen]), Slots: &slots}
	}
}

func readGossip(in []byte) Gossip {
	be, rest := binary.BigEndian, in[idLen+8+ipLen:]
	return Gossip{
		ID: sharedCString(in[:idLen]), PingSent: be.Uint32(in[idLen:]), PongTime: be.Uint32(in[idLen+4:]),
		IP:   sharedCString(in[idLen+8 : idLen+8+ipLen]),
		Port: be.Uint16(rest), BusPort: be.Uint16(rest[2:]), Flags: Flags(be.Uint16(rest[4:])), PlainPort: be.Uint16(rest[6:]),
	}
}

func (p *Packet) readMessage(body []byte) {
	data := bytes.Clone(body[publishHeaderLen:])
	size := binary.BigEndian.Uint32(body)
	p.Channel, p.Message = data[:size:size], data[size:]
}

// cString returns the content of a field, up to the first zero byte.
func cString(field []byte) string {
	field, _, _ = bytes.Cut(field, []byte{0})
	return string(field)
}

// sharedCString is cString for the IDs and addresses that packet after packet repeats. It allocates only for a new one.
func sharedCString(field []byte) string {
	field, _, _ = bytes.Cut(field, []byte{0})
	return unique.Make(string(field)).Value()
}
