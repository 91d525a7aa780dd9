package cluster

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"redislab/node/cluster/bus"
	"redislab/node/version"
)

// Each server logs a warning for each extension that it doesn't know. Redis 7.2 sends all of its own anyway. Valkey sends all of its own to
// nodes that have set ExtData. By default, a node sends to each node what that node has shown to understand.

// reader is what another node has shown to understand.
type reader struct {
	extData bool // it has set ExtData, as Redis 7.0 does with a host name
	shard   bool // its last packet with gossip named its shard
	valkey  bool // its last packet with gossip had Valkey's flag
}

// noteReader records what a packet with gossip shows about its sender. The sender may have been restarted as an older version.
func (n *node) noteReader(p *bus.Packet) {
	n.reads = reader{extData: n.reads.extData || p.MFlags&bus.ExtData != 0, shard: p.Shard != "", valkey: p.Flags&bus.ReadsLight != 0}
}

// extend adds the extensions for a node to a packet. to is nil for a stranger.
func (m *Machine) extend(p *bus.Packet, to *node) {
	var reads reader
	if to != nil {
		reads = to.reads
	}
	me, tailored := m.me, m.speaks == version.All
	if m.speaks.Offers(extensions) || me.hostname != "" {
		p.MFlags |= bus.ExtData
	}
	if m.speaks.Behaves(valkeyBus) && !reads.extData {
		return
	}
	if name := me.hostname; name != "" {
		p.Hostname = &name
	}
	if !m.speaks.Offers(extensions) || tailored && !reads.shard && !reads.valkey {
		return
	}
	p.Name, p.Forgotten = me.name, m.listForgotten()
	if !tailored || reads.valkey {
		p.ClientIPv4, p.ClientIPv6 = me.clientIPv4, me.clientIPv6
	}
	// Each node guesses the shard of a master that has not named it, as 7.0 never does. If we told our guess, Redis 7.2 would put us in
	// another shard than our master: it would not send us sharded messages, and would refuse its own nodes.conf at its next start.
	if !tailored || me.master == nil || me.master.shardKnown {
		p.Shard = me.shard
	}
}

// listForgotten returns the nodes that gossip must not add again, in an order that does not depend on the map's.
func (m *Machine) listForgotten() (list []bus.Forgotten) {
	if len(m.forgotten) == 0 {
		return nil
	}
	m.endBans()
	for _, id := range slices.Sorted(maps.Keys(m.forgotten)) {
		list = append(list, bus.Forgotten{ID: id, Seconds: uint64(m.forgotten[id] - m.now/1000)})
	}
	return list
}

// takeExtensions adopts what a packet says after its gossip. That may remove any other node, even the sender.
func (m *Machine) takeExtensions(sender *node, p *bus.Packet) {
	was := sender.names
	sender.names = names{}
	if p.Hostname != nil {
		sender.hostname = word(*p.Hostname)
	}
	if !m.speaks.Offers(extensions) {
		return
	}
	sender.name = printable(p.Name)
	if m.speaks.Offers(valkeyBus) {
		sender.clientIPv4, sender.clientIPv6 = ipOnly(p.ClientIPv4), ipOnly(p.ClientIPv6)
	}
	if sender.names != was {
		m.save(false)
	}
	m.takeShard(sender, p.Shard)
	m.warnOfUnknown(p)
	for _, f := range p.Forgotten {
		if n := m.byID[f.ID]; n != nil && n != m.me && n != m.me.master {
			m.forget(n, f.Seconds)
		}
	}
}

// warnOfUnknown logs the extensions that the version doesn't know. By default, a node skips them silently.
func (m *Machine) warnOfUnknown(p *bus.Packet) {
	if m.speaks == version.All {
		return
	}
	var kinds []uint16
	if p.ClientIPv4 != "" && !m.speaks.Offers(valkeyBus) {
		kinds = append(kinds, bus.ClientIPv4Ext)
	}
	if p.ClientIPv6 != "" && !m.speaks.Offers(valkeyBus) {
		kinds = append(kinds, bus.ClientIPv6Ext)
	}
	for _, kind := range append(kinds, p.Unknown...) {
		m.log(Warning, "Received unknown extension type %d", kind)
	}
}

// printable returns a name that came over the bus, or "" if it could forge a line of the log.
func printable(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' }) {
		return ""
	}
	return s
}

// ipOnly returns s if it is an IP address, and otherwise "".
func ipOnly(s string) string {
	if s == "" {
		return ""
	}
	if ip, err := netip.ParseAddr(s); err != nil || ip.Zone() != "" {
		return ""
	}
	return s
}

// receiveLight processes a published message with a light header. Only the connection tells who sent it.
func (m *Machine) receiveLight(l *link, p *bus.Packet) {
	if l.node == nil || l.node.is(bus.InHandshake) {
		m.closeLink(l)
		m.log(Notice, "Closing link for node that sent a lightweight message of type %d as its first message on the link", uint16(p.Type))
		return
	}
	l.node.dataReceived = m.now
	m.emit(Publish{Channel: p.Channel, Message: p.Message, Sharded: p.Type == bus.PublishShard})
}
