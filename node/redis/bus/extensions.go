package bus

import (
	"encoding/binary"
	"fmt"
)

// The kinds of extensions, with their numbers on the wire.
const (
	hostnameExt = iota // the only one in Redis 7.0
	nodeNameExt
	forgottenNodeExt
	shardExt
	ClientIPv4Ext // Valkey 8.0
	ClientIPv6Ext
	ClientPortExt // Valkey 9
	ClientTLSPortExt
	ZoneExt

	// secretExt is Redis 8's meaning of the number of ClientIPv4Ext. Only the length tells them apart.
	secretExt = 1<<15 | ClientIPv4Ext
)

// Extensions is what a Ping, Pong or Meet says after its gossip since Redis 7.2. Empty fields are not sent.
type Extensions struct {
	Name       string // cluster-announce-human-nodename
	ClientIPv4 string // cluster-announce-client-ipv4 of Valkey
	ClientIPv6 string
	Forgotten  []Forgotten
	Shard      string   // ID of the sender's shard
	Unknown    []uint16 // kinds that a received packet had, but no known server sends

	ClientPort, ClientTLSPort uint16 // cluster-announce-client-port and cluster-announce-client-tls-port of Valkey 9
	Zone                      string // availability-zone of Valkey 9
	Secret                    string // 40 digits with which nodes of Redis 8 log in at each other; all adopt the lowest
}

// Forgotten is a node that the sender was told to forget.
type Forgotten struct {
	ID      string
	Seconds uint64 // for which gossip must not add it again
}

// extension is one extension, ready for the wire.
type extension struct {
	kind   uint16
	text   string
	number uint64 // a port, or the seconds of a forgotten node
}

// extensions yields the extensions of a packet in the order in which servers send them.
func (p *Packet) extensions(yield func(extension) bool) {
	if !p.Type.hasGossip() || p.Hostname != nil && !yield(extension{kind: hostnameExt, text: *p.Hostname}) {
		return
	}
	for _, e := range [...]extension{{kind: nodeNameExt, text: p.Name}, {kind: ClientIPv4Ext, text: p.ClientIPv4}, {kind: ClientIPv6Ext, text: p.ClientIPv6},
		{kind: ClientPortExt, number: uint64(p.ClientPort)}, {kind: ClientTLSPortExt, number: uint64(p.ClientTLSPort)}, {kind: ZoneExt, text: p.Zone}} {
		if (e.text != "" || e.number != 0) && !yield(e) {
			return
		}
	}
	for _, f := range p.Forgotten {
		if !yield(extension{forgottenNodeExt, f.ID, f.Seconds}) {
			return
		}
	}
	if (p.Shard == "" || yield(extension{kind: shardExt, text: p.Shard})) && p.Secret != "" {
		yield(extension{kind: secretExt, text: p.Secret})
	}
}

// ExtensionsLen returns how many bytes the packet's extensions take on the wire, with that of the host name.
func (p *Packet) ExtensionsLen() (size int) {
	for e := range p.extensions {
		size += e.size()
	}
	return size
}

// size includes the extension's header. A name is followed by one to eight zero bytes, up to a multiple of 8.
func (e extension) size() int {
	switch e.kind {
	case forgottenNodeExt:
		return extensionHeaderLen + idLen + 8
	case shardExt, secretExt:
		return extensionHeaderLen + idLen
	}
	return extensionHeaderLen + (len(e.text)+extensionAlign)/extensionAlign*extensionAlign
}

func (e extension) appendTo(dst []byte) []byte {
	be := binary.BigEndian
	dst = append(be.AppendUint16(be.AppendUint32(dst, uint32(e.size())), e.kind&0xff), 0, 0)
	switch e.kind {
	case forgottenNodeExt:
		return be.AppendUint64(appendPadded(dst, e.text, idLen), e.number)
	case ClientPortExt, ClientTLSPortExt:
		return appendPadded(be.AppendUint16(dst, uint16(e.number)), "", extensionAlign-2)
	}
	return appendPadded(dst, e.text, e.size()-extensionHeaderLen)
}

func (e extension) section(name func(id string) string) Section {
	if e.kind == secretExt {
		return Section{"internal-secret", e.size(), "not shown"}
	}
	s := Section{[...]string{"hostname", "nodename", "forgotten", "shard", "client-ipv4", "client-ipv6", "client-port", "client-tls-port", "zone"}[e.kind], e.size(), e.text}
	if e.kind == forgottenNodeExt {
		s.Text = fmt.Sprintf("%s for %d s", name(e.text), e.number)
	} else if e.number != 0 {
		s.Text = fmt.Sprint(e.number)
	}
	return s
}

// readExtensions reads count extensions, whose lengths the caller has checked. It skips one that is too short for its kind.
func (p *Packet) readExtensions(in []byte, count int) {
	be := binary.BigEndian
	for range count {
		kind, body := be.Uint16(in[4:]), in[extensionHeaderLen:be.Uint32(in)]
		in = in[extensionHeaderLen+len(body):]
		switch kind {
		case hostnameExt:
			name := cString(body)
			p.Hostname = &name
		case nodeNameExt:
			p.Name = cString(body)
		case forgottenNodeExt:
			if len(body) >= idLen+8 {
				p.Forgotten = append(p.Forgotten, Forgotten{cString(body[:idLen]), be.Uint64(body[idLen:])})
			}
		case shardExt:
			if len(body) >= idLen {
				p.Shard = sharedCString(body[:idLen])
			}
		case ClientIPv4Ext:
			if text := cString(body); len(text) == idLen {
				p.Secret = text
			} else {
				p.ClientIPv4 = text
			}
		case ClientPortExt:
			p.ClientPort = readPort(body)
		case ClientTLSPortExt:
			p.ClientTLSPort = readPort(body)
		case ZoneExt:
			p.Zone = cString(body)
		case ClientIPv6Ext:
			p.ClientIPv6 = cString(body)
		default:
			p.Unknown = append(p.Unknown, kind)
		}
	}
}

func readPort(body []byte) uint16 {
	if len(body) < 2 {
		return 0
	}
	return binary.BigEndian.Uint16(body)
}
