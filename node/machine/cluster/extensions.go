package cluster

import (
	"net/netip"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/version"
)

// Each server logs a warning for each extension that it doesn't know. Redis 7.2 sends all of its own anyway. Valkey sends all of its own to
// nodes that have set ExtData. By default, a node sends to each node what that node has shown to understand.

// peerCapabilities is what another node has shown to understand.
type peerCapabilities struct {
	setsExtData bool // it has set ExtData, as Redis 7.0 does with a host name
	sendsShard  bool // its last packet with gossip named its shard
	isValkey    bool // its last packet with gossip had Valkey's flag
	isValkey9   bool // and that of Valkey 9
}

// recordCapabilities records what a packet with gossip shows about its sender. The sender may have been restarted as an older version.
func (n *node) recordCapabilities(p *bus.Packet) {
	n.capabilities = peerCapabilities{setsExtData: n.capabilities.setsExtData || p.MFlags&bus.ExtData != 0, sendsShard: p.Shard != "", isValkey: p.Flags&bus.ReadsLight != 0,
		isValkey9: p.Flags&bus.ReadsRepeatedMeet != 0}
}

// addExtensions adds the extensions for the node at the other end of a connection to a packet.
func (m *Machine) addExtensions(p *bus.Packet, l *link) {
	var reads peerCapabilities
	if l.node != nil {
		reads = l.node.capabilities
	}
	me, perPeer := m.me, m.version == version.All
	if m.version.Offers(extensionsSince) || me.hostname != "" {
		p.MFlags |= bus.ExtData
	}
	if m.version.Behaves(askForExtensionsSince) && !reads.setsExtData && !(l.readsExtensions && m.version.Behaves(valkey9BusSince)) {
		return
	}
	if name := me.hostname; name != "" {
		p.Hostname = &name
	}
	if !m.version.Offers(extensionsSince) || perPeer && !reads.sendsShard && !reads.isValkey {
		return
	}
	p.Name, p.Forgotten = me.name, m.members.listForgotten()
	if !perPeer || reads.isValkey {
		p.ClientIPv4, p.ClientIPv6 = me.clientIPv4, me.clientIPv6
	}
	if m.version.Offers(valkey9BusSince) && (!perPeer || reads.isValkey9) {
		p.ClientPort, p.ClientTLSPort, p.Zone = uint16(me.clientPort), uint16(me.clientTLSPort), me.zone
	}
	p.Secret = m.secret()
	// Each node guesses the shard of a master that has not named it, as 7.0 never does. If we told our guess, Redis 7.2 would put us in
	// another shard than our master: it would not send us sharded messages, and would refuse its own nodes.conf at its next start.
	if !perPeer || me.master == nil || me.master.shardKnown {
		p.Shard = me.shardID
	}
}

// secret returns the lowest secret that we have heard of, or "" if the version has none.
func (m *Machine) secret() string {
	if m.me.secret == "" && m.version.Behaves(internalSecretSince) {
		m.me.secret = m.newID()
	}
	return m.me.secret
}

// ownNames returns what the directives make us announce.
func (m *Machine) ownNames() announcedNames {
	o := &m.options
	return announcedNames{hostname: o.AnnounceHostname, name: printableOrEmpty(o.AnnounceName), clientIPv4: ipOrEmpty(o.AnnounceClientIPv4),
		clientIPv6: ipOrEmpty(o.AnnounceClientIPv6), zone: byVersion(m.version, valkey9BusSince, o.AvailabilityZone, ""),
		clientPort: o.AnnounceClientPort, clientTLSPort: o.AnnounceClientTLSPort}
}

// applyExtensions adopts what a packet says after its gossip. That may remove any other node, even the sender.
func (m *Machine) applyExtensions(sender *node, p *bus.Packet) {
	was := sender.announcedNames
	sender.announcedNames = announcedNames{}
	if p.Hostname != nil {
		sender.hostname = sanitizeForNodesConf(*p.Hostname)
	}
	if !m.version.Offers(extensionsSince) {
		return
	}
	sender.name = printableOrEmpty(p.Name)
	if m.version.Offers(valkeyBusSince) {
		sender.clientIPv4, sender.clientIPv6 = ipOrEmpty(p.ClientIPv4), ipOrEmpty(p.ClientIPv6)
	}
	if m.version.Offers(valkey9BusSince) {
		sender.clientPort, sender.clientTLSPort, sender.zone = int(p.ClientPort), int(p.ClientTLSPort), byVersion(m.version, valkey9BusSince, p.Zone, "")
	}
	if p.Secret != "" {
		m.me.secret = min(m.secret(), p.Secret)
	}
	if sender.announcedNames != was {
		m.scheduleSave(false)
	}
	m.members.updateShard(sender, p.Shard)
	m.warnUnknownExtensions(p)
	for _, f := range p.Forgotten {
		if n := m.byID[f.ID]; n != nil && n != m.me && n != m.me.master {
			m.forgetNode(n, f.Seconds)
		}
	}
}

// warnUnknownExtensions logs the extensions that the version doesn't know. By default, a node skips them silently.
func (m *Machine) warnUnknownExtensions(p *bus.Packet) {
	if m.version == version.All {
		return
	}
	var kinds []uint16
	add := func(kind uint16, present bool, since version.Version) {
		if present && !m.version.Offers(since) {
			kinds = append(kinds, kind)
		}
	}
	add(bus.ClientIPv4Ext, p.ClientIPv4 != "" || p.Secret != "", valkeyBusSince|internalSecretSince)
	add(bus.ClientIPv6Ext, p.ClientIPv6 != "", valkeyBusSince)
	add(bus.ClientPortExt, p.ClientPort != 0, valkey9BusSince)
	add(bus.ClientTLSPortExt, p.ClientTLSPort != 0, valkey9BusSince)
	add(bus.ZoneExt, p.Zone != "", valkey9BusSince)
	for _, kind := range append(kinds, p.Unknown...) {
		m.log(Warning, "Received unknown extension type %d", kind)
	}
}

// printableOrEmpty returns a name that came over the bus, or "" if it could forge a line of the log.
func printableOrEmpty(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' }) {
		return ""
	}
	return s
}

// ipOrEmpty returns s if it is an IP address, and otherwise "".
func ipOrEmpty(s string) string {
	if s == "" {
		return ""
	}
	if ip, err := netip.ParseAddr(s); err != nil || ip.Zone() != "" {
		return ""
	}
	return s
}

// receiveLightPublish processes a published message with a light header. Only the connection tells who sent it.
func (t *linkTable) receiveLightPublish(l *link, p *bus.Packet) {
	if l.node == nil || l.node.hasFlag(bus.InHandshake) {
		t.close(l)
		t.log(Notice, "Closing link for node that sent a lightweight message of type %d as its first message on the link", uint16(p.Type))
		return
	}
	l.node.dataReceivedAt = t.now
	if p.Type != bus.Module {
		t.emit(Publish{Channel: p.Channel, Message: p.Message, Sharded: p.Type == bus.PublishShard})
	}
}
