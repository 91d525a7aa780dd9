package bus

import (
	"cmp"
	"fmt"
)

// Section is a part of a packet.
type Section struct {
	Name string // "sender", "slots", then "gossip" for each entry, one for each extension ("hostname", "shard" …), "subject", "channel", "message", "owner"
	Size int    // bytes
	Text string // its content in words
}

// Sections describes the content of a packet in words, in the order of the wire. It returns none for an ignored packet. name returns the
// name to show for a node's ID.
func (p *Packet) Sections(name func(id string) string) []Section {
	if p.Ignored != "" {
		return nil
	}
	all := []Section{{"sender", headerLen - slotBitmapLen, p.sender(name)}, {"slots", slotBitmapLen, slotsText(p.Slots.String())}}
	if p.Light {
		all = []Section{{"sender", lightHeaderLen, "not named: a light header"}, {"slots", 0, "not sent"}}
	}
	switch {
	case p.Type.hasGossip():
		for _, g := range p.Gossip {
			all = append(all, Section{"gossip", gossipEntryLen, name(g.ID) + " " + g.Flags.String()})
		}
		for e := range p.extensions {
			all = append(all, e.section(name))
		}
	case p.Type == Fail:
		all = append(all, Section{"subject", idLen, name(p.Subject)})
	case p.Type == Publish || p.Type == PublishShard:
		all = append(all, Section{"channel", publishHeaderLen + len(p.Channel), string(p.Channel)}, Section{"message", len(p.Message), string(p.Message)})
	case p.Type == Update:
		text := fmt.Sprintf("%s has %s since epoch %d", name(p.Update.ID), slotsText(p.Update.Slots.String()), p.Update.ConfigEpoch)
		all = append(all, Section{"owner", updateLen, text})
	}
	return all
}

func (p *Packet) sender(name func(string) string) string {
	text := name(p.Sender) + " " + p.Flags.String()
	if p.Master != "" {
		text += " of " + name(p.Master)
	}
	state := "ok"
	if p.Down {
		state = "fail"
	}
	return fmt.Sprintf("%s, epoch %d, latest %d, offset %d, cluster %s", text, p.ConfigEpoch, p.CurrentEpoch, p.Offset, state)
}

func slotsText(ranges string) string { return cmp.Or(ranges, "none") }
