package bus

import (
	"encoding/binary"
	"fmt"
	"slices"

	"redislab/node/redis/slot"
)

// Valkey 8.0 sends published messages with a light header to nodes that have the flag ReadsLight. It ends after the type.
const (
	lightHeaderLen = 16
	lightTypeBit   = 0x8000 // added to the type
)

// Parse parses the packet at the start of in and returns its length, 0 if it is incomplete. The packet does not refer to in.
func Parse(in []byte) (p *Packet, used int, err error) { return withOwnSlots(ParseInPlace(in)) }

// ParseInPlace is Parse for a caller that is done with the packet before in changes: the packet's Slots are a part of in.
func ParseInPlace(in []byte) (p *Packet, used int, err error) { return (*Spares)(nil).ParseInPlace(in) }

// ParseInPlace is like the function of that name, but reuses a spare packet.
func (s *Spares) ParseInPlace(in []byte) (p *Packet, used int, err error) {
	be := binary.BigEndian
	switch {
	case len(in) < versionOffset || string(in[:lengthOffset]) != signature || be.Uint32(in[lengthOffset:]) < lightHeaderLen:
		return s.ParseFullInPlace(in)
	case len(in) < lightHeaderLen:
		return nil, 0, nil
	case !slices.Contains([]Type{Publish, PublishShard, Module}, Type(be.Uint16(in[typeOffset:])^lightTypeBit)):
		return s.ParseFullInPlace(in)
	case uint64(len(in)) < uint64(be.Uint32(in[lengthOffset:])):
		return nil, 0, nil
	}
	used = int(be.Uint32(in[lengthOffset:]))
	return parseLightPacket(in[:used]), used, nil
}

func parseLightPacket(in []byte) *Packet {
	be, body := binary.BigEndian, in[lightHeaderLen:]
	p := &Packet{Type: Type(be.Uint16(in[typeOffset:]) &^ lightTypeBit)}
	want := uint64(lightHeaderLen + publishHeaderLen)
	if len(body) >= publishHeaderLen {
		want += uint64(be.Uint32(body)) + uint64(be.Uint32(body[4:]))
	}
	switch {
	case be.Uint16(in[versionOffset:]) != version:
		p.Ignored = wrongVersionReason
	case p.Type == Module: // there are no modules to read it
		p.Light, p.Slots = true, new(slot.Set)
	case want != uint64(len(in)):
		p.Ignored = fmt.Sprintf(wrongLengthFormat, p.Type, len(in), want)
	default:
		p.Light, p.Slots = true, new(slot.Set)
		p.readMessage(body)
	}
	return p
}

// appendLightHeader appends the light header, without the total length.
func appendLightHeader(dst []byte, t Type) []byte {
	var h [lightHeaderLen]byte
	copy(h[:], signature)
	binary.BigEndian.PutUint16(h[versionOffset:], version)
	binary.BigEndian.PutUint16(h[typeOffset:], lightTypeBit|uint16(t))
	return append(dst, h[:]...)
}
