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
	case p.Type.gossips():
		for i := range p.Gossip {
			dst = appendGossip(dst, &p.Gossip[i])
		}
		for e := range p.extensions {
			dst = e.appendTo(dst)
		}
	case p.Type == Fail:
		dst = appendText(dst, p.Subject, idLen)
	case p.Type == Publish || p.Type == PublishShard:
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(p.Channel)))
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(p.Message)))
		dst = append(append(dst, p.Channel...), p.Message...)
	case p.Type == Update:
		dst = binary.BigEndian.AppendUint64(dst, p.Update.ConfigEpoch)
		dst = appendText(dst, p.Update.ID, idLen)
		dst = append(dst, p.Update.Slots[:]...)
	}
	binary.BigEndian.PutUint32(dst[start+atLength:], uint32(len(dst)-start))
	return dst
}

// appendHeader appends the header, without the total length.
func appendHeader(dst []byte, p *Packet) []byte {
	start := len(dst)
	dst = append(dst, make([]byte, headerLen)...)
	h := dst[start:]
	copy(h, signature)
	be := binary.BigEndian
	be.PutUint16(h[atVersion:], version)
	be.PutUint16(h[atPort:], p.Port)
	be.PutUint16(h[atType:], uint16(p.Type))
	be.PutUint16(h[atCount:], uint16(len(p.Gossip)))
	be.PutUint64(h[atCurrentEpoch:], p.CurrentEpoch)
	be.PutUint64(h[atConfigEpoch:], p.ConfigEpoch)
	be.PutUint64(h[atOffset:], p.Offset)
	copy(h[atSender:atSlots], p.Sender)
	copy(h[atSlots:atMaster], p.Slots[:])
	copy(h[atMaster:atIP], p.Master)
	copy(h[atIP:atExtensions-1], p.IP) // a zero byte ends it
	be.PutUint16(h[atPlainPort:], p.PlainPort)
	be.PutUint16(h[atBusPort:], p.BusPort)
	be.PutUint16(h[atFlags:], uint16(p.Flags))
	if p.Down {
		h[atState] = 1
	}
	h[atMFlags] = p.MFlags
	for range p.extensions {
		h[atMFlags] |= ExtData
		be.PutUint16(h[atExtensions:], be.Uint16(h[atExtensions:])+1)
	}
	return dst
}

func appendGossip(dst []byte, g *Gossip) []byte {
	be := binary.BigEndian
	dst = appendText(dst, g.ID, idLen)
	dst = be.AppendUint32(dst, g.PingSent)
	dst = be.AppendUint32(dst, g.PongTime)
	dst = appendText(dst, g.IP, ipLen)
	dst = be.AppendUint16(dst, g.Port)
	dst = be.AppendUint16(dst, g.BusPort)
	dst = be.AppendUint16(dst, uint16(g.Flags))
	dst = be.AppendUint16(dst, g.PlainPort)
	return append(dst, 0, 0)
}

// appendText appends a text, cut off or padded with zeros to size bytes.
func appendText(dst []byte, text string, size int) []byte {
	dst = append(dst, text[:min(len(text), size)]...)
	return append(dst, make([]byte, size-min(len(text), size))...)
}
