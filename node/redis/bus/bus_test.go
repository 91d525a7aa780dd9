package bus

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/slot"
	"redislab/node/testkit/mutate"
)

// capturedPackets returns the packets in testdata by type, in the order of the file.
func capturedPackets(t testing.TB) map[string][][]byte {
	t.Helper()
	text, err := os.ReadFile("testdata/packets.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string][][]byte{}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		var packet []byte
		for _, w := range words[1:] {
			digits, times, _ := strings.Cut(w, "*")
			raw, err := hex.DecodeString(digits)
			if err != nil {
				t.Fatal(err)
			}
			count, _ := strconv.Atoi(times)
			packet = append(packet, bytes.Repeat(raw, max(count, 1))...)
		}
		all[words[0]] = append(all[words[0]], packet)
	}
	return all
}

// Packets of real nodes must be parsed, and written again with the same bytes.
func TestRealPackets(t *testing.T) {
	all := capturedPackets(t)
	for kind, packets := range all {
		for _, wire := range packets {
			p, used, err := Parse(append(bytes.Clone(wire), "more"...))
			if err != nil || used != len(wire) || p.Ignored != "" || p.Type.String() != kind {
				t.Errorf("%s: %#v, %d of %d bytes, %v, %q; want a whole packet of that type that is not ignored", kind, p.Type, used, len(wire), err, p.Ignored)
				continue
			}
			if got := Append([]byte("before"), p)[6:]; !bytes.Equal(got, wire) {
				t.Errorf("%s is sent as\n%x\nwant\n%x", kind, got, wire)
			}
			size := 0
			for _, s := range p.Sections(strings.Clone) {
				size += s.Size
			}
			if size != len(wire) {
				t.Errorf("%s has sections of %d bytes together, of %d: %v", kind, size, len(wire), p.Sections(strings.Clone))
			}
			if _, used, err := Parse(wire[:len(wire)-1]); used != 0 || err != nil {
				t.Errorf("%s without its last byte: %d bytes used, %v; want 0", kind, used, err)
			}
		}
	}
	if len(all) != int(typeCount)-1 {
		t.Errorf("%d types, want all but module", len(all))
	}
}

func TestFieldsOfRealPackets(t *testing.T) {
	const one, two, three, four = "926e7d6e395eb0675064d8130b7798d3f8c07cf7", "44ebe6303016145dbc38563c4b1793b4ced54a45",
		"5550872a0226566916a69e06c0236fdf4bae273e", "e9dc565a8c107d84ecf0b106b2a2b6b03176fb51"
	all := capturedPackets(t)
	packet := func(kind string) *Packet {
		p, _, _ := Parse(all[kind][0])
		return p
	}
	meet, pong, ping := packet("meet"), packet("pong"), packet("ping")
	published, update, request := packet("publish"), packet("update"), packet("auth-req")
	say := func(fields ...any) string { return strings.TrimSpace(fmt.Sprintln(fields...)) }
	for _, c := range []struct{ name, got, want string }{
		{"meet", say(meet.Sender, meet.Port, meet.BusPort, *meet.Hostname, meet.Slots, meet.CurrentEpoch, meet.ConfigEpoch),
			one + " 27100 27140 one.example.org 0-5460 1 1"},
		{"a replica's pong", say(pong.Master, pong.Flags == Replica|Myself, len(pong.Gossip), pong.IP == ""), four + " true 4 true"},
		{"ping", say(ping.Sender, ping.Hostname, ping.CurrentEpoch, ping.ConfigEpoch, ping.Slots, ping.Flags == Master|Myself), three + " <nil> 5 3 10923-16383 true"},
		{"gossip", fmt.Sprintf("%+v", pong.Gossip[0]),
			"{ID:" + four + " PingSent:0 PongTime:1797503060 IP:127.0.0.1 Port:27103 BusPort:27143 Flags:master PlainPort:0}"},
		{"a node that does not answer", say(ping.Gossip[2].PingSent, ping.Gossip[2].ID), "1797503060 " + one},
		{"fail", packet("fail").Subject, two},
		{"publish", string(published.Channel) + " " + string(published.Message), "news hello"},
		{"update", say(update.Update.ID, update.Update.ConfigEpoch, update.Update.Slots), four + " 5 0-5460"},
		{"a vote asked for by a manual failover", say(request.MFlags == ForceAck, request.CurrentEpoch), "true 5"},
	} {
		if c.got != c.want {
			t.Errorf("%s:\n%s, want\n%s", c.name, c.got, c.want)
		}
	}
}

func TestPacketsThatAreDropped(t *testing.T) {
	var own slot.Set
	name := "here"
	wire := func(p Packet, change func(b []byte)) []byte {
		p.Slots = &own
		b := Append(nil, &p)
		change(b)
		return b
	}
	be := binary.BigEndian
	for _, c := range []struct {
		packet []byte
		reason string
		loud   bool
	}{
		{wire(Packet{Type: Ping}, func(b []byte) { be.PutUint16(b[versionOffset:], 2) }), wrongVersionReason, false},
		{wire(Packet{Type: Pong}, func(b []byte) { be.PutUint16(b[countOffset:], 3) }),
			"Received invalid pong packet of length 2256 but expected length 2568", true},
		{wire(Packet{Type: Publish, Channel: []byte("c")}, func(b []byte) { be.PutUint32(b[headerLen:], 1<<32-1) }),
			"Received invalid publish packet of length 2265 but expected length 4294969559", true},
		{wire(Packet{Type: MFStart}, func(b []byte) { be.PutUint16(b[typeOffset:], uint16(Fail)) }),
			"Received invalid fail packet of length 2256 but expected length 2296", true},
		{wire(Packet{Type: Ping, Hostname: &name}, func(b []byte) { b[headerLen+3] = 17 }),
			"Received a ping packet without proper padding (17 bytes)", true},
		{wire(Packet{Type: Ping, Hostname: &name}, func(b []byte) { b[headerLen+3] = 24 }),
			"Received invalid ping packet with extension data that exceeds total packet length (2272)", true},
		{wire(Packet{Type: Ping, Hostname: &name}, func(b []byte) { b[extensionCountOffset+1] = 9 }),
			"Received invalid ping packet with extension data that exceeds total packet length (2272)", true},
	} {
		p, used, err := Parse(c.packet)
		if err != nil || used != len(c.packet) || p.Ignored != c.reason || p.Loud() != c.loud {
			t.Errorf("%q (loud: %v), %d of %d bytes, %v; want %q", p.Ignored, p.Loud(), used, len(c.packet), err, c.reason)
		}
	}
}

func TestUnknownNodes(t *testing.T) {
	for in, want := range map[string]error{
		"": nil, "RCm": nil, "RCmb\x00\x00\x08": nil, "RCmb\xff\xff\xff\xff": nil, "RCmb\x00\x00\x08\xd0": nil,
		"RCmb\x00\x00\x08\xcf": ErrNoBus, "GET / HTTP/1.1\r\n": ErrNoBus, "*1\r\n$4\r\nPING\r\n": ErrNoBus,
	} {
		if _, used, err := new(Spares).ParseFullInPlace([]byte(in)); used != 0 || err != want {
			t.Errorf("%q: %d bytes used, %v; want %v", in, used, err, want)
		}
	}
}

func TestJoiningInTheMiddle(t *testing.T) {
	for in, want := range map[string]string{
		"x": "", "RCmb": "Cmb", "gossipRCmbRCmb": "RCmbRCmb", "gossipRC": "pRC",
	} {
		if got := string(Next([]byte(in))); got != want {
			t.Errorf("%q: next is %q, want %q", in, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, packets := range capturedPackets(f) {
		for _, p := range packets {
			f.Add(p)
		}
	}
	mutate.Fuzz(f, func(t *testing.T, in []byte) {
		p, used, err := Parse(in)
		if err != nil || used == 0 || p.Ignored != "" || p.Type >= typeCount || p.Type == Module { // we never write packets of modules
			return
		}
		again, _, err := Parse(Append(nil, p))
		if err != nil || again.Ignored != "" || again.Sender != p.Sender || len(again.Gossip) != len(p.Gossip) || *again.Slots != *p.Slots {
			t.Errorf("%+v became %+v (%v)", p, again, err)
		}
	})
}
