package bus

import "encoding/binary"

// Append appends a packet in the format of the wire.
func Append(dst []byte, p *Packet) []byte {
	start := len(dst)
	if p.Light {
		dst = appendLightHeader(dst, p.Type)
	} else {
		dst = appendHeader(dst, p)
	}
	switch {
	case p.Type.hasGossip():
		for i := range p.Gossip {
			dst = appendGossip(dst, &p.Gossip[i])
		}
		for e := range p.extensions {
			dst = e.appendTo(dst)
		}
	case p.Type == Fail:
		dst = appendPadded(dst, p.Subject, idLen)
	case p.Type == Publish || p.Type == PublishShard:
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(p.Channel)))
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(p.Message)))
		dst = append(append(dst, p.Channel...), p.Message...)
	case p.Type == Update:
		dst = binary.BigEndian.AppendUint64(dst, p.Update.ConfigEpoch)
		dst = appendPadded(dst, p.Update.ID, idLen)
		dst = append(dst, p.Update.Slots[:]...)
	}
	binary.BigEndian.PutUint32(dst[start+lengthOffset:], uint32(len(dst)-start))
	return dst
}

// appendHeader appends the header, without the total length.
func appendHeader(dst []byte, p *Packet) []byte {
	start := len(dst)
	dst = append(dst, make([]byte, headerLen)...)
	h := dst[start:]
	copy(h, signature)
	be := binary.BigEndian
	be.PutUint16(h[versionOffset:], version)
	be.PutUint16(h[portOffset:], p.Port)
	be.PutUint16(h[typeOffset:], uint16(p.Type))
	be.PutUint16(h[countOffset:], uint16(len(p.Gossip)))
	be.PutUint64(h[currentEpochOffset:], p.CurrentEpoch)
	be.PutUint64(h[configEpochOffset:], p.ConfigEpoch)
	be.PutUint64(h[replOffsetOffset:], p.Offset)
	copy(h[senderOffset:slotsOffset], p.Sender)
	copy(h[slotsOffset:masterOffset], p.Slots[:])
	copy(h[masterOffset:ipOffset], p.Master)
	copy(h[ipOffset:extensionCountOffset-1], p.IP) // a zero byte ends it
	be.PutUint16(h[plainPortOffset:], p.PlainPort)
	be.PutUint16(h[busPortOffset:], p.BusPort)
	be.PutUint16(h[flagsOffset:], uint16(p.Flags))
	if p.Down {
		h[stateOffset] = 1
	}
	h[messageFlagsOffset] = p.MFlags
	for range p.extensions {
		h[messageFlagsOffset] |= ExtData
		be.PutUint16(h[extensionCountOffset:], be.Uint16(h[extensionCountOffset:])+1)
	}
	return dst
}

func appendGossip(dst []byte, g *Gossip) []byte {
	be := binary.BigEndian
	dst = appendPadded(dst, g.ID, idLen)
	dst = be.AppendUint32(dst, g.PingSent)
	dst = be.AppendUint32(dst, g.PongTime)
	dst = appendPadded(dst, g.IP, ipLen)
	dst = be.AppendUint16(dst, g.Port)
	dst = be.AppendUint16(dst, g.BusPort)
	dst = be.AppendUint16(dst, uint16(g.Flags))
	dst = be.AppendUint16(dst, g.PlainPort)
	return append(dst, 0, 0)
}

// appendPadded appends a text, cut off or padded with zeros to size bytes.
func appendPadded(dst []byte, text string, size int) []byte {
	dst = append(dst, text[:min(len(text), size)]...)
	return append(dst, make([]byte, size-min(len(text), size))...)
}

// Len returns the length that Append gives a packet.
func (p *Packet) Len() int {
	size := int(headerLen)
	if p.Light {
		size = lightHeaderLen
	}
	switch p.Type {
	case Ping, Pong, Meet:
		size += len(p.Gossip)*gossipEntryLen + p.ExtensionsLen()
	case Fail:
		size += idLen
	case Publish, PublishShard:
		size += publishHeaderLen + len(p.Channel) + len(p.Message)
	case Update:
		size += updateLen
	}
	return size
}
